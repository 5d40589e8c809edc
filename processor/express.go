package processor

import (
	"cmp"
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// reservation is the capacity that one handler has reserved for a batch of messages or results that is being stored.
type reservation struct {
	state    *handlerState
	hold     *inbox.Hold
	reserved int // the number of deliveries
}

// openExpress enables or disables Express. Attempts that Express starts run under workCtx.
func (p *Processor) openExpress(workCtx context.Context, expressOpen bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.workCtx = workCtx
	p.expressOpen = expressOpen
}

// Express arranges for deliveries to be claimed by the same statement that stores their messages, up to each handler's
// free capacity. This saves a claim statement and a read of messages that are still in memory. A delivery that
// has to wait for an earlier one with its ordering key is not claimed.
//
// The caller must call the returned function exactly once, with the result of the insert. It passes nil if the insert
// failed or its outcome is unknown. If the claims were committed anyway, the next claim statement releases them.
func (p *Processor) Express(snapshot *inbox.Snapshot, messages []inbox.Message) (stored func([]inbox.Stored)) {
	started := time.Now()
	token := newToken()

	p.mu.Lock()
	defer p.mu.Unlock()

	reservations := p.reserve(snapshot, messages, token)
	if !p.expressOpen { // Run may already be in attempts.Wait, and calling Add at that point would be a race
		return func([]inbox.Stored) {}
	}

	workCtx := p.workCtx
	p.attempts.Add(1)
	return func(stored []inbox.Stored) {
		defer p.attempts.Done()

		b := &batch{snapshot: snapshot, states: make(map[int64]*handlerState), claimedAt: started}
		read := b.addStored(messages, stored, reservations, token)
		p.returnUnused(reservations)

		if len(b.claims) > 0 {
			p.cfg.Metrics.transitions.WithLabelValues(string(inbox.Processing)).Add(float64(len(b.claims)))
			p.reserveSmall(b, read, nil)
			p.attempts.Go(func() { p.dispatch(workCtx, b, read) })
		}
	}
}

// reserve marks the routes whose deliveries the insert should claim, and reserves capacity for each. It returns the
// reservations by handler id.
func (p *Processor) reserve(
	snapshot *inbox.Snapshot, messages []inbox.Message, token inbox.Token,
) map[int64]*reservation {
	reservations := make(map[int64]*reservation)
	for i := range messages {
		for j := range messages[i].Routes {
			r := &messages[i].Routes[j]
			r.Hold = p.reserveOne(reservations, snapshot.Handler(r.HandlerID), token)
			r.ClaimSeq = 0
		}
	}
	return reservations
}

// reserveOne adds a delivery to its handler's reservation. It returns nil if the delivery must not be claimed now.
func (p *Processor) reserveOne(reservations map[int64]*reservation, h *inbox.Handler, token inbox.Token) *inbox.Hold {
	e := reservations[h.ID]
	if e == nil {
		e = p.newReservation(h, token)
		reservations[h.ID] = e
	}

	if e.state == nil || !e.state.slotQueue.reserve() {
		return nil
	}
	e.reserved++
	return e.hold
}

// returnUnused frees the capacity for which nothing was claimed, such as for a duplicate or an empty lane. No result
// follows for it, so the claim loop is woken if it waits for capacity.
func (p *Processor) returnUnused(reservations map[int64]*reservation) {
	for _, e := range reservations {
		if e.reserved > 0 {
			e.state.slotQueue.outstanding.Add(int64(-e.reserved))
			if e.state.slotQueue.moreReady.Load() {
				p.Wake()
			}
		}
	}
}

// addReserved adds a claim that has used its handler's reservation.
func (b *batch) addReserved(c inbox.Claim, e *reservation) {
	e.reserved--
	if b.states[c.Handler] == nil {
		b.add(c.Handler, e.state)
	}
	b.claims = append(b.claims, c)
}

// addStored adds the claims that the insert created to the batch. It returns their messages by message number.
func (b *batch) addStored(
	messages []inbox.Message, stored []inbox.Stored, reservations map[int64]*reservation, token inbox.Token,
) map[int64]*inbox.Message {
	claimed := make(map[int64]*inbox.Message)
	for i := range stored {
		m := messages[i]
		m.ID = stored[i].ID
		for _, r := range m.Routes {
			if r.ClaimSeq == 0 {
				continue
			}

			b.now = m.ReceivedAt
			claimed[m.ID] = &m
			claim := inbox.Claim{
				Message: m.ID, Handler: r.HandlerID, SourceID: m.SourceID,
				Token: token, ClaimSeq: r.ClaimSeq, Installation: b.snapshot.Installation,
				ReceivedAt: m.ReceivedAt, NextRetryTime: m.ReceivedAt, MaxRetryCount: r.MaxRetryCount,
			}
			if r.InOrder {
				claim.OrderingKey = cmp.Or(r.LaneKey, m.OrderingKey)
			}
			b.addReserved(claim, reservations[r.HandlerID])
		}
	}
	return claimed
}

// newReservation returns an empty reservation for a handler. Its state is nil if the handler's deliveries must go
// through the claim loop.
func (p *Processor) newReservation(h *inbox.Handler, token inbox.Token) *reservation {
	state := p.handlers[h.ID]
	if !p.expressOpen || state == nil {
		return &reservation{}
	}

	if h.Paused {
		return &reservation{}
	}

	isLimitedOrDelayed := h.Rate() > 0 || h.TenantRate > 0 || h.Delay > 0
	if isLimitedOrDelayed || !p.mode(h).allowsExpress(h) {
		return &reservation{}
	}

	// An open breaker allows at most one slot.
	breakerIsOpen := h.Breaker.Failures > 0 && state.breaker.slots(2, h.Breaker) < 2
	if breakerIsOpen {
		return &reservation{}
	}

	return &reservation{state: state, hold: &inbox.Hold{Owner: p.cfg.Owner, Token: token, Lease: h.Lease()}}
}
