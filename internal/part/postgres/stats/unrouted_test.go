package stats_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// storeUnrouted stores n messages that reach no handler. Their ids are the prefix and a number.
func (f *fixture) storeUnrouted(t *testing.T, n int, prefix, messageType string) {
	t.Helper()
	messages := make([]inbox.Message, n)
	for i := range messages {
		messages[i] = f.NewMessage(fmt.Sprint(prefix, i))
		messages[i].MessageType, messages[i].Routes = messageType, nil
	}
	f.MustInsert(t, messages...)
}

// wantUnrouted checks that health and the statistics have the same count.
func (f *fixture) wantUnrouted(t *testing.T, when string, want inbox.Count) {
	t.Helper()
	var health, stats inbox.Count
	for _, u := range f.vitals(t, nil).Unrouted {
		health = health.Add(u.Count)
	}
	s, err := f.Stats(t.Context(), nil, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range s.Parking {
		if p.Place == inbox.PlaceUnrouted {
			stats = p.Count
		}
	}
	if health != want || stats != want {
		t.Errorf("%s: health counts %+v and the statistics %+v, want %+v", when, health, stats, want)
	}
}

func TestUnroutedAreCountedOnce(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var cursor inbox.UnroutedCursor
	check := func(what string, want int64) {
		t.Helper()
		f.wantUnrouted(t, what, inbox.Count{N: want})
		var err error
		if cursor, err = f.CollectUnrouted(t.Context(), cursor); err != nil {
			t.Fatal(err)
		}
		f.wantUnrouted(t, what+" and the leader has collected", inbox.Count{N: want})
	}
	f.storeUnrouted(t, 3, "order", "order")
	check("three have arrived", 3)
	f.storeUnrouted(t, 6, "view", "customer.viewed")
	check("six more have arrived", 9)
	f.Exec(t, `UPDATE source SET ignore_unrouted = '{customer.*}'`)
	check("the six are ignored", 3)
	replayed := f.Value(t, `SELECT id FROM inbox_message WHERE message_id = 'order0'`)
	if _, err := f.Replay(t.Context(), storetest.Operator, replayed, []int64{f.HandlerID}); err != nil {
		t.Fatal(err)
	}
	check("one is replayed", 2)
	f.Exec(t, `UPDATE source SET ignore_unrouted = '{}'`)
	check("nothing is ignored", 8)
	f.Exec(t, `UPDATE source SET deleted_at = now()`)
	check("the source is deleted", 0)
}

// TestUnroutedUnderHeavyTraffic: counts stop at their limits, ignored types don't hide others, and the leader doesn't
// write the same rows again.
func TestUnroutedUnderHeavyTraffic(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.storeUnrouted(t, 2, "order", "order")
	f.storeUnrouted(t, 3000, "view", "viewed")
	f.wantUnrouted(t, "without a leader", inbox.Count{N: 1000, AtLeast: true})
	f.Exec(t, `UPDATE source SET ignore_unrouted = '{viewed}'`)
	cursor, err := f.CollectUnrouted(t.Context(), inbox.UnroutedCursor{})
	if err != nil {
		t.Fatal(err)
	}
	f.wantUnrouted(t, "after a collection", inbox.Count{N: 2, AtLeast: true})

	// The type may add its 2,000 newest, of which the other type displaces two.
	f.Exec(t, `ALTER TABLE unrouted ADD COLUMN written serial`)
	if _, err := f.CollectUnrouted(t.Context(), cursor); err != nil {
		t.Fatal(err)
	}
	if written := f.Value(t, `SELECT last_value - 2000 FROM unrouted_written_seq`); written > 2 {
		t.Errorf("a collection without new messages wrote %d rows", written)
	}
}

func TestUnroutedAreCountedWhileATableIsLocked(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.storeUnrouted(t, 2, "old", "order")
	if _, err := f.CollectUnrouted(t.Context(), inbox.UnroutedCursor{}); err != nil {
		t.Fatal(err)
	}
	f.storeUnrouted(t, 1, "new", "order")
	tx, err := f.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(t.Context()) }()
	if _, err := tx.Exec(t.Context(), `LOCK TABLE erased_message`); err != nil {
		t.Fatal(err)
	}
	if got := f.vitals(t, nil).Unrouted; len(got) != 1 || got[0].Count.N != 2 {
		t.Errorf("Unrouted = %+v, want the 2 that the leader has collected", got)
	}
}
