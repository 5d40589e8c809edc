package postgres

import (
	"context"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/pg"
)

// sessionKind says whether each connection has its own PostgreSQL session. A pooler in transaction mode may give each
// transaction a different session, so prepared statements go missing or already exist. Behind such a pooler, each
// statement is therefore sent and planned every time. The first connection detects the pooler before it is used, and
// is then replaced.
type sessionKind int32

const (
	sessionsUnknown sessionKind = iota
	sessionsOwn
	sessionsShared
)

// chooseMode configures each new connection before it is opened.
func (db *DB) chooseMode(_ context.Context, cfg *pgx.ConnConfig) error {
	db.server.route(cfg)
	if db.pooled() && cfg.DefaultQueryExecMode == pgx.QueryExecModeCacheStatement {
		cfg.DefaultQueryExecMode = pg.Planned
	}
	if name := db.announced.Load(); name != nil && cfg.RuntimeParams["application_name"] == sessionName {
		cfg.RuntimeParams["application_name"] = *name
	}
	return nil
}

// fitsSessions is called before each use of a connection. Behind a pooler, it rejects connections that prepare
// statements.
func (db *DB) fitsSessions(_ context.Context, conn *pgx.Conn) (bool, error) {
	return !db.pooled() || isUnnamed(conn), nil
}

// pooled reports whether sessions are known to be shared.
func (db *DB) pooled() bool { return sessionKind(db.sessions.Load()) == sessionsShared }

// learnSessions detects on the first connection whether sessions are shared.
func (db *DB) learnSessions(ctx context.Context, conn *pgx.Conn) error {
	if sessionKind(db.sessions.Load()) != sessionsUnknown {
		return nil
	}
	shared, err := sharesSessions(ctx, conn)
	if err != nil {
		return err
	}
	kind := sessionsOwn
	if shared {
		kind = sessionsShared
	}
	db.sessions.CompareAndSwap(int32(sessionsUnknown), int32(kind))
	return nil
}

// sharesSessions reports whether a pooler gives this connection's session to other connections. PostgreSQL sends a
// client the real process id at startup, and a pooler sends its own. Only if the ids differ, it opens a second
// connection and checks whether that one's transaction takes over the session.
func sharesSessions(ctx context.Context, conn *pgx.Conn) (bool, error) {
	before, err := sessionPID(ctx, conn)
	if err != nil || before == strconv.FormatUint(uint64(conn.PgConn().PID()), 10) {
		return false, err
	}
	other, err := pgx.ConnectConfig(ctx, conn.Config())
	if err != nil {
		return false, err
	}
	defer other.Close(context.WithoutCancel(ctx))
	if _, err := other.Begin(ctx); err != nil {
		return false, err
	}
	taken, err := sessionPID(ctx, other)
	if err != nil {
		return false, err
	}
	if taken == before { // don't query again: a pooler with a single session would block
		return true, nil
	}
	after, err := sessionPID(ctx, conn)
	return after != before, err
}

// sessionPID returns the process id of the connection's session. It runs before the session has inboxd's settings.
func sessionPID(ctx context.Context, conn *pgx.Conn) (string, error) {
	const ask = readCommitted + `; SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0;
SELECT pg_backend_pid()`
	results, err := conn.PgConn().Exec(ctx, ask).ReadAll()
	if err != nil {
		return "", err
	}
	return string(results[len(results)-1].Rows[0][0]), nil
}

// seesPooler reports whether err is the first evidence of shared sessions, which a busy pooler may have hidden from
// learnSessions.
func (db *DB) seesPooler(err *pgconn.PgError) bool {
	return (err.Code == "42P05" || err.Code == "26000") &&
		sessionKind(db.sessions.Swap(int32(sessionsShared))) != sessionsShared
}

// unnamed marks a connection that doesn't use named prepared statements.
const unnamed = "inboxd.unnamed"

// markUnnamed is called once for each connection. The URL can also select this mode, with default_query_exec_mode.
func markUnnamed(conn *pgx.Conn) {
	if conn.Config().DefaultQueryExecMode != pgx.QueryExecModeCacheStatement {
		conn.PgConn().CustomData()[unnamed] = true
	}
}

func isUnnamed(conn *pgx.Conn) bool { return conn.PgConn().CustomData()[unnamed] != nil }
