package providers_test

import (
	"context"
	"crypto"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
	"github.com/inboxd/inboxd/providers/keys"
)

// A provider whose keys are fetched needs no secret. While the keys are unavailable, it is asked to retry.
func TestPublishedKeys(t *testing.T) {
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "acme.yaml"), []byte(`
name: acme
about: Nothing to do.
signature: {scheme: rsa, key_id: "header:X-Key", jwks: "https://keys.example.com/jwks", in: "header:X-Signature", `+
		`encoding: base64}
signed: "{body}"
message_id: "{json:id}"
sample: {body: '{"id": "$id"}'}
`), 0o600); err != nil {
		t.Fatal(err)
	}
	catalog, err := providers.Load(folder)
	if err != nil {
		t.Fatal(err)
	}
	request := func(secret string) *providers.Request {
		v, err := catalog.Configure(&inbox.Source{Provider: "acme", Secrets: []inbox.Secret{inbox.Secret(secret)}})
		if err != nil {
			t.Fatal(err)
		}
		r, err := v.Sign(providers.Draft{Now: now})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	secret := keys.Mock(keys.RS256)
	genuine := request(secret)
	forged := request(keys.Mock(keys.RS256))
	unknown := request("other" + strings.TrimPrefix(secret, "mock"))
	nameless := request(secret)
	nameless.Header.Del("X-Key")

	block, _ := pem.Decode([]byte(strings.TrimPrefix(secret, "mock ")))
	private, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	if err != nil {
		t.Fatal(err)
	}
	set := jose.JSONWebKeySet{Keys: []jose.JSONWebKey{{KeyID: "mock", Key: private.(crypto.Signer).Public()}}}
	serves := func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(set) }
	fails := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }

	for _, tt := range []struct {
		name    string
		answer  http.HandlerFunc // nil: the program fetches nothing
		request *providers.Request
		want    providers.Reason
		status  int
	}{
		{"genuine", serves, genuine, "", 0},
		{"of another key with its id", serves, forged, providers.SignatureMismatch, 401},
		{"of a key that isn't published", serves, unknown, providers.UnknownKey, 401},
		{"of a key without a name", serves, nameless, providers.UnknownKey, 401},
		{"while the keys can't be had", fails, genuine, providers.KeyUnavailable, 503},
		{"where nothing is fetched", nil, genuine, providers.KeyUnavailable, 503},
	} {
		t.Run(tt.name, func(t *testing.T) {
			catalog.Fetch(nil)
			if tt.answer != nil {
				catalog.Fetch(remote(t, tt.answer))
			}
			v, err := catalog.Configure(&inbox.Source{Provider: "acme"})
			if err != nil {
				t.Fatal(err)
			}
			items, err := v.Verify(tt.request)
			if reason := reasonOf(err); reason != tt.want {
				t.Fatalf("Verify = %v, want %q", err, tt.want)
			}
			if err == nil && items[0].Secret != -1 {
				t.Errorf("it is verified by the secret %d, and there is none", items[0].Secret)
			}
			if err != nil && v.Refusal(tt.want).Status != tt.status {
				t.Errorf("it is answered %d, want %d", v.Refusal(tt.want).Status, tt.status)
			}
		})
	}
}

// remote fetches from the handler, over TLS, whatever the host.
func remote(t *testing.T, answer http.HandlerFunc) *keys.Remote {
	t.Helper()
	server := httptest.NewUnstartedServer(answer)
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	roots := x509.NewCertPool()
	roots.AddCert(server.Certificate())
	r := keys.NewRemote(keys.RemoteConfig{Roots: roots, Dial: func(ctx context.Context, network, _ string) (net.Conn,
		error,
	) {
		return new(net.Dialer).DialContext(ctx, network, server.Listener.Addr().String())
	}})
	t.Cleanup(r.Close)
	return r
}

// A source with secrets that don't suit its provider is refused.
func TestPublicKeyMistakes(t *testing.T) {
	for _, tt := range []struct {
		name string
		src  inbox.Source
		want string
	}{
		{"another kind of key", inbox.Source{
			Provider: "wise", Secrets: []inbox.Secret{inbox.Secret(keys.Mock(keys.ES256))},
		}, "secrets[0] is the wrong kind of key: expected an RSA key"},
		{"a key where a certificate is expected", inbox.Source{
			Provider: "paypal", Settings: []byte(`{"config": {"webhook_id": "1"}}`),
			Secrets: []inbox.Secret{inbox.Secret(keys.Mock(keys.RS256))},
		}, "secrets[0] is not a certificate"},
		{"an APIv3 key that is cut", inbox.Source{
			Provider: "wechatpay", Secrets: []inbox.Secret{inbox.Secret(keys.Mock(keys.RS256)), "apiv3_key=0123456789"},
		}, "apiv3_key that is not 32 characters"},
		{"no key where none is published", inbox.Source{Provider: "wise"}, "secrets are missing"},
	} {
		if _, err := embedded(t).Configure(&tt.src); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: Configure = %v, want %q", tt.name, err, tt.want)
		}
	}
}

// Alipay signs decoded fields as a=1&b=2, so a value can look like another field. Both ways to split such a text are
// refused.
func TestAlipayFieldInsideValue(t *testing.T) {
	source, err := embedded(t).Mock("alipay", "")
	if err != nil {
		t.Fatal(err)
	}
	v := configure(t, source)
	for subject, fine := range map[string]bool{
		"shoes & socks, size=9": true, "shoes&trade_status=TRADE_SUCCESS&x=": false,
	} {
		form := url.Values{
			"app_id": {"2021000000000001"}, "notify_id": {"1"}, "notify_type": {"trade_status_sync"}, "sign": {"$signature"},
			"sign_type": {"RSA2"}, "subject": {subject}, "trade_status": {"WAIT_BUYER_PAY"},
		}
		body := strings.ReplaceAll(form.Encode(), "%24signature", "$signature")
		if _, err := v.Sign(providers.Draft{Now: now, Body: []byte(body)}); (err == nil) != fine {
			t.Errorf("%q: %v, want success: %v", subject, err, fine)
		}
	}
}

// The confirmation of an SNS subscription is not a message. An operator must confirm it.
func TestSNSConfirmation(t *testing.T) {
	source, err := embedded(t).Mock("aws-sns", "")
	if err != nil {
		t.Fatal(err)
	}
	v := configure(t, source)
	const body = `{"Type": "SubscriptionConfirmation", "MessageId": "1", "Token": "t", "TopicArn": ` +
		`"arn:aws:sns:eu-central-1:123456789012:orders", "Message": "Confirm",
		"SubscribeURL": "https://sns.eu-central-1.amazonaws.com/?Action=ConfirmSubscription&Token=t", "Timestamp": ` +
		`"2026-11-30T12:00:00Z", "SignatureVersion": "1",
		"Signature": "$signature", "SigningCertURL": "https://sns.eu-central-1.amazonaws.com/trial.pem"}`
	r, err := v.Sign(providers.Draft{Now: now, Body: []byte(body)})
	if err != nil {
		t.Fatal(err)
	}
	greeting, err := v.Handshake(r)
	if err != nil || greeting == nil || greeting.Confirm == nil || greeting.Confirm.MessageID != "1" {
		t.Fatalf("Handshake = %+v, %v, want something to confirm", greeting, err)
	}
	r.Body = []byte(strings.Replace(string(r.Body), "Token=t", "Token=u", 1))
	if greeting, err := v.Handshake(r); reasonOf(err) != providers.SignatureMismatch {
		t.Errorf("Handshake with another URL = %+v, %v, want %s", greeting, err, providers.SignatureMismatch)
	}
}

// A token is valid for any body until it expires, so its header isn't stored. A new token is accepted even if the
// clock is slightly behind.
func TestTokens(t *testing.T) {
	for provider, header := range map[string]string{"easyship": "X-Easyship-Signature", "google-pubsub": "Authorization"} {
		source, err := embedded(t).Mock(provider, "")
		if err != nil {
			t.Fatal(err)
		}
		v := configure(t, source)
		r, err := v.Sign(providers.Draft{Now: now})
		if err != nil {
			t.Fatal(err)
		}
		r.Now = now.Add(-30 * time.Second)
		items, err := v.Verify(r)
		if err != nil || items[0].TokenHeader != header {
			t.Errorf("%s: Verify = %+v, %v; want the token's header %s", provider, items, err, header)
		}
	}
}
