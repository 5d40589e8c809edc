package inbox_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestRateKeepsTheServicesLimit allows for the one attempt that a rate limit grants at once.
func TestRateKeepsTheServicesLimit(t *testing.T) {
	t.Parallel()
	for format, limit := range map[inbox.Format]struct {
		attempts float64
		within   time.Duration
	}{
		inbox.FormatSlack:     {61, time.Minute},
		inbox.FormatTeams:     {25, 5 * time.Minute},
		inbox.FormatDiscord:   {30, time.Minute},
		inbox.FormatPagerDuty: {120 / 2, time.Minute}, // an attempt can send two events
	} {
		for _, own := range []float64{0, 1000} {
			rate := (&inbox.Handler{Format: format, RateLimit: own}).Rate()
			if rate <= 0 || 1+rate*limit.within.Seconds() > limit.attempts {
				t.Errorf("%s with rate_limit %g: Rate = %g, want at most %+v", format, own, rate, limit)
			}
		}
		if rate := (&inbox.Handler{Format: format, RateLimit: 0.01}).Rate(); rate != 0.01 {
			t.Errorf("%s with a lower rate_limit: Rate = %g, want 0.01", format, rate)
		}
	}
}

func TestMaskAlertURL(t *testing.T) {
	t.Parallel()
	for url, want := range map[string]string{
		"https://chat.example:8443/a/b?c=d": "https://chat.example:8443/***",
		"https://chat.example?secret":       "https://chat.example/***",
		"https://ada:secret@chat.example":   "https://chat.example/***",
		"https://chat.example/***":          "https://chat.example/***",
		"secret":                            "***",
	} {
		if got := inbox.MaskAlertURL(url); got != want {
			t.Errorf("MaskAlertURL(%s) = %s, want %s", url, got, want)
		}
	}
}
