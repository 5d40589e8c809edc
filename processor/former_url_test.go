package processor

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
)

// movingHandler has one handler, whose URL a test changes.
type movingHandler struct {
	atomic.Pointer[inbox.Snapshot]
}

func (m *movingHandler) Current() *inbox.Snapshot { return m.Load() }

// moveTo changes only the secret part of the URL.
func (m *movingHandler) moveTo(token string) {
	h := books(inbox.Breaker{})
	h.Concurrency = 1
	h.Timeout = time.Hour
	h.URL = "https://app.example/?token=***"
	h.SecretURL = inbox.Secret("https://app.example/?token=" + token)
	m.Store(&inbox.Snapshot{Handlers: []*inbox.Handler{h}})
}

func isAt(h *inbox.Handler, token string) bool {
	return h.SecretURL.Reveal() == "https://app.example/?token="+token
}

// unsteadyWaits fails its first call, and notes the messages of the others.
type unsteadyWaits struct {
	mu        sync.Mutex
	hasFailed bool
	ended     []int64
}

func (w *unsteadyWaits) EndWaits(_ context.Context, _ int64, failed []inbox.AttemptRef) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.hasFailed {
		w.hasFailed = true
		return inbox.ErrUnavailable
	}
	for _, attempt := range failed {
		w.ended = append(w.ended, attempt.Message)
	}
	return nil
}

// TestOnlyWaitsOfTheFormerURLEnd: the instance learns of a change after it has recorded the former URL's failure.
func TestOnlyWaitsOfTheFormerURLEnd(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var handler movingHandler
		handler.moveTo("former")
		q := newQueue(7, 0)
		waits := &unsteadyWaits{}
		busy := func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
			r := answer(503, h, c)
			r.Delay = 24 * time.Hour
			return r
		}
		p := New(Config{
			Store: q, Waits: waits, Snapshots: &handler, Carrier: carrierFunc(busy), Owner: "one",
			Metrics: NewMetrics(prometheus.NewRegistry(), "inboxd", "handler"),
		})
		go func() { _ = p.Run(t.Context()) }()
		arrive := func(message int64) {
			q.mu.Lock()
			defer q.mu.Unlock()
			q.waiting = append(q.waiting, inbox.Claim{Message: message, Handler: 7, MaxRetryCount: 3})
		}

		arrive(1) // the change finds this failure in the database, so the instance forgets it
		later(10 * time.Minute)
		arrive(2)
		later(5 * time.Second)
		handler.moveTo("former") // another setting changes
		later(5 * time.Second)
		handler.moveTo("new")
		arrive(3)
		later(10 * time.Minute)

		waits.mu.Lock()
		defer waits.mu.Unlock()
		if want := []int64{2}; !slices.Equal(waits.ended, want) {
			t.Errorf("the waits of %v have ended, want %v", waits.ended, want)
		}
		if kept := p.recorder.failures.atFormerURLs(handler.Current()); len(kept) > 0 {
			t.Errorf("the instance still remembers %v", kept)
		}
	})
}

// TestQueuedClaimGoesToTheNewURL: a delivery that was claimed before the change, but not sent, avoids the former URL.
func TestQueuedClaimGoesToTheNewURL(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var handler movingHandler
		handler.moveTo("former")
		q := newQueue(7, 3)
		q.read = time.Second
		var atFormer atomic.Int64
		processOf(t, q, func(_ context.Context, h *inbox.Handler, c inbox.Claim) inbox.Result {
			if isAt(h, "former") {
				atFormer.Add(1)
			}
			return answer(200, h, c)
		}, &handler)

		later(q.read / 2)
		handler.moveTo("new")
		later(time.Minute)
		if done, _ := q.finished(); done != 3 || atFormer.Load() != 0 {
			t.Errorf("%d are delivered, %d of them to the former URL; want 3 and 0", done, atFormer.Load())
		}
	})
}
