// Package retention removes the rows whose time is over. It drops a day's partition if it can, and otherwise sweeps the
// rows in pages. Before that it can copy a day's messages to the archive, from which it also restores them. And it
// vacuums the tables with constant inserts and deletes. The leader runs the Runner and the Vacuum.
package retention

import "github.com/inboxd/inboxd/internal/core/pg"

// DB runs the SQL of retention and the archive.
type DB struct {
	pool pg.Pool
}

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool) *DB { return &DB{pool: pool} }
