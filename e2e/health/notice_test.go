//go:build system

package health_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestPagerIsNotified: two handlers fail together, and the pager gets one notice for each. A handler that subscribes
// to all sources gets none.
func TestPagerIsNotified(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	var (
		mu   sync.Mutex
		told []string
	)
	pager := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, body []byte) {
		var notice inbox.Notice
		if err := json.Unmarshal(body, &notice); err != nil || notice.Text == "" ||
			r.Header.Get("Inbox-Message-Type") != string(notice.Type) {
			t.Errorf("the pager got %s, %v", body, err)
		}
		mu.Lock()
		defer mu.Unlock()
		told = append(told, fmt.Sprint(notice.Type, " ", notice.Handler, " ", len(notice.Deliveries), " ", notice.Host))
	})
	down := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
		rw.WriteHeader(http.StatusTeapot)
	})
	rig.RegisterHandler(t, i, "pager", pager.URL, map[string]any{
		"sources": []string{"inboxd"}, "message_types": []string{"delivery.*"},
	})
	for _, name := range []string{"books", "stock"} {
		rig.RegisterHandler(t, i, name, down.URL, map[string]any{"permanent_statuses": []int{http.StatusTeapot}})
	}
	i.Post(t, "order 1")
	host := down.Listener.Addr().String()
	want := []string{"delivery.parked books 1 " + host, "delivery.parked stock 1 " + host}
	rig.Eventually(t, "the pager was told of both", func() bool {
		mu.Lock()
		defer mu.Unlock()
		slices.Sort(told)
		return slices.Equal(told, want)
	})
	if got := down.Distinct(); got != 1 {
		t.Errorf("the handlers of every source got %d messages, want the order alone", got)
	}

	// A token that is limited to some handlers can't read or forward notices about others.
	var made struct{ Secret string }
	i.Call(t, http.MethodPost, "/tokens", map[string]any{
		"name": "team", "role": "admin", "sources": []string{"*"}, "handlers": []string{"team-*"},
	}, &made)
	team := rig.Operators{URL: i.Admin, Token: made.Secret}
	var list struct{ Items []struct{ Source string } }
	if _, err := team.Call(t.Context(), http.MethodGet, "/messages", nil, &list); err != nil || len(list.Items) != 1 ||
		list.Items[0].Source != "shop" {
		t.Errorf("the team sees %+v, %v; want the order alone", list.Items, err)
	}
	handler := map[string]any{
		"name": "team-pager", "url": pager.URL, "sources": []string{"inboxd"}, "message_types": []string{"*"},
	}
	if status, err := team.Call(t.Context(), http.MethodPost, "/handlers", handler, nil); status != http.StatusForbidden {
		t.Errorf("the team subscribes to what is told of all handlers: %d, %v", status, err)
	}
	if status, err := (rig.Operators{URL: i.Admin, Token: i.Token}).Call(t.Context(), http.MethodPost, "/sources",
		map[string]any{"name": "inboxd", "provider": "none"}, nil); status != http.StatusConflict {
		t.Errorf("somebody else takes the name of inboxd's own source: %d, %v", status, err)
	}
	w.CheckClean(t)
}

// TestFirstRefusalIsReported: after one request, a mistyped secret shows in the source list, until it is fixed.
func TestFirstRefusalIsReported(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{"a typing error"}}, nil)
	if text := i.Command(t, 0, "sources", "list"); strings.Contains(text, "refused") {
		t.Fatalf("a source that nobody has called has a problem:\n%s", text)
	}
	status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, "m1", []byte("{}"))
	if status != http.StatusUnauthorized {
		t.Fatalf("%d, %v", status, err)
	}
	refused := i.Quarantined(t, 1)[0]
	for _, args := range [][]string{{"sources", "list"}, {"sources", "get", "shop"}} {
		text := i.Command(t, 0, args...)
		if !strings.Contains(text, "secret isn't the one") || !strings.Contains(text, "quarantine get "+refused.ID) {
			t.Errorf("%v doesn't say what is wrong:\n%s", args, text)
		}
	}
	i.Expect(t, 0, "sources get shop", "Reason: signature_mismatch")
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{rig.ShopSecret}}, nil)
	if text := i.Command(t, 0, "sources", "list"); !strings.Contains(text, "has accepted no request since") {
		t.Errorf("nothing has shown that the change has helped, and it says:\n%s", text)
	}
	i.Command(t, 0, "quarantine", "verify", "--source", "shop")
	if text := i.Command(t, 0, "sources", "list"); strings.Contains(text, "refused") {
		t.Errorf("it has the problem still:\n%s", text)
	}
}
