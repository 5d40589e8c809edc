package forward

import (
	"bytes"
	"net/textproto"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// InForm returns the message in the handler's body_form. It is m itself, unless m is an item of a batch and the
// handler gets the provider's form. m is never changed. Forward and Sign call it themselves.
func (f *Forwarder) InForm(h *inbox.Handler, m *inbox.Message) *inbox.Message {
	builder := f.http.cfg.AsProvider
	hasOwnBody := h.BuildsBody() || h.AsProvider
	if h.BodyForm != inbox.BodyFormProvider || hasOwnBody || builder == nil {
		return m
	}
	body, source, isItem := builder.Batch(m)
	if !isItem {
		return m
	}

	// A signature in a header covers the whole batch. If it were passed on, an app that checks it would pass its tests,
	// which have one item, and refuse larger batches. A signature within the item stays valid.
	drop := f.describesBody(source)
	out := *m
	out.Body = body
	out.ContentType = batchType(m.ContentType, body)
	out.Headers = m.Headers.Without(func(name string) bool { return drop(textproto.CanonicalMIMEHeaderKey(name)) })
	return &out
}

// batchType returns the Content-Type of a batch whose item has the given one. Only CloudEvents has a type for each: see
// its JSON Event Format, sections 3 and 4.
func batchType(itemType string, batch []byte) string {
	parameters, isCloudEvent := strings.CutPrefix(itemType, "application/cloudevents+json")
	if isCloudEvent && bytes.HasPrefix(bytes.TrimSpace(batch), []byte("[")) {
		return "application/cloudevents-batch+json" + parameters
	}
	return itemType
}
