package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // an image without zones would take TZ for UTC, and a night's messages for another's

	"github.com/alecthomas/kong"
)

// TimeForms describes the formats that time flags accept.
const TimeForms = "TIME can be 14:00, 'yesterday 18:00', '2026-12-20 19:00', 2026-12-20 (at 00:00), 2h (two hours " +
	"ago) or 2026-12-20T19:00:00Z. A time without a zone uses your local zone, or the TZ environment variable."

// TakesTime reports whether a flag's value is a time.
func TakesTime(flag *kong.Flag) bool { return flag.Target.Type() == reflect.TypeFor[*time.Time]() }

// timeFlags decodes flags of type *time.Time. It records how it interpreted each value that was not in RFC 3339.
type timeFlags struct {
	interpreted []string
	local       bool // a value depends on the local zone
}

// Decode parses one time flag. These struct tags modify it:
//
//   - ahead: the time is in the future, so 2h means in two hours.
//   - span: the value is usually a duration from a script, so its interpretation is not printed.
//   - all: the word "all" is accepted, and means the zero time.
func (f *timeFlags) Decode(ctx *kong.DecodeContext, target reflect.Value) error {
	var text string
	if err := ctx.Scan.PopValueInto("time", &text); err != nil {
		return err
	}
	if ctx.Value.Tag.Has("all") && strings.EqualFold(text, "all") {
		target.Set(reflect.ValueOf(&time.Time{}))
		return nil
	}
	if match := clockPattern.FindStringSubmatch(strings.Join(strings.Fields(text), " ")); match != nil && match[6] == "" {
		f.local = true
	}
	at, err := parseTime(text, time.Now(), ctx.Value.Tag.Has("ahead"))
	if err != nil {
		return err
	}
	target.Set(reflect.ValueOf(&at))
	_, inexact := time.Parse(time.RFC3339, text)
	_, span := parseSpan(text, at, true)
	if inexact != nil && !(span && ctx.Value.Tag.Has("span")) {
		f.interpreted = append(f.interpreted, ctx.Value.Name+" "+formatWithUTC(at))
	}
	return nil
}

// PrintInterpreted prints the interpreted times, so that the user can notice a mistake.
func (f *timeFlags) PrintInterpreted(w io.Writer) {
	if len(f.interpreted) > 0 {
		fmt.Fprintln(w, strings.Join(f.interpreted, ", "))
	}
}

// WarnOfUnknownZone warns if a time needs the local zone and Go has ignored TZ, as it does with a rule such as JST-9.
func (f *timeFlags) WarnOfUnknownZone(w io.Writer) {
	name := strings.TrimPrefix(os.Getenv("TZ"), ":")
	if f.local && !slices.Contains([]string{"", "UTC0", "/etc/localtime", time.Local.String()}, name) {
		fmt.Fprintf(w, "warning: inboxd can't use TZ=%q, so a time without a zone is read as %s. Set TZ to a name such as "+
			"Asia/Tokyo, or add an offset such as +09:00 to the time\n", name, time.Now().Format("MST"))
	}
}

// formatWithUTC formats a time in its own zone, and also in UTC, which lists use.
func formatWithUTC(at time.Time) string {
	text := at.Format("2006-01-02 15:04:05 MST")
	if _, offset := at.Zone(); offset != 0 {
		text += " (" + Stamp(at) + ")"
	}
	return text
}

var (
	daysPattern  = regexp.MustCompile(`^(\d{1,5})([dw])(.*)$`)
	clockPattern = regexp.MustCompile(`(?i)^(?:(today|yesterday|tomorrow|\d{4}-\d\d-\d\d)(?:[ T]+|$))?` +
		`(?:(\d{1,2})(?::(\d\d)(?::(\d\d))?)?(?: ?(am|pm))?)?(?: ?(Z|UTC|[+-]\d\d:?\d\d))?$`)
	datePattern = regexp.MustCompile(`^(\d{1,2})[/.-](\d{1,2})[/.-](\d{4})\b`)
)

// parseTime parses a time in one of the TimeForms. A missing day or zone is taken from now. A time without a day must
// be in the past, or in the future if ahead is set. Otherwise it is ambiguous, and parseTime returns an error.
func parseTime(text string, now time.Time, ahead bool) (time.Time, error) {
	text = strings.Join(strings.Fields(text), " ")
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at, nil
	}
	if strings.EqualFold(text, "now") {
		return now, nil
	}
	if at, ok := parseSpan(strings.TrimSuffix(text, " ago"), now, ahead && !strings.HasSuffix(text, " ago")); ok {
		return at, nil
	}
	if d := datePattern.FindStringSubmatch(text); d != nil {
		dates := strings.Join(datesOf(d[1], d[2], d[3]), " or ")
		return time.Time{}, fmt.Errorf("%q: a date must begin with the year: use %s", text, dates)
	}
	match := clockPattern.FindStringSubmatch(text)
	if match == nil || (match[1] == "" && match[2] == "") || (match[2] != "" && match[3] == "" && match[5] == "") {
		return time.Time{}, fmt.Errorf("%q is not a time: use a form such as 14:00, 'yesterday 18:00', '2026-12-20 19:00', "+
			"2026-12-20, 2h or 2026-12-20T19:00:00Z", text)
	}
	zone := now.Location()
	if match[6] != "" {
		zone = time.UTC
		if offset, err := time.Parse("-0700", strings.ReplaceAll(match[6], ":", "")); err == nil {
			zone = offset.Location()
		}
	}
	now = now.In(zone)
	day := now
	switch strings.ToLower(match[1]) {
	case "", "today":
	case "yesterday":
		day = now.AddDate(0, 0, -1)
	case "tomorrow":
		day = now.AddDate(0, 0, 1)
	default:
		var err error
		if day, err = time.Parse(time.DateOnly, match[1]); err != nil {
			return time.Time{}, fmt.Errorf("%s is not a valid date", match[1])
		}
	}
	clock, err := parseClock(match[2], match[3], match[4], strings.ToLower(match[5]))
	if err != nil {
		return time.Time{}, fmt.Errorf("%q: %w", text, err)
	}
	at, err := onDay(day, clock, zone)
	if err != nil || match[1] != "" {
		return at, err
	}
	if ahead && at.Before(now) {
		return at, fmt.Errorf("%s is in the past: use 'tomorrow %[1]s'", text)
	}
	if !ahead && at.After(now) {
		return at, fmt.Errorf("%s is in the future: use 'yesterday %[1]s' or 'today %[1]s'", text)
	}
	return at, nil
}

// parseSpan parses a duration such as 90m, 3d or 1d12h. It subtracts it from now, or adds it if ahead is set.
func parseSpan(text string, now time.Time, ahead bool) (time.Time, bool) {
	sign := -1
	if ahead {
		sign = 1
	}
	if match := daysPattern.FindStringSubmatch(text); match != nil {
		n, _ := strconv.Atoi(match[1]) // it has five digits at most
		if match[2] == "w" {
			n *= 7
		}
		now = now.AddDate(0, 0, sign*n)
		text = match[3]
		if text == "" {
			return now, true
		}
	}
	span, err := time.ParseDuration(text)
	return now.Add(time.Duration(sign) * span), err == nil && span >= 0
}

// parseClock returns the hour, minute and second of a time of day. Empty strings mean midnight.
func parseClock(hour, minute, second, half string) (clock [3]int, err error) {
	for i, text := range []string{hour, minute, second} {
		if text != "" {
			clock[i], _ = strconv.Atoi(text) // it has two digits
		}
	}
	if half != "" {
		if clock[0] < 1 || clock[0] > 12 {
			return clock, errors.New("with am or pm, the hour must be from 1 to 12")
		}
		clock[0] %= 12
		if half == "pm" {
			clock[0] += 12
		}
	}
	if clock[0] > 23 || clock[1] > 59 || clock[2] > 59 {
		return clock, errors.New("the time must be from 00:00:00 to 23:59:59")
	}
	return clock, nil
}

// onDay returns the instant of a wall-clock time on a day in zone. It returns an error if a daylight saving change
// skips or repeats that time.
func onDay(day time.Time, clock [3]int, zone *time.Location) (time.Time, error) {
	wall := time.Date(day.Year(), day.Month(), day.Day(), clock[0], clock[1], clock[2], 0, time.UTC)
	shown := wall.Format(time.DateTime)
	var found, near []string
	var at time.Time
	for _, beside := range []time.Time{wall.AddDate(0, 0, -1), wall.AddDate(0, 0, 1)} {
		_, offset := beside.In(zone).Zone()
		candidate := wall.Add(-time.Duration(offset) * time.Second).In(zone)
		text := candidate.Format(time.RFC3339)
		near = append(near, text)
		if candidate.Format(time.DateTime) == shown && (len(found) == 0 || found[0] != text) {
			at = candidate
			found = append(found, text)
		}
	}
	switch len(found) {
	case 0:
		return at, fmt.Errorf("%s doesn't exist because of a clock change: use %s", shown, strings.Join(near, " or "))
	case 2:
		return at, fmt.Errorf("%s occurs twice because of a clock change: use %s", shown, strings.Join(found, " or "))
	}
	return at, nil
}

// datesOf returns the possible meanings of a date that begins with the day or the month.
func datesOf(first, second, year string) (dates []string) {
	for _, date := range []string{year + "-" + second + "-" + first, year + "-" + first + "-" + second} {
		if at, err := time.Parse("2006-1-2", date); err == nil {
			dates = append(dates, at.Format(time.DateOnly))
		}
	}
	dates = slices.Compact(dates)
	if len(dates) == 0 {
		return []string{"a date such as 2026-12-20"}
	}
	return dates
}
