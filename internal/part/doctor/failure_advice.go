package doctor

import (
	"cmp"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// This file has the advice for failures that a handler's settings can fix.

const mayRepeatWork = "The app may have done the work, so a retry may repeat it."

const maxTimeout = 10 * time.Minute // the longest that the API accepts

// maxCauseRunes is the length of a finding's cause that fits into a row of the console.
const maxCauseRunes = 80

// causeOf returns the main part of a failure, such as "answered 503" or "connection refused".
func causeOf(failure inbox.LatestFailure) string {
	cause := cmp.Or(failure.Cause.Short, failure.Error)
	if runes := []rune(cause); len(runes) > maxCauseRunes {
		return string(runes[:maxCauseRunes-1]) + "…"
	}
	return cause
}

// askedWait returns sentences about the wait that the handler has asked for at its quoted failure, with a space before
// them. It returns "" if no delivery waits for that reason.
func (v *verdict) askedWait(m *handlerVitals) string {
	waits := m.Backlog[inbox.Failed].N > 0 && m.failed.Next.After(v.now)
	if !waits || !m.failed.Cause.AskedWait {
		return ""
	}
	return " inboxd obeys the app's Retry-After up to a limit, even if the app is back sooner. So " +
		"the failed deliveries and related ones may wait until " + formatTime(m.failed.Next) + "."
}

// adviseOnFailure adds the advice for a failure, and reports whether there is any.
func (f finding) adviseOnFailure(h *inbox.Handler, cause inbox.FailureCause) bool {
	switch cause.Kind {
	case inbox.FailureThrottled:
		if h.RateLimit > 0 {
			f.Effect += fmt.Sprintf(" Its rate limit is %g per second. If it keeps answering 429, lower that.", h.RateLimit)
		} else {
			f.Effect += " It answers 429, so set the handler's rate limit to the requests per second that it can take."
		}
		f.Effect += " If only certain messages always get 429, a limit won't help: the app must accept those, or " +
			"answer 500."
		f.addCaveat("A lower rate helps only if the load causes the 429.")
		f.addCommand("inboxd handlers change " + h.Name + " --rate-limit RATE")
	case inbox.FailureUnfit:
		f.Effect += " A retry fails again until the queue's settings or a transform make the message fit. " +
			"Otherwise discard the delivery."
		f.addCaveat("A retry fails again until the message fits the queue.")
	case inbox.FailureNoAnswer:
		f.Effect += " The app may have done the work after inboxd stopped waiting, and each retry may repeat it."
		f.addCaveat(mayRepeatWork)
		if h.MaxConcurrency > h.Concurrency {
			f.Effect += " If the requests have waited in its own queue, lower its maximum concurrency."
		}
		unchanged := cause.Timeout == h.Timeout
		if unchanged && h.Timeout < maxTimeout {
			f.Effect += " If it needs more time, raise its timeout first."
			longer := min(2*h.Timeout, maxTimeout)
			f.addCommand(fmt.Sprintf("inboxd handlers change %s --timeout %gs", h.Name, longer.Seconds()))
		}
	default:
		return false
	}
	return true
}
