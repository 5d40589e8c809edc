package processor

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
)

// readyStore always returns the requested number of deliveries for the first handler.
type readyStore struct{ claims []inbox.Claim }

func (s *readyStore) Claim(
	_ context.Context, _ string, _ inbox.Token, wants []inbox.Want,
) ([]inbox.Claim, time.Time, error) {
	if wants[0].HandlerID != 1 {
		return nil, time.Now(), nil
	}
	return s.claims[:min(wants[0].Free, len(s.claims))], time.Now(), nil
}

func (s *readyStore) Messages(_ context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error) {
	messages := make(map[int64]*inbox.Message, len(claims))
	for _, c := range claims {
		messages[c.Message] = &inbox.Message{ID: c.Message}
	}
	return messages, nil
}

func (s *readyStore) Record(_ context.Context, _ string, results []inbox.Result) ([]inbox.Recorded, error) {
	return make([]inbox.Recorded, len(results)), nil
}

// BenchmarkClaim measures a claim of up to 100 deliveries and their attempts, excluding the database and the handler.
// The number of handlers varies, and only one has work.
func BenchmarkClaim(b *testing.B) {
	for _, n := range []int{1, 500} {
		b.Run(fmt.Sprint(n, " handlers"), func(b *testing.B) {
			snapshot := &inbox.Snapshot{}
			for id := range n {
				snapshot.Handlers = append(snapshot.Handlers, &inbox.Handler{
					ID: int64(id + 1), Name: "books", Concurrency: 100, Timeout: time.Minute,
				})
			}
			store := &readyStore{claims: make([]inbox.Claim, 100)}
			for i := range store.claims {
				store.claims[i].DeliveryID = inbox.DeliveryID{Message: int64(i + 1), Handler: 1}
			}
			p := New(Config{
				Store: store, Snapshots: fixed{snapshot}, Owner: "me", Logger: zerolog.Nop(),
				Metrics: NewMetrics(prometheus.NewRegistry(), "inboxd", "handler"),
				Carrier: carrierFunc(func(_ context.Context, _ *inbox.Handler, c inbox.Claim) inbox.Result {
					return inbox.Result{Claim: c, Verdict: inbox.VerdictDone}
				}),
			})
			go func() {
				for range p.recorder.results { // recording rests between its statements
					continue
				}
			}()
			b.ReportAllocs()
			for b.Loop() {
				p.claim(context.Background(), context.Background())
				p.attempts.Wait()
			}
			p.recorder.close()
		})
	}
}
