package processor

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// slotQueue queues a handler's claimed deliveries until one of its slots is free. A claim statement costs about the
// same for one delivery as for many. So for a fast handler the processor prefetches: beyond the slots, it claims as
// many deliveries as the handler finishes in prefetchWindow.
type line struct {
	inHand     atomic.Int64 // claims whose results have not been passed to the recorder yet
	limit      atomic.Int64 // maximum of outstanding: slots plus prefetch
	results    atomic.Int64 // results since countedAt
	moreReady  atomic.Bool  // more deliveries may be ready than were claimed
	wakeAtHalf atomic.Bool  // wake the claim loop when outstanding drops to half of limit

	// Only the claim loop accesses these two fields.
	countedAt time.Time
	ahead     int // claims allowed in addition to the slots

	mu      sync.Mutex
	waiting []turn
	busy    int // attempts in flight
}

// queuedDelivery is a claimed delivery whose message has been loaded.
type turn struct {
	batch   *batch
	claim   inbox.Claim
	message *inbox.Message
}

const (
	aheadTime = 50 * time.Millisecond // prefetch as many deliveries as the handler finishes in this time
	aheadMost = 500
)

// capacity returns how many more deliveries may be claimed now for a handler with the given number of slots.
func (l *line) room(slots int, now time.Time) int {
	if elapsed := now.Sub(l.countedAt); elapsed >= aheadTime {
		l.ahead = min(aheadMost, int(float64(l.results.Swap(0))*aheadTime.Seconds()/elapsed.Seconds()))
		l.countedAt = now
	}
	limit := int64(slots + l.ahead)
	l.limit.Store(limit)
	return int(limit - l.inHand.Load())
}

// claimed adds n claims. more says whether further deliveries may be ready.
func (l *line) claimed(n int, more bool) {
	l.inHand.Add(int64(n))
	l.moreReady.Store(more)
	if more {
		l.wakeAtHalf.Store(true)
	}
}

// full notes that the handler had no capacity, so ready deliveries may be waiting. It reports whether capacity has
// become free in the meantime. In that case the claim loop must check again, because no result will wake it.
func (l *line) full() (roomNow bool) {
	l.claimed(0, true)
	return l.inHand.Load() < l.limit.Load()
}

// reserve takes capacity for one delivery that Express claims, and reports whether there was any. If older deliveries
// are waiting in the database, half of the capacity is kept for them.
func (l *line) reserve() bool {
	limit := l.limit.Load()
	if l.moreReady.Load() {
		limit /= 2
	}
	if l.inHand.Add(1) <= limit {
		return true
	}
	l.inHand.Add(-1)
	return false
}

// finished notes that a claim's result was passed to the recorder. If ok is true, the claim loop should be woken after
// the returned delay: immediately when half of the capacity is free, or after slotsInterval when the first slot is
// free.
func (l *line) finished() (soon time.Duration, ok bool) {
	l.results.Add(1)
	inHand, limit := l.inHand.Add(-1), l.limit.Load()
	switch {
	case !l.wakeAtHalf.Load():
		return 0, false
	case inHand <= limit/2:
		l.wakeAtHalf.Store(false)
		return 0, true
	}
	return slotsInterval, inHand == limit-1
}

func (l *line) join(t turn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting = append(l.waiting, t)
}

// acquireSlot takes a free slot for the first queued delivery. ok is false if no slot is free or the queue is empty.
func (l *line) begin(slots int) (t turn, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.busy >= slots || len(l.waiting) == 0 {
		return t, false
	}
	l.busy++
	return l.first(), true
}

// passSlot passes the slot of a finished attempt to the first queued delivery. It frees the slot instead if the queue
// is empty or the number of slots was lowered.
func (l *line) another(slots int) (t turn, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.busy > slots || len(l.waiting) == 0 {
		l.busy--
		return t, false
	}
	return l.first(), true
}

func (l *line) first() turn {
	t := l.waiting[0]
	l.waiting[0] = turn{}
	l.waiting = l.waiting[1:]
	return t
}
