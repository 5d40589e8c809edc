package forward

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/handlererr"
	"github.com/inboxd/inboxd/internal/lib/spans"
)

// Function is a handler that runs inside this program. The error that it returns is stored with the attempt, so it
// must contain no secrets and no payload. The function may record the delivery as done itself, by storing the result
// that is passed as done.
type Function func(ctx context.Context, source string, done inbox.Result, m *inbox.Message) error

// functionTarget makes attempts for handlers that are Go functions.
type functionTarget struct{ cfg Config }

func (t *functionTarget) check(*inbox.Handler) error { return nil } // a function has no settings to check

func (t *functionTarget) serves(h *inbox.Handler) bool { return t.function(h) != nil }

func (t *functionTarget) function(h *inbox.Handler) Function {
	name, _ := h.Function()
	return t.cfg.Functions[name]
}

func (t *functionTarget) ping(context.Context, *inbox.Handler) inbox.Result {
	return inbox.Result{
		Verdict: inbox.VerdictPermanent, Class: inbox.ClassRequest,
		Error: "the handler is a function, which can't receive a test delivery",
	}
}

func (t *functionTarget) forward(
	ctx context.Context, h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message,
) inbox.Result {
	function := t.function(h)
	if function == nil || ctx.Err() != nil {
		return inbox.Result{Claim: c, Verdict: inbox.VerdictRelease}
	}

	started := time.Now()
	ctx, cancel := context.WithTimeout(ctx, h.Timeout)
	defer cancel()

	result := inbox.Result{Claim: c, Verdict: inbox.VerdictDone, InOrder: h.InOrder(m)}
	err := t.call(ctx, function, source, result, m)
	result.Duration = time.Since(started)
	if err == nil {
		return result
	}

	result.Verdict = inbox.VerdictRetry
	result.Class = inbox.ClassFunction
	result.Error = err.Error()
	result.Delay = h.Backoff.Jittered(c.RetryCount)
	choice := handlererr.ChoiceOf(err)
	if choice.Delay > 0 {
		result.Delay = choice.Delay
		result.AskedFor = result.Delay
	}

	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		result.Class = inbox.ClassTimeout
	}
	if choice.Permanent {
		result.Verdict = inbox.VerdictPermanent
	}
	return result
}

// call calls the function and recovers from a panic. The panic value is not reported, because it may contain secrets
// or payload.
func (t *functionTarget) call(
	ctx context.Context, function Function, source string, done inbox.Result, m *inbox.Message,
) (err error) {
	defer func() {
		if recover() != nil {
			t.cfg.Logger.Error().Stringer("delivery", done.DeliveryID).Bytes("stack", debug.Stack()).
				Func(spans.Log(done.Traceparent)).Msg("a handler's function panicked")
			err = errors.New("the function panicked; see the log for the stack trace")
		}
	}()

	if err := function(ctx, source, done, m); err != nil {
		return fmt.Errorf("the function: %w", err)
	}
	return nil
}
