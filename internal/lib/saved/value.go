package saved

import (
	"regexp"
	"strings"
	"unicode"
)

// Trim removes characters that copying adds around a value: white space, a byte order mark, and the zero-width
// characters of web pages and chats.
func Trim(text string) string {
	return strings.TrimFunc(text, func(r rune) bool {
		return unicode.IsSpace(r) || strings.ContainsRune("\ufeff\u200b\u200c\u200d\u200e\u200f\u2060\u00ad", r)
	})
}

var (
	quoted   = regexp.MustCompile("(?s)^[\"'`“”„‘’‚«](.+)[\"'`“”‘’»](?:[,;]|\\s+#.*)?$")
	namedURL = regexp.MustCompile(`^(?:export\s+)?\w+\s*=\s*(["']?\w+://.*)$`)
)

// Unquoted is like Trim, but also removes the quotation marks around a value from a settings file.
func Unquoted(text string) string {
	text = Trim(text)
	if inside := quoted.FindStringSubmatch(text); inside != nil {
		return Trim(inside[1])
	}
	return text
}

// URL is like Unquoted, but also removes a leading NAME= from a URL.
func URL(text string) string {
	text = Unquoted(text)
	if value := namedURL.FindStringSubmatch(text); value != nil {
		return Unquoted(value[1])
	}
	return text
}
