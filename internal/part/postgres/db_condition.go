package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres/diagnosis"
)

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
	return diagnosis.Condition(ctx, conn, db.pooled(), ownSettings.transaction)
}
