package forward

import (
	"net/http"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// appendTraceContext appends the traceparent of an attempt, and reports whether the sender's tracestate goes with it.
// received are the sender's traceparent headers.
func appendTraceContext(dst []byte, c *inbox.Claim, received []string) (_ []byte, keepState bool) {
	if c.Traceparent == "" {
		return appendTraceparent(dst, received)
	}

	// A tracestate can repeat the sender's sampling decision, so it is dropped if inboxd has decided otherwise.
	const traceEnd, flagsStart = len("00-") + 32, len("00-") + 32 + len("-") + 16
	senders, kept := appendTraceparent(dst, received)
	senders = senders[len(dst):]
	keepState = kept && strings.HasPrefix(c.Traceparent, string(senders[:traceEnd])) &&
		strings.HasSuffix(c.Traceparent, string(senders[flagsStart:]))
	return append(dst, c.Traceparent...), keepState
}

// FunctionHeader returns the headers that a message arrived with, including Content-Type, in the form in which handlers
// receive them. While tracing is on, it adds the attempt's traceparent and tracestate.
func FunctionHeader(c inbox.Claim, m *inbox.Message) http.Header {
	f := headerBuilder{header: make(http.Header)}
	traceparent, tracestate := f.addProvider(m.Headers)
	f.addNonEmpty("Content-Type", m.ReceivedType())

	if c.Traceparent != "" {
		f.add(headerTraceparent, c.Traceparent)
		if _, keepState := appendTraceContext(nil, &c, traceparent); keepState {
			for _, value := range tracestate {
				f.add(headerTracestate, value)
			}
		}
	}
	return f.header
}

// withoutProducersTrace removes the producer's trace context from a message for a queue if the attempt has a span. The
// queue's consumer then continues that span. With tracing off, the producer's headers stay as they are.
func withoutProducersTrace(o *inbox.QueueOriginal, c *inbox.Claim) *inbox.QueueOriginal {
	if c.Traceparent == "" {
		return o
	}
	return o.Without(func(name string) bool {
		return strings.EqualFold(name, headerTraceparent) || strings.EqualFold(name, headerTracestate)
	})
}
