// Package background controls the background tasks of an instance under test.
package background

import (
	"context"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/testing/long"
)

// Tasks are the background tasks of one instance.
type Tasks struct {
	periodic.Control

	reporting  sync.Mutex // guards reportedAt
	reportedAt time.Time
}

// housekeeping are the leader's tasks that few tests need. Their first run costs more than a short test does.
var housekeeping = []string{"counts", "health", "listeners", "orphans", "retention", "retention_rows"}

// New returns tasks that spare PostgreSQL, except in the long run:
//   - Housekeeping begins after ten seconds.
//   - Partitions are created only on demand. A test's database has enough, and each further day makes PostgreSQL plan
//     all statements again, and more slowly.
func New() *Tasks {
	sparing := &Tasks{}
	sparing.OnDemand = []string{"partitions"}
	sparing.Delays = make(map[string]time.Duration)
	for _, name := range housekeeping {
		sparing.Delays[name] = 10 * time.Second
	}
	return long.Or(sparing, &Tasks{})
}

// reports are the tasks that store counts, followed by those of the leader that read them.
var reports = []string{"request_counts", "path_counts", "result_counts", "report", "counts", "health"}

// Report runs the tasks behind health and counts. Many waits may ask for that, so it does so at most once a second.
func (t *Tasks) Report(ctx context.Context) {
	if !t.reporting.TryLock() {
		return
	}
	defer t.reporting.Unlock()
	if time.Since(t.reportedAt) < time.Second {
		return
	}
	for _, name := range reports {
		_ = t.RunNow(ctx, name) // the instance may lack the task, or the test may have broken it
	}
	t.reportedAt = time.Now()
}
