//go:build system

package commands_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/eventstest"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestContractOfEveryOperation sends valid and invalid requests to each operation of openapi.yaml. The accepted
// requests and all responses must match the document.
func TestContractOfEveryOperation(t *testing.T) {
	t.Parallel()
	stripe := eventstest.New(t, "stripe")
	w := rig.NewOperatorsWorld(t, rig.WithSheets(stripe))
	nobody := "x" // a name that nothing has
	long := fmt.Sprintf(`{"reason": %q}`, strings.Repeat("x", 501))
	why := `{"reason": "a test", "note": "of the contract"}`

	// Sources and handlers.
	shop := `{"name": "shop", "provider": "hmac", "secrets": ["` + rig.ShopSecret +
		`"], "settings": {"signature": {"in": "header:X-Signature"},
		"message_id": ["{header:X-Id}"], "message_type": ["{header:X-Type}"]}}`
	w.Must(t, 201, "CreateSource", "/sources", shop)
	w.Must(t, 409, "CreateSource", "/sources", shop)
	w.Must(t, 422, "CreateSource", "/sources", `{"name": "other", "provider": "nobody"}`)
	w.Must(t, 201, "CreateSource", "/sources",
		`{"name": "other", "provider": "none", "enabled": false, "body_limit": 1000}`)
	w.Must(t, 200, "ListSources", "/sources", "")
	w.Must(t, 200, "GetSource", "/sources/shop", "")
	w.Must(t, 200, "ListUnregistered", "/unregistered", "")
	w.Must(t, 200, "ListProviders", "/providers", "")
	w.Must(t, 200, "GetProvider", "/providers/stripe", "")
	w.Must(t, 404, "GetProvider", "/providers/"+nobody, "")
	w.Must(t, 200, "GetSourceProvider", "/sources/shop/provider", "")
	w.Must(t, 404, "GetSourceProvider", "/sources/"+nobody+"/provider", "")
	w.Must(t, 201, "CreateSource", "/sources", `{"name": "mock", "provider": "github", "mock": true}`)
	w.Must(t, 422, "CreateSource", "/sources", `{"name": "more", "provider": "github", "mock": true, "secrets": ["s"]}`)
	w.Must(t, 200, "TestSource", "/sources/mock/test", "")
	w.Must(t, 200, "TestSource", "/sources/mock/test",
		`{"message_type": "push", "reason": "a test", "note": "of the contract"}`)
	w.Must(t, 404, "TestSource", "/sources/"+nobody+"/test", "")
	w.Must(t, 409, "StartIndexing", "/sources/mock/indexing", "")
	w.Must(t, 422, "ChangeSource", "/sources/mock", `{"lookup_keys": ["{json:ref"]}`)
	w.Must(t, 200, "ChangeSource", "/sources/mock", `{"lookup_keys": ["{json:ref}"]}`)
	for _, operation := range []string{"StartIndexing", "GetIndexing"} {
		w.Must(t, 200, operation, "/sources/mock/indexing", "")
		w.Must(t, 404, operation, "/sources/"+nobody+"/indexing", "")
	}
	w.Must(t, 404, "GetSource", "/sources/"+nobody, "")
	w.Must(t, 200, "ChangeSource", "/sources/other", `{"enabled": true, "body_limit": 0, "settings": {}, "secrets": []}`)
	w.Must(t, 404, "ChangeSource", "/sources/"+nobody, `{"enabled": true}`)
	w.Must(t, 422, "ChangeSource", "/sources/shop", `{"secrets": []}`)

	taker := rig.NewDownstream(t, nil)
	refuser := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
		rw.WriteHeader(http.StatusTeapot)
		_, _ = rw.Write([]byte("no coffee here"))
	})
	books := `{"name": "books", "url": "` + taker.URL + `", "sources": ["*"], "message_types": ["paid", ""]}`
	w.Must(t, 201, "CreateHandler", "/handlers", books)
	w.Must(t, 409, "CreateHandler", "/handlers", books)
	w.Must(t, 422, "CreateHandler", "/handlers", `{"name": "bad", "url": "http://0.0.0.0:1/", "sources": ["shop"]}`)
	w.Must(t, 201, "CreateHandler", "/handlers", `{"name": "pot", "url": "`+refuser.URL+
		`", "sources": ["shop"], "permanent_statuses": [418],
		"transform": "{'count': body.n}",
		"concurrency": 3, "timeout": "5s", "max_retry_count": 0, "backoff_base": "1s", "backoff_cap": "2s", "paused": false}`)
	w.Must(t, 201, "CreateHandler", "/handlers", `{"name": "keyed", "url": "https://127.0.0.1:9", "sources": ["other"], `+
		`"expression": "body.vip", "credentials": {"headers": [{"name": "X-Key", "value": "k"}],
		"oauth2": {"token_url": "https://127.0.0.1:9/token", "client_id": "me", "client_secret": "s", "scopes": ["a"], `+
		`"params": {"audience": "b"}}}}`)
	w.Must(t, 200, "ChangeHandler", "/handlers/keyed", `{"credentials": {"basic": {"username": "me", "password": ""}}}`)
	w.Must(t, 200, "ListHandlers", "/handlers", "")
	w.Must(t, 200, "GetHandler", "/handlers/books", "")
	w.Must(t, 404, "GetHandler", "/handlers/"+nobody, "")
	w.Must(t, 200, "ChangeHandler", "/handlers/books",
		`{"concurrency": 4, "timeout": "10s", "sources": ["shop"], "message_types": ["*"]}`)
	w.Must(t, 404, "ChangeHandler", "/handlers/"+nobody, `{"paused": true}`)
	w.Must(t, 422, "ChangeHandler", "/handlers/books", `{"sources": ["nobody"]}`)
	for _, id := range []string{"PauseHandler", "ResumeHandler"} {
		path := strings.TrimPrefix(w.ByID[id].Path, "/api/v1")
		w.Must(t, 200, id, strings.Replace(path, "{name}", "books", 1), why)
		w.Must(t, 200, id, strings.Replace(path, "{name}", "books", 1), "")
		w.Must(t, 404, id, strings.Replace(path, "{name}", nobody, 1), why)
		w.Must(t, 422, id, strings.Replace(path, "{name}", "books", 1), long)
	}
	w.Must(t, 422, "ChangeHandler", "/handlers/books", `{"expression": "body.amount >"}`)
	w.Must(t, 200, "ChangeHandler", "/handlers/keyed", `{"ordering": "key", "when_parked": "skip"}`)
	w.Must(t, 200, "ListBlockedKeys", "/handlers/keyed/blocked", "")
	w.Must(t, 404, "ListBlockedKeys", "/handlers/"+nobody+"/blocked", "")
	w.Must(t, 400, "ListBlockedKeys", "/handlers/keyed/blocked?cursor=x", "")
	w.Must(t, 200, "PingHandler", "/handlers/books/ping", "")
	w.Must(t, 200, "PingHandler", "/handlers/pot/ping", "")
	w.Must(t, 404, "PingHandler", "/handlers/"+nobody+"/ping", "")

	// Omitted parameters get the document's defaults.
	w.Must(t, 200, "GetStats", "/stats", "")
	w.Must(t, 200, "GetHistory", "/stats/history?step=5m", "")
	w.Must(t, 422, "GetHistory", "/stats/history?step=90s", "")
	w.Must(t, 422, "GetHistory", "/stats/history?step=1m&from=2020-01-01T00:00:00Z", "")
	plain := w.Must(t, 201, "CreateHandler", "/handlers",
		`{"name": "plain", "url": "http://127.0.0.1:9", "sources": ["other"]}`)
	made := rig.Read[struct{ Handler map[string]any }](t, plain).Handler
	for name, want := range w.Contract.Defaults("NewHandler") {
		if fmt.Sprint(made[name]) != fmt.Sprint(want) {
			t.Errorf("a new handler's %s is %v, and openapi.yaml says %v", name, made[name], want)
		}
	}
	made = rig.Read[map[string]any](t, w.Must(t, 201, "CreateSource", "/sources",
		`{"name": "plain", "provider": "typeform", "secrets": ["a-secret-of-the-form"]}`))
	for name, want := range w.Contract.Defaults("NewSource") {
		if fmt.Sprint(made[name]) != fmt.Sprint(want) {
			t.Errorf("a new source's %s is %v, and openapi.yaml says %v", name, made[name], want)
		}
	}
	if missing := w.Contract.UndocumentedLimits(); len(missing) > 0 {
		t.Errorf("openapi.yaml doesn't say what is checked:\n%s", strings.Join(missing, "\n"))
	}

	// Their secrets.
	for _, owner := range []struct{ path, list, rotate, retire, body string }{
		{
			"/sources/shop", "ListSourceSecrets", "RotateSourceSecret", "RetireSourceSecret",
			`{"secret": "` + rig.ShopSecret + `", "overlap": "1h"}`,
		},
		{"/handlers/books", "ListHandlerSecrets", "RotateHandlerSecret", "RetireHandlerSecret", `{"overlap": "1h"}`},
	} {
		unknown := path.Dir(owner.path) + "/" + nobody + "/secrets"
		if owner.list == "ListSourceSecrets" {
			w.Must(t, 201, "AddSourceSecret", owner.path+"/secrets", `{"secret": "another one"}`)
			w.Must(t, 404, "AddSourceSecret", unknown, `{"secret": "another one"}`)
		}
		w.Must(t, 200, owner.rotate, owner.path+"/secrets/rotate", owner.body)
		w.Must(t, 404, owner.rotate, unknown+"/rotate", owner.body)
		secrets := rig.Read[client.SecretList](t, w.Must(t, 200, owner.list, owner.path+"/secrets", "")).Items
		w.Must(t, 404, owner.list, unknown, "")
		if len(secrets) != 2 {
			t.Fatalf("%s has the secrets %+v, want a new one and one that ends", owner.path, secrets)
		}
		w.Must(t, 204, owner.retire, owner.path+"/secrets/"+secrets[1].ID, "")
		w.Must(t, 409, owner.retire, owner.path+"/secrets/"+secrets[0].ID, "")
		w.Must(t, 404, owner.retire, owner.path+"/secrets/"+nobody, "")
	}

	// Each message is DONE at one handler and parked at the other.
	const count = 6
	var numbers []string
	for n := range count {
		status, header, err := rig.PostShop(t.Context(), http.DefaultClient, w.Public, fmt.Sprintf("m%d", n),
			[]byte(`{"n": 1}`))
		if err != nil || status != http.StatusOK {
			t.Fatalf("%d, %v", status, err)
		}
		numbers = append(numbers, header.Get("Inbox-Message"))
	}
	var parked []client.Delivery
	rig.Eventually(t, "the messages have gone as far as they do", func() bool {
		done := rig.Read[client.DeliveryList](t,
			w.Must(t, 200, "ListDeliveries", "/deliveries?status=DONE&handler=books", ""))
		parked = rig.Read[client.DeliveryList](t,
			w.Must(t, 200, "ListDeliveries", "/deliveries?status=MANUAL_REQUIRED&handler=pot", "")).Items
		return len(done.Items) == count && len(parked) == count
	})
	of := func(d client.Delivery) string {
		return fmt.Sprintf(`{"claim_seq": %d, "reason": "a test"}`, d.ClaimSeq)
	}

	// Two forgeries.
	for range 2 {
		forged := rig.ShopRequest(t.Context(), w.Public, "m0", []byte(`{"n": 1}`))
		forged.Header.Set("X-Signature", strings.Repeat("0", 64))
		response, err := http.DefaultClient.Do(forged)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
	}
	refused := w.Quarantined(t, 2)

	// Lists, with every filter and with a second page.
	w.Exec(t, `
INSERT INTO incident (source_id, handler_id, name, severity, kind, summary, affected, began_at, opened_at, closed_at,
                      settled)
SELECT 0, id, name, 'critical', 'handler_failing', 'It failed.', n, now(), now(), now(), true
FROM handler, generate_series(1, 2) AS n WHERE name = 'pot'`)
	times := "from=2001-01-01T00:00:00Z&to=2100-01-01T00:00:00Z"
	for _, list := range []struct{ id, path, filters string }{
		{"ListMessages", "/messages", "source=shop&handler=pot&message_type=paid&status=MANUAL_REQUIRED&" + times},
		{"ListMessages", "/messages", ""},
		{"ListMessages", "/messages", "expression=body.n+%3D%3D+1&text=N&order=asc&status=MANUAL_REQUIRED,DONE&" + times},
		{"ListDeliveries", "/deliveries", "source=shop&message_type=paid&error_class=status&response_status=418&" + times},
		{"ListDeliveries", "/deliveries", "last_error_class=status&last_response_status=418"},
		{"ListDeliveries", "/deliveries", ""},
		{"ListAttempts", "/attempts", "source=shop&handler=pot&error_class=status&response_status=418&" + times},
		{"ListAttempts", "/attempts", ""},
		{"ListOutcomes", "/outcomes", "source=shop&handler=books&result=DONE&response_status=200&" + times},
		{"ListOutcomes", "/outcomes", ""},
		{"ListQuarantine", "/quarantine", "source=shop&refused_for=signature_mismatch&" + times},
		{"ListAudit", "/audit", "actor=test&action=source.create&" + times},
		{"ListAudit", "/audit", ""},
		{"ListIncidents", "/incidents", "state=closed&handler=pot"},
		{"ListIncidents", "/incidents", ""},
	} {
		page := rig.Read[struct {
			Items []any
			Next  *string
		}](t, w.Must(t, 200, list.id, list.path+"?limit=1&"+list.filters, ""))
		if len(page.Items) != 1 || page.Next == nil {
			t.Fatalf("%s?%s has %d items and no next page, want one and one", list.path, list.filters, len(page.Items))
		}
		w.Must(t, 200, list.id, list.path+"?limit=500&"+list.filters+"&cursor="+*page.Next, "")
		for _, other := range []struct{ id, path string }{
			{"ListMessages", "/messages?"},
			{"ListDeliveries", "/deliveries?"},
			{"ListAttempts", "/attempts?"},
			{"ListOutcomes", "/outcomes?"},
			{"ListQuarantine", "/quarantine?"},
			{"ListAudit", "/audit?"},
			{"ListIncidents", "/incidents?"},
			{"LookUp", "/lookup?key=m0&"},
		} {
			if other.id != list.id {
				w.Must(t, 400, other.id, other.path+"cursor="+*page.Next, "")
			}
		}
	}
	w.Must(t, 422, "ListMessages", "/messages?expression=body.n+%3D%3D", "")
	w.Must(t, 200, "ListMessages", "/messages?biz_key=b&ordering_key=o&message_id=m0", "")
	w.Must(t, 200, "ExportMessages", "/export/messages?source=shop&delivered_from=2001-01-01T00:00:00Z&text=N", "")
	w.Must(t, 422, "ExportMessages", "/export/messages?handler="+nobody, "")
	w.Must(t, 200, "ListAttempts", "/attempts?message="+numbers[0], "")
	w.Must(t, 200, "ListAudit", "/audit?object=shop", "")
	if found := rig.Read[client.FoundList](t,
		w.Must(t, 200, "LookUp", "/lookup?key=m0&limit=1", "")); len(found.Items) != 1 {
		t.Errorf("the look-up found %+v", found)
	}
	causes := rig.Read[client.ParkedCauseList](t, w.Must(t, 200, "ListParkedCauses", "/parked?handler=pot", "")).Items
	if len(causes) != 1 || causes[0].Deliveries.Count != count || *causes[0].ResponseBody != "no coffee here" {
		t.Errorf("the causes are %+v", causes)
	}
	w.Must(t, 422, "ListParkedCauses", "/parked?handler="+nobody, "")
	w.Must(t, 200, "GetStats", "/stats?minutes=60", "")
	w.Must(t, 200, "GetSystem", "/system", "")
	w.Must(t, 200, "ListFindings", "/findings", "")
	w.Must(t, 200, "ListSafeguards", "/safeguards", "")
	w.Must(t, 204, "AcceptFinding", "/safeguards/accept", `{"id": "no_spool"}`)
	w.Must(t, 404, "AcceptFinding", "/safeguards/accept", `{"id": "x"}`)
	pair := `{"source": {"name": "pair", "provider": "none"}, "url": "` + taker.URL + `"}`
	w.Must(t, 200, "ConnectProvider", "/connect", pair)
	w.Must(t, 409, "ConnectProvider", "/connect", pair)
	w.Must(t, 200, "ListIncidents", "/incidents?state=open&source=shop", "")
	w.Must(t, 422, "ListIncidents", "/incidents?handler="+nobody, "")
	w.Must(t, 200, "Tail", "/tail?since=2001-01-01T00:00:00Z&source=shop&handler=books&message_type=paid&status=DONE", "")

	// One message, one delivery.
	w.Must(t, 200, "GetMessage", "/messages/"+numbers[0], "")
	w.Must(t, 404, "GetMessage", "/messages/999999", "")
	w.Must(t, 200, "TrySubscription", "/handlers/try",
		`{"sources": ["shop"], "message_types": ["*"], "expression": "body.vip", "limit": 1}`)
	w.Must(t, 200, "GetMessageHead", "/messages/"+numbers[0]+"/head", "")
	w.Must(t, 404, "GetMessageHead", "/messages/999999/head", "")
	w.Must(t, 200, "GetMessageBody", "/messages/"+numbers[0]+"/body", "")
	w.Must(t, 404, "GetMessageBody", "/messages/999999/body", "")
	w.Must(t, 200, "GetTimeline", "/messages/"+numbers[0]+"/timeline", "")
	w.Must(t, 404, "GetTimeline", "/messages/999999/timeline", "")
	w.Must(t, 200, "ReplayMessage", "/messages/"+numbers[0]+"/replay",
		`{"handlers": ["books"], "reason": "a test", "note": "of the contract"}`)
	w.Must(t, 409, "ReplayMessage", "/messages/"+numbers[0]+"/replay", `{"handlers": ["pot"]}`)
	w.Must(t, 422, "ReplayMessage", "/messages/"+numbers[0]+"/replay", `{"handlers": ["nobody"]}`)
	w.Must(t, 200, "ReplayMessage", "/messages/"+numbers[0]+"/replay", `{"failed": true, "dry_run": true}`)
	w.Must(t, 409, "ReplayMessage", "/messages/"+numbers[0]+"/replay", `{"failed": true, "handlers": ["books"]}`)
	w.Must(t, 404, "ReplayMessage", "/messages/evt_1/replay", `{"failed": true}`)
	w.Must(t, 404, "ReplayMessage", "/messages/999999/replay", "")
	w.Must(t, 200, "SignAsProvider", "/messages/"+numbers[0]+"/as-provider", `{"url": "http://localhost:3000/hooks"}`)
	w.Must(t, 422, "SignAsProvider", "/messages/"+numbers[0]+"/as-provider", `{"url": "localhost"}`)
	noNumber := w.Must(t, 404, "SignAsProvider", "/messages/evt_1/as-provider", `{"url": "http://localhost:3000"}`)
	if detail := *rig.Read[client.Problem](t, noNumber).Detail; !strings.Contains(detail, "?message_id=evt_1") {
		t.Errorf("a provider's id in the path gets %q", detail)
	}
	w.Must(t, 404, "SignAsProvider", "/messages/999999/as-provider", `{"url": "http://localhost:3000/hooks"}`)
	w.Must(t, 200, "GetDelivery", "/deliveries/"+parked[0].ID, "")
	w.Must(t, 404, "GetDelivery", "/deliveries/999999.1", "")
	w.Must(t, 200, "GetDeliveryRequest", "/deliveries/"+parked[0].ID+"/request?to=http://localhost:3000/", "")
	w.Must(t, 200, "GetSentBody", fmt.Sprintf("/deliveries/%s/body?claim_seq=%d", parked[0].ID, parked[0].ClaimSeq), "")
	w.Must(t, 404, "GetSentBody", "/deliveries/999999.1/body", "")
	w.Must(t, 200, "TrySubscription", "/handlers/try", `{"message": "`+numbers[0]+`", "transform": "[body.n]"}`)
	w.Must(t, 200, "TrySubscription", "/handlers/try", `{"transform": "[body.missing]"}`)
	w.Must(t, 422, "TrySubscription", "/handlers/try", `{"transform": "[body."}`)
	w.Must(t, 404, "GetDeliveryRequest", "/deliveries/999999.1/request", "")
	w.Must(t, 422, "GetDeliveryRequest", "/deliveries/"+parked[0].ID+"/request?to=ftp://x", "")
	for n, id := range []string{"RetryDelivery", "DiscardDelivery", "FinishDelivery"} {
		path := strings.TrimPrefix(w.ByID[id].Path, "/api/v1")
		at := strings.Replace(path, "{id}", parked[n].ID, 1)
		w.Must(t, 409, id, at, `{"claim_seq": 1000000}`)
		w.Must(t, 422, id, at, `{}`)
		w.Must(t, 200, id, at, of(parked[n]))
		w.Must(t, 404, id, strings.Replace(path, "{id}", "999999.1", 1), `{"claim_seq": 1}`)
	}
	w.Must(t, 200, "GetTimeline", "/messages/"+parked[1].Message+"/timeline", "")
	w.Must(t, 200, "ListAudit", "/audit?message="+parked[1].Message, "")

	// The quarantine.
	answer := w.Must(t, 200, "ListRefusalReasons", "/quarantine/reasons?source=shop", "")
	reasons := rig.Read[client.RefusalReasonList](t, answer).Items
	if len(reasons) != 1 || reasons[0].Count.Count != 2 ||
		reasons[0].RefusedFor != "signature_mismatch" || reasons[0].Latest != refused[0].ID {
		t.Errorf("the reasons are %+v, want two requests with a wrong signature", reasons)
	}
	w.Must(t, 200, "GetQuarantined", "/quarantine/"+refused[0].ID, "")
	w.Must(t, 404, "GetQuarantined", "/quarantine/999999", "")
	page := rig.Read[client.VerifiedList](t, w.Must(t, 200, "VerifyQuarantine", "/quarantine/verify",
		`{"filter": {"source": "shop", "refused_for": "signature_mismatch",
		"from": "2001-01-01T00:00:00Z", "to": "2100-01-01T00:00:00Z"}, "dry_run": true, "limit": 1, "reason": "a test", `+
			`"note": "of the contract"}`))
	if len(page.Items) != 1 || page.Next == nil {
		t.Fatalf("verified %+v, want one and a next page", page)
	}
	w.Must(t, 400, "VerifyQuarantine", "/quarantine/verify", `{"filter": {"all": true}, "cursor": "`+*page.Next+`"}`)
	w.Must(t, 422, "VerifyQuarantine", "/quarantine/verify", `{"filter": {}}`)
	w.Must(t, 422, "VerifyQuarantine", "/quarantine/verify", `{"filter": {"all": true, "source": "shop"}}`)
	w.Must(t, 200, "VerifyQuarantine", "/quarantine/verify", `{"filter": {"ids": ["`+refused[0].ID+`"]}}`)
	w.Must(t, 204, "DeleteQuarantined", "/quarantine/"+refused[0].ID, "")
	w.Must(t, 404, "DeleteQuarantined", "/quarantine/"+refused[0].ID, "")

	// Listeners.
	laptop := `{"name": "laptop", "sources": ["shop"], "since": "2001-01-01T00:00:00Z", "to": "http://localhost:3000"}`
	listener := rig.Read[client.CreatedListener](t, w.Must(t, 201, "CreateListener", "/listeners", laptop))
	w.Must(t, 409, "CreateListener", "/listeners", laptop)
	w.Must(t, 200, "ListListeners", "/listeners", "")
	w.Must(t, 200, "PullMessages", "/listeners/laptop/pull", `{"cursor": "`+listener.Cursor+`", "max": 2, "wait": "1s"}`)
	w.Must(t, 422, "PullMessages", "/listeners/laptop/pull", `{"cursor": "x"}`)
	w.Must(t, 204, "DeleteListener", "/listeners/laptop", "")
	w.Must(t, 404, "DeleteListener", "/listeners/laptop", "")
	w.Must(t, 404, "PullMessages", "/listeners/laptop/pull", `{"cursor": "`+listener.Cursor+`"}`)

	// A service's outbox.
	service := rig.OpenShop(t, pgtest.New(t).URL)
	w.Must(t, 201, "CreateSource", "/sources", fmt.Sprintf(`{"name": "orders", "provider": "outbox", "secrets": [%q], `+
		`"settings": {"batch": 10, "keep": "1h"}}`, service.URL))
	w.Must(t, 422, "CreateSource", "/sources", `{"name": "more", "provider": "outbox", "secrets": ["http://127.0.0.1"]}`)
	w.Must(t, 422, "ChangeSource", "/sources/orders", `{"settings": {"batch": 0}}`)
	w.Must(t, 409, "ListTasks", "/sources/shop/tasks", "")
	w.Must(t, 200, "ListTasks", "/sources/orders/tasks", "")
	if _, err := service.Exec(t.Context(), `
INSERT INTO outbox_task (message_type, body, status, last_error) VALUES ('a', '', 'MANUAL_REQUIRED', 'a test'),
       ('b', '', 'MANUAL_REQUIRED', 'a test')`); err != nil {
		t.Fatal(err)
	}
	tasks := rig.Read[client.TaskList](t, w.Must(t, 200, "ListTasks", "/sources/orders/tasks?limit=1", ""))
	if len(tasks.Items) != 1 || tasks.Next == nil {
		t.Fatalf("the parked tasks are %+v, want one and a next page", tasks)
	}
	w.Must(t, 200, "ListTasks", "/sources/orders/tasks?cursor="+*tasks.Next, "")
	w.Must(t, 400, "ListTasks", "/sources/orders/tasks?cursor=x", "")
	for id, task := range map[string]string{"RetryTask": "retry", "DiscardTask": "discard"} {
		at := "/sources/orders/tasks/" + rig.Read[client.TaskList](t, w.Must(t, 200, "ListTasks", "/sources/orders/tasks",
			"")).Items[0].ID + "/" + task
		w.Must(t, 422, id, at, long)
		w.Must(t, 204, id, at, why)
		w.Must(t, 404, id, at, why)
	}

	// Jobs.
	w.Must(t, 200, "CreateJob", "/jobs", `{"action": "retry", "filter": {"handler": "pot"}, "dry_run": true}`)
	w.Must(t, 422, "CreateJob", "/jobs", `{"action": "retry", "filter": {}}`)
	w.Must(t, 200, "CreateJob", "/jobs", `{"action": "replay", "filter": {"status": "FAILED"}, "dry_run": true}`)
	w.Must(t, 422, "CreateJob", "/jobs", `{"action": "replay", "filter": {"failed": true}, "to_handler": "books"}`)
	var job client.Job
	rig.Eventually(t, "a job is cancelled before it is done", func() bool {
		job = rig.Read[client.Job](t, w.Must(t, 201, "CreateJob", "/jobs",
			`{"action": "replay", "pace": 1, "reason": "a test", "note": "of the contract",
			"to_handler": "books", "filter": {"status": "DONE", "source": "shop", "message_type": "paid", "from": `+
				`"2001-01-01T00:00:00Z", "to": "2100-01-01T00:00:00Z"}}`))
		w.Must(t, 200, "GetJob", "/jobs/"+job.ID, "")
		status, _ := w.Do(t, "CancelJob", "/jobs/"+job.ID+"/cancel", nil, why)
		return status == http.StatusOK
	})
	w.Must(t, 409, "CancelJob", "/jobs/"+job.ID+"/cancel", "")
	w.Must(t, 200, "ListAudit", "/audit?job="+job.ID, "")
	w.Must(t, 422, "ListAudit", "/audit?job="+nobody, "")
	w.Must(t, 200, "ListDeliveries", "/deliveries?skipped=true&job="+job.ID, "")
	w.Must(t, 422, "ListDeliveries", "/deliveries?job=999999", "")
	w.Must(t, 422, "ListDeliveries", "/deliveries?skipped=true", "")
	cause := `"filter": {"handler": "pot", "last_error_class": "status", "last_response_status": 418}`
	w.Must(t, 200, "CreateJob", "/jobs", `{"action": "retry", "dry_run": true, `+cause+`}`)
	cause = strings.Replace(cause, `{"`, `{"status": "DONE", "`, 1)
	w.Must(t, 422, "CreateJob", "/jobs", `{"action": "replay", "dry_run": true, `+cause+`}`)
	w.Must(t, 404, "GetJob", "/jobs/999999", "")
	w.Must(t, 404, "CancelJob", "/jobs/999999/cancel", "")
	w.Must(t, 201, "CreateJob", "/jobs", `{"action": "discard", "filter": {"all": true}}`)
	jobs := rig.Read[client.JobList](t, w.Must(t, 200, "ListJobs", "/jobs?limit=1", ""))
	if len(jobs.Items) != 1 || jobs.Next == nil {
		t.Fatalf("the jobs are %+v, want one and a next page", jobs)
	}
	w.Must(t, 200, "ListJobs", "/jobs?cursor="+*jobs.Next, "")
	w.Must(t, 400, "ListJobs", "/jobs?status=running&cursor="+*jobs.Next, "")

	// A pull handler.
	w.Must(t, 201, "CreateHandler", "/handlers", `{"name": "worker", "pull": true, "sources": ["mock"]}`)
	w.Must(t, 422, "CreateHandler", "/handlers", `{"name": "neither", "sources": ["mock"]}`)
	w.Must(t, 422, "ChangeHandler", "/handlers/worker", `{"pull": true, "url": "`+taker.URL+`"}`)
	w.Must(t, 422, "ChangeHandler", "/handlers/worker", `{"pull": false}`)
	w.Must(t, 422, "ChangeHandler", "/handlers/worker", `{"credentials": {"bearer": "b"}}`)
	w.Must(t, 201, "CreateToken", "/tokens", `{"name": "worker", "pull": "worker"}`)
	w.Must(t, 422, "CreateToken", "/tokens", `{"name": "pushed", "pull": "books"}`)
	w.Must(t, 422, "CreateToken", "/tokens", `{"name": "both", "pull": "worker", "role": "read"}`)
	w.Must(t, 422, "CreateToken", "/tokens", `{"name": "neither"}`)
	w.Must(t, 200, "TestSource", "/sources/mock/test", "")
	var pulled []client.PulledDelivery
	rig.Eventually(t, "a delivery is pulled", func() bool {
		pulled = rig.Read[client.PulledDeliveries](t, w.Must(t, 200, "PullDeliveries", "/handlers/worker/pull", "")).Items
		return len(pulled) > 0
	})
	claim := fmt.Sprintf(`{"id": %q, "claim_token": %q`, pulled[0].ID, pulled[0].ClaimToken)
	items := func(fields string) string { return `{"items": [` + claim + fields + `}]}` }
	w.Must(t, 409, "PullDeliveries", "/handlers/books/pull", "")
	w.Must(t, 404, "PullDeliveries", "/handlers/"+nobody+"/pull", "")
	w.Must(t, 200, "ExtendLeases", "/handlers/worker/extend", items(""))
	w.Must(t, 422, "ExtendLeases", "/handlers/worker/extend", items("}, "+claim))
	w.Must(t, 404, "ExtendLeases", "/handlers/"+nobody+"/extend", items(""))
	w.Must(t, 422, "ReportResults", "/handlers/worker/results", items(`, "result": "done", "retry_after": "1s"`))
	w.Must(t, 404, "ReportResults", "/handlers/"+nobody+"/results", items(`, "result": "done"`))
	w.Must(t, 200, "ReportResults", "/handlers/worker/results",
		items(`, "result": "retry", "retry_at": "2100-01-01T00:00:00Z", "reason": "a test", "response_status": 503`))

	erasureCases(t, w)

	w.Must(t, 201, "CreateToken", "/tokens",
		`{"name": "ann", "role": "read", "expires_at": "2100-01-01T00:00:00Z", "sources": ["s*"], "handlers": ["*"]}`)
	w.Must(t, 409, "CreateToken", "/tokens", `{"name": "ann", "role": "admin"}`)
	w.Must(t, 200, "ListTokens", "/tokens", "")
	w.Must(t, 204, "RevokeToken", "/tokens/ann", "")
	w.Must(t, 200, "ListTokens", "/tokens", "")
	w.Must(t, 404, "RevokeToken", "/tokens/"+nobody, "")
	w.Must(t, 201, "CreateSession", "/session", "")
	w.Must(t, 200, "GetSession", "/session", "")
	w.Must(t, 204, "EndSession", "/session", "")

	entries := `"sources": [{"name": "applied", "provider": "github", "secrets": ["***"]}],
		"handlers": [{"name": "applied", "url": "http://127.0.0.1:9", "sources": ["applied"]}]`
	w.Must(t, 200, "ApplyConfiguration", "/apply", `{"owner": "test", "reason": "a test", `+entries+`}`)
	w.Must(t, 200, "ExportConfiguration", "/export", "")
	w.Must(t, 422, "ApplyConfiguration", "/apply", `{"owner": "test", "prune": true}`)
	w.Must(t, 200, "ApplyConfiguration", "/apply", `{"owner": "test", "prune": true, "sources": []}`)

	gapOperations(t, w, stripe)
	tenantOperations(t, w)
	refuseAll(t, w)
	w.Must(t, 204, "DeleteHandler", "/handlers/pot?discard_unfinished=true", "")
	w.Must(t, 404, "DeleteHandler", "/handlers/pot", "")
	w.Must(t, 204, "DeleteSource", "/sources/other?discard_unfinished=true", "")
	w.Must(t, 404, "DeleteSource", "/sources/other", "")

	for _, o := range w.Contract.Operations() {
		want := []int{200, http.StatusUnauthorized}
		if strings.Contains(o.Path, "{") {
			want = append(want, http.StatusNotFound)
		}
		if o.Body || o.Query {
			want = append(want, http.StatusBadRequest)
		}
		hasOnlyBoolean := o.ID == "DeleteHandler" || o.ID == "DeleteSource" // no value of it is out of range
		if (o.Body || o.Query) && !hasOnlyBoolean {
			want = append(want, http.StatusUnprocessableEntity)
		}
		for _, status := range want {
			matches := func(got int) bool { return got == status || (status == 200 && got/100 == 2) }
			if !slices.ContainsFunc(w.Seen[o.ID], matches) {
				t.Errorf("%s (%s %s): this test has no case that is answered %d", o.ID, o.Method, o.Path, status)
			}
		}
	}
}

// refuseAll asks each operation without a token, and with everything that its parameters and body don't allow.
func refuseAll(t *testing.T, w *rig.OperatorsWorld) {
	t.Helper()
	for _, o := range w.Contract.Operations() {
		path := strings.TrimPrefix(o.Path, "/api/v1")
		// A request that can't be right is refused before anything is looked for.
		at := strings.NewReplacer("{id}", "999999.1", "{name}", "x", "{secret}", "x").Replace(path)
		if status, text := w.Do(t, o.ID, at, func(r *http.Request) { r.Header.Del("Authorization") },
			""); status != http.StatusUnauthorized {
			t.Errorf("%s without a token = %d %s", o.ID, status, text)
		}
		if strings.Contains(path, "{") && !o.Body {
			for _, odd := range []string{"%00", "%ff", "-1", "1e3", "0x1", "%27", "%2F", "%20", "ä", strings.Repeat("9", 5000)} {
				at := strings.NewReplacer("{id}", odd, "{name}", odd, "{secret}", odd).Replace(path)
				if status, text := w.Do(t, o.ID, at, nil, ""); status != http.StatusNotFound {
					t.Errorf("%s %.80s = %d %s, want 404", o.ID, at, status, text)
				}
			}
		}
		for _, bad := range w.Contract.BadRequests(o, 1<<20) {
			change := func(r *http.Request) {
				r.URL.RawQuery = bad.Query
				switch bad.ContentType {
				case "":
				case "-":
					r.Header.Del("Content-Type")
				default:
					r.Header.Set("Content-Type", bad.ContentType)
				}
			}
			status, text := w.Do(t, o.ID, at, change, bad.Body)
			problem := rig.Read[client.Problem](t, text)
			named := bad.Field == "" || slices.ContainsFunc(problem.Errors, func(e client.FieldError) bool {
				return strings.HasPrefix(e.Field, bad.Field) && e.Detail != ""
			})
			if !slices.Contains(bad.Statuses, status) || !named {
				t.Errorf("%s, %s: %d %.300s, want one of %v that names %q", o.ID, bad.Name, status, text, bad.Statuses, bad.Field)
			}
			if bytes.Contains(text, []byte("json:")) || bytes.Contains(text, []byte("SQLSTATE")) {
				t.Errorf("%s, %s: the answer tells of the inside: %s", o.ID, bad.Name, text)
			}
		}
	}
}

// tenantOperations has the cases of TestContractOfEveryOperation for a handler's tenants.
func tenantOperations(t *testing.T, w *rig.OperatorsWorld) {
	t.Helper()
	w.Must(t, 422, "ChangeSource", "/sources/shop", `{"tenant_key": "{header:X-Signature}"}`)
	w.Must(t, 200, "ChangeSource", "/sources/shop", `{"tenant_key": "{json:shop}"}`)
	w.Must(t, 201, "CreateHandler", "/handlers", `{"name": "fair", "pull": true, "sources": ["shop"], "tenant_rate": 1}`)
	w.Must(t, 422, "ChangeHandler", "/handlers/fair", `{"tenant_rate": 0.0001}`)
	w.Must(t, 422, "ChangeHandler", "/handlers/fair", `{"delay": "1h", "max_age": "1h"}`)
	w.Must(t, 422, "ChangeHandler", "/handlers/fair", `{"latest_only": true}`)
	rig.PostToShop(t, w.Instance, `{"shop": "big"}`, "of a tenant")
	w.Must(t, 200, "ListWaitingTenants", "/handlers/fair/tenants", "")
	w.Must(t, 404, "ListWaitingTenants", "/handlers/x/tenants", "")
	w.Must(t, 204, "ReleaseTenant", "/handlers/fair/tenants/release", `{"tenant": "big", "reason": "a test"}`)
	w.Must(t, 409, "ReleaseTenant", "/handlers/fair/tenants/release", `{"tenant": "small"}`)
	w.Must(t, 409, "ReleaseTenant", "/handlers/books/tenants/release", `{"tenant": "big"}`)
	w.Must(t, 200, "DismissOrder", "/handlers/books/order/dismiss", `{"reason": "a test"}`)
	w.Must(t, 404, "DismissOrder", "/handlers/x/order/dismiss", "")
	w.Must(t, 404, "ReleaseTenant", "/handlers/x/tenants/release", `{"tenant": "big"}`)
}

// gapOperations sends the requests of the gap check for TestContractOfEveryOperation.
func gapOperations(t *testing.T, w *rig.OperatorsWorld, f *eventstest.Fake) {
	t.Helper()
	source := rig.ListedSource(f, "listed")
	source["gap_types"] = []string{"*"}
	body, _ := json.Marshal(source)
	w.Must(t, 201, "CreateSource", "/sources", string(body))
	f.Add(2, time.Now().Add(-time.Hour), time.Second, "")
	const gaps = "/sources/listed/gaps"
	since := fmt.Sprintf(`{"since": %q, "reason": "a test"}`, time.Now().Add(-2*time.Hour).Format(time.RFC3339))
	create := func() string {
		return gaps + "/checks/" + rig.Read[client.GapCheck](t, w.Must(t, 201, "CreateGapCheck", gaps+"/checks", since)).ID
	}
	check := create()
	rig.Eventually(t, "the check is done", func() bool {
		return rig.Read[client.GapCheck](t, w.Must(t, 200, "GetGapCheck", check, "")).Status == client.JobDone
	})
	w.Must(t, 409, "CancelGapCheck", check+"/cancel", "")
	w.Must(t, 404, "GetGapCheck", strings.Replace(check, "listed", "shop", 1), "")
	w.Must(t, 404, "CancelGapCheck", strings.Replace(check, "listed", "shop", 1)+"/cancel", "")
	w.Must(t, 200, "ListGaps", "/gaps", "")
	w.Must(t, 200, "GetGaps", gaps, "")
	w.Must(t, 200, "GetGaps", "/sources/shop/gaps", "")
	page := rig.Read[client.GapEventList](t, w.Must(t, 200, "ListGapEvents", gaps+"/events?limit=1", ""))
	page = rig.Read[client.GapEventList](t, w.Must(t, 200, "ListGapEvents", gaps+"/events?cursor="+*page.Next, ""))
	if len(page.Items) != 1 || page.Items[0].MessageID != f.ID(1) {
		t.Errorf("the second page of missing events is %+v", page)
	}
	w.Must(t, 400, "ListGapEvents", gaps+"/events?cursor=x", "")
	w.Must(t, 200, "DismissGaps", gaps+"/dismiss", `{"reason": "a test"}`)
	w.Must(t, 404, "DismissGaps", "/sources/x/gaps/dismiss", "")
	w.Must(t, 404, "CreateGapCheck", "/sources/x/gaps/checks", "")
	w.Must(t, 409, "CreateGapCheck", "/sources/shop/gaps/checks", "")
	w.Must(t, 409, "CreateGapCheck", gaps+"/checks", `{"until": "2001-01-01T00:00:00Z"}`)
	for _, wrong := range []string{
		`{"store": true, "dry_run": true}`, `{"refused": true}`, `{"until": "2999-01-01T00:00:00Z"}`,
		`{"since": "2999-01-01T00:00:00Z"}`,
	} {
		w.Must(t, 422, "CreateGapCheck", gaps+"/checks", wrong)
	}
	f.OnRequest(func(r *http.Request) { <-r.Context().Done() })
	w.Must(t, 200, "CancelGapCheck", create()+"/cancel", "")
	w.Must(t, 204, "DeleteSource", "/sources/listed", "")
}
