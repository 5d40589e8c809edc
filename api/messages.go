package api

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/url"
	"strings"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/webhookid"
)

// ListMessages handles GET /messages.
func (s *server) ListMessages(
	ctx context.Context, request ListMessagesRequestObject,
) (ListMessagesResponseObject, error) {
	p := request.Params
	sel, err := s.messageSelection(ctx, p, p.Status, p.Job)
	if err != nil {
		return nil, err
	}
	sel.OldestFirst = or(p.Order, NewestFirst) == OldestFirst
	name := "messages" + sel.Expression + sel.Text
	after, err := parseCursor(name, sel.Filter, p.Cursor)
	if err != nil {
		return nil, err
	}
	sel.excerpts = make(map[int64]browse.Excerpt)
	page, searched, err := s.selectedMessages(ctx, sel, after, or(p.Limit, defaultLimit))
	if err != nil {
		return nil, err
	}
	list := ListMessages200JSONResponse{
		Items: make([]Message, len(page.Items)), Next: formatCursor(name, sel.Filter, page.Next), Searched: searched,
	}
	for i, m := range page.Items {
		list.Items[i] = showMessage(m)
		list.Items[i].Match = showExcerpt(sel.excerpts, m.ID)
	}
	return list, nil
}

// GetMessage handles GET /messages/{id}.
func (s *server) GetMessage(ctx context.Context, request GetMessageRequestObject) (GetMessageResponseObject, error) {
	m, head, err := s.message(ctx, request.ID, s.cfg.Store.Message)
	if err != nil {
		return nil, err
	}
	return GetMessage200JSONResponse(showDetail(m, head)), nil
}

func showDetail(m *inbox.MessageState, head MessageHead) MessageDetail {
	return MessageDetail{
		Message: head.Message, IDDerived: head.IDDerived, DifferentFrom: head.DifferentFrom, Headers: head.Headers,
		Body: append([]byte{}, m.Body...), DecodedBody: showDecoded(&m.Message), Deliveries: head.Deliveries,
		FetchedFrom: head.FetchedFrom, Path: head.Path, Query: head.Query,
	}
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
	id, err := s.messageReference(text)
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
	return m, showHead(m, signature), nil
}

func showHead(m *inbox.MessageState, signature string) MessageHead {
	fetchedFrom, _ := m.Headers.Fetched()
	return MessageHead{
		Message: showMessage(m), IDDerived: m.Headers.IsDerived(), FetchedFrom: some(fetchedFrom),
		DifferentFrom: someMessage(m.Headers.DifferentFrom()), Headers: showHeaders(m.Headers, signature),
		Deliveries: showDeliveries(m.Deliveries), Path: some(m.Headers.Path()), Query: some(m.Headers.Query()),
	}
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
	id, err := s.messageReference(request.ID)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	m, err := s.cfg.Store.Message(ctx, id)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	if m.Erased() {
		return nil, inbox.ErasedError(id)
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

// messageReference parses a message's number or its webhook-id. An id with another installation's name names no message
// here, even if the number exists.
func (s *server) messageReference(text string) (int64, error) {
	name, number, ok := webhookid.Parse(text)
	if !ok {
		return 0, fmt.Errorf("%w: %w", inbox.ErrNotFound, needsNumber(text))
	}
	if name != "" && name != s.cfg.Installation() {
		return 0, inbox.ErrNotFound
	}
	return messageNumber(inbox.FormatMessage(number))
}

// needsNumber returns the 404 problem for a path that may have a provider's id in place of a message's number.
func needsNumber(text string) error {
	return &apiError{kind: ProblemNotFound, detail: fmt.Sprintf("There is no message %q. This path needs the number "+
		"that inboxd gave the message. To find it by the provider's id, GET %s/messages?message_id=%s",
		text, prefix, url.QueryEscape(text))}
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

func showMessage(m *inbox.MessageState) Message {
	message := Message{
		ID: inbox.FormatMessage(m.ID), ReceivedAt: m.ReceivedAt.UTC(), Source: m.Source, MessageID: m.MessageID,
		MessageType: m.MessageType, EventTime: someTime(m.EventTime), BizKey: some(m.BizKey),
		OrderingKey: some(m.OrderingKey), ContentType: m.ContentType, BodySize: m.BodySize,
		Status: Status(m.Status), Discarded: m.Discarded, Tenant: some(m.Tenant),
	}
	message.DuplicateOf = someMessage(m.DupOf)
	message.Test = m.Test
	message.DeletedSource = referenceIf(m.SourceDeleted, m.Source, m.SourceID)
	message.ErasedAt = someTime(m.ErasedAt)
	at := make([]HandlerStatus, len(m.Deliveries))
	for i, d := range m.Deliveries {
		at[i] = HandlerStatus{
			Handler: d.Handler, Status: DeliveryStatus(d.Status),
			ResponseStatus: cmp.Or(d.LastResponseStatus, d.ResponseStatus),
			DeletedHandler: referenceIf(d.HandlerDeleted, d.Handler, d.DeliveryID.Handler),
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
