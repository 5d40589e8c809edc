//go:build system

package rabbit_test

import (
	"bytes"
	"context"
	"net"
	"reflect"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
)

var unusual = amqp.Publishing{
	ContentType: "application/json", ContentEncoding: "UTF-8", DeliveryMode: amqp.Persistent, Priority: 3,
	CorrelationId: "c-1", ReplyTo: "answers", Expiration: "3600000", MessageId: "own", Timestamp: time.Unix(1e9, 0),
	Type: "order.paid", UserId: rabbittest.User, AppId: "shop", Body: []byte{0, 255},
	Headers: amqp.Table{
		"table": amqp.Table{"a": []any{int8(-1), "<b>", nil, []byte{255}, time.Unix(0, 0)}}, "null": nil,
		"double": 1.79e12, "float": float32(0.1), "long": int64(-1 << 62), "short": int16(-2), "byte": byte(200),
		"uint": uint32(1 << 31), "decimal": amqp.Decimal{Scale: 2, Value: -5}, "lines": "a\nb", "binary": []byte{0, 1},
		"type": "the header", "empty": "", "ce_id": 1.79e12,
	},
}

func publish(t testing.TB, s *rabbittest.Server, name string, p amqp.Publishing) {
	t.Helper()
	as(t, s, func(c *amqp.Channel) error {
		if err := c.Confirm(false); err != nil {
			return err
		}
		confirm, err := c.PublishWithDeferredConfirm("", name, true, false, p)
		if err == nil && !confirm.Wait() {
			t.Fatal("the server doesn't take the message")
		}
		return err
	})
}

func get(t testing.TB, s *rabbittest.Server, name string) (d amqp.Delivery) {
	t.Helper()
	as(t, s, func(c *amqp.Channel) (err error) {
		d, _, err = c.Get(name, true)
		return err
	})
	return d
}

func putUnusual(t testing.TB, s *rabbittest.Server, name string) (int, func(string)) {
	publish(t, s, name, unusual)
	return 1, func(copied string) {
		d := get(t, s, copied)
		got := amqp.Publishing{
			ContentType: d.ContentType, ContentEncoding: d.ContentEncoding, DeliveryMode: d.DeliveryMode,
			Priority: d.Priority, CorrelationId: d.CorrelationId, ReplyTo: d.ReplyTo, Expiration: d.Expiration,
			Timestamp: d.Timestamp, Type: d.Type, AppId: d.AppId, Body: d.Body, Headers: d.Headers,
		}
		got.MessageId, _ = d.Headers["inbox-original-message-id"].(string)
		got.UserId, _ = d.Headers["inbox-original-user-id"].(string)
		for _, added := range []string{
			"inbox-original-message-id", "inbox-original-user-id", "Routing-Key", "x-delivery-count",
		} {
			delete(got.Headers, added)
		}
		if !reflect.DeepEqual(got, unusual) {
			t.Errorf("the copy is\n%+v, want\n%+v", got, unusual)
		}
	}
}

// next returns the next batch, and retries as the relay does.
func next(t *testing.T, r queue.Reader, n int) []inbox.QueueMessage {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	for {
		batch, err := r.Next(ctx, n)
		if err == nil {
			return batch
		}
		select {
		case <-ctx.Done():
			t.Fatalf("Next: %v", err)
		case <-time.After(50 * time.Millisecond): // a reader that waits for its turn returns at once
		}
	}
}

func TestHeadersAsText(t *testing.T) {
	t.Parallel()
	s := rabbittest.Shared(t)
	declare(t, s, "text", nil)
	publish(t, s, "text", unusual)
	got := next(t, reader(t, "amqp://"+s.Addr+"/?queue=text", password), 1)[0].Header
	for name, want := range map[string]string{
		"Table": `{"a":[-1,"<b>",null,":/w==:","1970-01-01T00:00:00Z"]}`, "Double": "1790000000000", "Float": "0.1",
		"Long": "-4611686018427387904", "Short": "-2", "Byte": "200", "Uint": "2147483648", "Decimal": "-0.05",
		"Lines": ":YQpi:", "Type": "order.paid", "Producer-Header-Type": "the header", "Amqp-Reply-To": "answers",
		"Amqp-App-Id": "shop", "Amqp-Priority": "3", "Amqp-Timestamp": "2001-09-09T01:46:40Z",
		"Ce-Id": "1.79e+12", // as stored messages have it
	} {
		if got.Get(name) != want {
			t.Errorf("%s = %q, want %q", name, got.Get(name), want)
		}
	}
}

// rewriting modifies the data that a client sends.
type rewriting struct {
	net.Conn
	old, replacement string
}

func (c rewriting) Write(p []byte) (int, error) {
	return c.Conn.Write(bytes.ReplaceAll(p, []byte(c.old), []byte(c.replacement)))
}

// TestHeadersThatTheLibraryRefuses sends Celery's 64-bit integer and a long list, on which amqp091-go disconnects.
func TestHeadersThatTheLibraryRefuses(t *testing.T) { onEach(t, testHeadersThatTheLibraryRefuses) }

func testHeadersThatTheLibraryRefuses(t *testing.T, s *rabbittest.Server) {
	declare(t, s, "celery", nil)
	conn, err := amqp.DialConfig("amqp://"+rabbittest.User+":"+rabbittest.Password+"@"+s.Addr, amqp.Config{
		Dial: func(network, address string) (net.Conn, error) {
			c, err := net.Dial(network, address)
			return rewriting{c, "\x04NUMSl", "\x04NUMSL"}, err
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	channel, err := conn.Channel()
	if err != nil {
		t.Fatal(err)
	}
	for _, headers := range []amqp.Table{{"NUMS": int64(1 << 40)}, {"list": slices.Repeat([]any{true}, 9000)}} {
		if err := channel.Publish("", "celery", true, false, amqp.Publishing{Headers: headers}); err != nil {
			t.Fatal(err)
		}
	}
	r := reader(t, "amqp://"+s.Addr+"/?queue=celery", password)
	if got := next(t, r, 1)[0].Header.Get("Nums"); got != "1099511627776" {
		t.Errorf("the number is %q", got)
	}
	if err := r.Settle(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := next(t, r, 1)[0].Header.Get("List"); len(got) != 9000*len("true,")+1 {
		t.Errorf("the list has %d bytes", len(got))
	}
}

// TestBrokerHeaders checks that a producer can neither route a message nor close the channel.
func TestBrokerHeaders(t *testing.T) { onEach(t, testBrokerHeaders) }

func testBrokerHeaders(t *testing.T, s *rabbittest.Server) {
	declare(t, s, "obeyed", nil)
	m := &queue.Outgoing{ID: "msg_1", Header: map[string][]string{"Message-Id": {"own"}}}
	m.Original = &inbox.QueueOriginal{System: "kafka"}
	names := []string{"CC", "BCC", "x-delay"}
	for _, name := range names {
		m.Original.Headers = append(m.Original.Headers, inbox.QueueHeader{Name: name, Value: []byte("other")})
	}
	w := writer(t, "amqp://"+s.Addr+"/?routing_key=obeyed&message_id=original", password)
	if err := w.Write(t.Context(), m); err != nil {
		t.Fatal(err)
	}
	d := get(t, s, "obeyed")
	for _, name := range names {
		if d.Headers[name] != nil || d.Headers["inbox-original-"+name] != "other" || d.MessageId != "own" {
			t.Errorf("message %q has %v, want the id own and %s renamed", d.MessageId, d.Headers, name)
		}
	}
}
