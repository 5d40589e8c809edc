package inbox_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestMeantSource(t *testing.T) {
	sources := []*inbox.Source{
		{Name: "orders", Provider: inbox.ProviderOutbox},
		{Name: "pay-eu", Provider: "stripe"},
		{Name: "shop", Provider: "hmac"},
		{Name: "shopify_live", Provider: "shopify"},
		{Name: "shop-1", Provider: "hmac"},
		{Name: "shop1", Provider: "hmac"},
		{Name: "sms", Provider: "twilio"},
		{Name: "calls", Provider: "twilio"},
	}
	for path, want := range map[string]string{
		"/in/shpo": "shop", "/in/sho": "shop", "/in/Shop": "shop", "/shop": "shop", "/in/shop%20": "shop",
		"/in/shop/***":  "shop",
		"/in/shop-test": "shop", "/in/shopify-live": "shopify_live", "/in/shopifylvie": "shopify_live", "/in/payeu": "pay-eu",
		"/webhooks/stripe": "pay-eu", "/webhooks/twilio": "", "/in/orders": "",
		"/in/***": "", "/in/shop1": "shop1", "/in": "", "/": "", "/in/xyz": "",
		"/wp-login.php": "", "/in/%FF": "",
	} {
		got := ""
		if source := inbox.MeantSource(path, sources); source != nil {
			got = source.Name
		}
		if got != want {
			t.Errorf("%s means %q, want %q", path, got, want)
		}
	}
}
