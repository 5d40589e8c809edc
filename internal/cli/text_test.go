package cli

import (
	"strings"
	"testing"
)

func TestForeignTextCantSteerTheTerminal(t *testing.T) {
	t.Parallel()
	for text, want := range map[Untrusted]string{
		"": "-", "order.paid": "order.paid", "Größe 12, “neu”": "Größe 12, “neu”",
		"\x1b[2Jgone": `"\x1b[2Jgone"`, "a\tb\nc": `"a\tb\nc"`, "a\u202eb": `"a\u202eb"`, `say "hi"`: `"say \"hi\""`,
		"\xff": `"\xff"`,
	} {
		if got := text.String(); got != want {
			t.Errorf("%q is shown as %s, want %s", string(text), got, want)
		}
	}
}

func TestDidYouMean(t *testing.T) {
	t.Parallel()
	names := []string{"stripe", "shop", "shopify", "payments-eu", "PENDING"}
	for word, want := range map[string]string{
		"strpe": "stripe", "stirpe": "stripe", "Stripe": "stripe", "pending": "PENDING", "payments-us": "payments-eu",
		"shop": "", "paypal": "", "x": "", "": "",
	} {
		if got := strings.TrimSuffix(strings.TrimPrefix(DidYouMean(word, names), "\nDid you mean "), "?"); got != want {
			t.Errorf("for %q it asks whether %q was meant, want %q", word, got, want)
		}
	}
}
