//go:build system

package upgrade_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// The build of 6cef2ac4a488 wrote schema92.sql and the folder setup92 through setup, serve and connect, and was killed
// during an outage of the database. The handlers are paused. The events of a source share an ordering key, and have
// these numbers:
//
//	source  done  failed  untried  spooled
//	shops   1, 3  2       4        4 again, 5
//	stripe  1     2       3        4
//	events  1             2, 3     4
//
// A firewall has answered event 2 of stripe with 202 and a challenge. The source events has Shopify's variant
// events-by-object, and its handler was paused during the spacing after event 1.
const schema92Shops = "/in/shops/6DZ34FS5QLY3XF3FHW5O2ZZMOD"

// TestUpgradeSchema92 is TestUpgradeSchema73 for the release whose schema is 92.
func TestUpgradeSchema92(t *testing.T) {
	t.Parallel()
	url, _ := released.MigrateDump(t, "../testdata/upgrade/schema92.sql",
		// The earlier dumps cover these tables.
		"accepted_finding", "breaker", "erased_message", "erasure", "gap_check", "gap_event", "gap_state", "gap_type",
		"handler_pace", "handler_poll", "handler_turn", "hold_alarm", "inbox_biz_key", "incident", "job",
		"job_delivery", "kept_message", "last_delivered", "latest_state", "listener", "lookup_indexing", "order_break",
		"outbox_state", "quarantine", "queue_state", "sent_body", "session", "signed_backlog", "spooled_ids", "tally",
		"tenant_pace", "unregistered_path",
		// These get rows only from a broker, a message without a handler, retention or a job.
		"queue_lease", "queue_gap", "unrouted", "partition_expiry", "job_skipped")
	app, received := released.NewApp(t)
	w, i, ada := released.ServeSetup(t, "../testdata/upgrade/setup92", url, app)

	released.RepeatOrderState(t, i, schema92Shops, 2, "north", 57)
	released.PostOrderState(t, i, schema92Shops, 6, "north", 57)
	ada.Expect(t, 0, "inboxd sources get events --json", `"variant": "events-by-object"`)
	ada.Expect(t, 0, "inboxd deliveries list --handler stripe --json", `"connection"`, "AWS WAF")
	if got := w.Count(t, `SELECT count(*) FROM lane WHERE spaced_until IS NOT NULL`); got != 1 {
		t.Errorf("%d lanes have a spacing, want 1", got)
	}

	for _, handler := range []string{"shops", "stripe", "events"} {
		ada.Expect(t, 0, "inboxd handlers resume "+handler)
	}
	rig.Eventually(t, "all deliveries are done", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery`) == 0
	})
	w.CheckClean(t)

	want := map[string][]int{"/shops north": {2, 4, 5, 6}, "/stripe": {2, 3, 4}, "/events": {2, 3, 4}}
	if got := received(); !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the app got %v, want %v", got, want)
	}
}
