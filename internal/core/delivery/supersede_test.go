package delivery_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// newLatestFixture has a handler with latest_only. The insert reads that from the routes, but results read it from the
// snapshot.
func newLatestFixture(t *testing.T) *fixture {
	t.Helper()
	f := newFixture(t)
	f.Exec(t, `UPDATE handler SET latest_only = true`)
	f.ReadVersion(t)
	if err := f.Snapshots().Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	return f
}

// latest returns a message for a handler with latest_only. hour is its event time; 0 means none.
func (f *fixture) latest(id, key string, hour int, delay time.Duration, inOrder bool) inbox.Message {
	m := f.NewMessage(id)
	m.OrderingKey = key
	if hour > 0 {
		m.EventTime = storetest.Hour(hour)
	}
	m.Routes[0].LatestOnly, m.Routes[0].Delay, m.Routes[0].InOrder = true, delay, inOrder
	return m
}

func (f *fixture) wantUnfinished(t *testing.T, want ...string) {
	t.Helper()
	got := f.Texts(t, `SELECT message_id FROM delivery JOIN inbox_key USING (id) ORDER BY id`)
	if !slices.Equal(got, want) {
		t.Errorf("unfinished are %v, want %v", got, want)
	}
}

func TestLatestOnly(t *testing.T) {
	t.Parallel()
	for _, inOrder := range []bool{false, true} {
		t.Run(fmt.Sprint("in order: ", inOrder), func(t *testing.T) {
			t.Parallel()
			f := newLatestFixture(t)
			f.MustInsert(t, f.latest("started", "a", 1, 0, inOrder))
			f.MustClaim(t, 1)
			old := f.latest("old", "a", 2, 0, inOrder)
			otherType := f.latest("other type", "a", 1, 0, inOrder)
			old.BizKey = "fact"
			otherType.MessageType = "shipped"
			f.MustInsert(t, old, otherType, f.latest("other key", "b", 1, 0, inOrder))
			f.MustInsert(t, f.latest("new", "a", 5, 0, inOrder), f.latest("same time", "a", 5, 0, inOrder))
			f.MustInsert(t, f.latest("late", "a", 3, 0, inOrder))
			f.MustInsert(t, f.latest("no time", "a", 0, 0, inOrder), f.latest("no time, later", "a", 0, 0, inOrder))
			f.wantUnfinished(t, "started", "other type", "other key", "new", "same time", "no time, later")
			links := f.Texts(t, `
SELECT format('%s: %s, %s', k.message_id, o.last_error,
              n.event_time = '2020-01-01 05:00Z' OR n.message_id = 'no time, later')
FROM outcome AS o JOIN inbox_key AS k USING (id) JOIN inbox_message AS n ON n.id = o.superseded_by
WHERE o.result = 'DISCARDED' ORDER BY o.id`)
			want := []string{"old: superseded, t", "late: superseded, t", "no time: superseded, t"}
			if !slices.Equal(links, want) {
				t.Errorf("the outcomes are %q", links)
			}
			if again := f.MustInsert(t, f.Keyed("again", "fact")); again[0].DupOf == 0 {
				t.Error("the business key of a superseded message is free")
			}
			id := f.Value(t, `SELECT id FROM inbox_key WHERE message_id = 'old'`)
			if _, err := f.Replay(t.Context(), storetest.Operator, id, nil); err != nil {
				t.Fatal(err)
			}
			f.MustInsert(t, f.latest("newest", "a", 9, 0, inOrder))
			f.wantUnfinished(t, "started", "old", "other type", "other key", "no time, later", "newest")
			f.CheckClean(t)
		})
	}
}

// TestDebounce: the newest is due when the first of its group was, also if it waits in a lane meanwhile.
func TestDebounce(t *testing.T) {
	t.Parallel()
	for _, ahead := range []string{"unordered", "nothing", "a delivery"} {
		t.Run(ahead, func(t *testing.T) {
			t.Parallel()
			f := newLatestFixture(t)
			if ahead == "a delivery" {
				f.MustInsert(t, f.Ordered("ahead", "a"))
			}
			for i := 1; i <= 3; i++ {
				f.MustInsert(t, f.latest(fmt.Sprint("m", i), "a", i, time.Hour, ahead != "unordered"))
			}
			if ahead == "a delivery" {
				f.MustRecord(t, storetest.DoneAll(f.MustClaim(t, 9))...)
			}
			f.wantUnfinished(t, "m3")
			if claims := f.MustClaim(t, 9); len(claims) > 0 {
				t.Errorf("%v is claimed before its delay ends", claims)
			}
			if f.Value(t, `
SELECT count(*) FROM delivery
WHERE status = 'PENDING'
  AND next_retry_time = (SELECT received_at + '1 h' FROM inbox_message WHERE message_id = 'm1')`) != 1 {
				t.Error("the newest isn't due an hour after the first")
			}
			f.CheckClean(t)
		})
	}
}

// TestLatestOnlyUnderConcurrency: whatever inserts and claims meet, each key's newest is sent, and nothing waits.
func TestLatestOnlyUnderConcurrency(t *testing.T) {
	t.Parallel()
	f := newLatestFixture(t)
	var inserting sync.WaitGroup
	for sender := range 4 {
		inserting.Go(func() {
			for n := range 20 {
				hour := 1 + n*4 + sender
				batch := []inbox.Message{
					f.latest(fmt.Sprint("a", hour), "a", hour, 0, true), f.latest(fmt.Sprint("b", hour), "b", hour, 0, false),
				}
				if _, err := f.Insert(t.Context(), f.Version, batch); err != nil {
					t.Error(err)
				}
			}
		})
	}
	inserted := make(chan struct{})
	go func() { inserting.Wait(); close(inserted) }()
	for done := false; !done || f.Value(t, `SELECT count(*) FROM delivery`) > 0; {
		select {
		case <-inserted:
			done = true
		default:
		}
		claims := f.MustClaim(t, 9)
		if len(claims) > 0 {
			f.MustRecord(t, storetest.DoneAll(claims)...)
		} else if done {
			break
		}
	}
	f.wantUnfinished(t)
	if n := f.Value(t, `
SELECT count(*) FROM outcome JOIN inbox_key USING (id)
WHERE result = 'DONE' AND message_id IN ('a80', 'b80')`); n != 2 {
		t.Errorf("%d of the two newest were delivered", n)
	}
	f.CheckClean(t)
}

// newRepeatingFixture also names the message type at the handler, which a replay needs in order to be a state.
func newRepeatingFixture(t *testing.T) *fixture {
	t.Helper()
	f := newLatestFixture(t)
	f.Exec(t, `UPDATE handler SET message_types = ARRAY [$1]`, f.NewMessage("").MessageType)
	f.ReadVersion(t)
	return f
}

// TestOverlappingStates: the handler may have applied the older state last, so the newest is sent again.
func TestOverlappingStates(t *testing.T) {
	t.Parallel()
	f := newRepeatingFixture(t)
	f.MustInsert(t, f.latest("old", "a", 1, 0, false))
	old := f.MustClaim(t, 1)[0]
	f.MustInsert(t, f.latest("new", "a", 2, 0, false))
	f.Exec(t, `UPDATE delivery SET next_retry_time = now() WHERE status = 'PENDING'`) // its wait has ended
	newest := f.MustClaim(t, 1)[0]
	f.MustRecord(t, storetest.Done(old))
	f.MustRecord(t, storetest.Done(newest))
	f.wantUnfinished(t, "new")
	f.CheckClean(t)
}

// TestStateAcceptedBeforeTheSetting: the replay of an older state finds the newest in the ledger, and repeats it.
func TestStateAcceptedBeforeTheSetting(t *testing.T) {
	t.Parallel()
	f := newRepeatingFixture(t)
	old := f.MustInsert(t, f.latest("old", "a", 1, 0, false))[0]
	f.MustRecord(t, storetest.DoneAll(f.MustClaim(t, 1))...)
	f.MustInsert(t, f.latest("new", "a", 2, 0, false))
	f.MustRecord(t, storetest.DoneAll(f.MustClaim(t, 1))...)
	f.Exec(t, `DELETE FROM latest_state`) // as when latest_only is turned on
	if _, err := f.Replay(t.Context(), storetest.Operator, old.ID, nil); err != nil {
		t.Fatal(err)
	}
	f.MustRecord(t, storetest.DoneAll(f.MustClaim(t, 1))...)
	f.wantUnfinished(t, "new")
	f.CheckClean(t)
}

func TestStatesOfUnknownAge(t *testing.T) {
	t.Parallel()
	f := newLatestFixture(t)
	future := f.latest("future", "a", 0, 0, false)
	fetched := f.latest("fetched", "b", 0, 0, false)
	future.EventTime, fetched.Headers = time.Now().AddDate(1, 0, 0), fetched.Headers.WithFetched("api.example", 1)
	f.MustInsert(t, future, f.latest("a", "a", 1, 0, false), f.latest("b", "b", 0, 0, false), fetched)
	f.wantUnfinished(t, "future", "a", "b", "fetched")
}

func TestAcceptedStateEndsWithItsMessage(t *testing.T) {
	t.Parallel()
	f := newLatestFixture(t)
	f.MustInsert(t, f.latest("accepted", "a", 1, 0, false))
	f.MustRecord(t, storetest.DoneAll(f.MustClaim(t, 1))...)
	f.Age(t, 100)
	for _, want := range []int64{0, 1} {
		if n := f.MustSweep(t, retention.SweptStates, 1); n != want {
			t.Errorf("the sweep deleted %d states, want %d", n, want)
		}
		f.Retain(t)
	}
}
