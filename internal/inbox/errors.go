package inbox

import (
	"errors"

	"github.com/inboxd/inboxd/internal/lib/handlererr"
)

// The errors that a caller can act on. Compare with errors.Is.
var (
	// ErrRefused means that the database rejects a row because of its content (a value is invalid or too large).
	// Retrying can't help. The other rows of the batch are not affected.
	ErrRefused = errors.New("the row was refused")

	// ErrStaleSnapshot means that sources or handlers have changed since the routes were computed. Nothing was written.
	// The caller must reload the snapshot and route again.
	ErrStaleSnapshot = errors.New("sources or handlers have changed")

	// ErrUnavailable means that the database is unreachable, read-only or overloaded, or that the result of the commit is
	// unknown. The sender must send the message again. An unexpected SQL error also matches it, with its own text.
	ErrUnavailable = errors.New("the database is unavailable")

	// ErrNotFound means that the row doesn't exist.
	ErrNotFound = errors.New("not found")

	// ErrConflict means that the row has changed since it was read, or that its status doesn't allow the operation.
	ErrConflict = errors.New("conflict")

	// ErrNoSealingKey means that a secret can't be stored because this instance has no encryption key.
	ErrNoSealingKey = errors.New("there is no key to encrypt secrets with")

	// ErrNameTaken means that another source, handler or token already has this name.
	ErrNameTaken = errors.New("the name is taken")
)

// InvalidError reports an invalid field in an operator's input. It never contains a secret.
type InvalidError struct {
	Field  string // the field's name in the API, such as credentials.headers[0].name
	Detail string
}

// Error returns the field's name followed by the detail.
func (e *InvalidError) Error() string { return e.Field + " " + e.Detail }

// MaxRetryAfter is the longest delay that a handler can request before the next attempt.
const MaxRetryAfter = handlererr.MaxDelay
