package postgres

import (
	"context"
	"errors"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// readCommitted must be the first statement of its transaction. SET TRANSACTION would log a warning in a batch.
const readCommitted = `SET transaction_isolation = 'read committed'`

// commitSettings are required by every transaction, regardless of the server's, database's, role's and URL's settings.
// $local is replaced by whether they apply to one transaction only.
//   - A commit is on disk before it is reported. Otherwise a PostgreSQL crash loses acknowledged messages. "local" and
//     "remote_write" are kept: they wait for the disk, and for standbys as the operator has chosen.
//   - The session receives warnings; see closeIfUnconfirmed.
//   - Statements wait for each other's row locks, where a stricter isolation level would fail.
//   - JIT is off. PostgreSQL overestimates costs with many partitions or under pg.KeepPlans, and compiling would then
//     take far longer than running.
//
// default_transaction_read_only is not overridden, because operators use it to fence off a primary.
const commitSettings = `
       set_config('synchronous_commit', coalesce(nullif(current_setting('synchronous_commit'), 'off'), 'on'), $local),
       set_config('client_min_messages', 'warning', $local),
       set_config('default_transaction_isolation', 'read committed', $local),
       set_config('jit', 'off', $local)`

// statementSettings are required by inboxd's own statements.
//   - Text is stored as it is sent, without conversion.
//   - Archives, partition bounds and text-format results always use the same notation.
//   - A row-level security policy that would hide messages raises an error.
//   - Timeouts below 5 s are raised to 5 s. Longer ones are kept as the operator's safeguard. A running
//     transaction_timeout (PostgreSQL 17) restarts only if it is first disabled.
//   - The timeout for idle transactions also has an upper limit; see limitIdle.
const statementSettings = `,
       set_config('client_encoding', current_setting('server_encoding'), $local),
       set_config('DateStyle', 'ISO, MDY', $local), set_config('IntervalStyle', 'postgres', $local),
       set_config('TimeZone', 'UTC', $local), set_config('bytea_output', 'hex', $local),
       set_config('extra_float_digits', '1', $local), set_config('standard_conforming_strings', 'on', $local),
       set_config('array_nulls', 'on', $local), set_config('quote_all_identifiers', 'off', $local),
       set_config('plan_cache_mode', 'auto', $local), set_config('exit_on_error', 'off', $local),
       set_config('row_security', 'off', $local), set_config('idle_session_timeout', '0', $local),
       (SELECT count(set_config(name, '0', $local) || set_config(name, '5s', $local))
        FROM unnest('{statement_timeout, lock_timeout, idle_in_transaction_session_timeout,
                      transaction_timeout}'::text[]) AS name
        WHERE current_setting(name, true)::interval BETWEEN '1 ms' AND '4999 ms'),` + limitIdle

// sessionSettings is a statement that sets variables, in two versions: for the session and for one transaction.
type sessionSettings struct{ session, transaction string }

// newSettings takes two lists of expressions. Only the session's version has the second, which begins with a comma.
func newSettings(both, sessionOnly string) sessionSettings {
	return sessionSettings{
		session:     pg.Evaluate(strings.ReplaceAll(both, "$local", "false") + sessionOnly),
		transaction: pg.Evaluate(strings.ReplaceAll(both, "$local", "true")),
	}
}

var ownSettings = newSettings(commitSettings+statementSettings, detectLostClient+limitUnread)

// ForFunctions is for connections that run an embedding program's own statements. They keep the database's time zone,
// formats, timeouts and row-level security.
func ForFunctions() Option {
	return func(db *DB) { db.settings = newSettings(commitSettings, detectLostClient) }
}

// configureSession applies the settings once to each connection that has its own session.
func configureSession(ctx context.Context, conn *pgx.Conn, settings sessionSettings) error {
	return awaitSession(ctx, conn, func(ctx context.Context) error {
		_, err := conn.Exec(ctx, readCommitted+";"+settings.session)
		return err
	})
}

// connected prepares a new connection of the pool. It doesn't change a pooler's sessions, which other clients share.
func (db *DB) connected(ctx context.Context, conn *pgx.Conn) error {
	markUnnamed(conn)
	if err := errors.Join(registerClampingCodecs(ctx, conn), db.learnSessions(ctx, conn)); err != nil || db.pooled() {
		return err
	}
	if err := configureSession(ctx, conn, db.settings); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*conn.Config().ConnectTimeout)
	defer cancel()
	return db.server.trackPrimary(ctx, conn)
}

// closeIfUnconfirmed turns a commit that no standby has confirmed into an error. If the wait for synchronous standbys
// is cancelled, PostgreSQL reports success with a warning, although a failover may lose the commit. The warning
// arrives before the statement completes, so closing the connection makes the caller see an unknown commit result. The
// warning is recognized by its source file, because its text may be translated. The commit's requests are answered
// 503, and the connection has to be reopened.
func closeIfUnconfirmed(conn *pgconn.PgConn, notice *pgconn.Notice) {
	if notice.File == "syncrep.c" {
		_ = conn.Close(context.Background())
	}
}
