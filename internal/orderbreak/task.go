package orderbreak

import (
	"context"
	"errors"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/pg"
	"github.com/inboxd/inboxd/providers"
)

const (
	// The task pauses 50 times as long as it has worked, within these limits.
	shortestPause = 10 * time.Second
	longestPause  = time.Minute

	// longestTurn is the time after which a sweep or an examination leaves its remaining pages to the next one.
	longestTurn = 10 * time.Second

	// keptFor is how long a break is reported.
	keptFor = 7 * 24 * time.Hour
)

// Task returns the leader's task, which calls Find.
func Task(pool pg.Pool, sheets *providers.Catalog, snapshot func() *inbox.Snapshot) periodic.Task {
	step := func(ctx context.Context) (time.Duration, error) {
		started := time.Now()
		err := Find(ctx, pool, OwnKeysOf(sheets, snapshot().Sources))
		return min(max(shortestPause, 50*time.Since(started)), longestPause), err
	}
	return periodic.Task{Name: "order_breaks", Timeout: time.Minute, Step: step}
}

// Find brings the known breaks of order up to date.
func Find(ctx context.Context, conn pg.Conn, keys OwnKeys) error {
	return errors.Join(sweep(ctx, conn), examineAll(ctx, conn, keys))
}
