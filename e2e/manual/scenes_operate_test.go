//go:build system

package manual_test

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/lib/spreadsheet"
)

// operateScenes belong to the guides for support and on-call.
var operateScenes = scenes{
	"guides/recover-from-an-outage": func(t *testing.T, r *reader) {
		r.answer(http.StatusServiceUnavailable)
		r.run(t, "inboxd handlers change books --max-retry-count 0\ninboxd send shop")
		r.await(t, "inboxd deliveries list", "MANUAL_REQUIRED")
		r.run(t, "inboxd handlers change books --max-retry-count 100 --backoff-base 1h\ninboxd send shop --count 2")
	},
	"guides/recover-from-an-outage#check-that-the-service-is-back": func(_ *testing.T, r *reader) {
		r.answer(http.StatusOK)
	},

	"guides/use-the-api#find-failed-messages": func(_ *testing.T, r *reader) {
		r.serve(func(w http.ResponseWriter, req *http.Request) {
			if req.URL.Path != "/ledger" {
				w.Header().Set("Retry-After", "3600") // so only the page's job retries
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		})
	},
	"guides/use-the-api#send-them-again": refuseOldStripeSignatures,
	"guides/use-the-api#replay-accepted-messages": func(t *testing.T, r *reader) {
		r.await(t, "inboxd messages list --handler ledger --status DONE", "payments")
	},

	"guides/replay-after-a-bug": func(t *testing.T, r *reader) {
		r.run(t, "inboxd send shop --count 2")
		// The page takes the time of the fix in whole seconds.
		r.await(t, "inboxd replay --handler books --delivered-to $(date -u +%FT%TZ) --dry-run --json", `"deliveries": 3`)
	},
	"guides/replay-after-a-bug#replay-them": func(t *testing.T, r *reader) {
		r.serve(func(w http.ResponseWriter, req *http.Request) {
			_, _ = io.Copy(io.Discard, req.Body)
			id := req.Header.Get("webhook-id")
			replay := req.Header.Get("inbox-replay")
			if !slices.Contains([]string{"msg_1", "msg_2", "msg_3"}, id) || replay != "1" {
				t.Errorf("a replay has webhook-id %q and inbox-replay %q, want the first id and 1", id, replay)
			}
		})
	},

	"guides/fix-refused-webhooks": func(t *testing.T, r *reader) {
		for _, id := range []string{"3kQ9mVb7Lr2T", "8cZd5HfJnW2x"} {
			r.postStripeEvent(t, "shop", http.StatusUnauthorized, "evt_"+id, "payment_intent.succeeded", "pi_"+id)
		}
	},
	"guides/fix-refused-webhooks#if-the-quarantine-is-empty": func(t *testing.T, r *reader) {
		r.postStripeEvent(t, "shopp", http.StatusNotFound, "evt_1", "payment_intent.succeeded", "pi_1")
	},

	"guides/erase-a-customer": func(t *testing.T, r *reader) {
		r.run(t, `echo '{"id": "evt_2", "type": "customer.created", "email": "grace@example.org"}' |
			inboxd send shop --file -`)
	},
	"guides/erase-a-customer#end": func(t *testing.T, r *reader) {
		bodies := r.run(t, `inboxd messages export --source shop | jq -r '.body // "" | @base64d'`)
		if strings.Contains(bodies, "buyer@example.com") || !strings.Contains(bodies, "grace@example.org") {
			t.Errorf("want only the other customer's body, got:\n%s", bodies)
		}
	},

	"guides/export-csv#end": checkCSV,
}

// dashboardSecret is the secret that the guides copy from Stripe's dashboard.
const dashboardSecret = "whsec_Yx3kQ9mVb7Lr2TnW8cZd5HfJ"

// postStripeEvent posts an event as Stripe would. The object's id becomes the message's ordering key.
func (r *reader) postStripeEvent(t *testing.T, source string, want int, id, messageType, object string) {
	t.Helper()
	body, err := json.Marshal(map[string]any{
		"id": id, "type": messageType, "data": map[string]any{"object": map[string]any{"id": object}},
	})
	if err != nil {
		t.Fatal(err)
	}
	i := &rig.Instance{}
	i.Public = "http://" + r.public
	if status, _ := rig.PostStripe(t, i, source, dashboardSecret, body); status != want {
		t.Fatalf("%s got %d, want %d", body, status, want)
	}
}

// riskyCells are values that a spreadsheet would run or convert, or that CSV must quote.
var riskyCells = []string{
	"=1+1", "+1+1", "-1+1", "@SUM(1,1)", "\t=1+1", "\r=1+1", `=HYPERLINK("http://127.0.0.1/","x")`,
	"5901234567890123456", "00123", "1E5", "2026-01-31", "1/2", "MARCH1", "TRUE", "50%",
	`say "hi"`, `",=1+1,"`, "a,=1+1", "a;=1+1", "a\n=1+1", "'quoted'", `back\slash`, "Zoë 订单 🧾",
}

// checkCSV types the command again, with risky values and more messages than a page of the export has.
func checkCSV(t *testing.T, r *reader) {
	const samples = 510
	r.run(t, "echo "+dashboardSecret+" | inboxd sources secrets add shop --secret-file -")
	for _, value := range riskyCells {
		r.postStripeEvent(t, "shop", http.StatusOK, value, value, value)
	}
	r.run(t, fmt.Sprint("inboxd send shop --yes --type charge.refunded --count ", samples))
	r.run(t, blocksOf(readPage(t, "docs/guides/export-csv.md"))[0].commands)

	file := filepath.Join(r.dir, "messages.csv")
	text, marked := strings.CutPrefix(string(rig.ReadFile(t, file)), "\ufeff")
	if !marked {
		t.Error("the file has no byte order mark")
	}
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if want := 2 + len(riskyCells) + samples; err != nil || len(rows) != want {
		t.Fatalf("the file has %d rows, want %d with the header and the first message: %v", len(rows), want, err)
	}
	var chosen [][3]string // by the sender: the id, the type and the ordering key
	for _, row := range rows[1:] {
		cell := func(column string) string { return row[slices.Index(rows[0], column)] }
		chosen = append(chosen, [3]string{cell("message_id"), cell("message_type"), cell("ordering_key")})
	}
	for _, value := range riskyCells {
		text := spreadsheet.Text(value)
		if text == value || !slices.Contains(chosen, [3]string{text, text, text}) {
			t.Errorf("no row has %q as its id, type and ordering key", value)
		}
	}
	if err := os.Remove(file); err != nil { // it has no secret
		t.Fatal(err)
	}
}

// refuseOldStripeSignatures makes the existing app treat all signatures so far as expired, as after a long outage.
func refuseOldStripeSignatures(t *testing.T, r *reader) {
	expired := time.Now().Unix()
	rig.Eventually(t, "a new signature has a later time", func() bool { return time.Now().Unix() > expired })
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		if req.URL.Path == "/ledger" {
			return
		}
		body, _ := io.ReadAll(req.Body)
		signature := req.Header.Get("Stripe-Signature")
		var at int64
		_, _ = fmt.Sscanf(signature, "t=%d", &at)
		want := rig.StripeSignature("whsec_Yx3kQ9mVb7Lr2TnW8cZd5HfJ", time.Unix(at, 0), body)
		if at <= expired || signature != want {
			t.Errorf("the app got the signature %q, want a valid one from after %d", signature, expired)
		}
	})
}
