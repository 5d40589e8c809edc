package retries

import "github.com/inboxd/inboxd/inbox"

// Limit lowers the number of requests in flight while they time out in the handler's own queue. The handler still runs
// such a request later, so each retry would be a repeat, and would make the queue longer. The zero Limit is ready.
type Limit struct {
	slots float64 // 0 while the handler's concurrency applies
	slow  bool    // the latest answer took over a third of the timeout
}

// Slots returns how many requests may be in flight.
func (l *Limit) Slots(h *inbox.Handler) int {
	if l.slots == 0 {
		return h.Concurrency
	}
	return min(int(l.slots), h.Concurrency)
}

// Observe takes the result of an attempt that was sent. A timeout among quick answers is the fault of its message, and
// changes nothing. The closer the answers are to the timeout, the more slowly the limit rises again.
func (l *Limit) Observe(h *inbox.Handler, r *inbox.Result) {
	if r.Verdict != inbox.VerdictDone && Classify(r) == TimedOut {
		if l.slow {
			l.slots = float64(max(l.Slots(h)/2, 1))
		}
		return
	}
	l.slow = r.Duration > h.Timeout/3
	switch {
	case l.slots == 0:
	case !l.slow:
		l.slots++
	case r.Duration < h.Timeout*2/3:
		l.slots += 0.1
	default:
		l.slots += 0.01
	}
	if l.slots >= float64(h.Concurrency) {
		l.slots = 0
	}
}
