// Package browse reads stored messages, their deliveries and the ledgers: lists, searches and single messages. The API
// uses DB. Jobs, erasures and the tail select their messages with this package's functions, so that they act on what a
// list shows.
package browse

import (
	"github.com/inboxd/inboxd/internal/core/pg"
)

// DB runs the SQL of lists and searches.
type DB struct {
	pool pg.Pool
}

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool) *DB { return &DB{pool: pool} }
