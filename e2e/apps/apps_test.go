//go:build apps

package apps_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// withoutDatabase answers 500 while the app is down, but 200 to the type that it ignores.
func withoutDatabase(a *app, e *event, _ http.ResponseWriter, _ *http.Request) int {
	if a.down.Load() && e.Type != ignored {
		return http.StatusInternalServerError
	}
	return http.StatusOK
}

func answerBad(status int) func(*app, *event, http.ResponseWriter, *http.Request) int {
	return func(_ *app, e *event, _ http.ResponseWriter, r *http.Request) int {
		switch {
		case !e.isBad():
			return http.StatusOK
		case status == http.StatusGatewayTimeout:
			<-r.Context().Done()
		}
		return status
	}
}

// TestDatabaseIsDown also kills the first instance, which is the leader.
func TestDatabaseIsDown(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		objects         int
		outage, catchUp time.Duration
	}{
		{20, 150 * time.Second, time.Minute}, {20, 400 * time.Second, time.Minute}, {6000, 400 * time.Second, rig.Patience},
	} {
		t.Run(fmt.Sprint(5*test.objects, " events for ", test.outage), func(t *testing.T) {
			a := newApp(t, 2, withoutDatabase)
			a.down.Store(true)
			recovery := time.After(test.outage)
			a.sendAll("cus", test.objects, created, updated, ignored, updated, updated)
			<-time.After(70 * time.Second)
			a.processes[0].Kill()
			<-recovery
			a.down.Store(false)
			a.await("", time.Now(), test.catchUp+test.outage/3) // no new event comes, so the pause applies
			a.wantStale(1)
		})
	}
}

func TestThirtyBadEvents(t *testing.T) {
	t.Parallel()
	for status, limit := range map[int]time.Duration{502: time.Minute, 504: 4 * time.Minute} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			a := newApp(t, 2, answerBad(status))
			a.sendAll("bad", 30, updated)
			for n := range 40 {
				a.send(fmt.Sprint("cus", n), updated)
				<-time.After(5 * time.Second)
			}
			a.await("cus", time.Time{}, limit)
			a.wantStale(0)
		})
	}
}

func TestOneBadEventAtAQuietApp(t *testing.T) {
	t.Parallel()
	for status, limit := range map[int]time.Duration{502: 2 * time.Minute, 504: 4 * time.Minute} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			a := newApp(t, 2, answerBad(status))
			a.sendAll("bad", 1, created, updated)
			a.await("", time.Time{}, limit)
			a.wantStale(0)
		})
	}
}

func TestTwoEventsAreGone(t *testing.T) {
	a := newApp(t, 2, answerBad(http.StatusGone))
	a.send("first", created)
	a.await("", time.Time{}, rig.Patience)
	a.sendAll("bad", 2, updated)
	<-time.After(20 * time.Second) // for their retries
	a.sendAll("cus", 40, created)
	a.await("", time.Time{}, time.Minute)
	a.wantStale(0)
}

func TestRetryAfter(t *testing.T) {
	a := newApp(t, 2, func(a *app, _ *event, w http.ResponseWriter, _ *http.Request) int {
		if !a.down.Load() {
			return http.StatusOK
		}
		w.Header().Set("Retry-After", "300")
		return http.StatusServiceUnavailable
	})
	a.down.Store(true)
	a.sendAll("cus", 12, created, updated)
	asked := time.Now().Add(300 * time.Second)
	<-time.After(280 * time.Second)
	a.mu.Lock()
	for id, calls := range a.calls {
		if len(calls) > 1 {
			t.Errorf("%s was sent %d times before its Retry-After", id, len(calls))
		}
	}
	a.mu.Unlock()
	a.down.Store(false)
	a.await("", asked, 90*time.Second) // the breaker's pause can come on top
	a.wantStale(0)
}

func TestAThirdOfABusyKeyIsRejected(t *testing.T) {
	a := newApp(t, 2, func(_ *app, e *event, _ http.ResponseWriter, _ *http.Request) int {
		if e.Type == unknown {
			return http.StatusBadRequest
		}
		return http.StatusOK
	})
	began := time.Now()
	for n := range 60 {
		a.send("cus", []string{unknown, updated, updated}[n%3])
		<-time.After(5 * time.Second)
	}
	a.await("", began.Add(time.Minute), 20*time.Second)
	a.wantStale(0)
}

// TestOneWorker: each instance sends ten requests before any is answered, and the app gets to seven of them in time.
// The rest run twice. With two instances, so do a few that are sent before the first timeout.
func TestOneWorker(t *testing.T) {
	t.Parallel()
	const events = 60
	for instances, repeats := range map[int]int{1: 4, 2: 26} {
		t.Run(fmt.Sprint(instances, " instances"), func(t *testing.T) {
			var worker sync.Mutex
			a := newApp(t, instances, func(*app, *event, http.ResponseWriter, *http.Request) int {
				worker.Lock()
				defer worker.Unlock()
				<-time.After(4 * time.Second)
				return http.StatusOK
			})
			a.sendAll("cus", events, created)
			<-time.After(events * 4 * time.Second)
			rig.Eventually(t, "all deliveries are done", func() bool {
				return a.world.Count(t, `SELECT count(*) FROM delivery`) == 0
			})
			a.wantStale(0)
			a.mu.Lock()
			defer a.mu.Unlock()
			t.Logf("%d events ran %d times", events, a.runs)
			if a.runs > events+repeats {
				t.Errorf("want at most %d repeats", repeats)
			}
		})
	}
}

// TestAnOutageBehindARejectedType: the app always rejects 70 % of its events, which is a critical incident already.
func TestAnOutageBehindARejectedType(t *testing.T) {
	a := newApp(t, 1, func(a *app, e *event, _ http.ResponseWriter, _ *http.Request) int {
		if a.down.Load() || e.Type == unknown {
			return http.StatusInternalServerError
		}
		return http.StatusOK
	})
	var notices rig.LockedBuffer
	oncall := rig.NewDownstream(t, func(_ http.ResponseWriter, _ *http.Request, body []byte) {
		_, _ = notices.Write(body)
	})
	a.processes[0].Say(t, 0, "handlers", "create", "oncall", "--to", oncall.URL, "--source", "inboxd")
	sent := 0
	sendUntil := func(text string) {
		rig.Eventually(t, "a notice says "+text, func() bool {
			sent++
			eventType := unknown
			if sent%10 < 3 {
				eventType = updated
			}
			a.send(fmt.Sprint("cus", sent%50), eventType)
			return strings.Contains(notices.String(), text)
		})
	}
	sendUntil(`These types fail: \"` + unknown)
	a.down.Store(true)
	sendUntil("another problem (none_gets_through)")
	t.Log(notices.String())
}
