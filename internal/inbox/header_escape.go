package inbox

import (
	"encoding/base64"
	"fmt"
	"strings"
)

// StorableHeader converts a header from a queue or an outbox to a form that Headers can store. A name or value that
// would break the line format is escaped with HTTPHeaderName or HTTPHeaderValue. Others are returned unchanged.
func StorableHeader(name, value string) (string, string) {
	if name == "" || strings.ContainsAny(name, " :\r\n\x00") {
		name = HTTPHeaderName(name)
	}
	if strings.ContainsAny(value, "\r\n\x00") {
		value = HTTPHeaderValue(value)
	}
	return name, value
}

// HTTPHeaderName converts name to a valid HTTP token (RFC 9110, section 5.6.2). Bytes that a token can't contain are
// percent-encoded, and the empty name becomes "%".
func HTTPHeaderName(name string) string {
	if name == "" {
		return "%"
	}
	if !strings.ContainsFunc(name, isNotToken) {
		return name
	}
	var escaped []byte
	for _, c := range []byte(name) {
		if isNotToken(rune(c)) {
			escaped = fmt.Appendf(escaped, "%%%02x", c)
		} else {
			escaped = append(escaped, c)
		}
	}
	return string(escaped)
}

func isNotToken(r rune) bool {
	isAlphanumeric := ('0' <= r && r <= '9') || ('A' <= r && r <= 'Z') || ('a' <= r && r <= 'z')
	return !isAlphanumeric && r != '-' && !strings.ContainsRune("!#$%&'*+.^_`|~", r)
}

// HTTPHeaderValue converts value to a valid HTTP field value (RFC 9110, section 5.5). A value with a control character
// other than tab is encoded as base64 between colons, which is the byte sequence format of RFC 9651.
func HTTPHeaderValue(value string) string {
	for i := range len(value) {
		if c := value[i]; (c < ' ' && c != '\t') || c == 0x7f {
			return ":" + base64.StdEncoding.EncodeToString([]byte(value)) + ":"
		}
	}
	return value
}
