package forward

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/handlererr"
	"github.com/inboxd/inboxd/receiver"
)

// TestFunctionSaysWhatItMeans: the function's error determines whether and when the delivery is retried.
func TestFunctionSaysWhatItMeans(t *testing.T) {
	t.Parallel()
	locked := errors.New("the order is locked")
	after := func(d time.Duration) error { return handlererr.With(locked, handlererr.Choice{Delay: d}) }
	never := fmt.Errorf("pay: %w", receiver.Permanent(locked))
	for _, tt := range []struct {
		name    string
		err     error
		verdict inbox.Verdict
		delay   time.Duration
	}{
		{"nothing is wrong", nil, inbox.VerdictDone, 0},
		{"any error", locked, inbox.VerdictRetry, time.Second},
		{"one that says when", fmt.Errorf("pay: %w", after(time.Hour)), inbox.VerdictRetry, time.Hour},
		{"in a month", after(30 * 24 * time.Hour), inbox.VerdictRetry, 7 * 24 * time.Hour},
		{"in the past", after(-time.Hour), inbox.VerdictRetry, time.Second},
		{"a delay of receiver", receiver.RetryAfter(time.Hour, locked), inbox.VerdictRetry, time.Hour},
		{"one that no retry can cure", never, inbox.VerdictPermanent, time.Second},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := New(Config{Logger: zerolog.Nop(), Functions: map[string]Function{
				"pay": func(context.Context, string, inbox.Result, *inbox.Message) error { return tt.err },
			}})
			backoff := inbox.Backoff{Base: time.Second, Cap: time.Minute}
			h := &inbox.Handler{URL: "func:pay", Timeout: time.Second, Backoff: backoff}
			r := f.Forward(t.Context(), h, "shop", inbox.Claim{}, &inbox.Message{})
			if r.Verdict != tt.verdict || r.Delay != tt.delay {
				t.Errorf("Forward = %v after %s, want %v after %s", r.Verdict, r.Delay, tt.verdict, tt.delay)
			}
			if tt.err != nil && !errors.Is(tt.err, locked) {
				t.Errorf("%v hides its cause", tt.err)
			}
		})
	}
}
