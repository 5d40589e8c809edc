package forward

import (
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/retryafter"
	"github.com/inboxd/inboxd/providers"
)

// judge reads the handler's response and sets the verdict, error and retry delay in r. token is the OAuth 2 token that
// was sent with the request, or "". signatures are the provider's, for as_provider. An error page may repeat
// either, so they are masked. wrong is the result of checkAnswer.
func (t *httpTarget) judge(
	h *inbox.Handler, p *prepared, token string, signatures []string, resp *http.Response, wrong *providers.WrongAnswer,
	r *inbox.Result,
) {
	mask := func(text []byte) []byte {
		for _, signature := range signatures {
			if len(signature) >= minSecretLength {
				text = maskSecret(text, signature)
			}
		}
		return p.auth.mask(text, token)
	}

	r.ResponseStatus = resp.StatusCode
	newToken := p.auth.tokens.answered(token, resp.StatusCode)
	done := accepts(resp) && wrong == nil

	keep := maxStoredAnswer + maskMargin
	if done && r.Message != pingMessage && !h.KeepAnswers {
		keep = 0
	}
	r.ResponseBody = maskStart(drain(resp, keep), mask)
	if done {
		r.Verdict = inbox.VerdictDone
		return
	}

	now := t.cfg.Clock()
	var asked time.Duration // with Retry-After
	if wrong != nil {
		judgeWrongAnswer(h, wrong, mask, r)
	} else {
		asked = judgeFailure(h, resp, now, r)
	}
	if to := redirectTarget(resp); to != "" {
		advice := httpsAdvice(resp.Request.Context(), h, to, r.Message == pingMessage)
		r.Error = inbox.ErrorText(r.Error + "; its Location is " + string(mask([]byte(to))) + advice)
	}

	at, err := time.Parse(time.RFC3339, resp.Header.Get("Inbox-Retry-At"))
	if err == nil && r.Verdict == inbox.VerdictRetry && at.After(now) {
		r.Delay = min(at.Sub(now), inbox.MaxRetryAfter)
		r.AskedFor = r.Delay
		asked = 0
	}

	if reason := resp.Header.Get("Inbox-Reason"); reason != "" {
		r.Error = inbox.ErrorText(r.Error + ": " + string(mask([]byte(reason))))
	}
	if asked > 0 {
		r.Error += askedWait(h, asked)
		r.Cause.AskedWait = true
	}

	if newToken {
		r.Verdict = inbox.VerdictRetry // even if the status is permanent: the token may be the only problem
		r.Error += "; the next attempt gets a new token"
	}
}

// accepts reports whether a response's status and headers are those of a success.
func accepts(resp *http.Response) bool {
	resultHeader := resp.Header.Get("Inbox-Result")
	return resultHeader == "done" || (resultHeader == "" && resp.StatusCode/100 == 2)
}

// judgeStatus fills in r for a response whose status is a failure.
func judgeStatus(status int, r *inbox.Result) {
	r.Class = inbox.ClassStatus
	r.Error = "answered " + strconv.Itoa(status)
	r.Cause = inbox.FailureCause{Short: r.Error}
	if status == http.StatusTooManyRequests {
		r.Cause.Kind = inbox.FailureThrottled
	}
}

// judgeFailure fills in r for a response that is not a success. It returns the wait that a Retry-After asks for, or 0
// if that header doesn't count.
func judgeFailure(h *inbox.Handler, resp *http.Response, now time.Time, r *inbox.Result) (asked time.Duration) {
	judgeStatus(resp.StatusCode, r)

	switch resultHeader := resp.Header.Get("Inbox-Result"); resultHeader {
	case "":
	case "permanent":
		r.Verdict = inbox.VerdictPermanent
		fallthrough
	case "retry":
		r.Class = inbox.ClassResult
		r.Error += ", inbox-result " + resultHeader
		r.Cause.Short = r.Error
		return 0
	default: // retry, so that a typo in the header doesn't lose the message
		r.Class = inbox.ClassResult
		r.Error += " with an inbox-result other than done, retry and permanent"
		r.Cause.Short = r.Error
		return 0
	}

	if resp.StatusCode >= 300 && resp.StatusCode <= 399 {
		r.Class = inbox.ClassRedirect
		r.Error += "; redirects are not followed"
	}
	if slices.Contains(h.PermanentStatuses, resp.StatusCode) {
		r.Verdict = inbox.VerdictPermanent
		return 0
	}

	if resp.StatusCode == http.StatusTooManyRequests || resp.StatusCode == http.StatusServiceUnavailable {
		asked = retryafter.Parse(resp.Header.Get("Retry-After"), now)
	}
	if asked > 0 {
		r.AskedFor = min(asked, h.Backoff.Cap)
		r.Delay = max(r.AskedFor, h.Backoff.Jittered(r.RetryCount))
	}
	return asked
}

// askedWait returns the end of the error after a Retry-After.
func askedWait(h *inbox.Handler, asked time.Duration) string {
	wait := max(asked.Round(time.Second), time.Second).String()
	if asked > h.Backoff.Cap {
		wait = "over " + h.Backoff.Cap.String()
	}
	return "; its Retry-After asks for " + wait
}

// drain reads a response's body so that the connection can be reused. It returns the first keep bytes and discards up
// to drainLimit more. It stops early when the request's context ends.
func drain(resp *http.Response, keep int) []byte {
	if resp.Body == http.NoBody || resp.StatusCode == http.StatusSwitchingProtocols {
		// After a 101 the body is the connection itself, and reading it would ignore the context.
		return nil
	}

	if resp.ContentLength > 0 {
		keep = int(min(int64(keep), resp.ContentLength))
	}
	var kept []byte
	if keep > 0 {
		kept = make([]byte, keep)
		n, err := io.ReadFull(resp.Body, kept)
		kept = kept[:n]
		if err != nil {
			return kept
		}
	}

	_, _ = io.CopyN(io.Discard, resp.Body, drainLimit)
	return kept
}
