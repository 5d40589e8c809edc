package inbox

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxKey is the maximum length in bytes of a message's stored id, type and keys.
const MaxKey = 512

// keyPrefixLen is the number of leading bytes of a hashed key that stay readable.
const keyPrefixLen = 128

// StoredKey returns the form in which an ordering key or a business key is stored and looked up. A key that the
// database accepts is returned unchanged, so StoredKey is idempotent. Any other key is replaced by its prefix, then
// "~sha256:", then the hex SHA-256 of the whole key. In the prefix, "?" replaces each unprintable byte or character.
//
// This format must never change, because stored messages use it.
func StoredKey(key string) string {
	if WhyUnstorable(key) == "" {
		return key
	}
	var stored strings.Builder
	for _, r := range key {
		if r == utf8.RuneError || unicode.IsControl(r) {
			r = '?'
		}
		if stored.Len()+utf8.RuneLen(r) > keyPrefixLen {
			break
		}
		stored.WriteRune(r)
	}
	sum := sha256.Sum256([]byte(key))
	return stored.String() + "~sha256:" + hex.EncodeToString(sum[:])
}

// WhyUnstorable returns why a text can't be stored as an id, a type or a key, such as "has more than 512 bytes". It
// returns "" if the text can be stored. The result never quotes the text.
func WhyUnstorable(text string) string {
	switch {
	case len(text) > MaxKey:
		return "has more than 512 bytes"
	case strings.IndexByte(text, 0) >= 0:
		return "contains a NUL byte"
	case !utf8.ValidString(text):
		return "is not valid UTF-8"
	}
	return ""
}
