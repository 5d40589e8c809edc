package keys_test

import (
	"crypto"
	"crypto/x509"
	"crypto/x509/pkix"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/providers/keys"
)

// BenchmarkVerify checks one signature of 1.5 KB.
func BenchmarkVerify(b *testing.B) {
	text := strings.Repeat("x", 1500)
	for _, bench := range []struct {
		alg    keys.Algorithm
		signer crypto.Signer
	}{{keys.RS256, rsaKey()}, {keys.ES256, ecKey()}, {keys.EdDSA, edKey()}} {
		b.Run(string(bench.alg), func(b *testing.B) {
			key := parse(b, jwk(bench.signer.Public(), ""), bench.alg)
			signature := sign(b, bench.signer, bench.alg, text)
			d := keys.NewDigest(bench.alg)
			signed := []byte(text)
			b.ReportAllocs()
			for b.Loop() {
				d.Reset()
				_, _ = d.Write(signed)
				if !key.Verify(d, signature) {
					b.Fatal("refused")
				}
			}
		})
	}
}

// BenchmarkVerifyToken checks one token of the kind that Google sends.
func BenchmarkVerifyToken(b *testing.B) {
	for _, bench := range []struct {
		alg  keys.Algorithm
		text string
	}{{keys.RS256, jwk(rsaKey(), "k")}, {keys.ES256, jwk(ecKey(), "k")}, {keys.HS256, strings.Repeat("x", 32)}} {
		b.Run(string(bench.alg), func(b *testing.B) {
			key := parse(b, bench.text, bench.alg)
			token := must(key.SignToken(bench.alg,
				[]byte(`{"iss":"https://accounts.google.com","aud":"https://hooks.example.com/in/a","email_verified":true}`)))
			b.ReportAllocs()
			for b.Loop() {
				if _, _, err := keys.VerifyToken(token, bench.alg, keys.Set{key}, now, 0); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkPayPal checks a certificate and its chain.
func BenchmarkPayPal(b *testing.B) {
	root := authority("Root", rsaKey())
	leaf := issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: "messageverificationcerts.paypal.com"},
	}, otherRSA(), root, rsaKey())
	key := parse(b, block("CERTIFICATE", leaf.Raw), keys.RS256)
	roots := trust(root)
	b.ReportAllocs()
	for b.Loop() {
		if err := keys.PayPal.Check(payPalURL, key, roots, now); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkAppStore checks a notification whose certificates are cached.
func BenchmarkAppStore(b *testing.B) {
	chain := appleChain(appleKey(), marked(2, 1), marked(11, 1))
	token := appleToken(b, `{}`, chain...)
	store := keys.NewAppStore(trust(chain[2]))
	b.ReportAllocs()
	for b.Loop() {
		if _, err := store.Verify(token, now); err != nil {
			b.Fatal(err)
		}
	}
}
