package api

import (
	"context"
	"errors"
	"math"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
)

// ListDeliveries handles GET /deliveries.
func (s *server) ListDeliveries(
	ctx context.Context, request ListDeliveriesRequestObject,
) (ListDeliveriesResponseObject, error) {
	p := request.Params
	sel, err := s.selection(ctx, p)
	if err != nil {
		return nil, err
	}
	filter := &sel.Filter
	filter.Status = inbox.Status(or(p.Status, ""))
	if filter.Status == "" && (filter.LastClass != "" || filter.LastResponseStatus != 0) {
		filter.Status = inbox.ManualRequired
		filter.Also = []inbox.Status{inbox.Failed}
	}
	if filter.Job, err = s.jobFilter(ctx, p.Job); err != nil {
		return nil, err
	}
	filter.Skipped = or(p.Skipped, false)
	if filter.Skipped && filter.Job == 0 {
		return nil, invalid("skipped", "needs a job")
	}
	name := "deliveries" + sel.Expression + sel.Text
	after, err := parseCursor(name, sel.Filter, p.Cursor)
	if err != nil {
		return nil, err
	}
	page, searched, err := s.selectedDeliveries(ctx, sel, after, or(p.Limit, defaultLimit))
	if err != nil {
		return nil, err
	}
	return ListDeliveries200JSONResponse{
		Items: showDeliveries(page.Items), Next: formatCursor(name, sel.Filter, page.Next), Searched: searched,
	}, nil
}

// GetDelivery handles GET /deliveries/{id}.
func (s *server) GetDelivery(ctx context.Context, request GetDeliveryRequestObject) (GetDeliveryResponseObject, error) {
	id, err := deliveryID(request.ID)
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	d, err := s.cfg.Store.Delivery(ctx, id)
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	detail := GetDelivery200JSONResponse{
		Delivery: showDelivery(d.DeliveryState), Attempts: make([]Attempt, len(d.Attempts)),
		Outcomes: make([]Outcome, len(d.Outcomes)),
	}
	for i, a := range d.Attempts {
		detail.Attempts[i] = s.showAttempt(id.Handler, a)
	}
	for i, o := range d.Outcomes {
		detail.Outcomes[i] = Outcome{
			FinishedAt: o.FinishedAt.UTC(), Result: DeliveryStatus(o.Result), ReplayNo: o.ReplayNo, ClaimSeq: o.ClaimSeq,
			Attempts: o.Attempts, MaxRetryCount: o.MaxRetryCount, ResponseStatus: some(o.ResponseStatus),
			Duration: someDuration(o.Duration), LastError: some(o.LastError), LateAfter: someMessage(o.LateAfter),
			ResponseBody: some(s.showAnswer(id.Handler, []byte(o.ResponseBody))),
			SupersededBy: someMessage(o.SupersededBy),
		}
	}
	if hasFailed(d.Status) {
		risks, err := s.risksOf(ctx, nil, []inbox.DeliveryState{d.DeliveryState}, true)
		if err != nil {
			return nil, err
		}
		detail.MayRepeat = showMayRepeat(risks)[d.Handler]
	}
	if detail.Hold, err = s.showHold(ctx, id); err != nil {
		return nil, err
	}
	detail.Wait, err = s.showWait(ctx, id)
	return detail, err
}

// showWait returns nil unless the delivery waits for an attempt.
func (s *server) showWait(ctx context.Context, id inbox.DeliveryID) (*Wait, error) {
	w, err := browse.WhyWaiting(ctx, s.cfg.Store.Pool(), id)
	if err != nil || w.Reason == "" {
		return nil, err
	}
	return &Wait{Reason: w.Reason, Behind: someMessage(w.Behind), Until: someTime(w.Until)}, nil
}

// RetryDelivery handles POST /deliveries/{id}/retry.
func (s *server) RetryDelivery(
	ctx context.Context, request RetryDeliveryRequestObject,
) (RetryDeliveryResponseObject, error) {
	id, err := deliveryID(request.ID)
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	by := withReason(actor(ctx), &Reason{Reason: request.Body.Reason, Note: request.Body.Note})
	d, err := s.cfg.Store.Retry(ctx, by, id, request.Body.ClaimSeq)
	if request.Body.ClaimSeq == 0 && (errors.Is(err, inbox.ErrConflict) || errors.Is(err, inbox.ErrNotFound)) {
		return nil, invalid("claim_seq", "is required, and can be 0 only for a delivery that waits for its delay")
	}
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	s.cfg.Ready()
	return RetryDelivery200JSONResponse(showDelivery(d)), nil
}

// DiscardDelivery handles POST /deliveries/{id}/discard.
func (s *server) DiscardDelivery(
	ctx context.Context, request DiscardDeliveryRequestObject,
) (DiscardDeliveryResponseObject, error) {
	d, err := s.finish(ctx, request.ID, request.Body, inbox.Discarded)
	return DiscardDelivery200JSONResponse(d), err
}

// FinishDelivery handles POST /deliveries/{id}/done.
func (s *server) FinishDelivery(
	ctx context.Context, request FinishDeliveryRequestObject,
) (FinishDeliveryResponseObject, error) {
	d, err := s.finish(ctx, request.ID, request.Body, inbox.Done)
	return FinishDelivery200JSONResponse(d), err
}

func (s *server) finish(ctx context.Context, text string, in *ParkedAction, result inbox.Status) (Delivery, error) {
	if in.ClaimSeq == 0 {
		return Delivery{}, invalid("claim_seq", "is required")
	}
	id, err := deliveryID(text)
	if err != nil {
		return Delivery{}, orNotFound(err, "delivery", text)
	}
	by := withReason(actor(ctx), &Reason{Reason: in.Reason, Note: in.Note})
	finish := s.cfg.Store.Finish
	if or(in.Failed, false) {
		finish = s.cfg.Store.FinishFailed
	}
	d, err := finish(ctx, by, id, in.ClaimSeq, result)
	if err != nil {
		return Delivery{}, orNotFound(err, "delivery", text)
	}
	s.cfg.Ready() // the next delivery with the same ordering key may be ready now
	return showDelivery(d), nil
}

func deliveryID(text string) (inbox.DeliveryID, error) {
	id, err := inbox.ParseDelivery(text)
	if err == nil && (id.Message == math.MaxInt64 || id.String() != text) {
		return id, inbox.ErrNotFound
	}
	return id, err
}

func (s *server) showAttempt(handler int64, a inbox.Attempt) Attempt {
	return Attempt{
		FinishedAt: a.FinishedAt.UTC(), ClaimSeq: a.ClaimSeq, ReplayNo: a.ReplayNo, RetryCount: a.RetryCount, Stale: a.Stale,
		ResponseStatus: some(a.ResponseStatus), Duration: someDuration(a.Duration), Class: string(a.Class), Error: a.Error,
		Owner: a.Owner, ResponseBody: s.showAnswer(handler, a.ResponseBody), Extra: some(a.Extra),
	}
}

func showDeliveries(deliveries []inbox.DeliveryState) []Delivery {
	list := make([]Delivery, len(deliveries))
	for i, d := range deliveries {
		list[i] = showDelivery(d)
	}
	return list
}

func showDelivery(d inbox.DeliveryState) Delivery {
	return Delivery{
		ID: d.DeliveryID.String(), Message: inbox.FormatMessage(d.Message), Handler: d.Handler, Source: d.Source,
		MessageID: d.MessageID, MessageType: d.MessageType, BizKey: some(d.BizKey), OrderingKey: some(d.OrderingKey),
		ReceivedAt: d.ReceivedAt.UTC(), Status: DeliveryStatus(d.Status), RetryCount: d.RetryCount,
		MaxRetryCount: d.MaxRetryCount,
		NextRetryTime: someTime(d.NextRetryTime), ClaimSeq: d.ClaimSeq, ClaimedAt: someTime(d.ClaimedAt),
		LeaseUntil: someTime(d.LeaseUntil), Owner: some(d.Owner), ReplayNo: d.ReplayNo, LastError: some(d.LastError),
		LastErrorClass: some(string(d.LastClass)), LastResponseStatus: some(d.LastResponseStatus),
		FinishedAt: someTime(d.FinishedAt), ResponseStatus: some(d.ResponseStatus), Duration: someDuration(d.Duration),
		SupersededBy:   someMessage(d.SupersededBy),
		DeletedHandler: referenceIf(d.HandlerDeleted, d.Handler, d.DeliveryID.Handler),
	}
}
