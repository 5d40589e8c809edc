package providers_test

import (
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// A source that was stored without a variant keeps ids and types that its handlers know, whatever the default is today.
func TestStoredWithoutVariant(t *testing.T) {
	for _, test := range []struct{ provider, variant, id, kind string }{
		{"sentry", "", "request", "issue"},
		{"sentry", "resource-action", "request", "issue.created"},
		{"shopify", "", "delivery", "orders/paid"},
		{"shopify", "webhooks-by-event", "event~orders/paid", "orders/paid"},
	} {
		secrets := []inbox.Secret{"secret"}
		v := configure(t, &inbox.Source{Provider: test.provider, Variant: test.variant, Secrets: secrets})
		r, err := v.Sign(providers.Draft{Now: now, Body: []byte(`{"action": "created", "id": 1}`)})
		if err != nil {
			t.Fatal(err)
		}
		for name, value := range map[string]string{
			"Request-ID": "request", "Sentry-Hook-Resource": "issue",
			"X-Shopify-Webhook-Id": "delivery", "X-Shopify-Event-Id": "event", "X-Shopify-Topic": "orders/paid",
		} {
			r.Header[http.CanonicalHeaderKey(name)] = []string{value}
		}
		items, err := v.Verify(r)
		if err != nil || items[0].MessageID != test.id || items[0].MessageType != test.kind {
			t.Errorf("%s, %q: Verify = %+v, %v, want %s %s", test.provider, test.variant, items, err, test.kind, test.id)
		}
	}
}

// A source that is registered without a variant gets the name of today's default, if that isn't what a stored one has.
func TestDefaultVariant(t *testing.T) {
	catalog := embedded(t)
	for provider, want := range map[string]string{
		"sentry": "resource-action", "shopify": "deliveries-by-order", "polar": "by-order", "slack": "", "nobody": "",
	} {
		if got := catalog.DefaultVariant(provider); got != want {
			t.Errorf("DefaultVariant(%s) = %q, want %q", provider, got, want)
		}
	}
}
