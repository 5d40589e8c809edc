//go:build system

package nats_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats-server/v2/server"
	client "github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/nats"
	"github.com/inboxd/inboxd/internal/part/queue/nats/natstest"
)

func TestCredentials(t *testing.T) {
	t.Parallel()
	t.Run("token", func(t *testing.T) {
		set := func(o *server.Options) {
			o.Username = ""
			o.Password = ""
			o.Authorization = "made-up-t0ken"
		}
		letsIn(t, natstest.New(t, set), "nats", &inbox.Credentials{Bearer: "made-up-t0ken"}, nil)
	})
	t.Run("OAuth 2", func(t *testing.T) {
		set := func(o *server.Options) {
			o.Username = ""
			o.Password = ""
			o.Authorization = "made-up-t0ken"
		}
		letsIn(t, natstest.New(t, set), "nats", &inbox.Credentials{OAuth2: &inbox.OAuth2Credential{}},
			func(context.Context) (string, error) { return "made-up-t0ken", nil })
	})
	t.Run("credentials file", func(t *testing.T) {
		operator, file := newAccount(t)
		letsIn(t, natstest.New(t, operator), "nats", &inbox.Credentials{Bearer: inbox.Secret(file)}, nil)
	})
	t.Run("client certificate", func(t *testing.T) {
		own := httptest.NewTLSServer(nil)
		defer own.Close()
		certificate := own.TLS.Certificates[0]
		key, err := x509.MarshalPKCS8PrivateKey(certificate.PrivateKey)
		if err != nil {
			t.Fatal(err)
		}
		text := func(kind string, der []byte) inbox.Secret {
			return inbox.Secret(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
		}
		chain := text("CERTIFICATE", certificate.Certificate[0])
		set := func(o *server.Options) {
			o.Username = ""
			o.Password = ""
			o.TLS = true
			o.TLSConfig = &tls.Config{
				Certificates: own.TLS.Certificates, ClientAuth: tls.RequireAnyClientCert, MinVersion: tls.VersionTLS12,
			}
		}
		letsIn(t, natstest.New(t, set), "nats+tls", &inbox.Credentials{
			TLS: &inbox.TLSCredential{Certificate: chain, Key: text("PRIVATE KEY", key), CA: chain},
		}, nil)
	})
}

// letsIn checks that the server refuses a client without credentials, and accepts the given credentials.
func letsIn(
	t *testing.T, s *natstest.Server, scheme string, c *inbox.Credentials, token func(context.Context) (string, error),
) {
	t.Helper()
	for _, good := range []bool{false, true} {
		cfg := broker{s}.config(t, "subject=orders", &inbox.Credentials{})
		cfg.URL.Scheme = scheme
		if good {
			cfg.Credentials = c
			cfg.Token = token
		}
		w, err := nats.Driver{}.Writer(cfg)
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		err = w.Check(t.Context())
		// On a server without JetStream, a "no responders" error shows that authentication succeeded.
		if refused := errors.Is(err, queue.ErrNotSent) && !errors.Is(err, client.ErrNoResponders); refused == good {
			t.Errorf("Check = %v, and the credentials are there: %t", err, good)
		}
	}
}

// newAccount returns the server configuration that trusts an operator, and the credentials file of one of its users.
func newAccount(t *testing.T) (func(*server.Options), string) {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Helper()
			t.Fatal(err)
		}
	}
	pair := func(create func() (nkeys.KeyPair, error)) (nkeys.KeyPair, string) {
		keys, err := create()
		must(err)
		public, err := keys.PublicKey()
		must(err)
		return keys, public
	}
	operator, operatorID := pair(nkeys.CreateOperator)
	account, accountID := pair(nkeys.CreateAccount)
	user, userID := pair(nkeys.CreateUser)
	accountToken, err := jwt.NewAccountClaims(accountID).Encode(operator)
	must(err)
	userToken, err := jwt.NewUserClaims(userID).Encode(account)
	must(err)
	seed, err := user.Seed()
	must(err)
	file, err := jwt.FormatUserConfig(userToken, seed)
	must(err)
	accounts := &server.MemAccResolver{}
	must(accounts.Store(accountID, accountToken))
	return func(o *server.Options) {
		o.Username = ""
		o.Password = ""
		o.JetStream = false
		o.TrustedKeys = []string{operatorID}
		o.AccountResolver = accounts
	}, string(file)
}

func TestInvalid(t *testing.T) {
	t.Parallel()
	noPEM := &inbox.Credentials{TLS: &inbox.TLSCredential{CA: "x"}}
	for _, tt := range []struct {
		address, field, detail string
		credentials            *inbox.Credentials
	}{
		{"http://host?subject=orders", "url", "begin with", nil},
		{"nats://host/orders?subject=orders", "url", "path", nil},
		{"nats://host?topic=orders", "url", "topic", nil},
		{"nats://host", "url", "must name", nil},
		{"nats://host?stream=two words", "url", "stream and consumer names", nil},
		{"nats://host?subject=orders.*", "url", "wildcards", nil},
		{"nats://host?subject=orders.{type}", "url", "{message_type}", nil},
		{"nats://host?stream=orders", "credentials.tls", "nats+tls", noPEM},
		{"nats+tls://host?stream=orders", "credentials.tls.ca", "PEM", noPEM},
	} {
		u, err := inbox.ParseQueueURL(tt.address)
		if err != nil {
			t.Fatal(err)
		}
		cfg := queue.Config{URL: u, Credentials: tt.credentials}
		if strings.Contains(tt.address, "subject=") {
			_, err = nats.Driver{}.Writer(cfg)
		} else {
			_, err = nats.Driver{}.Reader(cfg)
		}
		invalid, ok := errors.AsType[*inbox.InvalidError](err)
		if !ok || invalid.Field != tt.field || !strings.Contains(invalid.Detail, tt.detail) {
			t.Errorf("%s: %v, want that %s %s", tt.address, err, tt.field, tt.detail)
		}
	}
}
