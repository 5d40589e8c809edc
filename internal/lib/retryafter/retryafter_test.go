package retryafter_test

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/lib/retryafter"
)

func TestParse(t *testing.T) {
	t.Parallel()
	now := time.Date(1994, 11, 6, 8, 49, 7, 0, time.UTC)
	for _, tc := range []struct {
		value string
		want  time.Duration
	}{
		// The three forms of RFC 9110 section 5.6.7.
		{"Sun, 06 Nov 1994 08:49:37 GMT", 30 * time.Second},
		{"Sunday, 06-Nov-94 08:49:37 GMT", 30 * time.Second},
		{"Sun Nov  6 08:49:37 1994", 30 * time.Second},
		{"Sun, 06 Nov 1994 08:49:07 GMT", 0},
		{"Sun, 06 Nov 1994 08:00:00 GMT", 0},
		{"9223372036", 9223372036 * time.Second},
		{"9223372037", math.MaxInt64},
		{strings.Repeat("9", 400), math.MaxInt64},
		{"1e300", math.MaxInt64},
		{"120", 2 * time.Minute},
		{"1.5", 1500 * time.Millisecond},
		{"1.2.3", 0},
		{"Inf", 0},
		{"NaN", 0},
		{"-5", 0},
		{"", 0},
		{"+5", 0},
		{"5s", 0},
	} {
		if got := retryafter.Parse(tc.value, now); got != tc.want {
			t.Errorf("Parse(%q) = %v, want %v", tc.value, got, tc.want)
		}
	}
}
