package forward

import (
	"context"
	"errors"
	"net/textproto"
	"slices"
	"strconv"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Transformer evaluates handlers' transforms.
type Transformer interface {
	// Transform returns the JSON that the handler's transform builds. Its error contains no part of the message.
	Transform(ctx context.Context, h *inbox.Handler, source *inbox.Source, m *inbox.Message) ([]byte, error)
}

// Outgoing returns the message as the handler receives it. Pass the result to Forward, Sign or Request. Without a
// transform or type_in_url, it is m itself. m is never changed. source is the message's source, or nil if it isn't
// registered.
//
// Unless ctx has ended, an error means that no body can be built with the handler's current settings. It contains no
// part of the message.
func (f *Forwarder) Outgoing(
	ctx context.Context, h *inbox.Handler, source *inbox.Source, m *inbox.Message,
) (*inbox.Message, error) {
	if !h.BuildsBody() && !h.TypeInURL {
		return m, nil
	}
	m, err := f.ownItems(h, m)
	if err != nil || !h.BuildsBody() {
		return m, err
	}

	cfg := &f.http.cfg
	if source == nil && isNotice(h, m) {
		source = &inbox.Source{ID: m.SourceID, Name: inbox.OwnSource}
	}

	if cfg.Transformer == nil {
		return nil, errors.New("the handler has a transform, but this program can't evaluate transforms")
	}
	body, err := cfg.Transformer.Transform(ctx, h, source, m)
	if err != nil {
		return nil, err
	}
	return f.withBody(m, source, body), nil
}

// isNotice reports whether a message without a registered source is one of inboxd's notices. Unlike the messages of a
// deleted source, they arrive without headers.
func isNotice(h *inbox.Handler, m *inbox.Message) bool {
	return h.SubscribesTo(inbox.OwnSource) && !hasHeaders(m)
}

func hasHeaders(m *inbox.Message) bool {
	for range m.Headers.All() {
		return true
	}
	return false
}

// bodyHeaders describe the bytes of the received body, so they would be wrong for another body.
var bodyHeaders = []string{
	"Content-Type", headerContentEncoding, "Content-Length", "Content-Md5", "Content-Digest", "Repr-Digest", "Digest",
}

// describesBody returns a function that reports whether a header is a signature, or describes the bytes of the received
// body. It takes a canonical name. source may be nil.
func (f *Forwarder) describesBody(source *inbox.Source) func(name string) bool {
	signature := ""
	if find := f.http.cfg.SignatureHeader; find != nil && source != nil {
		signature = find(source)
	}
	return func(name string) bool {
		return strings.EqualFold(name, signature) || slices.Contains(bodyHeaders, name) || inbox.IsSecretHeader(name)
	}
}

// withBody returns a copy of m with another JSON body. The copy has none of the provider's signatures, which cover the
// received body.
func (f *Forwarder) withBody(m *inbox.Message, source *inbox.Source, body []byte) *inbox.Message {
	describesBody := f.describesBody(source)
	drop := func(name string) bool {
		name = textproto.CanonicalMIMEHeaderKey(name)
		if source == nil { // any header may be the signature
			return name != headerTraceparent && name != headerTracestate
		}
		return describesBody(name)
	}

	out := *m
	out.Body = body
	out.ContentType = "application/json"

	out.Headers = inbox.NewHeaders(inbox.Notes{Path: m.Headers.Path(), Query: m.Headers.Query()}, nil, nil)
	for name, value := range m.Headers.All() {
		if !drop(name) {
			out.Headers = out.Headers.Append(name, value)
		}
	}

	if o := m.Headers.Original().Without(drop); o != nil {
		// The native properties include the received body's type and encoding. Without them, a queue's driver derives the
		// properties from the headers, as it does for a message from another kind of queue.
		out.Headers = out.Headers.WithOriginal(&inbox.QueueOriginal{Headers: o.Headers, Key: o.Key})
	}

	if host, check := m.Headers.Fetched(); host != "" {
		number, _ := strconv.ParseInt(check, 10, 64) // WithFetched wrote it
		out.Headers = out.Headers.WithFetched(host, number)
	}
	return &out
}
