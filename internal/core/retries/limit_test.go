package retries_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestWhichTimeoutsCount: one request is answered after 12 s, and then another times out.
func TestWhichTimeoutsCount(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		answeredSent time.Duration // after the one that times out
		othersWait   bool
		want         int
	}{
		"it may have waited in a queue": {-5 * time.Second, true, 5},
		"both were sent together":       {time.Millisecond, true, 5},
		"a later one was answered":      {5 * time.Second, true, 10},
		"no other is in flight":         {-5 * time.Second, false, 10},
	} {
		var limit retries.Limit
		answer := &inbox.Result{Verdict: inbox.VerdictDone, Duration: 12 * time.Second}
		limit.Observe(connected, answer, false, epoch.Add(test.answeredSent+answer.Duration))
		late := &inbox.Result{Verdict: inbox.VerdictRetry, Class: inbox.ClassTimeout, Duration: timeout}
		limit.Observe(connected, late, test.othersWait, epoch.Add(timeout))
		if got := limit.Slots(connected, connected.Concurrency); got != test.want {
			t.Errorf("%s: Slots = %d, want %d", name, got, test.want)
		}
	}
}
