package forward

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/egress"
	"github.com/inboxd/inboxd/internal/lib/loopback"
)

// handlerAt returns a handler for the URL with one secret. Its backoff is exactly base·2^n, too short for jitter.
func handlerAt(url string) *inbox.Handler {
	return &inbox.Handler{
		ID: 3, Name: "orders", URL: url, Secrets: []inbox.Secret{secretOf("the handler's key")},
		Timeout: 30 * time.Second, Backoff: inbox.Backoff{Base: 2 * time.Nanosecond, Cap: time.Hour},
		PermanentStatuses: []int{410, 422},
	}
}

func testMessage(body string) (inbox.Claim, *inbox.Message) {
	id := inbox.DeliveryID{Message: 7, Handler: 3}
	return inbox.Claim{DeliveryID: id, SourceID: 1, ClaimSeq: 41, RetryCount: 2, MaxRetryCount: 5, ReplayNo: 1},
		&inbox.Message{
			ID: 7, SourceID: 1, MessageID: "evt_1", MessageType: "order.paid", BizKey: "1001",
			ContentType: "application/json", Body: []byte(body),
		}
}

func newForwarder(t *testing.T, cfg Config) *Forwarder {
	t.Helper()
	cfg.NetHTTP = strings.HasPrefix(t.Name(), "TestNetHTTP/")
	f := New(cfg)
	t.Cleanup(f.Close)
	return f
}

// TestNetHTTP runs the tests that are about the exchange with a handler once more, over the client of net/http. Both
// clients have to pass all of them, so that either can go.
func TestNetHTTP(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]func(*testing.T){
		"headers": TestForwardHeaders, "provider's headers": TestForwardProviderHeaders, "own values": TestForwardOwnValues,
		"bodies": TestForwardBodies, "verdicts": TestForwardVerdicts, "redirect": TestForwardRedirect,
		"broken answers": TestForwardBrokenAnswers, "once": TestForwardOnce, "keep alive": TestForwardKeepAlive,
		"no connection": TestForwardNoConnection, "userinfo": TestForwardUserinfo, "time": TestForwardTime,
		"connect timeout": TestForwardConnectTimeout, "stopped": TestForwardStopped, "many": TestForwardMany,
		"credentials": TestForwardShowsCredentials, "one token": TestForwardFetchesOneToken,
		"checked answers": TestCheckAnswer,
	} {
		t.Run(name, test)
	}
}

// show formats a result. The result's own String method prints only the delivery id.
func show(r inbox.Result) string {
	return fmt.Sprintf("{verdict %d, class %q, status %d, delay %v, took %v, error %q, body %q}",
		r.Verdict, r.Class, r.ResponseStatus, r.Delay, r.Duration, r.Error, r.ResponseBody)
}

// forward makes one attempt with a small message.
func forward(t *testing.T, h *inbox.Handler) inbox.Result {
	t.Helper()
	c, m := testMessage("{}")
	return newForwarder(t, Config{}).Forward(t.Context(), h, "shop", c, m)
}

// received is a request that a handler received.
type received struct {
	header http.Header
	body   []byte
	length int64
	path   string
}

// record starts a server that responds with 204 and passes on each request.
func record(t *testing.T) (url string, got <-chan received) {
	t.Helper()
	requests := make(chan received, 16)
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Errorf("reading the request: %v", err)
		}
		requests <- received{r.Header.Clone(), body, r.ContentLength, r.Method + " " + r.URL.RequestURI()}
		w.WriteHeader(http.StatusNoContent)
	}))
	t.Cleanup(srv.Close)
	return srv.URL, requests
}

func TestForwardHeaders(t *testing.T) {
	t.Parallel()
	url, requests := record(t)
	f := newForwarder(t, Config{Version: "1.2"})
	h := handlerAt(url + "/hook?a=b%20c")
	c, m := testMessage(`{"a":1}`)
	m.Headers = []byte("X-Shopify-Hmac-Sha256: abc=\r\nx-lower: kept\r\nX-Twice: 1\r\nX-Twice: 2\r\n" +
		"User-Agent: Shopify/1\r\n")

	r := f.Forward(t.Context(), h, "shop", c, m)
	if r.Verdict != inbox.VerdictDone || r.ResponseStatus != 204 || r.Class != "" || r.Error != "" || r.Claim != c ||
		r.Duration <= 0 {
		t.Fatalf("result = %s", show(r))
	}
	got := <-requests
	if got.path != "POST /hook?a=b%20c" || string(got.body) != `{"a":1}` || got.length != 7 {
		t.Errorf("got %s with %d bytes: %s", got.path, got.length, got.body)
	}
	for name, want := range map[string]string{
		"content-type": "application/json", "user-agent": "inboxd/1.2", "inbox-original-user-agent": "Shopify/1",
		"webhook-id": "msg_7", "inbox-source": "shop", "inbox-message-id": "evt_1", "inbox-message-type": "order.paid",
		"inbox-biz-key": "1001", "inbox-attempt": "3", "inbox-fence": "41", "inbox-replay": "1",
		"x-shopify-hmac-sha256": "abc=", "x-lower": "kept",
	} {
		if values := got.header.Values(name); !slices.Equal(values, []string{want}) {
			t.Errorf("%s = %q, want %q", name, values, want)
		}
	}
	if values := got.header.Values("x-twice"); !slices.Equal(values, []string{"1", "2"}) {
		t.Errorf("x-twice = %q, want 1 and 2", values)
	}
	if got.header.Get("accept-encoding") != "" {
		t.Errorf("accept-encoding = %q, want none", got.header.Get("accept-encoding"))
	}
	if err := verify(t, h.Secrets[0], got.header, got.body); err != nil {
		t.Error(err)
	}
	if at, err := strconv.ParseInt(got.header.Get("webhook-timestamp"), 10, 64); err != nil ||
		time.Since(time.Unix(at, 0)).Abs() > time.Minute {
		t.Errorf("webhook-timestamp = %d, %v, want now", at, err)
	}

	// The id is the message's id for every attempt and handler.
	c.RetryCount = 0
	c.ReplayNo = 0
	c.ClaimSeq = 99
	m.BizKey = ""
	m.MessageType = ""
	m.ContentType = ""
	f.Forward(t.Context(), h, "shop", c, m)
	got = <-requests
	for name, want := range map[string]string{
		"webhook-id": "msg_7", "inbox-attempt": "1", "inbox-fence": "99", "inbox-replay": "0",
	} {
		if value := got.header.Get(name); value != want {
			t.Errorf("%s = %q, want %q", name, value, want)
		}
	}
	for _, name := range []string{"inbox-biz-key", "inbox-message-type"} { // see TestMissingContentType, too
		if values := got.header.Values(name); len(values) != 0 {
			t.Errorf("%s = %q, want none", name, values)
		}
	}
}

func TestForwardProviderHeaders(t *testing.T) {
	t.Parallel()
	url, requests := record(t)
	f := newForwarder(t, Config{})
	for _, tc := range []struct {
		name, line string
		want       string // the header to look for
		values     []string
	}{
		{"hop-by-hop", "Keep-Alive: timeout=5", "keep-alive", nil},
		{"transfer coding", "Transfer-Encoding: chunked", "transfer-encoding", nil},
		{"trailer", "Trailer: X-A", "trailer", nil},
		{"te", "TE: trailers", "te", nil},
		{"upgrade", "Upgrade: h2c", "upgrade", nil},
		{"expect", "Expect: 100-continue", "expect", nil},
		{"named by Connection", "X-Hop: 1\r\nConnection: close, x-hop", "x-hop", nil},
		{"Connection itself", "Connection: x-hop", "connection", nil},
		{"credentials", "Authorization: Bearer t", "authorization", nil},
		{"proxy credentials", "proxy-authorization: Basic t", "proxy-authorization", nil},
		{"cookie", "Cookie: a=b", "cookie", nil},
		{"credentials after WSGI", "Proxy_Authorization: t", "proxy_authorization", nil},
		{"length", "Content-Length: 99", "content-length", []string{"2"}},
		{"length after CGI", "Content_Length: 99", "content_length", nil},
		{"accept-encoding", "Accept-Encoding: gzip", "accept-encoding", nil},
		{"content type twice", "Content-Type: text/evil", "content-type", []string{"application/json"}},
		{"content encoding", "Content-Encoding: br", "content-encoding", []string{"br"}},
		{"two codings", "Content-Encoding: gzip, br", "content-encoding", []string{"gzip, br"}},
		{"Celery's encoding", "Content-Encoding: utf-8", "content-encoding", nil},
		{"Spring's encoding", "Content-Encoding: gzip:UTF-8", "content-encoding", []string{"gzip"}},
		{"an encoding is kept", "Content-Encoding: UTF-8", "inbox-original-content-encoding", []string{"UTF-8"}},
		{"another's webhook-id", "webhook-id: theirs", "webhook-id", []string{"msg_7"}},
		{"another's webhook-id is kept", "WEBHOOK-ID: theirs", "inbox-original-webhook-id", []string{"theirs"}},
		{"another's signature is kept", "Webhook-Signature: v1,x", "inbox-original-webhook-signature", []string{"v1,x"}},
		{"another's timestamp is kept", "Webhook-Timestamp: 1", "inbox-original-webhook-timestamp", []string{"1"}},
		{"other webhook-*", "Webhook-Secret-Version: 2", "webhook-secret-version", []string{"2"}},
		{"forged", "Inbox-Fence: 1", "inbox-fence", []string{"41"}},
		{"forged is kept apart", "Inbox-Fence: 1", "inbox-original-inbox-fence", []string{"1"}},
		{"forged original", "Inbox-Original-Webhook-Id: f", "inbox-original-webhook-id", nil},
		{"forged for WSGI", "Inbox_Fence: 1", "inbox_fence", nil},
		{"forged for Apache", "Webhook.Id: 1", "webhook.id", nil},
		{"underscore otherwise", "X_Fine: 1", "x_fine", []string{"1"}},
		{"not UTF-8", "X-Latin: caf\xe9 \xff\xfe", "x-latin", []string{"caf\xe9 \xff\xfe"}},
		{"tab", "X-Tab: a\tb", "x-tab", []string{"a\tb"}},
		{"outer white space", "X-Space:\t a \t", "x-space", []string{"a"}},
		{"empty", "X-Empty:", "x-empty", []string{""}},
		{"NUL", "X-Nul: a\x00b", "x-nul", []string{":YQBi:"}},
		{"DEL", "X-Del: a\x7fb", "x-del", []string{":YX9i:"}},
		{"carriage return", "X-Cr: a\rInbox-Fence: 1", "x-cr", []string{":YQ1JbmJveC1GZW5jZTogMQ==:"}},
		{"line feed", "X-Lf: a\nX-Injected: 1", "x-lf", []string{"a"}},
		{"bad name", "X Bad: a", "x%20bad", []string{"a"}},
		{"no colon", "X-Bad", "x-bad", nil},
		{"no name", ": a", "", nil},
		{"idempotency key", "Idempotency-Key: k", "idempotency-key", []string{"k"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			c, m := testMessage("{}")
			m.Headers = []byte("X-First: 1\r\n" + tc.line + "\r\nX-Last: 1\r\n")
			if r := f.Forward(t.Context(), handlerAt(url), "shop", c, m); r.Verdict != inbox.VerdictDone {
				t.Fatalf("result = %s", show(r))
			}
			got := <-requests
			if values := got.header.Values(tc.want); !slices.Equal(values, tc.values) {
				t.Errorf("%s = %q, want %q", tc.want, values, tc.values)
			}
			if got.header.Get("x-first") != "1" || got.header.Get("x-last") != "1" {
				t.Errorf("the other headers are gone: %v", got.header)
			}
		})
	}
}

// TestForwardOwnValues: an id, type or key that HTTP can't carry is escaped, and such a content type is left out.
func TestForwardOwnValues(t *testing.T) {
	t.Parallel()
	url, requests := record(t)
	f := newForwarder(t, Config{})
	c, m := testMessage("{}")
	m.BizKey = "a\r\nInbox-Fence: 1"
	m.MessageType = "t\x01"
	m.MessageID = "订单 1"
	m.ContentType = "text/plain\x00"
	if r := f.Forward(t.Context(), handlerAt(url), "shop", c, m); r.Verdict != inbox.VerdictDone {
		t.Fatalf("result = %s", show(r))
	}
	got := <-requests
	for name, want := range map[string]string{
		"inbox-biz-key": ":YQ0KSW5ib3gtRmVuY2U6IDE=:", "inbox-message-type": ":dAE=:",
		"content-type": "", "inbox-message-id": "订单 1", "inbox-fence": "41",
	} {
		if value := got.header.Get(name); value != want {
			t.Errorf("%s = %q, want %q", name, value, want)
		}
	}
}

func TestForwardBodies(t *testing.T) {
	t.Parallel()
	var zipped bytes.Buffer
	zw := gzip.NewWriter(&zipped)
	_, _ = zw.Write([]byte(`{"zipped":true}`))
	_ = zw.Close()

	for _, tc := range []struct{ name, contentType, headers, body string }{
		{"form", "application/x-www-form-urlencoded", "", "a=1&a=2&b="},
		{"gzip", "application/json", "Content-Encoding: gzip\r\n", zipped.String()},
		{"NUL and invalid UTF-8", "application/octet-stream", "", "\x00\xff\xfe{\"a\":\"\\u0000\"}\x00"},
		{
			"multipart", `multipart/form-data; boundary="x"`, "",
			"--x\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n1\r\n--x--\r\n",
		},
		{"spaces in JSON", "application/json; charset=utf-8", "", "{ \"b\" : 1 ,\r\n\"a\":1.0 }\n"},
		{"empty", "", "", ""},
		{"large", "text/plain", "", strings.Repeat("0123456789abcdef", 1<<17)},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			url, requests := record(t)
			h := handlerAt(url)
			c, m := testMessage(tc.body)
			m.ContentType, m.Headers = tc.contentType, []byte(tc.headers)
			if r := newForwarder(t, Config{}).Forward(t.Context(), h, "shop", c, m); r.Verdict != inbox.VerdictDone {
				t.Fatalf("result = %s", show(r))
			}
			got := <-requests
			if string(got.body) != tc.body || got.length != int64(len(tc.body)) {
				t.Errorf("body = %.50q with length %d, want %.50q", got.body, got.length, tc.body)
			}
			if got.header.Get("content-type") != tc.contentType {
				t.Errorf("content-type = %q, want %q", got.header.Get("content-type"), tc.contentType)
			}
			if want := strings.HasPrefix(tc.headers,
				"Content-Encoding: gzip"); (got.header.Get("content-encoding") == "gzip") != want {
				t.Errorf("content-encoding = %q", got.header.Get("content-encoding"))
			}
			if err := verify(t, h.Secrets[0], got.header, got.body); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestForwardRotation: during a secret rotation, a handler can verify with either the old or the new secret.
func TestForwardRotation(t *testing.T) {
	t.Parallel()
	url, requests := record(t)
	f := newForwarder(t, Config{})
	h := handlerAt(url)
	before, after := h.Secrets[0], secretOf("the new key")
	c, m := testMessage("{}")
	for _, tc := range []struct {
		name        string
		secrets     []inbox.Secret
		old, newish bool
	}{
		{"before", []inbox.Secret{before}, true, false},
		{"while", []inbox.Secret{before, after}, true, true},
		{"after", []inbox.Secret{after}, false, true},
	} {
		h.Secrets = tc.secrets
		f.Forward(t.Context(), h, "shop", c, m)
		got := <-requests
		if n := len(strings.Fields(got.header.Get("webhook-signature"))); n != len(tc.secrets) {
			t.Errorf("%s: %d signatures, want %d", tc.name, n, len(tc.secrets))
		}
		if err := verify(t, before, got.header, got.body); (err == nil) != tc.old {
			t.Errorf("%s: the old secret verifies: %v, want %v", tc.name, err, tc.old)
		}
		if err := verify(t, after, got.header, got.body); (err == nil) != tc.newish {
			t.Errorf("%s: the new secret verifies: %v, want %v", tc.name, err, tc.newish)
		}
	}
}

// TestForwardOriginalSignature: a handler that puts the provider's headers back can check its signature.
func TestForwardOriginalSignature(t *testing.T) {
	t.Parallel()
	provider := secretOf("the provider's key")
	s, err := newSigner(provider)
	if err != nil {
		t.Fatal(err)
	}
	c, m := testMessage(`{"n":1}`)
	m.Headers = fmt.Appendf(nil, "Webhook-Id: evt_1\r\nWebhook-Timestamp: 1700000000\r\nWebhook-Signature: %s\r\n",
		sign(nil, []*signer{s}, []byte("evt_1.1700000000."), m.Body))

	url, requests := record(t)
	newForwarder(t, Config{}).Forward(t.Context(), handlerAt(url), "shop", c, m)
	got := <-requests
	original := http.Header{}
	for name, values := range got.header {
		if name, ok := strings.CutPrefix(name, "Inbox-Original-"); ok {
			original[name] = values
		}
	}
	if err := verify(t, provider, original, got.body); err != nil {
		t.Error(err)
	}
}

func TestForwardTraceparent(t *testing.T) {
	t.Parallel()
	url, requests := record(t)
	f := newForwarder(t, Config{})
	form := regexp.MustCompile(`^00-([0-9a-f]{32})-([0-9a-f]{16})-0([01])$`)
	const trace, span = "4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"
	for _, tc := range []struct {
		name, lines string
		kept        bool
		flag        string
	}{
		{"none", "", false, "1"},
		{"sampled", "Traceparent: 00-" + trace + "-" + span + "-01\r\nTracestate: a=1\r\n", true, "1"},
		{"not sampled", "Traceparent: 00-" + trace + "-" + span + "-00\r\nTracestate: a=1\r\n", true, "0"},
		{"random flag, not sampled", "Traceparent: 00-" + trace + "-" + span + "-02\r\nTracestate: a=1\r\n", true, "0"},
		{"all flags", "Traceparent: 00-" + trace + "-" + span + "-ff\r\nTracestate: a=1\r\n", true, "1"},
		{"flags with a letter", "Traceparent: 00-" + trace + "-" + span + "-0a\r\nTracestate: a=1\r\n", true, "0"},
		{"later version", "Traceparent: cc-" + trace + "-" + span + "-01-what\r\nTracestate: a=1\r\n", true, "1"},
		{"version ff", "Traceparent: ff-" + trace + "-" + span + "-01\r\nTracestate: a=1\r\n", false, "1"},
		{"more of version 00", "Traceparent: 00-" + trace + "-" + span + "-01-what\r\n", false, "1"},
		{"upper case", "Traceparent: 00-" + strings.ToUpper(trace) + "-" + span + "-01\r\n", false, "1"},
		{"zero trace", "Traceparent: 00-" + strings.Repeat("0", 32) + "-" + span + "-01\r\n", false, "1"},
		{"zero span", "Traceparent: 00-" + trace + "-" + strings.Repeat("0", 16) + "-01\r\n", false, "1"},
		{"two", strings.Repeat("Traceparent: 00-"+trace+"-"+span+"-00\r\n", 2), false, "1"},
		{"garbage", "Traceparent: yes\r\nTracestate: a=1\r\n", false, "1"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			c, m := testMessage("{}")
			m.Headers = []byte(tc.lines)
			f.Forward(t.Context(), handlerAt(url), "shop", c, m)
			got := <-requests
			parts := form.FindStringSubmatch(strings.Join(got.header.Values("traceparent"), "|"))
			if parts == nil {
				t.Fatalf("traceparent = %q", got.header.Values("traceparent"))
			}
			if (parts[1] == trace) != tc.kept || parts[3] != tc.flag {
				t.Errorf("traceparent = %s, want trace kept %v, flag %s", parts[0], tc.kept, tc.flag)
			}
			if parts[2] == span || strings.Trim(parts[1], "0") == "" || strings.Trim(parts[2], "0") == "" {
				t.Errorf("traceparent = %s, want a new span", parts[0])
			}
			if state := got.header.Get("tracestate"); (state == "a=1") != tc.kept {
				t.Errorf("tracestate = %q, want kept %v", state, tc.kept)
			}
		})
	}
}

func TestForwardVerdicts(t *testing.T) {
	t.Parallel()
	const backoff = 8 * time.Nanosecond // after the second retry
	later := func(d time.Duration) string { return time.Now().Add(d).UTC().Format(http.TimeFormat) }
	for _, tc := range []struct {
		name       string
		status     int
		retryAfter string
		verdict    inbox.Verdict
		class      inbox.Class
		min, max   time.Duration // of the delay
	}{
		{"200", 200, "", inbox.VerdictDone, "", 0, 0},
		{"202", 202, "", inbox.VerdictDone, "", 0, 0},
		{"204", 204, "", inbox.VerdictDone, "", 0, 0},
		{"299", 299, "60", inbox.VerdictDone, "", 0, 0},
		{"500", 500, "", inbox.VerdictRetry, inbox.ClassStatus, backoff, backoff},
		{"404", 404, "", inbox.VerdictRetry, inbox.ClassStatus, backoff, backoff},
		{"permanent", 410, "", inbox.VerdictPermanent, inbox.ClassStatus, 0, 0},
		{"permanent with Retry-After", 422, "60", inbox.VerdictPermanent, inbox.ClassStatus, 0, 0},
		{"not modified", 304, "", inbox.VerdictRetry, inbox.ClassRedirect, backoff, backoff},
		{"429", 429, "", inbox.VerdictRetry, inbox.ClassStatus, backoff, backoff},
		{"429, seconds", 429, "120", inbox.VerdictRetry, inbox.ClassStatus, 2 * time.Minute, 2 * time.Minute},
		{"503, seconds", 503, "120", inbox.VerdictRetry, inbox.ClassStatus, 2 * time.Minute, 2 * time.Minute},
		{"500, seconds", 500, "120", inbox.VerdictRetry, inbox.ClassStatus, backoff, backoff},
		{"at once", 429, "0", inbox.VerdictRetry, inbox.ClassStatus, backoff, backoff},
		// until it is its turn
		{"date", 503, later(50 * time.Minute), inbox.VerdictRetry, inbox.ClassStatus, time.Minute, 50 * time.Minute},
		{"date over", 503, later(-10 * time.Minute), inbox.VerdictRetry, inbox.ClassStatus, backoff, backoff},
		{"date beyond the cap", 503, later(48 * time.Hour), inbox.VerdictRetry, inbox.ClassStatus, time.Hour, time.Hour},
		{"beyond the cap", 429, "86400", inbox.VerdictRetry, inbox.ClassStatus, time.Hour, time.Hour},
		{"overflow of a duration", 429, "9223372037", inbox.VerdictRetry, inbox.ClassStatus, time.Hour, time.Hour},
		{"overflow of an integer", 429, strings.Repeat("9", 40), inbox.VerdictRetry, inbox.ClassStatus, time.Hour, time.Hour},
		{"garbage", 429, "soon", inbox.VerdictRetry, inbox.ClassStatus, backoff, backoff},
		{"negative", 429, "-5", inbox.VerdictRetry, inbox.ClassStatus, backoff, backoff},
		{"fraction", 429, "120.5", inbox.VerdictRetry, inbox.ClassStatus, 120500 * time.Millisecond, 121 * time.Second},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if tc.retryAfter != "" {
					w.Header().Set("Retry-After", tc.retryAfter)
				}
				w.WriteHeader(tc.status)
				if tc.status != 204 && tc.status != 304 {
					_, _ = io.WriteString(w, "because\x00\xff")
				}
			}))
			defer srv.Close()
			r := forward(t, handlerAt(srv.URL))
			if r.Verdict != tc.verdict || r.Class != tc.class || r.ResponseStatus != tc.status {
				t.Errorf("result = %s, want verdict %d, class %q", show(r), tc.verdict, tc.class)
			}
			if r.Delay < tc.min || r.Delay > tc.max {
				t.Errorf("delay = %v, want %v to %v", r.Delay, tc.min, tc.max)
			}
			if failed := tc.verdict != inbox.VerdictDone; failed != (r.Error != "") {
				t.Errorf("error = %q", r.Error)
			}
			if want := tc.verdict != inbox.VerdictDone &&
				tc.status != 304; want != (string(r.ResponseBody) == "because\x00\xff") {
				t.Errorf("response body = %q", r.ResponseBody)
			}
		})
	}
}

// TestHandlerSaysWhatItMeans: the inbox-result header of a response overrides its status, and its reason is stored.
func TestHandlerSaysWhatItMeans(t *testing.T) {
	t.Parallel()
	const backoff = 8 * time.Nanosecond
	in := func(d time.Duration) string { return time.Now().Add(d).Format(time.RFC3339) }
	for _, tc := range []struct {
		name              string
		status            int
		result, at, after string
		verdict           inbox.Verdict
		class             inbox.Class
		min, max          time.Duration // of the delay
		error             string
	}{
		{"done all the same", 500, "done", "", "", inbox.VerdictDone, "", 0, 0, ""},
		{
			"not yet", 200, "retry", "", "", inbox.VerdictRetry, inbox.ClassResult, backoff, backoff,
			"answered 200, inbox-result retry: the order is locked",
		},
		{
			"not yet, though 422 is permanent", 422, "retry", "", "", inbox.VerdictRetry, inbox.ClassResult, backoff, backoff,
			"answered 422, inbox-result retry: the order is locked",
		},
		{
			"tomorrow", 202, "retry", in(24 * time.Hour), "", inbox.VerdictRetry, inbox.ClassResult, 23 * time.Hour,
			24 * time.Hour, "answered 202, inbox-result retry: the order is locked",
		},
		{
			"in a year", 200, "retry", in(8760 * time.Hour), "", inbox.VerdictRetry, inbox.ClassResult, 168 * time.Hour,
			168 * time.Hour, "answered 200, inbox-result retry: the order is locked",
		},
		{
			"yesterday", 200, "retry", in(-24 * time.Hour), "", inbox.VerdictRetry, inbox.ClassResult, backoff, backoff,
			"answered 200, inbox-result retry: the order is locked",
		},
		{
			"a time alone", 503, "", in(2 * time.Hour), "60", inbox.VerdictRetry, inbox.ClassStatus, time.Hour, 2 * time.Hour,
			"answered 503: the order is locked",
		},
		{"a time for what is done", 200, "", in(2 * time.Hour), "", inbox.VerdictDone, "", 0, 0, ""},
		{
			"never", 200, "permanent", in(2 * time.Hour), "", inbox.VerdictPermanent, inbox.ClassResult, 0, 0,
			"answered 200, inbox-result permanent: the order is locked",
		},
		{
			"a slip", 200, "Retry!", "", "", inbox.VerdictRetry, inbox.ClassResult, backoff, backoff,
			"answered 200 with an inbox-result other than done, retry and permanent: the order is locked",
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				for name, value := range map[string]string{
					"inbox-result": tc.result, "inbox-retry-at": tc.at, "Retry-After": tc.after, "inbox-reason": "the order is locked",
				} {
					if value != "" {
						w.Header().Set(name, value)
					}
				}
				w.WriteHeader(tc.status)
			}))
			defer srv.Close()
			r := forward(t, handlerAt(srv.URL))
			if r.Verdict != tc.verdict || r.Class != tc.class || r.Error != tc.error || r.Delay < tc.min || r.Delay > tc.max {
				t.Errorf("result = %s after %s, want verdict %d, class %q, error %q, delay %s to %s", show(r), r.Delay, tc.verdict,
					tc.class, tc.error, tc.min, tc.max)
			}
		})
	}
}

// TestRetryAfterBackoff: Retry-After never schedules a retry earlier than the backoff.
func TestRetryAfterBackoff(t *testing.T) {
	t.Parallel()
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "1")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer srv.Close()
	h := handlerAt(srv.URL)
	h.Backoff = inbox.Backoff{Base: 10 * time.Second, Cap: time.Hour, Jitter: 0.1}
	if r := forward(t, h); r.Delay <= 40*time.Second || r.Delay > 44*time.Second {
		t.Errorf("delay = %v, want 40 s and jitter", r.Delay)
	}
}

func TestTheErrorNamesRetryAfter(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		status int
		after  string
		want   string
	}{
		"a maintenance page":       {503, "600", "answered 503; its Retry-After asks for 10m0s"},
		"beyond the cap":           {503, "86400", "answered 503; its Retry-After asks for over 1h0m0s"},
		"a rate limit":             {429, "30", "answered 429; its Retry-After asks for 30s"},
		"the header doesn't count": {500, "600", "answered 500"},
		"the header is invalid":    {503, "soon", "answered 503"},
	} {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", test.after)
			w.WriteHeader(test.status)
		}))
		t.Cleanup(srv.Close)
		h := handlerAt(srv.URL)
		h.Name = "shop"
		r := forward(t, h)
		if r.Error != test.want {
			t.Errorf("%s: error = %q, want %q", name, r.Error, test.want)
		}

		want := inbox.FailureCause{Short: fmt.Sprint("answered ", test.status)}
		want.AskedWait = strings.Contains(test.want, "asks")
		if test.status == http.StatusTooManyRequests {
			want.Kind = inbox.FailureThrottled
		}
		if r.Cause != want {
			t.Errorf("%s: cause = %+v, want %+v", name, r.Cause, want)
		}
	}
}

func TestForwardRedirect(t *testing.T) {
	t.Parallel()
	var followed atomic.Int64
	for _, status := range []int{301, 302, 303, 307, 308} {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/" {
				followed.Add(1)
				return
			}
			http.Redirect(w, r, "/elsewhere?token=s3cret", status)
		}))
		r := forward(t, handlerAt(srv.URL))
		srv.Close()
		if r.Verdict != inbox.VerdictRetry || r.Class != inbox.ClassRedirect || r.ResponseStatus != status ||
			strings.Contains(r.Error, "s3cret") {
			t.Errorf("%d: result = %s", status, show(r))
		}
	}
	if n := followed.Load(); n != 0 {
		t.Errorf("%d redirects were followed", n)
	}
}

// serveRaw listens, reads a request from each connection, and then passes the connection to answer. accepted counts
// the connections.
func serveRaw(t *testing.T, answer func(net.Conn, *http.Request)) (url string, accepted *atomic.Int64) {
	t.Helper()
	ln, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	accepted = new(atomic.Int64)
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			conn, err := ln.Accept()
			if err != nil {
				return
			}
			accepted.Add(1)
			serving.Go(func() {
				defer conn.Close()
				br := bufio.NewReader(conn)
				for {
					req, err := http.ReadRequest(br)
					if err != nil {
						return
					}
					if _, err := io.Copy(io.Discard, req.Body); err != nil {
						return
					}
					answer(conn, req)
				}
			})
		}
	})
	t.Cleanup(func() {
		_ = ln.Close()
		serving.Wait()
	})
	return "http://" + ln.Addr().String(), accepted
}

func reset(conn net.Conn) {
	_ = conn.(*net.TCPConn).SetLinger(0)
	_ = conn.Close()
}

func TestForwardBrokenAnswers(t *testing.T) {
	t.Parallel()
	write := func(conn net.Conn, text string) { _, _ = io.WriteString(conn, text) }
	for _, tc := range []struct {
		name    string
		answer  func(net.Conn, *http.Request)
		verdict inbox.Verdict
		class   inbox.Class
		status  int
		body    string
	}{
		{
			"closed", func(conn net.Conn, _ *http.Request) { _ = conn.Close() }, inbox.VerdictRetry, inbox.ClassConnection, 0,
			"",
		},
		{"reset", func(conn net.Conn, _ *http.Request) { reset(conn) }, inbox.VerdictRetry, inbox.ClassConnection, 0, ""},
		{"reset within the headers", func(conn net.Conn, _ *http.Request) {
			write(conn, "HTTP/1.1 200 OK\r\nX-A")
			reset(conn)
		}, inbox.VerdictRetry, inbox.ClassConnection, 0, ""},
		{"failure, reset within the body", func(conn net.Conn, _ *http.Request) {
			write(conn, "HTTP/1.1 500 Oh\r\nContent-Length: 100\r\n\r\npart")
			_ = conn.Close()
		}, inbox.VerdictRetry, inbox.ClassStatus, 500, "part"},
		{"success, closed within the body", func(conn net.Conn, _ *http.Request) {
			write(conn, "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\npart")
			_ = conn.Close()
		}, inbox.VerdictDone, "", 200, ""},
		{"no HTTP", func(conn net.Conn, _ *http.Request) {
			write(conn, "220 smtp ready\r\n")
			_ = conn.Close()
		}, inbox.VerdictRetry, inbox.ClassConnection, 0, ""},
		{"the request sent back", func(conn net.Conn, r *http.Request) {
			_ = r.Write(conn)
			_ = conn.Close()
		}, inbox.VerdictRetry, inbox.ClassConnection, 0, ""},
		{"the URL as a header", func(conn net.Conn, r *http.Request) {
			write(conn, "HTTP/1.1 200 OK\r\n"+r.URL.RequestURI()+"\r\n\r\n")
			_ = conn.Close()
		}, inbox.VerdictRetry, inbox.ClassConnection, 0, ""},
		{"the URL as the length", func(conn net.Conn, r *http.Request) {
			write(conn, "HTTP/1.1 200 OK\r\nContent-Length: "+r.URL.RequestURI()+"\r\n\r\n")
			_ = conn.Close()
		}, inbox.VerdictRetry, inbox.ClassConnection, 0, ""},
		{"too many headers", func(conn net.Conn, _ *http.Request) {
			write(conn, "HTTP/1.1 200 OK\r\n"+strings.Repeat("X-A: 0123456789\r\n", 20_000)+"\r\n")
			_ = conn.Close()
		}, inbox.VerdictRetry, inbox.ClassConnection, 0, ""},
		{"another protocol", func(conn net.Conn, _ *http.Request) {
			write(conn, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: x\r\nConnection: upgrade\r\n\r\n")
			_, _ = io.Copy(io.Discard, conn)
		}, inbox.VerdictRetry, inbox.ClassStatus, 101, ""},
		{"preliminary answers first", func(conn net.Conn, _ *http.Request) {
			write(conn, "HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
		}, inbox.VerdictDone, "", 200, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			url, _ := serveRaw(t, tc.answer)
			f := newForwarder(t, Config{})
			defer f.Close()
			c, m := testMessage(`{"p":"PAYLOAD"}`)
			r := f.Forward(t.Context(), handlerAt(url+"/hook?token=QUERY"), "shop", c, m)
			if r.Verdict != tc.verdict || r.Class != tc.class || r.ResponseStatus != tc.status ||
				string(r.ResponseBody) != tc.body {
				t.Errorf("result = %s, want verdict %d, class %q, status %d, body %q", show(r), tc.verdict, tc.class, tc.status,
					tc.body)
			}
			if strings.Contains(r.Error, "QUERY") || strings.Contains(r.Error, "PAYLOAD") || strings.Contains(r.Error, "hook") {
				t.Errorf("error = %q", r.Error)
			}
			if (r.Error == "") != (tc.verdict == inbox.VerdictDone) {
				t.Errorf("error = %q", r.Error)
			}
		})
	}
}

// TestForwardOnce: a provider's Idempotency-Key doesn't make the transport resend an attempt when a keep-alive
// connection breaks.
func TestForwardOnce(t *testing.T) {
	t.Parallel()
	var requests atomic.Int64
	url, _ := serveRaw(t, func(conn net.Conn, _ *http.Request) {
		if requests.Add(1) == 2 {
			_ = conn.Close()
			return
		}
		_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
	})
	f := newForwarder(t, Config{})
	defer f.Close()
	c, m := testMessage("{}")
	m.Headers = []byte("Idempotency-Key: a\r\nX-Idempotency-Key: b\r\n")
	for i, want := range []inbox.Verdict{inbox.VerdictDone, inbox.VerdictRetry, inbox.VerdictDone} {
		if r := f.Forward(t.Context(), handlerAt(url), "shop", c, m); r.Verdict != want {
			t.Errorf("attempt %d = %s, want verdict %d", i+1, show(r), want)
		}
	}
	if n := requests.Load(); n != 3 {
		t.Errorf("%d requests for 3 attempts", n)
	}
}

// TestForwardKeepAlive: connections are reused after a success, and after a failure with a long response.
func TestForwardKeepAlive(t *testing.T) {
	t.Parallel()
	for _, status := range []int{200, 500} {
		for _, size := range []int{0, 10, maxStoredAnswer, 60 << 10} {
			url, accepted := serveRaw(t, func(conn net.Conn, _ *http.Request) {
				_, _ = fmt.Fprintf(conn, "HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s", status, size, strings.Repeat("x", size))
			})
			f := newForwarder(t, Config{})
			c, m := testMessage("{}")
			for range 5 {
				r := f.Forward(t.Context(), handlerAt(url), "shop", c, m)
				if r.ResponseStatus != status || (status == 500 && len(r.ResponseBody) != min(size, maxStoredAnswer)) {
					t.Errorf("result = %s", show(r))
				}
			}
			f.Close()
			if n := accepted.Load(); n != 1 {
				t.Errorf("%d with %d bytes: %d connections, want 1", status, size, n)
			}
		}
	}
}

func TestForwardNoConnection(t *testing.T) {
	const badURL = "the handler's URL must be an http or https URL with a host"
	t.Parallel()
	free, err := loopback.Free()
	if err != nil {
		t.Fatal(err)
	}
	closed := free.String()
	local, err := egress.ParseRules([]string{"127.0.0.0/8"})
	if err != nil {
		t.Fatal(err)
	}
	policyAlone := func(_ context.Context, _, address string) (net.Conn, error) {
		host, _, _ := net.SplitHostPort(address)
		return nil, cmp.Or(egress.New(egress.Policy{}).CheckHost(host), errors.New("the policy allows it"))
	}
	long := strings.Repeat("日", 500) + "\x00\xff"
	for _, tc := range []struct {
		name, url string
		dial      func(context.Context, string, string) (net.Conn, error)
		class     inbox.Class
		text      string
	}{
		{
			"nobody listens", "http://" + closed + "/?QUERY", nil, inbox.ClassConnection,
			"dial " + closed + ": connection refused",
		},
		{
			"metadata", "http://169.254.169.254/latest?QUERY", policyAlone, inbox.ClassRefused,
			"the egress rules don't allow 169.254.169.254: metadata services, link-local, multicast and reserved addresses " +
				"are never allowed",
		},
		{
			"metadata as IPv6", "http://[::ffff:a9fe:a9fe]/?QUERY", policyAlone, inbox.ClassRefused,
			"the egress rules don't allow 169.254.169.254: metadata services, link-local, multicast and reserved addresses " +
				"are never allowed",
		},
		{
			// No policy allows this address, and it leads to this machine.
			"the default dialer", fmt.Sprintf("http://0.0.0.0:%d/?QUERY", free.Port()), nil, inbox.ClassRefused,
			"the egress rules don't allow 0.0.0.0: metadata services, link-local, multicast and reserved addresses " +
				"are never allowed",
		},
		{"denied by the operator", "http://" + closed + "/?QUERY", egress.New(egress.Policy{
			Deny: local,
		}).DialContext, inbox.ClassRefused, "the egress rules don't allow 127.0.0.1: it is on the deny list"},
		{"unknown name", "http://nowhere.test/?QUERY", func(context.Context, string, string) (net.Conn, error) {
			return nil, &net.OpError{Op: "dial", Err: &net.DNSError{Err: "no such host", Name: "nowhere.test"}}
		}, inbox.ClassConnection, "lookup nowhere.test: no such host"},
		{"an unknown error", "http://a.test/?QUERY", func(context.Context, string, string) (net.Conn, error) {
			return nil, errors.New("QUERY")
		}, inbox.ClassConnection, "no connection"},
		{"a long error", "http://a.test/", func(context.Context, string, string) (net.Conn, error) {
			return nil, &net.OpError{Op: "dial", Err: errors.New(long)}
		}, inbox.ClassConnection, "dial: " + strings.Repeat("日", 339)},
		{"no URL", "QUERY", nil, inbox.ClassRequest, badURL},
		{"another scheme", "ftp://QUERY/", nil, inbox.ClassRequest, badURL},
		{"no host", "http://:80/QUERY", nil, inbox.ClassRequest, badURL},
		{"control character", "http://a/\nQUERY", nil, inbox.ClassRequest, badURL},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			f := newForwarder(t, Config{Dial: tc.dial})
			c, m := testMessage("{}")
			r := f.Forward(t.Context(), handlerAt(tc.url), "shop", c, m)
			if r.Verdict != inbox.VerdictRetry || r.Delay != 8 || r.Class != tc.class || r.Error != tc.text {
				t.Errorf("result = %s, want class %q, error %q", show(r), tc.class, tc.text)
			}
			if len(r.Error) > 1024 || !utf8.ValidString(r.Error) || strings.Contains(r.Error, "QUERY") ||
				strings.Contains(r.Error, "\x00") {
				t.Errorf("error = %q", r.Error)
			}
		})
	}
}

func TestForwardSecretsUnusable(t *testing.T) {
	t.Parallel()
	url, requests := record(t)
	f := newForwarder(t, Config{})
	c, m := testMessage("{}")
	for _, secrets := range [][]inbox.Secret{nil, {""}, {secretOf("good"), "s3cret"}, {"whsec_s3cret!"}} {
		h := handlerAt(url)
		h.Secrets = secrets
		r := f.Forward(t.Context(), h, "shop", c, m)
		if r.Verdict != inbox.VerdictRetry || r.Class != inbox.ClassRequest || strings.Contains(r.Error, "s3cret") {
			t.Errorf("result = %s, want class request", show(r))
		}
	}
	if len(requests) != 0 {
		t.Error("a message was sent without a good signature")
	}
}

func TestForwardUserinfo(t *testing.T) {
	t.Parallel()
	url, requests := record(t)
	c, m := testMessage("{}")
	m.Headers = []byte("Authorization: Bearer provider\r\n")
	h := handlerAt(strings.Replace(url, "http://", "http://me:pass%21@", 1) + "/x#fragment")
	newForwarder(t, Config{}).Forward(t.Context(), h, "shop", c, m)
	got := <-requests
	if user, password, _ := (&http.Request{Header: got.header}).BasicAuth(); user != "me" || password != "pass!" ||
		got.path != "POST /x" {
		t.Errorf("%s with user %q, password %q", got.path, user, password)
	}
}

func TestForwardTLS(t *testing.T) {
	t.Parallel()
	var proto atomic.Value
	srv := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		proto.Store(r.Proto)
		body, _ := io.ReadAll(r.Body)
		w.WriteHeader(len(body) + 498)
	}))
	srv.EnableHTTP2 = true
	srv.Config.ErrorLog = discardLog
	srv.StartTLS()
	defer srv.Close()
	c, m := testMessage("{}")

	roots := x509.NewCertPool()
	roots.AddCert(srv.Certificate())
	r := newForwarder(t, Config{RootCAs: roots}).Forward(t.Context(), handlerAt(srv.URL), "shop", c, m)
	if r.ResponseStatus != 500 || proto.Load() != "HTTP/2.0" {
		t.Errorf("known CA: result = %s over %v, want 500 over HTTP/2.0", show(r), proto.Load())
	}

	old := httptest.NewUnstartedServer(http.NotFoundHandler())
	old.TLS = &tls.Config{MaxVersion: tls.VersionTLS11}
	old.Config.ErrorLog = discardLog
	old.StartTLS()
	defer old.Close()
	plain := httptest.NewServer(http.NotFoundHandler())
	defer plain.Close()
	hangUp, _ := net.Listen("tcp4", "127.0.0.1:0")
	defer hangUp.Close()
	go func() {
		if conn, err := hangUp.Accept(); err == nil {
			_, _ = conn.Read(make([]byte, 1))
			_ = conn.Close()
		}
	}()
	for _, tc := range []struct {
		name, url string
		roots     *x509.CertPool
		class     inbox.Class
		text      string
	}{
		{"unknown CA", srv.URL, nil, inbox.ClassTLS, "unknown authority"},
		{"another name", strings.Replace(srv.URL, "127.0.0.1", "localhost", 1), roots, inbox.ClassTLS, "not localhost"},
		{"old version", old.URL, roots, inbox.ClassTLS, "version"},
		{
			"no TLS", strings.Replace(plain.URL, "http://", "https://", 1), roots, inbox.ClassTLS,
			"does not look like a TLS handshake",
		},
		{"hangs up", "https://" + hangUp.Addr().String(), roots, inbox.ClassConnection, "during the TLS handshake"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r := newForwarder(t, Config{RootCAs: tc.roots}).Forward(t.Context(), handlerAt(tc.url), "shop", c, m)
			if r.Verdict != inbox.VerdictRetry || r.Class != tc.class || !strings.Contains(r.Error, tc.text) {
				t.Errorf("result = %s, want class %q, error with %q", show(r), tc.class, tc.text)
			}
		})
	}
}

var discardLog = log.New(io.Discard, "", 0)

// inMemory returns a Forwarder for tests with a fake clock. Its connections are pipes, and each request is passed to
// answer.
func inMemory(t *testing.T, answer func(net.Conn, *http.Request)) *Forwarder {
	t.Helper()
	var serving sync.WaitGroup
	t.Cleanup(serving.Wait)
	return newForwarder(t, Config{Dial: func(context.Context, string, string) (net.Conn, error) {
		client, server := net.Pipe()
		serving.Go(func() {
			defer server.Close()
			br := bufio.NewReader(server)
			for {
				req, err := http.ReadRequest(br)
				if err != nil {
					return
				}
				if _, err := io.Copy(io.Discard, req.Body); err != nil {
					return
				}
				answer(server, req)
			}
		})
		return client, nil
	}})
}

func TestForwardTime(t *testing.T) {
	t.Parallel()
	const header = "HTTP/1.1 %d X\r\nContent-Length: 1000000\r\n\r\n"
	hang := func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) } // until the other end gives up
	for _, tc := range []struct {
		name     string
		answer   func(net.Conn, *http.Request)
		verdict  inbox.Verdict
		class    inbox.Class
		status   int
		body     string
		duration time.Duration
		delay    time.Duration
	}{
		{
			"never", func(conn net.Conn, _ *http.Request) { hang(conn) },
			inbox.VerdictRetry, inbox.ClassTimeout, 0, "", 30 * time.Second, 8,
		},
		{"slow, in time", func(conn net.Conn, _ *http.Request) {
			time.Sleep(29 * time.Second)
			_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
		}, inbox.VerdictDone, "", 200, "", 29 * time.Second, 0},
		{"headers byte by byte", func(conn net.Conn, _ *http.Request) {
			_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nX-A: ")
			for {
				if _, err := conn.Write([]byte("x")); err != nil {
					return
				}
				time.Sleep(time.Second)
			}
		}, inbox.VerdictRetry, inbox.ClassTimeout, 0, "", 30 * time.Second, 8},
		{"success, endless body", func(conn net.Conn, _ *http.Request) {
			_, _ = fmt.Fprintf(conn, header, 200)
			for {
				if _, err := conn.Write(make([]byte, 1000)); err != nil {
					return
				}
			}
		}, inbox.VerdictDone, "", 200, "", 0, 0},
		{"success, stalled body", func(conn net.Conn, _ *http.Request) {
			_, _ = fmt.Fprintf(conn, header, 200)
			hang(conn)
		}, inbox.VerdictDone, "", 200, "", time.Second, 0},
		{"failure, endless body", func(conn net.Conn, _ *http.Request) {
			_, _ = fmt.Fprintf(conn, header, 500)
			for {
				if _, err := conn.Write(bytes.Repeat([]byte("y"), 1000)); err != nil {
					return
				}
			}
		}, inbox.VerdictRetry, inbox.ClassStatus, 500, strings.Repeat("y", 1024), 0, 8},
		{"failure, stalled body", func(conn net.Conn, _ *http.Request) {
			_, _ = fmt.Fprintf(conn, header+"part", 500)
			hang(conn)
		}, inbox.VerdictRetry, inbox.ClassStatus, 500, "part", time.Second, 8},
		{"permanent failure, stalled body", func(conn net.Conn, _ *http.Request) {
			_, _ = fmt.Fprintf(conn, header, 410)
			hang(conn)
		}, inbox.VerdictPermanent, inbox.ClassStatus, 410, "", time.Second, 0},
		{"late and stalled", func(conn net.Conn, _ *http.Request) {
			time.Sleep(29500 * time.Millisecond)
			_, _ = fmt.Fprintf(conn, header, 500)
			hang(conn)
		}, inbox.VerdictRetry, inbox.ClassStatus, 500, "", 30 * time.Second, 8},
		{"Retry-After, a date", func(conn net.Conn, _ *http.Request) {
			_, _ = fmt.Fprintf(conn, "HTTP/1.1 503 X\r\nContent-Length: 0\r\nRetry-After: %s\r\n\r\n",
				time.Now().Add(90*time.Second).UTC().Format(http.TimeFormat))
		}, inbox.VerdictRetry, inbox.ClassStatus, 503, "", 0, 90 * time.Second},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				f := inMemory(t, tc.answer)
				c, m := testMessage("{}")
				r := f.Forward(t.Context(), handlerAt("http://handler.test/"), "shop", c, m)
				if r.Verdict != tc.verdict || r.Class != tc.class || r.ResponseStatus != tc.status ||
					string(r.ResponseBody) != tc.body {
					t.Errorf("result = %s, want verdict %d, class %q, status %d, body %q", show(r), tc.verdict, tc.class, tc.status,
						tc.body)
				}
				if r.Duration != tc.duration || r.Delay != tc.delay {
					t.Errorf("took %v, delay %v, want %v, %v", r.Duration, r.Delay, tc.duration, tc.delay)
				}
			})
		})
	}
}

// hangingDial never connects.
func hangingDial(ctx context.Context, _, _ string) (net.Conn, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestForwardConnectTimeout(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, m := testMessage("{}")
		r := newForwarder(t, Config{Dial: hangingDial}).Forward(t.Context(), handlerAt("http://handler.test"), "shop", c, m)
		if r.Verdict != inbox.VerdictRetry || r.Class != inbox.ClassTimeout || r.Error != "no connection within 30s" ||
			r.Duration != 30*time.Second {
			t.Errorf("result = %s", show(r))
		}
	})
}

func TestForwardStopped(t *testing.T) {
	t.Parallel()
	requests := 0
	for _, tc := range []struct {
		name     string
		forward  func(t *testing.T) *Forwarder
		stop     time.Duration // after the start
		verdict  inbox.Verdict
		class    inbox.Class
		requests int
	}{
		{"before", func(t *testing.T) *Forwarder {
			return inMemory(t, func(net.Conn, *http.Request) { requests++ })
		}, 0, inbox.VerdictRelease, "", 0},
		{"while connecting", func(t *testing.T) *Forwarder {
			return newForwarder(t, Config{Dial: hangingDial})
		}, time.Second, inbox.VerdictRelease, "", 0},
		{"while waiting for the answer", func(t *testing.T) *Forwarder {
			return inMemory(t, func(conn net.Conn, _ *http.Request) {
				requests++
				_, _ = io.Copy(io.Discard, conn)
			})
		}, time.Second, inbox.VerdictRetry, inbox.ClassConnection, 1},
		{"within the body of a success", func(t *testing.T) *Forwarder {
			return inMemory(t, func(conn net.Conn, _ *http.Request) {
				requests++
				_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\n")
				_, _ = io.Copy(io.Discard, conn)
			})
		}, time.Second / 2, inbox.VerdictDone, "", 1},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				requests = 0
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				if tc.stop == 0 {
					cancel()
				}
				time.AfterFunc(tc.stop, cancel)
				c, m := testMessage("{}")
				r := tc.forward(t).Forward(ctx, handlerAt("http://handler.test"), "shop", c, m)
				synctest.Wait()
				if r.Verdict != tc.verdict || r.Class != tc.class || r.Duration != tc.stop || requests != tc.requests {
					t.Errorf("result = %s after %d requests, want verdict %d, class %q, %d requests", show(r), requests, tc.verdict,
						tc.class, tc.requests)
				}
				if tc.verdict == inbox.VerdictRelease && (r.Delay != 0 || r.Error != "") {
					t.Errorf("result = %s, want a bare release", show(r))
				}
			})
		})
	}
}

// TestForwardStoppedHTTP2: over HTTP/2 too, a message that the handler may have received is not released.
func TestForwardStoppedHTTP2(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	srv := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	}))
	srv.EnableHTTP2 = true
	srv.StartTLS()
	defer srv.Close()
	roots := x509.NewCertPool()
	roots.AddCert(srv.Certificate())
	c, m := testMessage("{}")
	r := newForwarder(t, Config{RootCAs: roots}).Forward(ctx, handlerAt(srv.URL), "shop", c, m)
	if r.Verdict != inbox.VerdictRetry || r.Class != inbox.ClassConnection {
		t.Errorf("result = %s, want verdict %d, class connection", show(r), inbox.VerdictRetry)
	}
}

// TestForwardBesideOneThatHangs: HTTP/2 requests share a connection and its flow-control window. A handler that reads
// nothing must not exhaust the window for another handler behind the same gateway.
func TestForwardBesideOneThatHangs(t *testing.T) {
	t.Parallel()
	const hanging = 4
	begun := make(chan struct{}, hanging)
	release := make(chan struct{})
	srv := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/hangs" {
			begun <- struct{}{}
			<-release
			return
		}
		if n, err := io.Copy(io.Discard, r.Body); err != nil || r.ProtoMajor != 2 {
			t.Errorf("read %d bytes over %s: %v", n, r.Proto, err)
		}
	}))
	srv.EnableHTTP2 = true
	srv.StartTLS()
	t.Cleanup(srv.Close)
	roots := x509.NewCertPool()
	roots.AddCert(srv.Certificate())
	f := newForwarder(t, Config{RootCAs: roots})

	c, m := testMessage(strings.Repeat("x", 1<<20))
	var attempts sync.WaitGroup
	defer attempts.Wait()
	defer close(release)
	for range hanging {
		attempts.Go(func() { f.Forward(t.Context(), handlerAt(srv.URL+"/hangs"), "shop", c, m) })
		<-begun
	}
	other := handlerAt(srv.URL + "/quick")
	other.ID = 4
	other.Timeout = time.Minute
	if r := f.Forward(t.Context(), other, "shop", c, m); r.Verdict != inbox.VerdictDone {
		t.Errorf("the other handler: %s", show(r))
	}
}

// TestForwardMany: the cached versions of different handlers are never mixed up, and the cache is bounded.
func TestForwardMany(t *testing.T) {
	t.Parallel()
	url, requests := record(t)
	f := newForwarder(t, Config{})
	c, m := testMessage("{}")
	for id := range int64(maxPrepared + 10) {
		h := handlerAt(url)
		h.ID = id
		if _, err := f.http.prepare(h); err != nil {
			t.Fatal(err)
		}
	}
	if len(f.http.prepared) > maxPrepared {
		t.Errorf("%d handlers are kept, want at most %d", len(f.http.prepared), maxPrepared)
	}
	h := handlerAt(url + "/old")
	for _, path := range []string{"/old", "/new"} {
		h.URL = url + path
		f.Forward(t.Context(), h, "shop", c, m)
		if got := <-requests; got.path != "POST "+path {
			t.Errorf("sent to %s, want %s", got.path, path)
		}
	}
}

// FuzzHeader: for any provider headers, the request can be sent and inboxd's own headers are not overridden.
func FuzzHeader(f *testing.F) {
	f.Add([]byte("Webhook-Id: x\r\nInbox-Fence: 1\r\n"), "evt", "1001")
	f.Add([]byte("Connection: webhook-id, inbox-fence, traceparent\r\n"), "evt", "")
	f.Add([]byte("inbox_fence: 1\nA: \x00\r\n: b\r\n\r\nhost:x"), "\r\n", "\x7f")
	f.Add([]byte("Traceparent: 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01\r\n"), "", "")
	p := newPrepared(handlerAt("http://handler.test"))
	f.Fuzz(func(t *testing.T, lines []byte, messageID, bizKey string) {
		c, m := testMessage("{}")
		m.Headers = lines
		m.MessageID = messageID
		m.BizKey = bizKey
		header := p.header("inboxd/test", "shop", c, m, time.Unix(1_700_000_000, 0))
		for name, want := range map[string]string{
			headerWebhookID: "msg_7", headerWebhookTimestamp: "1700000000", headerFence: "41", headerAttempt: "3",
			headerReplay: "1", headerSource: "shop", "User-Agent": "inboxd/test", "Content-Type": "application/json",
		} {
			if values := header[name]; !slices.Equal(values, []string{want}) {
				t.Errorf("%s = %q, want %q", name, values, want)
			}
		}
		if err := verify(t, secretOf("the handler's key"), header, m.Body); err != nil {
			t.Error(err)
		}
		// Let http.Transport validate the request, without a connection.
		req := p.request.WithContext(t.Context())
		req.Header = header
		_, err := (&http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) {
			return nil, io.ErrNoProgress
		}}).RoundTrip(req) //nolint:bodyclose // there is no answer
		if !errors.Is(err, io.ErrNoProgress) {
			t.Errorf("the transport refuses it: %v", err)
		}
		for _, name := range []string{
			"Authorization", "Cookie", "Connection", "Transfer-Encoding", "Host", "Content-Length",
		} {
			if _, ok := header[name]; ok {
				t.Errorf("%s was passed on", name)
			}
		}
	})
}

// sink responds to every request with 200, as cheaply as possible.
func sink(b *testing.B) string {
	b.Helper()
	ln, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = ln.Close() })
	go func() {
		for {
			conn, err := ln.Accept()
			if err != nil {
				return
			}
			go serveSink(conn)
		}
	}()
	return "http://" + ln.Addr().String()
}

func serveSink(conn net.Conn) {
	defer conn.Close()
	buf := make([]byte, 64<<10)
	n := 0
	length := []byte("\r\nContent-Length: ")
	for {
		end := bytes.Index(buf[:n], []byte("\r\n\r\n"))
		if end >= 0 {
			at := bytes.Index(buf[:end], length) + len(length)
			size := 0
			for ; buf[at] >= '0' && buf[at] <= '9'; at++ {
				size = size*10 + int(buf[at]-'0')
			}
			if total := end + 4 + size; n >= total {
				n = copy(buf, buf[total:n])
				if _, err := conn.Write([]byte("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")); err != nil {
					return
				}
				continue
			}
		}
		more, err := conn.Read(buf[n:])
		if err != nil {
			return
		}
		n += more
	}
}

// BenchmarkForward sends 1.5 KB with a provider's usual headers, from 64 goroutines, to a sink in this process, over
// internal/lib/http1 and over net/http. The former is there for its CPU time alone. If it saves less than a tenth in
// "CPU-µs/op", in several runs on a machine that does nothing else, it can go, and with it the setting --net-http.
func BenchmarkForward(b *testing.B) {
	h := handlerAt(sink(b) + "/hook")
	c, m := testMessage(strings.Repeat("x", 1500))
	m.Headers = []byte("User-Agent: Shopify-Captain-Hook\r\nX-Shopify-Topic: orders/create\r\n" +
		"X-Shopify-Shop-Domain: a.myshopify.com\r\n" +
		"X-Shopify-Hmac-Sha256: XWmrwMey6OsLMeiZKwP4FppHH3cmAiiJJAweH5Jo4bM=\r\n" +
		"X-Shopify-Webhook-Id: b54557e4-bdd9-4b37-8a5f-bf7d70bcd043\r\nAccept: */*\r\n")
	for _, client := range []string{"http1", "net-http"} {
		b.Run(client, func(b *testing.B) {
			f := New(Config{Version: "bench", NetHTTP: client == "net-http"})
			b.Cleanup(f.Close)
			b.ReportAllocs()
			b.SetParallelism(64 / runtime.GOMAXPROCS(0))
			began := cpuTime(b)
			b.RunParallel(func(pb *testing.PB) {
				for pb.Next() {
					if r := f.Forward(b.Context(), h, "shop", c, m); r.Verdict != inbox.VerdictDone {
						b.Errorf("result = %s", show(r))
						return
					}
				}
			})
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "deliveries/s")
			b.ReportMetric(float64((cpuTime(b)-began).Microseconds())/float64(b.N), "CPU-µs/op")
		})
	}
}

// cpuTime returns the CPU time that this process has used.
func cpuTime(b *testing.B) time.Duration {
	b.Helper()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// BenchmarkHeader measures the cost of preparing one attempt.
func BenchmarkHeader(b *testing.B) {
	p := newPrepared(handlerAt("http://handler.test"))
	c, m := testMessage(strings.Repeat("x", 1500))
	m.Headers = []byte("User-Agent: Shopify-Captain-Hook\r\nX-Shopify-Topic: orders/create\r\nAccept: */*\r\n")
	b.ReportAllocs()
	for b.Loop() {
		p.header("inboxd/bench", "shop", c, m, time.Unix(1_700_000_000, 0))
	}
}
