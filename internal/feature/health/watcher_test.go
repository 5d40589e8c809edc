package health_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// phase is a time during which the trouble stays the same.
type phase struct {
	seconds      int
	books, shop  tally.Trouble
	problem      tally.Severity // of an instance
	discards     int64          // of books' deliveries, at the start of the phase
	apart        bool           // of that problem
	tellFails    bool
	newLeader    bool
	isOver       bool // the trouble has ended with the phase before
	wantCritical bool // at its end, the heartbeat must have stopped

	quarantined []string     // the reasons of shop's requests that are refused at the start of the phase
	counted     []tally.Kind // the tallies that have counted those
	accepted    int          // signed requests that an operator has verified again, at the start of the phase
	sql         string       // runs at the start of the phase
	countFails  bool         // of the quarantine
	unassessed  bool

	restarts bool     // an instance has started during an outage of the database
	roles    []string // of that instance
}

var errLocked = errors.New("the table of messages is locked")

var (
	critical = tally.Trouble{Severity: tally.Critical, Summary: "It answered 500.", Affected: 28}
	warning  = tally.Trouble{Severity: tally.Warning, Summary: "One is parked.", Affected: 1, Kinds: "parked"}
	skipping = tally.Trouble{Severity: tally.Warning, Kinds: "parked skipped"}
	stalled  = tally.Trouble{Severity: tally.Critical, Shared: true, Summary: "28 messages wait."}
	mostFail = tally.Trouble{Severity: tally.Critical, Summary: "It answered 500.", Kinds: "failing most_fail"}
	allFail  = tally.Trouble{Severity: tally.Critical, Summary: "It answered 500.", Kinds: "failing none_gets_through"}
	unstored = tally.Trouble{Severity: tally.Critical, Shared: true, Database: true}

	// overtaken is what Handler and the findings make of a broken order that is known at the end of the phase before.
	overtaken = func() tally.Trouble {
		facts := &health.HandlerFacts{OrderBreaks: tally.OrderBreaks{Count: 1, At: time.Now()}}
		t := health.Handler(&inbox.Handler{}, facts, facts.OrderBreaks.At, inbox.HealthRecord{}).Trouble
		t.Kinds = "order_broken"
		t.Summary = "It answered 500, and then accepted an old message."
		return t
	}()
)

func TestIncidents(t *testing.T) {
	t.Parallel()
	const outage = "opened critical books, closed critical books"
	for _, test := range []struct {
		name, want string
		phases     []phase
	}{
		{"a restart", "", []phase{{seconds: 50, books: critical}, {seconds: 120}}},
		{"an outage", outage, []phase{{seconds: 300, books: critical}, {seconds: 80}}},
		{"it comes and goes", outage, append(
			slices.Repeat([]phase{{seconds: 80, books: critical}, {seconds: 40}}, 3), phase{seconds: 40})},
		{"a new leader", outage, []phase{
			{seconds: 80, books: critical}, {seconds: 30, newLeader: true}, {seconds: 80, books: critical}, {seconds: 80},
		}},
		{"deliveries are parked first", outage, []phase{
			{seconds: 30, books: warning}, {seconds: 80, books: critical}, {seconds: 40, books: warning}, {seconds: 80},
		}},
		{"it grows worse and better", "opened warning books, updated critical books, updated warning books", []phase{
			{seconds: 80, books: warning}, {seconds: 80, books: critical}, {seconds: 80, books: warning},
		}},
		{"a warning that is over", outage, []phase{
			{seconds: 150, books: critical},
			{seconds: 10, books: warning},
			{seconds: 50, books: warning, isOver: true},
			{seconds: 20},
		}},
		{"0.5.0 has announced it", "opened critical books, updated critical books", []phase{
			{seconds: 80, books: critical},
			{seconds: 80, books: critical, newLeader: true, sql: `UPDATE incident SET told_all = DEFAULT`},
		}},
		{"it lasts long", "opened critical books, updated critical books", []phase{{seconds: 4000, books: critical}}},
		{"two problems", "opened warning shop, opened critical books", []phase{
			{seconds: 80, books: critical, shop: warning},
		}},
		{"one problem of all", "opened critical, closed critical", []phase{
			{seconds: 80, books: stalled, shop: unstored, wantCritical: true},
			{seconds: 40, books: stalled, wantCritical: true},
			{seconds: 40},
		}},
		{"it doesn't raise another incident", "opened warning shop, opened critical", []phase{
			{seconds: 80, shop: warning}, {seconds: 80, shop: unstored, wantCritical: true},
		}},
		{"it hides no other problem", "opened warning, opened critical books", []phase{
			{seconds: 80, books: critical, problem: tally.Warning},
		}},
		{"the alert follows the repair", "opened critical, closed critical", []phase{
			{seconds: 200, shop: unstored, tellFails: true, wantCritical: true}, {seconds: 80, tellFails: true}, {seconds: 10},
		}},
		{"a second finding", "opened warning books, updated warning books", []phase{
			{seconds: 80, books: warning},
			{seconds: 80, books: skipping},
			{seconds: 80, books: warning},
			{seconds: 80, books: skipping, newLeader: true},
		}},
		{"most fail, and then all", "opened critical books, updated critical books", []phase{
			{seconds: 80, books: mostFail},
			{seconds: 80, books: allFail},
			{seconds: 80, books: mostFail},
			{seconds: 900, books: allFail},
		}},
		{"all fail again much later", "opened critical books, updated critical books, updated critical books", []phase{
			{seconds: 80, books: allFail}, {seconds: 900, books: mostFail}, {seconds: 200, books: allFail},
		}},
		{"the order breaks in an outage", "opened critical books, updated critical books, closed critical books", []phase{
			{seconds: 80, books: critical}, {seconds: 50, books: overtaken, isOver: true}, {seconds: 20},
		}},
		{"the order breaks in a warning", "opened warning books, updated warning books, closed warning books", []phase{
			{seconds: 80, books: warning}, {seconds: 50, books: overtaken, isOver: true}, {seconds: 20},
		}},
		{"a second finding that passes", "opened warning books", []phase{
			{seconds: 80, books: warning}, {seconds: 20, books: skipping}, {seconds: 80, books: warning},
		}},
		{"a failing task hides no stall", "opened warning, opened critical books", []phase{
			{seconds: 80, problem: tally.Warning, apart: true},
			{seconds: 80, problem: tally.Warning, apart: true, books: stalled},
		}},
		{"a deletion discards", "opened warning books, closed warning books", []phase{{seconds: 90, discards: 30}}},
		{"a failing handler is deleted", outage, []phase{{seconds: 80, books: critical}, {seconds: 90, discards: 28}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			var got []string
			for _, n := range play(t, test.phases) {
				change := strings.TrimPrefix(string(n.Type), "incident.")
				got = append(got, strings.TrimSpace(fmt.Sprint(change, " ", n.Severity, " ", n.Handler, n.Source)))
				if n.Severity == "critical" && n.Handler != "" && !strings.Contains(n.Text, "answered 500") &&
					!strings.Contains(n.Text, "28 messages") && !strings.Contains(n.Text, "28 deliveries") {
					t.Errorf("%s says %q, want the answer or the total", n.ID, n.Text)
				}
			}
			if strings.Join(got, ", ") != test.want {
				t.Errorf("the notices are %q, want %q", got, test.want)
			}
		})
	}
}

const quarantineRequest = `
INSERT INTO quarantine (id, numbers, source_id, received_at, refused_for, client, method, query, headers, body)
SELECT count(*) + 1, '{}', $1, $2, $3, '', 'POST', '', '', '' FROM quarantine`

// auditAccepted has two entries for each request, as if it had two messages.
const auditAccepted = `
INSERT INTO audit (actor, action, object, source_id, reason, note, before)
SELECT 'ada', 'quarantine.accept', n, $1, '', '',
       jsonb_build_object('refused_for', 'signature_mismatch', 'received_at', $2::timestamptz)
FROM generate_series(1, $3) AS n, generate_series(1, 2)`

const discardOutcomes = `
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, result)
SELECT 1000 + n, $1, 1, $2, $2, 'DISCARDED' FROM generate_series(1, $3) AS n`

// play runs a Watcher through the phases, with a turn every 10 s of its clock. It returns the stored notices.
func play(t *testing.T, phases []phase) []inbox.Notice {
	f := storetest.New(t)
	f.Subscribe(t, "*")
	snapshots := f.Snapshots()
	if err := snapshots.Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	var (
		now      = time.Now()
		until    time.Time
		p        phase
		discards []tally.Discard
	)
	config := health.WatcherConfig{
		Store: uncounted{patient{health.NewDB(f.DB.Pool())}, &p.countFails},
		Clock: func() time.Time { return now }, Snapshot: snapshots.Current,
		Tell: func(ctx context.Context, n inbox.Notice) error {
			if p.tellFails {
				return errLocked
			}
			return f.Tell(context.WithoutCancel(ctx), n)
		},
		Problems: func() []health.Problem {
			if p.restarts {
				failure := tally.Failure{Task: health.TaskDatabase, Since: now.Add(-time.Minute), Until: now, Error: "refused"}
				return health.Installation([]tally.Instance{{
					At: now, StartedAt: failure.Since, StartedOffline: true, Roles: p.roles,
					Failures: []tally.Failure{failure},
				}}, now)
			}
			if p.problem == "" {
				return nil
			}
			return []health.Problem{{Severity: p.problem, Until: now, Apart: p.apart}}
		},
	}
	w := health.NewWatcher(config)
	for _, p = range phases {
		if p.newLeader {
			w = health.NewWatcher(config)
		}
		if p.discards > 0 {
			f.Exec(t, discardOutcomes, f.HandlerID, now, p.discards)
			counted := tally.Tally{Total: p.discards, First: now, Last: now}
			discards = []tally.Discard{{HandlerID: f.HandlerID, Handler: "books", Tally: counted}}
		}
		for _, reason := range p.quarantined {
			f.Exec(t, quarantineRequest, f.SourceID, now, reason)
		}
		for _, kind := range p.counted {
			f.Exec(t, `INSERT INTO tally (source_id, handler_id, kind, total, first_at, last_at) VALUES ($1, 0, $2, 1, $3, $3)`,
				f.SourceID, string(kind), now)
		}
		f.Exec(t, auditAccepted, f.SourceID, now, p.accepted)
		if p.sql != "" {
			f.Exec(t, p.sql)
			if err := snapshots.Refresh(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		stopped := false
		for range p.seconds / 10 {
			now = now.Add(10 * time.Second)
			if !p.isOver {
				until = now
			}
			p.books.Until, p.shop.Until = until, until
			latest := &health.Assessed{All: []inbox.Assessment{
				{SourceID: f.SourceID, Name: "shop", Trouble: p.shop},
				{HandlerID: f.HandlerID, Name: "books", Trouble: p.books},
			}, Discards: discards}
			if p.unassessed {
				latest = nil
			}
			var err error
			stopped, err = w.Turn(t.Context(), latest)
			if err != nil && !errors.Is(err, errLocked) {
				t.Fatal(err)
			}
		}
		if stopped != p.wantCritical {
			t.Errorf("after %+v the installation is critical: %t", p, stopped)
		}
	}
	notices := f.Notices(t)
	checkVerdicts(t, health.NewDB(f.DB.Pool()), notices)
	return notices
}

// checkVerdicts compares each closing notice with the verdict that the list of incidents starts from.
func checkVerdicts(t *testing.T, db *health.DB, notices []inbox.Notice) {
	t.Helper()
	incidents, err := db.Incidents(t.Context(), health.IncidentFilter{Limit: 100})
	if err != nil {
		t.Fatal(err)
	}
	for _, i := range incidents {
		for _, n := range notices {
			isClosing := n.Type == inbox.NoticeIncidentClosed && n.Incident == strconv.FormatInt(i.ID, 10)
			if isClosing && (i.Left == nil || i.NeedsAction() != n.NeedsAction) {
				t.Errorf("the incident has left %+v, but its notice is %+v", i.Left, n)
			}
		}
	}
}

// patient lifts the Watcher's time limits, which a busy machine can exceed.
type patient struct{ health.IncidentStore }

func (s patient) Unsettled(ctx context.Context) ([]health.Incident, error) {
	return s.IncidentStore.Unsettled(context.WithoutCancel(ctx))
}

func (s patient) Spooled(ctx context.Context, since time.Time) (health.Spooled, error) {
	return s.IncidentStore.Spooled(context.WithoutCancel(ctx), since)
}

func (s patient) Unreplayed(ctx context.Context, d tally.Discard, limit int64) (int64, error) {
	return s.IncidentStore.Unreplayed(context.WithoutCancel(ctx), d, limit)
}

func (s patient) Save(ctx context.Context, incidents []health.Incident) error {
	return s.IncidentStore.Save(context.WithoutCancel(ctx), incidents)
}
