//go:build apps

package apps_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
)

// These apps work, apart from one event or one moment. The tests limit what inboxd's retries cost them.

const badEvent = "evt_bad_1"

// inBothSetUps runs a test with one instance, and with two of which the leader is killed after 130 s.
func inBothSetUps(
	t *testing.T, answer func(*app, *event, http.ResponseWriter, *http.Request) int, test func(a *app, began time.Time),
) {
	t.Parallel()
	t.Run("one instance", func(t *testing.T) { test(newApp(t, 1, answer), time.Now()) })
	t.Run("two instances and a kill", func(t *testing.T) {
		a := newApp(t, 2, answer)
		defer time.AfterFunc(130*time.Second, a.processes[0].Kill).Stop()
		test(a, time.Now())
	})
}

// sendEvery sends events at a steady pace. object names the object of each.
func (a *app) sendEvery(gap, span time.Duration, object func(n int) string) {
	began := time.Now()
	for n := range int(span / gap) {
		a.send(object(n), updated)
		<-time.After(time.Until(began.Add(time.Duration(n+1) * gap)))
	}
}

func badKey(int) string    { return "bad" }
func ownKeys(n int) string { return fmt.Sprint("cus", n) }

// wantRuns checks how often the app got the bad event in a span of time.
func (a *app) wantRuns(began time.Time, from, to time.Duration, most int) {
	a.t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	var runs []time.Duration
	for _, at := range a.calls[badEvent] {
		if age := at.Sub(began); from <= age && age < to {
			runs = append(runs, age.Round(time.Second))
		}
	}
	a.t.Logf("from %s to %s, the bad event ran %d times: %v", from, to, len(runs), runs)
	if len(runs) == 0 || len(runs) > most {
		a.t.Errorf("want 1 to %d runs", most)
	}
}

// wantCaughtUp checks that at the given time, the app had handled all events that were older than lag.
func (a *app) wantCaughtUp(at time.Time, lag time.Duration) {
	a.t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	sent, handled := 0, 0
	for id, sentAt := range a.sentAt {
		if at.Sub(sentAt) > lag {
			sent++
			if done := a.doneAt[id]; !done.IsZero() && done.Before(at) {
				handled++
			}
		}
	}
	a.t.Logf("%d of %d events had arrived", handled, sent)
	if handled < sent || sent == 0 {
		a.t.Errorf("the app was more than %s behind", lag)
	}
}

func TestABadEventInAQuietKey(t *testing.T) {
	inBothSetUps(t, answerBad(http.StatusInternalServerError), func(a *app, began time.Time) {
		a.send("bad", updated)
		a.sendEvery(5*time.Second, 8*time.Minute, ownKeys)
		a.wantRuns(began, 3*time.Minute, 8*time.Minute, 6)
		a.wantCaughtUp(time.Now(), 10*time.Second)
	})
}

func TestABadEventInAnActiveKey(t *testing.T) {
	t.Parallel()
	for _, takes := range []time.Duration{0, 3 * time.Second} {
		answer := func(_ *app, e *event, _ http.ResponseWriter, _ *http.Request) int {
			if !e.isBad() {
				return http.StatusOK
			}
			<-time.After(takes)
			return http.StatusInternalServerError
		}
		t.Run(fmt.Sprint("it fails after ", takes), func(t *testing.T) {
			inBothSetUps(t, answer, func(a *app, began time.Time) {
				a.sendEvery(time.Second, 10*time.Minute, badKey)
				a.wantCaughtUp(began.Add(retries.Grace+time.Minute), 10*time.Second)
				a.wantCaughtUp(time.Now(), 10*time.Second)
				a.wantRuns(began, 3*time.Minute, 8*time.Minute, 6)
				a.wantRuns(began, 0, 10*time.Minute, 25)
				a.await("", time.Now(), time.Minute)
				a.wantStale(0)
			})
		})
	}
}

// slowly hangs on the bad event, and while the app is down.
func slowly(takes time.Duration) func(*app, *event, http.ResponseWriter, *http.Request) int {
	return func(a *app, e *event, _ http.ResponseWriter, r *http.Request) int {
		if e.isBad() || a.down.Load() {
			<-r.Context().Done()
			return http.StatusGatewayTimeout
		}
		<-time.After(takes)
		return http.StatusOK
	}
}

func TestOneEventHangsAtASlowApp(t *testing.T) {
	inBothSetUps(t, slowly(12*time.Second), func(a *app, _ time.Time) {
		a.send("bad", updated)
		a.sendEvery(2*time.Second, 6*time.Minute, ownKeys)
		a.wantCaughtUp(time.Now(), 20*time.Second)
	})
}

func TestASlowAppStalls(t *testing.T) {
	inBothSetUps(t, slowly(21*time.Second), func(a *app, _ time.Time) {
		const begins, ends = time.Minute, time.Minute + 45*time.Second
		time.AfterFunc(begins, func() { a.down.Store(true) })
		time.AfterFunc(ends, func() { a.down.Store(false) })
		a.sendEvery(4*time.Second, ends+5*time.Minute, ownKeys)
		a.mu.Lock()
		defer a.mu.Unlock()
		handled := 0
		for _, at := range a.doneAt {
			if time.Since(at) < time.Minute {
				handled++
			}
		}
		a.t.Logf("in the fifth minute after the stall, the app handled %d events", handled)
		if handled < 14 {
			a.t.Error("want the 15 that arrive in a minute, give or take one")
		}
	})
}

func TestOneEventAlwaysAsksForTime(t *testing.T) {
	answer := func(_ *app, e *event, w http.ResponseWriter, _ *http.Request) int {
		if !e.isBad() {
			return http.StatusOK
		}
		w.Header().Set("Retry-After", "5")
		return http.StatusServiceUnavailable
	}
	inBothSetUps(t, answer, func(a *app, began time.Time) {
		a.sendEvery(2*time.Second, 5*time.Minute, badKey)
		a.wantCaughtUp(began.Add(retries.Grace+30*time.Second), 10*time.Second)
		a.wantCaughtUp(time.Now(), 10*time.Second)
		a.wantRuns(began, 0, 5*time.Minute, 25)
		a.mu.Lock()
		defer a.mu.Unlock()
		for n, at := range a.calls[badEvent][1:] {
			if gap := at.Sub(a.calls[badEvent][n]); gap < 5*time.Second {
				a.t.Errorf("attempt %d came %s after the one before", n+2, gap)
			}
		}
	})
}

// TestActiveKeysThroughAnOutage: new events keep coming while the failed ones of their keys pause.
func TestActiveKeysThroughAnOutage(t *testing.T) {
	proxy := func(a *app, _ *event, _ http.ResponseWriter, _ *http.Request) int {
		if a.down.Load() {
			return http.StatusBadGateway
		}
		return http.StatusOK
	}
	inBothSetUps(t, proxy, func(a *app, began time.Time) {
		const outage = 7 * time.Minute
		a.down.Store(true)
		time.AfterFunc(outage, func() { a.down.Store(false) })
		a.sendEvery(time.Second, outage+time.Minute, func(n int) string { return ownKeys(n % 4) })
		a.await("", began.Add(outage), 5*time.Minute)
		a.wantStale(0)
		a.mu.Lock()
		defer a.mu.Unlock()
		if a.outOfOrder > 0 {
			a.t.Errorf("%d events came after newer ones", a.outOfOrder)
		}
	})
}
