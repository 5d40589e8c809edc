package gateway

import (
	"context"
	"crypto/x509"
	"errors"
	"net/url"

	"github.com/inboxd/inboxd/ingest"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/egress"
	"github.com/inboxd/inboxd/internal/part/forward"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/relay/tasks"
	"github.com/inboxd/inboxd/providers"
)

// checker rejects sources whose requests could never be verified, and handlers that could never be delivered to.
type checker struct {
	catalog   *providers.Catalog
	db        *postgres.DB
	dialer    *egress.Dialer
	forwarder *forward.Forwarder
	queues    queueDrivers
}

func (c checker) CheckHost(host string) error { return c.dialer.CheckHost(host) }

func (c checker) SignatureHeader(s *inbox.Source) string { return c.catalog.SignatureHeader(s) }

func (c checker) CheckHandler(h *inbox.Handler) error {
	resolved := c.db.ResolveHandler(h)
	if resolved.SecretFault != "" {
		return errors.New(resolved.SecretFault)
	}
	if err := c.checkTokenHost(resolved.Credentials); err != nil {
		return err
	}
	return c.forwarder.Check(resolved)
}

func (c checker) checkTokenHost(credentials *inbox.Credentials) error {
	if credentials == nil || credentials.OAuth2 == nil {
		return nil
	}
	u, err := url.Parse(credentials.OAuth2.TokenURL)
	if err != nil {
		return nil // other validation reports an invalid URL
	}
	if err := c.dialer.CheckHost(u.Hostname()); err != nil {
		return &inbox.InvalidError{Field: "credentials.oauth2.token_url", Detail: err.Error()}
	}
	return nil
}

func (c checker) Certificate(h *inbox.Handler) *x509.Certificate {
	if resolved := c.db.ResolveHandler(h).Credentials; resolved != nil {
		return forward.Certificate(resolved.TLS)
	}
	return nil
}

func (c checker) CheckSource(s *inbox.Source) error {
	resolved := c.db.ResolveSource(s)
	if resolved.SecretFault != "" {
		return errors.New(resolved.SecretFault)
	}
	if s.Kind() == inbox.SourceOutbox {
		return tasks.Check(context.Background(), resolved)
	}
	if _, err := c.catalog.Configure(resolved); err != nil {
		return err
	}
	if s.Kind() == inbox.SourceQueue {
		if err := c.checkTokenHost(resolved.Credentials); err != nil {
			return err
		}
		reader, err := c.queues.open(resolved, c.forwarder, queue.Config{})
		if err == nil {
			reader.Close()
		}
		return err
	}
	if s.Provider == inbox.ProviderQueue {
		return &inbox.InvalidError{Field: "queue", Detail: "is missing: give the URL of the queue to read"}
	}
	return ingest.CheckAccess(resolved)
}
