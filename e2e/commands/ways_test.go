//go:build system

package commands_test

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// connectAdds lists all that connect does differently, by the setting, with the sheets for which it does so.
var connectAdds = map[string]string{
	"handler as_provider":  "all",
	"handler check_answer": "all",
	"source access": "bitbucket cainiao easyship github google-play-rtdn google-pubsub linear midtrans pagerduty " +
		"paypal paytm razorpay recurly sentry shopify twilio usps woocommerce zendesk",
}

// TestEachWayHasTheSameDefaults creates a source and a handler for every sheet by the API, the commands, a file and
// connect, and compares their exports.
func TestEachWayHasTheSameDefaults(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	i := rig.NewWorld(t).Start(t, func(c *gateway.Config) { c.Settings.PublicURL = "https://hooks.example" })
	app := rig.NewDownstream(t, nil).URL
	sheets := slices.DeleteFunc(catalog.Names(), func(name string) bool { return name == inbox.ProviderQueue })

	var fileSources, fileHandlers []any
	for _, sheet := range sheets {
		account := accountAt(t, catalog, sheet)
		settings := json.RawMessage(cmp.Or(string(account.Settings), "{}"))
		flags := []string{"--settings", string(settings)}
		given := map[string]any{"provider": sheet, "settings": settings}
		if catalog.DefaultVariant(sheet) == "" && account.Variant != "" {
			flags = append(flags, "--variant", account.Variant)
			given["variant"] = account.Variant
		}
		secrets := []string{}
		for _, secret := range account.Secrets {
			flags = append(flags, "--secret-file", rig.TempFile(t, secret.Reveal()))
			secrets = append(secrets, secret.Reveal())
		}
		source := func(way string) map[string]any {
			entry := map[string]any{"name": sheet + way, "secrets": secrets}
			maps.Copy(entry, given)
			return entry
		}
		handler := func(way string) map[string]any {
			return map[string]any{"name": sheet + way, "url": app + "/" + sheet + way, "sources": []string{sheet + way}}
		}

		var created client.Source
		i.Call(t, http.MethodPost, "/sources", source("-api"), &created)
		i.Call(t, http.MethodPost, "/handlers", handler("-api"), nil)

		name := sheet + "-command"
		i.Say(t, 0, append([]string{"sources", "create", name, "--provider", sheet}, flags...)...)
		i.Say(t, 0, "handlers", "create", name, "--source", name, "--to", app+"/"+name)

		name = sheet + "-connect"
		i.Say(t, 0, append([]string{"connect", sheet, "--name", name, "--to", app + "/" + name}, flags...)...)

		entry := source("-file")
		if strings.Contains(*created.URL, sheet+"-api/") { // apply can't show a generated token, so it asks for one
			entry["access"] = map[string]any{"path_token": rand.Text()}
		}
		fileSources = append(fileSources, entry)
		fileHandlers = append(fileHandlers, handler("-file"))
	}
	file, _ := json.Marshal(map[string]any{"sources": fileSources, "handlers": fileHandlers})
	i.Say(t, 0, "apply", rig.YAMLFile(t, "inboxd.yaml", string(file)))

	stored := storedSettings(t, i)
	adds := map[string][]string{}
	for _, sheet := range sheets {
		want := stored[sheet+"-api"]
		for _, way := range []string{"-command", "-file"} {
			for _, setting := range differing(stored[sheet+way], want) {
				t.Errorf("%s: %s is %v, and by the API %v", sheet+way, setting, stored[sheet+way][setting], want[setting])
			}
		}
		for _, setting := range differing(stored[sheet+"-connect"], want) {
			adds[setting] = append(adds[setting], sheet)
		}
	}
	got := map[string]string{}
	for setting, names := range adds {
		got[setting] = strings.Join(names, " ")
		if len(names) == len(sheets) {
			got[setting] = "all"
		}
	}
	if !maps.Equal(got, connectAdds) {
		t.Errorf("connect differs in %q, want %q", got, connectAdds)
	}
}

// accountAt returns the secrets and settings that a user has for a sheet, and a variant in case it has no default.
func accountAt(t *testing.T, catalog *providers.Catalog, sheet string) *inbox.Source {
	t.Helper()
	p, _ := catalog.Provider(sheet)
	account, err := mocksource.Shared(catalog, sheet, cmp.Or(p.Default, p.Current().Variants[0].Name))
	if err != nil {
		t.Fatal(err)
	}
	if sheet == "hmac" {
		account.Settings = []byte(`{"signature": {"in": "header:X-Signature"}, "message_id": "{json:id}"}`)
	}
	return account
}

// storedSettings returns, by name, the exported settings of the source and the handler, except their own names.
func storedSettings(t *testing.T, i *rig.Instance) map[string]map[string]any {
	t.Helper()
	var export struct{ Sources, Handlers []map[string]any }
	i.Call(t, http.MethodGet, "/export", nil, &export)
	stored := map[string]map[string]any{}
	for kind, entries := range map[string][]map[string]any{"source": export.Sources, "handler": export.Handlers} {
		for _, entry := range entries {
			name := fmt.Sprint(entry["name"])
			if stored[name] == nil {
				stored[name] = map[string]any{}
			}
			for setting, value := range entry {
				if !slices.Contains([]string{"name", "url", "sources"}, setting) {
					stored[name][kind+" "+setting] = value
				}
			}
		}
	}
	return stored
}

// differing returns the settings that only one of the two has, or that have different values.
func differing(a, b map[string]any) (settings []string) {
	all := maps.Clone(a)
	maps.Copy(all, b)
	for setting := range all {
		if !reflect.DeepEqual(a[setting], b[setting]) {
			settings = append(settings, setting)
		}
	}
	return settings
}
