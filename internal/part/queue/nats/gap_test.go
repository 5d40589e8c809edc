//go:build system

package nats_test

import (
	"context"
	"errors"
	"net/http"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/internal/part/queue"
)

func (b broker) makeWith(t *testing.T, config jetstream.StreamConfig) jetstream.Stream {
	t.Helper()
	config.Name = "orders"
	config.Subjects = []string{"orders.>"}
	stream, err := b.JS.CreateStream(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	return stream
}

// start returns when the reader has created its consumer of an empty stream.
func (b broker) start(t *testing.T, r queue.Reader) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		defer cancel()
		for ctx.Err() == nil {
			if c, err := b.JS.PushConsumer(ctx, "orders", "inboxd"); err == nil && c.CachedInfo().PushBound {
				return
			}
		}
	}()
	if _, err := r.Next(ctx, 1); !errors.Is(err, context.Canceled) {
		t.Fatalf("Next = %v on an empty stream", err)
	}
}

func TestGaps(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, filter string
		config       jetstream.StreamConfig
		holds, purge bool
		want         int64
	}{
		{name: "max messages", config: jetstream.StreamConfig{MaxMsgs: 3}, want: 8},
		{name: "purge", purge: true, want: 10},
		{name: "purge of a held message", purge: true, holds: true, want: 11},
		{name: "limit per subject", config: jetstream.StreamConfig{MaxMsgsPerSubject: 1}},
		{name: "filter", filter: "&subject=orders.0"},
		{name: "work queue", config: jetstream.StreamConfig{Retention: jetstream.WorkQueuePolicy}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b := newBroker(t)
			stream := b.makeWith(t, tt.config)
			purge := func() {
				if err := stream.Purge(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			b.put(t, "orders", numbered(5, 1)...)
			purge() // before the first start, so it is no gap
			b.put(t, "orders", numbered(1, 1)...)
			r := b.reader(t, "stream=orders"+tt.filter, nil)
			read(t, r, "Routing-Key", 1)
			if !tt.holds {
				if err := r.Settle(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			r.Close()
			for bound := true; bound; {
				c, err := b.JS.PushConsumer(t.Context(), "orders", "inboxd")
				bound = err != nil || c.CachedInfo().PushBound
			}
			b.put(t, "orders", numbered(10, 1)...)
			if tt.purge {
				purge()
			}
			b.put(t, "orders", queue.Outgoing{Key: "0", Header: http.Header{}, Body: []byte("last")})

			r = b.reader(t, "stream=orders"+tt.filter, nil)
			var missed int64
			for {
				batch, err := r.Next(t.Context(), 1)
				if report, ok := errors.AsType[*queue.GapError](err); ok {
					for _, gap := range report.Gaps {
						missed += gap.To - gap.From
					}
					continue
				}
				if err != nil || string(batch[0].Body) == "last" || r.Settle(t.Context()) != nil {
					break
				}
			}
			if missed != tt.want {
				t.Errorf("%d messages are reported as removed, want %d", missed, tt.want)
			}
		})
	}
}
