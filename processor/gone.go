package processor

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/spans"
)

// GoneStore pauses handlers that answer 410 Gone to say that they want no more messages.
type GoneStore interface {
	// PauseGone pauses the handler with the given reason and notifies operators. It does nothing if the handler has been
	// modified since h was read, or has accepted a message from any instance within the given duration. It reports
	// whether the caller must stop sending to the handler.
	PauseGone(ctx context.Context, h *inbox.Handler, within time.Duration, reason string) (gone bool, err error)
}

// goneWindow is how recent a successful delivery must be to keep a handler's first 410 from pausing it.
const goneWindow = 24 * time.Hour

// goneRecheck is how long a success spares the store the question, with pass_rejected.
const goneRecheck = time.Minute

// goneDetector decides whether a handler that answers 410 is gone for good. Standard Webhooks tells the sender to stop
// after a 410. But some applications answer 410 for a single message, such as one about a deleted order. So a handler
// with a recent success is tried again, and counts as gone only if it has accepted no message since the first 410.
//
// If only one message ever got the 410, that message is parked and the handler is not paused. Otherwise one bad
// message in a quiet hour would block all later messages.
//
// With pass_rejected, each 410 is a rejection while the handler has a success within goneWindow.
type goneDetector struct {
	first       atomic.Pointer[goneAnswer] // the first 410 since the last success; nil if there is none
	goneVersion atomic.Int64               // the handler's UpdatedAt when it was found gone; 0 if it wasn't
	checkedAt   atomic.Int64               // with pass_rejected: when it was last seen to work, in Unix seconds
}

// goneAnswer records a 410 response.
type goneAnswer struct {
	at      time.Time
	message int64
	others  atomic.Bool // other messages also got a 410
}

// isGone reports whether this version of the handler was found gone. Any change to the handler resets that.
func (d *goneDetector) isGone(h *inbox.Handler) bool {
	return d.goneVersion.Load() == h.UpdatedAt.UnixNano()
}

// detectGone updates the detector with a result, and pauses the handler if it is gone. An attempt at a gone handler
// doesn't count as a retry: the message waits until an operator resumes the handler.
func (p *Processor) detectGone(h *inbox.Handler, d *goneDetector, r *inbox.Result) {
	if r.Verdict == inbox.VerdictDone && d.first.Load() != nil {
		d.first.Store(nil)
	}
	if r.Verdict == inbox.VerdictDone && h.PassRejected {
		d.checkedAt.Store(time.Now().Unix())
	}

	if p.cfg.Gone == nil || !r.Gone || r.Verdict != inbox.VerdictRetry {
		return
	}
	if d.isGone(h) {
		r.Uncounted = true
		return
	}

	within := goneWindow
	switch first := d.first.Load(); {
	case h.PassRejected:
		if time.Since(time.Unix(d.checkedAt.Load(), 0)) < goneRecheck {
			return
		}
	case first != nil:
		if r.Message != first.message {
			first.others.Store(true)
		}
		within = time.Since(first.at)
		if within < h.Backoff.Base {
			return // this attempt was probably already in flight at the first 410
		}
		if !first.others.Load() {
			r.Verdict = inbox.VerdictPermanent
			return
		}
	case !d.first.CompareAndSwap(nil, &goneAnswer{at: time.Now(), message: r.Message}):
		return
	}

	ctx, cancel := context.WithTimeout(context.Background(), recordTimeout) // a shutdown must not cancel it
	defer cancel()
	reason := fmt.Sprintf("it answered %d to message %s", http.StatusGone, inbox.FormatMessage(r.Message))
	gone, err := p.cfg.Gone.PauseGone(ctx, h, within, reason)
	if err != nil {
		d.first.Store(nil) // undecided, so start over at the next 410
		p.cfg.Logger.Warn().Str("handler", h.Name).Err(err).Func(spans.Log(r.Traceparent)).
			Msg("can't pause a handler that answered 410")
	}

	if gone {
		d.goneVersion.Store(h.UpdatedAt.UnixNano())
		r.Uncounted = true
	} else if err == nil {
		d.checkedAt.Store(time.Now().Unix())
	}
}
