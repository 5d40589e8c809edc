// Package health decides whether sources, handlers and the installation work, and turns trouble that lasts into
// incidents. docs/health.md describes both, and docs/design/rules-health.md has the exact rules for failing.
// The package doctor explains each verdict with findings.
//
// The rules look at results and not at causes: a source is judged by its answers, and a handler by the messages
// that get through. So a fault that nobody has thought of shows like any other.
package health

import (
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	// patience is how long anything may take before it counts as trouble. It is longer than a restart or a failover.
	patience = time.Minute
	// reportLag is how much later than an event the database may learn of it.
	reportLag = 2 * reportEvery
	// activeFor is how long a source or handler is healthy after a message, before it becomes idle.
	activeFor = inbox.TrafficWindow
)

// Cause is the rule that has decided a verdict.
type Cause int

// The causes.
const (
	NoCause Cause = iota
	SecretUnusable
	Paused // by an operator; also a disabled source
	Stalled
	Behind
	KeyBehind   // an ordering key gets messages faster than the handler accepts them
	TenantsWait // behind, at a handler with a tenant rate

	NotTaken    // a source didn't take requests
	Unconfirmed // it was changed since
	Away        // its queue or outbox reports an error
	Unmeasured  // that backlog isn't counted
	Unwatched   // no leader checks its progress

	Gone // 0.4.7 or earlier has paused a handler after a 410, and nobody has resumed it
	BreakerOpen
	NotPolled
	AttemptsFail
	Retrying
)

// Extent says how much fails at a handler whose attempts fail. An incident announces it like a kind of finding, so a
// handler that always fails on most messages can't hide that it has begun to fail on all.
type Extent string

// The extents.
const (
	MostFail        Extent = "most_fail"
	NoneGetsThrough Extent = "none_gets_through"
)

// Verdict is the health of a source or handler.
type Verdict struct {
	State   inbox.HealthState
	Cause   Cause
	Trouble tally.Trouble

	Wait     inbox.Wait    // to be stored for the next verdict
	Waited   time.Duration // how long due deliveries or queued messages have made no progress
	Refused  Refused       // for NotTaken and Unconfirmed
	Unstored Refused       // the requests that the database has just failed to store, whatever the cause is
	Unsigned tally.Tally   // the requests of that kind, if the source has accepted others around that time

	Extent Extent // "" if it isn't clear

	now    time.Time
	before inbox.HealthRecord
}

func begin(now time.Time, before inbox.HealthRecord) Verdict {
	return Verdict{State: inbox.HealthIdle, now: now, before: before}
}

// states lists the health states from best to worst.
var states = []inbox.HealthState{
	inbox.HealthIdle, inbox.HealthHealthy, inbox.HealthDegraded, inbox.HealthPaused, inbox.HealthUnknown,
	inbox.HealthFailing,
}

func rank(state inbox.HealthState) int { return slices.Index(states, state) }

// raise sets the state, unless the current state is worse.
func (v *Verdict) raise(state inbox.HealthState) {
	if rank(state) > rank(v.State) {
		v.State = state
	}
}

// trouble notes trouble, unless it has been over for long or worse trouble is known. Without Until, it goes on.
func (v *Verdict) trouble(t tally.Trouble) {
	if t.Until.IsZero() {
		t.Until = v.now
	}
	if v.recent(t.Until, patience) {
		v.Trouble = worse(v.Trouble, t)
	}
}

// worse returns the trouble that matters more. Of two with the same severity, that is b only if it has evidence or a
// cause of its own that a lacks.
func worse(a, b tally.Trouble) tally.Trouble {
	switch {
	case a.Severity == "", moreSevere(b.Severity, a.Severity):
		return b
	case moreSevere(a.Severity, b.Severity):
		return a
	}

	addsEvidence := a.Unproven && !b.Unproven
	addsOwnCause := a.Shared && !b.Shared
	if addsEvidence || addsOwnCause {
		return b
	}
	return a
}

// severities lists the severities from lowest to highest.
var severities = []tally.Severity{"", tally.Warning, tally.Critical}

func moreSevere(a, b tally.Severity) bool {
	return slices.Index(severities, a) > slices.Index(severities, b)
}

// fail notes that messages as such don't get through.
func (v *Verdict) fail(cause Cause, t tally.Trouble) {
	v.Cause = cause
	t.Severity = tally.Critical
	v.raise(inbox.HealthFailing)
	v.trouble(t)
}

// warn notes that some messages are late, or wait for an operator.
func (v *Verdict) warn(t tally.Trouble) {
	t.Severity = tally.Warning
	v.raise(inbox.HealthDegraded)
	v.trouble(t)
}

// recent reports whether at is less than within ago.
func (v *Verdict) recent(at time.Time, within time.Duration) bool { return v.now.Sub(at) < within }

// overdue reports whether at is set, and at least limit ago.
func (v *Verdict) overdue(at time.Time, limit time.Duration) bool {
	return !at.IsZero() && !v.recent(at, limit)
}
