//go:build system

package sources_test

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/program"
	"github.com/inboxd/inboxd/providers"
)

// TestProbesByHead: some load balancers and monitors ask by HEAD.
func TestProbesByHead(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	for _, url := range []string{i.Public + "/healthz", i.Public + "/readyz", i.Admin + "/healthz", i.Admin + "/readyz"} {
		response, err := http.Head(url)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusOK {
			t.Errorf("HEAD %s = %d", url, response.StatusCode)
		}
	}
}

func TestRateLimit(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"rate_limit": 0.0001, "rate_burst": 2}, nil)
	client := &http.Client{}
	for range 5 { // refused senders don't use up the provider's rate limit
		request := rig.ShopRequest(t.Context(), i.Public, "m0", nil)
		request.Header.Set("X-Signature", strings.Repeat("0", 64))
		response, err := client.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusUnauthorized {
			t.Errorf("a forged request: %d", response.StatusCode)
		}
	}
	for id, want := range []int{http.StatusOK, http.StatusOK, http.StatusServiceUnavailable} {
		status, header, err := rig.PostShop(t.Context(), client, i.Public, string(rune('a'+id)), []byte("{}"))
		if status != want || (header.Get("Retry-After") != "") != (want != http.StatusOK) {
			t.Errorf("request %d: %d with Retry-After %q, %v, want %d", id+1, status, header.Get("Retry-After"), err, want)
		}
	}
	if n := i.Metric(t, `inboxd_requests_rejected_total{reason="rate_limited",source="shop"}`); n != 1 {
		t.Errorf("%v requests count as rate_limited, want 1", n)
	}
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"rate_limit": 0}, nil)
	if status, _, err := rig.PostShop(t.Context(), client, i.Public, "c", []byte("{}")); status != http.StatusOK {
		t.Errorf("without a limit: %d, %v", status, err)
	}
}

// TestUnsignedCarrier: a carrier that doesn't sign is authenticated by its address, a path token and a password. None
// of these is ever shown.
func TestUnsignedCarrier(t *testing.T) {
	t.Parallel()
	const (
		token, next    = "plant-path-token-30c1", "plant-next-token-77aa"
		password       = "plant-carrier-password-f00d"
		home, stranger = "198.51.100.7", "203.0.113.9"
	)
	w := rig.NewWorld(t)
	var log rig.LockedBuffer
	newKey := "new:" + strings.TrimPrefix(rig.SecretKeys, "test:")
	i := w.Start(t, func(cfg *gateway.Config) {
		cfg.Log = zerolog.New(&log).Level(zerolog.DebugLevel)
		cfg.Settings.TrustedProxies = []string{"127.0.0.1", "::1"} // this test
	})
	handed := make(chan http.Header, 100)
	handler := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) { handed <- r.Header.Clone() })
	rig.RegisterHandler(t, i, "books", handler.URL, nil)
	operator := rig.Operators{URL: i.Admin, Token: i.Token}
	var told strings.Builder
	change := func(access map[string]any) {
		t.Helper()
		var now any
		i.Call(t, http.MethodPatch, "/sources/carrier", map[string]any{"access": access}, &now)
		fmt.Fprintln(&told, now)
	}
	i.Call(t, http.MethodPost, "/sources", map[string]any{"name": "carrier", "provider": "none", "access": map[string]any{
		"networks": []string{"198.51.100.0/24"}, "path_token": token, "username": "carrier", "password": password,
	}}, nil)

	parcels := 0
	post := func(path, from, password string) (status int, header http.Header, text string) {
		t.Helper()
		parcels++
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, i.Public+path,
			strings.NewReader(fmt.Sprintf(`{"parcel": %d}`, parcels)))
		request.Header.Set("X-Forwarded-For", from)
		request.Header.Set("X-Original-Uri", path)
		if password != "" {
			request.SetBasicAuth("carrier", password)
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		answer, _ := io.ReadAll(response.Body)
		fmt.Fprintln(&told, response.Header, string(answer))
		return response.StatusCode, response.Header, string(answer)
	}
	_, _, unknown := post("/in/nobody", home, password)
	for _, test := range []struct {
		name, path, from, password string
		want                       int
		reason                     string
	}{
		{"all three", "/in/carrier/" + token, home, password, http.StatusOK, ""},
		{"no token", "/in/carrier", home, password, http.StatusNotFound, "path_token"},
		{"another token", "/in/carrier/" + next, home, password, http.StatusNotFound, "path_token"},
		{"another address", "/in/carrier/" + token, stranger, password, http.StatusForbidden, "address"},
		{
			"an address that the client has written", "/in/carrier/" + token, home + ", " + stranger, password,
			http.StatusForbidden, "address",
		},
		{"no password", "/in/carrier/" + token, home, "", http.StatusUnauthorized, "basic_auth"},
		{"another password", "/in/carrier/" + token, home, "x", http.StatusUnauthorized, "basic_auth"},
	} {
		count := func() float64 {
			return i.Metric(t, `inboxd_requests_rejected_total{reason="`+test.reason+`",source="carrier"}`)
		}
		before := count()
		status, header, text := post(test.path, test.from, test.password)
		if status != test.want {
			t.Errorf("%s: %d %s, want %d", test.name, status, text, test.want)
		}
		if test.want == http.StatusNotFound && text != unknown {
			t.Errorf("%s: the answer %q differs from an unknown source's", test.name, text)
		}
		if asks := header.Get("WWW-Authenticate") != ""; asks != (test.want == http.StatusUnauthorized) {
			t.Errorf("%s: asks for a password: %t", test.name, asks)
		}
		if test.reason != "" && count() != before+1 {
			t.Errorf("%s doesn't count as %s", test.name, test.reason)
		}
	}

	// After a token change, the old one is valid only during the overlap. Omitted fields stay unchanged.
	change(map[string]any{"path_token": next, "overlap": "1h"})
	for _, token := range []string{token, next} {
		if status, _, text := post("/in/carrier/"+token, home, password); status != http.StatusOK {
			t.Errorf("in the overlap: %d %s", status, text)
		}
	}
	change(map[string]any{"path_token": next, "overlap": "0s"})
	if status, _, _ := post("/in/carrier/"+token, home, password); status != http.StatusNotFound {
		t.Errorf("a replaced token is answered %d", status)
	}
	if status, _, _ := post("/in/carrier/"+next, home, ""); status != http.StatusUnauthorized {
		t.Errorf("without the password: %d", status)
	}
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 3 {
		t.Errorf("%d messages, want 3", n)
	}

	// Invalid values are refused.
	for field, access := range map[string]map[string]any{
		"access.path_token":  {"path_token": "plant/short"},
		"access.username":    {"password": password},
		"access.password":    {"username": "carrier"},
		"access.networks[0]": {"networks": []string{"example.com"}},
	} {
		_, err := operator.Call(t.Context(), http.MethodPatch, "/sources/carrier", map[string]any{"access": access}, nil)
		if err == nil || !strings.Contains(err.Error(), field) {
			t.Errorf("%v: %v, want an error that names %s", access, err, field)
		}
		fmt.Fprintln(&told, err)
	}

	for range 3 {
		fmt.Fprintln(&told, <-handed)
	}
	for _, path := range []string{"/sources", "/sources/carrier", "/audit", "/messages"} {
		var answer any
		i.Call(t, http.MethodGet, path, nil, &answer)
		fmt.Fprintln(&told, answer)
	}
	metrics, err := http.Get(i.Admin + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer metrics.Body.Close()
	series, _ := io.ReadAll(metrics.Body)

	// The new keys seal all of these secrets, and no output shows them.
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	both := rig.TempFile(t, newKey+","+rig.SecretKeys)
	rekey := []string{"secrets", "rekey", "--database-url", w.URL, "--secret-keys-file", both}
	if status := program.Run(t.Context(), rekey, &out, &out, nil); status != 0 {
		t.Fatalf("rekey ended with %d: %s", status, out.String())
	}
	if n := w.Count(t,
		`SELECT count(*) FROM source, unnest(access_keys) AS key WHERE key LIKE 'sealed:v1:new:%'`); n != 2 {
		t.Errorf("%d access keys are sealed under the new key, want 2", n)
	}
	rows := w.Dump(t)
	if !strings.Contains(rows, "carrier") || !strings.Contains(told.String(), "path token (new)") ||
		!strings.Contains(log.String(), stranger) {
		t.Fatal("the places looked at don't hold what they should")
	}
	for place, text := range map[string]string{
		"the log": log.String(), "the rows": rows, "an answer": told.String(), "the metrics": string(series),
	} {
		if at := strings.Index(text, "plant"); at >= 0 {
			t.Errorf("%s has a secret: …%s…", place, text[max(0, at-50):min(len(text), at+50)])
		}
	}
}

// TestAccessFromTheCommandLine makes a source with a token and a password, and sends to it.
func TestAccessFromTheCommandLine(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	password := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(password, []byte("of the carrier\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	inboxd := func(args ...string) string {
		t.Helper()
		var out bytes.Buffer
		if status := program.Run(t.Context(), args, &out, &out, nil); status != 0 {
			t.Fatalf("%v ended with %d: %s", args, status, out.String())
		}
		return out.String()
	}
	remote := []string{"--url", i.Admin, "--token", i.Token}
	made := inboxd(append([]string{
		"sources", "create", "carrier", "--provider", "none", "--new-path-token", "--from", "127.0.0.0/8,::1",
		"--username", "carrier", "--password-file", password,
	}, remote...)...)
	if !strings.Contains(made, "/in/carrier/") ||
		!strings.Contains(made, "path token, user carrier, from 127.0.0.0/8 ::1/128") {
		t.Errorf("the new URL and what it needs isn't shown: %s", made)
	}
	send := []string{
		"send", "carrier", "--yes", "--to", i.Public, "--database-url", w.URL, "--secret-keys", rig.SecretKeys,
	}
	if sent := inboxd(send...); !strings.Contains(sent, "stored as message") {
		t.Errorf("sent: %s", sent)
	}
	inboxd(append([]string{
		"sources", "change", "carrier", "--no-path-token", "--from", "any", "--username", "",
	}, remote...)...)
	var now client.Source
	i.Call(t, http.MethodGet, "/sources/carrier", nil, &now)
	if a := now.Access; a.PathToken || a.Username != nil || len(a.Networks) != 0 {
		t.Errorf("taken away, and still there: %+v", a)
	}
	if sent := inboxd(send...); !strings.Contains(sent, "stored as message") {
		t.Errorf("sent: %s", sent)
	}
}

// TestSignedURLBehindAProxy: a provider signs the URL that it calls, but a proxy terminates TLS and strips a path
// prefix. The signed URL comes from the configuration, never from a header.
func TestSignedURLBehindAProxy(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	var target atomic.Pointer[url.URL]
	proxy := httptest.NewTLSServer(http.StripPrefix("/hooks",
		&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target.Load())
			r.SetXForwarded()
		}}))
	defer proxy.Close()
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.PublicURL = proxy.URL + "/hooks" })
	inner, err := url.Parse(i.Public)
	if err != nil {
		t.Fatal(err)
	}
	target.Store(inner)
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"twilio", "square", "hubspot"} {
		mock, err := catalog.Mock(name, "")
		if err != nil {
			t.Fatal(err)
		}
		verifier, err := catalog.Configure(mock)
		if err != nil {
			t.Fatal(err)
		}
		i.Call(t, http.MethodPost, "/sources", map[string]any{
			"name": name, "provider": name, "secrets": []string{mock.Secrets[0].Reveal()},
		}, nil)
		for public, want := range map[string]int{proxy.URL + "/hooks": http.StatusOK, i.Public: http.StatusUnauthorized} {
			signed, err := verifier.Sign(providers.Draft{Path: "/in/" + name, URL: public + "/in/" + name, Now: time.Now()})
			if err != nil {
				t.Fatal(err)
			}
			request, _ := http.NewRequestWithContext(t.Context(), signed.Method, proxy.URL+"/hooks"+signed.Path+
				"?"+signed.RawQuery, bytes.NewReader(signed.Body))
			request.Header = signed.Header
			response, err := proxy.Client().Do(request)
			if err != nil {
				t.Fatal(err)
			}
			_ = response.Body.Close()
			if response.StatusCode != want {
				t.Errorf("%s signed %s: %d, want %d", name, signed.URL, response.StatusCode, want)
			}
		}
	}

	const token = "a-token-of-the-path"
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{rig.ShopSecret},
		"access": map[string]any{"path_token": token},
		"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "signed": "{url}{body}", "message_id": "{json:id}",
		},
	}, nil)
	messages := 0
	post := func(signed, host string) int {
		t.Helper()
		messages++
		body := fmt.Sprintf(`{"id": "m%d"}`, messages)
		mac := hmac.New(sha256.New, []byte(rig.ShopSecret))
		mac.Write([]byte(signed + body))
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, proxy.URL+"/hooks/in/shop/"+token+"?a=%20b",
			strings.NewReader(body))
		request.Header.Set("X-Signature", hex.EncodeToString(mac.Sum(nil)))
		if host != "" {
			request.Host = host
		}
		response, err := proxy.Client().Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		return response.StatusCode
	}
	called := "/in/shop/" + token + "?a=%20b"
	if status := post(proxy.URL+"/hooks"+called, ""); status != http.StatusOK {
		t.Errorf("the URL that was called: %d", status)
	}
	if status := post("https://elsewhere.example/hooks"+called, "elsewhere.example"); status != http.StatusUnauthorized {
		t.Errorf("a URL that fits the headers alone: %d", status)
	}
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"public_url": "https://pay.example.com:8443/shop"}, nil)
	if status := post("https://pay.example.com:8443/shop/"+token+"?a=%20b", ""); status != http.StatusOK {
		t.Errorf("the source's own URL: %d", status)
	}
	if status := post(proxy.URL+"/hooks"+called, ""); status != http.StatusUnauthorized {
		t.Errorf("the server's URL, where the source has its own: %d", status)
	}
}
