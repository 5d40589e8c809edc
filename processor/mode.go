package processor

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// mode is how claimed deliveries reach a handler: inboxd pushes them, or workers pull them. Pauses, rate limits,
// breakers and order work in the same way for both.
type mode interface {
	// serves reports whether this instance can claim deliveries for the handler now.
	serves(h *inbox.Handler) bool
	// allowsExpress reports whether the insert may claim the handler's deliveries now.
	allowsExpress(h *inbox.Handler) bool
	// needsRotation reports whether a due delivery of the handler keeps a poll from skipping its rotation.
	needsRotation(h *inbox.Handler) bool
	// room returns how many deliveries to claim. If there is no room, soon reports whether to check again before the
	// next poll.
	room(h *inbox.Handler, state *handlerState, now time.Time) (free int, soon bool)
	// enqueue is called for each claim of a batch, before start.
	enqueue(d queuedDelivery)
	// start passes the batch's deliveries on to the handler. It doesn't wait for their results.
	start(workCtx context.Context, b *batch, h *inbox.Handler, messages map[int64]*inbox.Message)
}

// mode returns the handler's mode. The Carrier tells apart the kinds of handler that inboxd pushes to.
func (p *Processor) mode(h *inbox.Handler) mode {
	if h.Pull {
		return pullMode{p}
	}
	return pushMode{p}
}

// pushMode makes attempts in the handler's slots.
type pushMode struct{ p *Processor }

func (m pushMode) serves(h *inbox.Handler) bool        { return m.p.cfg.Serves(h) }
func (m pushMode) allowsExpress(h *inbox.Handler) bool { return m.serves(h) }
func (pushMode) needsRotation(*inbox.Handler) bool     { return true }

func (pushMode) room(h *inbox.Handler, state *handlerState, now time.Time) (free int, soon bool) {
	free = state.slotQueue.capacity(state.slots(h), now)
	return free, free <= 0 && state.slotQueue.full()
}

func (pushMode) enqueue(d queuedDelivery) { d.batch.states[d.claim.Handler].slotQueue.enqueue(d) }

func (m pushMode) start(workCtx context.Context, b *batch, h *inbox.Handler, _ map[int64]*inbox.Message) {
	state := b.states[h.ID]
	slots := state.concurrency(h)
	for t, ok := state.slotQueue.acquireSlot(slots); ok; t, ok = state.slotQueue.acquireSlot(slots) {
		m.p.attempts.Go(func() { m.p.serve(workCtx, state, t) })
	}
}

// pullMode hands deliveries to the polls that wait for them.
type pullMode struct{ p *Processor }

func (m pullMode) serves(h *inbox.Handler) bool        { return m.p.polls.demand(h.ID) > 0 }
func (pullMode) allowsExpress(*inbox.Handler) bool     { return false }
func (m pullMode) needsRotation(h *inbox.Handler) bool { return m.serves(h) }

// room is 0 while an earlier claim is being read, because that claim may answer all waiting polls.
func (m pullMode) room(h *inbox.Handler, state *handlerState, _ time.Time) (free int, soon bool) {
	if state.slotQueue.outstanding.Load() > 0 {
		return 0, false
	}

	free = m.p.polls.demand(h.ID)
	if readLimit := int(state.readLimit.Load()); readLimit > 0 {
		free = min(free, readLimit)
	}
	return free, false
}

func (pullMode) enqueue(queuedDelivery) {} // a pulled delivery needs no slot

func (m pullMode) start(workCtx context.Context, b *batch, h *inbox.Handler, messages map[int64]*inbox.Message) {
	if h.BuildsBody() { // building must not delay the batch's other handlers
		m.p.attempts.Go(func() { m.p.handOut(workCtx, b, h, messages) })
		return
	}
	m.p.handOut(workCtx, b, h, messages)
}
