package retention_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// oldPartitions counts the days that are past a source's 30-day retention.
func (f *fixture) oldPartitions(t *testing.T) int64 {
	t.Helper()
	return f.Value(t, `
SELECT count(*) FROM pg_class WHERE relkind = 'r' AND relname ~ '_[0-9]{8}$'
  AND to_date(right(relname, 8), 'YYYYMMDD') < (now() AT TIME ZONE 'UTC')::date - 31`)
}

// TestRetentionKeepsUnfinishedWork: a day is removed as a whole, except for unfinished deliveries. They keep their
// message, key and attempts until they finish.
func TestRetentionKeepsUnfinishedWork(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	lost := f.NewMessage("unrouted")
	once := f.NewMessage("taken")
	stuck := f.NewMessage("parked")
	lost.Routes, once.BizKey, stuck.BizKey = nil, "order 1", "order 2"
	f.MustInsert(t, once, stuck, lost)
	for _, c := range f.MustClaim(t, 10) {
		result := storetest.Done(c)
		if f.Value(t, `SELECT count(*) FROM inbox_message WHERE id = $1 AND message_id = 'parked'`, c.Message) == 1 {
			result = storetest.Permanent(c)
		}
		f.MustRecord(t, result)
	}
	f.Age(t, 29)
	f.Exec(t, `UPDATE source SET created_at = now()`) // as if its messages had been imported
	if kept := f.Retain(t); kept != nil || f.MessageIDs(t) != "parked taken unrouted" {
		t.Fatalf("after 29 of 30 days there are %q, kept %q", f.MessageIDs(t), kept)
	}
	f.Age(t, 3)
	want := []string{"inbox_message 1", "attempt 1"}
	for range 2 {
		if kept := f.Retain(t); !slices.Equal(kept, want) || f.MessageIDs(t) != "parked" {
			t.Fatalf("after 32 days there are %q, kept %q, want parked and %q", f.MessageIDs(t), kept, want)
		}
		f.CheckClean(t)
	}
	if stored := f.MustInsert(t, f.NewMessage("taken")); !stored[0].Duplicate {
		t.Error("a message was taken twice though its key is kept for 45 days")
	}

	f.Age(t, 45)
	if n := f.MustSweep(t, retention.SweptKeys, 0); n != 2 {
		t.Errorf("%d keys were deleted, want those of the two finished messages", n)
	}
	if n := f.Value(t, `SELECT count(*) FROM inbox_biz_key`); n != 1 {
		t.Errorf("%d business keys are left, want the one of the unfinished message", n)
	}
	f.CheckClean(t)
	parked := inbox.DeliveryID{Message: f.Value(t, `SELECT id FROM inbox_message`), Handler: f.HandlerID}
	if _, err := f.Retry(t.Context(), storetest.Operator, parked,
		f.Value(t, `SELECT claim_seq FROM delivery`)); err != nil {
		t.Fatal(err)
	}
	claims := f.MustClaim(t, 1)
	if messages, err := f.Messages(t.Context(), claims); err != nil ||
		string(messages[parked.Message].Body) != "body of parked" {
		t.Fatalf("the message that was kept is %+v, %v", messages, err)
	}
	f.MustRecord(t, storetest.Done(claims[0]))
	if kept := f.Retain(t); kept != nil || f.MessageIDs(t) != "" || f.oldPartitions(t) != 0 {
		t.Errorf("once all is finished there are %q and %d old partitions, kept %q", f.MessageIDs(t),
			f.oldPartitions(t), kept)
	}
	f.MustSweep(t, retention.SweptKeys, 0)
	if f.Value(t, `SELECT count(*) FROM inbox_key`) != 0 {
		t.Error("the last key has not gone after its message")
	}
	f.CheckClean(t)
}

// TestRetentionBySource: one source's retention period doesn't extend another's.
func TestRetentionBySource(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.NewMessage("other")
	other.SourceID = f.Value(t, `INSERT INTO source (name, provider, message_days, outcome_days, key_days) `+
		`VALUES ('archive', 'none', 0, 0, 0) RETURNING id`)
	f.ReadVersion(t)
	f.MustInsert(t, other, f.NewMessage("taken"), f.NewMessage("pending"))
	for _, c := range f.MustClaim(t, 2) {
		f.MustRecord(t, storetest.Failed(c))
		f.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
	}
	f.Exec(t, `UPDATE delivery SET next_retry_time = now() + interval '1 hour' `+
		`WHERE id = (SELECT id FROM inbox_message WHERE message_id = 'pending')`)
	for _, c := range f.MustClaim(t, 10) {
		f.MustRecord(t, storetest.Done(c))
	}
	f.Age(t, 40)
	for range 2 {
		if kept := f.Retain(t); kept != nil || f.MessageIDs(t) != "other pending" {
			t.Fatalf("there are %q, kept %q, want the other source's and the unfinished one", f.MessageIDs(t), kept)
		}
		f.CheckClean(t)
	}
	if n := f.Value(t, `SELECT count(*) FROM outcome WHERE source_id = $1`, f.SourceID); n != 0 {
		t.Errorf("%d outcomes of the source are left", n)
	}
	// The ledger has no rows for unfinished work, and isn't scanned again.
	if n := f.Value(t, `SELECT count(*) FROM partition_expiry `+
		`WHERE source_id = $1 AND partition LIKE 'outcome%' AND again_at < 'infinity'`, f.SourceID); n != 0 {
		t.Errorf("%d days of outcomes are to be looked at again", n)
	}
	f.Exec(t, `UPDATE source SET message_days = 7, outcome_days = 7, key_days = 7`)
	f.Exec(t, `UPDATE partition_expiry SET again_at = now() WHERE again_at < 'infinity'`) // a day later
	if kept := f.Retain(t); f.MessageIDs(t) != "pending" || len(kept) == 0 {
		t.Errorf("there are %q, kept %q, want the unfinished one", f.MessageIDs(t), kept)
	}
	f.CheckClean(t)
}

// TestRetentionKeepsEveryUnfinishedStatus: neither the archive, nor a sweep, nor the removal of a day takes such a
// message. One that finishes after the export stays too, because the archive doesn't have it.
func TestRetentionKeepsEveryUnfinishedStatus(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.KeepOrder(t, inbox.WhenParkedSkip)
	f.Exec(t, `INSERT INTO source (name, provider, message_days, outcome_days, key_days) `+
		`VALUES ('other', 'none', 0, 0, 0)`)
	f.ReadVersion(t)
	for _, id := range []string{"done", "failed", "parked", "late", "processing"} {
		f.MustInsert(t, f.NewMessage(id))
	}
	claims := f.MustClaim(t, 5)
	f.MustRecord(t, storetest.Done(claims[0]), storetest.Failed(claims[1]), storetest.Permanent(claims[2]))
	f.MustInsert(t, f.Ordered("pending", "a"), f.Ordered("waiting", "a"))
	if got := f.Value(t, `SELECT count(DISTINCT status) FROM delivery`); got != 5 {
		t.Fatalf("the deliveries have %d statuses, want all 5 unfinished ones", got)
	}
	f.Age(t, 40)

	day, exported := f.ExportOldestDay(t)
	if len(exported) != 1 || day.Whole {
		t.Fatalf("%d messages of %+v were exported, want the finished one, and a sweep", len(exported), day)
	}
	late := claims[3]
	f.MustRecord(t, storetest.Done(late))
	sweep := func(keep []int64, want string) {
		t.Helper()
		day.Keep = keep
		if err := f.SweepDay(t.Context(), &day, &retention.Sweep{}); err != nil || f.MessageIDs(t) != want {
			t.Fatalf("SweepDay = %v, and leaves %q, want %q", err, f.MessageIDs(t), want)
		}
		f.Exec(t, `DELETE FROM partition_expiry`) // the day is due again
	}
	const unfinished = "failed parked pending processing waiting"
	sweep([]int64{late.Message}, "failed late parked pending processing waiting")
	sweep(nil, unfinished)

	if _, err := f.Restore(t.Context(), exported, 24*time.Hour); err != nil {
		t.Fatal(err)
	}
	if err := f.SweepDay(t.Context(), &day, &retention.Sweep{}); !errors.Is(err, retention.ErrBusy) {
		t.Errorf("SweepDay = %v for a day that was restored since it was listed, want %v", err, retention.ErrBusy)
	}

	f.Exec(t, `DELETE FROM partition_expiry`)
	f.Exec(t, `UPDATE source SET message_days = 30, outcome_days = 30, key_days = 45`)
	if kept := f.Retain(t); !slices.Contains(kept, "inbox_message 5") || f.MessageIDs(t) != unfinished {
		t.Errorf("the removal of the day leaves %q and keeps %q, want %q", f.MessageIDs(t), kept, unfinished)
	}
	f.CheckClean(t)
}

// TestKeysStayForTheirOwnSourcesPeriod: without its key, a provider's resend would be delivered again.
func TestKeysStayForTheirOwnSourcesPeriod(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for name, days := range map[string]int{"short": 35, "long": 45, "forever": 0} {
		m := f.NewMessage(name)
		m.Routes = nil
		m.SourceID = f.Value(t, `INSERT INTO source (name, provider, key_days) VALUES ($1, 'none', $2) RETURNING id`,
			name, days)
		f.ReadVersion(t)
		f.MustInsert(t, m)
	}
	f.Age(t, 40)
	f.Retain(t)

	f.MustSweep(t, retention.SweptKeys, 0)
	got := f.Texts(t, `SELECT message_id FROM inbox_key ORDER BY 1`)
	if want := []string{"forever", "long"}; !slices.Equal(got, want) || f.MessageIDs(t) != "" {
		t.Errorf("there are the keys %q and the messages %q, want only the keys %q", got, f.MessageIDs(t), want)
	}
}

// TestRetentionIsResumed: an instance may be killed after any step, and rows that arrive between steps are not lost.
func TestRetentionIsResumed(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("taken"))
	f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	f.Age(t, 40)
	day := f.OldestDay(t, "inbox_message")

	// The partition was detached although it has a row, which arrived after the day was emptied.
	f.Exec(t, `ALTER TABLE inbox_message DETACH PARTITION `+day.Partition)
	day = f.OldestDay(t, "inbox_message")
	if kept, err := f.RemoveDay(t.Context(), &day); err != nil || kept != 0 || f.MessageIDs(t) != "taken" {
		t.Fatalf("there are %q, %d kept, %v; want the row that came late", f.MessageIDs(t), kept, err)
	}

	// A reader of that day isn't interrupted.
	reader, err := f.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reader.Rollback(context.WithoutCancel(t.Context())) }()
	if _, err := reader.Exec(t.Context(), `SELECT FROM inbox_message`); err != nil {
		t.Fatal(err)
	}
	if _, err := f.RemoveDay(t.Context(), &retention.ExpiredDay{
		Table: day.Table, Partition: day.Partition, Day: day.Day,
		Attached: true,
	}); !errors.Is(err, retention.ErrBusy) {
		t.Errorf("RemoveDay = %v while somebody reads, want %v", err, retention.ErrBusy)
	}

	// An interrupted detach leaves a partition that is invisible but still exists.
	conn, err := f.Pool.Acquire(t.Context())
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
	for f.Value(t, `SELECT count(*) FROM pg_inherits WHERE inhdetachpending`) == 0 {
	}
	f.Exec(t, `SELECT pg_cancel_backend($1)`, pid)
	if err := <-detached; err == nil {
		t.Fatal("the detachment wasn't interrupted")
	}
	if err := reader.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	for range 2 { // once for the row that is still in it, once to remove it
		f.Retain(t)
	}
	if n := f.oldPartitions(t); n != 0 {
		t.Errorf("%d partitions are left", n)
	}
	f.CheckClean(t)
}

// TestPartitionsBesideAReader: while a backup reads everything, days are made and messages come in.
func TestPartitionsBesideAReader(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	reader, err := f.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reader.Rollback(context.WithoutCancel(t.Context())) }()
	// as pg_dump does
	if _, err := reader.Exec(t.Context(), `LOCK TABLE inbox_message, outcome, attempt IN ACCESS SHARE MODE`); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	if made, err := f.MakePartitions(ctx, 4); err != nil || made == 0 {
		t.Errorf("MakePartitions = %d, %v", made, err)
	}
	if _, err := f.Insert(ctx, f.Version, []inbox.Message{f.NewMessage("one")}); err != nil {
		t.Errorf("Insert = %v", err)
	}
}

// TestSweepAuditAndJobs: only the leader's sweep removes audit rows, and only old ones.
func TestSweepAuditAndJobs(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.ParkMany(t, "parked", 2)
	f.RunJob(t, f.MustCreateJob(t, inbox.Job{Action: inbox.JobRetry}).ID, 100)
	if n := f.MustSweep(t, retention.SweptAudit, 1) + f.MustSweep(t, retention.SweptMoves, 1) +
		f.MustSweep(t, retention.SweptJobs, 1); n != 0 {
		t.Errorf("%d rows of today were deleted", n)
	}
	f.Exec(t, `ALTER TABLE audit DISABLE TRIGGER audit_insert_only; UPDATE audit SET at = at - interval '2 days'; `+
		`ALTER TABLE audit ENABLE TRIGGER audit_insert_only`)
	f.Exec(t, `UPDATE job SET finished_at = finished_at - interval '2 days'`)
	f.Exec(t, `INSERT INTO job_skipped (job_id, id, handler_id) SELECT id, n, 1 FROM job, generate_series(1, 3) AS n`)
	if _, err := f.Pool.Exec(t.Context(), `DELETE FROM audit`); err == nil {
		t.Error("anybody can delete from the audit")
	}
	if n := f.MustSweep(t, retention.SweptAudit, 1); n != 3 {
		t.Errorf("%d entries of the audit were deleted, want 3", n)
	}
	// A job may have many deliveries, so they go page by page before it does.
	moves := f.MustSweep(t, retention.SweptMoves, 1)
	early := f.MustSweep(t, retention.SweptJobs, 1)
	skips := f.MustSweep(t, retention.SweptSkips, 1)
	jobs := f.MustSweep(t, retention.SweptJobs, 1)
	if moves != 2 || early != 0 || skips != 3 || jobs != 1 {
		t.Errorf("deleted were %d moves, %d jobs too early, %d skips and %d jobs, want 2, 0, 3 and 1",
			moves, early, skips, jobs)
	}
	f.CheckClean(t)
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
			messages[j] = f.NewMessage(fmt.Sprint(i, "-", j))
		}
		for _, s := range f.MustInsert(t, messages...) {
			all = append(all, s.ID)
		}
		for claims := f.MustClaim(t, batch); len(claims) > 0; claims = f.MustClaim(t, batch) {
			f.MustRecord(t, storetest.DoneAll(claims)...)
		}
		f.Age(t, 3) // the oldest are past their days soon
	}
	ctx, stop := context.WithCancel(t.Context())
	var work sync.WaitGroup
	defer work.Wait()
	defer stop()
	replayed := 0
	work.Go(func() {
		for ctx.Err() == nil {
			claims, _, err := f.Claim(t.Context(), storetest.Owner, inbox.Token{6: 0x40, 8: 0x80, 9: 1}, []inbox.Want{
				{HandlerID: f.HandlerID, Free: 20, Lease: storetest.Lease},
			})
			if err == nil && len(claims) > 0 {
				_, err = f.Record(t.Context(), storetest.Owner, storetest.DoneAll(claims))
			}
			if err != nil {
				t.Error(err)
				return
			}
		}
	})
	work.Go(func() {
		for i := 0; ctx.Err() == nil; i++ { // the newest first, so that it meets the day that is just being removed
			_, err := f.Replay(t.Context(), storetest.Operator, all[len(all)-1-i%len(all)], nil)
			if err == nil {
				replayed++
			} else if !errors.Is(err, inbox.ErrNotFound) && !errors.Is(err, inbox.ErrConflict) {
				t.Error(err)
				return
			}
		}
	})
	for keep := int64(30); keep >= 4 && !t.Failed(); keep-- {
		f.Exec(t, `UPDATE source SET message_days = $1, outcome_days = $1`, keep)
		days, err := f.ExpiredDays(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for i := range days {
			if _, err := f.RemoveDay(t.Context(), &days[i]); err != nil && !errors.Is(err, retention.ErrBusy) {
				t.Error(err)
			}
		}
		f.MustSweep(t, retention.SweptKeys, 0)
	}
	stop()
	work.Wait()
	if n := f.Value(t, `SELECT count(*) FROM inbox_message`); replayed == 0 || n == 0 || n == int64(len(all)) {
		t.Errorf("%d messages were replayed and %d of %d are left: nothing met", replayed, n, len(all))
	}
	f.CheckClean(t)
	f.CloseSessions(t)
	if n := f.Value(t, `SELECT deadlocks FROM pg_stat_database WHERE datname = current_database()`); n != 0 {
		t.Errorf("%d deadlocks", n)
	}
}

// TestRetentionKeepsOtherTables: an app in the same schema may name its tables like inboxd's partitions.
func TestRetentionKeepsOtherTables(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	f.Exec(t, `CREATE TABLE attempt_20200101 (id bigint, login text);
CREATE TABLE results (LIKE outcome) PARTITION BY RANGE (finished_at);
CREATE TABLE outcome_20200101 PARTITION OF results DEFAULT`)
	if days, err := f.ExpiredDays(t.Context()); err != nil || len(days) > 0 {
		t.Errorf("ExpiredDays = %+v, %v, want none", days, err)
	}
}

// TestRetentionAfterAHandlerIsDeleted: its discarded messages can be replayed for a week, however old they are.
func TestRetentionAfterAHandlerIsDeleted(t *testing.T) {
	t.Parallel()
	for name, otherDays := range map[string]int{"the day is removed": 30, "the day is swept": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.Exec(t, `INSERT INTO source (name, provider, message_days, outcome_days, key_days) `+
				`VALUES ('other', 'none', $1, $1, $1)`, otherDays)
			f.ReadVersion(t)
			f.MustInsert(t, f.NewMessage("taken"))
			f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
			f.MustInsert(t, f.NewMessage("waiting"))
			f.Exec(t, `UPDATE handler SET deleted_at = now()`)
			for _, step := range []struct {
				days           int // since the deletion
				message        string
				outcomes, rows int64
			}{{0, "waiting", 1, 1}, {6, "waiting", 1, 1}, {8, "", 1, 1}, {10, "", 0, 0}} {
				f.Exec(t, `UPDATE kept_message SET discarded_at = now() - make_interval(days => $1)`, step.days)
				if _, err := f.DiscardOrphans(t.Context(), 10); err != nil {
					t.Fatal(err)
				}
				if step.days == 0 {
					f.Age(t, 40)
				}
				f.Exec(t, `UPDATE partition_expiry SET again_at = now() WHERE again_at < 'infinity'`)
				f.Retain(t)
				outcomes := f.Value(t, `SELECT count(*) FROM outcome`)
				rows := f.Value(t, `SELECT count(*) FROM kept_message`)
				if got := f.MessageIDs(t); got != step.message || outcomes != step.outcomes || rows != step.rows {
					t.Fatalf("there are the messages %q, %d outcomes and %d marks, want %+v", got, outcomes, rows, step)
				}
				f.CheckClean(t)
			}
		})
	}
}

// TestRetentionAfterASourceIsDeleted: one that kept its data for ever holds only the partitions with its rows.
func TestRetentionAfterASourceIsDeleted(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	forever := f.NewMessage("forever")
	forever.SourceID = f.Value(t, `INSERT INTO source (name, provider, message_days, outcome_days, key_days) `+
		`VALUES ('archive', 'none', 0, 0, 0) RETURNING id`)
	for _, m := range []inbox.Message{forever, f.NewMessage("later")} {
		f.ReadVersion(t)
		f.MustInsert(t, m)
		f.MustRecord(t, storetest.Failed(f.MustClaim(t, 1)[0]))
		f.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
		f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
		f.Age(t, 40)
	}
	f.Retain(t) // sweeps the days, because the source still exists
	f.Exec(t, `UPDATE source SET deleted_at = now() - interval '70 days' WHERE id = $1`, forever.SourceID)
	f.Retain(t)
	used := f.Value(t, `
SELECT count(*) FROM (SELECT tableoid FROM inbox_message UNION SELECT tableoid FROM outcome
                      UNION SELECT tableoid FROM attempt) AS used`)
	if left := f.oldPartitions(t); f.MessageIDs(t) != "forever" || used != 3 || left != used {
		t.Errorf("there are %q and %d old partitions, of which %d have rows; want forever, 3 and 3",
			f.MessageIDs(t), left, used)
	}
	f.CheckClean(t)
}
