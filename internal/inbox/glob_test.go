package inbox_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestMatch: a type matches its own name, whatever characters it contains, and globs still work as globs.
func TestMatch(t *testing.T) {
	const merchant = "v2.core.account[configuration.merchant].updated"
	for _, test := range []struct {
		glob, name string
		want       bool
	}{
		{merchant, merchant, true},
		{merchant, "v2.core.accountm.updated", true}, // brackets are also a character class
		{merchant, "v2.core.account.updated", false},
		{"v2.core.account[configuration.merchant].*", merchant, true},
		{"v2.core.account[*", merchant, true},
		{`v2.core.account\[*`, merchant, true},
		{"v2.core.account[configuration.customer].*", merchant, false},
		{"order[", "order[", true},
		{"order[", "order", false},
		{"order]", "order]", true},
		{"order[]", "order[]", true},
		{`order\`, `order\`, true},
		{`order\paid`, `order\paid`, true},
		{`order\paid`, "orderpaid", true},
		{`order\*`, "order*", true},
		{`order\*`, "order.paid", false},
		{"order.[a-m]*", "order.closed", true},
		{"order.[a-m]*", "order.paid", false},
		{"order.[^p]*", "order.closed", true},
		{"order.?aid", "order.paid", true},
		{"order/*", "order/paid", true},
		{"order*", "order/paid", false},
		{"*", "order/paid", true},
		{"*", "", true},
		{"", "", true},
		{"", "order", false},
		{"order", "Order", false},
	} {
		if got := inbox.Match(test.glob, test.name); got != test.want {
			t.Errorf("Match(%q, %q) = %t, want %t", test.glob, test.name, got, test.want)
		}
	}
}
