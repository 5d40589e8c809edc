package health

import (
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// Tracker follows one subject's trouble over time, and decides when its incident changes. A new leader begins with an
// empty Tracker, which only delays a change.
type Tracker struct {
	warning, critical span                 // warning includes critical trouble
	refreshedAt       time.Time            // of the stored summary
	kinds             map[string]time.Time // since when the trouble has had each kind of finding that the incident lacks
	followedAt        time.Time
	downAt            time.Time // when no message last got through; at first, when the tracking began
}

// newOutageAfter is how long messages must have got through before another outage is announced in the same incident. An
// incident can last for weeks if a handler always rejects most of its messages.
const newOutageAfter = 10 * time.Minute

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
	s.since = instant.EarliestSet(s.since, now)
	s.until = instant.Latest(s.until, instant.Earliest(t.Until, now)) // t has stored times, which may be ahead
}

// hasLasted reports whether the trouble has lasted long enough for an incident.
func (s *span) hasLasted(t tally.Trouble, now time.Time) bool {
	confirmed := now.Sub(s.since) >= confirmFor || now.Sub(t.Until) >= confirmFor
	return confirmed && t.Until.Sub(instant.EarliestSet(t.Since, s.since)) >= patience
}

// Follow takes the current trouble, and returns the incident to store, if any. open is nil if none is open.
//
// An incident opens or becomes critical when the trouble has lasted a minute. It becomes a warning or closes when that
// trouble has been over for a minute. So neither a restart nor a handler that comes and goes wakes anybody twice.
func (tr *Tracker) Follow(open *Incident, t tally.Trouble, now time.Time) (next Incident, changed bool) {
	clockWasAhead := tr.followedAt.Sub(now) > patience
	if clockWasAhead { // with its times, the incident would stay open, and hide the next outage
		*tr = Tracker{}
	}
	tr.followedAt = now

	tr.observe(open, t, now)
	newKinds := tr.observeKinds(open, t, now)
	_, sudden := tr.kinds[t.Sudden]
	kindsDue := sudden || tr.newKindHasLasted(t)

	switch {
	case open == nil:
		if !tr.justifiesAlert(t, now) {
			return Incident{}, false
		}
		next = Incident{BeganAt: instant.EarliestSet(t.Since, tr.warning.since), OpenedAt: now}
	case tr.isOver(t, now):
		next = *open
		next.ClosedAt = now
		next.Summary = ""
		return next, true
	case tr.needsUpdate(open, t, kindsDue, now):
		next = *open
	case sudden: // the incident is critical, and that trouble hasn't been over for long enough
		next = *open
		t.Severity = open.Severity
	default:
		return Incident{}, false
	}

	tr.refreshedAt = now
	sendsNotice := kindsDue || next.Severity != t.Severity
	if sendsNotice {
		next.kinds += newKinds // the notice will describe all findings
		if isDown(t) {
			tr.downAt = now
		}
	}

	next.Severity = t.Severity
	next.Kind = t.Kind
	next.Summary = t.Summary
	next.Affected = max(next.Affected, t.Affected)
	return next, true
}

// observe extends or ends the spans.
func (tr *Tracker) observe(open *Incident, t tally.Trouble, now time.Time) {
	openedByFormerLeader := open != nil && tr.warning.until.IsZero()
	if openedByFormerLeader {
		tr.warning.until = now
		tr.critical.until = now
	}

	tr.warning.see(t, t.Severity != "", now)
	tr.critical.see(t, t.Severity == tally.Critical, now)
}

// observeKinds notes the kinds of finding that the incident hasn't had, and returns them, each after a space.
func (tr *Tracker) observeKinds(open *Incident, t tally.Trouble, now time.Time) (newKinds string) {
	var known []string
	if open != nil {
		known = strings.Fields(open.kinds)
	}
	if tr.isNewOutage(t, now) {
		known = slices.DeleteFunc(known, func(kind string) bool { return kind == string(NoneGetsThrough) })
	}

	before := tr.kinds
	tr.kinds = make(map[string]time.Time)
	for kind := range strings.FieldsSeq(t.Kinds) {
		if slices.Contains(known, kind) {
			continue
		}
		known = append(known, kind)
		tr.kinds[kind] = instant.EarliestSet(before[kind], now)
		newKinds += " " + kind
	}
	return newKinds
}

// isNewOutage reports whether no message gets through, long after that was last so.
func (tr *Tracker) isNewOutage(t tally.Trouble, now time.Time) bool {
	if tr.downAt.IsZero() || (isDown(t) && now.Sub(tr.downAt) < newOutageAfter) {
		tr.downAt = now
	}
	return isDown(t) && now.Sub(tr.downAt) >= newOutageAfter
}

func isDown(t tally.Trouble) bool { return strings.Contains(t.Kinds, string(NoneGetsThrough)) }

// newKindHasLasted reports whether a new kind of finding has lasted long enough for a notice.
func (tr *Tracker) newKindHasLasted(t tally.Trouble) bool {
	if t.Unproven {
		return false
	}
	for _, since := range tr.kinds {
		if t.Until.Sub(since) >= patience/2 {
			return true
		}
	}
	return false
}

// justifiesAlert reports whether the trouble may open an incident, or make one critical.
func (tr *Tracker) justifiesAlert(t tally.Trouble, now time.Time) bool {
	switch {
	case t.Severity == "", t.Unproven:
		return false
	case t.Severity == tally.Critical:
		return tr.critical.hasLasted(t, now)
	default:
		return tr.warning.hasLasted(t, now)
	}
}

// isOver reports whether there has been no trouble for long enough to close the incident.
func (tr *Tracker) isOver(t tally.Trouble, now time.Time) bool {
	return t.Severity == "" && now.Sub(tr.warning.until) >= patience
}

// needsUpdate reports whether an open incident must be refreshed, raised or lowered.
func (tr *Tracker) needsUpdate(open *Incident, t tally.Trouble, kindsDue bool, now time.Time) bool {
	switch {
	case open.Severity == t.Severity:
		stale := now.Sub(tr.refreshedAt) >= refreshEach
		return kindsDue || stale || t.Affected > open.Affected
	case open.Severity == tally.Warning && t.Severity == tally.Critical:
		return tr.justifiesAlert(t, now)
	case open.Severity == tally.Critical && t.Severity == tally.Warning:
		criticalIsOver := t.Until.Sub(tr.critical.until) >= patience
		return criticalIsOver && tr.warning.hasLasted(t, now)
	}
	return false
}
