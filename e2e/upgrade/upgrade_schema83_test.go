//go:build system

package upgrade_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// The build of 134d93952660 wrote schema83.sql and the folder setup83 through setup, serve and connect, and was killed
// during an outage of the database. The handlers are paused. The events of a source share an ordering key, and have
// these numbers:
//
//	source      done  failed  untried  spooled
//	shops       1, 3  2       4        4 again, 5
//	stripe      1     2       3        4
//	revenuecat  1     2       3
//
// 3 and 4 of stripe are refunds, with their payment's key. The source revenuecat is deleted, and so is a second handler
// of shops.
const schema83Shops = "/in/shops/PY7XFT2FOAN3GVLN6GBBYJMN6N"

// TestUpgradeSchema83 is TestUpgradeSchema73 for the release whose schema is 83.
func TestUpgradeSchema83(t *testing.T) {
	t.Parallel()
	url, _ := released.MigrateDump(t, "../testdata/upgrade/schema83.sql",
		// The earlier dumps cover these tables.
		"breaker", "erased_message", "erasure", "gap_check", "gap_event", "gap_state", "gap_type", "handler_pace",
		"handler_poll", "inbox_biz_key", "job", "job_delivery", "last_delivered", "listener", "outbox_state",
		"queue_state", "sent_body", "session", "lookup_indexing", "tenant_pace", "spooled_ids", "unregistered_path",
		"accepted_finding", "handler_turn", "latest_state", "order_break",
		// These get rows only from a broker, a message without a handler, retention or a job.
		"queue_lease", "queue_gap", "unrouted", "partition_expiry", "job_skipped")
	app, received := released.NewApp(t)
	w, i, ada := released.ServeSetup(t, "../testdata/upgrade/setup83", url, app)

	released.RepeatOrderState(t, i, schema83Shops, 2, "north", 57)
	released.PostOrderState(t, i, schema83Shops, 6, "north", 57)
	for _, handler := range []string{"shops", "stripe", "revenuecat"} {
		ada.Expect(t, 0, "inboxd handlers resume "+handler)
	}
	rig.Eventually(t, "all deliveries are done", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
	want := map[string][]int{"/shops north": {2, 4, 5, 6}, "/stripe": {2, 3, 4}, "/revenuecat": {2, 3}}
	if got := received(); !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the app got %v, want %v", got, want)
	}
}
