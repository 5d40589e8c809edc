package processor

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// With pass_rejected, an open breaker holds back only the failed deliveries. Its trials would take the bad messages
// that have opened it, so it also lets the newest message through that was never tried, and the probes of a lane.

// pastGeneration is the breaker's generation for such attempts.
const pastGeneration = -1

// pastWant asks for one delivery past an open breaker.
type pastWant struct {
	inbox.Want
	onlyProbe bool
}

// letsPast reports whether the breaker is open and lets a delivery through now, and whether that must be a probe.
func (b *breaker) letsPast(now time.Time) (onlyProbe, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	onlyProbe = now.Before(b.untriedAt)
	return onlyProbe, b.open && (!onlyProbe || now.Before(b.probeUntil))
}

// letPast starts the pause after a claim past the breaker. That claim ignores tenants, so it keeps to their rate.
func (b *breaker) letPast(h *inbox.Handler, found bool) {
	b.mu.Lock()
	defer b.mu.Unlock()

	pause := retries.UntriedEvery
	switch {
	case !found:
		pause = pollMin
	case h.TenantRate > 0:
		pause = max(pause, time.Duration(min(1/h.TenantRate, 1e6)*float64(time.Second)))
	}

	b.untriedAt = time.Now().Add(pause)
}

// finishedPast is finished for an attempt that went past the breaker. The caller must lock b.mu.
func (b *breaker) finishedPast(r *inbox.Result, failed bool) (closed bool) {
	if b.open && !failed {
		b.reset(false)
		return true
	}
	r.Uncounted = r.Uncounted || failed
	return false
}

// claimPast claims and starts a delivery past a handler's open breaker.
func (p *Processor) claimPast(ctx, workCtx context.Context, snapshot *inbox.Snapshot, w pastWant) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), ClaimTimeout) // see runClaim
	defer cancel()
	started := time.Now()
	state := p.state(w.HandlerID)
	claims, now, err := p.cfg.Breakers.ClaimPending(ctx, p.cfg.Owner, newToken(), w.Want, w.onlyProbe)
	if err != nil {
		p.cfg.Logger.Warn().Err(err).Msg("can't claim deliveries; retrying")
	}

	if !w.onlyProbe {
		state.breaker.letPast(snapshot.Handler(w.HandlerID), len(claims) > 0)
	}
	if len(claims) == 0 {
		return
	}

	state.slotQueue.claimed(len(claims), false)
	state.rateBudget.claimed(len(claims), false)
	p.start(workCtx, &batch{
		claims: claims, snapshot: snapshot, claimedAt: started, now: now,
		states: map[int64]*handlerState{w.HandlerID: state}, generations: map[int64]int{w.HandlerID: pastGeneration},
	})
}
