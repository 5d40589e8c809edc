package doctor

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/units"
)

// gapCheckOverdue is how long the hourly gap check may make no progress.
const gapCheckOverdue = 3 * time.Hour

// gapFacts returns the number of listed events that a source lacks, and whether its gap check can't tell if more are
// missing. g is nil if the source has no API key.
func gapFacts(s *inbox.Source, g *inbox.GapState, now time.Time) (missing int64, blind bool) {
	if g == nil {
		return 0, false
	}
	return g.Missing.N + g.Refused.N,
		g.Failing || gapCheckIdle(s, g, now) > gapCheckOverdue || !g.SkippedFrom.IsZero() || ignoresAllTypes(s, g)
}

func gapCheckIdle(s *inbox.Source, g *inbox.GapState, now time.Time) time.Duration {
	return now.Sub(instant.Latest(g.ProgressedAt, s.UpdatedAt))
}

func ignoresAllTypes(s *inbox.Source, g *inbox.GapState) bool {
	return !g.HasTypes && len(s.GapTypes) == 0 && len(g.UnnamedTypes(s)) > 0
}

// gaps reports what the gap check has found, and whether it still runs. g is nil if the source has no API key.
func (v *verdict) gaps(s *inbox.Source, g *inbox.GapState, sheets Advisor) {
	const unnoticed = "Events that never arrive go unnoticed."
	about, enterKey := "The gap check of the source "+s.Name+" ", "inboxd sources change "+s.Name+" --api-key-file -"
	if s.APIKey == "" && s.OnGap == inbox.OnGapStore {
		v.advise(severityWarning, "gap_check_off",
			about+"doesn't run, because the source has no API key", "So it stores no missing events. "+unnoticed,
		).addCommand(enterKey)
	}
	if g == nil {
		return
	}
	v.missingEvents(s, g, sheets)
	switch idle := gapCheckIdle(s, g, v.now); {
	case g.Failing:
		f := v.report(severityWarning, "gap_check_failing", about+"can't run: "+g.Error,
			unnoticed+" The leader tries again at least hourly, and when the source is changed.",
		).addCommand(enterKey).addAlternative(checkGaps("Check again", s.Name, false))
		f.inShort(because(about+"can't run", g.Error), unnoticed)
	case idle > gapCheckOverdue:
		f := v.report(severityWarning, "gap_check_overdue",
			fmt.Sprintf("%shas made no progress for %s", about, units.Duration(idle)),
			unnoticed+" The provider may be limiting requests, or the leader may be down.",
		).addCommand("inboxd gaps get " + s.Name)
		f.inShort(f.Problem, unnoticed)
	}
	if !g.SkippedFrom.IsZero() {
		f := v.report(severityWarning, "gap_unchecked",
			fmt.Sprintf("%scould not compare the time from %s to %s: %s", about, formatTime(g.SkippedFrom),
				formatTime(g.SkippedUntil), g.SkippedWhy),
			"Events of that time may be missing. Compare them with the provider's records, and then dismiss this finding.",
		).addRiskyAction(needsReader, dismissGaps(s.Name))
		f.inShort(f.Problem, "Events may be missing, so compare it with the provider's records.")
	}
	v.otherTypes(s, g)
}

func (v *verdict) missingEvents(s *inbox.Source, g *inbox.GapState, sheets Advisor) {
	if g.Refused.N > 0 {
		problem := fmt.Sprintf("%s in the quarantine of the source %s",
			formatCount(g.Refused, "event that the provider lists is", "events that the provider lists are"),
			s.Name)
		advice, commands := refusalAdvice(s, g.RefusedFor, sheets)
		effect := "The refused requests are genuine: " + advice
		switch {
		case len(commands) > 0:
		case g.RefusedFor == "signature_mismatch", g.RefusedFor == "unknown_key":
			problem += ", so the source almost certainly has a wrong secret"
			effect = "The refused requests are genuine"
			commands = []string{inbox.AddSecretCommand(s.Name)}
		default:
			commands = []string{"inboxd quarantine list --source " + s.Name}
		}
		f := v.report(severityError, "gap_refused", problem, sentence(effect)+" After you fix the cause, verify them again.")
		f.addSteps(s.Name, commands...)
		f.Cause = g.RefusedFor
		f.counts(g.Refused).inShort(f.Problem, sentence(effect), "Fix the cause first.")
		f.addActions(verifyAgain(s.Name, false))
	}
	if g.Missing.N > 0 {
		advice := "Take them in, or dismiss them if they aren't needed."
		if g.Problem != "" {
			advice = sentence("One of them can't be stored: " + g.Problem)
		}
		statement := formatCount(g.Missing, "event that the provider lists", "events that the provider lists") +
			" never arrived at the source " + s.Name
		f := v.report(severityError, "gap_missing", statement, "No handler has received them. "+advice)
		f.counts(g.Missing).inShort(sentence(statement), advice, mayOverwrite)
		f.addActions(checkGaps("Take them in", s.Name, true)).addAlternative(dismissGaps(s.Name))
		f.addOther("To see them", "inboxd gaps get "+s.Name)
	}
}

// otherTypes reports listed types that the check ignores. That is normal, unless it ignores all of them.
func (v *verdict) otherTypes(s *inbox.Source, g *inbox.GapState) {
	if !ignoresAllTypes(s, g) {
		return
	}
	types := g.UnnamedTypes(s)
	quoted := make([]string, min(len(types), maxShownTypes))
	for i := range quoted {
		quoted[i] = fmt.Sprintf("%.80q", types[i])
	}
	v.report(severityWarning, "gap_no_types",
		fmt.Sprintf("The source %s has never received a webhook, but its provider lists events such as %s", s.Name,
			strings.Join(quoted, ", ")),
		"The webhook may not exist at the provider. The gap check counts only types that the source has had or names.",
	).addCommand("inboxd sources change " + s.Name + " --gap-types TYPE")
}

func checkGaps(label, source string, store bool) inbox.FindingAction {
	a := inbox.FindingAction{
		Label: label, Operation: "CreateGapCheck", Method: http.MethodPost, Path: "/sources/" + source + "/gaps/checks",
		Body: object{}, Command: "inboxd gaps check " + source,
	}
	if store {
		a.Body["store"] = true
		a.Command += " --store"
	}
	return a
}

func dismissGaps(source string) inbox.FindingAction {
	return inbox.FindingAction{
		Label: "Dismiss", Operation: "DismissGaps", Method: http.MethodPost, Path: "/sources/" + source + "/gaps/dismiss",
		Command: "inboxd gaps dismiss " + source,
	}
}
