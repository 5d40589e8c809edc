package api

import (
	"errors"
	"maps"
	"slices"

	"github.com/inboxd/inboxd/internal/core/validation"
	"github.com/inboxd/inboxd/internal/inbox"
)

// toCredentials converts the credentials of a request. It returns nil for an empty object.
func toCredentials(in *Credentials) *inbox.Credentials {
	if in == nil {
		return nil
	}
	c := &inbox.Credentials{Bearer: inbox.Secret(or(in.Bearer, ""))}
	for _, h := range in.Headers {
		c.Headers = append(c.Headers, inbox.CredentialHeader{Name: h.Name, Value: inbox.Secret(or(h.Value, ""))})
	}
	if in.Basic != nil {
		c.Basic = &inbox.BasicCredential{Username: in.Basic.Username, Password: inbox.Secret(or(in.Basic.Password, ""))}
	}
	if o := in.OAuth2; o != nil {
		c.OAuth2 = &inbox.OAuth2Credential{
			TokenURL: o.TokenURL, ClientID: o.ClientID, ClientSecret: inbox.Secret(or(o.ClientSecret, "")), Scopes: o.Scopes,
			InBody: or(o.ClientIn, "header") == "body", CA: inbox.Secret(or(o.Ca, "")),
		}
		if o.Params != nil {
			c.OAuth2.Params = make(map[string]inbox.Secret, len(o.Params))
			for name, value := range o.Params {
				c.OAuth2.Params[name] = inbox.Secret(value)
			}
		}
	}
	if t := in.TLS; t != nil {
		c.TLS = &inbox.TLSCredential{
			Certificate: inbox.Secret(or(t.Certificate, "")), Key: inbox.Secret(or(t.Key, "")), CA: inbox.Secret(or(t.Ca, "")),
		}
	}
	if c.Empty() {
		return nil
	}
	return c
}

// checkHandler refuses a handler whose secrets, credentials or URL can't be used for deliveries.
func (s *server) checkHandler(h *inbox.Handler) error {
	return orInvalid(validation.HandlerSecrets(s.cfg.Checker, h))
}

// credentialsRequired is the error for a URL change that would reuse the stored credentials. Without this rule, a
// caller who may change the URL could obtain the credentials by pointing the URL at their own server.
func credentialsRequired(what string) error {
	return invalid("credentials", "must be given again, since the "+what+" changes; send {} to remove them")
}

// orInvalid converts a validation error, or several joined errors, into a 422 problem. The problem lists the fields if
// every error names one.
func orInvalid(err error) error {
	if err == nil {
		return nil
	}
	all := []error{err}
	if joined, ok := errors.AsType[interface {
		error
		Unwrap() []error
	}](err); ok {
		all = joined.Unwrap()
	}
	fields := make([]FieldError, len(all))
	for i, one := range all {
		wrong, ok := errors.AsType[*inbox.InvalidError](one)
		if !ok {
			return &apiError{kind: ProblemInvalid, detail: err.Error()}
		}
		fields[i] = FieldError{Field: wrong.Field, Detail: wrong.Detail}
	}
	return &apiError{kind: ProblemInvalid, fields: fields}
}

// showCredentials returns the parts of the credentials that aren't secret: header names, usernames, and the subject
// and expiry of the certificate.
func (s *server) showCredentials(h *inbox.Handler) *ShownCredentials {
	c := h.Credentials
	if c.Empty() {
		return nil
	}
	shown := &ShownCredentials{Bearer: some(c.Bearer != "")}
	for _, header := range c.Headers {
		shown.Headers = append(shown.Headers, header.Name)
	}
	if c.Basic != nil {
		shown.Basic = &ShownBasic{Username: c.Basic.Username}
	}
	if o := c.OAuth2; o != nil {
		shown.OAuth2 = &ShownOAuth2{
			TokenURL: inbox.MaskURL(o.TokenURL, nil), ClientID: o.ClientID, Scopes: o.Scopes,
			Params: slices.Sorted(maps.Keys(o.Params)), ClientIn: "header", OwnCa: o.CA != "",
		}
		if o.InBody {
			shown.OAuth2.ClientIn = "body"
		}
	}
	if t := c.TLS; t != nil {
		shown.TLS = &ShownTLS{OwnCa: t.CA != ""}
		if leaf := s.cfg.Checker.Certificate(h); leaf != nil {
			shown.TLS.Subject = some(leaf.Subject.String())
			shown.TLS.NotAfter = someTime(leaf.NotAfter)
		}
	}
	return shown
}
