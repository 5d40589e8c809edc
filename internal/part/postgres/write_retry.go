package postgres

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/erasure"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Persist implements pg.Pool.
func (p configuredPool) Persist(ctx context.Context, write func(pg.Session) error) error {
	return p.db.persist(ctx, func(conn *pgx.Conn) error { return write(p.db.on(conn)) })
}

// persist runs an atomic write, and retries it where that can help. After a missing partition, it creates the
// partition and retries. After a deadlock or a timeout, it retries once. After a connection or server error, it closes
// the connection, which may still lead to the old, read-only server after a failover.
func (db *DB) persist(ctx context.Context, run func(*pgx.Conn) error) error {
	conn, release, err := db.pool.raw.Acquire(ctx)
	if err != nil {
		return pg.MapError(err)
	}
	defer func() { release() }()
	retried, made := false, false
	for {
		err := run(conn)
		if err == nil || errors.Is(err, inbox.ErrStaleSnapshot) || errors.Is(err, erasure.ErrNoticeInFlight) {
			return err
		}
		if errors.Is(err, errKeyReleased) {
			continue // this ends, because each retry needs another concurrent discard
		}
		switch pg.Diagnose(err) {
		case pg.FaultNoPartition:
			if made {
				return fmt.Errorf("%w: SQLSTATE 23514, no partition", inbox.ErrUnavailable)
			}
			made = true
			db.missedPartitions.Add(1)
			if err := db.makeMissedDay(ctx, conn); err != nil {
				return pg.MapError(err)
			}
			continue
		case pg.FaultTransient:
			if !retried {
				retried = true
				select {
				case <-time.After(time.Duration(rand.Int64N(int64(20 * time.Millisecond)))):
					continue
				case <-ctx.Done():
				}
			}
		case pg.FaultPooler:
			if !retried {
				retried = true
				release() // the pool drops it, because it prepares statements; see fitsSessions
				if conn, release, err = db.pool.raw.Acquire(ctx); err != nil {
					release = func() {}
					return pg.MapError(err)
				}
				continue
			}
		case pg.FaultUnavailable:
			_ = conn.Close(ctx)
		}
		return pg.MapError(err)
	}
}
