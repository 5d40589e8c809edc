// Package otlptest runs an OTLP receiver on loopback for tests.
package otlptest

import (
	"cmp"
	"context"
	"encoding/hex"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	collector "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	otlp "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
)

// Span is a received span. Its ids are hexadecimal.
type Span struct {
	Trace, ID, Parent string
	Name              string
	Kind              string // such as SERVER
	Failed            bool
	Attributes        map[string]string // including those of the resource
}

// Traceparent returns the header that a child of the span receives.
func (s Span) Traceparent() string { return "00-" + s.Trace + "-" + s.ID + "-01" }

// Receiver accepts spans by gRPC and by HTTP with protobuf, at the same URL.
type Receiver struct {
	collector.UnimplementedTraceServiceServer
	URL string

	mu    sync.Mutex
	spans []Span
	raw   []byte
}

// Use sets OTEL_EXPORTER_OTLP_ENDPOINT for the test, and removes all other OTEL_ variables. An empty endpoint turns
// tracing off.
func Use(t *testing.T, endpoint string) {
	t.Helper()
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); strings.HasPrefix(name, "OTEL_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("OTEL_EXPORTER_OTLP_ENDPOINT", endpoint)
}

// New starts a receiver and passes its URL to Use.
func New(t *testing.T) *Receiver {
	t.Helper()
	r := &Receiver{}
	byGRPC := grpc.NewServer()
	mux := http.NewServeMux()
	collector.RegisterTraceServiceServer(byGRPC, r)
	mux.Handle("/", byGRPC)
	mux.HandleFunc("POST /v1/traces", func(_ http.ResponseWriter, request *http.Request) {
		var export collector.ExportTraceServiceRequest
		body, err := io.ReadAll(request.Body)
		if err = cmp.Or(err, proto.Unmarshal(body, &export)); err != nil {
			t.Errorf("read an export: %v", err)
		}
		_, _ = r.Export(request.Context(), &export)
	})
	server := httptest.NewUnstartedServer(mux)
	server.Config.Protocols = new(http.Protocols)
	server.Config.Protocols.SetHTTP1(true)
	server.Config.Protocols.SetUnencryptedHTTP2(true)
	server.Start()
	t.Cleanup(server.Close)
	r.URL = server.URL
	Use(t, r.URL)
	return r
}

// Export implements the gRPC service.
func (r *Receiver) Export(
	_ context.Context, export *collector.ExportTraceServiceRequest,
) (*collector.ExportTraceServiceResponse, error) {
	raw, err := proto.Marshal(export)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.raw = append(r.raw, raw...)
	for _, service := range export.ResourceSpans {
		for _, scope := range service.ScopeSpans {
			for _, s := range scope.Spans {
				r.spans = append(r.spans, Span{
					Trace: hex.EncodeToString(s.TraceId), ID: hex.EncodeToString(s.SpanId),
					Parent: hex.EncodeToString(s.ParentSpanId), Name: s.Name,
					Kind:       strings.TrimPrefix(s.Kind.String(), "SPAN_KIND_"),
					Failed:     s.Status.GetCode() == otlp.Status_STATUS_CODE_ERROR,
					Attributes: texts(slices.Concat(service.Resource.GetAttributes(), s.Attributes)),
				})
			}
		}
	}
	return &collector.ExportTraceServiceResponse{}, err
}

func texts(attributes []*common.KeyValue) map[string]string {
	all := make(map[string]string)
	for _, a := range attributes {
		all[a.Key] = a.Value.GetStringValue()
		if number, ok := a.Value.Value.(*common.AnyValue_IntValue); ok {
			all[a.Key] = strconv.FormatInt(number.IntValue, 10)
		}
	}
	return all
}

// Spans returns the spans that have arrived.
func (r *Receiver) Spans() []Span {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.spans)
}

// Contains reports whether the text is anywhere in what has arrived.
func (r *Receiver) Contains(text string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return strings.Contains(string(r.raw), text)
}
