package doctor

import (
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// isUnclear reports whether a failure is a 200 whose body is neither the provider's success nor a stated failure.
func isUnclear(c inbox.FailureCause) bool { return c.Kind == inbox.FailureUnclearAnswer }

func mayBeUnclear(c inbox.FailureCause) bool {
	return isUnclear(c) || c.Kind == inbox.FailureWrongAnswer
}

func isWrongAnswer(c inbox.FailureCause) bool {
	return mayBeUnclear(c) || c.Kind == inbox.FailureStatedAnswer
}

// mayReportFailures reports whether an app has stated a failure with 200, or has given different answers. One of those
// may then mean a failure, in any language.
func mayReportFailures(answers []inbox.FailureCause) bool {
	return slices.ContainsFunc(answers, func(c inbox.FailureCause) bool {
		return !isUnclear(c) || c.Answer != answers[0].Answer
	})
}

// askAboutAnswers advises on a handler that mostly fails because of its answers' bodies, and reports whether it did.
// quoted is the failure that the finding shows, if it has an error.
//
// Only the operator can know whether the app has done its work. Each case has a command that does harm in the other,
// so neither is among the finding's steps, which people and the console run as they come.
func (f finding) askAboutAnswers(h *inbox.Handler, m *handlerVitals, quoted inbox.LatestFailure) bool {
	sample := quoted.Answers
	if quoted.Error != "" {
		if !isWrongAnswer(quoted.Cause) {
			return false
		}
		sample = append(slices.Clip(sample), quoted.Cause)
	}
	if !slices.ContainsFunc(sample, mayBeUnclear) {
		return false
	}

	failures := "--handler " + h.Name + " --last-response-status 200"
	f.Effect = strings.TrimSpace(f.Effect + " What does the app mean by its answer? Only the body has made the attempts " +
		"with the status 200 fail, so look in the app whether it has handled those events. If it has failed, fix it " +
		"and retry them. If it has done its work, each retry or replay repeats that work.")
	f.addOther("If the app has failed, and you have fixed it", retryAll(h.Name).Command)

	const markDone = "mark the events that it has handled as delivered."
	done := "inboxd deliveries done " + failures
	switch {
	case mayReportFailures(slices.Concat(sample, m.failed.Answers, m.parked.Answers)):
		f.Effect += " Some of its answers with 200 may be real failures, so make it answer a success as the " +
			"provider expects. Mark each event that it has handled as delivered, one by one."
		done = "inboxd deliveries done ID"
	case h.CheckAnswer:
		f.Effect += " In that case, make it answer as the provider expects. Only if it never reports a failure with " +
			`200, you can instead turn off its setting "Check the answer". Every 200 is then ` +
			"a success, so an event that the app answers with 200 and fail would be lost. Finally, " + markDone
		f.addOther("Only if the app never reports a failure with 200",
			"inboxd handlers change "+h.Name+" --check-answer=false")
	default:
		f.Effect += " In that case, " + markDone
	}
	f.addOther("If the app has done its work", done)
	f.addCaveat(mayRepeatWork)
	f.addRiskyCommand(needsReader, "inboxd deliveries list "+failures) // only the effect says what to do then
	return true
}
