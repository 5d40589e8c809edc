//go:build system

package queues_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/part/queue/nats/natstest"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
	"github.com/inboxd/inboxd/program"
)

// TestQueues: messages are read from one queue and written to another. An unreadable message waits for an operator,
// and follows after the fix.
func TestQueues(t *testing.T) {
	t.Parallel()
	s := rabbittest.Shared(t)
	channel := rig.OpenRabbit(t, s, "erp", "bus")
	put := func(id, body string) {
		t.Helper()
		m := amqp.Publishing{MessageId: id, Type: "order.paid", Body: []byte(body), DeliveryMode: amqp.Persistent}
		if err := channel.PublishWithContext(t.Context(), "", "erp", true, false, m); err != nil {
			t.Fatal(err)
		}
	}
	out, err := channel.Consume("bus", "", true, false, false, false, nil)
	if err != nil {
		t.Fatal(err)
	}

	w := rig.NewWorld(t)
	i := w.Start(t)
	// To RabbitMQ a token is a password.
	tokens := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"access_token": "`+rabbittest.Password+`", "token_type": "Bearer"}`)
	}))
	defer tokens.Close()
	credentials := rig.CredentialsFile(t,
		`{"oauth2": {"token_url": "`+tokens.URL+`", "client_id": "inboxd", "client_secret": "made-up"}}`)
	address := "amqp://" + rabbittest.User + "@" + s.Addr
	i.Command(t, 0, "sources", "create", "erp", "--provider", "queue", "--lookup-key", "no. {json:order}",
		"--queue", address+"/?queue=erp", "--credentials-file", credentials)
	i.Command(t, 0, "handlers", "create", "bus", "--source", "erp",
		"--to", address+"/?routing_key=bus", "--credentials-file", credentials)
	if text := i.Command(t, 0, "handlers", "ping", "bus"); strings.Contains(text, "answered") {
		t.Errorf("a ping of a queue says %q", text)
	}

	put("1", `{"order": 1}`)
	put("", `{"order": 2}`)
	put("3", `{"order": 3}`)
	for range 2 {
		m := <-out
		id, _ := m.Headers["inbox-message-id"].(string)
		if string(m.Body) != `{"order": `+id+`}` || m.Type != "order.paid" || m.MessageId != m.Headers["webhook-id"] {
			t.Errorf("at the queue is %s of type %s with id %s and headers %v", m.Body, m.Type, m.MessageId, m.Headers)
		}
	}
	rig.Eventually(t, "the message without an id is held", func() bool {
		return strings.Contains(i.Command(t, 0, "quarantine", "list", "--held"), "no_message_id")
	})
	i.Command(t, 0, "sources", "change", "erp",
		"--settings", `{"message_id": ["{header:Message-Id}", "order-{json:order}"]}`)
	i.Command(t, 0, "quarantine", "verify", "--held")
	if m := <-out; string(m.Body) != `{"order": 2}` {
		t.Errorf("once its id is found, the queue gets %s", m.Body)
	}
	for _, key := range []string{"no. 1", "no. 2"} { // read from the queue, and accepted from the quarantine
		if out := i.Command(t, 0, "lookup", key); !strings.Contains(out, "= "+key) {
			t.Errorf("a lookup of %q prints\n%s", key, out)
		}
	}
	if status := i.Probe("/in/erp"); status != http.StatusNotFound {
		t.Errorf("a request to a source that reads a queue is answered %d", status)
	}
	w.CheckClean(t)
}

// TestUnreachableQueues: operators see which queues are neither read nor written to, and why.
func TestUnreachableQueues(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, rig.Healthy)
	nobody := "amqp://" + rig.FreeAddresses(t, 1)[0] + "/"
	i.Command(t, 0, "sources", "create", "erp", "--provider", "queue", "--queue", nobody+"?queue=erp")
	rig.RegisterShop(t, i)
	i.Command(t, 0, "handlers", "create", "bus", "--source", "shop", "--to", nobody+"?routing_key=bus")
	rig.PostOne(t, i, "m1", http.StatusOK)
	rig.Eventually(t, "/readyz names both queues", func() bool {
		response, err := http.Get(i.Admin + "/readyz")
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		if err != nil {
			t.Fatal(err)
		}
		return response.StatusCode == http.StatusOK && strings.Contains(string(text), "source erp waits for its queue: ") &&
			strings.Contains(string(text), "handler bus waits for its queue: ")
	})
	if f := i.Finding(t, "handler_failing"); *f.Handler != "bus" {
		t.Errorf("the doctor says %+v", f)
	}
	if f := i.Finding(t, "queue_away"); *f.Source != "erp" {
		t.Errorf("the doctor says %+v", f)
	}
	rig.Eventually(t, "inboxd stats lists the queue as away", func() bool {
		text := i.Command(t, 0, "stats")
		return strings.Contains(text, "\nQUEUE ") && strings.Contains(text, "queue_away")
	})
	if n := i.Metric(t, `inboxd_queue_up{source="erp"}`); n != 0 {
		t.Errorf("inboxd_queue_up is %v", n)
	}
	w.CheckClean(t)
}

// TestStreams: messages come by one stream of JetStream and go out to another.
func TestStreams(t *testing.T) {
	t.Parallel()
	s := natstest.New(t, nil)
	for _, name := range []string{"erp", "bus"} {
		_, err := s.JS.CreateStream(t.Context(), jetstream.StreamConfig{Name: name, Subjects: []string{name + ".>"}})
		if err != nil {
			t.Fatal(err)
		}
	}
	w := rig.NewWorld(t)
	i := w.Start(t)
	credentials := filepath.Join(t.TempDir(), "credentials.json")
	err := os.WriteFile(credentials,
		[]byte(`{"basic": {"username": "`+natstest.User+`", "password": "`+natstest.Password+`"}}`), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	i.Command(t, 0, "sources", "create", "erp", "--provider", "queue",
		"--queue", "nats://"+s.Addr+"?stream=erp", "--credentials-file", credentials)
	i.Command(t, 0, "handlers", "create", "bus", "--source", "erp",
		"--to", "nats://"+s.Addr+"?subject=bus.{message_type}", "--credentials-file", credentials)
	i.Command(t, 0, "handlers", "ping", "bus")

	put := &nats.Msg{
		Subject: "erp.customer-7", Header: nats.Header{"Type": {"order.paid"}}, Data: []byte(`{"order": 1}`),
	}
	if _, err := s.JS.PublishMsg(t.Context(), put); err != nil {
		t.Fatal(err)
	}
	out, err := s.JS.OrderedConsumer(t.Context(), "bus", jetstream.OrderedConsumerConfig{})
	if err != nil {
		t.Fatal(err)
	}
	m, err := out.Next(jetstream.FetchContext(t.Context()))
	if err != nil {
		t.Fatal(err)
	}
	h := m.Headers()
	if string(m.Data()) != `{"order": 1}` || m.Subject() != "bus.order.paid" ||
		h.Get("Ordering-Key") != "erp.customer-7" || !strings.HasPrefix(h.Get("inbox-message-id"), "erp/") ||
		!strings.HasPrefix(h.Get("Nats-Msg-Id"), h.Get("webhook-id")+"/") {
		t.Errorf("at the stream is %s with subject %s and headers %v", m.Data(), m.Subject(), h)
	}

	// A source that is created again goes on with its consumer.
	i.Command(t, 0, "sources", "delete", "erp")
	rig.Eventually(t, "the reader has stopped",
		func() bool { return !strings.Contains(rig.Scrape(t, i), "inboxd_queue_up{") })
	i.Command(t, 0, "sources", "create", "erp", "--provider", "queue",
		"--queue", "nats://"+s.Addr+"?stream=erp", "--credentials-file", credentials)
	rig.Eventually(t, "the new source has stored a message", func() bool {
		if _, err := s.JS.PublishMsg(t.Context(), put); err != nil {
			t.Fatal(err)
		}
		return w.Count(t, `SELECT count(DISTINCT source_id) FROM inbox_message`) == 2
	})
	w.CheckClean(t)
}

// TestQueuesTakeNoRequests: a source that reads a queue refuses each setting for HTTP requests by name. inboxd send
// explains what to do instead.
func TestQueuesTakeNoRequests(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	queue := "amqp://" + rig.FreeAddresses(t, 1)[0] + "/?queue=erp"
	create := []string{"sources", "create", "erp", "--queue", queue, "--provider"}
	for field, args := range map[string][]string{
		"access":          {"queue", "--new-path-token"},
		"answer_deadline": {"queue", "--answer-deadline", "5s"},
		"public_url":      {"queue", "--public-url", "https://shop.example/in/erp"},
		"queue":           {"outbox"},
		"rate_limit":      {"queue", "--rate-limit", "5"},
	} {
		if _, refusal := i.Say(t, 2, slices.Concat(create, args)...); !strings.Contains(refusal, "\n  "+field+": ") {
			t.Errorf("with %q it says %q", args, refusal)
		}
	}
	i.Command(t, 0, append(create, "queue")...)
	var out, beside strings.Builder
	status := program.Run(t.Context(), []string{"send", "erp", "--database-url", w.URL}, &out, &beside, nil)
	if status == 0 || !strings.Contains(beside.String(), "inboxd reads the queue "+queue) {
		t.Errorf("inboxd send ended with %d: %s%s", status, out.String(), beside.String())
	}
}
