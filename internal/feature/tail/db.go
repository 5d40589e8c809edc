// Package tail follows the messages and attempts as they are committed, for `inboxd tail`, the console and listeners.
package tail

import (
	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
)

// DB runs the SQL of the tail and of listeners.
type DB struct {
	pool      pg.Pool
	itemTypes browse.ItemReaders
}

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool, itemTypes browse.ItemReaders) *DB {
	return &DB{pool: pool, itemTypes: itemTypes}
}
