package pg

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Conn is the interface that a connection, a pool and a transaction have in common.
type Conn interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
	SendBatch(ctx context.Context, batch *pgx.Batch) pgx.BatchResults
}

// Session is a connection or a pool that is not in a transaction. Its statements have inboxd's session settings.
type Session interface {
	Conn
	Begin(ctx context.Context) (pgx.Tx, error)
	BeginTx(ctx context.Context, options pgx.TxOptions) (pgx.Tx, error)
}

// Pool is the connection pool that package postgres hands to a feature.
type Pool interface {
	Session
	// Persist runs an atomic write on one connection, and runs it again where that can help, such as after a deadlock
	// or a missing partition. It has already applied MapError to the error that it returns.
	Persist(ctx context.Context, write func(Session) error) error
	// ExecAlone runs a statement that can't be in a transaction, such as VACUUM. Behind a pooler, it lacks inboxd's
	// session settings.
	ExecAlone(ctx context.Context, sql string) error
}
