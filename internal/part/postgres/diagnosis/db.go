// Package diagnosis inspects the database for the doctor, inboxd check and inboxd system: its settings, tables,
// privileges and invariants. It also vacuums the tables that it finds in need of that.
package diagnosis

import "github.com/inboxd/inboxd/internal/core/pg"

// DB runs the SQL of the diagnosis.
type DB struct {
	pool pg.Pool
}

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool) *DB { return &DB{pool: pool} }
