package retries_test

import (
	"testing"
	"time"
)

// TestAQuotaThatAnswers500: ten slots use half of the quota, and no breaker would end the failures.
func TestAQuotaThatAnswers500(t *testing.T) {
	t.Parallel()
	b := startBacklog(busyApp{quota: 6000, period: time.Minute, beyond: 500}, 64, 1).runFor(61 * time.Second)
	if first := b.failed; first == 0 || first > 200 || b.runFor(10*time.Minute).failed > first {
		t.Errorf("%d requests failed in the first minute, and %d in all; want up to 200, and none later", first, b.failed)
	}
}

// caughtUp returns a run whose slots have risen, and that now has four requests in flight.
func caughtUp() *backlogRun {
	b := startBacklog(busyApp{}, 64, 1).runFor(20 * time.Second)
	b.paused = true
	b.runFor(time.Second)
	b.paused, b.atMost = false, 4
	b.fill(b.senders[0])
	return b
}

// TestWhatLooksLikeAQuota also covers one that is used up only after the backlog has arrived.
func TestWhatLooksLikeAQuota(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		after          time.Duration
		rejected       float64
		retrying, want bool
	}{
		"all messages fail":        {rejected: 1, want: true},
		"some types need no quota": {rejected: 0.5, want: true},
		"a type is rejected":       {rejected: 0.15},
		"bad messages are retried": {rejected: 1, retrying: true},
		"a later outage":           {after: time.Minute, rejected: 1},
	} {
		b := caughtUp().runFor(test.after)
		b.app.rejected, b.retrying = test.rejected, test.retrying
		pause := b.runFor(30 * time.Second).senders[0].rise.Pause(b.time())
		if b.failed == 0 || (pause > 0) != test.want || (b.setbacks != nil) != test.want {
			t.Errorf("%s: %d failures have caused a pause of %s and the setbacks %q", name, b.failed, pause, b.setbacks)
		}
	}
}

// TestARestartIsNoQuota: no slot pauses, and the slots rise again for the backlog that it leaves.
func TestARestartIsNoQuota(t *testing.T) {
	t.Parallel()
	b := caughtUp()
	b.app = busyApp{quota: 1, beyond: refused}
	if b.runFor(5 * time.Second); b.failed < 100 || b.setbacks != nil {
		t.Errorf("%d refused connections have caused the setbacks %q", b.failed, b.setbacks)
	}
	b.app, b.atMost, b.mostOpen = busyApp{}, 0, 0
	if b.runFor(30*time.Second).mostOpen != 64 {
		t.Errorf("%d requests at once after the restart, want 64", b.mostOpen)
	}
}

func TestASuspectedQuotaKeepsTheOrder(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		after, backoff time.Duration
		asks, pauses   bool
	}{
		{10 * time.Second, 5 * time.Second, true, true},
		{10 * time.Second, time.Hour, false, true},
		{50 * time.Second, 5 * time.Second, true, false},
		{time.Minute, 5 * time.Second, false, false},
	} {
		b, result := caughtUp(), failure(500)
		b.app.rejected, result.Delay = 1, test.backoff
		rise, now := &b.senders[0].rise, b.runFor(test.after).time()
		rise.Observe(&b.settings, rise.Send(&b.settings, 0, now), result, now)
		if (result.AskedFor > 0) != test.asks || (rise.Pause(now) > 0) != test.pauses {
			t.Errorf("%+v: the failure asks for %s, and its slot pauses for %s", test, result.AskedFor, rise.Pause(now))
		}
	}
}
