package forward

import (
	"context"
	"fmt"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/providers"
)

func TestCausesOfFailures(t *testing.T) {
	t.Parallel()
	refused := &net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	unanswered := func(connected bool, err error) (r inbox.Result) {
		limited, cancel := context.WithCancelCause(t.Context())
		cancel(err)

		var x progress
		x.connected.Store(connected)
		x.failed(t.Context(), limited, err, time.Minute, &r)
		return r
	}
	var challenged inbox.Result
	judgeChallenge("Vercel", 429, &challenged)

	for _, c := range []struct {
		got  inbox.Result
		want inbox.FailureCause
	}{
		{
			unanswered(true, errTimeout),
			inbox.FailureCause{Kind: inbox.FailureNoAnswer, Short: "no answer within 1m0s", Timeout: time.Minute},
		},
		{unanswered(false, errTimeout), inbox.FailureCause{Short: "no connection within 1m0s"}},
		{unanswered(false, refused), inbox.FailureCause{Short: syscall.ECONNREFUSED.Error()}},
		{challenged, inbox.FailureCause{Short: "a firewall (Vercel) has answered 429 with a challenge"}},
		{failedWrite(t.Context(), inbox.Result{}, refused), inbox.FailureCause{Short: syscall.ECONNREFUSED.Error()}},
		{
			failedWrite(t.Context(), inbox.Result{}, fmt.Errorf("%w: it is too large", queue.ErrRefused)),
			inbox.FailureCause{Kind: inbox.FailureUnfit, Short: queue.ErrRefused.Error()},
		},
	} {
		if c.got.Cause != c.want {
			t.Errorf("%s: the cause is %+v, want %+v", c.got.Error, c.got.Cause, c.want)
		}
	}
}

func TestCausesOfWrongAnswers(t *testing.T) {
	t.Parallel()
	causeOf := func(got string, stated bool) inbox.FailureCause {
		var r inbox.Result
		unmasked := func(text []byte) []byte { return text }
		judgeWrongAnswer(&inbox.Handler{}, &providers.WrongAnswer{Got: got, Stated: stated}, unmasked, &r)
		return r.Cause
	}

	ok := causeOf("the text ok", false)
	if ok.Kind != inbox.FailureUnclearAnswer || ok.Short != "answered 200 with an unexpected body" {
		t.Errorf("an unclear answer has the cause %+v", ok)
	}
	if ok != causeOf("the text ok", false) || ok == causeOf("an empty body", false) {
		t.Error("the causes don't tell whether two answers are the same")
	}
	if fail := causeOf("the text fail", true); fail.Kind != inbox.FailureStatedAnswer {
		t.Errorf("a stated failure has the cause %+v", fail)
	}
}
