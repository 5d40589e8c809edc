package api

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/inbox"
)

// ReplayMessage handles POST /messages/{id}/replay.
func (s *server) ReplayMessage(
	ctx context.Context, request ReplayMessageRequestObject,
) (ReplayMessageResponseObject, error) {
	id, err := s.messageReference(request.ID)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	in := or(request.Body, Replay{})
	r := messageReplay{by: withReason(actor(ctx), &Reason{Reason: in.Reason, Note: in.Note}), dryRun: or(in.DryRun, false)}
	for i, name := range in.Handlers {
		h, err := s.handlerInReach(ctx, fmt.Sprintf("handlers[%d]", i), name)
		if err != nil {
			return nil, err
		}
		r.handlers = append(r.handlers, h.ID)
	}
	if r.message, err = s.cfg.Store.MessageHead(ctx, id); err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	r.message.Limit(within(ctx))
	if err := r.checkUnreplayed(in.ReplayNos); err != nil {
		return nil, err
	}

	failed := or(in.Failed, false)
	replay := s.replayFinished
	if failed {
		replay = s.replayFailed
	}
	queued, err := replay(ctx, r)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	risks, err := s.risksOf(ctx, r.message, queued, failed)
	if err != nil && r.dryRun { // a real replay has happened, and must not look failed
		return nil, err
	}
	s.cfg.Ready()
	late := lateAmong(r.message.Deliveries, queued)
	leftOut := failedHandlers(slices.DeleteFunc(r.message.Deliveries, func(d inbox.DeliveryState) bool {
		return slices.ContainsFunc(queued, func(q inbox.DeliveryState) bool { return q.DeliveryID == d.DeliveryID })
	}))
	replayed := ReplayMessage200JSONResponse{Deliveries: showDeliveries(queued), FailedHandlers: leftOut}
	replayed.MayOverwrite = risks.MayOverwrite
	replayed.Unsigned = risks.Unsigned
	replayed.MayRepeat = showMayRepeat(risks)
	if len(leftOut) > 0 {
		replayed.Hint = new(replayFailedCall(id, leftOut))
	}
	replayed.Hint = withLateNote(replayed.Hint, late)
	return replayed, nil
}

// messageReplay is a request to replay one message.
type messageReplay struct {
	by       inbox.Actor
	message  *inbox.MessageState // with only those deliveries that the caller may access
	handlers []int64             // nil means all
	dryRun   bool
}

// checkUnreplayed refuses the request if one of its handlers has got a replay that the caller hasn't seen. seen has the
// replay numbers by handler, and is nil if the caller doesn't care.
func (r messageReplay) checkUnreplayed(seen map[string]int) error {
	if seen == nil {
		return nil
	}
	for _, d := range deliveriesTo(r.message.Deliveries, r.handlers) {
		replayNo, isSeen := seen[d.Handler]
		isToHandler := d.DeliveryID.Handler != 0 && !d.HandlerDeleted // an unrouted message has an outcome without one
		if isToHandler && (!isSeen || d.ReplayNo > replayNo) {
			return conflict("The message has been replayed to %s meanwhile, so it wasn't sent again.", d.Handler)
		}
	}
	return nil
}

func (s *server) replayFinished(ctx context.Context, r messageReplay) ([]inbox.DeliveryState, error) {
	replay := s.cfg.Store.Replay
	if r.dryRun {
		replay = s.cfg.Store.PlanReplay
	}
	queued, err := replay(ctx, r.by, r.message.ID, r.handlers)
	failed := failedHandlers(deliveriesTo(r.message.Deliveries, r.handlers))
	if refusal, ok := errors.AsType[*inbox.ConflictError](err); ok && len(failed) > 0 {
		return nil, conflict("%s %s", refusal.Detail, replayFailedCall(r.message.ID, failed))
	}
	return queued, err
}

// replayFailed retries each delivery in its own transaction. After an error, the same request sends the rest.
func (s *server) replayFailed(ctx context.Context, r messageReplay) (queued []inbox.DeliveryState, err error) {
	if r.message.Erased() {
		return nil, inbox.ErasedError(r.message.ID)
	}
	why := []string{"There is no failed or parked delivery to send."}
	for _, d := range deliveriesTo(r.message.Deliveries, r.handlers) {
		if !hasFailed(d.Status) {
			why = append(why, fmt.Sprintf("The delivery to %s is %s.", d.Handler, d.Status.Word()))
			continue
		}
		if !r.dryRun {
			d, err = s.cfg.Store.Retry(ctx, r.by, d.DeliveryID, d.ClaimSeq)
		}
		if refusal, ok := errors.AsType[*inbox.ConflictError](err); ok { // its scheduled retry may just have started
			why = append(why, refusal.Detail)
			continue
		}
		if err != nil {
			return nil, err
		}
		queued = append(queued, d)
	}
	if len(queued) == 0 {
		return nil, conflict("%s", strings.Join(why, " "))
	}
	return queued, nil
}

// hasFailed takes the status that the store shows. That is FAILED also for a failed delivery that its lane has made
// PENDING or WAITING.
func hasFailed(status inbox.Status) bool {
	return status == inbox.Failed || status == inbox.ManualRequired
}

// deliveriesTo returns the deliveries to the given handlers, or all of them if handlers is nil.
func deliveriesTo(deliveries []inbox.DeliveryState, handlers []int64) []inbox.DeliveryState {
	return slices.DeleteFunc(slices.Clone(deliveries), func(d inbox.DeliveryState) bool {
		return handlers != nil && !slices.Contains(handlers, d.DeliveryID.Handler)
	})
}

// failedHandlers returns the sorted names of the handlers at which one of the deliveries has failed.
func failedHandlers(deliveries []inbox.DeliveryState) (names []string) {
	for _, d := range deliveries {
		if hasFailed(d.Status) {
			names = append(names, d.Handler)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// failedAsRetry turns a replay of failed or parked deliveries into a retry job, because those deliveries still
// exist. It returns other jobs unchanged.
func failedAsRetry(in NewJob) (NewJob, error) {
	f := &in.Filter
	status := inbox.Status(or(f.Status, ""))
	if in.Action != NewJobActionReplay || (!or(f.Failed, false) && !hasFailed(status)) {
		return in, nil
	}
	finished := func(s Status) bool { return inbox.Status(s).Finished() }
	for _, other := range []struct {
		field string
		given bool
	}{
		{"filter.status", status.Finished()},
		{"filter.message_status", slices.ContainsFunc(f.MessageStatus, finished)},
		{"filter.delivered_from", f.DeliveredFrom != nil},
		{"filter.delivered_to", f.DeliveredTo != nil},
		{"filter.missed", or(f.Missed, false)},
		{"filter.out_of_order", or(f.OutOfOrder, false)},
	} {
		if other.given {
			return in, invalid(other.field, "selects what hasn't failed, so a replay of failed deliveries can't have it")
		}
	}
	if in.ToHandler != nil {
		return in, invalid("to_handler", "can't redirect a failed delivery; select its handler with filter.handler")
	}
	in.Action = NewJobActionRetry
	if status == inbox.Failed {
		f.Status = nil
		f.Failed = new(true)
	}
	if in.Handlers != nil {
		f.Failed = nil // such a retry always includes FAILED deliveries
	}
	if f.All == nil && !filters.Read(*f).HasCondition() {
		f.All = new(true)
	}
	return in, nil
}

// leftOutByJob returns the handlers with failed deliveries that match a replay job, apart from their status. It reads
// one page and ignores errors, because the job must not depend on this advice.
func (s *server) leftOutByJob(ctx context.Context, j *inbox.Job) []string {
	f := j.Filter
	undelivered := f.Missed || (f.Also == nil && (f.Status == inbox.Unrouted || f.Status == inbox.Duplicate))
	if j.Action != inbox.JobReplay || undelivered || !f.DeliveredFrom.IsZero() || !f.DeliveredTo.IsZero() {
		return nil
	}
	f.Status = inbox.ManualRequired
	f.Also = []inbox.Status{inbox.Failed}
	var sel selection
	sel.Filter = f
	sel.Text = j.Search.Text
	sel.Expression = j.Search.Expression
	page, _, _ := s.selectedDeliveries(ctx, sel, inbox.DeliveryID{}, maxSelected)
	if j.Targets != nil {
		page.Items = deliveriesTo(page.Items, j.Targets.IDs)
	}
	return failedHandlers(page.Items)
}
