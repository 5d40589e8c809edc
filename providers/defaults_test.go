package providers_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// A script that names no variant creates the same source with every release. Add a line to the file for a new sheet,
// and never change one.
func TestDefaultsNeverChange(t *testing.T) {
	text, err := os.ReadFile("testdata/defaults.txt")
	if err != nil {
		t.Fatal(err)
	}
	pinned := slices.Collect(strings.Lines(string(text)))
	catalog := embedded(t)
	if len(pinned) != len(catalog.Names()) {
		t.Errorf("%d defaults are pinned for %d sheets", len(pinned), len(catalog.Names()))
	}
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		if line := fmt.Sprintf("%s default=%s unnamed=%s\n", name, p.Default, p.Unnamed); !slices.Contains(pinned, line) {
			t.Errorf("%q is not pinned; to recommend another variant, let it replace the default", line)
		}
	}
}
