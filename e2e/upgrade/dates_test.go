//go:build system

package upgrade_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// Moving a dump to another day changes its times, and nothing else that the release wrote.
func TestDateShift(t *testing.T) {
	t.Parallel()
	const function, version = "AS $$\nSELECT '2025-01-01 00:00:00+00'\n$$;", `{"api_version": "2024-06-20"}`
	for name, tt := range map[string]struct{ text, want string }{
		"a time":         {"'2026-12-31 23:59:01.5+00'", "'2027-01-01 23:59:01.5+00'"},
		"a time in JSON": {`"2026-12-31T04:10:32Z"`, `"2027-01-01T04:10:32Z"`},
		"a partition":    {"outcome_20261231 outcome_20261231_pkey", "outcome_20270101 outcome_20270101_pkey"},
		"a spooled file": {"requests/20261231T002051.95Z-a.spool", "requests/20270101T002051.95Z-a.spool"},
		"an API version": {version, version},

		"a date between functions": {function + "'2026-12-31'" + function, function + "'2027-01-01'" + function},
	} {
		if got := rig.DateShift(24 * time.Hour).Text(tt.text); got != tt.want {
			t.Errorf("%s: Text = %q, want %q", name, got, tt.want)
		}
	}
}
