package providers_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestMistakesInSetup(t *testing.T) {
	t.Parallel()
	const sheet = `name: own
about: A test.
secrets: {token: a token}
signature: {scheme: token, in: "header:X-Token"}
message_id: "{json:id}"
setup: `
	for setup, want := range map[string]string{
		"{order_needs: token}":              "must name a secret other than the first",
		"{config: {mode: {among: [live]}}}": "setup.config.mode: is not declared",
		"{config: {mode: {all: both}}}":     "needs among",
	} {
		file := filepath.Join(t.TempDir(), "own.yaml")
		if err := os.WriteFile(file, []byte(sheet+setup), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := providers.Check(file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("with %s, Check = %v, want %q", setup, err, want)
		}
	}
}

func TestWhichProvidersAlsoSendUnsignedRequests(t *testing.T) {
	t.Parallel()
	own := func(name, more string) string {
		return "name: " + name + `
about: A test.
secrets: {token: a token}
signature: {scheme: token, in: "header:X-Token"}
message_id: "{json:id}"
` + more
	}
	for name, test := range map[string]struct {
		provider, sheet string
		want            bool
	}{
		"Mercado Pago":                  {"mercadopago", "", true},
		"PayPal":                        {"paypal", "", true},
		"Klarna":                        {"klarna", "", true},
		"PagBank":                       {"pagbank", "", true},
		"Shopify":                       {"shopify", "", false},
		"an unknown provider":           {"own", "", false},
		"a user's sheet":                {"own", own("own", ""), false},
		"a user's sheet with the key":   {"own", own("own", "also_unsigned: true"), true},
		"an older copy of a built-in":   {"klarna", own("klarna", ""), true},
		"a copy that overrides the key": {"klarna", own("klarna", "also_unsigned: false"), false},
	} {
		folder := ""
		if test.sheet != "" {
			folder = t.TempDir()
			if err := os.WriteFile(filepath.Join(folder, test.provider+".yaml"), []byte(test.sheet), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		catalog, err := providers.Load(folder)
		if err != nil {
			t.Fatal(err)
		}
		source := &inbox.Source{Provider: test.provider, Settings: []byte("{}")}
		if got := catalog.Setup(source).AlsoUnsigned; got != test.want {
			t.Errorf("%s: AlsoUnsigned = %t, want %t", name, got, test.want)
		}
	}
}
