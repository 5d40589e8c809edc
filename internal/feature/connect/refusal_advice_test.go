package connect_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestRefusalAdviceFitsTheSheet(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	const mismatch = "signature_mismatch"
	for _, test := range []struct{ provider, variant, secret, reason, says, omits string }{
		{"paypal", "", "", mismatch, "config webhook_id", "secret"},
		{"paypal", "", "a certificate", mismatch, "config webhook_id", "secret"},
		{"paypal", "", "", "unknown_key", "inboxd providers show paypal", "secret"},
		{"paypal", "", "a certificate", "unknown_key", "has a new key", "inboxd"},
		{"aws-sns", "", "", mismatch, "the provider's public key", "secret"},
		{"payu", "india-txnid", "a salt", mismatch, "its config merchant_key", "providers show"},
		{"payu", "europe", "a key", mismatch, "the source's secret isn't", "config"},
		{"mollie", "classic-token", "a token", mismatch, "appends nothing", "signs"},
		{"sendgrid", "", "a public key", mismatch, "the source's secret isn't", "inboxd"},
	} {
		source := &inbox.Source{ID: 1, Name: "shop", Provider: test.provider, Variant: test.variant}
		if test.secret != "" {
			source.Secrets = []inbox.Secret{inbox.Secret(test.secret)}
		}
		advice, commands := connect.RefusalAdvice(catalog, source, test.reason)
		got := advice + "; " + strings.Join(commands, "; ")
		if !strings.Contains(got, test.says) || strings.Contains(got, test.omits) {
			t.Errorf("%+v: RefusalAdvice = %s", test, got)
		}
	}
}
