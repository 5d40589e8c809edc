package processor

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Pace grants attempts as postgres.DB does.
func (q *queue) Pace(_ context.Context, asks []inbox.PaceAsk) (given []inbox.Pace, _ error) {
	time.Sleep(q.slow)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.asked++
	for _, a := range asks {
		each := time.Duration(float64(time.Second) / a.Rate)
		if earliest := time.Now().Add(-time.Second/4 - each); q.given.Before(earliest) {
			q.given = earliest
		}
		n := min(a.Wanted, int(time.Since(q.given)/each))
		q.given = q.given.Add(time.Duration(n) * each)
		given = append(given, inbox.Pace{HandlerID: a.HandlerID, Given: n, Next: max(time.Until(q.given.Add(each)), 0)})
	}
	return given, nil
}

// TestRateOfAllInstances: three instances together send at a handler's rate, within 10%, and rarely request quota.
func TestRateOfAllInstances(t *testing.T) {
	for _, rate := range []float64{0.5, 7, 60} {
		synctest.Test(t, func(t *testing.T) {
			h := books(inbox.Breaker{})
			h.RateLimit = rate
			q := newQueue(7, int(40*rate))
			for range 3 {
				process(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
					time.Sleep(time.Millisecond)
					return answer(200, h, c)
				}, h)
			}
			const seconds = 30
			later(seconds * time.Second)
			if done, _ := q.finished(); float64(done) < 0.9*rate*seconds || float64(done) > 1.1*rate*seconds {
				t.Errorf("%d attempts in half a minute, want %v", done, rate*seconds)
			}
			if q.asked > 3*seconds*25 {
				t.Errorf("asked %d times in half a minute", q.asked)
			}
		})
	}
}

// TestHangingHandlerDelaysNoOther: every attempt of one handler times out, and the other handler isn't affected.
func TestHangingHandlerDelaysNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const messages = 500
		hanging := books(inbox.Breaker{})
		healthy := books(inbox.Breaker{})
		hanging.ID = 8
		hanging.Timeout = 10 * time.Minute
		q := newQueue(8, messages) // due first
		q.add(7, messages)
		process(t, q, func(ctx context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
			if h.ID == hanging.ID {
				select {
				case <-ctx.Done():
				case <-time.After(h.Timeout):
				}
				return answer(504, h, c)
			}
			time.Sleep(time.Millisecond)
			return answer(200, h, c)
		}, hanging, healthy)
		later(time.Second) // ten concurrently, a millisecond each
		if done, _ := q.finished(); done != messages {
			t.Errorf("%d of the other handler's messages are done, want all %d", done, messages)
		}
		before := q.looks()
		later(time.Minute)
		if n := q.looks() - before; n > 2*60 {
			t.Errorf("%d claims in a minute in which nothing could be claimed", n)
		}
	})
}

// TestSlowLookUpDelaysNoOther: a handler waits only for its own attempt quota, and only when it has none left.
func TestSlowLookUpDelaysNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limited := books(inbox.Breaker{})
		free := books(inbox.Breaker{})
		limited.ID = 8
		limited.RateLimit = 1
		q := newQueue(8, 1)
		q.slow = 4 * time.Second
		took := make(chan time.Duration, 10)
		p := process(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
			took <- time.Since(c.ReceivedAt)
			return answer(200, h, c)
		}, limited, free)
		arrive := func(h *inbox.Handler) time.Duration {
			q.mu.Lock()
			q.add(h.ID, 1)
			q.mu.Unlock()
			p.Wake()
			return <-took
		}
		later(time.Second)
		if d := arrive(free); d > 100*time.Millisecond {
			t.Errorf("without a limit: %s, while another handler's attempts are looked up", d)
		}
		if d := <-took; d < 4*time.Second || d > 5*time.Second {
			t.Errorf("with one: %s, want as long as the look-up takes", d)
		}
		later(10 * time.Second)
		if d := arrive(limited); d > 100*time.Millisecond {
			t.Errorf("with one, and an attempt at hand: %s", d)
		}
	})
}

// TestLargeMessagesAreRead: ten messages that take too long to read in one query are still delivered.
func TestLargeMessagesAreRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(7, 10)
		q.read = 2 * time.Second
		process(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result { return answer(200, h, c) },
			books(inbox.Breaker{}))
		later(2 * time.Minute)
		if done, _ := q.finished(); done != 10 {
			t.Errorf("%d are done after two minutes, want all 10", done)
		}
	})
}
