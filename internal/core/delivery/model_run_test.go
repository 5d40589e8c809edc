package delivery_test

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"pgregory.net/rapid"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/long"
)

// TestModel runs random sequences of steps against PostgreSQL and against the model in model_test.go. After each step,
// both must have the same deliveries. After each sequence, everything must be able to finish. A failure prints a
// shrunk sequence. The steps are not concurrent; other tests cover the races.
//
// By default the sequences are always the same. To try new ones:
//
//	go test ./internal/core/delivery -run TestModel -rapid.seed 0 -rapid.checks 2000
func TestModel(t *testing.T) {
	given := make(map[string]bool)
	flag.Visit(func(f *flag.Flag) { given[f.Name] = true })
	checks, steps := long.Or("15", "50"), "45" // fewer than 10 sequences miss a transition
	if testing.Short() {
		checks, steps = "75", "90" // rapid then runs a fifth and a half of these
	}
	for name, value := range map[string]string{"seed": "1", "checks": checks, "steps": steps, "nofailfile": "true"} {
		name = "rapid." + name
		if !given[name] {
			if err := flag.Lookup(name).Value.Set(value); err != nil {
				t.Fatal(err)
			}
		}
	}
	t.Parallel()
	t.Run("without pacing", func(t *testing.T) {
		t.Parallel()
		checkModel(t, []modelHandler{
			{name: "blocking", ordered: true, blocks: true}, {name: "skipping", ordered: true}, {name: "unordered"},
		}, "create or create waiting", "claim on insert", "claim on insert in a lane", "drop repeat",
			"mark duplicate", "mark unrouted", "claim", "finish", "fail", "park", "release", "reclaim",
			"reclaim and park", "ignore stale", "ignore stale, repeated", "retry", "discard", "advance", "replay",
			"replay missed or replay unrouted", "step back, PENDING", "step back, FAILED", "pause")
	})
	t.Run("with delay and latest_only", func(t *testing.T) {
		t.Parallel()
		checkModel(t, []modelHandler{
			{name: "debounced", ordered: true, blocks: true, delayed: true, latestOnly: true},
			{name: "latest", latestOnly: true},
			{name: "delayed", delayed: true},
		}, "mark duplicate", "claim", "finish", "fail", "reclaim", "retry", "end delay", "advance", "replay",
			"supersede", "supersede, earlier", "reschedule", "repeat newest", "step back, PENDING", "crash")
	})
	t.Run("with pass_rejected", func(t *testing.T) {
		t.Parallel()
		checkModel(t, []modelHandler{
			{name: "skipping", ordered: true, passes: true},
			{name: "blocking", ordered: true, blocks: true, passes: true},
			{name: "latest", ordered: true, latestOnly: true, passes: true},
		}, "finish", "fail", "park", "release", "reclaim", "retry", "advance", "replay", "supersede", "wake",
			"choose head", "end probe", "pass", "step back, PENDING", "step back, FAILED")
	})
	t.Run("with spacing", func(t *testing.T) {
		t.Parallel()
		checkModel(t, []modelHandler{
			{name: "skipping", ordered: true, passes: true, behind: true, quiet: true},
			{name: "blocking", ordered: true, blocks: true, passes: true, behind: true},
			{name: "latest", ordered: true, latestOnly: true, passes: true, behind: true},
		}, "space", "space after the spool", "retry", "replay", "supersede", "wake", "choose head", "pass",
			"step back, PENDING")
	})
}

// checkModel runs the sequences with three handlers, and requires the given transitions among them.
func checkModel(t *testing.T, handlers []modelHandler, transitions ...string) {
	t.Helper()
	db := newFixture(t)
	for i := range handlers {
		h := &handlers[i]
		h.id = db.AddHandler(t, h.name)
		db.Exec(t, `
UPDATE handler
SET message_types = ARRAY [name, 'all'], max_retry_count = $2, ordering = CASE WHEN $3 THEN 'key' ELSE 'none' END,
    when_parked = CASE WHEN $4 THEN 'block' ELSE 'skip' END, delay = CASE WHEN $5 THEN interval '1 h' ELSE '0' END,
    latest_only = $6, pass_rejected = $7, backoff_cap = '1 h'
WHERE id = $1`, h.id, h.maxRetries(), h.ordered, h.blocks, h.delayed, h.latestOnly, h.passes)
	}
	db.Exec(t, `
CREATE FUNCTION crash() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'a crash'; END $$;
CREATE CONSTRAINT TRIGGER crash AFTER INSERT ON inbox_key DEFERRABLE INITIALLY DEFERRED
FOR EACH ROW WHEN (NEW.message_id = 'crash') EXECUTE FUNCTION crash()`)
	if err := db.DeleteHandler(t.Context(), modelOperator, "books", true); err != nil {
		t.Fatal(err)
	}
	snapshots := db.Snapshots()
	seen := make(map[string]int)

	rapid.Check(t, func(t *rapid.T) {
		r := &modelRun{db: db, snapshots: snapshots, owners: map[string]*modelMessage{}, seen: seen}
		r.spaced = make(map[modelLane]bool)
		for _, h := range handlers {
			r.handlers = append(r.handlers, &h)
		}
		defer func() { t.Logf("the sequence:\n%s", strings.Join(r.steps, "\n")) }()
		r.reset(t)
		for range 2 { // their messages will be older than all others
			r.refuse(t)
		}
		t.Repeat(map[string]func(*rapid.T){"step": r.step, "": r.endStep})
		r.checkInvariants(t)
		r.drain(t)
	})

	t.Logf("transitions: %v", seen)
	for _, transition := range transitions {
		if seen[transition] == 0 {
			t.Errorf("no sequence has the transition %s", transition)
		}
	}
}

// modelRun is one sequence.
type modelRun struct {
	model
	db        *fixture
	snapshots *postgres.Snapshots
	held      []*heldClaim // all claims so far
	refused   [][]int64    // the reserved numbers of each request in the quarantine
	received  int          // the number of messages so far, with duplicates
	rejects   int          // how often the costly step reject has run
	steps     []string
}

func (r *modelRun) log(format string, args ...any) {
	r.steps = append(r.steps, fmt.Sprintf(format, args...))
}

func (r *modelRun) must(t *rapid.T, err error) {
	t.Helper()
	if err != nil {
		failModel(t, "%v", err)
	}
}

// failModel ends a sequence. rapid shrinks it only if a second run fails with the same text, so the details, which
// contain new numbers and fences in each run, go to the log.
func failModel(t *rapid.T, format string, args ...any) {
	t.Helper()
	t.Logf(format, args...)
	t.Fatal("PostgreSQL and the model disagree")
}

// reset removes what the previous sequence has left, which is faster than a new database.
func (r *modelRun) reset(t *rapid.T) {
	_, err := r.db.Pool.Exec(t.Context(), `
DELETE FROM delivery; DELETE FROM lane; DELETE FROM outcome; DELETE FROM attempt; DELETE FROM inbox_biz_key;
DELETE FROM inbox_key; DELETE FROM inbox_message; DELETE FROM latest_state; DELETE FROM quarantine;
DELETE FROM handler_turn;
UPDATE handler SET paused = false WHERE paused`)
	r.must(t, err)
	r.must(t, r.snapshots.Refresh(t.Context()))
}

// readModelState has a line for each delivery, for each message without one, and for each lane.
const readModelState = `
WITH attempts AS (
    SELECT id, handler_id, count(*) FILTER (WHERE NOT stale) AS failed, count(*) FILTER (WHERE stale) AS stale
    FROM attempt GROUP BY id, handler_id
)
SELECT CASE WHEN s.handler_id IS NULL THEN format('%s %s', k.message_id, s.status)
       ELSE format('%s→%s %s due=%s retries=%s replay=%s fence=%s attempts=%s stale=%s', k.message_id, h.name,
                   s.status, (s.status IN ('PENDING', 'FAILED') AND s.next_retry_time <= now())::text,
                   s.retry_count, s.replay_no, s.claim_seq, coalesce(a.failed, 0), coalesce(a.stale, 0)) END
FROM delivery_status AS s JOIN inbox_key AS k USING (id)
LEFT JOIN handler AS h ON h.id = s.handler_id
LEFT JOIN attempts AS a ON (a.id, a.handler_id) = (s.id, s.handler_id)
UNION ALL
SELECT format('lane %s of %s spaced=%s', l.ordering_key, h.name, (l.spaced_until IS NOT NULL)::text)
FROM lane AS l JOIN handler AS h ON h.id = l.handler_id`

func (r *modelRun) describe(d *modelDelivery) string {
	return fmt.Sprintf("%s due=%t retries=%d replay=%d fence=%d attempts=%d stale=%d", d.status,
		d.is(inbox.Pending, inbox.Failed) && d.due <= r.now, d.retries, d.replayNo, d.fence, d.attempts, d.stale)
}

// endStep advances the model's lanes and time, and compares it with PostgreSQL.
func (r *modelRun) endStep(t *rapid.T) {
	r.advanceLanes()
	r.now++
	r.must(t, r.db.CheckColumns(t.Context()))
	var want []string
	for _, m := range r.messages {
		if len(r.deliveriesOf(m)) == 0 {
			want = append(want, m.name+" "+string(m.undelivered))
		}
	}
	for _, d := range r.deliveries {
		want = append(want, d.String()+" "+r.describe(d))
		if d.holdsLane() {
			want = append(want, fmt.Sprintf("lane %s of %s spaced=%t", d.message.orderKey, d.handler.name, r.spaced[d.lane()]))
		}
	}
	rows, _ := r.db.Pool.Query(t.Context(), readModelState)
	got, err := pgx.CollectRows(rows, pgx.RowTo[string])
	r.must(t, err)
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		failModel(t, "only PostgreSQL has %q\nonly the model has %q", linesNotIn(got, want), linesNotIn(want, got))
	}
}

func linesNotIn(lines, other []string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(other, line) })
}

// checkInvariants runs the checks of inboxd check.
func (r *modelRun) checkInvariants(t *rapid.T) {
	_, violations, err := r.db.Check(t.Context())
	r.must(t, err)
	if len(violations) > 0 {
		failModel(t, "invariants are broken: %+v", violations)
	}
}

// drain shows that nothing is stuck: if handlers are resumed and succeed, and parked deliveries are retried, all
// deliveries finish.
func (r *modelRun) drain(t *rapid.T) {
	r.seen = make(map[string]int) // count only the random steps
	r.log("drain")
	for _, h := range r.handlers {
		if h.paused {
			r.setPaused(t, h, false)
		}
	}
	r.wait(t)
	r.endStep(t)
	for _, d := range r.filter(func(d *modelDelivery) bool { return d.is(inbox.ManualRequired) }) {
		r.actOn(t, d, d.fence, inbox.Pending)
		r.endStep(t)
	}
	for r.succeed(t) {
		r.endStep(t)
		if len(r.spaced) > 0 {
			r.wait(t)
			r.endStep(t)
		}
	}
	if stuck := r.filter(func(d *modelDelivery) bool { return !d.status.Finished() }); len(stuck) > 0 {
		failModel(t, "these deliveries can't finish: %v", stuck)
	}
}
