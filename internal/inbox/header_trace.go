package inbox

import "slices"

// noteTrace is the span in which inboxd received the message, as a W3C traceparent. It is stored only while tracing is
// on. The sender's own traceparent header is stored unchanged.
const noteTrace = ":trace"

// WithTrace returns the headers with a note of the span that received the message. Call it before the message is
// routed.
func (h Headers) WithTrace(traceparent string) Headers {
	return slices.Concat(Headers(noteTrace+": "+traceparent+lineEnd), h)
}

// Trace returns the traceparent that was passed to WithTrace, or "".
func (h Headers) Trace() string { return h.note(noteTrace) }
