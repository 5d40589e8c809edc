package connect_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func choosesPathToken(t *testing.T, catalog *providers.Catalog, source inbox.Source) bool {
	t.Helper()
	plan, err := connect.Choose(catalog, source)
	if err != nil {
		t.Fatalf("Choose(%s %s) = %v", source.Provider, source.Variant, err)
	}
	return slices.ContainsFunc(plan.Source, func(c connect.Choice) bool { return c.Setting == connect.PathToken })
}

// A source gets a path token exactly if anybody could feed it, or if its warnings recommend one.
func TestPathTokenOfBuiltInSheets(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	allSettings := []string{
		``,
		`{"ordering_key": "{header:X-Unsigned}"}`,
		`{"ordering_key": "{json:id}"}`,
		`{"biz_key": {"from": "{header:X-Unsigned}"}}`,
		`{"biz_key": {"from": "{header:X-Unsigned}", "types": ["paid"]}}`,
		`{"message_type": "{json:type}"}`,
		`{"message_id": "{header:X-Unsigned}"}`,
		`{"items": {"split": true}}`,
		`{"items": {"split": false}}`,
		`{"path_token": true}`, // only a sheet may say so
	}
	for _, name := range catalog.Names() {
		if name == inbox.ProviderQueue {
			continue
		}
		p, _ := catalog.Provider(name)
		for _, variant := range p.VariantNames() {
			for _, settings := range allSettings {
				source := inbox.Source{Provider: name, Variant: variant, Settings: []byte(settings)}
				scheme, _ := catalog.ResignScheme(&source)
				recommended := strings.Contains(strings.Join(catalog.Warnings(&source), " "), "path token")
				want := recommended || scheme.Kind == providers.SchemeNothing || catalog.Exposure(&source) != providers.NotExposed
				if got := choosesPathToken(t, catalog, source); got != want {
					t.Errorf("%s %s %s: path token = %t, want %t", name, variant, settings, got, want)
				}
			}
		}
	}
}

func TestPathTokenOfOwnSheets(t *testing.T) {
	t.Parallel()
	const sheet = `
name: till
about: A till.
secrets: {secret: the till's secret}
signature: {scheme: hmac, algorithm: sha256, key: utf8, in: "header:X-Signature", encoding: hex}
signed: "{body}"
message_id: "{json:id}"
`
	const variants = "path_token: true\nvariants: {inherits: {}, overrides: {path_token: false}}\n"
	for _, c := range []struct {
		name, keys string
		want       bool
	}{
		{"another warning", "warnings: [Refunds look alike.]", false},
		{"the field", "path_token: true", true},
		{"only the words", "warnings: [Add a path token.]", true},
		{"the field against the words", "path_token: false\nwarnings: [The till drops a path token.]", false},
		{"the field against an unsigned type", "path_token: false\nmessage_type: '{header:X-Type}'", true},
		{"a variant inherits", variants + "default: inherits", true},
		{"a variant overrides", variants + "default: overrides", false},
	} {
		folder := t.TempDir()
		if err := os.WriteFile(filepath.Join(folder, "till.yaml"), []byte(sheet+c.keys), 0o600); err != nil {
			t.Fatal(err)
		}
		catalog, err := providers.Load(folder)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		if got := choosesPathToken(t, catalog, inbox.Source{Provider: "till"}); got != c.want {
			t.Errorf("%s: path token = %t, want %t", c.name, got, c.want)
		}
	}
}
