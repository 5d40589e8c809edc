//go:build system

package postgres_test

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestFrozenInstanceLosesItsLocks: an instance stops in the middle of a transaction that has locked a lane, and keeps
// its connection open. Another instance can still store a message for that lane.
func TestFrozenInstanceLosesItsLocks(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.KeepOrder(t, inbox.WhenParkedBlock)
	lane := inbox.Lane{HandlerID: f.HandlerID, SourceID: f.SourceID, OrderingKey: "order-1"}
	err := f.InLane(t.Context(), lane, func(pgx.Tx) error {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		if _, err := f.Insert(ctx, f.Version, []inbox.Message{f.Ordered("a", lane.OrderingKey)}); err != nil {
			t.Errorf("Insert beside the frozen transaction = %v", err)
		}
		return nil
	})
	if err == nil {
		t.Error("the frozen transaction was committed after it had lost its lock")
	}
	f.CheckClean(t)
}

// TestAnInstanceFreezesWhileItSendsABody: only an idle transaction is ended by the server, which frees its lanes.
func TestAnInstanceFreezesWhileItSendsABody(t *testing.T) {
	t.Parallel()
	databaseURL := pgtest.New(t).URL
	f := storetest.Open(t, databaseURL)
	w := &wire{}
	db := w.open(t, databaseURL)
	if _, err := db.Insert(t.Context(), f.Version, []inbox.Message{f.Ordered("first", "key")}); err != nil {
		t.Fatal(err)
	}
	large := f.Ordered("frozen", "other key")
	large.Body = make([]byte, 100_000)
	w.budget.Store(50_000)
	if _, err := db.Insert(t.Context(), f.Version, []inbox.Message{large}); err == nil {
		t.Fatal("half of a body is stored")
	}
	f.MustInsert(t, f.Ordered("from another instance", "other key"))
	f.CheckClean(t)
}
