package processor

import (
	"context"
	"crypto/rand"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
)

// queue is an in-memory database of deliveries.
type queue struct {
	mu      sync.Mutex
	waiting []inbox.Claim // by due time
	done    []inbox.Result
	parked  int
	reports [][]inbox.OpenBreaker
	opened  map[string]bool // instances that reported an open breaker
	trial   time.Time       // until when it is one instance's turn
	given   time.Time       // until when attempts are given out
	asked   int             // how often
	claims  int             // statements
	widest  int             // handlers that one asked for
	slow    time.Duration   // what each look-up of attempts takes
	read    time.Duration   // what it takes to read a message
}

func newQueue(handler int64, n int) *queue {
	q := &queue{opened: make(map[string]bool)}
	q.add(handler, n)
	return q
}

func (q *queue) add(handler int64, n int) {
	for i := range n {
		q.waiting = append(q.waiting, inbox.Claim{
			Message: int64(i + 1), Handler: handler, MaxRetryCount: 3, ReceivedAt: time.Now(),
			NextRetryTime: time.Now(),
		})
	}
}

func (q *queue) Claim(
	_ context.Context, _ string, token inbox.Token, wants []inbox.Want,
) (claims []inbox.Claim, _ time.Time, _ error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.claims++
	q.widest = max(q.widest, len(wants))
	slices.SortStableFunc(q.waiting, func(a, b inbox.Claim) int { return a.NextRetryTime.Compare(b.NextRetryTime) })
	for _, w := range wants {
		free := w.Free
		q.waiting = slices.DeleteFunc(q.waiting, func(c inbox.Claim) bool {
			if c.Handler != w.HandlerID || free == 0 || c.NextRetryTime.After(time.Now()) {
				return false
			}
			free--
			c.Token = token
			claims = append(claims, c)
			return true
		})
	}
	return claims, time.Now(), nil
}

func (q *queue) Messages(ctx context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error) {
	select {
	case <-ctx.Done():
		return nil, inbox.ErrUnavailable
	case <-time.After(q.read * time.Duration(len(claims))):
	}
	messages := make(map[int64]*inbox.Message)
	for _, c := range claims {
		messages[c.Message] = &inbox.Message{ID: c.Message}
	}
	return messages, nil
}

func (q *queue) Record(_ context.Context, _ string, results []inbox.Result) ([]inbox.Recorded, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, r := range results {
		c := r.Claim
		switch {
		case r.Verdict == inbox.VerdictDone:
			q.done = append(q.done, r)
			continue
		case r.Verdict == inbox.VerdictRetry && !r.Uncounted:
			c.RetryCount++
		}
		if r.Verdict == inbox.VerdictPermanent || c.RetryCount > c.MaxRetryCount {
			q.parked++
			continue
		}
		c.NextRetryTime = time.Now().Add(r.Delay)
		q.waiting = append(q.waiting, c)
	}
	return make([]inbox.Recorded, len(results)), nil
}

func (q *queue) TrialRequests(context.Context, string, map[int64]time.Time) (map[int64]time.Time, error) {
	return nil, nil
}

func (q *queue) ClaimPending(context.Context, string, inbox.Token, inbox.Want, bool) ([]inbox.Claim, time.Time, error) {
	return nil, time.Now(), nil
}

// ReportBreakers is for one handler.
func (q *queue) ReportBreakers(_ context.Context, owner string, open []inbox.OpenBreaker) (closed []int64, _ error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.reports = append(q.reports, open)
	switch {
	case len(open) == 0 && q.opened[owner]:
		clear(q.opened)
	case len(open) > 0 && open[0].Told && !q.opened[owner]:
		return []int64{open[0].HandlerID}, nil
	case len(open) > 0:
		q.opened[owner] = true
	}
	return nil, nil
}

// AllowTrials is for one handler.
func (q *queue) AllowTrials(_ context.Context, pauses map[int64]time.Duration) (allowed []int64, _ error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for id, pause := range pauses {
		if !time.Now().Before(q.trial) {
			q.trial, allowed = time.Now().Add(pause), append(allowed, id)
		}
	}
	return allowed, nil
}

// Hasten takes all failures for the handler's.
func (q *queue) Hasten(_ context.Context, handler int64, _ inbox.Place, _ []int, most int) (inbox.Place, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for i := range q.waiting {
		if c := &q.waiting[i]; c.Handler == handler && c.NextRetryTime.After(time.Now()) && most > 0 {
			c.NextRetryTime = time.Now()
			most--
		}
	}
	return inbox.Place{}, nil
}

// open returns how many breakers were open at the last report.
func (q *queue) open() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.reports[len(q.reports)-1])
}

// looks returns the number of claim queries, including the empty ones.
func (q *queue) looks() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.claims
}

func (q *queue) finished() (done, parked int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.done), q.parked
}

// carrierFunc is a handler.
type carrierFunc func(ctx context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result

func (f carrierFunc) Forward(
	ctx context.Context, h *inbox.Handler, _ string, c inbox.Claim, _ *inbox.Message,
) inbox.Result {
	return f(ctx, h, c)
}

// process runs a Processor for the handlers until the test ends.
func process(t *testing.T, q *queue, carrier carrierFunc, handlers ...*inbox.Handler) *Processor {
	t.Helper()
	return processOf(t, q, carrier, fixed{&inbox.Snapshot{Handlers: handlers}})
}

func processOf(t *testing.T, q *queue, carrier carrierFunc, snapshots Snapshots) *Processor {
	t.Helper()
	p := New(Config{
		Store: q, Breakers: q, Haste: q, Paces: q, Due: q, Snapshots: snapshots, Carrier: carrier, Owner: rand.Text(),
		Metrics: NewMetrics(prometheus.NewRegistry(), "inboxd", "handler"), Logger: zerolog.Nop(),
	})
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = p.Run(ctx) })
	t.Cleanup(func() { cancel(); running.Wait() })
	return p
}

func answer(status int, h *inbox.Handler, c inbox.Claim) inbox.Result {
	r := inbox.Result{Claim: c, Verdict: inbox.VerdictDone, ResponseStatus: status, Duration: time.Millisecond}
	if status != 200 {
		r.Verdict, r.Class, r.Error, r.Delay = inbox.VerdictRetry, inbox.ClassStatus, "answered",
			h.Backoff.Delay(c.RetryCount)
	}
	return r
}

func books(b inbox.Breaker) *inbox.Handler {
	return &inbox.Handler{
		ID: 7, Name: "books", Concurrency: 10, Timeout: time.Second, Backoff: inbox.Backoff{
			Base: time.Second,
			Cap:  time.Minute,
		}, Breaker: b,
	}
}

// TestBreakerOutlastsAnOutage: a handler is down for ten minutes, ten times as long as the retries last. Afterwards,
// everything is delivered immediately.
func TestBreakerOutlastsAnOutage(t *testing.T) {
	for _, waiting := range []int{3, 500} { // a few would be tried again and again
		synctest.Test(t, func(t *testing.T) {
			q := newQueue(7, waiting)
			start := time.Now()
			var attempts atomic.Int64
			p := process(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
				if time.Since(start) < 10*time.Minute {
					attempts.Add(1)
					return answer(503, h, c)
				}
				return answer(200, h, c)
			}, books(inbox.Breaker{Failures: 3, Pause: 30 * time.Second}))

			time.Sleep(9 * time.Minute)
			if done, parked := q.finished(); done != 0 || parked != 0 {
				t.Fatalf("%d done and %d parked while the handler is down", done, parked)
			}
			if n := attempts.Load(); n > 10+9*2 {
				t.Errorf("%d attempts in nine minutes, want those of the beginning and two trials a minute", n)
			}
			if open := testutil.ToFloat64(p.cfg.Metrics.breakers.WithLabelValues("books")); open != 1 || q.open() != 1 {
				t.Errorf("the metric is %v, told of %d; want one open", open, q.open())
			}
			time.Sleep(time.Minute + 35*time.Second)
			if done, parked := q.finished(); done != waiting || parked != 0 {
				t.Errorf("%d done and %d parked half a minute after the handler is back, want all %d done", done, parked, waiting)
			}
			if open := testutil.ToFloat64(p.cfg.Metrics.breakers.WithLabelValues("books")); open != 0 || q.open() != 0 {
				t.Errorf("the metric is %v, told of %d; want none open", open, q.open())
			}
		})
	}
}

// TestNothingWaitsForAMendedHandler: the deliveries that failed on any instance aren't due for a day. The handler is
// still probed, and gets all of them once one succeeds.
func TestNothingWaitsForAMendedHandler(t *testing.T) {
	for _, waiting := range []int{3, 500} {
		synctest.Test(t, func(t *testing.T) {
			q := newQueue(7, waiting)
			start := time.Now()
			h := books(inbox.Breaker{Failures: 3, Pause: 30 * time.Second})
			h.Backoff = inbox.Backoff{Base: 24 * time.Hour, Cap: 24 * time.Hour}
			const instances = 3
			var most, under atomic.Int64
			for range instances {
				process(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
					defer under.Add(-1)
					most.Store(max(most.Load(), under.Add(1)))
					time.Sleep(time.Millisecond)
					if time.Since(start) < 10*time.Minute {
						return answer(503, h, c)
					}
					return answer(200, h, c)
				}, h)
			}
			time.Sleep(10*time.Minute + 35*time.Second)
			if done, parked := q.finished(); done != waiting || parked != 0 {
				t.Errorf("%d done and %d parked half a minute after the handler is back, want all %d done", done, parked, waiting)
			}
			if n := most.Load(); n > int64(instances*h.Concurrency) {
				t.Errorf("%d at once, want at most %d at each instance", n, h.Concurrency)
			}
		})
	}
}

// TestOneTrialForAllInstances: while a handler is down, three instances try it as often as one would; when it is back,
// all go on soon.
func TestOneTrialForAllInstances(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(7, 500)
		start := time.Now()
		const down = 10*time.Minute + 10*time.Second
		var trials atomic.Int64
		var instances []*Processor
		for range 3 {
			instances = append(instances, process(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
				time.Sleep(time.Millisecond)
				if at := time.Since(start); at < down {
					if at > time.Minute {
						trials.Add(1)
					}
					return answer(503, h, c)
				}
				return answer(200, h, c)
			}, books(inbox.Breaker{Failures: 3, Pause: 30 * time.Second})))
		}
		later(down)
		if n := trials.Load(); n < 15 || n > 20 {
			t.Errorf("%d trials in nine minutes, want nearly two a minute", n)
		}
		later(35 * time.Second)
		for i, p := range instances {
			if open := testutil.ToFloat64(p.cfg.Metrics.breakers.WithLabelValues("books")); open != 0 {
				t.Errorf("the breaker of instance %d is still open", i)
			}
		}
	})
}

// TestTooOldIsParked: a message is parked if its next retry would exceed its handler's maximum age.
func TestTooOldIsParked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(7, 1)
		var attempts atomic.Int64
		h := books(inbox.Breaker{})
		h.MaxAge = 6 * time.Second // attempts after 0, 1 and 3 s; the next would be after 7 s
		process(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
			attempts.Add(1)
			return answer(503, h, c)
		}, h)
		time.Sleep(5 * time.Second)
		if _, parked := q.finished(); parked != 1 || attempts.Load() != 3 {
			t.Errorf("%d parked after %d attempts, want 1 after 3", parked, attempts.Load())
		}
	})
}

func TestWhatOpensABreaker(t *testing.T) {
	inARow := inbox.Breaker{Failures: 3, Pause: time.Minute}
	half := inbox.Breaker{Failures: 3, Attempts: 6, Pause: time.Minute}
	for _, tc := range []struct {
		name     string
		settings inbox.Breaker
		answers  []int // 0 is an attempt that was not made
		open     bool
	}{
		{"in a row", inARow, []int{200, 503, 500, 404}, true},
		{"not in a row", inARow, []int{503, 503, 200, 503, 503}, false},
		{"what was not sent says nothing", inARow, []int{503, 503, 0, 503}, true},
		{"the message's fault", inARow, []int{422, 400, 409, 413, 415}, false},
		{"half of the last", half, []int{503, 200, 503, 200, 200, 503}, true},
		{"less than half of the last", half, []int{503, 200, 503, 200, 200, 200, 503, 200, 200, 200, 503}, false},
	} {
		var b breaker
		h := books(tc.settings)
		b.slots(10, tc.settings)
		generation := b.claimed()
		for _, status := range tc.answers {
			r := answer(status, h, inbox.Claim{})
			if status == 0 {
				r.Verdict = inbox.VerdictRelease
			}
			b.finished(generation, &r)
		}
		if _, open := b.isOpen(); open != tc.open {
			t.Errorf("%s: open is %t, want %t", tc.name, open, tc.open)
		}
	}
}

// TestOldAttemptsDontCloseABreaker: an attempt that began before the breaker opened doesn't show the handler's current
// health.
func TestOldAttemptsDontCloseABreaker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b breaker
		h := books(inbox.Breaker{Failures: 1, Pause: time.Minute})
		finish := func(generation, status int) bool {
			r := answer(status, h, inbox.Claim{})
			b.finished(generation, &r)
			return r.Uncounted
		}
		b.slots(10, h.Breaker)
		old := b.claimed()
		finish(old, 503)
		finish(old, 200)
		if n := b.slots(10, h.Breaker); n != 0 {
			t.Errorf("%d slots in the pause, want 0", n)
		}
		time.Sleep(time.Minute)
		if n := b.slots(10, h.Breaker); n != 0 || !b.trialDue() {
			t.Errorf("%d slots after the pause, want 0 until it is this instance's turn", n)
		}
		b.allow()
		if n := b.slots(10, h.Breaker); n != 1 {
			t.Errorf("%d slots then, want that of a trial", n)
		}
		trial := b.claimed()
		if n := b.slots(10, h.Breaker); n != 0 {
			t.Errorf("%d slots beside a trial, want 0", n)
		}
		if finish(old, 503) || !finish(trial, 503) {
			t.Error("the trial alone costs no retry")
		}
		time.Sleep(time.Minute)
		b.allow()
		b.slots(10, h.Breaker)
		finish(b.claimed(), 422)
		if n := b.slots(10, h.Breaker); n != 10 {
			t.Errorf("%d slots after the handler has answered, want all 10", n)
		}
		late := answer(503, h, inbox.Claim{})
		b.finished(old, &late)
		if late.Delay != 0 {
			t.Errorf("what began before that and fails now is tried again after %s, want at once", late.Delay)
		}
	})
}

// fixed is sources and handlers that don't change.
type fixed struct{ snapshot *inbox.Snapshot }

func (f fixed) Current() *inbox.Snapshot { return f.snapshot }

// later advances the bubble's clock, and returns when all work that this triggered has finished.
func later(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}
