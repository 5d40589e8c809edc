package providers

import (
	"encoding/base64"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// randomText matches the texts of crypto/rand.Text in the lengths that mocks use, behind an optional name.
var randomText = regexp.MustCompile(`^(trial:|[\w-]+=)?([A-Z2-7]{16}|[A-Z2-7]{26}|[A-Z2-7]{32}|[A-Z2-7]{52})$`)

// AreMockSecrets reports whether a source has secrets, and all have the form that Catalog.Mock generates. A source
// doesn't store that it is a mock: it is one until it gets a secret of its provider. A real secret can have that form
// by chance, so the result is good for a warning, but must not grant anything.
func AreMockSecrets(secrets []inbox.Secret) bool {
	return len(secrets) > 0 && !slices.ContainsFunc(secrets, func(s inbox.Secret) bool {
		return !isRandomText(s.Reveal()) && !isInKeyPair(s.Reveal(), secrets)
	})
}

func isRandomText(text string) bool {
	fromHex, _ := hex.DecodeString(text)
	fromBase64, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(text, "whsec_"))
	return randomText.MatchString(text) || randomText.Match(fromHex) || randomText.Match(fromBase64)
}

// isInKeyPair reports whether text is a private key, or the certificate of one. Providers hand out only public keys.
func isInKeyPair(text string, secrets []inbox.Secret) bool {
	return strings.Contains(text, "-----BEGIN ") && slices.ContainsFunc(secrets, func(s inbox.Secret) bool {
		return strings.Contains(s.Reveal(), "-----BEGIN PRIVATE KEY-----") && strings.Contains(s.Reveal(), text)
	})
}
