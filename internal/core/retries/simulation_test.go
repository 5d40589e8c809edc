package retries_test

import (
	"flag"
	"math/rand/v2"
	"testing"
	"time"
)

var firstSeed = flag.Uint64("seed", 1, "the first seed of the random tests")

const runsPerApp = 64

// failingApp describes a kind of app, and what must hold for it. A limit of 0 isn't checked.
type failingApp struct {
	name  string
	build func(s *scenario, keys int)

	stale      int     // in any run
	staleShare float64 // instead of stale: of the twins' stale keys, in all runs together
	staleSoon  float64 // staleShare with a pass_after of 5 s, if it differs
	callShare  float64 // of the twins' calls, at busy apps
	repeats    int     // in any run

	behindBad, elsewhere, afterRecovery time.Duration
}

func outage(status int, failsAfter time.Duration) func(*scenario, int) {
	return func(s *scenario, keys int) { s.addOutage(keys, status, failsAfter) }
}

func masked(failsAfter time.Duration) func(*scenario, int) {
	return func(s *scenario, keys int) {
		s.addOutage(keys, 500, failsAfter)
		s.ignoreAType()
	}
}

// poisoned has 30 bad events at a busy app, and one at a quiet app.
func poisoned(answer int) func(*scenario, int) {
	return func(s *scenario, keys int) {
		s.addKeys(keys, time.Duration(keys)*5*time.Second)
		if keys > 3 {
			s.poison(30, answer)
		} else {
			s.poison(1, answer)
		}
	}
}

func backlog(keys int) (events []*event) {
	for key := range keys {
		events = append(events, &event{key: key, kind: "created"})
	}
	return events
}

// limited has a backlog, and a rate limiter that needs up to ten minutes for it.
func limited(status int, retryAfter ...time.Duration) func(*scenario, int) {
	return func(s *scenario, keys int) {
		s.addKeys(keys, time.Minute)
		s.status, s.retryAfter, s.perMinute = status, pick(s, retryAfter...), len(s.events)/10+2
	}
}

// with changes the set-up of inboxd.
func with(build func(*scenario, int), change func(*scenario)) func(*scenario, int) {
	return func(s *scenario, keys int) {
		build(s, keys)
		change(s)
	}
}

// answersFirst gives the app a job queue with five workers, and at least two seconds between the events of a key.
func answersFirst(s *scenario) {
	s.jobWorkers = 5
	for _, e := range s.events {
		e.at += time.Duration(e.version) * 2 * time.Second
	}
	s.sort()
}

func firstEventsFailOnce(s *scenario, keys int) {
	s.addKeys(keys, time.Duration(keys)*time.Second)
	for _, e := range s.events {
		e.failsOnce = e.version == 0
	}
}

func twoInstances(s *scenario) { s.furtherInstances = 1 }
func latestOnly(s *scenario)   { s.latestOnly = true }

// withoutKeys makes each event an object of its own.
func withoutKeys(s *scenario) {
	s.withoutKeys = true
	for n, e := range s.events {
		e.key = n
	}
}

var failingApps = []failingApp{
	{name: "is down, and answers 500", build: outage(500, quickly), staleShare: 0.04, afterRecovery: time.Minute},
	{name: "is down behind a proxy", build: outage(502, quickly), stale: 1, afterRecovery: time.Minute, callShare: 1},
	{name: "refuses connections", build: outage(refused, quickly), afterRecovery: time.Minute, callShare: 0.5},
	{name: "is down, and fails slowly", build: outage(500, 5*time.Second), staleShare: 0.1, afterRecovery: time.Minute},
	{name: "is down, and hangs", build: outage(hangs, timeout), staleShare: 0.2, afterRecovery: 90 * time.Second},
	{name: "is down, but accepts an ignored type", build: masked(quickly), staleShare: 0.1, afterRecovery: time.Minute},
	{name: "does that, and fails slowly", build: masked(5 * time.Second), staleShare: 0.2, afterRecovery: time.Minute},
	{
		name: "is down, but has accepted one event of each key", callShare: 1.6, afterRecovery: time.Minute,
		build: func(s *scenario, keys int) {
			s.up = s.between(5*time.Minute, 15*time.Minute)
			s.status = 500
			s.failsAfter = quickly
			for n := range 5 * keys {
				e := &event{at: time.Duration(n) * quickly, key: n / 5, version: n, ignored: n%5 == 2}
				s.events = append(s.events, e)
			}
		},
	},
	{
		name: "sends Retry-After", afterRecovery: time.Minute, callShare: 1,
		build: func(s *scenario, keys int) {
			s.addOutage(keys, pick(s, 429, 503), quickly)
			s.retryAfter = pick(s, 10*time.Second, time.Minute, 5*time.Minute)
		},
	},
	{name: "answers some events with 502", build: poisoned(502), behindBad: 3 * time.Minute, elsewhere: time.Minute},
	{name: "answers some events with 410", build: poisoned(410), behindBad: 3 * time.Minute, elsewhere: time.Second},
	{
		name: "answers some events with 503 and Retry-After", behindBad: 3 * time.Minute, elsewhere: time.Minute,
		build: func(s *scenario, keys int) {
			poisoned(503)(s, keys)
			s.status, s.retryAfter = 503, pick(s, 5*time.Second, 30*time.Second)
		},
	},
	{name: "hangs on some events", build: poisoned(hangs), behindBad: 20 * time.Minute, elsewhere: 4 * time.Minute},
	{
		name: "rejects some types", behindBad: 3 * time.Minute, elsewhere: time.Second,
		build: func(s *scenario, keys int) {
			s.addKeys(keys, time.Duration(keys)*5*time.Second)
			s.rejectTypes(0.2 + s.random.Float64()/2)
		},
	},
	{
		name: "rejects a third of a busy key's events", behindBad: time.Minute,
		build: func(s *scenario, _ int) {
			for n := range 120 {
				s.events = append(s.events, &event{at: time.Duration(n) * 5 * time.Second, version: n, kind: "updated"})
			}
			s.change(1.0/3, func(e *event) {
				e.kind = "unknown"
				e.bad = 400
			})
		},
	},
	{
		name: "fails 30 % of its requests at random", staleShare: 0.04, staleSoon: 0.2,
		build: func(s *scenario, keys int) {
			s.addKeys(keys, 400*time.Second)
			s.failing = 0.3
		},
	},
	{
		name: "does that after an outage", staleShare: 0.1,
		build: func(s *scenario, keys int) {
			s.addOutage(keys, 500, quickly)
			s.failing = 0.3
		},
	},
	{
		name: "rejects some types, and is down", staleShare: 0.1, afterRecovery: 5 * time.Minute,
		build: func(s *scenario, keys int) {
			s.addOutage(keys, pick(s, 500, 502, refused), quickly)
			s.rejectTypes(0.3)
		},
	},
	{
		name: "gets children before their parents", behindBad: 4 * time.Minute,
		build: func(s *scenario, keys int) {
			for key := range keys {
				parent := &event{at: s.between(time.Second, 400*time.Second), key: key, kind: "created"}
				child := &event{at: parent.at - time.Second, key: key, version: 1, kind: "paid", parent: parent}
				s.events = append(s.events, parent, child)
			}
			s.sort()
		},
	},
	{
		name: "has one worker, and a backlog", repeats: 3, // of the first ten, which are sent before any answer
		build: func(s *scenario, _ int) { s.events, s.work = backlog(60), s.between(2*time.Second, 4*time.Second) },
	},
	{
		name: "has one worker, which is busy at first", repeats: 15,
		build: func(s *scenario, _ int) {
			s.events, s.work, s.busyFor = backlog(60), s.between(2*time.Second, 4*time.Second), 40*time.Second
		},
	},
	{
		name: "has many slow workers, and a backlog", elsewhere: 7 * time.Minute, // ten slots need six minutes
		build: func(s *scenario, _ int) {
			s.events = backlog(200)
			s.slowness = 18 * time.Second
		},
	},
	{
		name: "has one worker, and two instances", repeats: 26,
		build: with(func(s *scenario, _ int) {
			s.events = backlog(60)
			s.work = 4 * time.Second
		}, twoInstances),
	},
	{
		name: "has many slow workers, and stalls", elsewhere: 5 * time.Minute, afterRecovery: 5 * time.Minute,
		build: func(s *scenario, _ int) {
			s.events, s.slowness = backlog(200), s.between(12*time.Second, 25*time.Second)
			for n, e := range s.events {
				e.at = time.Duration(n) * 4 * time.Second
			}
			s.down = time.Minute
			s.up = time.Minute + 45*time.Second
			s.status = hangs
		},
	},
	{name: "limits its rate with 429", build: limited(429, 0, 5*time.Second, time.Minute), elsewhere: 20 * time.Minute},
	{
		name: "limits its rate with 503", build: limited(503, 0, 5*time.Second, time.Minute),
		staleShare: 0.1, elsewhere: 20 * time.Minute,
	},
	{name: "is down, without keys", build: with(outage(500, quickly), withoutKeys), afterRecovery: time.Minute},
	{
		name: "is down behind a proxy, without keys", build: with(outage(502, quickly), withoutKeys),
		afterRecovery: time.Minute, callShare: 1,
	},
	{
		name: "is down behind a proxy, with two instances", build: with(outage(502, quickly), twoInstances),
		stale: 1, afterRecovery: time.Minute, callShare: 1,
	},
	{
		name: "hangs on some events, with two instances", build: with(poisoned(hangs), twoInstances),
		behindBad: 20 * time.Minute, elsewhere: 4 * time.Minute,
	},
	{
		name: "rejects some states, with latest_only", build: with(poisoned(500), latestOnly),
		behindBad: time.Minute, elsewhere: time.Second, repeats: 30 * 8, // one for each regular retry
	},
	{
		name: "answers first, and fails each key's first event once", build: with(firstEventsFailOnce, answersFirst),
		staleShare: 0.02, elsewhere: 20 * time.Second, // an event that comes just after the retry finds its lane empty
	},
	{
		name: "answers first, and refuses connections", build: with(outage(refused, quickly), answersFirst),
		afterRecovery: time.Minute,
	},
	{
		name: "answers first, and is down with 500", build: with(outage(500, quickly), answersFirst),
		staleShare: 0.04, afterRecovery: time.Minute,
	},
}

// TestFailingApps runs the rules against simulated apps, and beside each a twin that its provider feeds directly. Every
// fourth app is busy, with 80 keys. The others have one to three. With -v, it prints the figures.
func TestFailingApps(t *testing.T) { withEachPassAfter(t, testFailingApps) }

// withEachPassAfter runs a test with the default of pass_after, and with the value that connect sets.
func withEachPassAfter(t *testing.T, test func(*testing.T, time.Duration)) {
	t.Parallel()
	for _, passAfter := range []time.Duration{45 * time.Second, soon} {
		t.Run(passAfter.String(), func(t *testing.T) {
			t.Parallel()
			test(t, passAfter)
		})
	}
}

const soon = 5 * time.Second

func testFailingApps(t *testing.T, passAfter time.Duration) {
	for _, app := range failingApps {
		if passAfter == soon && app.staleSoon > 0 {
			app.staleShare = app.staleSoon
		}
		t.Run(app.name, func(t *testing.T) {
			t.Parallel()
			var ours, twins outcome
			for seed := *firstSeed; seed < *firstSeed+runsPerApp; seed++ {
				s := &scenario{random: rand.New(rand.NewPCG(seed, 0))}
				keys := []int{80, 1, 2, 3}[seed%4]
				s.passAfter = passAfter
				app.build(s, keys)
				got := newWorld(s, seed).runInboxd()
				twin := newWorld(s, seed).runTwin()
				if s.status != refused { // a message's pause
					got.afterRecovery -= (s.up - s.down) / 3
				}
				app.check(t, seed, got)
				if keys <= 3 {
					got.calls, twin.calls = 0, 0
				}
				ours.add(got)
				twins.add(twin)
			}
			t.Logf("inboxd: %s", ours.String())
			t.Logf("twins:  %s", twins.String())
			if app.staleShare > 0 && float64(ours.stale) > app.staleShare*float64(twins.stale) {
				t.Errorf("%d keys end stale, want at most %g of the twins' %d", ours.stale, app.staleShare, twins.stale)
			}
			if app.callShare > 0 && float64(ours.calls) > app.callShare*float64(twins.calls) {
				t.Errorf("%d calls, want at most %g of the twins' %d", ours.calls, app.callShare, twins.calls)
			}
		})
	}
}

func (app *failingApp) check(t *testing.T, seed uint64, o outcome) {
	t.Helper()
	over := func(got, limit time.Duration) bool { return limit > 0 && got > limit }
	switch {
	case o.missing > 0, o.tooEarly > 0:
		t.Errorf("seed %d: %d good events are missing, and %d came before their time", seed, o.missing, o.tooEarly)
	case o.stale > app.stale && app.staleShare == 0, o.repeats > app.repeats,
		over(o.behindBad, app.behindBad), over(o.elsewhere, app.elsewhere), over(o.afterRecovery, app.afterRecovery):
		t.Errorf("seed %d is beyond a limit: %s", seed, o.String())
	}
}
