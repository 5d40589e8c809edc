package processor

import (
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

const (
	maxPolls     = 10_000  // waiting polls of all handlers in one instance
	maxPullClaim = 500     // deliveries of one pull handler in one claim
	maxPullBytes = 8 << 20 // bytes of bodies in one answer, unless it has a single delivery

	// noteInterval is how often the database is told that a handler's workers are still active.
	noteInterval = 5 * time.Second
)

// poll is a worker's request that waits for deliveries.
type poll struct {
	limit  int
	answer chan pollAnswer // buffered; gets one value if another goroutine removes the poll from its queue
}

type pollAnswer struct {
	deliveries []inbox.Pulled
	err        error
}

// pollQueue is the state of one pull handler's workers in this instance.
type pollQueue struct {
	name    string
	waiting []*poll   // the oldest first
	fits    int       // how many of the latest bodies fit into one answer; 0 if that is unknown
	active  bool      // a worker has called since notedAt
	notedAt time.Time // when the database was last told
}

// polls contains the waiting polls of all pull handlers. A waiting poll uses no database connection.
type polls struct {
	mu     sync.Mutex
	queues map[int64]*pollQueue // by handler
	count  int
}

// queue returns the handler's queue and marks it as active. The caller has locked mu.
func (ps *polls) queue(h *inbox.Handler) *pollQueue {
	q := ps.queues[h.ID]
	if q == nil {
		if ps.queues == nil {
			ps.queues = make(map[int64]*pollQueue)
		}
		q = &pollQueue{name: h.Name}
		ps.queues[h.ID] = q
	}
	q.active = true
	return q
}

// touch records that a worker of the handler has called.
func (ps *polls) touch(h *inbox.Handler) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.queue(h)
}

// add queues a poll, and reports whether it is the handler's only one.
func (ps *polls) add(h *inbox.Handler, p *poll) (only bool, err error) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if ps.count >= maxPolls {
		return false, inbox.ErrTooManyPolls
	}
	q := ps.queue(h)
	q.waiting = append(q.waiting, p)
	ps.count++
	return len(q.waiting) == 1, nil
}

// remove takes a poll out of its queue. It returns false if the poll has been answered.
func (ps *polls) remove(handler int64, p *poll) bool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	q := ps.queues[handler]
	if q == nil {
		return false
	}
	i := slices.Index(q.waiting, p)
	if i >= 0 {
		q.waiting = slices.Delete(q.waiting, i, i+1)
		ps.count--
	}
	return i >= 0
}

// demand returns how many deliveries the handler's waiting polls can take.
func (ps *polls) demand(handler int64) (n int) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	q := ps.queues[handler]
	if q == nil {
		return 0
	}
	for _, p := range q.waiting {
		limit := p.limit
		if q.fits > 0 {
			limit = min(limit, q.fits)
		}
		if n += limit; n >= maxPullClaim {
			return maxPullClaim
		}
	}
	return n
}

// answer distributes deliveries to the handler's polls, the oldest poll first. It returns the deliveries that no poll
// could take.
func (ps *polls) answer(handler int64, deliveries []inbox.Pulled) (rest []inbox.Pulled) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	q := ps.queues[handler]
	if q == nil || len(deliveries) == 0 {
		return deliveries
	}
	total := 1
	for _, d := range deliveries {
		total += len(d.Content.Body)
	}
	q.fits = max(int(int64(maxPullBytes)*int64(len(deliveries))/int64(total)), 1)
	answered := 0
	for _, p := range q.waiting {
		if len(deliveries) == 0 {
			break
		}
		n := countFitting(deliveries, p.limit)
		p.answer <- pollAnswer{deliveries: deliveries[:n:n]}
		deliveries = deliveries[n:]
		answered++
	}
	q.waiting = slices.Delete(q.waiting, 0, answered)
	ps.count -= answered
	return deliveries
}

// countFitting returns how many of the deliveries go into one answer. That is at least one.
func countFitting(deliveries []inbox.Pulled, limit int) int {
	n, size := 1, len(deliveries[0].Content.Body)
	for ; n < min(limit, len(deliveries)); n++ {
		if size += len(deliveries[n].Content.Body); size > maxPullBytes {
			break
		}
	}
	return n
}

// fail answers the waiting polls of the handlers with an error.
func (ps *polls) fail(wants []inbox.Want, err error) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for _, w := range wants {
		if q := ps.queues[w.HandlerID]; q != nil {
			for _, p := range q.waiting {
				p.answer <- pollAnswer{err: err}
			}
			ps.count -= len(q.waiting)
			q.waiting = nil
		}
	}
}

// toNote returns the handlers whose workers' activity is due to be stored, and forgets inactive handlers.
func (ps *polls) toNote(now time.Time) (handlers []int64) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for id, q := range ps.queues {
		switch {
		case now.Sub(q.notedAt) < noteInterval:
		case q.active || len(q.waiting) > 0:
			q.active, q.notedAt = false, now
			handlers = append(handlers, id)
		default:
			delete(ps.queues, id)
		}
	}
	return handlers
}

// counts returns the number of waiting polls, by the name of each handler that has active workers.
func (ps *polls) counts() map[string]int {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	counts := make(map[string]int, len(ps.queues))
	for _, q := range ps.queues {
		counts[q.name] += len(q.waiting)
	}
	return counts
}
