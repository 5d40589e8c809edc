package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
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

	// readLatestFailures checks a few deliveries of each handler. Those that are due last have usually failed most
	// recently. Of those, it takes one with the most frequent answer, because a single Retry-After can be due last.
	readLatestFailures = `
SELECT h.id, f.status, coalesce(f.last_error, ''), f.next_retry_time, f.source_id,
       coalesce((SELECT min(a.finished_at) - f.received_at FROM attempt AS a
                 WHERE (a.id, a.handler_id) = (f.id, h.id) AND a.finished_at >= f.received_at
                   AND a.response_status = ANY (@refusals) AND strpos(f.last_error, a.error) > 0), '0')
FROM handler AS h
CROSS JOIN LATERAL (
    (SELECT id, status, last_error, max(next_retry_time) OVER () AS next_retry_time, source_id, received_at
     FROM ((SELECT id, ` + pg.ShownStatus + ` AS status, last_error, next_retry_time, source_id, received_at,
                   last_response_status
            FROM delivery WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
            ORDER BY next_retry_time DESC, id DESC LIMIT @look)
           UNION ALL
           (SELECT id, 'FAILED', last_error, coalesce(resume_at, now()), source_id, received_at, last_response_status
            FROM delivery WHERE handler_id = h.id AND ` + pg.IsPassed + ` LIMIT @look)) AS d
     WHERE status = 'FAILED' AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
     ORDER BY count(*) OVER (PARTITION BY last_response_status) DESC, d.next_retry_time DESC, id DESC LIMIT 1)
    UNION ALL
    (SELECT *
     FROM (SELECT id, status, last_error, next_retry_time, source_id, received_at FROM delivery
           WHERE handler_id = ANY (ARRAY [h.id]) AND status = 'MANUAL_REQUIRED' -- as in readWaiting
           ORDER BY handler_id DESC, id DESC LIMIT @look) AS d
     WHERE @sources::bigint[] IS NULL OR source_id = ANY (@sources) LIMIT 1)
) AS f
WHERE h.deleted_at IS NULL AND (@handlers::bigint[] IS NULL OR h.id = ANY (@handlers))`
)

// signatureRefusals are the statuses with which apps answer a wrong signature.
var signatureRefusals = []int32{400, 401, 403, 500}

// LatestFailures returns each handler's most recently failed deliveries.
func (db *DB) LatestFailures(ctx context.Context, within *inbox.Reach) ([]inbox.LatestFailure, error) {
	args := pg.WithReach(within, pgx.StrictNamedArgs{"look": statsLeast, "refusals": signatureRefusals})
	rows, _ := db.pool.Query(ctx, readLatestFailures, pg.Planned, args)
	list, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.LatestFailure])
	if err != nil {
		return nil, fmt.Errorf("read the latest failures: %w", pg.MapError(err))
	}
	return list, nil
}

// Condition reads the properties that decide whether inboxd can use the database. It opens a new connection, because
// pooled connections may have outdated settings.
func (db *DB) Condition(ctx context.Context) (*inbox.Condition, error) {
	c, err := db.condition(ctx)
	if err != nil {
		return nil, fmt.Errorf("inspect the database: %w", pg.MapError(err))
	}
	return c, nil
}

// makeRoom closes a connection of an instance's full pool, and keeps its place empty until done is called.
func (db *DB) makeRoom(ctx context.Context) (done func()) {
	if size := db.pool.raw.Pool().Stat(); size.MaxConns() > 1 && size.TotalConns() == size.MaxConns() {
		if conn, release, err := db.pool.raw.Acquire(ctx); err == nil {
			_ = conn.Close(ctx)
			return release
		}
	}
	return func() {}
}

func (db *DB) condition(ctx context.Context) (*inbox.Condition, error) {
	db.conditionMu.Lock() // frequent callers must not use up the connections that instances need
	defer db.conditionMu.Unlock()
	defer db.makeRoom(ctx)()
	cfg := db.pool.raw.Pool().Config().ConnConfig
	if err := db.beforeConnect(ctx, cfg); err != nil {
		return nil, err
	}
	conn, err := pgx.ConnectConfig(ctx, cfg)
	if err != nil {
		return nil, err
	}
	defer conn.Close(context.WithoutCancel(ctx))
	if _, err := sessionPID(ctx, conn); err != nil { // fails if a pooler has no free session
		return nil, err
	}
	if err := db.learnSessions(ctx, conn); err != nil {
		return nil, err
	}
	c := &inbox.Condition{Pooled: db.pooled()}
	// Read the timeouts as the operator has configured them, and everything else with inboxd's own settings.
	if _, err := conn.Exec(ctx, `BEGIN ISOLATION LEVEL READ COMMITTED`); err != nil {
		return nil, err
	}
	rows, _ := conn.Query(ctx, readTimeouts, pgx.QueryExecModeExec)
	if c.Timeouts, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (t inbox.Timeout, err error) {
		var ms int64
		err = row.Scan(&t.Name, &ms, &t.InURL)
		t.Limit = time.Duration(ms) * time.Millisecond
		return t, err
	}); err != nil {
		return nil, err
	}
	if _, err := conn.Exec(ctx, ownSettings.transaction); err != nil {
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
	own, err := inventory().Find(ctx, conn)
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
