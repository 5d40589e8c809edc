package rig

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// dumpDay is the day on which a restored dump seems to have been written. At any hour, the dump's retries are due and
// its leases have ended, but no default retention has passed. It is read once, because midnight may pass between the
// restore of a dump and that of its spool.
var dumpDay = time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, -2)

var (
	// clockReading is a time with a fraction of a second, which a partition's bound or a typed date doesn't have.
	clockReading = regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d`)

	datedText = regexp.MustCompile(strings.Join([]string{
		`(?s:AS \$\w*\$.*?\$\w*\$;)`,     // a function's body, whose dates are constants and stay
		`(2\d{3}-\d\d-\d\d)[ T]\d\d:`,    // a time in SQL or JSON
		`'(2\d{3}-\d\d-\d\d)'`,           // a date in SQL
		`_(2\d{3}[01]\d[0-3]\d)(?:_|\b)`, // the name of a partition or of its index
		`\b(2\d{7})T\d{6}\.`,             // the name of a file in a spool
	}, "|"))
)

// A DateShift moves what a release has written by whole days, so that each row stays in its partition.
type DateShift time.Duration

// ShiftOf returns the shift that RestoreDump applies to a dump. Files that belong to the dump need the same one.
func ShiftOf(t *testing.T, file string) DateShift {
	t.Helper()
	times := clockReading.FindAllString(string(ReadFile(t, file)), -1)
	if len(times) == 0 {
		t.Fatalf("%s has no time that shows when it was written", file)
	}
	slices.Sort(times)
	median := times[len(times)/2] // the latest may be an expiry, and the earliest an old event's
	written, err := time.Parse(time.DateOnly, median[:len(time.DateOnly)])
	if err != nil {
		t.Fatal(err)
	}
	return DateShift(dumpDay.Sub(written))
}

// Text moves the dates in a dump, in JSON or in a file's name. A dump has bodies in hexadecimal, so those don't change.
func (s DateShift) Text(text string) string {
	return datedText.ReplaceAllStringFunc(text, func(match string) string {
		date := strings.Join(datedText.FindStringSubmatch(match)[1:], "")
		for _, layout := range []string{time.DateOnly, "20060102"} {
			if day, err := time.Parse(layout, date); err == nil {
				return strings.Replace(match, date, day.Add(time.Duration(s)).Format(layout), 1)
			}
		}
		return match
	})
}
