//go:build system

package delivery_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/long"
)

// TestStuckKeyBlocksNoOther: a key whose first message fails again and again, with a thousand behind it, takes nothing
// from the others.
func TestStuckKeyBlocksNoOther(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterOrders(t, i)
	taken := rig.NewAccepted()
	var (
		mu      sync.Mutex
		fixed   bool
		refused = make(map[string]int) // by message
	)
	handler := rig.NewDownstream(t, func(rw http.ResponseWriter, r *http.Request, _ []byte) {
		mu.Lock()
		defer mu.Unlock()
		if id := r.Header.Get("Inbox-Message-Id"); !fixed && strings.HasPrefix(id, "A/") {
			refused[id]++
			rw.WriteHeader(http.StatusInternalServerError)
			return
		}
		taken.Take(r)
	})
	// so they last
	rig.RegisterHandler(t, i, "books", handler.URL, map[string]any{
		"ordering": "key", "max_retry_count": 100, "backoff_base": "3s", "backoff_cap": "3s",
	})

	followers := long.Or(150, 1000)
	to := func() string { return i.Public }
	rig.PostOrders(t, to, []string{"A"}, 1+followers)
	var others []string
	for key := 'B'; key <= 'Z'; key++ {
		others = append(others, string(key))
	}
	rig.PostOrders(t, to, others, 20)
	rig.Eventually(t, "the other keys have flown", func() bool {
		return !slices.ContainsFunc(others, func(key string) bool { return taken.Count(key) < 20 })
	})
	mu.Lock()
	if len(refused) != 1 {
		t.Errorf("%d messages of the stuck key were sent, want the first alone", len(refused))
	}
	mu.Unlock()

	// Operators see the key and its waiting deliveries.
	var blocked client.BlockedKeyList
	rig.Eventually(t, "the key is listed as blocked", func() bool { // not while it is just being tried
		blocked = client.BlockedKeyList{}
		i.Call(t, http.MethodGet, "/handlers/books/blocked", nil, &blocked)
		return len(blocked.Items) == 1
	})
	if k := blocked.Items[0]; k.OrderingKey != "A" || k.Source != "shop" || k.Status != "FAILED" ||
		int(k.Waiting.Count) != followers || k.NextRetryTime == nil {
		t.Errorf("the blocked key is %+v, want A with %d waiting", k, followers)
	}

	mu.Lock()
	fixed = true
	mu.Unlock()
	rig.Eventually(t, "the stuck key has caught up", func() bool { return taken.Count("A") == 1+followers })
	rig.Eventually(t, "all is DONE", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	taken.Check(t, w, append(others, "A"))
	w.CheckClean(t)
}

// TestOrderAcrossInstances: four instances deliver a hundred keys to a handler that fails now and then, and one of them
// is killed and comes back.
func TestOrderAcrossInstances(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	taken := rig.NewAccepted()
	handler := rig.NewDownstream(t, func(rw http.ResponseWriter, r *http.Request, _ []byte) {
		if rand.IntN(10) == 0 {
			rw.WriteHeader(http.StatusInternalServerError)
			return
		}
		taken.Take(r)
	})
	addresses := rig.FreeAddresses(t, 8)
	var instances []*rig.Process
	for n := range 4 {
		instances = append(instances, w.StartProcess(t, addresses[2*n], addresses[2*n+1]))
	}
	rig.RegisterOrders(t, &instances[0].Instance)
	rig.RegisterHandler(t, &instances[0].Instance, "books", handler.URL, map[string]any{
		"timeout": "1s", "ordering": "key", "max_retry_count": 100, "backoff_base": "5ms", "backoff_cap": "20ms",
	})
	var keys []string
	for n := range 100 {
		keys = append(keys, fmt.Sprint("order ", n))
	}
	each := long.Or(20, 100)
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		rig.PostOrders(t, func() string { return instances[rand.IntN(2)].Public }, keys, each)
	}()
	rig.Eventually(t, "some are delivered", func() bool { return w.Count(t, `SELECT count(*) FROM outcome`) > 10*each })
	instances[2].Kill()
	w.StartProcess(t, addresses[4], addresses[5])
	<-sent
	rig.Eventually(t, "all is DONE", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == each*len(keys)
	})
	taken.Check(t, w, keys)
	w.CheckClean(t)
}

// TestBlockedKeys: lists, statistics and commands show a key that waits for an operator. The operator's action
// unblocks it.
func TestBlockedKeys(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterOrders(t, i)
	handler := rig.NewDownstream(t, func(rw http.ResponseWriter, r *http.Request, _ []byte) {
		if strings.HasSuffix(r.Header.Get("Inbox-Message-Id"), "/0") {
			rw.WriteHeader(http.StatusTeapot)
		}
	})
	i.Command(t, 0, "handlers", "create", "books", "--to", handler.URL, "--source", "shop", "--ordering", "key",
		"--permanent-status", "418")
	keys := []string{"A", "B", "C"}
	for _, key := range keys {
		for n := range 3 {
			status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, fmt.Sprintf("%s/%d", key, n),
				fmt.Appendf(nil, `{"order": %q}`, key))
			if err != nil || status != http.StatusOK {
				t.Fatalf("%d, %v", status, err)
			}
		}
	}
	rig.Eventually(t, "the first of each key is parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == len(keys)
	})
	var found []client.BlockedKey
	for cursor := ""; ; {
		var page client.BlockedKeyList
		i.Call(t, http.MethodGet, "/handlers/books/blocked?limit=2"+cursor, nil, &page)
		found = append(found, page.Items...)
		if page.Next == nil {
			break
		}
		cursor = "&cursor=" + *page.Next
	}
	for n, k := range found {
		if k.OrderingKey != keys[n] || k.Status != "MANUAL_REQUIRED" || k.Waiting.Count != 2 || k.LastError == nil {
			t.Errorf("a blocked key is %+v, want %s with two waiting", k, keys[n])
		}
	}
	if len(found) != len(keys) {
		t.Fatalf("%d keys are blocked, want %d", len(found), len(keys))
	}
	if out := i.Command(t, 0, "handlers", "blocked", "books"); !strings.Contains(out, found[2].Delivery) {
		t.Errorf("handlers blocked:\n%s", out)
	}
	var stats client.Stats
	i.Call(t, http.MethodGet, "/stats", nil, &stats)
	if !slices.ContainsFunc(stats.Parking, func(p client.ParkingPlace) bool {
		return p.Place == "blocked" && p.Count.Count == 3 && slices.Equal(p.Find, []string{"/api/v1/handlers/books/blocked"})
	}) {
		t.Errorf("the parking places are %+v, want the three keys among them", stats.Parking)
	}

	i.Command(t, 0, "parked", "discard", found[0].Delivery, "--claim-seq", fmt.Sprint(found[0].ClaimSeq))
	i.Command(t, 0, "handlers", "change", "books", "--when-parked", "skip")
	rig.Eventually(t, "the keys go on", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == 6
	})
	if n := i.Metric(t, "inboxd_lanes_swept_total"); n != 2 {
		t.Errorf("the leader moved %v keys on, want the two that it found", n)
	}
	w.CheckClean(t)
}

// TestDeletedHandler: all unfinished deliveries of a deleted handler are ended and counted.
func TestDeletedHandler(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterOrders(t, i)
	rig.RegisterHandler(t, i, "books", rig.NewDownstream(t, nil).URL, map[string]any{"ordering": "key", "paused": true})
	rig.PostOrders(t, func() string { return i.Public }, []string{"A", "B"}, 3)
	i.Command(t, 0, "handlers", "delete", "books", "--discard-unfinished")
	rig.Eventually(t, "all is DISCARDED", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DISCARDED'`) == 6
	})
	rig.Eventually(t, "the metric has all", func() bool { return i.Metric(t, "inboxd_orphans_discarded_total") == 6 })
	w.CheckClean(t)
}

func TestDefaultOrderIsDecidedForEachSource(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	for _, command := range []string{
		"sources create shop --provider stripe --mock",
		"sources create code --provider github --mock",
		"sources create later --provider standard-webhooks --mock",
		"handlers create one --pull --source shop --source later",
		"handlers create two --pull --source shop --source code",
		"handlers create all --pull --source '*'",
		"handlers create named --pull --source '*' --ordering key",
		`sources change later --settings '{"ordering_key": "{json:order}"}'`,
	} {
		i.Shell(t, "inboxd "+command)
	}
	body := rig.TempFile(t, `{"id": "evt_1", "type": "customer.subscription.updated", "order": 57,
		"data": {"object": {"id": "sub_1"}}, "repository": {"id": 1, "full_name": "a/b"}}`)
	for _, source := range []string{"shop", "code", "later"} {
		i.Shell(t, "inboxd send "+source+" --file "+body)
	}

	wantLanes := func(when, want string) {
		t.Helper()
		var got string
		err := w.Pool.QueryRow(t.Context(), `
SELECT string_agg(h.name || ':' || s.name, ' ' ORDER BY h.name, s.name)
FROM delivery AS d JOIN handler AS h ON h.id = d.handler_id JOIN source AS s ON s.id = d.source_id
WHERE d.ordering_key IS NOT NULL`).Scan(&got)
		if err != nil || got != want {
			t.Errorf("%s, these deliveries have a lane: %q, %v, want %q", when, got, err, want)
		}
	}
	const lanes = "all:later all:shop named:code named:later named:shop one:later one:shop two:shop"
	wantLanes("on arrival", lanes)
	i.Shell(t, "inboxd handlers create younger --pull --source '*' --since all")
	rig.Eventually(t, "the stored messages are added", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery`) == 13
	})
	wantLanes("after a replay", lanes+" younger:later younger:shop")

	// 0.5.0 reads this column, and may change it.
	if n := w.Count(t, `SELECT count(*) FROM handler WHERE (ordering = 'key') = (name IN ('one', 'named'))`); n != 5 {
		t.Errorf("%d handlers have the ordering that 0.5.0 would give them, want 5", n)
	}
	w.Exec(t, `UPDATE handler SET ordering = 'none' WHERE name = 'one'`)
	i.Expect(t, 0, "export", "ordering: auto", "ordering: key", "ordering: none")
}
