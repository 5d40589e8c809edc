package processor

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestRejectionsLeaveTheBreakerClosed: with pass_rejected, a good message doesn't wait behind many rejected ones. A
// handler that is unavailable still opens the breaker.
func TestRejectionsLeaveTheBreakerClosed(t *testing.T) {
	for status, want := range map[int]int{404: 1, 500: 1, 429: 0, 503: 0} {
		synctest.Test(t, func(t *testing.T) {
			q := newQueue(7, 100)
			h := books(inbox.Breaker{Failures: 3, Pause: 30 * time.Second})
			h.PassRejected = true
			process(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
				if c.Message == 100 {
					return answer(200, h, c)
				}
				return answer(status, h, c)
			}, h)
			time.Sleep(20 * time.Second)
			if done, _ := q.finished(); done != want {
				t.Errorf("status %d: %d done, want %d", status, done, want)
			}
		})
	}
}

func TestALateProbeIsNotSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(7, 2)
		q.read = time.Second
		q.waiting[0].ProbeUntil, q.waiting[1].ProbeUntil = time.Now().Add(time.Second), time.Now().Add(time.Minute)
		process(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
			return answer(200, h, c)
		}, books(inbox.Breaker{}))
		time.Sleep(10 * time.Second)
		if done, _ := q.finished(); done != 1 {
			t.Errorf("%d probes were sent, want only the one that was in time", done)
		}
	})
}
