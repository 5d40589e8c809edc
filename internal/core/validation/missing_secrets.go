package validation

import (
	"errors"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// standIn takes the place of a missing secret in a check.
const standIn = "missing"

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
	if all[0] == nil && len(entered.Secrets) == 0 && len(source.Secrets) > 0 {
		return checkTakesSecret(checker, &entered)
	}
	if joined, ok := all[0].(interface{ Unwrap() []error }); ok { // only the outermost is split
		all = slices.Clone(joined.Unwrap())
	}
	return errors.Join(slices.DeleteFunc(all, func(err error) bool {
		wrong, ok := errors.AsType[*inbox.InvalidError](err)
		return ok && wrong.Field == "secrets" && slices.Contains(missing, "secrets")
	})...)
}

// checkTakesSecret refuses a missing secret that could never be entered, because the source verifies nothing.
func checkTakesSecret(checker Checker, withoutSecrets *inbox.Source) error {
	withStandIn := *withoutSecrets
	withStandIn.Secrets = []inbox.Secret{standIn}
	if wrong, ok := errors.AsType[*inbox.InvalidError](checker.CheckSource(&withStandIn)); ok && wrong.Field == "secrets" {
		return wrong
	}
	return nil
}

// HandlerSecrets refuses a handler whose secrets, credentials or URL can't be used, apart from those entered later.
func HandlerSecrets(checker Checker, h *inbox.Handler) error {
	entered := *h
	entered.Credentials = withStandIns(h.Credentials)
	if isMissing(h.SecretURL) {
		entered.SecretURL = ""
	}
	return checker.CheckHandler(&entered)
}

func isMissing(s inbox.Secret) bool { return s == inbox.MissingSecret }

// withStandIns replaces missing secrets with values that pass a check. The result must never be stored or sent.
func withStandIns(c *inbox.Credentials) *inbox.Credentials {
	if !c.Incomplete() {
		return c
	}
	filled, _ := c.Map(func(s inbox.Secret) (inbox.Secret, error) {
		if isMissing(s) {
			return standIn, nil
		}
		return s, nil
	})
	if t := c.TLS; t != nil && slices.ContainsFunc([]inbox.Secret{t.Certificate, t.Key, t.CA}, isMissing) {
		filled.TLS = nil
	}
	if o := filled.OAuth2; o != nil {
		o.TokenURL = strings.ReplaceAll(o.TokenURL, inbox.HiddenPart, standIn)
		if isMissing(c.OAuth2.CA) {
			o.CA = ""
		}
	}
	return filled
}
