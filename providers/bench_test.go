package providers_test

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/subtle"
	"hash"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/providers"
)

// BenchmarkVerify verifies a 1.5 KB body with a sheet of each family, and measures the bare cryptographic operation
// for comparison.
func BenchmarkVerify(b *testing.B) {
	hmacOf := func(new func() hash.Hash) func([]byte) func() bool {
		return func(signed []byte) func() bool {
			mac := hmac.New(new, []byte("secret"))
			sum := make([]byte, 0, mac.Size())
			return func() bool {
				mac.Reset()
				mac.Write(signed)
				sum = mac.Sum(sum[:0])
				return true
			}
		}
	}
	for _, bench := range []struct {
		family, provider, variant string
		signs                     int // bytes, if it isn't the body
		bare                      func(signed []byte) func() bool
	}{
		{"body", "github", "", 0, hmacOf(sha256.New)},
		{"time and body", "stripe", "", 0, hmacOf(sha256.New)},
		{"id, time and body", "standard-webhooks", "v1", 0, hmacOf(sha256.New)},
		{"each item", "adyen", "standard", 100, hmacOf(sha256.New)},
		{"sorted form", "twilio", "form", 0, hmacOf(sha1.New)},
		{"digest", "17track", "", 0, bareDigest},
		{"token", "shippo", "url-token", 26, bareToken},
		{"Ed25519", "discord", "events", 0, bareEd25519},
		{"ECDSA", "sendgrid", "", 0, bareECDSA},
		{"RSA", "shipengine", "", 0, bareRSA},
		{"RS256 token", "google-pubsub", "", 300, bareRSA},
	} {
		mk := mockOf(b, bench.provider, bench.variant)
		r, err := mk.v.Sign(providers.Draft{Path: "/in/x", URL: mk.genuine.URL, Now: now, Body: padded(mk.genuine)})
		if err != nil {
			b.Fatal(err)
		}
		signed := r.Body
		if bench.signs > 0 {
			signed = signed[:bench.signs]
		}
		measure := func(what string, run func() bool) {
			b.Run(bench.family+"/"+what, func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					if !run() {
						b.Fatal("refused")
					}
				}
			})
		}
		measure("bare", bench.bare(signed))
		measure("sheet", func() bool {
			_, err := mk.v.Verify(r)
			return err == nil
		})
	}
}

func mockOf(t testing.TB, provider, variant string) *mock {
	t.Helper()
	all := mocks(t)
	at := slices.IndexFunc(all, func(mk *mock) bool {
		return mk.source.Provider == provider && (variant == "" || mk.variant.Name == variant)
	})
	if at < 0 {
		t.Fatalf("there is no %s %s", provider, variant)
	}
	return all[at]
}

// padded returns the request's body, padded to 1.5 KB.
func padded(r *providers.Request) []byte {
	more := strings.Repeat("x", max(0, 1500-len(r.Body)))
	if strings.Contains(r.Header.Get("Content-Type"), "form") {
		return []byte(string(r.Body) + "&More=" + more)
	}
	return bytes.Replace(r.Body, []byte("{"), []byte(`{"more":"`+more+`",`), 1)
}

func bareDigest(signed []byte) func() bool {
	return func() bool { return sha256.Sum256(signed) != [32]byte{} }
}

func bareToken(signed []byte) func() bool {
	return func() bool { return subtle.ConstantTimeCompare(signed, signed) == 1 }
}

func bareEd25519(signed []byte) func() bool {
	public, private, _ := ed25519.GenerateKey(nil)
	signature := ed25519.Sign(private, signed)
	return func() bool { return ed25519.Verify(public, signed, signature) }
}

func bareECDSA(signed []byte) func() bool {
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	sum := sha256.Sum256(signed)
	signature, _ := ecdsa.SignASN1(rand.Reader, key, sum[:])
	return func() bool {
		sum := sha256.Sum256(signed)
		return ecdsa.VerifyASN1(&key.PublicKey, sum[:], signature)
	}
}

func bareRSA(signed []byte) func() bool {
	key, _ := rsa.GenerateKey(rand.Reader, 2048)
	sum := sha256.Sum256(signed)
	signature, _ := rsa.SignPKCS1v15(nil, key, crypto.SHA256, sum[:])
	return func() bool {
		sum := sha256.Sum256(signed)
		return rsa.VerifyPKCS1v15(&key.PublicKey, crypto.SHA256, sum[:], signature) == nil
	}
}
