//go:build system

package sources_test

import (
	"bytes"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// queryWorld is an instance with the unsigned source ipn, and a handler that keeps the queries that it gets.
type queryWorld struct {
	*rig.World
	*rig.Instance
	log bytes.Buffer // read it after the instance has stopped

	mu      sync.Mutex
	queries []string
}

func newQueryWorld(t *testing.T) *queryWorld {
	t.Helper()
	w := &queryWorld{World: rig.NewWorld(t)}
	w.Instance = w.Start(t, func(cfg *gateway.Config) { cfg.Log = zerolog.New(zerolog.SyncWriter(&w.log)) })
	w.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "ipn", "provider": "none", "access": rig.OpenURL,
		"settings": map[string]any{"message_id": "body:{sha256:body}"},
	}, nil)
	books := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.queries = append(w.queries, r.Header.Get("Inbox-Query"))
	})
	rig.RegisterHandler(t, w.Instance, "books", books.URL, nil)
	return w
}

// send sends a request with the query, and returns the number of its message.
func (w *queryWorld) send(t *testing.T, request *http.Request, query string, want int) string {
	t.Helper()
	request.URL.RawQuery = query
	response, err := http.DefaultClient.Do(request)
	if err != nil || response.Body.Close() != nil || response.StatusCode != want {
		t.Fatalf("POST ?%.80s = %+v, %v; want %d", query, response, err, want)
	}
	return response.Header.Get("Inbox-Message")
}

func (w *queryWorld) post(t *testing.T, query, body string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, w.Public+"/in/ipn", strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	return w.send(t, request, query, http.StatusOK)
}

// delivered waits until nothing is left to deliver, and compares the queries that the handler has got.
func (w *queryWorld) delivered(t *testing.T, want ...string) {
	t.Helper()
	rig.Eventually(t, "everything is delivered", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.mu.Lock()
	defer w.mu.Unlock()
	if got := slices.Sorted(slices.Values(w.queries)); !slices.Equal(got, want) {
		t.Fatalf("the handler got the queries %q, want %q", got, want)
	}
}

var threePayments = []string{"topic=payment&id=101", "topic=payment&id=102", "topic=payment&id=103"}

func TestQueryIsPartOfTheMessage(t *testing.T) {
	t.Parallel()
	w := newQueryWorld(t)
	var numbers []string
	for _, query := range threePayments {
		numbers = append(numbers, w.post(t, query+"&api_key=planted", ""))
	}
	w.Expect(t, 0, "sources change ipn --silent-after 24h")
	if again := w.post(t, "id=102&topic=payment", ""); again != numbers[1] {
		t.Errorf("the retry became message %s, want %s", again, numbers[1])
	}
	w.delivered(t, threePayments...)
	w.Quarantined(t, 0)
	w.Expect(t, 0, "messages get "+numbers[1], "Query: topic=payment&id=102\n")
	w.Expect(t, 0, "messages timeline "+numbers[1], "api_key looks like a credential")
	var found struct{ Items []client.Message }
	w.Call(t, http.MethodGet, "/messages?text=id%3D102", nil, &found)
	if len(found.Items) != 1 ||
		found.Items[0].ID != numbers[1] {
		t.Errorf("the search found %+v, want message %s", found.Items, numbers[1])
	}

	w.Expect(t, 0, "messages erase --text id=102 --reason 4711")
	w.post(t, threePayments[1], "")
	const stored = `SELECT count(*) FROM inbox_message WHERE position($1::bytea IN headers) > 0`
	for text, want := range map[string]int{"id=101": 1, "id=102": 0, "id=103": 1, "planted": 0} {
		if got := w.Count(t, stored, []byte(text)); got != want {
			t.Errorf("%d messages contain %s, want %d", got, text, want)
		}
	}
	if err := w.Stop(); err != nil || strings.Contains(w.log.String(), "topic=") {
		t.Errorf("the instance ended with %v, and its log must contain no query:\n%s", err, &w.log)
	}
	w.CheckClean(t)
}

// A source of an earlier release keeps its ids, so the second and the third payment wait in the quarantine.
func TestAnotherQueryIsKept(t *testing.T) {
	t.Parallel()
	w := newQueryWorld(t)
	w.Exec(t, `UPDATE source SET query_in_id = DEFAULT`)
	w.Expect(t, 0, "sources change ipn --silent-after 24h")
	first := w.post(t, threePayments[0], "")
	for _, query := range slices.Concat(threePayments, threePayments) {
		if got := w.post(t, query+"&api_key=planted", ""); got != first {
			t.Fatalf("?%s became message %s, want %s", query, got, first)
		}
	}
	w.delivered(t, threePayments[0])
	w.Expect(t, 0, "quarantine get "+w.Quarantined(t, 2)[0].ID, "topic=payment&id=103&api_key=***")

	// The other payments have the first one's id, but they are not copies of it.
	w.Expect(t, 0, "messages erase msg_"+first+" --reason 4711")
	w.post(t, "topic=payment&id=104", "")
	w.Quarantined(t, 3)
	w.Expect(t, 0, "messages erase --text id=104 --reason 4711")
	w.Quarantined(t, 2)

	w.Expect(t, 0, "quarantine verify --refused-for different_body")
	for _, query := range threePayments {
		w.post(t, query, "")
	}
	w.delivered(t, threePayments...)
	w.Quarantined(t, 0)
	w.Expect(t, 0, "messages erase --text id=102 --reason 4711")
	if got := w.Count(t, `SELECT count(*) FROM erased_message`); got != 2 {
		t.Errorf("%d messages are erased, want the first and the second payment", got)
	}
	w.CheckClean(t)
}

// A replay with another unsigned query creates no message, even if another body would.
func TestUnsignedQueryCreatesNoMessage(t *testing.T) {
	t.Parallel()
	w := newQueryWorld(t)
	w.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{rig.ShopSecret}, "settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "message_id": "{header:X-Id}",
			"duplicate": map[string]any{"own_message": true},
		},
	}, nil)
	postAll := func() {
		t.Helper()
		for n, body := range []string{"new", "new", "paid", "paid", "paid"} {
			w.send(t, rig.ShopRequest(t.Context(), w.Public, "m1", []byte(body)), "a="+strconv.Itoa(n+1), http.StatusOK)
		}
	}
	postAll()
	w.delivered(t, "a=1", "a=3")
	w.Quarantined(t, 3)
	w.Expect(t, 0, "quarantine verify --refused-for different_body")
	postAll()
	w.delivered(t, "a=1", "a=2", "a=3", "a=4", "a=5")
	w.Quarantined(t, 0)
	w.CheckClean(t)
}

// The query of a refused request is encrypted. An erasure searches it, and an accepted request keeps it.
func TestQueryOfRefusedRequests(t *testing.T) {
	t.Parallel()
	w := newQueryWorld(t)
	w.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{"an outdated secret"}, "settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "message_id": "{header:X-Id}",
		},
	}, nil)
	for _, name := range []string{"ada", "grace"} {
		query := "email=" + name + "%40example.com&api_key=planted&s=an+outdated+secret"
		w.send(t, rig.ShopRequest(t.Context(), w.Public, name, []byte("paid")), query, http.StatusUnauthorized)
	}
	w.Quarantined(t, 2)
	for _, text := range []string{"planted", "outdated", "ada@example.com"} {
		w.Expect(t, 0, "messages erase --reason 4711 --text "+text)
	}
	w.Quarantined(t, 1)
	w.Call(t, http.MethodPost, "/sources/shop/secrets", map[string]any{"secret": rig.ShopSecret}, nil)
	w.Expect(t, 0, "quarantine verify --source shop")
	w.delivered(t, "email=grace%40example.com")
}
