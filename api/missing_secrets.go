package api

import (
	"errors"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// checkEnteredParts checks a source except for the secrets that have not been entered yet.
func checkEnteredParts(checker Checker, source *inbox.Source) error {
	missing := source.MissingSecrets()
	if len(missing) == 0 {
		return checker.CheckSource(source)
	}
	entered := *source
	entered.Secrets = slices.DeleteFunc(slices.Clone(source.Secrets), isMissing)
	entered.AccessKeys = slices.DeleteFunc(slices.Clone(source.AccessKeys), func(k inbox.AccessKey) bool {
		return isMissing(k.Secret)
	})
	entered.Credentials = withStandIns(source.Credentials)
	if isMissing(source.SecretQueue) {
		entered.SecretQueue = ""
	}
	all := []error{checker.CheckSource(&entered)}
	if joined, ok := all[0].(interface{ Unwrap() []error }); ok { // only the outermost is split
		all = slices.Clone(joined.Unwrap())
	}
	return errors.Join(slices.DeleteFunc(all, func(err error) bool {
		wrong, ok := errors.AsType[*inbox.InvalidError](err)
		return ok && wrong.Field == "secrets" && slices.Contains(missing, "secrets")
	})...)
}

// withEnteredParts returns a handler that can be checked although some of its secrets have not been entered yet.
func withEnteredParts(h *inbox.Handler) *inbox.Handler {
	entered := *h
	entered.Credentials = withStandIns(h.Credentials)
	if isMissing(h.SecretURL) {
		entered.SecretURL = ""
	}
	return &entered
}

func isMissing(s inbox.Secret) bool { return s == inbox.MissingSecret }

// withStandIns replaces missing secrets with values that pass a check. The result must never be stored or sent.
func withStandIns(c *inbox.Credentials) *inbox.Credentials {
	if !c.Incomplete() {
		return c
	}
	const standIn = "missing"
	filled := mapSecrets(c, func(s inbox.Secret) inbox.Secret {
		if isMissing(s) {
			return standIn
		}
		return s
	})
	if t := c.TLS; t != nil && slices.ContainsFunc([]inbox.Secret{t.Certificate, t.Key, t.CA}, isMissing) {
		filled.TLS = nil
	}
	if o := filled.OAuth2; o != nil {
		o.TokenURL = strings.ReplaceAll(o.TokenURL, storedSecret, standIn)
		if isMissing(c.OAuth2.CA) {
			o.CA = ""
		}
	}
	return filled
}

// mapSecrets is Credentials.Map for a function that can't fail. c may be nil.
func mapSecrets(c *inbox.Credentials, f func(inbox.Secret) inbox.Secret) *inbox.Credentials {
	if c == nil {
		return nil
	}
	mapped, _ := c.Map(func(s inbox.Secret) (inbox.Secret, error) { return f(s), nil })
	return mapped
}
