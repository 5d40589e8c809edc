//go:build system

package manual_test

import (
	"regexp"
	"strings"
	"testing"
)

// These parts of an output differ from run to run.
const (
	timePattern = `\b(?:\d{4}-\d\d-\d\d[T ])?\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d| UTC)?\b|` +
		`\b\d{4}-\d\d-\d\d\b`
	durationPattern = `\b(?:\d+(?:\.\d+)?(?:ns|µs|ms|s|m|h|d))+\b|\b\d+ (?:second|minute|hour|day)s?\b`
	idPattern       = `whsec_[\w+/=-]+|[\w-]{10,}`
)

var (
	varying  = regexp.MustCompile(`(…)|(` + timePattern + `)|(` + durationPattern + `)|(` + idPattern + `)`)
	idPrefix = regexp.MustCompile(`^[a-z]+_`)
	// Whether setup and migrate up print this line depends only on the machine's speed.
	slowMigration = regexp.MustCompile(`(?m)^the migration is taking a long time\b.*\n`)
)

// sameOutput reports whether a command has printed what a page shows, apart from ids, times, white space and the
// notice of a slow migration. An id is a long word with letters and digits. The page can leave out lines, or a part of
// a line, with an ellipsis.
func sameOutput(shown, printed string) bool {
	pattern := `\A`
	for line := range strings.Lines(squeezed(shown)) {
		if line == "…\n" {
			pattern += `(?:.*\n)*`
			continue
		}
		end := 0
		for _, at := range varying.FindAllStringSubmatchIndex(line, -1) {
			pattern += regexp.QuoteMeta(line[end:at[0]])
			end = at[1]
			switch word := line[at[0]:at[1]]; {
			case at[2] >= 0:
				pattern += `.*`
			case at[4] >= 0:
				pattern += `(?:` + timePattern + `)`
			case at[6] >= 0:
				pattern += `(?:` + durationPattern + `)`
			case strings.ContainsAny(word, "0123456789") && strings.ToLower(word) != strings.ToUpper(word):
				pattern += idPrefix.FindString(word) + `[\w+/=-]+`
			default:
				pattern += regexp.QuoteMeta(word)
			}
		}
		pattern += regexp.QuoteMeta(line[end:])
	}
	return regexp.MustCompile(pattern + `\z`).MatchString(slowMigration.ReplaceAllString(squeezed(printed), ""))
}

// squeezed removes blank lines, and the spaces that align columns.
func squeezed(text string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		if words := strings.Fields(line); len(words) > 0 {
			out.WriteString(strings.Join(words, " ") + "\n")
		}
	}
	return out.String()
}

func TestSameOutput(t *testing.T) {
	t.Parallel()
	const shown = "ID  RECEIVED             STATUS\n2   2026-12-28 09:30:00  DONE evt_3kQ9mVb7Lr2T in 11ms\n"
	for _, c := range []struct {
		name, shown, printed string
		want                 bool
	}{
		{"other ids, times and spaces", shown, "ID RECEIVED STATUS\n\n2 2027-01-02 23:59:59 DONE evt_abc in 1.2s\n", true},
		{"another number", shown, strings.Replace(shown, "2 ", "3 ", 1), false},
		{"another status", shown, strings.Replace(shown, "DONE", "FAILED", 1), false},
		{"another kind of id", shown, strings.Replace(shown, "evt_", "pi_", 1), false},
		{"no time", shown, strings.Replace(shown, "2026-12-28 09:30:00", "never", 1), false},
		{"one more line", shown, shown + "3\n", false},
		{"a missing line", shown, "ID RECEIVED STATUS\n", false},
		{"a slow migration", shown, "the migration is taking a long time: it runs in the session 2657\n" + shown, true},
		{"a blocked migration", shown, "the migration waits for a transaction, in the session 2657\n" + shown, false},
		{"a long word", "signature_mismatch\n", "signature_missing\n", false},
		{"lines left out", "a\n…\nd\n", "a\nb\nc\nd\n", true},
		{"words left out", "a … d\n", "a b c d\n", true},
		{"words left out are on one line", "a … d\n", "a b\nc d\n", false},
	} {
		if got := sameOutput(c.shown, c.printed); got != c.want {
			t.Errorf("%s: sameOutput = %v, want %v", c.name, got, c.want)
		}
	}
}
