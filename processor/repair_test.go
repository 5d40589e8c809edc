package processor

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
)

// repairQueue has repairs, which end with their first result. Those of the messages 1 and 2 can't be sent.
type repairQueue struct {
	*queue
	verdicts map[int64]inbox.Verdict // guarded by queue.mu
	counts   int                     // calls of CountResults; guarded by queue.mu
}

func (q *repairQueue) Obstacle(_ context.Context, c inbox.Claim) (string, error) {
	switch c.Message {
	case 1:
		return "the key has unfinished deliveries", nil
	case 2:
		return "", errors.New("a statement has failed")
	}
	return "", nil
}

func (q *repairQueue) Record(_ context.Context, _ string, results []inbox.Result) (all []inbox.Recorded, _ error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for _, r := range results {
		q.verdicts[r.Message] = r.Verdict
		all = append(all, inbox.Recorded{Status: inbox.Discarded})
	}
	return all, nil
}

func (q *repairQueue) CountResults(context.Context, []inbox.Results) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.counts++
	return nil
}

func TestARepairIsCheckedAndItsFailureCountsForNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const repairs = 40
		h := books(inbox.Breaker{Failures: 3, Pause: time.Hour})
		q := &repairQueue{queue: newQueue(h.ID, repairs), verdicts: map[int64]inbox.Verdict{}}
		for i := range q.waiting {
			q.waiting[i].Repair = true
		}
		refuse := func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result { return answer(500, h, c) }
		p := New(Config{
			Store: q, Repairs: q, Results: q, Breakers: q, Snapshots: fixed{&inbox.Snapshot{Handlers: []*inbox.Handler{h}}},
			Carrier: carrierFunc(refuse), Owner: "test", Logger: zerolog.Nop(),
			Metrics: NewMetrics(prometheus.NewRegistry(), "inboxd", "handler"),
		})

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var running sync.WaitGroup
		running.Go(func() { _ = p.Run(ctx) })
		running.Wait()

		for message := int64(1); message <= repairs; message++ {
			want := inbox.VerdictRetry
			if message <= 2 {
				want = inbox.VerdictWithdraw
			}
			if q.verdicts[message] != want {
				t.Fatalf("the repair of message %d has the verdict %d, want %d", message, q.verdicts[message], want)
			}
		}
		if series := testutil.CollectAndCount(p.cfg.Metrics.attempts); series+q.open()+q.counts > 0 {
			t.Errorf("%d series count attempts, %d breakers are open, and health got %d counts; want none",
				series, q.open(), q.counts)
		}
	})
}
