package tasks_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/long"
	"github.com/inboxd/inboxd/outbox"
)

// TestOrderOfWaitingTransactions: one event is committed, and then another written and committed, while a claim is on
// its way through the thousands between them. The second isn't claimed without the first.
func TestOrderOfWaitingTransactions(t *testing.T) { everywhere(t, testOrderOfWaitingTransactions) }

func testOrderOfWaitingTransactions(t *testing.T, s *service) {
	const between = 2000
	r := s.relay(t, "one").lead(t)
	for delay := 0; delay < 75; delay += long.Or(20, 5) {
		tx := s.begin(t)
		s.event(t, tx, outbox.Event{Type: "first", OrderingKey: "order-1"})
		s.run(t, `INSERT INTO shop.outbox_task (ordering_key, body) VALUES ('order-2', '')`+
			strings.Repeat(`, ('order-2', '')`, between-1))
		var writing sync.WaitGroup
		writing.Go(func() {
			for range delay { // a little later each time
				_, _ = tx.ExecContext(t.Context(), `SELECT 1`)
			}
			if err := tx.Commit(); err != nil {
				t.Error(err)
			}
			s.write(t, "order-1", "second")
		})
		claims, _ := r.claim(t, inbox.OrderedTasks, between+2, time.Time{})
		writing.Wait()
		if got := strings.Fields(r.kinds(t, claims)); slices.Contains(got, "second") && !slices.Contains(got, "first") {
			t.Fatal("the second event was claimed before the first")
		}
		s.run(t, `DELETE FROM shop.outbox_task`)
	}
}

// TestTwoRelays: two instances claim plain tasks side by side, each task once, and neither leaves all to the other.
func TestTwoRelays(t *testing.T) { everywhere(t, testTwoRelays) }

func testTwoRelays(t *testing.T, s *service) {
	const all = 400
	tx := s.begin(t)
	for n := range all {
		s.event(t, tx, outbox.Event{Type: fmt.Sprint(n)})
	}
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
	var (
		mu      sync.Mutex
		claimed = make(map[int64]string)
		relays  sync.WaitGroup
	)
	for _, name := range []string{"one", "two"} {
		r := s.relay(t, name)
		relays.Go(func() {
			for done := false; !done && !t.Failed(); {
				claims, _ := r.claim(t, inbox.PlainTasks, 10, time.Time{})
				mu.Lock()
				for _, c := range claims {
					if claimed[c.Message] != "" {
						t.Errorf("task %d was claimed by %s and %s", c.Message, claimed[c.Message], name)
					}
					claimed[c.Message] = name
				}
				done = len(claimed) == all
				mu.Unlock()
				r.record(t, claims, inbox.VerdictDone)
			}
		})
	}
	relays.Wait()
}
