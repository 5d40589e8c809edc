package forward

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/textproto"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/egress"
	"github.com/inboxd/inboxd/internal/lib/webhookid"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// queueTarget writes messages to the queues of one kind of broker, such as Kafka.
type queueTarget struct {
	cfg    Config
	driver queue.Driver
	http   *httpTarget // used to get OAuth 2 tokens

	mu      sync.Mutex
	writers map[int64]*queueWriter // by handler id; guarded by mu
}

// queueWriter is an open writer for a handler's queue, with the handler's settings at the time it was opened.
type queueWriter struct {
	handler     inbox.Handler
	signers     prepared
	writer      queue.Writer
	bothNames   bool                   // see queue.Outgoing
	idle        *time.Timer            // closes the writer when it is unused, as after the handler is deleted
	unavailable atomic.Pointer[string] // why the queue accepts no messages; nil while it accepts them
	closed      atomic.Bool
}

// writerIdleTimeout is how long an unused writer stays open. It is longer than any attempt.
const writerIdleTimeout = 15 * time.Minute

func (w *queueWriter) matches(h *inbox.Handler) bool {
	if w == nil || w.handler.URL != h.URL {
		return false
	}
	sameSecrets := w.handler.SecretFault == h.SecretFault && slices.Equal(w.handler.Secrets, h.Secrets)
	return sameSecrets && w.handler.Credentials.Equal(h.Credentials)
}

func (w *queueWriter) close() {
	w.closed.Store(true)
	w.writer.Close()
}

// probeInterval is the time between checks of whether an unavailable queue accepts messages again.
const probeInterval = time.Second

// suspend stops the claiming of the handler's deliveries until the queue accepts messages again, because every attempt
// would fail.
func (w *queueWriter) suspend(why string) {
	if w.unavailable.Swap(&why) == nil {
		time.AfterFunc(probeInterval, w.probe)
	}
}

func (w *queueWriter) probe() {
	ctx, cancel := context.WithTimeout(context.Background(), w.handler.Timeout)
	defer cancel()
	if !w.closed.Load() && errors.Is(w.writer.Check(ctx), queue.ErrNotSent) {
		time.AfterFunc(probeInterval, w.probe)
		return
	}
	w.unavailable.Store(nil)
}

// open returns the handler's writer, and recreates it if the URL, secrets or credentials have changed.
func (t *queueTarget) open(h *inbox.Handler) (*queueWriter, error) {
	t.mu.Lock()
	defer t.mu.Unlock()

	known := t.writers[h.ID]
	if known.matches(h) {
		known.idle.Reset(writerIdleTimeout)
		return known, nil
	}

	w, err := t.newWriter(h)
	if err != nil {
		return nil, err
	}

	// Attempts may still be using the previous writer, so leave it to its idle timer to close it.
	t.writers[h.ID] = w
	w.idle = time.AfterFunc(writerIdleTimeout, func() { t.drop(h.ID, w) })
	return w, nil
}

func (t *queueTarget) drop(handler int64, w *queueWriter) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.writers[handler] == w {
		delete(t.writers, handler)
	}
	w.close()
}

func (t *queueTarget) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for handler, w := range t.writers {
		w.idle.Stop()
		w.close()
		delete(t.writers, handler)
	}
}

func (t *queueTarget) newWriter(h *inbox.Handler) (*queueWriter, error) {
	if h.SecretFault != "" {
		return nil, errSecretFault
	}
	address, err := inbox.ParseQueueURL(h.URL)
	if err != nil {
		return nil, &inbox.InvalidError{Field: "url", Detail: err.Error()}
	}
	if h.Credentials != nil && len(h.Credentials.Headers) > 0 {
		return nil, &inbox.InvalidError{Field: "credentials.headers", Detail: "are only for HTTP handlers"}
	}

	w := &queueWriter{handler: *h}
	if w.bothNames, err = takeHeaderNames(address, h); err != nil {
		return nil, err
	}
	if w.signers.signers, err = newSigners(h.Secrets); err != nil {
		return nil, err
	}

	token, err := t.http.queueToken(h.Credentials)
	if err != nil {
		return nil, err
	}
	w.writer, err = t.driver.Writer(queue.Config{
		URL: address, Credentials: h.Credentials, Token: token,
		Dial: t.cfg.Dial, Instance: t.cfg.Instance, Logger: t.cfg.Logger,
	})
	return w, err
}

// takeHeaderNames removes the parameter header_names from the URL, because it is the same for all drivers. It reports
// whether the handler gets both names of each header.
func takeHeaderNames(u *inbox.QueueURL, h *inbox.Handler) (both bool, err error) {
	values := u.Query["header_names"]
	delete(u.Query, "header_names")
	switch strings.Join(values, "&") {
	case "":
		return h.BothHeaderNames, nil
	case "original":
		return false, nil
	case "both":
		return true, nil
	}
	return false, &inbox.InvalidError{Field: "url", Detail: "must have header_names=original or header_names=both"}
}

func (t *queueTarget) check(h *inbox.Handler) error {
	w, err := t.newWriter(h)
	if err == nil {
		w.close()
	}
	return err
}

func (t *queueTarget) serves(h *inbox.Handler) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	w := t.writers[h.ID]
	return !w.matches(h) || w.unavailable.Load() == nil
}

func (t *queueTarget) problems() (lines []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, w := range t.writers {
		if why := w.unavailable.Load(); why != nil {
			lines = append(lines, "handler "+w.handler.Name+" waits for its queue: "+*why)
		}
	}
	return lines
}

// ping checks that the queue in the URL exists. It writes nothing, because consumers don't expect test messages.
func (t *queueTarget) ping(ctx context.Context, h *inbox.Handler) inbox.Result {
	started := time.Now()
	ctx, cancel := context.WithTimeout(ctx, h.Timeout)
	defer cancel()

	r := inbox.Result{Verdict: inbox.VerdictDone}
	w, err := t.newWriter(h)
	if err == nil {
		err = w.writer.Check(ctx)
		w.close()
	}
	if err != nil {
		r = failedWrite(ctx, r, err)
	}

	r.Duration = time.Since(started)
	return r
}

// forward writes the message with the same headers that HTTP handlers get, and waits for the broker's confirmation.
func (t *queueTarget) forward(
	ctx context.Context, h *inbox.Handler, source string, c inbox.Claim, m *inbox.Message,
) inbox.Result {
	started := time.Now()
	r := inbox.Result{Claim: c, Verdict: inbox.VerdictDone}
	if ctx.Err() != nil {
		r.Verdict = inbox.VerdictRelease
		return r
	}

	w, err := t.open(h)
	if err == nil {
		header := w.signers.header("inboxd/"+t.cfg.Version, source, c, m, t.cfg.Clock())
		limited, cancel := context.WithTimeout(ctx, h.Timeout)
		err = w.writer.Write(limited, &queue.Outgoing{
			ID: header.Get(headerWebhookID), Delivery: deliveryName(source, c, m),
			Type: m.MessageType, Key: m.OrderingKey, Header: header, Body: m.Body,
			Original: withoutProducersTrace(original(m.Headers), &c), BothNames: w.bothNames,
		})
		if err != nil {
			r = failedWrite(limited, r, err)
		}
		cancel()

		if errors.Is(err, queue.ErrNotSent) {
			w.suspend(r.Error)
		}
	} else {
		r.Verdict = inbox.VerdictRetry
		r.Class = inbox.ClassRequest
		r.Error = inbox.ErrorText(err.Error())
	}

	if r.Verdict == inbox.VerdictRetry {
		r.Delay = h.Backoff.Jittered(c.RetryCount)
	}
	r.Duration = time.Since(started)
	return r
}

// original returns the headers and properties as the message's producer wrote them. It returns nil if there is nothing
// to preserve, as for a webhook, whose header names are stored in canonical form.
func original(headers inbox.Headers) *inbox.QueueOriginal {
	if o := headers.Original(); o != nil {
		return o
	}

	// An outbox event's header names are stored with the producer's capitalization.
	var o inbox.QueueOriginal
	spelled := false
	for name, value := range headers.All() {
		canonical := textproto.CanonicalMIMEHeaderKey(name)
		if !inbox.IsDroppedHeader(canonical) {
			spelled = spelled || name != canonical
			o.Headers = append(o.Headers, inbox.QueueHeader{Name: name, Value: []byte(value)})
		}
	}

	if !spelled {
		return nil
	}
	return &o
}

// deliveryName returns the value of queue.Outgoing.Delivery. Two installations of inboxd produce the same value only
// if both stored the same event under the same number in the same microsecond.
func deliveryName(source string, c inbox.Claim, m *inbox.Message) string {
	of := sha256.Sum256(fmt.Appendf(
		nil, "%d %d %d %s %s", c.Handler, c.ReplayNo, m.ReceivedAt.UnixMicro(), source, m.MessageID,
	))
	return fmt.Sprintf("%s/%x", webhookid.Format(c.Installation, c.Message), of[:8])
}

// failedWrite converts an error from a queue into the result of the attempt.
func failedWrite(ctx context.Context, r inbox.Result, err error) inbox.Result {
	r.Verdict = inbox.VerdictRetry
	r.Class = inbox.ClassConnection
	r.Error = inbox.ErrorText(err.Error())
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		r.Cause.Short = errno.Error()
	}

	switch {
	case errors.Is(err, queue.ErrNotSent):
		r.Uncounted = true // the message is not to blame, so this doesn't use up a retry
	case errors.Is(err, queue.ErrRefused):
		r.Verdict = inbox.VerdictPermanent
		r.Class = inbox.ClassRequest
		r.Cause = inbox.FailureCause{Kind: inbox.FailureUnfit, Short: queue.ErrRefused.Error()}
	case errors.Is(err, queue.ErrUnroutable):
		r.Class = inbox.ClassUnroutable
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		r.Class = inbox.ClassTimeout
	}
	if errors.Is(err, egress.ErrDenied) {
		r.Class = inbox.ClassRefused
	}
	return r
}
