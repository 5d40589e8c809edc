package retries_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

func TestSpacing(t *testing.T) {
	t.Parallel()
	const s = time.Second
	passing := &inbox.Handler{PassRejected: true}
	for name, test := range map[string]struct {
		handler           *inbox.Handler
		waited, took, gap time.Duration
		behind            int
		want              time.Duration
	}{
		"half of the gap":           {passing, time.Hour, 0, 3 * s, 0, 1500 * time.Millisecond},
		"without the answer's time": {passing, time.Hour, s, 3 * s, 0, s},
		"two seconds at most":       {passing, time.Hour, s, time.Minute, 0, 2 * s},
		"a slower answer":           {passing, time.Hour, 4 * s, 3 * s, 0, 0},
		"five behind the next":      {passing, time.Hour, 0, time.Minute, 5, 2 * s},
		"six behind the next":       {passing, time.Hour, 0, time.Minute, 6, 0},
		"no backlog":                {passing, 50 * time.Millisecond, s, time.Minute, 0, 0},
		"only the delay":            {&inbox.Handler{PassRejected: true, Delay: time.Hour}, time.Hour, 0, 2 * s, 0, 0},
		"more than the delay":       {&inbox.Handler{PassRejected: true, Delay: s}, time.Hour, 0, 2 * s, 0, s},
		"a queue":                   {&inbox.Handler{PassRejected: true, URL: "nats://q"}, time.Hour, 0, 2 * s, 0, s},
		"a strict handler":          {&inbox.Handler{}, time.Hour, 0, 2 * s, 0, 0},
		"a pull handler":            {&inbox.Handler{PassRejected: true, Pull: true}, time.Hour, 0, 2 * s, 0, 0},
		"a function":                {&inbox.Handler{PassRejected: true, URL: "func:f"}, time.Hour, 0, 2 * s, 0, 0},
		"a deleted handler":         {nil, time.Hour, 0, 2 * s, 0, 0},
	} {
		r := &inbox.Result{
			OrderingKey: "a", ReceivedAt: epoch, Verdict: inbox.VerdictDone,
			Duration: test.took, Ended: epoch.Add(test.waited + test.took),
		}
		next := retries.Successor{ReceivedAt: epoch.Add(test.gap), Behind: test.behind}
		if got := retries.Spacing(test.handler, r, next); got != test.want {
			t.Errorf("%s: Spacing = %s, want %s", name, got, test.want)
		}
	}
}

func TestSpacingOfAQuietKey(t *testing.T) {
	t.Parallel()
	const s, ms = time.Second, time.Millisecond
	for name, test := range map[string]struct {
		gap, quietFor time.Duration
		behind        int
		want          time.Duration
	}{
		"close events":         {300 * ms, time.Minute, 0, s},
		"events of one moment": {0, time.Minute, 5, s},
		"a wider gap":          {3 * s, time.Minute, 0, 1500 * ms},
		"not quiet yet":        {300 * ms, 5 * s, 0, 150 * ms},
		"a long backlog":       {300 * ms, time.Minute, 6, 0},
	} {
		r := &inbox.Result{
			OrderingKey: "a", ReceivedAt: epoch, Verdict: inbox.VerdictDone, Ended: epoch.Add(time.Hour),
		}
		next := retries.Successor{ReceivedAt: epoch.Add(test.gap), Behind: test.behind, QuietFor: test.quietFor}
		if got := retries.Spacing(&inbox.Handler{PassRejected: true}, r, next); got != test.want {
			t.Errorf("%s: Spacing = %s, want %s", name, got, test.want)
		}
	}
}

// The handler's delay has passed since the last event, which doesn't make the key quiet.
func TestADelayIsNoQuietTime(t *testing.T) {
	t.Parallel()
	h := &inbox.Handler{PassRejected: true, Delay: 10 * time.Second}
	for quietFor, want := range map[time.Duration]time.Duration{11 * time.Second: 0, 16 * time.Second: time.Second} {
		r := &inbox.Result{
			OrderingKey: "a", ReceivedAt: epoch, Verdict: inbox.VerdictDone, Ended: epoch.Add(quietFor),
		}
		if got := retries.Spacing(h, r, retries.Successor{ReceivedAt: epoch, QuietFor: quietFor}); got != want {
			t.Errorf("after %s, Spacing = %s, want %s", quietFor, got, want)
		}
	}
}

func TestSpacingAfterSpool(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		handler          *inbox.Handler
		spooledFor, want time.Duration
	}{
		"half of the time":    {&inbox.Handler{PassRejected: true}, time.Second, 500 * time.Millisecond},
		"two seconds at most": {&inbox.Handler{PassRejected: true}, time.Hour, 2 * time.Second},
		"a strict handler":    {&inbox.Handler{}, time.Hour, 0},
		"a pull handler":      {&inbox.Handler{PassRejected: true, Pull: true}, time.Hour, 0},
		"a function":          {&inbox.Handler{PassRejected: true, URL: "func:f"}, time.Hour, 0},
		"a deleted handler":   {nil, time.Hour, 0},
	} {
		if got := retries.SpacingAfterSpool(test.handler, test.spooledFor); got != test.want {
			t.Errorf("%s: SpacingAfterSpool = %s, want %s", name, got, test.want)
		}
	}
}

// A replay has been accepted. The message behind it has failed long ago and still pauses, but its retry is due. If the
// spacing held up only that retry, the new message would pass it unchecked.
func TestSpacingGivesNoChanceToPass(t *testing.T) {
	t.Parallel()
	until := epoch.Add(2 * time.Second)
	lane := retries.Lane{SpacedUntil: until, Deliveries: []retries.Delivery{
		{ID: 2, FirstFailed: epoch.Add(-time.Hour), LastFailed: epoch.Add(-time.Minute), Due: until},
		{ID: 3},
	}}
	want := retries.Plan{Head: 2, At: until}
	if got := lane.Plan(&retries.Handler{AcceptedAt: epoch}, epoch); got != want {
		t.Errorf("Plan = %+v, want %+v", got, want)
	}
}

// The app has been down. It has accepted the lane's first messages, which were spaced for 8 s. Then it fails again.
func TestSpacingDoesNotUseUpTheGracePeriod(t *testing.T) {
	t.Parallel()
	at := func(second int) time.Time { return epoch.Add(time.Duration(second) * time.Second) }
	for name, test := range map[string]struct {
		failure                  retries.Failure
		firstFailed, recoveredAt time.Time
	}{
		"since the recovery":      {retries.Rejected, at(8), at(0)},
		"since the first failure": {retries.Unanswered, at(0), time.Time{}},
	} {
		h := &retries.Handler{PassAfter: soon, RecoveredAt: test.recoveredAt, AcceptedAt: at(6)}
		for second, wantHead := range map[int]int64{52: 5, 53: 6} {
			lane := retries.Lane{SpacedUntil: at(8), Deliveries: []retries.Delivery{
				{ID: 5, FirstFailed: test.firstFailed, LastFailed: at(second), Failure: test.failure, Due: at(100)},
				{ID: 6},
			}}
			check := &retries.Attempt{Delivery: lane.Deliveries[0], Began: at(second), Ended: at(second)}
			if p := lane.AfterFailure(h, check, at(second)); p.Head != wantHead {
				t.Errorf("%s: after a failure at %d s, message %d is next, want %d", name, second, p.Head, wantHead)
			}
		}
	}
}
