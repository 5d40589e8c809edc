//go:build system

package sources_test

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/providers"
)

// taker is a handler that keeps the bodies it got.
type taker struct {
	*rig.Downstream
	mu     sync.Mutex
	bodies []string
}

func newTaker(t *testing.T) *taker {
	t.Helper()
	b := &taker{}
	b.Downstream = rig.NewDownstream(t, func(_ http.ResponseWriter, _ *http.Request, body []byte) {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.bodies = append(b.bodies, string(body))
	})
	return b
}

func (b *taker) took(bodies ...string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	got := slices.Sorted(slices.Values(b.bodies))
	return slices.Equal(got, slices.Sorted(slices.Values(bodies)))
}

// A provider sends a different body under the id of a stored message. It gets a 200, so the body is kept once in
// quarantine, until an operator delivers it. The message's timeline shows it.
func TestAnotherBodyIsKept(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	books := newTaker(t)
	rig.RegisterHandler(t, i, "books", books.URL, nil)

	const first, second = `{"amount": 1}`, `{"amount": 2}`
	message := i.MustPost(t, "m1", first)
	if same := i.MustPost(t, "m1", first); same != message {
		t.Fatalf("the same again became message %s, want %s", same, message)
	}
	i.Quarantined(t, 0)
	for range 3 {
		if other := i.MustPost(t, "m1", second); other != message {
			t.Fatalf("the other body became message %s, want %s", other, message)
		}
	}
	kept := i.Quarantined(t, 1)[0]
	from := []string{message}
	if kept.RefusedFor != "different_body" || kept.BodySize != len(second) ||
		kept.DifferentFrom == nil || !slices.Equal(*kept.DifferentFrom, from) {
		t.Errorf("in quarantine is %+v", kept)
	}
	if body := i.Command(t, 0, "quarantine", "get", kept.ID, "--body"); body != second {
		t.Errorf("kept is %s, want %s", body, second)
	}
	story := i.Command(t, 0, "messages", "timeline", message)
	if !strings.Contains(story, "inboxd quarantine verify "+kept.ID) {
		t.Errorf("the timeline doesn't say how the other body is delivered:\n%s", story)
	}
	if n := i.Metric(t, `inboxd_messages_duplicate_total{body="different",source="shop"}`); n != 3 {
		t.Errorf("%v duplicates count as different, want 3", n)
	}

	// Verifying the requests that were refused for a wrong secret doesn't deliver it.
	out := i.Command(t, 0, "quarantine", "verify", "--source", "shop")
	if !strings.Contains(out, "kept, because its id is taken") {
		t.Errorf("verifying all printed\n%s", out)
	}
	i.Quarantined(t, 1)
	if out := i.Command(t, 0, "quarantine", "verify", kept.ID, "--dry-run"); !strings.Contains(out, "would be stored") {
		t.Errorf("the dry run printed\n%s", out)
	}
	if out := i.Command(t, 0, "quarantine", "verify", kept.ID); !strings.Contains(out, "stored") {
		t.Errorf("verifying it printed\n%s", out)
	}
	rig.Eventually(t, "both bodies are delivered", func() bool { return books.took(first, second) })
	i.Quarantined(t, 0)
	var found client.MessageDetail
	i.Call(t, http.MethodGet, "/messages/"+kept.ID, nil, &found)
	if string(found.Body) != second || !strings.HasPrefix(found.Message.MessageID, "m1~") ||
		found.DifferentFrom == nil || *found.DifferentFrom != message {
		t.Errorf("the message of the other body is %+v", found)
	}
	shown := i.Command(t, 0, "messages", "get", kept.ID)
	if !strings.Contains(shown, "message "+message+" has the same id and a different body") {
		t.Errorf("the message is shown as\n%s", shown)
	}
	if story := rig.TimelineOf(t, i, message); !rig.Tells(client.Timeline(story), "different", "message "+kept.ID) {
		t.Errorf("the timeline doesn't tell what became of the other body:\n%s", story)
	}
	if story := rig.TimelineOf(t, i, kept.ID); !rig.Tells(client.Timeline(story), "stored", "message "+message) {
		t.Errorf("the timeline of the other one doesn't name the first:\n%s", story)
	}

	// Both are known now, whichever comes again.
	i.MustPost(t, "m1", second)
	i.MustPost(t, "m1", first)
	i.Quarantined(t, 0)
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 2 {
		t.Errorf("%d messages, want 2", n)
	}
	rig.Eventually(t, "everything is recorded", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
}

// While the other body can't be kept, the provider is asked to send it again.
func TestAnotherBodyIsKeptBeforeTheAnswer(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.MustPost(t, "m1", `{"amount": 1}`)
	w.Exec(t, `ALTER TABLE quarantine RENAME TO away`)
	status, header, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, "m1", []byte(`{"amount": 2}`))
	if err != nil || status != http.StatusServiceUnavailable || header.Get("Retry-After") == "" {
		t.Errorf("without a place to keep it the other body was answered %d, %v, want 503", status, err)
	}
	i.MustPost(t, "m1", `{"amount": 1}`)
	w.Exec(t, `ALTER TABLE away RENAME TO quarantine`)
	i.MustPost(t, "m1", `{"amount": 2}`)
	i.Quarantined(t, 1)
}

// Each acknowledged body is kept, however many there are and whatever the quarantine's limits say.
func TestOtherBodiesAreNotSampled(t *testing.T) {
	t.Parallel()
	for name, limit := range map[string]func(*gateway.Config){
		"the default limits": func(*gateway.Config) {},
		"few bytes":          func(cfg *gateway.Config) { cfg.Settings.QuarantineBytes = 4096 },
		"no quarantine":      func(cfg *gateway.Config) { cfg.Settings.QuarantineCount = 0 },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := rig.NewWorld(t)
			i := w.Start(t, limit)
			rig.RegisterShop(t, i)

			const senders, each = 8, 50
			padding := strings.Repeat("x", 40<<10)
			var sending sync.WaitGroup
			for sender := range senders {
				id := fmt.Sprint("m", sender)
				i.MustPost(t, id, "{}")
				sending.Go(func() {
					for n := range each {
						body := fmt.Appendf(nil, `{"n": %d, "note": %q}`, n, padding)
						status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, id, body)
						if err != nil || status != http.StatusOK {
							t.Errorf("body %d of %s was answered %d, %v", n, id, status, err)
						}
					}
				})
			}
			sending.Wait()

			if n := w.Count(t, `SELECT count(*) FROM quarantine`); n != senders*each {
				t.Errorf("%d bodies are kept, want %d", n, senders*each)
			}
		})
	}
}

// A request was refused because its source had the wrong secret. The provider's retry had a different body and became
// the message. The first body isn't lost when the secret is fixed.
func TestRefusedRequestDiffersFromItsRepetition(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	books := newTaker(t)
	rig.RegisterHandler(t, i, "books", books.URL, nil)
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{"a typing error"}}, nil)
	status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, "m1", []byte(`{"try": 1}`))
	if status != http.StatusUnauthorized {
		t.Fatal(status, err)
	}
	refused := i.Quarantined(t, 1)[0]
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{rig.ShopSecret}}, nil)
	message := i.MustPost(t, "m1", `{"try": 2}`)
	verified := i.Verify(t, map[string]any{"filter": map[string]any{"all": true}})
	if len(verified) != 1 || verified[0].RefusedFor == nil || *verified[0].RefusedFor != "different_body" {
		t.Fatalf("verified %+v", verified)
	}
	kept := i.Quarantined(t, 1)[0]
	if kept.ID != refused.ID || kept.RefusedFor != "different_body" ||
		kept.DifferentFrom == nil || (*kept.DifferentFrom)[0] != message {
		t.Errorf("in quarantine is %+v", kept)
	}
	if !rig.Tells(client.Timeline(rig.TimelineOf(t, i, message)), "different", refused.ID) {
		t.Errorf("the timeline doesn't tell of it:\n%s", rig.TimelineOf(t, i, message))
	}
	verified = i.Verify(t, map[string]any{"filter": map[string]any{"refused_for": "different_body"}})
	if len(verified) != 1 || !verified[0].Genuine || verified[0].Duplicate || verified[0].Messages[0] != refused.ID {
		t.Fatalf("verified %+v", verified)
	}
	rig.Eventually(t, "both bodies are delivered", func() bool { return books.took(`{"try": 1}`, `{"try": 2}`) })
	rig.Eventually(t, "everything is recorded", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
}

// An operator delivers a different body although its business key has already been delivered.
func TestAnotherBodyOfABusinessFact(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"settings": map[string]any{
		"signature":  map[string]any{"in": "header:X-Signature"},
		"message_id": []string{"{header:X-Id}"}, "message_type": []string{"{header:X-Type}"},
		"biz_key": map[string]any{"types": []string{"paid"}, "from": "{json:order}"}, "ordering_key": "{json:order}",
	}}, nil)
	books := newTaker(t)
	rig.RegisterHandler(t, i, "books", books.URL, map[string]any{"ordering": "key"})
	const first, second = `{"order": "1001", "amount": 1}`, `{"order": "1001", "amount": 2}`
	i.MustPost(t, "m1", first)
	i.MustPost(t, "m1", second)
	kept := i.Quarantined(t, 1)[0]
	verified := i.Verify(t, map[string]any{"filter": map[string]any{"ids": []string{kept.ID}}})
	if !verified[0].Genuine {
		t.Fatalf("verified %+v", verified)
	}
	rig.Eventually(t, "both bodies are delivered", func() bool { return books.took(first, second) })
	rig.Eventually(t, "everything is recorded", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
}

// One request brings several messages, and of some the ids are known: with equal bodies, and with others.
func TestSomeItemsDiffer(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "debits", "provider": "gocardless", "secrets": []string{rig.ShopSecret},
	}, nil)
	books := newTaker(t)
	rig.RegisterHandler(t, i, "books", books.URL, map[string]any{"body_form": "item"})
	post := func(events string) []string {
		t.Helper()
		request := rig.ShopRequest(t.Context(), i.Public, "", []byte(`{"events":`+events+`}`))
		request.URL.Path = "/in/debits"
		request.Header.Set("Webhook-Signature", request.Header.Get("X-Signature"))
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		if answer, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
			t.Fatalf("answered %d %s", response.StatusCode, answer)
		}
		return strings.Split(response.Header.Get("Inbox-Message"), ",")
	}
	first := post(`[{"id":"a","n":1},{"id":"b","n":1}]`)
	// The last two have one new id.
	second := post(`[{"id":"a","n":1},{"id":"b","n":2},{"id":"c","n":1},{"id":"c","n":2}]`)
	if second[0] != first[0] || second[1] != first[1] || second[3] != second[2] {
		t.Fatalf("the messages are %v and %v", first, second)
	}
	kept := i.Quarantined(t, 1)[0]
	if kept.DifferentFrom == nil || !slices.Equal(*kept.DifferentFrom, []string{first[1], second[2]}) {
		t.Errorf("the request differs from %v, want %s and %s", kept.DifferentFrom, first[1], second[2])
	}
	verified := i.Verify(t, map[string]any{"filter": map[string]any{"ids": []string{kept.ID}}})
	if !verified[0].Genuine || len(verified[0].Messages) != 4 {
		t.Fatalf("verified %+v", verified)
	}
	rig.Eventually(t, "each body is delivered once", func() bool {
		return books.took(
			`{"id":"a","n":1}`, `{"id":"b","n":1}`, `{"id":"b","n":2}`, `{"id":"c","n":1}`, `{"id":"c","n":2}`,
		)
	})
	rig.Eventually(t, "everything is recorded", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
}

// A service gives two events of its outbox one id. The second one isn't lost when its row has gone.
func TestAnotherEventOfOneID(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	i := w.Start(t)
	books := newTaker(t)
	rig.RegisterHandler(t, i, "books", books.URL, nil)
	rig.RegisterOutbox(t, i, "orders", shop.URL)
	for _, body := range []string{"one", "another", "another", "one"} {
		_, err := shop.Exec(t.Context(), `
INSERT INTO outbox_task (message_id, message_type, headers, body)
VALUES ('00000000-0000-4000-8000-000000000001', 'paid', '{"X-Shop": "7"}', $1)`, []byte(body))
		if err != nil {
			t.Fatal(err)
		}
		shop.Relayed(t)
	}
	kept := i.Quarantined(t, 1)[0]
	if kept.RefusedFor != "different_body" || kept.Source != "orders" || kept.BodySize != len("another") {
		t.Errorf("in quarantine is %+v", kept)
	}
	i.Command(t, 0, "quarantine", "verify", kept.ID)
	rig.Eventually(t, "both are delivered", func() bool { return books.took("one", "another") })
	var found client.MessageDetail
	i.Call(t, http.MethodGet, "/messages/"+kept.ID, nil, &found)
	if found.Message.MessageType != "paid" || len(found.Headers) != 1 || found.Headers[0].Value != "7" {
		t.Errorf("the message is %+v", found)
	}
	w.CheckClean(t)
}

// A provider's sheet can treat a different body under one id as a separate message. That message is delivered once,
// however often it arrives, even if two instances receive both bodies concurrently.
func TestAnotherBodyIsAMessageOfItsOwn(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	instances := []*rig.Instance{w.Start(t), w.Start(t)}
	instances[0].Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{rig.ShopSecret}, "settings": map[string]any{
			"signature":  map[string]any{"in": "header:X-Signature"},
			"message_id": []string{"{header:X-Id}"}, "message_type": []string{"{header:X-Type}"},
			"ordering_key": "{json:order}", "biz_key": map[string]any{"types": []string{"paid"}, "from": "{json:order}"},
			"duplicate": map[string]any{"own_message": true, "without": []string{"json:sent"}},
		},
	}, nil)
	books := newTaker(t)
	rig.RegisterHandler(t, instances[0], "books", books.URL, map[string]any{"ordering": "key"})
	rig.Eventually(t, "the other instance knows the source", func() bool {
		response, err := http.Get(instances[1].Public + "/in/shop")
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		return response.StatusCode == http.StatusMethodNotAllowed
	})
	bodies := []string{`{"order":"1","n":1}`, `{"order":"1","n":2}`, `{"order":"1","n":3}`, `{"order":"1","n":4}`}
	var group sync.WaitGroup
	for round := range 3 {
		for n, body := range bodies {
			group.Go(func() { instances[(n+round)%2].MustPost(t, "m1", body) })
		}
	}
	group.Wait()
	rig.Eventually(t, "each body is delivered", func() bool { return books.took(bodies...) })
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != len(bodies) {
		t.Errorf("%d messages, want %d", n, len(bodies))
	}
	// Fields that the sheet ignores may change.
	instances[0].MustPost(t, "m1", `{"order":"1","n":2,"sent":"again"}`)
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != len(bodies) {
		t.Errorf("%d messages after another try, want %d", n, len(bodies))
	}
	instances[0].Quarantined(t, 0)
	first := w.Count(t, `SELECT id FROM inbox_message WHERE message_id = 'm1'`)
	rig.Eventually(t, "the timeline tells of the others", func() bool {
		return rig.Tells(client.Timeline(rig.TimelineOf(t, instances[0], fmt.Sprint(first))), "different", "3 requests")
	})
	rig.Eventually(t, "everything is recorded", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
}

// Stripe's test button gives every event one id, and each press is to arrive.
func TestStripesTestEvents(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	books := newTaker(t)
	rig.RegisterHandler(t, i, "books", books.URL, nil)
	const secret = "whsec_official"
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "stripe", "provider": "stripe", "secrets": []string{secret},
	}, nil)
	post := func(body string) {
		t.Helper()
		to := i.Public + "/in/stripe"
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, to, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Stripe-Signature", rig.StripeSignature(secret, time.Now(), []byte(body)))
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusOK {
			t.Fatalf("answered %d", response.StatusCode)
		}
	}
	const event = `{"id": "%s", "object": "event", "type": "payment_intent.succeeded", "created": %d,
		"data": {"object": {"id": "pi_00000000000000"}}}`
	first := fmt.Sprintf(event, "evt_00000000000000", 1)
	second := fmt.Sprintf(event, "evt_00000000000000", 2)
	for _, body := range []string{first, second, second, first} {
		post(body)
	}
	rig.Eventually(t, "both presses are delivered", func() bool { return books.took(first, second) })
	i.Quarantined(t, 0)
	// A real event that differs from the first is none of its own.
	post(fmt.Sprintf(event, "evt_1", 3))
	post(fmt.Sprintf(event, "evt_1", 4))
	i.Quarantined(t, 1)
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 3 {
		t.Errorf("%d messages, want 3", n)
	}
	w.CheckClean(t)
}

// EasyPost lists the pending URLs in the body, so each attempt has a different body.
func TestEasyPostsAttempts(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	verifier := mockSource(t, i, "parcels", "easypost", "")
	post := func(body string) {
		t.Helper()
		signed, err := verifier.Sign(providers.Draft{Path: "/in/parcels", Body: []byte(body), Now: time.Now()})
		if err != nil {
			t.Fatal(err)
		}
		if status := i.PostSigned(t, signed); status != http.StatusOK {
			t.Fatalf("answered %d", status)
		}
	}
	post(`{"id": "evt_1", "pending_urls": ["a", "b"], "status": "pending", "result": {"id": "trk_1"}}`)
	post(`{"id": "evt_1", "pending_urls": ["b"], "status": "in_queue", "result": {"id": "trk_1"}}`)
	if n := i.Metric(t, `inboxd_messages_duplicate_total{body="same",source="parcels"}`); n != 1 {
		t.Errorf("%v duplicates count as the same, want 1", n)
	}
	i.Quarantined(t, 0)
	post(`{"id": "evt_1", "pending_urls": [], "status": "completed", "result": {"id": "trk_2"}}`)
	i.Quarantined(t, 1)
}
