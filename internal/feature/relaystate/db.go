// Package relaystate stores what the relays report of their queues and outboxes, and who reads each queue.
package relaystate

import (
	"github.com/inboxd/inboxd/internal/core/pg"
)

// DB runs the SQL of the relays' state.
type DB struct {
	pool pg.Pool
}

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool) *DB { return &DB{pool: pool} }
