package inbox

import (
	"slices"
	"strings"
)

// HasSecretIn reports whether a header's value contains one of the source's secrets, path tokens or passwords. A short
// one counts only as a whole word.
func (s *Source) HasSecretIn(value string) bool {
	return s.anySecret(func(secret string) bool {
		if secret == "" || !strings.Contains(value, secret) {
			return false
		}
		return len(secret) >= minSecretPart || value == secret || slices.Contains(words(value), secret)
	})
}

// HasLongSecretIn is HasSecretIn without the secrets that are so short that a value could have them by chance.
func (s *Source) HasLongSecretIn(value string) bool {
	return len(value) >= minSecretPart && s.anySecret(func(secret string) bool {
		return len(secret) >= minSecretPart && strings.Contains(value, secret)
	})
}

func (s *Source) anySecret(matches func(secret string) bool) bool {
	isSecret := func(secret Secret) bool {
		return matches(strings.Trim(secret.Reveal(), " \t\r\n\"'")) // as it may have been pasted from a file
	}
	isKey := func(key AccessKey) bool { return isSecret(key.Secret) }
	return slices.ContainsFunc(s.Secrets, isSecret) || slices.ContainsFunc(s.AccessKeys, isKey)
}

// words splits a header's value, such as `Bearer x` or `user=a; hash="x"`.
func words(value string) []string {
	return strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(" \t=,;:\"'", r) })
}
