package forward

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// secretOf turns any text into a secret in the format that handlers use.
func secretOf(text string) inbox.Secret {
	return inbox.Secret("whsec_" + base64.StdEncoding.EncodeToString([]byte(text)))
}

var catalog = sync.OnceValues(providers.Embedded)

// verify checks the headers and body, as of their signing time, with the Standard Webhooks sheet. That sheet is tested
// against the official library.
func verify(t *testing.T, secret inbox.Secret, header http.Header, body []byte) error {
	t.Helper()
	sheets, err := catalog()
	if err != nil {
		t.Fatal(err)
	}
	v, err := sheets.Configure(&inbox.Source{Provider: "standard-webhooks", Secrets: []inbox.Secret{secret}})
	if err != nil {
		t.Fatal(err)
	}
	at, err := strconv.ParseInt(header.Get("webhook-timestamp"), 10, 64)
	if err != nil {
		return err
	}
	_, err = v.Verify(&providers.Request{Method: http.MethodPost, Header: header, Body: body, Now: time.Unix(at, 0)})
	return err
}

func TestSign(t *testing.T) {
	t.Parallel()
	first := secretOf("the first key, 24 bytes..")
	second := secretOf("\x00\xff the second key")
	other := secretOf("another")
	signers := make([]*signer, 0, 2)
	for _, secret := range []inbox.Secret{first, second} {
		s, err := newSigner(secret)
		if err != nil {
			t.Fatal(err)
		}
		signers = append(signers, s)
	}
	at := time.Unix(1_700_000_000, 0)
	for _, body := range []string{"", "{}", "a=1&a=2&b=", "\x00\xff\x1f\x8b", strings.Repeat("x", 1<<20)} {
		head := fmt.Sprintf("msg_7.%d.", at.Unix())
		// Run twice, to use both a new hash and one from the pool.
		for range 2 {
			got := string(sign([]byte("kept "), signers, []byte(head), []byte(body)))
			signatures, ok := strings.CutPrefix(got, "kept ")
			if !ok {
				t.Fatalf("sign %.20q = %s, want it behind what was there", body, got)
			}
			header := http.Header{}
			header.Set("webhook-id", "msg_7")
			header.Set("webhook-timestamp", strconv.FormatInt(at.Unix(), 10))
			header.Set("webhook-signature", signatures)
			for _, secret := range []inbox.Secret{first, second} {
				if err := verify(t, secret, header, []byte(body)); err != nil {
					t.Errorf("verify %.20q: %v", body, err)
				}
			}
			if err := verify(t, other, header, []byte(body)); err == nil {
				t.Errorf("verify %.20q with another secret succeeded", body)
			}
		}
	}
}

func TestSecrets(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name   string
		secret inbox.Secret
		ok     bool
	}{
		{"good", secretOf("key"), true},
		{"empty", "", false},
		{"no key", "whsec_", false},
		{"no prefix", "c2VjcmV0", false},
		{"not base64", "whsec_%%%", false},
		{"URL base64", "whsec_-_-_", false},
		{"not padded", "whsec_a2V5MQ", false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			_, err := newSigner(tc.secret)
			if (err == nil) != tc.ok {
				t.Errorf("newSigner = %v, want ok %v", err, tc.ok)
			}
		})
	}
}
