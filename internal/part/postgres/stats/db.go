// Package stats counts traffic, backlogs and what waits for an operator, and takes the measurements for health. Each
// count has a limit, so its cost doesn't grow with a backlog.
package stats

import (
	"context"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// DB runs the SQL of the statistics.
type DB struct {
	pool pg.Pool
	core Core

	sampled sampledTypes
}

// Core is what the statistics need of the registry and the breakers.
type Core interface {
	// Sources returns the sources that aren't deleted.
	Sources(ctx context.Context) ([]*inbox.Source, error)
	// HandlersWithBreakers returns the handlers with these ids, and those whose breaker is open.
	HandlersWithBreakers(ctx context.Context, ids []int64) ([]*inbox.Handler, error)
	// OpenBreakers returns the open breakers by their handlers' ids.
	OpenBreakers(ctx context.Context) (map[int64]inbox.OpenBreaker, error)
	// Snapshot returns the current sources and handlers.
	Snapshot() *inbox.Snapshot
	// Items returns the reader for a source's stored messages, or nil if their items never have other types.
	Items(sourceID int64) inbox.ItemReader
}

// NewDB returns a DB that runs its statements on pool.
func NewDB(pool pg.Pool, core Core) *DB { return &DB{pool: pool, core: core} }
