package processor

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
)

// spacingQueue is a lane that makes its next delivery due a fixed time after each of the first three answers.
type spacingQueue struct {
	*queue
	spacing time.Duration
}

func (q spacingQueue) Record(ctx context.Context, owner string, results []inbox.Result) ([]inbox.Recorded, error) {
	recorded, err := q.queue.Record(ctx, owner, results)
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.done) <= 3 {
		next := results[0].Claim
		next.Message++
		next.NextRetryTime = results[0].Ended.Add(q.spacing)
		q.waiting = append(q.waiting, next)
		recorded[0] = inbox.Recorded{Status: inbox.Done, Spacing: time.Until(next.NextRetryTime)}
	}
	return recorded, err
}

// TestASpacedDeliveryDoesNotWaitForAPoll: the processor claims it as soon as the spacing after the answer has ended.
func TestASpacedDeliveryDoesNotWaitForAPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const answerTakes, spacing = 300 * time.Millisecond, 1100 * time.Millisecond
		h := books(inbox.Breaker{})
		var sent []time.Time
		carrier := func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
			sent = append(sent, time.Now())
			time.Sleep(answerTakes)
			return answer(200, h, c)
		}
		p := New(Config{
			Store: spacingQueue{newQueue(h.ID, 1), spacing}, Carrier: carrierFunc(carrier), Logger: zerolog.Nop(),
			Snapshots: fixed{&inbox.Snapshot{Handlers: []*inbox.Handler{h}}},
			Metrics:   NewMetrics(prometheus.NewRegistry(), "inboxd", "handler"),
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := p.Run(ctx); err != nil || len(sent) != 4 {
			t.Fatalf("Run = %v after %d attempts, want 4", err, len(sent))
		}
		for i := 1; i < len(sent); i++ {
			if got := sent[i].Sub(sent[i-1]) - answerTakes; got != spacing {
				t.Errorf("attempt %d began %s after the previous answer, want %s", i+1, got, spacing)
			}
		}
	})
}
