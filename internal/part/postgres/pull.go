package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// pullURL is stored as the URL of a pull handler. No function can have this name.
const pullURL = "func:(pull)"

// notePolls writes its rows in a fixed order, so that two instances can't deadlock.
const notePolls = `
INSERT INTO handler_poll (handler_id, polled_at) SELECT id, now() FROM unnest(@handlers::bigint[]) AS id ORDER BY id
ON CONFLICT (handler_id) DO UPDATE SET polled_at = excluded.polled_at`

// NotePolls stores that workers of these pull handlers are active now.
func (db *DB) NotePolls(ctx context.Context, handlers []int64) error {
	if _, err := db.pool.Exec(ctx, notePolls, pgx.StrictNamedArgs{"handlers": handlers}); err != nil {
		return fmt.Errorf("store the time of the latest polls: %w", pg.MapError(err))
	}
	return nil
}

// CheckDeliveriesInReach fails with a ConflictError if the handler has unfinished deliveries from sources that the
// actor has no access to.
func (db *DB) CheckDeliveriesInReach(ctx context.Context, by inbox.Actor, handler int64) error {
	return checkDeliveriesInReach(ctx, db.pool, by, handler)
}
