//go:build system

package commands_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// TestHistory: the history has each request and each attempt in its minute, also of an instance that has stopped, and
// forgets them after 14 days.
func TestHistory(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", rig.NewDownstream(t, nil).URL, nil)
	once := true
	rig.RegisterHandler(t, i, "unsteady", rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, _ []byte) {
		if once {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		once = false
	}).URL, map[string]any{"backoff_base": "10ms"})
	rig.RegisterHandler(t, i, "broken", rig.NewDownstream(t, func(w http.ResponseWriter, _ *http.Request, _ []byte) {
		w.WriteHeader(http.StatusBadRequest)
	}).URL, map[string]any{"permanent_statuses": []int{http.StatusBadRequest}})
	i.MustPost(t, "m1", `{"n": 1}`)
	i.MustPost(t, "m1", `{"n": 2}`) // another body under the same id
	rig.Eventually(t, "two handlers have it, and it is parked at the third", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome`) == 2 &&
			w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 1
	})
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	i = w.Start(t, func(cfg *gateway.Config) { cfg.Settings.Roles = []string{"admin"} })

	type counts struct{ accepted, refused, done, failed, parked int64 }
	check := func(query string, want counts) {
		t.Helper()
		var history client.History
		i.Call(t, http.MethodGet, "/stats/history"+query, nil, &history)
		var sum counts
		for _, step := range history.Items {
			sum.accepted += step.Accepted
			sum.refused += step.Refused
			sum.done += step.Done
			sum.failed += step.Failed
			sum.parked += step.Parked
			if age := time.Since(step.At); age < 0 || step.At.Before(history.From) {
				t.Errorf("a step of %s begins %s ago, the history at %s", query, age, history.From)
			}
		}
		if sum != want {
			t.Errorf("the history%s has %+v, want %+v", query, sum, want)
		}
	}
	check("", counts{accepted: 2, done: 2, failed: 1, parked: 1})
	check("?source=shop&step=5m", counts{accepted: 2, done: 2, failed: 1, parked: 1})
	check("?handler=books", counts{done: 1})
	check("?handler=broken", counts{parked: 1})
	check("?to=2020-01-01T00:00:00Z", counts{})

	w.Exec(t, `UPDATE traffic SET minute = now() - interval '15 days'`)
	i = w.Start(t)
	i.MustPost(t, "m2", `{}`)
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	if old := w.Count(t, `SELECT count(*) FROM traffic WHERE minute < now() - interval '14 days'`); old != 0 {
		t.Errorf("%d rows are older than 14 days", old)
	}
}
