package delivery_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// lateAnswer accepts a message that arrived a gap before the next one. The time of the answer is in the future, so the
// store counts from its own time, however slow the test is.
func lateAnswer(c inbox.Claim, gap time.Duration) inbox.Result {
	r := storetest.Done(c)
	r.ReceivedAt = c.ReceivedAt.Add(-gap)
	r.Ended = c.ReceivedAt.Add(24 * time.Hour)
	r.Duration = 0
	return r
}

// spacedEarly counts the heads that are due before their lane's spacing ends. A probe may go to the front of the queue
// once it has ended.
const spacedEarly = `
SELECT count(*) FROM lane AS l JOIN delivery AS d ON (d.id, d.handler_id) = (l.head, l.handler_id)
WHERE d.next_retry_time < l.spaced_until AND (d.probe_until IS NULL OR l.spaced_until > now())`

// prolongSpacings moves the ends of the spacings out of reach, so that a test's speed doesn't matter.
const prolongSpacings = `
WITH prolonged AS (
    UPDATE lane SET spaced_until = now() + interval '1 h' WHERE spaced_until IS NOT NULL RETURNING *
)
UPDATE delivery AS d SET next_retry_time = greatest(d.next_retry_time, l.spaced_until)
FROM prolonged AS l WHERE (d.id, d.handler_id) = (l.head, l.handler_id)`

// space accepts a claim with the longest spacing, and prolongs that.
func (a *passingApp) space(c inbox.Claim) {
	a.t.Helper()
	if got := a.MustRecord(a.t, lateAnswer(c, time.Minute))[0].Spacing; got != retries.MaxSpacing {
		a.t.Fatalf("the spacing is %s, want %s", got, retries.MaxSpacing)
	}
	if a.Value(a.t, spacedEarly) > 0 {
		a.t.Fatal("the next delivery is due before the spacing ends")
	}
	a.Exec(a.t, prolongSpacings)
}

func (a *passingApp) wantNothingDue() {
	a.t.Helper()
	for _, c := range a.MustClaim(a.t, 10) {
		a.t.Errorf("%s is claimed during the spacing", a.names[c.Message])
	}
	a.CheckClean(a.t)
}

// head returns the head of the only lane.
func (a *passingApp) head() inbox.DeliveryID {
	return inbox.DeliveryID{Message: a.Value(a.t, `SELECT head FROM lane`), Handler: a.HandlerID}
}

func TestABacklogIsSpaced(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		messages  int
		gap, want time.Duration
	}{
		"nothing follows":      {1, time.Minute, 0},
		"half of the gap":      {2, 3 * time.Second, 1500 * time.Millisecond},
		"five behind the next": {7, time.Minute, 2 * time.Second},
		"six behind the next":  {8, time.Minute, 0},
	} {
		t.Run(name, func(t *testing.T) {
			a := newPassingApp(t)
			a.store("b1", "b2") // another lane doesn't count
			a.MustClaim(t, 1)
			for n := range test.messages {
				a.store(fmt.Sprint("a", n))
			}
			first := a.MustClaim(t, 1)[0]
			a.Exec(t, `UPDATE delivery SET received_at = $1::timestamptz + (id - $2 - 1) * interval '1 min' WHERE id > $2`,
				first.ReceivedAt, first.Message)

			result := lateAnswer(first, test.gap)
			result.Next = &inbox.Hold{Owner: storetest.Owner, Token: storetest.NewToken(), Lease: storetest.Lease}
			recorded := a.MustRecord(t, result)[0]
			if recorded.Spacing != test.want || a.Value(t, spacedEarly) > 0 {
				t.Errorf("the spacing is %s, want %s before the next delivery", recorded.Spacing, test.want)
			}
			if test.messages == 8 && recorded.Next == nil {
				t.Error("the result hasn't claimed the next delivery of a long backlog")
			}
			if again := a.MustRecord(t, result)[0]; again.Spacing != 0 {
				t.Errorf("the repeated result has a spacing of %s", again.Spacing)
			}
		})
	}
}

func TestAQuietKeyIsSpaced(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		newest string // when the last message has arrived
		want   time.Duration
	}{
		"nothing has followed": {`now() - interval '1 min'`, time.Second},
		"a new one has come":   {`now() + interval '1 h'`, 150 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			a := newPassingApp(t)
			a.store("a1", "a2", "a3")
			a.Exec(t, `UPDATE delivery SET received_at = CASE id WHEN 3 THEN `+test.newest+` ELSE now() - interval '1 min' END`)
			first := a.MustClaim(t, 1)[0]
			if got := a.MustRecord(t, lateAnswer(first, 300*time.Millisecond))[0].Spacing; got != test.want {
				t.Errorf("the spacing is %s, want %s", got, test.want)
			}
		})
	}
}

func TestSpacingCountsFromTheAnswer(t *testing.T) {
	a := newPassingApp(t)
	a.store("a1", "a2")
	first := a.MustClaim(t, 1)[0]
	result := lateAnswer(first, time.Hour)
	result.Ended = first.ReceivedAt.Add(-retries.MaxSpacing)
	if recorded := a.MustRecord(t, result)[0]; recorded.Spacing != 0 || len(a.MustClaim(t, 1)) != 1 {
		t.Errorf("the next delivery waits for %s, although the answer is long past", recorded.Spacing)
	}
}

// TestSpacingHolds: nothing that makes a delivery due or replaces a lane's head ends the spacing.
func TestSpacingHolds(t *testing.T) {
	t.Parallel()
	t.Run("after an outage in which the next one has failed too", func(t *testing.T) {
		a := newPassingApp(t)
		a.outage = 502
		a.backoff.Base = time.Hour
		a.send("a1 a2 a3")
		a.wait(2 * time.Minute)
		a.Exec(t, `UPDATE delivery SET next_retry_time = now() WHERE status = 'FAILED'`)
		a.space(a.MustClaim(t, 1)[0])
		if a.runs["a2"] == 0 || a.names[a.head().Message] != "a2" {
			t.Fatalf("a2 has had %d attempts, and the head is %s", a.runs["a2"], a.names[a.head().Message])
		}

		if _, err := a.Hasten(t.Context(), a.HandlerID, inbox.Place{}, nil, 10); err != nil {
			t.Fatal(err)
		}
		a.wantNothingDue()
		a.store("a4")
		a.reviewLanes()
		a.wantNothingDue()
	})
	t.Run("behind a message that has been passed", func(t *testing.T) {
		a := newPassingApp(t)
		a.backoff.Base = time.Hour
		a.send("a1! a2")
		a.wait(time.Minute)
		a.store("a3", "a4")
		a.Exec(t, `UPDATE delivery SET last_failed_at = now() + interval '1 min' WHERE last_failed_at IS NOT NULL`)
		a.reviewLanes()
		a.store("b1") // a probe would take its place at the front of the queue
		a.space(a.MustClaim(t, 1)[0])
		if head := a.names[a.Value(t, `SELECT head FROM lane WHERE ordering_key = 'a'`)]; head != "a4" {
			t.Errorf("the head is %s, want a4, which would otherwise wait for the leader's review", head)
		}
	})
	t.Run("when a newer state supersedes the next one", func(t *testing.T) {
		a := newPassingApp(t)
		a.Exec(t, `UPDATE handler SET latest_only = true, message_types = '{paid}'`)
		a.refresh()
		a.latestOnly = true
		a.store("a1")
		first := a.MustClaim(t, 1)[0]
		a.store("a2")
		a.space(first)
		a.store("a3")
		if got, want := a.LaneStatuses(t, "a"), "DONE DISCARDED PENDING"; got != want {
			t.Errorf("the lane has %s, want %s", got, want)
		}
		a.wantNothingDue()
	})
	t.Run("when the leader resets future times", func(t *testing.T) {
		a := newPassingApp(t)
		a.store("a1", "a2")
		a.MustRecord(t, lateAnswer(a.MustClaim(t, 1)[0], time.Minute))
		a.MustReclaim(t)
		if a.Value(t, `SELECT count(spaced_until) FROM lane`) != 1 || a.Value(t, spacedEarly) > 0 {
			t.Error("the leader has ended the spacing")
		}
	})
}

func TestSpacingUnderAWrongClockIsReset(t *testing.T) {
	t.Parallel()
	for _, status := range []string{"PENDING", "FAILED"} {
		t.Run(status, func(t *testing.T) {
			a := newPassingApp(t)
			a.store("a1", "a2", "a3")
			a.space(a.MustClaim(t, 1)[0])
			a.Exec(t, `UPDATE delivery SET status = $1 WHERE status = 'PENDING'`, status)
			a.MustReclaim(t)
			a.review()
			a.want("a2 a3")
		})
	}
}

func TestSpacingIsExplained(t *testing.T) {
	a := newPassingApp(t)
	a.store("a1", "a2")
	a.space(a.MustClaim(t, 1)[0])
	wait, err := browse.WhyWaiting(t.Context(), a.Pool, a.head())
	if err != nil || !strings.Contains(wait.Reason, "spacing") || wait.Until.IsZero() {
		t.Errorf("WhyWaiting = %+v, %v, want the spacing and its end", wait, err)
	}
}

// TestSpacingLeavesDelaysAlone: a handler that is spaced ends its delays like any other.
func TestSpacingLeavesDelaysAlone(t *testing.T) {
	t.Parallel()
	delayed := func(a *passingApp, delay time.Duration) inbox.Message {
		a.Exec(a.t, `UPDATE handler SET delay = $1`, delay)
		a.refresh()
		m := a.Ordered("a1", "a")
		m.Routes[0].Delay = delay
		return m
	}
	t.Run("a shorter delay", func(t *testing.T) {
		a := newPassingApp(t)
		a.MustInsert(t, delayed(a, retries.MaxSpacing))
		a.Exec(t, `UPDATE handler SET delay = '0'`)
		if _, err := delivery.ShortenDelays(t.Context(), a.Pool, []int64{a.HandlerID}, 10); err != nil {
			t.Fatal(err)
		}
		if len(a.MustClaim(t, 1)) != 1 {
			t.Error("the delivery still waits")
		}
	})
	t.Run("the retry of a delivery that was parked on arrival", func(t *testing.T) {
		a := newPassingApp(t)
		stored := a.MustInsert(t, stopped(delayed(a, time.Hour)))[0]
		id := inbox.DeliveryID{Message: stored.ID, Handler: a.HandlerID}
		if _, err := a.Retry(t.Context(), storetest.Operator, id, a.Value(t, `SELECT claim_seq FROM delivery`)); err != nil {
			t.Fatal(err)
		}
		if len(a.MustClaim(t, 1)) != 1 {
			t.Error("the delivery still waits")
		}
	})
}

// TestALongBacklogIsNotRead: a claim that has seen more than five deliveries behind its successor spares its result the
// statement for the spacing.
func TestALongBacklogIsNotRead(t *testing.T) {
	a := newPassingApp(t)
	for n := range 9 {
		a.store(fmt.Sprint("a", n))
	}
	claim := a.MustClaim(t, 1)[0]
	for _, wantRead := range []bool{false, true} { // seven wait behind the second delivery, and six behind the third
		result := lateAnswer(claim, time.Minute)
		result.Next = &inbox.Hold{Owner: storetest.Owner, Token: storetest.NewToken(), Lease: storetest.Lease}
		claim = *a.MustRecord(t, result)[0].Next
		next := lateAnswer(claim, time.Minute)
		if got := retries.MayBeSpaced(&inbox.Handler{PassRejected: true}, &next); got != wantRead {
			t.Errorf("with %d behind the claim, MayBeSpaced = %t, want %t", claim.Behind, got, wantRead)
		}
	}
}
