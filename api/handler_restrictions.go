package api

import (
	"context"
	"crypto/rand"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/core/sqsurl"
	"github.com/inboxd/inboxd/internal/inbox"
)

const needsFullScope = " That needs a token for all sources and handlers, but this token is limited to some of them."

// probeTimeout limits the probe that checks whether a broker requires credentials.
const probeTimeout = 3 * time.Second

// checkInstanceAccess prevents a limited token from using a target that inboxd would reach with the instance's own
// privileges. It is called when a handler gets a new URL or new credentials. It looks at the URL and not at the
// handler's kind, because during a change the handler still has its previous pull and format.
func checkInstanceAccess(ctx context.Context, h *inbox.Handler) error {
	if scope(ctx).Everything() {
		return nil
	}
	if _, ok := h.Function(); ok {
		return forbidden("A function runs with the instance's own access to the database." + needsFullScope)
	}
	if address, _ := sqsurl.Of(h.URL); address.Role {
		return forbidden("With auth=role, inboxd would write to the queue with the machine's role." + needsFullScope)
	}
	if u := inbox.QueueURLOf(h.URL); u != nil && !identifiesUser(u, h.Credentials) {
		return forbidden("Without credentials, or as RabbitMQ's guest user, inboxd would write to the queue with the " +
			"instance's own access." + needsFullScope)
	}
	return nil
}

// checkTarget runs checkInstanceAccess and also probes the broker. The probe can be slow, so don't call it in a
// transaction.
func (s *server) checkTarget(ctx context.Context, h *inbox.Handler) error {
	if err := checkInstanceAccess(ctx, h); err != nil || scope(ctx).Everything() {
		return err
	}
	if u := inbox.QueueURLOf(h.URL); u != nil && s.ignoresCredentials(ctx, u, h) {
		return forbidden("The broker accepts connections without checking the credentials, so inboxd would write to the " +
			"queue with the instance's own access." + needsFullScope)
	}
	return nil
}

// checkChangedTarget runs checkTarget on the handler that would result from a change.
func (s *server) checkChangedTarget(ctx context.Context, name string, in *HandlerChange) error {
	if scope(ctx).Everything() || (in.URL == nil && in.Credentials == nil) {
		return nil
	}
	h, err := s.cfg.Store.Handler(ctx, name)
	if err != nil {
		return orNotFound(err, "handler", name)
	}
	if changed, err := s.setTarget(ctx, h, in); err != nil || !changed {
		return nil // the change itself reports the error
	}
	return s.checkTarget(ctx, h)
}

// setTarget applies the URL and the credentials of a change to a handler, and reports whether they changed.
func (s *server) setTarget(ctx context.Context, h *inbox.Handler, in *HandlerChange) (changed bool, err error) {
	if in.URL != nil && urlChanged(*in.URL, h.URL, h.SecretURL) {
		if needsCredentials(h, in) {
			return false, credentialsRequired("URL")
		}
		url, err := s.unmask(ctx, "url", *in.URL, h.SecretURL, toCredentials(in.Credentials))
		if err != nil {
			return false, err
		}
		h.URL = url
		changed = true
	}
	if given := toCredentials(in.Credentials); in.Credentials != nil && !given.Equal(h.Credentials) {
		h.Credentials = given
		changed = true
	}
	return changed, nil
}

// identifiesUser reports whether the credentials identify a user to the broker. Any client on the broker's machine can
// log in as RabbitMQ's guest. A token is sent as the password of the URL's user, so it can log in as guest, too.
func identifiesUser(u *inbox.QueueURL, c *inbox.Credentials) bool {
	if c.Empty() {
		return false
	}
	if strings.HasPrefix(u.Scheme, "amqp") && (u.User == "guest" || (c.Basic != nil && c.Basic.Username == "guest")) {
		return false
	}
	return c.Basic != nil || c.Bearer != "" || c.OAuth2 != nil || (c.TLS != nil && c.TLS.Certificate != "")
}

// ignoresCredentials reports whether the broker accepts a connection without the handler's credentials. NATS without
// authorization accepts any token, ElasticMQ any access key, and Kafka may not ask for a client certificate. Other
// logins fail if the broker doesn't check them.
func (s *server) ignoresCredentials(ctx context.Context, u *inbox.QueueURL, h *inbox.Handler) bool {
	c, probe := h.Credentials, *h
	probe.Timeout = probeTimeout
	probe.Credentials = &inbox.Credentials{}
	switch {
	case s.cfg.Ping == nil:
		return false
	case u.Scheme == sqsurl.Scheme && u.Query.Has("endpoint"):
		probe.Credentials.Basic = &inbox.BasicCredential{Username: rand.Text(), Password: inbox.Secret(rand.Text())}
	case strings.HasPrefix(u.Scheme, "nats"):
		probe.Credentials.Bearer = inbox.Secret(rand.Text())
	case !strings.HasPrefix(u.Scheme, "kafka") || c.Basic != nil || c.Bearer != "" || c.OAuth2 != nil:
		return false
	}
	if c.TLS != nil && c.TLS.CA != "" {
		probe.Credentials.TLS = &inbox.TLSCredential{CA: c.TLS.CA}
	}
	// Uncounted means that no connection was established. ClassRequest means that the handler's configuration is
	// invalid. Any other result shows that the broker accepted the connection.
	r := s.cfg.Ping(ctx, &probe)
	return !r.Uncounted && r.Class != inbox.ClassRequest
}
