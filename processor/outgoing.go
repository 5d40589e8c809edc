package processor

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/spans"
)

// Some handlers receive a body that inboxd builds; see inbox.Handler.BuildsBody. Such a body is built for each attempt,
// and is stored before it is sent. So the timeline has it even if the instance crashes, or if a worker reports the
// result to another instance.

// Builder builds the bodies that handlers receive.
type Builder interface {
	// Outgoing returns a copy of m with the body that the handler receives. Unless ctx has ended, an error means that no
	// attempt can succeed with the handler's current settings. The error contains no part of the message.
	Outgoing(ctx context.Context, h *inbox.Handler, source *inbox.Source, m *inbox.Message) (*inbox.Message, error)
}

// SentStore keeps the bodies that were built for attempts.
type SentStore interface {
	// StoreSent stores the bodies of current claims, and returns the deliveries of those claims.
	StoreSent(ctx context.Context, bodies []inbox.SentBody) ([]inbox.DeliveryID, error)
}

// outgoing builds and stores the body for one attempt. If the message must not be sent, it returns nil and the result
// of the attempt.
func (p *Processor) outgoing(
	workCtx context.Context, b *batch, c inbox.Claim, m *inbox.Message,
) (*inbox.Message, inbox.Result) {
	out, result := p.build(workCtx, b, c, m)
	if out == nil {
		return nil, result
	}

	stored, err := b.states[c.Handler].sentWriter.write(workCtx, p.cfg.Sent, sentBody(c, out))
	if result, ok := p.admitStored(workCtx, b, c, out, stored, err); !ok {
		return nil, result
	}
	return out, inbox.Result{}
}

func sentBody(c inbox.Claim, m *inbox.Message) inbox.SentBody {
	return inbox.SentBody{DeliveryID: c.DeliveryID, Token: c.Token, Body: m.Body}
}

// build returns the message as the handler receives it, or nil and the result that releases or parks the delivery.
func (p *Processor) build(
	workCtx context.Context, b *batch, c inbox.Claim, m *inbox.Message,
) (*inbox.Message, inbox.Result) {
	h := b.snapshot.Handler(c.Handler)
	release := inbox.Result{Claim: c, Verdict: inbox.VerdictRelease}
	if p.handlerChanged(workCtx, b, c) {
		return nil, release
	}

	// Attempts wait for each other's bodies, but only while enough of the lease is left to send the message.
	ctx, cancel := context.WithDeadline(workCtx, b.claimedAt.Add(h.Lease()-h.Timeout))
	defer cancel()
	started := time.Now()
	err := errNoBuilder
	if p.cfg.Builder != nil && p.cfg.Sent != nil {
		var out *inbox.Message
		if out, err = p.cfg.Builder.Outgoing(ctx, h, b.snapshot.SourceByID(c.SourceID), m); err == nil {
			p.keepReceipt(out, m)
			return out, inbox.Result{}
		}
	}

	if errors.Is(err, ctx.Err()) {
		return nil, release
	}

	result := inbox.Result{
		Claim: c, Verdict: inbox.VerdictPermanent, Class: inbox.ClassRequest, Error: inbox.ErrorText(err.Error()),
		Duration: time.Since(started),
	}
	p.countAttempt(b, h, &result)
	p.traceUnsent(b, &result, m)
	return nil, result
}

var errNoBuilder = errors.New("this program can't build the body that the handler receives")

// handlerChanged reports whether the handler has changed since the claim. An operator who corrects a transform often
// retries in the same second, before this instance has polled for changes. So a retry loads the changes first.
func (p *Processor) handlerChanged(workCtx context.Context, b *batch, c inbox.Claim) bool {
	if c.NextRetryTime.After(c.ReceivedAt) {
		b.refresh.Do(func() {
			ctx, cancel := context.WithTimeout(workCtx, ClaimTimeout)
			defer cancel()
			_ = p.cfg.Refresh(ctx) // if the database is unreachable, storing the body reports that
		})
	}

	was := b.snapshot.Handler(c.Handler)
	is := p.cfg.Snapshots.Current().Handler(c.Handler)
	return is != nil && (is.Transform != was.Transform || !is.UpdatedAt.Equal(was.UpdatedAt))
}

// admitStored is like admit, after StoreSent has returned stored and err for the delivery's body.
func (p *Processor) admitStored(
	workCtx context.Context, b *batch, c inbox.Claim, m *inbox.Message, stored []inbox.DeliveryID, err error,
) (inbox.Result, bool) {
	h := b.snapshot.Handler(c.Handler)
	if err != nil && workCtx.Err() == nil {
		result := inbox.Result{
			Claim: c, Verdict: inbox.VerdictRetry, Uncounted: true, Class: inbox.ClassRequest,
			Delay: h.Backoff.Jittered(c.RetryCount), Error: "not sent: inboxd can't store the body; see its log",
		}
		p.countAttempt(b, h, &result)
		p.traceUnsent(b, &result, m)
		p.cfg.Logger.Warn().Err(err).Stringer("delivery", c.DeliveryID).Func(spans.Log(result.Traceparent)).
			Msg("can't store the body of an attempt")
		return result, false
	}

	leaseTooShort := h.Lease()-time.Since(b.claimedAt) < h.Timeout
	if !slices.Contains(stored, c.DeliveryID) || leaseTooShort || p.mustWait(b, c.Handler) {
		return inbox.Result{Claim: c, Verdict: inbox.VerdictRelease}, false
	}
	return inbox.Result{}, true
}

// maxBuildTime limits how long the bodies for one hand-out are built. It is well below minWait, so that the polls are
// still waiting afterwards.
const maxBuildTime = minWait / 4

// outgoingPulled gives the deliveries of a pull handler their bodies, and returns those that can be handed out. It
// finishes the others.
func (p *Processor) outgoingPulled(workCtx context.Context, b *batch, deliveries []inbox.Pulled) []inbox.Pulled {
	var (
		built   []inbox.Pulled
		bodies  []inbox.SentBody
		size    int
		started = time.Now()
	)

	for i, d := range deliveries {
		if i > 0 && (size >= maxSentBytes || time.Since(started) > maxBuildTime) {
			p.finish(b, inbox.Result{Claim: d.Claim, Verdict: inbox.VerdictRelease})
			continue
		}

		var result inbox.Result
		d.Content, result = p.build(workCtx, b, d.Claim, d.Content)
		if d.Content == nil {
			p.finish(b, result)
			continue
		}

		built = append(built, d)
		bodies = append(bodies, sentBody(d.Claim, d.Content))
		size += len(d.Content.Body)
	}
	if len(built) == 0 {
		return nil
	}

	ctx, cancel := context.WithTimeout(workCtx, ClaimTimeout)
	defer cancel()
	stored, err := p.cfg.Sent.StoreSent(ctx, bodies)

	return slices.DeleteFunc(built, func(d inbox.Pulled) bool {
		result, ok := p.admitStored(workCtx, b, d.Claim, d.Content, stored, err)
		if !ok {
			p.finish(b, result)
		}
		return !ok
	})
}
