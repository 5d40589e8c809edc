package connect_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func planOf(t *testing.T, provider, variant string) *connect.Plan {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	plan, err := connect.Choose(catalog, inbox.Source{Provider: provider, Variant: variant})
	if err != nil {
		t.Fatal(err)
	}
	return &plan
}

func TestWarningsNameWhatAnAppMayNeed(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ provider, variant, want string }{
		{"paddle", "", "X-Forwarded-For"},
		{"yookassa", "", "X-Forwarded-For"},
		{"yookassa", "plain", "docs/existing-endpoint.md#the-senders-address"},
		{"mollie", "next_gen", "Run: inboxd sources change shop --variant classic-token"},
		{"shopify", "events-by-resource", "events-by-object is recommended"},
		{"shopify", "events-by-object", "give each subscription a query"},
	} {
		got := planOf(t, test.provider, test.variant).Warnings(t.Context(), "shop", "app", "")
		if !strings.Contains(strings.Join(got, "\n"), test.want) {
			t.Errorf("%s %s: Warnings = %q, want %q", test.provider, test.variant, got, test.want)
		}
	}
}
