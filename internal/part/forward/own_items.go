package forward

import (
	"errors"
	"net/textproto"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A transform and a route by type act on the first event of a request. So they get a request with several events as
// inbox.Handler.View shows it.

var (
	errSeveralURLs = errors.New("the request has events of several types, and type_in_url would need a URL for each; " +
		"give the source the setting items.split for later requests, and replay this one to a handler for each type")
	errSourceDeleted = errors.New("the handler doesn't subscribe to the message's own type, and the types of its events " +
		"can't be read because its source was deleted")
)

// ownItems returns the message that the handler's transform and URL are for. m is never changed.
func (f *Forwarder) ownItems(h *inbox.Handler, m *inbox.Message) (*inbox.Message, error) {
	hasOwnType := h.HasType(m.MessageType)
	if f.http.cfg.Snapshot == nil || (hasOwnType && !h.TypeInURL) {
		return m, nil
	}

	snapshot := f.http.cfg.Snapshot()
	source := snapshot.SourceByID(m.SourceID)
	if source == nil && !hasOwnType && !isNotice(h, m) {
		return nil, errSourceDeleted
	}
	items := snapshot.ItemsOf(m.SourceID)
	if items == nil {
		return m, nil
	}

	typed := *m
	typed.ItemTypes = items.Types(m)
	if h.NeedsSeveralURLs(&typed) {
		return nil, errSeveralURLs
	}
	view, err := h.View(&typed, items)
	if err != nil || view == &typed {
		return m, err
	}

	if len(view.Body) != len(m.Body) || inbox.IsEncoded(m.Body) {
		view.Headers = f.withoutSignature(h, source, view.Headers)
	}
	return view, nil
}

// withoutSignature returns the headers for a part of the received body. With as_provider, the signature stays until
// the attempt replaces it, because its other fields are needed for that.
func (f *Forwarder) withoutSignature(h *inbox.Handler, source *inbox.Source, headers inbox.Headers) inbox.Headers {
	drop := f.describesBody(source)
	if h.AsProvider {
		drop = func(name string) bool { return slices.Contains(bodyHeaders, name) }
	}
	return headers.Without(func(name string) bool { return drop(textproto.CanonicalMIMEHeaderKey(name)) })
}
