package delivery_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// newConnectedApp has the pass_after of a new handler.
func newConnectedApp(t *testing.T) *passingApp {
	a := newPassingApp(t)
	a.Exec(t, `UPDATE handler SET pass_after = '5 s'`)
	a.refresh()
	return a
}

func TestWhatHoldsUpAKey(t *testing.T) {
	t.Parallel()
	t.Run("a time that the app names for one message doesn't", func(t *testing.T) {
		a := newConnectedApp(t)
		a.outage = 500
		a.askedFor = time.Hour
		a.send("a1 a2 a3 a4 a5~")
		a.wait(10 * time.Second)
		a.want("a5~")
		a.wait(time.Minute)
		if a.requests != 5 {
			t.Errorf("an attempt came before its time: %v", a.runs)
		}
	})
	t.Run("429 does for 36 retries", func(t *testing.T) {
		a := newConnectedApp(t)
		a.outage = 429
		a.backoff.Cap = a.backoff.Base
		a.Exec(t, `UPDATE handler SET backoff_base = $1, backoff_cap = $1`, a.backoff.Base)
		a.refresh()
		a.send("a1 a2~")
		a.wait(35 * a.backoff.Base)
		a.want("")
		a.wait(5 * time.Second)
		a.want("a2~")
	})
	t.Run("a rejection does for 45 s if other keys fail", func(t *testing.T) {
		a := newConnectedApp(t)
		a.othersFail = true
		a.send("a1! a2")
		a.othersFail = false
		a.wait(35 * time.Second)
		a.want("")
		a.wait(10 * time.Second)
		a.want("a2")
	})
}

func TestFewRetriesGetNoExtraAttempts(t *testing.T) {
	t.Parallel()
	t.Run("checks and samples", func(t *testing.T) {
		a := newConnectedApp(t)
		a.maxRetries = 1
		a.backoff.Base = 10 * time.Minute
		a.send("a1! -1! a2")
		a.wait(time.Minute)
		a.send("a3")
		a.want("a2 a3")
		if a.requests != 4 {
			t.Errorf("the attempts are %v, want one of each", a.runs)
		}
	})
	t.Run("except after a refused connection", func(t *testing.T) {
		a := newConnectedApp(t)
		a.maxRetries = 1
		a.backoff.Base = 10 * time.Minute
		a.outage = -1
		a.send("a1 a2")
		a.wait(2 * time.Minute)
		a.outage = 0
		a.wait(time.Minute)
		a.want("a1 a2")
	})
	t.Run("a breaker closes", func(t *testing.T) {
		a := newConnectedApp(t)
		a.maxRetries = 1
		a.backoff.Base = 10 * time.Minute
		a.outage = 502
		a.send("-1!")
		a.outage = 0
		a.Exec(t, ageRows, time.Minute)
		if _, err := a.Hasten(t.Context(), a.HandlerID, inbox.Place{}, nil, 10); err != nil {
			t.Fatal(err)
		}
		a.review()
		if parked := a.Value(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`); parked != 1 {
			t.Errorf("the delivery isn't parked after its attempts %v", a.runs)
		}
	})
}
