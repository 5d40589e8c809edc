package receiver

import (
	"context"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/inboxd/inboxd/internal/lib/handlererr"
)

// Permanent marks an error that a retry can't fix, so the delivery is parked. It works in the function of [NewHandler],
// of a [Worker] and of a program that embeds inboxd, also if another error wraps it.
func Permanent(err error) error { return handlererr.With(err, handlererr.Choice{Permanent: true}) }

// RetryAfter marks an error after which the delivery is retried with the given delay, instead of the handler's backoff.
// The delay is limited to 7 days. It works wherever [Permanent] does. If an error has both marks, the outer one counts.
//
// If the handler has pass_rejected, as by default, later messages with the same key pass the delivery meanwhile, and
// from the eleventh retry on the backoff applies if it is longer.
func RetryAfter(after time.Duration, err error) error {
	return handlererr.With(err, handlererr.Choice{Delay: max(after, time.Millisecond)})
}

// failure is the result of a delivery that isn't done.
type failure struct {
	handlererr.Choice
	reason string // the error's text; after a panic, a text without the panic's value
}

// call calls a service's function, for a pushed or a pulled delivery. It returns nil if the delivery is done. A panic
// fails only this delivery, and is passed to warn with its stack.
func call(
	ctx context.Context, handle func(context.Context, *Delivery) error, d *Delivery, warn func(error),
) (f *failure) {
	defer func() {
		if p := recover(); p != nil {
			warn(fmt.Errorf("receiver: panic in delivery %s: %v\n%s", d.ID, p, debug.Stack()))
			f = &failure{reason: "the function panicked; the service's log has the stack"}
		}
	}()

	err := handle(ctx, d)
	if err == nil {
		return nil
	}
	return &failure{Choice: handlererr.ChoiceOf(err), reason: err.Error()} // the error's methods can panic too
}
