package seal_test

import (
	"slices"
	"strings"
	"testing"
)

func TestFingerprintsTellKeysApart(t *testing.T) {
	t.Parallel()
	entry := newEntry(t, "a")
	own := newRing(t, entry).Fingerprints()[0]
	if got := newRing(t, newEntry(t, "b"), entry).Fingerprints(); slices.Index(got, own) != 1 {
		t.Errorf("Fingerprints = %v, want %s in second position", got, own)
	}
	for name, other := range map[string]string{
		"other bytes": newEntry(t, "a"),
		"another id":  "b" + strings.TrimPrefix(entry, "a"),
	} {
		if newRing(t, other).Fingerprints()[0] == own {
			t.Errorf("a key with %s has the same fingerprint", name)
		}
	}
}
