package processor

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// reservation is the capacity that one handler has reserved for a batch of messages that is being stored.
type reservation struct {
	state    *handlerState
	hold     *inbox.Hold
	reserved int // the number of deliveries
}

// openExpress enables or disables Express. Attempts that Express starts run under workCtx.
func (p *Processor) openExpress(workCtx context.Context, expressOpen bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.workCtx, p.expressOpen = workCtx, expressOpen
}

// Express arranges for deliveries to be claimed by the same statement that stores their messages, up to each handler's
// free capacity. This saves a claim statement and a read of messages that are still in memory. A delivery that
// has to wait for an earlier one with its ordering key is not claimed.
//
// The caller must call the returned function exactly once, with the result of the insert. It passes nil if the insert
// failed or its outcome is unknown. If the claims were committed anyway, their leases expire, as if this instance had
// crashed.
func (p *Processor) Express(snapshot *inbox.Snapshot, messages []inbox.Message) (stored func([]inbox.Stored)) {
	started, token := time.Now(), newToken()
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
		for _, e := range reservations {
			if e.reserved > 0 { // unused: the message was a duplicate, was not stored, or waits in its lane
				e.state.slotQueue.outstanding.Add(int64(-e.reserved))
			}
		}
		if len(b.claims) > 0 {
			p.cfg.Metrics.transitions.WithLabelValues(string(inbox.Processing)).Add(float64(len(b.claims)))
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
			r.Hold, r.ClaimSeq = nil, 0
			e := reservations[r.HandlerID]
			if e == nil {
				e = p.newReservation(snapshot.Handler(r.HandlerID), token)
				reservations[r.HandlerID] = e
			}
			if e.state != nil && e.state.slotQueue.reserve() {
				r.Hold = e.hold
				e.reserved++
			}
		}
	}
	return reservations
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
			e := reservations[r.HandlerID]
			e.reserved--
			if b.states[r.HandlerID] == nil {
				b.add(r.HandlerID, e.state)
			}
			b.now, claimed[m.ID] = m.ReceivedAt, &m
			claim := inbox.Claim{
				DeliveryID: inbox.DeliveryID{Message: m.ID, Handler: r.HandlerID}, SourceID: m.SourceID,
				Token: token, ClaimSeq: r.ClaimSeq, Installation: b.snapshot.Installation,
				ReceivedAt: m.ReceivedAt, NextRetryTime: m.ReceivedAt, MaxRetryCount: r.MaxRetryCount,
			}
			if r.InOrder {
				claim.OrderingKey = m.OrderingKey
			}
			b.claims = append(b.claims, claim)
		}
	}
	return claimed
}

// newReservation returns an empty reservation for a handler. Its state is nil if the handler's deliveries must go
// through the claim loop.
func (p *Processor) newReservation(h *inbox.Handler, token inbox.Token) *reservation {
	state := p.handlers[h.ID]
	if !p.expressOpen || state == nil || h.Paused || state.goneDetector.isGone(h) ||
		h.Rate() > 0 || h.TenantRate > 0 || h.Delay > 0 || !p.mode(h).allowsExpress(h) ||
		h.Breaker.Failures > 0 && state.breaker.slots(2, h.Breaker) < 2 { // an open breaker allows at most one slot
		return &reservation{}
	}
	return &reservation{state: state, hold: &inbox.Hold{Owner: p.cfg.Owner, Token: token, Lease: h.Lease()}}
}
