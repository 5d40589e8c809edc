//go:build system

package rules_test

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/inboxd/inboxd/e2e/chaos/internal/judge"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const keys = 4

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }

func clock(second int) time.Time { return time.Unix(1_800_000_000+int64(second), 0) }

// delivery is a row of the simulated database. Its times are seconds.
type delivery struct {
	id, received, due, claimed, failures int
	status                               inbox.Status
	result                               judge.Result // of the attempt in flight
}

// world simulates one handler's deliveries second by second, and the leader that assesses them.
type world struct {
	plan
	random *rand.Rand
	now    int

	all, open        []*delivery
	counted, flushed inbox.Activity // in the instance's memory, and in the database
	attempts         int

	record   inbox.HealthRecord
	tracker  health.Tracker
	incident *health.Incident

	history judge.History
	calls   []judge.Call
	failing []judge.Span // the times in which that was the state
}

func play(p plan, r *rand.Rand) *world {
	w := &world{plan: p, random: r}
	flush := r.IntN(5)
	assessEvery := pick(r, 5, 10)
	assess := r.IntN(10)
	for busy := onset + p.length; w.now < busy+200; w.now++ {
		if w.now == onset || (p.gap > 0 && w.now%p.gap == 0 && w.now < onset+p.length+100) {
			w.receive()
		}
		w.deliver()
		if len(w.open) > 0 {
			busy = max(busy, w.now)
		}
		if (w.now+flush)%5 == 0 {
			w.flush()
		}
		if (w.now+assess)%assessEvery == 0 {
			w.assess()
		}
		w.history.Ticks = append(w.history.Ticks, seconds(w.now))
	}
	w.history.Now = seconds(w.now)
	w.history.Handlers = []judge.Handler{{Name: "books", Ordered: p.ordered, Timeout: p.handler.Timeout, Calls: w.calls}}
	return w
}

func (w *world) receive() {
	d := &delivery{id: len(w.all), received: w.now, status: inbox.Waiting}
	w.all, w.open = append(w.all, d), append(w.open, d)
	w.history.Requests = append(w.history.Requests, judge.Request{
		Message: d.id, ID: strconv.Itoa(d.id), Key: strconv.Itoa(d.id % keys), Status: 200,
		Sent: seconds(w.now), Answered: seconds(w.now),
	})
}

func (w *world) deliver() {
	var blocked [keys]bool
	faulty := w.now >= onset && w.now < onset+w.length
	for _, d := range w.open {
		if w.ordered && blocked[d.id%keys] {
			continue
		}
		if d.status == inbox.Waiting {
			d.status = inbox.Pending
			d.due = w.now
		}
		if d.due <= w.now && (!faulty || w.fault.react != nil) {
			w.advance(d, faulty)
		}
		blocked[d.id%keys] = d.status != inbox.Done
	}
	w.open = slices.DeleteFunc(w.open, func(d *delivery) bool { return d.status == inbox.Done })
}

// advance begins, extends or ends an attempt.
func (w *world) advance(d *delivery, faulty bool) {
	if d.status == inbox.Processing && d.result == judge.Hung {
		w.finish(d)
		return
	}
	if d.status != inbox.Processing {
		d.status = inbox.Processing
		d.claimed = w.now
	}
	d.result = judge.Accepted
	if faulty {
		w.attempts++
		d.result = w.fault.react(w, d)
	}
	w.calls = append(w.calls, judge.Call{Message: d.id, At: seconds(w.now), Result: d.result})
	switch d.result {
	case judge.Hung:
		d.due = w.now + int(w.handler.Timeout.Seconds())
	case judge.Extended:
		d.due = w.now + 3
	default:
		w.finish(d)
	}
}

func (w *world) finish(d *delivery) {
	letter := inbox.AttemptFailed
	if d.result == judge.Accepted {
		d.status = inbox.Done
		letter = inbox.AttemptDone
	} else {
		if d.result == judge.Rejected && d.failures > 0 {
			letter = inbox.AttemptRefused
		}
		delay := w.handler.Backoff.Delay(d.failures).Seconds() * (1 + w.random.Float64()/10)
		d.status = inbox.Failed
		d.due = w.now + int(delay)
		d.failures++
	}
	w.counted.Recent += letter
	w.counted.Unanswered = d.result == judge.Unavailable || d.result == judge.Hung
}

func (w *world) flush() {
	a := &w.flushed
	for _, letter := range w.counted.Recent {
		a.At = clock(w.now)
		a.Unanswered = w.counted.Unanswered
		if string(letter) == inbox.AttemptDone {
			a.DoneAt = a.At
		} else {
			a.FailedAt = a.At
		}
	}
	a.Recent, w.counted.Recent = a.Recent+w.counted.Recent, ""
	a.Recent = a.Recent[max(len(a.Recent)-inbox.RecentAttempts, 0):]
}

func (w *world) measure() *health.HandlerFacts {
	m := &health.HandlerFacts{Activity: w.flushed}
	m.Backlog = map[inbox.Status]inbox.Count{}
	var heads [keys]*delivery
	for _, d := range slices.Backward(w.open) {
		heads[d.id%keys], m.Backlog[d.status] = d, inbox.Count{N: m.Backlog[d.status].N + 1}
		switch {
		case d.status == inbox.Waiting:
		case d.status != inbox.Processing:
			m.OldestWaiting = clock(d.received)
			if d.due <= w.now {
				m.OldestDue = clock(d.due)
			}
		case d.result == judge.Extended:
			m.LongestLease = max(m.LongestLease, w.handler.Lease()+seconds(w.now-d.claimed))
		case d.failures > 0:
			m.Retrying++
		}
	}
	stuck := map[int]bool{}
	for _, d := range w.all {
		if d.received < w.now-180 {
			continue
		}
		if d.status == inbox.Waiting {
			d = heads[d.id%keys]
		}
		if d.failures > 0 {
			m.Missed++
			if d.status != inbox.Done && d.received < w.now-30 {
				stuck[d.id] = true
			}
		} else if d.status == inbox.Done && m.Missed > 0 {
			m.Through++
		}
	}
	m.Stuck = int64(len(stuck))
	return m
}

func (w *world) assess() {
	v := health.Handler(&w.handler, w.measure(), clock(w.now), w.record)
	if v.State == inbox.HealthFailing {
		if w.record.State != v.State {
			w.failing = append(w.failing, judge.Span{From: seconds(w.now)})
		}
		w.failing[len(w.failing)-1].To = seconds(w.now)
	}
	w.record.State, w.record.Wait = v.State, v.Wait
	if v.Trouble.Severity == "" && w.incident == nil {
		w.tracker = health.Tracker{}
	}
	next, changed := w.tracker.Follow(w.incident, v.Trouble, clock(w.now))
	if !changed {
		return
	}
	before := w.incident
	alert := judge.Alert{
		Number: int64(w.now), At: seconds(w.now), Incident: next.OpenedAt.Format(time.TimeOnly), Severity: judge.Warning,
		Subject: judge.Subject{Handler: "books"},
	}
	if next.Severity == tally.Critical {
		alert.Severity = judge.Critical
	}
	w.incident = &next
	switch {
	case before == nil:
	case !next.ClosedAt.IsZero():
		alert.Change = judge.Closed
		w.incident = nil
	case next.Severity != before.Severity:
		alert.Change = judge.Updated
	default:
		return
	}
	w.history.Alerts = append(w.history.Alerts, alert)
}
