//go:build system

package access_test

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/program"
)

// TestNoWayToDeniedAddresses tries to register handlers at addresses that they must not have, and to get there by a
// name and by redirects. All of them lead to this machine. The tests of api try the others, where nothing can dial.
func TestNoWayToDeniedAddresses(t *testing.T) {
	t.Parallel()
	var reached atomic.Int64
	count := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { reached.Add(1) })
	hidden := serveOn(t, "127.0.0.2", count)
	local := serveOn(t, "127.0.0.1", count)
	status := http.StatusTemporaryRedirect
	redirecting := serveOn(t, "127.0.0.3", http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) {
		rw.Header().Set("Location", hidden.URL)
		rw.WriteHeader(status)
	}))
	_, port, _ := net.SplitHostPort(local.Listener.Addr().String())

	w := rig.NewWorld(t)
	i := w.Start(t, func(c *gateway.Config) {
		c.Settings.EgressDeny = []string{"127.0.0.1", "127.0.0.2/32", "::1", "127.9.0.0/16", "*.localhost"}
	})
	rig.RegisterShop(t, i)
	api := rig.Operators{URL: i.Admin, Token: i.Token}
	rig.RegisterHandler(t, i, "redirecting", redirecting.URL, map[string]any{"max_retry_count": 0})

	for _, host := range []string{
		"0.0.0.0", "0", "[::]", "127.0.0.2", "0x7f.2", "2130706434", "127.2", "[::ffff:127.0.0.2]", "[::1]", "127.9.2.3",
		"books.localhost",
	} {
		for _, try := range []struct{ method, path, name string }{
			{http.MethodPost, "/handlers", "x"}, {http.MethodPatch, "/handlers/redirecting", ""},
		} {
			body := map[string]any{"url": "http://" + host + ":" + port + "/"}
			if try.name != "" {
				body["name"], body["sources"] = try.name, []string{"*"}
			}
			_, err := api.Call(t.Context(), try.method, try.path, body, nil)
			if err == nil || !strings.Contains(err.Error(), "the egress rules don't allow") {
				t.Fatalf("%s %s with %s = %v, want a refusal by the egress rules", try.method, try.path, host, err)
			}
		}
	}

	// A name's address is known only when dialing.
	rig.RegisterHandler(t, i, "by-name", "http://localhost:"+port, map[string]any{"max_retry_count": 0})
	parked := func(handler, class, text string) {
		t.Helper()
		rig.Eventually(t, handler+" has an attempt of class "+class, func() bool {
			return w.Count(t, `
SELECT count(*) FROM attempt AS a JOIN handler AS h ON h.id = a.handler_id
WHERE h.name = $1 AND a.class = $2 AND a.error LIKE $3`, handler, class, text) > 0
		})
	}
	for _, status = range []int{
		http.StatusMovedPermanently, http.StatusFound, http.StatusTemporaryRedirect, http.StatusPermanentRedirect,
	} {
		if code, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, "redirect-"+http.StatusText(status),
			[]byte(`{}`)); code != http.StatusOK {
			t.Fatalf("posting = %d, %v", code, err)
		}
		rig.Eventually(t, "it is parked", func() bool {
			return w.Count(t, `SELECT count(*) FROM attempt WHERE class = 'redirect' AND response_status = $1`, status) == 1
		})
	}
	parked("by-name", "refused", "the egress rules don't allow %: it is on the deny list")
	parked("redirecting", "redirect", "%redirects are not followed%Location is "+hidden.URL+"%")
	if n := reached.Load(); n != 0 {
		t.Errorf("%d requests came through", n)
	}
}

// serveOn serves on an address of loopback.
func serveOn(t *testing.T, address string, handler http.Handler) *httptest.Server {
	t.Helper()
	listener, err := net.Listen("tcp4", net.JoinHostPort(address, "0"))
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(handler)
	_ = server.Listener.Close()
	server.Listener = listener
	server.Start()
	t.Cleanup(server.Close)
	return server
}

// TestEgressSettings: each mistake is named, and a proxy's password is not repeated.
func TestEgressSettings(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	status := program.Run(context.Background(), []string{
		"serve", "--database-url", "postgres://nobody@127.0.0.1:1/none", "--egress-allow", "books.example,10.0.0.0/40",
		"--egress-deny", "private,2852039166", "--egress-proxy", "socks5://me:PASSWORD@proxy",
	}, &out, &out, nil)
	for _, want := range []string{
		`--egress-allow: "10.0.0.0/40"`, `--egress-deny: "2852039166"`, "--egress-proxy: it must be http://",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in %s", want, out.String())
		}
	}
	if status == 0 || strings.Contains(out.String(), "PASSWORD") {
		t.Errorf("status %d: %s", status, out.String())
	}
}
