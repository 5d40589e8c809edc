package connect_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestWarningsOfAConnectedSource(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	says := map[string]string{
		"shopify":  "header:X-Shopify-Topic, so keep the URL secret",
		"twilio":   "the body as a whole, so keep the URL secret",
		"mailgun":  "doesn't cover the body, so keep the URL secret, and check events with the vendor's API",
		"wise":     "Keep the URL secret, and let handlers compare",
		"paddle":   "X-Forwarded-For, see docs/",
		"yookassa": "X-Forwarded-For, see docs/",
	}
	for _, name := range catalog.Names() {
		if name == inbox.ProviderQueue {
			continue
		}
		var printed string
		p, _ := catalog.Provider(name)
		for _, v := range p.Variants {
			source := inbox.Source{Name: "shop", Provider: name, Variant: v.Name}
			hasToken := choosesPathToken(t, catalog, source)
			if hasToken {
				source.AccessKeys = []inbox.AccessKey{{Secret: "a-path-token-of-some-length"}}
			}
			ofApp := planOf(t, name, v.Name).Warnings(t.Context(), "shop", "app", "")
			for _, warning := range slices.Concat(catalog.Warnings(&source), ofApp) {
				printed += warning + "\n"
				if hasToken && strings.Contains(warning, "path token") {
					t.Errorf("%s %s: connect advises the path token that it has made: %s", name, v.Name, warning)
				}
			}
		}
		if !strings.Contains(printed, says[name]) {
			t.Errorf("%s: connect prints %q, want %q", name, printed, says[name])
		}
	}
}

func TestASourceWithoutAPathTokenIsAdvisedOne(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	warning := catalog.Warnings(&inbox.Source{Provider: "shopify"})[0]
	if !strings.Contains(warning, "no path token, add one") {
		t.Errorf("the warning is %q", warning)
	}
}
