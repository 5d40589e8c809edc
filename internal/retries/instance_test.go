package retries_test

import (
	"cmp"
	"slices"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/retries"
)

// This file simulates an instance with the settings of inboxd connect. It stands in for the SQL, the claim loop and the
// breaker's counter, and takes each decision from the package.

const (
	breakerFailures = 10
	breakerPause    = 30 * time.Second
	storing         = 20 * time.Millisecond // from an answer to the lane's next request
)

var connected = &inbox.Handler{
	Concurrency: 10, Timeout: timeout, PassRejected: true,
	Backoff: inbox.Backoff{Base: 5 * time.Second, Cap: time.Hour},
}

type lane struct {
	retries.Lane
	plan    retries.Plan
	sending bool
	version int // of the plan, so that the timers of earlier plans do nothing
}

func (l *lane) delivery(id int64) *retries.Delivery {
	at, _ := slices.BinarySearchFunc(l.Deliveries, id, func(d retries.Delivery, id int64) int {
		return cmp.Compare(d.ID, id)
	})
	return &l.Deliveries[at]
}

// inSeries reports whether the lane's next step is under way, so that a review leaves it alone.
func (l *lane) inSeries() bool { return l.sending || l.plan.Turn.Held || !l.plan.ProbeUntil.IsZero() }

type instance struct {
	*world
	handler    retries.Handler
	limit      retries.Limit
	types      map[string]int64
	messages   []*event // by number
	retryCount map[int64]int
	lanes      []*lane // by key
	ready      []*lane // those whose head is due, earliest first
	inFlight   int

	turn    *lane
	turnAt  time.Duration
	ticking bool

	failures           int // consecutive; the breaker is open from breakerFailures on
	trialAt, untriedAt time.Duration
	newestAccepted     int64
}

func (w *world) runInboxd() outcome {
	in := &instance{
		world: w, handler: retries.Handler{Types: map[int64]retries.Span{}}, types: map[string]int64{},
		messages: []*event{nil}, retryCount: map[int64]int{}, turnAt: -time.Hour,
	}
	w.after(time.Duration(w.chance.Int64N(int64(retries.SampleEvery))), in.sample)
	return w.run(in.receive)
}

func (in *instance) receive(e *event) {
	for len(in.lanes) <= e.key {
		in.lanes = append(in.lanes, &lane{})
	}
	if in.types[e.kind] == 0 {
		in.types[e.kind] = int64(len(in.types) + 1)
	}
	l := in.lanes[e.key]
	l.Deliveries = append(l.Deliveries, retries.Delivery{ID: int64(len(in.messages)), Type: in.types[e.kind]})
	in.messages = append(in.messages, e)
	if len(l.Deliveries) == 1 {
		in.review(l)
	} else {
		in.after(time.Second, func() { in.review(l) }) // by the leader
	}
}

func (in *instance) review(l *lane) {
	if !l.inSeries() && len(l.Deliveries) > 0 {
		in.follow(l, l.Plan(&in.handler, in.time()))
	}
}

// follow stores a plan, and sets its timers.
func (in *instance) follow(l *lane, p retries.Plan) {
	staysDue := slices.Contains(in.ready, l) && p.Head == l.plan.Head && !p.At.After(in.time())
	l.plan = p
	l.version++
	version := l.version
	at := func(t time.Time, do func()) {
		in.after(t.Sub(in.time()), func() {
			if l.version == version {
				do()
			}
		})
	}
	if !staysDue {
		in.ready = slices.DeleteFunc(in.ready, func(o *lane) bool { return o == l })
		at(p.At, func() {
			place := len(in.ready)
			if !p.ProbeUntil.IsZero() {
				place = 0
			}
			in.ready = slices.Insert(in.ready, place, l)
			in.claim()
		})
	}
	if !p.ReviewAt.IsZero() {
		at(p.ReviewAt.Add(time.Second), func() { in.review(l) })
	}
	if !p.Place.Order.IsZero() {
		in.startTicking()
	}
}

// startTicking runs the tasks of each second while there is work for them.
func (in *instance) startTicking() {
	if in.ticking {
		return
	}
	in.ticking = true
	in.after(time.Second, func() {
		in.ticking = false
		waiting := in.giveTurn()
		if in.claim(); waiting || in.breakerOpen() {
			in.startTicking()
		}
	})
}

// giveTurn reports whether any lane waits for the turn.
func (in *instance) giveTurn() bool {
	var waiting []*lane
	for _, l := range in.lanes {
		if !l.plan.Place.Order.IsZero() {
			waiting = append(waiting, l)
		}
	}
	if len(waiting) == 0 {
		return false
	}
	urgent := slices.ContainsFunc(waiting, func(l *lane) bool { return l.plan.Place.Urgent })
	taken := in.turn != nil && in.turn.plan.Turn.Held
	available := !taken && in.now-in.turnAt >= in.handler.TurnPause(urgent, in.time())
	if !available && !in.handler.Works(in.time()) {
		return true
	}
	slices.SortStableFunc(waiting, func(a, b *lane) int {
		if a.plan.Place.Urgent == b.plan.Place.Urgent {
			return a.plan.Place.Order.Compare(b.plan.Place.Order)
		} else if a.plan.Place.Urgent {
			return -1
		}
		return 1
	})
	for _, l := range waiting {
		if in.review(l); available && !l.inSeries() && !l.plan.Place.Order.IsZero() {
			in.follow(l, l.WithTurn(&in.handler, in.time()))
			in.turn, in.turnAt, available = l, in.now, false
		}
	}
	return true
}

func (in *instance) breakerOpen() bool { return in.failures >= breakerFailures }

func (in *instance) claim() {
	for len(in.ready) > 0 && in.inFlight < in.limit.Slots(connected) {
		next := 0
		if in.breakerOpen() {
			if next = in.pastBreaker(); next < 0 {
				return
			}
		}
		l := in.ready[next]
		in.ready = slices.Delete(in.ready, next, next+1)
		if until := l.plan.ProbeUntil; !until.IsZero() && in.time().After(until) {
			in.follow(l, l.Plan(&in.handler, in.time()))
		} else {
			in.send(l)
		}
	}
}

// pastBreaker returns the index of the ready lane that an open breaker lets through, or -1.
func (in *instance) pastBreaker() int {
	if in.now >= in.trialAt {
		in.trialAt = in.now + breakerPause
		return 0
	}
	for i, l := range slices.Backward(in.ready) {
		if !l.plan.ProbeUntil.IsZero() {
			return i
		}
		if pending := l.plan.Turn.Held || l.delivery(l.plan.Head).FirstFailed.IsZero(); pending && in.now >= in.untriedAt {
			in.untriedAt = in.now + retries.UntriedEvery
			return i
		}
	}
	return -1
}

func (in *instance) send(l *lane) {
	a := &retries.Attempt{
		Delivery: *l.delivery(l.plan.Head), Began: in.time(), Probe: !l.plan.ProbeUntil.IsZero(), Turn: l.plan.Turn,
	}
	early, wasOpen := a.Due.After(l.plan.At), in.breakerOpen()
	l.sending = true
	l.version++
	in.inFlight++
	in.call(in.messages[a.ID], func(r inbox.Result) {
		a.Ended, r.Message, r.Early, r.RetryCount, r.Uncounted = in.time(), a.ID, early, in.retryCount[a.ID], wasOpen
		in.inFlight--
		in.limit.Observe(connected, &r, in.inFlight > 0, in.time())
		in.count(&r, wasOpen)
		in.claim()
		in.after(storing, func() { in.record(l, a, &r) })
	})
}

// count is the breaker.
func (in *instance) count(r *inbox.Result, sentWhileOpen bool) {
	done := r.Verdict == inbox.VerdictDone
	if done {
		in.newestAccepted = max(in.newestAccepted, r.Message)
	}
	switch {
	case in.breakerOpen() && !sentWhileOpen:
	case done || !retries.Classify(r).BlamesHandler(true):
		wasOpen := in.breakerOpen()
		if in.failures = 0; wasOpen {
			in.hasten()
		}
	case !in.breakerOpen() && !sentWhileOpen && !retries.IsRepeat(r, in.newestAccepted):
		if in.failures++; in.breakerOpen() {
			in.trialAt = in.now + breakerPause
			in.startTicking()
		}
	}
}

func (in *instance) hasten() {
	for _, l := range in.lanes {
		if len(l.Deliveries) > 0 && !l.Deliveries[0].FirstFailed.IsZero() {
			if d := &l.Deliveries[0]; retries.WaitsForHandler(d, in.retryCount[d.ID], 36, in.time()) {
				in.wake(*d)
			}
		}
	}
}

func (in *instance) record(l *lane, a *retries.Attempt, r *inbox.Result) {
	now := in.time()
	l.sending, l.plan = false, retries.Plan{}
	if r.Verdict == inbox.VerdictDone {
		in.handler.NoteAccepted(in.types[in.messages[a.ID].kind], now)
		l.Deliveries = slices.DeleteFunc(l.Deliveries, func(d retries.Delivery) bool { return d.ID == a.ID })
		if l.Accepted(&in.handler, a, now); len(l.Deliveries) == 0 {
			l.PassedBy = 0
		}
		if in.review(l); a.IsRecovery() {
			rested := slices.DeleteFunc(in.rested(), func(d retries.Delivery) bool { return d.Type != a.Type })
			in.wake(rested[max(len(rested)-retries.WakeEach, 0):]...)
		}
	} else {
		in.fail(l.delivery(a.ID), r)
		in.follow(l, l.AfterFailure(&in.handler, a, now))
	}
	if a.Turn.Held && !l.plan.Turn.Held {
		in.giveTurn()
	}
}

func (in *instance) fail(d *retries.Delivery, r *inbox.Result) {
	now := in.time()
	d.FirstFailed, d.LastFailed, d.Failure = cmp.Or(d.FirstFailed, now), now, retries.Classify(r)
	d.Woken, d.AskedUntil = false, time.Time{}
	r.Delay = max(r.AskedFor, time.Duration(float64(connected.Backoff.Delay(r.RetryCount))*(1+in.chance.Float64()/5)))
	if asked, ok := retries.AskedFor(r, true); ok {
		d.AskedUntil = now.Add(asked)
	}
	if !r.Early {
		d.Due = now.Add(r.Delay)
	} else if d.AskedUntil.After(d.Due) {
		d.Due = d.AskedUntil
	}
	if !r.Early && !r.Uncounted {
		in.retryCount[d.ID]++
	}
}

// rested returns the failed deliveries that may be woken, sorted by their latest failure.
func (in *instance) rested() (list []retries.Delivery) {
	before := in.time().Add(-retries.Rest)
	for _, l := range in.lanes {
		for _, d := range l.Deliveries {
			idle := !d.FirstFailed.IsZero() && !d.Woken && (!l.inSeries() || l.plan.Head != d.ID)
			if idle && d.LastFailed.Before(before) && d.AskedUntil.Before(before) {
				list = append(list, d)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b retries.Delivery) int { return a.LastFailed.Compare(b.LastFailed) })
	return list
}

func (in *instance) sample() {
	in.after(retries.SampleEvery, in.sample)
	for _, id := range retries.Samples(&in.handler, in.rested(), in.time()) {
		in.wake(retries.Delivery{ID: id})
	}
}

// wake also wakes the heads of the deliveries' lanes.
func (in *instance) wake(list ...retries.Delivery) {
	for _, d := range list {
		l := in.lanes[in.messages[d.ID].key]
		l.delivery(d.ID).Woken = true
		if head := &l.Deliveries[0]; !head.FirstFailed.IsZero() {
			head.Woken = true
		}
		in.after(time.Second, func() { in.review(l) })
	}
}
