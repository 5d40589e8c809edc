package doctor

import (
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/units"

	"github.com/dustin/go-humanize/english"
)

// formatCount starts a sentence with a count, such as "1 delivery waits" or "At least 200 deliveries wait".
func formatCount(c inbox.Count, one, many string) string {
	text := english.Plural(int(c.N), one, many)
	if c.AtLeast {
		return "At least " + text
	}
	return text
}

// sentence makes text end with exactly one period, unless it ends with a question mark. The text may end with an
// external error message, with or without its own period.
func sentence(text string) string {
	text = strings.TrimRight(text, ". ")
	if !strings.HasSuffix(text, "?") {
		text += "."
	}
	return text
}

func rounded(d time.Duration) string { return units.Duration(d.Round(time.Second)) }

func formatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }
