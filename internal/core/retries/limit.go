package retries

import (
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
)

const (
	// sentTogether is the time within which requests may enter the handler's queue in any order. With a shorter time, a
	// timeout in a real queue would be blamed on its message. With a longer one, a message that hangs would more often
	// be taken for a queue, and lower the slots.
	sentTogether = time.Second

	// fewestBeforeAnswer is the lowest number of slots until the handler has answered once. With one, a message that
	// hangs could take the only slot. With more, an app with one slow worker would run more requests twice.
	fewestBeforeAnswer = 2

	// An answer within a 30th of the timeout doesn't change the baseline, because the handler may have ignored that
	// message. With a higher divisor, such answers would make normal ones look slow, and the slots would stay low. With
	// a lower one, real answers would be ignored too, and a queue would be noticed later.
	ignoredDivisor = 30

	// Each answer lets the baseline grow by a thousandth of the timeout, because the handler may have become slower.
	// With a lower divisor, the baseline would follow a growing queue. With a higher one, the slots of a handler that
	// has really become slower would stay low for longer.
	driftDivisor = 1000
)

// overdueAfter returns how long a request may take before it counts as close to its timeout: 10 s of 30. With a longer
// time, a doubling of the slots could push the requests over the timeout. With a shorter one, more apps that are only
// slow would be treated as overloaded.
func overdueAfter(h *inbox.Handler) time.Duration { return h.Timeout / 3 }

// Limit lowers the number of requests in flight, so that they don't time out in the handler's own queue. The handler
// still runs such a request later, so each retry would be a repeat, and would make the queue longer.
//
// It has two rules. The slots never exceed what the handler answers within its timeout, at its latest pace. And as in
// TCP's congestion control, a timeout halves the slots, and each full set of answers adds one. The zero Limit is ready.
type Limit struct {
	reduced    float64       // the slots since a timeout; 0 once they are back at the handler's concurrency
	baseline   time.Duration // how long a request takes without a queue; measured only while the slots are reduced
	newestSent time.Time     // when the newest request that has an answer was sent

	// These describe the latest answer.
	answeredAt time.Time
	took       time.Duration
	gap        time.Duration // the time since the answer before it; 0 if no other request was in flight
}

// Slots returns how many of the proposed slots may be used. With one answer every 4 s and a timeout of 30 s, that is
// at most 7.
func (l *Limit) Slots(h *inbox.Handler, proposed int) int {
	slots := proposed
	if l.reduced > 0 {
		slots = l.slotsAfterTimeouts(h)
	}
	if l.gap > 0 {
		slots = min(slots, max(int(h.Timeout/l.gap), 1))
	}
	return slots
}

func (l *Limit) slotsAfterTimeouts(h *inbox.Handler) int {
	if l.reduced == 0 {
		return h.Concurrency
	}
	return min(h.Concurrency, max(int(l.reduced), l.safeSlots(h)))
}

// safeSlots returns how many requests even a single worker would answer before one is overdue. Timeouts don't lower the
// slots below that. If answers take 100 ms, it is 100, so a timeout among them is the fault of its message.
func (l *Limit) safeSlots(h *inbox.Handler) int {
	if l.answeredAt.IsZero() {
		return fewestBeforeAnswer
	}
	return int(overdueAfter(h) / max(l.took, time.Microsecond))
}

// Observe takes the result of an attempt that was sent, and whether other requests are still in flight.
func (l *Limit) Observe(h *inbox.Handler, r *inbox.Result, othersInFlight bool, now time.Time) {
	sent := now.Add(-r.Duration)
	// If a later request was answered first, this one hasn't waited in a queue.
	overtaken := l.newestSent.After(sent.Add(sentTogether))
	if timedOut := r.Verdict != inbox.VerdictDone && Classify(r) == TimedOut; timedOut {
		if othersInFlight && !overtaken {
			l.halve(h)
		}
		return
	}
	l.newestSent = instant.Latest(l.newestSent, sent)
	l.measurePace(r.Duration, othersInFlight, now)
	if l.reduced > 0 {
		l.updateBaseline(h, overtaken)
		l.increase(h)
	}
}

// halve also forgets the baseline. The next answers bring it down from the timeout.
func (l *Limit) halve(h *inbox.Handler) {
	l.reduced = float64(max(l.slotsAfterTimeouts(h)/2, 1))
	l.baseline = h.Timeout
}

func (l *Limit) measurePace(took time.Duration, othersInFlight bool, now time.Time) {
	l.gap = 0
	if othersInFlight {
		l.gap = min(now.Sub(l.answeredAt), took)
	}
	l.answeredAt = now
	l.took = took
}

// updateBaseline keeps the time of the quickest answer, or takes that of an answer that can't have waited in a queue.
func (l *Limit) updateBaseline(h *inbox.Handler, overtaken bool) {
	switch {
	case l.took < h.Timeout/ignoredDivisor:
	case overtaken:
		l.baseline = l.took
	default:
		l.baseline = min(l.baseline+h.Timeout/driftDivisor, l.took)
	}
}

// increase adds a fraction of a slot, so that 5 slots become 6 after about five answers. An answer doesn't count if it
// took both over half of the timeout and over 1.5 times the baseline. It has waited in a queue, which other instances
// may share, so further slots would only bring the timeouts back.
func (l *Limit) increase(h *inbox.Handler) {
	if waitedInQueue := l.took > max(h.Timeout/2, l.baseline*3/2); !waitedInQueue {
		l.reduced += 1 / l.reduced
	}
	if l.reduced >= float64(h.Concurrency) {
		l.reduced = 0
	}
}
