package processor

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestMaxAgeParksNoExcusedFailure: in an old backlog, a rise would park messages that the concurrency alone delivers.
func TestMaxAgeParksNoExcusedFailure(t *testing.T) {
	t.Parallel()
	for excused, want := range map[bool]inbox.Verdict{true: inbox.VerdictRetry, false: inbox.VerdictPermanent} {
		b := &batch{now: time.Now(), claimedAt: time.Now()}
		r := inbox.Result{
			Verdict: inbox.VerdictRetry, Excused: excused,
			ReceivedAt: b.now.Add(-time.Hour),
		}
		b.limitAge(&inbox.Handler{MaxAge: time.Minute}, &r)
		if r.Verdict != want {
			t.Errorf("with Excused = %t, the verdict is %v, want %v", excused, r.Verdict, want)
		}
	}
}
