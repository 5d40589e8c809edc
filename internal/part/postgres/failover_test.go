package postgres_test

import (
	"context"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// poolsOfOneInstance opens a pool for probes and one for lists, each with a connection.
func poolsOfOneInstance(t *testing.T, url string) (probes, lists *postgres.DB) {
	t.Helper()
	open := func(options ...postgres.Option) *postgres.DB {
		db, err := postgres.Open(t.Context(), url, 1, options...)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(db.Close)
		if err := db.Ready(t.Context()); err != nil {
			t.Fatal(err)
		}
		return db
	}
	probes = open()
	return probes, open(postgres.Beside(probes))
}

// TestReadyMeansAllPools: once one pool has found its connection broken, the others hand out no broken ones.
func TestReadyMeansAllPools(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	probes, lists := poolsOfOneInstance(t, f.Pool.Config().ConnString())
	f.Exec(t, `
SELECT pg_terminate_backend(pid) FROM pg_stat_activity
WHERE datname = current_database() AND application_name = 'inboxd'`)
	const left = `
SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'inboxd'`
	for f.Value(t, left) > 0 {
		time.Sleep(time.Millisecond)
	}
	for probes.Ready(t.Context()) != nil {
	}
	if _, err := lists.Sources(t.Context()); err != nil {
		t.Errorf("the instance is ready, but Sources = %v", err)
	}
}

// TestSilentServerHoldsNoConnection: a statement without a deadline ends when another primary has been found.
func TestSilentServerHoldsNoConnection(t *testing.T) {
	t.Parallel()
	old := pgtest.Cluster(t, nil)
	next := pgtest.Cluster(t, nil)
	lists, _ := poolsOfOneInstance(t, old.URL(""))
	f := fixtureAt(t, old.URL(""))
	holder, err := f.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = holder.Rollback(context.WithoutCancel(t.Context())) }()
	if _, err := holder.Exec(t.Context(), `LOCK TABLE source`); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() {
		_, err := lists.Sources(t.Context())
		ended <- err
	}()
	for f.Value(t, `SELECT count(*) FROM pg_locks WHERE NOT granted`) == 0 {
		time.Sleep(time.Millisecond)
	}
	probes, err := postgres.Open(t.Context(), next.URL(""), 1, postgres.Beside(lists))
	if err != nil {
		t.Fatal(err)
	}
	defer probes.Close()
	if err := probes.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	select {
	case err := <-ended:
		if err == nil {
			t.Error("the statement succeeded")
		}
	case <-time.After(2 * time.Minute):
		t.Error("the statement still waits for the old primary")
	}
}
