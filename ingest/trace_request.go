package ingest

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-chi/chi/v5"
	"go.opentelemetry.io/otel/attribute"
	semconv "go.opentelemetry.io/otel/semconv/v1.44.0"
	"go.opentelemetry.io/otel/trace"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/spans"
)

// refusalKey is the attribute with the reason for a refusal, as in the metric inboxd_requests_rejected_total.
const refusalKey = attribute.Key("inboxd.refusal")

// requestTrace is the http.ResponseWriter of a request while tracing is on. It records the request's span.
//
// The span's parent depends on whether the request is authentic. So the span is created only when that is known, with
// the time at which the request arrived.
type requestTrace struct {
	http.ResponseWriter
	server  *Server
	request *http.Request
	arrived time.Time

	source  string // "" unless the request names a registered source
	status  int
	refusal string
	receipt trace.Span // nil until start is called
	commit  trace.Span
}

// traceOf returns the trace of the request that w answers, or nil if tracing is off.
func traceOf(w http.ResponseWriter) *requestTrace {
	t, _ := w.(*requestTrace)
	return t
}

// untraced returns the writer that was passed to ServeHTTP.
func untraced(w http.ResponseWriter) http.ResponseWriter {
	if t := traceOf(w); t != nil {
		return t.ResponseWriter
	}
	return w
}

// traceparentOf returns the request's span for a log line, or "" if tracing is off. If the request isn't verified yet,
// the caller must be about to refuse it.
func traceparentOf(w http.ResponseWriter) string {
	t := traceOf(w)
	if t == nil {
		return ""
	}
	t.start(false)
	return spans.Traceparent(t.receipt)
}

func senderOf(header http.Header) trace.SpanContext {
	if values := header["Traceparent"]; len(values) == 1 {
		return spans.Parse(values[0])
	}
	return trace.SpanContext{}
}

func (s *Server) serveTraced(w http.ResponseWriter, r *http.Request) {
	t := &requestTrace{ResponseWriter: w, server: s, request: r, arrived: time.Now()}
	s.ServeHTTP(t, r)

	t.start(false)
	if t.receipt.IsRecording() {
		t.describe()
	}
	t.receipt.End()
}

func (t *requestTrace) WriteHeader(status int) {
	t.status = status
	t.ResponseWriter.WriteHeader(status)
}

// Unwrap lets http.ResponseController reach the connection.
func (t *requestTrace) Unwrap() http.ResponseWriter { return t.ResponseWriter }

// start starts the request's span, unless it has started. An authentic request continues the sender's trace. Any other
// request only links to it, so that a forger can't add spans to a trace.
func (t *requestTrace) start(authentic bool) {
	if t.receipt != nil {
		return
	}

	ctx := context.Background()
	sender := senderOf(t.request.Header)
	if authentic {
		origin := spans.Stranger
		if slices.Contains(t.server.cfg.TrustedTraces, t.source) {
			origin = spans.Trusted
		}
		ctx = spans.WithParent(ctx, sender, origin)
	}

	// The method is never the sender's own text: the router has refused unknown methods.
	_, t.receipt = t.server.cfg.Tracer.Start(ctx, t.request.Method+" "+t.route(),
		trace.WithSpanKind(trace.SpanKindServer), trace.WithTimestamp(t.arrived))
	if !authentic {
		t.receipt.AddLink(trace.Link{SpanContext: sender})
	}
}

func (t *requestTrace) route() string {
	if chi.URLParam(t.request, "token") != "" {
		return "/in/{source}/{token}"
	}
	return "/in/{source}"
}

// describe sets the span's attributes. It omits the query, the headers and any part of the path except a registered
// source's name, because all of these can hold secrets.
func (t *requestTrace) describe() {
	r := t.request
	route := t.route()
	status := cmp.Or(t.status, http.StatusOK)
	scheme := "http"
	path := inbox.SourcePath(cmp.Or(t.source, spans.Redacted))
	if r.TLS != nil {
		scheme = "https"
	}
	if strings.HasSuffix(route, "{token}") {
		path += "/" + spans.Redacted
	}

	all := append(make([]attribute.KeyValue, 0, 10),
		semconv.HTTPRequestMethodKey.String(r.Method), semconv.HTTPRoute(route), semconv.URLScheme(scheme),
		semconv.URLPath(path), semconv.HTTPResponseStatusCode(status),
		semconv.NetworkProtocolVersion(strings.Replace(strings.TrimPrefix(r.Proto, "HTTP/"), "2.0", "2", 1)))
	if client := clientAddress(r, t.server.cfg.TrustedProxies); client.IsValid() {
		all = append(all, semconv.ClientAddress(client.WithZone("").String()))
	}
	if r.ContentLength >= 0 {
		all = append(all, semconv.HTTPRequestBodySize(int(r.ContentLength)))
	}
	if t.source != "" {
		all = append(all, spans.Source.String(t.source))
	}
	if t.refusal != "" {
		all = append(all, refusalKey.String(t.refusal))
	}
	t.receipt.SetAttributes(all...)

	if status >= http.StatusInternalServerError { // for a server's span, a 4xx is the client's error
		spans.Fail(t.receipt, strconv.Itoa(status))
	}
}

// The remaining methods do nothing if t is nil.

func (t *requestTrace) found(in *ingress) {
	if t != nil && in != nil {
		t.source = in.source.Name
	}
}

func (t *requestTrace) verified() {
	if t != nil {
		t.start(true)
	}
}

func (t *requestTrace) refused(reason string) {
	if t != nil {
		t.refusal = reason
	}
}

func (t *requestTrace) startCommit(messages []inbox.Message) {
	if t != nil {
		t.commit = t.server.startCommit(t.receipt, messages)
	}
}

func (t *requestTrace) endCommit(stored []inbox.Stored, err error) {
	if t != nil && t.commit != nil {
		t.server.endCommit(t.receipt, t.commit, stored, err)
	}
}
