package retries_test

import (
	"cmp"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// addBacklog adds events that all wait at the start, each key's first one first.
func (s *scenario) addBacklog(keys, perKey int) {
	for n := range keys * perKey {
		s.events = append(s.events, &event{key: n % keys, version: n / keys})
	}
}

// addPairs adds new keys with two events for 90 s.
func (s *scenario) addPairs(every time.Duration, childFirst bool) {
	for at := time.Duration(0); at < 90*time.Second; at += every {
		first := &event{at: at, key: len(s.events)}
		second := &event{at: at + time.Second, key: len(s.events), version: 1}
		if childFirst {
			first.parent = second
		}
		s.events = append(s.events, first, second)
	}
	s.sort()
}

// runRising runs an app that gets 1,500 events a minute from ten slots.
func runRising(build func(*scenario), maxConcurrency int) (*world, outcome) {
	s := &scenario{
		random: rand.New(rand.NewPCG(*firstSeed, 8)), passAfter: soon, maxConcurrency: maxConcurrency,
		slowness: 400 * time.Millisecond, ignoringTakes: 30 * time.Millisecond, status: 500,
	}
	build(s)
	w := newWorld(s, *firstSeed)
	return w, w.runInboxd()
}

func TestAUsedUpQuotaKeepsTheOrder(t *testing.T) {
	t.Parallel()
	for name, build := range map[string]func(*scenario){
		"many keys":          func(s *scenario) { s.addBacklog(900, 4) },
		"few keys":           func(s *scenario) { s.addBacklog(30, 100) },
		"it answers 503":     func(s *scenario) { s.addBacklog(100, 30); s.status = 503 },
		"it answers 400":     func(s *scenario) { s.addBacklog(100, 30); s.status = 400 },
		"hardly enough keys": func(s *scenario) { s.addBacklog(15, 200) },
		"two instances": func(s *scenario) {
			s.addBacklog(900, 6)
			s.furtherInstances = 1
			s.perMinute = 3400
		},
		"after the backlog": func(s *scenario) { s.addBacklog(400, 3); s.addPairs(100*time.Millisecond, false) },
		"it asks for time": func(s *scenario) {
			s.addBacklog(100, 30)
			s.status = 429
			s.retryAfter = 20 * time.Second
		},
		"most types need none": func(s *scenario) {
			s.addBacklog(900, 10)
			s.change(0.7, func(e *event) { e.ignored = true })
		},
	} {
		w, o := runRising(func(s *scenario) { s.perMinute = 1700; build(s) }, 64)
		failed := (o.calls - len(w.events)) / (1 + w.furtherInstances)
		if failed == 0 || failed > 200 || w.outOfOrder+o.missing+o.tooEarly > 0 {
			t.Errorf("%s: %d failures at each instance, %d events out of order, %d missing, and %d too early",
				name, failed, w.outOfOrder, o.missing, o.tooEarly)
		}
	}
}

// TestWhatLooksLikeAQuotaCostsOnlyTheLead, and at most one pause of a message.
func TestWhatLooksLikeAQuotaCostsOnlyTheLead(t *testing.T) {
	t.Parallel()
	for name, build := range map[string]func(*scenario){
		"children after a small backlog": func(s *scenario) { s.addBacklog(500, 1); s.addPairs(time.Second/4, true) },
		"children after a large backlog": func(s *scenario) { s.addBacklog(3000, 1); s.addPairs(time.Second/4, true) },
		"a run of children": func(s *scenario) {
			s.addBacklog(800, 2)
			for key := 500; key < 800; key++ {
				s.events[key].parent = s.events[key+800]
			}
		},
		"a run of bad events": func(s *scenario) {
			s.addBacklog(1200, 1)
			for _, e := range s.events[600:900] {
				e.bad = 500
			}
		},
	} {
		_, got := runRising(build, 64)
		_, fixed := runRising(build, 0)
		if got.missing > 0 || got.behindBad > fixed.behindBad+soon || got.elsewhere > fixed.elsewhere+soon {
			t.Errorf("%s: %d are missing\nrising:    %s\nten slots: %s", name, got.missing, got.String(), fixed.String())
		}
	}
}

func TestWhichFailuresAreExcused(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		status int
		claim  inbox.Claim
		after  time.Duration // the end of the backlog
		asks   time.Duration
		want   bool
	}{
		"a first failure":          {status: 500, want: true},
		"a refused connection":     {status: refused, want: true},
		"a second failure":         {status: 500, claim: inbox.Claim{WasExcused: true}},
		"a second 429":             {status: 429, claim: inbox.Claim{WasExcused: true}, after: 50 * time.Second, want: true},
		"few retries":              {status: 500, claim: inbox.Claim{MaxRetryCount: 9}},
		"a retry":                  {status: 500, claim: inbox.Claim{FailingFor: time.Hour}},
		"a probe":                  {status: 500, claim: inbox.Claim{ProbeUntil: epoch}},
		"an exception as 400":      {status: 400, want: true},
		"a timeout":                {status: hangs},
		"a long Retry-After":       {status: 429, asks: time.Hour},
		"a failure after the lead": {status: 500, after: 50 * time.Second},
		"a 429 long after a rise":  {status: 429, after: time.Minute},
	} {
		for _, maxConcurrency := range []int{0, 64} {
			b := startBacklog(busyApp{}, maxConcurrency, 1).runFor(30 * time.Second)
			result := failure(test.status)
			b.paused = true
			result.Claim = test.claim
			result.MaxRetryCount = cmp.Or(test.claim.MaxRetryCount, retries.FewestForExtra)
			result.AskedFor = test.asks
			rise, now := &b.senders[0].rise, b.runFor(time.Second+test.after).time()
			rise.Observe(&b.settings, rise.Send(&b.settings, now), result, now)
			if result.Excused != (test.want && maxConcurrency > 0) {
				t.Errorf("%s, with a maximum of %d: Excused = %t", name, maxConcurrency, result.Excused)
			}
		}
	}
}

// TestRepeatedFailuresAreNoQuota: at the end of a backlog, only its bad messages are left.
func TestRepeatedFailuresAreNoQuota(t *testing.T) {
	t.Parallel()
	for claim, pauses := range map[inbox.Claim]bool{
		{}: true, {FailingFor: time.Hour}: true, {WasExcused: true}: false, {FailingFor: 5 * time.Second}: false,
	} {
		b := startBacklog(busyApp{}, 64, 1).runFor(30 * time.Second)
		rise, now := &b.senders[0].rise, b.time()
		for range 20 {
			result := failure(500)
			result.Claim = claim
			rise.Observe(&b.settings, rise.Send(&b.settings, now), result, now)
		}
		if got := rise.Pause(failure(500), now); (got > 0) != pauses {
			t.Errorf("after failures of %+v, a slot pauses for %s", claim, got)
		}
	}
}

// TestTheLastOfAQuota: refusals overtake the requests that the app is still working on. If those ended the suspicion,
// an open breaker would let too few messages through to raise it again.
func TestTheLastOfAQuota(t *testing.T) {
	t.Parallel()
	b := startBacklog(busyApp{}, 64, 1).runFor(30 * time.Second)
	rise := &b.senders[0].rise
	for range breakerFailures {
		rise.Observe(&b.settings, rise.Send(&b.settings, b.time()), failure(503), b.time())
	}
	b.paused = true
	if rise.Pause(failure(503), b.runFor(time.Second).time()) == 0 {
		t.Error("the acceptances of earlier requests have ended the pauses")
	}
	b.paused = false
	b.fill(b.senders[0])
	if rise.Pause(failure(503), b.runFor(time.Second).time()) > 0 {
		t.Error("the acceptances of later requests haven't ended the pauses")
	}
}

// TestSlowFailuresArentStretched to the minute after which a handler that accepts nothing has a critical incident.
func TestSlowFailuresArentStretched(t *testing.T) {
	t.Parallel()
	w, _ := runRising(func(s *scenario) {
		s.addBacklog(4000, 1)
		s.badTakes = 800 * time.Millisecond
		for _, e := range s.events[3000:3400] {
			e.bad = 500
		}
	}, 64)
	if took := w.began[w.events[3400]] - w.began[w.events[2999]]; took > 32*time.Second {
		t.Errorf("the bad events took %s, and ten slots need 32 s", took)
	}
}
