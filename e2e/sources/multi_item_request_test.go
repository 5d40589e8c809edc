//go:build system

package sources_test

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// registerLists makes the shop send lists of events.
func registerLists(t *testing.T, i *rig.Instance) {
	t.Helper()
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{rig.ShopSecret},
		"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "items": "json:events",
			"message_id": []string{"{json:id}"}, "message_type": []string{"{json:type}"},
		},
	}, nil)
}

func listOf(n int, item func(int) string) []byte {
	var body bytes.Buffer
	body.WriteString(`{"events":[`)
	for k := range n {
		if k > 0 {
			body.WriteByte(',')
		}
		body.WriteString(item(k))
	}
	body.WriteString(`]}`)
	return body.Bytes()
}

// TestManyItems: a request with any number of messages gets in, if not at the first try, then at a later one.
func TestManyItems(t *testing.T) {
	t.Parallel()
	const items = 20_000
	w := rig.NewWorld(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.CommitTimeout = 5 * time.Second }) // as it is by itself
	registerLists(t, i)
	rig.RegisterHandler(t, i, "books", "http://127.0.0.1:1/", map[string]any{"paused": true})
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"answer_deadline": "200ms"}, nil) // several tries
	body := listOf(items, func(k int) string { return fmt.Sprintf(`{"id":"e%d"}`, k) })
	tries := 0
	rig.Eventually(t, "all are taken", func() bool {
		tries++
		status, header, err := rig.PostShop(t.Context(), &http.Client{}, i.Public, "", body)
		if err != nil {
			t.Fatal(err)
		}
		if ids := strings.Count(header.Get("Inbox-Message"), ",") + 1; status == http.StatusOK && ids > 100 {
			t.Errorf("the answer's header has %d numbers", ids)
		}
		return status == http.StatusOK
	})
	t.Logf("%d tries", tries)
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != items {
		t.Errorf("%d messages, want %d", n, items)
	}
	if n := w.Count(t, `
SELECT count(*) FROM (SELECT message_id, row_number() OVER (ORDER BY id) AS no FROM inbox_message) AS m
WHERE message_id <> 'e' || no - 1`); n != 0 {
		t.Errorf("%d messages aren't in the list's order", n)
	}
	if n := i.Metric(t, `inboxd_messages_accepted_total{source="shop"}`); n != items {
		t.Errorf("%v count as accepted, want %d", n, items)
	}
	w.CheckClean(t)
}
