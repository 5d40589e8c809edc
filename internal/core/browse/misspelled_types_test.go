package browse_test

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// manyTypes stores messages of n types. It returns a function that checks 1,000 handlers, each with a type that hasn't
// come. One of those is misspelled.
func manyTypes(tb testing.TB, n int) func() {
	tb.Helper()
	pool, err := pgxpool.New(tb.Context(), pgtest.New(tb).URL)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(pool.Close)
	f := &storetest.Fixture{Pool: pool}
	shop := &inbox.Source{Name: "shop"}
	shop.ID = f.Value(tb, `INSERT INTO source (name, provider) VALUES ('shop', 'none') RETURNING id`)
	storetest.Exec(tb, pool, `
INSERT INTO inbox_message (id, source_id, received_at, message_id, message_type, content_type, headers, body)
SELECT n, $1, now(), n::text, 'order' || n || '.cancelled', '', '', '' FROM generate_series(1, $2::integer) AS n`,
		shop.ID, n)
	handlers := []*inbox.Handler{{Sources: []string{"shop"}, MessageTypes: []string{"order1.canceled"}}}
	for i := 1; i < 1000; i++ {
		handlers = append(handlers,
			&inbox.Handler{Sources: []string{"shop"}, MessageTypes: []string{fmt.Sprint("order", i, ".refunded")}})
	}
	return func() {
		found, err := browse.MisspelledTypes(tb.Context(), pool, nil, []*inbox.Source{shop}, handlers...)
		if err != nil || len(found) != 1 || found[0].Meant != "order1.cancelled" {
			tb.Fatalf("MisspelledTypes = %+v, %v, want one", found, err)
		}
	}
}

// It isn't parallel, because it counts allocations.
func TestMisspelledTypesComparesFewPairs(t *testing.T) {
	const types, handlers = 200, 1000
	if got := testing.AllocsPerRun(1, manyTypes(t, types)); got > types*handlers/2 {
		t.Errorf("%.0f allocations for %d types and %d handlers", got, types, handlers)
	}
}

func BenchmarkMisspelledTypes(b *testing.B) {
	check := manyTypes(b, 2000)
	for b.Loop() {
		check()
	}
}

func TestMisspelledTypesOfAHandlersOwnSources(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	other := f.Value(t, `INSERT INTO source (name, provider) VALUES ('other', 'none') RETURNING id`)
	f.ReadVersion(t)
	one := f.NewMessage("1")
	two := f.NewMessage("2")
	one.MessageType, two.MessageType, two.SourceID = "invoice.paid", "invoices.paid", other
	f.MustInsert(t, one, two)
	sources := []*inbox.Source{{ID: other, Name: "other"}, {ID: f.SourceID, Name: "shop"}}
	for _, test := range []struct{ source, glob, meant string }{
		{"shop", "invoices.paid", "invoice.paid"},
		{"shop", "invoices.*", "invoice.*"},
		{"other", "invoices.*", ""},
		{"other", "invoice.piad", ""},
		{"*", "invoices.paid", ""},
	} {
		found, err := browse.MisspelledTypes(t.Context(), f.Pool, nil, sources,
			&inbox.Handler{Sources: []string{test.source}, MessageTypes: []string{test.glob}},
			&inbox.Handler{Sources: []string{"*"}, MessageTypes: []string{"ping"}})
		found = append(found, browse.Misspelling{})
		if err != nil || found[0].Meant != test.meant {
			t.Errorf("%s at %s: MisspelledTypes = %+v, %v, want %q", test.glob, test.source, found, err, test.meant)
		}
	}
}

func TestCommandForATypeWithADash(t *testing.T) {
	t.Parallel()
	h := &inbox.Handler{Name: "app", MessageTypes: []string{"-x", "-a b", "piad"}}
	const want = "inboxd handlers change app --type=-x --type='-a b' --type piad --type paid"
	if got := (browse.Misspelling{Handler: h, Meant: "paid"}).Command(); got != want {
		t.Errorf("Command = %s, want %s", got, want)
	}
}
