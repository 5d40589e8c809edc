package processor

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// batch is a set of claims that one statement created: a claim statement, or the insert of the messages (see Express).
type batch struct {
	claims      []inbox.Claim
	snapshot    *inbox.Snapshot
	states      map[int64]*handlerState // by id, for the handlers that have claims in the batch
	claimedAt   time.Time               // local time just before the claim; no lease started earlier
	now         time.Time               // the database's time of the claim
	late        map[inbox.DeliveryID]inbox.Overtaken
	generations map[int64]int // each handler's breaker generation at the claim; nil if no handler has a breaker
	footprints  []footprint   // one for each claim; nil without Config.Sizes
	refresh     sync.Once     // see handlerChanged
}

// add notes that the batch contains claims for the handler.
func (b *batch) add(handler int64, state *handlerState) {
	b.states[handler] = state
	if b.snapshot.Handler(handler).Breaker.Failures > 0 {
		if b.generations == nil {
			b.generations = make(map[int64]int)
		}
		b.generations[handler] = state.breaker.claimed()
	}
}

// read loads the messages of a committed batch of claims and dispatches them.
func (p *Processor) read(workCtx context.Context, b *batch) {
	ctx, cancel := context.WithTimeout(workCtx, ClaimTimeout)
	var messages map[int64]*inbox.Message
	err := p.releaseSurplus(ctx, b)
	if err == nil {
		messages, err = p.prefetch(ctx, b)
	}
	slow := errors.Is(ctx.Err(), context.DeadlineExceeded)
	cancel()

	for _, state := range b.states {
		if slow {
			state.readLimit.Store(max(state.slotQueue.outstanding.Load()/2, 1))
		} else if readLimit := state.readLimit.Load(); readLimit > 0 {
			state.readLimit.Store(readLimit + 1)
		}
	}

	if err != nil {
		if slow { // the store reports any timeout as an unavailable database, but the claim has just succeeded
			err = errSlowLoad
		}
		p.release(b, err)
		return
	}

	p.dispatch(workCtx, b, messages)
}

var errSlowLoad = fmt.Errorf("loading took more than %s; the next claims are smaller", ClaimTimeout)

func (p *Processor) release(b *batch, err error) {
	for handler := range b.states {
		p.polls.answer(handler, nil) // returns what was reserved for polls
	}
	for _, f := range b.footprints {
		f.share.Close()
	}

	p.cfg.Logger.Warn().Err(err).Int("claims", len(b.claims)).
		Msg("can't load claimed messages; releasing the claims")
	for _, c := range b.claims {
		p.finish(b, inbox.Result{Claim: c, Verdict: inbox.VerdictRelease})
	}
}

// dispatch finds the late deliveries of a batch, and passes all deliveries to the modes of their handlers.
func (p *Processor) dispatch(workCtx context.Context, b *batch, messages map[int64]*inbox.Message) {
	ctx, cancel := context.WithTimeout(workCtx, ClaimTimeout)
	err := p.findLate(ctx, b, messages)
	cancel()
	if err != nil {
		p.release(b, err)
		return
	}

	for i, c := range b.claims {
		p.mode(b.snapshot.Handler(c.Handler)).enqueue(b.queued(i, messages))
	}

	for id := range b.states {
		h := b.snapshot.Handler(id)
		p.mode(h).start(workCtx, b, h, messages)
	}
}

// serve occupies one slot of a handler. It attempts queued deliveries one after another until the queue is empty.
func (p *Processor) serve(workCtx context.Context, state *handlerState, t queuedDelivery) {
	growStack()
	for ok := true; ok; {
		result := p.attemptInMemory(workCtx, t)
		p.finish(t.batch, result)
		if isFailure(&result) {
			p.pauseSlot(state, &result)
		}

		t, ok = state.slotQueue.passSlot(state.concurrency(t.batch.snapshot.Handler(t.claim.Handler)))
	}
}

// growStack grows a new goroutine's stack to the 16 KiB that an attempt needs. The runtime would otherwise double it
// several times in the middle of the attempt, and adjust all frames each time.
//
//go:noinline
func growStack() {
	var frame [10 << 10]byte
	runtime.KeepAlive(&frame)
}

// findLate stores in b.late which claims are late. It skips the query if none of the handlers detects late arrivals.
func (p *Processor) findLate(ctx context.Context, b *batch, messages map[int64]*inbox.Message) (err error) {
	var (
		claims []inbox.Claim
		events []inbox.InOrder
	)
	for _, c := range b.claims {
		if event := b.snapshot.Handler(c.Handler).InOrder(messages[c.Message]); event.Key != "" {
			claims = append(claims, c)
			events = append(events, event)
		}
	}

	if len(claims) > 0 {
		b.late, err = p.cfg.Late.Overtaken(ctx, claims, events)
	}
	return err
}

// attempt makes one attempt of a delivery through the Carrier. If the message must not be sent now, the result
// releases or parks the delivery instead.
func (p *Processor) attempt(workCtx context.Context, b *batch, c inbox.Claim, m *inbox.Message) inbox.Result {
	if result, ok := p.admit(workCtx, b, &c, m); !ok {
		p.traceUnsent(b, &result, m)
		return result
	}

	handler := b.snapshot.Handler(c.Handler)
	if handler.BuildsBody() {
		var unsent inbox.Result
		m, unsent = p.outgoing(workCtx, b, c, m)
		if m == nil {
			return unsent
		}
	}

	result := p.send(workCtx, b, c, m)
	if result.Verdict == inbox.VerdictDone {
		result.InOrder = handler.InOrder(m)
	}

	if result.Verdict != inbox.VerdictRelease {
		p.countAttempt(b, handler, &result)
	}
	return result
}

// forward passes a delivery to the Carrier, in a span if tracing is on.
func (p *Processor) forward(
	ctx context.Context, h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message,
) inbox.Result {
	if p.cfg.Tracer == nil {
		return p.cfg.Carrier.Forward(ctx, h, source, c, m)
	}

	ctx, span := p.startAttempt(ctx, h, source, &c, m)
	result := p.cfg.Carrier.Forward(ctx, h, source, c, m)
	spanFor(h).end(span, result)
	return result
}

// admit reports whether a claimed delivery may go to its handler now, and marks the claim if it is late. Otherwise it
// returns the result that releases or parks the delivery.
func (p *Processor) admit(workCtx context.Context, b *batch, c *inbox.Claim, m *inbox.Message) (inbox.Result, bool) {
	if c.Repair {
		return inbox.Result{Claim: *c, Verdict: inbox.VerdictRelease}, false
	}

	handler := b.snapshot.Handler(c.Handler)
	if m == nil {
		return inbox.Result{
			Claim: *c, Verdict: inbox.VerdictPermanent, Class: inbox.ClassRequest,
			Error: "the message no longer exists in the database",
		}, false
	}

	// The lease must last until the attempt ends. Otherwise another processor could claim the delivery while the handler
	// is still processing it.
	if workCtx.Err() != nil || handler.Lease()-time.Since(b.claimedAt) < handler.Timeout || p.mustWait(b, c.Handler) {
		return inbox.Result{Claim: *c, Verdict: inbox.VerdictRelease}, false
	}

	// The handler may have recovered since the failure that started this probe, and would then get it out of order.
	if !c.ProbeUntil.IsZero() && b.now.Add(time.Since(b.claimedAt)).After(c.ProbeUntil) {
		return inbox.Result{Claim: *c, Verdict: inbox.VerdictRelease}, false
	}

	if c.RetryCount == 0 && c.ReplayNo == 0 && !c.Early {
		p.cfg.Metrics.wait.Observe((b.now.Sub(c.ReceivedAt) + time.Since(b.claimedAt)).Seconds())
	}

	if late, ok := b.late[c.DeliveryID]; ok {
		if parksLate(handler, late, *c) {
			p.cfg.Metrics.late.WithLabelValues(handler.Name, "held").Inc()
			return inbox.Result{
				Claim: *c, Verdict: inbox.VerdictPermanent, Class: inbox.ClassLate,
				Error: fmt.Sprintf("not sent: message %d is a newer event and was already delivered", late.By),
			}, false
		}
		p.cfg.Metrics.late.WithLabelValues(handler.Name, "marked").Inc()
		c.LateAfter = late.By
	}

	return inbox.Result{}, true
}

// sourceName returns the name of the claim's source, or "" if the source was deleted.
func (b *batch) sourceName(c inbox.Claim) string {
	if s := b.snapshot.SourceByID(c.SourceID); s != nil {
		return s.Name
	}
	return ""
}

// countAttempt adds a finished attempt to the metrics.
func (p *Processor) countAttempt(b *batch, handler *inbox.Handler, r *inbox.Result) {
	class := string(r.Class)
	if r.Verdict == inbox.VerdictDone {
		class = "ok"
		p.cfg.Metrics.endToEnd.Observe((b.now.Sub(r.ReceivedAt) + time.Since(b.claimedAt)).Seconds())
	}

	p.cfg.Metrics.attempts.WithLabelValues(handler.Name, class).Inc()
	p.cfg.Metrics.attemptSeconds.Observe(r.Duration.Seconds())
}

// parksLate reports whether a late delivery must be parked instead of sent. It is always sent if an operator asked for
// that, either by a replay or by retrying a delivery that was parked as late.
func parksLate(h *inbox.Handler, late inbox.Overtaken, c inbox.Claim) bool {
	return h.Late == inbox.LateHold && !late.Held && c.ReplayNo == 0
}

// mustWait reports whether the handler was paused, got a new URL or had its breaker opened while the delivery waited
// for a slot.
func (p *Processor) mustWait(b *batch, handler int64) bool {
	h := p.cfg.Snapshots.Current().Handler(handler)
	if h != nil && h.Paused {
		return true
	}
	if hasNewURL(b.snapshot.Handler(handler), h) {
		return true
	}

	generation, has := b.generations[handler]
	return has && b.states[handler].breaker.opened(generation)
}

// limitAge parks a failed delivery if its message would be older than the handler's MaxAge at the next attempt.
func (b *batch) limitAge(h *inbox.Handler, r *inbox.Result) {
	ageLimitApplies := h.MaxAge > 0 && !r.Early && !r.Excused
	if !ageLimitApplies {
		return
	}

	ageAtNextAttempt := b.now.Sub(r.ReceivedAt) + time.Since(b.claimedAt) + retries.Delay(h, r)
	if ageAtNextAttempt > h.MaxAge {
		r.Verdict = inbox.VerdictPermanent
		r.Error = inbox.ErrorText(inbox.TooOld + r.Error)
	}
}

// finish passes a result to the recorder. It wakes the claim loop if the handler has capacity for more claims.
func (p *Processor) finish(b *batch, r inbox.Result) {
	r.Ended = b.now.Add(time.Since(b.claimedAt))
	state := b.states[r.Handler]

	if generation, ok := b.generations[r.Handler]; ok && state.breaker.finished(generation, &r) {
		p.logBreaker(&state.breaker, b.snapshot.Handler(r.Handler).Name, &r)
	}
	if r.Verdict == inbox.VerdictRetry {
		r.SentTo = b.snapshot.Handler(r.Handler)
		if !hasNewURL(r.SentTo, p.cfg.Snapshots.Current().Handler(r.Handler)) { // or the delay won't apply
			b.limitAge(r.SentTo, &r)
		}
	}

	p.recorder.put(r)
	if hasWaitedInLane(&r) {
		p.recorder.hurry()
	}

	switch delay, ok := state.slotQueue.finished(); {
	case !ok:
	case delay == 0:
		p.Wake()
	default:
		time.AfterFunc(delay, p.Wake)
	}
}
