package postgres

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

func isFetched(m inbox.Message) bool {
	host, _ := m.Headers.Fetched()
	return host != ""
}

// insertFetched stores a batch from a gap check, and spaces its lanes before anybody can claim their heads.
func (db *DB) insertFetched(
	ctx context.Context, conn pg.Session, p *params, batch []inbox.Message,
) (stored []inbox.Stored, err error) {
	err = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		if stored, err = db.insertInLanes(ctx, tx, p, batch); err != nil {
			return err
		}
		return db.deliveries.SpaceLate(ctx, tx, batch, stored)
	})
	return stored, err
}
