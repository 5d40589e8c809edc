package api

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TransformConfig is what the API needs for handlers whose bodies inboxd builds.
type TransformConfig struct {
	// Check validates a transform. Its InvalidError contains the position of the mistake.
	Check func(text string) error
	// Outgoing returns a message as a handler receives it. The gateway passes the Outgoing method of forward.Forwarder.
	Outgoing func(ctx context.Context, h *inbox.Handler, source *inbox.Source, m *inbox.Message) (*inbox.Message, error)
	// InForm returns a message in a handler's body_form. The gateway passes the InForm method of forward.Forwarder.
	InForm func(h *inbox.Handler, m *inbox.Message) *inbox.Message
	// SentBody returns the body that was built for a claim, or ErrNotFound. A claimSeq of 0 selects the latest body.
	SentBody func(ctx context.Context, id inbox.DeliveryID, claimSeq int64) ([]byte, error)
}

func (s *server) checkTransform(text string) error {
	if text == "" {
		return nil
	}
	return orInvalid(s.cfg.Transforms.Check(text))
}

// maxTriedBytes is the size of inputs and outputs at which a test of a transform takes no more messages.
const maxTriedBytes = 8 << 20

// tryTransform adds the input and the result of the handler's transform to item, and returns their size.
func (s *server) tryTransform(
	ctx context.Context, h *inbox.Handler, source *inbox.Source, m *inbox.Message, item *TriedMessage,
) (size int, err error) {
	if input, err := s.viewOf(h, m).DecodedBody(); err == nil && len(input) <= maxTriedBytes {
		item.Input = new(strings.ToValidUTF8(string(input), "\uFFFD"))
		size = len(input)
	}
	out, err := s.cfg.Transforms.Outgoing(ctx, h, source, m)
	if err != nil {
		item.TransformError = new(err.Error())
		return size, ctx.Err()
	}
	item.Output = new(string(out.Body))
	return size + len(out.Body), nil
}

// viewOf returns the handler's view of a message, or the message if that fails. The evaluation reports the failure.
func (s *server) viewOf(h *inbox.Handler, m *inbox.Message) *inbox.Message {
	if view, err := h.View(m, s.cfg.Store.Items(m.SourceID)); err == nil {
		return view
	}
	return m
}

// inForm returns a message in the handler's body_form. Only an admin gets the other fields of its batch, which may
// have a credential.
func (s *server) inForm(ctx context.Context, h *inbox.Handler, m *inbox.Message) *inbox.Message {
	shown := *m
	if !isAdmin(ctx) {
		shown.Headers = m.Headers.WithoutEnvelope()
	}
	return s.cfg.Transforms.InForm(h, &shown)
}

// outgoing returns a stored message as the handler would receive it now.
func (s *server) outgoing(ctx context.Context, h *inbox.Handler, m *inbox.Message) (*inbox.Message, error) {
	if !h.BuildsBody() && !h.TypeInURL {
		return s.inForm(ctx, h, m), nil
	}
	source, err := s.cfg.Store.SourceByID(ctx, m.SourceID)
	if errors.Is(err, inbox.ErrNotFound) {
		source = nil
	} else if err != nil {
		return nil, err
	}
	out, err := s.cfg.Transforms.Outgoing(ctx, h, source, m)
	if err != nil && ctx.Err() == nil {
		return nil, &apiError{kind: ProblemConflict, detail: "The request can't be built: " + err.Error() + "."}
	}
	if err != nil {
		return nil, err
	}
	return s.inForm(ctx, h, out), nil
}

// GetSentBody handles GET /deliveries/{id}/body.
func (s *server) GetSentBody(ctx context.Context, request GetSentBodyRequestObject) (GetSentBodyResponseObject, error) {
	id, err := deliveryID(request.ID)
	if err != nil {
		return nil, orNotFound(err, "delivery", request.ID)
	}
	body, err := s.cfg.Transforms.SentBody(ctx, id, or(request.Params.ClaimSeq, 0))
	if errors.Is(err, inbox.ErrNotFound) {
		return nil, &apiError{kind: ProblemNotFound, detail: "No body is stored for this delivery or attempt. " +
			"inboxd stores only the bodies that a transform builds."}
	}
	if err != nil {
		return nil, err
	}
	return GetSentBody200ApplicationOctetStreamResponse{
		Body: bytes.NewReader(body), ContentLength: int64(len(body)),
		Headers: GetSentBody200ResponseHeaders{
			ContentDisposition: fmt.Sprintf(`attachment; filename="sent-%d-%d.json"`, id.Message, id.Handler),
		},
	}, nil
}
