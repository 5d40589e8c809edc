package ingest

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"go.opentelemetry.io/otel/attribute"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/spans"
	"github.com/inboxd/inboxd/providers"
)

const sendersSpan = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"

// originSampler samples every span, and notes the origin of its parent in it.
type originSampler struct{ sdk.Sampler }

func (originSampler) ShouldSample(p sdk.SamplingParameters) sdk.SamplingResult {
	trusted := attribute.Bool("trusted", spans.OriginOf(p.ParentContext) == spans.Trusted)
	return sdk.SamplingResult{Decision: sdk.RecordAndSample, Attributes: []attribute.KeyValue{trusted}}
}

// tracedServer has the sources shop and own, which take requests, and the queue erp.
type tracedServer struct {
	*Server
	recorder *tracetest.SpanRecorder
	log      bytes.Buffer
	failure  error // of every insert
	inserted []inbox.Message
}

func newTracedServer(t *testing.T) *tracedServer {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	sources := []*inbox.Source{
		{ID: 1, Name: "erp", Provider: inbox.ProviderQueue, Queue: "amqp://broker/?queue=orders", Enabled: true},
	}
	for i, name := range []string{"own", "shop"} {
		source, err := catalog.Mock("stripe", "")
		if err != nil {
			t.Fatal(err)
		}
		source.ID = int64(i + 2)
		source.Name = name
		source.Enabled = true
		sources = append(sources, source)
	}
	snapshot := &inbox.Snapshot{Version: 1, Sources: sources}
	s := &tracedServer{recorder: tracetest.NewSpanRecorder()}
	provider := sdk.NewTracerProvider(sdk.WithSpanProcessor(s.recorder), sdk.WithSampler(originSampler{}))
	s.Server = New(Config{
		Store: &fakeStore{keys: map[string]int64{}, version: 1, fail: func(batch []inbox.Message) error {
			s.inserted = append(s.inserted, batch...)
			return s.failure
		}},
		Snapshots: &fakeSnapshots{current: snapshot, refresh: func() *inbox.Snapshot { return snapshot }},
		Configure: catalog.Configure, Registerer: prometheus.NewRegistry(), Logger: zerolog.New(&s.log),
		Quarantine: &fakeQuarantine{trimmed: map[int64]int{}}, CommitTimeout: 5 * time.Minute,
		Tracer: provider.Tracer("test"), TrustedTraces: []string{"own"},
	})
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- s.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return s
}

// describeSpans returns a line for each ended span.
func (s *tracedServer) describeSpans() (text string) {
	sender := spans.Parse(sendersSpan)
	for _, span := range s.recorder.Ended() {
		text += fmt.Sprintf("%s: status=%s child=%t", span.Name(), span.Status().Code, span.Parent().Equal(sender))
		for _, link := range span.Links() {
			text += fmt.Sprint(" linked=", link.SpanContext.Equal(sender))
		}
		for _, a := range span.Attributes() {
			text += fmt.Sprint(" ", a.Key, "=", a.Value.AsInterface())
		}
		text += " \n"
	}
	return text
}

func wantWords(t *testing.T, text string, want ...string) {
	t.Helper()
	for _, words := range want {
		if !strings.Contains(text, words+" ") {
			t.Errorf("%q is missing from the spans:\n%s", words, text)
		}
	}
	if strings.Contains(text, "SECRET") {
		t.Errorf("the spans contain a secret:\n%s", text)
	}
}

func TestRequestSpans(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, method, path, signedFor string
		failure                       error
		logged                        bool
		want                          []string
	}{
		{"authentic", "POST", "/in/shop?key=SECRET", "shop", nil, false, []string{
			"POST /in/{source}: status=Unset child=true trusted=false", "url.path=/in/shop", "inboxd.source=shop",
			"http.response.status_code=200", "messaging.message.id=msg_1", "inboxd.messages=1 inboxd.duplicates=0",
		}},
		{"trusted", "POST", "/in/own", "own", nil, false, []string{"child=true trusted=true"}},
		{"forged for a trusted source", "POST", "/in/own", "", nil, true, []string{
			"status=Unset child=false linked=true trusted=false", "inboxd.refusal=no_signature",
		}},
		{"wrong path token", "POST", "/in/shop/SECRET", "shop", nil, true, []string{
			"POST /in/{source}/{token}:", "url.path=/in/shop/REDACTED", "http.response.status_code=404",
		}},
		{"unknown source", "GET", "/in/SECRET", "", nil, false, []string{
			"GET /in/{source}:", "http.request.method=GET", "url.path=/in/REDACTED", "inboxd.refusal=unknown_source",
		}},
		{"database down", "POST", "/in/shop", "shop", fmt.Errorf("SECRET: %w", inbox.ErrUnavailable), true, []string{
			"commit: status=Error", "error.type=database_unavailable", "status=Error child=true", "error.type=503",
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := newTracedServer(t)
			router := chi.NewRouter()
			s.failure = tt.failure
			mount(router, s.Server)
			r := httptest.NewRequest(tt.method, tt.path, strings.NewReader(`{"id": "SECRET"}`))
			if in := s.ingresses(s.cfg.Snapshots.Current())[tt.signedFor]; in != nil {
				signed, err := in.verifier.Sign(providers.Draft{Body: []byte(`{"id":"SECRET","type":"SECRET"}`), Now: time.Now()})
				if err != nil {
					t.Fatal(err)
				}
				r = httptest.NewRequest(tt.method, tt.path, bytes.NewReader(signed.Body))
				r.Header = signed.Header
			}
			r.Header.Set("Traceparent", sendersSpan)
			r.Header.Set("User-Agent", "SECRET")
			router.ServeHTTP(httptest.NewRecorder(), r)

			wantWords(t, s.describeSpans(), tt.want...)
			ended := s.recorder.Ended()
			if len(ended) == 0 {
				return
			}
			receipt := ended[len(ended)-1].SpanContext()
			ids := fmt.Sprintf(`"trace_id":"%s","span_id":"%s"`, receipt.TraceID(), receipt.SpanID())
			if tt.logged && !strings.Contains(s.log.String(), ids) {
				t.Errorf("the log lacks %s:\n%s", ids, &s.log)
			}
			for _, m := range s.inserted {
				if spans.Parse(m.Headers.Trace()).SpanID() != receipt.SpanID() ||
					!spans.Sender(m.Headers.All()).Equal(spans.Parse(sendersSpan)) {
					t.Errorf("the stored headers lack the receipt or the sender's span:\n%s", m.Headers)
				}
			}
		})
	}
}

// A test event reports its refusal through the writer that tracing wraps.
func TestTracedTestEvent(t *testing.T) {
	t.Parallel()
	s := newTracedServer(t)
	tested, err := s.Send(t.Context(), "shop", inbox.TestEvent{Forge: true})
	if err != nil || tested.RefusedFor == "" {
		t.Errorf("Send = %+v, %v; want a refusal", tested, err)
	}
	wantWords(t, s.describeSpans(), "inboxd.refusal="+tested.RefusedFor)
}

// Each message of a batch stays in its own trace.
func TestQueueSpans(t *testing.T) {
	t.Parallel()
	s := newTracedServer(t)
	err := s.Take(t.Context(), s.cfg.Snapshots.Current().Sources[0], []inbox.QueueMessage{
		{Header: http.Header{inbox.HeaderQueueID: {"SECRET-1"}}, Body: []byte("SECRET")},
		{Header: http.Header{}, Body: []byte("SECRET without an id")},
		{Header: http.Header{inbox.HeaderQueueID: {"SECRET-2"}, "Traceparent": {sendersSpan}}, Body: []byte("SECRET")},
	})
	if err != nil || len(s.inserted) != 2 {
		t.Fatalf("Take = %v and stored %d messages, want 2", err, len(s.inserted))
	}
	wantWords(t, s.describeSpans(), "process orders: status=Error child=false", "process orders: status=Unset child=false",
		"process orders: status=Unset child=true linked=true trusted=true messaging.system=rabbitmq",
		"server.address=broker", "messaging.message.id=msg_1", "messaging.message.id=msg_2")
	for i, m := range s.inserted {
		receipt := spans.Parse(m.Headers.Trace())
		if continued := receipt.TraceID() == spans.Parse(sendersSpan).TraceID(); !receipt.IsValid() || continued != (i == 1) {
			t.Errorf("message %d has the receipt %q", i+1, m.Headers.Trace())
		}
	}
}
