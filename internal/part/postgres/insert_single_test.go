package postgres_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// rowsOfAnInsert has all columns, so that it also compares future ones. It omits the digits of times and tokens.
const rowsOfAnInsert = `
SELECT regexp_replace(string_agg(r::text, E'\n' ORDER BY r::text), '"[0-9a-f]+-[-0-9a-f:.+T]{20,}"', 'set', 'g')
FROM (SELECT row_to_json(t) FROM inbox_key AS t UNION ALL SELECT row_to_json(t) FROM inbox_message AS t
      UNION ALL SELECT row_to_json(t) FROM lookup_value AS t UNION ALL SELECT row_to_json(t) FROM delivery AS t
      UNION ALL SELECT row_to_json(t) FROM lane AS t UNION ALL SELECT row_to_json(t) FROM outcome AS t) AS rows (r)`

// TestSingleMessageIsStoredAsInABatch keeps the statement for one message and that for a batch alike.
func TestSingleMessageIsStoredAsInABatch(t *testing.T) {
	t.Parallel()
	store := func(size int) (effect string) {
		f := newFixture(t)
		f.KeepOrder(t, inbox.WhenParkedBlock)
		all := []inbox.Message{
			f.Ordered("claimed", "a"), f.Ordered("waits", "a"), f.Ordered("pending", "b"), f.Ordered("full", "c"),
			f.Ordered("claimed", "only a duplicate"), f.Ordered("waits", "a"),
		}
		storetest.ClaimOnInsert(all)
		all[2].Routes[0].Hold = nil
		full := &all[3]
		full.Tenant = "shop"
		full.BizScope = "scope"
		full.EventTime = time.Now()
		full.BodyHash = [16]byte{1, 15: 2}
		full.LookupValues = []inbox.LookupValue{{Key: "order", Value: "5"}, {Key: "customer", Value: "6"}}
		if _, err := f.Insert(t.Context(), f.Version-1, all[:size]); !errors.Is(err, inbox.ErrStaleSnapshot) {
			t.Errorf("Insert of %d with a stale snapshot = %v", size, err)
		}
		f.Exec(t, `SELECT guard_sequences(), setval('inbox_message_id', 1000), setval('claim_fence', 1000)`)
		for batch := range slices.Chunk(all, size) {
			for i, stored := range f.MustInsert(t, batch...) {
				r := batch[i].Routes[0]
				effect += fmt.Sprintln(stored, r.ClaimSeq, r.LaneKey, batch[i].ReceivedAt.IsZero())
			}
		}
		f.CheckClean(t)
		var rows string
		if err := f.Pool.QueryRow(t.Context(), rowsOfAnInsert).Scan(&rows); err != nil {
			t.Fatal(err)
		}
		return effect + rows
	}
	if alone, together := store(1), store(2); alone != together {
		t.Errorf("one at a time:\n%s\nin batches:\n%s", alone, together)
	}
}
