package forward

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/http1"
)

// Limits of an attempt.
const (
	maxStoredAnswer = 1024             // bytes of a response that are stored
	drainLimit      = 64 << 10         // bytes of a response that are discarded so that the connection can be reused
	bodyTimeout     = time.Second      // time to read a response's body after its headers have arrived
	headerLimit     = 64 << 10         // maximum size of a response's headers, in bytes
	tlsTimeout      = 10 * time.Second // time limit of a TLS handshake
	writeSize       = 16 << 10         // bytes of a request that are written at once, which is enough for most messages

	// idleTimeout is shorter than the 5 s after which Node and uvicorn close an idle connection. A request that is sent
	// at that moment fails, and a POST can't be resent safely because the server may have read it.
	idleTimeout = 4 * time.Second

	// maxIdle is the maximum number of idle connections per host. Connections in use are limited only by the handler's
	// slots, of which it has at most 1000.
	maxIdle = 1000
)

// httpTarget sends messages over HTTP and keeps idle connections open for a few seconds. Each https handler has its
// own connections. HTTP/2 requests share their connection's flow control window, so a handler that stops reading would
// otherwise block all handlers behind the same gateway.
type httpTarget struct {
	cfg       Config
	userAgent string
	plain     transport // shared by all handlers without TLS
	transport transport // for requests to token endpoints

	mu       sync.RWMutex
	prepared map[int64]*prepared // by handler id; guarded by mu
}

func newHTTPTarget(cfg Config) *httpTarget {
	t := &httpTarget{cfg: cfg, userAgent: "inboxd/" + cfg.Version, prepared: make(map[int64]*prepared)}
	t.transport = t.newTransport(&tls.Config{})
	t.plain = t.transport
	if !cfg.NetHTTP {
		t.plain = newRenewed(cfg.Clock, func() transport {
			return &http1.Transport{Dial: cfg.Dial, MaxHeader: headerLimit, MaxIdle: maxIdle, IdleTime: idleTimeout}
		})
	}
	return t
}

// newTransport returns a transport with the common settings, and with the CAs and client certificates of own.
func (t *httpTarget) newTransport(own *tls.Config) transport {
	return newRenewed(t.cfg.Clock, func() transport { return t.newNetHTTP(own) })
}

func (t *httpTarget) newNetHTTP(own *tls.Config) *http.Transport {
	roots := own.RootCAs
	if roots == nil {
		roots = t.cfg.RootCAs
	}
	return &http.Transport{
		DialContext: t.cfg.Dial,
		TLSClientConfig: &tls.Config{
			RootCAs:            roots,
			Certificates:       own.Certificates,
			MinVersion:         tls.VersionTLS12,
			ClientSessionCache: tls.NewLRUClientSessionCache(16),
		},
		TLSHandshakeTimeout: tlsTimeout,
		// Don't request or decompress gzip, so that a response is stored as it arrived.
		DisableCompression:     true,
		MaxIdleConnsPerHost:    maxIdle,
		IdleConnTimeout:        idleTimeout,
		MaxResponseHeaderBytes: headerLimit,
		WriteBufferSize:        writeSize,
		ForceAttemptHTTP2:      true, // a custom DialContext would otherwise disable HTTP/2
		HTTP2: &http.HTTP2Config{
			// A timeout cancels the request but keeps its HTTP/2 connection in the pool. Without pings, all later requests
			// would go to that connection even if it is dead.
			SendPingTimeout: 15 * time.Second,
			PingTimeout:     5 * time.Second,
		},
	}
}

func (t *httpTarget) close() {
	t.plain.CloseIdleConnections()
	t.transport.CloseIdleConnections()

	t.mu.Lock()
	defer t.mu.Unlock()
	for _, p := range t.prepared {
		p.close()
	}
}

func (t *httpTarget) serves(*inbox.Handler) bool { return true }

func (t *httpTarget) check(h *inbox.Handler) error { return newPrepared(h).err }

// forward sends one POST to h.URL with the unchanged body, h.Credentials and the headers listed in docs/handlers.md.
// It doesn't follow redirects, and never resends a request that the handler may have received. The result follows
// these rules:
//   - The response's inbox-result header (done, retry or permanent) overrides the status.
//   - A 2xx is VerdictDone, even if reading its body fails. If it comes early, the attempt lasts while the handler
//     reads the request's body. A body that can't be finished is logged, and changes the verdict only if ctx has ended.
//   - With h.CheckAnswer, a 200 whose body asks the message's provider for a resend counts as a 500.
//   - A status in h.PermanentStatuses is VerdictPermanent.
//   - A 429 or 503 with Retry-After (RFC 9110 section 10.2.3) is VerdictRetry after that delay. The delay is capped at
//     h.Backoff.Cap and is never shorter than the normal backoff.
//   - A future time in the response's inbox-retry-at header (RFC 3339) sets the time of a retry, at most 7 days ahead.
//   - Any other response, or no response, is VerdictRetry after the backoff. The same applies if the handler's URL,
//     secrets or credentials are unusable, if the token endpoint returns no token, and to the first 401 for a token.
//   - If ctx ends before there is a connection, nothing was sent, and the verdict is VerdictRelease. If ctx ends
//     later, the attempt counts as failed, because the handler may have received the message.
//
// Result.Error contains no part of the URL except the host. From the response it contains only the status, the
// inbox-reason header, the output of redirectTarget, and one word of a wrong answer. After a failure,
// Result.ResponseBody contains up to 1024 bytes of the response, read for at most a second, with the handler's
// credentials masked. With h.KeepAnswers it also does after a success.
//
// A header value with a control character can't be sent and is omitted. This includes inboxd's own headers, such as a
// biz_key with a line feed. Values are sent as raw bytes, and text is UTF-8. A provider's header with a name that
// inboxd uses itself (webhook-id, webhook-timestamp, webhook-signature, user-agent, inbox-*) is sent as
// inbox-original-{name}. With h.AsProvider, asProvider changes the request. Without it, the provider's signature is
// renewed once it is old.
func (t *httpTarget) forward(
	ctx context.Context, h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message,
) inbox.Result {
	started := time.Now()
	r := inbox.Result{Claim: c, Verdict: inbox.VerdictRetry}

	if p, err := t.prepare(h); err != nil {
		r.Class = inbox.ClassRequest
		r.Error = err.Error()
	} else {
		t.exchange(ctx, h, p, source, m, started, &r)
	}

	if r.Verdict == inbox.VerdictRetry && r.Delay == 0 { // unless the handler has asked for a specific delay
		r.Delay = h.Backoff.Jittered(c.RetryCount)
	}
	r.Duration = time.Since(started)
	return r
}

// errTimeout is the cause with which an attempt is canceled when it exceeds the handler's timeout, or when reading the
// response's body exceeds bodyTimeout.
var errTimeout = errors.New("the attempt timed out")

// exchange sends the message and stores the outcome in r. ctx is the processor's context, which ends when the drain
// time of a shutdown is over.
func (t *httpTarget) exchange(
	ctx context.Context, h *inbox.Handler, p *prepared, source string, m *inbox.Message, started time.Time,
	r *inbox.Result,
) {
	limited, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timer := time.AfterFunc(h.Timeout, func() { cancel(errTimeout) })
	defer timer.Stop()

	token, authorization, err := p.authorize(limited, h.Timeout)
	if err != nil {
		p.auth.tokens.failed(ctx, err, h.Timeout, r)
		return
	}

	x := &progress{}
	req := p.request.WithContext(httptrace.WithClientTrace(limited, x.trace(p.request.URL.Scheme)))
	now := t.cfg.Clock()
	req.Header = p.header(t.userAgent, source, r.Claim, m, now)
	omitLongQuery(req.Header)
	if m.ContentType == "" {
		setContentType(req.Header, h, m.Body)
	}

	signedURL, err := route(req, h, m.MessageType)
	if err != nil {
		r.Verdict = inbox.VerdictPermanent
		r.Class = inbox.ClassRequest
		r.Error = "not sent: " + err.Error()
		return
	}

	out := &asprovider.Request{Body: m.Body}
	var rules asprovider.AnswerRules
	if h.AsProvider {
		if out, err = t.asProvider(req, h, p, r.Claim, m, signedURL); err == nil {
			rules, err = t.answerRules(limited, h, r.Claim)
		}
		if err != nil {
			r.Class = inbox.ClassRequest
			r.Error = inbox.ErrorText("not sent: " + err.Error())
			return
		}
	} else if t.cfg.AsProvider != nil {
		out.Signatures = t.cfg.AsProvider.Renew(h, m, req.Header, now)
	}

	p.auth.apply(req.Header, authorization)
	setBody(req, out.Body)
	upload := watchUpload(req, out.Body, &x.hooks, &p.uploadSteps)

	resp, err := p.transport.RoundTrip(req)
	if err != nil {
		x.failed(ctx, limited, err, h.Timeout, r)
		return
	}
	defer resp.Body.Close()

	if firewall := challenger(resp); firewall != "" { // its page may quote the URL, and says nothing about the event
		judgeChallenge(firewall, resp.StatusCode, r)
		return
	}

	if accepts(resp) {
		upload.await(limited, h.Timeout-time.Since(started), resp.ProtoMajor == 2)
		if ctx.Err() != nil && !upload.complete() { // the handler may still be reading, and would lose the message
			r.Class = inbox.ClassConnection
			r.Cause.Short = "stopped while sending the body"
			r.Error = r.Cause.Short + "; the handler had already answered"
			return
		}
	}

	shortenTimeout := func() { timer.Reset(min(bodyTimeout, h.Timeout-time.Since(started))) }
	wrong, err := checkAnswer(rules, out, resp, shortenTimeout)
	if err != nil {
		x.failed(ctx, limited, err, h.Timeout, r)
		return
	}

	shortenTimeout()
	t.judge(h, p, token, out.Signatures, resp, wrong, r)
	explainUnsigned(r, out)
	if r.Verdict == inbox.VerdictDone && !upload.complete() {
		p.cutOff.report(&t.cfg.Logger, h, r.DeliveryID)
	}
}

// setBody sets the request's body. It uses a reader type that net/http recognizes as in-memory. For other types
// net/http writes the headers separately, which costs an extra system call and packet.
func setBody(req *http.Request, body []byte) {
	if len(body) == 0 {
		return
	}
	req.ContentLength = int64(len(body))
	// The transport calls GetBody only if a reused connection was closed before any of the request was written.
	req.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
	req.Body, _ = req.GetBody()
}
