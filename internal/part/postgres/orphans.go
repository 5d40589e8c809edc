package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/inbox"
)

// DiscardOrphans discards a page of deliveries of deleted handlers, and returns how many. It deletes their lanes
// first, so that no lane needs to be advanced. Retention leaves their messages for a week.
func (db *DB) DiscardOrphans(ctx context.Context, page int) (int, error) {
	if err := delivery.DeleteOrphanLanes(ctx, db.pool, page); err != nil {
		return 0, fmt.Errorf("delete the lanes of deleted handlers: %w", pg.MapError(err))
	}
	if _, err := db.pool.Exec(ctx, retention.ForgetKept, pg.Planned, pgx.StrictNamedArgs{"page": page}); err != nil {
		return 0, fmt.Errorf("release the messages of deleted handlers: %w", pg.MapError(err))
	}
	var discarded []inbox.DeliveryID
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) (err error) {
		if discarded, err = delivery.DiscardOrphans(ctx, tx, page); err != nil || len(discarded) == 0 {
			return err
		}
		return health.CountDiscards(ctx, tx, discarded)
	})
	if err != nil {
		return 0, fmt.Errorf("discard deliveries of deleted handlers: %w", pg.MapError(err))
	}
	return len(discarded), nil
}
