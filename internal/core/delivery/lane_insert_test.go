package delivery_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestInsertStartsLane: the insert claims an ordered delivery only if nothing with its key is ahead of it.
func TestInsertStartsLane(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.KeepOrder(t, inbox.WhenParkedBlock)
	f.MustInsert(t, f.Ordered("old", "finished"))
	f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	f.MustInsert(t, f.Ordered("ahead", "busy"))
	batch := []inbox.Message{
		f.Ordered("a", "free"), f.Ordered("b", "free"),
		f.Ordered("c", "busy"),
		f.Ordered("old", "after a duplicate"), f.Ordered("d", "after a duplicate"),
		f.Ordered("ahead", "only a duplicate"),
		f.Ordered("e", "no capacity"), f.Ordered("f", "no capacity"),
		f.Ordered("g", "finished"),
		f.Ordered("h", "business key"), f.Ordered("i", "second business key"),
	}
	claimed := storetest.ClaimOnInsert(batch)
	batch[6].Routes[0].Hold = nil
	batch[9].BizKey, batch[10].BizKey = "order 1", "order 1"
	batch[2].Routes[0].ClaimSeq = 7 // from a try that was rolled back
	claims := claimed(f.MustInsert(t, batch...))
	for key, want := range map[string]string{
		"free": "PROCESSING WAITING", "busy": "PENDING WAITING", "after a duplicate": "PROCESSING",
		"only a duplicate": "no lane", "no capacity": "PENDING WAITING", "finished": "DONE PROCESSING",
		"business key": "PROCESSING", "second business key": "DUPLICATE no lane",
	} {
		if got := f.LaneStatuses(t, key); got != want {
			t.Errorf("key %q: %s, want %s", key, got, want)
		}
	}
	if len(claims) != 4 {
		t.Fatalf("Insert reported %d claims, want 4", len(claims))
	}
	f.CheckClean(t)
	f.MustRecord(t, storetest.Done(claims[0]), storetest.Done(claims[1]))
	for key, want := range map[string]string{"free": "DONE PENDING", "after a duplicate": "DONE no lane"} {
		if got := f.LaneStatuses(t, key); got != want {
			t.Errorf("key %q after its result: %s, want %s", key, got, want)
		}
	}
	f.CheckClean(t)
}

// TestInsertStartsLanesConcurrently: lanes begin and end all the time, and each key is still delivered in order.
func TestInsertStartsLanesConcurrently(t *testing.T) {
	t.Parallel()
	const writers, batches, keys = 4, 40, 12
	f := newFixture(t)
	f.KeepOrder(t, inbox.WhenParkedBlock)
	var (
		wg       sync.WaitGroup
		mu       sync.Mutex
		seen     = make(map[string][]int64)
		inserted int // claims of the insert
	)
	finish := func(claims []inbox.Claim) {
		results := make([]inbox.Result, len(claims))
		mu.Lock()
		for i, c := range claims {
			results[i], seen[c.OrderingKey] = storetest.Done(c), append(seen[c.OrderingKey], c.Message)
		}
		mu.Unlock()
		if _, err := f.Record(t.Context(), storetest.Owner, results); err != nil {
			t.Errorf("Record = %v", err)
		}
	}
	drain := func() {
		for !t.Failed() {
			wants := []inbox.Want{{HandlerID: f.HandlerID, Free: keys, Lease: storetest.Lease}}
			claims, _, err := f.Claim(t.Context(), storetest.Owner, storetest.NewToken(), wants)
			if err != nil {
				t.Errorf("Claim = %v", err)
			}
			if len(claims) == 0 {
				return
			}
			finish(claims)
		}
	}
	for w := range writers {
		wg.Go(func() {
			for n := range batches {
				batch := make([]inbox.Message, 1+n%2*4) // one message has a statement of its own
				for i := range batch {
					batch[i] = f.Ordered(fmt.Sprint(w, n, i), fmt.Sprint("key ", rand.IntN(keys)))
				}
				claimed := storetest.ClaimOnInsert(batch)
				stored, err := f.Insert(t.Context(), f.Version, batch)
				if err != nil {
					t.Errorf("Insert = %v", err)
					return
				}
				claims := claimed(stored)
				mu.Lock()
				inserted += len(claims)
				mu.Unlock()
				finish(claims)
				drain()
			}
		})
	}
	wg.Wait()
	drain()
	total := 0
	for key, numbers := range seen {
		total += len(numbers)
		if !slices.IsSorted(numbers) {
			t.Errorf("%s was delivered in the order %v", key, numbers)
		}
	}
	if want := writers * batches * 3; total != want || inserted == 0 {
		t.Errorf("%d were delivered, want %d; the insert claimed %d", total, want, inserted)
	}
	f.CheckClean(t)
}
