package processor

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestClaimNext: the store claims a lane's next delivery only if the claim loop could do so too.
func TestClaimNext(t *testing.T) {
	openBreaker := func(_ *Processor, state *handlerState) {
		state.breaker.mu.Lock()
		defer state.breaker.mu.Unlock()
		state.breaker.open = true
	}
	for name, test := range map[string]struct {
		settings inbox.Handler
		change   func(*Processor, *handlerState)
		want     int // of ten results
	}{
		"up to the slots":      {want: 4},
		"other keys are ready": {change: func(_ *Processor, s *handlerState) { s.slotQueue.claimed(0, true) }, want: 2},
		"paused":               {settings: inbox.Handler{Paused: true}},
		"a rate limit":         {settings: inbox.Handler{RateLimit: 100}},
		"a tenant rate":        {settings: inbox.Handler{TenantRate: 100}},
		"an open breaker":      {change: openBreaker},
		"stopping":             {change: func(p *Processor, _ *handlerState) { p.openExpress(t.Context(), false) }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := books(inbox.Breaker{Failures: 3, Pause: time.Hour})
				h.Concurrency = 4
				h.Paused = test.settings.Paused
				h.RateLimit = test.settings.RateLimit
				h.TenantRate = test.settings.TenantRate
				q := newQueue(h.ID, 0)
				p := process(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
					return answer(200, h, c)
				}, h)
				synctest.Wait()
				if test.change != nil {
					test.change(p, p.handlers[h.ID])
				}
				waited := inbox.Claim{
					Handler: h.ID, OrderingKey: "a", NextRetryTime: time.Now(),
				}
				results := make([]inbox.Result, 10)
				recorded := make([]inbox.Recorded, 10)
				holds := 0
				for i := range results {
					results[i] = answer(200, h, waited)
				}
				start := p.claimNext(results)
				for i, r := range results {
					if r.Next == nil {
						continue
					}
					holds++
					if holds%2 == 0 { // the other lanes are empty
						recorded[i].Next = &inbox.Claim{Message: int64(i), Handler: h.ID}
					}
				}
				start(recorded)
				time.Sleep(time.Minute)
				synctest.Wait()
				done, _ := q.finished()
				held := p.handlers[h.ID].slotQueue.outstanding.Load()
				if holds != test.want || done != holds/2 || held != 0 {
					t.Errorf("%d results ask for a claim, want %d; %d are delivered, and %d slots stay held",
						holds, test.want, done, held)
				}
			})
		})
	}
}
