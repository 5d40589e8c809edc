package providers

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"fmt"
)

// paytmIV is the initialization vector of every checksum (Paytm_Python_Checksum, PaytmChecksum.py).
const paytmIV = "@@@@&&&&####$$$$"

const (
	paytmKey  = 16 // characters of a merchant key
	paytmSalt = 4  // characters at the end of a checksum
)

// paytmScheme verifies Paytm's checksum. Paytm hashes the signed bytes, "|" and a salt, appends the salt to the hex
// hash, and encrypts the result with the merchant key.
type paytmScheme struct {
	signed []signedWriter
	keys   []cipher.Block
}

func newPaytmScheme(k *keyring) scheme {
	s := &paytmScheme{signed: k.signed()}
	for i, text := range k.texts {
		raw, err := parsePaytmKey(text)
		if err != nil {
			k.fail(secretField(k.at[i]), "%v", err)
			continue
		}
		key, _ := aes.NewCipher(raw) // fails only for a wrong key length
		s.keys = append(s.keys, key)
	}
	return s
}

func parsePaytmKey(text string) ([]byte, error) {
	if len(text) != paytmKey {
		return nil, fmt.Errorf("is not a merchant key, which has %d characters", paytmKey)
	}
	return []byte(text), nil
}

func (s *paytmScheme) matches(c *requestState) Reason {
	reason := SignedPartMissing
	for i, key := range s.keys {
		if !c.allows(i) {
			continue
		}
		for _, signed := range s.signed {
			for _, candidate := range c.candidates {
				// Compare the padding together with the rest. A padding oracle would let a sender encrypt any text
				// without the key.
				checksum := make([]byte, paytmLength)
				if len(candidate) != len(checksum) {
					continue
				}
				cipher.NewCBCDecrypter(key, []byte(paytmIV)).CryptBlocks(checksum, candidate)
				want, ok := paytmChecksum(c, signed, checksum[2*sha256.Size:][:paytmSalt])
				if !ok {
					continue
				}
				reason = SignatureMismatch
				if subtle.ConstantTimeCompare(checksum, want) == 1 {
					c.key = i
					return ""
				}
			}
		}
	}
	return reason
}

func (s *paytmScheme) sign(c *requestState, forged bool) ([]byte, error) {
	key := s.keys[0]
	if forged {
		key, _ = aes.NewCipher([]byte(rand.Text()[:paytmKey]))
	}
	checksum, ok := paytmChecksum(c, s.signed[0], []byte(rand.Text()[:paytmSalt]))
	if !ok {
		return nil, errSignedPart
	}
	cipher.NewCBCEncrypter(key, []byte(paytmIV)).CryptBlocks(checksum, checksum)
	return checksum, nil
}

// paytmLength is the length of hash, salt and padding (PKCS #7).
const paytmLength = (2*sha256.Size+paytmSalt)/aes.BlockSize*aes.BlockSize + aes.BlockSize

// paytmChecksum returns the checksum that is encrypted, with its padding.
func paytmChecksum(c *requestState, signed signedWriter, salt []byte) ([]byte, bool) {
	hash := sha256.New()
	if !signed(c, hash) {
		return nil, false
	}
	hash.Write([]byte{'|'})
	hash.Write(salt)
	checksum := hex.AppendEncode(make([]byte, 0, paytmLength), hash.Sum(nil))
	checksum = append(checksum, salt...)
	padding := paytmLength - len(checksum)
	return append(checksum, bytes.Repeat([]byte{byte(padding)}, padding)...), true
}
