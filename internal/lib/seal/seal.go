// Package seal encrypts texts and files for storage, using AES-256-GCM with keys that have ids. The first key of a ring
// encrypts, and all keys decrypt. To rotate a key, put a new key first.
package seal

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"
)

// Prefix begins every sealed text: sealed:v1:{key id}:{base64 of nonce and ciphertext}.
const Prefix = "sealed:"

const version = Prefix + "v1:"

// keySize is the key length of AES-256, in bytes.
const keySize = 32

var keyID = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,32}$`)

// nextLine matches a line break before an id. Other line breaks may be within a key's base64.
var nextLine = regexp.MustCompile(`[\s,]*\n\s*([^\s:,]+:)`)

// The errors of Seal and Open. They never contain a key or a text, even when wrapped.
var (
	ErrNoKey      = errors.New("there is no encryption key")
	ErrUnknownKey = errors.New("encrypted with a key that is not configured")
	ErrBroken     = errors.New("the encrypted text was changed or moved, or was encrypted with another key that " +
		"has this id")
)

// Keyring is an ordered set of keys. The zero value and nil are empty, and can neither seal nor open.
type Keyring struct {
	File string // the missing file that an empty ring waits for, if any; errors name it
	keys atomic.Pointer[[]key]
}

// Fill gives an empty ring the keys of another. The ring may be in use.
func (r *Keyring) Fill(from *Keyring) { r.keys.CompareAndSwap(nil, from.keys.Load()) }

func (r *Keyring) list() []key {
	if r.Empty() {
		return nil
	}
	return *r.keys.Load()
}

type key struct {
	id          string
	aead        cipher.AEAD
	fingerprint string
}

// fingerprint identifies a key under its id. HMAC is one-way, so the result reveals nothing of the key.
func fingerprint(id string, raw []byte) string {
	mac := hmac.New(sha256.New, raw)
	mac.Write([]byte("inboxd key fingerprint:" + id))
	return hex.EncodeToString(mac.Sum(nil)[:8])
}

// Parse reads "id:base64[,id:base64…]", where each key has 32 bytes. An empty text is an empty ring. Errors identify
// an entry by its position, because a mistyped id may be a key. A line break can replace a comma.
func Parse(text string) (*Keyring, error) {
	ring := &Keyring{}
	text = strings.TrimSpace(text)
	if text == "" {
		return ring, nil
	}
	for i, entry := range strings.Split(nextLine.ReplaceAllString(text, ",$1"), ",") {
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
		ring.keys.Store(new(append(ring.list(), key{id, aead, fingerprint(id, raw)})))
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
func (r *Keyring) Empty() bool { return r == nil || r.keys.Load() == nil }

// Fingerprints returns a text for each key, in the ring's order. Two keys have the same one if they can open each
// other's texts. It is no secret. The result is never nil.
func (r *Keyring) Fingerprints() []string {
	fingerprints := []string{}
	for _, k := range r.list() {
		fingerprints = append(fingerprints, k.fingerprint)
	}
	return fingerprints
}

// Sealed reports whether the text has the prefix of a sealed text.
func Sealed(text string) bool { return strings.HasPrefix(text, Prefix) }

// Current reports whether the text is sealed under the first key.
func (r *Keyring) Current(text string) bool {
	return !r.Empty() && strings.HasPrefix(text, version+r.list()[0].id+":")
}

// Seal encrypts the text with the first key and binds it to a context. Open needs the same context, so a sealed text
// can't be copied to another place. The only error is ErrNoKey.
func (r *Keyring) Seal(text, context string) (string, error) {
	head, sealed, err := r.seal([]byte(text), context)
	return head + base64.StdEncoding.EncodeToString(sealed), err
}

// SealBytes is like Seal for large contents. It doesn't encode the nonce and the ciphertext in base64.
func (r *Keyring) SealBytes(content []byte, context string) ([]byte, error) {
	head, sealed, err := r.seal(content, context)
	return append([]byte(head), sealed...), err
}

func (r *Keyring) seal(content []byte, context string) (head string, sealed []byte, err error) {
	if r.Empty() {
		return "", nil, ErrNoKey
	}
	k := r.list()[0]
	head = version + k.id + ":"
	nonce := make([]byte, k.aead.NonceSize(), k.aead.NonceSize()+len(content)+k.aead.Overhead())
	_, _ = rand.Read(nonce) // never fails; 96 random bits allow 2^32 texts per key, NIST SP 800-38D section 8.3
	return head, k.aead.Seal(nonce, nonce, content, []byte(head+context)), nil
}

// Open decrypts the result of Seal with the same context. The error is ErrUnknownKey or ErrBroken.
func (r *Keyring) Open(sealed, context string) (string, error) {
	k, encoded, err := r.keyOf([]byte(sealed))
	if err != nil {
		return "", err
	}
	raw, err := base64.StdEncoding.AppendDecode(nil, encoded)
	if err != nil {
		return "", ErrBroken
	}
	text, err := k.open(raw, context)
	return string(text), err
}

// OpenBytes is like Open for the result of SealBytes.
func (r *Keyring) OpenBytes(sealed []byte, context string) ([]byte, error) {
	k, raw, err := r.keyOf(sealed)
	if err != nil {
		return nil, err
	}
	return k.open(raw, context)
}

// Only returns a ring with just the key that the result of SealBytes names. The error is like that of Open.
func (r *Keyring) Only(sealed []byte) (*Keyring, error) {
	k, _, err := r.keyOf(sealed)
	if err != nil {
		return nil, err
	}
	only := &Keyring{}
	only.keys.Store(&[]key{*k})
	return only, nil
}

// keyOf returns the key that a sealed text names, and the rest of the text.
func (r *Keyring) keyOf(sealed []byte) (_ *key, rest []byte, err error) {
	rest, ok := bytes.CutPrefix(sealed, []byte(version))
	id, rest, found := bytes.Cut(rest, []byte(":"))
	if !ok || !found || !keyID.Match(id) {
		return nil, nil, ErrBroken
	}
	k := r.find(string(id))
	if k == nil && r != nil && r.File != "" && r.Empty() {
		return nil, nil, fmt.Errorf("%w: %s (the key file %q is missing)", ErrUnknownKey, id, r.File)
	}
	if k == nil {
		return nil, nil, fmt.Errorf("%w: %s", ErrUnknownKey, id)
	}
	return k, rest, nil
}

func (k *key) open(raw []byte, context string) ([]byte, error) {
	size := k.aead.NonceSize()
	if len(raw) < size {
		return nil, ErrBroken
	}
	content, err := k.aead.Open(nil, raw[:size], raw[size:], []byte(version+k.id+":"+context))
	if err != nil {
		return nil, ErrBroken
	}
	return content, nil
}

func (r *Keyring) find(id string) *key {
	keys := r.list()
	for i := range keys {
		if keys[i].id == id {
			return &keys[i]
		}
	}
	return nil
}
