package tasks_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// insert writes tasks as a service in any language can, each with its columns set by SQL.
func (s *service) insert(t *testing.T, kind, key string, columns string) {
	t.Helper()
	names, values := "message_type, ordering_key, body", "$1, nullif($2, ''), '{}'"
	overriding := ""
	for column := range strings.SplitSeq(columns, ";") {
		if name, value, ok := strings.Cut(column, "="); ok {
			names, values = names+", "+name, values+", "+value
			if name == "id" {
				overriding = "OVERRIDING SYSTEM VALUE "
			}
		}
	}
	insert := `INSERT INTO shop.outbox_task (` + names + `) ` + overriding + `VALUES (` + values + `)`
	tx := s.begin(t)
	if s.inMySQL { // MySQL then truncates long values and accepts zero dates
		if _, err := tx.ExecContext(t.Context(), `SET SESSION sql_mode = ''`); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := tx.ExecContext(t.Context(), s.statement(insert), kind, key); err != nil {
		t.Fatalf("%s: %v", s.statement(insert), err)
	}
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
}

// oddColumns lists values that no relay writes, and the expected outcome of a task that has them.
var oddColumns = []struct{ columns, want string }{
	{`next_retry_time='-infinity'`, "claimed"},
	{`next_retry_time='4713-01-01 BC'`, "claimed"},
	{`next_retry_time='epoch'`, "claimed"},
	{`next_retry_time='infinity'`, "waits"},
	{`next_retry_time='294276-12-31'`, "waits"},
	{`created_at='-infinity'`, "claimed"},
	{`created_at='infinity'`, "claimed"},
	{`created_at='0001-01-01 BC'`, "claimed"},
	{`created_at='294276-12-31'`, "claimed"},
	{`created_at='-infinity';next_retry_time='-infinity'`, "claimed"},
	{`created_at='infinity';next_retry_time='-infinity'`, "claimed"},
	{`created_at=now() + '1 hour';next_retry_time=now() + '1 hour'`, "claimed"}, // PostgreSQL's clock was ahead
	{`created_at=now() + '1 hour';next_retry_time=now() + '2 hours'`, "waits"},
	{`retry_count=-2147483648`, "claimed"},
	{`retry_count=2147483647`, "claimed"},
	{`max_retry_count=-2147483648`, "claimed"},
	{`retry_count=2147483647;max_retry_count=2147483647`, "claimed"},
	{`status='FAILED'`, "claimed"},
	{`status='PENDING'`, "parked"},
	{`status=''`, "parked"},
	{`status=repeat('x', 100000)`, "parked"},
	{`status='MANUAL_REQUIRED';finished_at='infinity';last_error='by hand'`, "parked"},
	{`status='PROCESSING'`, "claimed"},
	{`status='PROCESSING';claim_token=gen_random_uuid();claimed_at=now();lease_until='infinity'`, "claimed"},
	{`status='PROCESSING';claim_token=gen_random_uuid();lease_until=now() + '1 year'`, "claimed"},
	{`status='PROCESSING';claim_token=gen_random_uuid();claimed_at=now() + '1 h';lease_until=now() + '61 min'`, "claimed"},
	{`claim_token=gen_random_uuid();claimed_at='infinity';lease_until='infinity';finished_at='infinity'`, "claimed"},
	{`last_error=repeat('x', 100000)`, "claimed"},
	{`id=-5`, "claimed"},
	{`headers='null'`, "claimed"},
	{`headers='[1, {"a": 1e999}]'`, "claimed"},
	{`headers=jsonb_build_object('a', repeat('x', 100000))`, "claimed"},
	{`content_type=''`, "claimed"},
	{`content_type=E'a\r\nb: c'`, "claimed"},
	{`biz_key=''`, "claimed"},
	{`biz_key=repeat('x', 600)`, "claimed"},
}

// TestInvalidColumns: a task with invalid column values affects only itself. The other tasks are claimed and recorded
// immediately, and nothing fails.
func TestInvalidColumns(t *testing.T) { everywhere(t, testOddColumns) }

func testOddColumns(t *testing.T, s *service) {
	for _, key := range []string{"", "order-1"} {
		t.Run("ordering key "+key, func(t *testing.T) {
			t.Parallel()
			s := s.another(t)
			track := inbox.PlainTasks
			if key != "" {
				track = inbox.OrderedTasks
			}
			r := s.relay(t, "one").lead(t)
			var bound time.Time
			for n, test := range oddColumns {
				s.insert(t, "odd", key, test.columns)
				s.insert(t, "next", key, "")
				if _, err := r.Reclaim(t.Context(), "one", 100, func(int64, int) time.Duration { return 0 }); err != nil {
					t.Fatalf("%s: %v", test.columns, err)
				}
				if claimed, err := r.OrderedClaimed(t.Context()); err != nil || claimed {
					t.Fatalf("%s: OrderedClaimed = %t, %v", test.columns, claimed, err)
				}
				if _, err := r.State(t.Context(), 10); err != nil {
					t.Fatalf("%s: %v", test.columns, err)
				}
				// The leader polls both tracks.
				r.last++
				claims, now, err := r.Claim(t.Context(), "one", inbox.Token{r.last}, []inbox.Want{
					{HandlerID: inbox.PlainTasks, Free: 10, Bound: bound, Lease: lease},
					{HandlerID: inbox.OrderedTasks, Free: 10, Bound: bound, Lease: lease},
				})
				if err != nil {
					t.Fatalf("%s: %v", test.columns, err)
				}
				bound = now.Add(-10 * time.Second)
				if key == "" && len(claims) == 1 { // a plain one has just been put right
					more, _ := r.claim(t, track, 10, bound)
					claims = append(claims, more...)
				}
				want := "odd next"
				if test.want != "claimed" {
					want = "next"
				}
				got := r.kinds(t, claims)
				if key == "" {
					got = strings.Join(sorted(got), " ")
					want = strings.Join(sorted(want), " ")
				}
				if got != want {
					t.Errorf("%s: claimed %q, want %q", test.columns, got, want)
				}
				r.record(t, claims, []inbox.Verdict{inbox.VerdictRetry, inbox.VerdictRelease, inbox.VerdictPermanent}[n%3])
				parked, err := r.Parked(t.Context(), -100, 100)
				if err != nil {
					t.Fatalf("%s: %v", test.columns, err)
				}
				there := false
				for _, p := range parked {
					there = there || (p.MessageType == "odd" && (p.LastError != "as the test wants it"))
				}
				if there != (test.want == "parked") {
					t.Errorf("%s: parked %+v", test.columns, parked)
				}
				s.run(t, `DELETE FROM shop.outbox_task`)
			}
		})
	}
}

// TestOrderOfWriting: events with the same key are relayed in the order of writing, regardless of the services'
// clocks.
func TestOrderOfWriting(t *testing.T) { everywhere(t, testOrderOfWriting) }

func testOrderOfWriting(t *testing.T, s *service) {
	r := s.relay(t, "one").lead(t)
	_, now := r.claim(t, inbox.OrderedTasks, 100, time.Time{})
	for n, clock := range []string{
		`next_retry_time=clock_timestamp() - interval '15 s'`, ``,
		`next_retry_time=clock_timestamp() - interval '3 ms'`, ``,
		`next_retry_time=clock_timestamp() - interval '2 hours'`, `next_retry_time='-infinity'`, ``,
		`next_retry_time='epoch'`,
		`created_at=clock_timestamp() - interval '15 s';next_retry_time=clock_timestamp() - interval '15 s'`,
	} {
		s.insert(t, fmt.Sprint(n), "order-1", clock)
	}
	claims, _ := r.claim(t, inbox.OrderedTasks, 3, now.Add(-time.Second))
	more, _ := r.claim(t, inbox.OrderedTasks, 100, now.Add(-time.Second))
	if got := r.kinds(t, append(claims, more...)); got != "0 1 2 3 4 5 6 7 8" {
		t.Errorf("claimed %q, want them as they were written", got)
	}

	// One that is to wait has the place of its time.
	s.insert(t, "later", "order-2", `next_retry_time=clock_timestamp() + interval '1 hour'`)
	s.insert(t, "soon", "order-2", ``)
	claims, _ = r.claim(t, inbox.OrderedTasks, 100, now)
	if got := r.kinds(t, claims); got != "soon" {
		t.Errorf("claimed %q, want what is due", got)
	}
}

func sorted(words string) []string { return slices.Sorted(strings.SplitSeq(words, " ")) }

// TestUnreadableText: a text of the service's encoding that is none in UTF-8 keeps back its own event alone.
func TestUnreadableText(t *testing.T) {
	t.Parallel()
	s := newService(t)
	name := pgx.Identifier{s.Config().ConnConfig.Database + "_windows"}.Sanitize()
	create := `CREATE DATABASE ` + name + ` TEMPLATE template0 ENCODING 'WIN1253' LC_COLLATE 'C' LC_CTYPE 'C'`
	if _, err := s.Exec(t.Context(), create); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = s.Exec(context.Background(), `DROP DATABASE `+name+` WITH (FORCE)`) })
	at, err := url.Parse(s.url)
	if err != nil {
		t.Fatal(err)
	}
	at.Path += "_windows"
	windows := openService(t, at.String())
	for range 3 {
		windows.insert(t, "good", "", `content_type=convert_from('\xe1', 'WIN1253')`) // alpha
	}
	windows.insert(t, "bad", "", `content_type=convert_from('\xd2', 'WIN1253')`)
	r := windows.relay(t, "one")
	claims, _ := r.claim(t, inbox.PlainTasks, 10, time.Time{})
	messages, err := r.Messages(t.Context(), claims)
	if err != nil || len(messages) != 4 {
		t.Fatalf("read %d events, %v, want 4", len(messages), err)
	}
	for i, c := range claims {
		m, want := messages[c.Message], "α"
		if i == 3 {
			want = ""
		}
		if m.ContentType != want || (m.Body != nil) != (want != "") {
			t.Errorf("event %d has the content type %q and the body %q, want %q", i, m.ContentType, m.Body, want)
		}
	}
}

// TestNewTasksAlone: after an instance has scanned a backlog once, it reads only newer tasks, even though PostgreSQL's
// statistics show an empty table.
func TestNewTasksAlone(t *testing.T) {
	t.Parallel()
	s := quietService(t)
	s.write(t, "", "first")
	r := s.relay(t, "one").lead(t)
	claims, _ := r.claim(t, inbox.PlainTasks, 1, time.Time{})
	r.record(t, claims, inbox.VerdictDone)
	for _, statement := range []string{
		`VACUUM (TRUNCATE false) shop.outbox_task`,
		`INSERT INTO shop.outbox_task (ordering_key, body)
		 SELECT nullif(n % 2, 0)::text, '' FROM generate_series(1, 20000) AS n`,
	} {
		if _, err := s.Exec(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
	const backlog, rounds = 20000, 20
	for range rounds {
		claims, _ := r.claim(t, inbox.OrderedTasks, 10, time.Time{})
		if len(claims) != 10 {
			t.Fatalf("%d claims, want 10", len(claims))
		}
		r.record(t, claims, inbox.VerdictDone)
	}
	r.Close()
	if read := s.rowsRead(t); read < 10*rounds || read > 3*backlog {
		t.Errorf("%d claims beside a backlog of %d read %d rows and entries", rounds, backlog, read)
	}
}

// TestClockWasAhead: after PostgreSQL's clock is set back an hour, bounds, leases and claims from that hour block
// nothing.
func TestClockWasAhead(t *testing.T) { everywhere(t, testClockWasAhead) }

func testClockWasAhead(t *testing.T, s *service) {
	one := s.relay(t, "one").lead(t)
	two := s.relay(t, "two")
	s.write(t, "order-1", "a", "b")
	one.claim(t, inbox.OrderedTasks, 1, time.Time{})
	for _, ahead := range []string{
		`UPDATE shop.outbox_task SET claimed_at = claimed_at + '1 h', lease_until = lease_until + '1 h'
		 WHERE status = 'PROCESSING'`,
		`UPDATE shop.outbox_relay SET expires_at = expires_at + '1 h'`,
	} {
		s.run(t, ahead)
	}
	two.lead(t)
	if _, err := two.Reclaim(t.Context(), "two", 10, func(int64, int) time.Duration { return 0 }); err != nil {
		t.Fatal(err)
	}
	if claimed, err := two.OrderedClaimed(t.Context()); err != nil || claimed {
		t.Errorf("OrderedClaimed = %t, %v, want the claim taken back", claimed, err)
	}
	for _, track := range []int64{inbox.OrderedTasks, inbox.PlainTasks} {
		if track == inbox.PlainTasks {
			s.write(t, "", "a", "b")
		}
		claims, _ := two.claim(t, track, 10, time.Now().Add(time.Hour))
		if got := two.kinds(t, claims); got != "a b" {
			t.Errorf("track %d: from a bound that lies ahead claimed %q, want \"a b\"", track, got)
		}
	}
}

// TestRepairIsForbidden: if the service forbids updates of its columns, invalid tasks are relayed unchanged and block
// nothing.
func TestRepairIsForbidden(t *testing.T) {
	t.Parallel()
	s := newService(t)
	if _, err := s.Exec(t.Context(), `
CREATE FUNCTION shop.refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'not yours'; END $$;
CREATE TRIGGER refuse BEFORE UPDATE OF created_at ON shop.outbox_task
    FOR EACH ROW EXECUTE FUNCTION shop.refuse()`); err != nil {
		t.Fatal(err)
	}
	s.insert(t, "odd", "order-1", `next_retry_time='-infinity'`)
	s.write(t, "order-1", "next")
	s.write(t, "", "plain")
	r := s.relay(t, "one").lead(t)
	claims, _, err := r.Claim(t.Context(), "one", inbox.Token{1}, []inbox.Want{
		{HandlerID: inbox.PlainTasks, Free: 10, Lease: lease}, {HandlerID: inbox.OrderedTasks, Free: 10, Lease: lease},
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := r.kinds(t, claims); got != "plain odd next" {
		t.Errorf("claimed %q, want all", got)
	}
}

// TestSerializableService: the relay's transactions are none of the service's serializable ones, which would fail by
// them; and the session stays as the service has it.
func TestSerializableService(t *testing.T) {
	t.Parallel()
	s := newService(t)
	s.url += "&default_transaction_isolation=serializable"
	if _, err := s.Exec(t.Context(), `
CREATE FUNCTION shop.isolated() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    IF current_setting('transaction_isolation') <> 'read committed'
       OR current_setting('default_transaction_isolation') <> 'serializable' THEN
        RAISE 'a transaction is %, by default %', current_setting('transaction_isolation'),
            current_setting('default_transaction_isolation');
    END IF;
    RETURN NULL;
END $$;
CREATE TRIGGER isolated AFTER UPDATE OR DELETE ON shop.outbox_task FOR EACH STATEMENT
EXECUTE FUNCTION shop.isolated()`); err != nil {
		t.Fatal(err)
	}
	r := s.relay(t, "one").lead(t)
	for _, key := range []string{"order-1", ""} {
		track := inbox.PlainTasks
		if key != "" {
			track = inbox.OrderedTasks
		}
		s.write(t, key, "a")
		for _, verdict := range []inbox.Verdict{inbox.VerdictRetry, inbox.VerdictRelease, inbox.VerdictDone} {
			claims, _ := r.claim(t, track, 1, time.Time{})
			if len(claims) != 1 {
				t.Fatalf("%d claims, want 1", len(claims))
			}
			r.record(t, claims, verdict)
		}
	}
}

// TestRelayedEventOutlivesACrash: the service commits asynchronously. A task that the relay has claimed, and may have
// published, still exists after a crash.
func TestRelayedEventOutlivesACrash(t *testing.T) {
	t.Parallel()
	cluster := pgtest.Cluster(t, map[string]string{
		"synchronous_commit": "off", "wal_writer_delay": "10s", "wal_writer_flush_after": "1GB",
	})
	s := openService(t, cluster.URL(""))
	r := s.relay(t, "one").lead(t)
	for _, track := range []int64{inbox.PlainTasks, inbox.OrderedTasks} {
		if _, err := s.Exec(t.Context(), `CHECKPOINT`); err != nil {
			t.Fatal(err)
		}
		s.write(t, map[int64]string{inbox.OrderedTasks: "order-1"}[track], "paid")
		if claims, _ := r.claim(t, track, 1, time.Time{}); len(claims) != 1 {
			t.Fatalf("%d claims, want 1", len(claims))
		}
		if err := errors.Join(cluster.Kill(), cluster.Restart(t.Context())); err != nil {
			t.Fatal(err)
		}
		s.Reset()
		r = s.relay(t, "one").lead(t)
		var n int
		if err := s.QueryRow(t.Context(), `SELECT count(*) FROM shop.outbox_task`).Scan(&n); err != nil {
			t.Fatal(err)
		}
		if n != 1 {
			t.Fatalf("track %d: %d events are there after a crash, want 1", track, n)
		}
		if _, err := s.Exec(t.Context(), `DELETE FROM shop.outbox_task`); err != nil {
			t.Fatal(err)
		}
	}
}

// TestCountsThatAreNull: an ORM may drop NOT NULL. A claim that commits but can't be read would hold up its batch.
func TestCountsThatAreNull(t *testing.T) {
	t.Parallel()
	s := newService(t)
	const allowNull = `ALTER TABLE shop.outbox_task ALTER retry_count DROP NOT NULL, ALTER max_retry_count DROP NOT NULL`
	if _, err := s.Exec(t.Context(), allowNull); err != nil {
		t.Fatal(err)
	}
	s.insert(t, "odd", "", "retry_count=NULL;max_retry_count=NULL")
	s.insert(t, "next", "", "")

	r := s.relay(t, "one")
	claims, _ := r.claim(t, inbox.PlainTasks, 10, time.Time{})
	if len(claims) != 2 {
		t.Fatalf("%d tasks were claimed, want both", len(claims))
	}
	if odd, next := claims[0], claims[1]; odd.RetryCount != next.RetryCount || odd.MaxRetryCount != next.MaxRetryCount {
		t.Errorf("got the claims %+v, want the default counts in both", claims)
	}
}
