package health

import (
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/tally"
)

// Tracker is what the leader remembers of one subject's trouble. A new leader begins again, which only delays a change.
type Tracker struct {
	warning, critical span                 // warning includes critical trouble
	refreshedAt       time.Time            // of the stored summary
	kinds             map[string]time.Time // since when the trouble has had each kind of finding
}

// span is the time during which the leader has seen trouble.
type span struct {
	since time.Time // without a break; zero if the latest assessment had no such trouble
	until time.Time
}

func (s *span) see(t tally.Trouble, counts bool, now time.Time) {
	if !counts {
		s.since = time.Time{}
		return
	}
	s.since, s.until = earliest(s.since, now), latest(s.until, t.Until)
}

// hasLasted reports whether the trouble has lasted long enough for an incident.
func (s *span) hasLasted(t tally.Trouble, now time.Time) bool {
	confirmed := now.Sub(s.since) >= confirmFor || now.Sub(t.Until) >= confirmFor
	return confirmed && t.Until.Sub(earliest(t.Since, s.since)) >= patience
}

// Follow takes the current trouble, and returns the incident to store, if any. open is nil if none is open.
//
// An incident opens or becomes critical when the trouble has lasted a minute. It becomes a warning or closes when that
// trouble has been over for a minute. So neither a restart nor a handler that comes and goes wakes anybody twice.
func (tr *Tracker) Follow(open *Incident, t tally.Trouble, now time.Time) (next Incident, changed bool) {
	if open != nil && tr.warning.until.IsZero() { // it is the former leader's
		tr.warning.until, tr.critical.until = now, now
	}
	tr.warning.see(t, t.Severity != "", now)
	tr.critical.see(t, t.Severity == tally.Critical, now)
	seen := &tr.warning
	if t.Severity == tally.Critical {
		seen = &tr.critical
	}
	lasted := t.Severity != "" && seen.hasLasted(t, now)
	unknown, due := tr.newKinds(open, t, now)
	switch {
	case open == nil && (!lasted || t.Unproven):
		return next, false
	case open == nil:
		next = Incident{BeganAt: earliest(t.Since, tr.warning.since), OpenedAt: now}
	case t.Severity == "" && now.Sub(tr.warning.until) >= patience:
		next = *open
		next.ClosedAt, next.Summary = now, ""
		return next, true
	case t.Severity == open.Severity && (due || now.Sub(tr.refreshedAt) >= refreshEach || t.Affected > open.Affected),
		t.Severity == tally.Critical && open.Severity == tally.Warning && lasted && !t.Unproven,
		t.Severity == tally.Warning && open.Severity == tally.Critical && lasted && t.Until.Sub(tr.critical.until) >= patience:
		next = *open
	default:
		return next, false
	}
	if tr.refreshedAt = now; due || next.Severity != t.Severity { // the notice will describe all findings
		next.kinds += unknown
	}
	next.Severity, next.Kind, next.Summary, next.Affected = t.Severity, t.Kind, t.Summary, max(next.Affected, t.Affected)
	return next, true
}

// newKinds returns the kinds of finding that the incident hasn't had. They are due when one has lasted 30 s.
func (tr *Tracker) newKinds(open *Incident, t tally.Trouble, now time.Time) (unknown string, due bool) {
	before := tr.kinds
	tr.kinds = make(map[string]time.Time)
	for kind := range strings.FieldsSeq(t.Kinds) {
		if tr.kinds[kind].IsZero() && (open == nil || !slices.Contains(strings.Fields(open.kinds), kind)) {
			tr.kinds[kind] = earliest(before[kind], now)
			unknown, due = unknown+" "+kind, due || !t.Unproven && t.Until.Sub(tr.kinds[kind]) >= patience/2
		}
	}
	return unknown, due
}
