package forward

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptrace"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/alert"
	"github.com/inboxd/inboxd/internal/lib/spans"
)

// NoticeStore reads the notices that decide the state of a PagerDuty incident.
type NoticeStore interface {
	// LatestNotice returns the newest notice after the claimed one that has one of the types, and the subject as the
	// second part of its id. It returns nil if there is none. Only MessageID, MessageType and Body are set.
	LatestNotice(ctx context.Context, after inbox.Claim, types []string, subject string) (*inbox.Message, error)
}

// alertTarget sends notices to the handlers that have a format. It doesn't use Outgoing: one notice can need several
// requests, and PagerDuty's bodies contain the routing key, so they must not be stored.
type alertTarget struct {
	cfg  Config
	http *httpTarget // provides connections and credentials

	mu        sync.Mutex
	cooldowns map[int64]cooldown // by handler id; guarded by mu
}

// cooldown is a time during which a service has asked for no requests.
type cooldown struct {
	url   string // a new URL ends the cooldown
	until time.Time
}

func (t *alertTarget) check(h *inbox.Handler) error {
	_, err := alert.Parse(string(h.Format), h.URL)
	switch {
	case errors.Is(err, alert.ErrFormat):
		return &inbox.InvalidError{Field: "format", Detail: err.Error()}
	case err != nil && !inbox.IsMaskedURL(h.URL): // an applied file may leave the URL to be entered later
		return &inbox.InvalidError{Field: "url", Detail: err.Error()}
	}
	return t.http.check(h)
}

// serves reports false during a cooldown, so that the handler's other notices wait too.
func (t *alertTarget) serves(h *inbox.Handler) bool {
	t.mu.Lock()
	defer t.mu.Unlock()

	asked, ok := t.cooldowns[h.ID]
	if ok && asked.url == h.URL && t.cfg.Clock().Before(asked.until) {
		return false
	}

	delete(t.cooldowns, h.ID)
	return true
}

func (t *alertTarget) startCooldown(h *inbox.Handler, wait time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.cooldowns[h.ID] = cooldown{h.URL, t.cfg.Clock().Add(wait)}
}

func (t *alertTarget) ping(ctx context.Context, h *inbox.Handler) inbox.Result {
	return t.send(ctx, h, inbox.Claim{Message: pingMessage, Handler: h.ID}, alert.Notice{
		Type: alert.TypeTest, At: t.cfg.Clock(), Handler: h.Name,
		Text: "This is a test. inboxd will report problems and recoveries here.",
	})
}

func (t *alertTarget) forward(
	ctx context.Context, h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message,
) inbox.Result {
	// The handler may still have deliveries from before it got its format. Their payloads don't belong in a chat.
	fromOtherSource := source != "" && source != inbox.OwnSource
	var n alert.Notice
	if fromOtherSource || json.Unmarshal(m.Body, &n) != nil || n.ID != m.MessageID {
		return inbox.Result{
			Claim: c, Verdict: inbox.VerdictPermanent, Class: inbox.ClassRequest,
			Error: "not sent: the message is not a notice, and a handler with a format receives only notices",
		}
	}

	if !t.serves(h) {
		return inbox.Result{Claim: c, Verdict: inbox.VerdictRelease}
	}
	return t.send(ctx, h, c, n)
}

func (t *alertTarget) send(ctx context.Context, h *inbox.Handler, c inbox.Claim, n alert.Notice) inbox.Result {
	started := time.Now()
	limited, cancel := context.WithTimeoutCause(ctx, h.Timeout, errTimeout)
	defer cancel()

	a := &alertAttempt{target: t, handler: h, result: inbox.Result{Claim: c, Verdict: inbox.VerdictRetry}}
	r := &a.result
	err := a.prepare()
	if err == nil {
		err = a.webhook.Send(&alert.Delivery{
			Notice: n, Console: t.console(), Sender: strconv.FormatInt(h.CreatedAt.UnixMicro(), 36),
			Latest: func(types []string, subject string) (*alert.Notice, error) {
				return a.latest(limited, n, types, subject)
			},
			Post: func(body []byte) error { return a.post(ctx, limited, body) },
		})
	}

	switch {
	case err == nil:
		r.Verdict = inbox.VerdictDone
	case !errors.Is(err, errInResult):
		r.Class = inbox.ClassRequest
		r.Error = err.Error()
	}

	if r.Verdict == inbox.VerdictRetry && r.Delay == 0 {
		r.Delay = h.Backoff.Jittered(c.RetryCount)
	}
	r.Duration = time.Since(started)
	return *r
}

func (t *alertTarget) console() string {
	if t.cfg.ConsoleURL == nil {
		return ""
	}
	return t.cfg.ConsoleURL()
}

// alertAttempt is one attempt, which may consist of several requests.
type alertAttempt struct {
	target   *alertTarget
	handler  *inbox.Handler
	prepared *prepared
	webhook  *alert.Webhook
	result   inbox.Result
}

// errInResult ends an attempt whose result already describes the failure.
var errInResult = errors.New("the request failed")

func (a *alertAttempt) prepare() (err error) {
	if a.prepared, err = a.target.http.prepare(a.handler); err != nil {
		return err
	}
	a.webhook, err = alert.Parse(string(a.handler.Format), a.handler.URL)
	if err != nil {
		return errors.New("the handler's format or URL " + err.Error())
	}
	return nil
}

// latest implements alert.Delivery.Latest for the notice own.
func (a *alertAttempt) latest(
	ctx context.Context, own alert.Notice, types []string, subject string,
) (*alert.Notice, error) {
	cfg := &a.target.cfg
	if cfg.Notices == nil || subject == alert.DatabaseIncident || strings.HasPrefix(subject, alert.HoldIncident) {
		return nil, nil
	}

	isUnwanted := func(t string) bool { return !a.handler.Subscribes(inbox.OwnSource, t) }
	types = slices.DeleteFunc(slices.Clone(types), isUnwanted)
	m, err := cfg.Notices.LatestNotice(ctx, a.result.Claim, types, subject)
	if err != nil {
		cfg.Logger.Warn().Err(err).Str("handler", a.handler.Name).Func(spans.Log(a.result.Traceparent)).
			Msg("can't look for newer notices")
		return nil, errors.New("inboxd can't look for newer notices about the incident; see its log")
	}
	if m == nil {
		return nil, nil
	}

	n := own
	n.ID = m.MessageID
	n.Type = m.MessageType
	n.Text = ""
	_ = json.Unmarshal(m.Body, &n) // if the body was erased, the type still decides the incident's state
	return &n, nil
}

// post sends one request. It has neither a signature nor inbox-* headers, because no service reads them. ctx is the
// processor's context, and limited is derived from it.
func (a *alertAttempt) post(ctx, limited context.Context, body []byte) error {
	p, h, r, cfg := a.prepared, a.handler, &a.result, &a.target.cfg

	// Clear the response to the previous request.
	r.ResponseStatus = 0
	r.ResponseBody = nil

	token, authorization, err := p.authorize(limited, h.Timeout)
	if err != nil {
		p.auth.tokens.failed(ctx, err, h.Timeout, r)
		return errInResult
	}

	x := &progress{}
	req := p.request.WithContext(httptrace.WithClientTrace(limited, x.trace(p.request.URL.Scheme)))
	req.URL = a.webhook.URL
	req.Header = http.Header{"Content-Type": {"application/json"}, "User-Agent": {a.webhook.UserAgent(cfg.Version)}}
	p.auth.apply(req.Header, authorization)
	setBody(req, body)

	resp, err := p.transport.RoundTrip(req)
	if err != nil {
		x.failed(ctx, limited, err, h.Timeout, r)
		return errInResult
	}
	defer resp.Body.Close()

	if firewall := challenger(resp); firewall != "" {
		judgeChallenge(firewall, resp.StatusCode, r)
		return errInResult
	}
	p.auth.tokens.answered(token, resp.StatusCode)

	text := drain(resp, maxStoredAnswer)
	answer := a.webhook.Judge(resp.StatusCode, resp.Header, text, cfg.Clock())
	if answer.Wait > 0 {
		a.target.startCooldown(h, answer.Wait)
	}
	r.ResponseStatus = answer.Status
	if answer.Accepted() {
		return nil // the body is omitted even for a ping: Discord's has the webhook's id
	}

	masks := auth{secrets: slices.Concat(a.webhook.Secrets, p.auth.secrets)}
	r.ResponseBody = masks.mask(text, token)
	a.refused(answer)
	return errInResult
}

func (a *alertAttempt) refused(answer alert.Answer) {
	r := &a.result
	judgeStatus(answer.Status, r)
	if answer.Advice != "" {
		r.Error += ": " + answer.Advice
	}

	switch {
	case answer.Limited():
		r.Delay = answer.Wait
		r.AskedFor = answer.Wait
		r.Uncounted = true
	case answer.Permanent || slices.Contains(a.handler.PermanentStatuses, answer.Status):
		r.Verdict = inbox.VerdictPermanent
	case answer.Status >= 300 && answer.Status <= 399: // its Location may repeat the secret
		r.Class = inbox.ClassRedirect
		r.Error += "; redirects are not followed, so check the URL"
	}
}
