package processor

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
)

// repairQueue has repairs, which end with their first result.
type repairQueue struct {
	*queue
	released int // guarded by queue.mu
}

func (q *repairQueue) Record(_ context.Context, _ string, results []inbox.Result) (all []inbox.Recorded, _ error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, r := range results {
		if r.Verdict == inbox.VerdictRelease {
			q.released++
		}
		all = append(all, inbox.Recorded{Status: inbox.Discarded})
	}
	return all, nil
}

func TestAnOldRepairIsNeverSent(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const repairs = 40
		h := books(inbox.Breaker{Failures: 3, Pause: time.Hour})
		q := &repairQueue{queue: newQueue(h.ID, repairs)}
		for i := range q.waiting {
			q.waiting[i].Repair = true
		}
		accept := func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result { return answer(200, h, c) }
		p := New(Config{
			Store: q, Breakers: q, Snapshots: fixed{&inbox.Snapshot{Handlers: []*inbox.Handler{h}}},
			Carrier: carrierFunc(accept), Owner: "test", Logger: zerolog.Nop(),
			Metrics: NewMetrics(prometheus.NewRegistry(), "inboxd", "handler"),
		})

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var running sync.WaitGroup
		running.Go(func() { _ = p.Run(ctx) })
		running.Wait()

		if q.released != repairs {
			t.Errorf("%d repairs were released, want %d", q.released, repairs)
		}
	})
}
