package inbox

import "time"

// noteSpooled marks a message that was answered from the spool. It has how long the message waited there.
const noteSpooled = ":spooled"

// WithSpooled returns the headers with a note that the message has waited in the spool. The store then keeps the
// message's ReceivedAt. Call it before the message is routed.
func (h Headers) WithSpooled(waited time.Duration) Headers {
	return append(Headers(nil).Append(noteSpooled, max(waited, 0).Truncate(time.Millisecond).String()), h...)
}

// Spooled returns what WithSpooled has noted.
func (h Headers) Spooled() (waited time.Duration, spooled bool) {
	text := h.note(noteSpooled)
	if text == "" {
		return 0, false
	}
	waited, _ = time.ParseDuration(text) // inboxd wrote it
	return waited, true
}
