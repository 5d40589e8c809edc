package api_test

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestVariantOfSourceWithoutOne creates and changes sources that specify no variant. Sentry's default variant has
// changed since sources were stored without a variant; Linear's has not.
func TestVariantOfSourceWithoutOne(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	old := &inbox.Source{
		Name: "old", Provider: "sentry", Settings: []byte("{}"), Secrets: []inbox.Secret{"s"},
		Enabled: true, Retention: inbox.DefaultRetention,
	}
	if err := g.DB.CreateSource(t.Context(), operator, old); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ name, method, path, body, want string }{
		{"a new source", "POST", "", `{"name": "new", "provider": "sentry", "secrets": ["s"]}`, "resource-action"},
		{
			"a new source, named empty", "POST", "",
			`{"name": "empty", "provider": "sentry", "variant": "", "secrets": ["s"]}`, "resource-action",
		},
		{
			"a new source that asks for the old way", "POST", "",
			`{"name": "asked", "provider": "sentry", "variant": "resource", "secrets": ["s"]}`, "resource",
		},
		{"the default that it was", "POST", "", `{"name": "linear", "provider": "linear", "secrets": ["s"]}`, ""},
		{"an old source, something else changed", "PATCH", "/old", `{"body_limit": 5000}`, ""},
		{"an old source, sent again", "PATCH", "/old", `{"provider": "sentry", "variant": "", "secrets": ["s"]}`, ""},
		{"an old source, moved over", "PATCH", "/old", `{"variant": "resource-action"}`, "resource-action"},
		{"a variant by name", "PATCH", "/linear", `{"variant": "type"}`, "type"},
		{"reset to the default", "PATCH", "/linear", `{"variant": ""}`, ""},
		{"another provider", "PATCH", "/linear", `{"provider": "sentry"}`, "resource-action"},
		{"and back", "PATCH", "/linear", `{"provider": "linear"}`, ""},
	} {
		status := map[string]int{"POST": 201, "PATCH": 200}[test.method]
		got := into[api.Source](t, g.must(t, status, test.method, "/api/v1/sources"+test.path, test.body))
		if got.Variant != test.want {
			t.Errorf("%s has the variant %q, want %q", test.name, got.Variant, test.want)
		}
	}
}

// The variant determines a source's message ids, so it changes only if the request names a different variant.
func TestNamedVariantStays(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	for _, tt := range []struct{ provider, old, safe string }{
		{"payu", "india", "india-txnid"},
		{"zendesk", "invocation", "invocation-and-body"},
	} {
		path, create := "/api/v1/sources/"+tt.provider, `{"mock": true, "provider": "`+tt.provider+`", "name": "`
		check := func(want string, a answer) {
			t.Helper()
			got := into[api.Source](t, a)
			warned := strings.Contains(strings.Join(got.Warnings, " "), "change to variant "+tt.safe)
			if got.Variant != want || warned != (want == tt.old) {
				t.Errorf("%s has the variant %q, want %q; warnings: %q", got.Name, got.Variant, want, got.Warnings)
			}
		}
		check(tt.safe, g.must(t, 201, "POST", "/api/v1/sources", create+tt.provider+`-default"}`))
		check(tt.old, g.must(t, 201, "POST", "/api/v1/sources", create+tt.provider+`", "variant": "`+tt.old+`"}`))
		check(tt.old, g.must(t, 200, "PATCH", path, `{"variant": ""}`))
		check(tt.old, g.must(t, 200, "PATCH", path, `{"provider": "`+tt.provider+`", "variant": ""}`))
		check(tt.safe, g.must(t, 200, "PATCH", path, `{"variant": "`+tt.safe+`"}`))
		check(tt.old, g.must(t, 200, "PATCH", path, `{"variant": "`+tt.old+`"}`))
	}
}

// tillSheet had no variants at first. Its default has changed three times since.
const tillSheet = `
name: till
about: Enter the key.
secrets: {key: the key}
signature: {scheme: hmac, algorithm: sha256, key: utf8, in: "header:X-Signature", encoding: hex}
signed: "{body}"
message_id: "{json:id}"
variants:
  first: {}
  second: {replaces: first, message_id: "{json:second}"}
  third: {replaces: second, message_id: "{json:third}"}
  fourth: {replaces: third, message_id: "{json:fourth}"}
  other: {signature: {in: "header:X-Other"}}
default: fourth
unnamed: first
`

// A source keeps the variant that it got as a default, however often the default has changed since.
func TestFormerDefaultStays(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "till.yaml"), []byte(tillSheet), 0o600); err != nil {
		t.Fatal(err)
	}
	g := newGatewayWithSheets(t, folder)
	for _, tt := range []struct{ stored, want string }{
		{"", ""},
		{"first", "first"},
		{"second", "second"},
		{"third", "third"},
		{"fourth", "fourth"},
		{"other", "fourth"},
	} {
		for _, way := range []string{"update", "apply", "move"} {
			name := way + "-" + cmp.Or(tt.stored, "unnamed")
			want := tt.want
			if err := g.DB.CreateSource(t.Context(), operator, &inbox.Source{
				Name: name, Provider: "till", Variant: tt.stored, Settings: []byte("{}"),
				Secrets: []inbox.Secret{"s"}, Enabled: true, Retention: inbox.DefaultRetention,
			}); err != nil {
				t.Fatal(err)
			}
			path := "/api/v1/sources/" + name
			switch {
			case way == "update":
				g.must(t, 200, "PATCH", path, `{"variant": ""}`)
			case way == "apply":
				g.must(t, 200, "POST", "/api/v1/apply",
					`{"owner": "test", "sources": [{"name": "`+name+`", "provider": "till"}]}`)
				want = tt.stored
			case tt.stored == "first" || tt.stored == "other": // an operator chose these, and Slack lacks them
				g.must(t, 422, "PATCH", path, `{"provider": "slack"}`)
				want = tt.stored
			default:
				g.must(t, 200, "PATCH", path, `{"provider": "slack"}`)
				want = ""
			}
			if got := into[api.Source](t, g.must(t, 200, "GET", path, "")); got.Variant != want {
				t.Errorf("%s has the variant %q, want %q", name, got.Variant, want)
			}
		}
	}
}
