package connect_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestChoose(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	type source = inbox.Source
	for _, c := range []struct {
		name   string
		source source
		want   string // an empty value means that there is no such choice
	}{
		{"the handler", source{Provider: "stripe"}, "as_provider=on ordering= breaker_failures= check_answer="},
		{"keys", source{Provider: "stripe"}, "lookup_keys= tenant_key= path_token= on_gap=off"},
		{"API key", source{Provider: "stripe", APIKey: "k", OnGap: inbox.OnGapReport}, "on_gap=report"},
		{"replaced default", source{Provider: "shopify"}, "variant=deliveries-by-order"},
		{"chosen variant", source{Provider: "stripe", Variant: "v1"}, "variant=v1"},
		{"stored without a variant", source{ID: 1, Provider: "stripe"}, "variant=v1"},
		{"no signature", source{Provider: "none"}, "path_token=on"},
		{"one key for all customers", source{Provider: "wise"}, "path_token=on"},
		{"password", source{Provider: "chargebee"}, "path_token= as_provider=on"},
	} {
		plan, err := connect.Choose(catalog, c.source)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		got := map[string]string{}
		for _, choice := range slices.Concat(plan.Source, plan.Handler) {
			got[choice.Setting] = choice.Shown()
		}
		for pair := range strings.FieldsSeq(c.want) {
			if setting, want, _ := strings.Cut(pair, "="); got[setting] != want {
				t.Errorf("%s: %s = %q, want %q", c.name, setting, got[setting], want)
			}
		}
	}
}
