//go:build system

package rabbit_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/queuetest"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
)

// as is a client of its own.
func as(t testing.TB, s *rabbittest.Server, do func(*amqp.Channel) error) {
	t.Helper()
	conn, err := amqp.Dial(fmt.Sprintf("amqp://%s:%s@%s/", rabbittest.User, rabbittest.Password, s.Addr))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	channel, err := conn.Channel()
	if err != nil {
		t.Fatal(err)
	}
	if err := do(channel); err != nil {
		t.Fatal(err)
	}
}

func declare(t testing.TB, s *rabbittest.Server, name string, args amqp.Table) {
	t.Helper()
	as(t, s, func(c *amqp.Channel) error {
		_, err := c.QueueDeclare(name, true, false, false, false, args)
		return err
	})
}

func deleteQueue(t testing.TB, s *rabbittest.Server, name string) {
	t.Helper()
	as(t, s, func(c *amqp.Channel) error {
		_, err := c.QueueDelete(name, false, false, false)
		return err
	})
}

func put(t testing.TB, s *rabbittest.Server, exchange, key string, messages ...queue.Outgoing) {
	t.Helper()
	as(t, s, func(c *amqp.Channel) error {
		if err := c.Confirm(false); err != nil {
			return err
		}
		for _, m := range messages {
			p := amqp.Publishing{
				MessageId: m.ID, Type: m.Type, Body: m.Body, DeliveryMode: amqp.Persistent,
				Headers: amqp.Table{"Ordering-Key": m.Key},
			}
			for name := range m.Header {
				p.Headers[name] = m.Header.Get(name)
			}
			confirm, err := c.PublishWithDeferredConfirm(exchange, key, true, false, p)
			if err != nil {
				return err
			}
			if !confirm.Wait() {
				return fmt.Errorf("%s wasn't taken", m.ID)
			}
		}
		return nil
	})
}

func take(t testing.TB, s *rabbittest.Server, name, last string) (messages []queue.Outgoing) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	as(t, s, func(c *amqp.Channel) error {
		deliveries, err := c.ConsumeWithContext(ctx, name, "", true, false, false, false, nil)
		if err != nil {
			return err
		}
		for d := range deliveries {
			m := queue.Outgoing{ID: d.MessageId, Type: d.Type, Header: http.Header{}, Body: d.Body}
			for name, value := range d.Headers {
				m.Header.Set(name, fmt.Sprint(value))
			}
			messages = append(messages, m)
			if m.ID == last {
				return nil
			}
		}
		return fmt.Errorf("%s never came", last)
	})
	return messages
}

var password = &inbox.Credentials{
	Basic: &inbox.BasicCredential{Username: rabbittest.User, Password: rabbittest.Password},
}

// addUser adds a user who may write and read what the patterns match, and configure nothing.
func addUser(t *testing.T, s *rabbittest.Server, name, write, read string) {
	t.Helper()
	s.Ctl(t, "eval", fmt.Sprintf(`ok = rabbit_auth_backend_internal:add_user(<<%[1]q>>, <<%[2]q>>, <<"test">>),
ok = rabbit_auth_backend_internal:set_permissions(<<%[1]q>>, <<"/">>, <<"^$">>, <<%[3]q>>, <<%[4]q>>, <<"test">>).`,
		name, rabbittest.Password, write, read))
}

// onEach runs a test on both versions of the server, in parallel with other tests.
func onEach(t *testing.T, test func(*testing.T, *rabbittest.Server)) {
	t.Parallel()
	aloneOnEach(t, test)
}

// aloneOnEach is onEach for a test that changes the whole server.
func aloneOnEach(t *testing.T, test func(*testing.T, *rabbittest.Server)) {
	t.Run("3", func(t *testing.T) { t.Parallel(); test(t, rabbittest.Shared(t)) })
	t.Run("4", func(t *testing.T) { t.Parallel(); test(t, rabbittest.Shared4(t)) })
}

// TestContract restarts the servers, so it doesn't run in parallel.
func TestContract(t *testing.T) {
	t.Run("3 classic", func(t *testing.T) { t.Parallel(); testContract(t, rabbittest.Shared(t), "classic") })
	t.Run("4 quorum", func(t *testing.T) { t.Parallel(); testContract(t, rabbittest.Shared4(t), "quorum") })
}

func testContract(t *testing.T, s *rabbittest.Server, kind string) {
	queuetest.Run(t, queuetest.Broker{
		Driver:      rabbit.Driver{},
		Source:      "amqp://" + s.Addr + "/?queue=QUEUE",
		Handler:     fmt.Sprintf("amqp://%s/?routing_key=QUEUE&max_message_size=%d", s.Addr, rabbittest.MaxMessageSize),
		Credentials: password,
		Make:        func(t testing.TB, name string) { declare(t, s, name, amqp.Table{"x-queue-type": kind}) },
		Delete:      func(t testing.TB, name string) { deleteQueue(t, s, name) },
		Put:         func(t testing.TB, name string, messages ...queue.Outgoing) { put(t, s, "", name, messages...) },
		Take:        func(t testing.TB, name, last string) []queue.Outgoing { return take(t, s, name, last) },
		Stop:        s.Stop, Start: s.Start,
		PutUnusual: func(t testing.TB, name string) (int, func(string)) { return putUnusual(t, s, name) },
		TooLarge:   rabbittest.MaxMessageSize + 1,
	})
}

func config(t *testing.T, address string, credentials *inbox.Credentials) queue.Config {
	t.Helper()
	u, err := inbox.ParseQueueURL(address)
	if err != nil {
		t.Fatal(err)
	}
	return queue.Config{URL: u, Credentials: credentials, Dial: new(net.Dialer).DialContext, Instance: t.Name()}
}

func reader(t *testing.T, address string, credentials *inbox.Credentials) queue.Reader {
	t.Helper()
	r, err := rabbit.Driver{}.Reader(config(t, address, credentials))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	return r
}

func writer(t *testing.T, address string, credentials *inbox.Credentials) queue.Writer {
	t.Helper()
	w, err := rabbit.Driver{}.Writer(config(t, address, credentials))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.Close)
	return w
}

func TestURLs(t *testing.T) {
	t.Parallel()
	certificate := &inbox.Credentials{TLS: &inbox.TLSCredential{CA: "x"}}
	for _, tt := range []struct {
		url         string
		credentials *inbox.Credentials
		reader      string // what is wrong as a source; "" for nothing
		writer      string // the same as a handler
	}{
		{"amqp://mq/?queue=orders", nil, "", "has the unknown parameter queue"},
		{"amqps://shop@mq:5671/eu?queue=orders&prefetch=50&exclusive=false", password, "", "has the unknown parameter"},
		{"amqp://mq/?exchange=shop&routing_key={message_type}", nil, "has the unknown parameter", ""},
		{"amqp://mq/?routing_key=orders&max_message_size=1000", nil, "has the unknown parameter", ""},
		{"amqp://mq/", nil, "must name a queue", "must name an exchange"},
		{"amqp://mq/?queue=orders&prefetch=0", nil, "prefetch from 1", "has the unknown parameter"},
		{"amqp://mq/?queue=orders&exclusive=no", nil, "exclusive=true", "has the unknown parameter"},
		{"amqp://mq1,mq2/?queue=orders", nil, "one host", "has the unknown parameter"},
		{"amqp://mq/?queue=orders", certificate, "needs a URL with amqps", "has the unknown parameter"},
	} {
		_, err := rabbit.Driver{}.Reader(config(t, tt.url, tt.credentials))
		check(t, "source "+tt.url, err, tt.reader)
		_, err = rabbit.Driver{}.Writer(config(t, tt.url, tt.credentials))
		check(t, "handler "+tt.url, err, tt.writer)
	}
}

func check(t *testing.T, what string, err error, says string) {
	t.Helper()
	if _, ok := errors.AsType[*inbox.InvalidError](err); err != nil && !ok {
		t.Errorf("%s: %v is no InvalidError", what, err)
	}
	if (err == nil) != (says == "") || (err != nil && !strings.Contains(err.Error(), says)) {
		t.Errorf("%s: %v, want %q", what, err, says)
	}
}

// TestProperties: a delivery goes by a topic exchange to a queue, and comes back with all that was known of it.
func TestProperties(t *testing.T) { onEach(t, testProperties) }

func testProperties(t *testing.T, s *rabbittest.Server) {
	declare(t, s, "properties", nil)
	as(t, s, func(c *amqp.Channel) error {
		return errors.Join(c.ExchangeDeclare("shop", "topic", true, false, false, false, nil),
			c.QueueBind("properties", "order.*", "shop", false, nil))
	})
	w := writer(t, "amqp://"+s.Addr+"/?exchange=shop&routing_key={message_type}", password)
	header := http.Header{
		"Content-Type": {"application/json"}, "Inbox-Fence": {"7"}, "X-Two": {"a", "b"},
		"Message-Id": {"another queue's"}, "Type": {"another queue's"}, "Queue-Position": {"5/0/17"},
	}
	m := &queue.Outgoing{ID: "msg_1", Type: "order.paid", Header: header, Body: []byte("{}")}
	if err := w.Write(t.Context(), m); err != nil {
		t.Fatal(err)
	}
	as(t, s, func(c *amqp.Channel) error {
		d, _, err := c.Get("properties", false)
		if d.Headers["Message-Id"] != nil || d.Headers["Type"] != nil {
			t.Errorf("the queue has headers of the queue before it: %v", d.Headers)
		}
		return err
	})
	if err := w.Write(t.Context(), &queue.Outgoing{ID: "msg_2", Type: "gone"}); !errors.Is(err, queue.ErrUnroutable) {
		t.Errorf("Write = %v for a type that no queue is bound for, want ErrUnroutable", err)
	}
	long := &queue.Outgoing{ID: "msg_3", Type: strings.Repeat("x", 256)}
	if err := w.Write(t.Context(), long); !errors.Is(err, queue.ErrRefused) {
		t.Errorf("Write = %v for a routing key of 256 bytes, want ErrRefused", err)
	}
	large := &queue.Outgoing{ID: "msg_4", Type: "order.paid", Header: http.Header{"X": {strings.Repeat("x", 130_000)}}}
	if err := w.Write(t.Context(), large); !errors.Is(err, queue.ErrRefused) {
		t.Errorf("Write = %v for headers that don't fit into a frame, want ErrRefused", err)
	}
	as(t, s, func(c *amqp.Channel) error {
		return c.Publish("", "properties", true, false, amqp.Publishing{Headers: amqp.Table{
			"cloudEvents:id": "17", "count": int32(5), "paid": true, "at": time.Unix(0, 0), "message-id": "own",
			"x-death": []any{amqp.Table{}},
		}})
	})
	r := reader(t, "amqp://"+s.Addr+"/?queue=properties", password)
	for _, want := range []http.Header{
		{
			"Message-Id": {"msg_1"}, "Type": {"order.paid"}, "Content-Type": {"application/json"},
			"Routing-Key": {"order.paid"}, "Ordering-Key": {"order.paid"}, "Inbox-Fence": {"7"}, "X-Two": {"a, b"},
			"Inbox-Original-Message-Id": {"another queue's"}, "Inbox-Original-Type": {"another queue's"},
			"Producer-Header-Queue-Position": {"5/0/17"},
		},
		{
			"Message-Id": {"own"}, "Routing-Key": {"properties"}, "Ce-Id": {"17"}, "Count": {"5"}, "Paid": {"true"},
			"At": {"1970-01-01T00:00:00Z"}, "X-Death": {"[{}]"},
		},
	} {
		got, err := r.Next(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		got[0].Header.Del("Amqp-Timestamp") // of the writing
		if !maps.EqualFunc(got[0].Header, want, slices.Equal) {
			t.Errorf("read %v, want %v", got[0].Header, want)
		}
		if err := r.Settle(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

// TestMissingExchange: the server closes the channel, and the next one works as soon as there is an exchange.
func TestMissingExchange(t *testing.T) { onEach(t, testMissingExchange) }

func testMissingExchange(t *testing.T, s *rabbittest.Server) {
	w := writer(t, "amqp://"+s.Addr+"/?exchange=later", password)
	m := &queue.Outgoing{ID: "msg_1"}
	if err := w.Write(t.Context(), m); !errors.Is(err, queue.ErrUnroutable) || !strings.Contains(err.Error(), "later") {
		t.Errorf("Write = %v without the exchange, want ErrUnroutable with its name", err)
	}
	if err := w.Check(t.Context()); err == nil || !strings.Contains(err.Error(), "later") {
		t.Errorf("Check = %v without the exchange, want its name", err)
	}
	declare(t, s, "later", nil)
	as(t, s, func(c *amqp.Channel) error {
		return errors.Join(c.ExchangeDeclare("later", "fanout", true, false, false, false, nil),
			c.QueueBind("later", "", "later", false, nil))
	})
	if err := errors.Join(w.Check(t.Context()), w.Write(t.Context(), m)); err != nil {
		t.Error(err)
	}
}

// TestUnknownLimit: a server with a size limit below its release's default reports the limit once, and the messages in
// flight fail. After that, only the oversized message is refused.
func TestUnknownLimit(t *testing.T) { onEach(t, testUnknownLimit) }

func testUnknownLimit(t *testing.T, s *rabbittest.Server) {
	declare(t, s, "limit", nil)
	w := writer(t, "amqp://"+s.Addr+"/?routing_key=limit", password)
	m := &queue.Outgoing{ID: "msg_1", Body: make([]byte, rabbittest.MaxMessageSize+1)}
	if err := w.Write(t.Context(), m); err == nil || errors.Is(err, queue.ErrRefused) {
		t.Errorf("Write = %v, want that the connection ended", err)
	}
	if err := w.Write(t.Context(), m); !errors.Is(err, queue.ErrRefused) {
		t.Errorf("Write = %v after the server had said its limit, want ErrRefused", err)
	}
	if err := w.Write(t.Context(), &queue.Outgoing{ID: "msg_2"}); err != nil {
		t.Error(err)
	}
}

// TestAlarm: while the server is low on memory, Write immediately reports that nothing was sent.
func TestAlarm(t *testing.T) { aloneOnEach(t, testAlarm) }

func testAlarm(t *testing.T, s *rabbittest.Server) {
	declare(t, s, "alarm", nil)
	w := writer(t, "amqp://"+s.Addr+"/?routing_key=alarm", password)
	s.Ctl(t, "set_vm_memory_high_watermark", "0.000001")
	for {
		// The server notifies a connection only after the connection has published something.
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		err := w.Write(ctx, &queue.Outgoing{ID: "msg_early"})
		cancel()
		if errors.Is(err, queue.ErrNotSent) && !errors.Is(err, context.DeadlineExceeded) {
			break
		}
	}
	if err := w.Check(t.Context()); !errors.Is(err, queue.ErrNotSent) {
		t.Errorf("Check = %v during the alarm, want ErrNotSent", err)
	}
	s.Ctl(t, "set_vm_memory_high_watermark", "0.4")
	err := queue.ErrNotSent
	for errors.Is(err, queue.ErrNotSent) {
		err = w.Write(t.Context(), &queue.Outgoing{ID: "msg_late"})
	}
	if err != nil {
		t.Fatal(err)
	}
	got := take(t, s, "alarm", "msg_late")
	if len(got) < 2 || got[0].ID != "msg_early" {
		t.Errorf("the queue has %v, want msg_early before msg_late", got)
	}
}

func TestTLS(t *testing.T) { onEach(t, testTLS) }

func testTLS(t *testing.T, s *rabbittest.Server) {
	declare(t, s, "tls", nil)
	address := "amqps://" + s.TLSAddr + "/?routing_key=tls"
	ca := inbox.Secret(s.CA)
	for _, tt := range []struct {
		name        string
		credentials *inbox.Credentials
		says        string
	}{
		{"password", &inbox.Credentials{Basic: password.Basic, TLS: &inbox.TLSCredential{CA: ca}}, ""},
		{"certificate", &inbox.Credentials{TLS: &inbox.TLSCredential{
			CA: ca, Certificate: inbox.Secret(s.Cert), Key: inbox.Secret(s.Key),
		}}, ""},
		{"nobody known has signed the server's", password, "certificate signed by unknown authority"},
	} {
		w := writer(t, address, tt.credentials)
		err := w.Write(t.Context(), &queue.Outgoing{ID: "msg_1"})
		if (err == nil) != (tt.says == "") || (err != nil && !strings.Contains(err.Error(), tt.says)) {
			t.Errorf("%s: Write = %v, want %q", tt.name, err, tt.says)
		}
	}
}

// TestSingleActiveConsumer: such a queue refuses exclusive readers, even the first. The error explains what to do.
func TestSingleActiveConsumer(t *testing.T) { onEach(t, testSingleActiveConsumer) }

func testSingleActiveConsumer(t *testing.T, s *rabbittest.Server) {
	declare(t, s, "single", amqp.Table{"x-single-active-consumer": true})
	put(t, s, "", "single", queue.Outgoing{ID: "msg_1"})
	address := "amqp://" + s.Addr + "/?queue=single"
	_, err := reader(t, address, password).Next(t.Context(), 1)
	if err == nil || !strings.Contains(err.Error(), "exclusive=false") {
		t.Errorf("Next = %v, want advice", err)
	}
	if got, err := reader(t, address+"&exclusive=false", password).Next(t.Context(), 1); err != nil || len(got) != 1 {
		t.Errorf("Next = %v, %v; want the message", got, err)
	}
}

// TestConsumerTimeout: a batch that stays unsettled beyond the server's timeout is requeued and redelivered.
func TestConsumerTimeout(t *testing.T) { aloneOnEach(t, testConsumerTimeout) }

func testConsumerTimeout(t *testing.T, s *rabbittest.Server) {
	declare(t, s, "held", nil)
	put(t, s, "", "held", queue.Outgoing{ID: "msg_1"}, queue.Outgoing{ID: "msg_2"})
	set := func(timeout, look int) {
		s.Ctl(t, "eval", fmt.Sprintf("application:set_env(rabbit, consumer_timeout, %d), "+
			"application:set_env(rabbit, channel_tick_interval, %d).", timeout, look))
	}
	set(1, 100)
	r := reader(t, "amqp://"+s.Addr+"/?queue=held", password)
	if _, err := r.Next(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	as(t, s, func(c *amqp.Channel) error {
		for back := 0; back < 2; {
			held, err := c.QueueDeclarePassive("held", true, false, false, false, nil)
			if err != nil {
				return err
			}
			back = held.Messages
		}
		return nil
	})
	set(1_800_000, 60_000)
	seen := map[string]bool{}
	for lag := int64(1); lag > 0; {
		// The first calls may fail: the reader hears of it when it next talks to the server.
		_ = r.Settle(t.Context())
		got, err := r.Next(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		seen[got[0].Header.Get(inbox.HeaderQueueID)] = true
		_ = r.Settle(t.Context())
		state, err := r.State(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		lag = state.Lag
	}
	if !seen["msg_2"] {
		t.Errorf("the queue is empty, and the reader had only %v", seen)
	}
}

// TestRights: the permissions listed in docs/queues.md are sufficient.
func TestRights(t *testing.T) { onEach(t, testRights) }

func testRights(t *testing.T, s *rabbittest.Server) {
	declare(t, s, "rights", nil)
	addUser(t, s, "reader", "^$", "^rights$")
	addUser(t, s, "writer", "^amq\\.default$", "^$")
	as := func(user string) *inbox.Credentials {
		return &inbox.Credentials{Basic: &inbox.BasicCredential{Username: user, Password: rabbittest.Password}}
	}
	w := writer(t, "amqp://"+s.Addr+"/?routing_key=rights", as("writer"))
	if err := errors.Join(w.Check(t.Context()), w.Write(t.Context(), &queue.Outgoing{ID: "msg_1"})); err != nil {
		t.Errorf("writer: %v", err)
	}
	r := reader(t, "amqp://"+s.Addr+"/?queue=rights", as("reader"))
	_, err := r.Next(t.Context(), 1)
	_, failed := r.State(t.Context())
	if err := errors.Join(err, r.Settle(t.Context()), failed); err != nil {
		t.Errorf("reader: %v", err)
	}
	w = writer(t, "amqp://"+s.Addr+"/?routing_key=rights", as("reader"))
	err = w.Write(t.Context(), &queue.Outgoing{ID: "msg_2"})
	if err == nil || !strings.Contains(err.Error(), "user 'reader'") {
		t.Errorf("Write = %v without the right to, want to hear who lacks it", err)
	}
	if !errors.Is(err, queue.ErrNotSent) {
		t.Errorf("Write = %v without the right to, want ErrNotSent", err)
	}
}
