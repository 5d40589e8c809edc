package providers_test

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// expectLittleMemory must not run beside other tests, whose allocations it would count.
func expectLittleMemory(t *testing.T, read func()) {
	t.Helper()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	read()
	runtime.ReadMemStats(&after)
	if used := (after.TotalAlloc - before.TotalAlloc) >> 20; used > 300 {
		t.Errorf("reading allocated %d MiB", used)
	}
}

func TestASheetHasLimits(t *testing.T) {
	repeat := strings.Repeat
	const tooDeep = "nested more than 32 levels"
	for name, tc := range map[string]struct{ text, want string }{
		"brackets":         {"a: " + repeat("[", 20_000), tooDeep},
		"closed brackets":  {"a: " + repeat("[", 32) + repeat("]", 32), tooDeep},
		"braces":           {"a: " + repeat("{a: ", 32) + "b" + repeat("}", 32), tooDeep},
		"dashes":           {repeat("- ", 15_000) + "a", tooDeep},
		"dashes in a list": {"[" + repeat("- ", 15_000) + "a]", "invalid YAML"},
		"question marks":   {repeat("? ", 15_000) + "a", tooDeep},
		"indentation":      {indentedKeys(33), tooDeep},
		"a long key":       {repeat("k", 40_000) + ": [" + repeat("1,", 9000) + "1]", "key is longer than 256 bytes"},
		"a long explicit key": {
			"? |\n  " + repeat("k", 40_000) + "\n: [" + repeat("1,", 9000) + "1]", "key is longer than 256 bytes",
		},
		"a long key before a comment": {"? '" + repeat("k", 300) + "' # note\n: 1", "key is longer than 256 bytes"},
		"many keys":                   {repeat("a: 1\n", 10_000), "more than 20000"},
		"many tags":                   {"a: " + repeat("!t ", 30_000) + "b", "invalid YAML"},
		"many values":                 {"a: [" + repeat("1,", 130_000) + "1]", "more than 20000"},
		"a large file":                {repeat("# a comment\n", 30_000), "larger than 256 KiB"},

		"the deepest brackets":    {"a: " + repeat("[", 31) + repeat("]", 31), "about is missing"},
		"the deepest braces":      {"a: " + repeat("{b: c, a: ", 31) + "b" + repeat("}", 31), "about is missing"},
		"the deepest indentation": {indentedKeys(32), "about is missing"},
		"brackets in texts":       {"a: '" + repeat("[", 99) + "'\nb: |\n  " + repeat("{", 999), "about is missing"},
	} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "till.yaml")
			if err := os.WriteFile(file, []byte(tc.text), 0o600); err != nil {
				t.Fatal(err)
			}
			for reader, read := range map[string]func() error{
				"Check":         func() error { return providers.Check(file) },
				"CheckWarnings": func() error { _, err := providers.CheckWarnings(file); return err },
				"Load":          func() error { _, err := providers.Load(filepath.Dir(file)); return err },
			} {
				expectLittleMemory(t, func() {
					if err := read(); err == nil || !strings.Contains(err.Error(), tc.want) {
						t.Errorf("%s = %.200v, want %q", reader, err, tc.want)
					}
				})
			}
		})
	}
}

func indentedKeys(levels int) string {
	var text strings.Builder
	for level := range levels {
		text.WriteString("\n" + strings.Repeat(" ", level) + "a:")
	}
	return text.String() + " b"
}

// The API and apply take a sheet's keys as a source's settings.
func TestHostileSettingsNeedLittleMemory(t *testing.T) {
	catalog := builtIn(t)
	longKey := `"` + strings.Repeat("k", 50_000) + `"`
	list := "[" + strings.Repeat("1,", 20_000) + "1]"
	for name, settings := range map[string]string{
		"brackets":             `{"config": ` + strings.Repeat("[", 200_000),
		"a long key":           `{` + longKey + `: ` + list + `}`,
		"a long key of config": `{"config": {` + longKey + `: ` + list + `}}`,
	} {
		t.Run(name, func(t *testing.T) {
			expectLittleMemory(t, func() {
				if _, err := catalog.Configure(&inbox.Source{Provider: "none", Settings: []byte(settings)}); err == nil {
					t.Error("Configure accepts the settings")
				}
			})
		})
	}
}
