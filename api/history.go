package api

import (
	"context"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// LedgerStore reads history: attempts, outcomes, the timeline of a message, and the messages with a given key.
type LedgerStore interface {
	ListAttempts(
		ctx context.Context, f inbox.LedgerFilter, after inbox.LedgerPosition, limit int,
	) (inbox.LedgerPage[inbox.AttemptEntry], error)
	ListOutcomes(
		ctx context.Context, f inbox.LedgerFilter, after inbox.LedgerPosition, limit int,
	) (inbox.LedgerPage[inbox.OutcomeEntry], error)
	Timeline(ctx context.Context, message int64) (*inbox.Timeline, error)
	LookUp(
		ctx context.Context, within *inbox.Reach, keys []string, after inbox.DeliveryID, limit int,
	) (inbox.Page[*inbox.MessageState], error)
}

// ListAttempts handles GET /attempts.
func (s *server) ListAttempts(
	ctx context.Context, request ListAttemptsRequestObject,
) (ListAttemptsResponseObject, error) {
	p := request.Params
	filter, err := s.ledgerFilter(ctx, p.Message, p)
	if err != nil {
		return nil, err
	}
	after, err := parseLedgerCursor("attempts", filter, p.Cursor)
	if err != nil {
		return nil, err
	}
	page, err := s.cfg.Store.ListAttempts(ctx, filter, after, or(p.Limit, defaultLimit))
	if err != nil {
		return nil, err
	}
	list := ListAttempts200JSONResponse{
		Items: make([]AttemptEntry, len(page.Items)), Next: formatLedgerCursor("attempts", filter, page.Next),
	}
	for i, a := range page.Items {
		list.Items[i] = AttemptEntry{
			Delivery: a.DeliveryID.String(), Message: inbox.FormatMessage(a.Message), Handler: a.Handler, Source: a.Source,
			Attempt: s.showAttempt(a.DeliveryID.Handler, a.Attempt),
		}
	}
	return list, nil
}

// ListOutcomes handles GET /outcomes.
func (s *server) ListOutcomes(
	ctx context.Context, request ListOutcomesRequestObject,
) (ListOutcomesResponseObject, error) {
	p := request.Params
	filter, err := s.ledgerFilter(ctx, p.Message, p)
	if err != nil {
		return nil, err
	}
	filter.Result = inbox.Status(or(p.Result, ""))
	after, err := parseLedgerCursor("outcomes", filter, p.Cursor)
	if err != nil {
		return nil, err
	}
	page, err := s.cfg.Store.ListOutcomes(ctx, filter, after, or(p.Limit, defaultLimit))
	if err != nil {
		return nil, err
	}
	list := ListOutcomes200JSONResponse{
		Items: make([]OutcomeEntry, len(page.Items)), Next: formatLedgerCursor("outcomes", filter, page.Next),
	}
	for i, o := range page.Items {
		list.Items[i] = showOutcomeEntry(o)
	}
	return list, nil
}

func showOutcomeEntry(o inbox.OutcomeEntry) OutcomeEntry {
	return OutcomeEntry{
		Delivery: someDelivery(o.DeliveryID), Message: inbox.FormatMessage(o.Message), Handler: some(o.Handler),
		Source: o.Source, ReceivedAt: o.ReceivedAt.UTC(), ClaimedAt: someTime(o.ClaimedAt),
		FinishedAt: o.FinishedAt.UTC(), Result: Status(o.Result), ReplayNo: o.ReplayNo, ClaimSeq: o.ClaimSeq,
		Attempts: o.Attempts, MaxRetryCount: o.MaxRetryCount, ResponseStatus: some(o.ResponseStatus),
		Duration: someDuration(o.Duration), LastError: some(o.LastError),
		DuplicateOf: someMessage(o.DupOf), LateAfter: someMessage(o.LateAfter),
		SupersededBy: someMessage(o.SupersededBy),
	}
}

// ledgerFilter reads the filters in an operation's parameters, and parses the message number.
func (s *server) ledgerFilter(ctx context.Context, message *string, params any) (inbox.LedgerFilter, error) {
	f, err := s.selection(ctx, params)
	if err != nil {
		return inbox.LedgerFilter{}, err
	}
	filter := inbox.LedgerFilter{
		SourceID: f.SourceID, HandlerID: f.HandlerID, From: f.From, To: f.To, Within: f.Within,
		Class: f.ErrorClass, ResponseStatus: f.ResponseStatus,
	}
	if message != nil {
		if filter.Message, err = s.messageReference(*message); err != nil {
			return filter, invalid("message", "must be a message number")
		}
	}
	return filter, nil
}

// GetTimeline handles GET /messages/{id}/timeline.
func (s *server) GetTimeline(ctx context.Context, request GetTimelineRequestObject) (GetTimelineResponseObject, error) {
	id, err := s.messageReference(request.ID)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	t, err := s.cfg.Store.Timeline(ctx, id)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	t.Limit(within(ctx), scope(ctx))
	timeline := GetTimeline200JSONResponse{
		Message: showMessage(t.Message), Events: make([]Event, len(t.Events)), NotRouted: make([]NotRouted, len(t.NotRouted)),
	}
	for i, e := range t.Events {
		timeline.Events[i] = Event{
			At: e.At.UTC().Truncate(time.Microsecond), Kind: EventKind(e.Kind), Delivery: someDelivery(e.Delivery),
			Handler: some(e.Handler), Detail: some(e.Detail), ClaimSeq: some(e.ClaimSeq), ReplayNo: some(e.ReplayNo),
			ResponseStatus: some(e.ResponseStatus), Duration: someDuration(e.Duration), Class: some(string(e.Class)),
			Owner: some(e.Owner), ResponseBody: some(s.showAnswer(e.Delivery.Handler, e.ResponseBody)),
			Actor: some(e.Actor.Name), Reason: some(e.Actor.Reason), Note: some(e.Actor.Note),
			Job:      someNumber(e.Job),
			SentBody: some(strings.ToValidUTF8(string(e.SentBody), "")), SentSize: some(e.SentSize),
			SupersededBy: someMessage(e.SupersededBy), Extra: some(e.Extra), Brief: some(e.Brief),
		}
		if e.Kind == inbox.EventUndecided {
			timeline.Events[i].Delivery = nil // this event explains why no delivery was created
		}
	}
	for i, n := range t.NotRouted {
		timeline.NotRouted[i] = NotRouted{Handler: n.Handler, Reason: n.Reason}
	}
	return timeline, nil
}
