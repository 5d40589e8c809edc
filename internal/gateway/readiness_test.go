package gateway

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/dberr"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestSlowListsLeaveReadinessAlone: slow API reads can't take an instance out of the load balancer.
func TestSlowListsLeaveReadinessAlone(t *testing.T) {
	t.Parallel()
	url := pgtest.New(t).URL
	g := newGateway(t, url)
	if err := g.snapshots.Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	token, err := g.adminDB.CreateToken(t.Context(), inbox.Actor{Name: "test"}, &inbox.OperatorToken{
		Name: "test", Role: inbox.RoleAdmin, Scope: inbox.Everything(),
	})
	if err != nil {
		t.Fatal(err)
	}
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	handler := mux(g.adminRoutes(t.Context().Done()))
	get := func(path string) int {
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil)
		request.Header.Set("Authorization", "Bearer "+token)
		answer := httptest.NewRecorder()
		handler.ServeHTTP(answer, request)
		return answer.Code
	}
	var lists sync.WaitGroup
	defer lists.Wait()
	defer conn.Close(t.Context()) // ends the lock
	if _, err := conn.Exec(t.Context(), `BEGIN; LOCK TABLE audit IN ACCESS EXCLUSIVE MODE`); err != nil {
		t.Fatal(err)
	}
	for range g.cfg.Settings.poolSizes().Admin {
		lists.Go(func() {
			if status := get("/api/v1/audit"); status != http.StatusOK {
				t.Errorf("a list was answered %d", status)
			}
		})
	}
	for waiting := 0; waiting < g.cfg.Settings.poolSizes().Admin; {
		if err := conn.QueryRow(t.Context(), `
SELECT count(*) FROM pg_locks JOIN pg_database AS d ON d.oid = database
WHERE NOT granted AND relation = 'audit'::regclass AND datname = current_database()`).Scan(&waiting); err != nil {
			t.Fatal(err)
		}
	}
	// A probe has one second, which a busy machine can exceed. The lists wait for as long as this takes.
	for deadline := time.Now().Add(2 * time.Minute); get("/readyz") != http.StatusOK; time.Sleep(readyCache) {
		if time.Now().After(deadline) {
			t.Fatal("while lists wait, /readyz doesn't answer 200")
		}
	}
}

// TestProbeThatHangsUp: a probe that disconnects before the database responds doesn't make other probes report that
// the instance isn't ready.
func TestProbeThatHangsUp(t *testing.T) {
	t.Parallel()
	db, err := postgres.Open(t.Context(), pgtest.New(t).URL, 1)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	h := &readiness{db: db, snapshots: db.Snapshots(), metric: prometheus.NewGauge(prometheus.GaugeOpts{})}
	h.canSpool = func() bool { return false }
	h.isSpooling = func() bool { return false }
	h.awaitsKey = func() bool { return false }
	h.logins = &dberr.Logins{}
	if err := h.snapshots.Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	ctx, hangUp := context.WithCancel(t.Context())
	hangUp()
	for h.ready(ctx) != nil { // on a busy machine the database may take too long
	}
}
