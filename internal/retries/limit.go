package retries

import (
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
)

// sentTogether is the time within which requests may enter the handler's queue in any order.
const sentTogether = time.Second

// Limit lowers the number of requests in flight, so that they don't time out in the handler's own queue. The handler
// still runs such a request later, so each retry would be a repeat, and would make the queue longer. The zero Limit is
// ready.
type Limit struct {
	slots      float64       // what timeouts have left; 0 while the handler's concurrency applies
	newestSent time.Time     // when the newest request that has an answer was sent
	usual      time.Duration // how long a request takes without a queue, judged by the answers under the limit

	// These describe the latest answer.
	answeredAt time.Time
	took       time.Duration
	gap        time.Duration // since the answer before; 0 if no other request was waiting
}

// Slots returns how many of the handler's slots may be used. It is no more than the handler answers within its timeout.
func (l *Limit) Slots(h *inbox.Handler, slots int) int {
	if l.slots > 0 {
		slots = l.afterTimeouts(h)
	}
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

// Observe takes the result of an attempt that was sent, and whether others are still in flight. A timeout is no sign
// of a queue if a later request has been answered, or if no other waits.
func (l *Limit) Observe(h *inbox.Handler, r *inbox.Result, othersWait bool, now time.Time) {
	sent := now.Add(-r.Duration)
	overtaken := l.newestSent.After(sent.Add(sentTogether))
	if r.Verdict != inbox.VerdictDone && Classify(r) == TimedOut {
		if othersWait && !overtaken {
			l.slots, l.usual = float64(max(l.afterTimeouts(h)/2, 1)), h.Timeout
		}
		return
	}
	l.gap, l.newestSent = 0, instant.Latest(l.newestSent, sent)
	if othersWait {
		l.gap = min(now.Sub(l.answeredAt), r.Duration)
	}
	l.answeredAt, l.took = now, r.Duration
	if l.slots > 0 {
		l.raise(h, overtaken)
	}
}

// raise adds a slot for each round of answers. It leaves out those that have become slow with the added slots. They
// have waited in a queue, which other instances may share, so further slots would only bring the timeouts back.
func (l *Limit) raise(h *inbox.Handler, overtaken bool) {
	switch {
	case l.took < h.Timeout/30: // the handler may have ignored the message
	case overtaken:
		l.usual = l.took
	default:
		l.usual = min(l.usual+h.Timeout/1000, l.took) // it rises, because the handler may have become slower
	}
	if l.took <= max(h.Timeout/2, l.usual*3/2) {
		l.slots += 1 / l.slots
	}
	if l.slots >= float64(h.Concurrency) {
		l.slots = 0
	}
}
