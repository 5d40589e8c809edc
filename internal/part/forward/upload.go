package forward

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	uploadPart  = 32 << 10        // the most bytes that count as one step of an upload
	uploadStall = 5 * time.Second // how long an attempt that was accepted waits for the next step
)

// upload follows the writing of a request's body. A handler may answer first and read afterwards (RFC 9110 section
// 7.5), and both clients cut the body off when the response ends. A nil upload is complete.
type upload struct {
	moved   chan struct{}         // signals that the client has asked for more of the body, or that outcome is set
	outcome atomic.Pointer[error] // nil while the request is being written
	steps   *atomic.Uint64        // counts the steps of all uploads to the handler
}

// watchUpload follows a request that has the body, and whose context has the hooks. It returns nil if the handler
// can't answer before the body is written. All uploads to a handler share steps.
func watchUpload(req *http.Request, body []byte, hooks *httptrace.ClientTrace, steps *atomic.Uint64) *upload {
	// HTTP/2 sends the headers separately, and even a short body waits for the connection's flow control window.
	long := len(body) > writeSize
	if !long && req.URL.Scheme != "https" {
		return nil
	}

	u := &upload{moved: make(chan struct{}, 1), steps: steps}
	gotConn := hooks.GotConn
	hooks.GotConn = func(info httptrace.GotConnInfo) {
		gotConn(info)
		u.outcome.Store(nil) // net/http tries another connection if the first has taken nothing
	}
	hooks.WroteRequest = func(info httptrace.WroteRequestInfo) {
		u.outcome.Store(&info.Err)
		u.move()
	}

	if long {
		req.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(&uploadReader{bytes.NewReader(body), u}), nil }
		req.Body, _ = req.GetBody()
	}
	return u
}

func (u *upload) move() {
	u.steps.Add(1)
	select {
	case u.moved <- struct{}{}:
	default:
	}
}

// await returns when the writing has ended, when it has made no progress for uploadStall, or when ctx ends. left is
// the attempt's remaining time. Some of it is spared, because an unread success would become a timeout.
//
// With HTTP/2, the steps of the handler's other uploads count as progress. They share the connection's window, and
// net/http gives it to them in no order, so a body can wait for long while the handler reads without a pause.
func (u *upload) await(ctx context.Context, left time.Duration, isHTTP2 bool) {
	if u == nil || u.outcome.Load() != nil {
		return
	}

	late := time.After(left - min(bodyTimeout, left/2))
	for u.outcome.Load() == nil {
		before := u.steps.Load()
		select {
		case <-u.moved:
		case <-time.After(uploadStall):
			waitsForItsTurn := isHTTP2 && u.steps.Load() != before
			if !waitsForItsTurn {
				return
			}
		case <-late:
			return
		case <-ctx.Done():
			return
		}
	}
}

// complete reports whether the whole body was written to the connection.
func (u *upload) complete() bool {
	if u == nil {
		return true
	}
	err := u.outcome.Load()
	return err != nil && *err == nil
}

// uploadReader is a body that reports its progress. A client reads the next part when it has written the previous one.
type uploadReader struct {
	body   io.Reader
	upload *upload
}

func (r *uploadReader) Read(p []byte) (int, error) {
	r.upload.move()
	return r.body.Read(p[:min(len(p), uploadPart)])
}

// cutOffLog reports the deliveries that one handler has accepted without their whole body, at most one a minute.
type cutOffLog struct {
	mu       sync.Mutex
	loggedAt time.Time // guarded by mu
	unlogged int       // the deliveries since then; guarded by mu
}

func (l *cutOffLog) report(log *zerolog.Logger, h *inbox.Handler, id inbox.DeliveryID) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if time.Since(l.loggedAt) < time.Minute {
		l.unlogged++
		return
	}

	log.Warn().Str("handler", h.Name).Stringer("delivery", id).Int("unlogged", l.unlogged).
		Msg("the handler has accepted a delivery without reading its whole body; if it needs the body, " +
			"let it read before it answers, and replay the delivery")
	l.loggedAt = time.Now()
	l.unlogged = 0
}
