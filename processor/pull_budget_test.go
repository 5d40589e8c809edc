package processor

import (
	"bytes"
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/budget"
)

// largeWorld has a pull handler with a backlog of messages of 3 MiB.
type largeWorld struct {
	bodyWorld
	PullStore
	loaded atomic.Int64 // messages
	hang   atomic.Bool  // the next load times out
	log    bytes.Buffer
}

var largeBody = make([]byte, 3<<20)

func (w *largeWorld) NotePolls(context.Context, []int64) error { return nil }

func (w *largeWorld) MessageHeads(_ context.Context, messages pg.IDSpan) (map[int64]browse.Head, error) {
	heads := make(map[int64]browse.Head)
	for _, id := range messages.IDs {
		heads[id] = browse.Head{BodySize: len(largeBody)}
	}
	return heads, nil
}

func (w *largeWorld) Messages(ctx context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error) {
	if w.hang.Swap(false) {
		<-ctx.Done()
		return nil, inbox.ErrUnavailable
	}
	messages := make(map[int64]*inbox.Message)
	for _, c := range claims {
		messages[c.Message] = &inbox.Message{Body: largeBody}
	}
	w.loaded.Add(int64(len(claims)))
	return messages, nil
}

// start runs a Processor until the test ends, and returns a function that polls it for up to 500 deliveries.
func (w *largeWorld) start(t *testing.T) (poll func(*budget.Share) int) {
	h := books(inbox.Breaker{})
	h.Pull, w.queue = true, newQueue(h.ID, 100)
	w.current.Store(&inbox.Snapshot{Handlers: []*inbox.Handler{h}})
	p := New(Config{
		Store: w, Snapshots: w, Carrier: w, Signer: w, Pulls: w, Owner: "test", Logger: zerolog.New(&w.log),
		Metrics: NewMetrics(prometheus.NewRegistry(), "inboxd", "handler"),
	})
	var running sync.WaitGroup
	running.Go(func() { _ = p.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return func(share *budget.Share) int {
		pulled, err := p.Pull(budget.NewContext(t.Context(), share), h, 500, time.Minute)
		if err != nil {
			t.Error(err)
		}
		return len(pulled)
	}
}

func TestPollsLoadOnlyWhatFits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, shared := &largeWorld{}, budget.New(24<<20)
		poll := w.start(t)
		first := shared.Open("books")
		if got := poll(first); got != 2 || w.loaded.Load() != 2 {
			t.Errorf("a poll gets %d deliveries after %d were loaded, want 2 of 2", got, w.loaded.Load())
		}
		if got := poll(shared.Open("books")); got != 2 {
			t.Errorf("the second poll gets %d deliveries, want 2", got)
		}
		// The two responses haven't been written, so the handler has half of the budget.
		if got := poll(shared.Open("books")); got != 0 || w.loaded.Load() != 4 {
			t.Errorf("without room, a poll gets %d deliveries after %d were loaded, want 0 of 4", got, w.loaded.Load())
		}
		time.AfterFunc(10*time.Second, first.Close)
		if got := poll(shared.Open("books")); got != 2 || w.loaded.Load() != 6 {
			t.Errorf("with new room, a poll gets %d deliveries after %d were loaded, want 2 of 6", got, w.loaded.Load())
		}
	})
}

// TestSlowLoad: a load that times out returns its budget, and isn't logged as an outage.
func TestSlowLoad(t *testing.T) {
	w := &largeWorld{}
	synctest.Test(t, func(t *testing.T) {
		w.hang.Store(true)
		if got := w.start(t)(budget.New(12 << 20).Open("books")); got == 0 {
			t.Error("the poll gets no delivery after a load has timed out")
		}
	})
	if log := w.log.String(); strings.Contains(log, inbox.ErrUnavailable.Error()) || !strings.Contains(log, "took more") {
		t.Errorf("the log must blame the load and not the database:\n%s", log)
	}
}
