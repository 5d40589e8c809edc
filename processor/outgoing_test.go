package processor

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// bodyWorld is the database, the builder and the handlers of a test with transforms. A body is its transform's text.
type bodyWorld struct {
	*queue
	current, committed atomic.Pointer[inbox.Snapshot]

	building func(context.Context, *inbox.Handler) error // nil builds every body immediately
	storing  func([]inbox.SentBody) error                // nil stores every body immediately
	lost     bool                                        // the claims have ended, so no body is stored

	sentMu sync.Mutex
	stored []inbox.DeliveryID
	sent   []string // the bodies that handlers got; "unstored" if one wasn't stored before
}

func (w *bodyWorld) Current() *inbox.Snapshot { return w.current.Load() }

func (w *bodyWorld) Refresh(context.Context) error {
	if next := w.committed.Load(); next != nil {
		w.current.Store(next)
	}
	return nil
}

func (w *bodyWorld) Outgoing(
	ctx context.Context, h *inbox.Handler, _ *inbox.Source, _ *inbox.Message,
) (*inbox.Message, error) {
	if w.building != nil {
		if err := w.building(ctx, h); err != nil {
			return nil, err
		}
	}
	return &inbox.Message{Body: []byte(h.Transform)}, nil
}

func (w *bodyWorld) StoreSent(_ context.Context, bodies []inbox.SentBody) (stored []inbox.DeliveryID, _ error) {
	if w.storing != nil {
		if err := w.storing(bodies); err != nil {
			return nil, err
		}
	}
	if w.lost {
		return nil, nil
	}
	w.sentMu.Lock()
	defer w.sentMu.Unlock()
	for _, body := range bodies {
		stored = append(stored, body.DeliveryID)
	}
	w.stored = append(w.stored, stored...)
	return stored, nil
}

func (w *bodyWorld) Forward(
	_ context.Context, h *inbox.Handler, _ string, c inbox.Claim, m *inbox.Message,
) inbox.Result {
	w.sentMu.Lock()
	defer w.sentMu.Unlock()
	w.sent = append(w.sent, string(m.Body))
	if h.BuildsBody() && !slices.Contains(w.stored, c.DeliveryID) {
		w.sent = append(w.sent, "unstored")
	}
	return answer(200, h, c)
}

func (w *bodyWorld) Sign(*inbox.Handler, []inbox.Pulled) error { return nil }

// smallMessages is a PullStore whose messages have no size.
type smallMessages struct{ PullStore }

func (smallMessages) NotePolls(context.Context, []int64) error { return nil }

func (smallMessages) MessageHeads(_ context.Context, messages pg.IDSpan) (map[int64]browse.Head, error) {
	heads := make(map[int64]browse.Head)
	for _, id := range messages.IDs {
		heads[id] = browse.Head{}
	}
	return heads, nil
}

// received waits until nothing happens, and returns the bodies that handlers got.
func (w *bodyWorld) received() []string {
	synctest.Wait()
	w.sentMu.Lock()
	defer w.sentMu.Unlock()
	return slices.Sorted(slices.Values(w.sent))
}

// run runs a Processor for the handlers until the test ends.
func (w *bodyWorld) run(t *testing.T, handlers ...*inbox.Handler) *Processor {
	w.current.Store(&inbox.Snapshot{Handlers: handlers})
	p := New(Config{
		Store: w, Snapshots: w, Carrier: w, Builder: w, Sent: w, Signer: w, Refresh: w.Refresh,
		Pulls: smallMessages{}, Owner: "test",
		Metrics: NewMetrics(prometheus.NewRegistry(), "inboxd", "handler"),
	})
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = p.Run(ctx) })
	t.Cleanup(func() { cancel(); running.Wait() })
	return p
}

func withTransform(id int64, transform string) *inbox.Handler {
	h := books(inbox.Breaker{})
	h.ID = id
	h.Transform = transform
	return h
}

// TestSlowTransformDelaysNoOtherHandler: transforms that never end are claimed together with other deliveries. Those
// are delivered before any time passes.
func TestSlowTransformDelaysNoOtherHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &bodyWorld{queue: newQueue(0, 0), building: func(ctx context.Context, h *inbox.Handler) error {
			if h.Transform == "slow" {
				<-ctx.Done()
			}
			return ctx.Err()
		}}
		handlers := []*inbox.Handler{withTransform(1, "slow"), withTransform(2, "fast"), withTransform(3, "")}
		for id := range int64(10) { // a batch's handlers start in random order
			handlers = append(handlers, withTransform(10+id, "slow"))
			handlers[len(handlers)-1].Pull = true
		}
		p := w.run(t, handlers...)
		for _, h := range handlers[3:] {
			go func() { _, _ = p.Pull(t.Context(), h, 1, time.Minute) }()
		}
		time.Sleep(10 * time.Second)
		w.mu.Lock()
		for _, h := range handlers {
			w.add(h.ID, 2)
		}
		w.mu.Unlock()
		p.Wake()
		if got, want := w.received(), []string{"", "", "fast", "fast"}; !slices.Equal(got, want) {
			t.Errorf("the other handlers got %q, want %q", got, want)
		}
		time.Sleep(time.Minute)
		if _, parked := w.finished(); parked != 0 {
			t.Errorf("%d deliveries were parked while they waited for their bodies", parked)
		}
	})
}

// TestRetryUsesCorrectedTransform: another instance has changed the transform, and this one hasn't polled since.
func TestRetryUsesCorrectedTransform(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &bodyWorld{queue: newQueue(1, 1)}
		w.waiting[0].ReceivedAt = time.Now().Add(-time.Hour)
		w.committed.Store(&inbox.Snapshot{Handlers: []*inbox.Handler{withTransform(1, "corrected")}})
		w.run(t, withTransform(1, "wrong"))
		time.Sleep(time.Minute)
		if got := w.received(); !slices.Equal(got, []string{"corrected"}) {
			t.Errorf("the handler got %q, want the corrected body", got)
		}
	})
}

// TestBodyIsStoredBeforeItIsSent: while bodies can't be stored, none is sent and no retry is used up.
func TestBodyIsStoredBeforeItIsSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		started := time.Now()
		w := &bodyWorld{queue: newQueue(1, 2), storing: func([]inbox.SentBody) error {
			if time.Since(started) < 10*time.Minute {
				return errors.New("the disk is full")
			}
			return nil
		}}
		w.run(t, withTransform(1, "body"))
		time.Sleep(time.Hour)
		if got := w.received(); !slices.Equal(got, []string{"body", "body"}) {
			t.Errorf("the handler got %q, want each body once, after it was stored", got)
		}
	})
}

// TestSlowTransformOfPullHandler: a poll gets the bodies that are ready in time, and later polls get the others.
func TestSlowTransformOfPullHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const messages = 30
		w := &bodyWorld{queue: newQueue(1, messages), building: func(context.Context, *inbox.Handler) error {
			time.Sleep(100 * time.Millisecond)
			return nil
		}}
		h := withTransform(1, "body")
		h.Pull = true
		p := w.run(t, h)
		pulled := make(map[int64]string)
		for poll := range 2 * messages {
			deliveries, _ := p.Pull(t.Context(), h, messages, 0)
			if poll == 0 && len(deliveries) == 0 {
				t.Error("the first poll ended before it got a body")
			}
			for _, d := range deliveries {
				pulled[d.Message] += string(d.Content.Body)
			}
		}
		for id := range int64(messages) {
			if pulled[id+1] != "body" {
				t.Fatalf("the worker got %v, want each of %d bodies once", pulled, messages)
			}
		}
	})
}

// TestSentWriterBatches: bodies that arrive while a statement runs share the next one, up to its size limit.
func TestSentWriterBatches(t *testing.T) {
	var w sentWriter
	first := w.add(inbox.SentBody{})
	w.seal(first)
	large := inbox.SentBody{Body: make([]byte, maxSentBytes/2)}
	second := w.add(large)
	same := w.add(large)
	third := w.add(large)
	if first == second || second != same || same == third {
		t.Errorf("the batches are %p, %p, %p and %p, want the middle two to be the same", first, second, same, third)
	}
}

// TestChangesWhileABodyIsBuilt: what has allowed the attempt must still hold after the body is stored.
func TestChangesWhileABodyIsBuilt(t *testing.T) {
	for name, test := range map[string]struct {
		lost, paused bool
		want         int
	}{
		"nothing":               {want: 1},
		"the claim is lost":     {lost: true},
		"the handler is paused": {paused: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := &bodyWorld{queue: newQueue(1, 1), lost: test.lost}
				w.building = func(_ context.Context, h *inbox.Handler) error {
					changed := *h
					changed.Paused = test.paused
					w.current.Store(&inbox.Snapshot{Handlers: []*inbox.Handler{&changed}})
					return nil
				}
				w.run(t, withTransform(1, "body"))

				time.Sleep(time.Second)
				if got := w.received(); len(got) != test.want {
					t.Errorf("the handler got %q, want %d bodies", got, test.want)
				}
			})
		})
	}
}
