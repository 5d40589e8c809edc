package gapcheck

import "github.com/inboxd/inboxd/internal/core/pg"

// DB runs the gap check's SQL.
type DB struct{ pool pg.Pool }

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool) *DB { return &DB{pool: pool} }
