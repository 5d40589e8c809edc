package postgres_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// passingApp plays an app, a processor and the leader. Time passes by ageing the rows.
type passingApp struct {
	*fixture
	t        *testing.T
	backoff  inbox.Backoff
	outage   int // the status of all answers; 0 while the app works
	stale    int // the number of further answers that fail anyway
	names    map[int64]string
	accepted []string
	requests int
	probes   int
}

func newPassingApp(t *testing.T) *passingApp {
	t.Helper()
	t.Parallel()
	a := &passingApp{
		fixture: newFixture(t), t: t, names: map[int64]string{},
		backoff: inbox.Backoff{Base: 5 * time.Second, Cap: time.Hour},
	}
	a.Exec(t, `UPDATE handler SET pass_rejected = true`)
	a.KeepOrder(t, inbox.WhenParkedSkip)
	return a
}

// send stores messages whose key is their first letter. The app rejects those that end with "!".
func (a *passingApp) send(names string) {
	for name := range strings.FieldsSeq(names) {
		m := a.Ordered(name, name[:1])
		m.Routes[0].MaxRetryCount = 36
		a.names[a.MustInsert(a.t, m)[0].ID] = name
	}
	a.deliver()
}

func (a *passingApp) deliver() {
	for claims := a.MustClaim(a.t, 100); len(claims) > 0; claims = a.MustClaim(a.t, 100) {
		var results []inbox.Result
		for _, c := range claims {
			results = append(results, a.answer(c))
		}
		a.MustRecord(a.t, results...)
	}
}

func (a *passingApp) answer(c inbox.Claim) inbox.Result {
	if a.requests++; !c.ProbeUntil.IsZero() {
		a.probes++
	}
	r := storetest.Failed(c)
	switch r.Delay = a.backoff.Delay(c.RetryCount); {
	case a.outage != 0:
		r.ResponseStatus = a.outage
	case a.stale > 0:
		a.stale--
	case !strings.HasSuffix(a.names[c.Message], "!"):
		a.accepted, r = append(a.accepted, a.names[c.Message]), storetest.Done(c)
		err := a.CountResults(a.t.Context(), []inbox.Results{{SourceID: c.SourceID, HandlerID: c.Handler, Done: 1}})
		if err != nil {
			a.t.Fatal(err)
		}
	}
	return r
}

func (a *passingApp) wait(d time.Duration) {
	const turn = 10 * time.Second
	for range d / turn {
		a.Exec(a.t, `
WITH activity AS (UPDATE handler_activity SET done_at = done_at - $1::interval)
UPDATE delivery SET next_retry_time = greatest(next_retry_time - $1, now()), first_failed_at = first_failed_at - $1,
                    last_failed_at = last_failed_at - $1`, turn)
		if _, err := a.RetryEarly(a.t.Context(), a.HandlerID, 100); err != nil {
			a.t.Fatal(err)
		}
		a.deliver()
	}
}

// want compares the accepted messages, key by key.
func (a *passingApp) want(want string) {
	a.t.Helper()
	slices.SortStableFunc(a.accepted, func(x, y string) int { return strings.Compare(x[:1], y[:1]) })
	if got := strings.Join(a.accepted, " "); got != want {
		a.t.Fatalf("the app has accepted %q, want %q", got, want)
	}
	a.CheckClean(a.t)
}

func TestPassRejected(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		sent, want string
		within     time.Duration
	}{
		"one key":      {"a1! a2 a3", "a2 a3", time.Minute},
		"two in a row": {"a1! a2! a3 a4", "a3 a4", time.Minute},
		"six in a row": {"a1! a2! a3! a4! a5! a6! a7 a8", "a7 a8", 2 * time.Minute},
		"many keys": {
			"a1! a2 b1! b2 c1! c2 d1! d2 e1! e2 f1! f2 g1! g2 h1! h2 i1! i2 j1! j2", "a2 b2 c2 d2 e2 f2 g2 h2 i2 j2",
			100 * time.Second,
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := newPassingApp(t)
			a.send(test.sent)
			a.wait(test.within)
			a.want(test.want)
			passed := a.Value(t, `
SELECT count(*) FROM delivery AS d JOIN audit ON message = d.id AND action = 'delivery.pass'
WHERE status = 'FAILED' AND retry_count <= 5 AND next_retry_time < now() + interval '1 h'`)
			if want := strings.Count(test.sent, "!"); int(passed) != want {
				t.Errorf("%d deliveries were passed and are still retried, want %d", passed, want)
			}
		})
	}
	t.Run("the next message arrives during a long backoff", func(t *testing.T) {
		a := newPassingApp(t)
		a.backoff.Base = time.Hour
		a.send("a1!")
		for n := range 6 {
			a.send(fmt.Sprint("b", n))
			a.wait(time.Minute)
		}
		a.requests = 0
		if a.wait(time.Minute); a.requests > 0 {
			t.Errorf("a message that is known to be rejected got %d early attempts in a minute", a.requests)
		}
		a.send("a2")
		a.wait(20 * time.Second)
		a.want("a2 b0 b1 b2 b3 b4 b5")
	})
	t.Run("the first attempt after a recovery fails", func(t *testing.T) {
		a := newPassingApp(t)
		a.backoff.Base, a.outage = time.Hour, 500
		a.send("a1 a2")
		a.wait(time.Minute)
		a.outage = 0
		a.send("b1")
		a.stale = 1
		a.wait(40 * time.Second)
		a.want("a1 a2 b1")
	})
	t.Run("the app asks for time", func(t *testing.T) {
		a := newPassingApp(t)
		a.backoff.Base, a.outage = time.Hour, 429
		a.send("a1 a2")
		if a.wait(2 * time.Minute); a.requests != 1 {
			t.Errorf("%d requests, want 1", a.requests)
		}
	})
	t.Run("the next message waits for its delay", func(t *testing.T) {
		a := newPassingApp(t)
		a.send("a1! a2")
		a.Exec(t, `UPDATE delivery SET not_before = now() + interval '1 h' WHERE status = 'WAITING'`)
		a.wait(2 * time.Minute)
		a.want("")
	})
}

// TestPassRejectedThroughAnOutage: order holds, early attempts use up no retry, and the backlog follows the recovery.
func TestPassRejectedThroughAnOutage(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		status, probes int
		sent, want     string
	}{
		"one message":            {400, 0, "a1", "a1"},
		"one key":                {400, 3 * 18, "a1 a2 a3 a4 a5 a6", "a1 a2 a3 a4 a5 a6"},
		"many keys":              {500, 18, "a1 a2 b1 b2 c1 c2 d1 d2 e1 e2 f1", "a1 a2 b1 b2 c1 c2 d1 d2 e1 e2 f1"},
		"behind rejected events": {500, 3 * 18, "a1! a2! a3 a4 a5", "a3 a4 a5"},
		"a proxy answers":        {502, 0, "a1 a2", "a1 a2"},
	} {
		t.Run(name, func(t *testing.T) {
			a := newPassingApp(t)
			a.backoff.Base, a.outage = time.Hour, test.status
			a.send(test.sent)
			a.wait(3 * time.Minute)
			if n := a.Value(t, `SELECT max(retry_count) FROM delivery`); n != 1 || a.probes > test.probes {
				t.Errorf("%d retries are used after %d probes, want 1 after at most %d", n, a.probes, test.probes)
			}
			a.outage = 0
			a.wait(40 * time.Second)
			a.want(test.want)
		})
	}
}
