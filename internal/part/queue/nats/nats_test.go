//go:build system

package nats_test

import (
	"context"
	"errors"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	client "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/nats"
	"github.com/inboxd/inboxd/internal/part/queue/nats/natstest"
	"github.com/inboxd/inboxd/internal/part/queue/queuetest"
	"github.com/inboxd/inboxd/internal/testing/long"
)

// broker is a server with the operations that the contract tests need.
type broker struct{ *natstest.Server }

func newBroker(t testing.TB) broker { return broker{natstest.New(t, nil)} }

func (b broker) make(t testing.TB, name string) {
	t.Helper()
	_, err := b.JS.CreateStream(t.Context(), jetstream.StreamConfig{Name: name, Subjects: []string{name + ".>"}})
	if err != nil {
		t.Fatal(err)
	}
}

func (b broker) delete(t testing.TB, name string) {
	t.Helper()
	if err := b.JS.DeleteStream(t.Context(), name); err != nil {
		t.Fatal(err)
	}
}

func (b broker) put(t testing.TB, name string, messages ...queue.Outgoing) {
	t.Helper()
	for _, m := range messages {
		out := &client.Msg{Subject: name + "." + m.Key, Header: client.Header(m.Header.Clone()), Data: m.Body}
		out.Header.Set("Type", m.Type)
		if _, err := b.JS.PublishMsg(t.Context(), out, jetstream.WithMsgID(m.ID)); err != nil {
			t.Fatal(err)
		}
	}
}

func (b broker) take(t testing.TB, name, last string) (messages []queue.Outgoing) {
	t.Helper()
	c, err := b.JS.OrderedConsumer(t.Context(), name, jetstream.OrderedConsumerConfig{})
	if err != nil {
		t.Fatal(err)
	}
	all, err := c.Messages()
	if err != nil {
		t.Fatal(err)
	}
	defer all.Stop()
	for {
		m, err := all.Next(jetstream.NextContext(t.Context()))
		if err != nil {
			t.Fatalf("%s never came: %v", last, err)
		}
		h := http.Header(m.Headers())
		id, _, _ := strings.Cut(h.Get("Nats-Msg-Id"), "/")
		messages = append(messages, queue.Outgoing{ID: id, Type: h.Get("Type"), Header: h, Body: m.Data()})
		if id == last {
			return messages
		}
	}
}

// outlast makes the server redeliver all messages because they weren't acknowledged.
func (b broker) outlast(t testing.TB, name string, hold func()) {
	t.Helper()
	c, err := b.JS.PushConsumer(t.Context(), name, "inboxd")
	if err != nil {
		t.Fatal(err)
	}
	short := c.CachedInfo().Config
	short.AckWait = 100 * time.Millisecond
	if _, err := b.JS.UpdatePushConsumer(t.Context(), name, short); err != nil {
		t.Fatal(err)
	}
	for again := 0; again == 0; {
		hold()
		info, err := c.Info(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		again = info.NumRedelivered
	}
}

func TestContract(t *testing.T) {
	t.Parallel()
	b := broker{natstest.New(t, func(o *server.Options) { o.MaxPayload = 1 << 20 })}
	queuetest.Run(t, queuetest.Broker{
		Driver:  nats.Driver{},
		Source:  "nats://" + b.Addr + "?stream=QUEUE",
		Handler: "nats://" + b.Addr + "?subject=QUEUE.{message_type}",
		Credentials: &inbox.Credentials{
			Basic: &inbox.BasicCredential{Username: natstest.User, Password: natstest.Password},
		},
		Make: b.make, Delete: b.delete, Put: b.put, Take: b.take, Stop: b.Stop, Start: b.Start, Outlast: b.outlast,
		TooLarge: 1 << 20, PutUnusual: b.putUnusual, BareAcks: true,
	})
}

func (b broker) config(t testing.TB, parameters string, c *inbox.Credentials) queue.Config {
	t.Helper()
	u, err := inbox.ParseQueueURL("nats://" + b.Addr + "?" + parameters)
	if err != nil {
		t.Fatal(err)
	}
	if c == nil {
		c = &inbox.Credentials{Basic: &inbox.BasicCredential{Username: natstest.User, Password: natstest.Password}}
	}
	return queue.Config{URL: u, Credentials: c, Dial: new(net.Dialer).DialContext, Logger: zerolog.Nop()}
}

func (b broker) reader(t testing.TB, parameters string, c *inbox.Credentials) queue.Reader {
	t.Helper()
	r, err := nats.Driver{}.Reader(b.config(t, parameters, c))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	return r
}

func (b broker) writer(t testing.TB, parameters string, c *inbox.Credentials) queue.Writer {
	t.Helper()
	w, err := nats.Driver{}.Writer(b.config(t, parameters, c))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.Close)
	return w
}

// read returns the header of n messages, and settles all but the last batch.
func read(t testing.TB, r queue.Reader, name string, n int) (values []string) {
	t.Helper()
	for {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		batch, err := r.Next(ctx, n-len(values))
		cancel()
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range batch {
			values = append(values, m.Header.Get(name))
		}
		if len(values) == n {
			return values
		}
		if err := r.Settle(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

func numbered(n, size int) []queue.Outgoing {
	messages := make([]queue.Outgoing, n)
	for i := range messages {
		messages[i] = queue.Outgoing{Key: strconv.Itoa(i), Header: http.Header{}, Body: make([]byte, size)}
	}
	return messages
}

// vanishing is a connection whose machine is gone at some time: nothing passes, and it doesn't end.
type vanishing struct {
	net.Conn
	gone <-chan struct{}
}

func (v vanishing) Write(p []byte) (int, error) {
	select {
	case <-v.gone:
		return len(p), nil
	default:
		return v.Conn.Write(p)
	}
}

func (v vanishing) Read(p []byte) (int, error) {
	for {
		n, err := v.Conn.Read(p)
		select {
		case <-v.gone:
			if err != nil {
				return 0, err
			}
		default:
			return n, err
		}
	}
}

// The next reader doesn't wait until the server finds out that an instance is gone.
func TestVanished(t *testing.T) {
	t.Parallel()
	b := broker{natstest.New(t, func(o *server.Options) { o.PingInterval = time.Hour })}
	b.make(t, "orders")
	b.put(t, "orders", numbered(2, 1)...)
	gone := make(chan struct{})
	cfg := b.config(t, "stream=orders", nil)
	cfg.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		return vanishing{conn, gone}, err
	}
	first, err := nats.Driver{}.Reader(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer first.Close()
	before := read(t, first, "Message-Id", 1)
	close(gone)
	if after := read(t, b.reader(t, "stream=orders", nil), "Message-Id", 1); after[0] != before[0] {
		t.Errorf("the next instance begins with %s, want %s", after, before)
	}
}

// Two instances read from a cluster whose servers end and come back, one after the other.
func TestCluster(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	// try retries a failing call while the servers elect a leader.
	try := func(call func(context.Context) error) {
		for again := time.Tick(20 * time.Millisecond); ctx.Err() == nil; <-again {
			ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
			err := call(ctx)
			cancel()
			if err == nil {
				return
			}
		}
	}
	servers := natstest.Cluster(t)
	js := servers[0].JS
	try(func(ctx context.Context) error {
		_, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: "orders", Replicas: 3})
		return err
	})

	n := long.Or(1500, 2000) // one server is stopped in every 500
	var mu sync.Mutex
	var stored []int // guarded by mu
	readers, stop := context.WithCancel(ctx)
	defer stop()
	var running sync.WaitGroup
	for range 2 {
		cfg := broker{servers[0]}.config(t, "stream=orders", nil)
		cfg.URL.Hosts = []string{servers[0].Addr, servers[1].Addr, servers[2].Addr}
		r, err := nats.Driver{}.Reader(cfg)
		if err != nil {
			t.Fatal(err)
		}
		running.Go(func() {
			defer r.Close()
			for readers.Err() == nil {
				batch, err := r.Next(readers, 10)
				if err != nil {
					continue
				}
				mu.Lock()
				for _, m := range batch {
					if i, _ := strconv.Atoi(string(m.Body)); !slices.Contains(stored, i) {
						stored = append(stored, i)
					}
				}
				if len(stored) == n {
					stop()
				}
				mu.Unlock()
				// A server that stops takes its answer with it. As in inboxd, the wait for it has an end.
				ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
				_ = r.Settle(ctx) // else they come again
				cancel()
			}
		})
	}
	for i := range n {
		switch s := servers[i/500%3]; i % 500 {
		case 250:
			s.Stop(t)
		case 499:
			s.Start(t)
			try(func(ctx context.Context) error { return complete(ctx, js) })
		}
		try(func(ctx context.Context) error {
			_, err := js.Publish(ctx, "orders", []byte(strconv.Itoa(i)), jetstream.WithMsgID(strconv.Itoa(i)))
			return err
		})
	}
	running.Wait()
	if len(stored) != n || !slices.IsSorted(stored) {
		t.Errorf("%d of %d messages are stored, in their order: %t", len(stored), n, slices.IsSorted(stored))
	}
}

// complete returns an error until each server has all of the stream.
func complete(ctx context.Context, js jetstream.JetStream) error {
	stream, err := js.Stream(ctx, "orders")
	if err != nil {
		return err
	}
	for _, replica := range stream.CachedInfo().Cluster.Replicas {
		if !replica.Current {
			return errors.New(replica.Name + " is behind")
		}
	}
	return nil
}

// The server redelivers messages that stay unsettled for long. The reader recognizes them.
func TestHeldLong(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.make(t, "orders")
	b.put(t, "orders", numbered(1, 1)...)
	r := b.reader(t, "stream=orders", nil)
	read(t, r, "Queue-Position", 1)
	b.outlast(t, "orders", func() {
		if err := r.Hold(t.Context()); err != nil {
			t.Errorf("Hold: %v", err)
		}
	})
	if err := r.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	b.put(t, "orders", numbered(1, 1)...)
	if next := read(t, r, "Queue-Position", 1); !strings.HasSuffix(next[0], "/2") {
		t.Errorf("Next = %s after the first message was settled, want the second one", next)
	}
}

// A stream that is deleted and made again counts from 1, and its messages are other ones.
func TestIDsOfStreamMadeAgain(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.make(t, "orders")
	b.put(t, "orders", numbered(1, 1)...)
	r := b.reader(t, "stream=orders", nil)
	before := read(t, r, "Message-Id", 1)
	if err := r.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := b.JS.DeleteStream(t.Context(), "orders"); err != nil {
		t.Fatal(err)
	}
	if state, err := r.State(t.Context()); err == nil {
		t.Errorf("State = %+v of a stream that was deleted", state)
	}
	b.make(t, "orders")
	b.put(t, "orders", numbered(1, 1)...)
	after := read(t, r, "Message-Id", 1)
	if before[0] == after[0] || !strings.HasPrefix(after[0], "orders/") || !strings.HasSuffix(after[0], "/1") {
		t.Errorf("the ids are %s, and %s in the stream that was made again", before, after)
	}
}

// JetStream headers that a webhook sender sets must have no effect in JetStream.
func TestHeadersOfJetStream(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	_, err := b.JS.CreateStream(t.Context(), jetstream.StreamConfig{
		Name: "orders", Subjects: []string{"orders.>"}, AllowRollup: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	w := b.writer(t, "subject=orders.{message_type}", nil)
	for _, m := range []queue.Outgoing{
		{ID: "msg_1", Type: "order paid..twice"},
		{ID: "msg_2", Header: http.Header{"Nats-Rollup": {"all"}, "Nats-Expected-Stream": {"other"}}},
	} {
		if err := w.Write(t.Context(), &m); err != nil {
			t.Fatal(err)
		}
	}
	got := read(t, b.reader(t, "stream=orders", nil), "Routing-Key", 2)
	if want := []string{"orders.order_paid._.twice", "orders._"}; !slices.Equal(got, want) {
		t.Errorf("the stream has %q, want %q", got, want)
	}
}

// NATS doesn't respond to a forbidden request. The permissions listed in the manual are enough for every operation.
func TestRights(t *testing.T) {
	t.Parallel()
	const password = "made-up-4hB8"
	who := func(name string, publish ...string) *server.User {
		return &server.User{Username: name, Password: password, Permissions: &server.Permissions{
			Publish:   &server.SubjectPermission{Allow: publish},
			Subscribe: &server.SubjectPermission{Allow: []string{"_INBOX.>"}},
		}}
	}
	b := broker{natstest.New(t, func(o *server.Options) {
		o.Username = ""
		o.Password = ""
		o.Users = []*server.User{
			{Username: natstest.User, Password: natstest.Password},
			who("none", "invoices.>"),
			who("source", "$JS.API.STREAM.INFO.orders", "$JS.API.CONSUMER.*.orders.inboxd", "$JS.ACK.orders.inboxd.>",
				"$JS.FC.orders.inboxd.>"),
			who("handler", "orders.>", "$JS.API.STREAM.NAMES"),
		}
	})}
	b.make(t, "orders")
	as := func(name string) *inbox.Credentials {
		return &inbox.Credentials{Basic: &inbox.BasicCredential{Username: name, Password: password}}
	}
	// A denied Write ends with its context. On a busy machine, that can be before the server's refusal arrives.
	var err error
	for limit := 250 * time.Millisecond; limit < time.Minute; limit *= 2 {
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		err = b.writer(t, "subject=orders.paid", as("none")).Write(ctx, &queue.Outgoing{ID: "msg_1"})
		cancel()
		if err == nil || strings.Contains(err.Error(), "orders.paid") {
			break
		}
	}
	if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "orders.paid") {
		t.Errorf("Write = %v, want an error that names the subject", err)
	}
	_, err = b.reader(t, "stream=orders", as("none")).Next(t.Context(), 1)
	if err == nil || errors.Is(err, context.DeadlineExceeded) ||
		!strings.Contains(err.Error(), "$JS.API.STREAM.INFO.orders") {
		t.Errorf("Next = %v, want an error that names the subject", err)
	}

	w := b.writer(t, "subject=orders.paid", as("handler"))
	if err := w.Check(t.Context()); err != nil {
		t.Errorf("Check = %v", err)
	}
	const n = 30 // more than the server sends without an answer
	for i := range n {
		err := w.Write(t.Context(), &queue.Outgoing{ID: strconv.Itoa(i), Body: make([]byte, natstest.MaxPayload/2)})
		if err != nil {
			t.Fatal(err)
		}
	}
	r := b.reader(t, "stream=orders", as("source"))
	read(t, r, "Message-Id", n)
	if err := r.Settle(t.Context()); err != nil {
		t.Errorf("Settle = %v", err)
	}
	if state, err := r.State(t.Context()); err != nil || state.Lag != 0 {
		t.Errorf("State = %+v, %v", state, err)
	}
}

// A consumer of another program or another source is refused.
func TestOtherConsumer(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.make(t, "orders")
	_, err := b.JS.CreateConsumer(t.Context(), "orders", jetstream.ConsumerConfig{Durable: "billing"})
	if err != nil {
		t.Fatal(err)
	}
	b.put(t, "orders", numbered(1, 1)...)
	owned := func(source, consumer string) queue.Reader {
		r := b.reader(t, "stream=orders&consumer="+consumer, nil)
		r.(interface{ SetOwner(string) }).SetOwner(source)
		return r
	}
	first := owned("source shop", "eu")
	read(t, first, "Routing-Key", 1)
	first.Close()
	for _, consumer := range []string{"billing", "eu"} {
		_, err = owned("source staging", consumer).Next(t.Context(), 1)
		if err == nil || !strings.Contains(err.Error(), "the consumer "+consumer) {
			t.Errorf("Next = %v, want an error that names the consumer %s", err, consumer)
		}
	}
}
