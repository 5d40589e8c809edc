package api

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A replay and a retry leave FAILED deliveries alone unless they are told otherwise. So errors and empty results name
// the call that works.

func retryCall(handler string) string {
	return `To send a handler's failed and parked deliveries now, POST ` + prefix + `/jobs with ` +
		`{"action": "replay", "filter": {"handler": "` + cmp.Or(handler, "NAME") + `", "failed": true}}.`
}

// replayFailedCall returns the call that sends a message to those handlers at which it has failed.
func replayFailedCall(message int64, handlers []string) string {
	return fmt.Sprintf(`To send it where it has failed, POST %s/messages/%d/replay with `+
		`{"failed": true, "handlers": ["%s"]}.`, prefix, message, strings.Join(handlers, `", "`))
}

// newJobHint returns a hint if a job selects more or less than its request may have meant, and otherwise nil.
func newJobHint(asked *NewJob, j *inbox.Job, leftOut []string) *string {
	switch {
	case or(asked.Filter.Status, "") == JobFilterStatusFAILED:
		return new("The status FAILED includes parked deliveries in a replay.")
	case len(leftOut) > 0:
		return emptyJobHint(j)
	}
	return nil
}

// emptyJobHint returns the hint for a job that selects nothing, or nil if it would have acted on failed deliveries.
func emptyJobHint(j *inbox.Job) *string {
	switch {
	case j.Action == inbox.JobReplay:
		return new("This replay selects only finished deliveries. " + retryCall(j.Handler))
	case j.Targets != nil || slices.Contains(j.Filter.Also, inbox.Failed):
		return nil
	case j.Action == inbox.JobRetry:
		return new("This filter selects only parked deliveries. " + retryCall(j.Handler))
	}
	return new(`This filter selects only parked deliveries. Add "failed": true to select FAILED ones too.`)
}

// resendPath omits the tasks of a source, which have a retry of their own.
var resendPath = regexp.MustCompile(
	`^` + prefix + `(/(messages|deliveries|handlers|parked|jobs)(/[^/]+)?|/sources/[^/]+)?/(replays?|retry|resend)/?$`)

// errorHint returns the call that works if a refused request may have meant it, and otherwise nil.
func errorHint(r *http.Request, e *apiError) *string {
	var meant bool
	switch malformed := e.kind == ProblemInvalid || e.kind == ProblemBadRequest; {
	case r.Method != http.MethodPost:
	case r.URL.Path == prefix+"/jobs":
		meant = malformed
	case resendPath.MatchString(r.URL.Path):
		meant = malformed || e.kind == ProblemConflict || e.kind == ProblemMethodNotAllowed || e == errNoSuchPath
	}
	if !meant {
		return nil
	}
	return new(retryCall(""))
}
