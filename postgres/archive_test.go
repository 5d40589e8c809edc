package postgres_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// rows returns all messages that have ended, and their outcomes, with every column.
func (f *fixture) rows(t *testing.T) (text string) {
	t.Helper()
	if err := f.pool.QueryRow(t.Context(), `
SELECT jsonb_pretty(jsonb_agg(to_jsonb(m) || jsonb_build_object('outcomes', (
    SELECT jsonb_agg(to_jsonb(o) ORDER BY handler_id) FROM outcome AS o WHERE o.id = m.id)) ORDER BY id))
FROM inbox_message AS m WHERE NOT EXISTS (SELECT FROM delivery AS d WHERE d.id = m.id)`).Scan(&text); err != nil {
		t.Fatal(err)
	}
	return text
}

// export returns the archive data for the oldest day of messages.
func (f *fixture) export(t *testing.T) (day inbox.ExpiredDay, messages []*inbox.ArchivedMessage) {
	t.Helper()
	day = f.day(t, inbox.MessageTable)
	for after := int64(0); ; {
		next, unfinished, err := f.ExportDay(t.Context(), &day, after, func(m *inbox.ArchivedMessage) (bool, error) {
			messages = append(messages, m)
			return len(messages)%2 == 1, nil // as if a file were full
		})
		if err != nil {
			t.Fatal(err)
		}
		day.Keep = append(day.Keep, unfinished...)
		if after = next; after == 0 {
			return day, messages
		}
	}
}

// TestRestoreBringsBackAllColumns fails if an archive would lose a column that is added to messages or outcomes.
func TestRestoreBringsBackAllColumns(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	full, lost := f.message("full"), f.message("lost")
	full.EventTime, full.BizKey, full.OrderingKey, full.ContentType = time.Now(), "order 1", "customer 1", "text/plain"
	full.Headers, full.Body, lost.Routes = []byte("X-Id: \xe9\r\n"), []byte("\xff\x00 body"), nil
	f.insert(t, full, lost, f.message("late"), f.message("parked"))
	for i, c := range f.claim(t, 10) {
		f.record(t, []inbox.Result{done(c), failed(c), permanent(c)}[i])
	}
	f.age(t, 40)
	day, messages := f.export(t)
	if len(messages) != 2 || len(day.Keep) != 2 {
		t.Fatalf("%d messages were exported and %d left out, want 2 and 2", len(messages), len(day.Keep))
	}
	before := f.rows(t)

	// A message ends between the export and the removal of its day. It stays until it has been exported too.
	f.exec(t, `UPDATE delivery SET next_retry_time = now() WHERE status = 'FAILED'`)
	f.record(t, done(f.claim(t, 1)[0]))
	if kept, err := f.RemoveDay(t.Context(), &day); err != nil || kept != 2 || f.messageIDs(t) != "late parked" {
		t.Fatalf("there are %q, %d kept, %v", f.messageIDs(t), kept, err)
	}
	day, late := f.export(t)
	if len(late) != 1 || len(day.Keep) != 1 {
		t.Errorf("%d messages were exported then and %d left out, want 1 and 1", len(late), len(day.Keep))
	}
	if kept, err := f.RemoveDay(t.Context(), &day); err != nil || kept != 1 {
		t.Errorf("RemoveDay = %d, %v", kept, err)
	}
	f.retain(t)

	for want := 2; want >= 0; want -= 2 { // the second time all is there
		if ids, err := f.Restore(t.Context(), messages, 24*time.Hour); err != nil || len(ids) != want {
			t.Fatalf("Restore = %v, %v; want %d", ids, err, want)
		}
		if after := f.rows(t); after != before {
			t.Fatalf("restored as\n%s\nfrom\n%s", after, before)
		}
		f.checkClean(t)
	}
	if _, err := f.RemoveDay(t.Context(), &day); !errors.Is(err, inbox.ErrBusy) {
		t.Errorf("RemoveDay = %v for a day that was restored since it was listed, want %v", err, inbox.ErrBusy)
	}
	f.retain(t)
	if f.messageIDs(t) != "full lost parked" {
		t.Errorf("there are %q, want what was restored for a day", f.messageIDs(t))
	}
	id := f.value(t, `SELECT id FROM inbox_message WHERE message_id = 'full'`)
	if _, err := f.Replay(t.Context(), operator, id, nil); err != nil {
		t.Errorf("Replay = %v", err)
	}
	f.record(t, done(f.claim(t, 1)[0]))
	f.exec(t, `UPDATE partition_expiry SET again_at = now()`) // a day later
	if f.retain(t); f.messageIDs(t) != "parked" {
		t.Errorf("there are %q, want what was restored gone again", f.messageIDs(t))
	}

	// The message's key has expired, and the provider has sent the message again.
	f.exec(t, `DELETE FROM inbox_biz_key; DELETE FROM inbox_key WHERE message_id = 'full'`)
	f.readVersion(t)
	f.insert(t, full)
	if ids, err := f.Restore(t.Context(), messages, time.Hour); err != nil || len(ids) != 1 {
		t.Errorf("Restore = %v, %v; want the other one alone", ids, err)
	}
	f.checkClean(t)

	f.exec(t, `UPDATE source SET name = 'other'`)
	if _, err := f.Restore(t.Context(), messages, time.Hour); !errors.Is(err, inbox.ErrConflict) {
		t.Errorf("Restore = %v for another database's archive, want %v", err, inbox.ErrConflict)
	}
	if !slices.Contains(day.Sources, f.source) {
		t.Errorf("the day was of the sources %v", day.Sources)
	}
}

// TestRestoreOfExtremeTimes: event times that Go and JSON don't have are archived, and restored as they were.
func TestRestoreOfExtremeTimes(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	odd := []string{"infinity", "-infinity", "9999-12-31 23:59:59-05", "4713-01-01 BC"}
	for _, at := range odd {
		m := f.message(at)
		m.Routes = nil
		f.insert(t, m)
	}
	f.exec(t, `UPDATE inbox_message SET event_time = message_id::timestamptz`)
	f.age(t, 40)
	day, messages := f.export(t)
	before := f.rows(t)
	if _, err := f.RemoveDay(t.Context(), &day); err != nil || f.messageIDs(t) != "" {
		t.Fatalf("there are %q, %v", f.messageIDs(t), err)
	}
	f.retain(t)
	if ids, err := f.Restore(t.Context(), messages, time.Hour); err != nil || len(ids) != len(odd) {
		t.Fatalf("Restore = %v, %v; want %d", ids, err, len(odd))
	}
	if after := f.rows(t); after != before {
		t.Errorf("restored as\n%s\nfrom\n%s", after, before)
	}
}
