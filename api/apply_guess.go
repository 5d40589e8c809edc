package api

import (
	"context"
	"crypto/rand"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A dry run that compares a secret in an entry with a stored one can test a guess. Only an admin without a scope gets
// that comparison, and it is audited. For other tokens, the stored secret is replaced before the entry is applied to
// the draft: by the entry's own if that takes its place, and otherwise by a random decoy. No later comparison can then
// leak it.

// guesses are the places in which an entry has a secret in plain text.
type guesses struct{ secrets, apiKey, pathToken, password, url, credentials bool }

func isLiteral(text string) bool {
	return text != "" && text != storedSecret && !inbox.Secret(text).Reference()
}

// isHidden reports whether an export withholds a stored secret.
func isHidden(s inbox.Secret) bool { return s != "" && !s.Reference() }

// isPublic reports whether a field of credentials is encrypted only because the others are.
func isPublic(field string) bool {
	return strings.HasSuffix(field, ".ca") || field == "tls.certificate" || strings.Contains(field, ".params.")
}

func decoy(s inbox.Secret) inbox.Secret {
	switch {
	case !isHidden(s):
		return s
	case strings.Contains(s.Reveal(), "-----BEGIN"): // a private key must still parse
		return inbox.Secret(s.Reveal() + "\n" + rand.Text())
	}
	return inbox.Secret(rand.Text())
}

func decoyURL(masked string) string { return strings.ReplaceAll(masked, storedSecret, rand.Text()) }

// mayEqualURL reports whether a URL can differ from a stored one only in the parts that are masked.
func mayEqualURL(given, masked string, c *inbox.Credentials) bool {
	forms := []string{inbox.MaskHandlerURL(given, c), inbox.MaskHandlerURL(given, nil), inbox.MaskAlertURL(given)}
	return given != masked && inbox.IsMaskedURL(masked) && slices.Contains(forms, masked)
}

// mapPrivate returns credentials in which f has replaced each secret that is neither public nor a reference.
func mapPrivate(c *inbox.Credentials, f func(inbox.Secret) inbox.Secret) *inbox.Credentials {
	return mapFields(c, func(field string, _ inbox.Secret) bool { return !isPublic(field) }, f)
}

func mapFields(
	c *inbox.Credentials, selects func(field string, s inbox.Secret) bool, f func(inbox.Secret) inbox.Secret,
) *inbox.Credentials {
	selected := make(map[inbox.Secret]bool)
	for field, s := range c.SecretsByField() {
		selected[s] = selected[s] || (isHidden(s) && selects(field, s))
	}
	return mapSecrets(c, func(s inbox.Secret) inbox.Secret {
		if selected[s] {
			return f(s)
		}
		return s
	})
}

// guessesOf finds the guesses in the fields that sources and handlers share.
func guessesOf(secrets []string, in *Credentials, url, storedURL string, stored *inbox.Credentials) guesses {
	g := guesses{secrets: slices.ContainsFunc(secrets, isLiteral), url: mayEqualURL(url, storedURL, stored)}
	given := toCredentials(in)
	for field, s := range given.SecretsByField() {
		g.credentials = g.credentials || (isLiteral(s.Reveal()) && !isPublic(field))
	}
	if given != nil && given.OAuth2 != nil && inbox.MaskURL(given.OAuth2.TokenURL, nil) != given.OAuth2.TokenURL {
		g.credentials = true
	}
	return g
}

// keepsCredentials reports whether an entry relies on stored credentials.
func keepsCredentials(in *Credentials, stored *inbox.Credentials) bool {
	if stored.Empty() || in == nil {
		return !stored.Empty()
	}
	have := stored.SecretsByField()
	for field, s := range toCredentials(in).SecretsByField() {
		if s == storedSecret && have[field] != "" && !isMissing(have[field]) {
			return true
		}
	}
	return in.OAuth2 != nil && inbox.IsMaskedURL(in.OAuth2.TokenURL) && !stored.Incomplete()
}

// prepare edits the shared fields of an entry for a dry run. An entry that relies on stored credentials can't change
// them or their URL, so it would be refused as a change. Its guesses there are masked instead.
func (g *guesses) prepare(secrets *[]string, in **Credentials, url *string, storedURL string, c *inbox.Credentials) {
	if g.secrets { // *** would stand for the decoys
		*secrets = slices.DeleteFunc(*secrets, func(text string) bool { return text == storedSecret })
	}
	if !keepsCredentials(*in, c) {
		return
	}
	if g.url {
		*url = storedURL
	}
	if g.credentials {
		masked := mapPrivate(toCredentials(*in), func(inbox.Secret) inbox.Secret { return storedSecret })
		*in = revealCredentials(masked)
		if masked.OAuth2 != nil {
			(*in).OAuth2.TokenURL = inbox.MaskURL(masked.OAuth2.TokenURL, nil)
		}
	}
	g.url = false
	g.credentials = false
}

func (g guesses) hideSecrets(secrets *[]inbox.Secret, info *[]inbox.SecretInfo) {
	if !g.secrets {
		return
	}
	*secrets = nil
	*info = slices.Clone(*info)
	for i := range *info {
		(*info)[i].Secret = decoy((*info)[i].Secret)
		*secrets = append(*secrets, (*info)[i].Secret)
	}
}

func (g guesses) hideTarget(masked string, whole *inbox.Secret, c **inbox.Credentials) {
	if g.url && isHidden(*whole) {
		*whole = inbox.Secret(decoyURL(masked))
	}
	if g.credentials && !(*c).Empty() {
		*c = mapPrivate(*c, decoy)
		if (*c).OAuth2 != nil {
			(*c).OAuth2.TokenURL = decoyURL(inbox.MaskURL((*c).OAuth2.TokenURL, nil))
		}
	}
}

func (g guesses) hideKeys(s *inbox.Source) {
	g.hideSecrets(&s.Secrets, &s.SecretInfo)
	if g.apiKey {
		s.APIKey = decoy(s.APIKey)
	}
	s.AccessKeys = slices.Clone(s.AccessKeys)
	for i, key := range s.AccessKeys {
		if (key.Basic() && g.password) || (!key.Basic() && g.pathToken) {
			s.AccessKeys[i].Secret = decoy(key.Secret)
		}
	}
}

// hideChanged keeps the diff from showing that a new credential equals a secret in another field.
func hideChanged(after, before *inbox.Credentials) *inbox.Credentials {
	had := before.SecretsByField()
	return mapFields(after, func(field string, s inbox.Secret) bool { return s != had[field] }, decoy)
}

// compares reports whether a dry run compares the guesses of an entry. It records that for the audit log, or else notes
// that it doesn't.
func (a *applier) compares(path, kind, name string) bool {
	if a.mayCompare {
		a.compared = append(a.compared, kind+" "+name)
	} else {
		a.note(path, "With a scoped token, a dry run doesn't compare the entry's secrets with the stored ones. If they "+
			"differ, the real apply changes them.")
	}
	return a.mayCompare
}

// guardSource returns the source that an entry is compared with. Even a real apply refuses guesses at a source that
// the token may not change, because only a wrong one would be refused later.
func (a *applier) guardSource(
	ctx context.Context, path string, stored *inbox.Source, in *NewSource,
) (*inbox.Source, guesses, error) {
	access := or(in.Access, Access{})
	g := guessesOf(in.Secrets, in.Credentials, or(in.Queue, ""), stored.Queue, stored.Credentials)
	g.apiKey = isLiteral(or(in.APIKey, ""))
	g.pathToken = isLiteral(or(access.PathToken, ""))
	g.password = isLiteral(or(access.Password, ""))
	if g == (guesses{}) {
		return stored, g, nil
	}
	if err := checkSourceKind(ctx, stored); err != nil || !or(a.in.DryRun, false) {
		return stored, guesses{}, err
	}
	if a.compares(path, inbox.KindSource, in.Name) {
		return stored, guesses{}, nil
	}
	secrets := slices.Clone(in.Secrets)
	g.prepare(&in.Secrets, &in.Credentials, in.Queue, stored.Queue, stored.Credentials)
	hidden, err := a.store.ChangeSource(ctx, actor(ctx), in.Name, func(s *inbox.Source, _ time.Time) error {
		g.assumeSecrets(secrets, &s.Secrets, &s.SecretInfo)
		g.assumeKeys(in, s)
		g.assumeTarget(or(in.Queue, ""), in.Credentials, &s.SecretQueue, &s.Credentials)
		g.hideKeys(s)
		g.hideTarget(s.Queue, &s.SecretQueue, &s.Credentials)
		return nil
	})
	return hidden, g, err
}

// guardHandler is like guardSource, for a handler.
func (a *applier) guardHandler(
	ctx context.Context, path string, stored *inbox.Handler, in *NewHandler,
) (*inbox.Handler, guesses, error) {
	g := guessesOf(in.Secrets, in.Credentials, in.URL, stored.URL, stored.Credentials)
	if g == (guesses{}) {
		return stored, g, nil
	}
	if err := checkSubscriptions(scope(ctx), stored.Sources); err != nil || !or(a.in.DryRun, false) {
		return stored, guesses{}, err
	}
	if a.compares(path, inbox.KindHandler, in.Name) {
		return stored, guesses{}, nil
	}
	secrets := slices.Clone(in.Secrets)
	g.prepare(&in.Secrets, &in.Credentials, &in.URL, stored.URL, stored.Credentials)
	hidden, err := a.store.ChangeHandler(ctx, actor(ctx), in.Name, func(h *inbox.Handler) error {
		g.assumeSecrets(secrets, &h.Secrets, &h.SecretInfo)
		g.assumeTarget(in.URL, in.Credentials, &h.SecretURL, &h.Credentials)
		g.hideSecrets(&h.Secrets, &h.SecretInfo)
		g.hideTarget(h.URL, &h.SecretURL, &h.Credentials)
		return nil
	})
	return hidden, g, err
}
