package listen

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/client"
)

// event is a message that a listener has received.
type event struct {
	client.PulledMessage
	replays atomic.Int32 // how often the user has resent it
	fence   atomic.Int64 // the number of requests so far, including those of replays
}

// delivery is an event on its way to the local service. The fields after replay belong to the sender.
type delivery struct {
	event  *event
	replay int

	attempts     int       // requests that reached the service
	failingSince time.Time // when the first of these requests failed
	due          time.Time
}

// eventQueue contains the deliveries that the local service hasn't answered yet.
type eventQueue struct {
	mu        sync.Mutex  // guards the two lists
	ordered   []*delivery // the first delivery blocks the others
	postponed []*delivery // they keep failing, so they no longer block other deliveries

	added, emptied chan struct{} // wake the sender and the poller; never closed
}

func newEventQueue() *eventQueue {
	return &eventQueue{added: make(chan struct{}, 1), emptied: make(chan struct{}, 1)}
}

func wake(waiter chan struct{}) {
	select {
	case waiter <- struct{}{}:
	default:
	}
}

func (q *eventQueue) add(messages []client.PulledMessage) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, m := range messages {
		q.ordered = append(q.ordered, &delivery{event: &event{PulledMessage: m}})
	}
	wake(q.added)
}

// resend delivers an event again, as a replay does in production.
func (q *eventQueue) resend(e *event) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.ordered = append(q.ordered, &delivery{event: e, replay: int(e.replays.Add(1))})
	wake(q.added)
}

// Limits of the ordered deliveries. Beyond them, further messages stay on the server.
const (
	maxQueuedEvents = 100
	maxQueuedBytes  = 32 << 20
)

// awaitRoom waits until the queue can take another batch. It returns false if that takes longer than wait.
func (q *eventQueue) awaitRoom(ctx context.Context, wait time.Duration) bool {
	for timeout := time.After(wait); !q.hasRoom(); {
		select {
		case <-q.emptied:
		case <-timeout:
			return false
		case <-ctx.Done():
			return false
		}
	}
	return true
}

func (q *eventQueue) hasRoom() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	size := 0
	for _, d := range q.ordered {
		size += len(d.event.Body)
	}
	return len(q.ordered) < maxQueuedEvents && size < maxQueuedBytes
}

// next waits until a delivery is due, and returns it. It returns nil when ctx is done.
func (q *eventQueue) next(ctx context.Context) *delivery {
	for ctx.Err() == nil {
		var due <-chan time.Time
		if d := q.earliest(); d != nil {
			if !d.due.After(time.Now()) {
				return d
			}
			due = time.After(time.Until(d.due))
		}
		select {
		case <-due:
		case <-q.added:
		case <-ctx.Done():
		}
	}
	return nil
}

// earliest returns the delivery to send next, or nil. A postponed delivery that is due comes first, because it is
// older.
func (q *eventQueue) earliest() (first *delivery) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, d := range slices.Concat(q.postponed, q.ordered[:min(len(q.ordered), 1)]) {
		if !d.due.After(time.Now()) {
			return d
		}
		if first == nil || d.due.Before(first.due) {
			first = d
		}
	}
	return first
}

// remove takes a delivery out of the queue. With postpone, it moves the delivery to the postponed deliveries instead.
func (q *eventQueue) remove(d *delivery, postpone bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	same := func(other *delivery) bool { return other == d }
	q.ordered = slices.DeleteFunc(q.ordered, same)
	if !postpone {
		q.postponed = slices.DeleteFunc(q.postponed, same)
	} else if !slices.Contains(q.postponed, d) {
		q.postponed = append(q.postponed, d)
	}
	wake(q.emptied)
}

// oldest returns when inboxd received the oldest event that the local service has never answered.
func (q *eventQueue) oldest() (at time.Time, found bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, d := range slices.Concat(q.postponed, q.ordered) {
		if d.replay == 0 && (!found || d.event.ReceivedAt.Before(at)) {
			at, found = d.event.ReceivedAt, true
		}
	}
	return at, found
}
