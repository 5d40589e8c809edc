package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
)

// readHorizon returns the next transaction id, and the tables that have enough dead rows for a VACUUM.
const readHorizon = `
SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint,
       coalesce((SELECT array_agg(relname::text ORDER BY relname)
                 FROM pg_stat_user_tables
                 WHERE relid = ANY (@tables::text[]::regclass[])
                   AND n_dead_tup > @least::bigint + n_live_tup / 5), '{}')`

// hotTables have constant inserts and deletes.
var hotTables = []string{"delivery", "lane"}

// hotDead is the number of dead rows, in addition to a fifth of the live rows, at which a hot table needs a VACUUM.
const hotDead = 10_000

// Horizon reports which dead rows VACUUM could remove, and which hot tables need it.
func (db *DB) Horizon(ctx context.Context) (*inbox.Horizon, error) {
	var h inbox.Horizon
	args := pgx.StrictNamedArgs{"tables": hotTables, "least": hotDead}
	err := db.pool.QueryRow(ctx, readHorizon, pg.Planned, args).Scan(&h.Next, &h.Dirty)
	if err == nil {
		h.Oldest, err = db.oldestHolder(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("find the oldest snapshot: %w", pg.MapError(err))
	}
	return &h, nil
}

// Vacuum removes the dead rows of a table. It skips the table if it is locked. It doesn't truncate the file, because
// that would block all other sessions.
func (db *DB) Vacuum(ctx context.Context, table string) error {
	// VACUUM can't share a transaction with settings.
	if _, err := db.pool.raw.Exec(ctx, `VACUUM (SKIP_LOCKED, TRUNCATE false, PARALLEL 0) `+quoteName(table)); err != nil {
		return fmt.Errorf("vacuum %s: %w", table, pg.MapError(err))
	}
	return nil
}
