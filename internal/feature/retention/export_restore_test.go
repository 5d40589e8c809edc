package retention_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// rows returns all messages that have ended, and their outcomes, with every column.
func (f *fixture) rows(t *testing.T) (text string) {
	t.Helper()
	if err := f.Pool.QueryRow(t.Context(), `
SELECT jsonb_pretty(jsonb_agg(to_jsonb(m) || jsonb_build_object('outcomes', (
    SELECT jsonb_agg(to_jsonb(o) ORDER BY handler_id) FROM outcome AS o WHERE o.id = m.id)) ORDER BY id))
FROM inbox_message AS m WHERE NOT EXISTS (SELECT FROM delivery AS d WHERE d.id = m.id)`).Scan(&text); err != nil {
		t.Fatal(err)
	}
	return text
}

// TestRestoreBringsBackAllColumns fails if an archive would lose a column that is added to messages or outcomes.
func TestRestoreBringsBackAllColumns(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	full := f.NewMessage("full")
	lost := f.NewMessage("lost")
	full.EventTime = time.Now()
	full.BizKey = "order 1"
	full.OrderingKey = "customer 1"
	full.ContentType = "text/plain"
	full.Headers, full.Body, lost.Routes = []byte("X-Id: \xe9\r\n"), []byte("\xff\x00 body"), nil
	f.MustInsert(t, full, lost, f.NewMessage("late"), f.NewMessage("parked"))
	for i, c := range f.MustClaim(t, 10) {
		f.MustRecord(t, []inbox.Result{storetest.Done(c), storetest.Failed(c), storetest.Permanent(c)}[i])
	}
	f.Age(t, 40)
	day, messages := f.ExportOldestDay(t)
	if len(messages) != 2 || len(day.Keep) != 2 {
		t.Fatalf("%d messages were exported and %d left out, want 2 and 2", len(messages), len(day.Keep))
	}
	before := f.rows(t)

	// A message ends between the export and the removal of its day. It stays until it has been exported too.
	f.Exec(t, `UPDATE delivery SET next_retry_time = now() WHERE status = 'FAILED'`)
	f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	if kept, err := f.RemoveDay(t.Context(), &day); err != nil || kept != 2 || f.MessageIDs(t) != "late parked" {
		t.Fatalf("there are %q, %d kept, %v", f.MessageIDs(t), kept, err)
	}
	day, late := f.ExportOldestDay(t)
	if len(late) != 1 || len(day.Keep) != 1 {
		t.Errorf("%d messages were exported then and %d left out, want 1 and 1", len(late), len(day.Keep))
	}
	if kept, err := f.RemoveDay(t.Context(), &day); err != nil || kept != 1 {
		t.Errorf("RemoveDay = %d, %v", kept, err)
	}
	f.Retain(t)

	for want := 2; want >= 0; want -= 2 { // the second time all is there
		if ids, err := f.Restore(t.Context(), messages, 24*time.Hour); err != nil || len(ids) != want {
			t.Fatalf("Restore = %v, %v; want %d", ids, err, want)
		}
		if after := f.rows(t); after != before {
			t.Fatalf("restored as\n%s\nfrom\n%s", after, before)
		}
		f.CheckClean(t)
	}
	if _, err := f.RemoveDay(t.Context(), &day); !errors.Is(err, retention.ErrBusy) {
		t.Errorf("RemoveDay = %v for a day that was restored since it was listed, want %v", err, retention.ErrBusy)
	}
	f.Retain(t)
	if f.MessageIDs(t) != "full lost parked" {
		t.Errorf("there are %q, want what was restored for a day", f.MessageIDs(t))
	}
	id := f.Value(t, `SELECT id FROM inbox_message WHERE message_id = 'full'`)
	if _, err := f.Replay(t.Context(), storetest.Operator, id, nil); err != nil {
		t.Errorf("Replay = %v", err)
	}
	f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	f.Exec(t, `UPDATE partition_expiry SET again_at = now()`) // a day later
	f.Retain(t)
	if f.MessageIDs(t) != "parked" {
		t.Errorf("there are %q, want what was restored gone again", f.MessageIDs(t))
	}

	// The message's key has expired, and the provider has sent the message again.
	f.Exec(t, `DELETE FROM inbox_biz_key; DELETE FROM inbox_key WHERE message_id = 'full'`)
	f.ReadVersion(t)
	f.MustInsert(t, full)
	if ids, err := f.Restore(t.Context(), messages, time.Hour); err != nil || len(ids) != 1 {
		t.Errorf("Restore = %v, %v; want the other one alone", ids, err)
	}
	f.CheckClean(t)

	f.Exec(t, `UPDATE source SET name = 'other'`)
	if _, err := f.Restore(t.Context(), messages, time.Hour); !errors.Is(err, inbox.ErrConflict) {
		t.Errorf("Restore = %v for another database's archive, want %v", err, inbox.ErrConflict)
	}
	if !slices.Contains(day.Sources, f.SourceID) {
		t.Errorf("the day was of the sources %v", day.Sources)
	}
}

// TestRestoreOfExtremeTimes: event times that Go and JSON don't have are archived, and restored as they were.
func TestRestoreOfExtremeTimes(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	odd := []string{"infinity", "-infinity", "9999-12-31 23:59:59-05", "4713-01-01 BC"}
	for _, at := range odd {
		m := f.NewMessage(at)
		m.Routes = nil
		f.MustInsert(t, m)
	}
	f.Exec(t, `UPDATE inbox_message SET event_time = message_id::timestamptz`)
	f.Age(t, 40)
	day, messages := f.ExportOldestDay(t)
	before := f.rows(t)
	if _, err := f.RemoveDay(t.Context(), &day); err != nil || f.MessageIDs(t) != "" {
		t.Fatalf("there are %q, %v", f.MessageIDs(t), err)
	}
	f.Retain(t)
	if ids, err := f.Restore(t.Context(), messages, time.Hour); err != nil || len(ids) != len(odd) {
		t.Fatalf("Restore = %v, %v; want %d", ids, err, len(odd))
	}
	if after := f.rows(t); after != before {
		t.Errorf("restored as\n%s\nfrom\n%s", after, before)
	}
}

// An erasure can't change the archive, so it gets no more personal data than a restore needs.
func TestArchiveOmitsKeptAnswers(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("m1"))
	done := storetest.Done(f.MustClaim(t, 1)[0])
	done.ResponseBody = []byte("ada@example.com")
	f.MustRecord(t, done)
	f.Age(t, 40)
	if _, messages := f.ExportOldestDay(t); strings.Contains(string(messages[0].Outcomes), "response_body") {
		t.Errorf("the archive has the outcomes %s", messages[0].Outcomes)
	}
}
