// Package keys verifies webhooks that are signed with private keys. It handles the keys that providers publish, their
// signatures and tokens, and the rules for trusting their certificates. It doesn't depend on sheets.
//
// Parse reads keys from text. A Finder returns the keys for the key id in a request. A Set finds configured keys and
// needs no network. A Remote fetches the keys that a provider publishes.
//
//	finder := keys.Set(parsed)                                       // or
//	finder, err := remote.JWKS("https://www.googleapis.com/oauth2/v3/certs") // or
//	finder := remote.Certificates(keys.PayPal)
//
// To check a signature, write the signed bytes to a Digest and call Key.Verify. VerifyToken checks a JWT, and AppStore
// checks Apple's notifications. A Key with a private part can also sign, for test events.
//
// After ErrUnavailable, the caller must ask the provider to retry. All other errors mean that the request is refused.
package keys

import (
	"crypto"
	"crypto/x509"
	"errors"
)

// The errors for a request. They never contain a key, even when wrapped.
var (
	ErrMalformed   = errors.New("the token is malformed or uses a different algorithm")
	ErrUnknownKey  = errors.New("the key is unknown, or its certificate isn't the provider's")
	ErrSignature   = errors.New("the signature doesn't match the key and the signed text")
	ErrTooOld      = errors.New("the token has expired")
	ErrTooNew      = errors.New("the token isn't valid yet")
	ErrUnavailable = errors.New("the key can't be fetched now")
)

// Key is a key that a provider signs with.
type Key struct {
	// ID is the name by which requests refer to the key, or "". It is the word before the key's text, the kid of a
	// JWK, or a certificate's serial number in upper-case hex with two digits per byte.
	ID string

	// Chain is the key's certificate, followed by any further certificates. It is empty for a bare key.
	Chain []*x509.Certificate

	public  crypto.PublicKey // *rsa.PublicKey, *ecdsa.PublicKey, ed25519.PublicKey or, for HS256, []byte
	private any              // the signing key; nil if only the public key is known
}

// Finder finds the keys that may have signed a request.
type Finder interface {
	// Find returns one or more keys with the id. A key without an id matches every id, and the id "" matches every
	// key. Find returns within 5 seconds. The error is ErrUnknownKey or ErrUnavailable.
	Find(id string) ([]*Key, error)
}

// Set is a Finder with a fixed list of keys.
type Set []*Key

// Find implements Finder. Its only error is ErrUnknownKey.
func (s Set) Find(id string) ([]*Key, error) {
	var found []*Key
	for _, key := range s {
		if id == "" || key.ID == "" || key.ID == id {
			found = append(found, key)
		}
	}
	if len(found) == 0 {
		return nil, ErrUnknownKey
	}
	return found, nil
}
