package ingest

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/testing/faults"
)

// sendEvents hands events to a server in one way. It returns nil if they may be acknowledged.
type sendEvents func(context.Context, *Server, *inbox.Source, []sentEvent) error

func sendAsWebhooks(_ context.Context, s *Server, _ *inbox.Source, events []sentEvent) error {
	router := chi.NewRouter()
	mount(router, s)
	for _, e := range events {
		if status := e.post(router); status != http.StatusOK {
			return fmt.Errorf("answered %d", status)
		}
	}
	return nil
}

func sendFromQueue(ctx context.Context, s *Server, source *inbox.Source, events []sentEvent) error {
	batch := make([]inbox.QueueMessage, len(events))
	for i, e := range events {
		batch[i] = inbox.QueueMessage{Header: http.Header{inbox.HeaderQueuePosition: {fmt.Sprint(i)}}, Body: e.body()}
	}
	return s.Take(ctx, source, batch)
}

func sendFromOutbox(ctx context.Context, s *Server, source *inbox.Source, events []sentEvent) error {
	batch := make([]inbox.Message, len(events))
	for i, e := range events {
		batch[i] = inbox.Message{MessageID: e.ID, OrderingKey: e.Key, Body: e.body()}
	}
	_, err := s.Accept(ctx, source, batch)
	return err
}

// Without a spool, whichever call fails, events are acknowledged only when each is stored once or quarantined.
func TestCommitUnderFaults(t *testing.T) {
	t.Parallel()
	catalog := eventCatalog(t)
	source := eventSource(1, "shop")

	readable := []sentEvent{
		{ID: "1", Key: "a"},
		{ID: "1", Key: "a", Text: "is quarantined"},
		{ID: "2", Key: "a"},
		{ID: "3", Key: "b"},
		{ID: "4", Key: "a"},
		{ID: "5", Key: "b"},
	}
	changed := []sentEvent{{ID: "2", Type: "changed"}}
	unstorable := []sentEvent{{Text: "has no id"}, refusedEvent}

	for name, test := range map[string]struct {
		send   sendEvents
		events []sentEvent
	}{
		"webhooks":  {sendAsWebhooks, slices.Concat(readable, changed)},
		"a queue":   {sendFromQueue, slices.Concat(readable[:3], unstorable, changed, readable[3:])},
		"an outbox": {sendFromOutbox, readable},
	} {
		t.Run(name, func(t *testing.T) {
			faults.Each(t, func(t *testing.T, run *faults.Run) {
				var db memoryDatabase
				db.snapshot.Store(&inbox.Snapshot{Version: 1, Sources: []*inbox.Source{source}})
				var acknowledged atomic.Bool

				defer run.Start(func(ctx context.Context, p *faults.Process) {
					server := New(db.connect(p).config(catalog))
					var running sync.WaitGroup
					running.Go(func() { _ = server.Run(ctx) })
					defer running.Wait()

					for test.send(ctx, server, source, test.events) != nil {
						if p.IsDead() || !periodic.Sleep(ctx, time.Second) {
							return
						}
					}
					db.wantKept(t, test.events)
					db.wantOrder(t, test.events)
					acknowledged.Store(true)
				})()

				time.Sleep(3 * faults.Length)
				if !acknowledged.Load() {
					t.Error("the events are never acknowledged")
				}
			})
		})
	}
}
