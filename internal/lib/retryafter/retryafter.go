// Package retryafter reads the HTTP header Retry-After.
package retryafter

import (
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Parse returns the delay that a value asks for, in seconds or as a date (RFC 9110 section 10.2.3). The seconds may
// have a fraction, which the RFC doesn't allow but some services send. It returns 0 for an invalid value or a date in
// the past. The delay can be centuries, so the caller must limit it.
func Parse(value string, now time.Time) time.Duration {
	if at, err := http.ParseTime(value); err == nil {
		return max(at.Sub(now), 0)
	}
	if strings.Trim(value, "0123456789.e") != "" { // ParseFloat also reads signs, "Inf" and "NaN"
		return 0
	}

	seconds, _ := strconv.ParseFloat(value, 64) // 0 if the value is invalid, and infinite if it is too large
	delay := seconds * float64(time.Second)
	if delay >= math.MaxInt64 {
		return math.MaxInt64
	}
	return time.Duration(delay)
}
