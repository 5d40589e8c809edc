//go:build system

package sources_test

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/providers"
)

// TestQuarantineAfterAWrongSecret: a source has the wrong secret, so all its requests are refused. After the fix they
// are verified again and delivered, as if they had been accepted when they arrived.
func TestQuarantineAfterAWrongSecret(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	taker := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, i, "books", taker.URL, nil)
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{"a typing error"}}, nil)
	post := func(id string, want int) http.Header {
		t.Helper()
		status, header, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, id, []byte(`{"id":"`+id+`"}`))
		if err != nil || status != want {
			t.Fatalf("%s was answered %d, %v, want %d", id, status, err, want)
		}
		return header
	}
	for _, id := range []string{"m1", "m2", "m3"} {
		post(id, http.StatusUnauthorized)
	}
	refused := i.Quarantined(t, 3)
	for _, q := range refused {
		if q.RefusedFor != "signature_mismatch" || q.Source != "shop" || q.Client != "127.0.0.1" || q.Method != "POST" {
			t.Errorf("quarantined %+v", q)
		}
	}
	// They came days ago, when there were no partitions yet.
	w.Exec(t, `UPDATE quarantine SET received_at = received_at - interval '3 days'`)

	all := map[string]any{"all": true}
	if still := i.Verify(t, map[string]any{"filter": all}); len(still) != 3 || still[0].Genuine ||
		*still[0].RefusedFor != "signature_mismatch" {
		t.Fatalf("with the wrong secret: %+v", still)
	}
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{rig.ShopSecret}}, nil)
	if plan := i.Verify(t, map[string]any{"filter": all, "dry_run": true}); len(plan) != 3 || !plan[0].Genuine ||
		len(plan[0].Messages) != 0 {
		t.Fatalf("the dry run says %+v", plan)
	}
	i.Quarantined(t, 3)
	again := post("m2", http.StatusOK) // the provider was faster

	verified := i.Verify(t, map[string]any{"filter": map[string]any{
		"source":      "shop",
		"refused_for": "signature_mismatch",
	}, "reason": "the secret is fixed"})
	if len(verified) != 3 {
		t.Fatalf("verified %+v", verified)
	}
	for n, v := range verified {
		if !v.Genuine || len(v.Messages) != 1 || v.Duplicate != (n == 1) {
			t.Fatalf("verified %+v", v)
		}
	}
	if got := verified[1].Messages[0]; got != again.Get("Inbox-Message") {
		t.Errorf("the duplicate is of message %s, want %s", got, again.Get("Inbox-Message"))
	}
	i.Quarantined(t, 0)
	rig.Eventually(t, "all three are delivered", func() bool { return taker.Distinct() == 3 })

	// It is listed in its original position, by number and by time.
	first := verified[0]
	if first.Messages[0] != first.Request.ID {
		t.Errorf("message %s was request %s", first.Messages[0], first.Request.ID)
	}
	var list client.MessageList
	i.Call(t, http.MethodGet, "/messages?to="+time.Now().Add(-24*time.Hour).UTC().Format(time.RFC3339), nil, &list)
	if len(list.Items) != 2 || list.Items[1].MessageID != "m1" ||
		!list.Items[1].ReceivedAt.Equal(refused[2].ReceivedAt.Add(-72*time.Hour)) {
		t.Errorf("the messages of three days ago are %+v", list.Items)
	}
	post("m1", http.StatusOK) // its key is there
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 3 {
		t.Errorf("%d messages, want 3", n)
	}
	rig.Eventually(t, "everything is recorded", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	story := rig.TimelineOf(t, i, first.Messages[0])
	for _, want := range []string{"quarantined", "verified", "stored", "acted", "done"} {
		if story.Of(client.EventKind(want)) != 1 {
			t.Errorf("the timeline has not one %s:\n%s", want, story)
		}
	}
	w.CheckClean(t)
}

// TestQuarantineKeepsTheOrder: of two refused messages about one business fact the first one counts.
func TestQuarantineKeepsTheOrder(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", rig.NewDownstream(t, nil).URL, nil)
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{
		"secrets": []string{"a typing error"},
		"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "message_id": []string{"{header:X-Id}"},
			"message_type": []string{"{header:X-Type}"}, "biz_key": map[string]any{
				"types": []string{"paid"}, "from": "{json:order}",
			},
		},
	}, nil)
	for n, id := range []string{"first", "second"} {
		if status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, id,
			[]byte(`{"order":"1001"}`)); status != http.StatusUnauthorized {
			t.Fatal(status, err)
		}
		i.Quarantined(t, n+1)
	}
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{rig.ShopSecret}}, nil)
	verified := i.Verify(t, map[string]any{"filter": map[string]any{"all": true}})
	if len(verified) != 2 || !verified[0].Genuine || !verified[1].Genuine {
		t.Fatalf("verified %+v", verified)
	}
	var list client.MessageList
	i.Call(t, http.MethodGet, "/messages?biz_key=1001", nil, &list)
	if len(list.Items) != 2 || list.Items[0].Status != "DUPLICATE" || list.Items[0].MessageID != "second" ||
		*list.Items[0].DuplicateOf != list.Items[1].ID {
		t.Errorf("the messages are %+v, want the second as a duplicate of the first", list.Items)
	}
	rig.Eventually(t, "the first is delivered", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
}

// TestQuarantineKeepsTheClock: a request is verified again as of its arrival time. So it hasn't become too old, and
// one that was too old still is. A forged request with an old time gets a different reason.
func TestQuarantineKeepsTheClock(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "stripe", "provider": "stripe", "secrets": []string{"whsec_official"},
	}, nil)
	for _, sent := range []struct{ id, secret string }{
		{"forged", "whsec_another"}, {"late", "whsec_official"}, {"late too", "whsec_official"},
	} {
		body := []byte(`{"id":"` + sent.id + `","type":"t"}`)
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, i.Public+"/in/stripe", bytes.NewReader(body))
		request.Header.Set("Stripe-Signature", rig.StripeSignature(sent.secret, time.Now().Add(-time.Hour), body))
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
	}
	refused := i.Quarantined(t, 3)
	if refused[0].RefusedFor != "timestamp_too_old" || refused[2].RefusedFor != "signature_mismatch" {
		t.Fatalf("refused are %+v", refused)
	}
	w.Exec(t, `UPDATE quarantine SET received_at = received_at - interval '1 hour' WHERE id::text = $1`, refused[0].ID)
	verified := i.Verify(t, map[string]any{"filter": map[string]any{"all": true}})
	if verified[1].Genuine || *verified[1].RefusedFor != "timestamp_too_old" || !verified[2].Genuine {
		t.Errorf("verified %+v", verified)
	}
}

// TestQuarantineOfUnstorableRequests: genuine requests without an id, or with a value that PostgreSQL refuses, are
// kept separately. They are stored once the source or the table is fixed.
func TestQuarantineOfUnstorableRequests(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	w.Exec(t, `ALTER TABLE inbox_message ADD CONSTRAINT no_poison CHECK (message_id <> 'poison')`)
	for _, id := range []string{"", "", "poison"} {
		if status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, id,
			[]byte(`{"number": `+fmt.Sprint(time.Now().UnixNano())+`}`)); err != nil ||
			status != http.StatusUnprocessableEntity {
			t.Fatalf("the id %q was answered %d, %v", id, status, err)
		}
	}
	var reasons []string
	for _, q := range i.Quarantined(t, 3) {
		reasons = append(reasons, q.RefusedFor)
	}
	if want := []string{"refused", "no_message_id", "no_message_id"}; !slices.Equal(reasons, want) {
		t.Fatalf("refused for %v, want %v", reasons, want)
	}
	if still := i.Verify(t, map[string]any{"filter": map[string]any{"refused_for": "refused"}}); len(still) != 1 ||
		*still[0].RefusedFor != "refused" {
		t.Fatalf("the poison is %+v", still)
	}
	w.Exec(t, `ALTER TABLE inbox_message DROP CONSTRAINT no_poison`)
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"settings": map[string]any{
		"signature": map[string]any{"in": "header:X-Signature"}, "message_id": []string{"{header:X-Id}", "{json:number}"},
	}}, nil)
	for _, v := range i.Verify(t, map[string]any{"filter": map[string]any{"source": "shop"}}) {
		if !v.Genuine || v.Duplicate {
			t.Errorf("verified %+v", v)
		}
	}
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 3 {
		t.Errorf("%d messages, want 3", n)
	}
	w.CheckClean(t)
}

// TestQuarantineOfUnknownAddresses: the provider's addresses have changed, so its requests are refused before
// verification. After the list is fixed, requests without the password are still refused.
func TestQuarantineOfUnknownAddresses(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Call(t, http.MethodPost, "/sources", map[string]any{"name": "carrier", "provider": "none", "access": map[string]any{
		"networks": []string{"198.51.100.0/24"}, "path_token": "a-token-of-the-carrier", "username": "carrier",
		"password": "planted",
	}}, nil)
	for _, password := range []string{"planted", "another"} {
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, i.Public+"/in/carrier/a-token-of-the-carrier",
			strings.NewReader(`{"parcel": 1}`))
		request.SetBasicAuth("carrier", password)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusForbidden {
			t.Fatalf("answered %d", response.StatusCode)
		}
	}
	if refused := i.Quarantined(t, 2); refused[0].RefusedFor != "address" || refused[0].BodySize != 13 {
		t.Fatalf("quarantined %+v", refused[0])
	}
	all := map[string]any{"filter": map[string]any{"all": true}}
	if still := i.Verify(t, all); still[0].Genuine || *still[0].RefusedFor != "address" {
		t.Errorf("with the old list: %+v", still)
	}
	i.Call(t, http.MethodPatch, "/sources/carrier", map[string]any{
		"access": map[string]any{"networks": []string{"127.0.0.1"}},
	}, nil)
	if now := i.Verify(t, all); !now[0].Genuine || now[1].Genuine || *now[1].RefusedFor != "basic_auth" {
		t.Errorf("with the new list: %+v", now)
	}
	if rows := w.Dump(t); strings.Contains(rows, "a-token-of") || strings.Contains(rows, "planted") ||
		strings.Contains(rows, "Y2Fycmllcjpw") {
		t.Error("a row has the token or the password")
	}
}

// TestSourcesThatRefuseOrAreSilent: the scheme of a source was guessed wrongly, and another has not been heard for too
// long. Both raise a metric, whichever instances the requests came to.
func TestSourcesThatRefuseOrAreSilent(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	ingress := func(cfg *gateway.Config) { cfg.Settings.Roles = []string{"ingest", "admin"} }
	leader := w.Start(t)
	instances := []*rig.Instance{w.Start(t, ingress), w.Start(t, ingress)}
	rig.RegisterShop(t, leader)
	for name, after := range map[string]string{"quiet": "1ms", "rare": "8760h"} {
		leader.Call(t, http.MethodPost, "/sources", map[string]any{
			"name": name, "provider": "none", "access": rig.OpenURL, "silent_after": after,
		}, nil)
	}
	for n := range 16 {
		i := instances[n%2]
		rig.Eventually(t, "the source is known", func() bool {
			request := rig.ShopRequest(t.Context(), i.Public, fmt.Sprint(n), []byte("{}"))
			if n >= 4 {
				request.Header.Del("X-Signature")
			}
			response, err := http.DefaultClient.Do(request)
			if err != nil {
				t.Fatal(err)
			}
			_ = response.Body.Close()
			return response.StatusCode != http.StatusNotFound
		})
	}
	want := []string{
		`inboxd_source_refused_ratio{source="shop"} 0.75`, `inboxd_source_refusing{source="shop"} 1`,
		`inboxd_source_silent{source="shop"} 0`,
		`inboxd_source_refusing{source="rare"} 0`, `inboxd_source_silent{source="rare"} 0`,
		`inboxd_source_silent{source="quiet"} 1`,
	}
	text := ""
	leader.Reported(t, "the leader tells of both", func() bool {
		text = rig.Scrape(t, leader)
		return !slices.ContainsFunc(want, func(line string) bool { return !strings.Contains(text, line+"\n") })
	})
	if quiet := leader.Metric(t, `inboxd_source_quiet_seconds{source="shop"}`); quiet < 0 || quiet > 60 {
		t.Errorf("the shop has been quiet for %v s", quiet)
	}
	var stats client.Stats
	// Each instance has seen the same ratio, so the metric doesn't show that both have reported.
	rig.Eventually(t, "all requests are counted", func() bool {
		instances[1].Call(t, http.MethodGet, "/stats", nil, &stats)
		return len(stats.Sources) == 3 && stats.Sources[2].Accepted+stats.Sources[2].Refused >= 16
	})
	if len(stats.Sources) != 3 || !stats.Sources[0].Silent || stats.Sources[2].Accepted != 4 ||
		stats.Sources[2].Refused != 12 || stats.Sources[2].LastAccepted == nil {
		t.Errorf("the statistics have %+v", stats.Sources)
	}
}

// TestQuarantineCommands runs the quarantine commands as an operator does.
func TestQuarantineCommands(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	for n := range 3 {
		request := rig.ShopRequest(t.Context(), i.Public, fmt.Sprint("m", n), []byte(`{}`))
		request.URL.RawQuery = "token=planted&planted"
		request.Header.Set("X-Signature", "planted")
		request.Header.Set("Authorization", "planted")
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
	}
	i.Quarantined(t, 3)
	var found client.QuarantineList
	if err := json.Unmarshal([]byte(i.Command(t, 0, "quarantine", "list", "--source", "shop", "--refused-for",
		"malformed_signature", "--json")), &found); err != nil || len(found.Items) != 3 {
		t.Fatalf("the list is %+v, %v", found, err)
	}
	id := found.Items[0].ID
	shown := i.Command(t, 0, "quarantine", "get", id)
	if strings.Contains(shown, "planted") || !strings.Contains(shown, "token=***&***") ||
		!strings.Contains(shown, "X-Type") {
		t.Errorf("the request is shown as\n%s", shown)
	}
	if out := i.Command(t, 0, "quarantine", "verify", "--source", "shop", "--dry-run"); !strings.Contains(out,
		"still refused: malformed_signature  3") {
		t.Errorf("the dry run printed\n%s", out)
	}
	i.Command(t, 0, "quarantine", "delete", id)
	i.Command(t, rig.ExitNotFound, "quarantine", "delete", id)
	i.Command(t, rig.ExitNotFound, "quarantine", "get", id)
	i.Expect(t, 1, "quarantine verify --source shop --wait", "still refused")
	i.Command(t, rig.ExitNotFound, "quarantine", "verify", id)
	i.Command(t, rig.ExitUsage, "quarantine", "verify")
	i.Command(t, rig.ExitUsage, "quarantine", "verify", id, "--all")
	i.Quarantined(t, 2)
}

// A subscription of SNS waits for an operator: its confirmation is answered, shown in quarantine with the URL to open,
// and never a message. A forged one isn't there to be confirmed.
func TestSubscriptionWaitsForAnOperator(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Command(t, 0, "sources", "create", "topic", "--provider", "aws-sns", "--mock")
	verifier, _, err := gateway.LoadVerifier(
		t.Context(), w.URL, &gateway.SecretSettings{SecretKeys: rig.SecretKeys}, &gateway.CatalogSettings{}, "topic",
	)
	if err != nil {
		t.Fatal(err)
	}
	const link = "https://sns.eu-central-1.amazonaws.com/?Action=ConfirmSubscription&Token=t1"
	body := `{"Type": "SubscriptionConfirmation", "MessageId": "m1", "Token": "t1", "Message": "You have chosen to ` +
		`subscribe",
		"TopicArn": "arn:aws:sns:eu-central-1:123456789012:orders", "SubscribeURL": "` + link +
		`", "Timestamp": "2020-11-30T08:00:00.000Z",
		"SignatureVersion": "2", "Signature": "$signature", "SigningCertURL": ` +
		`"https://sns.eu-central-1.amazonaws.com/trial.pem"}`
	for _, forge := range []bool{true, false} {
		signed, err := verifier.Sign(providers.Draft{Path: "/in/topic", Body: []byte(body), Now: time.Now(), Forge: forge})
		if err != nil {
			t.Fatal(err)
		}
		if status := i.PostSigned(t, signed); (forge && status != http.StatusUnauthorized) || (!forge && status/100 != 2) {
			t.Fatalf("forged: %t, answered %d", forge, status)
		}
	}
	if n := w.Count(t, `SELECT count(*) FROM quarantine WHERE refused_for = 'needs_confirmation'`); n != 1 {
		t.Errorf("%d confirmations were stored before the answer, want 1", n)
	}
	for _, q := range i.Quarantined(t, 2) {
		if q.RefusedFor != "needs_confirmation" {
			continue
		}
		if shown := i.Command(t, 0, "quarantine", "get", q.ID, "--body"); !strings.Contains(shown, link) {
			t.Errorf("the operator sees %s", shown)
		}
	}
	if verified := i.Verify(t,
		map[string]any{"filter": map[string]any{"refused_for": "needs_confirmation"}}); len(verified) != 1 ||
		*verified[0].RefusedFor != "handshake" {
		t.Errorf("verified again: %+v, want one that is a handshake", verified)
	}
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 0 {
		t.Errorf("%d messages were stored, want none", n)
	}
}

// TestQuarantineOfManyItems: all messages of a refused request are accepted together, in order.
func TestQuarantineOfManyItems(t *testing.T) {
	t.Parallel()
	const items = 1500 // more than one statement stores
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "bulk", "provider": "hmac", "secrets": []string{"a typing error"}, "settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature", "encoding": "hex"}, "items": "json:events",
			"message_id": []string{"{json:id}"},
		},
	}, nil)
	var body strings.Builder
	for n := range items {
		fmt.Fprintf(&body, `,{"id":"e%d"}`, n)
	}
	text := `{"events":[` + body.String()[1:] + `]}`
	mac := hmac.New(sha256.New, []byte("right"))
	_, _ = mac.Write([]byte(text))
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, i.Public+"/in/bulk", strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("X-Signature", hex.EncodeToString(mac.Sum(nil)))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	if response.StatusCode != http.StatusUnauthorized {
		t.Fatalf("answered %d", response.StatusCode)
	}
	i.Quarantined(t, 1)
	i.Call(t, http.MethodPatch, "/sources/bulk", map[string]any{"secrets": []string{"right"}}, nil)
	verified := i.Verify(t, map[string]any{"filter": map[string]any{"all": true}})
	if len(verified) != 1 || !verified[0].Genuine || len(verified[0].Messages) != items {
		t.Errorf("verified %.300v", verified)
	}
	inOrder := w.Count(t, `
SELECT count(*) FROM (SELECT message_id, row_number() OVER (ORDER BY id) AS n FROM inbox_message) AS m
WHERE message_id = 'e' || n - 1`)
	if inOrder != items {
		t.Errorf("%d of %d messages have their place", inOrder, items)
	}
}

// TestQuarantineShowsNoSecret: Flutterwave's v3, whose header is the secret itself, reaches a source for v4.
func TestQuarantineShowsNoSecret(t *testing.T) {
	t.Parallel()
	const secret, later = "the-secret-hash-of-today", "the-secret-hash-of-tomorrow"
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "pay", "provider": "flutterwave", "variant": "v4-by-payment", "secrets": []string{secret},
	}, nil)
	i.PostSigned(t, &providers.Request{
		Method: http.MethodPost, Path: "/in/pay", Body: []byte("{}"),
		Header: http.Header{"Verif-Hash": {secret}, "X-Note": {"hash=" + later}, "X-Shop": {"north"}},
	})
	id := i.Quarantined(t, 1)[0].ID

	if w.Count(t, `SELECT count(*) FROM quarantine WHERE position($1::bytea IN headers) > 0`, []byte(secret)) != 0 {
		t.Error("the secret is stored in plain text")
	}
	shown := i.Command(t, 0, "quarantine", "get", id, "--json")
	if strings.Contains(shown, secret) || !strings.Contains(shown, later) || !strings.Contains(shown, "north") {
		t.Errorf("only the secret should be masked:\n%s", shown)
	}

	i.Call(t, http.MethodPatch, "/sources/pay", map[string]any{"secrets": []string{later}}, nil)
	if shown := i.Command(t, 0, "quarantine", "get", id, "--json"); strings.Contains(shown, later) {
		t.Errorf("a header shows the secret that the source has got since:\n%s", shown)
	}
}

// TestMessageKeepsNoSecret: the request is authentic, and a further header repeats the secret.
func TestMessageKeepsNoSecret(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	request := rig.ShopRequest(t.Context(), i.Public, "m1", []byte("{}"))
	request.Header.Set("X-Shop-Hash", "v1="+rig.ShopSecret)
	request.Header.Set("X-Shop", "north")
	i.PostSigned(t, &providers.Request{
		Method: http.MethodPost, Path: "/in/shop", Header: request.Header, Body: []byte("{}"),
	})

	const stored = `SELECT count(*) FROM inbox_message WHERE position($1::bytea IN headers) > 0`
	if w.Count(t, stored, []byte("north")) != 1 || w.Count(t, stored, []byte(rig.ShopSecret)) != 0 {
		t.Error("the message should have every header except the one with the secret")
	}
}
