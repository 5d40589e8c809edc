package inbox

import (
	"slices"
	"strings"
)

// HasSecretIn reports whether a header's value contains one of the source's secrets, path tokens or passwords.
func (s *Source) HasSecretIn(value string) bool {
	hasSecret := func(secret Secret) bool { return containsSecret(value, secret) }
	hasKey := func(key AccessKey) bool { return containsSecret(value, key.Secret) }
	return slices.ContainsFunc(s.Secrets, hasSecret) || slices.ContainsFunc(s.AccessKeys, hasKey)
}

// wordSeparators stand around a secret in a header, as in `Bearer x` or `user=a; hash="x"`.
const wordSeparators = " \t=,;:\"'"

func containsSecret(value string, s Secret) bool {
	secret := strings.Trim(s.Reveal(), " \t\r\n\"'") // as it may have been pasted from a file
	if len(secret) >= minSecretPart {
		return strings.Contains(value, secret)
	}

	words := strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(wordSeparators, r) })
	return secret != "" && (value == secret || slices.Contains(words, secret))
}
