package ingest

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/providers"
)

const (
	ofConnect = `"duplicate": {"own_message": true, "without": ["json:pending_webhooks"]}`
	// anyBody gives the same ids as ofConnect, and stores what that setting stored in release 0.4.3.
	anyBody = `"duplicate": {"own_message": true, "without": ["json:pending_webhooks", "json:absent"]}`
)

// stripeEvent sends the bodies of one event. A body is written VERSION:NOTE. Each version has its own query, as Stripe
// advises, and each request has another pending_webhooks.
type stripeEvent struct {
	*withDatabase
	id      string
	pending int
}

func newStripeEvent(t *testing.T, settings string) *stripeEvent {
	t.Helper()
	return &stripeEvent{withDatabase: newWithDatabase(t, "stripe", "{"+settings+"}"), id: "evt_1"}
}

func (e *stripeEvent) request(text string) *providers.Request {
	version, note, _ := strings.Cut(text, ":")
	e.pending++
	body := fmt.Sprintf(`{"id": %q, "type": "payment_intent.succeeded", "api_version": %q, "pending_webhooks": %d, `+
		`"note": %q, "data": {"object": {"id": "pi_1"}}}`, e.id, version, e.pending, note)
	now := time.Now()
	signature := fmt.Sprintf("t=%d,v1=%s", now.Unix(), macOf(fmt.Sprintf("%d.%s", now.Unix(), body)))
	return &providers.Request{
		Method: http.MethodPost, Path: "/in/x", RawQuery: "version=" + version, Body: []byte(body), Now: now,
		Header: http.Header{"Stripe-Signature": {signature}},
	}
}

func (e *stripeEvent) ingress() *ingress {
	return e.server.ingresses(e.server.cfg.Snapshots.Current())["x"]
}

func (e *stripeEvent) items(t *testing.T, r *providers.Request) []providers.Item {
	t.Helper()
	items, err := e.ingress().verifier.Verify(r)
	if err != nil {
		t.Fatal(err)
	}
	return items
}

func (e *stripeEvent) send(t *testing.T, bodies string) {
	t.Helper()
	for text := range strings.FieldsSeq(bodies) {
		signed := e.request(text)
		answer := httptest.NewRecorder()
		r := httptest.NewRequest(signed.Method, signed.Path+"?"+signed.RawQuery, bytes.NewReader(signed.Body))
		r.Header = signed.Header
		e.router.ServeHTTP(answer, r)
		if answer.Code != http.StatusOK {
			t.Fatalf("%s got %d %s, want 200", text, answer.Code, answer.Body)
		}
	}
}

func (e *stripeEvent) refused(r *providers.Request) inbox.Quarantined {
	return inbox.Quarantined{
		SourceID: e.source.ID, RefusedFor: string(providers.SignatureMismatch), Body: r.Body,
		Head: fmt.Appendf(nil, "%s?%s\r\nStripe-Signature: %s\r\n", r.Path, r.RawQuery, r.Header.Get("Stripe-Signature")),
	}
}

func (e *stripeEvent) sendThroughSpool(t *testing.T, bodies string) {
	t.Helper()
	var requests []*spool.Request
	for text := range strings.FieldsSeq(bodies) {
		r := e.request(text)
		requests = append(requests, &spool.Request{
			SourceID: e.source.ID, Source: "x", ArrivedAt: r.Now, Whole: true, Head: e.refused(r).Head, Body: r.Body,
			Messages: newSubmission(e.source, r.Header, e.items(t, r)).messages,
		})
	}
	if err := e.server.takeSpooled(t.Context(), requests); err != nil {
		t.Fatal(err)
	}
}

func (e *stripeEvent) sendThroughQuarantine(t *testing.T, bodies string) {
	t.Helper()
	for text := range strings.FieldsSeq(bodies) {
		e.MustQuarantine(t, e.refused(e.request(text)))
	}
	e.verify(t, "")
}

// want compares the bodies that have a delivery, in their order, and those in the quarantine.
func (e *stripeEvent) want(t *testing.T, delivered, quarantined string) {
	t.Helper()
	read := func(from string) string {
		return strings.Join(e.Texts(t, `SELECT concat(j->>'api_version', ':', j->>'note')
FROM `+from+`, CAST(convert_from(body, 'UTF8') AS json) AS j ORDER BY id`), " ")
	}
	got := read("(SELECT id, body FROM inbox_message JOIN delivery USING (id) OFFSET 0) AS m")
	kept := read("quarantine")
	if got != delivered || kept != quarantined {
		t.Fatalf("delivered %q and quarantined %q, want %q and %q", got, kept, delivered, quarantined)
	}
}

func (e *stripeEvent) erase(t *testing.T) {
	t.Helper()
	id := e.Value(t, `SELECT min(id) FROM inbox_message`)
	if _, err := e.EraseMessage(t.Context(), storetest.Operator, id, true, nil); err != nil {
		t.Fatal(err)
	}
}

// expireFirst leaves only the key of the first message, as retention does.
func (e *stripeEvent) expireFirst(t *testing.T) {
	t.Helper()
	for _, table := range []string{"delivery", "inbox_message"} {
		e.Exec(t, `DELETE FROM `+table+` WHERE id = (SELECT min(id) FROM inbox_key)`)
	}
}

func TestOnlyAnotherAPIVersionIsASecondMessage(t *testing.T) {
	t.Parallel()
	ways := map[string]func(*stripeEvent, *testing.T, string){
		"request": (*stripeEvent).send, "spool": (*stripeEvent).sendThroughSpool,
		"quarantine": (*stripeEvent).sendThroughQuarantine,
	}
	// The steps in before are those of release 0.4.3.
	for name, test := range map[string]struct{ before, send, delivered, quarantined string }{
		"versions and retries":     {"", "1:a 2:a 1:a 2:a 3:a", "1:a 2:a 3:a", ""},
		"the first version again":  {"", "1:a 1:b 1:b", "1:a", "1:b"},
		"the second version again": {"", "1:a 2:a 2:b 3:a 2:b", "1:a 2:a 3:a", "2:b"},
		"no version":               {"", ":a :b", ":a", ":b"},
		"a version stored twice":   {"1:a 1:b", "1:a 1:b 1:c 2:a", "1:a 1:b 2:a", "1:c"},
		"erased":                   {"1:a 2:a erase", "1:a 1:b 2:a 2:b 3:a", "", ""},
		"erased and stored again":  {"1:a erase 1:a", "1:a 1:b", "1:a", ""},
		"erased and expired":       {"1:a erase expire", "1:a 2:a", "", ""},
		"only the second erased":   {"1:a 2:a expire erase", "1:a 2:a", "", ""},
		"expired":                  {"1:a expire", "1:a 1:a 2:a", "", "1:a 2:a"},
		"only the first expired":   {"1:a 2:a expire", "1:a 2:a", "2:a", "1:a"},
	} {
		for way, send := range ways {
			t.Run(name+"/"+way, func(t *testing.T) {
				t.Parallel()
				e := newStripeEvent(t, anyBody)
				for step := range strings.FieldsSeq(test.before) {
					switch step {
					case "erase":
						e.erase(t)
					case "expire":
						e.expireFirst(t)
					default:
						e.send(t, step)
					}
				}
				e.set(t, "settings", "{"+ofConnect+"}")
				send(e, t, test.send)
				e.want(t, test.delivered, test.quarantined)

				e.verify(t, inbox.DifferentBody) // the operator wants them
				send(e, t, test.send)
				if n := e.Value(t, `SELECT count(*) FROM quarantine`); n != 0 {
					t.Errorf("%d requests are quarantined after the release and a retry, want 0", n)
				}
				want := len(strings.Fields(test.delivered + " " + test.quarantined))
				if n := e.Value(t, `SELECT count(*) FROM delivery`); n != int64(want) {
					t.Errorf("%d deliveries after the release and a retry, want %d", n, want)
				}
			})
		}
	}
}

func TestOtherSeparateMessagesNeedNoAPIVersion(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ settings, id string }{
		"another setting": {anyBody, "evt_1"},
		"the test button": {ofConnect, "evt_00000000000000"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := newStripeEvent(t, test.settings)
			e.id = test.id
			e.send(t, "1:a 1:b 1:b")
			e.want(t, "1:a 1:b", "")
			e.erase(t)
			e.send(t, "1:c")
			e.want(t, "1:c", "")
		})
	}
}

func TestAPIVersionsOfPaddle(t *testing.T) {
	t.Parallel()
	e := &stripeEvent{withDatabase: newWithDatabase(t, "paddle", "{}")}
	e.set(t, "variant", "by-customer")
	notifications := 0
	send := func(versions ...string) {
		for _, version := range versions {
			notifications++
			body := fmt.Sprintf(`{"event_id": "evt_1", "notification_id": "ntf_%d", "api_version": %q, "note": "a"}`,
				notifications, version)
			now := time.Now().Unix()
			r := httptest.NewRequest(http.MethodPost, "/in/x", strings.NewReader(body))
			r.Header.Set("Paddle-Signature", fmt.Sprintf("ts=%d;h1=%s", now, macOf(fmt.Sprintf("%d:%s", now, body))))
			answer := httptest.NewRecorder()
			e.router.ServeHTTP(answer, r)
			if answer.Code != http.StatusOK {
				t.Fatalf("version %s got %d %s, want 200", version, answer.Code, answer.Body)
			}
		}
	}

	send("1", "2", "1", "2")
	e.want(t, "1:a 2:a", "")

	e.erase(t)
	send("1", "2")
	e.want(t, "", "")
}

func TestAPIVersionsWithABusinessKeyAndOrder(t *testing.T) {
	t.Parallel()
	e := newStripeEvent(t, ofConnect+`, "biz_key": {"types": ["payment_intent.succeeded"]}`)
	e.KeepOrder(t, "block")
	e.send(t, "1:a 1:b 2:a 2:b")
	e.want(t, "1:a 2:a", "1:b 2:b")
	e.CheckClean(t)
}

func TestAPIVersionsFromTheArchive(t *testing.T) {
	t.Parallel()
	e := newStripeEvent(t, ofConnect)
	e.set(t, "message_days", 1)
	e.send(t, "1:a 2:a")
	e.Exec(t, `DELETE FROM delivery`)
	e.Age(t, 3)
	_, archived := e.ExportOldestDay(t)
	e.Retain(t)
	e.send(t, "2:a 3:a")
	e.want(t, "", "3:a")
	if _, err := e.Restore(t.Context(), archived, time.Hour); err != nil {
		t.Fatal(err)
	}
	e.send(t, "1:a 2:a 2:b 4:a")
	e.want(t, "4:a", "3:a 2:b")
}

func TestAFetchedEventHasNoSecondAPIVersion(t *testing.T) {
	t.Parallel()
	e := newStripeEvent(t, ofConnect)
	fetch := func(text string) {
		f := Fetched{Store: e.DB, Snapshots: e.server.cfg.Snapshots, Committed: func() {}}
		events := []providers.Event{{Item: &e.items(t, e.request(text))[0]}}
		if _, err := f.Accept(t.Context(), e.source, "127.0.0.1", 1, events); err != nil {
			t.Fatal(err)
		}
	}
	fetch("1:a")
	e.send(t, "1:b 2:b")
	e.id = "evt_2"
	e.send(t, "1:c")
	fetch("2:d")
	e.want(t, "1:a 1:c", "")
}

// Two bodies of a new version have different ids, so no unique key keeps the second one out.
func TestConcurrentBodiesOfOneAPIVersion(t *testing.T) {
	t.Parallel()
	for name, batches := range map[string][]string{"one batch": {"2:a 2:b 2:a"}, "two instances": {"2:a", "2:b"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := newStripeEvent(t, ofConnect)
			e.send(t, "1:a")
			first := e.Value(t, `SELECT id FROM inbox_message`)
			tx, err := e.Pool.Begin(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = tx.Rollback(t.Context()) }()
			if _, err := tx.Exec(t.Context(), `LOCK inbox_key IN SHARE MODE`); err != nil {
				t.Fatal(err)
			}
			var inserts sync.WaitGroup
			for n, bodies := range batches {
				s := &submission{source: e.source}
				for text := range strings.FieldsSeq(bodies) {
					r := e.request(text)
					s.messages = append(s.messages, newSubmission(e.source, r.Header, e.items(t, r)).messages[0].Apart(first))
				}
				s.route(e.server.cfg.Snapshots.Current())
				inserts.Go(func() {
					if _, err := e.Insert(t.Context(), s.version, s.messages); err != nil {
						t.Errorf("Insert = %v", err)
					}
				})
				for blocked := int64(0); blocked <= int64(n) && !t.Failed(); {
					blocked = e.Value(t, `
SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`)
				}
			}
			if err := tx.Rollback(t.Context()); err != nil {
				t.Error(err)
			}
			inserts.Wait()
			e.want(t, "1:a 2:a", "")
		})
	}
}
