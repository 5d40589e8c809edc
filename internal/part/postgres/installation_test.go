package postgres_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// named returns the snapshots of an instance that was started with the name.
func (f *fixture) named(t *testing.T, name string, options ...postgres.Option) *postgres.Snapshots {
	t.Helper()
	options = append(options, postgres.WithInstallation(name))
	db, err := postgres.Open(t.Context(), f.Pool.Config().ConnString(), 2, options...)
	must(t, err)
	t.Cleanup(db.Close)
	return db.Snapshots()
}

func wantRefusedName(t *testing.T, s *postgres.Snapshots, err error, text string) {
	t.Helper()
	if _, ok := errors.AsType[*inbox.InvalidError](err); !ok || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an InvalidError with %q", err, text)
	}
	if version := s.Current().Version; version != 0 {
		t.Errorf("the instance has a snapshot of version %d, with which it would store messages", version)
	}
}

func TestInstallationName(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	if err := f.named(t, "reader", postgres.ToRead()).Refresh(t.Context()); !errors.Is(err, inbox.ErrUnavailable) {
		t.Errorf("Refresh of a read-only instance = %v, want ErrUnavailable until the database has a name", err)
	}
	must(t, f.named(t, "eu").Refresh(t.Context()))
	_, err := f.Insert(t.Context(), f.Version, []inbox.Message{f.NewMessage("m1")})
	if !errors.Is(err, inbox.ErrStaleSnapshot) {
		t.Errorf("Insert with a snapshot from before the name = %v, want ErrStaleSnapshot", err)
	}
	f.ReadVersion(t)
	f.MustInsert(t, f.NewMessage("m1"))
	if c := f.MustClaim(t, 1)[0]; c.Installation != "eu" {
		t.Errorf("the claim has the name %q, want eu", c.Installation)
	}
	for _, name := range []string{"eu", ""} {
		s := f.named(t, name)
		if err := s.Refresh(t.Context()); err != nil || s.Current().Installation != "eu" {
			t.Errorf("Refresh with the name %q = %v, loads %q, want eu", name, err, s.Current().Installation)
		}
	}
	other := f.named(t, "us")
	wantRefusedName(t, other, other.Run(t.Context()), `belongs to the installation "eu"`)
}

// TestNameDuringFirstMessage: a name is refused even if the first message isn't committed yet.
func TestNameDuringFirstMessage(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	tx, err := f.Pool.Begin(t.Context())
	must(t, err)
	defer func() { _ = tx.Rollback(t.Context()) }()
	_, err = tx.Exec(t.Context(), `
INSERT INTO inbox_key (source_id, message_id, id, received_at, body_hash) VALUES ($1, 'm1', 1, now(), $2)`,
		f.SourceID, make([]byte, 16))
	must(t, err)
	s := f.named(t, "eu")
	refreshed := make(chan error, 1)
	go func() { refreshed <- s.Refresh(t.Context()) }()
	const waiting = `
SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`
	for len(refreshed) == 0 && f.Value(t, waiting) == 0 {
		time.Sleep(time.Millisecond)
	}
	must(t, tx.Commit(t.Context()))
	wantRefusedName(t, s, <-refreshed, "only before the first message")
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
