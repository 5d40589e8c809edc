package doctor

import (
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/core/optional"
)

// uncheckedAnswers reports the handlers with as_provider that take every 200 for a success, although the provider of
// one of their sources doesn't.
func (e *examination) uncheckedAnswers(j *Judge, within *inbox.Reach) {
	advisor, ok := j.Secrets.(optional.AnswerAdvisor)
	if !ok {
		return
	}
	withRule := slices.DeleteFunc(slices.Clone(j.Sources), func(s *inbox.Source) bool {
		return !within.Source(s.ID) || advisor.RequiredAnswer(s) == ""
	})
	for _, h := range j.Handlers {
		if !h.AsProvider || h.CheckAnswer || !within.Handler(h.ID) {
			continue
		}
		at := slices.IndexFunc(withRule, func(s *inbox.Source) bool { return h.SubscribesTo(s.Name) })
		if at < 0 {
			continue
		}
		e.report(severityNote, "answer_unchecked",
			fmt.Sprintf("The handler %s takes every 200 for a success, but the provider of the source %s reads the "+
				"answer's body", h.Name, withRule[at].Name),
			"If the app reports a failure there, the delivery is DONE and isn't retried. The command turns on the "+
				"provider's rule. "+advisor.RequiredAnswer(withRule[at])+" An app that does its work but answers otherwise "+
				"would repeat that work.",
			"inboxd handlers change "+h.Name+" --check-answer",
		).Handler = h.Name
	}
}
