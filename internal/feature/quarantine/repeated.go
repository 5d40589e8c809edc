package quarantine

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// mayBeRetry omits the requests that were acknowledged, and those that are already known to be repeated.
	mayBeRetry = isRefused + ` AND refused_for <> '` + inbox.Repeated + `' AND NOT held`

	// listSameBody compares the sizes first, because that doesn't read the bodies.
	listSameBody = `
WITH named AS MATERIALIZED (
    SELECT DISTINCT source_id, octet_length(body) AS size FROM quarantine WHERE id = ANY (@ids) AND ` + mayBeRetry + `
), groups AS MATERIALIZED (
    SELECT array_agg(id) AS ids FROM quarantine JOIN named USING (source_id)
    WHERE ` + mayBeRetry + ` AND octet_length(body) = named.size
    GROUP BY source_id, sha256(body)
    HAVING count(*) > 1 AND bool_or(id = ANY (@ids))
)
SELECT unnest(ids) FROM groups`

	markRepeated = `
UPDATE quarantine SET refused_for = @repeated, passes = false
WHERE id IN (SELECT id FROM quarantine WHERE id = ANY (@ids) ORDER BY id FOR UPDATE)`
)

// SameBody returns the unacknowledged requests of which a source has several with one body, if one of those is among
// ids. It omits the requests with the reason Repeated.
func (db *DB) SameBody(ctx context.Context, ids []int64) ([]int64, error) {
	rows, _ := db.pool.Query(ctx, listSameBody, pg.Planned, pgx.StrictNamedArgs{"ids": ids})
	same, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil {
		return nil, fmt.Errorf("find equal requests in the quarantine: %w", pg.MapError(err))
	}
	return same, nil
}

// MarkRepeated gives requests the reason Repeated.
func (db *DB) MarkRepeated(ctx context.Context, ids []int64) error {
	_, err := db.pool.Exec(ctx, markRepeated, pg.Planned, pgx.StrictNamedArgs{"ids": ids, "repeated": inbox.Repeated})
	if err != nil {
		return fmt.Errorf("mark %d quarantined requests as repeated: %w", len(ids), pg.MapError(err))
	}
	return nil
}
