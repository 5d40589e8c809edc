package jobs

import (
	"cmp"
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/risks"
	"github.com/inboxd/inboxd/internal/inbox"
)

// risksOf returns the risks of a job whose dry run has selected these deliveries. atLeast means that it stopped early.
func (db *DB) risksOf(
	ctx context.Context, j *inbox.Job, registered []*inbox.Handler, selected []inbox.DeliveryID, atLeast bool,
) (inbox.Risks, error) {
	counted := make(map[int64]bool)
	for _, d := range selected {
		counted[d.Handler] = true
	}
	handlers := slices.DeleteFunc(slices.Clone(registered), func(h *inbox.Handler) bool {
		mayHaveMore := atLeast && mayReach(j, h.ID)
		return !counted[h.ID] && !mayHaveMore
	})

	switch {
	case j.Action == inbox.JobReplay && !isRepair(j):
		return risks.OfReplay(db.deliveries.Snapshot(), handlers), nil
	case j.Action == inbox.JobRetry && atLeast:
		return risks.OfUncheckedRetry(db.deliveries.Snapshot(), handlers), nil
	case j.Action == inbox.JobRetry:
		return risks.OfRetry(ctx, db.pool, db.deliveries.Snapshot(), handlers, selected)
	}
	return inbox.Risks{}, nil
}

// mayReach reports whether a job's filter allows it to send to a handler.
func mayReach(j *inbox.Job, handler int64) bool {
	if !j.Filter.Within.Handler(handler) {
		return false
	}
	if j.Targets != nil {
		return j.Targets.IDs == nil || slices.Contains(j.Targets.IDs, handler)
	}
	return cmp.Or(j.ToHandler, j.Filter.HandlerID, handler) == handler
}
