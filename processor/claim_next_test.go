package processor

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// TestClaimNext: the store claims a lane's next delivery only if the claim loop could do so too.
func TestClaimNext(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Processor, *inbox.Handler)
		want   int // of ten results
	}{
		"up to the slots":      {func(*Processor, *inbox.Handler) {}, 4},
		"other keys are ready": {func(p *Processor, h *inbox.Handler) { p.handlers[h.ID].slotQueue.claimed(0, true) }, 2},
		"paused":               {func(_ *Processor, h *inbox.Handler) { h.Paused = true }, 0},
		"a rate limit":         {func(_ *Processor, h *inbox.Handler) { h.RateLimit = 100 }, 0},
		"a tenant rate":        {func(_ *Processor, h *inbox.Handler) { h.TenantRate = 100 }, 0},
		"an open breaker":      {func(p *Processor, h *inbox.Handler) { p.handlers[h.ID].breaker.open = true }, 0},
		"stopping":             {func(p *Processor, _ *inbox.Handler) { p.openExpress(context.Background(), false) }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := books(inbox.Breaker{Failures: 3, Pause: time.Hour})
				h.Concurrency = 4
				q := newQueue(h.ID, 0)
				p := process(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
					return answer(200, h, c)
				}, h)
				synctest.Wait()
				test.change(p, h)
				waited := inbox.Claim{DeliveryID: inbox.DeliveryID{Handler: h.ID}, OrderingKey: "a", NextRetryTime: time.Now()}
				results, recorded, holds := make([]inbox.Result, 10), make([]inbox.Recorded, 10), 0
				for i := range results {
					results[i] = answer(200, h, waited)
				}
				start := p.claimNext(results)
				for i, r := range results {
					if r.Next == nil {
						continue
					}
					if holds++; holds%2 == 0 { // the other lanes are empty
						recorded[i].Next = &inbox.Claim{DeliveryID: inbox.DeliveryID{Message: int64(i), Handler: h.ID}}
					}
				}
				start(recorded)
				time.Sleep(time.Minute)
				done, _ := q.finished()
				if held := p.handlers[h.ID].slotQueue.outstanding.Load(); holds != test.want || done != holds/2 || held != 0 {
					t.Errorf("%d results ask for a claim, want %d; %d are delivered, and %d slots stay held",
						holds, test.want, done, held)
				}
			})
		})
	}
}
