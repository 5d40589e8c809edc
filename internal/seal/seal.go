// Package seal encrypts short texts for storage, using AES-256-GCM with keys that have ids. The first key of a ring
// encrypts, and all keys decrypt. To rotate a key, put a new key first.
package seal

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// Prefix begins every sealed text: sealed:v1:{key id}:{base64 of nonce and ciphertext}.
const Prefix = "sealed:"

const version = Prefix + "v1:"

// keySize is the key length of AES-256, in bytes.
const keySize = 32

var keyID = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,32}$`)

// The errors of Seal and Open. They never contain a key or a text, even when wrapped.
var (
	ErrNoKey      = errors.New("there is no encryption key")
	ErrUnknownKey = errors.New("encrypted with a key that is not configured")
	ErrBroken     = errors.New("the encrypted text was changed or moved, or was encrypted with another key that " +
		"has this id")
)

// Keyring is an ordered set of keys. The zero value and nil are empty, and can neither seal nor open.
type Keyring struct{ keys []key }

type key struct {
	id   string
	aead cipher.AEAD
}

// Parse reads "id:base64[,id:base64…]", where each key has 32 bytes. An empty text is an empty ring. Errors identify
// an entry by its position, because a mistyped id may be a key.
func Parse(text string) (*Keyring, error) {
	ring := &Keyring{}
	if strings.TrimSpace(text) == "" {
		return ring, nil
	}
	for i, entry := range strings.Split(text, ",") {
		id, encoded, ok := strings.Cut(strings.TrimSpace(entry), ":")
		if !ok || !keyID.MatchString(id) {
			return nil, fmt.Errorf("key %d is not id:base64, with an id of 1 to 32 letters, digits, dots, - and _", i+1)
		}
		if ring.find(id) != nil {
			return nil, fmt.Errorf("key %d has the same id as another key", i+1)
		}
		raw, err := base64.StdEncoding.DecodeString(encoded)
		if err != nil || len(raw) != keySize {
			return nil, fmt.Errorf("key %d is not the base64 of %d bytes", i+1, keySize)
		}
		block, err := aes.NewCipher(raw)
		if err != nil {
			return nil, fmt.Errorf("key %d can't be used", i+1)
		}
		aead, err := cipher.NewGCM(block)
		if err != nil {
			return nil, fmt.Errorf("key %d can't be used", i+1)
		}
		ring.keys = append(ring.keys, key{id, aead})
	}
	return ring, nil
}

// NewKey returns an entry for Parse with a random key.
func NewKey(id string) (string, error) {
	if !keyID.MatchString(id) {
		return "", errors.New("an id has 1 to 32 letters, digits, dots, - and _")
	}
	var raw [keySize]byte
	_, _ = rand.Read(raw[:]) // never fails
	return id + ":" + base64.StdEncoding.EncodeToString(raw[:]), nil
}

// Empty reports whether the ring can't seal.
func (r *Keyring) Empty() bool { return r == nil || len(r.keys) == 0 }

// Sealed reports whether the text has the prefix of a sealed text.
func Sealed(text string) bool { return strings.HasPrefix(text, Prefix) }

// Current reports whether the text is sealed under the first key.
func (r *Keyring) Current(text string) bool {
	return !r.Empty() && strings.HasPrefix(text, version+r.keys[0].id+":")
}

// Seal encrypts the text with the first key and binds it to a context. Open needs the same context, so a sealed text
// can't be copied to another place. The only error is ErrNoKey.
func (r *Keyring) Seal(text, context string) (string, error) {
	if r.Empty() {
		return "", ErrNoKey
	}
	k := r.keys[0]
	head := version + k.id + ":"
	nonce := make([]byte, k.aead.NonceSize(), k.aead.NonceSize()+len(text)+k.aead.Overhead())
	_, _ = rand.Read(nonce) // never fails; 96 random bits allow 2^32 texts per key, NIST SP 800-38D section 8.3
	sealed := k.aead.Seal(nonce, nonce, []byte(text), []byte(head+context))
	return head + base64.StdEncoding.EncodeToString(sealed), nil
}

// Open decrypts the result of Seal with the same context. The error is ErrUnknownKey or ErrBroken.
func (r *Keyring) Open(sealed, context string) (string, error) {
	rest, ok := strings.CutPrefix(sealed, version)
	id, encoded, found := strings.Cut(rest, ":")
	if !ok || !found || !keyID.MatchString(id) {
		return "", ErrBroken
	}
	k := r.find(id)
	if k == nil {
		return "", fmt.Errorf("%w: %s", ErrUnknownKey, id)
	}
	raw, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || len(raw) < k.aead.NonceSize() {
		return "", ErrBroken
	}
	nonce, ciphertext := raw[:k.aead.NonceSize()], raw[k.aead.NonceSize():]
	text, err := k.aead.Open(nil, nonce, ciphertext, []byte(version+id+":"+context))
	if err != nil {
		return "", ErrBroken
	}
	return string(text), nil
}

func (r *Keyring) find(id string) *key {
	if r == nil {
		return nil
	}
	for i := range r.keys {
		if r.keys[i].id == id {
			return &r.keys[i]
		}
	}
	return nil
}
