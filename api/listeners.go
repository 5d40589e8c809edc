package api

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// ListenerStore stores listeners and reads their messages.
type ListenerStore interface {
	ListListeners(ctx context.Context) ([]*inbox.Listener, error)
	CreateListener(ctx context.Context, by inbox.Actor, l *inbox.Listener, since time.Time) (*inbox.Listener, error)
	// RenewListener records a poll. Like DeleteListener, it finds only the listeners of the actor's token.
	RenewListener(ctx context.Context, by inbox.Actor, name string) (*inbox.Listener, error)
	DeleteListener(ctx context.Context, by inbox.Actor, name string) error
	// ListenerMessages returns the messages after a position from TailFrom or from an earlier page. It returns ErrRefused
	// if the position is invalid.
	ListenerMessages(
		ctx context.Context, l *inbox.Listener, within *inbox.Reach, position string, limit int,
	) (inbox.ListenerPage, error)
}

// ListenerConfig is what the operations on listeners need.
type ListenerConfig struct {
	Store ListenerStore
	// Header returns the headers of a message's first delivery, without a signature.
	Header func(source string, m *inbox.Message) http.Header
}

const (
	// The defaults of a listener's poll; openapi.yaml states the same.
	defaultListenerMax  = 100
	defaultListenerWait = "5s"

	// listenerInterval is how often a waiting poll queries the database. It uses no connection in between.
	listenerInterval = 250 * time.Millisecond

	// listenerList is the list that a listener's cursor belongs to. The cursor is valid for any listener, because a client
	// continues with it after its listener has expired.
	listenerList = "listener"
)

// ListListeners handles GET /listeners.
func (s *server) ListListeners(ctx context.Context, _ ListListenersRequestObject) (ListListenersResponseObject, error) {
	list := ListListeners200JSONResponse{Items: []Listener{}}
	listeners, err := s.cfg.Listeners.Store.ListListeners(ctx)
	for _, l := range listeners {
		if l.TokenID == actor(ctx).TokenID || checkSubscriptions(scope(ctx), l.Sources) == nil {
			list.Items = append(list.Items, showListener(l))
		}
	}
	return list, err
}

// CreateListener handles POST /listeners.
func (s *server) CreateListener(
	ctx context.Context, request CreateListenerRequestObject,
) (CreateListenerResponseObject, error) {
	in := request.Body
	all := []string{"*"}
	l := &inbox.Listener{Name: in.Name, Sources: all, MessageTypes: all, Target: or(in.To, "")}
	if in.Sources != nil {
		l.Sources = in.Sources
	}
	if in.MessageTypes != nil {
		l.MessageTypes = in.MessageTypes
	}
	if err := s.checkSources(ctx, l.Sources); err != nil {
		return nil, err
	}
	if slices.Contains(l.Sources, inbox.OwnSource) {
		if err := checkSubscriptions(scope(ctx), l.Sources); err != nil {
			return nil, err
		}
	}
	var (
		warnings []string
		err      error
	)
	if or(in.AsProvider, false) {
		if warnings, err = s.checkListenerAsProvider(ctx, l); err != nil {
			return nil, err
		}
	}
	warnings = append(warnings, messagetype.Warnings(l.MessageTypes)...)
	since := or(in.Since, Time{}).Time
	position, err := s.cfg.Store.TailFrom(ctx, since)
	if err != nil {
		return nil, err
	}
	if l, err = s.cfg.Listeners.Store.CreateListener(ctx, actor(ctx), l, since); err != nil {
		return nil, orNameTaken(err, "listener", in.Name)
	}
	return CreateListener201JSONResponse{
		Listener: showListener(l), Cursor: *encodeCursor(listenerList, nil, position),
		SecretHeaders: isAdmin(ctx), Warnings: warnings,
	}, nil
}

// DeleteListener handles DELETE /listeners/{name}.
func (s *server) DeleteListener(
	ctx context.Context, request DeleteListenerRequestObject,
) (DeleteListenerResponseObject, error) {
	err := s.cfg.Listeners.Store.DeleteListener(ctx, actor(ctx), request.Name)
	return DeleteListener204Response{}, orNotFound(err, "listener", request.Name)
}

// PullMessages handles POST /listeners/{name}/pull.
func (s *server) PullMessages(
	ctx context.Context, request PullMessagesRequestObject,
) (PullMessagesResponseObject, error) {
	in := request.Body
	leave, err := s.listenerPolls.enter(ctx)
	if err != nil {
		return nil, err
	}
	defer leave()
	l, err := s.cfg.Listeners.Store.RenewListener(ctx, actor(ctx), request.Name)
	if err != nil {
		return nil, orNotFound(err, "listener", request.Name)
	}
	position, err := decodeCursor(listenerList, nil, in.Cursor)
	if err != nil {
		return nil, errListenerCursor
	}
	// Listeners are a group, so that they leave at least half of the budget to workers.
	ctx = s.openShare(ctx, "listeners", "token "+strconv.FormatInt(l.TokenID, 10))
	page := inbox.ListenerPage{Next: position}
	if limit := or(in.Max, defaultListenerMax); limit > 0 {
		if page, err = s.awaitMessages(ctx, l, position, limit, duration(or(in.Wait, defaultListenerWait))); err != nil {
			return nil, err
		}
	}
	items, err := s.showForListener(ctx, page.Messages)
	answer := &listenerAnswer{response: PulledMessages{Items: items, Cursor: *encodeCursor(listenerList, nil, page.Next)}}
	for _, m := range page.Messages {
		answer.bodies = append(answer.bodies, m.Body)
	}
	return answer, err
}

// listenerAnswer is the response to a listener's poll.
type listenerAnswer struct {
	response PulledMessages
	bodies   [][]byte
}

// VisitPullMessagesResponse implements PullMessagesResponseObject.
func (a *listenerAnswer) VisitPullMessagesResponse(w http.ResponseWriter) error {
	_ = writeWithBodies(w, a.response, a.bodies, time.Time{}) // the client repeats its poll
	return nil
}

var errListenerCursor = invalid("cursor", "isn't a listener's cursor from this database; create a new listener")

// awaitMessages returns the listener's next messages. It returns an empty page once wait has passed, or when the
// instance stops.
func (s *server) awaitMessages(
	ctx context.Context, l *inbox.Listener, position string, limit int, wait time.Duration,
) (inbox.ListenerPage, error) {
	for deadline := time.Now().Add(wait); ; {
		page, err := s.cfg.Listeners.Store.ListenerMessages(ctx, l, within(ctx), position, limit)
		if errors.Is(err, inbox.ErrRefused) {
			err = errListenerCursor
		}
		if err != nil || len(page.Messages) > 0 || !time.Now().Before(deadline) {
			return page, err
		}
		position = page.Next
		if page.More {
			continue
		}
		if !periodic.Sleep(ctx, listenerInterval) {
			return page, nil
		}
		select {
		case <-s.cfg.Draining: // checked after the pause, so that the client doesn't poll in a tight loop
			return page, nil
		default:
		}
		if within(ctx) != nil { // a source that is created during the wait may be in the token's scope
			reach, err := s.cfg.Store.Reach(ctx, scope(ctx))
			if err != nil {
				return page, err
			}
			ctx = context.WithValue(ctx, reachKey{}, reach)
		}
	}
}

// showForListener returns the request of each message, without its body. It fails if the token has become invalid
// during the wait.
func (s *server) showForListener(ctx context.Context, messages []*inbox.MessageState) ([]PulledMessage, error) {
	items := make([]PulledMessage, len(messages))
	if len(messages) == 0 {
		return items, nil
	}
	if _, err := requestCredential(ctx).token(ctx); errors.Is(err, inbox.ErrNotFound) {
		return nil, &apiError{kind: ProblemUnauthorized, detail: "The token was revoked or has expired."}
	} else if err != nil {
		return nil, err
	}
	signatures := make(map[int64]string) // the name of each source's signature header
	for i, m := range messages {
		if !isAdmin(ctx) { // an admin could also create a handler that receives the secret headers
			if _, known := signatures[m.SourceID]; !known {
				name, err := s.signatureHeader(ctx, m.SourceID)
				if err != nil {
					return nil, err
				}
				signatures[m.SourceID] = name
			}
			m.Headers = m.Headers.Shown(signatures[m.SourceID])
		}
		// Code that is written against a listener must work behind a new handler.
		m.Message = *s.inForm(ctx, &inbox.Handler{BodyForm: inbox.BodyFormProvider}, &m.Message)
		items[i] = PulledMessage{
			ID: inbox.FormatMessage(m.ID), Source: m.Source, MessageType: m.MessageType, ReceivedAt: m.ReceivedAt.UTC(),
			Headers: showPulledHeaders(s.cfg.Listeners.Header(m.Source, &m.Message)), Body: []byte{},
		}
	}
	return items, nil
}

func showListener(l *inbox.Listener) Listener {
	return Listener{
		Name: l.Name, Owner: l.Owner, Sources: l.Sources, MessageTypes: l.MessageTypes, To: l.Target,
		Connected: l.Connected(), CreatedAt: l.CreatedAt.UTC(), PolledAt: l.PolledAt.UTC(),
		ExpiresAt: l.PolledAt.Add(inbox.ListenerLifetime).UTC(),
	}
}
