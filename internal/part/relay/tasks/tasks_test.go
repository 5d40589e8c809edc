package tasks_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/relay/tasks"
	"github.com/inboxd/inboxd/internal/testing/pgstats"
	"github.com/inboxd/inboxd/outbox"
)

const lease = 20 * time.Minute

// relay is one instance's view of the outbox.
type relay struct {
	tasks.Store
	name string
	last byte
}

func (s *service) relay(t *testing.T, name string) *relay {
	t.Helper()
	store, err := tasks.Open(t.Context(), &inbox.Source{
		ID: 7, BodyLimit: 1000, Provider: inbox.ProviderOutbox,
		Settings: json.RawMessage(`{"schema":"` + s.schema + `"}`), Secrets: []inbox.Secret{inbox.Secret(s.url)},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(store.Close)
	return &relay{Store: store, name: name}
}

// lead makes this relay the leader for ordered tasks.
func (r *relay) lead(t *testing.T) *relay {
	t.Helper()
	if term, err := r.Lead(t.Context(), r.name, time.Hour); err != nil || term == 0 {
		t.Fatalf("Lead = %d, %v", term, err)
	}
	return r
}

// claim claims up to free tasks of a track that are due since bound.
func (r *relay) claim(t *testing.T, track int64, free int, bound time.Time) ([]inbox.Claim, time.Time) {
	t.Helper()
	r.last++
	wants := []inbox.Want{{HandlerID: track, Free: free, Bound: bound, Lease: lease}}
	claims, now, err := r.Claim(t.Context(), r.name, inbox.Token{r.last, r.name[0]}, wants)
	if err != nil {
		t.Fatal(err)
	}
	return claims, now
}

// kinds returns the types of the claimed tasks, in claim order.
func (r *relay) kinds(t *testing.T, claims []inbox.Claim) string {
	t.Helper()
	messages, err := r.Messages(t.Context(), claims)
	if err != nil {
		t.Fatal(err)
	}
	var kinds []string
	for _, c := range claims {
		kinds = append(kinds, messages[c.Message].MessageType)
	}
	return strings.Join(kinds, " ")
}

func (r *relay) record(t *testing.T, claims []inbox.Claim, verdict inbox.Verdict) []inbox.Recorded {
	t.Helper()
	var results []inbox.Result
	for _, c := range claims {
		results = append(results, inbox.Result{Claim: c, Verdict: verdict, Error: "as the test wants it"})
	}
	recorded, err := r.Record(t.Context(), r.name, results)
	if err != nil {
		t.Fatal(err)
	}
	return recorded
}

func TestStates(t *testing.T) { everywhere(t, testStates) }

func testStates(t *testing.T, s *service) {
	for _, test := range []struct {
		name, before string // SQL for the task that is claimed
		verdict      inbox.Verdict
		want         string
	}{
		{"success", ``, inbox.VerdictDone, ""},
		{"success, with a business key", `biz_key = 'b'`, inbox.VerdictDone, "SUCCESS 0 taken=false body=0"},
		{"failure", ``, inbox.VerdictRetry, "FAILED 1 taken=false body=1"},
		{"last failure", `retry_count = max_retry_count`, inbox.VerdictRetry, "MANUAL_REQUIRED 20 taken=false body=1"},
		{"refused", ``, inbox.VerdictPermanent, "MANUAL_REQUIRED 0 taken=false body=1"},
		{"released", ``, inbox.VerdictRelease, "INIT 0 taken=false body=1"},
		{"released after a failure", `retry_count = 2`, inbox.VerdictRelease, "FAILED 2 taken=false body=1"},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			s := s.another(t)
			s.write(t, "", "a")
			r := s.relay(t, "one")
			claims, _ := r.claim(t, inbox.PlainTasks, 5, time.Time{})
			if test.before != "" {
				s.run(t, `UPDATE shop.outbox_task SET `+test.before)
			}
			r.record(t, claims, test.verdict)
			got := s.tasks(t, `concat(status, ' ', retry_count,
    ' taken=', CASE WHEN claim_token IS NULL THEN 'false' ELSE 'true' END, ' body=', octet_length(body))`)
			if got != test.want {
				t.Errorf("the task is %q, want %q", got, test.want)
			}
		})
	}
}

// A transaction that commits late is seen by the next poll, however far the bound has moved. Its tasks come before
// tasks that were written after its commit.
func TestLateCommit(t *testing.T) { everywhere(t, testLateCommit) }

func testLateCommit(t *testing.T, s *service) {
	for _, track := range []int64{inbox.PlainTasks, inbox.OrderedTasks} {
		key := ""
		if track == inbox.OrderedTasks {
			key = "order-1"
		}
		t.Run(fmt.Sprintf("track %d", track), func(t *testing.T) {
			t.Parallel()
			s := s.another(t)
			r := s.relay(t, "one").lead(t)
			r.claim(t, track, 5, time.Time{})
			late := s.begin(t)
			dropped := s.begin(t)
			s.event(t, late, outbox.Event{Type: "late", OrderingKey: key})
			s.event(t, dropped, outbox.Event{Type: "rolled-back", OrderingKey: key})
			s.write(t, key, "quick")
			claims, now := r.claim(t, track, 5, time.Time{})
			if kinds := r.kinds(t, claims); kinds != "quick" {
				t.Fatalf("claimed %q, want what has committed", kinds)
			}
			r.record(t, claims, inbox.VerdictDone)
			if claims, _ := r.claim(t, track, 5, now); len(claims) > 0 {
				t.Fatalf("claimed %q", r.kinds(t, claims))
			}
			if err := errors.Join(dropped.Rollback(), late.Commit()); err != nil {
				t.Fatal(err)
			}
			s.write(t, key, "after")
			claims, _ = r.claim(t, track, 5, now)
			if kinds := r.kinds(t, claims); kinds != "late after" {
				t.Errorf("claimed %q from a bound behind the late one, want \"late after\"", kinds)
			}
		})
	}
}

func TestBodyLimit(t *testing.T) { everywhere(t, testBodyLimit) }

func testBodyLimit(t *testing.T, s *service) {
	r := s.relay(t, "one")
	bodies := []string{strings.Repeat("x", 1000), strings.Repeat("x", 1001), ""}
	for _, body := range bodies {
		s.events(t, outbox.Event{Body: []byte(body)})
	}
	claims, _ := r.claim(t, inbox.PlainTasks, 5, time.Time{})
	messages, err := r.Messages(t.Context(), claims)
	if err != nil || len(messages) != 3 {
		t.Fatalf("read %d events, %v", len(messages), err)
	}
	for i, there := range []bool{true, false, true} {
		if m := messages[claims[i].Message]; (m.Body != nil) != there || (there && string(m.Body) != bodies[i]) {
			t.Errorf("event %d has a body of %d bytes, of %d", i, len(m.Body), len(bodies[i]))
		}
	}
}

// Whatever other languages write as headers, the events go out, and nothing is dropped.
func TestHeaders(t *testing.T) { everywhere(t, testHeaders) }

func testHeaders(t *testing.T, s *service) {
	for _, test := range []struct{ headers, want string }{
		{`{"B": "ä", "A": "1", "n": 7}`, "A: 1\r\nB: ä\r\nn: 7\r\n"},
		{`{"X": "a\r\nY: b", "Z: ": "c", "": "d", "F": "e"}`, "%: d\r\nF: e\r\nX: :YQ0KWTogYg==:\r\nZ%3a%20: c\r\n"},
		{`["A"]`, "Outbox-Headers: [\"A\"]\r\n"},
		{`null`, ""},
		{`"A: 1"`, "Outbox-Headers: A: 1\r\n"},
	} {
		s.run(t, `INSERT INTO shop.outbox_task (headers, body) VALUES ($1, '')`, test.headers)
		r := s.relay(t, "one")
		claims, _ := r.claim(t, inbox.PlainTasks, 1, time.Time{})
		messages, err := r.Messages(t.Context(), claims)
		if err != nil || len(claims) != 1 {
			t.Fatalf("%s: claimed %d, %v", test.headers, len(claims), err)
		}
		if got := string(messages[claims[0].Message].Headers); got != test.want {
			t.Errorf("%s became %q, want %q", test.headers, got, test.want)
		}
	}
}

func TestNotBefore(t *testing.T) { everywhere(t, testNotBefore) }

func testNotBefore(t *testing.T, s *service) {
	r := s.relay(t, "one")
	s.events(t, outbox.Event{Type: "later", NotBefore: time.Now().Add(time.Hour)},
		outbox.Event{Type: "overdue", NotBefore: time.Now().Add(-time.Hour)})
	claims, now := r.claim(t, inbox.PlainTasks, 5, time.Now().Add(-time.Minute))
	if kinds := r.kinds(t, claims); kinds != "overdue" {
		t.Errorf("claimed %q, want the one that is due, as if it were of now", kinds)
	}
	s.run(t, `UPDATE shop.outbox_task SET next_retry_time = now() WHERE message_type = 'later'`)
	claims, _ = r.claim(t, inbox.PlainTasks, 5, now)
	if kinds := r.kinds(t, claims); kinds != "later" {
		t.Errorf("when it is due claimed %q", kinds)
	}
}

func TestOrderedTasksAreOfOneInstance(t *testing.T) { everywhere(t, testOrderedTasksAreOfOneInstance) }

func testOrderedTasksAreOfOneInstance(t *testing.T, s *service) {
	one := s.relay(t, "one").lead(t)
	two := s.relay(t, "two")
	s.write(t, "order-1", "a", "b")
	if term, err := two.Lead(t.Context(), "two", time.Hour); err != nil || term != 0 {
		t.Fatalf("a second leader: %d, %v", term, err)
	}
	if claims, _ := two.claim(t, inbox.OrderedTasks, 5, time.Time{}); len(claims) > 0 {
		t.Errorf("an instance that doesn't lead claimed %q", two.kinds(t, claims))
	}
	claims, now := one.claim(t, inbox.OrderedTasks, 1, time.Time{})
	one.record(t, claims, inbox.VerdictRelease)
	claims, _ = one.claim(t, inbox.OrderedTasks, 5, now)
	if kinds := one.kinds(t, claims); kinds != "a b" {
		t.Errorf("after a release claimed %q, want \"a b\" in spite of the bound", kinds)
	}
	s.run(t, `UPDATE shop.outbox_relay SET expires_at = now() + '10 min'`)
	s.write(t, "order-1", "c")
	if claims, _ := one.claim(t, inbox.OrderedTasks, 5, time.Time{}); len(claims) > 0 {
		t.Error("claimed under a lead that ends before the claim does")
	}
}

func TestReclaim(t *testing.T) { everywhere(t, testReclaim) }

func testReclaim(t *testing.T, s *service) {
	one := s.relay(t, "one").lead(t)
	two := s.relay(t, "two")
	s.write(t, "order-1", "a", "b")
	s.write(t, "", "plain")
	ordered, _ := one.claim(t, inbox.OrderedTasks, 1, time.Time{})
	plain, now := one.claim(t, inbox.PlainTasks, 1, time.Time{})
	none := func(int64, int) time.Duration { return 0 }
	if taken, err := two.Reclaim(t.Context(), "two", 10, none); err != nil || len(taken) > 0 {
		t.Fatalf("took back %d claims that hold, %v", len(taken), err)
	}
	if claimed, err := two.OrderedClaimed(t.Context()); err != nil || !claimed {
		t.Fatalf("OrderedClaimed = %v, %v, want true", claimed, err)
	}
	s.run(t, `UPDATE shop.outbox_task SET lease_until = now() - interval '1 ms' WHERE status = 'PROCESSING'`)
	if err := one.Yield(t.Context(), "one"); err != nil {
		t.Fatal(err)
	}
	two.lead(t)
	taken, err := two.Reclaim(t.Context(), "two", 10, none)
	if err != nil || !slices.Equal(taken, []inbox.Recorded{{Status: inbox.Failed}, {Status: inbox.Failed}}) {
		t.Fatalf("took back %v, %v; want two, FAILED", taken, err)
	}
	if claimed, err := two.OrderedClaimed(t.Context()); err != nil || claimed {
		t.Fatalf("OrderedClaimed = %v, %v, want false", claimed, err)
	}
	again, _ := two.claim(t, inbox.OrderedTasks, 5, now)
	if kinds := two.kinds(t, again); kinds != "a b" {
		t.Errorf("then claimed %q, want \"a b\" in spite of the bound", kinds)
	}
	// The first instance comes back late.
	for _, recorded := range one.record(t, slices.Concat(ordered, plain), inbox.VerdictDone) {
		if !recorded.Stale {
			t.Errorf("a late result was recorded: %v", recorded)
		}
	}
	two.record(t, again, inbox.VerdictDone)
	if left := s.tasks(t, `concat(message_type, ' ', status, ' ', retry_count)`); left != "plain FAILED 1" {
		t.Errorf("left is %q", left)
	}
	// The result was committed, but the confirmation was lost.
	if recorded := two.record(t, again, inbox.VerdictDone); recorded[0].Stale || recorded[0].Status != inbox.TaskSuccess {
		t.Errorf("recorded again: %v, want SUCCESS", recorded)
	}
}

// A relay that comes back late changes nothing while another one has the task, whatever it reports.
func TestFormerClaimChangesNothing(t *testing.T) { everywhere(t, testFormerClaimChangesNothing) }

func testFormerClaimChangesNothing(t *testing.T, s *service) {
	one := s.relay(t, "one")
	two := s.relay(t, "two")
	s.events(t, outbox.Event{Type: "plain"}, outbox.Event{Type: "keyed", BizKey: "1"})
	former, _ := one.claim(t, inbox.PlainTasks, 5, time.Time{})
	one.record(t, former, inbox.VerdictRelease)
	two.claim(t, inbox.PlainTasks, 5, time.Time{})

	for _, verdict := range []inbox.Verdict{
		inbox.VerdictDone, inbox.VerdictRetry, inbox.VerdictPermanent, inbox.VerdictRelease,
	} {
		recorded := one.record(t, former, verdict)
		left := s.tasks(t, `status`)
		if !slices.Equal(recorded, []inbox.Recorded{{Stale: true}, {Stale: true}}) || left != "PROCESSING, PROCESSING" {
			t.Fatalf("the verdict %v is recorded as %v, and the tasks are %q; want no change", verdict, recorded, left)
		}
	}
}

// Only its owner releases a lease. One that has expired starts a new term, even for the same owner.
func TestTerms(t *testing.T) { everywhere(t, testTerms) }

func testTerms(t *testing.T, s *service) {
	r := s.relay(t, "one")
	lead := func(owner string) int64 {
		t.Helper()
		term, err := r.Lead(t.Context(), owner, time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		return term
	}

	first := lead("one")
	if err := r.Yield(t.Context(), "two"); err != nil {
		t.Fatal(err)
	}
	if term := lead("two"); term != 0 {
		t.Errorf("term %d: an instance has released another's lease", term)
	}
	if term := lead("one"); term != first {
		t.Errorf("renewed as term %d, want %d", term, first)
	}

	s.run(t, `UPDATE shop.outbox_relay SET expires_at = now() - interval '1 s'`)
	if term := lead("one"); term != first+1 {
		t.Errorf("term %d after the lease has expired, want %d", term, first+1)
	}
}

// One of a batch isn't reported, since the relay dies: it alone is relayed again.
func TestOneOfABatchIsLost(t *testing.T) { everywhere(t, testOneOfABatchIsLost) }

func testOneOfABatchIsLost(t *testing.T, s *service) {
	r := s.relay(t, "one")
	s.write(t, "", "a", "b", "c")
	claims, _ := r.claim(t, inbox.PlainTasks, 5, time.Time{})
	r.record(t, []inbox.Claim{claims[0], claims[2]}, inbox.VerdictDone)
	if state, err := r.State(t.Context(), 10); err != nil || state != (inbox.OutboxState{At: state.At}) {
		t.Errorf("State = %+v, %v; want nothing due while the claim holds", state, err)
	}
	s.run(t, `UPDATE shop.outbox_task SET lease_until = now() - interval '1 ms' WHERE status = 'PROCESSING'`)
	if state, err := r.State(t.Context(), 10); err != nil || state.Pending.N != 1 || state.OldestDue.IsZero() {
		t.Errorf("State = %+v, %v; want the expired claim as pending", state, err)
	}
	next := s.relay(t, "two")
	if _, err := next.Reclaim(t.Context(), "two", 10, func(int64, int) time.Duration { return 0 }); err != nil {
		t.Fatal(err)
	}
	claims, _ = next.claim(t, inbox.PlainTasks, 5, time.Time{})
	if kinds := next.kinds(t, claims); kinds != "b" {
		t.Errorf("then claimed %q, want b", kinds)
	}
}

func TestParkedTasks(t *testing.T) { everywhere(t, testParkedTasks) }

func testParkedTasks(t *testing.T, s *service) {
	r := s.relay(t, "one")
	s.write(t, "", "a", "b")
	s.write(t, "order-1", "waits")
	claims, _ := r.claim(t, inbox.PlainTasks, 5, time.Time{})
	r.record(t, claims, inbox.VerdictPermanent)
	state, err := r.State(t.Context(), 10)
	if err != nil || state.Parked.N != 2 || state.Pending.N != 1 || state.OldestDue.IsZero() ||
		state.OldestParked.IsZero() {
		t.Errorf("State = %+v, %v; want 2 parked and 1 pending", state, err)
	}
	parked, err := r.Parked(t.Context(), 0, 10)
	if err != nil || len(parked) != 2 || parked[0].MessageType != "a" || parked[0].LastError != "as the test wants it" {
		t.Fatalf("Parked = %+v, %v", parked, err)
	}
	if err := errors.Join(r.Retry(t.Context(), parked[0].ID), r.Discard(t.Context(), parked[1].ID)); err != nil {
		t.Fatal(err)
	}
	if err := r.Retry(t.Context(), parked[0].ID); !errors.Is(err, inbox.ErrNotFound) {
		t.Errorf("retry of one that isn't parked: %v, want ErrNotFound", err)
	}
	claims, _ = r.claim(t, inbox.PlainTasks, 5, time.Time{})
	if kinds := r.kinds(t, claims); kinds != "a" {
		t.Errorf("claimed %q, want the one that was retried", kinds)
	}
}

func TestSweep(t *testing.T) { everywhere(t, testSweep) }

func testSweep(t *testing.T, s *service) {
	s.events(t, outbox.Event{Type: "a", BizKey: "1"})
	r := s.relay(t, "one")
	claims, _ := r.claim(t, inbox.PlainTasks, 5, time.Time{})
	r.record(t, claims, inbox.VerdictDone)
	for _, want := range []struct {
		keep time.Duration
		n    int
	}{{time.Hour, 0}, {0, 1}} {
		if n, err := r.Sweep(t.Context(), want.keep, 10); err != nil || n != want.n {
			t.Errorf("Sweep(%v) = %d, %v; want %d", want.keep, n, err, want.n)
		}
	}
}

func TestErrorsSayWhatToDo(t *testing.T) {
	t.Parallel()
	s := newService(t)
	r := s.relay(t, "one")
	for _, test := range []struct{ sql, want string }{
		{`ALTER DATABASE CURRENT SET default_transaction_read_only = on`, "read-only"},
		{`DROP TABLE shop.outbox_task`, "outbox.Migrate"},
	} {
		if name := s.Config().ConnConfig.Database; strings.Contains(test.sql, "CURRENT") {
			test.sql = strings.Replace(test.sql, "CURRENT", pgx.Identifier{name}.Sanitize(), 1)
		}
		if _, err := s.Exec(context.Background(), test.sql); err != nil {
			t.Fatal(err)
		}
		_, _, err := r.Claim(t.Context(), "one", inbox.Token{1}, []inbox.Want{
			{HandlerID: inbox.PlainTasks, Free: 1, Lease: lease},
		})
		if !errors.Is(err, inbox.ErrUnavailable) || !strings.Contains(err.Error(), test.want) {
			t.Errorf("after %s: %v, want it to say %q", test.sql, err, test.want)
		}
		if _, err := s.Exec(context.Background(), `ALTER DATABASE `+pgx.Identifier{s.Config().ConnConfig.Database}.Sanitize()+
			` RESET default_transaction_read_only`); err != nil {
			t.Fatal(err)
		}
		s.Reset()
		r = s.relay(t, "one")
	}
}

// An ANALYZE during a large INSERT sees many pages and no rows. A claim must still read only the head of the index,
// not the backlog.
func TestClaimAfterAnalyzeDuringInsert(t *testing.T) {
	t.Parallel()
	s := quietService(t)
	run := func(statement string) {
		t.Helper()
		if _, err := s.Exec(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	const backlog = `INSERT INTO shop.outbox_task (body) SELECT convert_to(repeat('x', 1500), 'UTF8')
	FROM generate_series(1, 5000)`
	run(backlog)
	run(`ANALYZE shop.outbox_task`)
	run(`TRUNCATE shop.outbox_task`)
	s.in(t, func(tx pgx.Tx) error {
		_, err := tx.Exec(t.Context(), backlog)
		run(`ANALYZE shop.outbox_task`)
		return err
	})
	r := s.relay(t, "one")
	if claims, _ := r.claim(t, inbox.PlainTasks, 10, time.Time{}); len(claims) != 10 {
		t.Fatalf("%d claims, want 10", len(claims))
	}
	r.Close()
	for read := 0; read == 0; { // a connection reports its statistics on close
		if err := s.QueryRow(t.Context(),
			`SELECT idx_tup_read FROM pg_stat_user_indexes WHERE indexrelname = 'outbox_task_ready'`).Scan(&read); err != nil {
			t.Fatal(err)
		}
		if read > 100 {
			t.Errorf("a claim of 10 tasks read %d entries of the index", read)
		}
	}
}

// After a VACUUM of an empty table, the planner assumes that the table is still empty. Claims and results must still
// read only their own tasks.
func TestBacklogAfterVacuumOfNothing(t *testing.T) {
	t.Parallel()
	s := quietService(t)
	s.write(t, "", "first")
	r := s.relay(t, "one")
	claims, _ := r.claim(t, inbox.PlainTasks, 1, time.Time{})
	r.record(t, claims, inbox.VerdictDone)
	for _, statement := range []string{
		`VACUUM (TRUNCATE false) shop.outbox_task`,
		`INSERT INTO shop.outbox_task (body) SELECT '' FROM generate_series(1, 30000)`,
	} {
		if _, err := s.Exec(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	for _, verdict := range []inbox.Verdict{inbox.VerdictDone, inbox.VerdictRetry, inbox.VerdictRelease} {
		claims, _ := r.claim(t, inbox.PlainTasks, 10, time.Time{})
		r.record(t, claims, verdict)
	}
	r.Close()
	if read := s.rowsRead(t); read < 30 || read > 1000 {
		t.Errorf("30 tasks were claimed and recorded, and %d rows and entries read", read)
	}
}

// rowsRead returns how many rows and index entries of the outbox were read. The relays must be closed.
func (s *service) rowsRead(t *testing.T) (read int) {
	t.Helper()
	pgstats.Await(t, s.Config().ConnString(), "inboxd")
	err := s.QueryRow(t.Context(), `
SELECT (SELECT seq_tup_read FROM pg_stat_user_tables WHERE relname = 'outbox_task') + sum(idx_tup_read)
FROM pg_stat_user_indexes WHERE relname = 'outbox_task'`).Scan(&read)
	if err != nil {
		t.Fatal(err)
	}
	return read
}

// While an old transaction prevents the removal of dead rows, a claim from its lower bound reads none of them.
func TestClaimsBesideAnOldSnapshot(t *testing.T) {
	t.Parallel()
	s := quietService(t)
	old, err := s.BeginTx(t.Context(), pgx.TxOptions{IsoLevel: pgx.RepeatableRead})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = old.Rollback(context.WithoutCancel(t.Context())) }()
	if _, err := old.Exec(t.Context(), `SELECT FROM shop.outbox_task`); err != nil {
		t.Fatal(err)
	}
	total := 0
	// read returns how many entries of the index a new instance reads while it works.
	read := func(work func(*relay)) int {
		t.Helper()
		r := s.relay(t, "one")
		before := total
		work(r)
		r.Close()
		pgstats.Await(t, s.Config().ConnString(), "inboxd")
		if err := s.QueryRow(t.Context(),
			`SELECT idx_tup_read FROM pg_stat_user_indexes WHERE indexrelname = 'outbox_task_ready'`).Scan(&total); err != nil {
			t.Fatal(err)
		}
		return total - before
	}
	const batch, rounds = 250, 12
	var bound time.Time
	read(func(r *relay) {
		for range rounds {
			if _, err := s.Exec(t.Context(),
				`INSERT INTO shop.outbox_task (body) SELECT '' FROM generate_series(1, $1::integer)`, batch); err != nil {
				t.Fatal(err)
			}
			claims, now := r.claim(t, inbox.PlainTasks, batch, bound)
			if len(claims) != batch {
				t.Fatalf("%d claims, want %d", len(claims), batch)
			}
			r.record(t, claims, inbox.VerdictDone)
			bound = now
		}
	})
	s.write(t, "", "one", "another")
	one := func(from time.Time) func(*relay) {
		return func(r *relay) {
			if claims, _ := r.claim(t, inbox.PlainTasks, 1, from); len(claims) != 1 {
				t.Errorf("%d claims, want 1", len(claims))
			}
		}
	}
	bounded := read(one(bound))
	unbounded := read(one(time.Time{}))
	t.Logf("%d entries from the bound and %d from the beginning", bounded, unbounded)
	if bounded > 10 || unbounded < batch*rounds {
		t.Errorf("a claim reads %d entries, and without a bound %d: want a few, and all that is dead", bounded, unbounded)
	}
}
