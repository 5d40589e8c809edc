package gapcheck

import "github.com/inboxd/inboxd/internal/core/pg"

// DB runs the gap check's SQL. postgres.DB embeds it, so each exported method is a public name. What only package
// postgres needs is therefore a function.
type DB struct{ pool pg.Pool }

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool) *DB { return &DB{pool: pool} }
