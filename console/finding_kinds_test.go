package console_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func readText(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestFindingsHaveTitles checks that the console has a short title for each kind of finding in the manual.
func TestFindingsHaveTitles(t *testing.T) {
	t.Parallel()
	titles := readText(t, "ui/health/finding-kinds.ts")
	_, tables, _ := strings.Cut(readText(t, "../docs/health.md"), "\n## Findings\n")
	tables, _, _ = strings.Cut(tables, "\n## ")
	cells := regexp.MustCompile("(?m)^\\| `([^|]+)` \\|").FindAllStringSubmatch(tables, -1)
	if len(cells) == 0 {
		t.Fatal("docs/health.md lists no findings")
	}

	for _, cell := range cells {
		if strings.HasPrefix(cell[1], "api_away") { // inboxd doctor reports these by itself, and the API never does
			continue
		}
		for kind := range strings.SplitSeq(cell[1], "`, `") {
			if !strings.Contains(titles, "\n  "+kind+": [") {
				t.Errorf("ui/health/finding-kinds.ts has no title for %s", kind)
			}
		}
	}
}
