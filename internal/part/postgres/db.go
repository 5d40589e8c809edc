package postgres

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/sourcekeys"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/lib/dsn"
	"github.com/inboxd/inboxd/internal/lib/poolshare"
	"github.com/inboxd/inboxd/internal/lib/startgate"
)

// DB is a connection pool for inboxd's database. It is safe for concurrent use.
type DB struct {
	features
	*connections

	pool             configuredPool
	missedPartitions atomic.Int64
	lostNotices      atomic.Int64
	sourceKeys       sourcekeys.Reader
	conditionMu      sync.Mutex // serializes Condition
	// The database's clock minus Go's in nanoseconds, as of the last snapshot check.
	clockOffset   atomic.Int64
	snapshots     atomic.Pointer[Snapshots] // nil until Snapshots is called
	readOnlyOK    bool                      // a read-only database is acceptable
	hasLaneKeeper bool                      // see KeepLanes
	secrets       Secrets
	expressions   browse.Expressions
	lookupValues  func(*inbox.Source, *inbox.Message) []inbox.LookupValue
	tenantOf      func(*inbox.Source, *inbox.Message) string

	installation string // the name that the database must have; "" accepts any
}

// connections is what the shares of one pool have in common.
type connections struct {
	server    *server
	settings  sessionSettings
	password  dsn.Password           // nil uses the URL's password
	sessions  atomic.Int32           // a sessionKind
	announced atomic.Pointer[string] // the application_name of new sessions; nil keeps the default
}

// sessionName is the application_name unless the URL or Announce sets one.
const sessionName = "inboxd"

const (
	maxConnLifetime = 5 * time.Minute

	// A pool shrinks soon after a burst. Each check changes which connection is used first, so if checks were more
	// frequent, none would ever be idle for long enough.
	maxConnIdleTime = 20 * time.Second
	idleCheckEvery  = 30 * time.Second
)

// Open creates a pool of at most size connections. It connects only when a connection is needed, so it succeeds while
// the database is unreachable, and fails only on an invalid URL. Without WithSecrets, the DB can't store secrets,
// decrypt them or resolve references. Each new connection reads the passfile and the certificates again.
func Open(ctx context.Context, url string, size int, options ...Option) (*DB, error) {
	cfg, sessions, err := parseURL(url, sessionName)
	if err != nil {
		return nil, err
	}
	cfg.MaxConns = int32(size)
	// After a failover, connections may still lead to the old server, which is now read-only. A failed write makes the
	// whole pool reconnect. A pool that only reads moves when its connections reach their lifetime.
	cfg.MaxConnLifetime = min(cfg.MaxConnLifetime, maxConnLifetime)
	cfg.MaxConnIdleTime = min(cfg.MaxConnIdleTime, maxConnIdleTime)
	cfg.HealthCheckPeriod = min(cfg.HealthCheckPeriod, idleCheckEvery)
	db := &DB{connections: &connections{server: &server{}, settings: ownSettings, password: dsn.PasswordOf(ctx)}}
	db.sessions.Store(int32(sessions))
	_, logins := dberr.WithLogins(ctx)
	keep := cfg.ConnConfig.OnPgError
	cfg.ConnConfig.OnPgError = func(conn *pgconn.PgConn, err *pgconn.PgError) bool {
		logins.Note(err)
		if err.Code == "25006" || db.seesPooler(err) {
			db.reconnect()
		}
		return keep(conn, err)
	}
	if size == 1 { // a command or a probe, which gains nothing from cached plans
		cfg.ConnConfig.DefaultQueryExecMode = pg.Planned
	}
	cfg.BeforeConnect = db.beforeConnect
	// Not AfterRelease, which returns a connection to the pool too late for its user's next statement.
	// The gate is asked after the connection is made, so that an outage still has its own error.
	gate := startgate.Of(ctx)
	cfg.PrepareConn = func(ctx context.Context, conn *pgx.Conn) (bool, error) {
		return db.fitsSessions(conn), gate.Check(ctx)
	}
	cfg.ConnConfig.OnNotice = closeIfUnconfirmed
	for _, option := range options {
		option(db)
	}
	cfg.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error {
		err := db.connected(ctx, conn)
		logins.Note(err)
		return err
	}
	cfg.ShouldPing = db.server.shouldPing
	cfg.BeforeClose = db.server.closing
	cfg.PingTimeout = cmp.Or(cfg.PingTimeout, pingTimeout)
	pool, err := pgxpool.NewWithConfig(ctx, cfg)
	if err != nil {
		return nil, fmt.Errorf("open the database pool: %w", err)
	}
	db.useShare(poolshare.New(pool))
	db.server.add(pool)
	return db, nil
}

// Share returns a DB that uses at most size of db's connections at a time, and none of its options. Close only db.
func (db *DB) Share(size int, options ...Option) *DB {
	part := &DB{connections: db.connections}
	for _, option := range options {
		option(part)
	}
	part.useShare(db.pool.raw.Limited(size))
	return part
}

func (db *DB) useShare(share *poolshare.Share) {
	db.usePool(configuredPool{configuredConn{db, share}, share})
}

// Pool returns the connections, for the stores of features that aren't embedded.
func (db *DB) Pool() pg.Pool { return db.pool }

// MissedPartitions returns how often a writer had to create a missing partition itself. The leader creates partitions
// two weeks ahead, so any such case means that no leader has been working.
func (db *DB) MissedPartitions() int64 { return db.missedPartitions.Load() }

// Close closes the pool, after waiting for the connections that are in use.
func (db *DB) Close() { db.pool.raw.Pool().Close() }

// reconnect replaces all connections, and tries the hosts in the URL's order again.
func (db *DB) reconnect() {
	db.server.preferred.Store(nil)
	db.pool.raw.Pool().Reset()
}

// Ready returns nil if the database responds and confirms commits. Otherwise it returns ErrUnavailable.
func (db *DB) Ready(ctx context.Context) error {
	if db.readOnlyOK {
		return db.Writable(ctx)
	}
	return db.checkWritable(ctx, `SELECT NOT `+pg.TryCommit)
}

// Writable is the part of Ready that needs no tables: the database responds, and isn't read-only.
func (db *DB) Writable(ctx context.Context) error {
	return db.checkWritable(ctx, `SELECT `+pg.IsReadOnly)
}

// checkWritable runs a query that returns whether the database is read-only.
func (db *DB) checkWritable(ctx context.Context, query string) error {
	var readOnly bool
	if err := db.pool.QueryRow(ctx, query, pg.Planned).Scan(&readOnly); err != nil {
		return fmt.Errorf("query the database: %w", pg.MapError(err))
	}
	if readOnly && !db.readOnlyOK {
		db.reconnect()
		return fmt.Errorf("query the database: %w: it is read-only", inbox.ErrUnavailable)
	}
	return nil
}

// AwaitBreak listens on an idle connection for d. It returns ErrUnavailable as soon as the connection breaks.
func (db *DB) AwaitBreak(ctx context.Context, d time.Duration) error {
	quiet, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	conn, err := db.pool.raw.Pool().Acquire(quiet)
	if err == nil {
		defer conn.Release()
		if _, err = conn.Conn().WaitForNotification(quiet); pgconn.Timeout(err) {
			return nil
		}
	}
	if err != nil {
		return fmt.Errorf("watch the database: %w", pg.MapError(err))
	}
	return nil
}
