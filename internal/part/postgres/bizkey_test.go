package postgres_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestBizKey checks which messages count as the same business fact, regardless of their ids.
func TestBizKey(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.Value(t, `INSERT INTO source (name, provider) VALUES ('shop-2', 'none') RETURNING id`)
	f.ReadVersion(t)
	first := f.MustInsert(t, f.Keyed("first", "order 1"))[0]
	if first.DupOf != 0 || first.Duplicate {
		t.Errorf("the first is %+v", first)
	}
	for _, test := range []struct {
		name  string
		edit  func(*inbox.Message)
		wants int64 // the message that it is a duplicate of
	}{
		{"again", func(*inbox.Message) {}, first.ID},
		{"another key", func(m *inbox.Message) { m.BizKey = "order 2" }, 0},
		{"no key", func(m *inbox.Message) { m.BizKey = "" }, 0},
		{"another type", func(m *inbox.Message) { m.MessageType = "refunded" }, 0},
		{"another source", func(m *inbox.Message) { m.SourceID = other }, 0},
		{"a scope of several sources", func(m *inbox.Message) { m.BizScope = "shops" }, 0},
		{"no handler", func(m *inbox.Message) { m.Routes = nil }, 0},
	} {
		m := f.Keyed(test.name, "order 1")
		test.edit(&m)
		stored := f.MustInsert(t, f.NewMessage("beside "+test.name), m)[1]
		if stored.Duplicate || stored.DupOf != test.wants {
			t.Errorf("%s: %+v, want stored, and a duplicate of %d", test.name, stored, test.wants)
		}
		state, err := f.Message(t.Context(), stored.ID)
		if err != nil {
			t.Fatal(err)
		}
		want := map[bool]inbox.Status{true: inbox.Duplicate, false: inbox.Pending}[test.wants != 0]
		if m.Routes == nil {
			want = inbox.Unrouted
		}
		if state.Status != want || state.DupOf != test.wants {
			t.Errorf("%s: it is %s of %d, want %s of %d", test.name, state.Status, state.DupOf, want, test.wants)
		}
	}

	// The sources that share a scope share its keys.
	m := f.Keyed("of the other shop", "order 1")
	m.SourceID = other
	m.BizScope = "shops"
	if stored := f.MustInsert(t, m)[0]; stored.DupOf == 0 || stored.DupOf == first.ID {
		t.Errorf("in a shared scope: %+v, want a duplicate of the other source's", stored)
	}
	// A message that the provider resends is still a duplicate of its first copy, and gets no second outcome.
	if again := f.MustInsert(t, f.Keyed("again", "order 1"))[0]; !again.Duplicate || again.DupOf != 0 {
		t.Errorf("sent again: %+v, want a duplicate of itself", again)
	}
	// No handler subscribed to the first message, so it must not suppress the second.
	unrouted := f.Keyed("unrouted", "order 3")
	unrouted.Routes = nil
	f.MustInsert(t, unrouted)
	if stored := f.MustInsert(t, f.Keyed("routed", "order 3"))[0]; stored.DupOf != 0 {
		t.Errorf("after one that reached no handler: %+v, want no duplicate", stored)
	}

	page, err := f.ListMessages(t.Context(), inbox.Filter{Status: inbox.Duplicate}, inbox.DeliveryID{}, 10)
	if err != nil || len(page.Items) != 2 || page.Next.Message != 0 {
		t.Errorf("the list of duplicates is %+v, %v, want two", page, err)
	}
	timeline, err := f.Timeline(t.Context(), first.ID+2) // "again", after the one beside it
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(timeline.Events, func(e inbox.Event) bool {
		return e.Kind == inbox.EventDuplicate && e.Detail == fmt.Sprintf("message %d has the same business key", first.ID)
	}) || len(timeline.NotRouted) != 1 || !strings.Contains(timeline.NotRouted[0].Reason, "duplicate of message") {
		t.Errorf("the timeline of a duplicate is %+v, not routed %+v", timeline.Events, timeline.NotRouted)
	}
	f.CheckClean(t)
}

// TestBizKeyInOneBatch: the first of a batch wins, and the others are its duplicates.
func TestBizKeyInOneBatch(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	stored := f.MustInsert(t, f.Keyed("a", "z"), f.Keyed("b", "y"), f.NewMessage("c"), f.Keyed("d", "z"),
		f.Keyed("e", "y"), f.Keyed("f", "z"))
	for i, want := range []int64{0, 0, 0, stored[0].ID, stored[1].ID, stored[0].ID} {
		if stored[i].DupOf != want || stored[i].Duplicate {
			t.Errorf("message %d of the batch is %+v, want a duplicate of %d", i, stored[i], want)
		}
	}
	if n := f.Value(t, `SELECT count(*) FROM delivery`); n != 3 {
		t.Errorf("%d deliveries, want 3", n)
	}
	f.CheckClean(t)
}

// TestBizKeyWhileWaiting: the transaction that a batch waits for decides which message owns the key, and the losing
// message refers to the winner.
func TestBizKeyWhileWaiting(t *testing.T) {
	t.Parallel()
	const (
		take = `INSERT INTO inbox_biz_key SELECT source_id::text, message_type, biz_key, id, received_at FROM inbox_message
		WHERE id = $1`
		giveUp = `DELETE FROM inbox_biz_key WHERE id = $1`
	)
	for _, test := range []struct {
		name      string
		held      bool // before
		statement string
		commit    bool
		wins      bool
	}{
		{"another takes it", false, take, true, false},
		{"another fails to", false, take, false, true},
		{"it is given up", true, giveUp, true, true},
		{"it isn't after all", true, giveUp, false, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			first := f.MustInsert(t, f.Keyed("first", "order 1"))[0]
			if !test.held {
				f.Exec(t, giveUp, first.ID)
			}
			tx, err := f.Pool.Begin(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if _, err := tx.Exec(t.Context(), test.statement, first.ID); err != nil {
				t.Fatal(err)
			}
			second := make(chan inbox.Stored, 1)
			go func() {
				stored, err := f.Insert(t.Context(), f.Version, []inbox.Message{f.Keyed("second", "order 1")})
				if err != nil {
					t.Errorf("Insert = %v", err)
					stored = make([]inbox.Stored, 1)
				}
				second <- stored[0]
			}()
			f.AwaitBlocked(t)
			if test.commit {
				err = tx.Commit(t.Context())
			} else {
				err = tx.Rollback(t.Context())
			}
			if err != nil {
				t.Fatal(err)
			}
			want := first.ID
			if test.wins {
				want = 0
			}
			if got := <-second; got.ID == 0 || got.DupOf != want {
				t.Errorf("the second is %+v, want a duplicate of %d", got, want)
			}
		})
	}
}

// TestBizKeyRace: many senders on several instances send the same business keys in any order. Each key has one winner,
// the other messages are its duplicates, no request is refused, and no deadlock occurs.
func TestBizKeyRace(t *testing.T) {
	t.Parallel()
	const (
		instances, senders, batches = 3, 4, 25
		facts, size                 = 40, 12
	)
	f := newFixture(t)
	var (
		group sync.WaitGroup
		dbs   []*postgres.DB
	)
	for instance := range instances {
		db, err := postgres.Open(t.Context(), f.Pool.Config().ConnString(), senders)
		if err != nil {
			t.Fatal(err)
		}
		dbs = append(dbs, db)
		for sender := range senders {
			group.Go(func() {
				for n := range batches {
					batch := make([]inbox.Message, size)
					for i := range batch {
						id := fmt.Sprintf("%d %d %d %d", instance, sender, n, i)
						if i%3 == 0 {
							id = fmt.Sprint("shared ", rand.IntN(facts)) // some are sent by several, too
						}
						batch[i] = f.Keyed(id, fmt.Sprint("order ", n/5, rand.IntN(facts)))
					}
					if _, err := db.Insert(t.Context(), f.Version, batch); err != nil {
						t.Errorf("Insert = %v", err)
					}
				}
			})
		}
	}
	group.Wait()
	for _, db := range dbs {
		db.Close()
	}
	// A session reports its statistics when it ends.
	for f.Value(t, `SELECT count(*) FROM pg_stat_activity `+
		`WHERE datname = current_database() AND pid <> pg_backend_pid() AND query LIKE '%inbox_biz_key%'`) > 0 {
		time.Sleep(time.Millisecond)
	}
	if n := f.Value(t, `SELECT deadlocks FROM pg_stat_database WHERE datname = current_database()`); n != 0 {
		t.Errorf("%d deadlocks, want none", n)
	}
	if n := f.Value(t, `
SELECT count(*) FROM (SELECT biz_key, count(*) - count(o.id) AS winners FROM inbox_message AS m
                      LEFT JOIN outcome AS o ON o.id = m.id AND o.result = 'DUPLICATE' GROUP BY biz_key) AS fact
WHERE winners <> 1`); n != 0 {
		t.Errorf("%d facts don't have exactly one winner", n)
	}
	f.CheckClean(t)
}

// TestBizKeyGivenUp: a message keeps its key until all of its deliveries were discarded, and a replay takes it again.
func TestBizKeyGivenUp(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	mail := f.AddHandler(t, "mail")
	f.ReadVersion(t)
	first := f.Keyed("first", "order 1")
	first.Routes = append(first.Routes, inbox.Route{HandlerID: mail})
	winner := f.MustInsert(t, first)[0].ID
	holder := func() int64 {
		return f.Value(t, `SELECT coalesce(max(id), 0) FROM inbox_biz_key WHERE biz_key = 'order 1'`)
	}
	discard := func(id inbox.DeliveryID) {
		t.Helper()
		f.Exec(t, `UPDATE delivery SET status = 'MANUAL_REQUIRED', next_retry_time = 'infinity' `+
			`WHERE id = $1 AND handler_id = $2`, id.Message, id.Handler)
		if _, err := f.Finish(t.Context(), storetest.Operator, id, 0, inbox.Discarded); err != nil {
			t.Fatalf("Finish = %v", err)
		}
	}
	discard(inbox.DeliveryID{Message: winner, Handler: f.HandlerID})
	if holder() != winner {
		t.Fatal("the key was given up while one delivery was left")
	}
	loser := f.MustInsert(t, f.Keyed("second", "order 1"))[0]
	if loser.DupOf != winner {
		t.Errorf("the second is %+v, want a duplicate of %d", loser, winner)
	}
	discard(inbox.DeliveryID{Message: winner, Handler: mail})
	if holder() != 0 {
		t.Fatal("the key was kept although all was discarded")
	}

	// A replay takes the key again, and discarding the replay releases it.
	if _, err := f.Replay(t.Context(), storetest.Operator, winner, []int64{mail}); err != nil || holder() != winner {
		t.Errorf("Replay = %v, and the key is %d's", err, holder())
	}
	f.Exec(t, `UPDATE delivery SET claim_seq = 0`)
	discard(inbox.DeliveryID{Message: winner, Handler: mail})

	// Another message takes the key. The first can't be replayed then. A message that arrived as a duplicate can, because
	// that is the purpose of its replay.
	third := f.MustInsert(t, f.Keyed("third", "order 1"))[0]
	if third.DupOf != 0 || holder() != third.ID {
		t.Errorf("the third is %+v, and the key is %d's", third, holder())
	}
	_, err := f.Replay(t.Context(), storetest.Operator, winner, nil)
	if conflict, ok := errors.AsType[*inbox.ConflictError](err); !ok ||
		!strings.Contains(conflict.Detail, fmt.Sprint("Message ", third.ID)) {
		t.Errorf("Replay = %v, want a conflict with message %d", err, third.ID)
	}
	if replayed, err := f.Replay(t.Context(), storetest.Operator, loser.ID, nil); err != nil || len(replayed) != 2 ||
		holder() != third.ID {
		t.Errorf("Replay of a duplicate = %+v, %v, and the key is %d's", replayed, err, holder())
	}
	f.CheckClean(t)
}

// TestBizKeyOfDeletedHandler: a discard by the leader has the same effect as a discard by an operator.
func TestBizKeyOfDeletedHandler(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.Keyed("first", "order 1"), f.Keyed("second", "order 2"), f.Keyed("third", "order 2"))
	if err := f.DeleteHandler(t.Context(), storetest.Operator, "books", true); err != nil {
		t.Fatal(err)
	}
	if n, err := f.DiscardOrphans(t.Context(), 10); n != 2 || err != nil {
		t.Errorf("DiscardOrphans = %d, %v, want 2", n, err)
	}
	if n := f.Value(t, `SELECT count(*) FROM inbox_biz_key`); n != 0 {
		t.Errorf("%d business keys are left", n)
	}
	f.CheckClean(t)
}

// TestBizKeyOperatorsAtOnce: three operators concurrently discard the second-to-last delivery, discard the last one,
// and replay. In any order, the message owns the key if and only if a handler gets the message.
func TestBizKeyOperatorsAtOnce(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	handlers := []int64{f.HandlerID, f.AddHandler(t, "mail"), f.AddHandler(t, "stock")}
	f.ReadVersion(t)
	for n := range 30 {
		m := f.Keyed(fmt.Sprint(n), fmt.Sprint("order ", n))
		m.Routes = nil
		for _, h := range handlers {
			m.Routes = append(m.Routes, inbox.Route{HandlerID: h})
		}
		id := f.MustInsert(t, m)[0].ID
		f.Exec(t, `UPDATE delivery SET status = 'MANUAL_REQUIRED', next_retry_time = 'infinity' WHERE id = $1`, id)
		discard := func(handler int64) error {
			_, err := f.Finish(t.Context(), storetest.Operator, inbox.DeliveryID{Message: id, Handler: handler},
				0, inbox.Discarded)
			return err
		}
		if err := discard(handlers[0]); err != nil {
			t.Fatal(err)
		}
		var group sync.WaitGroup
		for _, act := range []func() error{
			func() error { return discard(handlers[1]) },
			func() error { return discard(handlers[2]) },
			func() error {
				if n%3 == 0 {
					return nil
				}
				_, err := f.Replay(t.Context(), storetest.Operator, id, handlers[:1])
				return err
			},
		} {
			group.Go(func() {
				if err := act(); err != nil {
					t.Error(err)
				}
			})
		}
		group.Wait()
	}
	if n := f.Value(t, `SELECT count(*) FROM inbox_biz_key`); n != 20 {
		t.Errorf("%d business keys are held, want 20", n)
	}
	f.CheckClean(t)
}
