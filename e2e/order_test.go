package e2e

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/client"
)

// registerOrders is registerShop with an ordering key in the body.
func registerOrders(t *testing.T, i *instance) {
	t.Helper()
	i.call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{shopSecret},
		"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "message_id": []string{"{header:X-Id}"},
			"message_type": []string{"{header:X-Type}"}, "ordering_key": "{json:order}",
		},
	}, nil)
}

// postOrders sends messages for each key, from several concurrent senders.
func postOrders(t *testing.T, to func() string, keys []string, each int) {
	t.Helper()
	var wg sync.WaitGroup
	sender := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16}}
	const senders = 16
	for s := range senders {
		wg.Go(func() {
			for n := s; n < each*len(keys); n += senders {
				id, body := fmt.Sprintf("%s/%d", keys[n%len(keys)], n), fmt.Appendf(nil, `{"order": %q}`, keys[n%len(keys)])
				for t.Context().Err() == nil { // as a provider: until it is taken
					if status, _, err := postShop(t.Context(), sender, to(), id, body); err == nil && status == http.StatusOK {
						break
					}
				}
			}
		})
	}
	wg.Wait()
}

// accepted records the messages that a handler accepted for each key, in order. A retry after a lost response repeats
// the latest message. An attempt that timed out may still be running when later ones finish. It has a smaller fence,
// so the handler refuses it, as the manual recommends.
type accepted struct {
	mu     sync.Mutex
	byKey  map[string][]int64
	fences map[string]int64
	wrong  []string
}

func newAccepted() *accepted {
	return &accepted{byKey: make(map[string][]int64), fences: make(map[string]int64)}
}

func (a *accepted) take(r *http.Request) {
	key, _, _ := strings.Cut(r.Header.Get("Inbox-Message-Id"), "/")
	number, _ := strconv.ParseInt(strings.TrimPrefix(r.Header.Get("Webhook-Id"), "msg_"), 10, 64)
	fence, _ := strconv.ParseInt(r.Header.Get("Inbox-Fence"), 10, 64)
	a.mu.Lock()
	defer a.mu.Unlock()
	if fence < a.fences[key] {
		return
	}
	a.fences[key] = fence
	taken := a.byKey[key]
	switch {
	case len(taken) == 0 || number > taken[len(taken)-1]:
		a.byKey[key] = append(taken, number)
	case number < taken[len(taken)-1]:
		a.wrong = append(a.wrong, fmt.Sprintf("%s: %d after %d", key, number, taken[len(taken)-1]))
	}
}

func (a *accepted) count(key string) int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.byKey[key])
}

// check verifies that the handler accepted all received messages, in order.
func (a *accepted) check(t *testing.T, w *world, keys []string) {
	t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.wrong) > 0 {
		t.Errorf("%d messages came out of order, such as %s", len(a.wrong), a.wrong[0])
	}
	for _, key := range keys {
		rows, _ := w.pool.Query(t.Context(), `SELECT id FROM inbox_message WHERE ordering_key = $1 ORDER BY id`, key)
		received, err := pgx.CollectRows(rows, pgx.RowTo[int64])
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(a.byKey[key], received) {
			t.Errorf("%s: the handler took %v, received was %v", key, a.byKey[key], received)
		}
	}
}

// TestStuckKeyBlocksNoOther: a key whose first message fails again and again, with a thousand behind it, takes nothing
// from the others.
func TestStuckKeyBlocksNoOther(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerOrders(t, i)
	taken := newAccepted()
	var (
		mu      sync.Mutex
		fixed   bool
		refused = make(map[string]int) // by message
	)
	handler := newDownstream(t, func(rw http.ResponseWriter, r *http.Request, _ []byte) {
		mu.Lock()
		defer mu.Unlock()
		if id := r.Header.Get("Inbox-Message-Id"); !fixed && strings.HasPrefix(id, "A/") {
			refused[id]++
			rw.WriteHeader(http.StatusInternalServerError)
			return
		}
		taken.take(r)
	})
	// so they last
	registerHandler(t, i, "books", handler.URL, map[string]any{
		"ordering": "key", "max_retry_count": 100, "backoff_base": "3s", "backoff_cap": "3s",
	})

	const followers = 1000
	to := func() string { return i.public }
	postOrders(t, to, []string{"A"}, 1+followers)
	var others []string
	for key := 'B'; key <= 'Z'; key++ {
		others = append(others, string(key))
	}
	postOrders(t, to, others, 20)
	eventually(t, "the other keys have flown", func() bool {
		return !slices.ContainsFunc(others, func(key string) bool { return taken.count(key) < 20 })
	})
	mu.Lock()
	if len(refused) != 1 {
		t.Errorf("%d messages of the stuck key were sent, want the first alone", len(refused))
	}
	mu.Unlock()

	// Operators see the key and its waiting deliveries.
	var blocked client.BlockedKeyList
	eventually(t, "the key is listed as blocked", func() bool { // not while it is just being tried
		blocked = client.BlockedKeyList{}
		i.call(t, http.MethodGet, "/handlers/books/blocked", nil, &blocked)
		return len(blocked.Items) == 1
	})
	if k := blocked.Items[0]; k.OrderingKey != "A" || k.Source != "shop" || k.Status != "FAILED" ||
		k.Waiting.Count != followers || k.NextRetryTime == nil {
		t.Errorf("the blocked key is %+v, want A with %d waiting", k, followers)
	}

	mu.Lock()
	fixed = true
	mu.Unlock()
	eventually(t, "the stuck key has caught up", func() bool { return taken.count("A") == 1+followers })
	eventually(t, "all is DONE", func() bool { return w.count(t, `SELECT count(*) FROM delivery`) == 0 })
	taken.check(t, w, append(others, "A"))
	w.checkClean(t)
}

// TestOrderAcrossInstances: four instances deliver a hundred keys to a handler that fails now and then, and one of them
// is killed and comes back.
func TestOrderAcrossInstances(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	taken := newAccepted()
	handler := newDownstream(t, func(rw http.ResponseWriter, r *http.Request, _ []byte) {
		if rand.IntN(10) == 0 {
			rw.WriteHeader(http.StatusInternalServerError)
			return
		}
		taken.take(r)
	})
	addresses := freeAddresses(t, 8)
	var instances []*process
	for n := range 4 {
		instances = append(instances, w.startProcess(t, addresses[2*n], addresses[2*n+1]))
	}
	registerOrders(t, &instances[0].instance)
	registerHandler(t, &instances[0].instance, "books", handler.URL, map[string]any{
		"timeout": "1s", "ordering": "key", "max_retry_count": 100, "backoff_base": "5ms", "backoff_cap": "20ms",
	})
	var keys []string
	for n := range 100 {
		keys = append(keys, fmt.Sprint("order ", n))
	}
	const each = 100
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		postOrders(t, func() string { return instances[rand.IntN(2)].public }, keys, each)
	}()
	eventually(t, "some are delivered", func() bool { return w.count(t, `SELECT count(*) FROM outcome`) > 1000 })
	instances[2].kill()
	w.startProcess(t, addresses[4], addresses[5])
	<-sent
	eventually(t, "all is DONE", func() bool {
		return w.count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == each*len(keys)
	})
	taken.check(t, w, keys)
	w.checkClean(t)
}

// TestBlockedKeys: lists, statistics and commands show a key that waits for an operator. The operator's action
// unblocks it.
func TestBlockedKeys(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerOrders(t, i)
	handler := newDownstream(t, func(rw http.ResponseWriter, r *http.Request, _ []byte) {
		if strings.HasSuffix(r.Header.Get("Inbox-Message-Id"), "/0") {
			rw.WriteHeader(http.StatusTeapot)
		}
	})
	i.command(t, 0, "handlers", "create", "books", "--to", handler.URL, "--source", "shop", "--ordering", "key",
		"--permanent-status", "418")
	keys := []string{"A", "B", "C"}
	for _, key := range keys {
		for n := range 3 {
			status, _, err := postShop(t.Context(), http.DefaultClient, i.public, fmt.Sprintf("%s/%d", key, n),
				fmt.Appendf(nil, `{"order": %q}`, key))
			if err != nil || status != http.StatusOK {
				t.Fatalf("%d, %v", status, err)
			}
		}
	}
	eventually(t, "the first of each key is parked", func() bool {
		return w.count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == len(keys)
	})
	var found []client.BlockedKey
	for cursor := ""; ; {
		var page client.BlockedKeyList
		i.call(t, http.MethodGet, "/handlers/books/blocked?limit=2"+cursor, nil, &page)
		if found = append(found, page.Items...); page.Next == nil {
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
	if out := i.command(t, 0, "handlers", "blocked", "books"); !strings.Contains(out, found[2].Delivery) {
		t.Errorf("handlers blocked:\n%s", out)
	}
	var stats client.Stats
	i.call(t, http.MethodGet, "/stats", nil, &stats)
	if !slices.ContainsFunc(stats.Parking, func(p client.ParkingPlace) bool {
		return p.Place == "blocked" && p.Count.Count == 3 && slices.Equal(p.Find, []string{"/api/v1/handlers/books/blocked"})
	}) {
		t.Errorf("the parking places are %+v, want the three keys among them", stats.Parking)
	}

	i.command(t, 0, "parked", "discard", found[0].Delivery, "--claim-seq", fmt.Sprint(found[0].ClaimSeq))
	i.command(t, 0, "handlers", "change", "books", "--when-parked", "skip")
	eventually(t, "the keys go on", func() bool {
		return w.count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == 6
	})
	if n := i.metric(t, "inboxd_lanes_swept_total"); n != 2 {
		t.Errorf("the leader moved %v keys on, want the two that it found", n)
	}
	w.checkClean(t)
}

// TestDeletedHandler: all unfinished deliveries of a deleted handler are ended and counted.
func TestDeletedHandler(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerOrders(t, i)
	registerHandler(t, i, "books", newDownstream(t, nil).URL, map[string]any{"ordering": "key", "paused": true})
	postOrders(t, func() string { return i.public }, []string{"A", "B"}, 3)
	i.command(t, 0, "handlers", "delete", "books")
	eventually(t, "all is DISCARDED", func() bool {
		return w.count(t, `SELECT count(*) FROM outcome WHERE result = 'DISCARDED'`) == 6
	})
	eventually(t, "the metric has all", func() bool { return i.metric(t, "inboxd_orphans_discarded_total") == 6 })
	w.checkClean(t)
}
