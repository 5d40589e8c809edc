package forward

import (
	"cmp"
	"net/http"
	"net/url"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// route applies the handler's type_in_url to the request. It returns the handler's signed_url for the type.
func route(req *http.Request, h *inbox.Handler, messageType string) (signedURL string, err error) {
	if !h.TypeInURL {
		return h.SignedURL, nil
	}

	text, err := messagetype.FillURL(h.URL, messageType)
	filled, invalid := url.Parse(text)
	if err != nil || invalid != nil {
		return "", cmp.Or(err, errURL)
	}

	target := *req.URL // all attempts share the original
	target.Path = filled.Path
	target.RawPath = filled.RawPath
	req.URL = &target
	return messagetype.FillURL(h.SignedURL, messageType)
}

// routeType returns the type whose route gets a message. If the handler subscribes only to the type of a later item,
// the app may have no route for the message's own type.
func (f *Forwarder) routeType(h *inbox.Handler, sourceID int64, m *inbox.Message) string {
	readers := f.http.cfg.ItemTypes
	if readers == nil || h.HasType(m.MessageType) {
		return m.MessageType
	}
	read := readers(sourceID)
	if read == nil {
		return m.MessageType
	}
	return h.TypeFor(&inbox.Message{MessageType: m.MessageType, ItemTypes: read(m)})
}

// withType doesn't change m, which other handlers share.
func withType(m *inbox.Message, messageType string) *inbox.Message {
	if messageType == m.MessageType {
		return m
	}
	typed := *m
	typed.MessageType = messageType
	return &typed
}
