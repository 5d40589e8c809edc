package processor

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/receiver"
)

// TestDeprecatedCarriers builds the carriers as programs did before they moved to forward.
func TestDeprecatedCarriers(t *testing.T) {
	t.Parallel()
	forwarder := NewForwarder(ForwarderConfig{})
	defer forwarder.Close()
	functions := &Functions{Next: forwarder, Named: map[string]Function{
		"books": func(context.Context, string, inbox.Result, *inbox.Message) error {
			return receiver.Permanent(errors.New("no"))
		},
	}}
	for url, want := range map[string]inbox.Verdict{
		"func:books": inbox.VerdictPermanent, "func:other": inbox.VerdictRelease,
	} {
		h := &inbox.Handler{URL: url, Timeout: time.Minute}
		got := functions.Forward(t.Context(), h, "shop", inbox.Claim{}, &inbox.Message{})
		serves := functions.Serves(h)
		if got.Verdict != want || serves != (url == "func:books") || Check(h) != nil {
			t.Errorf("%s: Forward = %v, want %v; Serves = %t; Check = %v", url, got.Verdict, want, serves, Check(h))
		}
	}
	if err := Check(&inbox.Handler{URL: "no URL"}); err == nil {
		t.Error("Check accepts a handler without a URL")
	}
}
