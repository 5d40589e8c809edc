package keys

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
)

// OpenWeChatPay decrypts the resource of a WeChat Pay notification (API v3, AEAD_AES_256_GCM) with the merchant's
// 32-byte APIv3 key, and returns JSON. nonce, associated and sealed come from the notification; sealed is base64. The
// only error is ErrSignature: the key is wrong, or the text was changed.
//
// WeChat Pay's certificates and public keys must be configured, by serial number or id. Fetching them requires the
// merchant's private key, which a gateway should not have.
func OpenWeChatPay(key []byte, nonce, associated, sealed string) ([]byte, error) {
	aead, err := resourceCipher(key, nonce)
	if err != nil {
		return nil, err
	}
	text, err := base64.StdEncoding.DecodeString(sealed)
	if err != nil {
		return nil, ErrSignature
	}
	text, err = aead.Open(text[:0], []byte(nonce), text, []byte(associated))
	if err != nil {
		return nil, ErrSignature
	}
	return text, nil
}

// SealWeChatPay is the inverse of OpenWeChatPay, for test events. The nonce has 12 bytes.
func SealWeChatPay(key []byte, nonce, associated string, text []byte) (string, error) {
	aead, err := resourceCipher(key, nonce)
	if err != nil {
		return "", err
	}
	return base64.StdEncoding.EncodeToString(aead.Seal(nil, []byte(nonce), text, []byte(associated))), nil
}

// resourceCipher also accepts AES-128 keys, because WeChat Pay's published example uses one.
func resourceCipher(key []byte, nonce string) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, ErrSignature
	}
	aead, err := cipher.NewGCM(block)
	if err != nil || len(nonce) != aead.NonceSize() {
		return nil, ErrSignature
	}
	return aead, nil
}
