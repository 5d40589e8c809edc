package keys_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/providers/keys"
)

func TestOpenWeChatPay(t *testing.T) {
	t.Parallel()
	key := []byte("0123456789abcdef0123456789abcdef")
	nonce := "abcdefghijkl"
	associated := "transaction"
	text := `{"out_trade_no":"1"}`
	sealed, err := keys.SealWeChatPay(key, nonce, associated, []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := keys.OpenWeChatPay(key, nonce, associated, sealed); err != nil || string(got) != text {
		t.Errorf("OpenWeChatPay = %q, %v", got, err)
	}
	for name, open := range map[string]func() ([]byte, error){
		"another key": func() ([]byte, error) {
			return keys.OpenWeChatPay([]byte(strings.Repeat("x", 32)), nonce, associated, sealed)
		},
		"a key of another length": func() ([]byte, error) { return keys.OpenWeChatPay(key[:31], nonce, associated, sealed) },
		"another nonce": func() ([]byte, error) {
			return keys.OpenWeChatPay(key, "ABCDEFGHIJKL", associated, sealed)
		},
		"a nonce too short":     func() ([]byte, error) { return keys.OpenWeChatPay(key, "abc", associated, sealed) },
		"other associated data": func() ([]byte, error) { return keys.OpenWeChatPay(key, nonce, "", sealed) },
		"no base64":             func() ([]byte, error) { return keys.OpenWeChatPay(key, nonce, associated, "*") },
		"nothing":               func() ([]byte, error) { return keys.OpenWeChatPay(key, nonce, associated, "") },
	} {
		if _, err := open(); !errors.Is(err, keys.ErrSignature) {
			t.Errorf("%s: %v, want %v", name, err, keys.ErrSignature)
		}
	}
}
