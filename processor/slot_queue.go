package processor

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/budget"
)

// slotQueue queues a handler's claimed deliveries until one of its slots is free. A claim statement costs about the
// same for one delivery as for many. So for a fast handler the processor prefetches: beyond the slots, it claims as
// many deliveries as the handler finishes in prefetchWindow.
type slotQueue struct {
	outstanding atomic.Int64 // claims whose results have not been passed to the recorder yet
	limit       atomic.Int64 // maximum of outstanding: slots plus prefetch
	results     atomic.Int64 // results since countedAt
	moreReady   atomic.Bool  // more deliveries may be ready than were claimed
	wakeAtHalf  atomic.Bool  // wake the claim loop when outstanding drops to half of limit

	// Only the claim loop accesses these two fields.
	countedAt time.Time
	prefetch  int // claims allowed in addition to the slots

	mu      sync.Mutex
	waiting []queuedDelivery
	busy    int // attempts in flight
}

// queuedDelivery is a claimed delivery. Its message has been loaded, unless that is deferred.
type queuedDelivery struct {
	batch   *batch
	claim   inbox.Claim
	message *inbox.Message

	footprint
	decodedShare *budget.Share // counts the decoded body, unless share does
}

const (
	prefetchWindow = 150 * time.Millisecond // prefetch as many deliveries as the handler finishes in this time
	maxPrefetch    = 500
)

// capacity returns how many more deliveries may be claimed now for a handler with the given number of slots.
func (l *slotQueue) capacity(slots int, now time.Time) int {
	if elapsed := now.Sub(l.countedAt); elapsed >= prefetchWindow {
		l.prefetch = min(maxPrefetch, int(float64(l.results.Swap(0))*prefetchWindow.Seconds()/elapsed.Seconds()))
		l.countedAt = now
	}

	limit := int64(slots + l.prefetch)
	l.limit.Store(limit)
	return int(limit - l.outstanding.Load())
}

// claimed adds n claims. more says whether further deliveries may be ready.
func (l *slotQueue) claimed(n int, more bool) {
	l.outstanding.Add(int64(n))
	l.moreReady.Store(more)
	if more {
		l.wakeAtHalf.Store(true)
	}
}

// full notes that the handler had no capacity, so ready deliveries may be waiting. It reports whether capacity has
// become free in the meantime. In that case the claim loop must check again, because no result will wake it.
func (l *slotQueue) full() (hasCapacity bool) {
	l.claimed(0, true)
	return l.outstanding.Load() < l.limit.Load()
}

// reserve takes capacity for one delivery that Express claims, and reports whether there was any. If older deliveries
// are waiting in the database, it succeeds only while more than half of the capacity is free.
func (l *slotQueue) reserve() bool {
	limit := l.limit.Load()
	if l.moreReady.Load() {
		limit /= 2
	}

	if l.outstanding.Add(1) <= limit {
		return true
	}
	l.outstanding.Add(-1)
	return false
}

// finished notes that a claim's result was passed to the recorder. If ok is true, the claim loop should be woken after
// the returned delay: immediately when half of the capacity is free, or after slotsInterval when the first slot is
// free.
func (l *slotQueue) finished() (delay time.Duration, ok bool) {
	l.results.Add(1)
	outstanding := l.outstanding.Add(-1)
	limit := l.limit.Load()

	switch {
	case !l.wakeAtHalf.Load():
		return 0, false
	case outstanding <= limit/2:
		l.wakeAtHalf.Store(false)
		return 0, true
	}
	return slotsInterval, outstanding == limit-1
}

func (l *slotQueue) enqueue(t queuedDelivery) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting = append(l.waiting, t)
}

// acquireSlot takes a free slot for the first queued delivery. ok is false if no slot is free or the queue is empty.
func (l *slotQueue) acquireSlot(slots int) (t queuedDelivery, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.busy >= slots || len(l.waiting) == 0 {
		return t, false
	}
	l.busy++
	return l.dequeue(), true
}

// passSlot passes the slot of a finished attempt to the first queued delivery. It frees the slot instead if the queue
// is empty or the number of slots was lowered.
func (l *slotQueue) passSlot(slots int) (t queuedDelivery, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.busy > slots || len(l.waiting) == 0 {
		l.busy--
		return t, false
	}
	return l.dequeue(), true
}

func (l *slotQueue) dequeue() queuedDelivery {
	t := l.waiting[0]
	l.waiting[0] = queuedDelivery{}
	l.waiting = l.waiting[1:]
	return t
}
