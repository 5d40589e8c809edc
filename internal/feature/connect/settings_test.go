package connect_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestConfigWithFixedValues(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	apple := func(environment string) *inbox.Source {
		settings := fmt.Appendf(nil, `{"config":{"bundle_id":"a","environment":%s}}`, environment)
		return &inbox.Source{Provider: "apple-app-store", Settings: settings}
	}
	const list = `["Production","Sandbox"]`
	for name, test := range map[string]struct {
		before      *inbox.Source
		given, want string // want is "" for a refusal
		warned      bool
	}{
		"the word":         {nil, `"both"`, list, false},
		"capitalized":      {nil, `["Both"]`, list, false},
		"the list":         {nil, list, list, false},
		"any":              {nil, `[]`, `[]`, false},
		"of a test tool":   {nil, `"Xcode"`, `"Xcode"`, false},
		"a typo":           {nil, `"sandbox"`, "", true},
		"a new typo":       {apple(list), `"sandbox"`, "", true},
		"a stored typo":    {apple(`"sandbox"`), `"sandbox"`, `"sandbox"`, true},
		"one of two works": {nil, `["Production","both"]`, `["Production","both"]`, true},
	} {
		source := apple(test.given)
		connect.ExpandConfig(catalog, source)
		err := connect.CheckConfig(catalog, test.before, source)
		if (err != nil) != (test.want == "") || (err == nil && string(source.Settings) != string(apple(test.want).Settings)) {
			t.Errorf("%s: the settings are %s with the error %v, want %s", name, source.Settings, err, test.want)
		}
		if got := catalog.Warnings(source); strings.Contains(fmt.Sprint(got), "never sends") != test.warned {
			t.Errorf("%s: Warnings = %q, want one on the config: %t", name, got, test.warned)
		}
	}
}
