package api

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

func isMissing(s inbox.Secret) bool { return s == inbox.MissingSecret }

// mapSecrets is Credentials.Map for a function that can't fail. c may be nil.
func mapSecrets(c *inbox.Credentials, f func(inbox.Secret) inbox.Secret) *inbox.Credentials {
	if c == nil {
		return nil
	}
	mapped, _ := c.Map(func(s inbox.Secret) (inbox.Secret, error) { return f(s), nil })
	return mapped
}

// withStored returns a list of secrets with the stored ones in place of ***.
func withStored(given []string, stored []inbox.Secret) []string {
	at := slices.Index(given, storedSecret)
	if at < 0 {
		return given
	}
	secrets := slices.DeleteFunc(slices.Clone(given), func(text string) bool { return text == storedSecret })
	for i, secret := range stored {
		secrets = slices.Insert(secrets, at+i, secret.Reveal())
	}
	return secrets
}

// secretsChange returns the secrets that an entry asks for, or nil if they are the stored ones. Secrets that expire
// after a rotation don't count as a difference. keepsStored reports whether the entry has ***.
func secretsChange(given []string, info []inbox.SecretInfo) (secrets []string, keepsStored bool) {
	stored := permanentSecrets(info)
	if !slices.Contains(given, storedSecret) {
		if slices.Equal(toSecrets(given), stored) {
			return nil, false
		}
		return given, false
	}
	// *** stands for the secrets that an export can't show. If there are none, it keeps the unlisted references.
	kept := slices.DeleteFunc(slices.Clone(stored), func(s inbox.Secret) bool {
		return slices.Contains(given, s.Reveal())
	})
	hidden := slices.DeleteFunc(slices.Clone(kept), func(s inbox.Secret) bool { return maskSecret(s) != storedSecret })
	switch {
	case len(stored) == 0:
		kept = []inbox.Secret{inbox.MissingSecret}
	case len(hidden) > 0:
		kept = hidden
	}
	secrets = withStored(given, kept)
	asSet := func(list []inbox.Secret) []inbox.Secret { return slices.Compact(slices.Sorted(slices.Values(list))) }
	if slices.Equal(asSet(toSecrets(secrets)), asSet(stored)) {
		return nil, true
	}
	return secrets, true
}

// credentialsChange returns the credentials that an entry asks for, or nil if they are the stored ones. A *** for which
// nothing is stored becomes a missing secret.
//
// As in a PATCH request, credentials are only replaced as a whole. Otherwise a caller could have a stored secret sent
// to another token endpoint or in another header.
func credentialsChange(in *Credentials, stored *inbox.Credentials) (*Credentials, error) {
	given := toCredentials(in)
	if in == nil || sameCredentials(given, stored) {
		return nil, nil
	}
	const giveAll = "has ***, but credentials that change must be given completely. Use references, or change " +
		"them with --credentials-file first"
	have := stored.SecretsByField()
	secrets := given.SecretsByField()
	for _, field := range slices.Sorted(maps.Keys(secrets)) {
		if secrets[field] != storedSecret {
			continue
		}
		if stored != nil && stored.Sealed != "" {
			return nil, nil // they can't be compared; the entry gets a note with the cause
		}
		if have[field] != "" && !isMissing(have[field]) {
			return nil, invalid("credentials."+field, giveAll)
		}
	}
	wanted := mapSecrets(given, func(s inbox.Secret) inbox.Secret {
		if s == storedSecret {
			return inbox.MissingSecret
		}
		return s
	})
	if wanted != nil && wanted.OAuth2 != nil && inbox.IsMaskedURL(wanted.OAuth2.TokenURL) {
		if !stored.Empty() && !stored.Incomplete() {
			return nil, invalid("credentials.oauth2.token_url", giveAll)
		}
		wanted.OAuth2.ClientSecret = inbox.MissingSecret // keeps the credentials from being used without the URL
	}
	if wanted.Equal(stored) {
		return nil, nil
	}
	return revealCredentials(wanted), nil
}

// sameCredentials reports whether given equals stored, with *** matching any stored secret.
func sameCredentials(given, stored *inbox.Credentials) bool {
	if given.Empty() || stored.Empty() {
		return given.Empty() == stored.Empty()
	}
	have := stored.SecretsByField()
	for field, secret := range given.SecretsByField() {
		if secret != storedSecret && secret != have[field] {
			return false
		}
	}
	hide := func(inbox.Secret) inbox.Secret { return storedSecret }
	a := mapSecrets(given, hide)
	b := mapSecrets(stored, hide)
	if a.OAuth2 != nil && b.OAuth2 != nil && a.OAuth2.TokenURL == inbox.MaskURL(b.OAuth2.TokenURL, nil) {
		a.OAuth2.TokenURL = b.OAuth2.TokenURL
	}
	return a.Equal(b)
}

// repeatedCredentials returns unchanged credentials for a request that changes their URL. It returns nil if the entry
// relies on a stored secret, so that the operation refuses to send that secret to the new URL.
func repeatedCredentials(in *Credentials, stored *inbox.Credentials) *Credentials {
	given := toCredentials(in)
	if given == nil || stored == nil || stored.Sealed != "" {
		return nil
	}
	have := stored.SecretsByField()
	for field, secret := range given.SecretsByField() {
		if secret == storedSecret && !isMissing(have[field]) {
			return nil
		}
	}
	if given.OAuth2 != nil && given.OAuth2.TokenURL != stored.OAuth2.TokenURL {
		return nil
	}
	return revealCredentials(stored)
}

// revealCredentials returns credentials as a request has them.
func revealCredentials(c *inbox.Credentials) *Credentials {
	var body Credentials
	if c.Empty() {
		return &body
	}
	_ = json.Unmarshal(credentialsEntry(c, inbox.Secret.Reveal).value("credentials"), &body) // its own encoding
	if c.OAuth2 != nil {
		body.OAuth2.TokenURL = c.OAuth2.TokenURL
	}
	return &body
}

// noteLiterals warns of the secrets that an entry contains, because a file is usually committed to a repository.
func (a *applier) noteLiterals(path string, secrets []string, in *Credentials, urlField, url string) {
	for i, text := range secrets {
		a.noteLiteral(path+"."+secretField(i), text)
	}
	c := toCredentials(in)
	byField := c.SecretsByField()
	for _, field := range slices.Sorted(maps.Keys(byField)) {
		if !isPublic(field) {
			a.noteLiteral(path+".credentials."+field, byField[field].Reveal())
		}
	}

	urlPath := path + "." + urlField
	switch {
	case a.expanded[urlPath]:
	case variable.MatchString(url):
		a.note(urlPath, "seems to contain a variable that was not expanded.")
	case inbox.MaskHandlerURL(url, c) != url:
		a.note(urlPath, "contains a secret. Once it is stored, you can write *** in its place.")
	}
}

var variable = regexp.MustCompile(`\$\{\w+[^}]*\}|\{\{.+\}\}|^\$[A-Z_]+$|^%[A-Z_]+%$`)

func (a *applier) noteLiteral(path, text string) {
	switch {
	case !isLiteral(text), a.expanded[path]:
	case variable.MatchString(text): // anyone who reads the file would know this secret
		a.refusals = append(a.refusals, &apiError{kind: ProblemInvalid, fields: []FieldError{{
			Field: path, Detail: "looks like a variable that was not expanded. Write env:NAME, or in a file ${NAME}",
		}}})
	default:
		a.note(path, `is a secret in plain text. Write env:NAME or file:/path, or "***" to keep the stored secret.`)
	}
}
