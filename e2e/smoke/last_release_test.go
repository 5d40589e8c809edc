package smoke_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/released"
)

// The build of 46d30728c97e wrote schema100.sql and the folder setup100 through setup, serve and connect, and was
// killed during an outage of the database. The handlers with deliveries are paused. The events of a source share an
// ordering key, and have these numbers:
//
//	source  done  failed  untried  spooled
//	shops   1, 3  2       4        4 again, 5
//	stripe  1     2       3        4
//
// The source billing has three subscriptions of Stripe. For two of them, updated came before the older created, so
// 0.5.0 repaired the state automatically:
//
//	subscription  done  repair                               untried
//	sub_1         1, 2  of 1: accepted
//	sub_2         3, 4  of 3: one has failed, and one waits  6
//	sub_3         5
//
// The handler batches needs a batch of one, so its stored URL has the prefix that hid it from 0.4.7.
const schema100Shops = "/in/shops/HT7VLEROXGDTEK2UXDZY474RIX"

// The last release's database, spool and settings open whole, and its unfinished work is finished in order.
func TestUpgradeSchema100(t *testing.T) {
	t.Parallel()
	url, _ := released.MigrateDump(t, "../testdata/upgrade/schema100.sql",
		// The earlier dumps cover these tables.
		"accepted_finding", "breaker", "erased_message", "erasure", "gap_check", "gap_event", "gap_state", "gap_type",
		"handler_pace", "handler_poll", "handler_turn", "hold_alarm", "inbox_biz_key", "incident", "job",
		"job_delivery", "kept_message", "last_delivered", "latest_state", "listener", "lookup_indexing", "order_break",
		"outbox_state", "quarantine", "queue_state", "sent_body", "session", "signed_backlog", "spooled_ids", "tally",
		"tenant_pace", "unregistered_path",
		// These get rows only from a broker, a message without a handler, retention or a job.
		"queue_lease", "queue_gap", "unrouted", "partition_expiry", "job_skipped")
	app, received := released.NewApp(t)
	w, i, ada := released.ServeSetup(t, "../testdata/upgrade/setup100", url, app)

	released.RepeatOrderState(t, i, schema100Shops, 2, "north", 57)
	released.PostOrderState(t, i, schema100Shops, 6, "north", 57)
	ada.Expect(t, 0, "inboxd handlers get batches --json", `"url": "`+app+`/batches"`)

	for _, handler := range []string{"shops", "stripe", "billing"} {
		ada.Expect(t, 0, "inboxd handlers resume "+handler)
	}
	awaitFinished(t, w)

	// The waiting repair isn't sent, and doesn't hold up event 6.
	want := map[string][]int{"/shops north": {2, 4, 5, 6}, "/stripe": {2, 3, 4}, "/billing": {6}}
	if got := received(); !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the app got %v, want %v", got, want)
	}
}
