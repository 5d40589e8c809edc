package postgres_test

import (
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// withQuery returns a message whose query and query hash are determined by one digit. "" means no query.
func (f *fixture) withQuery(id, body, digit string) inbox.Message {
	m := f.NewMessage(id)
	m.Body = []byte(body)
	m.BodyHash = [16]byte{1}
	m.Headers = nil
	if digit != "" {
		m.Headers = inbox.NewHeaders(inbox.Notes{Query: "id=" + digit, QueryHash: strings.Repeat(digit, 32)}, nil, nil)
	}
	return m
}

func TestDuplicateWithAnotherQuery(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const (
		released = `UPDATE inbox_key SET query_hash = NULL WHERE message_id = $1`
		fetched  = `UPDATE inbox_key SET body_hash = decode(repeat('00', 16), 'hex') WHERE message_id = $1`
		expired  = `UPDATE inbox_key SET id = -id WHERE message_id = $1`
		erased   = `INSERT INTO erased_message (id) SELECT id FROM inbox_key WHERE message_id = $1`
	)
	for _, tt := range []struct {
		name, body, first, change, second string
		want                              bool
	}{
		{"the same query", "paid", "1", "", "1", false},
		{"another query", "paid", "1", "", "2", true},
		{"only the first has a query", "paid", "1", "", "", true},
		{"only the second has a query", "paid", "", "", "2", true},
		{"only the key is left", "paid", "1", expired, "2", true},
		{"a resend of an erased message", "", "1", erased, "1", false},
		{"another query than an erased message", "", "1", erased, "2", true},
		{"the webhook of a fetched message", "paid", "", fetched, "2", false},
		{"a retry after the upgrade", "paid", "", released, "2", false},
		{"a blank body after the upgrade", "", "", released, "2", true},
		{"a blank body without a query after the upgrade", "", "", released, "", false},
	} {
		f.MustInsert(t, f.withQuery(tt.name, tt.body, tt.first))
		if tt.change != "" {
			f.Exec(t, tt.change, tt.name)
		}
		got := f.MustInsert(t, f.withQuery(tt.name, tt.body, tt.second))[0]
		if !got.Duplicate || got.DifferentBody != tt.want || got.DifferentQuery != tt.want {
			t.Errorf("%s: Insert = %+v, want a duplicate with a difference: %t", tt.name, got, tt.want)
		}
	}
}

func TestRestoreBringsBackTheQuery(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	id := f.MustInsert(t, f.withQuery("m", "paid", "1"))[0].ID
	f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	f.Age(t, 40)
	day, messages := f.ExportOldestDay(t)
	if _, err := f.RemoveDay(t.Context(), &day); err != nil {
		t.Fatal(err)
	}
	f.Exec(t, `DELETE FROM inbox_key`)
	if ids, err := f.Restore(t.Context(), messages, time.Hour); err != nil || len(ids) != 1 {
		t.Fatalf("Restore = %v, %v", ids, err)
	}
	if m, err := f.Message(t.Context(), id); err != nil || m.Headers.Query() != "id=1" {
		t.Fatalf("the restored message is %+v, %v", m, err)
	}
	got := f.MustInsert(t, f.withQuery("m", "paid", "1"), f.withQuery("m", "paid", "2"))
	if got[0].DifferentBody || !got[1].DifferentQuery {
		t.Errorf("Insert = %+v, want a plain duplicate and one with another query", got)
	}
}

// The key of an earlier release has no query hash. With a derived id, an equal body doesn't show that this is a retry.
func TestDerivedIDWithAnUnknownQuery(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.withQuery("m", "paid", ""))
	f.Exec(t, `UPDATE inbox_key SET query_hash = NULL`)
	for hash, want := range map[string]bool{"": false, "02": true} {
		m := f.withQuery("m", "paid", "")
		m.Headers = inbox.NewHeaders(inbox.Notes{Derived: true, QueryHash: hash}, nil, nil)
		if got := f.MustInsert(t, m)[0]; !got.Duplicate || got.DifferentBody != want || got.DifferentQuery != want {
			t.Errorf("query hash %q: Insert = %+v, want a duplicate with a difference: %t", hash, got, want)
		}
	}
}
