package nats

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	client "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// The JetStream error codes that nats.go has no constants for.
const (
	errAccountFull     = 10002
	errServerFull      = 10023
	errTooLarge        = 10054 // the message exceeds the stream's limit
	errStoreFailed     = 10077 // for example, a full stream that discards new messages
	errHeadersTooLarge = 10097
	errTooManyPending  = 10121
)

// codeOf returns the code of a JetStream error, or 0 for any other error.
func codeOf(err error) jetstream.ErrorCode {
	if serverErr, ok := errors.AsType[*jetstream.APIError](err); ok {
		return serverErr.ErrorCode
	}
	return 0
}

// isUnavailable reports whether the server is reachable and JetStream is not.
func isUnavailable(err error) bool {
	serverErr, ok := errors.AsType[*jetstream.APIError](err)
	return errors.Is(err, client.ErrNoResponders) || (ok && serverErr.Code == http.StatusServiceUnavailable)
}

// explain adds the likely cause to server and client errors that don't state one.
func (l *link) explain(err error) error {
	for _, refusal := range []error{
		client.ErrAuthorization, client.ErrAuthExpired, client.ErrAuthRevoked, client.ErrAccountAuthExpired,
	} {
		if errors.Is(err, refusal) && l.user == "" {
			return fmt.Errorf("the server refuses the credentials: %w", err)
		}
		if errors.Is(err, refusal) {
			return fmt.Errorf("the server refuses the credentials of user %q: %w", l.user, err)
		}
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("the server doesn't answer: %w", err)
	case isUnavailable(err) && l.domain != "":
		return fmt.Errorf("JetStream is unavailable in the domain %s: %w", l.domain, err)
	case isUnavailable(err):
		return fmt.Errorf("JetStream is unavailable: %w", err)
	}
	return err
}

// denial is the server's report that the user lacks a permission.
type denial struct {
	subscribe bool // otherwise the user tried to publish
	subject   string
}

// newDenial parses an error such as: Permissions Violation for Publish to "orders.paid".
func newDenial(err error) *denial {
	action, rest, _ := strings.Cut(err.Error(), `"`)
	subject, _, _ := strings.Cut(rest, `"`)
	return &denial{subscribe: strings.Contains(strings.ToLower(action), "subscription"), subject: subject}
}

// Error names the permission that the operator must grant, with wildcards for the subject tokens that vary.
func (d *denial) Error() string {
	action, right := "publish", d.subject
	if d.subscribe {
		action = "subscribe"
	}
	tokens := strings.Split(d.subject, ".")
	isAck := strings.HasPrefix(right, "$JS.ACK.")
	isFlow := strings.HasPrefix(right, "$JS.FC.")
	switch {
	case strings.HasPrefix(right, client.InboxPrefix):
		right = client.InboxPrefix + ">"
	case isAck && len(tokens) >= 11, isFlow && len(tokens) >= 7: // version 2 adds a domain and an account hash
		right = fmt.Sprintf("$JS.%s.*.*.%s.%s.>", tokens[1], tokens[4], tokens[5])
	case (isAck || isFlow) && len(tokens) > 4:
		right = strings.Join(tokens[:4], ".") + ".>"
	}
	return fmt.Sprintf("the user lacks the right to %s to %s", action, right)
}
