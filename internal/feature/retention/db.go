// Package retention removes the rows whose time is over. It drops a day's partition if it can, and otherwise sweeps the
// rows in pages. It also exports a day for the archive, and restores archived messages.
package retention

import "github.com/inboxd/inboxd/internal/core/pg"

// DB runs the SQL of retention and the archive.
type DB struct {
	pool pg.Pool
}

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool) *DB { return &DB{pool: pool} }
