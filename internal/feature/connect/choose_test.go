package connect_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/feature/connect"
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
		{"ordered", source{Provider: "stripe"}, "ordering=key when_parked=skip as_provider=on breaker_failures=10"},
		{"keys", source{Provider: "stripe"}, "lookup_keys= tenant_key= path_token= on_gap=off"},
		{"the answer's body counts", source{Provider: "alipay"}, "check_answer=on"},
		{"only the status counts", source{Provider: "adyen"}, "check_answer="},
		{"API key", source{Provider: "stripe", APIKey: "k", OnGap: inbox.OnGapReport}, "on_gap=report"},
		{"replaced default", source{Provider: "shopify"}, "variant=deliveries-by-order"},
		{"chosen variant", source{Provider: "stripe", Variant: "v1"}, "variant=v1"},
		{"stored without a variant", source{ID: 1, Provider: "stripe"}, "variant=v1"},
		{"repository", source{Provider: "github"}, "ordering=off when_parked="},
		{"channel", source{Provider: "slack"}, "ordering=off"},
		{"account", source{Provider: "xero"}, "ordering=off"},
		{"items of an account", source{Provider: "xero", Settings: []byte(`{"items": {"split": true}}`)}, "ordering=key"},
		{"own ordering key", source{Provider: "github", Settings: []byte(`{"ordering_key": "{json:a}"}`)}, "ordering=key"},
		{"no signature and no key", source{Provider: "none"}, "path_token=on ordering=off"},
		{"one key for all customers", source{Provider: "wise"}, "path_token=on"},
		{"password", source{Provider: "chargebee"}, "path_token= as_provider=on pass_rejected=on keep_answers=on"},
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
