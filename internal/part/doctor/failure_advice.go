package doctor

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// This file has the advice for failures that a handler's settings can fix. It reads the stored text of the
// quoted failure. A breaker keeps nothing else, and the class timeout also covers requests that were never sent.
const (
	noAnswer        = "no answer within "
	tooManyRequests = "answered 429"
	tooOld          = "too old for another attempt; " // precedes the failure of a parked delivery
)

const mayRepeatWork = "The app may have done the work, so a retry may repeat it."

const maxTimeout = 10 * time.Minute // the longest that the API accepts

// retryAfter matches the failure after a Retry-After.
var retryAfter = regexp.MustCompile(`^answered (?:429|503)\b.*; its Retry-After asks for (?:over )?[0-9.hms]+(?:;|$)`)

// maxCauseRunes is the length of a finding's cause that fits into a row of the console.
const maxCauseRunes = 80

// causeOf returns the main part of a failure, such as "answered 503" or "connection refused". It drops the advice and
// the app's own reason that may follow an answer, and the addresses that precede a network's error.
func causeOf(failure string) string {
	cause := strings.TrimPrefix(failure, tooOld)
	cause, _, _ = strings.Cut(cause, "; ")
	cause, _, _ = strings.Cut(cause, ", so ")

	parts := strings.Split(cause, ": ")
	if strings.HasPrefix(cause, "answered ") {
		cause = parts[0]
	} else {
		cause = parts[len(parts)-1]
	}

	if runes := []rune(cause); len(runes) > maxCauseRunes {
		return string(runes[:maxCauseRunes-1]) + "…"
	}
	return cause
}

// askedWait returns sentences about the wait that the handler has asked for at its quoted failure, with a space before
// them. It returns "" if no delivery waits for that reason.
func (v *verdict) askedWait(m *handlerVitals) string {
	waits := m.Backlog[inbox.Failed].N > 0 && m.failed.Next.After(v.now)
	if !waits || !retryAfter.MatchString(m.failed.Error) {
		return ""
	}
	return " inboxd obeys the app's Retry-After up to a limit, even if the app is back sooner. So " +
		"the failed deliveries and related ones may wait until " + formatTime(m.failed.Next) + "."
}

// adviseOnFailure adds the advice for a failure, and reports whether there is any.
func (f finding) adviseOnFailure(h *inbox.Handler, failure string) bool {
	failure = strings.TrimPrefix(failure, tooOld)
	switch {
	case strings.HasPrefix(failure, tooManyRequests):
		if h.RateLimit > 0 {
			f.Effect += fmt.Sprintf(" Its rate limit is %g per second. If it keeps answering 429, lower that.", h.RateLimit)
		} else {
			f.Effect += " It answers 429, so set the handler's rate limit to the requests per second that it can take."
		}
		f.Effect += " If only certain messages always get 429, a limit won't help: the app must accept those, or " +
			"answer 500."
		f.addCaveat("A lower rate helps only if the load causes the 429.")
		f.addCommand("inboxd handlers change " + h.Name + " --rate-limit RATE")
	case strings.HasPrefix(failure, queue.ErrRefused.Error()):
		f.Effect += " A retry fails again until the queue's settings or a transform make the message fit. " +
			"Otherwise discard the delivery."
		f.addCaveat("A retry fails again until the message fits the queue.")
	case strings.HasPrefix(failure, noAnswer):
		f.Effect += " The app may have done the work after inboxd stopped waiting, and each retry may repeat it."
		f.addCaveat(mayRepeatWork)
		if h.MaxConcurrency > h.Concurrency {
			f.Effect += " If the requests have waited in its own queue, lower its maximum concurrency."
		}
		unchanged := strings.HasPrefix(failure, noAnswer+h.Timeout.String())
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
