package postgres

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/inbox"
)

// InLane calls run in a transaction that has locked the lane.
func (db *DB) InLane(ctx context.Context, lane inbox.Lane, run func(pgx.Tx) error) error {
	return pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		return delivery.InLanes(ctx, tx, []inbox.Lane{lane}, func() error { return run(tx) })
	})
}
