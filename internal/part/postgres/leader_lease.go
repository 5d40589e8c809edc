package postgres

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// takeLead renews the owner's lease or takes over an expired one. Each change of owner starts a new term. It also
// takes over a lease that ends later than a new one would, which happens after the clock was set back.
const takeLead = `
UPDATE leader
SET owner = @owner, expires_at = now() + @lease::interval,
    term = CASE WHEN owner = @owner AND expires_at >= now() THEN term ELSE term + 1 END
WHERE owner = @owner OR expires_at < now() OR expires_at > now() + @lease::interval + ` + pg.ClockSlack + `
RETURNING term`

// Lead acquires or renews the leader lease for owner. It returns the term, or 0 if another instance is the leader.
func (db *DB) Lead(ctx context.Context, owner string, lease time.Duration) (term int64, err error) {
	err = db.pool.QueryRow(ctx, takeLead, pgx.StrictNamedArgs{"owner": owner, "lease": lease}).Scan(&term)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return 0, fmt.Errorf("acquire the leader lease: %w", pg.MapError(err))
	}
	return term, nil
}

// Yield releases owner's lease, so that another instance needn't wait for it to expire.
func (db *DB) Yield(ctx context.Context, owner string) error {
	_, err := db.pool.Exec(ctx, `UPDATE leader SET expires_at = '-infinity' WHERE owner = @owner`,
		pgx.StrictNamedArgs{"owner": owner})
	if err != nil {
		return fmt.Errorf("release the leader lease: %w", pg.MapError(err))
	}
	return nil
}
