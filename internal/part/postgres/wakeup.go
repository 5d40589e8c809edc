package postgres

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// hintChannel is the NOTIFY channel on which an instance signals to the others that deliveries are ready.
const hintChannel = "inboxd_ready"

// hintInterval is the minimum time between an instance's NOTIFYs. Each takes a lock that all notifying commits share.
const hintInterval = 100 * time.Millisecond

// listenQuiet is how long the listener waits for a hint before it checks that its server still responds.
const listenQuiet = 10 * time.Second

// Hints wakes up the processors of other instances when this instance has committed ready deliveries. Processors also
// poll, so a lost hint only adds latency.
type Hints struct {
	db      *DB
	pending atomic.Bool
	wake    chan struct{}
}

// Hints creates a Hints. No hint is sent until its Run method is running.
func (db *DB) Hints() *Hints { return &Hints{db: db, wake: make(chan struct{}, 1)} }

// Send schedules a NOTIFY. It never blocks, and is cheap enough to call after every commit.
func (h *Hints) Send() {
	if h.pending.CompareAndSwap(false, true) {
		select {
		case h.wake <- struct{}{}:
		default:
		}
	}
}

// Run sends the scheduled hints, outside any other transaction, until ctx is done.
func (h *Hints) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-h.wake:
		}
		h.pending.Store(false)
		timeout, cancel := context.WithTimeout(ctx, connectTimeout)
		_, _ = h.db.pool.Exec(timeout, "NOTIFY "+hintChannel) // polling makes up for a lost hint
		cancel()
		periodic.Sleep(ctx, hintInterval)
	}
}

// Listen calls heard for each hint until ctx is done. It reconnects whenever its connection breaks.
func (h *Hints) Listen(ctx context.Context, heard func()) error {
	for ctx.Err() == nil {
		h.listen(ctx, heard)
		periodic.Sleep(ctx, time.Second)
	}
	return nil
}

func (h *Hints) listen(ctx context.Context, heard func()) {
	conn, err := h.db.pool.raw.Pool().Acquire(ctx)
	if err != nil {
		return
	}
	if h.db.pooled() {
		conn.Release()
		return // a pooler would give the listening session to another client
	}
	// Take the connection out of the pool, so that its LISTEN doesn't affect other users.
	listener := conn.Hijack()
	defer func() {
		timeout, cancel := context.WithTimeout(context.WithoutCancel(ctx), connectTimeout)
		defer cancel()
		h.db.server.closing(listener)
		_ = listener.Close(timeout)
	}()
	if _, err := listener.Exec(ctx, "LISTEN "+hintChannel); err != nil {
		return
	}
	for {
		quiet, cancel := context.WithTimeout(ctx, listenQuiet)
		_, err := listener.WaitForNotification(quiet)
		cancel()
		if err == nil {
			heard()
			continue
		}
		timeout, cancel := context.WithTimeout(ctx, pingTimeout)
		err = listener.Ping(timeout)
		cancel()
		if err != nil {
			return
		}
	}
}
