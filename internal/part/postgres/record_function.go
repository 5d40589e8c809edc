package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// FinishWith runs work in the transaction that records a claimed delivery as done, so that both commit or neither
// does. If the claim was lost, it rolls back and returns ErrConflict. After ErrUnavailable the result is unknown;
// Record can then determine it from the claim's token.
func (db *DB) FinishWith(ctx context.Context, done inbox.Result, work func(pgx.Tx) error) error {
	started := time.Now()
	var failed error // the error of work, which is returned unchanged
	err := db.deliveries.FinishWith(ctx, func(tx pgx.Tx) (inbox.Result, error) {
		failed = work(tx)
		if failed != nil {
			return done, failed
		}
		done.Duration = time.Since(started)
		_, err := tx.Exec(ctx, limitIdleNow) // work may be idle, but not while a lane is locked
		return done, err
	})
	if err == nil || failed != nil {
		return failed
	}
	return fmt.Errorf("finish delivery %s: %w", done.DeliveryID, pg.MapError(err))
}
