package postgres_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestOnlyHandlersWithIncidentsGetThem also covers the replays, which don't otherwise check a subscription.
func TestOnlyHandlersWithIncidentsGetThem(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	plain := f.addAlertHandler(t, "plain", "slack")
	oncall := f.addAlertHandler(t, "oncall", "slack")
	setIncidents := func(on bool) {
		t.Helper()
		f.Exec(t, `UPDATE handler SET incidents = $1 WHERE name = 'oncall'`, on)
		if err := f.Snapshots().Refresh(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	want := func(when, want string) {
		t.Helper()
		var got string
		err := f.Pool.QueryRow(t.Context(), `
SELECT coalesce(string_agg(m.message_type || ' ' || h.name, ', ' ORDER BY m.id), '')
FROM delivery AS d JOIN inbox_message AS m USING (id) JOIN handler AS h ON h.id = d.handler_id`).Scan(&got)
		if err != nil || got != want {
			t.Errorf("%s, the deliveries are %q, %v; want %q", when, got, err, want)
		}
	}
	setIncidents(true)
	f.tell(t, inbox.Notice{ID: "incident.opened/1/1"}, inbox.Notice{ID: "handler.failing/1/1"})
	want("at first", "incident.opened oncall, handler.failing plain")

	f.Exec(t, `WITH d AS (DELETE FROM delivery RETURNING *)
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, result)
SELECT id, handler_id, source_id, received_at, now(), 'DONE' FROM d`)
	opened := f.Value(t, `SELECT id FROM inbox_message WHERE message_type = 'incident.opened'`)
	_, err := f.Replay(t.Context(), storetest.Operator, opened, []int64{plain.ID})
	if !errors.Is(err, inbox.ErrConflict) || !strings.Contains(err.Error(), "its setting incidents is false") {
		t.Errorf("a replay to the other handler = %v, want a conflict that names the setting", err)
	}
	done := inbox.Job{Action: inbox.JobReplay, Filter: inbox.Filter{Status: inbox.Done, HandlerID: oncall.ID}}
	elsewhere := done
	elsewhere.ToHandler = plain.ID
	f.RunJob(t, f.MustCreateJob(t, elsewhere).ID, 10)
	want("after replays to the other handler", "")

	setIncidents(false)
	if _, err := f.Replay(t.Context(), storetest.Operator, opened, nil); !errors.Is(err, inbox.ErrConflict) {
		t.Errorf("a replay after the setting was turned off = %v, want a conflict", err)
	}
	f.RunJob(t, f.MustCreateJob(t, done).ID, 10)
	want("after the setting was turned off", "")

	setIncidents(true)
	f.RunJob(t, f.MustCreateJob(t, done).ID, 10)
	want("after it was turned on again", "incident.opened oncall")
}
