//go:build system

package upgrade_test

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// The build of 4483eecccc8a wrote schema87.sql and the folder setup87 through setup, serve and connect, and was killed
// during an outage of the database. The handlers are paused. The events of a source share an ordering key, and have
// these numbers:
//
//	source      done  failed  untried  spooled
//	shops       1, 3  2       4        4 again, 5
//	stripe      1     2       3, 3     4
//	revenuecat  1     2       3
//
// 3 and 4 of stripe are refunds, with their payment's key, and 3 came in two API versions. The source revenuecat was
// deleted within a minute of getting its token. A second handler of shops is deleted too. There are also:
//
//   - the handler bus, which writes shops to SQS
//   - the handler keyed, which has a secret in its URL and a backlog of revenuecat
//   - the alarm of a hold, during which 4 of shops arrived. The hold is lifted, but the alert is still open
const schema87Shops = "/in/shops/YAY3WNX4JXOLEO2642CMJ3ABYD"

// TestUpgradeSchema87 is TestUpgradeSchema73 for the release whose schema is 87.
func TestUpgradeSchema87(t *testing.T) {
	t.Parallel()
	url, _ := released.MigrateDump(t, "../testdata/upgrade/schema87.sql",
		// The earlier dumps cover these tables.
		"breaker", "erased_message", "erasure", "gap_check", "gap_event", "gap_state", "gap_type", "handler_pace",
		"handler_poll", "inbox_biz_key", "job", "job_delivery", "last_delivered", "listener", "outbox_state",
		"queue_state", "sent_body", "session", "lookup_indexing", "tenant_pace", "spooled_ids", "unregistered_path",
		"accepted_finding", "handler_turn", "latest_state", "order_break",
		// These get rows only from a broker, a message without a handler, retention or a job.
		"queue_lease", "queue_gap", "unrouted", "partition_expiry", "job_skipped")
	app, received := released.NewApp(t)
	w, i, ada := released.ServeSetup(t, "../testdata/upgrade/setup87", url, app)

	released.RepeatOrderState(t, i, schema87Shops, 2, "north", 57)
	released.PostOrderState(t, i, schema87Shops, 6, "north", 57)
	for _, version := range []string{"2024-06-20", "2025-03-31.basil"} {
		body := fmt.Appendf(nil, `{"id": "evt_3", "n": 3, "object": "event", "api_version": %q, "pending_webhooks": 1, `+
			`"type": "refund.created", "created": 1798372803, `+
			`"data": {"object": {"id": "re_3", "object": "refund", "payment_intent": "pi_1"}}}`, version)
		status, header := rig.PostStripe(t, i, "stripe", released.StripeSecret, body)
		if status != http.StatusOK || header.Get("Inbox-Duplicate") != "true" {
			t.Errorf("the retry in version %s is answered %d, %v, want a duplicate", version, status, header)
		}
	}
	ada.Expect(t, 0, "inboxd handlers get shops --json", `"pass_after": "5s"`)
	// These two can't follow the app to its address in the test.
	for handler, to := range map[string]string{
		"bus": "sqs://local/000000000000/orders.fifo", "keyed": "http://127.0.0.1:29001/keyed?token=***",
	} {
		ada.Expect(t, 0, "inboxd handlers get --json "+handler, `"url": "`+to)
		ada.Expect(t, 0, "inboxd handlers delete --discard-unfinished "+handler)
	}
	for _, handler := range []string{"shops", "stripe", "revenuecat"} {
		ada.Expect(t, 0, "inboxd handlers resume "+handler)
	}
	rig.Eventually(t, "all deliveries are done", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
	rig.Eventually(t, "the hold's alarm ends", func() bool { return w.Count(t, `SELECT count(*) FROM hold_alarm`) == 0 })
	want := map[string][]int{"/shops north": {2, 4, 5, 6}, "/stripe": {2, 3, 3, 4}, "/revenuecat": {2, 3}}
	if got := received(); !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the app got %v, want %v", got, want)
	}
}
