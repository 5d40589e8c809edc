package providers

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// maxUnix is the end of the year 9999. Far beyond it time.Time wraps around to the past.
const maxUnix = 253402300799

// timeUnits are the parsers for timestamps. Each accepts only unambiguous text, because a signed timestamp decides
// whether a request is a replay.
var timeUnits = map[string]func(string) (time.Time, bool){
	"s": func(text string) (time.Time, bool) {
		n, ok := parseUnix(text)
		return time.Unix(n, 0), ok && n <= maxUnix
	},
	"ms": func(text string) (time.Time, bool) {
		n, ok := parseUnix(text)
		return time.UnixMilli(n), ok && n <= maxUnix*1000
	},
	// For vendors that send 10 digits in some requests and 13 in others.
	"s-or-ms": func(text string) (time.Time, bool) {
		n, ok := parseUnix(text)
		if len(text) >= 13 {
			return time.UnixMilli(n), ok && n <= maxUnix*1000
		}
		return time.Unix(n, 0), ok
	},
	// Accepts RFC 3339, RFC 1123 with a numeric zone or GMT, ISO 8601 without a zone (read as UTC) or without
	// separators, and .NET dates.
	"date": func(text string) (time.Time, bool) {
		if t, ok := parseDotNet(text); ok {
			return t, true
		}
		return parseDate(text, time.UTC, time.RFC3339, time.RFC1123Z, "Mon, 02 Jan 2006 15:04:05 GMT",
			"2006-01-02T15:04:05", "20060102150405", "20060102T150405Z0700")
	},
	"utc+3": local("utc+3"), "utc+5:30": local("utc+5:30"), "utc+6": local("utc+6"), "utc+7": local("utc+7"),
	"utc+8": local("utc+8"),
}

// zones are the time zones of vendors that send local times without a zone.
var zones = map[string]*time.Location{
	"utc+3":    time.FixedZone("", 3*60*60),       // Nairobi
	"utc+5:30": time.FixedZone("", 5*60*60+30*60), // India
	"utc+6":    time.FixedZone("", 6*60*60),       // Dhaka
	"utc+7":    time.FixedZone("", 7*60*60),       // Jakarta
	"utc+8":    time.FixedZone("", 8*60*60),       // Beijing
}

// local returns a parser for local times in a zone.
func local(zone string) func(string) (time.Time, bool) {
	return func(text string) (time.Time, bool) { return parseDate(text, zones[zone], time.DateTime) }
}

// parseEventTime accepts more formats than timeUnits, because an event time doesn't affect security. It adds other
// forms of ISO 8601, email dates, local times without separators (M-Pesa), and numbers with a fraction (Mailgun), an
// exponent or more digits.
func parseEventTime(unit, text string) (time.Time, bool) {
	if t, ok := timeUnits[unit](text); ok {
		return t, true
	}
	if usual := withUsualSeparators(text); usual != text {
		text = usual
		if t, ok := timeUnits[unit](text); ok {
			return t, true
		}
	}
	if t, ok := parseDotNet(text); ok { // accepted for both numeric and date units
		return t, true
	}
	if zone, ok := zones[unit]; ok {
		return parseDate(text, zone, "20060102150405", "20060102T150405", "2006-01-02T15:04:05")
	}
	if unit != "date" {
		return parseNumber(text)
	}
	if iso := isoTime.FindStringSubmatch(text); iso != nil && !isDigits(text) {
		seconds := cmp.Or(iso[6], "00")
		zone := "Z"
		if iso[8] != "" {
			zone = iso[8] + cmp.Or(iso[9], "00")
		}
		return parseDate(strings.Join(iso[1:6], "")+seconds+iso[7]+zone, time.UTC, "20060102150405Z0700")
	}
	if before, comment, ok := strings.Cut(text, " ("); ok && strings.HasSuffix(comment, ")") { // RFC 5322, section 3.2.2
		text = before
	}
	// Accept only these zone names. Many other abbreviations are ambiguous.
	for _, name := range []string{" UTC", " GMT", " UT", " Z"} {
		if before, ok := strings.CutSuffix(text, name); ok {
			text = before + " +0000"
		}
	}
	return parseDate(text, time.UTC, "Mon, 2 Jan 2006 15:04:05 -0700", "2 Jan 2006 15:04:05 -0700", time.RubyDate,
		"Monday, 02-Jan-06 15:04:05 -0700", time.ANSIC, // RFC 9110, section 5.6.7
		"Mon Jan 02 2006 15:04:05 GMT-0700",                            // JavaScript
		"Mon Jan _2 15:04:05 UTC 2006", "Mon Jan _2 15:04:05 GMT 2006", // Java and date(1)
	)
}

var (
	slashedDate   = regexp.MustCompile(`^(\d{4})/(\d\d)/(\d\d)`)
	colonFraction = regexp.MustCompile(`(\d\d:\d\d:\d\d):(\d{3})`)
)

// withUsualSeparators rewrites 2026/09/21 and 14:13:20:123456 as ISO 8601 has them. A date that ends in the year is
// left alone, because the order of its day and month is unknown.
func withUsualSeparators(text string) string {
	return colonFraction.ReplaceAllString(slashedDate.ReplaceAllString(text, "$1-$2-$3"), "$1.$2")
}

// isDigits distinguishes a number, which the next unit may parse, from a date without separators.
func isDigits(text string) bool { return strings.Trim(text, "0123456789.") == "" }

// isoTime matches ISO 8601 times and their common variations. Java omits zero seconds and appends the zone's name,
// PostgreSQL omits the zone's minutes, Go writes the zone twice, and LDAP omits the T.
var isoTime = regexp.MustCompile(`^(\d{4})-?(\d\d)-?(\d\d)[Tt ]?(\d\d):?(\d\d)(?::?(\d\d))?([.,]\d+)?` +
	` ?(?:[Zz]|UTC|GMT|([+-]\d\d)(?::?(\d\d))?(?: [A-Z]{3,5}| [+-]\d+)?)?(?: UTC|\[[\w/+-]+\])?(?: m=[+-][\d.]+)?$`)

// dotNetDate is how .NET's DataContractJsonSerializer and OData 2 write a time. Outside JSON the slashes may still be
// escaped.
var dotNetDate = regexp.MustCompile(`^\\?/Date\((-?\d{1,15})(?:[+-]\d{4})?\)\\?/$`)

// parseDotNet reads /Date(1790000000000-0700)/. The milliseconds are since 1970 in UTC; the offset only says where the
// sender is.
func parseDotNet(text string) (time.Time, bool) {
	if !strings.HasSuffix(text, "/") {
		return time.Time{}, false
	}
	date := dotNetDate.FindStringSubmatch(text)
	if date == nil {
		return time.Time{}, false
	}
	n, _ := strconv.ParseInt(date[1], 10, 64) // 15 digits at most
	return time.UnixMilli(n), n <= maxUnix*1000
}

// parseNumber reads a Unix time. The number of digits selects seconds, milliseconds, microseconds or nanoseconds.
func parseNumber(text string) (time.Time, bool) {
	if strings.ContainsAny(text, "eE") {
		number, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return time.Time{}, false
		}
		text = strconv.FormatFloat(number, 'f', -1, 64)
	}
	whole, fraction, _ := strings.Cut(text, ".")
	n, ok := parseUnix(whole)
	if !ok || strings.Trim(fraction, "0123456789") != "" {
		return time.Time{}, false
	}
	step := time.Second
	switch {
	case len(whole) > 17:
		step = time.Nanosecond
	case len(whole) > 14:
		step = time.Microsecond
	case len(whole) > 11:
		step = time.Millisecond
	}
	part, _ := strconv.ParseFloat("0."+fraction+"0", 64) // only digits
	steps := int64(time.Second / step)
	return time.Unix(n/steps, n%steps*int64(step)+int64(part*float64(step))), true
}

func parseDate(text string, zone *time.Location, layouts ...string) (time.Time, bool) {
	for _, layout := range layouts {
		if t, err := time.ParseInLocation(layout, text, zone); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}

// parseUnix accepts only digits. With "+1", " 1" or "1.0", the signed text could be interpreted in several ways.
func parseUnix(text string) (int64, bool) {
	n, err := strconv.ParseUint(text, 10, 63)
	return int64(n), err == nil
}

func unitNames() []string { return slices.Sorted(maps.Keys(timeUnits)) }

// formatTime writes a time as a vendor does.
func formatTime(t time.Time, unit string) string {
	if zone, ok := zones[unit]; ok {
		return t.In(zone).Format(time.DateTime)
	}
	switch unit {
	case "s":
		return strconv.FormatInt(t.Unix(), 10)
	case "ms", "s-or-ms":
		return strconv.FormatInt(t.UnixMilli(), 10)
	}
	return t.UTC().Format(time.RFC3339)
}
