package processor

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// rises reports whether the handler may get more slots than its concurrency.
func rises(h *inbox.Handler) bool { return h.PassRejected && h.MaxConcurrency > h.Concurrency }

// concurrency returns how many attempts may be in flight.
func (s *handlerState) concurrency(h *inbox.Handler) int {
	if !h.PassRejected {
		return h.Concurrency
	}

	s.limitMu.Lock()
	defer s.limitMu.Unlock()
	if rises(h) {
		return s.limit.Slots(h, s.rise.Slots(h, time.Now()))
	}
	return s.limit.Slots(h, h.Concurrency)
}

// slots returns the number of concurrent attempts to claim deliveries for.
func (s *handlerState) slots(h *inbox.Handler) int {
	if readLimit := int(s.readLimit.Load()); readLimit > 0 {
		return min(s.concurrency(h), readLimit)
	}
	return s.concurrency(h)
}

// send forwards a delivery, and lets the result change the handler's slots.
func (p *Processor) send(ctx context.Context, b *batch, c inbox.Claim, m *inbox.Message) inbox.Result {
	h := b.snapshot.Handler(c.Handler)
	state := b.states[c.Handler]

	request, accepted := state.begin(h)
	result := p.forward(ctx, h, b.sourceName(c), c, m)
	if setback := state.observe(h, request, accepted, &result); setback != "" {
		p.cfg.Logger.Info().Str("handler", h.Name).Str("reason", string(setback)).
			Msg("a handler's slots stay below its max_concurrency for 15 minutes")
	}
	return result
}

// begin returns what observe needs to know of the time before an attempt.
func (s *handlerState) begin(h *inbox.Handler) (request retries.Request, accepted time.Time) {
	if !h.PassRejected {
		return request, accepted
	}

	s.limitMu.Lock()
	defer s.limitMu.Unlock()
	if rises(h) {
		request = s.rise.Send(h, time.Now())
	}
	return request, s.outage.LastAccepted()
}

func (s *handlerState) observe(
	h *inbox.Handler, request retries.Request, accepted time.Time, r *inbox.Result,
) retries.Setback {
	if !h.PassRejected {
		return ""
	}

	s.limitMu.Lock()
	defer s.limitMu.Unlock()

	now := time.Now()
	s.outage.Observe(r, accepted, now)
	if r.Verdict != inbox.VerdictRelease {
		// While a slot waits for memory, the pace of the answers is inboxd's, and not the handler's.
		lacksMemory := r.Verdict == inbox.VerdictDone && len(s.loadTurn) > 0
		s.limit.Observe(h, r, s.slotQueue.outstanding.Load() > 1 && !lacksMemory, now)
	}

	if !rises(h) {
		return ""
	}
	return s.rise.Observe(h, request, r, now)
}

// pauseSlot keeps a slot unused after a failure, if a rise calls for that. It doesn't delay a stop.
func (p *Processor) pauseSlot(state *handlerState, failure *inbox.Result) {
	state.limitMu.Lock()
	pause := state.rise.Pause(failure, time.Now())
	state.limitMu.Unlock()

	if pause > 0 {
		select {
		case <-time.After(pause):
		case <-p.stopped:
		}
	}
}

// presentSlots returns the slots of the handlers at which their number can change.
func (p *Processor) presentSlots() map[*inbox.Handler]int {
	snapshot := p.cfg.Snapshots.Current()
	present := make(map[*inbox.Handler]int)

	p.mu.Lock()
	defer p.mu.Unlock()
	for id, state := range p.handlers {
		if h := snapshot.Handler(id); h != nil && h.PassRejected && !h.Pull {
			present[h] = state.concurrency(h)
		}
	}
	return present
}

// reportSlots implements the argument of Config.WatchSlots.
func (p *Processor) reportSlots() (lowered map[int64]int, rising map[int64]tally.Rise) {
	lowered = make(map[int64]int)
	rising = make(map[int64]tally.Rise)
	present := p.presentSlots()

	p.mu.Lock()
	defer p.mu.Unlock()
	for h, slots := range present {
		if slots < h.Concurrency {
			lowered[h.ID] = slots
		}
		if state := p.handlers[h.ID]; state != nil && rises(h) {
			state.limitMu.Lock()
			rising[h.ID] = state.rise.Report(h, &state.limit, time.Now())
			state.limitMu.Unlock()
		}
	}
	return lowered, rising
}
