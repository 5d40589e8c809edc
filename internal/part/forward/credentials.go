package forward

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/textproto"
	"strings"

	"golang.org/x/net/http/httpguts"

	"github.com/inboxd/inboxd/internal/inbox"
)

// auth contains a handler's credentials in the form in which they are sent. The zero value sends no credentials.
type auth struct {
	authorization string
	headers       []fixedHeader
	host          string       // replaces the host of the URL in the Host header
	tls           *tls.Config  // nil means the default TLS settings
	tokens        *tokenSource // nil unless the handler uses OAuth 2
	secrets       []string     // the secrets as they are sent, which mask hides in responses
}

// fixedHeader is a header whose value is the same on every request.
type fixedHeader struct {
	name   string
	values []string
}

// newAuth validates and prepares a handler's credentials. scheme is the scheme of the handler's URL. All errors are of
// type *inbox.InvalidError.
func newAuth(c *inbox.Credentials, scheme string) (s auth, err error) {
	if c.Empty() {
		return s, nil
	}

	kinds := 0
	seen := map[string]bool{}
	for i, h := range c.Headers {
		field := fmt.Sprintf("credentials.headers[%d]", i)
		name := textproto.CanonicalMIMEHeaderKey(h.Name)
		switch {
		case !validName(h.Name):
			return s, &inbox.InvalidError{Field: field + ".name", Detail: "is not a valid header name"}
		case isReservedInCredentials(name):
			return s, &inbox.InvalidError{
				Field:  field + ".name",
				Detail: "is a header that inboxd or the connection sets itself",
			}
		case seen[name]:
			return s, &inbox.InvalidError{Field: field + ".name", Detail: "is given twice"}
		}
		if err := checkValue(field+".value", h.Value); err != nil {
			return s, err
		}
		seen[name] = true

		if name == "Host" {
			s.host = h.Value.Reveal()
			if !httpguts.ValidHostHeader(s.host) {
				return s, &inbox.InvalidError{Field: field + ".value", Detail: "must be a host, such as shop.example:8443"}
			}
			continue
		}

		if name == "Authorization" {
			kinds++
		}
		s.headers = append(s.headers, fixedHeader{name, []string{h.Value.Reveal()}})
		s.secrets = append(s.secrets, h.Value.Reveal())
		if _, rest, ok := strings.Cut(h.Value.Reveal(), " "); ok {
			s.secrets = append(s.secrets, rest) // the key without its scheme, as in "ApiKey <key>"
		}
	}

	if c.Bearer != "" {
		kinds++
		if err := checkValue("credentials.bearer", c.Bearer); err != nil {
			return s, err
		}
		s.authorization = "Bearer " + c.Bearer.Reveal()
		s.secrets = append(s.secrets, c.Bearer.Reveal())
	}

	if c.Basic != nil {
		kinds++
		// RFC 7617 section 2: the first colon ends the username.
		if c.Basic.Username == "" || strings.Contains(c.Basic.Username, ":") {
			return s, &inbox.InvalidError{
				Field:  "credentials.basic.username",
				Detail: "must not be empty or contain a colon",
			}
		}
		encoded := base64.StdEncoding.EncodeToString([]byte(c.Basic.Username + ":" + c.Basic.Password.Reveal()))
		s.authorization = "Basic " + encoded
		s.secrets = append(s.secrets, encoded, c.Basic.Password.Reveal())
	}

	if c.OAuth2 != nil {
		kinds++
		if s.tokens, err = newTokenSource(c.OAuth2); err != nil {
			return s, err
		}
		s.secrets = append(s.secrets, c.OAuth2.ClientSecret.Reveal())
	}

	if kinds > 1 {
		return s, &inbox.InvalidError{
			Field:  "credentials",
			Detail: "must have at most one of bearer, basic, oauth2 and an Authorization header",
		}
	}

	if c.TLS != nil {
		if scheme != "https" {
			return s, &inbox.InvalidError{Field: "credentials.tls", Detail: "requires an https URL"}
		}
		if s.tls, err = c.TLS.Config(); err != nil {
			return s, err
		}
	}
	return s, nil
}

// isReservedInCredentials reports whether a handler's credentials must not set a header. They may set Host.
func isReservedInCredentials(name string) bool {
	reserved := isReserved(name) && name != "Host"
	return reserved || looksReserved(name) || strings.HasPrefix(name, "Webhook-")
}

func checkValue(field string, value inbox.Secret) error {
	text := value.Reveal()
	if value.Blank() || strings.TrimSpace(text) != text || !validValue(text) {
		return &inbox.InvalidError{
			Field:  field,
			Detail: "must be a valid header value: not empty, no control characters, no leading or trailing spaces",
		}
	}
	return nil
}

// Certificate returns the parsed client certificate, or nil if it is missing or invalid.
func Certificate(c *inbox.TLSCredential) *x509.Certificate {
	if c == nil {
		return nil
	}

	block, _ := pem.Decode([]byte(c.Certificate.Reveal()))
	if block == nil {
		return nil
	}

	leaf, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return nil
	}
	return leaf
}

// apply adds the credentials to a request's headers. They replace any headers of the same names from the provider.
func (s *auth) apply(header http.Header, authorization string) {
	for _, h := range s.headers {
		header[h.name] = h.values
	}
	if authorization != "" {
		header["Authorization"] = []string{authorization}
	}
}
