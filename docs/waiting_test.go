package docs

import (
	"os"
	"strings"
	"testing"
)

// TestHoldsNameFiles: each row of the table of what holds a delivery back ends in files that exist.
func TestHoldsNameFiles(t *testing.T) {
	t.Parallel()
	_, table, found := strings.Cut(string(readFile(t, "design/waiting.md")), "| decided in |\n|---|---|---|---|\n")
	if !found {
		t.Fatal("docs/design/waiting.md has no table of what holds a delivery back")
	}
	table, _, _ = strings.Cut(table, "\n\n")
	for row := range strings.Lines(table) {
		cells := strings.Split(strings.Trim(row, "|\n"), "|")
		for file := range strings.SplitSeq(cells[len(cells)-1], ",") {
			file = strings.Trim(file, " `")
			if info, err := os.Stat("../" + file); err != nil || info.IsDir() {
				t.Errorf("docs/design/waiting.md names the file %q, which isn't there, in the row %s", file, row)
			}
		}
	}
}
