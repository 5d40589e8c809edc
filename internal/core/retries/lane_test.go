package retries_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
)

// The old message has failed for hours without being passed, so it pauses until its regular retry.
func TestAFirstRetryDoesNotWaitForAnOldBadMessage(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	ago := func(d time.Duration) time.Time { return now.Add(-d) }
	for acceptedAgo, wantHead := range map[time.Duration]int64{time.Minute: 2, 6 * time.Hour: 1} {
		lane := retries.Lane{Deliveries: []retries.Delivery{
			{ID: 1, FirstFailed: ago(5 * time.Hour), LastFailed: ago(time.Minute), Due: now.Add(time.Hour)},
			{ID: 2, FirstFailed: ago(5 * time.Second), LastFailed: ago(5 * time.Second), Due: now},
		}}
		if p := lane.Plan(&retries.Handler{AcceptedAt: ago(acceptedAgo)}, now); p.Head != wantHead {
			t.Errorf("%s after the last acceptance, message %d is next, want %d", acceptedAgo, p.Head, wantHead)
		}
	}
}

// The failed message pauses when a new one arrives. Its regular retry is due after the pause.
func TestANewMessageWaitsForACheckInAShortOutage(t *testing.T) {
	t.Parallel()
	at := func(second int) time.Time { return epoch.Add(time.Duration(second) * time.Second) }
	for name, test := range map[string]struct {
		lastFailed int
		passedBy   int64
		wantHead   int64
		wantAt     int
	}{
		"failing for 6 s":  {6, 0, 1, 11},
		"failing for 42 s": {42, 0, 1, 56},
		"failing for 45 s": {45, 0, 3, 46},
		"already passed":   {6, 2, 3, 7},
	} {
		lane := retries.Lane{PassedBy: test.passedBy, Deliveries: []retries.Delivery{
			{ID: 1, Failure: retries.Rejected, FirstFailed: at(0), LastFailed: at(test.lastFailed), Due: at(80)},
			{ID: 3},
		}}
		p := lane.Plan(&retries.Handler{PassAfter: soon}, at(test.lastFailed+1))
		if p.Head != test.wantHead || !p.At.Equal(at(test.wantAt)) {
			t.Errorf("%s: message %d is next at %s, want %d at %ds", name, p.Head, p.At.Sub(epoch), test.wantHead, test.wantAt)
		}
	}
}
