package forward

import (
	"bytes"
	"errors"
	"net/http"

	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/inbox"
)

// asProvider turns the request for a handler with as_provider into the one that the message's provider would send. req
// has the headers of an ordinary delivery, and no body yet. The result has the body.
func (t *httpTarget) asProvider(
	req *http.Request, h *inbox.Handler, p *prepared, c inbox.Claim, m *inbox.Message, signedURL string,
) (out *asprovider.Request, err error) {
	if t.cfg.AsProvider == nil {
		return nil, errors.New("this program can't sign as a provider")
	}

	own := req.Header.Get(headerWebhookSignature)
	attempt := asprovider.Attempt{
		Handler: h, URL: req.URL, Host: req.Host, SignedURL: signedURL, Header: req.Header, Retry: c.RetryCount,
	}
	if c.Message == pingMessage {
		out, err = t.cfg.AsProvider.Ping(attempt)
	}
	if out == nil && err == nil {
		out, err = t.cfg.AsProvider.BuildDelivery(req.Context(), c, m, attempt)
	}
	if err != nil {
		return nil, err
	}

	req.URL = out.Target(*req.URL)
	if req.Header.Get(headerWebhookSignature) == own && !bytes.Equal(out.Body, m.Body) {
		head := req.Header.Get(headerWebhookID) + "." + req.Header.Get(headerWebhookTimestamp) + "."
		req.Header.Set(headerWebhookSignature, string(sign(nil, p.signers, []byte(head), out.Body)))
	}
	return out, nil
}

// explainUnsigned adds to the error of a refused request why it had no new signature.
func explainUnsigned(r *inbox.Result, out *asprovider.Request) {
	hasRefusalStatus := r.ResponseStatus == http.StatusBadRequest || r.ResponseStatus == http.StatusUnauthorized ||
		r.ResponseStatus == http.StatusForbidden
	answered := r.ResponseStatus != 0
	refused := hasRefusalStatus || (out.Withheld && answered)
	if out.Unsigned != "" && refused && r.Verdict != inbox.VerdictDone {
		r.Error = inbox.ErrorText(r.Error + "; inboxd didn't sign as the provider, because " + out.Unsigned)
	}
}
