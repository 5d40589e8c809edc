package forward

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// answering starts a server that answers with a status, and with headers that are given as "Name: value".
func answering(t *testing.T, status int, headers ...string) string {
	t.Helper()
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for _, header := range headers {
			name, value, _ := strings.Cut(header, ": ")
			w.Header()[name] = []string{value}
		}
		w.WriteHeader(status)
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

func TestAChallengeCountsAs502(t *testing.T) {
	t.Parallel()
	for header, status := range map[string]int{
		"SG-Captcha: challenge":         http.StatusAccepted,
		"x-amzn-waf-action: challenge":  http.StatusAccepted,
		"x-amzn-waf-action: captcha":    http.StatusMethodNotAllowed,
		"cf-mitigated: challenge":       http.StatusForbidden,
		"Cf-Mitigated: challenge":       http.StatusBadRequest,
		"x-vercel-mitigated: challenge": http.StatusTooManyRequests,
	} {
		h := handlerAt(answering(t, status, header))
		h.PermanentStatuses = []int{http.StatusForbidden, http.StatusMethodNotAllowed}
		r := forward(t, h)
		if r.Verdict != inbox.VerdictRetry || r.ResponseStatus != status || !strings.HasPrefix(r.Error, "a firewall") {
			t.Errorf("%s: got the verdict %d, the status %d and the error %q", header, r.Verdict, r.ResponseStatus, r.Error)
		}
		if _, asked := retries.AskedFor(&r, true); asked {
			t.Errorf("%s: the app seems to have asked for a wait", header)
		}
		for _, atOpenBreaker := range []bool{false, true} {
			r.Uncounted = atOpenBreaker
			proxy := inbox.Result{Class: inbox.ClassStatus, ResponseStatus: http.StatusBadGateway, Uncounted: atOpenBreaker}
			if got, want := retries.Classify(&r), retries.Classify(&proxy); got != want {
				t.Errorf("%s: the failure is of the kind %s, want %s", header, got, want)
			}
		}
	}
}

func TestTheAppsOwn202IsASuccess(t *testing.T) {
	t.Parallel()
	for _, headers := range [][]string{
		nil,
		{"Content-Type: text/html", "Server: cloudflare", "Cf-Ray: 8f2b3c4d5e6f7-FRA"},
		{"x-amzn-waf-action: allow"},
		{"SG-Captcha: challenge", "Inbox-Result: done"},
	} {
		if r := forward(t, handlerAt(answering(t, http.StatusAccepted, headers...))); r.Verdict != inbox.VerdictDone {
			t.Errorf("%q: the attempt has failed: %s", headers, r.Error)
		}
	}
}

func TestAChallengeIsNoNotice(t *testing.T) {
	t.Parallel()
	r := newAlertRig(t, string(inbox.FormatSlack))
	r.handler.URL = answering(t, http.StatusAccepted, "x-amzn-waf-action: challenge")
	result := r.attempt(t, r.store(inbox.NoticeIncidentOpened, 1))
	if result.Verdict != inbox.VerdictRetry || !strings.HasPrefix(result.Error, "a firewall") {
		t.Errorf("got the verdict %d and the error %q", result.Verdict, result.Error)
	}
}
