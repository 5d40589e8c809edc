// Package spans has what the parts of inboxd share to create OpenTelemetry spans: W3C trace context, the origin of a
// parent span, and attributes. It uses only OpenTelemetry's API. Package tracing sets up the SDK.
//
// Attributes follow version 1.44 of the semantic conventions. Version 1.45 renames messaging.system, which collectors
// and dashboards select messaging spans by.
package spans

import (
	"context"
	"iter"
	"strings"

	"github.com/rs/zerolog"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
)

// Origin says where a remote parent comes from, and so whether its sampling decision counts.
type Origin int

// The origins. A remote parent without an origin is a Stranger.
const (
	Stranger Origin = iota // a sender that must have no influence on sampling
	Trusted                // one of the operator's own services
	Stored                 // the span in which inboxd received the message
)

type originKey struct{}

// WithParent returns a context whose next span is a child of parent. If parent is invalid, that span starts a trace.
func WithParent(ctx context.Context, parent trace.SpanContext, origin Origin) context.Context {
	return trace.ContextWithRemoteSpanContext(context.WithValue(ctx, originKey{}, origin), parent)
}

// OriginOf returns the origin that was passed to WithParent.
func OriginOf(ctx context.Context) Origin {
	origin, _ := ctx.Value(originKey{}).(Origin)
	return origin
}

// Parse parses the value of a traceparent header. The result is invalid if the value is.
func Parse(traceparent string) trace.SpanContext {
	if traceparent == "" {
		return trace.SpanContext{}
	}
	carrier := propagation.MapCarrier{"traceparent": strings.Trim(traceparent, " \t")}
	parsed := trace.SpanContextFromContext(propagation.TraceContext{}.Extract(context.Background(), carrier))
	return parsed.WithTraceFlags(parsed.TraceFlags() & trace.FlagsSampled)
}

// Sender returns the span that the headers name. The result is invalid unless they have exactly one valid traceparent.
// It has no tracestate, because that is text from the sender.
func Sender(headers iter.Seq2[string, string]) trace.SpanContext {
	traceparent, n := "", 0
	for name, value := range headers {
		if strings.EqualFold(name, "traceparent") {
			traceparent = value
			n++
		}
	}
	if n != 1 {
		return trace.SpanContext{}
	}
	return Parse(traceparent)
}

// Traceparent returns the value of the traceparent header that names the span.
func Traceparent(span trace.Span) string {
	c := span.SpanContext()
	flags := "-00"
	if c.IsSampled() {
		flags = "-01"
	}
	return "00-" + c.TraceID().String() + "-" + c.SpanID().String() + flags
}

// Log returns an argument for zerolog.Event.Func that adds trace_id and span_id to a log line. It adds nothing if
// traceparent is empty.
func Log(traceparent string) func(*zerolog.Event) {
	return func(e *zerolog.Event) {
		if c := Parse(traceparent); c.IsValid() {
			e.Stringer("trace_id", c.TraceID()).Stringer("span_id", c.SpanID())
		}
	}
}
