//go:build system

package health_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestIncidentsCommand(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.Expect(t, 0, "handlers create books --source shop --pull --pull-every 24h --ignore-expression-failures --json",
		`"pull_every": "24h"`, `"ignore_expression_failures": true`)
	w.Exec(t, `
INSERT INTO incident (source_id, handler_id, name, severity, kind, summary, affected, began_at, opened_at, closed_at,
                      settled)
SELECT 0, id, name, 'critical', 'handler_failing', E'It answered \x1b[2J', 28, now(), now(), now(), true FROM handler
UNION ALL
SELECT 0, 0, '', 'warning', 'instance_silent', 'One is silent', 0, now(), now(), now(), true`)

	i.Expect(t, 0, "incidents list --closed", "handler books", "critical", "28", `"It answered \x1b[2J"`, "installation")
	i.Expect(t, 0, "incidents list --handler books --json", `"affected": 28`, `"handler": "books"`)
	for _, flag := range []string{"--open", "--source=shop"} {
		if output := i.Command(t, 0, "incidents", "list", flag); strings.Contains(output, "books") {
			t.Errorf("%s lists the closed incident of a handler:\n%s", flag, output)
		}
	}
	i.Expect(t, rig.ExitUsage, "incidents list --open --closed", "can't be used together")
}

// TestReplayedDiscardsNeedNoAction begins with the verdict of a closing notice, which would take a minute to come.
func TestReplayedDiscardsNeedNoAction(t *testing.T) {
	t.Parallel()
	w, i := rig.ShopAndBooks(t)
	i.Post(t, "a", "b", "c")
	i.Expect(t, 0, "handlers delete books --discard-unfinished")
	i.Reported(t, "three are discarded", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DISCARDED'`) == 3
	})
	w.Exec(t, `
INSERT INTO incident (source_id, handler_id, name, severity, kind, summary, affected, began_at, opened_at, closed_at,
                      settled, left_behind)
SELECT 0, id, name, 'warning', 'deliveries_discarded', '', 3, now(), now(), now(), true,
       jsonb_build_array(jsonb_build_object('Kind', 'deliveries_discarded', 'HandlerID', id, 'Name', name))
FROM handler WHERE name = 'books'`)

	const list = "incidents list --closed --handler books~1"
	i.Expect(t, 0, list, "(action needed)")
	i.Expect(t, 0, list+" --json", `"needs_action": true`, "3 deliveries were discarded")

	// The successor takes the name.
	const replay = "replay --handler books~1 --status DISCARDED --to-handler books --wait"
	url, _ := rig.Answers(t, func(string) int { return http.StatusOK })
	rig.RegisterHandler(t, i, "books", url, nil)
	i.Expect(t, 0, list+" --json", `"deleted": "books~1"`, "inboxd replay --handler books~1 --status DISCARDED")
	i.Expect(t, 0, replay+" --message-id a")
	i.Expect(t, 0, list+" --json", `"needs_action": true`, "2 of them haven't been replayed")

	i.Expect(t, 0, replay)
	i.Expect(t, 0, list+" --json", `"needs_action": false`)
}
