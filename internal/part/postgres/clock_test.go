package postgres_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestSlowPollKeepsTheClock: the first poll is slow, because it connects. The server has this machine's clock.
func TestSlowPollKeepsTheClock(t *testing.T) {
	t.Parallel()
	db, err := postgres.Open(t.Context(), pgtest.Cluster(t, nil).URL(""), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	snapshots := db.Snapshots()
	if err := snapshots.Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	if before, now, after := time.Now(), snapshots.Now(), time.Now(); now.Before(before) || now.After(after) {
		t.Errorf("Now is off by %v", now.Sub(before))
	}
}
