package forward

import (
	"net/url"
	"strings"
	"unicode"

	"golang.org/x/net/idna"
)

// normalizeURL corrects what url.Parse accepts in a handler's URL, but a request can't have.
func normalizeURL(u *url.URL) {
	u.RawQuery = strings.ReplaceAll(u.RawQuery, " ", "%20")

	// The transports encode a name as Punycode without mapping it first (UTS #46), and DNS ignores the case only of
	// ASCII letters. The name stays in Unicode, because a provider's signature may cover it in that form.
	if name := u.Hostname(); strings.ContainsFunc(name, func(c rune) bool { return c > unicode.MaxASCII }) {
		if mapped, err := idna.Lookup.ToUnicode(name); err == nil {
			u.Host = strings.Replace(u.Host, name, mapped, 1)
		}
	}
}
