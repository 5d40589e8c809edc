package processor

import (
	"context"
	"time"
)

// request allows one immediate trial for each request. While a trial is in flight the request stays pending, because
// that trial started before the operator asked.
func (b *breaker) request(at time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.open && !b.trying && !at.Equal(b.requested) {
		b.requested = at
		b.requestFailed = false
		b.tryUntil = time.Now().Add(b.settings.Pause)
	}
}

// failedRequests returns the times of the requests whose trials have failed, by handler id.
func (p *Processor) failedRequests() map[int64]time.Time {
	failed := make(map[int64]time.Time)

	p.mu.Lock()
	defer p.mu.Unlock()
	for id, state := range p.handlers {
		b := &state.breaker
		b.mu.Lock()
		if b.open && b.requestFailed {
			failed[id] = b.requested
		}
		b.mu.Unlock()
	}
	return failed
}

// serveTrialRequests starts the trials that operators have requested, and reports failed trials to the store.
func (p *Processor) serveTrialRequests(ctx context.Context) error {
	timeout, cancel := context.WithTimeout(ctx, ClaimTimeout)
	defer cancel()
	requests, err := p.cfg.Breakers.TrialRequests(timeout, p.cfg.Owner, p.failedRequests())
	if len(requests) == 0 {
		return err
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	for id, at := range requests {
		if state := p.handlers[id]; state != nil {
			state.breaker.request(at)
		}
	}
	p.Wake()
	return err
}
