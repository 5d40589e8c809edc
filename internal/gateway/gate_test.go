package gateway

import (
	"context"
	"encoding/json"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/lib/loopback"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/startgate"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// openBehindGate returns a check whose gate is closed, and a pool that the gate guards.
func openBehindGate(t *testing.T) (*gateCheck, *postgres.DB) {
	t.Helper()
	check := &gateCheck{gate: startgate.New(), otherReceives: &atomic.Bool{}}
	db, err := postgres.Open(startgate.With(t.Context(), check.gate), pgtest.New(t).URL, 1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(db.Close)
	return check, db
}

// TestLongWaitIsReported: an instance that waits alone delivers nothing, so its wait must lead to an incident.
func TestLongWaitIsReported(t *testing.T) {
	t.Parallel()
	check, db := openBehindGate(t)
	for name, c := range map[string]struct {
		since         time.Time
		otherReceives bool
		want          error
	}{
		"the wait has just begun":          {time.Now().Add(time.Hour), false, periodic.ErrSkipped},
		"the instance has waited alone":    {time.Now().Add(-time.Hour), false, errWaited},
		"another instance stores webhooks": {time.Now().Add(-time.Hour), true, nil},
	} {
		check.since = c.since
		check.otherReceives.Store(c.otherReceives)
		why, reported := check.run(t.Context(), db)
		if !errors.Is(why, startgate.ErrClosed) || !errors.Is(reported, c.want) {
			t.Errorf("%s: run = %v, %v; want the closed gate, and %v", name, why, reported, c.want)
		}
	}
}

// TestWaitDoesNotHideAnOutage: the report names the database's error, and the wait starts again after the outage.
func TestWaitDoesNotHideAnOutage(t *testing.T) {
	t.Parallel()
	check, db := openBehindGate(t)
	check.since = time.Now().Add(-time.Hour)
	check.otherReceives.Store(true)
	db.Close()
	why, reported := check.run(t.Context(), db)
	if why == nil || errors.Is(why, startgate.ErrClosed) || !errors.Is(reported, why) {
		t.Errorf("run = %v, %v; want the database's error twice", why, reported)
	}
	if !check.since.IsZero() {
		t.Errorf("the wait still counts from %v", check.since)
	}
}

// TestApplyLoadsItsSources: the gate opens right after the apply, and the next webhook may be for a new source.
func TestApplyLoadsItsSources(t *testing.T) {
	t.Parallel()
	g := newGateway(t, pgtest.New(t).URL)
	source := json.RawMessage(`{"name": "later", "provider": "github", "secrets": ["***"]}`)
	request := client.ApplyRequest{Owner: "file", Sources: []json.RawMessage{source}}
	if _, err := g.Apply(t.Context(), "test", request); err != nil {
		t.Fatal(err)
	}
	if sources := g.snapshots.Current().Sources; len(sources) != 1 {
		t.Errorf("the instance knows %d sources, want the one that it has created", len(sources))
	}
}

func TestTheAPIDoesNotWaitForADatabaseThatIsDown(t *testing.T) {
	t.Parallel()
	nobody, err := loopback.Free()
	if err != nil {
		t.Fatal(err)
	}
	g, err := New(startgate.With(t.Context(), startgate.New()), newConfig(t, "postgres://"+nobody.String()+"/inboxd"))
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	g.starting.Store(true)

	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	g.awaitStart(ctx, func() bool { return true })
	if ctx.Err() != nil {
		t.Error("the request has waited for as long as it could")
	}
}
