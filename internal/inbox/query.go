package inbox

import (
	"fmt"
	"net/textproto"
	"regexp"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/document"
)

// QueryParameter is one parameter of a request's query.
type QueryParameter struct {
	Raw         string // name=value as it was sent; only bytes that no URL may contain are escaped
	Name, Value string // decoded
}

// ParseQuery splits a query into its parameters, in their order. Unlike url.ParseQuery, it loses nothing: a malformed
// escape is ordinary text. So is a semicolon, unless a credential follows it, which then starts a new parameter.
func ParseQuery(query string) []QueryParameter {
	var parameters []QueryParameter
	for part := range strings.SplitSeq(query, "&") {
		start, at := 0, 0
		for piece := range strings.SplitSeq(part, ";") {
			if at > 0 {
				if p := parseParameter(piece); p.IsCredential() || p.MayBeCredential() {
					parameters = append(parameters, parseParameter(part[start:at-1]))
					start = at
				}
			}
			at += len(piece) + 1
		}
		parameters = append(parameters, parseParameter(part[start:]))
	}
	return parameters
}

func parseParameter(text string) QueryParameter {
	name, value, _ := strings.Cut(text, "=")
	return QueryParameter{escapeUnprintable(text), document.FormDecode(name), document.FormDecode(value)}
}

// escapeUnprintable makes a part of a query safe for a header, a URL and JSON. Go's server accepts bytes beyond ASCII
// in a URL, even if they are not UTF-8.
func escapeUnprintable(text string) string {
	var b strings.Builder
	for _, c := range []byte(text) {
		if c <= ' ' || c > '~' || c == '#' {
			fmt.Fprintf(&b, "%%%02X", c)
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}

// credentialParameter matches the names of credentials and signatures, in lower case and without punctuation. It is
// narrower than secretParameter, which only masks: a parameter that isn't stored is lost. So order_key, payment_token
// and auth_code don't match.
var credentialParameter = regexp.MustCompile(`(secret|password|passwd|passphrase|pwd|signature|hmac|jwt|credentials?|` +
	`authorization|(api|access|auth|private|secret|subscription|functions|webhook)key|` +
	`(api|access|auth|bearer|refresh|security|secret|verify|verification|hook)token)$|^(sig|sign|auth|pass|idtoken)$`)

// IsCredential reports whether the parameter's name is that of a credential or a signature.
func (p QueryParameter) IsCredential() bool {
	return p.Value != "" &&
		(credentialParameter.MatchString(p.plainName()) || IsCredentialHeader(textproto.CanonicalMIMEHeaderKey(p.Name)))
}

// plainName returns the parameter's name in lower case and without punctuation.
func (p QueryParameter) plainName() string {
	return strings.Join(alphanumerics.FindAllString(strings.ToLower(p.Name), -1), "")
}

// Any token or key may be a credential, unless its name says which business object it identifies.
var (
	tokenOrKey         = regexp.MustCompile(`(token|key)[0-9]*$`)
	businessTokenOrKey = regexp.MustCompile(`(order|payment|transaction|purchase|checkout|cart|invoice|product|item|` +
		`issue|project|object|partition|idempotency|page|continuation|sync)(token|key)[0-9]*$`)
)

// minKeyInCode is the length from which a parameter named code is taken for a key, as in Azure Functions.
const minKeyInCode = 40

// MayBeCredential reports whether the parameter's name usually means a credential, although some providers identify a
// payment with it.
func (p QueryParameter) MayBeCredential() bool {
	name := p.plainName()
	if name == "code" {
		return len(p.Value) >= minKeyInCode
	}
	return p.Value != "" && tokenOrKey.MatchString(name) && !businessTokenOrKey.MatchString(name)
}

// minSecretPart is the length from which a secret is also recognized inside a longer value. A shorter one could be
// there by chance.
const minSecretPart = 12

// HasSecret reports whether the parameter contains one of the secrets.
func (p QueryParameter) HasSecret(secrets []Secret) bool {
	_, sent, _ := strings.Cut(p.Raw, "=") // senders often don't escape the plus signs of base64
	return slices.ContainsFunc(secrets, func(s Secret) bool {
		secret := s.Reveal()
		if len(secret) < minSecretPart {
			return secret != "" && (secret == p.Value || secret == sent || secret == p.Raw)
		}
		return strings.Contains(p.Raw, secret) || strings.Contains(p.Name+"="+p.Value, secret)
	})
}
