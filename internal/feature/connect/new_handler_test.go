package connect_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A sheet's advice for an unchanged app needs as_provider, but its caveats concern every handler.
func TestWarningsOfAPlainHandler(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ provider, variant, want string }{
		{"ship24", "", "several parcels aren't ordered"},
		{"paystack", "", "also gets each retry"},
		{"mollie", "", "inboxd sources change shop --variant classic-token"},
		{"shopify", "events-by-object", "give each subscription a query"},
		{"shopify", "", ""},
		{"paddle", "", ""},
	} {
		subscription := planOf(t, test.provider, test.variant).At("shop")
		got := strings.Join(subscription.Warnings(t.Context(), &inbox.Handler{Name: "app"}), "\n")
		if !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s %s: Warnings = %q, want %q", test.provider, test.variant, got, test.want)
		}
	}
}

func TestSameURLWarnings(t *testing.T) {
	t.Parallel()
	const url, masked = "https://app.example/hook", "https://app.example/hook?token=***"
	handler := func(name, url, source, glob string) *inbox.Handler {
		return &inbox.Handler{Name: name, URL: url, Sources: []string{source}, MessageTypes: []string{glob}}
	}
	first := handler("first", url, "shop", "invoice.*")
	withToken := handler("with-token", masked, "shop", "*")
	withToken.SecretURL = url + "?token=a"
	others := []*inbox.Handler{first, withToken, handler("worker", "", "shop", "*")}

	for name, c := range map[string]struct {
		created *inbox.Handler
		warns   bool
	}{
		"every type":           {handler("new", url, "shop", "*"), true},
		"every source":         {handler("new", url, "*", "invoice.paid"), true},
		"patterns that cross":  {handler("new", url, "shop", "*.paid"), true},
		"the same token":       {handler("new", url+"?token=a", "shop", "*"), true},
		"another token":        {handler("new", url+"?token=b", "shop", "*"), false},
		"an unknown token":     {handler("new", masked, "shop", "*"), false},
		"another path":         {handler("new", url+"/2", "shop", "*"), false},
		"another source":       {handler("new", url, "billing", "*"), false},
		"another type":         {handler("new", url, "shop", "refund"), false},
		"another pattern":      {handler("new", url, "shop", "charge.*"), false},
		"a second pull worker": {handler("new", "", "shop", "*"), false},
		"the handler itself":   {first, false},
	} {
		if got := connect.SameURLWarnings(t.Context(), c.created, others); (len(got) > 0) != c.warns {
			t.Errorf("%s: SameURLWarnings = %q, want a warning: %v", name, got, c.warns)
		}
	}
}
