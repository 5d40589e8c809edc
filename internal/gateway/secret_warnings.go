package gateway

import (
	"github.com/inboxd/inboxd/internal/inbox"
)

// SecretWarnings returns warnings about secrets that are usable but look like mistakes, such as placeholders.
func (c checker) SecretWarnings(s *inbox.Source) []*inbox.InvalidError {
	if s.Kind() == inbox.SourceOutbox { // its secret is a database's URL
		return nil
	}
	return c.catalog.SecretWarnings(c.db.ResolveSource(s))
}

// AdditionalSecretName resolves the secret on its own, so that a broken reference doesn't hide the names of the others.
func (c checker) AdditionalSecretName(s *inbox.Source, secret inbox.Secret) string {
	resolved := c.db.ResolveSource(&inbox.Source{Secrets: []inbox.Secret{secret}})
	if resolved.SecretFault != "" {
		return ""
	}
	return c.catalog.AdditionalSecretName(s, resolved.Secrets[0])
}
