package api

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// defaultLimit is the default number of items per page.
const defaultLimit = 50

// ListMessages handles GET /messages.
func (s *server) ListMessages(ctx context.Context, request ListMessagesRequestObject) (ListMessagesResponseObject, error) {
	p := request.Params
	filter, err := s.filter(ctx, filterParams{
		source: p.Source, handler: p.Handler, messageType: p.MessageType, messageID: p.MessageID, bizKey: p.BizKey,
		orderingKey: p.OrderingKey, from: p.From, to: p.To,
	})
	if err != nil {
		return nil, err
	}
	setStatuses(&filter, p.Status)
	filter.OldestFirst = or(p.Order, NewestFirst) == OldestFirst
	expression, text := or(p.Expression, ""), or(p.Text, "")
	name := "messages" + expression + text
	after, err := parseCursor(name, filter, p.Cursor)
	if err != nil {
		return nil, err
	}
	var (
		page     inbox.Page[*inbox.MessageState]
		searched *Searched
	)
	if expression != "" || text != "" {
		page, searched, err = s.search(ctx, filter, expression, text, after, or(p.Limit, defaultLimit))
	} else {
		page, err = s.cfg.Store.ListMessages(ctx, filter, after, or(p.Limit, defaultLimit))
	}
	if err != nil {
		return nil, err
	}
	list := ListMessages200JSONResponse{
		Items: make([]Message, len(page.Items)), Next: formatCursor(name, filter, page.Next), Searched: searched,
	}
	for i, m := range page.Items {
		list.Items[i] = showMessage(m)
	}
	return list, nil
}

// setStatuses sets a filter's statuses from a comma-separated parameter that was already validated.
func setStatuses(f *inbox.Filter, texts *Statuses) {
	for i, text := range strings.Split(string(or(texts, "")), ",") {
		if i == 0 {
			f.Status = inbox.Status(text)
		} else {
			f.Also = append(f.Also, inbox.Status(text))
		}
	}
}

// GetMessage handles GET /messages/{id}.
func (s *server) GetMessage(ctx context.Context, request GetMessageRequestObject) (GetMessageResponseObject, error) {
	m, head, err := s.message(ctx, request.ID, s.cfg.Store.Message)
	if err != nil {
		return nil, err
	}
	return GetMessage200JSONResponse{
		Message: head.Message, IDDerived: head.IDDerived, DifferentFrom: head.DifferentFrom, Headers: head.Headers,
		Body: append([]byte{}, m.Body...), DecodedBody: showDecoded(&m.Message), Deliveries: head.Deliveries,
	}, nil
}

// showDecoded returns the decoded form of a compressed or UTF-16 body. It returns nil for other bodies.
func showDecoded(m *inbox.Message) *[]byte {
	decoded, _ := m.DecodedBody()
	if bytes.Equal(decoded, m.Body) {
		return nil
	}
	return &decoded
}

// GetMessageHead handles GET /messages/{id}/head.
func (s *server) GetMessageHead(
	ctx context.Context, request GetMessageHeadRequestObject,
) (GetMessageHeadResponseObject, error) {
	_, head, err := s.message(ctx, request.ID, s.cfg.Store.MessageHead)
	return GetMessageHead200JSONResponse(head), err
}

func (s *server) message(
	ctx context.Context, text string, read func(context.Context, int64) (*inbox.MessageState, error),
) (*inbox.MessageState, MessageHead, error) {
	id, err := messageNumber(text)
	if err != nil {
		return nil, MessageHead{}, orNotFound(err, "message", text)
	}
	m, err := read(ctx, id)
	if err != nil {
		return nil, MessageHead{}, orNotFound(err, "message", text)
	}
	signature, err := s.signatureHeader(ctx, m.SourceID)
	if err != nil {
		return nil, MessageHead{}, err
	}
	m.Limit(within(ctx))
	return m, MessageHead{
		Message: showMessage(m), IDDerived: m.Headers.IsDerived(),
		DifferentFrom: someMessage(m.Headers.DifferentFrom()), Headers: showHeaders(m.Headers, signature),
		Deliveries: showDeliveries(m.Deliveries),
	}, nil
}

// signatureHeader returns the name of the header that contains the signature of a source's requests. It returns "" if
// there is no such header, or if the source no longer exists.
func (s *server) signatureHeader(ctx context.Context, source int64) (string, error) {
	registered, err := s.cfg.Store.SourceByID(ctx, source)
	if errors.Is(err, inbox.ErrNotFound) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	return s.cfg.Checker.SignatureHeader(registered), nil
}

// GetMessageBody handles GET /messages/{id}/body.
func (s *server) GetMessageBody(
	ctx context.Context, request GetMessageBodyRequestObject,
) (GetMessageBodyResponseObject, error) {
	id, err := messageNumber(request.ID)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	m, err := s.cfg.Store.Message(ctx, id)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	return GetMessageBody200ApplicationOctetStreamResponse{
		Body: bytes.NewReader(m.Body), ContentLength: int64(len(m.Body)),
		Headers: GetMessageBody200ResponseHeaders{
			ContentDisposition: fmt.Sprintf("attachment; filename=%q", bodyFile(m)),
		},
	}, nil
}

// bodyFile returns a file name for the message's body.
func bodyFile(m *inbox.MessageState) string {
	if strings.Contains(m.ContentType, "json") {
		return fmt.Sprintf("message-%d.json", m.ID)
	}
	return fmt.Sprintf("message-%d.bin", m.ID)
}

// ReplayMessage handles POST /messages/{id}/replay.
func (s *server) ReplayMessage(ctx context.Context, request ReplayMessageRequestObject) (ReplayMessageResponseObject, error) {
	id, err := messageNumber(request.ID)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	var handlers []int64
	by, replay := actor(ctx), s.cfg.Store.Replay
	if request.Body != nil {
		if or(request.Body.DryRun, false) {
			replay = s.cfg.Store.PlanReplay
		}
		by = because(by, &Reason{Reason: request.Body.Reason, Note: request.Body.Note})
		for i, name := range request.Body.Handlers {
			h, err := s.cfg.Store.Handler(ctx, name)
			if errors.Is(err, inbox.ErrNotFound) || err == nil && !within(ctx).Handler(h.ID) {
				return nil, invalid(fmt.Sprintf("handlers[%d]", i), fmt.Sprintf("no handler has the name %q", name))
			}
			if err != nil {
				return nil, err
			}
			handlers = append(handlers, h.ID)
		}
	}
	deliveries, err := replay(ctx, by, id, handlers)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	s.wake()
	return ReplayMessage200JSONResponse{Deliveries: showDeliveries(deliveries)}, nil
}

// ListDeliveries handles GET /deliveries.
func (s *server) ListDeliveries(ctx context.Context, request ListDeliveriesRequestObject) (ListDeliveriesResponseObject, error) {
	p := request.Params
	filter, err := s.filter(ctx, filterParams{
		source: p.Source, handler: p.Handler, messageType: p.MessageType, messageID: p.MessageID, bizKey: p.BizKey,
		orderingKey: p.OrderingKey, from: p.From, to: p.To,
	})
	if err != nil {
		return nil, err
	}
	filter.Status = inbox.Status(or(p.Status, ""))
	filter.ErrorClass, filter.ResponseStatus = inbox.Class(or(p.ErrorClass, "")), or(p.ResponseStatus, 0)
	filter.LastClass = inbox.Class(or(p.LastErrorClass, ""))
	filter.LastResponseStatus = answerFilter(p.LastResponseStatus)
	if filter.Status == "" && (filter.LastClass != "" || filter.LastResponseStatus != 0) {
		filter.Status, filter.Also = inbox.ManualRequired, []inbox.Status{inbox.Failed}
	}
	if filter.Job, err = s.jobFilter(ctx, p.Job); err != nil {
		return nil, err
	}
	if filter.Skipped = or(p.Skipped, false); filter.Skipped && filter.Job == 0 {
		return nil, invalid("skipped", "needs a job")
	}
	after, err := parseCursor("deliveries", filter, p.Cursor)
	if err != nil {
		return nil, err
	}
	page, err := s.cfg.Store.ListDeliveries(ctx, filter, after, or(p.Limit, defaultLimit))
	if err != nil {
		return nil, err
	}
	return ListDeliveries200JSONResponse{Items: showDeliveries(page.Items), Next: formatCursor("deliveries", filter, page.Next)}, nil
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
		Delivery: showDelivery(d.DeliveryState), Attempts: make([]Attempt, len(d.Attempts)), Outcomes: make([]Outcome, len(d.Outcomes)),
	}
	for i, a := range d.Attempts {
		detail.Attempts[i] = showAttempt(a)
	}
	for i, o := range d.Outcomes {
		detail.Outcomes[i] = Outcome{
			FinishedAt: o.FinishedAt.UTC(), Result: DeliveryStatus(o.Result), ReplayNo: o.ReplayNo, ClaimSeq: o.ClaimSeq, Attempts: o.Attempts,
			MaxRetryCount: o.MaxRetryCount, ResponseStatus: some(o.ResponseStatus), Duration: someDuration(o.Duration), LastError: some(o.LastError),
			LateAfter: someMessage(o.LateAfter),
		}
	}
	detail.Hold, err = s.showHold(ctx, id)
	return detail, err
}

func showAttempt(a inbox.Attempt) Attempt {
	return Attempt{
		FinishedAt: a.FinishedAt.UTC(), ClaimSeq: a.ClaimSeq, ReplayNo: a.ReplayNo, RetryCount: a.RetryCount, Stale: a.Stale,
		ResponseStatus: some(a.ResponseStatus), Duration: someDuration(a.Duration), Class: string(a.Class), Error: a.Error,
		Owner: a.Owner, ResponseBody: strings.ToValidUTF8(string(a.ResponseBody), "\uFFFD"),
	}
}

// localTarget is the default destination of the curl command, a common address for a development server.
const localTarget = "http://localhost:3000"

// GetDeliveryRequest handles GET /deliveries/{id}/request.
func (s *server) GetDeliveryRequest(
	ctx context.Context, request GetDeliveryRequestRequestObject,
) (GetDeliveryRequestResponseObject, error) {
	id, err := deliveryID(request.ID)
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	d, err := s.cfg.Store.Delivery(ctx, id)
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	m, err := s.cfg.Store.Message(ctx, id.Message)
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	handlers, err := s.cfg.Store.Handlers(ctx)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(handlers, func(h *inbox.Handler) bool { return h.ID == id.Handler })
	if i < 0 {
		return nil, &apiError{
			kind:   ProblemConflict,
			detail: "The request can't be signed, because the handler and its secret were deleted.",
		}
	}
	signature, err := s.signatureHeader(ctx, m.SourceID)
	if err != nil {
		return nil, err
	}
	m.Headers = m.Headers.Shown(signature)
	claim := inbox.Claim{DeliveryID: id, RetryCount: d.RetryCount, ClaimSeq: d.ClaimSeq, ReplayNo: d.ReplayNo}
	header, err := s.cfg.Request(handlers[i], m.Source, claim, &m.Message)
	if err != nil {
		return nil, &apiError{kind: ProblemConflict, detail: "The request can't be signed: " + err.Error() + "."}
	}
	to := or(request.Params.To, "")
	if to == "" {
		to = localTarget
		if u, err := url.Parse(handlers[i].URL); err == nil && strings.HasPrefix(u.Scheme, "http") {
			to += u.EscapedPath()
		}
	}
	answer := GetDeliveryRequest200JSONResponse{URL: to, Headers: []Header{}}
	var sent []Header // the exact bytes, even if they aren't valid UTF-8
	for _, name := range slices.Sorted(maps.Keys(header)) {
		for _, value := range header[name] {
			sent = append(sent, Header{Name: name, Value: value})
			answer.Headers = append(answer.Headers, Header{Name: name, Value: strings.ToValidUTF8(value, "\uFFFD")})
		}
	}
	file := bodyFile(m)
	if len(m.Body) > maxPasted {
		answer.BodyFile = &file
	}
	answer.Curl = curlCommand(to, sent, m.Body, file)
	return answer, nil
}

// RetryDelivery handles POST /deliveries/{id}/retry.
func (s *server) RetryDelivery(ctx context.Context, request RetryDeliveryRequestObject) (RetryDeliveryResponseObject, error) {
	id, err := deliveryID(request.ID)
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	by := because(actor(ctx), &Reason{Reason: request.Body.Reason, Note: request.Body.Note})
	d, err := s.cfg.Store.Retry(ctx, by, id, request.Body.ClaimSeq)
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	s.wake()
	return RetryDelivery200JSONResponse(showDelivery(d)), nil
}

// DiscardDelivery handles POST /deliveries/{id}/discard.
func (s *server) DiscardDelivery(ctx context.Context, request DiscardDeliveryRequestObject) (DiscardDeliveryResponseObject, error) {
	d, err := s.finish(ctx, request.ID, request.Body, inbox.Discarded)
	return DiscardDelivery200JSONResponse(d), err
}

// FinishDelivery handles POST /deliveries/{id}/done.
func (s *server) FinishDelivery(ctx context.Context, request FinishDeliveryRequestObject) (FinishDeliveryResponseObject, error) {
	d, err := s.finish(ctx, request.ID, request.Body, inbox.Done)
	return FinishDelivery200JSONResponse(d), err
}

func (s *server) finish(ctx context.Context, text string, in *ParkedAction, result inbox.Status) (Delivery, error) {
	id, err := deliveryID(text)
	if err != nil {
		return Delivery{}, orNotFound(err, "delivery", text)
	}
	by := because(actor(ctx), &Reason{Reason: in.Reason, Note: in.Note})
	d, err := s.cfg.Store.Finish(ctx, by, id, in.ClaimSeq, result)
	if err != nil {
		return Delivery{}, orNotFound(err, "delivery", text)
	}
	s.wake() // the next delivery with the same ordering key may be ready now
	return showDelivery(d), nil
}

// filterParams are the filter parameters that several operations share.
type filterParams struct {
	source, handler, messageType, messageID, bizKey, orderingKey *string
	from, to                                                     *time.Time
}

// filter builds a filter and resolves the source and handler names. An unknown name is probably a typo, so it is an
// error instead of an empty list.
func (s *server) filter(ctx context.Context, p filterParams) (inbox.Filter, error) {
	f := inbox.Filter{
		MessageType: or(p.messageType, ""), MessageID: or(p.messageID, ""),
		BizKey: inbox.StoredKey(or(p.bizKey, "")), OrderingKey: inbox.StoredKey(or(p.orderingKey, "")),
		From: or(p.from, time.Time{}), To: or(p.to, time.Time{}),
		Within: within(ctx),
	}
	if err := checkSpan(f.From, f.To); err != nil {
		return f, err
	}
	for _, name := range []struct {
		field string
		text  *string
		id    *int64
		find  func(context.Context, string) (int64, error)
		seen  func(int64) bool
	}{
		{"source", p.source, &f.SourceID, s.cfg.Store.SourceNamed, f.Within.Source},
		{"handler", p.handler, &f.HandlerID, s.cfg.Store.HandlerNamed, f.Within.Handler},
	} {
		if name.text == nil {
			continue
		}
		var err error
		if *name.id, err = name.find(ctx, *name.text); errors.Is(err, inbox.ErrNotFound) || err == nil && !name.seen(*name.id) {
			return f, invalid(name.field, fmt.Sprintf("no %s has the name %q", name.field, *name.text))
		} else if err != nil {
			return f, err
		}
	}
	return f, nil
}

func checkSpan(from, to time.Time) error {
	if !from.IsZero() && !to.IsZero() && !from.Before(to) {
		return invalid("to", "must be after from")
	}
	return nil
}

// messageNumber and deliveryID parse the ids that the API shows. They refuse math.MaxInt64, because the store adds 1
// to the number in its queries.
func messageNumber(text string) (int64, error) {
	id, err := inbox.ParseMessage(text)
	if err == nil && (id == math.MaxInt64 || inbox.FormatMessage(id) != text) {
		return 0, inbox.ErrNotFound
	}
	return id, err
}

func deliveryID(text string) (inbox.DeliveryID, error) {
	id, err := inbox.ParseDelivery(text)
	if err == nil && (id.Message == math.MaxInt64 || id.String() != text) {
		return id, inbox.ErrNotFound
	}
	return id, err
}

func showMessage(m *inbox.MessageState) Message {
	message := Message{
		ID: inbox.FormatMessage(m.ID), ReceivedAt: m.ReceivedAt.UTC(), Source: m.Source, MessageID: m.MessageID, MessageType: m.MessageType,
		EventTime: someTime(m.EventTime), BizKey: some(m.BizKey), OrderingKey: some(m.OrderingKey), ContentType: m.ContentType,
		BodySize: m.BodySize, Status: Status(m.Status), Discarded: m.Discarded,
	}
	message.DuplicateOf, message.Test = someMessage(m.DupOf), m.Test
	at := make([]HandlerStatus, len(m.Deliveries))
	for i, d := range m.Deliveries {
		at[i] = HandlerStatus{
			Handler: d.Handler, Status: DeliveryStatus(d.Status),
			ResponseStatus: cmp.Or(d.LastResponseStatus, d.ResponseStatus),
		}
	}
	message.Deliveries = &at
	return message
}

// showHeaders converts headers for a response, and masks credentials and signatures. signature is the name of the
// source's signature header.
func showHeaders(kept inbox.Headers, signature string) []Header {
	headers := []Header{}
	for name, value := range kept.Masked(signature).All() {
		headers = append(headers, Header{Name: name, Value: strings.ToValidUTF8(value, "\uFFFD")})
	}
	return headers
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
		ReceivedAt: d.ReceivedAt.UTC(), Status: DeliveryStatus(d.Status), RetryCount: d.RetryCount, MaxRetryCount: d.MaxRetryCount,
		NextRetryTime: someTime(d.NextRetryTime), ClaimSeq: d.ClaimSeq, ClaimedAt: someTime(d.ClaimedAt),
		LeaseUntil: someTime(d.LeaseUntil), Owner: some(d.Owner), ReplayNo: d.ReplayNo, LastError: some(d.LastError),
		LastErrorClass: some(string(d.LastClass)), LastResponseStatus: some(d.LastResponseStatus),
		FinishedAt: someTime(d.FinishedAt), ResponseStatus: some(d.ResponseStatus), Duration: someDuration(d.Duration),
	}
}

// some returns a pointer to value. It returns nil for the zero value, so that the response omits the field.
func some[T comparable](value T) *T {
	var zero T
	if value == zero {
		return nil
	}
	return &value
}

func someTime(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	t = t.UTC()
	return &t
}

func someDuration(d time.Duration) *string {
	if d == 0 {
		return nil
	}
	text := formatDuration(d)
	return &text
}
