package forward

import (
	"cmp"
	"net/http"
	"net/url"

	"github.com/inboxd/inboxd/internal/inbox"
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
