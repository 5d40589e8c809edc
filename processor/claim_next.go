package processor

import (
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// hasWaitedInLane reports whether another delivery of the key is likely to depend on a result. Behind a delivery that
// was due on arrival, and so has started its lane, there usually is none.
func hasWaitedInLane(r *inbox.Result) bool {
	return r.OrderingKey != "" && !r.NextRetryTime.Equal(r.ReceivedAt)
}

// claimNext is like Express, for the statement that records results: it arranges for that to claim the next delivery
// of their lanes. The caller must call the returned function exactly once, with nil if the statement has failed.
func (p *Processor) claimNext(results []inbox.Result) (recorded func([]inbox.Recorded)) {
	snapshot := p.cfg.Snapshots.Current()
	started := time.Now()
	token := newToken()

	p.mu.Lock()
	defer p.mu.Unlock()

	reservations := make(map[int64]*reservation)
	for i := range results {
		r := &results[i]
		r.Next = nil
		if r.Verdict == inbox.VerdictDone && hasWaitedInLane(r) && snapshot.Handler(r.Handler) != nil {
			r.Next = p.reserveOne(reservations, snapshot.Handler(r.Handler), token)
		}
	}
	if len(reservations) == 0 || !p.expressOpen {
		return func([]inbox.Recorded) {}
	}

	workCtx := p.workCtx
	p.attempts.Add(1)
	return func(recorded []inbox.Recorded) {
		defer p.attempts.Done()

		b := &batch{snapshot: snapshot, states: make(map[int64]*handlerState), claimedAt: started}
		for _, r := range recorded {
			if c := r.Next; c != nil {
				b.addReserved(*c, reservations[c.Handler])
				b.now = c.NextRetryTime // the statement has made it due
			}
		}
		p.returnUnused(reservations)

		if len(b.claims) > 0 {
			p.start(workCtx, b)
		}
	}
}
