package forward

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/egress"
)

// progress tracks how far a request got, so that its failure can be explained.
type progress struct {
	hooks     httptrace.ClientTrace
	connected atomic.Bool           // a connection was established, so the request may have been sent
	answered  atomic.Bool           // the first byte of a response arrived
	handshake atomic.Pointer[error] // the error of a failed TLS handshake
}

// trace returns the hooks that update x during a request. scheme is the scheme of the request's URL.
func (x *progress) trace(scheme string) *httptrace.ClientTrace {
	x.hooks.GotConn = func(httptrace.GotConnInfo) { x.connected.Store(true) }
	x.hooks.GotFirstResponseByte = func() { x.answered.Store(true) }
	if scheme == "https" {
		x.hooks.TLSHandshakeDone = func(_ tls.ConnectionState, err error) {
			if err != nil {
				x.handshake.Store(&err)
			}
		}
	}
	return &x.hooks
}

// failed fills in r for a request that got no response. ctx is the processor's context, and limited is the request's
// context, which is derived from it.
func (x *progress) failed(ctx, limited context.Context, err error, timeout time.Duration, r *inbox.Result) {
	r.Unreached = !x.connected.Load()
	switch {
	case ctx.Err() != nil && !x.connected.Load():
		r.Verdict = inbox.VerdictRelease
	case ctx.Err() != nil:
		r.Class = inbox.ClassConnection
		r.Cause.Short = "stopped while waiting for the answer"
		r.Error = r.Cause.Short + "; the handler may have received the message"
	case errors.Is(context.Cause(limited), errTimeout):
		r.Class = inbox.ClassTimeout
		r.Error = fmt.Sprintf("no connection within %v", timeout)
		if x.connected.Load() {
			r.Error = fmt.Sprintf("no answer within %v", timeout)
			r.Cause = inbox.FailureCause{Kind: inbox.FailureNoAnswer, Timeout: timeout}
		}
		r.Cause.Short = r.Error
	default:
		x.explain(err).fill(r)
	}
}

// explanation describes an error for the operator.
type explanation struct {
	class inbox.Class
	text  string
	short string // the text without addresses and advice; "" if it has none
}

func (e explanation) fill(r *inbox.Result) {
	r.Class = e.class
	r.Error = inbox.ErrorText(e.text)
	r.Cause = inbox.FailureCause{Short: e.short}
}

func connectionFailure(text string) explanation {
	return explanation{class: inbox.ClassConnection, text: text}
}

// explain classifies and describes the error of a request that got no valid response. It builds the text only from
// parts that are known to be safe. An error from net/http may quote what the server sent, which may contain the URL or
// the payload.
func (x *progress) explain(err error) explanation {
	if known, ok := explainDial(err); ok {
		return known
	}

	if failed := x.handshake.Load(); failed != nil {
		op, network := errors.AsType[*net.OpError](*failed)
		if network && strings.HasSuffix(op.Op, " error") {
			// crypto/tls uses "remote error" and "local error" for TLS alerts, which are not network errors.
			network = false
		}
		if timeout, ok := errors.AsType[net.Error](*failed); ok && timeout.Timeout() {
			network = true
		}

		if !network && !errors.Is(*failed, io.EOF) && !errors.Is(*failed, io.ErrUnexpectedEOF) {
			return explanation{class: inbox.ClassTLS, text: (*failed).Error(), short: innermost(*failed).Error()}
		}
		return connectionFailure("the connection broke during the TLS handshake")
	}

	if known, ok := explainNetwork(err); ok {
		return known
	}
	switch {
	case !x.connected.Load():
		return connectionFailure("no connection")
	case x.answered.Load():
		return connectionFailure("the answer was incomplete or not valid HTTP")
	}
	return connectionFailure("the connection was closed before an answer")
}

// explainDial describes an error from the egress policy or the proxy. It reports false for any other error.
func explainDial(err error) (explanation, bool) {
	if denied, ok := errors.AsType[*egress.DeniedError](err); ok {
		return explanation{class: inbox.ClassRefused, text: denied.Error()}, true
	}
	if proxy, ok := errors.AsType[*egress.ProxyError](err); ok {
		return connectionFailure(proxy.Error()), true
	}
	return explanation{}, false
}

// explainNetwork describes a dial, DNS or socket error. It reports false for any other error.
func explainNetwork(err error) (explanation, bool) {
	if known, ok := explainDial(err); ok {
		return known, true
	}
	if dns, ok := errors.AsType[*net.DNSError](err); ok {
		return explanation{class: inbox.ClassConnection, text: "lookup " + dns.Name + ": " + dns.Err, short: dns.Err}, true
	}
	if op, ok := errors.AsType[*net.OpError](err); ok {
		text := op.Op
		if op.Addr != nil {
			text += " " + op.Addr.String()
		}
		short := innermost(op).Error()
		return explanation{class: inbox.ClassConnection, text: text + ": " + short, short: short}, true
	}
	return explanation{}, false
}

// innermost returns the last error in a chain of wrapped errors.
func innermost(err error) error {
	for {
		inner := errors.Unwrap(err)
		if inner == nil {
			return err
		}
		err = inner
	}
}
