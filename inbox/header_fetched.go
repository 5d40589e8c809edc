package inbox

import (
	"strconv"
	"strings"
	"time"
)

// noteFetched marks a message that a gap check has fetched. It has the provider's host and the check's number. It is
// a note, so no sender can set it.
const noteFetched = ":fetched"

// noteListed has the time that the provider's list gives for a fetched message. Its webhook would have arrived then.
const noteListed = ":listed"

// WithFetched returns the headers with a note that a gap check has fetched the message from host. Call it before the
// message is routed.
func (h Headers) WithFetched(host string, check int64) Headers {
	return append(Headers(nil).Append(noteFetched, host+" "+strconv.FormatInt(check, 10)), h...)
}

// Fetched returns what WithFetched has noted. host is "" if the message wasn't fetched.
func (h Headers) Fetched() (host, check string) {
	host, check, _ = strings.Cut(h.note(noteFetched), " ")
	return host, check
}

// WithListedAt returns the headers with a note of the time that the provider's list gives for a fetched message. Call it
// before the message is routed.
func (h Headers) WithListedAt(at time.Time) Headers {
	return append(Headers(nil).Append(noteListed, at.UTC().Format(time.RFC3339Nano)), h...)
}

// ListedAt returns what WithListedAt has noted, or the zero time.
func (h Headers) ListedAt() time.Time {
	at, _ := time.Parse(time.RFC3339Nano, h.note(noteListed)) // inboxd wrote it
	return at
}
