package api

import (
	"context"
	"errors"
	"slices"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// Expressions evaluates handlers' expressions.
type Expressions interface {
	browse.Expressions
	// Check validates an expression. Its InvalidError contains the position of the mistake.
	Check(text string) error
	// Warnings finds the comparisons in an expression that are probably mistakes, judging by one message.
	Warnings(ctx context.Context, m *inbox.Message, source *inbox.Source, text string) []string
}

func (s *server) checkExpression(text string) error {
	if text == "" {
		return nil
	}
	return orInvalid(s.cfg.Expressions.Check(text))
}

// TrySubscription handles POST /handlers/try.
func (s *server) TrySubscription(
	ctx context.Context, request TrySubscriptionRequestObject,
) (TrySubscriptionResponseObject, error) {
	in := request.Body
	h := &inbox.Handler{Sources: in.Sources, MessageTypes: in.MessageTypes, Expression: or(in.Expression, "")}
	h.Transform = or(in.Transform, "")
	if h.Sources == nil {
		h.Sources = []string{"*"}
	}
	if h.MessageTypes == nil {
		h.MessageTypes = []string{"*"}
	}
	if err := s.checkSources(ctx, in.Sources); err != nil {
		return nil, err
	}
	if err := s.checkExpression(h.Expression); err != nil {
		return nil, err
	}
	if err := s.checkTransform(h.Transform); err != nil {
		return nil, err
	}
	sources, err := s.cfg.Store.Sources(ctx)
	if err != nil {
		return nil, err
	}
	registered := make(map[int64]*inbox.Source)
	reach := &inbox.Reach{Sources: []int64{}}
	for _, source := range sources {
		if within(ctx).Source(source.ID) && h.SubscribesTo(source.Name) {
			registered[source.ID] = source
			reach.Sources = append(reach.Sources, source.ID)
		}
	}
	if slices.Contains(h.Sources, inbox.OwnSource) {
		id, err := s.cfg.Store.SourceNamed(ctx, inbox.OwnSource)
		if err == nil && within(ctx).Source(id) {
			registered[id] = &inbox.Source{ID: id, Name: inbox.OwnSource}
			reach.Sources = append(reach.Sources, id)
		} else if err != nil && !errors.Is(err, inbox.ErrNotFound) {
			return nil, err
		}
	}
	slices.Sort(reach.Sources)
	ids, err := s.messagesToTry(ctx, in, reach)
	if err != nil {
		return nil, err
	}
	tried := TrySubscription200JSONResponse{Items: []TriedMessage{}, Warnings: messagetype.Warnings(h.MessageTypes)}
	size := 0
	for _, id := range ids {
		if size >= maxTriedBytes {
			break
		}
		m, err := s.cfg.Store.Message(ctx, id) // load one at a time, because bodies can be large
		if errors.Is(err, inbox.ErrNotFound) || (err == nil && m.Erased()) {
			continue
		}
		if err != nil {
			return nil, err
		}
		var answer inbox.Answer
		if h.Selects(m) {
			items := s.cfg.Store.Items(m.SourceID)
			answer = inbox.Ask(s.cfg.Expressions, items, registered[m.SourceID], &m.Message, []*inbox.Handler{h})[h.ID]
			if h.Expression != "" {
				tried.Warnings = append(tried.Warnings,
					s.cfg.Expressions.Warnings(ctx, s.viewOf(h, &m.Message), registered[m.SourceID], h.Expression)...)
			}
		}
		item := TriedMessage{
			Message: inbox.FormatMessage(m.ID), ReceivedAt: m.ReceivedAt.UTC(), Source: m.Source, MessageType: m.MessageType,
		}
		reason := h.Declines(m, answer)
		switch {
		case reason == "":
			item.Result = TriedMessageResultMatched
			tried.Matched++
		case answer.Failure != "":
			item.Result = TriedMessageResultFailed
			tried.Failed++
		default:
			item.Result = TriedMessageResultUnmatched
			tried.Unmatched++
		}
		item.Reason = some(reason)
		if reason == "" && h.Transform != "" {
			n, err := s.tryTransform(ctx, h, registered[m.SourceID], &m.Message, &item)
			if err != nil {
				return nil, err
			}
			size += n
		}
		tried.Items = append(tried.Items, item)
	}
	slices.Sort(tried.Warnings)
	tried.Warnings = slices.Compact(tried.Warnings)
	return tried, nil
}

// messagesToTry returns the numbers of the messages to test: the one that the request names, or the latest in reach.
func (s *server) messagesToTry(ctx context.Context, in *Subscription, reach *inbox.Reach) (ids []int64, err error) {
	if in.Message != nil {
		id, err := s.messageReference(*in.Message)
		if err == nil {
			err = s.checkMessageReach(ctx, id)
		}
		if errors.Is(err, inbox.ErrNotFound) {
			return nil, invalid("message", "must be the number of a stored message")
		}
		return []int64{id}, err
	}
	limit := or(in.Limit, defaultLimit)
	page, err := s.cfg.Store.ListMessages(ctx, inbox.Filter{Within: reach}, inbox.DeliveryID{}, limit)
	for _, m := range page.Items {
		ids = append(ids, m.ID)
	}
	return ids, err
}
