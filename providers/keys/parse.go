package keys

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"

	"github.com/go-jose/go-jose/v4"
)

var (
	errForm    = errors.New("can't be read")
	errID      = errors.New("may have only one word before the key: the key's id")
	errSeveral = errors.New("contains several keys: enter each key as a separate secret")
	errPair    = errors.New("contains a private key that doesn't match the certificate")
)

// Parse reads one key, or the keys of a JWK set that suit the algorithm. The algorithm "" accepts any key, such as a
// root certificate. Errors describe the expected format and never quote the text.
func Parse(text string, alg Algorithm) ([]*Key, error) {
	if alg == HS256 {
		if strings.TrimSpace(text) == "" {
			return nil, errors.New("is empty")
		}
		return []*Key{{public: []byte(text), private: []byte(text)}}, nil
	}
	parsed, err := parse(strings.TrimSpace(text))
	if errors.Is(err, errForm) {
		return nil, fmt.Errorf("is not a key: expected %s, in PEM, in base64, as a JWK or a JWK set, or its certificate",
			keyDescriptions[alg])
	}
	if err != nil {
		return nil, err
	}
	var fit []*Key
	for _, key := range parsed {
		if alg == "" || alg.fits(key) {
			fit = append(fit, key)
		}
	}
	if len(fit) == 0 {
		return nil, fmt.Errorf("is the wrong kind of key: expected %s", keyDescriptions[alg])
	}
	return fit, nil
}

func parse(text string) ([]*Key, error) {
	if start := strings.Index(text, "-----BEGIN "); start >= 0 {
		key, err := parsePEM([]byte(text[start:]))
		return withID(text[:start], err, key)
	}
	if start := strings.IndexByte(text, '{'); start >= 0 {
		set, err := parseJWKS([]byte(text[start:]))
		return withID(text[:start], err, set...)
	}
	// Base64 may be split into lines. So the first word is an id only if the whole text isn't a key.
	words := strings.Fields(text)
	if key := parseWord(strings.Join(words, "")); key != nil {
		return []*Key{key}, nil
	}
	if len(words) > 1 {
		if key := parseWord(strings.Join(words[1:], "")); key != nil {
			return withID(words[0], nil, key)
		}
	}
	return nil, errForm
}

// withID sets the key's id to the word that preceded the key, if there is one.
func withID(id string, err error, keys ...*Key) ([]*Key, error) {
	id = strings.TrimSpace(id)
	switch {
	case err != nil:
		return nil, err
	case id == "":
		return keys, nil
	case strings.ContainsAny(id, " \t\r\n"):
		return nil, errID
	case len(keys) > 1:
		return nil, errSeveral
	}
	keys[0].ID = id
	return keys, nil
}

// parsePEM combines all blocks into one key. They may be a public key, a private key, certificates, or a private key
// with its certificates.
func parsePEM(text []byte) (*Key, error) {
	key := &Key{}
	for range bytes.Count(text, []byte("-----BEGIN ")) {
		var block *pem.Block
		block, text = pem.Decode(text)
		if block == nil { // pem.Decode skips an invalid block
			return nil, errForm
		}
		if block.Type == "EC PARAMETERS" { // openssl writes the curve before the key, which also contains it
			continue
		}
		part := parseDER(block.Bytes)
		switch {
		case part == nil:
			return nil, errForm
		case part.Chain != nil:
			key.Chain = append(key.Chain, part.Chain...)
		case key.public != nil:
			return nil, errSeveral
		default:
			key.public = part.public
			key.private = part.private
		}
	}
	if len(key.Chain) == 0 {
		return key, nil
	}
	leaf := certified(key.Chain...)
	if key.public != nil && !equal(key.public, leaf.public) {
		return nil, errPair
	}
	leaf.private = key.private
	return leaf, nil
}

// certified returns the key of the first certificate.
func certified(chain ...*x509.Certificate) *Key {
	return &Key{ID: fmt.Sprintf("%X", chain[0].SerialNumber.Bytes()), Chain: chain, public: chain[0].PublicKey}
}

func equal(a, b crypto.PublicKey) bool {
	comparable, ok := a.(interface{ Equal(crypto.PublicKey) bool })
	return ok && comparable.Equal(b)
}

// parseWord reads a key that has no white space. It returns nil if text is not a key.
func parseWord(text string) *Key {
	if key := parseEd25519(text); key != nil {
		return key
	}
	der, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return nil
	}
	return parseDER(der)
}

// parseEd25519 reads a 32-byte public key in hex, or a key in the format of Standard Webhooks 1.0.0. That format is
// whpk_ and a base64 public key, or whsk_ and a base64 private key (the seed, optionally followed by the public key).
func parseEd25519(text string) *Key {
	if public, err := hex.DecodeString(text); err == nil && len(public) == ed25519.PublicKeySize {
		return &Key{public: ed25519.PublicKey(public)}
	}
	if encoded, ok := strings.CutPrefix(text, "whpk_"); ok {
		if public, err := base64.StdEncoding.DecodeString(encoded); err == nil && len(public) == ed25519.PublicKeySize {
			return &Key{public: ed25519.PublicKey(public)}
		}
	}
	if encoded, ok := strings.CutPrefix(text, "whsk_"); ok {
		raw, err := base64.StdEncoding.DecodeString(encoded)
		if err == nil && (len(raw) == ed25519.SeedSize || len(raw) == ed25519.PrivateKeySize) {
			private := ed25519.NewKeyFromSeed(raw[:ed25519.SeedSize])
			if bytes.HasPrefix(private, raw) {
				return &Key{public: private.Public(), private: private}
			}
		}
	}
	return nil
}

// parseDER reads a certificate, public key or private key, and returns nil for anything else. It tries each format,
// because PEM labels are often wrong.
func parseDER(der []byte) *Key {
	if certificate, err := x509.ParseCertificate(der); err == nil {
		return certified(certificate)
	}
	if public, err := x509.ParsePKIXPublicKey(der); err == nil {
		return &Key{public: public}
	}
	if public, err := x509.ParsePKCS1PublicKey(der); err == nil {
		return &Key{public: public}
	}
	if private, err := x509.ParsePKCS8PrivateKey(der); err == nil {
		return keyOf(private)
	}
	if private, err := x509.ParsePKCS1PrivateKey(der); err == nil {
		return keyOf(private)
	}
	if private, err := x509.ParseECPrivateKey(der); err == nil {
		return keyOf(private)
	}
	return nil
}

// keyOf returns the Key for a private or public key.
func keyOf(material any) *Key {
	if private, ok := material.(crypto.Signer); ok {
		return &Key{public: private.Public(), private: private}
	}
	return &Key{public: material}
}

// parseJWKS reads a JWK set or a single JWK (RFC 7517). It skips keys of unknown types, as section 5 recommends, and
// encryption keys.
func parseJWKS(text []byte) ([]*Key, error) {
	var set struct {
		Keys []json.RawMessage `json:"keys"`
	}
	if err := json.Unmarshal(text, &set); err != nil {
		return nil, errForm
	}
	if set.Keys == nil {
		set.Keys = []json.RawMessage{text}
	}
	var found []*Key
	for _, raw := range set.Keys {
		var jwk jose.JSONWebKey
		if err := jwk.UnmarshalJSON(raw); err != nil || jwk.Use == "enc" {
			continue
		}
		if _, symmetric := jwk.Key.([]byte); symmetric {
			continue // a published symmetric key would not be secret
		}
		key := keyOf(jwk.Key)
		key.ID = jwk.KeyID
		key.Chain = jwk.Certificates
		found = append(found, key)
	}
	if len(found) == 0 {
		return nil, errForm
	}
	return found, nil
}
