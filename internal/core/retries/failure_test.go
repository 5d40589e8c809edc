package retries_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestUncountedFailures: only some of the failures that use up no retry mean that the handler is down.
func TestUncountedFailures(t *testing.T) {
	for name, test := range map[string]struct {
		class  inbox.Class
		status int
		want   retries.Failure
	}{
		"a proxy's answer at an open breaker": {inbox.ClassStatus, 502, retries.Down},
		"an unreachable queue":                {inbox.ClassConnection, 0, retries.Down},
		"a chat's rate limit":                 {inbox.ClassStatus, 429, retries.Busy},
		"a trial that is rejected":            {inbox.ClassStatus, 410, retries.Rejected},
		"a body that wasn't stored":           {inbox.ClassRequest, 0, retries.Unanswered},
	} {
		r := &inbox.Result{Verdict: inbox.VerdictRetry, Uncounted: true, Class: test.class, ResponseStatus: test.status}
		if got := retries.Classify(r); got != test.want || r.HandlerDown() != (got == retries.Down) {
			t.Errorf("%s: Classify = %s and HandlerDown = %t, want %s", name, got, r.HandlerDown(), test.want)
		}
	}
}
