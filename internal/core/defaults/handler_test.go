package defaults_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// orderAndBreaker formats ordering, when_parked, pass_rejected, pass_after and breaker_failures.
func orderAndBreaker(h *inbox.Handler) string {
	return fmt.Sprintf("%s %s %t %s %d", h.Ordering, h.WhenParked, h.PassRejected, h.PassAfter, h.Breaker.Failures)
}

func namedSettings(names string) defaults.Named {
	named := defaults.Named{}
	for name := range strings.FieldsSeq(names) {
		named[name] = true
	}
	return named
}

func TestOrderOfANewHandler(t *testing.T) {
	t.Parallel()
	const (
		passing = "auto skip true 5s 10"
		strict  = "auto block false 45s 0"
		asNamed = "auto skip false 5s 0"
		none    = "none block true 45s 10"
		bare    = "none block false 45s 0"
	)
	sources := []*inbox.Source{
		{Name: "shop", Provider: "stripe"},
		{Name: "keyless", Provider: "standard-webhooks"},
		{Name: "account", Provider: "xero"},
		{Name: "items", Provider: "xero", Settings: []byte(`{"items": {"split": true}}`)},
		{Name: "own", Provider: "github", Settings: []byte(`{"ordering_key": "{json:a}"}`)},
		{Name: "outbox", Provider: inbox.ProviderOutbox},
		{Name: "queue", Provider: inbox.ProviderQueue, Queue: "nats://broker/orders"},
	}
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	const sqs = "sqs://eu-central-1/123456789012/orders"
	type handler = inbox.Handler
	for name, c := range map[string]struct {
		sources, named string
		edit           func(*handler)
		want           string
	}{
		"webhooks with a key":         {sources: "shop", want: passing},
		"webhooks without a key":      {sources: "keyless", want: passing},
		"a key for the whole account": {sources: "account", want: passing},
		"one source has such a key":   {sources: "shop account", want: passing},
		"an outbox":                   {sources: "outbox", want: strict},
		"an outbox and webhooks":      {sources: "shop outbox", want: strict},
		"a queue":                     {sources: "queue", want: passing},
		"a queue and an outbox":       {sources: "queue outbox", want: strict},
		"all sources":                 {sources: "*", want: passing},
		"all sources and an outbox":   {sources: "* outbox", want: strict},
		"retries, an account":         {sources: "account", named: "max_retry_count", want: asNamed},
		"retries, its items":          {sources: "items", named: "max_retry_count", want: passing},
		"retries, an own key":         {sources: "own", named: "max_retry_count", want: passing},
		"retries, a queue":            {sources: "queue", named: "max_retry_count", want: asNamed},
		"retries, all sources":        {sources: "*", named: "max_retry_count", want: passing},
		"auto by name":                {"shop", "ordering", func(h *handler) { h.Ordering = inbox.OrderingAuto }, passing},
		"only notices":                {sources: "inboxd", want: bare},
		"a queue as the target":       {"shop", "", func(h *handler) { h.URL = "nats://broker/paid" }, passing},
		"a standard queue of SQS":     {"outbox", "", func(h *handler) { h.URL = sqs }, none},
		"a FIFO queue of SQS":         {"shop", "", func(h *handler) { h.URL = sqs + ".fifo" }, passing},
		"a function":                  {"shop", "", func(h *handler) { h.URL = "func:books" }, passing},
		"workers":                     {"shop", "", func(h *handler) { h.Pull = true }, "auto skip true 5s 0"},
		"workers that come daily": {
			"shop", "", func(h *handler) { h.Pull, h.PullEvery = true, 24*time.Hour }, "none block true 45s 0",
		},
		"a named order": {
			"shop", "ordering", func(h *handler) { h.Ordering = inbox.OrderingKey }, "key block false 45s 0",
		},
		"no order by name":            {sources: "outbox", named: "ordering", want: none},
		"block by name":               {sources: "shop", named: "when_parked", want: strict},
		"no passing by name":          {sources: "shop", named: "pass_rejected", want: strict},
		"an outbox, no passing":       {sources: "outbox", named: "pass_rejected", want: strict},
		"retries, no order":           {sources: "keyless", named: "max_retry_count", want: asNamed},
		"a backoff, no order by name": {sources: "shop", named: "ordering backoff_base", want: bare},
		"retries, the default order":  {sources: "shop", named: "max_retry_count backoff_cap", want: passing},
		"a breaker's pause, no order": {sources: "keyless", named: "breaker_pause", want: "auto skip false 5s 10"},
		"no breaker, no order":        {sources: "keyless", named: "breaker_failures", want: "auto skip true 5s 0"},
		"retries and rising slots":    {"keyless", "max_retry_count", func(h *handler) { h.MaxConcurrency = 50 }, asNamed},
		"no breaker by name":          {sources: "shop", named: "breaker_failures", want: "auto skip true 5s 0"},
		"a breaker, no order": {
			"keyless", "breaker_failures", func(h *handler) { h.Breaker.Failures = 3 }, "auto skip false 5s 3",
		},
		"a breaker, an outbox": {
			"outbox", "breaker_failures", func(h *handler) { h.Breaker.Failures = 3 }, "auto block false 45s 3",
		},
	} {
		h := defaults.NewHandler("app")
		h.URL = "https://app.example"
		h.Sources = strings.Fields(c.sources)
		if c.edit != nil {
			c.edit(h)
		}
		defaults.Handler(catalog, h, sources, namedSettings(c.named))
		if got := orderAndBreaker(h); got != c.want {
			t.Errorf("%s: the settings are %q, want %q", name, got, c.want)
		}
	}
}

func TestOrderAfterAChange(t *testing.T) {
	t.Parallel()
	const auto, key, none = inbox.OrderingAuto, inbox.OrderingKey, inbox.OrderingNone
	for name, c := range map[string]struct {
		isOld       bool
		from, to    inbox.Ordering
		passes      bool
		named, want string
	}{
		"key is turned on":     {false, none, key, true, "ordering", "key block false 45s 0"},
		"key instead of auto":  {false, auto, key, true, "ordering", "key block false 45s 0"},
		"passing is named":     {false, none, key, true, "ordering pass_rejected", "key block true 45s 10"},
		"from an earlier time": {true, none, key, true, "ordering", "key block true 45s 10"},
		"auto is turned on":    {true, none, auto, true, "ordering", "auto skip true 5s 10"},
		"auto instead of key":  {false, key, auto, false, "ordering", "auto skip true 5s 10"},
		"passing is ended":     {false, auto, auto, false, "pass_rejected", "auto block false 45s 0"},
	} {
		before := defaults.NewHandler("app")
		before.Ordering = c.from
		defaults.Handler(nil, before, nil, namedSettings("ordering"))
		before.SafeDefaults = !c.isOld

		h := *before
		h.Ordering = c.to
		h.PassRejected = c.passes
		defaults.ChangedOrder(&h, before, nil, namedSettings(c.named))
		if got := orderAndBreaker(&h); got != c.want {
			t.Errorf("%s: the settings are %q, want %q", name, got, c.want)
		}
	}
}

func TestMaximumOfANewHandler(t *testing.T) {
	t.Parallel()
	type handler = inbox.Handler
	for name, c := range map[string]struct {
		named string
		edit  func(*handler)
		want  int
	}{
		"nothing is named":    {"", func(*handler) {}, 64},
		"a concurrency":       {"concurrency", func(*handler) {}, 0},
		"a maximum":           {"concurrency max_concurrency", func(h *handler) { h.MaxConcurrency = 20 }, 20},
		"no maximum":          {"max_concurrency", func(*handler) {}, 0},
		"a strict order":      {"ordering", func(h *handler) { h.Ordering = inbox.OrderingKey }, 0},
		"nine retries":        {"max_retry_count pass_rejected", func(h *handler) { h.MaxRetryCount = 9 }, 0},
		"ten retries":         {"max_retry_count pass_rejected", func(h *handler) { h.MaxRetryCount = 10 }, 64},
		"workers":             {"", func(h *handler) { h.Pull = true }, 0},
		"a queue as a target": {"", func(h *handler) { h.URL = "nats://broker/paid" }, 0},
	} {
		h := defaults.NewHandler("app")
		h.URL = "https://app.example"
		h.PassRejected = true
		c.edit(h)
		defaults.Handler(nil, h, nil, namedSettings(c.named))
		if h.MaxConcurrency != c.want {
			t.Errorf("%s: the maximum is %d, want %d", name, h.MaxConcurrency, c.want)
		}
	}
}
