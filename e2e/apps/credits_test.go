//go:build apps

package apps_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// creditApp sells credits. It acts on each previous_attributes, and remembers no ids.
type creditApp struct {
	url string

	mu        sync.Mutex
	credits   map[string]int       // by customer
	accepted  map[string]int       // by event; only the test reads it
	firstCall map[string]time.Time // by event
	downUntil time.Time
}

// creditEvent is what the app reads of an event. The test tells it in rejected_for how long to fail.
type creditEvent struct {
	ID          string
	RejectedFor time.Duration `json:"rejected_for"`
	Data        struct {
		Object   struct{ Customer string }
		Previous map[string]any `json:"previous_attributes"`
	}
}

func newCreditApp(t *testing.T) *creditApp {
	a := &creditApp{credits: map[string]int{}, accepted: map[string]int{}, firstCall: map[string]time.Time{}}
	server := httptest.NewServer(a)
	t.Cleanup(server.Close)
	a.url = server.URL
	return a
}

func (a *creditApp) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var e creditEvent
	if err := json.NewDecoder(r.Body).Decode(&e); err != nil || e.Data.Object.Customer == "" { // a ping
		return
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	a.firstCall[e.ID] = cmp.Or(a.firstCall[e.ID], time.Now())
	switch {
	case time.Now().Before(a.downUntil):
		w.WriteHeader(http.StatusBadGateway)
	case time.Since(a.firstCall[e.ID]) < e.RejectedFor:
		w.WriteHeader(http.StatusInternalServerError)
	default:
		a.accepted[e.ID]++
		a.credits[e.Data.Object.Customer] += 100 * len(e.Data.Previous)
	}
}

func (a *creditApp) stopFor(outage time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.downUntil = time.Now().Add(outage)
}

func (a *creditApp) state() (credits, accepted map[string]int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return maps.Clone(a.credits), maps.Clone(a.accepted)
}

// feed posts an event as its provider would, and reports whether the app has accepted it.
func (a *creditApp) feed(t *testing.T, body []byte) bool {
	r, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, a.url, bytes.NewReader(body))
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	return response.StatusCode == http.StatusOK
}

// creditStory returns a checkout and an upgrade, in the order of sending. Of three customers, one has its checkout
// swapped by the provider, and one has its invoice rejected until the upgrade has passed it.
func creditStory(customer int, began time.Time) [][]byte {
	event := func(n, second int, eventType, previous string, rejectedFor time.Duration) []byte {
		object := fmt.Sprintf(`"object": "subscription", "id": "sub_%d"`, customer)
		if eventType == "invoice.paid" {
			object = fmt.Sprintf(`"object": "invoice", "id": "in_%[1]d", "subscription": "sub_%[1]d"`, customer)
		}
		return fmt.Appendf(nil, `{"id": "evt_%d_%d", "type": %q, "created": %d, "rejected_for": %d,
"data": {"object": {%s, "customer": "cus_%d"}, "previous_attributes": {%s}}}`,
			customer, n, eventType, began.Unix()+int64(second), rejectedFor, object, customer, previous)
	}
	created := event(1, 0, "customer.subscription.created", "", 0)
	paid := event(2, 0, "customer.subscription.updated", `"status": "incomplete"`, 0)
	upgraded := event(4, 60, "customer.subscription.updated", `"quantity": 1`, 0)

	switch customer % 3 {
	case 1:
		return [][]byte{paid, created}
	case 2:
		return [][]byte{created, paid, event(3, 1, "invoice.paid", "", 20*time.Second), upgraded}
	}
	return [][]byte{created, paid, event(3, 1, "invoice.paid", "", 0), upgraded}
}

// TestAnAppThatActsOnEachChange compares an app behind inboxd with a twin that its provider feeds. The second half of
// the customers meets an outage.
func TestAnAppThatActsOnEachChange(t *testing.T) {
	t.Parallel()
	const customers = 36
	app, twin := newCreditApp(t), newCreditApp(t)
	s := &subscriptionApp{t: t, world: rig.NewWorld(t)}
	s.world.Program = *otherProgram
	addresses := rig.FreeAddresses(t, 2)
	s.process = s.world.StartProcess(t, addresses[0], addresses[1])
	s.command("connect", "stripe", "--to", app.url, "--secret-file", rig.TempFile(t, secret))

	events := 0
	for half, outage := range []time.Duration{0, 30 * time.Second} {
		app.stopFor(outage)
		twin.stopFor(outage)
		var toRetry [][]byte
		for n := range customers / 2 {
			for _, body := range creditStory(half*customers/2+n, time.Now().Add(-time.Hour)) {
				events++
				if status, _ := rig.PostStripe(t, &s.process.Instance, "stripe", secret, body); status != http.StatusOK {
					t.Fatalf("inboxd has answered %d", status)
				}
				if !twin.feed(t, body) {
					toRetry = append(toRetry, body)
				}
			}
		}

		for _, body := range toRetry {
			rig.Eventually(t, "the twin accepts the provider's retry", func() bool { return twin.feed(t, body) })
		}
		rig.Eventually(t, "the app has each event", func() bool {
			_, accepted := app.state()
			return len(accepted) == events
		})
	}
	<-time.After(quietFor)

	credits, accepted := app.state()
	maps.DeleteFunc(accepted, func(_ string, times int) bool { return times == 1 })
	if len(accepted) > 0 {
		t.Errorf("the app has accepted %d of %d events more than once: %v", len(accepted), events, accepted)
	}
	if want, _ := twin.state(); !maps.Equal(credits, want) {
		t.Errorf("the customers have the credits %v, and at the twin %v", credits, want)
	}
	if *otherProgram == "" { // the trouble has overwritten states
		s.process.Finding(t, "order_swapped")
		s.process.Finding(t, "order_broken")
	}
}
