package processor

import (
	"context"
	"slices"
)

// maxIdlePerClaim is the maximum number of idle handlers that one claim statement checks. With thousands of handlers,
// successive claims check one part each. Otherwise checking idle handlers would dominate the time of a claim.
const maxIdlePerClaim = 512

// maxSkippedRotations is the maximum number of consecutive polls that may skip their rotation.
const maxSkippedRotations = 60

// DueStore lets an idle instance with thousands of handlers poll with one cheap query instead of many claims.
type DueStore interface {
	// DueHandlers returns the ids of the handlers that have a due delivery. Its cost doesn't grow with the number of
	// handlers that have no deliveries.
	DueHandlers(ctx context.Context) ([]int64, error)
}

// rotation tracks one pass over all handlers, which takes several claims if there are many handlers. Only the claim
// loop accesses it.
type rotation struct {
	next int // index of the first handler of the next part
	left int // handlers still to check in this rotation

	skips int // polls that may still skip their rotation
}

// skipRotation reports whether a poll can skip its rotation: there are many handlers and none has a due delivery.
func (p *Processor) skipRotation(ctx context.Context) bool {
	snapshot := p.cfg.Snapshots.Current()
	if p.cfg.Due == nil || p.rotation.left > 0 || len(snapshot.Handlers) <= maxIdlePerClaim {
		return false
	}

	p.rotation.skips--
	if p.rotation.skips < 0 {
		p.rotation.skips = maxSkippedRotations
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, ClaimTimeout)
	defer cancel()
	due, err := p.cfg.Due.DueHandlers(ctx) // on an error the rotation runs, and its claim logs the problem
	return err == nil && !slices.ContainsFunc(due, func(id int64) bool {
		h := snapshot.Handler(id)
		return h != nil && !h.Paused && p.mode(h).needsRotation(h)
	})
}

// part advances the rotation. The returned function reports whether the next claim checks the handler at index i of
// the snapshot even if that handler is idle.
func (r *rotation) part(handlers int) (in func(i int) bool) {
	if handlers <= maxIdlePerClaim {
		r.next = 0
		r.left = 0
		return func(int) bool { return true }
	}

	from := r.next % handlers
	r.next = from + maxIdlePerClaim
	r.left -= maxIdlePerClaim
	return func(i int) bool { return (i-from+handlers)%handlers < maxIdlePerClaim }
}

// idle reports whether the last scan found no backlog for the handler and the handler has no outstanding claims.
func (s *handlerState) idle() bool {
	return !s.cursor.fullAt.IsZero() && s.cursor.last.IsZero() && s.slotQueue.outstanding.Load() == 0
}
