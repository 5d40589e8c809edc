package forward

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"hash"
	"strings"
	"sync"

	"github.com/inboxd/inboxd/internal/inbox"
)

// signer signs messages with one of a handler's secrets, as specified by Standard Webhooks:
// https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md
type signer struct {
	macs sync.Pool // of *mac; reuse avoids hashing the key's two blocks for every message
}

// mac is a keyed hash with a buffer for its sum.
type mac struct {
	hash.Hash
	sum [sha256.Size]byte
}

// secretPrefix marks a Standard Webhooks secret; the rest is the key in base64.
const secretPrefix = "whsec_"

var errSecretFault = errors.New(
	"a secret of the handler can't be decrypted or found; the handler's details say why",
)

var errSecret = errors.New("a secret of the handler is not whsec_ followed by a base64 key")

// newSigner decodes a secret, which is "whsec_" followed by the key in padded base64. It fails for any other format
// and for an empty key. The error doesn't contain the secret.
func newSigner(secret inbox.Secret) (*signer, error) {
	encoded, ok := strings.CutPrefix(secret.Reveal(), secretPrefix)
	key, err := base64.StdEncoding.DecodeString(encoded)
	if !ok || err != nil || len(key) == 0 {
		return nil, errSecret
	}

	s := &signer{}
	s.macs.New = func() any { return &mac{Hash: hmac.New(sha256.New, key)} }
	return s, nil
}

// newSigners returns a signer for each secret. It fails if there are no secrets.
func newSigners(secrets []inbox.Secret) (signers []*signer, err error) {
	if len(secrets) == 0 {
		return nil, errSecret
	}

	signers = make([]*signer, len(secrets))
	for i, secret := range secrets {
		if signers[i], err = newSigner(secret); err != nil {
			return nil, err
		}
	}
	return signers, nil
}

// sign appends the value of webhook-signature to dst. For each signer it writes "v1," and the base64 of the
// HMAC-SHA256 of head and body, with spaces between the signatures. head is "{webhook-id}.{webhook-timestamp}.", which
// is unambiguous because the id contains no period. A receiver accepts the message if any signature is valid, which
// allows secrets to be rotated.
func sign(dst []byte, signers []*signer, head, body []byte) []byte {
	for i, s := range signers {
		if i > 0 {
			dst = append(dst, ' ')
		}

		m := s.macs.Get().(*mac)
		m.Reset()
		// A hash's Write is documented to never fail.
		_, _ = m.Write(head)
		_, _ = m.Write(body)

		dst = append(dst, "v1,"...)
		dst = base64.StdEncoding.AppendEncode(dst, m.Sum(m.sum[:0]))
		s.macs.Put(m)
	}
	return dst
}
