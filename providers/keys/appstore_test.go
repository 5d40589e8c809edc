package keys_test

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/providers/keys"
)

// Apple's root and issuer are on P-384.
var (
	appleKey  = sync.OnceValue(func() crypto.Signer { return must(ecdsa.GenerateKey(elliptic.P384(), rand.Reader)) })
	issuerKey = sync.OnceValue(func() crypto.Signer { return must(ecdsa.GenerateKey(elliptic.P384(), rand.Reader)) })
)

// marked returns the extension with which Apple marks a certificate's purpose.
func marked(id ...int) []pkix.Extension {
	return []pkix.Extension{{Id: append(asn1.ObjectIdentifier{1, 2, 840, 113635, 100, 6}, id...), Value: []byte{5, 0}}}
}

// appleChain creates the three certificates of a notification.
func appleChain(rootKey crypto.Signer, issuerMark, leafMark []pkix.Extension) []*x509.Certificate {
	root := authority("Root", rootKey)
	issuer := issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: "Issuer"}, IsCA: true, KeyUsage: x509.KeyUsageCertSign, ExtraExtensions: issuerMark,
	}, issuerKey(), root, rootKey)
	leaf := issue(&x509.Certificate{Subject: pkix.Name{CommonName: "Leaf"}, ExtraExtensions: leafMark}, ecKey(), issuer,
		issuerKey())
	return []*x509.Certificate{leaf, issuer, root}
}

// appleToken signs a payload with the key of the chain's first certificate.
func appleToken(t testing.TB, payload string, chain ...*x509.Certificate) string {
	t.Helper()
	text := block("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(ecKey())))
	for _, certificate := range chain {
		text += block("CERTIFICATE", certificate.Raw)
	}
	token, err := parse(t, text, keys.ES256).SignToken(keys.ES256, []byte(payload))
	if err != nil {
		t.Fatal(err)
	}
	return token
}

// TestAppStore signs as Apple does, and as an impostor might.
func TestAppStore(t *testing.T) {
	t.Parallel()
	apple := appleChain(appleKey(), marked(2, 1), marked(11, 1))
	payload := func(at time.Time) string {
		return fmt.Sprintf(`{"notificationUUID":"1","signedDate":%d}`, at.UnixMilli())
	}

	for _, tt := range []struct {
		name    string
		chain   []*x509.Certificate
		payload string
		want    error
	}{
		{"authentic", apple, payload(now), nil},
		{"without a date", apple, `{}`, nil},
		{"signed after the certificate had ended", apple, payload(now.AddDate(2, 0, 0)), keys.ErrUnknownKey},
		{"signed before it was valid", apple, payload(now.AddDate(-2, 0, 0)), keys.ErrUnknownKey},
		{"a root of one's own", appleChain(rsaKey(), marked(2, 1), marked(11, 1)), payload(now), keys.ErrUnknownKey},
		{"a certificate for something else", appleChain(appleKey(), marked(2, 1), nil), payload(now), keys.ErrUnknownKey},
		{"an issuer for something else", appleChain(appleKey(), nil, marked(11, 1)), payload(now), keys.ErrUnknownKey},
		{"no root", apple[:2], payload(now), keys.ErrMalformed},
		{"a certificate too many", append(apple[:3:3], apple[2]), payload(now), keys.ErrMalformed},
		{"no certificates", nil, payload(now), keys.ErrMalformed},
		{"no object", apple, `"x"`, keys.ErrMalformed},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			token := appleToken(t, tt.payload, tt.chain...)
			store := keys.NewAppStore(trust(apple[2]))
			got, err := store.Verify(token, now)
			if !errors.Is(err, tt.want) || (err == nil && string(got) != tt.payload) {
				t.Fatalf("Verify = %s, %v; want %v", got, err, tt.want)
			}
			if _, err := store.Verify(appleToken(t, payload(now), apple...), now); err != nil {
				t.Errorf("Verify = %v after that", err)
			}
			if _, err := store.Verify(token, now); !errors.Is(err, tt.want) {
				t.Errorf("Verify = %v, want %v, once Apple's certificates are known", err, tt.want)
			}
			if err == nil {
				if _, err := store.Verify(token[:len(token)-8]+"AAAAAAAA", now); !errors.Is(err, keys.ErrSignature) {
					t.Errorf("with another signature: %v, want %v", err, keys.ErrSignature)
				}
				if _, err := keys.NewAppStore(nil).Verify(token, now); !errors.Is(err, keys.ErrUnknownKey) {
					t.Errorf("with Apple's root: %v, want %v", err, keys.ErrUnknownKey)
				}
			}
		})
	}
}

// TestAppleRoot uses Apple's signing certificates from September 2025. The test lacks their key, so only the signature
// check must fail.
func TestAppleRoot(t *testing.T) {
	t.Parallel()
	text := must(os.ReadFile("testdata/apple-chain.pem"))
	chain := append(parse(t, string(text), keys.ES256).Chain, authority("the third doesn't matter", rsaKey()))
	var x5c [][]byte
	for _, certificate := range chain {
		x5c = append(x5c, certificate.Raw)
	}
	header := must(json.Marshal(map[string]any{"alg": "ES256", "x5c": x5c}))
	encode := base64.RawURLEncoding.EncodeToString
	token := encode(header) + "." + encode([]byte(`{"signedDate":1780000000000}`)) + "." + encode(make([]byte, 64))
	if _, err := keys.NewAppStore(nil).Verify(token, now); !errors.Is(err, keys.ErrSignature) {
		t.Errorf("Verify = %v, want %v", err, keys.ErrSignature)
	}
}
