// Package poolshare lets several users take their connections from one pool, and keeps that pool small.
//
// Each user has a limit, so that one can't take the connections of another. Background tasks also take turns. Their
// intervals coincide every few seconds, and each would otherwise open a connection for a statement of a millisecond.
package poolshare

import (
	"context"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// LongestTurn is how long a task's statement or transaction keeps the next task waiting.
const LongestTurn = 50 * time.Millisecond

// Share is a user's part of a pool. Its methods are those of the pool.
type Share struct {
	pool *pgxpool.Pool
	turn chan struct{} // full while a task has the turn; common to all shares of the pool
	// limits are this share's limit, and then those of the shares that it is a part of. Each has an element for each
	// connection in use.
	limits []chan struct{}
}

// New returns a Share that may use the whole pool.
func New(pool *pgxpool.Pool) *Share { return &Share{pool: pool, turn: make(chan struct{}, 1)} }

// Limited returns a part of s, which uses at most n connections at a time.
func (s *Share) Limited(n int) *Share {
	own := []chan struct{}{make(chan struct{}, n)}
	return &Share{pool: s.pool, turn: s.turn, limits: append(own, s.limits...)}
}

// Pool returns the whole pool.
func (s *Share) Pool() *pgxpool.Pool { return s.pool }

// InUse returns the number of slots that are taken. s must be a result of Limited.
func (s *Share) InUse() int { return len(s.limits[0]) }

// Enter waits until the caller may take a connection, and returns the function to call after its use. It also returns
// when ctx is done; the pool then refuses the caller. The methods that use a connection call it themselves.
func (s *Share) Enter(ctx context.Context) (leave func()) {
	taken := 0
	for taken < len(s.limits) && take(ctx, s.limits[taken]) {
		taken++
	}
	endTurn := func() {}
	if periodic.InTask(ctx) && take(ctx, s.turn) {
		free := func() { <-s.turn }
		timer := time.AfterFunc(LongestTurn, free)
		endTurn = func() {
			if timer.Stop() {
				free()
			}
		}
	}
	return sync.OnceFunc(func() {
		endTurn()
		for _, limit := range s.limits[:taken] {
			<-limit
		}
	})
}

func take(ctx context.Context, semaphore chan<- struct{}) bool {
	select {
	case semaphore <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// Acquire returns a connection, and the function that releases it.
func (s *Share) Acquire(ctx context.Context) (conn *pgx.Conn, release func(), err error) {
	leave := s.Enter(ctx)
	acquired, err := s.pool.Acquire(ctx)
	if err != nil {
		leave()
		return nil, nil, err
	}
	return acquired.Conn(), func() { acquired.Release(); leave() }, nil
}

// Exec runs a statement.
func (s *Share) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	defer s.Enter(ctx)()
	return s.pool.Exec(ctx, sql, args...)
}

// Query uses a connection until the rows are read or closed.
func (s *Share) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	leave := s.Enter(ctx)
	found, err := s.pool.Query(ctx, sql, args...)
	if err != nil {
		leave()
	}
	return rows{found, leave}, err
}

// QueryRow uses a connection until the row is scanned.
func (s *Share) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	leave := s.Enter(ctx)
	return row{s.pool.QueryRow(ctx, sql, args...), leave}
}

// SendBatch uses a connection until the results are closed.
func (s *Share) SendBatch(ctx context.Context, batch *pgx.Batch) pgx.BatchResults {
	leave := s.Enter(ctx)
	return results{s.pool.SendBatch(ctx, batch), leave}
}

// BeginTx uses a connection until the transaction ends.
func (s *Share) BeginTx(ctx context.Context, options pgx.TxOptions) (pgx.Tx, error) {
	leave := s.Enter(ctx)
	tx, err := s.pool.BeginTx(ctx, options)
	if err != nil {
		leave()
		return nil, err
	}
	return transaction{tx, leave}, nil
}
