package postgres

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// These prefixes, followed by the handler's or source's name, are the associated data for encrypting credentials.
const (
	handlerCredentials = "handler credentials/"
	sourceCredentials  = "source credentials/"
)

// storedCredentials is encrypted as a whole, because the token URL and the user name are also sensitive.
type storedCredentials struct {
	Headers []storedHeader `json:"headers,omitempty"`
	Bearer  string         `json:"bearer,omitempty"`
	Basic   *storedBasic   `json:"basic,omitempty"`
	OAuth2  *storedOAuth2  `json:"oauth2,omitempty"`
	TLS     *storedTLS     `json:"tls,omitempty"`
}

type storedHeader struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

type storedBasic struct {
	Username string `json:"username"`
	Password string `json:"password"`
}

type storedOAuth2 struct {
	TokenURL     string            `json:"token_url"`
	ClientID     string            `json:"client_id"`
	ClientSecret string            `json:"client_secret"`
	Scopes       []string          `json:"scopes,omitempty"`
	Params       map[string]string `json:"params,omitempty"`
	InBody       bool              `json:"in_body,omitempty"`
	CA           string            `json:"ca,omitempty"`
}

type storedTLS struct {
	Certificate string `json:"certificate,omitempty"`
	Key         string `json:"key,omitempty"`
	CA          string `json:"ca,omitempty"`
}

// sealCredentials returns the encrypted form of credentials, or nil if there are none. had is the previous value. If
// that could not be decrypted and is unchanged, it is kept.
func (db *DB) sealCredentials(binding string, c, had *inbox.Credentials) (*string, error) {
	if c.Empty() {
		return nil, nil
	}
	if c.Sealed != "" {
		if had == nil || had.Sealed != c.Sealed {
			return nil, inbox.ErrRefused
		}
		return &c.Sealed, nil
	}
	if db.secrets.Keys.Empty() {
		return nil, inbox.ErrNoSealingKey
	}
	stored := storedCredentials{Bearer: c.Bearer.Reveal()}
	for _, h := range c.Headers {
		stored.Headers = append(stored.Headers, storedHeader{h.Name, h.Value.Reveal()})
	}
	if c.Basic != nil {
		stored.Basic = &storedBasic{c.Basic.Username, c.Basic.Password.Reveal()}
	}
	if o := c.OAuth2; o != nil {
		stored.OAuth2 = &storedOAuth2{
			TokenURL: o.TokenURL, ClientID: o.ClientID, ClientSecret: o.ClientSecret.Reveal(), Scopes: o.Scopes,
			InBody: o.InBody, CA: o.CA.Reveal(), Params: make(map[string]string, len(o.Params)),
		}
		for name, value := range o.Params {
			stored.OAuth2.Params[name] = value.Reveal()
		}
	}
	if c.TLS != nil {
		stored.TLS = &storedTLS{c.TLS.Certificate.Reveal(), c.TLS.Key.Reveal(), c.TLS.CA.Reveal()}
	}
	text, err := json.Marshal(stored)
	if err != nil {
		return nil, errors.New("encode credentials") // err might quote them
	}
	sealed, err := db.secrets.Keys.Seal(string(text), binding)
	return &sealed, err
}

// openCredentials decrypts credentials. If that fails, it returns them with only Sealed set.
func (db *DB) openCredentials(binding string, sealed *string) *inbox.Credentials {
	if sealed == nil {
		return nil
	}
	text, err := db.secrets.Keys.Open(*sealed, binding)
	if err != nil {
		return &inbox.Credentials{Sealed: *sealed}
	}
	var stored storedCredentials
	if err := json.Unmarshal([]byte(text), &stored); err != nil {
		return &inbox.Credentials{Sealed: *sealed}
	}
	c := &inbox.Credentials{Bearer: inbox.Secret(stored.Bearer)}
	for _, h := range stored.Headers {
		c.Headers = append(c.Headers, inbox.CredentialHeader{Name: h.Name, Value: inbox.Secret(h.Value)})
	}
	if stored.Basic != nil {
		c.Basic = &inbox.BasicCredential{Username: stored.Basic.Username, Password: inbox.Secret(stored.Basic.Password)}
	}
	if o := stored.OAuth2; o != nil {
		c.OAuth2 = &inbox.OAuth2Credential{
			TokenURL: o.TokenURL, ClientID: o.ClientID, ClientSecret: inbox.Secret(o.ClientSecret),
			Scopes: slices.Clone(o.Scopes), InBody: o.InBody, CA: inbox.Secret(o.CA),
			Params: make(map[string]inbox.Secret, len(o.Params)),
		}
		for name, value := range o.Params {
			c.OAuth2.Params[name] = inbox.Secret(value)
		}
	}
	if stored.TLS != nil {
		c.TLS = &inbox.TLSCredential{
			Certificate: inbox.Secret(stored.TLS.Certificate), Key: inbox.Secret(stored.TLS.Key),
			CA: inbox.Secret(stored.TLS.CA),
		}
	}
	return c
}

// resolveCredentials is like resolve, for credentials.
func (db *DB) resolveCredentials(c *inbox.Credentials) (resolved *inbox.Credentials, fault string) {
	if c.Empty() {
		return nil, ""
	}
	if c.Sealed != "" {
		return nil, db.sealFault(c.Sealed)
	}
	resolved, err := c.Map(func(s inbox.Secret) (inbox.Secret, error) {
		if !s.Reference() {
			return s, nil
		}
		if db.secrets.LookupCredential == nil {
			return "", errors.New("this process doesn't resolve references to secrets")
		}
		return db.secrets.LookupCredential(s.Reveal())
	})
	if err != nil {
		return nil, err.Error()
	}
	return resolved, ""
}

// handlerFault returns why a handler's secrets or credentials can't be used, or "".
func (db *DB) handlerFault(h *inbox.Handler) string { return db.ResolveHandler(h).SecretFault }
