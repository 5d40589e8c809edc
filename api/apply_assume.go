package api

import (
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A dry run of an unchanged file must find no differences, although it compares no secrets. So where an entry has a
// secret in plain text in the place of a stored one, the draft gets the entry's text. These methods do that, and remove
// the place from the guesses.

// assumeSecrets applies if the lists differ only in their plain texts.
func (g *guesses) assumeSecrets(given []string, secrets *[]inbox.Secret, info *[]inbox.SecretInfo) {
	stored := permanentSecrets(*info)
	if !g.secrets || !slices.EqualFunc(given, stored, func(text string, s inbox.Secret) bool {
		return (isLiteral(text) && isHidden(s)) || (!isHidden(s) && text == s.Reveal())
	}) {
		return
	}
	g.secrets = false
	*secrets = nil
	*info = slices.Clone(*info)
	for i := range *info {
		s := &(*info)[i].Secret
		if at := slices.Index(stored, *s); at >= 0 {
			*s = inbox.Secret(given[at])
		} else {
			*s = decoy(*s) // it expires after a rotation
		}
		*secrets = append(*secrets, *s)
	}
}

func (g *guesses) assumeTarget(url string, in *Credentials, whole *inbox.Secret, stored **inbox.Credentials) {
	if g.url && isHidden(*whole) && !inbox.IsMaskedURL(url) {
		g.url = false
		*whole = inbox.Secret(url)
	}
	masked := func(c *inbox.Credentials) *inbox.Credentials {
		c = mapPrivate(c, func(inbox.Secret) inbox.Secret { return storedSecret })
		if c != nil && c.OAuth2 != nil {
			c.OAuth2.TokenURL = inbox.MaskURL(c.OAuth2.TokenURL, nil)
		}
		return c
	}
	if given := toCredentials(in); g.credentials && masked(given).Equal(masked(*stored)) {
		g.credentials = false
		*stored = given
	}
}

func (g *guesses) assumeKeys(in *NewSource, s *inbox.Source) {
	if g.apiKey && isHidden(s.APIKey) {
		g.apiKey = false
		s.APIKey = inbox.Secret(*in.APIKey)
	}
	pathToken, password := g.pathToken, g.password
	s.AccessKeys = slices.Clone(s.AccessKeys)
	for i := range s.AccessKeys {
		switch key := &s.AccessKeys[i]; {
		case key.Basic() && !password, !key.Basic() && !pathToken, !isHidden(key.Secret):
		case !key.NotAfter.IsZero():
			key.Secret = decoy(key.Secret)
		case key.Basic():
			g.password = false
			key.Secret = inbox.Secret(*in.Access.Password)
		default:
			g.pathToken = false
			key.Secret = inbox.Secret(*in.Access.PathToken)
		}
	}
}
