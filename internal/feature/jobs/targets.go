package jobs

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A job with targets acts on the messages that a list with the same filter shows.

// scanFilter returns the filter with which a job finds its candidates. If it acts on unfinished deliveries, their
// index is faster than a scan of all messages.
func scanFilter(j *inbox.Job) inbox.Filter {
	f := j.Filter
	if j.Targets != nil && j.Action != inbox.JobReplay {
		f.Status = inbox.ManualRequired
		f.Also = nil
		f.HandlerID = 0
		if j.Action == inbox.JobRetry {
			f.Also = []inbox.Status{inbox.Failed}
		}
	}
	return f
}

// appliesTo reports whether a job's action is meant for a delivery. A replay repeats what the handler has accepted.
// Somebody has decided against sending the other finished deliveries.
func appliesTo(j *inbox.Job, d inbox.DeliveryState) bool {
	if j.Action == inbox.JobReplay {
		return d.Accepted() || (d.Status == inbox.Discarded && asksForDiscarded(j, d))
	}
	return d.Status == inbox.ManualRequired || (d.Status == inbox.Failed && j.Action == inbox.JobRetry)
}

// asksForDiscarded reports whether the operator has named the status of a discarded delivery. If it was only
// superseded, its message's number is enough.
func asksForDiscarded(j *inbox.Job, d inbox.DeliveryState) bool {
	f := &j.Filter
	namesStatus := f.Status != "" && f.HasStatus(inbox.Discarded)
	return namesStatus || (d.SupersededBy != 0 && f.Messages != nil)
}

// targetItems is like jobItems, for a job with targets.
func (db *DB) targetItems(
	ctx context.Context, j *inbox.Job, m *inbox.MessageState, registered []*inbox.Handler,
) ([]inbox.JobItem, error) {
	f := j.Filter
	f.LastClass = "" // it selects among the targets' deliveries, and no messages
	if !f.Wants(m) {
		return nil, nil
	}
	if j.Targets.IDs != nil {
		registered = slices.DeleteFunc(slices.Clone(registered), func(h *inbox.Handler) bool {
			return !slices.Contains(j.Targets.IDs, h.ID)
		})
	}
	// A duplicate repeats a business fact, so it is replayed only if the operator has asked for it.
	asked := f.Status != "" || f.Messages != nil
	if j.Action == inbox.JobReplay && (m.Status == inbox.Unrouted || (m.Status == inbox.Duplicate && asked)) {
		return db.firstItems(ctx, j, m, registered)
	}
	var items []inbox.JobItem
	for _, d := range m.Deliveries {
		// The filter's handler has selected the message for all targets. Without one, each delivery must match.
		matches := (f.HandlerID != 0 || f.WantsDelivery(d)) && (j.Filter.LastClass == "" || d.LastClass == j.Filter.LastClass)
		if matches && appliesTo(j, d) && !changedSince(j, d) {
			items = db.appendItem(items, registered, m, inbox.JobItem{
				HandlerID: d.DeliveryID.Handler, ClaimSeq: d.ClaimSeq, ReplayNo: d.ReplayNo,
			})
		}
	}
	return items, nil
}
