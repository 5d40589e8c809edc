//go:build !nokafka

package kafka

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// login returns the SASL mechanism, or nil if there is none, and a description of the credentials for errors.
func login(cfg queue.Config) (who string, mechanism sasl.Mechanism, err error) {
	c := cfg.Credentials
	kind := cfg.URL.Query.Get("sasl")
	who = "the credentials"
	extensions, err := saslExtensions(cfg.URL)
	switch {
	case err != nil:
	case len(extensions) > 0 && (c == nil || c.Basic != nil || (c.Bearer == "" && c.OAuth2 == nil)):
		err = invalid("has SASL extensions, which need the credentials bearer or oauth2")
	case c != nil && len(c.Headers) > 0:
		err = &inbox.InvalidError{Field: "credentials.headers", Detail: "can't be used with a queue"}
	case c != nil && c.Basic != nil:
		user := cmp.Or(c.Basic.Username, cfg.URL.User)
		password := c.Basic.Password.Reveal()
		who = fmt.Sprintf("the credentials of user %q", user)
		switch kind {
		case "", "plain":
			mechanism = plain.Auth{User: user, Pass: password}.AsMechanism()
		case "scram-sha-256":
			mechanism = scram.Auth{User: user, Pass: password}.AsSha256Mechanism()
		case "scram-sha-512":
			mechanism = scram.Auth{User: user, Pass: password}.AsSha512Mechanism()
		default:
			err = invalid("must have sasl=plain, sasl=scram-sha-256 or sasl=scram-sha-512")
		}
	case cfg.URL.User != "" || kind != "":
		err = &inbox.InvalidError{Field: "credentials.basic", Detail: "is missing: the URL has a user or sasl"}
	case c != nil && c.Bearer != "":
		mechanism = oauth.Auth{Token: c.Bearer.Reveal(), Extensions: extensions}.AsMechanism()
	case c != nil && c.OAuth2 != nil:
		mechanism = oauth.Oauth(func(ctx context.Context) (oauth.Auth, error) {
			token, err := cfg.Token(ctx)
			return oauth.Auth{Token: token, Extensions: extensions}, err
		})
	}
	return who, mechanism, err
}

// extensionPrefix marks the URL parameters that are SASL extensions (KIP-342), as in Java's JAAS configuration.
const extensionPrefix = "extension_"

// The grammar of RFC 7628, section 3.1. Brokers reject a login with anything else.
var (
	extensionName  = regexp.MustCompile(`^[A-Za-z]+$`)
	extensionValue = regexp.MustCompile(`^[\x21-\x7e \t\r\n]+$`)
)

// saslExtensions returns the extensions that are sent with a token.
func saslExtensions(u *inbox.QueueURL) (map[string]string, error) {
	extensions := map[string]string{}
	for parameter := range u.Query {
		name, ok := strings.CutPrefix(parameter, extensionPrefix)
		switch value := u.Query.Get(parameter); {
		case !ok:
		case !extensionName.MatchString(name) || name == "auth":
			return nil, invalid("has the parameter " + parameter + "; an extension's name must have only letters, and must " +
				"not be auth")
		case !extensionValue.MatchString(value):
			return nil, invalid("has the parameter " + parameter + ", whose value must be printable ASCII and not empty")
		default:
			extensions[name] = value
		}
	}
	return extensions, nil
}
