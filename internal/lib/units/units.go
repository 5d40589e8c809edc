// Package units writes durations for sentences, in forms that the console's fields accept.
package units

import (
	"fmt"
	"strings"
	"time"
)

// Duration returns a duration such as "250 ms", "1 min 30 s" or "2 days 3 h". It omits what is less than its second
// unit, so 1h5m20s is "1 h 5 min".
func Duration(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d == 0:
		return "0 s"
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < time.Minute:
		return fmt.Sprintf("%g s", float64(d.Milliseconds()/100)/10)
	case d < time.Hour:
		return pair(d, time.Minute, "min", time.Second, "s")
	case d < 2*day:
		return pair(d, time.Hour, "h", time.Minute, "min")
	}
	return pair(d, day, "days", time.Hour, "h")
}

func pair(d, large time.Duration, largeName string, small time.Duration, smallName string) string {
	parts := []string{fmt.Sprintf("%d %s", d/large, largeName)}
	if rest := d % large / small; rest > 0 {
		parts = append(parts, fmt.Sprintf("%d %s", rest, smallName))
	}
	return strings.Join(parts, " ")
}

// Exact is like Duration.String, but omits trailing zero units: 1h instead of 1h0m0s.
func Exact(d time.Duration) string {
	text := d.String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}
