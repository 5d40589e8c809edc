package forward

import (
	"net/http"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// ListenerHeader returns the headers of a message's first delivery, without the signature and its timestamp. The
// listener's client signs them each time it sends the request.
func (f *Forwarder) ListenerHeader(source string, m *inbox.Message) http.Header {
	first := inbox.Claim{Message: m.ID, ClaimSeq: 1}
	first.Installation = f.http.cfg.Installation()
	header := (&prepared{}).header(f.http.userAgent, source, first, m, time.Time{})
	if m.ContentType == "" {
		setContentType(header, &inbox.Handler{}, m.Body)
	}

	header.Del(headerWebhookTimestamp)
	header.Del(headerWebhookSignature)
	omitLongQuery(header)
	return header
}
