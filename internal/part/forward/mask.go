package forward

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"html"
	"net/url"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// minSecretLength is the length of the shortest secret that mask hides. Shorter strings would match by chance.
const minSecretLength = 6

var maskText = []byte("***")

// mask replaces the credentials with *** in a response that will be stored. A handler's error page may echo the
// request, escaped as JSON, HTML or part of a URL, and in UTF-8 or UTF-16. mask also hides the start of a secret at the
// end of a truncated response.
func (s *auth) mask(answer []byte, token string) []byte {
	secrets := s.secrets
	if token != "" {
		secrets = append(slices.Clip(secrets), token)
	}

	for _, secret := range secrets {
		if len(secret) >= minSecretLength {
			answer = maskSecret(answer, secret)
		}
	}
	return answer
}

// maskMargin has room for minSecretLength bytes in their longest spelling.
const maskMargin = 128

// maskStart returns the part of an answer that is stored, masked. A secret may begin too close to the end of that part
// to be recognized there, so answer has up to maskMargin more bytes.
func maskStart(answer []byte, mask func([]byte) []byte) []byte {
	whole := mask(answer)
	if len(answer) <= maxStoredAnswer {
		return whole
	}

	start := mask(answer[:maxStoredAnswer])
	for i := range min(len(start), len(whole)) {
		if start[i] != whole[i] {
			return append(start[:i], maskText...)
		}
	}
	return start
}

func maskSecret(answer []byte, secret string) []byte {
	answer = replaceSpans(answer, findSecret(answer, secret), maskText)
	if bytes.IndexByte(answer, 0) < 0 { // in UTF-16, each ASCII character has one
		return answer
	}

	for offset := range 2 { // an app may write the text after an odd number of other bytes
		answer = maskUTF16(answer, secret, offset, binary.LittleEndian, "*\x00*\x00*\x00")
		answer = maskUTF16(answer, secret, offset, binary.BigEndian, "\x00*\x00*\x00*")
	}
	return answer
}

// maskUTF16 reads an answer as UTF-16 from offset on, and replaces the secret with stars. All other bytes stay.
func maskUTF16(answer []byte, secret string, offset int, order binary.ByteOrder, stars string) []byte {
	var (
		text   []byte
		origin []int // for each byte of text, where its character begins in answer
	)
	for at := offset; at+2 <= len(answer); {
		r := rune(order.Uint16(answer[at:]))
		size := 2
		if utf16.IsSurrogate(r) && at+4 <= len(answer) {
			r = utf16.DecodeRune(r, rune(order.Uint16(answer[at+2:])))
			if r != utf8.RuneError {
				size = 4
			}
		}

		for text = utf8.AppendRune(text, r); len(origin) < len(text); {
			origin = append(origin, at)
		}
		at += size
	}
	origin = append(origin, len(answer))

	spans := findSecret(text, secret)
	for i, s := range spans {
		spans[i] = span{origin[s.from], origin[s.to]}
	}
	return replaceSpans(answer, spans, []byte(stars))
}

type span struct{ from, to int }

func findSecret(text []byte, secret string) (found []span) {
	for i := 0; i < len(text); {
		n := matchSecret(text[i:], secret)
		if n > 0 {
			found = append(found, span{i, i + n})
		}
		i += max(n, 1)
	}
	return found
}

// replaceSpans doesn't modify text. The spans must be in order.
func replaceSpans(text []byte, spans []span, with []byte) []byte {
	if len(spans) == 0 {
		return text
	}

	var replaced []byte
	rest := 0 // the start of what isn't copied yet
	for _, s := range spans {
		replaced = append(append(replaced, text[rest:s.from]...), with...)
		rest = s.to
	}
	return append(replaced, text[rest:]...)
}

// matchSecret returns the length of the secret, possibly escaped, at the start of text, or 0 if it isn't there. If
// text ends after at least minSecretLength bytes of the secret, the rest of text counts as a match.
func matchSecret(text []byte, secret string) int {
	at := 0
	for i := range len(secret) {
		n, cut := matchByte(text[at:], secret[i])
		if cut && i >= minSecretLength {
			return len(text)
		}
		if n == 0 {
			return 0
		}
		at += n
	}
	return at
}

// matchByte returns the length of b at the start of text, or 0 if it isn't there. Unless b is a letter or digit, it
// may be escaped as in JSON, HTML or a URL. cut reports that text ends before the match can be decided.
func matchByte(text []byte, b byte) (n int, cut bool) {
	if len(text) == 0 {
		return 0, true
	}

	if !isAlphanumeric(rune(b)) && strings.IndexByte(`\%&+`, text[0]) >= 0 {
		for _, spelling := range []string{
			`\` + string(rune(b)), fmt.Sprintf(`\u%04x`, b), fmt.Sprintf("%%%02x", b),
			fmt.Sprintf("&#%d;", b), fmt.Sprintf("&#%03d;", b), fmt.Sprintf("&#x%x;", b),
			html.EscapeString(string(rune(b))), htmlNames[b], url.QueryEscape(string(rune(b))),
		} {
			m := min(len(spelling), len(text))
			if m > 0 && strings.EqualFold(spelling[:m], string(text[:m])) {
				if m == len(spelling) {
					return m, false
				}
				cut = true
			}
		}
	}

	if text[0] == b {
		return 1, cut
	}
	return 0, cut
}

// htmlNames has the named entities for the characters that html.EscapeString writes as numeric entities.
var htmlNames = map[byte]string{'"': "&quot;", '\'': "&apos;"}
