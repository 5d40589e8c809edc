package api_test

import (
	"fmt"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

func TestStatsHaveEachInstancesSlots(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	g.must(t, 201, "POST", "/api/v1/handlers", hookHandler)
	slots := func() *[]int { return into[api.Stats](t, g.must(t, 200, "GET", "/api/v1/stats", "")).Handlers[0].Slots }
	if got := slots(); got != nil {
		t.Errorf("before any report, the slots are %v", *got)
	}
	var id int64
	if err := g.pool.QueryRow(t.Context(), `SELECT id FROM handler`).Scan(&id); err != nil {
		t.Fatal(err)
	}
	for name, n := range map[string]int{"a": 64, "b": 10} {
		self := &tally.Instance{Name: name, Rises: map[int64]tally.Rise{id: {Slots: n}}}
		if _, err := health.NewDB(g.Pool()).Report(t.Context(), self, tally.Batch{}, 1); err != nil {
			t.Fatal(err)
		}
	}
	if got := fmt.Sprint(slots()); got != "&[10 64]" {
		t.Errorf("the slots are %s, want 10 and 64", got)
	}
}
