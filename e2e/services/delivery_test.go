//go:build services

package services_test

import (
	"cmp"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// awkward is text that a wrong encoding or a plain string literal changes.
const awkward = `Zoë O'Neil 🙂 27" App\Events\\Paid \u00f6 \x41 $$ $1 %s ?` + "\n"

// large is text whose message is just below 1 MiB.
var large = awkward + strings.Repeat("x", 1<<20-200)

func toJSON(t *testing.T, value any) string {
	t.Helper()
	text, err := json.Marshal(value)
	must(t, err)
	return string(text)
}

func newSecret() string { return "whsec_" + rand.Text()[:24] }

// endpoint takes requests with a Standard Webhooks signature.
type endpoint struct{ url, secret string }

// delivery is a request as inboxd sends it. The tests send their own, to choose when it is repeated.
type delivery struct {
	id, body    string
	messageType string // "" means order.paid
	replay      int
	age         time.Duration
	ping        bool
	untyped     bool // without a Content-Type
}

func newDelivery(body string) delivery { return delivery{id: "msg_" + rand.Text(), body: body} }

// post returns the status of the response, or 0 if there is none.
func (e endpoint) post(t *testing.T, d delivery) int {
	t.Helper()
	key, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(e.secret, "whsec_")) // a wrong key gets 401
	at := strconv.FormatInt(time.Now().Add(-d.age).Unix(), 10)
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(d.id + "." + at + "." + d.body))
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, e.url, strings.NewReader(d.body))
	if err != nil {
		t.Error(err)
		return 0
	}
	request.Close = true // a server may close an idle connection just as it is reused
	request.Header = http.Header{
		"Webhook-Id": {d.id}, "Webhook-Timestamp": {at},
		// There are two signatures while a secret is rotated.
		"Webhook-Signature": {"v1,b2xk v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))},
		"Inbox-Attempt":     {"1"}, "Inbox-Replay": {strconv.Itoa(d.replay)}, "Inbox-Fence": {"62520000000001"},
	}
	request.Header.Set("Inbox-Message-Type", cmp.Or(d.messageType, "order.paid"))
	if !d.untyped {
		request.Header.Set("Content-Type", "application/json")
	}
	if d.ping {
		request.Header.Set("Inbox-Test", "1")
	}
	response, err := (&http.Client{Timeout: rig.Patience}).Do(request)
	if err != nil {
		t.Log(err)
		return 0
	}
	defer response.Body.Close()
	return response.StatusCode
}

func (e endpoint) accepts(t *testing.T, d delivery) {
	t.Helper()
	if status := e.post(t, d); status/100 != 2 {
		t.Errorf("%s responds with %d, want 2xx", e.url, status)
	}
}

func (e endpoint) fails(t *testing.T, d delivery) {
	t.Helper()
	if status := e.post(t, d); status/100 != 5 {
		t.Errorf("%s responds with %d, want 5xx", e.url, status)
	}
}

// ignores sends the body in requests that must cause no work: a wrongly signed one, an expired one and a ping.
func (e endpoint) ignores(t *testing.T, body string) {
	t.Helper()
	if status := (endpoint{e.url, newSecret()}).post(t, newDelivery(body)); status != http.StatusUnauthorized {
		t.Errorf("a wrong signature gets %d, want 401", status)
	}
	if status := e.post(t, delivery{id: "msg_1", body: body, age: time.Hour}); status != http.StatusUnauthorized {
		t.Errorf("an expired signature gets %d, want 401", status)
	}
	e.accepts(t, delivery{id: "msg_0", body: body, ping: true})
}

// overlap holds the first attempt in its work on the table until the second one waits for its id.
func overlap(t *testing.T, db *database, table string, first, second func()) {
	t.Helper()
	var attempts sync.WaitGroup
	defer attempts.Wait()
	unlock := db.lock(t, table)
	defer unlock()
	attempts.Go(first)
	db.awaitBlocked(t, table, 1)
	attempts.Go(second)
	db.awaitBlocked(t, "inbox_seen", 1)
}
