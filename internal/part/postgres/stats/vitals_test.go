package stats_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func (f *fixture) vitals(t *testing.T, within *inbox.Reach) *inbox.Vitals {
	t.Helper()
	v, err := f.Vitals(t.Context(), within)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// TestUnroutedFailureIsReported: Vitals has the reason for a failed collection until the next one succeeds.
func TestUnroutedFailureIsReported(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	collect := func(ctx context.Context, wantFailure bool, want string) {
		t.Helper()
		_, err := f.CollectUnrouted(ctx, inbox.UnroutedCursor{})
		got := f.vitals(t, nil).UnroutedError
		if (err != nil) != wantFailure || (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("CollectUnrouted = %v, and UnroutedError = %q, want %q", err, got, want)
		}
	}
	m := f.NewMessage("unrouted")
	m.Routes = nil
	f.MustInsert(t, m)
	f.Exec(t, `ALTER TABLE unrouted ADD CONSTRAINT broken CHECK (false)`)
	collect(t.Context(), true, "23514")
	f.Exec(t, `ALTER TABLE unrouted DROP CONSTRAINT broken`)
	collect(t.Context(), false, "")

	shutdown, cancel := context.WithCancel(t.Context())
	cancel()
	collect(shutdown, true, "")
	expired, cancel := context.WithDeadline(t.Context(), time.Time{})
	defer cancel()
	collect(expired, true, "time")
}

// TestUnrouted: a frequent type doesn't hide a rare one, and delivered or removed messages aren't counted.
func TestUnrouted(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	insert := func(n int, messageType string) {
		messages := make([]inbox.Message, n)
		for i := range messages {
			messages[i] = f.NewMessage(fmt.Sprint(messageType, i))
			messages[i].MessageType, messages[i].Routes = messageType, nil
		}
		f.MustInsert(t, messages...)
	}
	var after inbox.UnroutedCursor
	check := func(want string) {
		t.Helper()
		var err error
		if after, err = f.CollectUnrouted(t.Context(), after); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, u := range f.vitals(t, nil).Unrouted {
			got = append(got, fmt.Sprint(u.Type, " ", u.Count.N, " ", u.Count.AtLeast))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("the unrouted messages are %q, want %q", got, want)
		}
	}
	f.MustInsert(t, f.NewMessage("routed"))
	check("")
	insert(3, "rare")
	check("rare 3 false")
	insert(2500, "frequent")
	check("frequent 1997 true, rare 3 true")
	if other := f.vitals(t, &inbox.Reach{Sources: []int64{f.SourceID + 1}}); len(other.Unrouted) > 0 {
		t.Errorf("another source's team sees %+v", other.Unrouted)
	}
	f.Exec(t, `DELETE FROM inbox_message WHERE message_type = 'frequent'`)
	after.CheckedAt = after.CheckedAt.Add(-time.Hour)
	check("rare 3 false")
	replayed := f.Value(t, `SELECT id FROM inbox_message WHERE message_id = 'rare0'`)
	if _, err := f.Replay(t.Context(), storetest.Operator, replayed, []int64{f.HandlerID}); err != nil {
		t.Fatal(err)
	}
	f.Exec(t, `INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, result)
SELECT id, $1, source_id, received_at, now(), 'DONE' FROM inbox_message WHERE message_id = 'rare1'`, f.HandlerID)
	check("rare 1 false")
}

func TestVitalsOfHandlers(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	idle := f.AddHandler(t, "idle")
	f.ReadVersion(t)
	f.MustInsert(t, f.NewMessage("m1"))
	for _, status := range []string{"PENDING", "WAITING", "MANUAL_REQUIRED"} {
		f.Exec(t, `UPDATE delivery SET status = $1, ordering_key = 'k',
next_retry_time = CASE WHEN $1 = 'PENDING' THEN now() ELSE 'infinity' END`, status)
		if v := f.vitals(t, nil); len(v.Handlers) != 1 || v.Handlers[0].Backlog[inbox.Status(status)].N != 1 {
			t.Errorf("with a delivery that is %s the handlers are %+v", status, v.Handlers)
		}
	}
	for _, recent := range []string{strings.Repeat("+", inbox.RecentAttempts), "-+-"} {
		err := f.CountResults(t.Context(), []inbox.Results{
			{SourceID: f.SourceID + 1, HandlerID: f.HandlerID, Done: 1},
			{SourceID: f.SourceID, HandlerID: f.HandlerID, Recent: recent},
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	a := f.vitals(t, nil).Activity[f.HandlerID]
	if a.Recent != "+++++++++++++++++-+-" || a.DoneAt.IsZero() || !a.FailedAt.Equal(a.At) {
		t.Errorf("the activity is %+v", a)
	}
	if v := f.vitals(t, &inbox.Reach{Handlers: []int64{idle}}); len(v.Handlers)+len(v.Activity) > 0 {
		t.Errorf("another handler's team sees %+v and %+v", v.Handlers, v.Activity)
	}
}

func TestLongFailingDeliveries(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("m1"))
	for _, test := range []struct {
		status, failingFor string
		want               int64
	}{{"FAILED", "26 h", 0}, {"FAILED", "27 h", 1}, {"WAITING", "28 h", 1}, {"MANUAL_REQUIRED", "28 h", 0}} {
		f.Exec(t, `
UPDATE delivery SET status = $1, first_failed_at = now() - $2::interval, last_failed_at = now(), ordering_key = 'k',
    last_error = 'answered 500', next_retry_time = CASE WHEN $1 = 'FAILED' THEN now() ELSE 'infinity' END`,
			test.status, test.failingFor)
		h := f.vitals(t, nil).Handlers[0]
		if h.LongFailing.N != test.want || (h.LongFailingError == "answered 500") != (test.want > 0) {
			t.Errorf("%+v: %+v deliveries keep failing, with %q", test, h.LongFailing, h.LongFailingError)
		}
		if other := f.vitals(t, &inbox.Reach{Sources: []int64{f.SourceID + 1}}); other.Handlers[0].LongFailing.N > 0 {
			t.Errorf("%+v: another source's team sees the delivery", test)
		}
	}
}

func TestDueHandlers(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	later := f.AddHandler(t, "later")
	due := f.AddHandler(t, "due")
	f.Exec(t, `INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, status, max_retry_count)
SELECT id, handler, $1, now(), now() + hours * interval '1 h', 'FAILED', 2
FROM (VALUES (1, $2::bigint, 1), (2, $3, 1), (3, $3, -1)) AS d (id, handler, hours)`, f.SourceID, later, due)
	if got, err := f.DueHandlers(t.Context()); err != nil || len(got) != 1 || got[0] != due {
		t.Errorf("DueHandlers = %v, %v; want [%d]", got, err, due)
	}
}

// doctor quotes one failure, but its advice on check_answer depends on the others too.
func TestSampledAnswers(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("a"), f.NewMessage("b"), f.NewMessage("c"), f.NewMessage("d"), f.NewMessage("e"),
		f.NewMessage("f"))
	claims := f.MustClaim(t, 6)
	answered := func(r inbox.Result, answer uint32) inbox.Result {
		r.ResponseStatus = 200
		r.Error = fmt.Sprint("answer ", answer)
		r.Cause = inbox.FailureCause{Kind: inbox.FailureUnclearAnswer, Answer: answer}
		return r
	}
	f.MustRecord(t, answered(storetest.Failed(claims[0]), 1), answered(storetest.Failed(claims[1]), 1),
		answered(storetest.Failed(claims[2]), 2), storetest.Failed(claims[3]),
		answered(storetest.Permanent(claims[4]), 3), answered(storetest.Permanent(claims[5]), 4))
	check := func(status inbox.Status, quoted uint32, want ...uint32) {
		t.Helper()
		failures := f.vitals(t, nil).Failures
		got := failures[slices.IndexFunc(failures, func(l inbox.LatestFailure) bool { return l.Status == status })]
		var answers []uint32
		for _, c := range got.Answers {
			answers = append(answers, c.Answer)
		}
		slices.Sort(answers)
		if got.Cause.Answer != quoted || !slices.Equal(answers, want) {
			t.Errorf("%s: the failure is %+v, want the answer %d among %v", status, got, quoted, want)
		}
	}
	check(inbox.Failed, 2, 1, 2)
	check(inbox.ManualRequired, 4, 3, 4)

	// An earlier attempt stays in the sample, but doesn't explain another error.
	f.Exec(t, `UPDATE delivery SET last_error = 'answer 1' WHERE last_error = 'answer 2'`)
	check(inbox.Failed, 0, 1, 2)

	f.Exec(t, `UPDATE attempt SET cause = NULL`) // as the release before writes it
	check(inbox.ManualRequired, 0, 0)

	// Its other columns still show that a retry may repeat the app's work.
	f.Exec(t, `UPDATE handler SET timeout = '2 s'`)
	for columns, want := range map[string]inbox.FailureCause{
		`'status', 200, '1 s'`: {Kind: inbox.FailureWrongAnswer},
		`'status', 429, '1 s'`: {Kind: inbox.FailureThrottled},
		`'status', 500, '1 s'`: {},
		`'timeout', 0, '2 s'`:  {Kind: inbox.FailureNoAnswer, Timeout: 2 * time.Second},
		`'timeout', 0, '1 s'`:  {Kind: inbox.FailureNoAnswer}, // the timeout has been raised since
	} {
		f.Exec(t, `UPDATE attempt SET (class, response_status, duration) = (`+columns+`)`)
		failures := f.vitals(t, nil).Failures
		parked := slices.IndexFunc(failures, func(l inbox.LatestFailure) bool { return l.Status == inbox.ManualRequired })
		if got := failures[parked].Cause; got != want {
			t.Errorf("without a stored cause, an attempt with %s has %+v, want %+v", columns, got, want)
		}
	}
}
