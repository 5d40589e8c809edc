package providers

import (
	"bytes"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"
)

// isList reports whether the signature's place is a comma-separated list (RFC 9110, section 5.3). A proxy may split
// such a header at its commas, join its lines, or add white space and empty elements.
func (s *signatureSpec) isList() bool {
	return s.pairs.between == "," || s.pairs.within == "," || s.list.between == ","
}

// rejoin restores the single line that the sender wrote. It returns the lines unchanged if no proxy changed them, or
// if the original can't be determined.
func (s *signatureSpec) rejoin(lines []string) []string {
	if len(lines) == 0 {
		return lines
	}
	if s.pairs.within != "," { // commas separate the elements, which are parsed one by one
		if len(lines) == 1 {
			return lines
		}
		joined := strings.Join(lines, ",")
		if pairs, ok := s.pairs.parse(nil, joined); s.pairs.name != "" && (!ok || s.pairs.hasRepeatedPair(pairs)) {
			return lines
		}
		return []string{joined}
	}
	if len(lines) == 1 && isTight(lines[0]) {
		return lines
	}
	// A comma separates name and value, and a space separates pairs, so names and values alternate.
	words := strings.FieldsFunc(strings.Join(lines, ","), func(r rune) bool { return r == ',' || r == ' ' || r == '\t' })
	if len(words)%2 == 1 {
		return lines
	}
	var pairs []string
	for pair := range slices.Chunk(words, 2) {
		pairs = append(pairs, strings.Join(pair, ","))
	}
	return []string{strings.Join(pairs, s.pairs.between)}
}

// isTight reports whether every comma is directly between two words.
func isTight(line string) bool {
	for rest := line; ; {
		at := strings.IndexByte(rest, ',')
		if at < 0 {
			return true
		}
		if at == 0 || at+1 == len(rest) || isSpace(rest[at-1]) || isSpace(rest[at+1]) || rest[at+1] == ',' {
			return false
		}
		rest = rest[at+1:]
	}
}

func isSpace(c byte) bool { return c == ' ' || c == '\t' }

// hasRepeatedPair reports whether a pair other than a signature occurs twice, which means that two headers were sent.
func (p pairsSpec) hasRepeatedPair(pairs []pair) bool {
	seen := map[string]bool{}
	for _, pair := range pairs {
		if seen[pair.name] && pair.name != p.name && p.name != anyPair {
			return true
		}
		seen[pair.name] = true
	}
	return false
}

const authorization = "Authorization"

// isAuthorization reports whether the place is the Authorization header. Its value is a case-insensitive scheme name,
// one or more spaces, and the credentials (RFC 9110, sections 11.1 and 11.4).
func (p *place) isAuthorization() bool {
	return p != nil && p.kind == inHeader && (p.name == authorization || slices.Contains(p.others, authorization))
}

// cutScheme is strings.CutPrefix for the scheme's name and a space.
func cutScheme(credentials, scheme string) (string, bool) {
	if len(credentials) < len(scheme) || !strings.EqualFold(credentials[:len(scheme)], scheme) {
		return credentials, false
	}
	return strings.TrimLeft(credentials[len(scheme):], " "), true
}

// BasicAuth returns a request's Basic credentials as user:password.
func BasicAuth(h http.Header) (userpass string, ok bool) {
	encoded, ok := cutScheme(h.Get(authorization), "Basic ")
	text, err := base64.StdEncoding.DecodeString(encoded)
	return string(toUTF8(text)), ok && err == nil
}

// toUTF8 converts user:password from Latin-1 unless it is valid UTF-8. RFC 7617 doesn't specify the encoding, and many
// libraries send Latin-1.
func toUTF8(userpass []byte) []byte {
	if utf8.Valid(userpass) {
		return userpass
	}
	var text []byte
	for _, c := range userpass {
		text = utf8.AppendRune(text, rune(c))
	}
	return text
}

// isWhole reports whether the secret is the whole Authorization header, including the scheme name.
func (s *signatureSpec) isWhole() bool {
	return s.scheme == "token" && s.prefix == "" && s.encoding == "" && s.in.isAuthorization()
}

// foldScheme normalizes credentials in place: a lower-case scheme name, followed by one space.
func foldScheme(credentials []byte) []byte {
	at := bytes.IndexByte(credentials, ' ')
	if at < 0 {
		return credentials
	}
	for i, c := range credentials[:at] {
		if 'A' <= c && c <= 'Z' {
			credentials[i] += 'a' - 'A'
		}
	}
	rest := bytes.TrimLeft(credentials[at:], " ")
	return append(credentials[:at+1], rest...)
}

// BasicChallenge is the WWW-Authenticate value of a 401 response that asks for a user and password.
const BasicChallenge = `Basic realm="webhooks"`

// Challenge returns the WWW-Authenticate value for a 401 response to the request (RFC 9110, section 11.6.1). It
// returns "" if the source doesn't use the Authorization header. Some senders send credentials only after a challenge.
func (v *Verifier) Challenge(r *Request) string {
	if v.isTokenRequest(r) {
		return BasicChallenge
	}
	sig := &v.spec.signature
	if !slices.ContainsFunc(append([]*place{sig.in}, sig.also...), (*place).isAuthorization) {
		return ""
	}
	scheme := strings.TrimSpace(sig.prefix)
	whole := sig.isWhole() && len(v.keys.texts) > 0
	if whole {
		scheme, _, _ = strings.Cut(v.keys.texts[0], " ")
	}
	switch {
	case strings.EqualFold(scheme, "Basic"):
		return BasicChallenge
	case whole, !headerName.MatchString(scheme): // any other word could be part of the secret
		return "Bearer"
	}
	return scheme
}
