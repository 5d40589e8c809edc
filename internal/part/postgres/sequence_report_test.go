package postgres_test

import (
	"context"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// recovered returns a database with an unreported jump, and with a handler for its notice.
func recovered(t *testing.T) *fixture {
	t.Helper()
	f := newFixture(t)
	f.Subscribe(t, string(inbox.NoticeDatabaseRecovered))
	f.Exec(t, `SELECT jump_sequences(true)`)
	return f
}

// TestReportWithUnansweredCommit: the caller gives up during a commit. If that succeeds, no later call finds the jump,
// so this one must return it for the log.
func TestReportWithUnansweredCommit(t *testing.T) {
	t.Parallel()
	f := recovered(t)
	// Like a commit that waits for a standby, this one succeeds even if it is canceled while it waits.
	f.Exec(t, `CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS $$
		BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NULL; EXCEPTION WHEN query_canceled THEN RETURN NULL; END $$`)
	f.Exec(t, `CREATE CONSTRAINT TRIGGER wait AFTER UPDATE ON sequence_jump INITIALLY DEFERRED
		FOR EACH ROW EXECUTE FUNCTION wait()`)
	blocker, err := f.Pool.Begin(t.Context())
	must(t, err)
	defer func() { _ = blocker.Rollback(t.Context()) }()
	_, err = blocker.Exec(t.Context(), `SELECT pg_advisory_xact_lock(1)`)
	must(t, err)

	ctx, giveUp := context.WithCancel(t.Context())
	var reporting sync.WaitGroup
	reporting.Go(func() {
		if notices, err := f.ReportJumps(ctx); err == nil || len(notices) != 1 {
			t.Errorf("ReportJumps = %v, %v, want the notice and an error", notices, err)
		}
	})
	f.AwaitBlocked(t)
	giveUp()
	reporting.Wait()
	must(t, blocker.Rollback(t.Context()))
	if _, err := f.ReportJumps(t.Context()); err != nil || len(f.Notices(t)) != 1 {
		t.Errorf("the next report ends with %v and leaves %v, want one notice", err, f.Notices(t))
	}
}

// TestReportIsRetried: a jump stays unreported until its notice is stored.
func TestReportIsRetried(t *testing.T) {
	t.Parallel()
	f := recovered(t)
	f.Exec(t, `ALTER TABLE inbox_message ADD CONSTRAINT fails CHECK (false)`)
	if notices, err := f.ReportJumps(t.Context()); err == nil || len(notices) != 1 {
		t.Errorf("ReportJumps = %v, %v, want the notice and an error", notices, err)
	}
	f.Exec(t, `ALTER TABLE inbox_message DROP CONSTRAINT fails`)
	if notices, err := f.ReportJumps(t.Context()); err != nil || len(notices) != 1 {
		t.Errorf("then ReportJumps = %v, %v, want the notice", notices, err)
	}
	if stored := f.Notices(t); len(stored) != 1 || f.LostNotices() != 0 {
		t.Errorf("%v is stored and %d notices count as lost, want one stored and none lost", stored, f.LostNotices())
	}
}
