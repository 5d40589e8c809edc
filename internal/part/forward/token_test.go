package forward

import (
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// scopeRig is an app whose refunds need a scope. A token has it only if it was issued after the grant.
type scopeRig struct {
	endpoint  *tokenEndpoint
	forwarder *Forwarder
	handler   *inbox.Handler

	elapsed      atomic.Int64 // a time.Duration
	firstGranted atomic.Int64 // the number of the first token with the scope; 0 before the grant
}

func newScopeRig(t *testing.T, refusal int) *scopeRig {
	r := &scopeRig{endpoint: newTokenEndpoint(t)}
	app := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		token := strings.TrimPrefix(request.Header.Get("Authorization"), "Bearer token-number-")
		number, _ := strconv.ParseInt(token, 10, 64)
		granted := r.firstGranted.Load()
		hasScope := granted > 0 && number >= granted
		if request.ContentLength == int64(len(refundBody)) && !hasScope {
			w.WriteHeader(refusal)
		}
	}))
	t.Cleanup(app.Close)

	start := time.Now()
	r.forwarder = newForwarder(t, Config{Clock: func() time.Time { return start.Add(time.Duration(r.elapsed.Load())) }})
	r.handler = withCredentials(app.URL, oauth(r.endpoint.url))
	return r
}

const (
	refundBody  = `{"refund": 1}`
	paymentBody = `{}`
)

func (r *scopeRig) wait(d time.Duration) { r.elapsed.Add(int64(d)) }
func (r *scopeRig) grant()               { r.firstGranted.Store(r.endpoint.asked.Load() + 1) }

func (r *scopeRig) expect(t *testing.T, body string, want inbox.Verdict) {
	t.Helper()
	c, m := testMessage(body)
	if got := r.forwarder.Forward(t.Context(), r.handler, "shop", c, m); got.Verdict != want {
		t.Fatalf("after %v, %s: %s, want the verdict %d", time.Duration(r.elapsed.Load()), body, show(got), want)
	}
}

func TestTheFirstAttemptAfterAGrantHasTheScope(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusUnauthorized, http.StatusForbidden} {
		t.Run(strconv.Itoa(status), func(t *testing.T) {
			t.Parallel()
			r := newScopeRig(t, status)
			r.handler.PermanentStatuses = []int{status}
			r.expect(t, paymentBody, inbox.VerdictDone)
			r.expect(t, refundBody, inbox.VerdictRetry)
			r.expect(t, refundBody, inbox.VerdictPermanent)

			r.grant()
			r.wait(time.Minute)
			r.expect(t, refundBody, inbox.VerdictDone)
		})
	}
}

func TestRefusalsCostFewTokens(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		status       int
		withPayments bool
	}{
		"401":                 {http.StatusUnauthorized, false},
		"403":                 {http.StatusForbidden, false},
		"403 among successes": {http.StatusForbidden, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newScopeRig(t, tc.status)
			for range 2 * 4 * 60 {
				r.expect(t, refundBody, inbox.VerdictRetry)
				if tc.withPayments {
					r.expect(t, paymentBody, inbox.VerdictDone)
				}
				r.wait(30 * time.Second)
			}
			// The first token, its replacement, and those after about 1, 3, 7, 15, 31, 63, 123 and 183 minutes.
			if n := r.endpoint.asked.Load(); n != 10 {
				t.Errorf("four hours of refusals cost %d tokens, want 10", n)
			}

			r.grant()
			r.wait(time.Hour)
			r.expect(t, refundBody, inbox.VerdictDone)

			// A later refusal starts with short waits again.
			r.wait(24 * time.Hour)
			r.firstGranted.Store(0)
			r.expect(t, refundBody, inbox.VerdictRetry)
			r.expect(t, refundBody, inbox.VerdictRetry)
			r.grant()
			r.wait(time.Minute)
			r.expect(t, refundBody, inbox.VerdictDone)
		})
	}
}

func TestAForbiddenTokenServesWhileItsEndpointIsDown(t *testing.T) {
	t.Parallel()
	r := newScopeRig(t, http.StatusForbidden)
	r.endpoint.answer = func(w http.ResponseWriter, n int64) bool {
		if n > 1 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		return n > 1
	}

	for range 3 {
		r.expect(t, refundBody, inbox.VerdictRetry)
		r.expect(t, paymentBody, inbox.VerdictDone)
	}
	if n := r.endpoint.asked.Load(); n != 2 {
		t.Errorf("the endpoint got %d requests, want 2", n)
	}
}

func TestAForbiddenTokenServesWhileItsEndpointHangs(t *testing.T) {
	t.Parallel()
	r := newScopeRig(t, http.StatusForbidden)
	r.handler.Timeout = replacementTimeout // shorter than tokenTimeout
	ended := make(chan struct{})
	defer close(ended)
	r.endpoint.answer = func(_ http.ResponseWriter, n int64) bool {
		if n > 1 {
			<-ended
		}
		return n > 1
	}

	r.expect(t, refundBody, inbox.VerdictRetry)
	for range 3 {
		r.expect(t, paymentBody, inbox.VerdictDone)
	}
}
