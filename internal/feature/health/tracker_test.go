package health_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// TestAnIncidentClosesAfterTheClockWasAhead: the stored times of the trouble are corrected 30 s after the clock.
func TestAnIncidentClosesAfterTheClockWasAhead(t *testing.T) {
	t.Parallel()
	var (
		tracker health.Tracker
		open    *health.Incident
	)
	follow := func(trouble tally.Trouble, now time.Time) {
		if next, changed := tracker.Follow(open, trouble, now); changed {
			open = &next
		}
	}
	corrected := time.Date(2026, 1, 31, 8, 0, 0, 0, time.UTC)
	ahead := corrected.Add(8 * time.Hour)
	trouble := tally.Trouble{Severity: tally.Critical, Since: ahead}
	for d := time.Duration(0); d < 2*time.Minute; d += time.Second {
		trouble.Until = ahead.Add(d)
		follow(trouble, trouble.Until)
	}
	if open == nil {
		t.Fatal("no incident has opened")
	}

	for d := time.Duration(0); d < 2*time.Minute && open.ClosedAt.IsZero(); d += time.Second {
		if d == 30*time.Second {
			trouble = tally.Trouble{}
		}
		follow(trouble, corrected.Add(d))
	}
	if open.ClosedAt.IsZero() {
		t.Error("the incident is still open")
	}
}
