package doctor

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// causes has what forward gives each error that the tests use. Other errors have no cause.
var causes = map[string]inbox.FailureCause{
	"no answer within 30s":   {Kind: inbox.FailureNoAnswer, Timeout: 30 * time.Second},
	"no answer within 8m0s":  {Kind: inbox.FailureNoAnswer, Timeout: 8 * time.Minute},
	"no answer within 10m0s": {Kind: inbox.FailureNoAnswer, Timeout: 10 * time.Minute},

	"answered 429":            {Kind: inbox.FailureThrottled},
	"answered 429: slow down": {Kind: inbox.FailureThrottled, Short: "answered 429"},

	"answered 503; its Retry-After asks for 10m0s":             {Short: "answered 503", AskedWait: true},
	"answered 429: busy; its Retry-After asks for over 1h0m0s": {Kind: inbox.FailureThrottled, AskedWait: true},

	"dial 192.0.2.7:443: connection refused": {Short: "connection refused"},
	tooLarge:                                 {Kind: inbox.FailureUnfit},

	answeredOK:    {Kind: inbox.FailureUnclearAnswer, Short: "answered 200 with an unexpected body", Answer: 1},
	answeredEmpty: {Kind: inbox.FailureUnclearAnswer, Short: "answered 200 with an unexpected body", Answer: 2},
	answeredFail:  {Kind: inbox.FailureStatedAnswer},
}

const (
	tooLarge      = "the queue refuses the message: it is too large"
	answeredOK    = "answered 200 with the text ok; the provider expects success"
	answeredEmpty = "answered 200 with an empty body; the provider expects success"
	answeredFail  = "answered 200 with the text fail; the provider expects success"
)

// findingsAfter returns each kind of finding that quotes a handler's failure.
func findingsAfter(t *testing.T, timeout time.Duration, failure string) (found []inbox.Finding) {
	t.Helper()
	type backlog = map[inbox.Status]inbox.Count
	failed, works := backlog{inbox.Failed: {N: 2}}, inbox.Activity{At: ago(1), DoneAt: ago(1), Recent: "-+"}
	cause := causes[failure]
	breaker := &inbox.OpenBreaker{Reason: failure, Cause: cause}
	for kind, state := range map[string]struct {
		stats    inbox.HandlerStats
		activity inbox.Activity
	}{
		"deliveries_failed": {inbox.HandlerStats{Backlog: failed}, works},
		"deliveries_parked": {inbox.HandlerStats{Backlog: backlog{inbox.ManualRequired: {N: 1}}}, works},
		"handler_behind":    {inbox.HandlerStats{Backlog: failed, OldestDue: ago(99)}, works},
		"handler_failing":   {stats: inbox.HandlerStats{Backlog: failed}},
		"breaker_open":      {stats: inbox.HandlerStats{Backlog: failed, OpenBreaker: breaker}},
	} {
		state.stats.HandlerID = 1
		h := &inbox.Handler{ID: 1, Name: "app", Timeout: timeout, CheckAnswer: true}
		judge := Judge{Handlers: []*inbox.Handler{h}, Vitals: &inbox.Vitals{
			At: now, Handlers: []inbox.HandlerStats{state.stats},
			Activity: map[int64]inbox.Activity{1: state.activity},
			Failures: []inbox.LatestFailure{
				{HandlerID: 1, Status: inbox.Failed, Error: failure, Cause: cause, Next: now.Add(time.Minute)},
				{HandlerID: 1, Status: inbox.ManualRequired, Error: inbox.TooOld + failure, Cause: cause},
			},
		}}
		f := judge.Assess(nil)[0].Findings[0]
		if f.Kind != kind {
			t.Fatalf("the finding is %s, want %s", f.Kind, kind)
		}
		found = append(found, f)
	}
	return found
}

func TestAdviceFitsTheFailure(t *testing.T) {
	t.Parallel()
	const usual = 30 * time.Second
	for _, test := range []struct {
		failure    string
		timeout    time.Duration
		says, omit string
	}{
		{"no answer within 30s", usual, "may have done the work", "--concurrency"},
		{"no answer within 30s", usual, "inboxd handlers change app --timeout 60s", "--rate-limit"},
		{"no answer within 30s", time.Minute, "may have done the work", "--timeout"}, // it was raised since
		{"no answer within 8m0s", 8 * time.Minute, "--timeout 600s", "--rate-limit"},
		{"no answer within 10m0s", 10 * time.Minute, "may have done the work", "--timeout"},
		{"no connection within 30s", usual, "", "done the work"},
		{"no token from auth.example: no answer within 10s", usual, "", "done the work"},
		{"answered 429", usual, "inboxd handlers change app --rate-limit RATE", "you fix the handler"},
		{"answered 429: slow down", usual, "--rate-limit", "raise its limit"},
		{"answered 429", usual, "only certain messages", "--timeout"},
		{tooLarge, usual, "transform", "You can also retry"},
		{"no answer within 20s", 20 * time.Second, "", "done the work"}, // the words alone count for nothing
		{"answered 500: the bank answered 429", usual, "", "--rate-limit"},
	} {
		for _, f := range findingsAfter(t, test.timeout, test.failure) {
			advice := f.Effect + " " + strings.Join(f.Commands, "; ")
			if !strings.Contains(advice, test.says) || strings.Contains(advice, test.omit) {
				t.Errorf("after %q, %s says %q, want %q without %q", test.failure, f.Kind, advice, test.says, test.omit)
			}
		}
	}
}

func TestAnAskedWaitIsNamed(t *testing.T) {
	t.Parallel()
	const command = "inboxd replay --failed --handler app"
	for failure, wait := range map[string]string{
		"answered 503; its Retry-After asks for 10m0s":             "10m0s",
		"answered 429: busy; its Retry-After asks for over 1h0m0s": "over 1h0m0s",
		"answered 503": "",
	} {
		for _, f := range findingsAfter(t, time.Minute, failure) {
			// A parked delivery waits for no time, and a handler that is behind has due ones.
			waits := wait != "" && f.Kind != "deliveries_parked" && f.Kind != "handler_behind"
			named := strings.Contains(f.Effect, "obeys the app's Retry-After") && strings.Contains(f.Problem, wait)
			if named != waits {
				t.Errorf("after %q, %s says %q", failure, f.Kind, f.Effect)
			}
			hasTime := strings.Contains(f.Effect, "until "+formatTime(now.Add(time.Minute)))
			if waits && (!hasTime || strings.Contains(f.Effect, "backoff") || !slices.Contains(f.Commands, command)) {
				t.Errorf("%s says %q with %q, want the time and the command, and no backoff", f.Kind, f.Effect, f.Commands)
			}
		}
	}
}

// A slow event is in flight most of the time, and the vitals then have no failure to quote.
func TestAdviceWhileARetryIsInFlight(t *testing.T) {
	t.Parallel()
	stats := inbox.HandlerStats{HandlerID: 1, Backlog: map[inbox.Status]inbox.Count{inbox.Processing: {N: 1}}}
	judge := Judge{Handlers: []*inbox.Handler{{ID: 1, Name: "app", Timeout: time.Minute}}, Vitals: &inbox.Vitals{
		At: now, Handlers: []inbox.HandlerStats{stats},
		Activity: map[int64]inbox.Activity{1: {At: ago(1), Recent: "--"}},
		Counts:   tally.Counts{Progress: map[int64]tally.Progress{1: {Retrying: 1}}},
	}}
	f := judge.Assess(nil)[0].Findings[0]
	if f.Kind != "handler_failing" || !strings.Contains(f.Effect, "raise its timeout") {
		t.Errorf("%s says %q, want handler_failing with advice on the timeout", f.Kind, f.Effect)
	}
}

func TestAdviceForABacklogWith429(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		failed int64
		recent string
		rate   float64
		want   string
	}{
		{1, "-+", 0, "--concurrency"},
		{2, "--++++++++++++++++++", 0, "--concurrency"},
		{5, "-+++-+++-+++-+++-+++", 0, "set the handler's rate limit"},
		{5, "-+++-+++-+++-+++-+++", 0.15, "rate limit is 0.15"},
	} {
		backlog := map[inbox.Status]inbox.Count{inbox.Failed: {N: test.failed}}
		stats := inbox.HandlerStats{HandlerID: 1, Backlog: backlog, OldestDue: ago(99)}
		h := &inbox.Handler{ID: 1, Name: "app", Concurrency: 1, RateLimit: test.rate}
		judge := Judge{Handlers: []*inbox.Handler{h}, Vitals: &inbox.Vitals{
			At: now, Handlers: []inbox.HandlerStats{stats},
			Activity: map[int64]inbox.Activity{1: {At: ago(1), DoneAt: ago(1), Recent: test.recent}},
			Failures: []inbox.LatestFailure{
				{HandlerID: 1, Status: inbox.Failed, Error: "answered 429", Cause: causes["answered 429"]},
			},
		}}
		f := judge.Assess(nil)[0].Findings[0]
		advice := f.Effect + " " + strings.Join(f.Commands, "; ")
		if f.Kind != "handler_behind" || !strings.Contains(advice, test.want) {
			t.Errorf("%+v: %s says %q", test, f.Kind, advice)
		}
	}
}

// The vitals look at few deliveries, so in a large backlog they may have no failure to quote.
func TestNoEmptyFailureIsQuoted(t *testing.T) {
	t.Parallel()
	for _, f := range findingsAfter(t, time.Minute, "") {
		quotesNothing := strings.HasSuffix(f.Problem, ":.") || strings.Contains(f.Effect, ": .")
		if quotesNothing && f.Kind != "breaker_open" { // a breaker has its own reason
			t.Errorf("%s: %s %s", f.Kind, f.Problem, f.Effect)
		}
	}
}
