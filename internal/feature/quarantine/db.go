// Package quarantine stores refused requests and unreadable queue messages, and turns them into messages once an
// operator has fixed the cause. The package ingest decides what is quarantined.
package quarantine

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/seal"
)

// Core is what the quarantine needs of the insert, which is in package postgres.
type Core interface {
	// Insert stores messages that were routed with a version of the snapshot. It may replace their ids by stored ones.
	Insert(ctx context.Context, tx pgx.Tx, version int64, messages []inbox.Message, at Arrival) ([]inbox.Stored, error)
	// Compare marks the duplicates in stored that differ from their originals.
	Compare(ctx context.Context, tx pgx.Tx, messages []inbox.Message, stored []inbox.Stored) error
	// CountDifferentBodies adds to the counts that the originals' timelines show.
	CountDifferentBodies(ctx context.Context, tx pgx.Tx, list []inbox.DifferentBodies) error
}

// Arrival has the numbers that were reserved for messages, and a time of receipt for each number. Messages beyond these
// numbers get the next ones and the current time. That happens if the source now splits requests differently.
type Arrival struct {
	Numbers    []int64
	ReceivedAt []time.Time
	Approved   bool // an operator wants different bodies stored, even in a known API version
}

// after returns the arrival of the messages after the first n.
func (a Arrival) after(n int) Arrival {
	n = min(n, len(a.Numbers))
	return Arrival{Numbers: a.Numbers[n:], ReceivedAt: a.ReceivedAt[n:], Approved: a.Approved}
}

// DB runs the SQL of the quarantine.
type DB struct {
	pool       pg.Pool
	keys       *seal.Keyring
	core       Core
	deliveries *delivery.Store
}

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool, keys *seal.Keyring, core Core, deliveries *delivery.Store) *DB {
	return &DB{pool: pool, keys: keys, core: core, deliveries: deliveries}
}
