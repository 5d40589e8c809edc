//go:build system

package upgrade_test

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// The values that schema65.sql and the folder spool1 were created with. The build of ad41da24a10e filled them through
// its commands and listeners, with the rig's keys, and was killed during an outage of the database.
//
// The WooCommerce source shops has a tenant key, a lookup key and an incident. It received these states of orders:
//
//	n  shop   order  stored in
//	1  north  57     the database, and again in the spool
//	2  north  57     the database
//	3  south  57     the database
//	4  north  58     the database
//	5  north  59     the database, after an earlier outage
//	6  north  57     the spool
//	7  south  60     the spool
//
// Deliveries wait at five handlers:
//
//   - ordered keeps order. 1, 4 and 5 have failed, and 2 and 3 wait behind 1.
//   - delayed has a delay, and all five wait.
//   - latest has a delay and latest_only. That release discarded 1 and 2.
//   - paced has a tenant rate, and was sent 1 and 3.
//   - combined has all four settings, and the same deliveries as latest.
const (
	schema65Admin = "inboxd_JUkM9midsuNAjZ_DKN9CYKi3o6Y77Heiglr_znLYk5Q"

	schema65Handlers = "http://127.0.0.1:37849"
)

// TestUpgradeSchema65 is TestUpgrade for the release whose schema is 65 and whose spool has format 1.
func TestUpgradeSchema65(t *testing.T) {
	t.Parallel()
	const dump = "../testdata/upgrade/schema65.sql"
	url, _ := released.MigrateDump(t, dump,
		// The earlier dumps cover these tables.
		"breaker", "erased_message", "erasure", "gap_check", "gap_event", "gap_state", "gap_type", "handler_pace",
		"handler_poll", "inbox_biz_key", "job", "job_delivery", "last_delivered", "listener", "outbox_state",
		"queue_state", "sent_body", "session", "unregistered_path",
		// These get rows only from a broker, a message without a handler, retention or a job.
		"queue_lease", "queue_gap", "unrouted", "partition_expiry", "job_skipped")
	spool := t.TempDir()
	released.CopySpool(t, "../testdata/upgrade/spool1", spool, dump, rig.SecretKeys)
	var mu sync.Mutex
	received := map[string][]int{} // by handler
	handlers := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, body []byte) {
		var state struct{ N int }
		if err := json.Unmarshal(body, &state); err != nil {
			t.Errorf("%s got %q: %v", r.URL.Path, body, err)
		}
		mu.Lock()
		defer mu.Unlock()
		received[r.URL.Path[1:]] = append(received[r.URL.Path[1:]], state.N)
	})

	// The handlers are paused, so that the stored deliveries still wait when newer states arrive.
	w := rig.WorldAt(t, url)
	w.Token = schema65Admin
	w.Exec(t, `UPDATE handler SET url = replace(url, $1, $2), paused = true`, schema65Handlers, handlers.URL)
	w.Exec(t, `UPDATE handler SET delay = '1 s' WHERE delay > '0'`)
	w.Exec(t, `UPDATE handler SET tenant_rate = 100 WHERE tenant_rate > 0`)
	w.CheckClean(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.Spool = "file://" + spool })
	released.RepeatOrderState(t, i, "/in/shops", 2, "north", 57)
	released.PostOrderState(t, i, "/in/shops", 8, "north", 58)
	rig.Eventually(t, "the spool is empty", func() bool {
		files, err := os.ReadDir(filepath.Join(spool, "requests"))
		return err == nil && len(files) == 0
	})
	for _, path := range []string{
		"/deliveries", "/attempts", "/outcomes", "/quarantine", "/audit", "/sources", "/handlers", "/stats", "/system",
		"/findings", "/incidents", "/handlers/paced/tenants",
	} {
		i.Call(t, http.MethodGet, path, nil, nil)
	}
	for query, want := range map[string]int{"source=shops": 8, "tenant=https://south.example/": 2} {
		var list client.MessageList
		i.Call(t, http.MethodGet, "/messages?"+query, nil, &list)
		if len(list.Items) != want {
			t.Errorf("%d messages have %s, want %d", len(list.Items), query, want)
		}
	}
	if n := w.Count(t, `
SELECT count(*) FROM delivery AS d JOIN handler AS h ON h.id = d.handler_id
WHERE h.name = 'ordered' AND d.status = 'WAITING'`); n != 3 { // state 3 has moved to its own shop's lane
		t.Errorf("%d deliveries wait behind others, want 3: the stored state 2, and the new states 6 and 8", n)
	}

	wants := map[string]struct {
		states []int
		orders [][]int // the states of one order that arrive must keep this sequence
	}{
		"ordered":  {[]int{1, 2, 3, 4, 5, 6, 7, 8}, [][]int{{1, 2, 6}, {4, 8}}},
		"delayed":  {[]int{1, 2, 3, 4, 5, 6, 7, 8}, nil},
		"paced":    {[]int{2, 4, 5, 6, 7, 8}, nil},
		"latest":   {[]int{3, 5, 6, 7, 8}, nil}, // 8 may supersede 4, but 6 is another shop's than 3
		"combined": {[]int{3, 5, 6, 7, 8}, [][]int{{4, 8}}},
	}
	for handler := range wants {
		i.Command(t, 0, "handlers", "resume", handler)
	}
	rig.Eventually(t, "all deliveries are done", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	mu.Lock()
	defer mu.Unlock()
	for handler, want := range wants {
		got := received[handler]
		if len(among(want.states, got)) < len(want.states) {
			t.Errorf("%s got the states %v, want all of %v", handler, got, want.states)
		}
		for _, order := range want.orders {
			if !slices.IsSorted(among(got, order)) {
				t.Errorf("%s got the states %v, want %v in order", handler, got, order)
			}
		}
	}
	// Without ordering, the stored state may follow the newer one, which is then repeated.
	if got := among(received["latest"], []int{4, 8}); len(got) == 0 || got[len(got)-1] != 8 {
		t.Errorf("latest got the states %v of one order, want 8 last", got)
	}
	w.CheckClean(t)
}

// among returns the states that are in the set, in their order.
func among(states, set []int) []int {
	return slices.DeleteFunc(slices.Clone(states), func(n int) bool { return !slices.Contains(set, n) })
}
