package forward

import (
	"context"

	"github.com/inboxd/inboxd/internal/inbox"
)

// pullTarget is the target of pull handlers. It sends nothing: workers fetch their deliveries.
type pullTarget struct{}

func (pullTarget) serves(*inbox.Handler) bool { return false }

func (pullTarget) check(h *inbox.Handler) error {
	_, err := newSigners(h.Secrets)
	return err
}

func (pullTarget) forward(_ context.Context, _ *inbox.Handler, _ string, c inbox.Claim, _ *inbox.Message) inbox.Result {
	return inbox.Result{Claim: c, Verdict: inbox.VerdictRelease}
}

func (pullTarget) ping(context.Context, *inbox.Handler) inbox.Result {
	return inbox.Result{
		Verdict: inbox.VerdictPermanent, Class: inbox.ClassRequest,
		Error: "a pull handler has no URL to ping; send a test event to one of its sources instead",
	}
}

// Sign gives each delivery the headers and the form of body that a pushed request would have now. It fails if a secret
// of the handler can't be used. The error doesn't contain the secret.
func (f *Forwarder) Sign(h *inbox.Handler, deliveries []inbox.Pulled) error {
	if h.SecretFault != "" {
		return errSecretFault
	}
	signers, err := newSigners(h.Secrets)
	if err != nil {
		return err
	}

	p := &prepared{signers: signers}
	now := f.http.cfg.Clock()
	for i := range deliveries {
		d := &deliveries[i]
		d.Content = f.InForm(h, d.Content)
		d.Header = p.header(f.http.userAgent, d.Source, d.Claim, d.Content, now)
		if d.Content.ContentType == "" {
			setContentType(d.Header, h, d.Content.Body)
		}
	}
	return nil
}
