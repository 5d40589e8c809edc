//go:build system

package commands_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestPaidButNotShipped finds out on the command line why order 1 wasn't shipped. Message 1 is about another order.
func TestPaidButNotShipped(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Command(t, 0, "sources", "create", "payments", "--provider", "stripe", "--mock")
	i.Command(t, 0, "sources", "create", "parcels", "--provider", "shippit", "--mock",
		"--lookup-key", "{json:retailer_order_number}", "--lookup-key", "{json:tracking_number}")
	refusing := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
		rw.WriteHeader(http.StatusTeapot)
	})
	rig.RegisterHandler(t, i, "books", rig.NewDownstream(t, nil).URL, map[string]any{"sources": []string{"payments"}})
	rig.RegisterHandler(t, i, "shipping", refusing.URL, map[string]any{
		"sources": []string{"payments"}, "message_types": []string{"*.succeeded"},
		"permanent_statuses": []int{http.StatusTeapot},
	})
	send := func(source, body string) {
		i.Call(t, http.MethodPost, "/sources/"+source+"/test", map[string]any{"body_base64": []byte(body)}, nil)
	}
	send("payments", `{"id": "evt_a", "type": "charge.failed", "data": {"object": {"metadata": {"ref": "9"}}}}`)
	send("payments", `{"id": "evt_b", "type": "charge.succeeded", "data": {"object": {"metadata": {"ref": "1"}}}}`)
	rig.Eventually(t, "only the parked delivery is left", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status <> 'MANUAL_REQUIRED'`) == 0
	})

	i.Expect(t, 0, "lookup 1", "No message has 1 as a key", "inboxd messages list --text 1", "--lookup-key",
		"inboxd's own message number 1 (source payments, type charge.failed)")
	i.Expect(t, 0, `messages list --text "ref":"1"`, `body: …`, `{"metadata": {«"ref": "1"»}}}}`)

	i.Expect(t, 0, "sources change payments --lookup-key {json:data.object.metadata.ref}", "Lookup keys:")
	send("parcels", `{"tracking_number": "PP77", "retailer_order_number": "1", "current_state": "order_placed"}`)
	rig.Eventually(t, "the stored messages are indexed", func() bool {
		return strings.Contains(i.Command(t, 0, "sources", "get", "payments"), "2 messages, 2 of them with a value")
	})
	timeline := regexp.MustCompile(`^RECEIVED .*
\S+ +payments +charge.succeeded +2 +\{json:data.object.metadata.ref\} = 1 +shipping +MANUAL_REQUIRED +answered 418
 +books +DONE +-
\S+ +parcels +\S+ +\d+ +\{json:retailer_order_number\} = 1 +- +UNROUTED +-

Message 2 has a failed delivery.* inboxd replay --failed 2
Other keys of these messages: PP77
Add them to this command.*
If you meant inboxd's own message number 1 `)
	if out := i.Command(t, 0, "lookup", "1"); !timeline.MatchString(out) {
		t.Errorf("inboxd lookup 1 prints\n%s\nwant\n%s", out, timeline)
	}
	i.Expect(t, 0, "export", "lookup_keys:", "{json:tracking_number}")
}

// TestLookUpSeveralKeys follows a Shopify order's number to its refund, which has only the order's id.
func TestLookUpSeveralKeys(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	i.Command(t, 0, "sources", "create", "shop", "--provider", "shopify", "--mock")
	send := func(kind, body string) {
		request := map[string]any{"message_type": kind, "body_base64": []byte(body)}
		i.Call(t, http.MethodPost, "/sources/shop/test", request, nil)
	}
	send("orders/create", `{"id": 5901, "name": "#1001"}`)
	send("orders/create", `{"id": 5902, "name": "EU 7, gift"}`)
	send("orders/create", `{"id": 5903, "name": "EU 7"}`)
	send("refunds/create", `{"id": 77, "order_id": 5901}`)

	i.Expect(t, 0, "lookup 1001", "related by ordering key = 5901", "An action with --key leaves them out",
		"Other keys of these messages: 5901, 77\n")
	i.Expect(t, 0, "lookup 1001 --json", `"related"`, "refunds/create")
	for _, action := range []string{"messages erase --dry-run", "messages replay --dry-run", "messages export"} {
		i.Expect(t, 0, action+" --key 1001", "replace it with --messages 4\n")
	}
	i.Expect(t, 0, "messages export --format csv --key 5901 --field {json:order_id}", ",5901\n", "Exported 2 messages")
	timeline := regexp.MustCompile(`^RECEIVED .*
\S+ +shop +orders/create +1 +\{json:name\} = #1001 .*
\S+ +shop +orders/create +2 +\{json:name\} = EU 7, gift .*
\S+ +shop +refunds/create +4 +ordering key = 5901 .*

Other keys of these messages: 77, 5902
`)
	if out := i.Command(t, 0, "lookup", "1001", "5901", "EU 7, gift"); !timeline.MatchString(out) {
		t.Errorf("inboxd lookup prints\n%s\nwant\n%s", out, timeline)
	}
	i.Expect(t, 0, "lookup 1001 mistyped", "#1001", "No message has mistyped as a key", "--text mistyped")
	i.Expect(t, 2, "lookup"+strings.Repeat(" 1001", 22), "at most 21 keys")
	i.Expect(t, 0, "lookup"+strings.Repeat(" 1001", 21), "#1001")
}
