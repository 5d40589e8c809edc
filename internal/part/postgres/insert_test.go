package postgres_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func TestInsertBatches(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("old"))

	// Duplicates inside the batch and against old rows.
	stored := f.MustInsert(t, f.NewMessage("new"), f.NewMessage("old"), f.NewMessage("new"), f.NewMessage("newer"))
	var got []bool
	for _, s := range stored {
		got = append(got, s.Duplicate)
	}
	if want := []bool{false, true, true, false}; fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("duplicates = %v, want %v", got, want)
	}
	if stored[2].ID != stored[0].ID {
		t.Errorf("the duplicate inside the batch is of %d, want %d", stored[2].ID, stored[0].ID)
	}

	for name, spoil := range map[string]func(*inbox.Message){
		"an id with NUL":           func(m *inbox.Message) { m.MessageID = "a\x00b" },
		"an id that is not UTF-8":  func(m *inbox.Message) { m.MessageID = "a\xff" },
		"an id that is too long":   func(m *inbox.Message) { m.MessageID = strings.Repeat("x", 513) },
		"an empty id":              func(m *inbox.Message) { m.MessageID = "" },
		"a type that is too long":  func(m *inbox.Message) { m.MessageType = strings.Repeat("x", 513) },
		"an ordering key with NUL": func(m *inbox.Message) { m.OrderingKey = "\x00" },
		"an id beyond a B-tree":    func(m *inbox.Message) { m.MessageID = randomText(5000) },
		"an id beyond any index":   func(m *inbox.Message) { m.MessageID = randomText(20_000) },
		"a huge ordering key":      func(m *inbox.Message) { m.OrderingKey = randomText(20_000) },
		"a huge business key":      func(m *inbox.Message) { m.BizKey = randomText(5000) },
	} {
		bad := f.NewMessage("spoilt")
		spoil(&bad)
		_, err := f.Insert(t.Context(), f.Version, []inbox.Message{f.NewMessage("good " + name), bad})
		if !errors.Is(err, inbox.ErrRefused) {
			t.Errorf("%s: Insert = %v, want ErrRefused", name, err)
		}
		if err != nil && strings.Contains(err.Error(), "spoilt") {
			t.Errorf("%s: the error repeats the row: %v", name, err)
		}
	}
	if n := f.Value(t, `SELECT count(*) FROM inbox_message`); n != 3 {
		t.Errorf("%d messages, want the 3 of the good batches", n)
	}

	// A stale version writes nothing and is never "duplicate".
	f.AddHandler(t, "stock")
	if _, err := f.Insert(t.Context(), f.Version, []inbox.Message{
		f.NewMessage("old"), f.NewMessage("later"),
	}); !errors.Is(err, inbox.ErrStaleSnapshot) {
		t.Errorf("Insert = %v, want ErrStaleSnapshot", err)
	}
	if n := f.Value(t, `SELECT count(*) FROM inbox_key`); n != 3 {
		t.Errorf("%d keys, want 3", n)
	}
	f.CheckClean(t)
}

// TestMissingPartitionIsMade: the partition of a new day is missing. Messages are still stored, and operators are
// notified.
func TestMissingPartitionIsMade(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Subscribe(t, "partition.*")
	const today = `SELECT (now() AT TIME ZONE 'UTC')::date - '2000-01-01'`
	began := f.Value(t, today)
	sameDay := func() bool { return f.Value(t, today) == began } // after midnight, one more day is missing
	f.Exec(t,
		`DO $$ DECLARE p regclass; BEGIN FOR p IN SELECT inhrelid FROM pg_inherits AS i `+
			`JOIN pg_class AS c ON c.oid = i.inhparent
WHERE c.relkind = 'p' LOOP EXECUTE 'DROP TABLE ' || p; END LOOP; END $$`)
	var failures int
	errs := make(chan error, 8)
	for i := range cap(errs) {
		go func() {
			_, err := f.Insert(t.Context(), f.Version, []inbox.Message{f.NewMessage(fmt.Sprint("m", i))})
			errs <- err
		}()
	}
	for range cap(errs) {
		if err := <-errs; err != nil {
			failures++
			t.Errorf("Insert = %v, want the day to be made", err)
		}
	}
	if f.MissedPartitions() == 0 {
		t.Errorf("MissedPartitions = 0, want it counted")
	}
	if told := f.Notices(t); len(told) == 0 || (len(told) > 1 && sameDay()) ||
		told[0].Type != inbox.NoticePartitionMissing {
		t.Errorf("told %+v, want that the day was missing", told)
	}
	claims := f.MustClaim(t, 8)
	if len(claims) != 8-failures {
		t.Fatalf("claimed %d, want %d", len(claims), 8-failures)
	}
	f.MustRecord(t, storetest.Done(claims[0]), storetest.Failed(claims[1]))
	if made, err := f.MakePartitions(t.Context(), 14); err != nil || (made != 3*14 && sameDay()) {
		t.Errorf("MakePartitions = %d, %v, want the 14 days ahead of three tables", made, err)
	}
	if made, err := f.MakePartitions(t.Context(), 14); err != nil || (made != 0 && sameDay()) {
		t.Errorf("MakePartitions again = %d, %v, want none", made, err)
	}
	f.CheckClean(t)
}

// randomText returns at least n bytes that PostgreSQL can't compress.
func randomText(n int) string {
	var text strings.Builder
	for text.Len() < n {
		text.WriteString(rand.Text())
	}
	return text.String()
}
