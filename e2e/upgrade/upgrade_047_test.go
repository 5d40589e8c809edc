//go:build system

package upgrade_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// The build of 38647ac2e035 wrote schema92-0.4.7.sql. It applied the file below as inboxd.yaml, and paused the handler.
// The shop then sent m1, m2, m1 with another body, and m4 with a wrong signature and its secret in a header. The token
// mobile limits only its handlers.
const file047 = `
sources:
  - name: shop
    provider: hmac
    secrets: [a secret of the shop]
    message_days: 1825
    outcome_days: 1825
    key_days: 1825
    settings:
      signature: {in: "header:X-Signature"}
      message_id: ["{header:X-Id}"]
      message_type: ["{header:X-Type}"]
  - name: erp
    provider: queue
    queue: kafka://127.0.0.1:29092?topic=invoices
    enabled: false
handlers:
  - name: books
    url: http://127.0.0.1:29000/books
    sources: [shop]
`

// What 0.4.7 has stored keeps working, although a new source or token with these settings is refused.
func TestUpgrade047(t *testing.T) {
	t.Parallel()
	url, _ := released.MigrateDump(t, "../testdata/upgrade/schema92-0.4.7.sql",
		// The earlier dumps cover these tables.
		"accepted_finding", "attempt", "breaker", "erased_message", "erasure", "gap_check", "gap_event", "gap_state",
		"gap_type", "handler_activity", "handler_pace", "handler_poll", "handler_turn", "hold_alarm", "inbox_biz_key",
		"incident", "instance", "job", "job_delivery", "kept_message", "lane", "last_delivered", "latest_state",
		"listener", "lookup_indexing", "lookup_value", "order_break", "outbox_state", "outcome", "queue_state",
		"sent_body", "session", "signed_backlog", "spool", "spooled_ids", "tenant_pace", "unregistered_path",
		// These get rows only from a broker, a message without a handler, retention or a job.
		"queue_lease", "queue_gap", "unrouted", "partition_expiry", "job_skipped")
	w := rig.WorldAt(t, url)
	i := w.Start(t)

	i.Expect(t, 0, "apply "+rig.YAMLFile(t, "inboxd.yaml", file047),
		"~ handler books", `+     ordering: "auto"`, "1 changed, 0 deleted, 2 unchanged", `still has body_form: "item"`)
	i.Expect(t, 0, "export", "group=inboxd", "message_days: 1825")
	i.Expect(t, 0, "tokens list", "mobile-*")
	refused := i.Quarantined(t, 2)[0]
	shown := i.Command(t, 0, "quarantine", "get", refused.ID)
	if !strings.Contains(shown, "X-Shop-Hash") || strings.Contains(shown, rig.ShopSecret) {
		t.Errorf("the header with the secret isn't masked:\n%s", shown)
	}

	books := rig.NewDownstream(t, func(http.ResponseWriter, *http.Request, []byte) {})
	i.Expect(t, 0, "handlers change books --to "+books.URL)
	i.Expect(t, 0, "handlers resume books")
	i.Expect(t, 0, "quarantine verify --refused-for different_body")
	i.MustPost(t, "m2", `{"n": 2}`)
	rig.Eventually(t, "the app has both messages and the other body", func() bool { return books.Distinct() == 3 })
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 3 {
		t.Errorf("%d messages are stored, want 3", n)
	}
}
