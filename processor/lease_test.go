package processor

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
)

// leaseWorld has one delivery. It knows when the claim's lease ends, as the database does, and judges the attempt.
type leaseWorld struct {
	*bodyWorld
	t    *testing.T
	slow string        // the step that takes long
	took time.Duration // how long
	end  time.Time     // of the lease; guarded by mu
}

func (w *leaseWorld) step(name string) {
	if name == w.slow {
		time.Sleep(w.took)
	}
}

// grant starts a lease, and lets the statement that has created it run on.
func (w *leaseWorld) grant(lease time.Duration) {
	w.mu.Lock()
	w.end = time.Now().Add(lease)
	w.mu.Unlock()
	w.step("statement")
}

func (w *leaseWorld) Claim(
	ctx context.Context, owner string, token inbox.Token, wants []inbox.Want,
) ([]inbox.Claim, time.Time, error) {
	claims, now, err := w.queue.Claim(ctx, owner, token, wants)
	if len(claims) > 0 {
		w.grant(wants[0].Lease)
	}
	return claims, now, err
}

// Record forgets a released delivery, so that it has only one claim.
func (w *leaseWorld) Record(_ context.Context, _ string, results []inbox.Result) ([]inbox.Recorded, error) {
	for _, r := range results {
		if r.Verdict != inbox.VerdictDone && r.Verdict != inbox.VerdictRelease {
			w.t.Errorf("a delivery that wasn't sent has the verdict %v, want a release", r.Verdict)
		}
	}
	return make([]inbox.Recorded, len(results)), nil
}

func (w *leaseWorld) StoreSent(ctx context.Context, bodies []inbox.SentBody) ([]inbox.DeliveryID, error) {
	w.step("body")
	return w.bodyWorld.StoreSent(ctx, bodies)
}

func (w *leaseWorld) Forward(
	ctx context.Context, h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message,
) inbox.Result {
	w.mu.Lock()
	left := time.Until(w.end)
	w.mu.Unlock()
	if left < h.Timeout {
		w.t.Errorf("an attempt begins with %s of its lease left, and may take %s", left, h.Timeout)
	}
	return w.bodyWorld.Forward(ctx, h, source, c, m)
}

func (w *leaseWorld) claimByLoop(p *Processor, h *inbox.Handler) {
	w.mu.Lock()
	w.add(h.ID, 1)
	w.mu.Unlock()
	p.Wake()
}

func (w *leaseWorld) claimByInsert(p *Processor, h *inbox.Handler) {
	messages := incoming(1, h)
	told := p.Express(w.Current(), messages)
	stored, _ := store(messages)
	w.grant(messages[0].Routes[0].Hold.Lease)
	told(stored)
}

func (w *leaseWorld) claimByResult(p *Processor, h *inbox.Handler) {
	c := inbox.Claim{Handler: h.ID, OrderingKey: "a", NextRetryTime: time.Now()}
	results := []inbox.Result{answer(200, h, c)}
	told := p.claimNext(results)
	w.grant(results[0].Next.Lease)
	told([]inbox.Recorded{{Next: &c}})
}

// TestAnAttemptEndsWithinItsLease: after the lease another instance sends the event too, so a delivery is released if
// less than the handler's timeout is left.
func TestAnAttemptEndsWithinItsLease(t *testing.T) {
	for name, test := range map[string]struct {
		claim           func(*leaseWorld, *Processor, *inbox.Handler)
		slow, transform string
	}{
		"a slow claim":           {(*leaseWorld).claimByLoop, "statement", ""},
		"a slow insert":          {(*leaseWorld).claimByInsert, "statement", ""},
		"a slow previous result": {(*leaseWorld).claimByResult, "statement", ""},
		"a slowly stored body":   {(*leaseWorld).claimByLoop, "body", "body"},
	} {
		h := withTransform(1, test.transform)
		h.Timeout = 30 * time.Second
		margin := h.Lease() - h.Timeout

		for took, want := range map[time.Duration]int{margin - time.Second: 1, margin + time.Second: 0} {
			t.Run(name+"/"+took.String(), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					w := &leaseWorld{bodyWorld: &bodyWorld{queue: newQueue(0, 0)}, t: t, slow: test.slow, took: took}
					w.current.Store(&inbox.Snapshot{Handlers: []*inbox.Handler{h}})
					p := New(Config{
						Store: w, Snapshots: w, Carrier: w, Builder: w, Sent: w,
						Metrics: NewMetrics(prometheus.NewRegistry(), "inboxd", "handler"),
					})
					go func() { _ = p.Run(t.Context()) }()
					synctest.Wait()

					test.claim(w, p, h)
					time.Sleep(time.Minute)
					if got := len(w.received()); got != want {
						t.Errorf("%d attempts, want %d", got, want)
					}
				})
			})
		}
	}
}

// TestEachClaimHasItsOwnToken: with the same token, the late result of an expired claim would pass for the next one's.
func TestEachClaimHasItsOwnToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := books(inbox.Breaker{})
		tokens := make(chan inbox.Token, 2)
		process(t, newQueue(h.ID, 1), func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
			tokens <- c.Token
			if c.RetryCount == 0 {
				return answer(500, h, c)
			}
			return answer(200, h, c)
		}, h)

		first := <-tokens
		if second := <-tokens; second == first {
			t.Errorf("two claims of a delivery have the token %x", first)
		}
	})
}
