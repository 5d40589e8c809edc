package providers_test

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestDefaultIsTheNewestVariant(t *testing.T) {
	catalog := embedded(t)
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		if by := replacement(p, p.Default); by != "" {
			t.Errorf("%s: the default %q is replaced by %s", name, p.Default, by)
		}
	}
}

// A source that was stored without a variant gets the same one from every release. Add a line to the file for a new
// sheet. Change one only to give the variant "" a name.
func TestUnnamedVariantNeverChanges(t *testing.T) {
	text, err := os.ReadFile("testdata/unnamed.txt")
	if err != nil {
		t.Fatal(err)
	}
	pinned := slices.Collect(strings.Lines(string(text)))
	catalog := embedded(t)
	if len(pinned) != len(catalog.Names()) {
		t.Errorf("%d variants are pinned for %d sheets", len(pinned), len(catalog.Names()))
	}
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		if line := fmt.Sprintf("%s %q\n", name, cmp.Or(p.Unnamed, p.Default)); !slices.Contains(pinned, line) {
			t.Errorf("%q is not pinned; if the default has changed, set unnamed to the former one", line)
		}
	}
}
