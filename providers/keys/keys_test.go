package keys_test

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"math/big"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"

	"github.com/inboxd/inboxd/providers/keys"
)

// Test keys are generated once, because generating an RSA key is slow.
var (
	rsaKey   = sync.OnceValue(func() crypto.Signer { return must(rsa.GenerateKey(rand.Reader, 2048)) })
	otherRSA = sync.OnceValue(func() crypto.Signer { return must(rsa.GenerateKey(rand.Reader, 2048)) })
	ecKey    = sync.OnceValue(func() crypto.Signer { return must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader)) })
	edKey    = sync.OnceValue(func() crypto.Signer {
		_, private, err := ed25519.GenerateKey(nil)
		return must(private, err)
	})
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// issue creates a certificate from the template. parent and signer are nil for a self-signed certificate.
func issue(
	template *x509.Certificate, own crypto.Signer, parent *x509.Certificate, signer crypto.Signer,
) *x509.Certificate {
	if parent == nil {
		parent, signer = template, own
	}
	if template.SerialNumber == nil {
		template.SerialNumber = big.NewInt(0x0abc)
	}
	if template.NotBefore.IsZero() {
		template.NotBefore, template.NotAfter = now.AddDate(-1, 0, 0), now.AddDate(1, 0, 0)
	}
	template.BasicConstraintsValid = true
	return must(x509.ParseCertificate(must(x509.CreateCertificate(rand.Reader, template, parent, own.Public(), signer))))
}

func authority(name string, own crypto.Signer) *x509.Certificate {
	return issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: name}, IsCA: true, KeyUsage: x509.KeyUsageCertSign,
	}, own, nil, nil)
}

func trust(certificate *x509.Certificate) *x509.CertPool {
	roots := x509.NewCertPool()
	roots.AddCert(certificate)
	return roots
}

func block(label string, der []byte) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der}))
}

func jwk(key any, id string) string {
	return string(must(json.Marshal(jose.JSONWebKey{Key: key, KeyID: id})))
}

var now = time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)

// TestParse parses each key format, and verifies a signature of the original key with it. Private keys also sign.
func TestParse(t *testing.T) {
	t.Parallel()
	rsaPrivate := rsaKey().(*rsa.PrivateKey)
	ecPrivate := ecKey().(*ecdsa.PrivateKey)
	edPrivate := edKey().(ed25519.PrivateKey)
	edPublic := edPrivate.Public().(ed25519.PublicKey)
	spki := must(x509.MarshalPKIXPublicKey(rsaPrivate.Public()))
	encoded := base64.StdEncoding.EncodeToString(spki)
	certificate := issue(&x509.Certificate{Subject: pkix.Name{CommonName: "leaf"}}, rsaPrivate, nil, nil)
	issuer := authority("issuer", ecPrivate)
	encrypts := string(must(json.Marshal(jose.JSONWebKey{Key: rsaPrivate.Public(), KeyID: "k0", Use: "enc"})))
	for _, tt := range []struct {
		name, text string
		alg        keys.Algorithm
		signer     crypto.Signer
		id         string
		signs      bool
	}{
		{"SPKI", block("PUBLIC KEY", spki), keys.RS256, rsaPrivate, "", false},
		{
			"PKCS #1", block("RSA PUBLIC KEY", x509.MarshalPKCS1PublicKey(&rsaPrivate.PublicKey)), keys.RS256, rsaPrivate, "",
			false,
		},
		{
			"PKCS #1 with the label of SPKI", block("PUBLIC KEY", x509.MarshalPKCS1PublicKey(&rsaPrivate.PublicKey)), keys.RS256,
			rsaPrivate, "", false,
		},
		{"id and SPKI", "PUB_KEY_ID_0114 " + block("PUBLIC KEY", spki), keys.RS256, rsaPrivate, "PUB_KEY_ID_0114", false},
		{
			"id on a line of its own", "\n PUB_KEY_ID_0114\r\n" + block("PUBLIC KEY", spki), keys.RS256, rsaPrivate,
			"PUB_KEY_ID_0114", false,
		},
		{"base64", encoded, keys.RS256, rsaPrivate, "", false},
		{"base64 in lines", encoded[:64] + "\n" + encoded[64:] + "\n", keys.RS256, rsaPrivate, "", false},
		{"id and base64 in lines", "key-1 " + encoded[:64] + "\n" + encoded[64:], keys.RS256, rsaPrivate, "key-1", false},
		{"certificate", block("CERTIFICATE", certificate.Raw), keys.RS256, rsaPrivate, "0ABC", false},
		{
			"certificate with its issuer", block("CERTIFICATE", certificate.Raw) + block("CERTIFICATE", issuer.Raw), keys.RS256,
			rsaPrivate, "0ABC", false,
		},
		{"certificate in base64", base64.StdEncoding.EncodeToString(certificate.Raw), keys.RS256, rsaPrivate, "0ABC", false},
		{
			"URL and certificate", "https://example.com/c.pem " + block("CERTIFICATE", certificate.Raw), keys.RS256, rsaPrivate,
			"https://example.com/c.pem", false,
		},
		{"certificate with its private key", block("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(rsaPrivate))) +
			block("CERTIFICATE", certificate.Raw), keys.RS256, rsaPrivate, "0ABC", true},
		{"PKCS #8", block("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(rsaPrivate))), keys.RS256, rsaPrivate, "", true},
		{
			"private PKCS #1", block("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(rsaPrivate)), keys.RS256, rsaPrivate, "",
			true,
		},
		{"openssl ecparam", block("EC PARAMETERS", []byte{6, 1, 42}) + block("EC PRIVATE KEY",
			must(x509.MarshalECPrivateKey(ecPrivate))), keys.ES256, ecPrivate, "", true},
		{
			"public key on a curve", base64.StdEncoding.EncodeToString(must(x509.MarshalPKIXPublicKey(ecPrivate.Public()))),
			keys.ES256, ecPrivate, "", false,
		},
		{"JWK", jwk(rsaPrivate.Public(), "k1"), keys.RS256, rsaPrivate, "k1", false},
		{"private JWK", jwk(ecPrivate, "k1"), keys.ES256, ecPrivate, "k1", true},
		{"JWK set", `{"keys": [{"kty": "new"}, ` + jwk(ecPrivate.Public(), "k0") + "," + encrypts + "," +
			jwk(rsaPrivate.Public(), "k1") + "]}", keys.RS256, rsaPrivate, "k1", false},
		{"hex", hex.EncodeToString(edPublic), keys.EdDSA, edPrivate, "", false},
		{"id and hex", "app " + hex.EncodeToString(edPublic), keys.EdDSA, edPrivate, "app", false},
		{"whpk_", "whpk_" + base64.StdEncoding.EncodeToString(edPublic), keys.EdDSA, edPrivate, "", false},
		{
			"whsk_ and the seed", "whsk_" + base64.StdEncoding.EncodeToString(edPrivate.Seed()), keys.EdDSA, edPrivate, "",
			true,
		},
		{"whsk_ and both", "whsk_" + base64.StdEncoding.EncodeToString(edPrivate), keys.EdDSA, edPrivate, "", true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			parsed, err := keys.Parse(tt.text, tt.alg)
			if err != nil || len(parsed) != 1 {
				t.Fatalf("Parse = %d keys, %v; want 1", len(parsed), err)
			}
			if parsed[0].ID != tt.id {
				t.Errorf("ID = %q, want %q", parsed[0].ID, tt.id)
			}
			signature := sign(t, tt.signer, tt.alg, "text")
			if !parsed[0].Verify(digest(tt.alg, "text"), signature) {
				t.Error("it doesn't verify a signature of the key")
			}
			own, err := parsed[0].Sign(digest(tt.alg, "text"))
			if tt.signs != (err == nil) {
				t.Errorf("Sign: %v, want success: %v", err, tt.signs)
			}
			if tt.signs && !parsed[0].Verify(digest(tt.alg, "text"), own) {
				t.Error("it doesn't verify its own signature")
			}
		})
	}
}

// TestParseMistakes uses texts that look like keys. The errors must not quote them.
func TestParseMistakes(t *testing.T) {
	t.Parallel()
	rsaPrivate := rsaKey().(*rsa.PrivateKey)
	public := block("PUBLIC KEY", must(x509.MarshalPKIXPublicKey(rsaPrivate.Public())))
	private := block("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(rsaPrivate)))
	certificate := block("CERTIFICATE", authority("other", otherRSA()).Raw)
	short := &rsa.PublicKey{N: new(big.Int).SetBit(big.NewInt(1), 1023, 1), E: 65537}
	for _, tt := range []struct {
		name, text string
		alg        keys.Algorithm
		want       string
	}{
		{"nothing", " \n", keys.RS256, "is not a key"},
		{"no secret", " ", keys.HS256, "is empty"},
		{"a password", "correct horse battery staple", keys.EdDSA, "is not a key"},
		{"cut off", private[:len(private)-60], keys.RS256, "is not a key"},
		{"a broken block before a good one", "-----BEGIN PUBLIC KEY-----\nMIIB\n" + public, keys.RS256, "is not a key"},
		{"a sentence before it", "My PayPal key: " + public, keys.RS256, "one word"},
		{"two keys", public + private, keys.RS256, "several keys"},
		{
			"an id before a set", `id {"keys": [` + jwk(rsaPrivate.Public(), "a") + "," + jwk(rsaPrivate.Public(), "b") + "]}",
			keys.RS256, "several keys",
		},
		{"another's certificate", private + certificate, keys.RS256, "doesn't match the certificate"},
		{"the wrong kind", public, keys.ES256, "an ECDSA key on P-256"},
		{
			"a curve of another size", jwk(must(ecdsa.GenerateKey(elliptic.P384(), rand.Reader)), ""), keys.ES256,
			"an ECDSA key on P-256",
		},
		{"a short key", jwk(short, ""), keys.RS256, "at least 2048 bits"},
		{"a symmetric JWK", jwk([]byte("secret"), "k"), keys.RS256, "is not a key"},
		{"31 bytes", "whpk_" + base64.StdEncoding.EncodeToString(make([]byte, 31)), keys.EdDSA, "is not a key"},
		{
			"a seed with another's public key", "whsk_" + base64.StdEncoding.EncodeToString(make([]byte, 64)), keys.EdDSA,
			"is not a key",
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			_, err := keys.Parse(tt.text, tt.alg)
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Fatalf("Parse = %v, want %q", err, tt.want)
			}
			for word := range strings.FieldsSeq(tt.text) {
				if len(word) > 16 && strings.Contains(err.Error(), word) {
					t.Errorf("the error repeats the text: %v", err)
				}
			}
		})
	}
}

// TestVerify checks signatures against the wrong keys and texts.
func TestVerify(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		alg    keys.Algorithm
		signer crypto.Signer
	}{{keys.RS256, rsaKey()}, {keys.RS1, rsaKey()}, {keys.ES256, ecKey()}, {keys.EdDSA, edKey()}} {
		t.Run(string(tt.alg), func(t *testing.T) {
			t.Parallel()
			key := parse(t, jwk(tt.signer.Public(), ""), tt.alg)
			signature := sign(t, tt.signer, tt.alg, "text")
			if !key.Verify(digest(tt.alg, "te", "xt"), signature) {
				t.Error("the signature of a text in parts is refused")
			}
			used := digest(tt.alg, "other")
			if key.Verify(used, signature) {
				t.Error("it fits another text")
			}
			used.Reset()
			_, _ = used.Write([]byte("text"))
			if !key.Verify(used, signature) {
				t.Error("a Digest that is used again is another one")
			}
			for _, wrong := range [][]byte{
				nil, {}, signature[1:], append([]byte{0}, signature...), make([]byte, len(signature)),
			} {
				if key.Verify(digest(tt.alg, "text"), wrong) {
					t.Errorf("a wrong signature of %d bytes fits", len(wrong))
				}
			}
			for _, alg := range []keys.Algorithm{keys.RS256, keys.RS1, keys.ES256, keys.EdDSA, keys.HS256, ""} {
				if alg != tt.alg && key.Verify(digest(alg, "text"), signature) {
					t.Errorf("it fits as %q", alg)
				}
			}
		})
	}
}

func digest(alg keys.Algorithm, parts ...string) *keys.Digest {
	d := keys.NewDigest(alg)
	for _, part := range parts {
		_, _ = d.Write([]byte(part))
	}
	return d
}

func parse(t testing.TB, text string, alg keys.Algorithm) *keys.Key {
	t.Helper()
	parsed, err := keys.Parse(text, alg)
	if err != nil {
		t.Fatal(err)
	}
	return parsed[0]
}

// sign signs with the standard library alone.
func sign(t testing.TB, signer crypto.Signer, alg keys.Algorithm, text string) []byte {
	t.Helper()
	hash := map[keys.Algorithm]crypto.Hash{
		keys.RS256: crypto.SHA256, keys.ES256: crypto.SHA256, keys.RS1: crypto.SHA1,
	}[alg]
	message := []byte(text)
	if hash != 0 {
		h := hash.New()
		h.Write(message)
		message = h.Sum(nil)
	}
	signature, err := signer.Sign(rand.Reader, message, hash)
	if err != nil {
		t.Fatal(err)
	}
	return signature
}
