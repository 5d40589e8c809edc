package defaults_test

import (
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestSourcesThatNeedAPathToken(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	wholeSheets := []string{"mailgun", "mercadopago", "microsoft-graph", "none", "pagbank", "shipengine", "wise"}
	variants := []string{
		"adyen standard", "mollie classic", "mpesa unsigned", "shipstation signed", "shipstation unsigned",
		"worldpay wpg", "worldpay wpg-every-amount", "yookassa plain",
	}

	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		for _, v := range p.Variants {
			want := slices.Contains(wholeSheets, name) || slices.Contains(variants, name+" "+v.Name)
			if got := defaults.NeedsPathToken(catalog, &inbox.Source{Provider: name, Variant: v.Name}); got != want {
				t.Errorf("NeedsPathToken(%s %s) = %t, want %t", name, v.Name, got, want)
			}
		}
	}
}
