//go:build system

package nats_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/nats/natstest"
)

// wantOrder reads the messages of numbered from first to n-1.
func wantOrder(t *testing.T, r queue.Reader, first, n int) {
	t.Helper()
	for i, key := range read(t, r, "Routing-Key", n-first) {
		if want := "orders." + strconv.Itoa(first+i); key != want {
			t.Fatalf("the reader has %s, want %s", key, want)
		}
	}
}

func TestTakeoverBesideWildcardAndOldReader(t *testing.T) {
	t.Parallel()
	for name, retention := range map[string]jetstream.RetentionPolicy{
		"limits": jetstream.LimitsPolicy, "interest": jetstream.InterestPolicy, "work queue": jetstream.WorkQueuePolicy,
	} {
		t.Run(name, func(t *testing.T) {
			b := newBroker(t)
			b.makeWith(t, jetstream.StreamConfig{Retention: retention})
			old := b.reader(t, "stream=orders", nil)
			b.start(t, old)
			b.put(t, "orders", numbered(700, 1)...)
			if _, err := b.JS.Conn().SubscribeSync("_INBOX.>"); err != nil {
				t.Fatal(err)
			}
			wantOrder(t, old, 0, 1)
			next := b.reader(t, "stream=orders", nil)
			wantOrder(t, next, 0, 1)
			_ = old.Settle(t.Context()) // it wakes up
			wantOrder(t, next, 0, 700)
		})
	}
}

// The consumer comes from a released build, whose reader has more unsettled messages than a reader now keeps in
// memory.
func TestTakeoverOfMuch(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.make(t, "orders")
	const n = 300
	b.put(t, "orders", numbered(n, natstest.MaxPayload-1024)...)
	conn := b.JS.Conn()
	sub, err := conn.SubscribeSync(conn.NewInbox())
	if err != nil {
		t.Fatal(err)
	}
	_, err = b.JS.CreatePushConsumer(t.Context(), "orders", jetstream.ConsumerConfig{
		Durable: "inboxd", DeliverSubject: sub.Subject, AckWait: time.Hour, MaxAckPending: 512, MaxDeliver: -1,
		IdleHeartbeat: time.Second, FlowControl: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	for held := 0; held < n; {
		m, err := sub.NextMsgWithContext(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if len(m.Data) > 0 {
			held++
		} else if m.Reply != "" {
			_ = m.Respond(nil)
		}
	}
	if err := sub.Unsubscribe(); err != nil {
		t.Fatal(err)
	}
	wantOrder(t, b.reader(t, "stream=orders", nil), 0, n)
}
