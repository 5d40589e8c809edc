package retries_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// TestAShortOutageKeepsTheOrder: the app answers 500 to everything for 8 to 40 s, as while its database restarts.
// Payments arrive meanwhile, and each is refunded during the outage or soon after it. A refund may come first only if
// the app returns between the check of its payment and the pass.
func TestAShortOutageKeepsTheOrder(t *testing.T) { withEachPassAfter(t, testAShortOutage) }

func testAShortOutage(t *testing.T, passAfter time.Duration) {
	const payments = 30
	swapped := 0
	for seed := *firstSeed; seed < *firstSeed+runsPerApp; seed++ {
		s := &scenario{random: rand.New(rand.NewPCG(seed, 5)), furtherInstances: int(seed % 2), passAfter: passAfter}
		s.up = s.between(8*time.Second, 40*time.Second)
		s.status = 500
		s.failsAfter = quickly
		refunds := map[*event]*event{}
		for key := range payments {
			paid := &event{at: s.between(0, s.up), key: key, kind: "paid"}
			refunded := &event{at: paid.at + s.between(time.Second, 30*time.Second), key: key, version: 1, kind: "closed"}
			s.events = append(s.events, paid, refunded)
			refunds[paid] = refunded
		}
		s.sort()
		w := newWorld(s, seed)
		if o := w.runInboxd(); o.missing+o.repeats > 0 || o.afterRecovery > time.Minute {
			t.Errorf("seed %d: %d missing, %s", seed, o.missing, o.String())
		}
		swapped += w.outOfOrder
		isLastMoment := func(at time.Duration) bool { return s.up-2*quickly <= at && at < s.up }
		for paid, refunded := range refunds {
			if w.began[refunded] < w.began[paid] && !slices.ContainsFunc(w.runs[paid], isLastMoment) {
				t.Errorf("seed %d: the app was back at %s, and got a refund at %s without a check of its payment",
					seed, s.up, w.began[refunded])
			}
		}
	}
	const all = payments * runsPerApp
	t.Logf("%d of %d payments came after their refund", swapped, all)
	if 100*swapped > all {
		t.Error("want at most 1 %")
	}
}

// TestAShortOutageWithSlowFailures: each failure takes 2 s, so some key's check is failing whenever the app returns.
func TestAShortOutageWithSlowFailures(t *testing.T) {
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+runsPerApp; seed++ {
		s := &scenario{random: rand.New(rand.NewPCG(seed, 9)), furtherInstances: int(seed % 2), passAfter: soon}
		s.down = 10 * time.Second
		s.up = s.down + s.between(8*time.Second, 40*time.Second)
		s.status = 500
		s.failsAfter = 2 * time.Second
		for n := range int(3 * s.up.Seconds()) {
			s.events = append(s.events, &event{at: time.Duration(n) * time.Second / 3, key: s.random.IntN(15), version: n})
		}
		w := newWorld(s, seed)
		if o := w.runInboxd(); o.missing+w.outOfOrder > 0 || o.afterRecovery > time.Minute {
			t.Errorf("seed %d: %d missing, %d out of order, %s", seed, o.missing, w.outOfOrder, o.String())
		}
	}
}

// TestSeveralRejectedKeysAtAWorkingApp: each checkout comes just after its invoice, which the app rejects until then.
func TestSeveralRejectedKeysAtAWorkingApp(t *testing.T) {
	t.Parallel()
	s := &scenario{random: rand.New(rand.NewPCG(*firstSeed, 10)), passAfter: soon}
	for n := range 200 {
		at := time.Duration(n) * time.Second / 2
		checkout := &event{at: at + time.Second, key: n, kind: "created"}
		invoice := &event{at: at, key: n, version: 1, parent: checkout}
		s.events = append(s.events, checkout, invoice, &event{at: at, key: 1000 + n})
	}
	s.sort()
	if o := newWorld(s, *firstSeed).runInboxd(); o.missing > 0 || o.behindBad > 7*time.Second {
		t.Errorf("%d missing, %s", o.missing, o.String())
	}
}

// TestTheWaitBehindARejectedEvent limits what the checks for a short outage cost an app that works.
func TestTheWaitBehindARejectedEvent(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ from, to, most time.Duration }{
		"a checkout just behind its invoice": {0, 4 * time.Second, 6 * time.Second},
		"an event in the first minute":       {0, time.Minute, 15 * time.Second},
		"an event after the second minute":   {2 * time.Minute, 10 * time.Minute, 2 * time.Second},
	} {
		for seed := *firstSeed; seed < *firstSeed+runsPerApp; seed++ {
			s := &scenario{random: rand.New(rand.NewPCG(seed, 6)), passAfter: soon}
			s.events = []*event{{kind: "paid", bad: 500}, {at: s.between(test.from, test.to), version: 1, kind: "created"}}
			if o := newWorld(s, seed).runInboxd(); o.missing > 0 || o.behindBad > test.most {
				t.Errorf("%s, seed %d: %d missing after a wait of %s, want at most %s",
					name, seed, o.missing, o.behindBad, test.most)
			}
		}
	}
}

// TestEventsBehindALateCheckoutKeepTheirOrder: the app rejects an invoice's four events until it has the checkout,
// which comes while they pause. The checkout's wait must not let the newer ones overtake those that served as checks.
func TestEventsBehindALateCheckoutKeepTheirOrder(t *testing.T) {
	t.Parallel()
	t.Run("within 20 s", func(t *testing.T) { testALateCheckout(t, 5*time.Second, 20*time.Second) })
	t.Run("after 20 s", func(t *testing.T) { testALateCheckout(t, 20*time.Second, 3*time.Minute) })
}

func testALateCheckout(t *testing.T, from, to time.Duration) {
	for seed := *firstSeed; seed < *firstSeed+runsPerApp; seed++ {
		s := &scenario{random: rand.New(rand.NewPCG(seed, 7)), passAfter: soon}
		checkout := &event{at: s.between(from, to), version: 4, kind: "created"}
		for n := range 4 {
			s.events = append(s.events, &event{at: time.Duration(n) * time.Second / 5, version: n, parent: checkout})
		}
		s.events = append(s.events, checkout)
		w := newWorld(s, seed)
		o := w.runInboxd()
		var accepted []time.Duration
		for _, e := range s.events[:4] {
			accepted = append(accepted, w.began[e])
		}
		if o.missing > 0 || !slices.IsSorted(accepted) {
			t.Errorf("seed %d: %d are missing, and the invoice's events were accepted at %v", seed, o.missing, accepted)
		}
	}
}

// TestAnOldBadEventDelaysNoSibling: after hours, the wait for its pause would exceed the longest backoff by far.
func TestAnOldBadEventDelaysNoSibling(t *testing.T) {
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+runsPerApp; seed++ {
		s := &scenario{random: rand.New(rand.NewPCG(seed, 7)), passAfter: soon}
		parent := &event{at: s.between(3*time.Hour, 270*time.Minute), version: 3, kind: "created"}
		good := &event{at: time.Second, version: 1, parent: parent}
		s.events = []*event{{kind: "paid", bad: 500}, good, {at: 2 * time.Second, version: 2, kind: "closed"}, parent}
		w := newWorld(s, seed)
		if o := w.runInboxd(); o.missing > 0 || w.began[good]-parent.at > 75*time.Minute {
			t.Errorf("seed %d: %d are missing, and the event came %s after its parent", seed, o.missing,
				w.began[good]-parent.at)
		}
	}
}
