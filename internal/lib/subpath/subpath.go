// Package subpath checks the path that an app has added to its source's URL, and appends it to a handler's URL. No
// signature covers that path, so it must not lead out of the handler's own path, however a server decodes it.
package subpath

import (
	"fmt"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	maxSegments = 8
	maxBytes    = 512 // of the escaped path
)

// Rule says which paths Clean accepts.
const Rule = `up to 8 segments and 512 bytes, and no segment that is only dots, isn't UTF-8, or has one of ` +
	`/ ? # % ; \ or a control character after decoding`

// IsSegment reports whether every server reads a decoded text as one further segment. Escaping the other texts isn't
// enough, because proxies decode a path before they resolve its dots or pass it on.
func IsSegment(text string) bool {
	return strings.Trim(text, ". ") != "" && !strings.ContainsAny(text, `/?#%;\`) &&
		!strings.ContainsFunc(text, unicode.IsControl)
}

// Clean returns an escaped path without repeated slashes, and whether it follows Rule. It keeps a final slash, which
// some frameworks require. A path without segments becomes "". Cleaning a result again doesn't change it.
func Clean(escaped string) (path string, ok bool) {
	var segments []string
	for part := range strings.FieldsFuncSeq(escaped, func(c rune) bool { return c == '/' }) {
		text, err := url.PathUnescape(part)
		if err != nil || len(segments) == maxSegments || len(text) > maxBytes || !utf8.ValidString(text) ||
			!IsSegment(text) {
			return "", false
		}
		segments = append(segments, escape(text, part))
	}
	if len(segments) == 0 {
		return "", true
	}
	path = "/" + strings.Join(segments, "/")
	if strings.HasSuffix(escaped, "/") {
		path += "/"
	}
	if len(path) > maxBytes {
		return "", false
	}
	return path, true
}

// The characters that a segment may have without an escape, as in RFC 3986 sections 2.3 and 3.3.
const (
	unreserved = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~"
	delimiters = "!$&'()*+,=:@"
)

// escape encodes a segment's text, which was decoded from sent. A delimiter keeps the form in which it was sent, since
// the two forms may mean different things to an app: some read + as a space, and only %2B as a plus sign.
func escape(text, sent string) string {
	escaped := make([]byte, 0, len(sent))
	for _, c := range []byte(text) {
		bare := sent[0] != '%'
		if strings.IndexByte(unreserved, c) >= 0 || (bare && strings.IndexByte(delimiters, c) >= 0) {
			escaped = append(escaped, c)
		} else {
			escaped = fmt.Appendf(escaped, "%%%02X", c)
		}
		sent = sent[1:]
		if !bare {
			sent = sent[2:]
		}
	}
	return string(escaped)
}

// Append adds a result of Clean to the path of u.
func Append(u *url.URL, path string) {
	if path != "" {
		u.RawPath = strings.TrimSuffix(u.EscapedPath(), "/") + path
		u.Path, _ = url.PathUnescape(u.RawPath) // both parts have only valid escapes
	}
}
