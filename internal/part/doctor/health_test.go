package doctor

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func ago(seconds int) time.Time { return now.Add(-time.Duration(seconds) * time.Second) }

// summary returns the state, followed by the kinds of the errors and warnings.
func summary(a inbox.Assessment) string {
	text := string(a.State)
	for _, f := range a.Findings {
		if f.Severity != severityNote {
			text += " " + f.Kind
		}
	}
	return text
}

func TestHandlerHealth(t *testing.T) {
	t.Parallel()
	type backlog = map[inbox.Status]inbox.Count
	failed := backlog{inbox.Failed: {N: 31}}
	pending := backlog{inbox.Pending: {N: 1}}
	pull := inbox.Handler{Pull: true}
	nightly := inbox.Handler{Pull: true, PullEvery: 24 * time.Hour}
	most := tally.Progress{Through: 1, Missed: 31, Stuck: 31}
	extended := tally.Progress{LongestLease: 200 * time.Second}
	polled := func(seconds int) inbox.Activity { return inbox.Activity{PolledAt: ago(seconds)} }
	results := func(recent string, done, failed int) inbox.Activity {
		return inbox.Activity{At: ago(min(done, failed)), DoneAt: ago(done), FailedAt: ago(failed), Recent: recent}
	}
	for _, test := range []struct {
		name, want      string
		handler         inbox.Handler
		backlog         backlog
		due, stalledFor int // seconds since a delivery became due, and since the leader saw progress
		activity        inbox.Activity
		before          inbox.HealthState
		progress        tally.Progress
	}{
		{name: "never used", want: "idle"},
		{name: "used lately", want: "healthy", activity: results("+", 60, 9999)},
		{name: "dead, and nothing is due", want: "idle", activity: results("---", 9999, 3600)},
		{
			name: "an hour after a retry", want: "failing handler_failing",
			backlog: failed, activity: results("++--", 9999, 3600),
		},
		{name: "failed before an upgrade", want: "failing handler_failing", backlog: failed},
		{
			name: "parked before an upgrade", want: "degraded deliveries_parked",
			backlog: backlog{inbox.ManualRequired: {N: 1}},
		},
		{
			name: "one failure of many", want: "degraded deliveries_failed",
			backlog: failed, activity: results("++++-", 1, 0),
		},
		{
			name: "one success of many", want: "failing handler_failing", backlog: failed, activity: results("----+", 0, 1),
			progress: most,
		},
		{
			name: "a success that lasts", want: "degraded deliveries_failed",
			backlog: failed, activity: results("---+", 5, 11),
		},
		{name: "three successes", want: "degraded deliveries_failed", backlog: failed, activity: results("-----+++", 0, 1)},
		{name: "dead, and all was discarded", want: "idle", activity: results("+--", 99, 5)},
		{
			name: "a bad message again", want: "degraded deliveries_failed",
			backlog: failed, activity: results("-+rrr", 99, 200),
		},
		{
			name: "only retries fail", want: "failing handler_failing",
			backlog: failed, activity: results("-+rrrrrrrrrr", 99, 2), progress: most,
		},
		{name: "just due", want: "healthy", backlog: pending, due: 2},
		{name: "due, without a leader", want: "failing handler_stalled", backlog: pending, due: 61},
		{name: "released again and again", want: "failing handler_stalled", backlog: pending, due: 1, stalledFor: 61},
		{
			name: "a lane without a head", want: "failing handler_stalled",
			backlog: backlog{inbox.Waiting: {N: 1}}, stalledFor: 61,
		},
		{
			name: "slow", want: "degraded handler_behind",
			backlog: pending, due: 61, stalledFor: 61, activity: results("+", 9, 999),
		},
		{
			name: "just resumed", want: "degraded handler_behind",
			handler: inbox.Handler{UpdatedAt: ago(1)}, backlog: pending, due: 99,
		},
		{
			name: "rate limit", want: "degraded handler_behind",
			handler: inbox.Handler{RateLimit: 0.01}, backlog: pending, due: 99,
		},
		{
			name: "delayed on purpose", want: "idle",
			handler: inbox.Handler{Delay: time.Hour}, backlog: pending, stalledFor: 999,
		},
		{
			name: "a tenant waits for its rate", want: "healthy",
			handler: inbox.Handler{TenantRate: 5}, backlog: pending, due: 200, activity: results("+", 1, 999),
		},
		{
			name: "a tenant's wait keeps growing", want: "degraded tenant_waiting",
			handler: inbox.Handler{TenantRate: 5}, backlog: pending, due: 301, activity: results("+", 1, 999),
		},
		{
			name: "within its timeout", want: "healthy", handler: inbox.Handler{Timeout: 5 * time.Minute},
			backlog: backlog{inbox.Processing: {N: 1}}, stalledFor: 200,
		},
		{
			name: "beyond its lease", want: "failing handler_stalled", backlog: backlog{inbox.Processing: {N: 1}},
			stalledFor: 200,
		},
		{name: "pull, nothing due", want: "idle", handler: pull},
		{name: "pull, never polled", want: "degraded handler_not_polled", handler: pull, backlog: pending, due: 2},
		{
			name: "pull, the worker is gone", want: "failing handler_not_polled",
			handler: pull, backlog: pending, due: 61, activity: polled(99),
		},
		{name: "pull, just due", want: "healthy", handler: pull, backlog: pending, due: 2, activity: polled(5)},
		{
			name: "pull, messages wait for a long job", want: "degraded handler_behind", progress: extended,
			handler: pull, backlog: backlog{inbox.Processing: {N: 1}, inbox.Waiting: {N: 1}}, stalledFor: 200,
		},
		{
			name: "pull, a lease is extended", want: "healthy", progress: extended,
			handler: pull, backlog: backlog{inbox.Processing: {N: 1}}, stalledFor: 200, activity: polled(5),
		},
		{name: "pull, once a night", want: "healthy", handler: nightly, backlog: pending, due: 80_000},
		{
			name: "pull, a night is missed", want: "failing handler_not_polled",
			handler: nightly, backlog: pending, due: 86_461, activity: polled(90_000),
		},
		{
			name: "one bad message", want: "degraded deliveries_failed",
			backlog: backlog{inbox.Failed: {N: 1}}, activity: results("++++-rrrrrrrrrrr", 999, 900),
		},
		{
			name: "one bad message, and it is the first", want: "degraded deliveries_failed",
			backlog: backlog{inbox.Failed: {N: 1}}, activity: inbox.Activity{At: ago(1), FailedAt: ago(1), Recent: "-"},
		},
		{
			name: "one message without an answer", want: "failing handler_failing", backlog: backlog{inbox.Failed: {N: 1}},
			activity: inbox.Activity{At: ago(1), DoneAt: ago(99), FailedAt: ago(1), Recent: "++-", Unanswered: true},
		},
		{
			name: "it hangs again", want: "failing handler_failing", handler: inbox.Handler{Timeout: 5 * time.Minute},
			backlog: backlog{inbox.Processing: {N: 1}}, stalledFor: 40, before: inbox.HealthFailing,
			activity: results("+-", 99, 9),
		},
		{
			name: "it was failing, and has succeeded", want: "healthy", backlog: pending, due: 1, stalledFor: 90,
			before: inbox.HealthFailing, activity: results("--+", 2, 20),
		},
		{
			name: "pull, the worker never answers", want: "failing handler_stalled",
			handler: pull, backlog: backlog{inbox.Processing: {N: 1}, inbox.Failed: {N: 1}}, stalledFor: 200,
			activity: inbox.Activity{At: ago(999), DoneAt: ago(999), Recent: "+", PolledAt: ago(5)},
		},
		{name: "paused", want: "paused", handler: inbox.Handler{Paused: true}, backlog: failed, due: 999},
	} {
		test.handler.ID = 1
		stats := inbox.HandlerStats{HandlerID: 1, Backlog: test.backlog}
		record := inbox.HealthRecord{State: test.before}
		if test.due > 0 {
			stats.OldestDue = ago(test.due)
		}
		if test.stalledFor > 0 {
			record.Wait = inbox.Wait{Since: ago(test.stalledFor), Count: 1}
		}
		judge := Judge{Handlers: []*inbox.Handler{&test.handler}, Vitals: &inbox.Vitals{
			At: now, Handlers: []inbox.HandlerStats{stats},
			Activity: map[int64]inbox.Activity{1: test.activity},
			Counts:   tally.Counts{Progress: map[int64]tally.Progress{1: test.progress}},
			Records:  map[inbox.Subject]inbox.HealthRecord{{HandlerID: 1}: record},
		}}
		if got := summary(judge.Assess(nil)[0]); got != test.want {
			t.Errorf("%s: it is %q, want %q", test.name, got, test.want)
		}
	}
}

func TestALongFailingDeliveryIsAnError(t *testing.T) {
	t.Parallel()
	stats := inbox.HandlerStats{
		HandlerID: 1, Backlog: map[inbox.Status]inbox.Count{inbox.Failed: {N: 1}},
		LongFailing: inbox.Count{N: 1}, LongFailingError: "answered 500",
	}
	judge := Judge{Handlers: []*inbox.Handler{{ID: 1, Name: "app"}}, Vitals: &inbox.Vitals{
		At: now, Handlers: []inbox.HandlerStats{stats},
		Activity: map[int64]inbox.Activity{1: {At: ago(1), DoneAt: ago(1), Recent: "+r+++"}},
	}}
	got := judge.Assess(nil)[0]
	isError := func(f inbox.Finding) bool { return f.Kind == "deliveries_keep_failing" && f.Severity == severityError }
	if !slices.ContainsFunc(got.Findings, isError) || got.State != inbox.HealthDegraded {
		t.Errorf("the handler is %s, with %+v", got.State, got.Findings)
	}
}

func TestMoreSlotsAreAdvisedOnlyWithoutTimeouts(t *testing.T) {
	t.Parallel()
	for _, timesOut := range []bool{false, true} {
		stats := inbox.HandlerStats{HandlerID: 1, Backlog: map[inbox.Status]inbox.Count{inbox.Pending: {N: 9}}}
		stats.OldestDue = ago(99)
		judge := Judge{Handlers: []*inbox.Handler{{ID: 1, Name: "app", Concurrency: 10}}, Vitals: &inbox.Vitals{
			At: now, Handlers: []inbox.HandlerStats{stats},
			Activity: map[int64]inbox.Activity{1: {At: ago(1), DoneAt: ago(1), Recent: "+"}},
			Counts:   tally.Counts{Progress: map[int64]tally.Progress{1: {TimesOut: timesOut}}},
		}}
		f := judge.Assess(nil)[0].Findings[0]
		if advised := slices.Contains(f.Commands, "inboxd handlers change app --concurrency 20"); advised == timesOut {
			t.Errorf("requests time out: %t; the finding is %+v", timesOut, f)
		}
	}
}

// A message that is rejected again and again is a warning after 5 minutes, or after one if others wait behind it.
func TestTroubleOfABadMessage(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		age, waiting int
		want         tally.Severity
	}{{299, 0, ""}, {300, 0, tally.Warning}, {59, 3, ""}, {60, 3, tally.Warning}} {
		backlog := map[inbox.Status]inbox.Count{inbox.Failed: {N: 1}, inbox.Waiting: {N: int64(test.waiting)}}
		judge := Judge{Handlers: []*inbox.Handler{{ID: 1}}, Vitals: &inbox.Vitals{
			At: now, Handlers: []inbox.HandlerStats{{HandlerID: 1, Backlog: backlog}},
			Activity: map[int64]inbox.Activity{1: {DoneAt: ago(1), Recent: "+-r+"}},
			Counts:   tally.Counts{OldestWaiting: map[int64]time.Time{1: ago(test.age)}},
		}}
		got := judge.Assess(nil)[0].Trouble
		if got.Unproven { // it opens no incident
			got.Severity = ""
		}
		if got.Severity != test.want {
			t.Errorf("%+v: the trouble is %+v", test, got)
		}
	}
}

// TestExtentOfAFailure: a handler that always rejects most of its messages must not hide an outage.
func TestExtentOfAFailure(t *testing.T) {
	t.Parallel()
	const named = `These types fail: "charge.updated". Its findings say how to stop one that it doesn't need.`
	for _, test := range []struct {
		name, kinds, says string
		doneAgo           int
		onlyUsual         bool
	}{
		{"some get through", "handler_failing most_fail", named, 1, true},
		{"only the rejected type has arrived lately", "handler_failing most_fail", named, 100, true},
		{"a type that worked fails too", "handler_failing none_gets_through", "No message has got through since", 100, false},
	} {
		backlog := map[inbox.Status]inbox.Count{inbox.Failed: {N: 70}}
		rejected := []string{"charge.updated"}
		judge := Judge{Handlers: []*inbox.Handler{{ID: 1, Name: "app"}}, Vitals: &inbox.Vitals{
			At: now, Handlers: []inbox.HandlerStats{{HandlerID: 1, Backlog: backlog}},
			Activity: map[int64]inbox.Activity{1: {DoneAt: ago(test.doneAgo), FailedAt: ago(1), Recent: "-+--"}},
			Counts: tally.Counts{
				Progress: map[int64]tally.Progress{1: {Through: 30, Missed: 70, Stuck: 70}},
				Types:    map[int64]tally.Types{1: {Failing: rejected, Unwanted: rejected, OnlyUsual: test.onlyUsual}},
			},
		}}
		got := judge.Assess(nil)[0].Trouble
		if strings.TrimSpace(got.Kinds) != test.kinds || !strings.Contains(got.Summary, test.says) {
			t.Errorf("%s: the trouble is %q: %s\nwant %q: %s", test.name, got.Kinds, got.Summary, test.kinds, test.says)
		}
		if shows := slices.Contains(got.Repair.Commands, "inboxd handlers get app"); shows != test.onlyUsual {
			t.Errorf("%s: the commands are %q, want one for the findings: %t", test.name, got.Repair.Commands, test.onlyUsual)
		}
	}
}

func TestFilterAdviceIsNotRepeated(t *testing.T) {
	t.Parallel()
	const filter = `(message_type != "c" || body.live) && !(message_type in ["a", "b"])`
	h := &inbox.Handler{Name: "app", MessageTypes: []string{"?"}, Expression: `message_type != "c" || body.live`}
	unwanted := []string{"a", "b", "not subscribed"}
	if got := withoutTypes(h, unwanted); got != filter {
		t.Errorf("the advice is %q, want the filter %s", got, filter)
	}
	h.Expression = filter
	if got := withoutTypes(h, unwanted); got != filter {
		t.Errorf("after its command, the advice is %q", got)
	}
}

// TestQueueHealth assesses a queue every 10 s for two minutes, as the leader does.
func TestQueueHealth(t *testing.T) {
	t.Parallel()
	at := func(second int) time.Time { return ago(-second) }
	for _, test := range []struct {
		name, want string
		count      func(second int) inbox.QueueState
		stores     bool // messages are stored all the time
		leaderless bool
	}{
		{name: "empty", want: "idle", count: func(s int) inbox.QueueState { return inbox.QueueState{At: at(s)} }},
		{name: "not counted any more", want: "unknown queue_unmeasured", stores: true, count: func(int) inbox.QueueState {
			return inbox.QueueState{At: now}
		}},
		{name: "growing", want: "failing queue_stalled", count: func(s int) inbox.QueueState {
			return inbox.QueueState{At: at(s), Lag: int64(1 + s)}
		}},
		{name: "no leader", want: "unknown queue_unmeasured", leaderless: true, count: func(s int) inbox.QueueState {
			return inbox.QueueState{At: at(s), Lag: 1}
		}},
		{name: "busy", want: "healthy", stores: true, count: func(s int) inbox.QueueState {
			return inbox.QueueState{At: at(s), Lag: int64(1 + s)}
		}},
		{name: "busy with ages", want: "healthy", stores: true, count: func(s int) inbox.QueueState {
			return inbox.QueueState{At: at(s), Lag: 5, Oldest: at(s - 1)}
		}},
		{name: "written faster", want: "degraded queue_behind", stores: true, count: func(s int) inbox.QueueState {
			return inbox.QueueState{At: at(s), Lag: int64(100 * s)}
		}},
		{name: "draining a burst", want: "degraded queue_behind", stores: true, count: func(s int) inbox.QueueState {
			return inbox.QueueState{At: at(s), Lag: int64(500 - s), Oldest: now}
		}},
		{name: "one partition stuck", want: "failing queue_stalled", stores: true, count: func(s int) inbox.QueueState {
			return inbox.QueueState{At: at(s), Lag: int64(30 - s%20), Oldest: at(s % 20 / 2)} // measured by two instances
		}},
	} {
		source := &inbox.Source{ID: 1, Name: "erp", Enabled: true, Queue: "nats://broker/?stream=in"}
		var last inbox.Assessment
		for second := 0; second <= 120; second += 10 {
			queue := test.count(second)
			traffic := inbox.SourceStats{Source: "erp"}
			queue.Source = "erp"
			if test.stores {
				traffic.LastAccepted = at(second)
			}
			record := inbox.HealthRecord{State: last.State, Since: last.Since, Wait: last.Wait}
			judge := Judge{Sources: []*inbox.Source{source}, Vitals: &inbox.Vitals{
				At: at(second), Queues: []inbox.QueueState{queue}, Sources: []inbox.SourceStats{traffic},
				Records: map[inbox.Subject]inbox.HealthRecord{last.Subject: record},
				Led:     !test.leaderless,
			}}
			last = judge.Assess(nil)[0]
		}
		if got := summary(last); got != test.want {
			t.Errorf("%s: it is %q, want %q", test.name, got, test.want)
		}
		if test.name == "growing" && !last.Since.Equal(at(70)) {
			t.Errorf("%s: it has been failing since %s, want %s", test.name, last.Since, at(70))
		}
	}
}

// Wrong signatures beside accepted requests may be a stranger's, so they are only a warning.
func TestSourceThatRefusesMany(t *testing.T) {
	t.Parallel()
	for refused, want := range map[int]string{2: "degraded source_refusing", 61: "healthy"} {
		traffic := inbox.SourceStats{Source: "shop", Accepted: 10, Refused: 30, LastAccepted: now, LastRefused: ago(refused)}
		judge := Judge{
			Sources: []*inbox.Source{{ID: 1, Name: "shop", Enabled: true}},
			Vitals:  &inbox.Vitals{At: now, Sources: []inbox.SourceStats{traffic}},
		}
		if got := summary(judge.Assess(nil)[0]); got != want {
			t.Errorf("%d s after a refusal it is %q, want %q", refused, got, want)
		}
	}
}

func TestUnroutedTypes(t *testing.T) {
	t.Parallel()
	source := &inbox.Source{ID: 1, Name: "shop", Enabled: true, IgnoreUnrouted: []string{"customer.*"}}
	vitals := &inbox.Vitals{At: now}
	for n, messageType := range []string{"customer.created", "paid", "large", "[a]*", ""} {
		vitals.Unrouted = append(vitals.Unrouted,
			inbox.UnroutedType{SourceID: 1, Type: messageType, Count: inbox.Count{N: int64(n + 1)}, Oldest: ago(60)})
	}
	judge := Judge{Sources: []*inbox.Source{source}, Vitals: vitals, Handlers: []*inbox.Handler{
		{ID: 1, Sources: []string{"shop"}, MessageTypes: []string{"paid"}},
		{ID: 2, Sources: []string{"shop"}, MessageTypes: []string{"large"}, Expression: "false", UpdatedAt: ago(99)},
	}}
	var got []string
	found := judge.Assess(nil)[0].Findings
	for _, f := range found {
		got = append(got, fmt.Sprint(f.Problem, " ", f.Actions[0].Label))
	}
	const want = `2 messages of the source shop reached no handler: 2 "paid". Deliver them
12 messages of the source shop reached no handler: 3 "large", 4 "[a]*", 5 without a type. Ignore these types`
	if strings.Join(got, "\n") != want {
		t.Fatalf("it finds\n%s\nwant\n%s", strings.Join(got, "\n"), want)
	}
	source.IgnoreUnrouted = found[1].Actions[0].Body["ignore_unrouted"].([]string)
	if left := judge.Assess(nil)[0].Findings; len(left) != 1 || source.IgnoresUnrouted("ab") {
		t.Errorf("with %q ignored it finds %+v", source.IgnoreUnrouted, left)
	}
}

func TestUnroutedUnmeasured(t *testing.T) {
	t.Parallel()
	judge := Judge{
		Sources:  []*inbox.Source{{ID: 1, Name: "shop", Enabled: true}, {ID: 2, Name: "disabled"}},
		Handlers: []*inbox.Handler{{ID: 1, Name: "books", Sources: []string{"*"}}},
		Vitals:   &inbox.Vitals{At: now, UnroutedError: "the disk is full"},
	}
	all := judge.Assess(nil)
	for i, want := range []string{"unknown unrouted_unmeasured", "paused", "idle"} {
		if got := summary(all[i]); got != want {
			t.Fatalf("the health of %s is %q, want %q", all[i].Name, got, want)
		}
	}
	if problem := all[0].Findings[0].Problem; !strings.Contains(problem, "the disk is full") {
		t.Errorf("the problem is %q, want the reason", problem)
	}
}

func TestSourceThatRefusesSlowly(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name, want string
		refused    int
		changed    bool
		before     inbox.HealthState
	}{
		{name: "a forgery", want: "degraded source_refusing", refused: 1},
		{name: "a provider's retries", want: "failing source_refusing", refused: inbox.RefusedRun},
		{name: "then a change", want: "unknown source_unconfirmed", refused: 5, changed: true, before: inbox.HealthFailing},
	} {
		traffic := inbox.SourceStats{
			Source: "shop", LastAccepted: ago(9999), LastRefused: ago(9), RefusedInARow: test.refused,
		}
		if test.changed {
			traffic.Changed = now
		} else {
			traffic.Refusal = &inbox.Refusal{For: "signature_mismatch", At: ago(9)}
		}
		judge := Judge{Sources: []*inbox.Source{{ID: 1, Name: "shop", Enabled: true}}, Vitals: &inbox.Vitals{
			At: now, Sources: []inbox.SourceStats{traffic},
			Records: map[inbox.Subject]inbox.HealthRecord{{SourceID: 1}: {State: test.before}},
		}}
		if got := summary(judge.Assess(nil)[0]); got != test.want {
			t.Errorf("after %s it is %q, want %q", test.name, got, test.want)
		}
	}
}
