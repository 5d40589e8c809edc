package delivery_test

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// expireProbes does what a long wait does to a series.
const expireProbes = `UPDATE delivery SET probe_until = now() - interval '1 h' WHERE probe_until IS NOT NULL`

func (a *passingApp) retryAll() {
	job := inbox.Job{Action: inbox.JobRetry, Filter: inbox.Filter{Also: []inbox.Status{inbox.Failed}}}
	a.RunJob(a.t, a.MustCreateJob(a.t, job).ID, 100)
}

// TestARetryDuringASeries: the handler is paused while a probe is due. An operator retries, and resumes it.
func TestARetryDuringASeries(t *testing.T) {
	t.Parallel()
	for name, act := range map[string]func(*passingApp){
		"a short pause": (*passingApp).retryAll,
		"a long pause": func(a *passingApp) {
			a.Exec(a.t, expireProbes)
			a.retryAll()
		},
		"the last release has left the retried delivery a probe": func(a *passingApp) {
			a.retryAll()
			a.Exec(a.t, `UPDATE delivery SET probe_until = now() - interval '1 h', last_failure = 'rejected' WHERE requested`)
		},
	} {
		for checks := 1; checks <= 2; checks++ {
			t.Run(fmt.Sprint(name, ", after check ", checks), func(t *testing.T) {
				a := newPassingApp(t)
				a.backoff.Base = time.Hour
				a.outage = 500
				a.send("a1 a2")
				a.wait(time.Minute)
				a.store("a3")
				a.Exec(t, ageRows, time.Minute)
				a.reviewLanes()
				for range checks {
					a.MustRecord(t, a.answer(a.MustClaim(t, 1)[0]))
				}
				act(a)
				a.CheckClean(t)
				a.outage = 0
				a.review()
				a.want("a1 a2 a3")
			})
		}
	}
}

// The operator fixes the app and changes its handler, at each step of a series. The retry job hasn't run yet.
func TestAChangeEndsASeries(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		checks   int
		inFlight bool
	}{"after one check": {1, false}, "after both checks": {2, false}, "during one": {0, true}, "during two": {1, true}} {
		t.Run(name, func(t *testing.T) {
			a := newPassingApp(t)
			a.backoff.Base = time.Hour
			a.outage = 500
			a.send("a1 a2")
			a.wait(time.Minute)
			a.store("a3")
			a.Exec(t, ageRows, time.Minute)
			a.reviewLanes()
			for range test.checks {
				a.MustRecord(t, a.answer(a.MustClaim(t, 1)[0]))
			}
			var inFlight []inbox.Claim
			if test.inFlight {
				inFlight = a.MustClaim(t, 1)
			}
			handlers, err := a.Handlers(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			for _, paused := range []bool{true, false} {
				pause := func(h *inbox.Handler) error { h.Paused = paused; return nil }
				if _, err := a.ChangeHandler(t.Context(), inbox.Actor{Name: "ada"}, handlers[0].Name, pause); err != nil {
					t.Fatal(err)
				}
			}
			a.refresh()
			for _, c := range inFlight {
				a.MustRecord(t, a.answer(c))
			}
			a.outage = 0
			a.review()
			a.want("a1 a2 a3")
		})
	}
}

// shownDelivery is an unfinished delivery on which an operator acts.
type shownDelivery struct {
	inbox.DeliveryID
	ClaimSeq int64
	State    string
}

const readShown = `
SELECT id, handler_id, claim_seq,
       concat_ws(' ', status, CASE WHEN first_failed_at IS NOT NULL THEN 'failed' END,
                 CASE WHEN probe_until IS NOT NULL THEN 'probe' WHEN woken THEN 'woken' END)
FROM delivery ORDER BY id`

var deliveryStates = []string{
	"PENDING", "PENDING probe", "PENDING failed probe", "WAITING", "WAITING failed", "WAITING failed woken",
	"FAILED failed", "FAILED failed woken", "PROCESSING", "PROCESSING probe", "PROCESSING failed",
	"PROCESSING failed probe", "PROCESSING failed woken", "MANUAL_REQUIRED failed",
}

// operatorActions returns everything that an operator can do to a delivery, or to its lane.
func (a *passingApp) operatorActions() map[string]func(shownDelivery) (any, error) {
	ctx := a.t.Context()
	by := storetest.Operator
	finish := func(result inbox.Status) func(shownDelivery) (any, error) {
		return func(d shownDelivery) (any, error) { return a.Finish(ctx, by, d.DeliveryID, d.ClaimSeq, result) }
	}
	job := func(action inbox.JobAction, also ...inbox.Status) func(shownDelivery) (any, error) {
		return func(shownDelivery) (any, error) {
			created := a.MustCreateJob(a.t, inbox.Job{Action: action, Filter: inbox.Filter{Also: also}})
			return a.RunJob(a.t, created.ID, 100), nil
		}
	}
	change := func(statement string) func(shownDelivery) (any, error) {
		return func(shownDelivery) (any, error) {
			defer a.refresh()
			return a.Pool.Exec(ctx, statement)
		}
	}
	return map[string]func(shownDelivery) (any, error){
		"retry": func(d shownDelivery) (any, error) { return a.Retry(ctx, by, d.DeliveryID, d.ClaimSeq) },
		"erase": func(d shownDelivery) (any, error) {
			return a.EraseMessage(ctx, by, d.Message, true, nil)
		},
		"replay the first message": func(shownDelivery) (any, error) { return a.Replay(ctx, by, 1, nil) },
		"discard":                  finish(inbox.Discarded),
		"mark as done":             finish(inbox.Done),
		"discard if failed": func(d shownDelivery) (any, error) {
			return a.FinishFailed(ctx, by, d.DeliveryID, d.ClaimSeq, inbox.Discarded)
		},
		"mark all failed as done": job(inbox.JobDone, inbox.Failed),
		"discard all unfinished":  job(inbox.JobDiscard, inbox.Failed, inbox.Pending, inbox.Waiting),
		"retry all failed":        job(inbox.JobRetry, inbox.Failed),
		"retry all parked":        job(inbox.JobRetry),
		"discard all parked":      job(inbox.JobDiscard),
		"pause and resume":        change(expireProbes),
		"turn passing off":        change(`UPDATE handler SET pass_rejected = false`),
	}
}

var firstSeed = flag.Uint64("seed", 1, "the seed of TestEachActionInEachState")

// TestEachActionInEachState lets a lane fail at random, until each action has met a delivery in each state. All rows
// must stay legal, and at the end of each round all deliveries must finish without a repair.
func TestEachActionInEachState(t *testing.T) {
	a := newPassingApp(t)
	a.backoff.Base = time.Hour
	a.send("a0")
	random := rand.New(rand.NewPCG(*firstSeed, 3))
	actions := a.operatorActions()
	missing := map[string][]string{}
	for _, state := range deliveryStates {
		names := slices.Sorted(maps.Keys(actions))
		random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
		missing[state] = names
	}
	for round := 0; len(missing) > 0; round++ {
		if round == 500 {
			t.Fatalf("these states have never met these actions: %q", missing)
		}
		var (
			inFlight []inbox.Claim
			done     []string
		)
		a.outage = 500
		if round%2 == 1 {
			a.failSeveral()
		}
		for range 30 {
			inFlight = a.randomStep(random, inFlight)
			shown := slices.DeleteFunc(a.shown(), func(d shownDelivery) bool {
				return missing[d.State] == nil || d.Message == 1 // the first one stays for replays
			})
			if len(shown) > 0 {
				d := shown[random.IntN(len(shown))]
				name := missing[d.State][0]
				missing[d.State] = missing[d.State][1:]
				if len(missing[d.State]) == 0 {
					delete(missing, d.State)
				}
				done = append(done, name+" in "+d.State)
				if _, err := actions[name](d); err != nil && !errors.Is(err, inbox.ErrConflict) {
					t.Fatalf("after %q: %v", done, err)
				}
			}
			if err := a.CheckColumns(t.Context()); err != nil {
				t.Fatalf("after %q: %v", done, err)
			}
		}
		if left := a.finishAll(inFlight); len(left) > 0 {
			t.Fatalf("after %q, these deliveries don't finish: %+v", done, left)
		}
		a.Exec(t, `UPDATE handler SET pass_rejected = true`)
		a.refresh()
	}
}

func (a *passingApp) shown() []shownDelivery {
	rows, _ := a.Pool.Query(a.t.Context(), readShown)
	shown, err := pgx.CollectRows(rows, pgx.RowToStructByPos[shownDelivery])
	if err != nil {
		a.t.Fatal(err)
	}
	return shown
}

// failSeveral gives the lane three failed deliveries. Random steps rarely get that far.
func (a *passingApp) failSeveral() {
	for range 3 {
		a.store(fmt.Sprint("a", len(a.names)))
	}
	a.review()
	a.Exec(a.t, ageRows, time.Minute)
	a.review()
}

// randomStep takes one step of a provider, a processor or the leader, and returns the claims that are in flight then.
func (a *passingApp) randomStep(random *rand.Rand, inFlight []inbox.Claim) []inbox.Claim {
	if random.IntN(6) == 0 {
		a.store(fmt.Sprint("a", len(a.names)))
		return inFlight
	}
	if len(inFlight) == 0 {
		inFlight = a.MustClaim(a.t, 1)
		if len(inFlight) == 0 {
			a.Exec(a.t, ageRows, time.Duration(1+random.IntN(40))*time.Minute)
			a.sample()
		}
		return inFlight
	}
	switch c := inFlight[0]; random.IntN(12) {
	case 0:
		a.MustRecord(a.t, storetest.Done(c))
	case 1:
		a.MustRecord(a.t, storetest.Permanent(c))
	case 2:
		a.MustRecord(a.t, storetest.Release(c))
	default:
		a.MustRecord(a.t, a.answer(c))
	}
	return nil
}

// finishAll repairs the app, and returns the deliveries that are then neither finished nor parked.
func (a *passingApp) finishAll(inFlight []inbox.Claim) []shownDelivery {
	a.CheckClean(a.t)
	a.outage = 0
	a.MustRecord(a.t, storetest.DoneAll(inFlight)...)
	a.Exec(a.t, ageRows, 2*time.Hour)
	a.review()
	return slices.DeleteFunc(a.shown(), func(d shownDelivery) bool { return strings.HasPrefix(d.State, "MANUAL") })
}
