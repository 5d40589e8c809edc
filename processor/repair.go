package processor

import (
	"context"

	"github.com/inboxd/inboxd/internal/inbox"
)

// The failure of a repair says nothing about the handler, because an app may refuse an event that it knows. So it
// counts neither for the breaker, nor for the slots, nor for health, nor in the metrics of attempts.

// RepairChecker decides whether a repair may still be sent.
type RepairChecker interface {
	// Obstacle returns why the claimed repair must not be sent now, or "".
	Obstacle(ctx context.Context, c inbox.Claim) (string, error)
}

// admitRepair is the part of admit that checks a repair's conditions again. m is nil if the message is erased.
func (p *Processor) admitRepair(workCtx context.Context, c inbox.Claim, m *inbox.Message) (inbox.Result, bool) {
	if m == nil {
		return inbox.Result{Claim: c, Verdict: inbox.VerdictWithdraw, Error: "the message no longer exists"}, false
	}

	ctx, cancel := context.WithTimeout(workCtx, ClaimTimeout)
	defer cancel()
	obstacle, err := p.cfg.Repairs.Obstacle(ctx, c)
	if err != nil { // a release could repeat this for ever, while the key's later messages wait
		p.cfg.Logger.Warn().Err(err).Stringer("delivery", c.DeliveryID).Msg("can't check a repair; withdrawing it")
		obstacle = "inboxd couldn't check its conditions"
	}
	return inbox.Result{Claim: c, Verdict: inbox.VerdictWithdraw, Error: obstacle}, obstacle == ""
}
