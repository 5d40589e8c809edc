package stats_test

import (
	"context"
	"reflect"
	"testing"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres/stats"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// closedBreakers is all that health needs of the registry while every message has a handler.
type closedBreakers struct{ stats.Core }

func (closedBreakers) OpenBreakers(context.Context) (map[int64]inbox.OpenBreaker, error) {
	return nil, nil
}

func costOfVitals(t *testing.T, f *storetest.Fixture) storetest.Cost {
	t.Helper()
	return f.CostOf(t, func(pool pg.Pool) error {
		_, err := stats.NewDB(pool, closedBreakers{}).Vitals(t.Context(), nil)
		return err
	})
}

func TestVitalsTakeNoStatementPerHandler(t *testing.T) {
	t.Parallel()
	few, many := storetest.New(t), storetest.New(t)
	few.AddFailingPairs(t, 1, 5)
	many.AddFailingPairs(t, 30, 5)
	if got, want := costOfVitals(t, many).Statements, costOfVitals(t, few).Statements; got != want {
		t.Errorf("30 failing handlers take %d statements, and one takes %d", got, want)
	}
}

// TestHandlerVitalsReadNothingOfTheSources: the quarantine has 5,000 requests.
func TestHandlerVitalsReadNothingOfTheSources(t *testing.T) {
	t.Parallel()
	f := storetest.NewAlone(t)
	f.AddFailingPairs(t, 50, 100)
	one := &inbox.Reach{Handlers: []int64{f.Value(t, `SELECT id FROM handler WHERE name = 'app-7'`)}}

	var got *inbox.Vitals
	cost := f.CostOf(t, func(pool pg.Pool) (err error) {
		got, err = stats.NewDB(pool, closedBreakers{}).HandlerVitals(t.Context(), one)
		return err
	})
	if cost.Rows > 2000 {
		t.Errorf("HandlerVitals has read %d rows, want at most 2000", cost.Rows)
	}

	want, err := f.Vitals(t.Context(), one)
	if err != nil {
		t.Fatal(err)
	}
	facts := func(v *inbox.Vitals) []any { return []any{v.Handlers, v.Failures, v.Counts.Types, v.Counts.Progress} }
	if len(got.Handlers) != 1 || !reflect.DeepEqual(facts(got), facts(want)) {
		t.Errorf("HandlerVitals has %+v, want what Vitals has: %+v", facts(got), facts(want))
	}
}
