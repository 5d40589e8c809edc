package providers_test

import (
	"encoding/base64"
	"net/url"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// A padding oracle would let a sender forge a checksum without the key. So every change must get the same answer.
func TestPaytmPadding(t *testing.T) {
	source, err := embedded(t).Mock("paytm", "")
	if err != nil {
		t.Fatal(err)
	}
	v := configure(t, source)
	r, err := v.Sign(providers.Draft{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	form, err := url.ParseQuery(string(r.Body))
	if err != nil {
		t.Fatal(err)
	}
	checksum, err := base64.StdEncoding.DecodeString(form.Get("CHECKSUMHASH"))
	if err != nil {
		t.Fatal(err)
	}
	for i := range checksum {
		for _, bit := range []byte{1, 0x80} {
			checksum[i] ^= bit
			form.Set("CHECKSUMHASH", base64.StdEncoding.EncodeToString(checksum))
			checksum[i] ^= bit
			changed := *r
			changed.Body = []byte(form.Encode())
			if _, err := v.Verify(&changed); reasonOf(err) != providers.SignatureMismatch {
				t.Errorf("with byte %d changed Verify = %v, want %s", i, err, providers.SignatureMismatch)
			}
		}
	}
}

func TestPaytmKey(t *testing.T) {
	for _, secret := range []inbox.Secret{"short", "a-key-of-17-chars"} {
		source := &inbox.Source{Provider: "paytm", Secrets: []inbox.Secret{secret}}
		source.Settings = []byte(`{"config": {"mid": "M"}}`)
		if _, err := embedded(t).Configure(source); err == nil {
			t.Errorf("a key of %d characters is taken", len(secret))
		}
	}
}
