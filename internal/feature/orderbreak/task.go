package orderbreak

import (
	"context"
	"errors"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/providers"
)

const (
	// The task pauses 50 times as long as it has worked, within these limits. If it has left work for its next turn,
	// it takes the shortest pause.
	shortestPause = 10 * time.Second
	longestPause  = time.Minute

	// longestTurn is the time after which a sweep or an examination leaves its remaining pages to the next one.
	longestTurn = 10 * time.Second

	// keptFor is how long a break is reported.
	keptFor = 7 * 24 * time.Hour
)

// Task returns the leader's task, which does what Find does.
func Task(pool pg.Pool, sheets *providers.Catalog, snapshot func() *inbox.Snapshot) periodic.Task {
	step := func(ctx context.Context) (time.Duration, error) {
		started := time.Now()
		unfinished, err := find(ctx, pool, OwnKeysOf(sheets, snapshot().Sources))
		if unfinished {
			return shortestPause, err
		}
		return min(max(shortestPause, 50*time.Since(started)), longestPause), err
	}
	return periodic.Task{Name: "order_breaks", Timeout: time.Minute, Step: step}
}

// Find brings the known breaks of order up to date.
func Find(ctx context.Context, conn pg.Conn, keys OwnKeys) error {
	_, err := find(ctx, conn, keys)
	return err
}

// find also reports whether a step has used up its turn, and so may have left suspects unexamined.
func find(ctx context.Context, conn pg.Conn, keys OwnKeys) (unfinished bool, err error) {
	unswept, sweepErr := sweep(ctx, conn)
	unexamined, examineErr := examineAll(ctx, conn, keys)
	return unswept || unexamined, errors.Join(sweepErr, examineErr)
}
