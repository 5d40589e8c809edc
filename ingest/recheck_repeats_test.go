package ingest

import (
	"cmp"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

const freshSettings = `{"signature": {"in": "header:Of-Body"}, "message_id": "{fresh}",
	"message_type": "{header:Type}"}`

// refuse quarantines a request for each TYPE:BODY, which may end in a query. The type forged gets no signature.
func (w *withDatabase) refuse(t *testing.T, events string) {
	t.Helper()
	var requests []inbox.Quarantined
	for text := range strings.FieldsSeq(events) {
		text, query, _ := strings.Cut(text, "?")
		header, body := event(text)
		header.Set("X-Webhook-Secret", testSecret)
		if header.Get("Type") == "forged" {
			header = http.Header{"Type": {"a"}}
		}
		requests = append(requests, inbox.Quarantined{
			SourceID: w.source.ID, RefusedFor: "signature_mismatch", Method: http.MethodPost, Headers: inbox.Headers{},
			Head: append([]byte("/in/x?"+query+"\r\n"), allHeaders(header)...), Body: body,
		})
	}
	if err := w.Quarantine(t.Context(), requests); err != nil {
		t.Fatal(err)
	}
}

// wantResults verifies in pages of two, and compares the results.
func (w *withDatabase) wantResults(t *testing.T, f inbox.QuarantineFilter, dryRun bool, want string) {
	t.Helper()
	c := Recheck{Store: w.DB, Snapshots: w.server.cfg.Snapshots, Configure: w.server.cfg.Configure, Committed: func() {}}
	var results []string
	for after, more := int64(0), true; more; {
		page, err := c.Run(t.Context(), storetest.Operator, f, after, 2, dryRun)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range page {
			results = append(results, cmp.Or(v.Refused, "ok"))
			after = v.ID
		}
		more = len(page) == 2
	}
	if got := strings.Join(results, " "); got != want {
		t.Fatalf("with %+v and dry run %t, the results are %q, want %q", f, dryRun, got, want)
	}
}

func TestOneOfEqualRequestsIsAccepted(t *testing.T) {
	t.Parallel()
	for name, f := range map[string]inbox.QuarantineFilter{"all": {}, "by reason": {RefusedFor: "signature_mismatch"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWithDatabase(t, "hmac", freshSettings)
			w.refuse(t, "forged:refund a:refund a:refund b:refund a:others a:refund?order=2 a:refund b:refund")

			const results = "no_signature ok repeated ok ok ok repeated repeated"
			w.wantResults(t, f, true, results)
			w.wantResults(t, inbox.QuarantineFilter{RefusedFor: inbox.Repeated}, true, "")
			w.wantResults(t, f, false, results)
			const accepted = "a:refund b:refund a:others a:refund"
			w.want(t, accepted, 4)

			w.wantResults(t, inbox.QuarantineFilter{}, false, "no_signature repeated repeated repeated")
			w.post(t, http.StatusOK, "a:refund")
			w.want(t, accepted+" a:refund", 4)

			w.wantResults(t, inbox.QuarantineFilter{RefusedFor: inbox.Repeated}, false, "ok ok ok")
		})
	}
}

func TestEqualRequestsByNumber(t *testing.T) {
	t.Parallel()
	w := newWithDatabase(t, "hmac", freshSettings)
	w.refuse(t, "a:refund a:refund a:refund a:refund")
	first := w.Value(t, `SELECT min(id) FROM quarantine`)

	w.wantResults(t, inbox.QuarantineFilter{IDs: []int64{first + 1, first + 2}}, false, "ok ok")
	w.wantResults(t, inbox.QuarantineFilter{}, false, "repeated repeated")
	w.wantResults(t, inbox.QuarantineFilter{IDs: []int64{first}}, false, "ok")
}

func TestEqualRequestsOfADisabledSource(t *testing.T) {
	t.Parallel()
	w := newWithDatabase(t, "hmac", freshSettings)
	w.set(t, "enabled", false)
	w.post(t, http.StatusNotFound, "a:refund a:refund a:refund")
	w.set(t, "enabled", true)

	w.wantResults(t, inbox.QuarantineFilter{RefusedFor: inbox.SourceDisabled}, false, "ok repeated repeated")
}

func TestEqualRequestsThatAllPass(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ provider, variant, settings, stored string }{
		"the sender never retries": {"supabase", "db-webhook-header", `{}`, ":{} :{}"},
		"the id shows a duplicate": {
			"hmac", "", `{"signature": {"in": "header:Of-Body"}, "message_id": ["{header:Id}", "{fresh}"]}`, ":{}",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWithDatabase(t, tt.provider, tt.settings)
			w.set(t, "variant", tt.variant)
			w.refuse(t, "a:{} a:{}")
			w.wantResults(t, inbox.QuarantineFilter{}, false, "ok ok")
			w.want(t, tt.stored, 0)
		})
	}
}
