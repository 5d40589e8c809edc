//go:build system

package sources_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// TestPing pings from an instance without a processor. The ping is signed and marked as a ping, any response is
// reported, the egress rules apply, and nothing is stored.
func TestPing(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, func(c *gateway.Config) {
		c.Settings.Roles = []string{"admin"}
		c.Settings.EgressDeny = []string{"127.0.0.2"}
	})
	status := http.StatusOK
	var got http.Header
	var sent []byte
	handler := rig.NewDownstream(t, func(rw http.ResponseWriter, r *http.Request, body []byte) {
		got = r.Header.Clone()
		sent = body
		rw.WriteHeader(status)
		_, _ = rw.Write([]byte("seen " + strings.Repeat("x", 2000)))
	})
	var created api.CreatedHandler
	i.Call(t, http.MethodPost, "/handlers", map[string]any{
		"name": "books", "url": handler.URL, "sources": []string{"*"}, "paused": true,
	}, &created)

	var ping api.Ping
	i.Call(t, http.MethodPost, "/handlers/books/ping", nil, &ping)
	if !ping.OK || ping.ResponseStatus == nil || *ping.ResponseStatus != 200 || ping.Class != "" || ping.Error != "" ||
		!strings.HasPrefix(ping.ResponseBody, "seen x") || len(ping.ResponseBody) != 1024 || ping.Duration == "0s" {
		t.Errorf("a ping = %+v", ping)
	}
	key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(created.Secret, "whsec_"))
	if err != nil {
		t.Fatal(err)
	}
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte("msg_0." + got.Get("Webhook-Timestamp") + "." + string(sent)))
	if want := "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil)); got.Get("Webhook-Signature") != want {
		t.Errorf("webhook-signature = %q, want %q", got.Get("Webhook-Signature"), want)
	}
	if got.Get("Inbox-Test") != "1" || got.Get("Webhook-Id") != "msg_0" || string(sent) != `{"type":"inboxd.ping"}` {
		t.Errorf("sent %s with %v", sent, got)
	}

	status = http.StatusTeapot
	ping = api.Ping{}
	i.Call(t, http.MethodPost, "/handlers/books/ping", nil, &ping)
	if ping.OK || ping.ResponseStatus == nil || *ping.ResponseStatus != 418 || ping.Class != "status" ||
		ping.Error != "answered 418" {
		t.Errorf("a ping of a teapot = %+v", ping)
	}

	// The rules came after the handler.
	w.Exec(t, `UPDATE handler SET url = 'http://127.0.0.2:1/'`)
	ping = api.Ping{}
	i.Call(t, http.MethodPost, "/handlers/books/ping", nil, &ping)
	if ping.OK || ping.ResponseStatus != nil || ping.Class != "refused" || !strings.Contains(ping.Error, "deny list") {
		t.Errorf("a ping that the egress rules refuse = %+v", ping)
	}
	if n := w.Count(t, `SELECT (SELECT count(*) FROM inbox_message) + (SELECT count(*) FROM attempt) + (SELECT count(*)
	FROM outcome)`); n != 0 {
		t.Errorf("%d rows were stored", n)
	}
	_, err = rig.Operators{URL: i.Admin, Token: i.Token}.Call(t.Context(), http.MethodPost, "/handlers/nobody/ping", nil,
		nil)
	if err == nil || !strings.Contains(err.Error(), "nobody") {
		t.Errorf("a ping of nobody = %v", err)
	}
}
