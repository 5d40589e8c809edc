package retries_test

import (
	"cmp"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// This file simulates an app whose backlog never ends. Its instances have only the rules for slots.

// busyApp takes about 200 ms. Its zero value has no limits.
type busyApp struct {
	arrivedEvery time.Duration // the time between two messages of the backlog

	takes             time.Duration
	uneven            bool // the times are distributed exponentially
	ignored, rejected float64
	workers           int
	connections       int // further requests get beyond
	quota             int // for each period; further requests get beyond
	period            time.Duration
	beyond            int
	instances         int
}

// backlogRun has what the app has seen so far.
type backlogRun struct {
	*world
	app      busyApp
	settings inbox.Handler
	senders  []*sender
	paused   bool

	open, mostOpen             int
	accepted, failed, timeouts int
	inARow, mostInARow         int // failures
	queued                     time.Duration
	setbacks                   []retries.Setback
}

type sender struct {
	rise     retries.Rise
	limit    retries.Limit
	inFlight int
}

func startBacklog(app busyApp, maxConcurrency int, seed uint64) *backlogRun {
	b := &backlogRun{world: newWorld(&scenario{workers: app.workers}, seed), app: app, settings: *connected}
	b.settings.MaxConcurrency = maxConcurrency
	for n := range max(app.instances, 1) {
		s := &sender{}
		b.senders = append(b.senders, s)
		b.after(time.Duration(n)*time.Duration(b.chance.Int64N(int64(5*time.Second))), func() { b.fill(s) })
	}
	return b
}

func (b *backlogRun) runFor(d time.Duration) *backlogRun {
	end := b.now + d
	for len(b.agenda) > 0 && b.agenda[0].at < end {
		b.step()
	}
	b.now = end
	return b
}

func (b *backlogRun) slots(s *sender) int {
	return s.limit.Slots(&b.settings, s.rise.Slots(&b.settings, b.time()))
}

func (b *backlogRun) fill(s *sender) {
	for !b.paused && s.inFlight < b.slots(s) {
		s.inFlight++
		request := s.rise.Send(&b.settings, b.time())
		result := b.answer()
		result.ReceivedAt = epoch.Add(time.Duration(b.accepted) * b.app.arrivedEvery)
		b.after(result.Duration, func() {
			b.count(result)
			s.limit.Observe(&b.settings, result, s.inFlight > 1, b.time())
			if why := s.rise.Observe(&b.settings, request, result, b.time()); why != "" {
				b.setbacks = append(b.setbacks, why)
			}
			b.freeSlot(&s.rise, result, func() { s.inFlight--; b.fill(s) })
		})
	}
}

// freeSlot calls free when the slot of a finished request may be used again.
func (w *world) freeSlot(rise *retries.Rise, r *inbox.Result, free func()) {
	if pause := rise.Pause(r, w.time()); pause > 0 && r.Verdict != inbox.VerdictDone {
		w.after(pause, free)
	} else {
		free()
	}
}

func (b *backlogRun) count(r *inbox.Result) {
	if r.Verdict == inbox.VerdictDone {
		b.accepted++
		b.inARow = 0
		return
	}
	b.failed, b.inARow, b.mostInARow = b.failed+1, b.inARow+1, max(b.mostInARow, b.inARow+1)
	if r.Class == inbox.ClassTimeout {
		b.timeouts++
	}
}

func failure(status int) *inbox.Result {
	if status == refused {
		return &inbox.Result{Verdict: inbox.VerdictRetry, Class: inbox.ClassConnection, Unreached: true, Duration: quickly}
	}
	if status == hangs {
		return &inbox.Result{Verdict: inbox.VerdictRetry, Class: inbox.ClassTimeout, Duration: timeout}
	}
	return &inbox.Result{Verdict: inbox.VerdictRetry, Class: inbox.ClassStatus, ResponseStatus: status, Duration: quickly}
}

func (b *backlogRun) answer() *inbox.Result {
	app, period := &b.app, b.now.Truncate(cmp.Or(b.app.period, time.Hour))
	b.admitted[period]++
	factor := 0.9 + b.chance.Float64()/5
	switch {
	case app.connections > 0 && b.open >= app.connections, app.quota > 0 && b.admitted[period] > app.quota:
		return failure(app.beyond)
	case b.chance.Float64() < app.rejected:
		return failure(500)
	case b.chance.Float64() < app.ignored:
		factor = 0.01
	case app.uneven:
		factor = b.chance.ExpFloat64()
	}
	takes := time.Duration(factor * float64(cmp.Or(app.takes, 200*time.Millisecond)))
	if app.workers > 0 {
		worker := slices.Index(b.workerFree, slices.Min(b.workerFree))
		wait := max(b.workerFree[worker]-b.now, 0)
		b.queued += wait
		takes += wait
		b.workerFree[worker] = b.now + takes
	}
	b.open, b.mostOpen = b.open+1, max(b.mostOpen, b.open+1)
	b.after(takes, func() { b.open-- })
	if takes > timeout {
		return failure(hangs)
	}
	return &inbox.Result{Verdict: inbox.VerdictDone, Duration: takes}
}
