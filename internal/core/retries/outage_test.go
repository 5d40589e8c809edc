package retries_test

import (
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestWhichFailuresAreWidespread: each attempt takes a second. Its letter is its key, and the sign is the answer: + for
// 200, - for 500, and ? for 400. The last one is a retry of the first.
func TestWhichFailuresAreWidespread(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		attempts            string
		wasWidespread, want bool
	}{
		"three keys":                       {attempts: "a- b- c- a-", want: true},
		"the two keys of a purchase":       {attempts: "a- b- b- a-"},
		"bad messages of other keys":       {attempts: "a- b? c? a-"},
		"a bad message among others":       {attempts: "a? b- c- a?"},
		"an acceptance since":              {attempts: "a- x+ b- c- a-"},
		"another instance has seen others": {attempts: "a- a-", wasWidespread: true, want: true},
		"and this one an acceptance":       {attempts: "a- x+ a-", wasWidespread: true},
	} {
		var outage retries.Outage
		var r *inbox.Result
		attempts := strings.Fields(test.attempts)
		for n, attempt := range attempts {
			r = failure(map[byte]int{'-': 500, '?': 400}[attempt[1]])
			r.OrderingKey = attempt[:1]
			if attempt[1] == '+' {
				r.Verdict = inbox.VerdictDone
			}
			if n == len(attempts)-1 {
				r.FailingFor = time.Duration(n) * time.Second
				r.WasWidespread = test.wasWidespread
			}
			outage.Observe(r, outage.LastAccepted(), epoch.Add(time.Duration(n)*time.Second))
		}
		if got := retries.Stored(r); (got == retries.Widespread) != test.want {
			t.Errorf("%s: the failure is %s", name, got)
		}
	}
}
