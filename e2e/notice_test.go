package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/inbox"
)

// TestPagerIsNotified: two handlers fail together, and the pager gets one notice for each. A handler that subscribes
// to all sources gets none.
func TestPagerIsNotified(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerShop(t, i)
	var (
		mu   sync.Mutex
		told []string
	)
	pager := newDownstream(t, func(_ http.ResponseWriter, r *http.Request, body []byte) {
		var notice inbox.Notice
		if err := json.Unmarshal(body, &notice); err != nil || notice.Text == "" ||
			r.Header.Get("Inbox-Message-Type") != string(notice.Type) {
			t.Errorf("the pager got %s, %v", body, err)
		}
		mu.Lock()
		defer mu.Unlock()
		told = append(told, fmt.Sprint(notice.Type, " ", notice.Handler, " ", len(notice.Deliveries)))
	})
	down := newDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) { rw.WriteHeader(http.StatusTeapot) })
	registerHandler(t, i, "pager", pager.URL, map[string]any{
		"sources": []string{"inboxd"}, "message_types": []string{"delivery.*"},
	})
	for _, name := range []string{"books", "stock"} {
		registerHandler(t, i, name, down.URL, map[string]any{"permanent_statuses": []int{http.StatusTeapot}})
	}
	i.post(t, "order 1")
	want := []string{"delivery.parked books 1", "delivery.parked stock 1"}
	eventually(t, "the pager was told of both", func() bool {
		mu.Lock()
		defer mu.Unlock()
		slices.Sort(told)
		return slices.Equal(told, want)
	})
	if got := down.distinct(); got != 1 {
		t.Errorf("the handlers of every source got %d messages, want the order alone", got)
	}

	// A token that is limited to some handlers can't read or forward notices about others.
	var made struct{ Secret string }
	i.call(t, http.MethodPost, "/tokens", map[string]any{
		"name": "team", "role": "admin", "handlers": []string{"team-*"},
	}, &made)
	team := operators{url: i.admin, token: made.Secret}
	var list struct{ Items []struct{ Source string } }
	if _, err := team.call(t.Context(), http.MethodGet, "/messages", nil, &list); err != nil || len(list.Items) != 1 ||
		list.Items[0].Source != "shop" {
		t.Errorf("the team sees %+v, %v; want the order alone", list.Items, err)
	}
	handler := map[string]any{
		"name": "team-pager", "url": pager.URL, "sources": []string{"inboxd"}, "message_types": []string{"*"},
	}
	if status, err := team.call(t.Context(), http.MethodPost, "/handlers", handler, nil); status != http.StatusForbidden {
		t.Errorf("the team subscribes to what is told of all handlers: %d, %v", status, err)
	}
	if status, err := (operators{url: i.admin, token: i.token}).call(t.Context(), http.MethodPost, "/sources",
		map[string]any{"name": "inboxd", "provider": "none"}, nil); status != http.StatusConflict {
		t.Errorf("somebody else takes the name of inboxd's own source: %d, %v", status, err)
	}
	w.checkClean(t)
}

// TestLeaderNotices: notices that the leader creates on its own connections reach the pager too.
func TestLeaderNotices(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerShop(t, i)
	pager := newDownstream(t, func(http.ResponseWriter, *http.Request, []byte) {})
	registerHandler(t, i, "pager", pager.URL, map[string]any{
		"sources": []string{"inboxd"}, "message_types": []string{string(inbox.NoticeSourceSilent)},
	})
	w.exec(t, `UPDATE source SET created_at = now() - interval '1 hour', silent_after = '1 minute' WHERE name = 'shop'`)
	eventually(t, "the pager was told of the silent source", func() bool { return pager.distinct() == 1 })
}

// TestFirstRefusalIsReported: after one request, a mistyped secret shows in the source list and reaches the pager. It
// is reported until it is fixed.
func TestFirstRefusalIsReported(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	pager := newDownstream(t, nil)
	registerHandler(t, i, "pager", pager.URL, map[string]any{
		"sources": []string{"inboxd"}, "message_types": []string{string(inbox.NoticeSourceRefusing)},
	})
	registerShop(t, i)
	i.call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{"a typing error"}}, nil)
	if text := i.command(t, 0, "sources", "list"); strings.Contains(text, "refused") {
		t.Fatalf("a source that nobody has called has a problem:\n%s", text)
	}
	status, _, err := postShop(t.Context(), http.DefaultClient, i.public, "m1", []byte("{}"))
	if status != http.StatusUnauthorized {
		t.Fatalf("%d, %v", status, err)
	}
	refused := i.quarantined(t, 1)[0]
	for _, args := range [][]string{{"sources", "list"}, {"sources", "get", "shop"}} {
		text := i.command(t, 0, args...)
		if !strings.Contains(text, "secret isn't the one") || !strings.Contains(text, "quarantine get "+refused.ID) {
			t.Errorf("%v doesn't say what is wrong:\n%s", args, text)
		}
	}
	eventually(t, "the pager was told", func() bool { return pager.distinct() == 1 })
	i.call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{shopSecret}}, nil)
	if text := i.command(t, 0, "sources", "list"); !strings.Contains(text, "has accepted no request since") {
		t.Errorf("nothing has shown that the change has helped, and it says:\n%s", text)
	}
	i.command(t, 0, "quarantine", "verify", "--source", "shop")
	if text := i.command(t, 0, "sources", "list"); strings.Contains(text, "refused") {
		t.Errorf("it has the problem still:\n%s", text)
	}
}
