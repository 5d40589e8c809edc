package connect_test

import (
	"testing"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/providers"
)

func TestBodyLimitOfANewSource(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		server int64
		want   any
	}{
		"unknown":         {0, 4 << 20},
		"lowered":         {1<<20 - 1, nil},
		"the default":     {1 << 20, 4 << 20},
		"raised a little": {2 << 20, 4 << 20},
		"large enough":    {4 << 20, nil},
	} {
		source := inbox.Source{Provider: "shopify"}
		plan, err := connect.Choose(catalog, source)
		if err != nil {
			t.Fatal(err)
		}
		plan.AddForNewSource(&source, test.server)
		var got any
		for _, choice := range plan.Source {
			if choice.Setting == "body_limit" {
				got = choice.Value
			}
		}
		if got != test.want {
			t.Errorf("%s: body_limit = %v, want %v", name, got, test.want)
		}
	}
}
