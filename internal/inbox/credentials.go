package inbox

import (
	"maps"
	"slices"
)

// Credentials authenticate inboxd to a handler or a queue, for example with a bearer token. They are sent in addition
// to the signature. At most one of Bearer, Basic and OAuth2 is set. Every Secret may be a reference (env: or file:). A
// Credentials value must not be modified.
type Credentials struct {
	Headers []CredentialHeader
	Bearer  Secret
	Basic   *BasicCredential
	OAuth2  *OAuth2Credential
	TLS     *TLSCredential

	// Sealed is the stored ciphertext if it can't be decrypted. All other fields are empty in that case.
	Sealed string
}

// CredentialHeader is a fixed header that is sent with every request.
type CredentialHeader struct {
	Name  string
	Value Secret
}

// BasicCredential is a user and password for HTTP basic authentication (RFC 7617).
type BasicCredential struct {
	Username string
	Password Secret
}

// OAuth2Credential configures the client credentials grant (RFC 6749, section 4.4), which obtains bearer tokens.
type OAuth2Credential struct {
	TokenURL     string
	ClientID     string
	ClientSecret Secret
	Scopes       []string
	Params       map[string]Secret // additional parameters for the token endpoint
	InBody       bool              // send the client id and secret in the body instead of using basic auth
	CA           Secret            // PEM certificates that verify the token endpoint; "" uses the system roots
}

// TLSCredential contains a client certificate and the CA that verifies the handler's certificate, all in PEM format.
type TLSCredential struct {
	Certificate Secret // including its chain; "" for none
	Key         Secret
	CA          Secret // "" uses the system roots
}

// Empty reports whether no credentials are set.
func (c *Credentials) Empty() bool {
	return c == nil ||
		(len(c.Headers) == 0 && c.Bearer == "" && c.Basic == nil && c.OAuth2 == nil && c.TLS == nil && c.Sealed == "")
}

// Equal reports whether c and other contain the same credentials.
func (c *Credentials) Equal(other *Credentials) bool {
	if c == other || c == nil || other == nil {
		return c == other
	}
	return slices.Equal(c.Headers, other.Headers) && c.Bearer == other.Bearer && equal(c.Basic, other.Basic) &&
		c.OAuth2.equal(other.OAuth2) && equal(c.TLS, other.TLS) && c.Sealed == other.Sealed
}

func (c *OAuth2Credential) equal(other *OAuth2Credential) bool {
	if c == nil || other == nil {
		return c == other
	}
	return c.TokenURL == other.TokenURL && c.ClientID == other.ClientID && c.ClientSecret == other.ClientSecret &&
		slices.Equal(c.Scopes, other.Scopes) && maps.Equal(c.Params, other.Params) &&
		c.InBody == other.InBody && c.CA == other.CA
}

func equal[T comparable](a, b *T) bool {
	if a == nil || b == nil {
		return a == b
	}
	return *a == *b
}

// Kinds describes each credential that is set, without revealing any secret.
func (c *Credentials) Kinds() []string {
	kinds := []string{}
	if c == nil {
		return kinds
	}
	for _, h := range c.Headers {
		kinds = append(kinds, "header "+h.Name)
	}
	if c.Bearer != "" {
		kinds = append(kinds, "bearer")
	}
	if c.Basic != nil {
		kinds = append(kinds, "basic "+c.Basic.Username)
	}
	if c.OAuth2 != nil {
		kinds = append(kinds, "oauth2 "+c.OAuth2.ClientID+" at "+MaskURL(c.OAuth2.TokenURL, nil))
	}
	if c.TLS != nil && c.TLS.Certificate != "" {
		kinds = append(kinds, "client certificate")
	}
	if c.TLS != nil && c.TLS.CA != "" {
		kinds = append(kinds, "own CA")
	}
	if c.Sealed != "" {
		kinds = append(kinds, "encrypted with a key that is missing")
	}
	return kinds
}

// Map returns a copy with f applied to each non-empty secret, or the first error that f returns.
func (c *Credentials) Map(f func(Secret) (Secret, error)) (*Credentials, error) {
	made := *c
	var err error
	apply := func(s *Secret) {
		if *s != "" && err == nil {
			*s, err = f(*s)
		}
	}
	made.Headers = slices.Clone(c.Headers)
	for i := range made.Headers {
		apply(&made.Headers[i].Value)
	}
	apply(&made.Bearer)
	if c.Basic != nil {
		basic := *c.Basic
		apply(&basic.Password)
		made.Basic = &basic
	}
	if c.OAuth2 != nil {
		oauth := *c.OAuth2
		apply(&oauth.ClientSecret)
		apply(&oauth.CA)
		oauth.Params = maps.Clone(c.OAuth2.Params)
		for name, value := range oauth.Params {
			apply(&value)
			oauth.Params[name] = value
		}
		made.OAuth2 = &oauth
	}
	if c.TLS != nil {
		tls := *c.TLS
		apply(&tls.Certificate)
		apply(&tls.Key)
		apply(&tls.CA)
		made.TLS = &tls
	}
	if err != nil {
		return nil, err
	}
	return &made, nil
}
