package orderbreak

import (
	"context"
	"errors"
	"time"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/providers"
)

const (
	// The task pauses 50 times as long as it has worked, within these limits. If it has left work for its next turn,
	// it takes the shortest pause.
	shortestPause = 10 * time.Second
	longestPause  = time.Minute

	// longestTurn is the time after which a step leaves its remaining pages to the next turn.
	longestTurn = 10 * time.Second

	// keptFor is how long a break is reported.
	keptFor = 7 * 24 * time.Hour
)

// Search keeps the known breaks of order up to date. It is safe for concurrent use.
type Search struct {
	conn   pg.Conn
	sheets *Sheets
}

// NewSearch returns a Search, whose Task the leader must run. catalog may be nil.
func NewSearch(conn pg.Conn, catalog *providers.Catalog, snapshot func() *inbox.Snapshot) *Search {
	return &Search{conn: conn, sheets: newSheets(catalog, func() []*inbox.Source { return snapshot().Sources })}
}

// Task returns the leader's task.
func (s *Search) Task() periodic.Task {
	return periodic.Task{Name: "order_breaks", Timeout: time.Minute, Step: s.Turn}
}

// Turn searches and examines once, and returns the pause before the next turn.
func (s *Search) Turn(ctx context.Context) (time.Duration, error) {
	started := time.Now()
	unfinished, err := find(ctx, s.conn, s.sheets)
	if unfinished {
		return shortestPause, err
	}
	return min(max(shortestPause, 50*time.Since(started)), longestPause), err
}

// Find takes one turn with the given sheets.
func Find(ctx context.Context, conn pg.Conn, sheets *Sheets) error {
	_, err := find(ctx, conn, sheets)
	return err
}

func find(ctx context.Context, conn pg.Conn, sheets *Sheets) (unfinished bool, err error) {
	hasOutcomes, sweepErr := sweep(ctx, conn, sheets)
	hasSuspects, suspectsErr := examineAll(ctx, conn, sheets)
	hasKeys, keysErr := examineKeys(ctx, conn, sheets)
	return hasOutcomes || hasSuspects || hasKeys, errors.Join(sweepErr, suspectsErr, keysErr)
}
