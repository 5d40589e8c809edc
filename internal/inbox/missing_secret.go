package inbox

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// MissingSecret is stored in place of a secret that an applied file mentions and the installation doesn't have. Its
// source accepts nothing, and its handler is sent nothing, until an operator enters the secret.
//
// It has the form of a reference that is never resolved, so it can't be used as a key.
const MissingSecret Secret = "env:INBOXD_SECRET_NOT_ENTERED"

// MissingSecrets returns the API's fields whose secrets have not been entered.
func (s *Source) MissingSecrets() (fields []string) {
	if s.NotEntered != nil {
		return slices.Clone(s.NotEntered)
	}
	if slices.Contains(s.Secrets, MissingSecret) {
		fields = append(fields, "secrets")
	}
	if s.PathToken() == MissingSecret {
		fields = append(fields, "access.path_token")
	}
	if _, password := s.BasicAuth(); password == MissingSecret {
		fields = append(fields, "access.password")
	}
	if s.SecretQueue == MissingSecret && IsMaskedURL(s.Queue) {
		fields = append(fields, "queue")
	}
	if s.Credentials.Incomplete() {
		fields = append(fields, "credentials")
	}
	return fields
}

// MissingSecrets returns the API's fields whose secrets have not been entered.
func (h *Handler) MissingSecrets() (fields []string) {
	if h.NotEntered != nil {
		return slices.Clone(h.NotEntered)
	}
	if h.SecretURL == MissingSecret && IsMaskedURL(h.URL) {
		fields = append(fields, "url")
	}
	if IsMaskedURL(h.WholeSignedURL()) {
		fields = append(fields, "signed_url")
	}
	if h.Credentials.Incomplete() {
		fields = append(fields, "credentials")
	}
	return fields
}

// Incomplete reports whether a secret of the credentials has not been entered.
func (c *Credentials) Incomplete() bool {
	return slices.Contains(slices.Collect(maps.Values(c.SecretsByField())), MissingSecret)
}

// SecretsByField returns the secrets that are set, by their paths in the API, such as "basic.password".
func (c *Credentials) SecretsByField() map[string]Secret {
	if c == nil {
		return nil
	}
	secrets := map[string]Secret{"bearer": c.Bearer}
	for i, h := range c.Headers {
		secrets[fmt.Sprintf("headers[%d].value", i)] = h.Value
	}
	if c.Basic != nil {
		secrets["basic.password"] = c.Basic.Password
	}
	if o := c.OAuth2; o != nil {
		secrets["oauth2.client_secret"] = o.ClientSecret
		secrets["oauth2.ca"] = o.CA
		for name, value := range o.Params {
			secrets["oauth2.params."+name] = value
		}
	}
	if t := c.TLS; t != nil {
		secrets["tls.certificate"] = t.Certificate
		secrets["tls.key"] = t.Key
		secrets["tls.ca"] = t.CA
	}
	maps.DeleteFunc(secrets, func(_ string, s Secret) bool { return s == "" })
	return secrets
}

// MissingSecretsFault returns the SecretFault for the result of MissingSecrets, or "" if nothing is missing.
func MissingSecretsFault(fields []string) string {
	if len(fields) == 0 {
		return ""
	}
	return "a secret has not been entered yet: " + strings.Join(fields, ", ")
}

// SecretURLField replaces the field url for a handler whose whole URL is a secret, which doesn't belong in a command.
const SecretURLField = "secret_url"

// enteringFlags are the flags that set each field of MissingSecrets.
var enteringFlags = map[string]string{
	"secrets":           "--secret-file FILE",
	"access.path_token": "--path-token-file FILE",
	"access.password":   "--username USER --password-file FILE",
	"queue":             "--queue URL",
	"url":               "--to URL",
	"signed_url":        "--signed-url URL",
	SecretURLField:      "--to-file FILE",
	"credentials":       "--credentials-file FILE",
}

// EnterSecretsCommand returns the command that sets the fields of MissingSecrets, or "" if there are none. kind is
// "source" or "handler".
func EnterSecretsCommand(kind, name string, fields []string) string {
	if len(fields) == 0 {
		return ""
	}
	words := []string{"inboxd", kind + "s", "change", name}
	for _, field := range fields {
		words = append(words, enteringFlags[field])
	}
	return strings.Join(words, " ")
}

// AddSecretCommand returns the command that gives a source a further secret.
func AddSecretCommand(source string) string {
	return "inboxd sources secrets add " + source + " --secret-file -"
}
