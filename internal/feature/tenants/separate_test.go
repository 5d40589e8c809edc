package tenants_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/feature/tenants"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestSeparatingKey(t *testing.T) {
	t.Parallel()
	sheets, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	const own, suggested = "{query:shop}", "{header:X-WC-Webhook-Source}"
	for _, test := range []struct{ name, provider, key, settings, want string }{
		{"its own key", "woocommerce", own, "", suggested},
		{"another parameter", "chargebee", own, "", "{query:site}"},
		{"no key", "woocommerce", "", "", ""},
		{"the suggested key", "woocommerce", suggested, "", ""},
		{"the suggested key in lower case", "woocommerce", "{header:x-wc-webhook-source}", "", ""},
		{"ordered by another counted id", "woocommerce", own, `{"ordering_key": "{json:number}"}`, suggested},
		{"ordered by shop and id", "woocommerce", own, `{"ordering_key": "{query:shop}/{json:id}"}`, ""},
		{"ids are unique", "github", own, "", ""},
		{"no key separates", "stripe", own, "", ""},
		{"not even the suggested key", "stripe", "{json:account}", "", ""},
		{"the sheet is missing", "gone", own, "", ""},
	} {
		source := &inbox.Source{Provider: test.provider, TenantKey: test.key, Settings: []byte(test.settings)}
		if got := tenants.SeparatingKey(sheets, source); got != test.want {
			t.Errorf("%s: SeparatingKey = %q, want %q", test.name, got, test.want)
		}
	}
}
