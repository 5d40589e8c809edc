//go:build system

package delivery_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestStoppedExpression: if a limit on reading stops an expression, the delivery is parked on every path: on arrival,
// in a replay, and in the jobs for unrouted and for missed messages. A retry sends the message.
func TestStoppedExpression(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	body := []byte(`{"key": "` + strings.Repeat("k", 60_000) + `", "lines": [` + strings.Repeat("{},", 5000) + `{}]}`)
	post := func(id string) string {
		t.Helper()
		status, header, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, id, body)
		if err != nil || status != http.StatusOK {
			t.Fatalf("%s was answered %d, %v, want 200", id, status, err)
		}
		return header.Get("Inbox-Message")
	}
	run := func(job map[string]any) {
		t.Helper()
		id := makeJob(t, i, job)
		rig.Eventually(t, "the job is done", func() bool { return readJob(t, i, id).Status == client.JobDone })
	}
	replayed := post("replayed")
	post("unrouted")
	down := rig.NewDownstream(t, nil)
	costly := map[string]any{"expression": "body.lines.exists(l, l[body.key] == 1) || true"}
	rig.RegisterHandler(t, i, "books", down.URL, costly)
	arrived := post("arrived")
	i.Call(t, http.MethodPost, "/messages/"+replayed+"/replay", map[string]any{}, nil)
	run(map[string]any{"action": "replay", "filter": map[string]any{"status": "UNROUTED", "source": "shop"}})
	rig.RegisterHandler(t, i, "later", down.URL, costly)
	run(map[string]any{"action": "replay", "filter": map[string]any{"missed": true}, "to_handler": "later"})

	const reason = "the handler's expression was stopped, because reading this message takes too long"
	if n := w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`); n != 6 || down.Distinct() != 0 {
		t.Fatalf("%d deliveries are parked and %d messages were sent, want 6 and 0", n, down.Distinct())
	}
	var timeline client.Timeline
	i.Call(t, http.MethodGet, "/messages/"+arrived+"/timeline", nil, &timeline)
	if !rig.Tells(timeline, "parked",
		reason) {
		t.Errorf("the timeline is %+v, want the reason", timeline.Events)
	}
	run(map[string]any{"action": "retry", "filter": map[string]any{"status": "MANUAL_REQUIRED", "handler": "books"}})
	rig.Eventually(t, "the retries are delivered", func() bool { return down.Distinct() == 3 })
	w.CheckClean(t)
}
