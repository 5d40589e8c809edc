package gapcheck_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestCheckWaitsForTheSpool: events that are still in the spool aren't missing, so none is fetched.
func TestCheckWaitsForTheSpool(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "stripe")
	w.Add(5, w.ago(time.Hour), time.Second, "")
	w.post(0, 1)
	var (
		asked   atomic.Int64
		emptied atomic.Bool
	)
	w.spooled = func(context.Context, time.Duration) (bool, error) { asked.Add(1); return !emptied.Load(), nil }
	w.lead()
	id := w.start(inbox.GapCheck{Since: w.ago(2 * time.Hour), Store: true})
	w.eventually("the runner has asked repeatedly", func() bool { return asked.Load() > 3 })
	w.post(1, 5)
	emptied.Store(true)
	w.expect(w.await(id), counts{Listed: 5})
}
