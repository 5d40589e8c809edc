package delivery_test

import (
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// takeIn stores a message that has waited in the spool for an hour, by a clock that differs from the database's. It
// returns the spacing that the transaction has set.
func (a *passingApp) takeIn(name string, clockAhead time.Duration) time.Duration {
	a.Exec(a.t, `DELETE FROM spooled_ids`)
	m := a.Ordered(name, name[:1])
	m.Headers = m.Headers.WithSpooled(time.Hour)
	m.ReceivedAt = time.Now().Add(clockAhead - time.Hour)
	a.names[a.MustInsert(a.t, m)[0].ID] = name

	return time.Duration(a.Value(a.t, `
SELECT coalesce(max(extract(epoch FROM spaced_until - taken_at) * 1e9), 0)::bigint FROM lane, spooled_ids`))
}

// newSpoolingApp adds a column that has the time of the transaction which stores a spooled message.
func newSpoolingApp(t *testing.T) *passingApp {
	a := newPassingApp(t)
	a.Exec(t, `ALTER TABLE spooled_ids ADD COLUMN taken_at timestamptz DEFAULT now()`)
	return a
}

// TestASpooledMessageWaitsForTheNext: the next message of its key may be in a later transaction.
func TestASpooledMessageWaitsForTheNext(t *testing.T) {
	t.Parallel()
	clocks := map[string]time.Duration{"the same clock": 0, "a clock that is ahead": 30 * time.Minute}
	for name, clockAhead := range clocks {
		t.Run(name, func(t *testing.T) {
			a := newSpoolingApp(t)
			if got := a.takeIn("a1", clockAhead); got != retries.MaxSpacing || a.Value(t, spacedEarly) > 0 {
				t.Fatalf("the lane waits for %s, want %s before its head", got, retries.MaxSpacing)
			}

			a.Exec(t, prolongSpacings)
			wait, err := browse.WhyWaiting(t.Context(), a.Pool, a.head())
			if err != nil || !strings.Contains(wait.Reason, "spacing") {
				t.Errorf("WhyWaiting = %+v, %v, want the spacing", wait, err)
			}
		})
	}
}

// The result of the message in flight may have been judged before the spooled one was committed.
func TestASpooledMessageWaitsBehindOneInFlight(t *testing.T) {
	a := newSpoolingApp(t)
	a.store("a1")
	first := a.MustClaim(t, 1)[0]
	if got := a.takeIn("a2", 0); got != retries.MaxSpacing {
		t.Fatalf("the lane waits for %s, want %s", got, retries.MaxSpacing)
	}

	a.Exec(t, `UPDATE lane SET spaced_until = now() + interval '1 h'`)
	a.MustRecord(t, storetest.Done(first))
	a.wantNothingDue()
}

func TestTheSpoolHoldsUpNoLongerBacklog(t *testing.T) {
	a := newSpoolingApp(t)
	a.store("a1", "a2")
	if got := a.takeIn("a3", 0); got != 0 || len(a.MustClaim(t, 1)) != 1 {
		t.Errorf("the lane waits for %s, although its next message is known", got)
	}
}

func TestTheSpoolHoldsUpNoStrictHandler(t *testing.T) {
	a := newSpoolingApp(t)
	a.Exec(t, `UPDATE handler SET pass_rejected = false`)
	a.refresh()
	if got := a.takeIn("a1", 0); got != 0 || len(a.MustClaim(t, 1)) != 1 {
		t.Errorf("the lane waits for %s", got)
	}
}

// Fetched messages arrive together. They are spaced only if their key has become quiet before the first is sent.
func TestFetchedMessagesWaitUntilTheirKeyIsQuiet(t *testing.T) {
	a := newPassingApp(t)
	batch := []inbox.Message{a.Ordered("a1", "a"), a.Ordered("a2", "a")}
	for i := range batch {
		batch[i].Headers = batch[i].Headers.WithFetched("api.example", 1)
	}
	a.MustInsert(t, batch...)

	waited := time.Duration(a.Value(t, `
SELECT (extract(epoch FROM next_retry_time - received_at) * 1e9)::bigint FROM delivery WHERE status = 'PENDING'`))
	first := &inbox.Result{OrderingKey: "a", Verdict: inbox.VerdictDone}
	first.Ended = first.ReceivedAt.Add(waited)
	got := retries.Spacing(&inbox.Handler{PassRejected: true}, first, retries.Successor{QuietFor: waited})
	if got != time.Second {
		t.Errorf("the first message waits for %s, and the second then for %s, want 1s", waited, got)
	}
}
