package ingest

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// TrafficStore sums the request counts from all instances.
type TrafficStore interface {
	CountRequests(ctx context.Context, counts []inbox.Traffic) error
}

// trafficInterval is how often an instance writes its counts to the store.
const trafficInterval = 5 * time.Second

// traffic counts each source's accepted and refused requests, and adds them to totals in the database. One instance's
// metrics can't show whether a source is silent or refused across all instances.
type traffic struct {
	store TrafficStore

	mu       sync.Mutex
	counters map[int64]*counter // by source id; entries of deleted sources stay, because there are few
}

type counter struct{ accepted, refused atomic.Int64 }

// of returns a source's counter, and creates it if necessary.
func (t *traffic) of(source int64) *counter {
	t.mu.Lock()
	defer t.mu.Unlock()
	c := t.counters[source]
	if c == nil {
		c = new(counter)
		t.counters[source] = c
	}
	return c
}

// flushTask returns a task that calls flush every trafficInterval, and one last time when it is stopped.
func flushTask(name string, flush func(context.Context) error) periodic.Task {
	return periodic.Task{
		Name: name, Delay: trafficInterval, Every: trafficInterval, Timeout: storeTimeout, Flush: true, Do: flush,
	}
}

// flush writes the counts to the store. If that fails, it keeps them for the next flush.
func (t *traffic) flush(ctx context.Context) error {
	var counts []inbox.Traffic
	t.mu.Lock()
	for source, c := range t.counters {
		n := inbox.Traffic{SourceID: source, Accepted: c.accepted.Swap(0), Refused: c.refused.Swap(0)}
		if n.Accepted+n.Refused > 0 {
			counts = append(counts, n)
		}
	}
	t.mu.Unlock()

	if len(counts) == 0 || t.store == nil {
		return nil
	}
	err := t.store.CountRequests(ctx, counts)
	if err != nil {
		for _, n := range counts {
			c := t.of(n.SourceID)
			c.accepted.Add(n.Accepted)
			c.refused.Add(n.Refused)
		}
	}
	return err
}
