//go:build system

package upgrade_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// The values that schema73.sql and the folder setup73 were created with. The build of a4c716102eef wrote them through
// setup, serve and connect, and was killed during an outage of the database. Only the home folder was renamed
// afterwards. setup73/config has the profile, and setup73/state the settings, the key and the spool.
//
// connect made three sources with their handlers, which are paused. Their events have these numbers:
//
//	source     done  failed  waiting  quarantined  spooled
//	shops      1     2, 3    4                     4 again, 5
//	stripe     1     2       3                     4
//	chargebee  1     2                3            4
//
// The events of a source are about one object, but 3 of shops is another shop's. Those of stripe have an account.
// chargebee has keep_query, and was disabled before 3.
//
// The handler latest gets shops with latest_only, type_in_url and a Host header. It has accepted 1, and 3 and 4 wait.
const schema73Shops = "/in/shops/OAUN5MKZ5IP2PYUIVDSXPFVHPZ"

// TestUpgradeSchema73 is TestUpgrade for the release whose schema is 73. The server and the commands get their
// settings, key and token only from the files of that release's setup.
func TestUpgradeSchema73(t *testing.T) {
	t.Parallel()
	url, _ := released.MigrateDump(t, "../testdata/upgrade/schema73.sql",
		// The earlier dumps cover these tables.
		"breaker", "erased_message", "erasure", "gap_check", "gap_event", "gap_state", "gap_type", "handler_pace",
		"handler_poll", "inbox_biz_key", "job", "job_delivery", "last_delivered", "listener", "outbox_state",
		"queue_state", "sent_body", "session", "lookup_indexing", "tenant_pace",
		// These get rows only from a broker, a message without a handler, retention or a job.
		"queue_lease", "queue_gap", "unrouted", "partition_expiry", "job_skipped")
	app, received := released.NewApp(t)
	w, i, ada := released.ServeSetup(t, "../testdata/upgrade/setup73", url, app)
	ada.Expect(t, 1, "inboxd doctor --production", "--accept old_defaults:handler:latest")

	released.RepeatOrderState(t, i, schema73Shops, 2, "north", 57)
	released.PostOrderState(t, i, schema73Shops, 6, "north", 57)
	ada.Expect(t, 0, "inboxd sources change chargebee --enabled")
	ada.Expect(t, 0, "inboxd quarantine verify --refused-for source_disabled")
	for _, handler := range []string{"shops", "stripe", "chargebee", "latest"} {
		ada.Expect(t, 0, "inboxd handlers resume "+handler)
	}
	rig.Eventually(t, "all deliveries are done", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	want := map[string][]int{
		"/shops north": {2, 4, 5, 6}, "/shops south": {3}, "/stripe": {2, 3, 4}, "/chargebee": {2, 3, 4},
		"/latest/order.updated north": {6}, "/latest/order.updated south": {3},
	}
	if got := received(); !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the app got %v, want %v", got, want)
	}
	w.CheckClean(t)
}
