// Package signin stores operators' tokens and the console's sessions, and resolves a token's scope.
package signin

import (
	"github.com/inboxd/inboxd/internal/core/pg"
)

// DB runs the SQL of tokens and sessions.
type DB struct {
	pool pg.Pool
}

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool) *DB { return &DB{pool: pool} }
