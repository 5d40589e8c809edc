//go:build system

package sources_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/providers"
)

// setPath makes the request call a path letter for letter.
func setPath(t *testing.T, r *http.Request, path string) {
	t.Helper()
	plain, err := url.PathUnescape(path)
	if err != nil {
		t.Fatal(err)
	}
	r.URL.Path, r.URL.RawPath = plain, path
}

// TestSlashesTooMany: providers join URLs in their own ways, and so do proxies. The message is the source's all the
// same, and a signature over the URL is checked with the path as it was called.
func TestSlashesTooMany(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.PublicURL = "https://hooks.example.com" })
	rig.RegisterShop(t, i)
	const token = "a-token-of-the-shop-1"
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "kept", "provider": "none", "access": map[string]any{"path_token": token},
		"settings": map[string]any{"message_id": []string{"{header:X-Id}"}},
	}, nil)
	for n, test := range []struct {
		method, path string
		want         int
	}{
		{"POST", "/in/shop", 200},
		{"POST", "/in/shop/", 200},
		{"POST", "/in/shop//", 200},
		{"POST", "/in//shop", 200},
		{"POST", "//in/shop", 200},
		{"POST", "/in/sho%70", 200}, // RFC 3986 section 6.2.2.2: the same URL
		{"POST", "/in/kept/" + token, 200},
		{"POST", "/in/kept/" + token + "/", 200},
		{"POST", "/in/kept//" + token, 200},
		{"GET", "/in/shop/", 405},
		{"DELETE", "/in/shop", 405},
		{"POST", "/in/kept/", 404},
		{"POST", "/in/kept/another-token-than-that/", 404},
		{"POST", "/in/shop/" + token, 404},
		{"POST", "/in/", 404},
		{"POST", "/shop", 404},
	} {
		request := rig.ShopRequest(t.Context(), i.Public, fmt.Sprint("m", n), []byte(`{}`))
		request.Method = test.method
		setPath(t, request, test.path)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != test.want {
			t.Errorf("%s %s = %d, want %d", test.method, test.path, response.StatusCode, test.want)
		}
	}

	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	source, err := catalog.Mock("twilio", "")
	if err != nil {
		t.Fatal(err)
	}
	verifier, err := catalog.Configure(source)
	if err != nil {
		t.Fatal(err)
	}
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "calls", "provider": "twilio", "variant": source.Variant, "secrets": []string{source.Secrets[0].Reveal()},
	}, nil)
	for _, path := range []string{"/in/calls", "/in/calls/", "/in//calls"} {
		signed, err := verifier.Sign(providers.Draft{Path: path, URL: "https://hooks.example.com" + path, Now: time.Now()})
		if err != nil {
			t.Fatal(err)
		}
		body := bytes.NewReader(signed.Body)
		request, err := http.NewRequestWithContext(t.Context(), signed.Method, i.Public, body)
		if err != nil {
			t.Fatal(err)
		}
		request.Header = signed.Header
		setPath(t, request, path)
		request.URL.RawQuery = signed.RawQuery
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode/100 != 2 {
			t.Errorf("a call that is signed with %s = %d", path, response.StatusCode)
		}
	}
}
