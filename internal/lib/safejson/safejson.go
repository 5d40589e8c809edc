// Package safejson makes JSON safe for terminals.
package safejson

import (
	"fmt"
	"io"
	"slices"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Escaping returns a writer that escapes the characters that JSON encoders don't escape but terminals interpret: DEL,
// the C1 controls, and format characters such as bidirectional overrides. The JSON values don't change. Each Write
// must end with a complete character, as the writes of a json.Encoder or a logger do.
func Escaping(w io.Writer) io.Writer { return escaping{w} }

type escaping struct{ to io.Writer }

func (e escaping) Write(text []byte) (int, error) {
	if !slices.ContainsFunc(text, func(b byte) bool { return b >= 0x7f }) {
		return e.to.Write(text)
	}
	escaped := make([]byte, 0, len(text))
	for _, r := range string(text) { // a byte that isn't UTF-8 becomes U+FFFD
		if r < 0x7f || !unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) {
			escaped = utf8.AppendRune(escaped, r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			escaped = fmt.Appendf(escaped, `\u%04x`, unit)
		}
	}
	if _, err := e.to.Write(escaped); err != nil {
		return 0, err
	}
	return len(text), nil
}
