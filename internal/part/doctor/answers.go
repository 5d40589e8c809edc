package doctor

import (
	"fmt"
	"strconv"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// unstored reports requests that got 503 because the database didn't commit them.
func (v *verdict) unstored(s *inbox.Source) {
	r, severity := &v.Unstored, severityNote
	if r.Total == 0 {
		return
	}
	if r.State == inbox.HealthFailing {
		severity = severityError
	}
	statement := "The source " + s.Name + " couldn't store "
	f := v.report(severity, "source_unstored", statement+upToLatest(&r.Tally)+": "+r.Detail,
		"They got 503, so they are lost unless the provider retries. In the database, look for a lock, a full disk or "+
			"a missing privilege.",
	).counts(inbox.Count{N: r.Total})
	f.Cause = r.Reason
	f.inShort(because(statement+countedRequests(&r.Tally), r.Detail))
	f.needsResend = true
	f.addCommand(psql("SELECT pid, state, wait_event, left(query, 80) FROM pg_stat_activity ORDER BY xact_start"))
	v.waitsForPerson(r.Last)
}

func countedRequests(t *tally.Tally) string {
	if t.Total == 1 || t.First.Equal(t.Last) {
		return formatCount(inbox.Count{N: t.Total}, "request at ", "requests until ") + formatTime(t.Last)
	}
	return fmt.Sprintf("%d requests from %s to %s", t.Total, formatTime(t.First), formatTime(t.Last))
}

// upToLatest is like countedRequests, for a text that goes on with the cause. A tally keeps only the latest one's.
func upToLatest(t *tally.Tally) string {
	if t.Total == 1 {
		return countedRequests(t)
	}
	return countedRequests(t) + ". The latest one"
}

// quarantineLead is how much earlier a request can have arrived than its refusal was counted.
const quarantineLead = time.Minute

// refusalAdvice says why a source refuses requests for this reason, and what to do. Any commands replace the usual
// remedy, which doesn't fit the source's sheet then.
func refusalAdvice(s *inbox.Source, reason string, sheets Advisor) (advice string, commands []string) {
	if sheets != nil {
		return sheets.RefusalAdvice(s, reason)
	}
	return inbox.Advice(reason), nil
}

// notTaken reports the requests that a source has refused.
func (v *verdict) notTaken(s *inbox.Source, t *inbox.SourceStats, refusedRatio float64, sheets Advisor) {
	r, severity := &v.Refused, severityWarning
	advice, commands := refusalAdvice(s, r.Reason, sheets)
	effect := "If the provider sent these, its messages weren't accepted."
	switch {
	case r.State == inbox.HealthFailing:
		severity, effect = severityError, "The provider's messages aren't being accepted."
	case r.Kind == tally.Missed:
		effect = "Some of the provider's messages weren't accepted."
	}
	if r.State != inbox.HealthFailing && r.InARow == 0 && r.ManySince.IsZero() && t.RefusedRatio() < refusedRatio {
		severity = severityNote
	}
	statement := "The source " + s.Name + " has refused "
	problem := statement + upToLatest(&r.Tally) + ": " + advice
	list := "inboxd quarantine list --source " + s.Name
	first := list
	var showLatest string
	quarantined := !t.LastRefused.Before(r.First.Add(-quarantineLead))
	if t.Refusal != nil && t.Refusal.For == r.Reason {
		showLatest = "inboxd quarantine get " + strconv.FormatInt(t.Refusal.Request, 10)
		first = showLatest
	}
	if quarantined && r.Total > 1 {
		effect += " Earlier requests may have other reasons, which the quarantine shows."
	}
	if quarantined {
		effect += " After you fix the cause, verify the refused requests again."
	} else {
		first = "inboxd sources get " + s.Name
	}
	if command := remedy(s.Name, r.Reason); command != "" {
		first = command
	}
	if len(commands) == 0 {
		commands = []string{first}
	}
	f := v.report(severity, "source_refusing", problem, effect).counts(inbox.Count{N: r.Total})
	f.Cause = r.Reason
	counted := statement + formatCount(f.Count, "request", "requests")
	f.inShort(sentence(counted + ": " + advice))
	if r.State != inbox.HealthFailing && r.Kind != tally.Missed {
		f.addCaveat("The sender may be a stranger.")
	}
	if !s.Enabled {
		f.addActions(enable(s.Name))
	} else {
		f.addSteps(s.Name, commands...)
		if quarantined {
			f.addActions(verifyAgain(s.Name, false))
		}
	}
	if r.Kind == tally.Unsigned {
		const proxy = "The path token was right, so a proxy may be removing the signature. The provider must then send " +
			"these again."
		f.Effect += " " + proxy + " Otherwise read in the provider's notes whether it sends some kinds unsigned."
		f.inShort(counted+" without the expected signature.", proxy)
		f.addCommand("inboxd providers show " + s.Provider)
	}

	if showLatest != "" {
		f.addOther("To see the latest request", showLatest)
	}
	if quarantined && r.Total > 1 {
		f.addOther("To see all refused requests", list)
	}
}

// unkept reports for a day the refusals that may have left no copy. Later requests say nothing about those events. Most
// of these requests weren't verified, so this is only a note.
func (v *verdict) unkept(s *inbox.Source, answers *tally.Answers) {
	for _, t := range answers.Unkept {
		reported := (v.Cause == health.NotTaken && v.Refused.Reason == t.Reason) || v.Unstored.Reason == t.Reason
		if t.Total == 0 || reported {
			continue
		}
		f := v.advise(severityNote, "requests_not_kept",
			fmt.Sprintf("The source %s has refused %s: %s", s.Name, countedRequests(&t), inbox.Advice(t.Reason)),
			"If the provider sent these and no retry was accepted, their events are missing. Check its log of webhooks, "+
				"and let it send them again. This note ends a day after the last such request.",
		).counts(inbox.Count{N: t.Total})
		f.Cause = t.Reason
		f.inShort(f.Problem)
		f.needsResend = true
		if command := remedy(s.Name, t.Reason); command != "" {
			f.addSteps(s.Name, command)
		}
		if tally.KindOf(t.Reason, true) == tally.Unproven {
			v.mayWaitForPerson(t.Last)
		} else {
			v.waitsForPerson(t.Last)
		}
	}
}

// remedy returns the command that usually fixes a reason for refusing requests, or "".
func remedy(source, reason string) string {
	change := "inboxd sources change " + source
	switch reason {
	case "signature_mismatch", "unknown_key":
		return inbox.AddSecretCommand(source)
	case "too_large":
		return change + " --body-limit BYTES"
	case "rate_limited":
		return change + " --rate-limit RATE"
	case tally.FurtherPath:
		return change + " --keep-path"
	}
	return ""
}

func (v *verdict) unconfirmed(s *inbox.Source, quarantined inbox.ParkingPlace) {
	f := v.report(severityWarning, "source_unconfirmed",
		"The source "+s.Name+" has accepted no request since its last refusal",
		"The source was changed after the refusal. Its next request shows whether the change fixed the problem.")
	f.Cause = v.Refused.Reason
	f.inShort(f.Problem, "Its next request shows whether your change has fixed the problem.")
	if quarantined.Count.N > 0 {
		f.Effect += " To see that now, verify the refused requests again."
		f.addActions(verifyAgain(s.Name, false))
	}
}
