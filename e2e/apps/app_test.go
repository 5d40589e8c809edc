//go:build apps

// Package apps_test puts failing apps behind real instances with the default settings, in real time. It takes
// about 30 minutes, so it runs only with `.ci/run --long`. internal/core/retries tests the same apps in simulated time.
package apps_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestMain(m *testing.M) { rig.MainOfSlowTests(m) }

const secret = "whsec_c2VjcmV0IG9mIHRoZSB0ZXN0IGFwcHM"

// event is a Stripe event that overwrites the state of its object with its version.
type event struct {
	ID   string `json:"id"`
	Type string `json:"type"`
	Data struct {
		Object struct {
			ID      string `json:"id"`
			Kind    string `json:"object"`
			Version int    `json:"version"`
			Payment string `json:"payment_intent,omitempty"` // of a refund
		} `json:"object"`
	} `json:"data"`
}

// changes returns the object whose state the event overwrites.
func (e *event) changes() string { return cmp.Or(e.Data.Object.Payment, e.Data.Object.ID) }

func eventID(object string, version int) string { return fmt.Sprintf("evt_%s_%d", object, version) }

// The types of events. The app handles the first two.
const (
	created, updated = "customer.created", "customer.updated"
	ignored, unknown = "customer.deleted", "customer.source.expiring"
)

// app is behind one or two instances.
type app struct {
	t         *testing.T
	world     *rig.World
	processes []*rig.Process
	sender    *http.Client
	down      atomic.Bool

	mu         sync.Mutex
	versions   map[string]int // sent, by object
	newest     map[string]int // of the handled events
	state      map[string]int
	sentAt     map[string]time.Time // of the events that it is to handle
	doneAt     map[string]time.Time
	calls      map[string][]time.Time
	runs       int
	outOfOrder int
}

// answerFunc returns the status for an event. The app handles the event if that is 200.
type answerFunc func(*app, *event, http.ResponseWriter, *http.Request) int

// newApp connects an app.
func newApp(t *testing.T, instances int, answer answerFunc) *app {
	t.Parallel()
	a := emptyApp(t)
	server := httptest.NewServer(a.handler(answer))
	t.Cleanup(server.Close)
	a.start(instances).Say(t, 0, "connect", "stripe", "--to", server.URL, "--secret-file", rig.TempFile(t, secret))
	return a
}

func emptyApp(t *testing.T) *app {
	// Concurrent senders dial spare connections. inboxd closes one that has had no request for 10 s, and a POST that
	// takes it at that moment gets EOF. So the sender closes it first.
	transport := &http.Transport{MaxIdleConnsPerHost: 16, IdleConnTimeout: 5 * time.Second}
	return &app{
		t: t, sender: &http.Client{Transport: transport},
		versions: map[string]int{}, newest: map[string]int{}, state: map[string]int{},
		sentAt: map[string]time.Time{}, doneAt: map[string]time.Time{}, calls: map[string][]time.Time{},
	}
}

// start starts the instances, and returns the last.
func (a *app) start(instances int) *rig.Process {
	a.world = rig.NewWorld(a.t)
	for range instances {
		addresses := rig.FreeAddresses(a.t, 2)
		a.processes = append(a.processes, a.world.StartProcess(a.t, addresses[0], addresses[1]))
	}
	return a.processes[instances-1]
}

func (a *app) handler(answer answerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		var e event
		_ = json.Unmarshal(body, &e)
		a.mu.Lock()
		a.calls[e.ID] = append(a.calls[e.ID], time.Now())
		a.mu.Unlock()
		status := answer(a, &e, w, r)
		if status == http.StatusOK && e.Type != ignored {
			a.handle(&e)
		}
		w.WriteHeader(status)
	}
}

func (a *app) handle(e *event) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.runs++
	if e.Data.Object.Version < a.state[e.changes()] {
		a.outOfOrder++
	}
	a.state[e.changes()] = e.Data.Object.Version
	if a.doneAt[e.ID].IsZero() {
		a.doneAt[e.ID] = time.Now()
	}
}

// send posts the next event of an object.
func (a *app) send(object, eventType string) {
	e := event{Type: eventType}
	a.mu.Lock()
	a.versions[object]++
	e.Data.Object.ID, e.Data.Object.Kind, e.Data.Object.Version = object, "customer", a.versions[object]
	e.ID = eventID(object, a.versions[object])
	a.mu.Unlock()
	a.post(e)
}

// post sends an event to the last instance. The app is to handle it, unless its type is ignored or unknown, or the
// object's name begins with "bad" and the event is its first.
func (a *app) post(e event) {
	if e.Type != ignored && e.Type != unknown && !e.isBad() {
		a.mu.Lock()
		a.sentAt[e.ID] = time.Now()
		a.newest[e.changes()] = e.Data.Object.Version
		a.mu.Unlock()
	}
	body, _ := json.Marshal(e)
	url := a.processes[len(a.processes)-1].Public + "/in/stripe"
	r, _ := http.NewRequestWithContext(a.t.Context(), http.MethodPost, url, strings.NewReader(string(body)))
	r.Header.Set("Stripe-Signature", rig.StripeSignature(secret, time.Now(), body))
	response, err := a.sender.Do(r)
	if err != nil {
		a.t.Error(err)
		return
	}
	_ = response.Body.Close()
	if response.StatusCode != http.StatusOK {
		a.t.Errorf("%s is answered with %d", e.ID, response.StatusCode)
	}
}

func (e *event) isBad() bool {
	return strings.HasPrefix(e.Data.Object.ID, "bad") && e.Data.Object.Version == 1
}

// sendAll sends the events of each of n objects, in order for each object.
func (a *app) sendAll(prefix string, n int, types ...string) {
	const senders = 8
	var sending sync.WaitGroup
	for first := range senders {
		sending.Go(func() {
			for object := first; object < n; object += senders {
				for _, eventType := range types {
					a.send(fmt.Sprint(prefix, object), eventType)
				}
			}
		})
	}
	sending.Wait()
}

// await waits for all events that the app is to handle. It checks how long after they were sent, or after from, the
// events of the objects with the prefix were handled.
func (a *app) await(prefix string, from time.Time, limit time.Duration) {
	a.t.Helper()
	rig.Eventually(a.t, "the app has handled all events", func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		return len(a.doneAt) == len(a.sentAt)
	})
	a.mu.Lock()
	defer a.mu.Unlock()
	var longest time.Duration
	for id, sent := range a.sentAt {
		if sent.Before(from) {
			sent = from
		}
		if strings.HasPrefix(id, "evt_"+prefix) {
			longest = max(longest, a.doneAt[id].Sub(sent))
		}
	}
	a.t.Logf("the longest wait is %s", longest.Round(time.Second))
	if longest > limit {
		a.t.Errorf("an event has waited for %s, want at most %s", longest, limit)
	}
}

// wantStale checks how many objects don't have their newest state. inboxd must have noted the event that left each of
// them stale, because the finding order_broken and its replay start from these notes.
func (a *app) wantStale(most int) {
	a.t.Helper()
	a.world.CheckClean(a.t)
	a.mu.Lock()
	defer a.mu.Unlock()
	stale, calls := 0, 0
	for object, version := range a.newest {
		if a.state[object] == version {
			continue
		}
		stale++
		const noted = `SELECT count(*) FROM order_break JOIN inbox_message USING (id, received_at) WHERE message_id = $1`
		last := eventID(object, a.state[object])
		rig.Eventually(a.t, "inboxd has noted that "+last+" has left its object stale", func() bool {
			return a.world.Count(a.t, noted, last) > 0
		})
	}
	for _, times := range a.calls {
		calls += len(times)
	}
	a.t.Logf("%d of %d objects are stale, after %d requests for %d events", stale, len(a.newest), calls, len(a.calls))
	if stale > most {
		a.t.Errorf("%d objects are stale, want at most %d", stale, most)
	}
}
