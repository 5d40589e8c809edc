package diagnosis

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// readHorizon returns the next transaction id, and the tables that need a VACUUM. They have many dead rows, or have
// filled while the planner takes them for empty. It then prefers the index with the fewest levels, even if it must
// read all of it. A VACUUM counts the rows, and discards the cached plans.
const readHorizon = `
SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint,
       coalesce((SELECT array_agg(c.relname::text ORDER BY c.relname)
                 FROM pg_stat_user_tables JOIN pg_class AS c ON c.oid = relid
                 WHERE relid = ANY (@tables::text[]::regclass[])
                   AND (n_dead_tup > @least::bigint + n_live_tup / 5
                        OR c.reltuples BETWEEN 0 AND 100 AND n_live_tup > 1000)), '{}')`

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
	vacuum := `VACUUM (SKIP_LOCKED, TRUNCATE false, PARALLEL 0) ` + pgx.Identifier{table}.Sanitize()
	if err := db.pool.ExecAlone(ctx, vacuum); err != nil {
		return fmt.Errorf("vacuum %s: %w", table, pg.MapError(err))
	}
	return nil
}
