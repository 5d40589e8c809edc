package inbox

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"
)

// RolePull is the role of a token that can pull the deliveries of one handler and do nothing else. It is not one of
// Roles, so it includes no other role. The token's Scope.Handlers contains only that handler's name.
const RolePull Role = "pull"

// PullScope returns the scope of a token with RolePull.
func PullScope(handler string) Scope {
	return Scope{Sources: []string{"*"}, Handlers: []string{handler}}
}

// PullHandler returns the name of the handler that the token is limited to pulling for, or "" for any other token.
func (t *OperatorToken) PullHandler() string {
	if t.Role != RolePull || len(t.Scope.Handlers) != 1 {
		return ""
	}
	return t.Scope.Handlers[0]
}

// pullMargin is how much longer than its timeout a pull handler's lease lasts. It covers the time from the claim until
// the worker has the delivery.
const pullMargin = 5 * time.Second

// ErrTooManyPolls is returned when an instance already has the maximum number of waiting polls.
var ErrTooManyPolls = errors.New("too many polls are waiting")

// Pulled is a claimed delivery that is handed to a worker.
type Pulled struct {
	Claim
	Source  string      // the name of the message's source
	Content *Message    // Claim.Message is its number
	Header  http.Header // the signed headers that a pushed request would have
}

// ClaimRef is how a worker identifies its claim on a delivery.
type ClaimRef struct {
	DeliveryID
	Token Token
}

// StoredClaim is what the database knows about a ClaimRef.
type StoredClaim struct {
	Claim
	Status    Status    // Processing while the claim is current, Done after a success, and otherwise Failed
	ClaimedAt time.Time // the database's time; set only while the claim is current
}

// Report is a worker's result for one delivery.
type Report struct {
	ClaimRef
	Verdict Verdict
	// RetryAfter is the delay that the worker asks for with VerdictRetry. nil selects the handler's backoff.
	RetryAfter     *time.Duration
	RetryAt        time.Time // an alternative to RetryAfter; zero if it isn't set
	Reason         string
	ResponseStatus int // the HTTP status, if the worker passed the delivery on as a request
}

// HandlerNamed returns the handler with the given name, or nil.
func (s *Snapshot) HandlerNamed(name string) *Handler {
	var i int
	var found bool
	if s.directory != nil {
		byName := func(h *Handler, name string) int { return strings.Compare(h.Name, name) }
		i, found = slices.BinarySearchFunc(s.Handlers, name, byName)
	} else {
		i = slices.IndexFunc(s.Handlers, func(h *Handler) bool { return h.Name == name })
		found = i >= 0
	}
	if !found {
		return nil
	}
	return s.Handlers[i]
}
