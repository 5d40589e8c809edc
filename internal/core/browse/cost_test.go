package browse_test

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestPageOfParkedDoesNotReadAPageOfEachHandler: 100 handlers have 200 parked deliveries each.
func TestPageOfParkedDoesNotReadAPageOfEachHandler(t *testing.T) {
	t.Parallel()
	f := storetest.NewAlone(t)
	f.AddFailingPairs(t, 100, 200)
	parked := inbox.Filter{Status: inbox.ManualRequired}
	first, err := f.ListDeliveries(t.Context(), parked, inbox.DeliveryID{}, 100)
	if err != nil {
		t.Fatal(err)
	}

	cost := f.CostOf(t, func(pool pg.Pool) error {
		page, err := browse.NewDB(pool).ListDeliveries(t.Context(), parked, first.Next, 100)
		if len(page.Items) != 100 {
			t.Errorf("the page has %d deliveries, want 100", len(page.Items))
		}
		return err
	})
	if cost.Rows > 2000 || cost.Statements != 3 {
		t.Errorf("the second page has cost %+v, want at most 2000 rows and the 3 statements of one step", cost)
	}
}

// TestRelatedReadsOnlyItsKey: nearly all messages have one other key, so the statistics expect any key to be common.
func TestRelatedReadsOnlyItsKey(t *testing.T) {
	t.Parallel()
	f := storetest.NewAlone(t)
	f.StoreMessages(t, f.SourceID, 5000, 0)
	f.Exec(t, `UPDATE inbox_message
SET ordering_key = CASE WHEN id < (SELECT min(id) + 3 FROM inbox_message) THEN 'rare' ELSE 'common' END`)
	f.Exec(t, `ANALYZE inbox_message`)

	for key, want := range map[string]int{"rare": 3, "common": 50} {
		match := &inbox.MessageState{SourceID: f.SourceID, OrderingKey: key}
		cost := f.CostOf(t, func(pool pg.Pool) error {
			related, _, err := browse.NewDB(pool).Related(t.Context(), []*inbox.MessageState{match})
			if len(related) != want {
				t.Errorf("the key %s has %d related messages, want %d", key, len(related), want)
			}
			return err
		})
		if cost.Rows > 1000 {
			t.Errorf("the key %s has cost %+v, want at most 1000 rows", key, cost)
		}
	}
}

// TestParkedAreListedInOrder: the handlers' shares differ widely, and many messages are parked at several of them.
func TestParkedAreListedInOrder(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for n := range 12 {
		f.AddHandler(t, "app-"+strconv.Itoa(n))
	}
	addMessages(t, f, `SELECT generate_series(1, 4000)`)
	f.Exec(t, `
INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count, status)
SELECT m.id, h.id, source_id, received_at, 'infinity', 2, 'MANUAL_REQUIRED'
FROM inbox_message AS m, handler AS h
WHERE abs(hashint8(m.id * 100 + h.id)) % (10 * h.id) = 0 OR (m.id / 700 = h.id % 7 AND h.id % 3 = 0)`)

	random := rand.New(rand.NewPCG(5, 6))
	for _, oldestFirst := range []bool{false, true} {
		want := f.Texts(t, `SELECT id::text FROM delivery AS d GROUP BY d.id ORDER BY d.id DESC`)
		if oldestFirst {
			slices.Reverse(want)
		}

		var got []string
		filter := inbox.Filter{Status: inbox.ManualRequired, OldestFirst: oldestFirst}
		for after, more := (inbox.DeliveryID{}), true; more; more = after.Message != 0 {
			page, err := f.ListMessages(t.Context(), filter, after, 1+random.IntN(700))
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range page.Items {
				got = append(got, inbox.FormatMessage(m.ID))
			}
			after = page.Next
		}
		if !slices.Equal(got, want) {
			t.Errorf("oldest first %t: the %d listed messages differ from the %d parked", oldestFirst, len(got), len(want))
		}
	}
}

func TestSearchReadsASourceOnlyForAMatchInTheHeaders(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]int{"nothing": 0, "order": 0, "stripe": 1} {
		reads := 0
		reader := browse.Reader{Source: func(context.Context, int64) (*inbox.Source, error) {
			reads++
			return &inbox.Source{Provider: "none"}, nil
		}}
		m := &inbox.Message{Headers: inbox.Headers("User-Agent: Stripe\r\n"), Body: []byte(`{"order": 1}`)}
		found, err := reader.NewMatcher(text, "", false).Find()(t.Context(), m, nil)
		if err != nil || found != (text != "nothing") || reads != want {
			t.Errorf("a search for %q = %t, %v, and has read %d sources, want %d", text, found, err, reads, want)
		}
	}

	failing := browse.Reader{Source: func(context.Context, int64) (*inbox.Source, error) {
		return nil, inbox.ErrUnavailable
	}}
	m := &inbox.Message{Headers: inbox.Headers("X-Proof: abc\r\n")}
	if found, err := failing.NewMatcher("abc", "", false).Find()(t.Context(), m, nil); found || err == nil {
		t.Errorf("without the source, a search in what may be its signature = %t, %v, want an error", found, err)
	}
}

func TestArrivedTypesTakeNoStatementPerSource(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	f.AddFailingPairs(t, 30, 3)
	f.StoreMessages(t, f.SourceID, 1, 0)
	f.Exec(t, `UPDATE inbox_message SET message_type = 'card.check' WHERE source_id = $1`, f.SourceID)
	f.StoreMessages(t, f.SourceID, browse.MessageStep, 0) // so only the second step finds it

	seventh := f.Value(t, `SELECT id FROM source WHERE name = 'shop-7'`)
	want := map[browse.TypeAtSource]bool{
		{Source: f.SourceID, Glob: "card.*"}: true, {Source: seventh, Glob: "paid"}: true,
	}
	types := append(slices.Collect(maps.Keys(want)), browse.TypeAtSource{Source: f.SourceID, Glob: "card.[x]heck"})
	for n := range int64(3000) { // each adds to the time limit, so that a slow machine takes both steps too
		types = append(types, browse.TypeAtSource{Source: f.SourceID + 1 + n, Glob: "card.*"})
	}
	cost := f.CostOf(t, func(pool pg.Pool) error {
		got, err := browse.ArrivedTypes(t.Context(), pool, types)
		if !maps.Equal(got, want) {
			t.Errorf("ArrivedTypes = %v, want %v", got, want)
		}
		return err
	})
	if cost.Statements != 2 {
		t.Errorf("ArrivedTypes has run %d statements, want 2", cost.Statements)
	}
}
