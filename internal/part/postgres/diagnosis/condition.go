package diagnosis

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	readCondition = `
SELECT now(), current_user, current_database(), n.nspname, pg_is_in_recovery(),
       current_setting('default_transaction_read_only')::boolean, current_setting('autovacuum')::boolean,
       (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'),
       current_setting('max_connections')::bigint - current_setting('superuser_reserved_connections')::bigint,
       to_regclass('leader') IS NOT NULL, coalesce(has_schema_privilege(n.oid, 'CREATE'), false)
FROM (SELECT 1) AS one
LEFT JOIN pg_namespace AS n ON n.oid = coalesce(
    (SELECT relnamespace FROM pg_class WHERE oid = to_regclass('leader')),
    to_regnamespace(quote_ident(current_schema())))`

	// readTimeouts returns the values in milliseconds.
	readTimeouts = `
SELECT name, setting::bigint, source = 'client' FROM pg_settings
WHERE name IN ('statement_timeout', 'transaction_timeout', 'idle_in_transaction_session_timeout') AND setting <> '0'
ORDER BY name`

	readSlots = `
SELECT slot_name, coalesce(pg_wal_lsn_diff(pg_current_wal_lsn(), restart_lsn), 0)::bigint
FROM pg_replication_slots
WHERE NOT active AND wal_status <> 'reserved' AND NOT pg_is_in_recovery()
ORDER BY slot_name`
)

// Condition reads the properties that decide whether inboxd can use the database. conn must be a new connection,
// without inboxd's settings. ownSettings is the statement that applies them to a transaction.
func Condition(ctx context.Context, conn *pgx.Conn, pooled bool, ownSettings string) (*inbox.Condition, error) {
	c := &inbox.Condition{Pooled: pooled}
	// Read the timeouts as the operator has configured them, and everything else with inboxd's own settings.
	if _, err := conn.Exec(ctx, `BEGIN ISOLATION LEVEL READ COMMITTED`); err != nil {
		return nil, err
	}
	var err error
	rows, _ := conn.Query(ctx, readTimeouts, pgx.QueryExecModeExec)
	if c.Timeouts, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (t inbox.Timeout, err error) {
		var ms int64
		err = row.Scan(&t.Name, &ms, &t.InURL)
		t.Limit = time.Duration(ms) * time.Millisecond
		return t, err
	}); err != nil {
		return nil, err
	}
	if _, err := conn.Exec(ctx, ownSettings); err != nil {
		return nil, err
	}
	var schema *string
	if err := conn.QueryRow(ctx, readCondition, pgx.QueryExecModeExec).Scan(&c.At, &c.Role, &c.Database, &schema,
		&c.Standby, &c.ReadOnly, &c.Autovacuum, &c.Connections, &c.Allowed, &c.Migrated, &c.MayCreate); err != nil {
		return nil, err
	}
	if schema != nil {
		c.Schema = *schema
	}
	own, err := Inventory().Find(ctx, conn)
	if err != nil {
		return nil, err
	}
	if c.Foreign, c.Owner, err = own.Foreign(ctx, conn, c.Role); err != nil {
		return nil, err
	}
	rows, _ = conn.Query(ctx, readSlots, pgx.QueryExecModeExec)
	if c.Slots, err = pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.Slot]); err != nil {
		return nil, err
	}
	_, err = conn.Exec(ctx, `COMMIT`) // a pooler would close a session that is left in a transaction
	return c, err
}
