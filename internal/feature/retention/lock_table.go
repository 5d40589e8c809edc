package retention

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// readLockTable reads only catalogs, so it works when the partitions no longer fit. The processes are MaxBackends of
// PostgreSQL's utils/init/postinit.c, with the autovacuum launcher. PostgreSQL 18 counts autovacuum_worker_slots.
const readLockTable = `
WITH parent AS (
    SELECT name, to_regclass(name) AS oid FROM unnest(ARRAY ['inbox_message', 'outcome', 'attempt']) AS name
), relation AS (
    SELECT oid FROM parent WHERE oid IS NOT NULL
    UNION ALL
    SELECT i.indexrelid FROM pg_index AS i JOIN parent AS p ON p.oid = i.indrelid
)
SELECT current_setting('max_locks_per_transaction')::integer,
       current_setting('max_connections')::integer + current_setting('max_prepared_transactions')::integer
           + current_setting('max_worker_processes')::integer + current_setting('max_wal_senders')::integer
           + coalesce(current_setting('autovacuum_worker_slots', true),
                      current_setting('autovacuum_max_workers'))::integer + 1,
       (SELECT count(*) FROM relation),
       (SELECT count(*) FROM pg_inherits WHERE inhparent IN (SELECT oid FROM relation)),
       (SELECT count(*) FROM pg_inherits AS i JOIN pg_class AS c ON c.oid = i.inhrelid
        WHERE i.inhparent = to_regclass('inbox_message')
          AND c.relname < 'inbox_message_' || to_char(now() AT TIME ZONE 'UTC', 'YYYYMMDD'))`

// LockTable compares the partitions with the size of the server's lock table.
func (db *DB) LockTable(ctx context.Context) (inbox.LockTable, error) {
	rows, _ := db.pool.Query(ctx, readLockTable)
	table, err := pgx.CollectExactlyOneRow(rows, pgx.RowToStructByPos[inbox.LockTable])
	if err != nil {
		return table, fmt.Errorf("read the size of the lock table: %w", pg.MapError(err))
	}
	return table, nil
}
