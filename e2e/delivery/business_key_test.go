//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestTwoEventsOfOneFact: two events with different ids describe one change. Only a source with a business key merges
// them. It shows the original of each duplicate, so an operator can find and fix a key that is too coarse.
func TestTwoEventsOfOneFact(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	handler := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, i, "books", handler.URL, nil)
	post := func(id, body string) string {
		t.Helper()
		status, header, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, id, []byte(body))
		if err != nil || status != http.StatusOK || header.Get("Inbox-Duplicate") != "" {
			t.Fatalf("post %s = %d, %v, duplicate %q", id, status, err, header.Get("Inbox-Duplicate"))
		}
		return header.Get("Inbox-Message")
	}
	message := func(id string) client.Message {
		t.Helper()
		var m client.MessageDetail
		i.Call(t, http.MethodGet, "/messages/"+id, nil, &m)
		return m.Message
	}
	arrived := func(n int) {
		t.Helper()
		rig.Eventually(t, fmt.Sprintf("the handler has %d messages", n), func() bool { return handler.Distinct() == n })
	}
	keyOf := func(key string) {
		t.Helper()
		i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "message_id": []string{"{header:X-Id}"},
			"message_type": []string{"{header:X-Type}"}, "biz_key": map[string]any{"types": []string{"paid"}, "from": key},
		}}, nil)
	}

	// Without a business key, both are delivered.
	post("m1", `{"order": 1, "version": 1}`)
	post("m2", `{"order": 1, "version": 1}`)
	arrived(2)

	// With the order as the key, a real update is taken for the same fact. The list shows it, and so does its timeline.
	keyOf("{json:order}")
	first := post("m3", `{"order": 2, "version": 1}`)
	update := post("m4", `{"order": 2, "version": 2}`)
	if m := message(update); m.Status != "DUPLICATE" || m.DuplicateOf == nil || *m.DuplicateOf != first {
		t.Fatalf("the update is %+v, want a duplicate of %s", m, first)
	}
	var list client.MessageList
	i.Call(t, http.MethodGet, "/messages?status=DUPLICATE", nil, &list)
	if len(list.Items) != 1 ||
		list.Items[0].ID != update {
		t.Errorf("the duplicates are %+v, want the update", list.Items)
	}
	var story client.Timeline
	i.Call(t, http.MethodGet, "/messages/"+update+"/timeline", nil, &story)
	if !rig.Tells(story, "duplicate",
		"message "+first) {
		t.Errorf("the events are %+v, want one that says of what it is a duplicate", story.Events)
	}
	if text := rig.Scrape(t, i); !strings.Contains(text, `inboxd_messages_same_fact_total{source="shop"} 1`) {
		t.Error("the metric doesn't count the duplicate")
	}

	// With the version in the key, the update is delivered.
	keyOf("{json:order}/{json:version}")
	i.Call(t, http.MethodPost, "/messages/"+update+"/replay", map[string]any{}, nil)
	arrived(4)
	post("m5", `{"order": 2, "version": 3}`)
	post("m6", `{"order": 2, "version": 3}`)
	arrived(5)
	if m := message(first); m.Status != "DONE" || *m.BizKey != "2" {
		t.Errorf("the first is %+v", m)
	}
	rig.Eventually(t, "all is DONE", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
}
