//go:build system

package access_test

import (
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestLoginBehindAnAccessProxy uses a proxy that has a private CA and demands two headers.
func TestLoginBehindAnAccessProxy(t *testing.T) {
	t.Parallel()
	_, i := rig.ShopAndBooks(t)
	target, _ := url.Parse(i.Admin)
	next := httputil.NewSingleHostReverseProxy(target)
	proxy := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Access-Id") != "me" || r.Header.Get("Access-Secret") != "hunter2" {
			http.Redirect(w, r, "/sign-in", http.StatusFound)
			return
		}
		next.ServeHTTP(w, r)
	}))
	defer proxy.Close()
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw})
	ca := rig.YAMLFile(t, "ca.pem", string(certificate))
	headers := " --header 'Access-Id: me' --header @" + rig.YAMLFile(t, "headers", "Access-Secret: hunter2\r\n")
	d := rig.NewDeveloper(t)
	login := "echo " + i.Token + " | inboxd login " + proxy.URL

	d.Expect(t, 1, login, "--ca-file")
	d.Expect(t, 1, login+" --ca-file "+ca, "302", "--header")
	d.Expect(t, rig.ExitUsage, login+" --ca-file /dev/null", "no certificate")
	d.Expect(t, rig.ExitUsage, login+" --header 'Authorization: hunter2'", "inboxd's token", "!hunter2")
	d.Expect(t, rig.ExitUsage, login+" --header hunter2", "Name: value", "!hunter2")
	d.Expect(t, 0, login+" --ca-file "+ca+headers, "role admin", "!hunter2")
	if err := os.Remove(ca); err != nil {
		t.Fatal(err)
	}
	d.Expect(t, 0, "inboxd sources list", "shop")
	d.Expect(t, 0, "inboxd handlers pause books")
	d.Expect(t, rig.ExitNotFound, "inboxd sources get shob", "Did you mean shop")
	d.Expect(t, 0, "inboxd profiles list --json", "!hunter2")
	d.With("INBOXD_API="+proxy.URL, "INBOXD_TOKEN="+i.Token).Expect(t, 0, "inboxd sources list", "shop")
	d.Expect(t, 0, login, "keeps") // as after a token has expired
	d.Expect(t, 0, "inboxd sources list", "shop")

	other := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Access-Secret") != "" {
			t.Error("another server received a stored header")
		}
	}))
	defer other.Close()
	d.Expect(t, 1, "inboxd sources list --token t --api "+other.URL, "isn't inboxd's API")
	name := strings.ReplaceAll(strings.TrimPrefix(proxy.URL, "https://"), ":", "-")
	d.Expect(t, 1, "echo t | inboxd login "+other.URL+" --profile "+name, "isn't inboxd's API")
}

func TestLogin(t *testing.T) {
	t.Parallel()
	_, i := rig.ShopAndBooks(t)
	d := rig.NewDeveloper(t)
	reader := rig.CreateToken(t, i, map[string]any{"name": "reader", "role": "read"})
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "" {
			t.Errorf("another server received a stored token with %s", r.URL)
		}
		w.Header().Set("WWW-Authenticate", `Bearer realm="inboxd"`)
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer other.Close()

	d.Expect(t, rig.ExitUsage, "inboxd sources list", "missing --token", "inboxd login")
	d.Expect(t, rig.ExitRefused, "echo inboxd_wrong | inboxd login "+i.Admin)
	d.Expect(t, 0, "inboxd profiles list", "!127.0.0.1")
	d.Expect(t, 0, "echo "+i.Token+" | inboxd login "+i.Admin+"/console/messages --profile prod",
		"role admin", "!"+i.Token)
	d.Expect(t, 0, "echo "+reader+" | inboxd login "+i.Admin+" --profile viewer", "inboxd profiles use viewer")

	d.Expect(t, 0, "inboxd sources list", "shop", "!Using")
	d.Expect(t, 0, "inboxd handlers pause books", "Using profile prod ("+i.Admin+")")
	d.Expect(t, rig.ExitRefused, "inboxd handlers pause books --profile viewer", "Using profile viewer")
	d.With("INBOXD_PROFILE=viewer").Expect(t, rig.ExitRefused, "inboxd handlers pause books")
	d.With("INBOXD_TOKEN="+reader).Expect(t, rig.ExitRefused, "inboxd handlers pause books")
	d.With("INBOXD_TOKEN="+reader).Expect(t, 0, "inboxd sources list", "Using profile prod")
	d.Expect(t, rig.ExitUsage, "inboxd sources list --profile nope", "the profiles are prod, viewer")
	d.Expect(t, 0, "inboxd complete -- sources get s", "shop")

	// Stored tokens stay with their URL.
	d.Expect(t, 0, "inboxd sources list --api "+i.Admin+"/")
	d.Expect(t, rig.ExitUsage, "inboxd sources list --api "+other.URL, "missing --token")
	d.With("INBOXD_URL="+other.URL).Expect(t, 0, "inboxd sources list --profile prod", "shop")
	d.With("INBOXD_URL="+other.URL, "INBOXD_PROFILE=prod").Expect(t, rig.ExitUsage, "inboxd sources list", i.Admin)
	d.With("INBOXD_API="+other.URL).Expect(t, 0, "inboxd complete -- sources get s", "!shop")
	d.Expect(t, 0, `mkdir .inboxd && echo '{"url":"`+other.URL+`","token":"t"}' >.inboxd/running.json`)
	d.Expect(t, 0, "inboxd sources list", "shop")

	d.Expect(t, 0, "inboxd logout", "Deleted profile prod")
	d.Expect(t, rig.ExitUsage, "inboxd sources list", "--profile: viewer")
	i.Call(t, http.MethodDelete, "/tokens/reader", nil, nil)
	d.Expect(t, 0, "inboxd profiles use viewer")
	d.Expect(t, rig.ExitRefused, "inboxd sources list", "inboxd login "+i.Admin+" --profile viewer")
}

func TestSendWithToken(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Expect(t, 0, "sources create shop --provider stripe --mock")
	const event = `{"id":"evt_1","type":"charge.refunded","created":1700000000}`
	file := filepath.Join(t.TempDir(), "event.json")
	if err := os.WriteFile(file, []byte(event), 0o600); err != nil {
		t.Fatal(err)
	}
	i.Expect(t, 0, "send shop --count 2 --type invoice.paid", "200 OK", "stored as message 2")
	i.Expect(t, 0, "send shop --count 2 --file "+file, "stored as message 3", "duplicate of message 3")
	i.Expect(t, 0, "send shop --forge", "401 Unauthorized")
	i.Expect(t, rig.ExitNotFound, "send shoq", "Did you mean shop?")
	i.Expect(t, rig.ExitUsage, "send shop --to "+i.Public, "--database-url")
	if got := w.Count(t, `SELECT count(*) FROM inbox_message WHERE message_type = 'invoice.paid' OR body = $1`,
		[]byte(event)); got != 3 {
		t.Errorf("%d messages have the type or the body, want 3", got)
	}

	// An operator must not be able to get any body signed.
	operator := &rig.Instance{Admin: i.Admin, Token: rig.CreateToken(t, i, map[string]any{"name": "o", "role": "operate"})}
	operator.Expect(t, 0, "send shop")
	operator.Expect(t, rig.ExitRefused, "send shop --file "+file, "role admin")
}
