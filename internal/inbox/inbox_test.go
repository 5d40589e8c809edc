package inbox_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestBackoff(t *testing.T) {
	b := inbox.Backoff{Base: time.Second, Cap: time.Hour}
	for _, test := range []struct {
		name       string
		backoff    inbox.Backoff
		retryCount int
		want       time.Duration
	}{
		{"first", b, 0, time.Second},
		{"second", b, 1, 2 * time.Second},
		{"below the cap", b, 11, 2048 * time.Second},
		{"at the cap", b, 12, time.Hour},
		{"far beyond it", b, 1000, time.Hour},
		{"beyond what shifting can do", b, math.MaxInt32, time.Hour},
		{"a cap as large as can be", inbox.Backoff{Base: time.Second, Cap: math.MaxInt64}, 63, math.MaxInt64},
		{"a base as large as can be", inbox.Backoff{Base: math.MaxInt64, Cap: math.MaxInt64}, 5, math.MaxInt64},
		{"ten times as long", inbox.Backoff{Base: time.Second, Cap: time.Hour, Factor: 10}, 2, 100 * time.Second},
		{"always the same", inbox.Backoff{Base: time.Second, Cap: time.Hour, Factor: 1}, 100, time.Second},
		{"half as long again", inbox.Backoff{Base: time.Second, Cap: time.Hour, Factor: 1.5}, 2, 2250 * time.Millisecond},
		{"base and cap equal", inbox.Backoff{Base: time.Minute, Cap: time.Minute}, 3, time.Minute},
	} {
		if got := test.backoff.Delay(test.retryCount); got != test.want {
			t.Errorf("%s: Delay(%d) = %s, want %s", test.name, test.retryCount, got, test.want)
		}
		if got := test.backoff.Jittered(test.retryCount); got != test.want {
			t.Errorf("%s: Jittered(%d) = %s without jitter, want %s", test.name, test.retryCount, got, test.want)
		}
		test.backoff.Jitter = 0.1
		for range 100 {
			got := test.backoff.Jittered(test.retryCount)
			if most := test.want + min(test.want/10, math.MaxInt64-test.want); got < test.want || got > most {
				t.Errorf("%s: Jittered(%d) = %s, want %s to %s", test.name, test.retryCount, got, test.want, most)
				break
			}
		}
	}
}

func TestSubscribes(t *testing.T) {
	for _, test := range []struct {
		sources, types []string
		source, typ    string
		want           bool
	}{
		{[]string{"*"}, []string{"*"}, "shop", "a/b.c", true},
		{[]string{"shop"}, []string{"*"}, "shop", "", true},
		{[]string{"shop"}, []string{"*"}, "shop2", "paid", false},
		{[]string{"a", "shop"}, []string{"x", "payment_intent.*"}, "shop", "payment_intent.succeeded", true},
		{[]string{"shop"}, []string{"payment_intent.*"}, "shop", "payment_intent", false},
		{[]string{"shop"}, []string{"payment_intent.*"}, "shop", "payment_intent.a.b", true},
		{[]string{"shop"}, []string{""}, "shop", "", true},
		{[]string{"shop"}, []string{""}, "shop", "paid", false},
		{[]string{"shop"}, []string{"[a-"}, "shop", "[a-", true},
		{[]string{"shop"}, nil, "shop", "paid", false},
	} {
		h := inbox.Handler{Sources: test.sources, MessageTypes: test.types}
		if got := h.Subscribes(test.source, test.typ); got != test.want {
			t.Errorf("%q %q: Subscribes(%q, %q) = %t, want %t", test.sources, test.types, test.source, test.typ, got, test.want)
		}
	}
}

func TestRouteKeepsPausedHandlers(t *testing.T) {
	s := inbox.Snapshot{Handlers: []*inbox.Handler{
		{ID: 1, Sources: []string{"*"}, MessageTypes: []string{"*"}, MaxRetryCount: 3},
		{ID: 2, Sources: []string{"*"}, MessageTypes: []string{"*"}, Paused: true},
		{ID: 3, Sources: []string{"other"}, MessageTypes: []string{"*"}},
	}}
	m := inbox.Message{MessageType: "paid"}
	s.Route(&inbox.Source{Name: "shop"}, &m)
	got := m.Routes
	if fmt.Sprint(got) != fmt.Sprint([]inbox.Route{{HandlerID: 1, MaxRetryCount: 3}, {HandlerID: 2}}) {
		t.Errorf("Route = %+v, want handlers 1 and 2", got)
	}
}

func TestSecretIsNeverPrinted(t *testing.T) {
	secret := inbox.Secret("hunter2")
	source := inbox.Source{Secrets: []inbox.Secret{secret}}
	asJSON, err := json.Marshal(source)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{
		fmt.Sprint(secret), fmt.Sprintf("%v %+v %#v %s %q %x %d", secret, secret, secret, secret, secret, secret, secret),
		fmt.Sprintf("%v %+v %#v", source, source, source), string(asJSON), fmt.Errorf("a %w of %v", errors.New("x"),
			secret).Error(),
	} {
		if strings.Contains(text, "hunter2") || strings.Contains(text, "68756e74657232") {
			t.Errorf("printed %q", text)
		}
	}
	for text, want := range map[string]bool{"": true, " \t\n": true, "x": false} {
		if got := inbox.Secret(text).Blank(); got != want {
			t.Errorf("Secret(%q).Blank() = %t", text, got)
		}
	}
}

func TestPublicIDs(t *testing.T) {
	id := inbox.DeliveryID{Message: 12, Handler: 3}
	if got, err := inbox.ParseDelivery(id.String()); err != nil || got != id || id.String() != "12.3" {
		t.Errorf("ParseDelivery(%q) = %v, %v", id, got, err)
	}
	for _, text := range []string{"", "1", "1.", ".1", "a.b", "1.2.3", "-1.2", "0.1", "99999999999999999999.1"} {
		if got, err := inbox.ParseDelivery(text); !errors.Is(err, inbox.ErrNotFound) {
			t.Errorf("ParseDelivery(%q) = %v, %v, want ErrNotFound", text, got, err)
		}
	}
}

func TestSourceURL(t *testing.T) {
	const own = "https://pay.example.com:8443/stripe"
	for _, test := range []struct{ server, own, path, query, want string }{
		{"", "", "/in/shop", "a=1", ""},
		{"https://hooks.example.com", "", "/in/shop", "", "https://hooks.example.com/in/shop"},
		{
			"https://hooks.example.com:8443/base/", "", "/in/shop/a-token", "a=%20&b",
			"https://hooks.example.com:8443/base/in/shop/a-token?a=%20&b",
		},
		{"", own, "/in/shop", "", own},
		{"https://hooks.example.com", own, "/in/shop/a-token", "a=%20&b", own + "/a-token?a=%20&b"},
		{"https://hooks.example.com", "", "/in/shop/", "", "https://hooks.example.com/in/shop/"},
		{"https://hooks.example.com", "", "/in//shop", "", "https://hooks.example.com/in//shop"},
		{
			"https://hooks.example.com/base",
			"",
			"//in/sho%70//a-token",
			"",
			"https://hooks.example.com/base//in/sho%70//a-token",
		},
		{"", own, "/in/shop/", "", own + "/"},
		{"", own, "/in//shop", "", own},
		{"", own, "/in//shop/a-token/", "", own + "/a-token/"},
		{"", own + "/", "/in/shop", "", own + "/"},
		{"", own + "/", "/in/shop/", "", own + "/"},
	} {
		source := &inbox.Source{Name: "shop", PublicURL: test.own}
		if got := source.URL(test.server, test.path, test.query); got != test.want {
			t.Errorf("URL(%q, %q, %q) of a source with %q = %q, want %q", test.server, test.path, test.query, test.own, got,
				test.want)
		}
	}
}

func TestReplaceAccessKey(t *testing.T) {
	now := time.Date(2026, 1, 31, 12, 0, 0, 0, time.UTC)
	password := inbox.AccessKey{Username: "ann", Secret: "password"}
	had := []inbox.AccessKey{{Secret: "token"}, password, {Secret: "older", NotAfter: now.Add(time.Minute)}}
	next := inbox.AccessKey{Secret: "next"}
	for _, test := range []struct {
		name    string
		next    inbox.AccessKey
		overlap time.Duration
		want    []inbox.AccessKey
	}{
		{"with an overlap", next, time.Hour, []inbox.AccessKey{
			next, {Secret: "token", NotAfter: now.Add(time.Hour)}, password, had[2],
		}},
		{"at once", next, 0, []inbox.AccessKey{next, password}},
		{"by the same", had[0], time.Hour, had},
		{"the other kind", inbox.AccessKey{Username: "bob", Secret: "password"}, 0, []inbox.AccessKey{
			{Username: "bob", Secret: "password"}, had[0], had[2],
		}},
	} {
		if got := inbox.ReplaceAccessKey(had, test.next, now, test.overlap); !slices.Equal(got, test.want) {
			t.Errorf("replaced %s: %d keys %+v, want %d %+v", test.name, len(got), got, len(test.want), test.want)
		}
	}
}

// answers maps the text of an expression to its result.
type answers map[string]inbox.Answer

func (a answers) Evaluate(_ *inbox.Message, _ *inbox.Source, expressions []string) []inbox.Answer {
	said := make([]inbox.Answer, len(expressions))
	for i, text := range expressions {
		said[i] = a[text]
	}
	return said
}

// TestRouteNotesFailures: routing replaces the notes about failed expressions, and keeps all other notes.
func TestRouteNotesFailures(t *testing.T) {
	all := []string{"*"}
	s := inbox.Snapshot{Handlers: []*inbox.Handler{
		{ID: 1, Sources: all, MessageTypes: all},
		{ID: 2, Sources: all, MessageTypes: all, Expression: "holds"},
		{ID: 3, Sources: all, MessageTypes: all, Expression: "doesn't"},
		{ID: 4, Sources: all, MessageTypes: all, Expression: "fails"},
		{ID: 5, Sources: []string{"other"}, MessageTypes: all, Expression: "fails"},
	}, Expressions: answers{"holds": {Yes: true}, "fails": {Failure: "no such key: a"}}}
	const headers = ":secret: s1\r\nX-Shop: a\r\n"
	m := inbox.Message{Headers: []byte(headers)}
	for range 2 {
		s.Route(&inbox.Source{Name: "shop"}, &m)
		if !slices.Equal(m.Routes, []inbox.Route{{HandlerID: 1}, {HandlerID: 2}}) {
			t.Errorf("Route = %v, want handlers 1 and 2", m.Routes)
		}
		if got := m.Headers.ExpressionFailures(); fmt.Sprint(got) != "[{4 no such key: a}]" || m.Headers.SecretID() != "s1" {
			t.Errorf("noted %v in %q, want the failure at handler 4", got, m.Headers)
		}
	}
	s.Handlers = s.Handlers[:2]
	s.Route(&inbox.Source{Name: "shop"}, &m)
	if string(m.Headers) != headers {
		t.Errorf("without the handler that failed the headers are %q, want %q", m.Headers, headers)
	}
}

func TestJitterIsRandom(t *testing.T) {
	t.Parallel()
	b := inbox.Backoff{Base: time.Hour, Cap: time.Hour, Jitter: 0.1}
	first := b.Jittered(0)
	if second := b.Jittered(0); second == first {
		t.Errorf("Jittered = %s twice", first)
	}
}
