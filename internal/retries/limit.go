package retries

import (
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// Limit lowers the number of requests in flight, so that they don't time out in the handler's own queue. The handler
// still runs such a request later, so each retry would be a repeat, and would make the queue longer. The zero Limit is
// ready.
type Limit struct {
	slots float64 // what timeouts have left; 0 while the handler's concurrency applies

	// These describe the latest answer.
	answeredAt time.Time
	took       time.Duration
	gap        time.Duration // since the answer before; 0 if no other request was waiting
}

// Slots returns how many requests may be in flight. It is no more than the handler answers within its timeout.
func (l *Limit) Slots(h *inbox.Handler) int {
	slots := l.afterTimeouts(h)
	if l.gap > 0 {
		slots = min(slots, max(int(h.Timeout/l.gap), 1))
	}
	return slots
}

func (l *Limit) afterTimeouts(h *inbox.Handler) int {
	if l.slots == 0 {
		return h.Concurrency
	}
	return min(h.Concurrency, max(int(l.slots), l.harmless(h)))
}

// harmless returns how many requests even a single worker would answer in a third of the timeout. So timeouts among
// quick answers change nothing: they are the fault of their messages.
func (l *Limit) harmless(h *inbox.Handler) int {
	if l.answeredAt.IsZero() {
		return 2 // so that one bad message can't take all slots
	}
	return int(h.Timeout / 3 / max(l.took, time.Microsecond))
}

// Observe takes the result of an attempt that was sent, and whether others are still in flight. The closer the answers
// are to the timeout, the more slowly the limit rises again.
func (l *Limit) Observe(h *inbox.Handler, r *inbox.Result, othersWait bool, now time.Time) {
	if r.Verdict != inbox.VerdictDone && Classify(r) == TimedOut {
		l.slots = float64(max(l.afterTimeouts(h)/2, 1))
		return
	}
	l.gap = 0
	if othersWait {
		l.gap = min(now.Sub(l.answeredAt), r.Duration)
	}
	l.answeredAt, l.took = now, r.Duration
	switch {
	case l.slots == 0:
	case l.took < h.Timeout/3:
		l.slots++
	case l.took < h.Timeout*2/3:
		l.slots += 0.1
	default:
		l.slots += 0.01
	}
	if l.slots >= float64(h.Concurrency) {
		l.slots = 0
	}
}
