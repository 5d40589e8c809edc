package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const dropHandlers = `
UPDATE handler SET dropped = true, updated_at = now() WHERE name = ANY (@names) AND deleted_at IS NULL`

// SetDropped records that the owner's file no longer lists the handlers, with one audit entry for all of them.
func (tx ApplyTx) SetDropped(ctx context.Context, by inbox.Actor, owner string, handlers []string) error {
	err := pgx.BeginFunc(ctx, tx.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, dropHandlers, pgx.StrictNamedArgs{"names": handlers}); err != nil {
			return err
		}
		after := map[string][]string{"dropped_handlers": handlers}
		return pg.Audit(ctx, tx, by, pg.Change{Action: inbox.OwnerSet, Object: owner, After: after})
	})
	if err != nil {
		return fmt.Errorf("record the dropped handlers: %w", pg.MapError(err))
	}

	all, err := tx.Handlers(ctx)
	if err != nil {
		return err
	}
	return tx.beginSkipping(ctx, all)
}

// DroppedHandlersTask returns the leader's task for the dropped handlers that couldn't begin to skip at once.
func (db *DB) DroppedHandlersTask(snapshot func() *inbox.Snapshot) periodic.Task {
	do := func(ctx context.Context) error { return db.beginSkipping(ctx, snapshot().Handlers) }
	return periodic.Task{Name: "dropped_handlers", Every: 5 * time.Second, Timeout: time.Minute, Do: do}
}

// maySkip finds the dropped handlers that can skip messages. Until then, the app gets each from both handlers.
//   - While an ordered delivery waits, the successor's newer message would overtake it, and the app would end in the
//     older state.
//   - While the successor has failures, the app may accept only the dropped handler's signature.
const (
	maySkip = `
SELECT h.id FROM unnest(@dropped::bigint[], @successors::bigint[]) AS h (id, successor)
WHERE NOT EXISTS (
    SELECT FROM delivery WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED') AND ordering_key IS NOT NULL
    UNION ALL
    SELECT FROM delivery WHERE handler_id = h.id AND status = 'WAITING'
    UNION ALL
    SELECT FROM delivery WHERE handler_id = h.successor AND status IN ('PENDING', 'FAILED') AND claim_seq > 0)`

	setSkipping = `UPDATE handler SET skipping = true, updated_at = now() WHERE id = ANY (@ids) AND dropped`
)

// beginSkipping lets each dropped handler skip its successor's messages, if that is safe now.
func (db *DB) beginSkipping(ctx context.Context, handlers []*inbox.Handler) error {
	var dropped, successors []int64
	for _, h := range handlers {
		if next := h.Successor(handlers); next != nil && !h.Skipping {
			dropped = append(dropped, h.ID)
			successors = append(successors, next.ID)
		}
	}
	if len(dropped) == 0 {
		return nil
	}

	rows, _ := db.pool.Query(ctx, maySkip, pg.Planned, pgx.StrictNamedArgs{"dropped": dropped, "successors": successors})
	ids, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if len(ids) > 0 { // even an empty update would make all instances load the handlers
		_, err = db.pool.Exec(ctx, setSkipping, pgx.StrictNamedArgs{"ids": ids})
	}
	if err != nil {
		return fmt.Errorf("let dropped handlers skip messages: %w", pg.MapError(err))
	}
	return nil
}
