package health

import (
	"cmp"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	fewestOfMany = 10               // a smaller number of requests says nothing about their share
	settle       = 15 * time.Second // a source that has taken or refused nothing for this long has stopped doing so
)

// Refused is a tally of requests that a source hasn't taken, and the state that it leads to.
type Refused struct {
	Kind tally.Kind
	tally.Tally
	State inbox.HealthState
}

// Refusing reports whether a source is failing because it refuses requests. A failing database doesn't count.
// alsoUnsigned is as in SourceFacts.
func Refusing(s *inbox.SourceStats, alsoUnsigned bool) bool {
	v := begin(cmp.Or(s.Answers.At, time.Now()), inbox.HealthRecord{})
	v.answers(s, alsoUnsigned)
	return v.Refused.State == inbox.HealthFailing
}

// answers judges a source by the requests that it hasn't taken.
func (v *Verdict) answers(s *inbox.SourceStats, alsoUnsigned bool) {
	missed := refused(s, tally.Missed)
	unproven := refused(s, tally.Unproven)
	v.refusals(s, missed, isMany(&missed.Tally), settle)

	v.outage(s, refused(s, tally.Unstored))

	authentic := instant.Latest(missed.Last, s.Answers.Unstored.Last)
	if authentic.After(instant.Latest(unproven.First, s.LastAccepted)) {
		heard := *s // the provider signs correctly, so the others are a stranger's although nothing is taken
		heard.LastAccepted = authentic
		v.refusals(&heard, unproven, false, activeFor)
	} else {
		v.refusals(s, unproven, false, usualGap(s, unproven))
	}

	v.unsigned(s, refused(s, tally.Unsigned), alsoUnsigned)

	foreign := refused(s, tally.Foreign)
	explained := foreign.Last.Before(v.Unsigned.Last.Add(reportLag)) && foreign.Last.Sub(s.LastAccepted) < activeFor
	if !explained {
		v.strangers(s, foreign)
	}
}

// unsigned judges requests that have the path token, but not the provider's signature. They are a failure if the source
// accepts no others, as when a proxy strips the signature.
//
// Some providers send such a kind beside their webhooks, and only the operator knows whether the app needs it. Theirs
// are a failure only if nothing else has ever come, or if they have taken the place of steady traffic.
func (v *Verdict) unsigned(s *inbox.SourceStats, r Refused, alsoUnsigned bool) {
	acceptsOthers := s.LastAccepted.After(r.First) || s.LastAccepted.After(r.Last.Add(-patience))
	silence, steady := unusualSilence(s.Answers.Before)
	continues := r.InARow >= inbox.RefusedRun && r.Last.Sub(s.LastAccepted) >= silence && v.recent(r.Last, activeFor)
	replacesTraffic := steady && continues
	signatureIsLost := !alsoUnsigned && !acceptsOthers

	switch {
	case r.Total == 0:
	case s.LastAccepted.IsZero(), replacesTraffic, signatureIsLost:
		v.refusals(s, r, false, patience)
	case v.recent(r.Last, keptFor):
		v.Unsigned = r.Tally
		if !s.LastAccepted.After(r.First) { // the provider may have stopped signing
			v.strangers(s, r)
		}
	}
}

// unusualSilence returns how long traffic must pause to have stopped, and whether it was steady enough to tell. That is
// ten usual gaps between its requests, but at least two between its active minutes, because requests come in bursts.
func unusualSilence(t tally.Traffic) (silence time.Duration, steady bool) {
	if t.Accepted < fewestOfMany || t.Active < 2 || 3*t.Active < t.Minutes {
		return 0, false
	}
	span := time.Duration(t.Minutes) * time.Minute
	return max(10*span/time.Duration(t.Accepted), 2*span/time.Duration(t.Active)), true
}

// refusals judges requests that are the provider's, or may be. They are a failure if they are many, if the source has
// taken nothing since it was changed, or if two in a row weren't taken and none was taken for the time quiet.
func (v *Verdict) refusals(s *inbox.SourceStats, r Refused, many bool, quiet time.Duration) {
	trouble := tally.Trouble{Severity: tally.Critical, Since: instant.Latest(r.First, s.LastAccepted)}
	refusesSinceChange := r.InARow > 0 && s.New()
	keepsRefusing := r.InARow > 1 && !v.recent(s.LastAccepted, quiet)

	switch {
	case s.Changed.After(r.Last):
		v.unconfirmed(s, r)
	case many && !s.LastAccepted.After(r.Last.Add(settle)):
		trouble.Since = r.ManySince
		v.notTaken(inbox.HealthFailing, r, trouble)
	case refusesSinceChange, keepsRefusing:
		v.notTaken(inbox.HealthFailing, r, trouble)
	case r.Total >= fewestOfMany && v.recent(r.Last, patience):
		v.notTaken(inbox.HealthDegraded, r, tally.Trouble{Severity: tally.Warning, Since: r.First, Until: r.Last})
	case r.InARow > 0:
		trouble.Severity = tally.Warning
		v.notTaken(inbox.HealthDegraded, r, trouble)
	}
}

// usualGap returns how long a source must take nothing before requests that may be forged count as a failure. If it
// has taken requests between them, somebody else sends them, and only an unusual silence means something.
func usualGap(s *inbox.SourceStats, r Refused) time.Duration {
	if !s.LastAccepted.After(r.First.Add(reportLag)) {
		return patience
	}
	return max(patience, inbox.TrafficWindow/time.Duration(max(s.Accepted/4, 1)))
}

// unconfirmed judges a source that was changed after its last refusal. The change may be unrelated.
func (v *Verdict) unconfirmed(s *inbox.SourceStats, r Refused) {
	switch {
	case r.InARow == 0:
	case v.before.State == inbox.HealthFailing, v.before.State == inbox.HealthUnknown:
		v.decide(inbox.HealthUnknown, Unconfirmed, r, tally.Trouble{Severity: tally.Warning})
	case s.RefusedInARow > 0: // the quarantine has requests that can show whether it has helped
		v.decide(inbox.HealthDegraded, Unconfirmed, r, tally.Trouble{})
	}
}

// outage judges requests that the database didn't store. It may work again although no request has come to show that.
// So the trouble ends with the last such request, or, if it has lasted, when the next one is overdue.
func (v *Verdict) outage(s *inbox.SourceStats, r Refused) {
	trouble := tally.Trouble{Severity: tally.Critical, Since: instant.Latest(r.First, s.LastAccepted), Until: r.Last}
	if isMany(&r.Tally) {
		trouble.Since = instant.EarliestSet(trouble.Since, r.ManySince)
	} else if r.InARow < 2 {
		return
	}

	if lasted := r.Last.Sub(trouble.Since); r.InARow > 0 && lasted >= patience {
		trouble.Until = instant.EarliestSet(v.now, r.Last.Add(min(2*lasted/time.Duration(r.InARow), activeFor)))
	}
	if !v.recent(trouble.Until, patience) {
		return
	}

	// An incident can still follow the repair, when it can be stored again.
	trouble.Shared = true
	trouble.Database = true
	trouble.Affected = r.Total
	v.Unstored = r
	v.trouble(trouble)

	if v.recent(trouble.Until, 2*settle) && !s.LastAccepted.After(r.Last.Add(settle)) {
		v.Unstored.State = inbox.HealthFailing
		v.raise(inbox.HealthFailing)
	}
}

// strangers judges requests that don't look like the provider's. They could be the provider's under a wrong variant,
// so they are a warning if nothing else has come for long.
func (v *Verdict) strangers(s *inbox.SourceStats, r Refused) {
	var trouble tally.Trouble
	hasLasted := r.InARow >= inbox.RefusedRun && r.Last.Sub(r.First) >= patience
	if hasLasted && v.recent(r.Last, keptFor) && !v.recent(s.LastAccepted, activeFor) {
		trouble.Severity = tally.Warning
	}

	switch {
	case r.InARow == 0 || s.RefusedInARow == 0: // the quarantine has nothing to show
	case s.Refusal == nil:
		v.decide(inbox.HealthDegraded, Unconfirmed, r, tally.Trouble{})
	default:
		v.notTaken(inbox.HealthDegraded, r, trouble)
	}
}

// disabled judges a disabled source, to which the provider may still send.
func (v *Verdict) disabled(s *inbox.SourceStats) {
	v.Cause = Paused
	v.raise(inbox.HealthPaused)

	r := refused(s, tally.Unproven)
	stillGetsRequests := r.Reason == inbox.SourceDisabled && r.Last.After(s.Changed) && v.recent(r.Last, activeFor)
	if !stillGetsRequests {
		return
	}

	since := instant.Latest(r.First, s.Changed)
	hasLasted := r.InARow > 1 && r.Last.Sub(since) >= patience
	if r.InARow >= inbox.RefusedRun || hasLasted {
		trouble := tally.Trouble{Severity: tally.Critical, Since: since}
		v.notTaken(inbox.HealthFailing, r, trouble)
	}
}

func (v *Verdict) notTaken(state inbox.HealthState, r Refused, trouble tally.Trouble) {
	v.decide(state, NotTaken, r, trouble)
}

// decide lets a tally decide, unless another one has led to the same state or a worse one.
func (v *Verdict) decide(state inbox.HealthState, cause Cause, r Refused, trouble tally.Trouble) {
	r.State = state
	if rank(state) > rank(v.Refused.State) {
		v.Cause = cause
		v.Refused = r
	}
	v.raise(state)

	trouble.Shared = r.Reason == tally.Misconfigured // at an instance, not at the source
	trouble.Affected = r.Total
	if trouble.Severity != "" {
		v.trouble(trouble)
	}
}

func isMany(t *tally.Tally) bool { return t.Total >= fewestOfMany && !t.ManySince.IsZero() }

// refused returns one of a source's tallies. Counts reach the database later than the quarantine does. So the
// quarantine stands in if it has a newer refusal than all tallies.
func refused(s *inbox.SourceStats, kind tally.Kind) Refused {
	a := &s.Answers
	r := Refused{Kind: kind, Tally: *a.Of(kind)}
	if s.LastAccepted.After(r.Last.Add(reportLag)) {
		r.InARow = 0
	}

	reason, at := "signature_mismatch", s.LastRefused
	if s.Refusal != nil {
		reason, at = s.Refusal.For, s.Refusal.At
	}

	counted := instant.Latest(a.Missed.Last, a.Unproven.Last, a.Foreign.Last).Add(time.Second)
	if r.InARow == 0 && at.After(counted) && tally.KindOf(reason, true) == kind {
		n := int64(s.RefusedInARow)
		r.Tally = tally.Tally{Total: max(n, s.Refused), InARow: n, First: at, Last: at, Reason: reason}
	}
	return r
}
