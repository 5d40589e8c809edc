package forward

import (
	"net/http"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Request returns the headers that the handler would receive with the claimed message now, without the handler's
// credentials. It works for every kind of handler. It fails if a secret is unusable; the error doesn't contain the
// secret.
func (f *Forwarder) Request(h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message) (http.Header, error) {
	if h.SecretFault != "" {
		return nil, errSecretFault
	}
	signers, err := newSigners(h.Secrets)
	if err != nil {
		return nil, err
	}

	c.Installation = f.http.cfg.Installation()
	return (&prepared{signers: signers}).header(f.http.userAgent, source, c, m, f.http.cfg.Clock()), nil
}
