package delivery_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
)

// TestRetriesWhileNothingIsAccepted: a message behind a failed one then gets only the retries of its first 45 s.
func TestRetriesWhileNothingIsAccepted(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		change  func(*passingApp)
		retried bool
	}{
		"nothing changes":         {func(*passingApp) {}, false},
		"another key is accepted": {func(a *passingApp) { a.send("b1") }, true},
		"no processor reports": {func(a *passingApp) {
			a.unreported = true
			a.Exec(a.t, `DELETE FROM handler_activity`)
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			a := newPassingApp(t)
			waitWithoutSamples := func() {
				for range 20 {
					a.Exec(t, ageRows, 15*time.Second)
					a.review()
				}
			}
			a.send("a1! a2! a3!")
			waitWithoutSamples()
			oldest, newest := a.runs["a1!"], a.runs["a3!"]
			test.change(a)
			waitWithoutSamples()
			if a.runs["a1!"] == oldest || newest < 2 || (a.runs["a3!"] > newest) != test.retried {
				t.Errorf("a1 and a3 ran %d and %d times in five minutes, and in ten: %v", oldest, newest, a.runs)
			}
			a.CheckClean(t)
		})
	}
	t.Run("a sample finds a message that is accepted now", func(t *testing.T) {
		a := newPassingApp(t)
		a.send("a1! a2!")
		a.wait(2 * time.Minute)
		a.names[2] = "a2"
		a.wait(time.Minute + retries.SampleEvery)
		a.want("a2")
	})
}

// TestAnOutageBehindPassedMessages: the oldest always fail, so only a check of a4 can show the end of the outage.
func TestAnOutageBehindPassedMessages(t *testing.T) {
	a := newPassingApp(t)
	a.backoff.Base = time.Hour
	for n := range 15 { // more than a decision reads by the time of their retry
		a.store(fmt.Sprintf("a%d!", 10+n))
	}
	a.send("a3")
	a.wait(time.Minute)
	a.outage = 502
	a.breakerOpen = true
	a.send("a4")
	a.Exec(t, `UPDATE delivery SET first_failed_at = now() - interval '1 h' WHERE last_failure = 'down'`)
	a.outage = 0
	a.send("a5")
	a.wait(2 * time.Minute)
	a.want("a3 a4 a5")
}
