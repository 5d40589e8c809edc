package program

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/handlererr"
	"github.com/inboxd/inboxd/receiver"
)

// HandlerFunc is a handler that runs inside this program.
//
// It runs in the transaction that marks the delivery as DONE in inboxd's database. Its writes through tx commit
// atomically with that status, so it doesn't need receiver.Once.
//
// If it returns an error, the transaction is rolled back and the delivery is retried. Use RetryAfter to choose the
// delay, or Permanent to park the delivery. Those of the package receiver work too. The error must not contain secrets
// or payload.
type HandlerFunc func(ctx context.Context, tx pgx.Tx, d *receiver.Delivery) error

// Permanent marks an error of a HandlerFunc that a retry can't fix. The delivery is parked immediately.
func Permanent(err error) error { return receiver.Permanent(err) }

// RetryAfter marks an error of a HandlerFunc with the delay before the next attempt, for example when an order is
// locked. It works like [receiver.RetryAfter].
func RetryAfter(after time.Duration, err error) error {
	return handlererr.With(err, handlererr.Choice{Delay: after})
}

// functionsOf converts the program's handlers to the gateway's type.
func functionsOf(handlers map[string]HandlerFunc) map[string]gateway.Function {
	functions := make(map[string]gateway.Function, len(handlers))
	for name, handle := range handlers {
		functions[name] = gateway.Function(handle)
	}
	return functions
}
