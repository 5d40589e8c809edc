package connect_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// TestBriefWarnings fails if a sheet's wording changes, so that a passage is no longer recognized.
func TestBriefWarnings(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	says := map[string]string{
		"shopify":  "doesn't cover some headers",
		"twilio":   "doesn't cover some values",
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
			ofApp := planOf(t, name, v.Name).Warnings(t.Context(), "shop", "app", "")
			for _, warning := range slices.Concat(catalog.Warnings(&source), ofApp) {
				brief := connect.BriefWarning(warning, hasToken)
				printed += brief + "\n"
				if hasToken && strings.Contains(brief, "path token") {
					t.Errorf("%s %s: connect advises the path token that it has made: %s", name, v.Name, brief)
				}
			}
		}
		if !strings.Contains(printed, says[name]) {
			t.Errorf("%s: connect prints %q, want %q", name, printed, says[name])
		}
	}
}

func TestAWarningWithoutAPathTokenStaysWhole(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	warning := catalog.Warnings(&inbox.Source{Provider: "shopify"})[0]
	if got := connect.BriefWarning(warning, false); got != warning {
		t.Errorf("BriefWarning = %q, want %q", got, warning)
	}
}
