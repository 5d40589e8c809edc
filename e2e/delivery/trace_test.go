//go:build system

package delivery_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"
	"go.opentelemetry.io/otel/trace"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/spans"
	"github.com/inboxd/inboxd/internal/part/queue/nats/natstest"
	"github.com/inboxd/inboxd/internal/testing/otlptest"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/outbox"
	"github.com/inboxd/inboxd/receiver"
)

// These tests set variables of the process, so they can't run in parallel.

// sendersSpan is the span in which a message is sent to inboxd.
var sendersSpan = otlptest.Span{Trace: "4bf92f3577b34da6a3ce929d0e0e4736", ID: "00f067aa0ba902b7"}

// childOf returns the only child of parent that has the name, kind and attributes (key=value, or key= for none).
func childOf(t *testing.T, r *otlptest.Receiver, parent otlptest.Span, kindAndName, attributes string) otlptest.Span {
	t.Helper()
	found := slices.DeleteFunc(r.Spans(), func(s otlptest.Span) bool {
		return s.Trace != parent.Trace || s.Parent != parent.ID || s.Kind+" "+s.Name != kindAndName ||
			slices.ContainsFunc(strings.Fields(attributes), func(attribute string) bool {
				key, value, _ := strings.Cut(attribute, "=")
				return s.Attributes[key] != value
			})
	})
	if len(found) != 1 {
		t.Fatalf("%s has %d children %q with %s, want 1; the spans are:\n%s", parent.ID, len(found), kindAndName,
			attributes, strings.ReplaceAll(fmt.Sprint(r.Spans()), "} {", "\n"))
	}
	if failed := strings.Contains(attributes, "error.type"); found[0].Failed != failed {
		t.Errorf("%q with %s has failed: %t, want %t", kindAndName, attributes, found[0].Failed, failed)
	}
	return found[0]
}

// TestTrace reads one trace back from an OTLP receiver: a signed request arrives at one instance, and another instance
// delivers it to each kind of handler, with a retry.
func TestTrace(t *testing.T) {
	collector := otlptest.New(t)
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "3600000") // only the shutdown exports spans
	var (
		parents sync.Map // the traceparent that each handler got, by its name and attempt
		log     rig.LockedBuffer
	)
	book := func(ctx context.Context, _ pgx.Tx, d *receiver.Delivery) error {
		parents.Store(fmt.Sprint("function ", d.Attempt), d.Header.Get("Traceparent"))
		_, span := trace.SpanFromContext(ctx).TracerProvider().Tracer("books").Start(ctx, "own work")
		span.End()
		if d.Attempt == 1 {
			return errors.New("MARKED error")
		}
		return nil
	}
	books := rig.NewDownstream(t, func(w http.ResponseWriter, r *http.Request, _ []byte) {
		parents.Store(r.URL.Query().Get("name")+" "+r.Header.Get("Inbox-Attempt"), r.Header.Get("Traceparent"))
		if r.Header.Get("Inbox-Attempt") == "1" {
			w.Header().Set("Inbox-Reason", "MARKED reason")
			http.Error(w, "MARKED answer", http.StatusInternalServerError)
		}
	})
	w := rig.NewWorld(t)
	front := w.Start(t, func(cfg *gateway.Config) {
		cfg.TraceFromEnvironment = true
		cfg.Settings.Roles = []string{"ingest", "admin"}
	})
	back := w.Start(t, func(cfg *gateway.Config) {
		cfg.TraceFromEnvironment = true
		cfg.Settings.Roles = []string{"processor", "admin"}
		cfg.Functions, cfg.Log = map[string]gateway.Function{"book": book}, zerolog.New(&log)
	})
	rig.RegisterShop(t, back)
	rig.RegisterHandler(t, back, "books", books.URL+"/MARKED?name=books", nil)
	rig.RegisterHandler(t, back, "small", books.URL+"/?name=small", map[string]any{"transform": `{"name": body.name}`})
	rig.RegisterHandler(t, back, "wrong", books.URL, map[string]any{"transform": `{"name": body.missing}`})
	rig.RegisterHandler(t, back, "function", "func:book", nil)
	worker := registerWorker(t, back, nil)
	front.Call(t, http.MethodPatch, "/handlers/books", map[string]any{"concurrency": 2}, nil) // loads the snapshot there

	request := rig.ShopRequest(t.Context(), front.Public, "MARKED-id", []byte(`{"name": "MARKED payload"}`))
	request.Header.Set("Traceparent", sendersSpan.Traceparent())
	request.Header.Set("Tracestate", "a=MARKED")
	response, err := http.DefaultClient.Do(request)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatal(response, err)
	}
	defer response.Body.Close()
	first := worker.At(front).Pull(t, 1)[0]
	worker.Send(t, "results", map[string]any{"result": "retry", "reason": "MARKED reason"}, first)
	second := worker.Pull(t, 1)[0]
	worker.Report(t, "done", second)
	parents.Store("worker 1", rig.HeaderOf(first).Get("Traceparent"))
	parents.Store("worker 2", rig.HeaderOf(second).Get("Traceparent"))
	rig.Eventually(t, "four deliveries are done and one is parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == 4 &&
			w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 1
	})
	if err := errors.Join(front.Stop(), back.Stop()); err != nil {
		t.Fatal(err)
	}

	message := " service.name=inboxd inboxd.source=shop messaging.message.id=msg_" + response.Header.Get("Inbox-Message")
	receipt := childOf(t, collector, sendersSpan, "SERVER POST /in/{source}",
		"http.request.method=POST http.route=/in/{source} url.scheme=http http.response.status_code=200"+message)
	childOf(t, collector, receipt, "INTERNAL commit", "inboxd.messages=1")
	attempts := make(map[string]otlptest.Span)
	for _, tt := range []struct{ attempt, span, attributes string }{
		{"books 1", "CLIENT POST", "error.type=500 inboxd.result=retry url.full=" + books.URL + "/REDACTED"},
		{"books 2", "CLIENT POST", "http.response.status_code=200 http.request.resend_count=1 inboxd.result=done"},
		{"small 1", "CLIENT POST", "error.type=500 server.address=127.0.0.1"},
		{"small 2", "CLIENT POST", "inboxd.result=done"},
		{"function 1", "CONSUMER process function", "error.type=function messaging.operation.type=process"},
		{"function 2", "CONSUMER process function", "inboxd.result=done"},
		{"worker 1", "PRODUCER send worker", "messaging.system=inboxd messaging.operation.type=send inboxd.result="},
		{"worker 2", "PRODUCER send worker", "messaging.destination.name=worker inboxd.result="},
	} {
		handler, number, _ := strings.Cut(tt.attempt, " ")
		attempts[tt.attempt] = childOf(t, collector, receipt, tt.span,
			tt.attributes+message+" inboxd.handler="+handler+" inboxd.attempt="+number)
		if got, _ := parents.Load(tt.attempt); got != attempts[tt.attempt].Traceparent() {
			t.Errorf("%s got the traceparent %v, want %s", tt.attempt, got, attempts[tt.attempt].Traceparent())
		}
	}
	childOf(t, collector, attempts["function 2"], "INTERNAL own work", "")
	childOf(t, collector, receipt, "INTERNAL settle worker", "error.type=function inboxd.attempt=1 inboxd.result=retry")
	parked := childOf(t, collector, receipt, "CLIENT POST",
		"inboxd.handler=wrong error.type=request inboxd.result=permanent")
	line := fmt.Sprintf(`"trace_id":"%s","span_id":"%s","message":"parked`, parked.Trace, parked.ID)
	if !strings.Contains(log.String(), line) {
		t.Errorf("the log lacks %s:\n%s", line, log.String())
	}
	if instance := "service.instance.id"; receipt.Attributes[instance] == attempts["books 2"].Attributes[instance] {
		t.Error("one instance has both received and delivered the message")
	}
	for _, text := range []string{"MARKED", rig.ShopSecret, request.Header.Get("X-Signature"), first.ClaimToken} {
		if collector.Contains(text) {
			t.Errorf("the spans contain %q", text)
		}
	}
}

// TestTraceThroughOutboxAndQueue: a service's trace continues through its outbox, into a queue, out of that queue and
// to a handler. The service has decided to sample it, and inboxd samples nothing else.
func TestTraceThroughOutboxAndQueue(t *testing.T) {
	collector := otlptest.New(t)
	t.Setenv("OTEL_TRACES_SAMPLER", "parentbased_always_off")
	broker := natstest.New(t, nil)
	_, err := broker.JS.CreateStream(t.Context(), jetstream.StreamConfig{Name: "bus", Subjects: []string{"events"}})
	if err != nil {
		t.Fatal(err)
	}
	parents := make(chan string, 100)
	books := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		parents <- r.Header.Get("Traceparent")
	})
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.TraceFromEnvironment = true })
	credentials := rig.CredentialsFile(t,
		`{"basic": {"username": "`+natstest.User+`", "password": "`+natstest.Password+`"}}`)
	rig.RegisterOutbox(t, i, "orders", shop.URL)
	i.Command(t, 0, "handlers", "create", "bus", "--source", "orders",
		"--to", "nats://"+broker.Addr+"?subject=events", "--credentials-file", credentials)
	i.Command(t, 0, "sources", "create", "erp", "--provider", "queue",
		"--queue", "nats://"+broker.Addr+"?stream=bus", "--credentials-file", credentials)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", books.URL, map[string]any{"sources": []string{"erp", "shop"}})

	// The same header from a stranger forces nothing, neither here nor at the handler.
	request := rig.ShopRequest(t.Context(), i.Public, "1", []byte("{}"))
	request.Header.Set("Traceparent", sendersSpan.Traceparent())
	response, err := http.DefaultClient.Do(request)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatal(response, err)
	}
	defer response.Body.Close()
	if got := <-parents; !strings.Contains(got, sendersSpan.Trace) || !strings.HasSuffix(got, "-00") {
		t.Errorf("after a stranger's request the handler got %s, want the same trace, not sampled", got)
	}

	ctx := trace.ContextWithSpanContext(t.Context(), spans.Parse(sendersSpan.Traceparent()))
	err = pgx.BeginFunc(ctx, shop, func(tx pgx.Tx) error {
		return outbox.Write(ctx, tx, outbox.Event{Type: "order.paid", BizKey: "MARKED", Body: []byte(`"MARKED"`)})
	})
	if err != nil {
		t.Fatal(err)
	}
	parent := <-parents
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	event := childOf(t, collector, sendersSpan, "CONSUMER process orders", "messaging.system=outbox inboxd.source=orders")
	childOf(t, collector, event, "INTERNAL commit", "")
	sent := childOf(t, collector, event, "PRODUCER send events", "messaging.system=nats server.address=127.0.0.1")
	read := childOf(t, collector, sent, "CONSUMER process bus", "messaging.system=nats inboxd.source=erp")
	if attempt := childOf(t, collector, read, "CLIENT POST", "inboxd.handler=books"); parent != attempt.Traceparent() {
		t.Errorf("the handler got the traceparent %s, want %s", parent, attempt.Traceparent())
	}
	if collector.Contains("/in/shop") {
		t.Error("the stranger's request was sampled")
	}
	if collector.Contains("MARKED") || collector.Contains(natstest.Password) {
		t.Error("the spans contain the payload or the queue's password")
	}
}
