package api

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// verifies reports whether a secret of the source is one that verifies its requests.
func (s *server) verifies(source *inbox.Source, secret inbox.Secret) bool {
	return s.cfg.Checker.AdditionalSecretName(source, secret) == ""
}

// splitSecrets divides a source's secrets into those with an additional secret's name, or with none, and the others.
func (s *server) splitSecrets(source *inbox.Source, name string) (named, others []inbox.SecretInfo) {
	for _, info := range source.SecretInfo {
		if s.cfg.Checker.AdditionalSecretName(source, info.Secret) == name {
			named = append(named, info)
		} else {
			others = append(others, info)
		}
	}
	return named, others
}

func secretsOf(info []inbox.SecretInfo) []inbox.Secret {
	secrets := make([]inbox.Secret, len(info))
	for i := range info {
		secrets[i] = info[i].Secret
	}
	return secrets
}

// retireOfSource is like retire. Only the secrets that verify requests must leave one that doesn't expire.
func (s *server) retireOfSource(source *inbox.Source, id string) ([]inbox.Secret, error) {
	verifying, additional := s.splitSecrets(source, "")
	isRetired := func(info inbox.SecretInfo) bool { return info.ID == id }
	if !slices.ContainsFunc(additional, isRetired) {
		if _, err := retire(secretsOf(verifying), verifying, id); err != nil {
			return nil, err
		}
	}
	return secretsOf(slices.DeleteFunc(slices.Clone(source.SecretInfo), isRetired)), nil
}

// keptOnEntry returns the additional secrets that stay when a change enters a source's missing secret, as the advice of
// connect and doctor does. A file always lists all that it wants.
func (s *server) keptOnEntry(ctx context.Context, before *inbox.Source, entered []inbox.Secret) []inbox.Secret {
	hasAdditional := slices.ContainsFunc(entered, func(secret inbox.Secret) bool { return !s.verifies(before, secret) })
	if s.file != nil || hasAdditional || !slices.ContainsFunc(before.Secrets, isMissing) {
		return nil
	}
	_, additional := s.splitSecrets(before, "")
	return secretsOf(additional)
}
