package postgres

import (
	"context"
	"errors"
	"math/rand/v2"
	"strconv"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"golang.org/x/sync/singleflight"

	"github.com/inboxd/inboxd/internal/lib/dberr"
)

// sessionKind says whether each connection has its own PostgreSQL session. A pooler in transaction mode may give each
// transaction a different session, so prepared statements go missing or already exist. Behind such a pooler, each
// statement is therefore sent and planned every time. Unless the URL has a pool_mode, the first connection detects the
// pooler before it is used, and is then replaced.
type sessionKind int32

const (
	sessionsUnknown sessionKind = iota
	sessionsOwn
	sessionsShared
)

// fitsSessions is called before each use of a connection. Behind a pooler, it rejects connections that prepare
// statements.
func (db *DB) fitsSessions(conn *pgx.Conn) bool { return !db.pooled() || isUnnamed(conn) }

// pooled reports whether sessions are known to be shared.
func (db *DB) pooled() bool { return sessionKind(db.sessions.Load()) == sessionsShared }

// learnSessions finds out on the first connection whether sessions are shared.
func (db *DB) learnSessions(ctx context.Context, conn *pgx.Conn) error {
	if sessionKind(db.sessions.Load()) != sessionsUnknown {
		return nil
	}
	kind, err := db.server.sessions.detect(ctx, conn)
	db.sessions.CompareAndSwap(int32(sessionsUnknown), int32(kind))
	return err
}

// sessionDetector runs sharesSessions once for all connections to a server. Concurrent runs would each hold one session
// and wait for a second, until the pooler has none left.
type sessionDetector struct {
	kind    atomic.Int32 // a sessionKind
	running singleflight.Group
}

// detect returns sessionsUnknown after an error.
func (d *sessionDetector) detect(ctx context.Context, conn *pgx.Conn) (sessionKind, error) {
	_, err, _ := d.running.Do("", func() (any, error) {
		if sessionKind(d.kind.Load()) != sessionsUnknown {
			return nil, nil
		}
		switch shared, err := sharesSessions(ctx, conn); {
		case err != nil:
			return nil, err
		case shared:
			d.kind.Store(int32(sessionsShared))
		default:
			d.kind.Store(int32(sessionsOwn))
		}
		return nil, nil
	})
	return sessionKind(d.kind.Load()), err
}

// sessionProbes is the number of queries after which sharesSessions concludes that sessions aren't shared.
const sessionProbes = 32

// sharesSessions reports whether a pooler gives this connection's session to other connections. PostgreSQL sends a
// client the real process id at startup, and a pooler sends its own. Only if the ids differ, it opens a second
// connection, and queries the two in a random order.
//
// Sessions are shared unless each connection always gets the same one, and never the other's. PgBouncer picks a session
// without regard to the client, so it would have to guess the order. The chance of that is halved by each query,
// whatever its other clients do.
func sharesSessions(ctx context.Context, conn *pgx.Conn) (bool, error) {
	first, err := sessionPID(ctx, conn)
	if err != nil || first == strconv.FormatUint(uint64(conn.PgConn().PID()), 10) {
		return false, err
	}
	other, err := pgx.ConnectConfig(ctx, conn.Config())
	if err != nil {
		return false, err
	}
	defer other.Close(context.WithoutCancel(ctx))
	second, err := sessionPID(ctx, other)
	if err != nil || second == first {
		return err == nil, err
	}
	conns := [2]*pgx.Conn{conn, other}
	pids := [2]string{first, second}
	for range sessionProbes {
		i := rand.IntN(2)
		if pid, err := sessionPID(ctx, conns[i]); err != nil || pid != pids[i] {
			return err == nil, err
		}
	}
	return false, nil
}

// sessionPID returns the process id of the connection's session. It runs before the session has inboxd's settings.
func sessionPID(ctx context.Context, conn *pgx.Conn) (pid string, err error) {
	const ask = readCommitted + `; SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0;
SELECT pg_backend_pid()`
	err = awaitSession(ctx, conn, func(ctx context.Context) error {
		results, err := conn.PgConn().Exec(ctx, ask).ReadAll()
		if err == nil {
			pid = string(results[len(results)-1].Rows[0][0])
		}
		return err
	})
	return pid, err
}

// awaitSession runs a trivial statement on a new connection, with a time limit. A pooler accepts connections for which
// it has no session, and then holds back their first statement.
func awaitSession(ctx context.Context, conn *pgx.Conn, statement func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, 2*conn.Config().ConnectTimeout, dberr.ErrNoSession)
	defer cancel()
	err := statement(ctx)
	if err != nil && errors.Is(context.Cause(ctx), dberr.ErrNoSession) {
		return dberr.ErrNoSession
	}
	return err
}

// seesPooler reports whether err is the first evidence of shared sessions, as after a pooler's mode was changed.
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
