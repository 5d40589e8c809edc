package ingest

import (
	"bytes"
	"context"
	"errors"

	"go.opentelemetry.io/otel/attribute"
	semconv "go.opentelemetry.io/otel/semconv/v1.44.0"
	"go.opentelemetry.io/otel/trace"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/spans"
)

// startCommit starts the span for the commit of a receipt's messages. It also notes the receipt in the messages, so
// that any instance can continue the trace. Call it before the messages are routed.
func (s *Server) startCommit(receipt trace.Span, messages []inbox.Message) trace.Span {
	traceparent := spans.Traceparent(receipt)

	var plain, noted inbox.Headers // cached, because most items of a request have the same headers
	for i := range messages {
		m := &messages[i]
		if i == 0 || !bytes.Equal(m.Headers, plain) {
			plain = m.Headers
			noted = m.Headers.WithTrace(traceparent)
		}
		m.Headers = noted
	}

	_, commit := s.cfg.Tracer.Start(trace.ContextWithSpan(context.Background(), receipt), "commit")
	return commit
}

// endCommit ends the span that startCommit returned. stored is ignored after an error.
func (s *Server) endCommit(receipt, commit trace.Span, stored []inbox.Stored, err error) {
	switch {
	case err != nil:
		spans.Fail(commit, commitFailure(err))
	case commit.IsRecording():
		duplicates := 0
		for _, row := range stored {
			duplicates += btoi(row.Duplicate || row.DupOf != 0)
		}
		commit.SetAttributes(attribute.Int("inboxd.messages", len(stored)), attribute.Int("inboxd.duplicates", duplicates))
		if len(stored) == 1 {
			receipt.SetAttributes(spans.MessageID(s.cfg.Snapshots.Current().Installation, stored[0].ID))
		}
	}
	commit.End()
}

func commitFailure(err error) string {
	if errors.Is(err, inbox.ErrRefused) {
		return refusedRow
	}
	return reasonOf(err)
}

// fetchTrace has the spans of a batch from an outbox or a queue: a receipt for each event or queue message, because
// each belongs to another trace. It is empty if tracing is off.
type fetchTrace []fetchSpans

type fetchSpans struct {
	server          *Server
	receipt, commit trace.Span
	messages        int // a sheet may find several messages in one queue message
}

// traceEvents starts the spans for an outbox's events.
func (s *Server) traceEvents(source *inbox.Source, events []inbox.Message) (all fetchTrace) {
	if s.cfg.Tracer == nil {
		return nil
	}

	from := destinationOf(source)
	for i := range events {
		receipt := s.startFetched(source, from, spans.Sender(events[i].Headers.All()), len(events[i].Body))
		all = append(all, fetchSpans{s, receipt, s.startCommit(receipt, events[i:i+1]), 1})
	}
	return all
}

// traceQueued starts the spans for a queue's batch. messages are the submitted copies of the batch's messages.
func (s *Server) traceQueued(source *inbox.Source, batch []queued, messages []inbox.Message) (all fetchTrace) {
	if s.cfg.Tracer == nil {
		return nil
	}

	from := destinationOf(source)
	for _, q := range batch {
		n := len(q.messages)
		receipt := s.startFetched(source, from, senderOf(q.request.Header), len(q.request.Body))
		all = append(all, fetchSpans{s, receipt, s.startCommit(receipt, messages[:n]), n})
		messages = messages[n:]
	}
	return all
}

// traceUnreadable records a failed receipt for a queue message that the source's sheet has refused.
func (s *Server) traceUnreadable(source *inbox.Source, q queued, reason string) {
	if s.cfg.Tracer == nil {
		return
	}

	receipt := s.startFetched(source, destinationOf(source), senderOf(q.request.Header), len(q.request.Body))
	receipt.SetAttributes(refusalKey.String(reason))
	spans.Fail(receipt, reason)
	receipt.End()
}

// startFetched starts a receipt. Only the operator's own services can write to an outbox or a queue, so the producer's
// sampling decision counts.
func (s *Server) startFetched(
	source *inbox.Source, from spans.Destination, producer trace.SpanContext, size int,
) trace.Span {
	_, receipt := s.cfg.Tracer.Start(spans.WithParent(context.Background(), producer, spans.Trusted),
		from.SpanName(spans.Process), trace.WithSpanKind(trace.SpanKindConsumer))
	if receipt.IsRecording() {
		receipt.AddLink(trace.Link{SpanContext: producer}) // the messaging conventions ask for it, even to the parent
		receipt.SetAttributes(from.Attributes(spans.Process)...)
		receipt.SetAttributes(spans.Source.String(source.Name), semconv.MessagingMessageBodySize(size))
	}
	return receipt
}

func destinationOf(source *inbox.Source) spans.Destination {
	if u, err := inbox.ParseQueueURL(source.Queue); err == nil {
		return spans.Queue(u.Scheme, u.Hosts, u.Path, u.Query)
	}
	return spans.Destination{System: string(source.Kind()), Name: source.Name}
}

// end ends all spans with the result of the batch's commit.
func (all fetchTrace) end(stored []inbox.Stored, err error) {
	for _, one := range all {
		if err != nil {
			one.server.endCommit(one.receipt, one.commit, nil, err)
			spans.Fail(one.receipt, commitFailure(err))
		} else {
			one.server.endCommit(one.receipt, one.commit, stored[:one.messages], nil)
			stored = stored[one.messages:]
		}
		one.receipt.End()
	}
}
