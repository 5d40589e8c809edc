package ledgertest_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/long"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// life has a subscription's events, oldest first. Each invoice is just newer than a state.
var life = []string{"created@0", "updated@0", "invoice.paid@1", "updated@20", "invoice.paid@21", "deleted@40"}

func isState(event string) bool {
	return strings.HasPrefix(event, "updated") || strings.HasPrefix(event, "deleted")
}

// modelApp stores what it accepts. It knows nothing of inboxd's rules.
type modelApp struct {
	accepted []string
	newest   int  // the place in life of the newest state that it has accepted; 0 for none
	isStale  bool // it has accepted an older event since
}

func (a *modelApp) accept(event string) {
	a.accepted = append(a.accepted, event)
	switch place := slices.Index(life, event); {
	case place < a.newest:
		a.isStale = true
	case isState(event):
		a.newest = place
		a.isStale = false
	}
}

// TestNoAcceptedEventIsSentAgainUnasked lets a subscription's events arrive, fail and return in random order, between
// the leader's turns. The app must accept no event twice, and the operator must be told if it ends stale. The
// operator's repair then restores the state, or says that it withholds it.
func TestNoAcceptedEventIsSentAgainUnasked(t *testing.T) {
	s := newShop(t)
	stale := 0
	for seed := range long.Or[uint64](12, 150) {
		s.key = fmt.Sprint("sub_", seed)
		r := &modelRun{shop: s, random: rand.New(rand.NewPCG(seed, 0))}
		r.run()
		if r.app.isStale {
			stale++
			r.repair()
		}
		s.Exec(t, `
DELETE FROM stale_key; DELETE FROM order_break; UPDATE outcome SET finished_at = finished_at - interval '1 min';
UPDATE order_sweep SET swept_to = now()`)
	}
	if stale == 0 {
		t.Error("no sequence ends stale")
	}
	s.CheckClean(t)
}

type modelRun struct {
	*shop
	random *rand.Rand
	app    modelApp

	inFlight *inbox.Claim
	parked   []inbox.Claim
	steps    []string
}

func (r *modelRun) run() {
	events := slices.Clone(life[:3+r.random.IntN(len(life)-2)])
	r.random.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
	for len(events) > 0 || len(r.parked) > 0 || r.inFlight != nil {
		switch step := r.random.IntN(6); {
		case step == 0 && len(events) > 0:
			r.steps = append(r.steps, "receive "+events[0])
			r.receive(events[0])
			events = events[1:]
		case step == 1 && len(r.parked) > 0:
			r.must(r.Retry(r.t.Context(), storetest.Operator, r.parked[0].DeliveryID, r.parked[0].ClaimSeq))
			r.parked = r.parked[1:]
		case step == 2:
			r.steps = append(r.steps, "turn")
			r.turn()
		default:
			r.attempt(r.random.IntN(4) > 0)
		}
	}

	for range 2 {
		for r.attempt(true) {
			continue
		}
		r.turn()
	}
}

// attempt claims a delivery, or ends the attempt in flight. It returns false if there is neither.
func (r *modelRun) attempt(accepts bool) bool {
	if r.inFlight == nil {
		c, found := r.claim()
		if found && slices.Contains(r.app.accepted, r.names[c.Message]) {
			r.t.Fatalf("the app gets %s again, after %q", r.names[c.Message], r.steps)
		}
		if found {
			r.inFlight = &c
		}
		return found
	}

	c := *r.inFlight
	r.inFlight = nil
	r.steps = append(r.steps, fmt.Sprintf("attempt %s, accepted %t", r.names[c.Message], accepts))
	if !accepts {
		r.MustRecord(r.t, storetest.Permanent(c))
		r.parked = append(r.parked, c)
		return true
	}

	r.MustRecord(r.t, storetest.Done(c))
	r.app.accept(r.names[c.Message])
	return true
}

func (r *modelRun) repair() {
	if r.told() == "" {
		r.t.Errorf("the app is stale, and nobody is told, after %q", r.steps)
	}

	withheld := r.advise(states).Withheld
	for event := range strings.FieldsSeq(r.resend(states)) {
		r.app.accept(event)
	}
	if r.app.isStale && len(withheld) == 0 {
		r.t.Errorf("the app is stale after the repair, which has withheld nothing, after %q", r.steps)
	}
}
