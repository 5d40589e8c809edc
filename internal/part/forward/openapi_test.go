package forward

import (
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/contract"
)

var parseOpenAPI = sync.OnceValues(func() (*contract.Contract, error) { return contract.Parse(inboxd.OpenAPI) })

func openAPI(t *testing.T) *contract.Contract {
	t.Helper()
	c, err := parseOpenAPI()
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// TestRequestsMatchOpenAPI checks requests as a handler receives them. Together they have every documented header.
func TestRequestsMatchOpenAPI(t *testing.T) {
	t.Parallel()
	document := openAPI(t)
	url, requests := record(t)
	f := newForwarder(t, Config{})
	h := handlerAt(url)
	unseen := document.WebhookHeaders("delivery")
	providers := http.Header{
		"X-Shop": {"1"}, "User-Agent": {"Shop/1"}, "Webhook-Id": {"theirs"}, "Inbox-Test": {"1"},
		"Traceparent": {"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"}, "Tracestate": {"shop=1"},
	}
	all := func(string) bool { return true }

	for name, change := range map[string]func(*inbox.Claim, *inbox.Message){
		"JSON": func(*inbox.Claim, *inbox.Message) {},
		"a form": func(_ *inbox.Claim, m *inbox.Message) {
			m.ContentType = "application/x-www-form-urlencoded"
			m.Body = []byte("id=1")
		},
		"bytes without a type": func(_ *inbox.Claim, m *inbox.Message) { *m = inbox.Message{Body: []byte("\x00\xff")} },
		"the provider's headers": func(_ *inbox.Claim, m *inbox.Message) {
			m.Headers = inbox.NewHeaders(inbox.Notes{Path: "/pay/1", Query: "a=1"}, providers, all)
		},
		"a long query": func(_ *inbox.Claim, m *inbox.Message) {
			m.Headers = inbox.NewHeaders(inbox.Notes{Query: strings.Repeat("a", maxQueryHeader+1)}, nil, nil)
		},
		"a tombstone": func(_ *inbox.Claim, m *inbox.Message) {
			*m = inbox.Message{Headers: m.Headers.WithOriginal(&inbox.QueueOriginal{Tombstone: true})}
		},
		"fetched": func(_ *inbox.Claim, m *inbox.Message) { m.Headers = m.Headers.WithFetched("api.example.com", 1) },
		"late, at a named installation": func(c *inbox.Claim, _ *inbox.Message) {
			c.LateAfter = 9
			c.Installation = "eu-1"
		},
	} {
		c, m := testMessage(`{"a":1}`)
		change(&c, m)
		if r := f.Forward(t.Context(), h, "shop", c, m); r.Verdict != inbox.VerdictDone {
			t.Fatalf("%s: result = %s", name, show(r))
		}
		got := <-requests
		err := document.CheckWebhook("delivery", got.header, got.body, "X-Shop", "User-Agent", "Webhook-Id", "Inbox-Test")
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
		unseen = slices.DeleteFunc(unseen, func(name string) bool { return got.header.Get(name) != "" })
	}
	if len(unseen) > 0 {
		t.Errorf("no request had the documented headers %q", unseen)
	}

	h.Secrets = append(h.Secrets, secretOf("the handler's former key"))
	if r := f.Ping(t.Context(), h); r.Verdict != inbox.VerdictDone {
		t.Fatalf("Ping = %s", show(r))
	}
	ping := <-requests
	if err := document.CheckWebhook("ping", ping.header, ping.body); err != nil {
		t.Errorf("a ping with two signatures: %v", err)
	}

	for name, value := range map[string]string{
		"X-New": "1", "Inbox-Attempt": "first", "Webhook-Timestamp": "2026-01-31", "Webhook-Signature": "abc",
	} {
		wrong := ping.header.Clone()
		wrong.Set(name, value)
		if document.CheckWebhook("ping", wrong, ping.body) == nil {
			t.Errorf("the check accepts %s: %s", name, value)
		}
	}
	if document.CheckWebhook("ping", ping.header, []byte("{}")) == nil {
		t.Error("the check accepts a ping with another body")
	}
}

// TestHeaderNamesAreInOpenAPI finds a new header even if no request above meets its condition.
func TestHeaderNamesAreInOpenAPI(t *testing.T) {
	t.Parallel()
	document := openAPI(t)
	answers := slices.Collect(maps.Keys(document.WebhookAnswerHeaders("delivery", http.StatusInternalServerError)))
	known := slices.Concat(document.WebhookHeaders("delivery"), document.WebhookHeaders("ping"), answers)
	ownHeader := regexp.MustCompile(`"((?:Inbox|Webhook)(?:-[A-Za-z0-9]+)+)"`)

	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		code, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range ownHeader.FindAllStringSubmatch(string(code), -1) {
			found++
			if !slices.Contains(known, strings.ToLower(match[1])) {
				t.Errorf("%s has the header %s, which isn't under webhooks in openapi.yaml", file, match[1])
			}
		}
	}
	if found == 0 {
		t.Error("no header was found in the code")
	}
}

// TestAnswersInOpenAPIAreUnderstood: each documented value of an answer's header has its own effect.
func TestAnswersInOpenAPIAreUnderstood(t *testing.T) {
	t.Parallel()
	dayBeforeExamples := time.Date(2026, 1, 30, 8, 0, 0, 0, time.UTC)
	f := newForwarder(t, Config{Clock: func() time.Time { return dayBeforeExamples }})
	attempt := func(status int, header, value string) inbox.Result {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(header, value)
			w.WriteHeader(status)
		}))
		defer server.Close()
		c, m := testMessage("{}")
		return f.Forward(t.Context(), handlerAt(server.URL), "shop", c, m)
	}

	for _, status := range []int{429, 500, 503} {
		for header, values := range openAPI(t).WebhookAnswerHeaders("delivery", status) {
			if len(values) == 0 {
				t.Errorf("the header %s has no example", header)
			}
			ignored := attempt(status, "X-Unknown", "1")
			for _, value := range values {
				r := attempt(status, header, value)
				hasEffect := r.Verdict != ignored.Verdict || r.AskedFor > 0 || strings.HasSuffix(r.Error, value)
				if !hasEffect {
					t.Errorf("%d with %s: %s = %s, want an effect", status, header, value, show(r))
				}
			}
		}
	}
}
