package processor

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// TestAWorkersFailureHasJitter: deliveries that have failed together must not all be retried together.
func TestAWorkersFailureHasJitter(t *testing.T) {
	t.Parallel()
	h := &inbox.Handler{Backoff: inbox.Backoff{Base: time.Hour, Cap: time.Hour, Jitter: 0.1}}
	for _, status := range []int{0, 500} {
		report := inbox.Report{Verdict: inbox.VerdictRetry, ResponseStatus: status}
		r := resultOf(h, report, inbox.StoredClaim{}, time.Time{})
		if r.Delay <= time.Hour || r.Delay > 66*time.Minute {
			t.Errorf("with the status %d the delay is %s, want an hour and up to a tenth more", status, r.Delay)
		}
	}
}
