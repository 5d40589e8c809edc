package processor

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// reservation is the capacity that one handler has reserved for a batch of messages that is being stored.
type express struct {
	state    *handlerState
	hold     *inbox.Hold
	reserved int // the number of deliveries
}

// openExpress enables or disables Express. Attempts that Express starts run under workCtx.
func (p *Processor) openExpress(work context.Context, open bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.work, p.open = work, open
}

// Express arranges for deliveries to be claimed by the same statement that stores their messages, up to each handler's
// free capacity. This saves a claim statement and a read of messages that are still in memory.
//
// The caller must call the returned function exactly once, with the result of the insert. It passes nil if the insert
// failed or its outcome is unknown. If the claims were committed anyway, their leases expire, as if this instance had
// crashed.
func (p *Processor) Express(snapshot *inbox.Snapshot, messages []inbox.Message) (stored func([]inbox.Stored)) {
	started, token := time.Now(), newToken()
	p.mu.Lock()
	defer p.mu.Unlock()
	taken := p.reserve(snapshot, messages, token)
	if !p.open { // Run may already be in attempts.Wait, and calling Add at that point would be a race
		return func([]inbox.Stored) {}
	}
	work := p.work
	p.attempts.Add(1)
	return func(stored []inbox.Stored) {
		defer p.attempts.Done()
		b := &batch{snapshot: snapshot, states: make(map[int64]*handlerState), claimedAt: started}
		read := b.addStored(messages, stored, taken, token)
		for _, e := range taken {
			if e.reserved > 0 { // unused: the message was a duplicate or was not stored
				e.state.line.inHand.Add(int64(-e.reserved))
			}
		}
		if len(b.claims) > 0 {
			p.cfg.Metrics.transitions.WithLabelValues(string(inbox.Processing)).Add(float64(len(b.claims)))
			p.attempts.Go(func() { p.dispatch(work, b, read) })
		}
	}
}

// reserve marks the routes whose deliveries the insert should claim, and reserves capacity for each. It returns the
// reservations by handler id.
func (p *Processor) reserve(
	snapshot *inbox.Snapshot, messages []inbox.Message, token inbox.Token,
) map[int64]*express {
	taken := make(map[int64]*express)
	for i := range messages {
		for j := range messages[i].Routes {
			r := &messages[i].Routes[j]
			r.Hold, r.ClaimSeq = nil, 0
			e := taken[r.HandlerID]
			if e == nil {
				e = p.mayExpress(snapshot.Handler(r.HandlerID), token)
				taken[r.HandlerID] = e
			}
			if e.state != nil && !r.InOrder && e.state.line.reserve() {
				r.Hold = e.hold
				e.reserved++
			}
		}
	}
	return taken
}

// addStored adds the claims that the insert created to the batch. It returns their messages by message number.
func (b *batch) addStored(
	messages []inbox.Message, stored []inbox.Stored, taken map[int64]*express, token inbox.Token,
) map[int64]*inbox.Message {
	claimed := make(map[int64]*inbox.Message)
	for i := range stored {
		m := messages[i]
		m.ID = stored[i].ID
		for _, r := range m.Routes {
			if r.ClaimSeq == 0 {
				continue
			}
			e := taken[r.HandlerID]
			e.reserved--
			if b.states[r.HandlerID] == nil {
				b.add(r.HandlerID, e.state)
			}
			b.now, claimed[m.ID] = m.ReceivedAt, &m
			b.claims = append(b.claims, inbox.Claim{
				DeliveryID: inbox.DeliveryID{Message: m.ID, Handler: r.HandlerID}, SourceID: m.SourceID,
				Token: token, ClaimSeq: r.ClaimSeq,
				ReceivedAt: m.ReceivedAt, NextRetryTime: m.ReceivedAt, MaxRetryCount: r.MaxRetryCount,
			})
		}
	}
	return claimed
}

// newReservation returns an empty reservation for a handler. Its state is nil if the handler's deliveries must go
// through the claim loop.
func (p *Processor) mayExpress(h *inbox.Handler, token inbox.Token) *express {
	state := p.handlers[h.ID]
	if !p.open || state == nil || h.Paused || state.departure.isGone(h) || h.RateLimit > 0 || !p.cfg.Serves(h) ||
		h.Breaker.Failures > 0 && state.breaker.slots(2, h.Breaker) < 2 { // an open breaker allows at most one slot
		return &express{}
	}
	return &express{state: state, hold: &inbox.Hold{Owner: p.cfg.Owner, Token: token, Lease: h.Lease()}}
}
