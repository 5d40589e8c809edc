package connect_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/providers"
)

func TestLostKeysWarnings(t *testing.T) {
	t.Parallel()
	suggests := providers.Variant{LookupKeys: []string{"a", "b"}}
	for name, test := range map[string]struct{ before, after, want string }{
		"a key replaces the suggested ones": {"a b", "x", "shop --lookup-key x --lookup-key a --lookup-key b"},
		"an own key is dropped with them":   {"x a", "y", "shop --lookup-key y --lookup-key x --lookup-key a"},
		"they no longer fit":                {"a b", "c d e f g h i j k l m n o p q", "These were dropped: a b"},
		"a key is added":                    {"a b", "x a b", ""},
		"a key is removed":                  {"a b", "a", ""},
		"an own key is replaced":            {"a b x", "a b y", ""},
	} {
		before := &inbox.Source{Name: "shop", LookupKeys: strings.Fields(test.before)}
		after := &inbox.Source{Name: "shop", LookupKeys: strings.Fields(test.after)}
		got := strings.Join(connect.LostKeysWarnings(before, after, suggests), "")
		if !strings.HasSuffix(got, test.want) || (test.want == "" && got != "") {
			t.Errorf("%s: the warning is %q, want %q at its end", name, got, test.want)
		}
	}
}
