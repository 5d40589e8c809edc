//go:build system

package upgrade_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// The build of ebf4d088ea38 wrote schema91.sql and the folder setup91 through setup, serve and connect, and was killed
// during an outage of the database. The handlers are paused. The events of a source share an ordering key, and have
// these numbers:
//
//	source  done  failed  untried  spooled
//	shops   1, 3  2       4        4 again, 5
//	stripe  1     2       3        4
//	pay     1     2       3        4
//	stock   2     1
//
// Each event of pay has a further path with a colon or an escaped character. Event 1 of stock is parked as late. There
// are also two further orders of shops, each with two events, whose older event the app has accepted last:
//
//   - order 58, after a retry
//   - order 59, after the replay of a finished delivery
const schema91Shops = "/in/shops/6Z3DJQ4ND3FYEPSB5DZ7SUNBR4"

// TestUpgradeSchema91 is TestUpgradeSchema73 for the release whose schema is 91.
func TestUpgradeSchema91(t *testing.T) {
	t.Parallel()
	url, _ := released.MigrateDump(t, "../testdata/upgrade/schema91.sql",
		// The earlier dumps cover these tables.
		"accepted_finding", "breaker", "erased_message", "erasure", "gap_check", "gap_event", "gap_state", "gap_type",
		"handler_pace", "handler_poll", "handler_turn", "hold_alarm", "inbox_biz_key", "job_delivery", "kept_message",
		"latest_state", "listener", "lookup_indexing", "outbox_state", "quarantine", "queue_state", "sent_body",
		"session", "signed_backlog", "spooled_ids", "tally", "tenant_pace", "unregistered_path",
		// These get rows only from a broker, a message without a handler, retention or a job.
		"queue_lease", "queue_gap", "unrouted", "partition_expiry", "job_skipped")
	app, received := released.NewApp(t)
	w, i, ada := released.ServeSetup(t, "../testdata/upgrade/setup91", url, app)

	released.RepeatOrderState(t, i, schema91Shops, 2, "north", 57)
	released.PostOrderState(t, i, schema91Shops, 6, "north", 57)
	ada.Expect(t, 0, "inboxd handlers get stripe --json", `"max_concurrency": 20`)
	ada.Expect(t, 0, "inboxd replay --handler shops --out-of-order --type '*' --dry-run --json", `"deliveries": 2`)
	ada.Expect(t, 0, "inboxd replay --failed --handler stock --dry-run --json", `"late": {`, `"stock": 1`)

	for _, handler := range []string{"shops", "stripe", "pay", "stock"} {
		ada.Expect(t, 0, "inboxd handlers resume "+handler)
	}
	ada.Expect(t, 0, "inboxd replay --failed --handler stock")
	rig.Eventually(t, "all deliveries are done", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery`) == 0
	})
	w.CheckClean(t)

	want := map[string][]int{
		"/shops north": {2, 4, 5, 6}, "/stripe": {2, 3, 4}, "/stock": {1},
		"/pay/order:2": {2}, "/pay/Pedido 3": {3}, "/pay/café:4": {4},
	}
	if got := received(); !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the app got %v, want %v", got, want)
	}
}
