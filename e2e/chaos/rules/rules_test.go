//go:build system

// Package rules_test runs the health rules for a handler, as pure functions, over simulated histories.
package rules_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/chaos/internal/judge"
	"github.com/inboxd/inboxd/internal/inbox"
)

var seeds = flag.Uint64("seeds", 2000, "the number of histories")

// onset is the second at which the fault begins. A message arrives then.
const onset = 100

type plan struct {
	handler inbox.Handler
	ordered bool
	gap     int // the seconds between messages; 0 for a single message
	fault   fault
	length  int // of the fault, in seconds
}

func (p plan) String() string {
	return fmt.Sprintf("%s for %d s, a message every %d s, ordered %t, timeout %s, backoff %s",
		p.fault.name, p.length, p.gap, p.ordered, p.handler.Timeout, p.handler.Backoff.Base)
}

type fault struct {
	name  string
	react func(*world, *delivery) judge.Result // nil if no attempt is made
}

func when(name string, result judge.Result, applies func(*world, *delivery) bool) fault {
	return fault{name, func(w *world, d *delivery) judge.Result {
		if applies(w, d) {
			return result
		}
		return judge.Accepted
	}}
}

func always(*world, *delivery) bool    { return true }
func first(_ *world, d *delivery) bool { return d.received == onset }

var (
	down     = when("503", judge.Unavailable, always)
	rejects  = when("500", judge.Rejected, always)
	hangs    = when("a hang", judge.Hung, always)
	stall    = fault{name: "no attempts"}
	inTurns  = when("15 of 20 fail", judge.Rejected, func(w *world, _ *delivery) bool { return w.attempts%20 < 15 })
	mostKeys = when("3 of 4 keys fail", judge.Rejected, func(_ *world, d *delivery) bool { return d.id%keys > 0 })
	oneKey   = when("1 of 4 keys fails", judge.Rejected, func(_ *world, d *delivery) bool { return d.id%keys == 0 })
	flaky    = when("a few fail", judge.Unavailable, func(w *world, _ *delivery) bool { return w.random.IntN(5) == 0 })
	retried  = when("first attempts fail", judge.Rejected, func(_ *world, d *delivery) bool { return d.failures == 0 })
	oneBad   = when("a bad message", judge.Rejected, first)
	longJob  = when("a long job", judge.Extended, first)

	defaultBackoff = inbox.Backoff{Base: 5 * time.Second, Cap: time.Hour}
)

// during adds a second fault, which begins 90 s after the first.
func during(a, b fault) fault {
	return fault{a.name + ", then " + b.name, func(w *world, d *delivery) judge.Result {
		if result := a.react(w, d); result != judge.Accepted || w.now < onset+90 {
			return result
		}
		return b.react(w, d)
	}}
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func TestRandomHistories(t *testing.T) {
	t.Parallel()
	for seed := range *seeds {
		r := rand.New(rand.NewPCG(seed, 0))
		p := plan{ordered: r.IntN(3) == 0, gap: pick(r, 0, 3, 5, 10, 25, 70), length: pick(r, 10, 40, 60+r.IntN(90), 400)}
		p.fault = pick(r, down, rejects, hangs, stall, inTurns, mostKeys, oneKey, flaky, retried, oneBad, longJob,
			during(pick(r, oneBad, oneKey, flaky), pick(r, down, rejects, mostKeys)))
		p.handler.Timeout = seconds(pick(r, 5, 10, 30, 55))
		p.handler.Backoff = pick(r, defaultBackoff, defaultBackoff, inbox.Backoff{Base: seconds(2), Cap: seconds(15)},
			inbox.Backoff{Base: 2 * time.Minute, Cap: 5 * time.Minute})
		w := play(p, r)
		if v := judge.Judge(&w.history); len(v.Violations) > 0 {
			t.Errorf("seed %d: %s: %v\nfailing: %v, alerts: %v", seed, p, v.Violations, w.failing, w.history.Alerts)
		}
	}
}

// TestDeadlines holds the default settings to the manual's times, which are tighter than the judge's.
func TestDeadlines(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		plan
		failingBy int // seconds after the onset; 0 if there must be no page
	}{
		{plan{fault: down, length: 300}, 15},
		{plan{fault: down, length: 300, gap: 1}, 25},
		{plan{fault: rejects, length: 300, gap: 10}, 45},
		{plan{fault: hangs, length: 300}, 45},
		{plan{fault: stall, length: 300}, 70},
		{plan{fault: inTurns, length: 300, gap: 1}, 60},
		{plan{fault: mostKeys, length: 300, gap: 1, ordered: true}, 45},
		{plan{fault: down, length: 40}, 0},
		{plan{fault: down, length: 40, gap: 1}, 0},
		{plan{fault: longJob, length: 180}, 0},
		{plan{fault: oneBad, length: 400, gap: 5, ordered: true}, 0},
		{plan{fault: oneKey, length: 300, gap: 2}, 0},
		{plan{fault: retried, length: 300, gap: 2}, 0},
	} {
		test.handler = inbox.Handler{Timeout: 30 * time.Second, Backoff: defaultBackoff}
		for seed := range uint64(20) {
			w := play(test.plan, rand.New(rand.NewPCG(seed, 0)))
			alerts := w.history.Alerts
			page := slices.IndexFunc(alerts, func(a judge.Alert) bool { return a.Severity == judge.Critical })
			if test.failingBy == 0 {
				if page >= 0 {
					t.Errorf("seed %d: %s: the alerts are %v, want no page", seed, test.plan, alerts)
				}
				continue
			}
			if page != 0 || alerts[0].At > seconds(onset+120) {
				t.Errorf("seed %d: %s: the alerts are %v, want a page first, within two minutes", seed, test.plan, alerts)
			}
			if !slices.ContainsFunc(w.failing, func(s judge.Span) bool {
				return s.From <= seconds(onset+test.failingBy) && s.To >= seconds(onset+test.length-10)
			}) {
				t.Errorf("seed %d: %s: it is failing in %v, want from %d s after the onset until the repair",
					seed, test.plan, w.failing, test.failingBy)
			}
		}
	}
}
