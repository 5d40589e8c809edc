//go:build apps

package apps_test

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// The run of TestAnOutageInEachWay.
const (
	objects     = 300
	traffic     = 80 * time.Second
	outageFrom  = 25 * time.Second
	outageLasts = 25 * time.Second
)

// TestAnOutageInEachWay sends the same 1,100 events to an app from connect, and to one from the plain commands. Each
// app answers 503 for 25 s, and 500 to 3% of the other attempts. With -v, it prints how many objects end stale.
func TestAnOutageInEachWay(t *testing.T) {
	t.Parallel()
	for way, commands := range map[string][]string{
		"connect": {"connect stripe --secret-file SECRET --to URL"},
		"plain": {
			"sources create stripe --provider stripe --secret-file SECRET", "handlers create app --source stripe --to URL",
		},
	} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			a := emptyApp(t)
			server := httptest.NewServer(a.handler(flakyOrDown))
			t.Cleanup(server.Close)
			p := a.start(1)
			fill := strings.NewReplacer("SECRET", rig.TempFile(t, secret), "URL", server.URL)
			for _, command := range commands {
				p.Expect(t, 0, fill.Replace(command))
			}

			began := time.Now()
			for _, e := range shopEvents() {
				<-time.After(time.Until(began.Add(e.at)))
				a.down.Store(e.at >= outageFrom && e.at < outageFrom+outageLasts)
				a.post(e.event)
			}
			a.await("", time.Time{}, rig.Patience)
			a.wantStale(objects / 30)
		})
	}
}

// flakyOrDown fails by the event's id and the attempt's number, so that both apps fail alike.
func flakyOrDown(a *app, e *event, _ http.ResponseWriter, _ *http.Request) int {
	if a.down.Load() {
		return http.StatusServiceUnavailable
	}
	a.mu.Lock()
	attempt := len(a.calls[e.ID])
	a.mu.Unlock()
	hash := fnv.New64()
	fmt.Fprint(hash, e.ID)
	if rand.New(rand.NewPCG(hash.Sum64(), uint64(attempt))).IntN(100) < 3 {
		return http.StatusInternalServerError
	}
	return http.StatusOK
}

type timedEvent struct {
	at time.Duration
	event
}

// shopEvents returns the events of 200 payments and 100 subscriptions, in the order of their times. The last event of
// a payment is about its refund, which has an id of its own.
func shopEvents() (events []timedEvent) {
	const longestGap = 8 * time.Second
	random := rand.New(rand.NewPCG(1, 2))
	for n := range objects {
		object := fmt.Sprint("pi_", n)
		types := []string{"payment_intent.created", "payment_intent.processing", "payment_intent.succeeded", "refund.created"}
		if n%3 == 0 {
			object = fmt.Sprint("sub_", n)
			types = []string{"customer.subscription.created", "customer.subscription.updated", "customer.subscription.deleted"}
		}

		at := time.Duration(random.Int64N(int64(traffic - 3*longestGap)))
		for step, eventType := range types {
			events = append(events, timedEvent{at, shopEvent(object, eventType, step+1)})
			at += time.Duration(random.Int64N(int64(longestGap)))
		}
	}
	slices.SortStableFunc(events, func(a, b timedEvent) int { return cmp.Compare(a.at, b.at) })
	return events
}

func shopEvent(object, eventType string, version int) event {
	e := event{ID: eventID(object, version), Type: eventType}
	e.Data.Object.ID = object
	e.Data.Object.Version = version
	e.Data.Object.Kind, _, _ = strings.Cut(strings.TrimPrefix(eventType, "customer."), ".")
	if e.Data.Object.Kind == "refund" {
		e.Data.Object.ID = "re_of_" + object
		e.Data.Object.Payment = object
	}
	return e
}
