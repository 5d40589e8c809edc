//go:build system

package upgrade_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// The build of 7a080c206f75 wrote schema90.sql and the folder setup90 through setup, serve and connect, and was killed
// during an outage of the database. The handlers are paused. The events of a source share an ordering key, and have
// these numbers:
//
//	source  done  failed  untried  spooled
//	shops   1, 3  2       4        4 again, 5
//	stripe  1     2       3        4
//	pay     1     2       3        4
//
// Each event of pay has a further path, and the app has answered 200 and "fail" to 2. There are also:
//
//   - a second order of shops, whose two events the app has accepted in the wrong order
//   - the handler bulk, with max_concurrency and 130 messages. Those that met the app's limit were excused
const schema90Shops = "/in/shops/5U6XFCBXLJBYRS4PTS66T5VOJY"

// TestUpgradeSchema90 is TestUpgradeSchema73 for the release whose schema is 90.
func TestUpgradeSchema90(t *testing.T) {
	t.Parallel()
	url, _ := released.MigrateDump(t, "../testdata/upgrade/schema90.sql",
		// The earlier dumps cover these tables.
		"accepted_finding", "breaker", "erased_message", "erasure", "gap_check", "gap_event", "gap_state", "gap_type",
		"handler_pace", "handler_poll", "handler_turn", "hold_alarm", "inbox_biz_key", "job_delivery", "kept_message",
		"last_delivered", "latest_state", "listener", "lookup_indexing", "outbox_state", "quarantine", "queue_state",
		"sent_body", "session", "signed_backlog", "spooled_ids", "tally", "tenant_pace", "unregistered_path",
		// These get rows only from a broker, a message without a handler, retention or a job.
		"queue_lease", "queue_gap", "unrouted", "partition_expiry", "job_skipped")
	app, received := released.NewApp(t)
	w, i, ada := released.ServeSetup(t, "../testdata/upgrade/setup90", url, app)

	released.RepeatOrderState(t, i, schema90Shops, 2, "north", 57)
	released.PostOrderState(t, i, schema90Shops, 6, "north", 57)
	ada.Expect(t, 0, "inboxd sources get pay --json", `"keep_path": true`)
	ada.Expect(t, 0, "inboxd handlers get pay --json", `"check_answer": true`)
	ada.Expect(t, 0, "inboxd handlers get bulk --json", `"max_concurrency": 8`)
	ada.Expect(t, 0, "inboxd replay --handler shops --out-of-order --type '*' --dry-run --json",
		`"message_type": "order.updated"`)
	for _, handler := range []string{"shops", "stripe", "pay", "bulk"} {
		ada.Expect(t, 0, "inboxd handlers resume "+handler)
	}
	rig.Eventually(t, "all deliveries are done", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery`) == 0
	})
	w.CheckClean(t)
	ada.Expect(t, 0, "inboxd replay --handler bulk --status DONE --dry-run --json", `"deliveries": 130`)
	want := map[string][]int{
		"/shops north": {2, 4, 5, 6}, "/stripe": {2, 3, 4}, "/pay/P2": {2}, "/pay/P3": {3}, "/pay/P4": {4},
	}
	if got := received(); !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the app got %v, want %v", got, want)
	}
}
