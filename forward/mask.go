package forward

import (
	"fmt"
	"html"
	"net/url"
	"slices"
	"strings"
)

// minSecretLength is the length of the shortest secret that mask hides. Shorter strings would match by chance.
const minSecretLength = 6

var maskText = []byte("***")

// mask replaces the credentials with *** in a response that will be stored. A handler's error page may echo the
// request, escaped as JSON, HTML or part of a URL. mask also hides the start of a secret at the end of a truncated
// response.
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
const maskMargin = 64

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
	var masked []byte
	rest := 0 // start of the part of response that is not yet copied to masked
	for i := 0; i < len(answer); {
		n := matchSecret(answer[i:], secret)
		if n == 0 {
			i++
			continue
		}
		masked = append(append(masked, answer[rest:i]...), maskText...)
		i += n
		rest = i
	}
	if rest == 0 {
		return answer
	}
	return append(masked, answer[rest:]...)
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
	letter := '0' <= b && b <= '9' || 'A' <= b && b <= 'Z' || 'a' <= b && b <= 'z'
	if !letter && strings.IndexByte(`\%&+`, text[0]) >= 0 {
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
