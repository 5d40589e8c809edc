package processor

import (
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// Permanent marks an error from a handler function as one that a retry can't fix. The delivery is parked immediately.
// It is equivalent to program.Permanent.
func Permanent(err error) error { return &inbox.PermanentError{Err: err} }

// RetryAfter marks an error from a handler function with the delay before the next attempt. The delay overrides the
// handler's backoff and is capped at 7 days. It is equivalent to program.RetryAfter.
func RetryAfter(after time.Duration, err error) error {
	return &inbox.RetryError{Err: err, After: after}
}
