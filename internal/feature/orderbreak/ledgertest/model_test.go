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

// life has a subscription's events, oldest first. The invoice is just newer than a state, so it is excused before that
// state's repair, and would look overwritten after it.
var life = []string{"created@0", "updated@0", "invoice.paid@1", "updated@20", "invoice.paid@21", "deleted@40"}

func isState(event string) bool {
	return strings.HasPrefix(event, "updated") || strings.HasPrefix(event, "deleted")
}

// modelApp is the rule of the transition "repair" in docs/design/states.md, as the app can see it.
type modelApp struct {
	newest  int  // the place in life of the newest state that it has accepted; 0 for none
	isStale bool // it has accepted an older event since
	repairs int

	lingering string // a repair that has timed out, and that it is still working on
	isHarmed  bool   // it has stored that after a newer state. This allows no repair
}

// accept returns false for a repair that the rule forbids. Only the first acceptance of an older event makes the app
// stale, and a repair needs that and ends it. So no repair starts another, and there are fewer repairs than events.
func (a *modelApp) accept(event string, isRepair bool) (allowed bool) {
	place := slices.Index(life, event)
	switch {
	case isRepair:
		allowed = a.isStale && place == a.newest
		a.isStale = false
		a.isHarmed = false
		a.repairs++
		return allowed
	case place < a.newest:
		a.isStale = true
	case isState(event):
		a.newest = place
		a.isStale = false
		a.isHarmed = false
	}
	return true
}

// storeLingering lets the app finish a repair that has timed out.
func (a *modelApp) storeLingering() {
	if a.lingering != "" && slices.Index(life, a.lingering) < a.newest {
		a.isHarmed = true
	}
	a.lingering = ""
}

// TestNoRepairStartsAnother lets a subscription's events arrive, fail and return in random order, between the turns of
// changing leaders. Each repair must obey the model. In the end, the app has the newest state or the operator is told.
func TestNoRepairStartsAnother(t *testing.T) {
	s := newShop(t)
	repairs := 0
	for seed := range long.Or[uint64](12, 150) {
		s.key = fmt.Sprint("sub_", seed)
		r := &modelRun{shop: s, random: rand.New(rand.NewPCG(seed, 0))}
		r.run()
		repairs += r.app.repairs
		s.Exec(t, `
DELETE FROM stale_key; DELETE FROM order_break; UPDATE repair SET broken_at = NULL, review_at = NULL;
UPDATE order_sweep SET swept_to = now(), keys_swept_to = now()`)
	}
	if repairs == 0 {
		t.Error("no sequence has a repair")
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
			r.app.storeLingering()
			r.elect(0)
			r.turn()
		default:
			isRepair := r.inFlight != nil && r.inFlight.Repair
			failsOneIn := 4
			if isRepair {
				failsOneIn = 2
			}
			r.attempt(r.random.IntN(failsOneIn) > 0)
		}
	}

	r.app.storeLingering()
	for range 3 {
		r.turn()
		for r.attempt(true) {
			continue
		}
	}
	if (r.app.isStale || r.app.isHarmed) && r.told() == "" {
		r.t.Errorf("the app is stale, and nobody is told, after %q", r.steps)
	}
}

// attempt claims a delivery, or ends the attempt in flight. It returns false if there is neither.
func (r *modelRun) attempt(accepts bool) bool {
	if r.inFlight == nil {
		c, found := r.claim()
		if found {
			r.inFlight = &c
		}
		return found
	}

	c := *r.inFlight
	r.inFlight = nil
	r.steps = append(r.steps, fmt.Sprintf("attempt %s, repair %t, accepted %t", r.names[c.Message], c.Repair, accepts))
	if !accepts && c.Repair {
		r.MustRecord(r.t, timedOut(c))
		r.app.lingering = r.names[c.Message]
		return true
	}
	if !accepts {
		r.MustRecord(r.t, storetest.Permanent(c))
		r.parked = append(r.parked, c)
		return true
	}

	r.MustRecord(r.t, storetest.Done(c))
	if !r.app.accept(r.names[c.Message], c.Repair) {
		r.t.Fatalf("the model forbids the last repair of %q", r.steps)
	}
	return true
}
