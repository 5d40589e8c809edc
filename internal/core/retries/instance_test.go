package retries_test

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// This file simulates instances with the settings of inboxd connect. It stands in for the SQL, the claim loop and the
// breaker's counter, and takes each decision from the package.

const (
	maxRetries      = 100
	breakerFailures = 10
	breakerPause    = 30 * time.Second
	storing         = 20 * time.Millisecond // from an answer to the lane's next request
	reporting       = 5 * time.Second       // from a result to handler_activity
)

var connected = &inbox.Handler{
	Concurrency: 10, Timeout: timeout, PassRejected: true,
	Backoff: inbox.Backoff{Base: 5 * time.Second, Cap: time.Hour},
}

type lane struct {
	retries.Lane
	plan    retries.Plan
	pending bool // the plan's head is PENDING, even if it is no probe
	sending bool
	version int // of the plan, so that the timers of earlier plans do nothing

	newestState int64 // with latest_only: the newest that the app has accepted
}

func (l *lane) delivery(id int64) *retries.Delivery {
	at, _ := slices.BinarySearchFunc(l.Deliveries, id, func(d retries.Delivery, id int64) int {
		return cmp.Compare(d.ID, id)
	})
	return &l.Deliveries[at]
}

// inSeries reports whether the lane's next step is under way, so that a review leaves it alone.
func (l *lane) inSeries() bool { return l.sending || !l.plan.ProbeUntil.IsZero() }

// installation is what the database has.
type installation struct {
	*world
	handler   retries.Handler
	settings  inbox.Handler
	messages  []*event // by number
	laneOf    []*lane  // by number; a message without a key is alone in its lane
	byKey     map[int]*lane
	lanes     []*lane // those that aren't empty
	ready     []*lane // those whose head is due, earliest first
	instances []*instance
	ticking   bool
	trialAt   time.Duration
}

// instance is what each process has for itself.
type instance struct {
	*installation
	limit          retries.Limit
	rise           retries.Rise
	outage         retries.Outage
	inFlight       int
	failures       int // consecutive; the breaker is open from breakerFailures on
	untriedAt      time.Duration
	newestAccepted int64
}

func (w *world) runInboxd() outcome {
	in := &installation{
		world: w, messages: []*event{nil}, laneOf: []*lane{nil}, byKey: map[int]*lane{},
		handler: retries.Handler{PassAfter: w.passAfter}, settings: *connected,
	}
	in.settings.MaxConcurrency = w.maxConcurrency
	for range 1 + w.furtherInstances {
		in.instances = append(in.instances, &instance{installation: in})
	}
	w.after(time.Duration(w.chance.Int64N(int64(retries.SampleEvery))), in.sample)
	return w.run(in.receive)
}

func (in *installation) maxRetries() int { return cmp.Or(in.fewRetries, maxRetries) }

func (in *installation) receive(e *event) {
	l := in.byKey[e.key]
	if l == nil || len(l.Deliveries) == 0 || in.withoutKeys {
		l = &lane{}
		in.byKey[e.key], in.lanes = l, append(in.lanes, l)
	}
	fewRetries := in.maxRetries() < retries.FewestForExtra
	l.Deliveries = append(l.Deliveries, retries.Delivery{ID: int64(len(in.messages)), FewRetries: fewRetries})
	in.messages, in.laneOf = append(in.messages, e), append(in.laneOf, l)
	if len(l.Deliveries) == 1 {
		in.review(l)
	} else {
		in.after(time.Second, func() { in.review(l) }) // by the leader
	}
}

func (in *installation) review(l *lane) {
	if !l.inSeries() && len(l.Deliveries) > 0 {
		in.follow(l, l.Plan(&in.handler, in.time()))
	}
}

// follow stores a plan, and sets its timers.
func (in *installation) follow(l *lane, p retries.Plan) {
	staysDue := slices.Contains(in.ready, l) && p.Head == l.plan.Head && !p.At.After(in.time())
	l.plan, l.pending = p, p.PastBreaker || l.delivery(p.Head).FirstFailed.IsZero()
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
			in.claimAll()
		})
	}
	if !p.ReviewAt.IsZero() {
		at(p.ReviewAt.Add(time.Second), func() { in.review(l) })
	}
}

// startTicking runs the tasks of each second while there is work for them.
func (in *installation) startTicking() {
	if in.ticking {
		return
	}
	in.ticking = true
	in.after(time.Second, func() {
		in.ticking = false
		in.claimAll()
		if slices.ContainsFunc(in.instances, (*instance).breakerOpen) {
			if len(in.ready) == 0 && in.now >= in.trialAt && (in.now-in.trialAt)%breakerPause < time.Second {
				in.hasten(1) // for the trial
			}
			in.startTicking()
		}
	})
}

// claimAll lets the instances claim, each time with another one first.
func (in *installation) claimAll() {
	slices.Reverse(in.instances)
	for _, i := range in.instances {
		i.claim()
	}
}

func (in *instance) breakerOpen() bool { return in.failures >= breakerFailures }

func (in *instance) claim() {
	for len(in.ready) > 0 && in.inFlight < in.limit.Slots(connected, in.rise.Slots(&in.settings, in.time())) {
		next := 0
		if in.breakerOpen() {
			next = in.pastBreaker()
			if next < 0 {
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
		if l.pending && in.now >= in.untriedAt {
			in.untriedAt = in.now + retries.UntriedEvery
			return i
		}
	}
	return -1
}

func (in *instance) send(l *lane) {
	a := &retries.Attempt{
		Delivery: *l.delivery(l.plan.Head), Probe: !l.plan.ProbeUntil.IsZero(),
	}
	early := a.Due.After(l.plan.At)
	wasOpen := in.breakerOpen()
	failingFor := in.time().Sub(cmp.Or(a.FirstFailed, in.time()))
	if early && a.Outdated {
		in.tooEarly++
	}
	plan := l.plan
	l.sending = true
	l.version++
	in.inFlight++
	request := in.rise.Send(&in.settings, in.time())
	claim := inbox.Claim{
		Message: a.ID, RetryCount: a.RetryCount, MaxRetryCount: in.maxRetries(), Early: early, FailingFor: failingFor,
		WasWidespread: a.Failure == retries.Widespread,
	}
	if !in.withoutKeys {
		claim.OrderingKey = strconv.Itoa(in.messages[a.ID].key)
	}
	accepted := in.outage.LastAccepted()
	in.call(in.messages[a.ID], func(r inbox.Result) {
		a.Ended = in.time()
		r.Claim = claim
		r.Uncounted = wasOpen && retries.Classify(&r).BlamesHandler(true)
		in.outage.Observe(&r, accepted, in.time())
		in.limit.Observe(connected, &r, in.inFlight > 1, in.time())
		r.Ended = in.time()
		r.ProbeUntil, r.WasExcused = plan.ProbeUntil, !a.HasFailed() && a.Failure != ""
		in.rise.Observe(&in.settings, request, &r, in.time())
		in.count(&r, wasOpen)
		in.freeSlot(&in.rise, &r, func() { in.inFlight--; in.claim() })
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
		in.failures = 0
		if wasOpen {
			in.after(time.Second, in.closeBreakers)
		}
	case !in.breakerOpen() && !sentWhileOpen && !retries.IsRepeat(r, in.newestAccepted):
		in.failures++
		if in.breakerOpen() {
			in.trialAt = in.now + breakerPause
			in.startTicking()
		}
	}
}

func (in *instance) closeBreakers() {
	for _, i := range in.instances {
		if i != in && i.breakerOpen() {
			i.failures = 0
		}
	}
	in.hasten(len(in.lanes))
	in.claimAll()
}

func (in *installation) hasten(most int) {
	for _, l := range in.lanes {
		d, now := &l.Deliveries[0], in.time()
		waits := !d.FirstFailed.IsZero() && !l.inSeries() && l.plan.At.After(now)
		if most > 0 && waits && retries.WaitsForHandler(d, in.maxRetries(), now) &&
			d.MayWake(&in.handler, now) {
			most--
			if d.FewRetries && !d.GetsExtraAttempts() {
				d.Due = now
			}
			in.wake(*d)
		}
	}
}

func (in *installation) record(l *lane, a *retries.Attempt, r *inbox.Result) {
	now := in.time()
	l.sending = false
	l.plan = retries.Plan{}
	if in.latestOnly {
		l.settle(a, r.Verdict == inbox.VerdictDone)
	}
	switch {
	case r.Verdict == inbox.VerdictDone:
		in.space(l, r)
		in.finish(l, a.ID)
		in.handler.Accepted(a, now)
		in.after(reporting, func() { in.handler.AcceptedAt = now })
		l.Accepted(a)
		in.review(l)
		if a.WakesOthers() {
			rested := in.rested()
			in.wake(rested[max(len(rested)-retries.WakeEach, 0):]...)
		}
	case r.Excused:
		d := l.delivery(a.ID)
		d.Due, d.Failure = now.Add(retries.Delay(connected, r)), retries.Classify(r)
		in.review(l)
	case r.RetryCount >= r.MaxRetryCount && !r.Early && !r.Uncounted: // parked
		in.finish(l, a.ID)
		in.review(l)
	default:
		in.fail(l.delivery(a.ID), r)
		in.follow(l, l.AfterFailure(&in.handler, a, now))
	}
}

// space sets the lane's spacing after an acceptance.
func (in *installation) space(l *lane, r *inbox.Result) {
	next := slices.IndexFunc(l.Deliveries, func(d retries.Delivery) bool { return d.ID > r.Message })
	if next < 0 {
		return
	}
	r.OrderingKey = "key"
	r.ReceivedAt = epoch.Add(in.messages[r.Message].at)
	newest := epoch.Add(in.messages[l.Deliveries[len(l.Deliveries)-1].ID].at)
	successor := retries.Successor{
		ReceivedAt: epoch.Add(in.messages[l.Deliveries[next].ID].at), Behind: len(l.Deliveries) - next - 1,
		QuietFor: r.Ended.Sub(newest),
	}
	l.SpacedUntil = r.Ended.Add(retries.Spacing(connected, r, successor))
}

// settle is latest_only at its most costly, where no state is superseded: an older one keeps its retries, and the
// newest is repeated after each.
func (l *lane) settle(a *retries.Attempt, accepted bool) {
	if accepted {
		l.newestState = max(l.newestState, a.ID)
	}
	for i := range l.Deliveries {
		l.Deliveries[i].Outdated = l.Deliveries[i].ID < l.newestState
	}
	if a.Outdated && l.Deliveries[len(l.Deliveries)-1].Outdated {
		l.Deliveries = append(l.Deliveries, retries.Delivery{ID: l.newestState, IsReplay: true})
	}
}

func (in *installation) finish(l *lane, id int64) {
	l.Deliveries = slices.DeleteFunc(l.Deliveries, func(d retries.Delivery) bool { return d.ID == id })
	if len(l.Deliveries) == 0 {
		in.lanes = slices.DeleteFunc(in.lanes, func(o *lane) bool { return o == l })
	}
}

func (in *installation) fail(d *retries.Delivery, r *inbox.Result) {
	now := in.time()
	d.FirstFailed, d.LastFailed, d.Failure = cmp.Or(d.FirstFailed, now), now, retries.Stored(r)
	d.LastStatus = r.ResponseStatus
	d.Woken = false
	d.AskedUntil = time.Time{}
	r.Delay = max(r.AskedFor, time.Duration(float64(connected.Backoff.Delay(r.RetryCount))*(1+in.chance.Float64()/5)))
	if r.Class == inbox.ClassResult {
		r.Delay = r.AskedFor
	}
	if asked, ok := retries.AskedFor(r, true); ok {
		d.AskedUntil = now.Add(asked)
	}
	if !r.Early {
		d.Due = now.Add(retries.Delay(connected, r))
	} else if d.AskedUntil.After(d.Due) {
		d.Due = d.AskedUntil
	}
	if !r.Early && !r.Uncounted {
		d.RetryCount++
	}
}

// rested returns the failed deliveries that may be woken, sorted by their latest failure.
func (in *installation) rested() (list []retries.Delivery) {
	now := in.time()
	before := in.time().Add(-retries.Rest)
	for _, l := range in.lanes {
		for i := range l.Deliveries {
			d := &l.Deliveries[i]
			idle := !d.FirstFailed.IsZero() && !d.Woken && (!l.inSeries() || l.plan.Head != d.ID)
			hasRested := d.LastFailed.Before(before) && d.AskedUntil.Before(before)
			if idle && hasRested && d.GetsExtraAttempts() && d.MayWake(&in.handler, now) {
				list = append(list, *d)
			}
		}
	}
	slices.SortStableFunc(list, func(a, b retries.Delivery) int { return a.LastFailed.Compare(b.LastFailed) })
	return list
}

func (in *installation) sample() {
	in.after(retries.SampleEvery, in.sample)
	for _, id := range retries.Samples(in.rested()) {
		in.wake(retries.Delivery{ID: id})
	}
}

func (in *installation) wake(list ...retries.Delivery) {
	for _, d := range list {
		l := in.laneOf[d.ID]
		l.delivery(d.ID).Woken = true
		in.after(time.Second, func() { in.review(l) })
	}
}
