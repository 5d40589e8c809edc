package doctor

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// TestTroubleAfterAnOvershoot: in an old backlog, only what a rise explains is kept from opening an incident. It stays
// trouble, so an incident that is already open doesn't close.
func TestTroubleAfterAnOvershoot(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		due       int
		status    inbox.Status
		expired   int64
		down      bool
		explained bool
	}{
		"retries wait":              {due: 30, status: inbox.Failed, explained: true},
		"it has waited for a quota": {due: 119, status: inbox.Failed, explained: true},
		"it is far behind":          {due: 120, status: inbox.Failed},
		"deliveries are parked":     {due: 119, status: inbox.ManualRequired},
		"a lease has expired":       {due: 30, status: inbox.Failed, expired: 1},
		"the app is down":           {due: 90, status: inbox.Failed, down: true},
	} {
		stats := inbox.HandlerStats{HandlerID: 1, OldestDue: ago(test.due), ExpiredLease: inbox.Count{N: test.expired}}
		stats.Backlog = map[inbox.Status]inbox.Count{inbox.Pending: {N: 900}, inbox.Waiting: {N: 900}, test.status: {N: 5}}
		activity := inbox.Activity{At: ago(1), DoneAt: ago(1), Recent: "+"}
		if test.down {
			activity = inbox.Activity{At: ago(1), DoneAt: ago(90), FailedAt: ago(1), Recent: "---", Unanswered: true}
		}
		for _, overshot := range []int64{1, 2} {
			judge := Judge{Handlers: []*inbox.Handler{{ID: 1}}, Vitals: &inbox.Vitals{
				Stats:    inbox.Stats{At: now, Handlers: []inbox.HandlerStats{stats}},
				Activity: map[int64]inbox.Activity{1: activity},
				Counts:   tally.Counts{OldestWaiting: map[int64]time.Time{1: ago(3600)}, Overshot: []int64{overshot}},
			}}
			got := judge.Assess(nil)[0].Trouble
			if got.Severity == "" || got.Unproven != (test.explained && overshot == 1) {
				t.Errorf("%s, and handler %d has overshot: the trouble of handler 1 is %+v", name, overshot, got)
			}
		}
	}
}
