package processor

import (
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/budget"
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
	limit    int
	reserved bool            // the share has bytes for messages that are being loaded; guarded by polls.mu
	share    *budget.Share   // counts the messages that are loaded for the poll; nil if they have no limit
	answer   chan pollAnswer // buffered; gets one value if another goroutine removes the poll from its queue
}

type pollAnswer struct {
	deliveries []inbox.Pulled
	err        error
}

// pollQueue is the state of one pull handler's workers in this instance.
type pollQueue struct {
	name    string
	waiting []*poll   // the oldest first
	average int       // bytes of the latest claimed messages; 0 if that is unknown
	active  bool      // a worker has called since notedAt
	notedAt time.Time // when the database was last told
}

// polls contains the waiting polls of all pull handlers. A waiting poll uses no database connection.
type polls struct {
	wake func() // called when the budget may have room again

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
	if q == nil || len(q.waiting) == 0 {
		return 0
	}

	room := q.waiting[0].share.Room(ps.wake) // the polls of a handler have the same owner
	if room == 0 {
		return 0
	}

	average := max(q.average, 1)
	most := min(max(room/average, 1), maxPullClaim)
	for _, p := range q.waiting {
		n += min(p.limit, max(maxPullBytes/average, 1))
		if n >= most {
			return most
		}
	}
	return n
}

// reserve takes the budget for as many of the claimed messages as the handler's polls can take, and returns their
// number. The caller must then call answer.
func (ps *polls) reserve(handler int64, heads []browse.Head) (n int) {
	ps.mu.Lock()
	defer ps.mu.Unlock()

	q := ps.queues[handler]
	if q == nil {
		return 0
	}

	bodies := make([]int, len(heads))
	sizes := make([]int, len(heads))
	total := 0
	for i, head := range heads {
		bodies[i] = head.BodySize
		sizes[i] = head.BodySize + head.HeadersSize
		total += sizes[i]
	}
	q.average = total / len(heads)

	for _, p := range q.waiting {
		if n == len(heads) {
			break
		}
		taken := p.share.Take(sizes[n : n+countFitting(bodies[n:], p.limit)])
		if taken == 0 {
			break
		}
		p.reserved = true
		n += taken
	}
	return n
}

// answer distributes deliveries to the handler's polls, the oldest poll first. It returns the deliveries that no poll
// could take.
func (ps *polls) answer(handler int64, deliveries []inbox.Pulled) (rest []inbox.Pulled) {
	ps.mu.Lock()
	defer ps.mu.Unlock()

	q := ps.queues[handler]
	if q == nil {
		return deliveries
	}

	bodies := make([]int, len(deliveries))
	total := 0
	for i, d := range deliveries {
		bodies[i] = len(d.Content.Body)
		total += bodies[i]
	}
	if len(deliveries) > 0 && len(q.waiting) > 0 && !q.waiting[0].reserved { // the store has no sizes
		q.average = total / len(deliveries)
	}

	answered := 0
	for _, p := range q.waiting {
		if len(deliveries) == 0 {
			if !p.reserved {
				break // the polls with a reservation are the oldest
			}
			p.reserved = false
			p.share.Set(0)
			continue
		}

		// The answer can differ from the reservation, because polls have left, or bodies were built.
		n := countFitting(bodies, p.limit)
		size := 0
		for _, d := range deliveries[:n] {
			size += len(d.Content.Body) + len(d.Content.Headers)
		}
		p.share.Set(size)

		p.answer <- pollAnswer{deliveries: slices.Clone(deliveries[:n])} // a slow worker must not keep the others' bodies
		deliveries, bodies = deliveries[n:], bodies[n:]
		answered++
	}

	q.waiting = slices.Delete(q.waiting, 0, answered)
	ps.count -= answered
	return deliveries
}

// countFitting returns how many bodies of these sizes go into one answer. That is at least one.
func countFitting(sizes []int, limit int) int {
	n, size := 1, sizes[0]
	for ; n < min(limit, len(sizes)); n++ {
		size += sizes[n]
		if size > maxPullBytes {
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
			q.active = false
			q.notedAt = now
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
