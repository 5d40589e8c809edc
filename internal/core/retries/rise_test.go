package retries_test

import (
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// TestRise compares five minutes with a max_concurrency of 64 and without one. With -v, it prints the figures.
func TestRise(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		app  busyApp
		rate float64 // the least multiple
	}{
		"enough workers":                  {busyApp{}, 5},
		"uneven answers":                  {busyApp{uneven: true}, 3},
		"answers of 2 s":                  {busyApp{takes: 2 * time.Second}, 3},
		"ignores most types":              {busyApp{ignored: 0.8}, 3},
		"rejects a few events":            {busyApp{rejected: 0.01}, 3},
		"rejects a type":                  {busyApp{rejected: 0.15}, 3},
		"six workers":                     {busyApp{workers: 6}, 0.99},
		"six workers, uneven":             {busyApp{workers: 6, uneven: true}, 0.99},
		"six workers, ignores most types": {busyApp{workers: 6, ignored: 0.8}, 0.99},
		"six workers, two instances":      {busyApp{workers: 6, instances: 2}, 0.99},
		"six workers, eight instances":    {busyApp{workers: 6, instances: 8}, 0.99},
		"one slow worker":                 {busyApp{workers: 1, takes: 2 * time.Second}, 0.99},
		"14 connections":                  {busyApp{connections: 14, beyond: 503}, 0.99},
		"14 connections to its database":  {busyApp{connections: 14, beyond: 500}, 0.99},
		"44 connections":                  {busyApp{connections: 44, beyond: 503}, 2},
		"a quota":                         {busyApp{quota: 100, period: time.Second, beyond: 429}, 0.99},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const runs = 4
			var rate, wait, failed float64
			for seed := *firstSeed; seed < *firstSeed+runs; seed++ {
				got := startBacklog(test.app, 64, seed).runFor(5 * time.Minute)
				fixed := startBacklog(test.app, 0, seed).runFor(5 * time.Minute)
				rate += float64(got.accepted) / float64(fixed.accepted) / runs
				wait += float64(got.queued) / float64(max(fixed.queued, 1)) / runs
				failed += float64(got.failed) / float64(got.failed+got.accepted) / runs
				opensBreaker := got.mostInARow >= breakerFailures && test.app.beyond == 503
				if got.timeouts > 0 || opensBreaker || got.mostOpen > 64*len(got.senders) {
					t.Errorf("seed %d: %d timeouts, %d failures in a row, %d requests at once",
						seed, got.timeouts, got.mostInARow, got.mostOpen)
				}
			}
			t.Logf("%.2f times the rate, %.2f times the wait, %.2f %% failed", rate, wait, 100*failed)
			if rate < test.rate || wait > 1.5 || failed > test.app.rejected+0.005 {
				t.Errorf("want %g times the rate, at most 1.5 times the wait, and under 0.5 %% of further failures", test.rate)
			}
		})
	}
}

func TestReportSaysWhySlotsStayLow(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		app  busyApp
		want tally.Obstacle
	}{
		"enough workers":  {busyApp{}, ""},
		"six workers":     {busyApp{workers: 6}, tally.SlowerRisen},
		"answers 429":     {busyApp{connections: 14, beyond: 429}, tally.Throttled},
		"answers 500":     {busyApp{connections: 14, beyond: 500}, tally.Failures},
		"rejects half":    {busyApp{rejected: 0.5}, tally.Failures},
		"answers of 12 s": {busyApp{takes: 12 * time.Second}, tally.SlowRequest},
	} {
		b := startBacklog(test.app, 64, 1).runFor(50 * time.Second)
		s := b.senders[0]
		got := s.rise.Report(&b.settings, &s.limit, b.time())
		if got.Obstacle != test.want || got.Slots != b.slots(s) || (got.Slots == 64) != (test.want == "") {
			t.Errorf("%s: the report is %+v, want the obstacle %q", name, got, test.want)
		}
		b.paused = true
		if got := s.rise.Report(&b.settings, &s.limit, b.runFor(30*time.Second).time()); got.Obstacle != tally.SlotsUnused {
			t.Errorf("%s: without requests, the report is %+v", name, got)
		}
	}
}

func TestASetbackLasts(t *testing.T) {
	t.Parallel()
	for status, why := range map[int]retries.Setback{
		429: retries.TooManyRequests, 500: retries.MoreFailures, refused: retries.MoreFailures, hangs: retries.Overdue,
	} {
		b := startBacklog(busyApp{connections: 14, beyond: status}, 64, 1).runFor(time.Minute)
		if len(b.setbacks) == 0 || b.setbacks[0] != why {
			t.Errorf("%d: the setbacks are %q, want %q", status, b.setbacks, why)
		}
		b.app = busyApp{}
		b.mostOpen = 0
		b.settings.UpdatedAt = b.time() // an operator who pauses the handler or lowers its maximum doesn't want more load
		if b.runFor(13*time.Minute).mostOpen != 10 {
			t.Errorf("%d: %d requests at once during the setback", status, b.mostOpen)
		}
		if b.runFor(4*time.Minute).mostOpen != 64 {
			t.Errorf("%d: %d requests at once after the setback", status, b.mostOpen)
		}
	}
}

// TestAQuotaThatAnswers500: ten slots use half of the quota, and no breaker would end the failures.
func TestAQuotaThatAnswers500(t *testing.T) {
	t.Parallel()
	b := startBacklog(busyApp{quota: 6000, period: time.Minute, beyond: 500}, 64, 1).runFor(61 * time.Second)
	if first := b.failed; first == 0 || first > 200 || b.runFor(10*time.Minute).failed > first {
		t.Errorf("%d requests failed in the first minute, and %d in all; want up to 200, and none later", first, b.failed)
	}
}

// TestAnOutageAfterARise: if that can't be a quota, no slot pauses, and the slots rise again.
func TestAnOutageAfterARise(t *testing.T) {
	t.Parallel()
	b := startBacklog(busyApp{}, 64, 1).runFor(20 * time.Second)
	b.app = busyApp{quota: 1, beyond: refused}
	if b.runFor(5*time.Second).failed < 900 {
		t.Errorf("ten slots have sent only %d requests", b.failed)
	}
	b.app = busyApp{}
	b.mostOpen = 0
	if b.runFor(30*time.Second).mostOpen != 32 {
		t.Errorf("%d requests at once after the outage, want 32", b.mostOpen)
	}

	b = startBacklog(busyApp{}, 64, 1).runFor(8 * time.Second)
	b.paused = true // the backlog ends, and the lead runs out
	b.runFor(20 * time.Second).app.rejected = 1
	b.paused, b.senders[0].inFlight = false, b.slots(b.senders[0])-4 // so four requests are in flight
	b.fill(b.senders[0])
	if b.runFor(5*time.Second).failed == 0 || b.setbacks != nil {
		t.Errorf("with idle slots, %d failures have caused the setbacks %q", b.failed, b.setbacks)
	}
}

// TestInstancesDontDriveEachOtherUp: none may take the queue of the others' rises for the app's usual pace.
func TestInstancesDontDriveEachOtherUp(t *testing.T) {
	t.Parallel()
	app := busyApp{workers: 24, instances: 8}
	got := startBacklog(app, 64, 1).runFor(30 * time.Minute)
	fixed := startBacklog(app, 0, 1).runFor(30 * time.Minute)
	wait := float64(got.queued) / float64(fixed.queued)
	t.Logf("%.2f times the wait", wait)
	if wait > 1.5 {
		t.Error("want at most 1.5")
	}
}

// TestNoRiseJustAfterAnOutage also covers an open breaker, which may send nothing for a long time before the recovery.
func TestNoRiseJustAfterAnOutage(t *testing.T) {
	t.Parallel()
	for _, silence := range []time.Duration{0, 2 * time.Minute} {
		b := startBacklog(busyApp{rejected: 1}, 64, 1).runFor(time.Minute)
		b.paused = true
		b.runFor(silence)
		b.app = busyApp{}
		b.paused = false
		b.fill(b.senders[0])
		if b.runFor(10*time.Second).mostOpen != 10 {
			t.Errorf("%d requests at once in the first 10 s", b.mostOpen)
		}
		if b.runFor(20*time.Second).mostOpen != 64 {
			t.Errorf("%d requests at once after 30 s", b.mostOpen)
		}
	}
}

func TestRisenSlotsFall(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		change func(*backlogRun)
		within time.Duration
	}{
		"the backlog ends":       {func(b *backlogRun) { b.paused = true }, 61 * time.Second},
		"the app slows down":     {func(b *backlogRun) { b.app.takes = time.Second }, 5 * time.Second},
		"the app fails":          {func(b *backlogRun) { b.app.rejected = 1 }, time.Second},
		"the handler is changed": {func(b *backlogRun) { b.settings.UpdatedAt = b.time() }, 0},
	} {
		b := startBacklog(busyApp{}, 64, 1).runFor(20 * time.Second)
		before := b.slots(b.senders[0])
		test.change(b)
		if got := []int{before, b.runFor(test.within).slots(b.senders[0])}; !slices.Equal(got, []int{64, 10}) {
			t.Errorf("%s: the slots were %v", name, got)
		}
	}
}

func TestUnusedSlotsDontRise(t *testing.T) {
	t.Parallel()
	b := startBacklog(busyApp{}, 64, 1)
	b.senders[0].inFlight = 1 // as under a rate limit, the rule never sees the last slot in use
	if got := b.runFor(30 * time.Second).slots(b.senders[0]); got != 10 {
		t.Errorf("%d slots, want 10", got)
	}
}

func TestTheLimitAppliesAboveTheConcurrency(t *testing.T) {
	t.Parallel()
	var limit retries.Limit
	limit.Observe(connected, &inbox.Result{Verdict: inbox.VerdictDone, Duration: time.Second}, true, epoch)
	if got := limit.Slots(connected, 64); got != 30 {
		t.Errorf("with an answer a second, Slots = %d, want 30", got)
	}
}
