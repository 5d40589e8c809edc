package rig

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
)

// RegisterOrders is registerShop with an ordering key in the body.
func RegisterOrders(t *testing.T, i *Instance) {
	t.Helper()
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{ShopSecret},
		"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "message_id": []string{"{header:X-Id}"},
			"message_type": []string{"{header:X-Type}"}, "ordering_key": "{json:order}",
		},
	}, nil)
}

// PostOrders sends messages for each key, from several concurrent senders.
func PostOrders(t *testing.T, to func() string, keys []string, each int) {
	t.Helper()
	var wg sync.WaitGroup
	sender := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16}}
	const senders = 16
	for s := range senders {
		wg.Go(func() {
			for n := s; n < each*len(keys); n += senders {
				id := fmt.Sprintf("%s/%d", keys[n%len(keys)], n)
				body := fmt.Appendf(nil, `{"order": %q}`, keys[n%len(keys)])
				for t.Context().Err() == nil { // as a provider: until it is taken
					if status, _, err := PostShop(t.Context(), sender, to(), id, body); err == nil && status == http.StatusOK {
						break
					}
				}
			}
		})
	}
	wg.Wait()
}

// Accepted records the messages that a handler accepted for each key, in order. A retry after a lost response repeats
// the latest message. An attempt that timed out may still be running when later ones finish. It has a smaller fence,
// so the handler refuses it, as the manual recommends.
type Accepted struct {
	mu     sync.Mutex
	byKey  map[string][]int64
	fences map[string]int64
	wrong  []string
}

// NewAccepted returns an empty record.
func NewAccepted() *Accepted {
	return &Accepted{byKey: make(map[string][]int64), fences: make(map[string]int64)}
}

// Take records a delivery.
func (a *Accepted) Take(r *http.Request) {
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

// Count returns the number of recorded deliveries with the key.
func (a *Accepted) Count(key string) int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.byKey[key])
}

// Check verifies that the handler accepted all received messages, in order.
func (a *Accepted) Check(t *testing.T, w *World, keys []string) {
	t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.wrong) > 0 {
		t.Errorf("%d messages came out of order, such as %s", len(a.wrong), a.wrong[0])
	}
	for _, key := range keys {
		rows, _ := w.Pool.Query(t.Context(), `SELECT id FROM inbox_message WHERE ordering_key = $1 ORDER BY id`, key)
		received, err := pgx.CollectRows(rows, pgx.RowTo[int64])
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(a.byKey[key], received) {
			t.Errorf("%s: the handler took %v, received was %v", key, a.byKey[key], received)
		}
	}
}
