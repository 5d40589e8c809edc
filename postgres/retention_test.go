package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
)

// age moves all received and finished timestamps back by the given number of days.
func (f *fixture) age(t *testing.T, days int) {
	t.Helper()
	f.exec(t, `
SELECT make_partition(p, ((at - make_interval(days => $1)) AT TIME ZONE 'UTC')::date)
FROM (SELECT 'inbox_message' AS p, received_at AS at FROM inbox_message
      UNION SELECT 'outcome', finished_at FROM outcome UNION SELECT 'attempt', finished_at FROM attempt) AS r
ORDER BY 1`, days)
	for _, column := range []string{
		"inbox_message.received_at", "inbox_key.received_at", "inbox_biz_key.received_at", "delivery.received_at", "outcome.received_at", "outcome.finished_at",
		"attempt.finished_at", "source.created_at",
	} {
		table, name, _ := strings.Cut(column, ".")
		f.exec(t, fmt.Sprintf(`UPDATE %s SET %s = %[2]s - make_interval(days => $1)`, table, name), days)
	}
	f.readVersion(t)
}

// retain removes expired data, as the leader does, and returns the partitions that were kept for unfinished work.
func (f *fixture) retain(t *testing.T) (kept []string) {
	t.Helper()
	days, err := f.ExpiredDays(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for i := range days {
		day := &days[i]
		if day.Whole || !day.Attached {
			rows, err := f.RemoveDay(t.Context(), day)
			if err != nil {
				t.Fatal(err)
			}
			if rows > 0 {
				kept = append(kept, fmt.Sprintf("%s %d", day.Table, rows))
			}
			continue
		}
		for sweep := (inbox.Sweep{}); !sweep.Done; {
			if err := f.SweepDay(t.Context(), day, &sweep); err != nil {
				t.Fatal(err)
			}
		}
	}
	return kept
}

func (f *fixture) sweep(t *testing.T, table inbox.SweptTable, days int) int64 {
	t.Helper()
	var sweep inbox.Sweep
	for !sweep.Done {
		if err := f.Sweep(t.Context(), table, days, &sweep); err != nil {
			t.Fatal(err)
		}
	}
	return sweep.Deleted
}

// oldPartitions counts the days that are past a source's 30-day retention.
func (f *fixture) oldPartitions(t *testing.T) int64 {
	t.Helper()
	return f.value(t, `
SELECT count(*) FROM pg_class WHERE relkind = 'r' AND relname ~ '_[0-9]{8}$' AND to_date(right(relname, 8), 'YYYYMMDD') < (now() AT TIME ZONE 'UTC')::date - 31`)
}

func (f *fixture) messageIDs(t *testing.T) string {
	t.Helper()
	var ids []string
	rows, _ := f.pool.Query(t.Context(), `SELECT message_id FROM inbox_message ORDER BY message_id`)
	ids, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(ids, " ")
}

// TestRetentionKeepsUnfinishedWork: a day is removed as a whole, except for unfinished deliveries. They keep their
// message, key and attempts until they finish.
func TestRetentionKeepsUnfinishedWork(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	lost, once, stuck := f.message("unrouted"), f.message("taken"), f.message("parked")
	lost.Routes, once.BizKey, stuck.BizKey = nil, "order 1", "order 2"
	f.insert(t, once, stuck, lost)
	for _, c := range f.claim(t, 10) {
		result := done(c)
		if f.value(t, `SELECT count(*) FROM inbox_message WHERE id = $1 AND message_id = 'parked'`, c.Message) == 1 {
			result = permanent(c)
		}
		f.record(t, result)
	}
	f.age(t, 29)
	f.exec(t, `UPDATE source SET created_at = now()`) // as if its messages had been imported
	if kept := f.retain(t); kept != nil || f.messageIDs(t) != "parked taken unrouted" {
		t.Fatalf("after 29 of 30 days there are %q, kept %q", f.messageIDs(t), kept)
	}
	f.age(t, 3)
	want := []string{"inbox_message 1", "attempt 1"}
	for range 2 {
		if kept := f.retain(t); !slices.Equal(kept, want) || f.messageIDs(t) != "parked" {
			t.Fatalf("after 32 days there are %q, kept %q, want parked and %q", f.messageIDs(t), kept, want)
		}
		f.checkClean(t)
	}
	if stored := f.insert(t, f.message("taken")); !stored[0].Duplicate {
		t.Error("a message was taken twice though its key is kept for 45 days")
	}

	f.age(t, 45)
	if n := f.sweep(t, inbox.SweptKeys, 0); n != 2 {
		t.Errorf("%d keys were deleted, want those of the two finished messages", n)
	}
	if n := f.value(t, `SELECT count(*) FROM inbox_biz_key`); n != 1 {
		t.Errorf("%d business keys are left, want the one of the unfinished message", n)
	}
	f.checkClean(t)
	parked := inbox.DeliveryID{Message: f.value(t, `SELECT id FROM inbox_message`), Handler: f.handler}
	if _, err := f.Retry(t.Context(), operator, parked, f.value(t, `SELECT claim_seq FROM delivery`)); err != nil {
		t.Fatal(err)
	}
	claims := f.claim(t, 1)
	if messages, err := f.Messages(t.Context(), claims); err != nil || string(messages[parked.Message].Body) != "body of parked" {
		t.Fatalf("the message that was kept is %+v, %v", messages, err)
	}
	f.record(t, done(claims[0]))
	if kept := f.retain(t); kept != nil || f.messageIDs(t) != "" || f.oldPartitions(t) != 0 {
		t.Errorf("once all is finished there are %q and %d old partitions, kept %q", f.messageIDs(t), f.oldPartitions(t), kept)
	}
	if f.sweep(t, inbox.SweptKeys, 0); f.value(t, `SELECT count(*) FROM inbox_key`) != 0 {
		t.Error("the last key has not gone after its message")
	}
	f.checkClean(t)
}

// TestRetentionBySource: one source's retention period doesn't extend another's.
func TestRetentionBySource(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.message("other")
	other.SourceID = f.value(t, `INSERT INTO source (name, provider, message_days, outcome_days, key_days) VALUES ('archive', 'none', 0, 0, 0) RETURNING id`)
	f.readVersion(t)
	f.insert(t, other, f.message("taken"), f.message("pending"))
	for _, c := range f.claim(t, 2) {
		f.record(t, failed(c))
		f.exec(t, `UPDATE delivery SET next_retry_time = now()`)
	}
	f.exec(t, `UPDATE delivery SET next_retry_time = now() + interval '1 hour' WHERE id = (SELECT id FROM inbox_message WHERE message_id = 'pending')`)
	for _, c := range f.claim(t, 10) {
		f.record(t, done(c))
	}
	f.age(t, 40)
	for range 2 {
		if kept := f.retain(t); kept != nil || f.messageIDs(t) != "other pending" {
			t.Fatalf("there are %q, kept %q, want the other source's and the unfinished one", f.messageIDs(t), kept)
		}
		f.checkClean(t)
	}
	if n := f.value(t, `SELECT count(*) FROM outcome WHERE source_id = $1`, f.source); n != 0 {
		t.Errorf("%d outcomes of the source are left", n)
	}
	// The ledger has no rows for unfinished work, and isn't scanned again.
	if n := f.value(t, `SELECT count(*) FROM partition_expiry WHERE source_id = $1 AND partition LIKE 'outcome%' AND again_at < 'infinity'`, f.source); n != 0 {
		t.Errorf("%d days of outcomes are to be looked at again", n)
	}
	f.exec(t, `UPDATE source SET message_days = 7, outcome_days = 7, key_days = 7`)
	f.exec(t, `UPDATE partition_expiry SET again_at = now() WHERE again_at < 'infinity'`) // a day later
	if kept := f.retain(t); f.messageIDs(t) != "pending" || len(kept) == 0 {
		t.Errorf("there are %q, kept %q, want the unfinished one", f.messageIDs(t), kept)
	}
	f.checkClean(t)
}

// TestRetentionIsResumed: an instance may be killed after any step, and rows that arrive between steps are not lost.
func TestRetentionIsResumed(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.insert(t, f.message("taken"))
	f.record(t, done(f.claim(t, 1)[0]))
	f.age(t, 40)
	day := f.day(t, "inbox_message")

	// The partition was detached although it has a row, which arrived after the day was emptied.
	f.exec(t, `ALTER TABLE inbox_message DETACH PARTITION `+day.Partition)
	day = f.day(t, "inbox_message")
	if kept, err := f.RemoveDay(t.Context(), &day); err != nil || kept != 0 || f.messageIDs(t) != "taken" {
		t.Fatalf("there are %q, %d kept, %v; want the row that came late", f.messageIDs(t), kept, err)
	}

	// A reader of that day isn't interrupted.
	reader, err := f.pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reader.Rollback(context.WithoutCancel(t.Context())) }()
	if _, err := reader.Exec(t.Context(), `SELECT FROM inbox_message`); err != nil {
		t.Fatal(err)
	}
	if _, err := f.RemoveDay(t.Context(), &inbox.ExpiredDay{Table: day.Table, Partition: day.Partition, Day: day.Day, Attached: true}); !errors.Is(err, inbox.ErrBusy) {
		t.Errorf("RemoveDay = %v while somebody reads, want %v", err, inbox.ErrBusy)
	}

	// An interrupted detach leaves a partition that is invisible but still exists.
	conn, err := f.pool.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Release()
	pid := conn.Conn().PgConn().PID()
	detached := make(chan error)
	go func() {
		_, err := conn.Exec(t.Context(), `ALTER TABLE inbox_message DETACH PARTITION `+day.Partition+` CONCURRENTLY`)
		detached <- err
	}()
	for f.value(t, `SELECT count(*) FROM pg_inherits WHERE inhdetachpending`) == 0 {
	}
	f.exec(t, `SELECT pg_cancel_backend($1)`, pid)
	if err := <-detached; err == nil {
		t.Fatal("the detachment wasn't interrupted")
	}
	if err := reader.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	for range 2 { // once for the row that is still in it, once to remove it
		f.retain(t)
	}
	if n := f.oldPartitions(t); n != 0 {
		t.Errorf("%d partitions are left", n)
	}
	f.checkClean(t)
}

// TestPartitionsBesideAReader: while a backup reads everything, days are made and messages come in.
func TestPartitionsBesideAReader(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	reader, err := f.pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reader.Rollback(context.WithoutCancel(t.Context())) }()
	if _, err := reader.Exec(t.Context(), `LOCK TABLE inbox_message, outcome, attempt IN ACCESS SHARE MODE`); err != nil { // as pg_dump does
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	if made, err := f.MakePartitions(ctx, 4); err != nil || made == 0 {
		t.Errorf("MakePartitions = %d, %v", made, err)
	}
	if _, err := f.Insert(ctx, f.version, []inbox.Message{f.message("one")}); err != nil {
		t.Errorf("Insert = %v", err)
	}
}

func (f *fixture) day(t *testing.T, table string) inbox.ExpiredDay {
	t.Helper()
	days, err := f.ExpiredDays(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(days, func(d inbox.ExpiredDay) bool { return d.Table == table })
	if i < 0 {
		t.Fatalf("no day of %s is past its days: %+v", table, days)
	}
	return days[i]
}

// TestSweepAuditAndJobs: only the leader's sweep removes audit rows, and only old ones.
func TestSweepAuditAndJobs(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.parkMany(t, "parked", 2)
	f.runJob(t, f.createJob(t, inbox.Job{Action: inbox.JobRetry}).ID, 100)
	if n := f.sweep(t, inbox.SweptAudit, 1) + f.sweep(t, inbox.SweptMoves, 1) + f.sweep(t, inbox.SweptJobs, 1); n != 0 {
		t.Errorf("%d rows of today were deleted", n)
	}
	f.exec(t, `ALTER TABLE audit DISABLE TRIGGER audit_insert_only; UPDATE audit SET at = at - interval '2 days'; ALTER TABLE audit ENABLE TRIGGER audit_insert_only`)
	f.exec(t, `UPDATE job SET finished_at = finished_at - interval '2 days'`)
	f.exec(t, `INSERT INTO job_skipped (job_id, id, handler_id) SELECT id, n, 1 FROM job, generate_series(1, 3) AS n`)
	if _, err := f.pool.Exec(t.Context(), `DELETE FROM audit`); err == nil {
		t.Error("anybody can delete from the audit")
	}
	if n := f.sweep(t, inbox.SweptAudit, 1); n != 3 {
		t.Errorf("%d entries of the audit were deleted, want 3", n)
	}
	// A job may have many deliveries, so they go page by page before it does.
	moves, early := f.sweep(t, inbox.SweptMoves, 1), f.sweep(t, inbox.SweptJobs, 1)
	skips, jobs := f.sweep(t, inbox.SweptSkips, 1), f.sweep(t, inbox.SweptJobs, 1)
	if moves != 2 || early != 0 || skips != 3 || jobs != 1 {
		t.Errorf("deleted were %d moves, %d jobs too early, %d skips and %d jobs, want 2, 0, 3 and 1",
			moves, early, skips, jobs)
	}
	f.checkClean(t)
}

// TestRetentionBesideWork: concurrent retention, replays and claims wait for each other without deadlock, and no
// replay loses its message.
func TestRetentionBesideWork(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const rounds, batch = 8, 60
	var all []int64
	for i := range rounds {
		messages := make([]inbox.Message, batch)
		for j := range messages {
			messages[j] = f.message(fmt.Sprint(i, "-", j))
		}
		for _, s := range f.insert(t, messages...) {
			all = append(all, s.ID)
		}
		for claims := f.claim(t, batch); len(claims) > 0; claims = f.claim(t, batch) {
			f.record(t, doneAll(claims)...)
		}
		f.age(t, 3) // the oldest are past their days soon
	}
	ctx, stop := context.WithCancel(t.Context())
	var work sync.WaitGroup
	defer work.Wait()
	defer stop()
	replayed := 0
	work.Go(func() {
		for ctx.Err() == nil {
			claims, _, err := f.Claim(t.Context(), owner, inbox.Token{6: 0x40, 8: 0x80, 9: 1}, []inbox.Want{{HandlerID: f.handler, Free: 20, Lease: lease}})
			if err == nil && len(claims) > 0 {
				_, err = f.Record(t.Context(), owner, doneAll(claims))
			}
			if err != nil {
				t.Error(err)
				return
			}
		}
	})
	work.Go(func() {
		for i := 0; ctx.Err() == nil; i++ { // the newest first, so that it meets the day that is just being removed
			_, err := f.Replay(t.Context(), operator, all[len(all)-1-i%len(all)], nil)
			if err == nil {
				replayed++
			} else if !errors.Is(err, inbox.ErrNotFound) && !errors.Is(err, inbox.ErrConflict) {
				t.Error(err)
				return
			}
		}
	})
	for keep := int64(30); keep >= 4 && !t.Failed(); keep-- {
		f.exec(t, `UPDATE source SET message_days = $1, outcome_days = $1`, keep)
		days, err := f.ExpiredDays(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for i := range days {
			if _, err := f.RemoveDay(t.Context(), &days[i]); err != nil && !errors.Is(err, inbox.ErrBusy) {
				t.Error(err)
			}
		}
		f.sweep(t, inbox.SweptKeys, 0)
	}
	stop()
	work.Wait()
	if n := f.value(t, `SELECT count(*) FROM inbox_message`); replayed == 0 || n == 0 || n == int64(len(all)) {
		t.Errorf("%d messages were replayed and %d of %d are left: nothing met", replayed, n, len(all))
	}
	f.checkClean(t)
	f.Close() // its sessions then report their statistics
	if n := f.value(t, `SELECT deadlocks FROM pg_stat_database WHERE datname = current_database()`); n != 0 {
		t.Errorf("%d deadlocks", n)
	}
}

func doneAll(claims []inbox.Claim) []inbox.Result {
	results := make([]inbox.Result, len(claims))
	for i, c := range claims {
		results[i] = done(c)
		results[i].Duration = time.Millisecond
	}
	return results
}
