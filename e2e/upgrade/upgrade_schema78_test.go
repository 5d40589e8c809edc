//go:build system

package upgrade_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// The build of 4f9ccf96d2d8 wrote schema78.sql and the folder setup78, in the same way and at the same addresses as
// those of schema 73. connect made three WooCommerce sources with their handlers, which are paused. All events are
// about a shop's order 57, and have these numbers:
//
//	source  shop   done         failed      untried  quarantined  spooled
//	shops   north  1, 3         2           4                     4 again, 5
//	        south  12, then 11
//	down    north               1           2, 3
//	        south               11          12, 13
//	        east                21, 22, 23
//	        west                31          32, 33
//	own     north                           2        1
//	        south                           3                     4
//
// The app of down has rejected everything. East has had the turn to pass, and the other three lanes wait for it.
// own has the tenant key {query:shop}, and its secret was corrected after 1.
//
// The handler latest gets shops with latest_only, at /newest. It has accepted 1, and 4 and 12 wait.
const schema78Shops = "/in/shops/WUZY4OGT3TOX4RVXD6JMBEMA2G"

// TestUpgradeSchema78 is TestUpgradeSchema73 for the release whose schema is 78. Its lanes go on in order from each
// stage of passing, without an operator's retry.
func TestUpgradeSchema78(t *testing.T) {
	t.Parallel()
	url, _ := released.MigrateDump(t, "../testdata/upgrade/schema78.sql",
		// The earlier dumps cover these tables.
		"breaker", "erased_message", "erasure", "gap_check", "gap_event", "gap_state", "gap_type", "handler_pace",
		"handler_poll", "inbox_biz_key", "job", "job_delivery", "last_delivered", "listener", "outbox_state",
		"queue_state", "sent_body", "session", "lookup_indexing", "tenant_pace", "spooled_ids", "unregistered_path",
		// These get rows only from a broker, a message without a handler, retention or a job.
		"queue_lease", "queue_gap", "unrouted", "partition_expiry", "job_skipped")
	app, received := released.NewApp(t)
	w, i, ada := released.ServeSetup(t, "../testdata/upgrade/setup78", url, app)
	ada.Expect(t, 1, "inboxd doctor --production", "--accept old_defaults:handler:latest")

	released.RepeatOrderState(t, i, schema78Shops, 2, "north", 57)
	released.PostOrderState(t, i, schema78Shops, 6, "north", 57)
	ada.Expect(t, 0, "inboxd quarantine verify --source own")
	for _, handler := range []string{"shops", "down", "own", "latest"} {
		ada.Expect(t, 0, "inboxd handlers resume "+handler)
	}
	rig.Eventually(t, "all deliveries are done", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	want := map[string][]int{
		"/shops north": {2, 4, 5, 6}, "/newest north": {6}, "/newest south": {12},
		"/down north": {1, 2, 3}, "/down south": {11, 12, 13}, "/down east": {21, 22, 23}, "/down west": {31, 32, 33},
		"/own north": {1, 2}, "/own south": {3, 4},
	}
	if got := received(); !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the app got %v, want %v", got, want)
	}
	w.CheckClean(t)
}
