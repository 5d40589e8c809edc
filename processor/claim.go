package processor

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Intervals of the claim loop.
const (
	claimInterval = 2 * time.Millisecond // minimum time between claims, so that each claim gets a batch

	// slotsInterval is the longest time that a handler's free slot stays unused while deliveries are ready. When half of
	// the handler's capacity is free, the loop claims immediately.
	slotsInterval = 10 * time.Millisecond

	pollMin = 250 * time.Millisecond // the shortest poll interval while nothing is ready
)

// ClaimTimeout is the time limit of a claim statement.
const ClaimTimeout = 5 * time.Second

// claimLoop claims deliveries until ctx is done. The attempts that it starts run under workCtx.
func (p *Processor) claimLoop(ctx, workCtx context.Context) {
	poll := pollMin
	timer := time.NewTimer(0)
	defer timer.Stop()

	for {
		select {
		case <-ctx.Done():
			return
		case <-p.wake:
			p.rotation.left = len(p.cfg.Snapshots.Current().Handlers)
		case <-timer.C:
			if poll == p.cfg.PollMax && p.skipRotation(ctx) {
				p.cfg.Metrics.claimTurn.SetToCurrentTime()
				timer.Reset(poll)
				continue
			}
			if p.rotation.left <= 0 {
				p.rotation.left = len(p.cfg.Snapshots.Current().Handlers)
			}
		}

		started := time.Now()
		claimed, more := p.claim(ctx, workCtx)

		wait := poll
		switch {
		case more:
			wait = slotsInterval
		case claimed:
			poll = pollMin
			wait = poll
		default:
			poll = min(poll*2, p.cfg.PollMax)
		}

		// Back-to-back claims would get only one or two rows each. A short pause lets deliveries accumulate.
		if rest := claimInterval - time.Since(started); rest > 0 {
			select {
			case <-ctx.Done():
				return
			case <-time.After(rest):
			}
		}

		timer.Reset(wait)
	}
}

// claim runs one claim statement and starts loading and sending the claimed messages. claimed reports whether it
// claimed any delivery. more reports whether further deliveries may be ready.
func (p *Processor) claim(ctx, workCtx context.Context) (claimed, more bool) {
	snapshot := p.cfg.Snapshots.Current()
	started := time.Now()
	wants, past, more := p.wants(workCtx, snapshot, started)

	for _, w := range past {
		p.claimPast(ctx, workCtx, snapshot, w)
	}
	if len(wants) == 0 {
		p.cfg.Metrics.claimTurn.SetToCurrentTime()
		return false, more
	}

	claims, now, err := p.runClaim(ctx, wants)
	if err != nil {
		p.rotation.skips = 0 // don't skip the next claim: it releases any rows that this one committed
		p.cfg.Logger.Warn().Err(err).Msg("can't claim deliveries; retrying")
		p.polls.fail(wants, err)
		return false, false
	}

	p.cfg.Metrics.claimTurn.SetToCurrentTime()
	p.cfg.Metrics.claimLatency.Observe(time.Since(started).Seconds())

	b := &batch{claims: claims, snapshot: snapshot, states: make(map[int64]*handlerState), claimedAt: started, now: now}
	if p.distribute(b, wants) {
		more = true
	}

	if len(claims) == 0 {
		return false, more
	}
	p.start(workCtx, b)
	return true, more
}

// start starts loading and sending the messages of committed claims.
func (p *Processor) start(workCtx context.Context, b *batch) {
	p.cfg.Metrics.transitions.WithLabelValues(string(inbox.Processing)).Add(float64(len(b.claims)))
	p.attempts.Go(func() { p.read(workCtx, b) })
}

// wants returns how many deliveries to claim for each handler. The number starts as the handler's free capacity, and
// its breaker and its rate limit can lower it. past has the handlers whose open breaker lets one delivery through.
// more reports whether some handlers need to be checked again before the next poll.
func (p *Processor) wants(
	workCtx context.Context, snapshot *inbox.Snapshot, now time.Time,
) (wants []inbox.Want, past []pastWant, more bool) {
	p.receiveGrants()

	hasTurn := p.rotation.part(len(snapshot.Handlers))
	more = p.rotation.left > 0

	var asks []inbox.PaceAsk
	for i, h := range snapshot.Handlers {
		state := p.state(h.ID)
		mode := p.mode(h)
		state.breaker.passRejected.Store(h.PassRejected)
		state.breaker.follow(h.WholeURL())

		canReceive := !h.Paused && mode.serves(h)
		if !canReceive {
			continue
		}
		waitsForTurn := !hasTurn(i) && state.idle()
		if waitsForTurn {
			continue
		}

		free, checkSoon := mode.room(h, state, now)
		if free <= 0 {
			more = more || checkSoon
			continue
		}

		// An open breaker leaves one slot for a trial, or none. With pass_rejected, one delivery may still go past it.
		if h.Breaker.Failures > 0 {
			free = state.breaker.slots(free, h.Breaker)
		}
		var onlyProbe, goesPast bool
		if free == 0 && h.PassRejected {
			onlyProbe, goesPast = state.breaker.letsPast(now)
			if goesPast {
				free = 1
			}
		}

		if h.Rate() > 0 && free > 0 {
			free, asks = p.applyRateLimit(h, state, free, asks)
		}
		if free <= 0 {
			continue
		}

		if goesPast {
			want := inbox.Want{HandlerID: h.ID, Free: 1, Lease: h.Lease()}
			past = append(past, pastWant{Want: want, onlyProbe: onlyProbe})
		} else {
			bound := state.cursor.next(now)
			wants = append(wants, inbox.Want{
				HandlerID: h.ID, Free: free, Bound: bound, Lease: h.Lease(), TenantRate: h.TenantRate,
				TenantBurst: h.TenantBurst,
			})
		}
	}

	p.requestGrants(workCtx, asks)
	return wants, past, more
}

// state returns a handler's state, and creates it if necessary. Only the claim loop may call it. As the only writer of
// p.handlers, the loop reads the map without the lock; other goroutines must lock p.mu.
func (p *Processor) state(handler int64) *handlerState {
	state := p.handlers[handler]
	if state == nil {
		state = &handlerState{loadTurn: make(chan struct{}, 1)}
		p.mu.Lock()
		p.handlers[handler] = state
		p.mu.Unlock()
	}
	return state
}

// runClaim runs the claim statement. A shutdown doesn't cancel it, because a canceled statement may still commit, and
// its deliveries would then be blocked until their leases expire.
func (p *Processor) runClaim(ctx context.Context, wants []inbox.Want) ([]inbox.Claim, time.Time, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), ClaimTimeout)
	defer cancel()
	return p.cfg.Store.Claim(ctx, p.cfg.Owner, newToken(), wants)
}

// distribute updates each handler's state with the claims that it got. It reports whether any handler may have more
// ready deliveries.
func (p *Processor) distribute(b *batch, wants []inbox.Want) (more bool) {
	found := make(map[int64][]inbox.Claim, len(wants))
	for _, c := range b.claims {
		found[c.Handler] = append(found[c.Handler], c)
	}

	for _, w := range wants {
		state := p.handlers[w.HandlerID]
		got := found[w.HandlerID]
		full := state.cursor.claimed(got, w.Free, b.now, b.claimedAt)
		state.slotQueue.claimed(len(got), full)
		state.rateBudget.claimed(len(got), full)
		if len(got) > 0 {
			b.add(w.HandlerID, state)
		}

		tenantMayHaveMore := w.TenantRate > 0 && len(got) > 0 // a tenant gets only its share of one claim
		more = more || full || tenantMayHaveMore
	}
	return more
}

func newToken() (token inbox.Token) {
	_, _ = rand.Read(token[:]) // documented to never fail

	// These bits mark the token as a UUID of version 4.
	token[6] = token[6]&0x0f | 0x40
	token[8] = token[8]&0x3f | 0x80
	return token
}
