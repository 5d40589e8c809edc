//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// registerTimedOrders is registerOrders with the time of the event in the body.
func registerTimedOrders(t *testing.T, i *rig.Instance) {
	t.Helper()
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{rig.ShopSecret},
		"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "message_id": []string{"{header:X-Id}"},
			"message_type": []string{"{header:X-Type}"}, "ordering_key": "{json:order}",
			"event_time": map[string]any{"from": "{json:at}", "unit": "s"},
		},
	}, nil)
}

// postOrderAt sends a message whose event time is the given seconds after a fixed time, and returns its number.
func postOrderAt(t *testing.T, i *rig.Instance, id string, at int) string {
	t.Helper()
	status, header, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, id,
		fmt.Appendf(nil, `{"order": 7, "at": %d}`, 1596039995+at))
	if err != nil || status != http.StatusOK {
		t.Fatalf("post %s = %d, %v", id, status, err)
	}
	return header.Get("Inbox-Message")
}

// TestLateEventOverwritesNothing: an event that comes after a newer one of the same order reaches a handler as it asked
// for: as ever, marked, or not before a person has looked.
func TestLateEventOverwritesNothing(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	registerTimedOrders(t, i)
	var mu sync.Mutex
	marks := make(map[string]string) // the header that each handler got for each message
	for _, late := range []string{"ignore", "mark", "hold"} {
		handler := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
			mu.Lock()
			defer mu.Unlock()
			marks[late+" "+r.Header.Get("Inbox-Message-Id")] = "late:" + r.Header.Get("Inbox-Late")
		})
		rig.RegisterHandler(t, i, late, handler.URL, map[string]any{"late": late})
	}
	told := func(what string) string {
		mu.Lock()
		defer mu.Unlock()
		return marks[what]
	}
	post := func(id string, at int) string { return postOrderAt(t, i, id, at) }
	newer := post("newer", 10)
	rig.Eventually(t, "all have the newer one", func() bool { return w.Count(t, `SELECT count(*) FROM outcome`) == 3 })
	older := post("older", 0)
	rig.Eventually(t, "the older one is with two, and held for the third", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome`) == 5 &&
			w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 1
	})
	for what, want := range map[string]string{
		"ignore newer": "late:", "mark newer": "late:", "hold newer": "late:",
		"ignore older": "late:", "mark older": "late:msg_" + newer, "hold older": "",
	} {
		if got := told(what); got != want {
			t.Errorf("%s: %q, want %q", what, got, want)
		}
	}

	// Both are seen: in the list by error class, and in the timeline.
	var held client.DeliveryList
	i.Call(t, http.MethodGet, "/deliveries?error_class=late", nil, &held)
	if len(held.Items) != 1 ||
		held.Items[0].Handler != "hold" {
		t.Fatalf("the held deliveries are %+v", held.Items)
	}
	var story client.Timeline
	i.Call(t, http.MethodGet, "/messages/"+older+"/timeline", nil, &story)
	if !rig.Tells(story, "done", "late: message "+newer) || !rig.Tells(story, "parked", "not sent: message "+newer) {
		t.Errorf("the events are %+v", story.Events)
	}
	for _, line := range []string{
		`inboxd_late_total{action="marked",handler="mark"} 1`, `inboxd_late_total{action="held",handler="hold"} 1`,
	} {
		if text := rig.Scrape(t, i); !strings.Contains(text, line) {
			t.Errorf("the metrics don't have %s", line)
		}
	}

	// An operator can deliver it after checking it.
	i.Call(t, http.MethodPost, "/deliveries/"+held.Items[0].ID+"/retry",
		map[string]any{"claim_seq": held.Items[0].ClaimSeq}, nil)
	rig.Eventually(t, "the held one is sent", func() bool { return told("hold older") == "late:msg_"+newer })
	rig.Eventually(t, "all is DONE", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
}
