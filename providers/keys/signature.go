package keys

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha1"
	"crypto/sha256"
	"errors"
	"hash"
)

// Algorithm is a signature algorithm, named as in JOSE (RFC 7518).
type Algorithm string

// The algorithms.
const (
	RS256 Algorithm = "RS256" // RSA, PKCS #1 v1.5, with SHA-256
	ES256 Algorithm = "ES256" // ECDSA on P-256 with SHA-256; a signature is ASN.1, or two integers in a token
	EdDSA Algorithm = "EdDSA" // Ed25519
	HS256 Algorithm = "HS256" // HMAC with SHA-256; only for tokens

	// RS1 is RSA, PKCS #1 v1.5, with SHA-1. An attacker who chooses part of the signed text can forge it. Only version
	// 1 signatures of Amazon SNS need it, and tokens can't use it.
	RS1 Algorithm = "RS1"
)

// keyDescriptions describes the keys that each algorithm accepts, for error messages.
var keyDescriptions = map[Algorithm]string{
	RS256: "an RSA key of at least 2048 bits",
	RS1:   "an RSA key of at least 2048 bits",
	ES256: "an ECDSA key on P-256",
	EdDSA: "an Ed25519 key, in hex or with the prefix whpk_",
	"":    "a public key",
}

// fits reports whether the algorithm can be used with the key.
func (a Algorithm) fits(key *Key) bool {
	switch public := key.public.(type) {
	case *rsa.PublicKey:
		return (a == RS256 || a == RS1) && public.N.BitLen() >= 2048 // RFC 7518 section 3.3
	case *ecdsa.PublicKey:
		return a == ES256 && public.Curve == elliptic.P256()
	case ed25519.PublicKey:
		return a == EdDSA
	case []byte:
		return a == HS256
	}
	return false
}

// Digest collects the bytes that a signature covers.
type Digest struct {
	alg  Algorithm
	hash hash.Hash // nil for EdDSA, which signs the bytes themselves
	sum  []byte    // the signed bytes for EdDSA; otherwise a buffer for the hash
}

// NewDigest returns an empty Digest for RS256, RS1, ES256 or EdDSA.
func NewDigest(alg Algorithm) *Digest {
	d := &Digest{alg: alg}
	switch alg {
	case RS1:
		d.hash = sha1.New()
	case RS256, ES256:
		d.hash = sha256.New()
	}
	return d
}

// Write adds signed bytes. It never fails.
func (d *Digest) Write(part []byte) (int, error) {
	if d.hash != nil {
		return d.hash.Write(part)
	}
	d.sum = append(d.sum, part...)
	return len(part), nil
}

// Reset empties the Digest.
func (d *Digest) Reset() {
	d.sum = d.sum[:0]
	if d.hash != nil {
		d.hash.Reset()
	}
}

// bytes returns what the algorithm signs.
func (d *Digest) bytes() []byte {
	if d.hash != nil {
		d.sum = d.hash.Sum(d.sum[:0])
	}
	return d.sum
}

// Verify reports whether the key signed what was written to d.
func (k *Key) Verify(d *Digest, signature []byte) bool {
	if !d.alg.fits(k) {
		return false
	}
	switch public := k.public.(type) {
	case *rsa.PublicKey:
		hashed := crypto.SHA256
		if d.alg == RS1 {
			hashed = crypto.SHA1
		}
		return rsa.VerifyPKCS1v15(public, hashed, d.bytes(), signature) == nil
	case *ecdsa.PublicKey:
		return ecdsa.VerifyASN1(public, d.bytes(), signature)
	case ed25519.PublicKey:
		return ed25519.Verify(public, d.bytes(), signature)
	}
	return false
}

// ErrPublic is returned when signing without a private key for the algorithm.
var ErrPublic = errors.New(
	"signing needs the private key: create the source with --mock, or make the private key its first secret",
)

// Sign signs what was written to d.
func (k *Key) Sign(d *Digest) ([]byte, error) {
	private, ok := k.private.(crypto.Signer)
	if !ok || !d.alg.fits(k) {
		return nil, ErrPublic
	}
	hashed := crypto.Hash(0)
	switch d.alg {
	case RS1:
		hashed = crypto.SHA1
	case RS256, ES256:
		hashed = crypto.SHA256
	}
	return private.Sign(rand.Reader, d.bytes(), hashed)
}
