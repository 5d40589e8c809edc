package forward

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// fakeBroker returns a configured result and counts its writers.
type fakeBroker struct {
	queue.Driver
	err  atomic.Pointer[error]
	sent atomic.Pointer[queue.Outgoing]
	open atomic.Int64
}

func (b *fakeBroker) Writer(queue.Config) (queue.Writer, error) {
	b.open.Add(1)
	return fakeWriter{b}, nil
}

func (b *fakeBroker) says(err error) { b.err.Store(&err) }

type fakeWriter struct{ *fakeBroker }

func (w fakeWriter) Write(_ context.Context, m *queue.Outgoing) error {
	w.sent.Store(m)
	return *w.err.Load()
}
func (w fakeWriter) Check(context.Context) error { return *w.err.Load() }
func (w fakeWriter) Close()                      { w.open.Add(-1) }

// TestQueueVerdicts: the queue's response to a message determines whether it is retried, and at what cost.
func TestQueueVerdicts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		broker := &fakeBroker{}
		f := New(Config{Queues: map[string]queue.Driver{"amqp": broker}})
		h := &inbox.Handler{
			ID: 4, URL: "amqp://host/?routing_key=bus", Secrets: []inbox.Secret{secretOf("key")}, Timeout: time.Second,
			Backoff: inbox.Backoff{Base: time.Second, Cap: time.Minute, Factor: 2},
		}
		m := &inbox.Message{ID: 17, MessageType: "order.paid", OrderingKey: "order-1", Body: []byte("{}")}
		c := inbox.Claim{Message: 17, Handler: 4, ReplayNo: 2}
		for _, tt := range []struct {
			says      error
			verdict   inbox.Verdict
			class     inbox.Class
			uncounted bool
		}{
			{nil, inbox.VerdictDone, "", false},
			{errors.New("nack"), inbox.VerdictRetry, inbox.ClassConnection, false},
			{fmt.Errorf("312: %w", queue.ErrUnroutable), inbox.VerdictRetry, inbox.ClassUnroutable, false},
			{fmt.Errorf("2 MB: %w", queue.ErrRefused), inbox.VerdictPermanent, inbox.ClassRequest, false},
			{fmt.Errorf("memory alarm: %w", queue.ErrNotSent), inbox.VerdictRetry, inbox.ClassConnection, true},
		} {
			broker.says(tt.says)
			r := f.Forward(t.Context(), h, "erp", c, m)
			if r.Verdict != tt.verdict || r.Class != tt.class || r.Uncounted != tt.uncounted {
				t.Errorf("%v: Forward = %+v, want %v, %q, uncounted %t", tt.says, r, tt.verdict, tt.class, tt.uncounted)
			}
		}
		sent := broker.sent.Load()
		if sent.ID != "msg_17" || sent.Type != m.MessageType || sent.Key != m.OrderingKey ||
			sent.Header.Get("Webhook-Signature") == "" || sent.Header.Get("Inbox-Source") != "erp" {
			t.Errorf("the queue got %+v", sent)
		}

		// The last answer was that it takes nothing: nothing is claimed for it until it does.
		time.Sleep(10 * time.Minute)
		if f.Serves(h) {
			t.Error("deliveries are claimed for a queue that takes nothing")
		}
		broker.says(nil)
		time.Sleep(2 * probeInterval)
		if !f.Serves(h) {
			t.Error("the queue takes messages again, and nothing is claimed for it")
		}
		time.Sleep(2 * writerIdleTimeout)
		if n := broker.open.Load(); n != 0 {
			t.Errorf("%d connections stay, to a handler that gets nothing", n)
		}
	})
}

func TestQueueGetsInstallationName(t *testing.T) {
	t.Parallel()
	broker := &fakeBroker{}
	broker.says(nil)
	f := New(Config{Queues: map[string]queue.Driver{"nats": broker}})
	defer f.Close()
	h := &inbox.Handler{URL: "nats://host/?subject=bus", Secrets: []inbox.Secret{secretOf("key")}, Timeout: time.Minute}
	c := inbox.Claim{Message: 17, Installation: "eu"}
	f.Forward(t.Context(), h, "erp", c, &inbox.Message{ID: 17})
	if sent := broker.sent.Load(); sent.ID != "msg_eu_17" || !strings.HasPrefix(sent.Delivery, "msg_eu_17/") {
		t.Errorf("the queue got %+v, want the id msg_eu_17", sent)
	}
}

// TestDeliveryNames: a queue that deduplicates must be able to distinguish a repeated attempt from other deliveries
// with the same message number. Two installations use the same numbers, and a restored database reuses numbers.
func TestDeliveryNames(t *testing.T) {
	t.Parallel()
	broker := &fakeBroker{}
	broker.says(nil)
	f := New(Config{Queues: map[string]queue.Driver{"nats": broker}})
	h := &inbox.Handler{URL: "nats://host/?subject=bus", Secrets: []inbox.Secret{secretOf("key")}, Timeout: time.Minute}
	at := time.Now()
	seen := map[string]string{}
	for _, tt := range []struct {
		what, source    string
		handler, replay int
		m               inbox.Message
		known           string
	}{
		{"the first attempt", "shop", 1, 0, inbox.Message{MessageID: "1", ReceivedAt: at}, ""},
		{"the next one", "shop", 1, 0, inbox.Message{MessageID: "1", ReceivedAt: at}, "the first attempt"},
		{"a replay", "shop", 1, 1, inbox.Message{MessageID: "1", ReceivedAt: at}, ""},
		{"another handler", "shop", 2, 0, inbox.Message{MessageID: "1", ReceivedAt: at}, ""},
		{"another message", "shop", 1, 0, inbox.Message{MessageID: "2", ReceivedAt: at}, ""},
		{"another source", "erp", 1, 0, inbox.Message{MessageID: "1", ReceivedAt: at}, ""},
		{"another time", "shop", 1, 0, inbox.Message{MessageID: "1", ReceivedAt: at.Add(time.Millisecond)}, ""},
	} {
		id := inbox.DeliveryID{Message: 17, Handler: int64(tt.handler)}
		f.Forward(t.Context(), h, tt.source, inbox.Claim{DeliveryID: id, ReplayNo: tt.replay}, &tt.m)
		name := broker.sent.Load().Delivery
		if seen[name] != tt.known {
			t.Errorf("%s has the name %s of %q, want that of %q", tt.what, name, seen[name], tt.known)
		}
		seen[name] = tt.what
	}
}
