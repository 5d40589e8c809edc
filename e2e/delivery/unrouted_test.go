//go:build system

package delivery_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestUnroutedIsSeenAndReplayed: a message that no handler wants is acknowledged, and kept where an operator finds it,
// sees why, and can deliver it once a handler is there.
func TestUnroutedIsSeenAndReplayed(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	post := func(id string) string {
		t.Helper()
		status, header, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, id, []byte("{}"))
		if err != nil || status != http.StatusOK {
			t.Fatalf("post %s = %d, %v", id, status, err)
		}
		return header.Get("Inbox-Message")
	}
	story := func(id string) client.Timeline {
		t.Helper()
		var story client.Timeline
		i.Call(t, http.MethodGet, "/messages/"+id+"/timeline", nil, &story)
		return story
	}
	alone := post("m1") // there is no handler at all
	i.Call(t, http.MethodPost, "/sources", map[string]any{"name": "another", "provider": "none"}, nil)
	rig.RegisterHandler(t, i, "refunds", "http://127.0.0.1:9", map[string]any{"message_types": []string{"refunded"}})
	rig.RegisterHandler(t, i, "elsewhere", "http://127.0.0.1:9", map[string]any{"sources": []string{"another"}})
	unwanted := post("m2") // there are some, for something else

	var messages client.MessageList
	i.Call(t, http.MethodGet, "/messages?status=UNROUTED", nil, &messages)
	if len(messages.Items) != 2 || messages.Items[0].ID != unwanted || messages.Items[1].ID != alone {
		t.Errorf("the UNROUTED messages are %+v", messages.Items)
	}
	var outcomes client.OutcomeList
	i.Call(t, http.MethodGet, "/outcomes?result=UNROUTED", nil, &outcomes)
	if len(outcomes.Items) != 2 {
		t.Errorf("the UNROUTED outcomes are %+v", outcomes.Items)
	}
	for _, id := range []string{alone, unwanted} {
		s := story(id)
		if !rig.Tells(s, "unrouted", "no handler was subscribed") {
			t.Errorf("message %s: the events are %+v, want one that says why nobody got it", id, s.Events)
		}
		reasons := make(map[string]string)
		for _, n := range s.NotRouted {
			reasons[n.Handler] = n.Reason
		}
		if !strings.Contains(reasons["refunds"], `"paid"`) || !strings.Contains(reasons["elsewhere"], "source shop") ||
			len(reasons) != 2 {
			t.Errorf("message %s: the handlers didn't get it because of %q", id, reasons)
		}
	}

	// A replay has no handler yet, and reports that.
	if _, err := (rig.Operators{URL: i.Admin, Token: i.Token}).Call(t.Context(), http.MethodPost,
		"/messages/"+alone+"/replay",
		map[string]any{}, nil); err == nil {
		t.Error("a message was replayed to nobody")
	}
	handler := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, i, "books", handler.URL, nil)
	for _, id := range []string{alone, unwanted} {
		i.Call(t, http.MethodPost, "/messages/"+id+"/replay", map[string]any{}, nil)
		rig.Eventually(t, "the message is DONE", func() bool {
			var m client.MessageDetail
			i.Call(t, http.MethodGet, "/messages/"+id, nil, &m)
			return m.Message.Status == "DONE" && len(m.Deliveries) == 1 && m.Deliveries[0].Handler == "books"
		})
		if s := story(id); !rig.Tells(s, "unrouted", "") || !rig.Tells(s, "done", "") {
			t.Errorf("message %s: the events are %+v, want how it was UNROUTED and how it was DONE", id, s.Events)
		}
	}
	if got := handler.Distinct(); got != 2 {
		t.Errorf("the handler got %d messages, want 2", got)
	}
	i.Call(t, http.MethodGet, "/messages?status=UNROUTED", nil, &messages)
	if len(messages.Items) != 0 {
		t.Errorf("still UNROUTED: %+v", messages.Items)
	}
	w.CheckClean(t)
}

// TestNothingIsAcceptedWithoutARow: a request gets a 2xx only if it was stored.
func TestNothingIsAcceptedWithoutARow(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	post := func(to, id string) int {
		t.Helper()
		request := rig.ShopRequest(t.Context(), i.Public, id, []byte("{}"))
		request.URL.Path = "/in/" + to
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		return response.StatusCode
	}
	rows := func() int {
		return w.Count(t, `SELECT count(*) FROM inbox_message`) + w.Count(t, `SELECT count(*) FROM inbox_key`)
	}

	if got := post("nobody", "m1"); got != http.StatusNotFound || rows() != 0 {
		t.Errorf("an unknown source: %d and %d rows", got, rows())
	}
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"enabled": false}, nil)
	if got := post("shop", "m1"); got != http.StatusNotFound || rows() != 0 {
		t.Errorf("a disabled source: %d and %d rows", got, rows())
	}
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"enabled": true}, nil)
	if got := post("shop", "m1"); got != http.StatusOK || rows() != 2 { // a message and its key
		t.Errorf("enabled again: %d and %d rows; what was refused before must be taken", got, rows())
	}
	i.Call(t, http.MethodDelete, "/sources/shop?discard_unfinished=true", nil, nil)
	for _, id := range []string{"m1", "m2"} {
		if got := post("shop", id); got != http.StatusNotFound || rows() != 2 {
			t.Errorf("a deleted source: %d and %d rows", got, rows())
		}
	}

	// The same while the source comes and goes under traffic, seen from an instance that hears of it late.
	other := w.Start(t)
	rig.RegisterShop(t, i)
	load := rig.StartLoad(8, func() string { return other.Public })
	defer load.Stop()
	refused := func() int {
		load.Mu.Lock()
		defer load.Mu.Unlock()
		return load.Statuses[http.StatusNotFound]
	}
	for round := range 4 {
		before := load.Count()
		rig.Eventually(t, "messages are accepted", func() bool { return load.Count() > before+20 })
		before = refused()
		if round%2 == 0 {
			i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"enabled": false}, nil)
		} else {
			i.Call(t, http.MethodDelete, "/sources/shop?discard_unfinished=true", nil, nil)
		}
		rig.Eventually(t, "messages are refused", func() bool { return refused() > before+20 })
		if round%2 == 0 {
			i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"enabled": true}, nil)
		} else {
			rig.RegisterShop(t, i)
		}
	}
	load.Stop()
	if lost := load.Missing(t, w); len(lost) > 0 {
		t.Errorf("%d of %d accepted messages have no row: %v", len(lost), load.Count(), lost[:min(5, len(lost))])
	}
	w.CheckClean(t)
}
