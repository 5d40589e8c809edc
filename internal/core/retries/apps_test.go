package retries_test

import (
	"cmp"
	"container/heap"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// This file simulates apps, their events and the clock. It knows nothing of the rules.

const (
	timeout = 30 * time.Second
	quickly = 50 * time.Millisecond

	// Answers that have no status.
	refused, hangs = -1, -2
)

var (
	handledTypes = []string{"created", "updated", "paid", "closed"}
	epoch        = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
)

// event overwrites the state of its key with its version.
type event struct {
	at           time.Duration
	key, version int
	kind         string
	bad          int    // the answer that it always gets; 0 for none
	failsOnce    bool   // its first request gets 500
	ignored      bool   // the app answers 200 without doing anything, even without its database
	parent       *event // the app rejects it until it has this one
}

// scenario is an app's faults and its events.
type scenario struct {
	random *rand.Rand
	events []*event

	passAfter time.Duration // the handler's setting

	down, up   time.Duration
	status     int           // of an outage
	failsAfter time.Duration // in an outage
	retryAfter time.Duration
	retryAt    time.Duration // if set, each failure names the time of its next attempt, as receiver.RetryAfter does
	failing    float64       // the share of requests that fail at random
	work       time.Duration // for each event; if set, the app has one worker
	busyFor    time.Duration // that worker begins with other work, such as the requests of another instance
	slowness   time.Duration // the average time of an answer; if set, the app has workers enough

	workers  int           // if set, it replaces the two rules above
	hanging  float64       // the share of requests that hang at random
	badTakes time.Duration // until a bad event fails
	fixed    time.Duration // from then on no event is bad; 0 for never
	drawn    bool          // the run doesn't end early, so that its calls can be compared

	ignoringTakes time.Duration

	jobWorkers int // if set, the app answers first, and so many workers store the events afterwards

	perMinute int // if set, a rate limiter answers further requests of a minute with status and retryAfter

	// The set-up of inboxd.
	furtherInstances        int
	maxConcurrency          int
	fewRetries              int // the max_retry_count, unless 0
	withoutKeys, latestOnly bool
}

func (s *scenario) between(low, high time.Duration) time.Duration {
	return low + time.Duration(s.random.Int64N(int64(high-low)))
}

func pick[T any](s *scenario, among ...T) T { return among[s.random.IntN(len(among))] }

// addKeys adds keys that begin within the span, with two to six events each.
func (s *scenario) addKeys(keys int, span time.Duration) {
	for key := range keys {
		at := s.between(0, span)
		gap := pick(s, 1.0, 10, 60)
		for version := range 2 + s.random.IntN(5) {
			e := &event{at: at, key: key, version: version, kind: pick(s, handledTypes[1:]...)}
			if version == 0 {
				e.kind = handledTypes[0]
			}
			s.events = append(s.events, e)
			at += time.Duration((0.2 + s.random.ExpFloat64()*gap) * float64(time.Second))
		}
	}
	s.sort()
}

func (s *scenario) sort() {
	slices.SortStableFunc(s.events, func(a, b *event) int { return cmp.Compare(a.at, b.at) })
}

// addOutage adds an outage of 150 s to an hour, and keys whose events arrive around it.
func (s *scenario) addOutage(keys, status int, failsAfter time.Duration) {
	s.up = time.Duration(150 * math.Pow(24, s.random.Float64()) * float64(time.Second))
	s.status = status
	s.failsAfter = failsAfter
	span := 30 * time.Second
	if keys > 3 {
		s.down = time.Minute
		s.up += time.Minute
		span = s.between(s.up*7/10, s.up*13/10)
	}
	s.addKeys(keys, span)
}

func (s *scenario) change(share float64, change func(*event)) {
	for _, e := range s.events {
		if s.random.Float64() < share {
			change(e)
		}
	}
}

func (s *scenario) ignoreAType() {
	s.change(0.25, func(e *event) {
		e.ignored = true
		e.kind = "ignored"
	})
}

func (s *scenario) rejectTypes(share float64) {
	s.change(share, func(e *event) { e.kind, e.bad = fmt.Sprint("unknown", s.random.IntN(3)), pick(s, 400, 500) })
}

// poison makes n events bad, which may be consecutive.
func (s *scenario) poison(n, answer int) {
	pool := slices.Clone(s.events[s.random.IntN(len(s.events)/2):])
	if s.random.IntN(2) == 0 {
		s.random.Shuffle(len(pool), func(i, j int) { pool[i], pool[j] = pool[j], pool[i] })
	}
	for _, e := range pool[:min(n, len(pool))] {
		e.bad = answer
	}
}

// world is the clock and the app of one run.
type world struct {
	*scenario
	chance *rand.Rand
	now    time.Duration
	agenda agenda
	serial int

	workerFree, jobWorkerFree            []time.Duration
	runs                                 map[*event][]time.Duration // the calls that reached the app
	began                                map[*event]time.Duration   // of the first execution
	state                                map[int]int
	executed, askedUntil                 map[*event]time.Duration
	admitted                             map[time.Duration]int // by the rate limiter, in each minute
	calls, repeats, tooEarly, outOfOrder int
}

func newWorld(s *scenario, seed uint64) *world {
	return &world{
		scenario: s, chance: rand.New(rand.NewPCG(seed, 1)), state: map[int]int{},
		workerFree: slices.Repeat([]time.Duration{s.busyFor}, max(s.workers, 1)),
		runs:       map[*event][]time.Duration{}, began: map[*event]time.Duration{},
		executed: map[*event]time.Duration{}, askedUntil: map[*event]time.Duration{},
		admitted: map[time.Duration]int{}, jobWorkerFree: make([]time.Duration, s.jobWorkers),
	}
}

func (w *world) time() time.Time { return epoch.Add(w.now) }

func (w *world) after(d time.Duration, do func()) {
	w.serial++
	heap.Push(&w.agenda, &appointment{w.now + max(d, 0), w.serial, do})
}

func (w *world) step() {
	next := heap.Pop(&w.agenda).(*appointment)
	w.now = next.at
	next.do()
}

// call sends an event to the app, and passes the answer to then.
func (w *world) call(e *event, then func(inbox.Result)) {
	w.calls++
	if w.now < w.askedUntil[e] {
		w.tooEarly++
	}
	worker := slices.Index(w.workerFree, slices.Min(w.workerFree))
	start := max(w.now, w.workerFree[worker])
	status, takes := w.handle(e, start)
	down := w.down <= start && start < w.up
	if w.work > 0 || (w.workers > 0 && !down) {
		w.workerFree[worker] = start + takes
	}
	if !down || status == 500 || status == hangs {
		w.runs[e] = append(w.runs[e], w.now)
	}
	r := inbox.Result{
		Verdict: inbox.VerdictRetry, Class: inbox.ClassStatus, ResponseStatus: status, Duration: start + takes - w.now,
	}
	switch {
	case status == hangs || r.Duration > timeout:
		r.Class = inbox.ClassTimeout
		r.ResponseStatus = 0
		r.Duration = timeout
	case status == refused:
		r.Class = inbox.ClassConnection
		r.ResponseStatus = 0
		r.Unreached = true
	case status == 200:
		r.Verdict = inbox.VerdictDone
		r.Class = ""
	case w.retryAt > 0:
		r.Class = inbox.ClassResult
		r.AskedFor = w.retryAt
		w.askedUntil[e] = w.now + r.Duration + w.retryAt
	case status == w.status && w.retryAfter > 0:
		r.AskedFor = w.retryAfter
		w.askedUntil[e] = w.now + r.Duration + w.retryAfter
	}
	w.after(r.Duration, func() { then(r) })
}

// handle runs the app. It does so even if the sender has given up by then.
func (w *world) handle(e *event, start time.Duration) (status int, takes time.Duration) {
	if minute := start.Truncate(time.Minute); w.perMinute > 0 && !e.ignored {
		w.admitted[minute]++
		if w.admitted[minute] > w.perMinute {
			return w.status, quickly
		}
	}
	_, hasParent := w.executed[e.parent]
	switch down := w.down <= start && start < w.up; {
	case down && !(e.ignored && w.status == 500):
		return w.status, w.failsAfter
	case e.bad != 0 && (w.fixed == 0 || start < w.fixed):
		return e.bad, cmp.Or(w.badTakes, quickly)
	case e.ignored:
		return 200, cmp.Or(w.ignoringTakes, quickly)
	case e.failsOnce && len(w.runs[e]) == 0, e.parent != nil && !hasParent, w.chance.Float64() < w.failing:
		return 500, quickly
	case w.hanging > 0 && w.chance.Float64() < w.hanging:
		return hangs, timeout
	}
	takes = cmp.Or(w.work, 2*quickly)
	if w.slowness > 0 {
		width := min(w.slowness, 2*(timeout-time.Second-w.slowness))
		takes = w.slowness - width/2 + time.Duration(w.chance.Int64N(int64(width)))
	}
	if _, again := w.executed[e]; again {
		w.repeats++
	} else {
		w.began[e], w.executed[e] = start, start+takes
	}
	if w.jobWorkers > 0 {
		w.enqueue(e, start+takes)
	} else {
		w.store(e)
	}
	return 200, takes
}

// enqueue gives an event to the next free job worker. A job takes 20 to 100 ms, or 300 ms more if it creates an object.
func (w *world) enqueue(e *event, at time.Duration) {
	takes := 20*time.Millisecond + time.Duration(w.chance.Int64N(int64(80*time.Millisecond)))
	if e.kind == handledTypes[0] {
		takes += 300 * time.Millisecond
	}
	worker := slices.Index(w.jobWorkerFree, slices.Min(w.jobWorkerFree))
	w.jobWorkerFree[worker] = max(at, w.jobWorkerFree[worker]) + takes
	w.after(w.jobWorkerFree[worker]-w.now, func() { w.store(e) })
}

func (w *world) store(e *event) {
	if e.version < w.state[e.key] {
		w.outOfOrder++
	}
	w.state[e.key] = e.version
}

// outcome is what the app has seen in a run. The times are the longest waits of a good event.
type outcome struct {
	stale, missing, calls, repeats, tooEarly int

	behindBad, elsewhere, afterRecovery time.Duration
}

// add sums the counts, and keeps the longest waits.
func (o *outcome) add(run outcome) {
	o.stale += run.stale
	o.calls += run.calls
	o.repeats += run.repeats
	o.behindBad = max(o.behindBad, run.behindBad)
	o.elsewhere = max(o.elsewhere, run.elsewhere)
	o.afterRecovery = max(o.afterRecovery, run.afterRecovery)
}

func (o *outcome) String() string {
	return fmt.Sprintf("%d stale, %d calls, %d repeats; waits: %.0f s behind a bad event, %.0f s elsewhere, %.0f s after "+
		"the recovery", o.stale, o.calls, o.repeats, o.behindBad.Seconds(), o.elsewhere.Seconds(), o.afterRecovery.Seconds())
}

// run passes each event to receive at its time, and ends when the app has had them all, or long after the last.
func (w *world) run(receive func(*event)) outcome {
	for _, e := range w.events {
		w.after(e.at, func() { receive(e) })
	}
	end := max(w.up, w.fixed, w.events[len(w.events)-1].at) + 3*time.Hour
	good := len(slices.DeleteFunc(slices.Clone(w.events), func(e *event) bool { return e.bad != 0 || e.ignored }))
	for len(w.agenda) > 0 && w.agenda[0].at < end {
		if len(w.executed) == good && !w.drawn { // only repeats can follow
			end = min(end, max(w.now, w.workerFree[0])+5*time.Minute)
		}
		w.step()
	}
	o := outcome{calls: w.calls, repeats: w.repeats, tooEarly: w.tooEarly}
	newest := map[int]int{}
	troubled := map[int]bool{}
	for _, e := range w.events {
		troubled[e.key] = troubled[e.key] || e.bad != 0 || e.parent != nil
		if e.bad != 0 || e.ignored {
			continue
		}
		newest[e.key] = max(newest[e.key], e.version)
		done, ok := w.executed[e]
		possible := cmp.Or(e.parent, e).at
		recovered := w.up + w.retryAfter
		switch {
		case !ok:
			o.missing++
		case possible < recovered && done > w.up:
			o.afterRecovery = max(o.afterRecovery, done-recovered)
		case troubled[e.key]:
			o.behindBad = max(o.behindBad, done-possible)
		default:
			o.elsewhere = max(o.elsewhere, done-possible)
		}
	}
	for key, version := range newest {
		if w.state[key] != version {
			o.stale++
		}
	}
	return o
}

// runTwin feeds the app directly, as a provider does: at once, and again after 1, 2, 4… minutes.
func (w *world) runTwin() outcome {
	var send func(*event, time.Duration)
	send = func(e *event, wait time.Duration) {
		w.call(e, func(r inbox.Result) {
			if r.Verdict != inbox.VerdictDone {
				w.after(max(wait, r.AskedFor), func() { send(e, 2*wait) })
			}
		})
	}
	return w.run(func(e *event) { send(e, time.Minute) })
}

type appointment struct {
	at     time.Duration
	serial int
	do     func()
}

type agenda []*appointment

func (a agenda) Len() int      { return len(a) }
func (a agenda) Swap(i, j int) { a[i], a[j] = a[j], a[i] }
func (a *agenda) Push(x any)   { *a = append(*a, x.(*appointment)) }

func (a agenda) Less(i, j int) bool {
	return a[i].at < a[j].at || (a[i].at == a[j].at && a[i].serial < a[j].serial)
}

func (a *agenda) Pop() any {
	last := (*a)[len(*a)-1]
	*a = (*a)[:len(*a)-1]
	return last
}
