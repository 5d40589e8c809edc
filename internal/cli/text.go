package cli

import (
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/lib/editdistance"
)

// Untrusted is untrusted text. It is printed in quotes if it contains characters that could affect a terminal or a
// table.
type Untrusted string

func (f Untrusted) String() string {
	if f == "" {
		return "-"
	}
	if quoted := strconv.Quote(string(f)); quoted[1:len(quoted)-1] != string(f) {
		return quoted
	}
	return string(f)
}

// OrDash returns an optional text for printing. A missing one is printed as a dash.
func OrDash(text *string) Untrusted {
	if text == nil {
		return ""
	}
	return Untrusted(*text)
}

// Pasteable is like Untrusted, for a text that may contain a command. Quotes alone are no reason to escape it.
func Pasteable(text string) string {
	if OneLine(text) == text {
		return text
	}
	return Untrusted(text).String()
}

// OneLine replaces line breaks and control characters, so that text is safe to print to a terminal. It keeps quotes,
// so that commands can still be pasted into a shell.
func OneLine(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case !unicode.IsPrint(r):
			return unicode.ReplacementChar
		}
		return r
	}, text)
}

// Printable escapes the characters that a terminal would act on or hide.
func Printable(text string) string {
	var escaped strings.Builder
	for _, r := range text {
		if strconv.IsPrint(r) {
			escaped.WriteRune(r)
		} else {
			escaped.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return escaped.String()
}

// Stamp formats a time as RFC 3339 in UTC.
func Stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// ClockFormat is the format for printing a time of day.
const ClockFormat = "15:04:05.000"

// FormatCount formats a count: 5000+ is a lower bound, and ~5000 is an estimate.
func FormatCount(c client.Count) string {
	text := strconv.FormatInt(c.Count, 10)
	switch {
	case c.AtLeast != nil && *c.AtLeast:
		return text + "+"
	case c.Estimated != nil && *c.Estimated:
		return "~" + text
	}
	return text
}

// Percent formats a part of 1, rounded down.
func Percent(part float64) string { return fmt.Sprintf("%d%%", int(100*part)) }

// DidYouMean returns a line that suggests the name closest to word, or "" if no name is close.
func DidYouMean(word string, names []string) string {
	best := ""
	least := max(1, utf8.RuneCountInString(word)/3) + 1
	for _, name := range names {
		if strings.EqualFold(word, name) && word != name {
			best, least = name, 0
		}
		if d := editdistance.Between(strings.ToLower(word), strings.ToLower(name)); d < least {
			best, least = name, d
		}
	}
	if best == "" || best == word {
		return ""
	}
	return "\nDid you mean " + best + "?"
}

// TextOrNil returns nil for an empty text.
func TextOrNil(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

// Strings converts the values of an enum to strings.
func Strings[T ~string](values []T) []string {
	list := make([]string, len(values))
	for i, value := range values {
		list[i] = string(value)
	}
	return list
}
