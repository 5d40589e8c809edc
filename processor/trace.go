package processor

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"go.opentelemetry.io/otel/attribute"
	semconv "go.opentelemetry.io/otel/semconv/v1.44.0"
	"go.opentelemetry.io/otel/trace"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/spans"
)

const resultKey = attribute.Key("inboxd.result")

// resultNames are the values of resultKey. They are the words with which handlers and workers report results.
var resultNames = map[inbox.Verdict]string{
	inbox.VerdictDone: "done", inbox.VerdictRetry: "retry", inbox.VerdictPermanent: "permanent",
	inbox.VerdictRelease: "release",
}

// attemptSpan is what differs between the kinds of handler in the span of an attempt. The functions take claims and
// results by value, because a pointer would move them to the heap even while tracing is off.
type attemptSpan struct {
	kind     trace.SpanKind
	describe func(trace.Span, *inbox.Handler, inbox.Claim)
	end      func(trace.Span, inbox.Result)
}

var attemptSpans = [inbox.HandlerKinds]attemptSpan{
	inbox.HandlerHTTP:     {trace.SpanKindClient, describeRequest, endRequest},
	inbox.HandlerQueue:    {trace.SpanKindProducer, describeQueueWrite, endAttempt},
	inbox.HandlerFunction: {trace.SpanKindConsumer, describeCall, endAttempt},
	inbox.HandlerPull:     {trace.SpanKindProducer, describeHandOut, endAttempt},
	inbox.HandlerAlert:    {trace.SpanKindClient, describeRequest, endRequest},
}

func spanFor(h *inbox.Handler) *attemptSpan { return &attemptSpans[h.Kind()] }

// withReceipt returns a context whose next span is a child of the message's receipt. A message that was stored without
// tracing has no receipt, and nobody has decided yet whether to sample it.
func withReceipt(ctx context.Context, m *inbox.Message) context.Context {
	if receipt := spans.Parse(m.Headers.Trace()); receipt.IsValid() {
		return spans.WithParent(ctx, receipt, spans.Stored)
	}
	return spans.WithParent(ctx, spans.Sender(m.Headers.All()), spans.Stranger)
}

// keepReceipt gives a message with a built body the receipt of the stored message.
func (p *Processor) keepReceipt(built, stored *inbox.Message) {
	if p.cfg.Tracer != nil && built.Headers.Trace() == "" && stored.Headers.Trace() != "" {
		built.Headers = built.Headers.WithTrace(stored.Headers.Trace())
	}
}

// startAttempt starts the span of an attempt, and sets c.Traceparent so that the handler can continue it.
func (p *Processor) startAttempt(
	ctx context.Context, h *inbox.Handler, source string, c *inbox.Claim, m *inbox.Message,
) (context.Context, trace.Span) {
	attempt := spanFor(h)
	ctx, span := p.cfg.Tracer.Start(withReceipt(ctx, m), http.MethodPost, trace.WithSpanKind(attempt.kind))
	c.Traceparent = spans.Traceparent(span)
	if span.IsRecording() {
		describeClaim(span, h, source, c)
		attempt.describe(span, h, *c)
	}
	return ctx, span
}

func describeClaim(span trace.Span, h *inbox.Handler, source string, c *inbox.Claim) {
	span.SetAttributes(spans.Source.String(source), spans.MessageID(c.Installation, c.Message),
		attribute.String("inboxd.handler", h.Name),
		attribute.Int("inboxd.attempt", c.RetryCount+1), attribute.Int("inboxd.replay", c.ReplayNo))
}

func describeQueueWrite(span trace.Span, h *inbox.Handler, _ inbox.Claim) {
	to := ownDestination(h)
	if u, err := inbox.ParseQueueURL(h.URL); err == nil {
		to = spans.Queue(u.Scheme, u.Hosts, u.Path, u.Query)
	}
	describeOperation(span, to, spans.Send)
}

func describeCall(span trace.Span, h *inbox.Handler, _ inbox.Claim) {
	describeOperation(span, ownDestination(h), spans.Process)
}

func describeHandOut(span trace.Span, h *inbox.Handler, _ inbox.Claim) {
	describeOperation(span, ownDestination(h), spans.Send)
}

// describeOperation sets the name and the attributes of a messaging span.
func describeOperation(span trace.Span, to spans.Destination, operation string) {
	span.SetName(to.SpanName(operation))
	span.SetAttributes(to.Attributes(operation)...)
}

// ownDestination describes a handler for which inboxd itself is the messaging system.
func ownDestination(h *inbox.Handler) spans.Destination {
	return spans.Destination{System: "inboxd", Name: h.Name}
}

// describeRequest sets the attributes of an HTTP client's span. It omits the URL's path and query, because any part of
// them can be a secret.
func describeRequest(span trace.Span, h *inbox.Handler, c inbox.Claim) {
	u, err := url.Parse(h.URL)
	if err != nil {
		return
	}

	full := u.Scheme + "://" + u.Host + "/"
	if len(u.Path) > 1 || u.RawQuery != "" {
		full += spans.Redacted
	}
	port := 80
	if u.Scheme == "https" {
		port = 443
	}

	span.SetAttributes(append(spans.Server(u.Host, port), semconv.HTTPRequestMethodPost, semconv.URLFull(full))...)
	if c.RetryCount > 0 {
		span.SetAttributes(semconv.HTTPRequestResendCount(c.RetryCount))
	}
}

// endRequest is endAttempt for an HTTP request. The conventions use an error status as the type of the error.
func endRequest(span trace.Span, r inbox.Result) {
	if r.ResponseStatus != 0 {
		span.SetAttributes(semconv.HTTPResponseStatusCode(r.ResponseStatus))
	}
	if r.Class == inbox.ClassStatus {
		r.Class = inbox.Class(strconv.Itoa(r.ResponseStatus))
	}
	endAttempt(span, r)
}

// endAttempt ends a span with an attempt's result. It omits the error's text, which may come from the handler.
func endAttempt(span trace.Span, r inbox.Result) {
	span.SetAttributes(resultKey.String(resultNames[r.Verdict]))
	if isFailure(&r) {
		spans.Fail(span, cmp.Or(string(r.Class), "_OTHER"))
	}
	span.End()
}

func isFailure(r *inbox.Result) bool {
	return r.Verdict == inbox.VerdictRetry || r.Verdict == inbox.VerdictPermanent
}

// traceUnsent records a failed attempt for a delivery that is parked without being sent, such as a late one.
// It does nothing if the result already has a span.
func (p *Processor) traceUnsent(b *batch, r *inbox.Result, m *inbox.Message) {
	needsSpan := p.cfg.Tracer != nil && r.Traceparent == "" && isFailure(r)
	if needsSpan && m != nil {
		_, span := p.startAttempt(context.Background(), b.snapshot.Handler(r.Handler), b.sourceName(r.Claim), &r.Claim, m)
		endAttempt(span, *r)
	}
}

// handOutTrace has the spans of deliveries that are being handed to workers, in their order. These spans end at the
// hand-out: a worker may report its result to another instance, or never. It is empty if tracing is off.
type handOutTrace []trace.Span

func (p *Processor) traceHandOut(h *inbox.Handler, deliveries []inbox.Pulled) (all handOutTrace) {
	if p.cfg.Tracer == nil {
		return nil
	}

	for i := range deliveries {
		d := &deliveries[i]
		_, span := p.startAttempt(context.Background(), h, d.Source, &d.Claim, d.Content)
		all = append(all, span)
	}
	return all
}

// end ends the spans. Workers have taken the first taken deliveries, and the others have the result unsent.
func (all handOutTrace) end(taken int, unsent inbox.Result) {
	for i, span := range all {
		if i < taken {
			span.End()
		} else {
			endAttempt(span, unsent)
		}
	}
}

// traceReports records a span for each failure that a worker reports for a current claim, and sets the result's
// Traceparent. A success gets no span, because finding its trace would read every message a second time.
func (p *Processor) traceReports(
	ctx context.Context, b *batch, h *inbox.Handler, results []inbox.Result,
	claims map[inbox.DeliveryID]inbox.StoredClaim,
) {
	if p.cfg.Tracer == nil {
		return
	}

	var failed []*inbox.Result
	var wanted []inbox.Claim
	for i := range results {
		if r := &results[i]; isFailure(r) && claims[r.DeliveryID].Status == inbox.Processing {
			failed = append(failed, r)
			wanted = append(wanted, r.Claim)
		}
	}
	if len(failed) == 0 {
		return
	}

	// The results must still be recorded in ctx's time if the messages are slow to read.
	ctx, cancel := context.WithTimeout(ctx, traceReadTimeout)
	defer cancel()
	messages, _, err := p.cfg.Sizes.MessagesUpTo(ctx, wanted, 0) // the traces are in the headers
	if err != nil {
		p.cfg.Logger.Warn().Err(err).Str("handler", h.Name).Msg("can't read the traces of a worker's failed deliveries")
		return
	}

	to := ownDestination(h)
	for _, r := range failed {
		m := messages[r.Message]
		if m == nil {
			continue
		}

		_, span := p.cfg.Tracer.Start(withReceipt(ctx, m), to.SpanName(spans.Settle),
			trace.WithAttributes(to.Attributes(spans.Settle)...))
		r.Traceparent = spans.Traceparent(span)
		r.Installation = b.snapshot.Installation
		describeClaim(span, h, b.sourceName(r.Claim), &r.Claim)
		endAttempt(span, *r)
	}
}

const traceReadTimeout = 5 * time.Second
