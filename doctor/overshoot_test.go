package doctor

import (
	"strings"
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

// TestMostMessagesWaitBehindAnOvershoot: that is no failing handler, if all its latest attempts have succeeded.
func TestMostMessagesWaitBehindAnOvershoot(t *testing.T) {
	t.Parallel()
	for first, want := range map[string]inbox.HealthState{"+": inbox.HealthDegraded, "-": inbox.HealthFailing} {
		backlog := map[inbox.Status]inbox.Count{inbox.Failed: {N: 4}, inbox.Waiting: {N: 900}}
		recent := first + strings.Repeat("+", inbox.RecentAttempts-1)
		judge := Judge{Handlers: []*inbox.Handler{{ID: 1}}, Vitals: &inbox.Vitals{
			Stats:    inbox.Stats{At: now, Handlers: []inbox.HandlerStats{{HandlerID: 1, Backlog: backlog}}},
			Activity: map[int64]inbox.Activity{1: {At: ago(1), DoneAt: ago(1), Recent: recent}},
			Counts: tally.Counts{
				Progress: map[int64]tally.Progress{1: {Through: 3, Missed: 36, Stuck: 4}}, Overshot: []int64{1},
			},
		}}
		if got := judge.Assess(nil)[0].State; got != want {
			t.Errorf("after the attempts %s, the handler is %s, want %s", recent, got, want)
		}
	}
}
