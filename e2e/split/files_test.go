//go:build split

package split_test

import (
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestRouting: a request reaches its bucket's installation, or none. Other sources don't move.
func TestRouting(t *testing.T) {
	t.Parallel()
	// Bucket 0 has moved, 1 is missing, 2 names no backend, and 3 names an installation that is down.
	p := newProxy(t, shipped(t, "buckets.map", "\n0 a\n1 b\n2 a\n3 b\n", "\n0 b\n2 none\n3 c\n"))
	const fromA, fromB = http.StatusCreated, http.StatusAccepted
	for n, status := range []int{fromA, fromB} {
		listener, err := net.Listen("tcp", p.servers[n])
		if err != nil {
			t.Fatal(err)
		}
		answer := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }
		server := &http.Server{Handler: http.HandlerFunc(answer)}
		go func() { _ = server.Serve(listener) }()
		defer server.Close()
	}
	p.start(t)

	check := func(shop string, want int) {
		if got := p.post(t.Context(), event{shop: shop}); got != want {
			t.Errorf("the answer for the shop %q = %d, want %d", shop, got, want)
		}
	}
	check("", fromB)
	for bucket := range 256 {
		want := fromA
		switch {
		case bucket >= 1 && bucket <= 3:
			want = http.StatusServiceUnavailable
		case bucket%2 == 1, bucket == 0:
			want = fromB
		}
		check(shopIn(bucket), want)
		check(strings.ToUpper(shopIn(bucket)), want)
	}
	for path, want := range map[string]int{
		"/in/shopify": fromB, "/in/github": fromA, "/in/shopify-old/token": fromA, "/readyz": http.StatusForbidden,
	} {
		if got, _ := rig.Get(t, "http://"+p.address+path); got != want {
			t.Errorf("the answer for %s = %d, want %d", path, got, want)
		}
	}
}

// TestSettingsOfConnect: apart from its secrets, the shared file creates exactly what `inboxd connect` does.
func TestSettingsOfConnect(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	app := "http://" + rig.FreeAddresses(t, 1)[0]
	i.Say(t, 0, "connect", "shopify", "--to", app+"/webhooks", "--secret-file", rig.TempFile(t, secret))
	_, want, _ := strings.Cut(i.Command(t, 0, "export"), "\nsources:")

	i = rig.NewWorld(t).Start(t)
	file := shipped(t, "inboxd.yaml",
		"http://127.0.0.1:9000", app, "env:SHOPIFY_SECRET", secret, "env:SHOPIFY_PATH_TOKEN", strings.Repeat("t", 26))
	i.Say(t, 0, "apply", rig.YAMLFile(t, "inboxd.yaml", file))
	_, got, found := strings.Cut(i.Command(t, 0, "export"), "\nsources:")
	if !found || got != want {
		t.Errorf("inboxd.yaml has%s\nand connect creates%s", got, want)
	}
}
