package ingest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// TestTake: a queue message that can't be read or stored is quarantined, and the other messages are stored in order.
// The batch isn't acknowledged until all of this is committed.
func TestTake(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	source := &inbox.Source{
		ID: 1, Name: "erp", Provider: inbox.ProviderQueue, Queue: "amqp://host/?queue=erp", Enabled: true,
	}
	away := true
	store := &fakeStore{keys: map[string]int64{}, version: 1, fail: func(batch []inbox.Message) error {
		if away {
			return inbox.ErrUnavailable
		}
		if slices.ContainsFunc(batch, func(m inbox.Message) bool { return m.MessageID == "odd" }) {
			return inbox.ErrRefused
		}
		return nil
	}}
	kept := &fakeQuarantine{trimmed: map[int64]int{}}
	server := New(Config{
		Store: store, Snapshots: &fakeSnapshots{current: &inbox.Snapshot{Version: 1, Sources: []*inbox.Source{source}}},
		Configure: catalog.Configure, Registerer: prometheus.NewRegistry(), Quarantine: kept,
	})
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- server.Run(ctx) }()
	defer func() {
		stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
	}()

	var batch []inbox.QueueMessage
	for i, id := range []string{"1", "2", "", "3", "odd", "4", "5"} {
		header := http.Header{"Type": {"order.paid"}, inbox.HeaderQueuePosition: {fmt.Sprint(i)}}
		if id != "" {
			header[inbox.HeaderQueueID] = []string{id}
		}
		original := &inbox.QueueOriginal{Headers: []inbox.QueueHeader{{Name: "x-password"}, {Name: "tenant"}}}
		batch = append(batch, inbox.QueueMessage{Header: header, Body: []byte("{}"), Original: original})
	}
	if err := server.Take(t.Context(), source, batch); !errors.Is(err, inbox.ErrUnavailable) || len(kept.kept) > 0 {
		t.Fatalf("without an inbox Take = %v and holds %d messages, which it would do with each try", err, len(kept.kept))
	}
	away = false
	kept.fail = inbox.ErrUnavailable
	for name, alone := range map[string][]inbox.QueueMessage{"unreadable": batch[2:3], "refused": batch[4:5]} {
		if err := server.Take(t.Context(), source, alone); !errors.Is(err, inbox.ErrUnavailable) {
			t.Errorf("without a quarantine Take = %v, and the queue would forget the %s message", err, name)
		}
	}
	if err := server.Take(t.Context(), source, batch); !errors.Is(err, inbox.ErrUnavailable) {
		t.Fatalf("without a quarantine Take = %v, and the queue would forget a message", err)
	}
	kept.fail = nil
	if err := server.Take(t.Context(), source, batch); err != nil {
		t.Fatal(err)
	}
	var reasons []string
	for _, q := range kept.kept {
		reasons = append(reasons, fmt.Sprint(q.Position, q.RefusedFor, q.Held))
		if unsealed := q.Headers.Original().Headers; len(unsealed) != 1 || unsealed[0].Name != "tenant" {
			t.Errorf("the headers %q are held without a seal, want tenant alone", unsealed)
		}
	}
	if want := []string{"4refusedtrue", "2no_message_idtrue"}; !slices.Equal(reasons, want) {
		t.Errorf("held are %q, want %q", reasons, want)
	}
	stored := slices.SortedFunc(maps.Keys(store.keys), func(a, b string) int { return int(store.keys[a] - store.keys[b]) })
	if !slices.Equal(stored, []string{"1", "2", "3", "4", "5"}) {
		t.Errorf("stored are %q", stored)
	}
	if err := server.Take(t.Context(), source, batch[:2]); err != nil {
		t.Errorf("what comes again is an error: %v", err)
	}
	deleted := &inbox.Source{ID: 7, Name: source.Name}
	if err := server.Take(t.Context(), deleted, batch[:2]); !errors.Is(err, inbox.ErrUnavailable) {
		t.Errorf("Take = %v for a deleted source whose name another one has", err)
	}

	// Bodies that exceed readBytes together are committed in parts.
	large := make([]byte, readBytes/2+1)
	batch = nil
	for _, id := range []string{"a", "b", "c"} {
		batch = append(batch, inbox.QueueMessage{Header: http.Header{inbox.HeaderQueueID: {id}}, Body: large})
	}
	if read := server.ingresses(server.cfg.Snapshots.Current())["erp"].read(batch, time.Now()); len(read) != 2 {
		t.Errorf("%d large messages are read at once, want 2", len(read))
	}
	if err := server.Take(t.Context(), source, batch); err != nil || store.keys["c"] <= store.keys["b"] {
		t.Errorf("Take = %v, and stored are %v", err, store.keys)
	}
}
