package processor

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestManyHandlers: with thousands of handlers, a claim checks only some of them. A new message for any handler is
// still sent immediately.
func TestManyHandlers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		handlers := make([]*inbox.Handler, 5000)
		for i := range handlers {
			handlers[i] = books(inbox.Breaker{})
			handlers[i].ID = int64(i + 1)
		}
		q := newQueue(1, 1)
		took := make(chan time.Duration, 10)
		p := process(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
			took <- time.Since(c.ReceivedAt)
			return answer(200, h, c)
		}, handlers...)
		<-took
		later(time.Second)
		for _, id := range []int64{1, 2500, 5000} {
			q.mu.Lock()
			q.widest = 0
			q.add(id, 1)
			q.mu.Unlock()
			p.Wake()
			if d := <-took; d > 200*time.Millisecond {
				t.Errorf("a message to handler %d took %s", id, d)
			}
			q.mu.Lock()
			if q.widest > maxIdlePerClaim+1 {
				t.Errorf("a claim looked at %d handlers", q.widest)
			}
			q.mu.Unlock()
			later(time.Second)
		}
		before := q.looks()
		later(time.Minute)
		if n := q.looks() - before; n > 2*10 {
			t.Errorf("%d claims in a quiet minute, want two rotations of ten parts at most", n)
		}
		for range 3 { // a wake-up is lost
			q.mu.Lock()
			q.add(4000, 1)
			q.mu.Unlock()
			if d := <-took; d > 1500*time.Millisecond {
				t.Errorf("a message without a wake-up took %s", d)
			}
			later(10 * time.Second)
		}
	})
}

func (q *queue) DueHandlers(context.Context) (due []int64, _ error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, c := range q.waiting {
		if !c.NextRetryTime.After(time.Now()) {
			due = append(due, c.Handler)
		}
	}
	return due, nil
}
