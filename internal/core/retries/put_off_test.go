package retries_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestANamedTimeHoldsUpNoOtherEvent: the app puts an invoice off until it has the checkout, which comes later.
func TestANamedTimeHoldsUpNoOtherEvent(t *testing.T) {
	t.Parallel()
	for _, delay := range []time.Duration{time.Second, 3 * time.Second, 8 * time.Second, 30 * time.Second, time.Hour} {
		for seed := *firstSeed; seed < *firstSeed+runsPerApp; seed++ {
			s := &scenario{random: rand.New(rand.NewPCG(seed, 11)), passAfter: soon, retryAt: delay}
			checkout := &event{at: s.between(0, 4*time.Second), kind: "created"}
			s.events = []*event{{version: 1, parent: checkout}, checkout}
			w := newWorld(s, seed)
			if o := w.runInboxd(); o.missing+o.tooEarly > 0 || w.began[checkout] > 10*time.Second {
				t.Errorf("a delay of %s, seed %d: the checkout came at %s; %d events are missing, and %d came too early",
					delay, seed, w.began[checkout], o.missing, o.tooEarly)
			}
		}
	}
}

func TestShortDelaysDoNotUseUpTheRetries(t *testing.T) {
	t.Parallel()
	strict := &inbox.Handler{Backoff: connected.Backoff}
	for name, test := range map[string]struct {
		handler     *inbox.Handler
		retryCount  int
		asked, want time.Duration
	}{
		"the tenth retry":       {connected, 9, 3 * time.Second, 3 * time.Second},
		"the eleventh":          {connected, 10, 3 * time.Second, time.Hour},
		"a longer time":         {connected, 10, 48 * time.Hour, 48 * time.Hour},
		"without pass_rejected": {strict, 10, 3 * time.Second, 3 * time.Second},
	} {
		r := &inbox.Result{
			RetryCount: test.retryCount, Verdict: inbox.VerdictRetry, Class: inbox.ClassResult,
			Delay: test.asked, AskedFor: test.asked,
		}
		if got := retries.Delay(test.handler, r); got != test.want {
			t.Errorf("%s: Delay = %s, want %s", name, got, test.want)
		}
	}
}

// TestFewRetriesLimitTheCalls: a key gets an event every 3 s, and its first one always fails.
func TestFewRetriesLimitTheCalls(t *testing.T) {
	t.Parallel()
	for _, status := range []int{400, 500, 502, hangs} {
		for _, retryCount := range []int{1, 5, retries.FewestForExtra - 1} {
			s := &scenario{passAfter: soon, fewRetries: retryCount, drawn: true}
			bad := &event{bad: status}
			s.events = []*event{bad}
			for n := 1; n < 200; n++ {
				s.events = append(s.events, &event{at: time.Duration(n) * 3 * time.Second, version: n})
			}
			longest := 15 * time.Second
			if status != 400 && status != 500 {
				longest = 2 * time.Minute
			}

			w := newWorld(s, *firstSeed)
			if o := w.runInboxd(); len(w.runs[bad]) != retryCount+1 || o.missing > 0 || o.behindBad > longest {
				t.Errorf("status %d, %d retries: %d calls, %d missing, %s", status, retryCount, len(w.runs[bad]), o.missing,
					o.String())
			}
		}
	}
}

// TestFewRetriesKeepTheOrderAfterOneFailure: the first retry is due just after pass_after, and serves as the check.
func TestFewRetriesKeepTheOrderAfterOneFailure(t *testing.T) {
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+runsPerApp; seed++ {
		s := &scenario{passAfter: soon, fewRetries: 3}
		s.events = []*event{{failsOnce: true}, {at: time.Second, version: 1}}
		w := newWorld(s, seed)
		if o := w.runInboxd(); o.missing+w.outOfOrder > 0 {
			t.Errorf("seed %d: %d missing, %d out of order", seed, o.missing, w.outOfOrder)
		}
	}
}

// TestFewRetriesKeepTheOrderThroughARestart: the app refuses connections, so its attempts aren't calls.
func TestFewRetriesKeepTheOrderThroughARestart(t *testing.T) {
	t.Parallel()
	s := &scenario{passAfter: soon, fewRetries: 9, status: refused, failsAfter: quickly, up: 90 * time.Second}
	s.events = []*event{{}, {at: 100 * time.Second, version: 1}}
	w := newWorld(s, *firstSeed)
	if o := w.runInboxd(); o.missing+w.outOfOrder > 0 {
		t.Errorf("%d missing, %d out of order", o.missing, w.outOfOrder)
	}
}
