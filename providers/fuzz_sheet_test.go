package providers

import (
	"encoding/json"
	"io/fs"
	"net/http"
	"strings"
	"testing"
	"time"
)

// FuzzSheet uses arbitrary text as a sheet and as a source's settings. Every accepted sheet must refuse forgeries,
// with or without a secret, unless its scheme is none.
func FuzzSheet(f *testing.F) {
	files, err := fs.Glob(sheets, "sheets/*.yaml")
	if err != nil {
		f.Fatal(err)
	}
	for _, file := range files {
		text, err := fs.ReadFile(sheets, file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text, `{"biz_key": {"types": ["*"], "from": "{json:id}"}, "timestamp": {"tolerance": "1m"}}`,
			[]byte(`{"id": 1}`))
	}
	f.Add([]byte("name: a\nabout: b\nsettings: [signature, signed]\nsignature: {scheme: hmac}\n"),
		`{"signature": {"in": "query:a", "key": "hex"}}`, []byte("a=b&c"))

	reuseRSAKeys(f)
	f.Fuzz(func(t *testing.T, text []byte, settings string, body []byte) {
		t.Parallel()
		line, _, _ := strings.Cut(string(text), "\n")
		s, err := parseSheet(strings.TrimPrefix(line, "name: ")+".yaml", text)
		if err != nil {
			return
		}
		c := catalogOf(s)
		for name, variant := range s.variants {
			source, err := c.Mock(s.name, name)
			if err != nil {
				t.Fatal(err)
			}
			if json.Valid([]byte(settings)) {
				source.Settings = []byte(settings)
			}
			forged := &Request{Method: http.MethodPost, Body: body}
			if v, err := c.Configure(source); err == nil && variant.signature.scheme != "none" {
				draft := Draft{Path: "/in/x", URL: "https://x", Now: time.Unix(1_700_000_000, 0), Body: body}
				_, _ = v.Sign(draft)
				draft.Forge = true
				if r, err := v.Sign(draft); err == nil {
					forged = r
				}
				refuses(t, v, forged)
			}
			// Vendors that publish their keys need no secret, but nothing is fetched here.
			source.Secrets = nil
			if v, err := c.Configure(source); err == nil && variant.signature.scheme != "none" {
				refuses(t, v, forged)
			}
		}
	})
}

// reuseRSAKeys lets Mock generate one key for each scheme, because that takes longer than the rest of an input.
// No other test runs beside a fuzz test.
func reuseRSAKeys(f *testing.F) {
	for _, scheme := range []string{"rsa", "wechatpay", "jwt-rs256", "paypal", "sns"} {
		generate := mockSecrets[scheme]
		secrets := generate("")
		mockSecrets[scheme] = func(string) []string { return secrets }
		f.Cleanup(func() { mockSecrets[scheme] = generate })
	}
}

func refuses(t *testing.T, v *Verifier, forged *Request) {
	t.Helper()
	if items, err := v.Verify(forged); err == nil {
		t.Fatalf("Verify accepts a forgery as %+v", items)
	}
	_, _ = v.Handshake(forged)
}
