package inbox_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestStoredKey(t *testing.T) {
	for _, key := range []string{"", "order-1", "a\tb\n\x01", "\uFFFD", strings.Repeat("ü", inbox.MaxKey/2)} {
		if got := inbox.StoredKey(key); got != key {
			t.Errorf("StoredKey(%q) = %q, want it unchanged", key, got)
		}
	}

	long := strings.Repeat("€", 200)
	seen := map[string]string{}
	for _, key := range []string{long + "1", long + "2", "a\x00b", "a\xffb", "a\xfeb", "\x00", "\x00\x00"} {
		got := inbox.StoredKey(key)
		if why := inbox.WhyUnstorable(got); why != "" {
			t.Errorf("StoredKey(%q) %s", key, why)
		}
		if again := inbox.StoredKey(got); again != got {
			t.Errorf("StoredKey(%q) = %q, want it unchanged", got, again)
		}
		if other, ok := seen[got]; ok {
			t.Errorf("%q and %q are both stored as %q", key, other, got)
		}
		seen[got] = key
	}

	// The expected hash comes from sha256sum.
	const want = "a?b~sha256:59b271ae1bbcb1d31d41929817f4b16fb439eb4f31520b5ad1d5ce98920a7138"
	if got := inbox.StoredKey("a\x00b"); got != want {
		t.Errorf("StoredKey = %q, want %q", got, want)
	}
}
