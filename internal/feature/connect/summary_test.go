package connect_test

import (
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestSummaryPromisesOnlyWhatHolds(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for provider, want := range map[string]string{
		"github":    "with a valid signature. Events may arrive in any order.",
		"wise":      "original signature.",
		"sendgrid":  "original signature, which may expire",
		"plaid":     "can't rely on the provider's signature",
		"chargebee": "password or token",
		"none":      "without a signature",
	} {
		h := &inbox.Handler{Sources: []string{"shop"}, AsProvider: true}
		sources := []*inbox.Source{{Name: "shop", Provider: provider}}
		if got := connect.SubscriptionOf(catalog, sources, h).Summary(h); !strings.Contains(got, want) {
			t.Errorf("%s: Summary = %q, want %q", provider, got, want)
		}
	}
}

func TestSummaryFollowsTheHandler(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	sources := []*inbox.Source{
		{Name: "alipay", Provider: "alipay"},
		{Name: "chargebee", Provider: "chargebee"},
		{Name: "none", Provider: "none"},
		{Name: "orders", Provider: inbox.ProviderOutbox},
		{Name: "stripe", Provider: "stripe"},
	}
	minutely := inbox.Backoff{Base: time.Minute, Cap: time.Minute, Factor: 1}

	for name, c := range map[string]struct {
		sources      string
		handler      inbox.Handler
		want, absent string
	}{
		"for inboxd":          {"stripe", inbox.Handler{}, "with inboxd's signature.", "valid signature"},
		"for the provider":    {"stripe", inbox.Handler{AsProvider: true}, "with a valid signature.", "inboxd's"},
		"workers":             {"stripe", inbox.Handler{Pull: true}, "Your workers fetch", "signature"},
		"a queue":             {"stripe", inbox.Handler{URL: "nats://127.0.0.1?subject=a"}, "your queue", "signature"},
		"an unchecked answer": {"alipay", inbox.Handler{AsProvider: true}, "any order", "must answer"},
		"a maximum age": {
			"stripe", inbox.Handler{MaxRetryCount: 500, Backoff: minutely, MaxAge: time.Hour}, "about 60 minutes", "hours",
		},
		"permanent statuses": {
			"stripe", inbox.Handler{MaxRetryCount: 1, PermanentStatuses: []int{400, 422}}, "status 400 or 422.", "skipped",
		},
		"only the newest":  {"stripe", inbox.Handler{LatestOnly: true}, "is skipped", "status"},
		"a checked answer": {"alipay", inbox.Handler{AsProvider: true, CheckAnswer: true}, "must answer", "For the"},
		"one source's answer": {
			"alipay stripe",
			inbox.Handler{AsProvider: true, CheckAnswer: true},
			"For the source alipay: Your app must answer", "stripe: Your app must",
		},
		"a password through a pattern": {
			"*", inbox.Handler{AsProvider: true}, "chargebee: Your app gets each event without the provider's", "orders",
		},
		"a strict order": {"orders stripe", inbox.Handler{Ordering: inbox.OrderingKey}, "order of arrival.", "unless"},
		"a source without a key": {
			"none stripe",
			inbox.Handler{Ordering: inbox.OrderingKey, PassRejected: true},
			"For the source none: Events may arrive in any order. For the source stripe: Related", "arrival.",
		},
		"no retries":  {"stripe", inbox.Handler{}, "isn't retried", "hours"},
		"few retries": {"stripe", inbox.Handler{MaxRetryCount: 5, Backoff: minutely}, "about 5 minutes", "hours"},
	} {
		h := &c.handler
		h.Sources = strings.Fields(c.sources)
		got := connect.SubscriptionOf(catalog, sources, h).Summary(h)
		if !strings.Contains(got, c.want) || strings.Contains(got, c.absent) {
			t.Errorf("%s: Summary = %q, want %q and not %q", name, got, c.want, c.absent)
		}
	}
}
