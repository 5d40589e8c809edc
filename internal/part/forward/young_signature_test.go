//go:build !race

package forward

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// With the race detector, a sync.Pool drops items at random, so the allocations can't be counted.
func TestYoungSignatureAllocatesNothing(t *testing.T) {
	e := newWaitingEvent(t, "stripe", "")
	e.handler.URL = "http://127.0.0.1:9"
	builder := e.builder()
	_, m := e.message()
	header := FunctionHeader(inbox.Claim{}, m)
	for _, age := range []time.Duration{0, 20 * time.Second} {
		if n := testing.AllocsPerRun(100, func() { builder.Renew(e.handler, m, header, signedAt.Add(age)) }); n > 0 {
			t.Errorf("at the age of %s, Renew allocates %v times", age, n)
		}
	}
}
