package delivery_test

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// inOrder returns a successful result, as reported for a handler with the ordering guard.
func inOrder(c inbox.Claim, key string, at time.Time) inbox.Result {
	r := storetest.Done(c)
	r.InOrder = inbox.InOrder{Key: key, EventTime: at}
	return r
}

// TestLateArrivals checks which messages count as already delivered, and for which handler.
func TestLateArrivals(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for n := range 6 {
		f.MustInsert(t, f.NewMessage(fmt.Sprint(n)))
	}
	claims := f.MustClaim(t, 6)
	overtaken := func(c inbox.Claim, key string, at time.Time) inbox.Overtaken {
		t.Helper()
		late, err := f.Overtaken(t.Context(), []inbox.Claim{c}, []inbox.InOrder{{Key: key, EventTime: at}})
		if err != nil {
			t.Fatalf("Overtaken = %v", err)
		}
		return late[c.DeliveryID]
	}
	lateAfter := func(c inbox.Claim) int64 {
		t.Helper()
		d, err := f.Delivery(t.Context(), c.DeliveryID)
		if err != nil || len(d.Outcomes) != 1 {
			t.Fatalf("Delivery = %+v, %v", d, err)
		}
		return d.Outcomes[0].LateAfter
	}

	// A lost claim has no effect.
	lost := claims[1]
	lost.Token = storetest.NewToken()
	f.MustRecord(t, inOrder(lost, "cart 1", storetest.Hour(20)))
	if got := overtaken(claims[0], "cart 1", storetest.Hour(1)); got != (inbox.Overtaken{}) {
		t.Errorf("after a lost claim: %+v", got)
	}

	f.MustRecord(t, inOrder(claims[1], "cart 1", storetest.Hour(10)))
	by := inbox.Overtaken{By: claims[1].Message}
	other, elsewhere := claims[0], claims[0]
	other.SourceID = f.SourceID + 1
	elsewhere.Handler = f.HandlerID + 1
	for _, test := range []struct {
		name  string
		claim inbox.Claim
		key   string
		at    time.Time
		want  inbox.Overtaken
	}{
		{"earlier", claims[0], "cart 1", storetest.Hour(9), by},
		{"at the same time", claims[0], "cart 1", storetest.Hour(10), inbox.Overtaken{}},
		{"later", claims[0], "cart 1", storetest.Hour(11), inbox.Overtaken{}},
		{"another key", claims[0], "cart 2", storetest.Hour(9), inbox.Overtaken{}},
		{"another source's", other, "cart 1", storetest.Hour(9), inbox.Overtaken{}},
		{"at another handler", elsewhere, "cart 1", storetest.Hour(9), inbox.Overtaken{}},
	} {
		if got := overtaken(test.claim, test.key, test.at); got != test.want {
			t.Errorf("%s: %+v, want %+v", test.name, got, test.want)
		}
	}

	// An earlier message that was delivered anyway doesn't become the latest, and its outcome shows that it was late.
	f.MustRecord(t, inOrder(claims[0], "cart 1", storetest.Hour(8)))
	if got := lateAfter(claims[0]); got != by.By {
		t.Errorf("the outcome says late after %d, want %d", got, by.By)
	}
	if got := overtaken(claims[2], "cart 1", storetest.Hour(9)); got != by {
		t.Errorf("after a late one: %+v, want %+v", got, by)
	}
	// Within one batch, the latest message counts, regardless of its position.
	f.MustRecord(t, inOrder(claims[3], "cart 1", storetest.Hour(13)), inOrder(claims[4], "cart 1", storetest.Hour(12)))
	if got := overtaken(claims[2], "cart 1", storetest.Hour(12)); got.By != claims[3].Message ||
		lateAfter(claims[3]) != 0 {
		t.Errorf("after a batch: %+v, want by %d", got, claims[3].Message)
	}

	// A delivery that was held as late is delivered when an operator runs it again.
	held := storetest.Permanent(claims[2])
	held.Class = inbox.ClassLate
	f.MustRecord(t, held)
	if got := overtaken(claims[2], "cart 1", storetest.Hour(9)); !got.Held {
		t.Errorf("after it was held: %+v", got)
	}

	if n := f.MustSweep(t, retention.SweptLate, 30); n != 0 {
		t.Errorf("%d keys are forgotten, want none", n)
	}
	f.Exec(t, `UPDATE last_delivered SET day = day - 31`)
	if n := f.MustSweep(t, retention.SweptLate, 30); n != 1 {
		t.Errorf("%d keys are forgotten, want one", n)
	}
	f.CheckClean(t)
}

// TestNothingIsLateAfterTheFuture: a message has an event time that lies ahead, by a mistake of its provider. No other
// message of its key is late for that, nor for one that an earlier build has remembered.
func TestNothingIsLateAfterTheFuture(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("ahead"), f.NewMessage("next"), f.NewMessage("last"))
	claims := f.MustClaim(t, 3)
	isLate := func(c inbox.Claim) bool {
		t.Helper()
		late, err := f.Overtaken(t.Context(), []inbox.Claim{c}, []inbox.InOrder{
			{Key: "cart 1", EventTime: storetest.Hour(9)},
		})
		if err != nil {
			t.Fatal(err)
		}
		return len(late) > 0
	}
	f.MustRecord(t, inOrder(claims[0], "cart 1", time.Now().AddDate(1, 0, 0)))
	if isLate(claims[1]) {
		t.Error("what comes after a message that lies ahead is late")
	}
	f.Exec(t, `DELETE FROM last_delivered`)
	f.Exec(t, `INSERT INTO last_delivered (handler_id, source_id, ordering_key, event_time, id, day)
		SELECT $1, $2, 'cart 1', '9999-12-31T23:59:59-05:00', $3, now()`, f.HandlerID, f.SourceID, claims[0].Message)
	if isLate(claims[1]) {
		t.Error("what comes after an event of the year 10000 is late")
	}
	f.MustRecord(t, inOrder(claims[1], "cart 1", storetest.Hour(10)))
	if !isLate(claims[2]) {
		t.Error("the latest event of the key is still the one that lies ahead")
	}
	if n := f.Value(t, `SELECT count(*) FROM outcome WHERE late_after IS NOT NULL`); n != 0 {
		t.Errorf("%d outcomes are late, want none", n)
	}
}

// TestLateArrivalsRace: several instances finish deliveries of the same keys concurrently, in any order. The latest
// message of each key is recorded, no instance fails, and each outcome correctly reports whether it was late.
func TestLateArrivalsRace(t *testing.T) {
	t.Parallel()
	const instances, keys, each = 4, 5, 300
	f := newFixture(t)
	messages := make([]inbox.Message, instances*each)
	for i := range messages {
		messages[i] = f.NewMessage(fmt.Sprint(i))
		messages[i].OrderingKey, messages[i].EventTime = fmt.Sprint("cart ",
			i%keys), storetest.Hour(0).Add(time.Duration(rand.IntN(1000))*time.Second)
	}
	f.MustInsert(t, messages...)
	var group sync.WaitGroup
	for range instances {
		db, err := postgres.Open(t.Context(), f.Pool.Config().ConnString(), 2)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(db.Close)
		token := storetest.NewToken()
		group.Go(func() {
			for range each / 20 {
				claims, _, err := db.Claim(t.Context(), storetest.Owner, token, []inbox.Want{
					{HandlerID: f.HandlerID, Free: 20, Lease: storetest.Lease},
				})
				if err != nil {
					t.Errorf("Claim = %v", err)
				}
				read, err := db.Messages(t.Context(), claims)
				if err != nil {
					t.Errorf("Messages = %v", err)
				}
				results := make([]inbox.Result, len(claims))
				for i, at := range rand.Perm(len(claims)) {
					m := read[claims[at].Message]
					results[i] = inOrder(claims[at], m.OrderingKey, m.EventTime)
				}
				if _, err := db.Record(t.Context(), storetest.Owner, results); err != nil {
					t.Errorf("Record = %v", err)
				}
			}
		})
	}
	group.Wait()
	if n := f.Value(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`); n != instances*each {
		t.Errorf("%d are done, want %d", n, instances*each)
	}
	if n := f.Value(t, `
SELECT count(*) FROM (SELECT ordering_key, max(event_time) AS event_time FROM inbox_message GROUP BY ordering_key) AS m
JOIN last_delivered AS l USING (ordering_key, event_time)`); n != keys {
		t.Errorf("of %d keys the latest event is remembered, want %d", n, keys)
	}
	if n := f.Value(t, `
SELECT count(*) FROM outcome AS o JOIN inbox_message AS m USING (id) JOIN inbox_message AS l ON l.id = o.late_after
WHERE l.event_time <= m.event_time OR l.ordering_key <> m.ordering_key`); n != 0 {
		t.Errorf("%d outcomes are late after what isn't later", n)
	}
	f.CheckClean(t)
}
