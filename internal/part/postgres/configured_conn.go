package postgres

import (
	"cmp"
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/poolshare"
)

// configuredConn runs statements with inboxd's session settings. A dedicated session already has them. Behind a pooler
// in transaction mode, they are sent before each transaction, in the same round trip.
type configuredConn struct {
	db *DB
	on interface {
		pg.Conn
		BeginTx(context.Context, pgx.TxOptions) (pgx.Tx, error)
	}
}

// on wraps conn so that its statements have inboxd's settings. conn must not be in a transaction.
func (db *DB) on(conn *pgx.Conn) configuredConn { return configuredConn{db, conn} }

// configuredPool is a pool whose statements have inboxd's settings. Statements on raw have them only without a pooler.
type configuredPool struct {
	configuredConn
	raw *poolshare.Share
}

// ExecAlone implements pg.Pool.
func (p configuredPool) ExecAlone(ctx context.Context, sql string) error {
	_, err := p.raw.Exec(ctx, sql)
	return err
}

// own reports whether each connection has its own session. It is false until the first connection has checked.
func (s configuredConn) own() bool { return sessionKind(s.db.sessions.Load()) == sessionsOwn }

func (s configuredConn) Begin(ctx context.Context) (pgx.Tx, error) {
	return s.BeginTx(ctx, pgx.TxOptions{})
}

func (s configuredConn) BeginTx(ctx context.Context, options pgx.TxOptions) (pgx.Tx, error) {
	if !s.own() {
		level := cmp.Or(options.IsoLevel, pgx.ReadCommitted)
		options.BeginQuery = "BEGIN ISOLATION LEVEL " + string(level) + " " + string(options.AccessMode) + ";" +
			s.db.settings.transaction
	}
	return s.on.BeginTx(ctx, options)
}

func (s configuredConn) SendBatch(ctx context.Context, batch *pgx.Batch) pgx.BatchResults {
	if s.own() {
		return s.on.SendBatch(ctx, batch)
	}
	all := &pgx.Batch{}
	all.Queue(readCommitted)
	all.Queue(s.db.settings.transaction)
	all.QueuedQueries = append(all.QueuedQueries, batch.QueuedQueries...)
	results := s.on.SendBatch(ctx, all)
	for range 2 {
		_, _ = results.Exec() // results returns any error again on the next read
	}
	return results
}

// send sends one statement as a batch. It drops a QueryExecMode argument, which batches don't support.
func (s configuredConn) send(ctx context.Context, sql string, args []any) pgx.BatchResults {
	if len(args) > 0 {
		if _, isMode := args[0].(pgx.QueryExecMode); isMode {
			args = args[1:]
		}
	}
	batch := &pgx.Batch{}
	batch.Queue(sql, args...)
	return s.SendBatch(ctx, batch)
}

func (s configuredConn) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	if s.own() {
		return s.on.Exec(ctx, sql, args...)
	}
	results := s.send(ctx, sql, args)
	tag, err := results.Exec()
	return tag, cmp.Or(err, results.Close())
}

func (s configuredConn) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	if s.own() {
		return s.on.Query(ctx, sql, args...)
	}
	return pg.BatchRows(s.send(ctx, sql, args))
}

func (s configuredConn) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	if s.own() {
		return s.on.QueryRow(ctx, sql, args...)
	}
	return batchRow{s.send(ctx, sql, args)}
}

type batchRow struct{ results pgx.BatchResults }

func (r batchRow) Scan(dest ...any) error {
	err := r.results.QueryRow().Scan(dest...)
	return cmp.Or(r.results.Close(), err)
}
