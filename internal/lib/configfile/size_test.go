package configfile_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestLargeFileIsRefusedBeforeItIsParsed(t *testing.T) {
	const values = "more than 200000 values"
	numbers := strings.Repeat("1,", 500_000)
	for name, test := range map[string]struct{ text, want string }{
		"numbers":                  {"a: [" + numbers + "]", values},
		"a list of lines":          {"a:\n" + strings.Repeat("- 1\n", 250_000), values},
		"JSON":                     {"a: [[" + strings.Repeat(`"a":1,`, 150_000) + "]]", values},
		"behind a quoted #":        {"a: [\"\n#\", " + numbers + "]", values},
		"behind a comment and NEL": {"a:\n#\u0085 [" + numbers + "]", values},
		"empty lines":              {strings.Repeat("\n", 1<<20), "more than 500000 lines"},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := read("-", strings.NewReader(test.text))
		runtime.ReadMemStats(&after)

		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: Read = %.200v, want an error with %q", name, err, test.want)
		}
		if got := after.TotalAlloc - before.TotalAlloc; got > 16<<20 {
			t.Errorf("%s: a file of 1 MB allocates %d MiB, want at most 16", name, got>>20)
		}
	}
}

func TestValuesOfAllFilesCount(t *testing.T) {
	folder := t.TempDir()
	for name, values := range map[string]int{"a.yaml": 1000, "b.yaml": 199_500} {
		text := "items: [" + strings.Repeat("1,", values) + "]"
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	if _, err := read(folder, nil); err == nil || !strings.Contains(err.Error(), "more than 200000 values") {
		t.Errorf("Read = %.200v, want an error about the number of values", err)
	}
}

// TestLargestApplyIsRead fills a request of 1 MiB with the shortest entries, each with a comment.
func TestLargestApplyIsRead(t *testing.T) {
	const entries = (1 << 20) / len(`{"name":"s12345","provider":"none"},`)
	var text strings.Builder
	text.WriteString("sources:\n")
	for i := range entries {
		fmt.Fprintf(&text, "  # ---- one, two, three, four: five ----\n  - {name: s%05d, provider: none}\n", i)
	}

	d, err := read("-", strings.NewReader(text.String()))
	if err != nil {
		t.Fatal(err)
	}
	if got := len(d.Fields["sources"].([]any)); got != entries {
		t.Errorf("Read has %d entries, want %d", got, entries)
	}
}
