package doctor

import (
	"fmt"
	"net/http"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/apiversion"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// These messages were acknowledged and not delivered. That may be intended, so their findings are notes, which don't
// change the exit status of inboxd doctor.

// failedExpression reports the messages that a handler didn't get because its expression failed on them.
func (v *verdict) failedExpression(h *inbox.Handler, t tally.Tally) {
	if t.Total == 0 {
		return
	}
	from := formatTime(t.First.Add(-time.Minute)) // a message is counted only after its commit
	skipped := inbox.Count{N: t.Total}
	statement := "The expression of the handler " + h.Name + " has failed on " +
		formatCount(skipped, "message", "messages")
	f := v.report(severityNote, "expression_failed",
		fmt.Sprintf("%s since %s, most recently on message %s: %s",
			statement, formatTime(t.First), inbox.FormatMessage(t.Sample), t.Reason),
		"The handler didn't get these messages. Correct the expression and deliver them, or declare the failures intended.")
	f.counts(skipped)
	f.inShort(because(statement, t.Reason), "The handler didn't get them. Deliver them, unless that is intended.")

	f.addCommand("inboxd handlers change " + h.Name + " --expression EXPRESSION").addActions(inbox.FindingAction{
		Label: "Deliver them", Operation: "CreateJob", Method: http.MethodPost, Path: "/jobs",
		Body:    object{"action": "replay", "to_handler": h.Name, "filter": object{"missed": true, "from": from}},
		Command: "inboxd replay --missed --to-handler " + h.Name + " --from " + from,
	}).addAlternative(inbox.FindingAction{
		Label: "This is intended", Operation: "ChangeHandler", Method: http.MethodPatch, Path: "/handlers/" + h.Name,
		Body:    object{"ignore_expression_failures": true},
		Command: "inboxd handlers change " + h.Name + " --ignore-expression-failures",
	})
}

// differentBodies reports the requests that were answered as duplicates although their bodies differ.
func (j *Judge) differentBodies(v *verdict, s *inbox.Source, t tally.Tally) {
	if t.Total == 0 {
		return
	}
	statement := fmt.Sprintf("The source %s has had %s with a known id and another body", s.Name,
		formatCount(inbox.Count{N: t.Total}, "message", "messages"))
	f := v.report(severityNote, "different_bodies",
		fmt.Sprintf("%s since %s, most recently under the id of message %s",
			statement, formatTime(t.First), inbox.FormatMessage(t.Sample)),
		"Another URL or type counts as another body. They were acknowledged and not delivered. The quarantine keeps "+
			"them as long as the source keeps messages. ").counts(inbox.Count{N: t.Total})
	f.inShort(statement+", which no handler has got.",
		"If the provider has only repeated an event, your app would get it twice.")
	deliver := deliverQuarantined(s.Name, inbox.DifferentBody)
	intended := changeSource("This is intended", s.Name, object{"ignore_different_bodies": true},
		"--ignore-different-bodies")
	if j.Advisor != nil {
		if settings := j.Advisor.SettingsForVersions(s); settings != nil {
			f.Effect += "If two endpoints with different API versions send here, your app has got only the version " +
				"that came first. The commands deliver each version once, and still recognise a retry. Declare " +
				"them intended only if your app needs none of them."
			f.addActions(changeSource("Deliver each version", s.Name, object{"settings": settings},
				"--settings "+ShellWord(string(settings))))
			f.addRiskyAction(needsDryRun, deliver).addAlternative(intended)
			return
		}
	}
	f.Effect += "If they are separate events, or versions of one event that your app needs, deliver them. "
	if apiversion.Selected(s.Provider, s.Settings) {
		f.Effect += "This source already delivers each API version once, so your app may then get an event twice. "
	} else if s.TakesRequests() {
		f.Effect += `For later bodies, "own_message" under "duplicate" in the source's sheet settings does that. `
	}
	f.Effect += "Otherwise declare them intended, so that they are neither delivered nor reported."
	f.addRiskyAction(needsDryRun, deliver).addAlternative(intended)
}

// keptWhileDisabled reports the requests that an enabled source has in its quarantine from the time before.
func (v *verdict) keptWhileDisabled(s *inbox.Source, answers *tally.Answers) {
	if answers.WhileDisabled == 0 {
		return
	}
	v.advise(severityNote, "requests_while_disabled", fmt.Sprintf("The source %s has kept %s while it was disabled",
		s.Name, formatCount(inbox.Count{N: answers.WhileDisabled}, "authentic request", "authentic requests")),
		"They got 404 and weren't delivered. Deliver them before they expire in the quarantine, or delete them.",
	).counts(inbox.Count{N: answers.WhileDisabled}).addActions(deliverQuarantined(s.Name, inbox.SourceDisabled))
	v.waitsForPerson(answers.LastWhileDisabled)
}

// deliverQuarantined is verifyAgain for the requests that are accepted only if their reason is named.
func deliverQuarantined(source, reason string) inbox.FindingAction {
	deliver := verifyAgain(source, false)
	deliver.Label = "Deliver them"
	deliver.Command += " --refused-for " + reason
	deliver.Body["filter"] = object{"source": source, "refused_for": reason}
	return deliver
}
