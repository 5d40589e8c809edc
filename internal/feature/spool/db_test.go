package spool_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestProbeWithoutItsConnection: the database isn't down while the other connections work.
func TestProbeWithoutItsConnection(t *testing.T) {
	t.Parallel()
	refused, err := postgres.Open(t.Context(), "postgres://127.0.0.1:1/nowhere", 1)
	if err != nil {
		t.Fatal(err)
	}
	defer refused.Close()
	db := &spool.DB{Watched: refused, Shared: storetest.New(t).DB}
	if trouble, err := db.Probe(t.Context(), false); err != nil || !trouble {
		t.Errorf("the probe returns %t, %v; want a sign of trouble, and no error", trouble, err)
	}
	db.Shared = refused
	if _, err := db.Probe(t.Context(), false); err == nil {
		t.Error("the probe succeeds without any connection")
	}
}

// TestSpoolThatIsNotEmptied: a spool is stuck if it keeps getting older, or if nobody looks at it any more.
func TestSpoolThatIsNotEmptied(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	db := &spool.DB{Watched: f.DB, Shared: f.DB}
	stuck := func(later time.Duration) bool {
		t.Helper()
		list, err := health.SpoolReports(t.Context(), f.DB.Pool())
		if err != nil || len(list) != 1 {
			t.Fatalf("the reports are %+v, %v", list, err)
		}
		return health.SpoolStuck(&list[0], list[0].MeasuredAt.Add(later)) != nil
	}
	for _, step := range []struct {
		age  time.Duration
		want bool
	}{{time.Hour, false}, {2 * time.Hour, true}, {time.Hour, false}} {
		f.Exec(t, `UPDATE spool SET gained_at = gained_at - interval '2 minutes'`)
		s := &tally.Spool{ID: "a", Location: "s3://a", Files: 1, Requests: 1, OldestAt: time.Now().Add(-step.age)}
		f.Exec(t, `UPDATE spool SET measured_at = measured_at - interval '1 minute'`)
		if err := db.Report(t.Context(), s, time.Now()); err != nil {
			t.Fatal(err)
		}
		if got := stuck(0); got != step.want {
			t.Errorf("at the age %s, stuck is %t", step.age, got)
		}
	}
	if !stuck(4 * time.Minute) {
		t.Error("a spool that nobody measures isn't stuck")
	}
}

// TestSpoolStaysInUse: when one instance leaves a spool empty, another one may still write to it.
func TestSpoolStaysInUse(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	stays := &spool.DB{Watched: f.DB, Shared: f.DB}
	leaves := &spool.DB{Watched: f.DB, Shared: f.DB}
	report := func(db *spool.DB, id string, inUse bool) {
		t.Helper()
		f.Exec(t, `UPDATE spool SET measured_at = measured_at - interval '1 day'`)
		if err := db.Report(t.Context(), &tally.Spool{ID: id, Location: id, InUse: inUse}, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	report(stays, "a", true)
	report(leaves, "a", false)
	if _, err := stays.Probe(t.Context(), false); err != nil {
		t.Fatal(err)
	}
	report(leaves, "b", false)
	report(leaves, "c", false)
	list, err := health.SpoolReports(t.Context(), f.DB.Pool())
	if err != nil || len(list) != 2 || health.SpoolUnwatched(&list[0], list[1].MeasuredAt) == nil {
		t.Errorf("the reports are %+v, %v; want a as a finding, and c", list, err)
	}
}

func TestOnlyAUsersSuffixJoinsTheAddress(t *testing.T) {
	t.Parallel()
	shared := storetest.New(t).DB
	for user, want := range map[string]string{"postgres.abcd": "abcd", "other.role.abcd": "abcd", "postgres": ""} {
		db := &spool.DB{Shared: shared, URL: "postgres://" + user + "@pooler.example:5432/postgres?sslmode=disable"}
		i, err := db.Identify(t.Context(), "spool")
		if err != nil {
			t.Fatal(err)
		}
		if route := "pooler.example:5432/postgres/public"; i.Routes[0] != route || i.Projects[route] != want {
			t.Errorf("%s has the routes %v and the projects %v", user, i.Routes, i.Projects)
		}
	}
}

// TestOneInstanceHasTheLease: two instances that take in one spool would break its order.
func TestOneInstanceHasTheLease(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	db := &spool.DB{Shared: f.DB}
	takes := func(when, id, owner string, want bool) {
		t.Helper()
		if got, err := db.Lease(t.Context(), id, owner, time.Hour); err != nil || got != want {
			t.Fatalf("%s: Lease for %s = %t, %v, want %t", when, owner, got, err, want)
		}
	}

	takes("at first", "one", "a", true)
	takes("while a has it", "one", "b", false)
	takes("to renew", "one", "a", true)
	takes("for another spool", "two", "b", true)

	f.Exec(t, `UPDATE spool SET lease_until = now() - interval '1 s'`)
	takes("after it has expired", "one", "b", true)
	takes("after a takeover", "one", "a", false)

	f.Exec(t, `UPDATE spool SET lease_until = now() + interval '1 day'`)
	takes("after the clock was set back", "one", "a", true)
}
