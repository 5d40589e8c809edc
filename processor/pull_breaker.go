package processor

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A worker may report to another instance than the one that handed out its delivery, or never report. So the breaker of
// a pull handler counts the results that this instance receives, and looks up its own trial in the database.

// breakerOf returns a handler's breaker, or nil if the claim loop hasn't seen the handler yet.
func (p *Processor) breakerOf(handler int64) *breaker {
	p.mu.Lock()
	defer p.mu.Unlock()
	if state := p.handlers[handler]; state != nil {
		return &state.breaker
	}
	return nil
}

// handedOut remembers the claim if it is a trial.
func (b *breaker) handedOut(generation int, c inbox.Claim) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.trying && generation == b.generation {
		b.trial = inbox.ClaimRef{DeliveryID: c.DeliveryID, Token: c.Token}
	}
}

// pulledTrial returns the trial that a worker has, if there is one, and the current generation.
func (b *breaker) pulledTrial() (trial inbox.ClaimRef, generation int, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.trial, b.generation, b.trying && b.trial != inbox.ClaimRef{}
}

// reported is finished for a worker's result, whose generation is unknown. An open breaker considers only its own
// trial, and the success of a delivery that was claimed after the latest failure.
func (b *breaker) reported(settings inbox.Breaker, r *inbox.Result) (changed bool) {
	b.slots(1, settings) // applies changed settings

	b.mu.Lock()
	generation := b.generation
	isTrial := b.trying && b.trial == inbox.ClaimRef{DeliveryID: r.DeliveryID, Token: r.Token}
	claimedSinceFailure := time.Now().Add(-r.Duration).After(b.trialAt.Add(-settings.Pause))
	succeededSinceFailure := claimedSinceFailure && r.Verdict == inbox.VerdictDone
	counts := !b.open || isTrial || succeededSinceFailure
	if !counts && b.passRejected.Load() { // it may have gone past the breaker
		failed, known := b.blamesHandler(r)
		r.Uncounted = failed
		counts = claimedSinceFailure && known && !failed
	}
	b.mu.Unlock()

	return counts && b.finished(generation, r)
}

// followTrials ends the trials whose claim has ended without a report to this instance.
func (p *Processor) followTrials(ctx context.Context, handlers []int64) error {
	for _, id := range handlers {
		h := p.cfg.Snapshots.Current().Handler(id)
		breaker := p.breakerOf(id)
		if h == nil || breaker == nil {
			continue
		}

		trial, generation, ok := breaker.pulledTrial()
		if !ok {
			continue
		}

		claims, _, err := p.cfg.Pulls.Claims(ctx, []inbox.ClaimRef{trial})
		if err != nil {
			return err
		}

		r := inbox.Result{Verdict: inbox.VerdictRelease}
		switch claims[trial.DeliveryID].Status {
		case inbox.Processing:
			continue
		case inbox.Done:
			r.Verdict = inbox.VerdictDone
		case inbox.Failed:
			r.Verdict = inbox.VerdictRetry
			r.Error = "the latest trial failed, or its lease expired"
		}

		if breaker.finished(generation, &r) {
			p.logBreaker(breaker, h.Name, &r)
		}
		p.Wake()
	}
	return nil
}
