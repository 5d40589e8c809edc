package processor

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// PaceStore enforces handlers' rate limits across all instances. An instance asks for a number of attempts, and the
// store grants as many as the limit allows.
type PaceStore interface {
	Pace(ctx context.Context, asks []inbox.PaceAsk) ([]inbox.Pace, error)
}

// grantInterval is the minimum time between an instance's requests while it is granted fewer attempts than it asks
// for.
const grantInterval = 100 * time.Millisecond

// rateBudget tracks the granted attempts that this instance has left for a handler with a rate limit.
type rateBudget struct {
	left   int
	wanted int // the number of attempts in the latest request
	askAt  time.Time
}

// claimed subtracts n used attempts. If no more deliveries are ready, the unused attempts are dropped. One is kept, so
// that an idle instance can deliver the next message without asking first.
func (p *rateBudget) claimed(n int, more bool) {
	p.left -= n
	if !more {
		p.left = min(p.left, 1)
	}
}

// ask returns how many attempts to request now, or 0 if no request is needed or allowed yet.
func (p *rateBudget) ask(free int, rate float64, backlog bool) int {
	if p.left > 0 || time.Now().Before(p.askAt) {
		return 0
	}

	p.wanted = 1 // without a backlog, there may be nothing to deliver
	if backlog {
		p.wanted = max(free, int(rate*grantInterval.Seconds()))
	}
	return p.wanted
}

// applyRateLimit returns how many free slots a handler with a rate limit may use now. It never blocks. If the budget
// is used up, it appends an entry to asks, which requests more budget from the database. New budget wakes the claim
// loop.
func (p *Processor) applyRateLimit(
	h *inbox.Handler, state *handlerState, free int, asks []inbox.PaceAsk,
) (int, []inbox.PaceAsk) {
	if !p.awaitingGrants {
		if n := state.rateBudget.ask(free, h.Rate(), !state.cursor.last.IsZero()); n > 0 {
			asks = append(asks, inbox.PaceAsk{HandlerID: h.ID, Rate: h.Rate(), Wanted: n})
		}
	}
	return min(free, state.rateBudget.left), asks
}

// receiveGrants applies the reply to the latest request, if it has arrived.
func (p *Processor) receiveGrants() {
	select {
	case grants := <-p.grants:
		p.awaitingGrants = false
		for _, g := range grants {
			rateBudget := &p.handlers[g.HandlerID].rateBudget
			rateBudget.left = g.Given
			if g.Given < rateBudget.wanted {
				wait := max(g.Next, grantInterval)
				rateBudget.askAt = time.Now().Add(wait)
				time.AfterFunc(wait, p.Wake)
			}
		}
	default:
	}
}

func (p *Processor) requestGrants(workCtx context.Context, asks []inbox.PaceAsk) {
	if len(asks) > 0 {
		p.awaitingGrants = true
		p.attempts.Go(func() { p.fetchGrants(workCtx, asks) })
	}
}

func (p *Processor) fetchGrants(ctx context.Context, asks []inbox.PaceAsk) {
	ctx, cancel := context.WithTimeout(ctx, ClaimTimeout)
	defer cancel()

	grants, err := p.cfg.Paces.Pace(ctx, asks)
	if err != nil {
		p.cfg.Logger.Warn().Err(err).Msg("can't check rate limits; deliveries to handlers with a rate limit wait")
		for _, a := range asks {
			grants = append(grants, inbox.Pace{HandlerID: a.HandlerID, Next: pollMin})
		}
	}

	p.grants <- grants
	p.Wake()
}
