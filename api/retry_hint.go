package api

import (
	"cmp"
	"net/http"
	"regexp"
	"slices"

	"github.com/inboxd/inboxd/inbox"
)

// Other products call it a replay when failed messages are sent again. Here that is a retry, and it leaves FAILED
// deliveries alone unless it is told otherwise. So errors and empty results name the call that works.

func retryCall(handler string) string {
	return `To send a handler's failed and parked deliveries now, POST ` + prefix + `/jobs with ` +
		`{"action": "retry", "filter": {"handler": "` + cmp.Or(handler, "NAME") + `", "failed": true}}.`
}

// emptyJobHint returns the hint for a job that selects nothing, or nil if it would have acted on failed deliveries.
func emptyJobHint(j *inbox.Job) *string {
	switch {
	case j.Action == inbox.JobReplay:
		return new("A replay selects only finished deliveries. " + retryCall(j.Handler))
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
