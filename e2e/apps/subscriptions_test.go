//go:build apps

package apps_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

var (
	otherProgram = flag.String("program", "", "another inboxd for the tests of subscriptions")
	stripeSheet  = flag.String("stripe-sheet", "../../providers/sheets/stripe.yaml", "the sheet of that program")
	storySeed    = flag.Uint64("story-seed", 1, "the seed of TestSubscriptions")
)

const (
	customers = 300

	// quietFor outlasts the longest pause of the leader's search.
	quietFor = 80 * time.Second
)

// TestSubscriptions counts the subscriptions that end stale, and the facts that an app books twice. Every second
// customer meets the trouble. The judge is the app, which stores what it gets, and cancels by customer.
func TestSubscriptions(t *testing.T) {
	t.Parallel()
	for name, trouble := range map[string]func(*rand.Rand, []*stripeEvent){
		"no swap": func(*rand.Rand, []*stripeEvent) {},
		"a rejected event": func(random *rand.Rand, story []*stripeEvent) {
			story[random.IntN(len(story))].rejectedFor = time.Duration(8+random.IntN(50)) * time.Second
		},
		"a gap check": func(random *rand.Rand, story []*stripeEvent) {
			story[random.IntN(len(story))].isLost = true
		},
		"the provider's swaps": func(random *rand.Rand, story []*stripeEvent) {
			var own []int
			for n, e := range story {
				if strings.HasPrefix(e.eventType, "customer.subscription.") {
					own = append(own, n)
				}
			}
			n := random.IntN(len(own) - 1)
			story[own[n]], story[own[n+1]] = story[own[n+1]], story[own[n]]
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSubscriptionApp(t, trouble)
			s.sendAll()
			if name == "a gap check" {
				s.command("gaps", "check", "stripe", "--since", "2h", "--store")
			}
			s.awaitQuiet(quietFor)
			s.judge(name == "no swap")
		})
	}
}

// stripeEvent is an event of a customer's story.
type stripeEvent struct {
	id, eventType, customer, subscription, status string
	version                                       int // its place in the story
	at                                            time.Time

	rejectedFor time.Duration
	isLost      bool

	firstCall time.Time // these two are guarded by the app's mu
	accepted  int
}

func (e *stripeEvent) body() []byte {
	object := map[string]any{"id": "of_" + e.id, "customer": e.customer}
	switch e.eventType {
	case "invoice.paid", "checkout.session.completed":
		object["object"] = e.eventType[:strings.LastIndex(e.eventType, ".")]
		object["subscription"] = e.subscription
	case "charge.refunded":
		object["object"] = "charge"
	default:
		object["object"] = "subscription"
		object["id"] = e.subscription
		object["status"] = e.status
	}
	body, _ := json.Marshal(map[string]any{
		"id": e.id, "object": "event", "type": e.eventType, "created": e.at.Unix(), "api_version": "2025-08-27.basil",
		"data": map[string]any{"object": object},
	})
	return body
}

// drawStory returns a checkout and up to three later actions. Of the customers that cancel, a fifth change to a second
// subscription, and a tenth get a refund.
func drawStory(random *rand.Rand, customer int, at time.Time) (story []*stripeEvent) {
	subscription := fmt.Sprint("sub_", customer)
	add := func(seconds int, eventType, status string) {
		at = at.Add(time.Duration(seconds) * time.Second)
		story = append(story, &stripeEvent{
			id: fmt.Sprintf("evt_%d_%d", customer, len(story)), eventType: eventType, status: status, at: at,
			customer: fmt.Sprint("cus_", customer), subscription: subscription, version: len(story),
		})
	}
	checkOut := func(after int) {
		add(after, "customer.subscription.created", "incomplete")
		add(random.IntN(2), "customer.subscription.updated", "active")
		add(random.IntN(2), "invoice.paid", "")
		add(random.IntN(2), "checkout.session.completed", "")
	}

	checkOut(random.IntN(600))
	for range random.IntN(3) {
		if random.IntN(2) == 0 {
			add(20+random.IntN(200), "customer.subscription.updated", "past_due")
			continue
		}
		add(20+random.IntN(200), "customer.subscription.updated", "active")
		add(random.IntN(4), "invoice.paid", "")
	}
	if random.IntN(2) == 0 {
		return story
	}

	add(20+random.IntN(200), "customer.subscription.deleted", "canceled")
	switch random.IntN(10) {
	case 0, 1:
		subscription += "_second"
		checkOut(2 + random.IntN(60))
	case 2:
		add(15+random.IntN(60), "charge.refunded", "")
	}
	return story
}

// account is what the app stores of a subscription.
type account struct {
	version   int // of the subscription's own latest event
	hasAccess bool
}

func (a account) after(e *stripeEvent) account {
	switch e.eventType {
	case "charge.refunded":
		return a
	case "invoice.paid", "checkout.session.completed":
		return account{a.version, true}
	}
	return account{e.version, e.status == "active"}
}

type subscriptionApp struct {
	t       *testing.T
	world   *rig.World
	process *rig.Process
	stories [][]*stripeEvent // in the order of sending
	events  map[string]*stripeEvent
	want    map[string]account

	mu       sync.Mutex
	accounts map[string]account
	lastCall time.Time
}

func newSubscriptionApp(t *testing.T, trouble func(*rand.Rand, []*stripeEvent)) *subscriptionApp {
	s := &subscriptionApp{
		t: t, world: rig.NewWorld(t),
		events: map[string]*stripeEvent{}, want: map[string]account{}, accounts: map[string]account{},
	}
	stories, troubles := rand.New(rand.NewPCG(*storySeed, 0)), rand.New(rand.NewPCG(*storySeed, 1))
	for customer := range customers {
		story := drawStory(stories, customer, time.Now().Add(-time.Hour))
		for _, e := range story {
			s.events[e.id] = e
			s.want[e.subscription] = s.want[e.subscription].after(e)
		}
		if customer%2 == 0 {
			trouble(troubles, story)
		}
		s.stories = append(s.stories, story)
	}

	app, list := httptest.NewServer(http.HandlerFunc(s.handle)), httptest.NewServer(http.HandlerFunc(s.list))
	t.Cleanup(app.Close)
	t.Cleanup(list.Close)
	sheets := t.TempDir()
	sheet := bytes.ReplaceAll(rig.ReadFile(t, *stripeSheet), []byte("https://api.stripe.com"), []byte(list.URL))
	if err := os.WriteFile(filepath.Join(sheets, "stripe.yaml"), sheet, 0o600); err != nil {
		t.Fatal(err)
	}

	s.world.Program = *otherProgram
	addresses := rig.FreeAddresses(t, 2)
	s.process = s.world.StartProcess(t, addresses[0], addresses[1], "--providers-dir", sheets)
	s.command("connect", "stripe", "--variant", "by-payment", "--to", app.URL, "--secret-file", rig.TempFile(t, secret))
	return s
}

func (s *subscriptionApp) command(args ...string) {
	s.t.Helper()
	if args[0] == "gaps" { // only now, or a scheduled check would report the events that are still to be sent
		s.world.Exec(s.t, `UPDATE source SET created_at = now() - interval '3 h', comparable_from = NULL`)
		s.command("sources", "change", "stripe", "--api-key-file", rig.TempFile(s.t, "rk_test_ofthetestapps"))
	}

	command := exec.CommandContext(s.t.Context(), cmp.Or(*otherProgram, os.Args[0]), args...)
	command.Env = append(os.Environ(), rig.AsInboxd+"=1", "INBOXD_URL="+s.process.Admin, "INBOXD_TOKEN="+s.process.Token)
	if out, err := command.CombinedOutput(); err != nil {
		s.t.Fatalf("inboxd %s: %v\n%s", args, err, out)
	}
}

func (s *subscriptionApp) handle(w http.ResponseWriter, r *http.Request) {
	var got struct{ ID string }
	_ = json.NewDecoder(r.Body).Decode(&got)
	e := s.events[got.ID]
	if e == nil { // a ping
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastCall = time.Now()
	e.firstCall = cmp.Or(e.firstCall, s.lastCall)
	if time.Since(e.firstCall) < e.rejectedFor {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}

	e.accepted++
	s.accounts[e.subscription] = s.accounts[e.subscription].after(e)
	second := e.subscription + "_second"
	if other, exists := s.accounts[second]; exists && e.status == "canceled" && e.accepted > 1 {
		s.accounts[second] = account{other.version, false}
	}
}

// list is Stripe's list of events, in one page.
func (s *subscriptionApp) list(w http.ResponseWriter, r *http.Request) {
	since, _ := strconv.ParseInt(r.FormValue("created[gte]"), 10, 64)
	until, _ := strconv.ParseInt(r.FormValue("created[lte]"), 10, 64)
	newestFirst := func(a, b *stripeEvent) int {
		return cmp.Or(cmp.Compare(b.at.Unix(), a.at.Unix()), cmp.Compare(b.version, a.version))
	}
	data := []json.RawMessage{}
	for _, e := range slices.SortedFunc(maps.Values(s.events), newestFirst) {
		if since <= e.at.Unix() && e.at.Unix() <= until {
			data = append(data, e.body())
		}
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"object": "list", "has_more": false, "data": data})
}

// sendAll starts the stories within a minute, with up to 400 ms between two events of one.
func (s *subscriptionApp) sendAll() {
	var sending sync.WaitGroup
	for n, story := range s.stories {
		random := rand.New(rand.NewPCG(*storySeed, uint64(2+n)))
		sending.Go(func() {
			time.Sleep(time.Duration(random.IntN(60_000)) * time.Millisecond)
			for _, e := range story {
				time.Sleep(time.Duration(random.IntN(400)) * time.Millisecond)
				if e.isLost {
					continue
				}
				if status, _ := rig.PostStripe(s.t, &s.process.Instance, "stripe", secret, e.body()); status != http.StatusOK {
					s.t.Errorf("%s is answered with %d", e.id, status)
				}
			}
		})
	}
	sending.Wait()
}

// awaitQuiet waits until the app has accepted each event, and has then got no request for a time.
func (s *subscriptionApp) awaitQuiet(quiet time.Duration) {
	s.t.Helper()
	for began := time.Now(); time.Since(began) < 15*time.Minute; time.Sleep(time.Second) {
		s.mu.Lock()
		hasAll := s.count(func(e *stripeEvent) bool { return e.accepted == 0 }) == 0
		isQuiet := min(time.Since(s.lastCall), time.Since(began)) > quiet
		s.mu.Unlock()
		if hasAll && isQuiet && s.world.Count(s.t, `SELECT count(*) FROM delivery`) == 0 {
			return
		}
	}
	s.t.Fatal("the app lacks events, or still gets some")
}

func (s *subscriptionApp) count(is func(*stripeEvent) bool) (n int) {
	for _, e := range s.events {
		if is(e) {
			n++
		}
	}
	return n
}

// tally logs the stale subscriptions and the repeats.
func (s *subscriptionApp) tally(when string) (stale []string, states, facts int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for subscription, want := range s.want {
		if s.accounts[subscription] != want {
			stale = append(stale, subscription)
		}
	}
	isState := func(e *stripeEvent) bool { return e.status != "" && e.status != "incomplete" }
	states = s.count(func(e *stripeEvent) bool { return e.accepted > 1 && isState(e) })
	facts = s.count(func(e *stripeEvent) bool { return e.accepted > 1 && !isState(e) })
	s.t.Logf("%s: %d of %d subscriptions are stale; %d states and %d facts were repeated",
		when, len(stale), len(s.want), states, facts)
	return stale, states, facts
}

// judge counts before and after the operator has run replay --out-of-order.
func (s *subscriptionApp) judge(isInOrder bool) {
	t := s.t
	if _, states, facts := s.tally("by itself"); states+facts > 0 && *otherProgram == "" {
		t.Errorf("%d events were repeated, although nobody has asked for that", states+facts)
	}
	var reports []string
	for _, f := range s.process.Findings(t) {
		if strings.HasPrefix(f.Kind, "order_") {
			reports = append(reports, f.Problem)
		}
	}
	t.Logf("findings: %q", reports)

	var job client.Job
	filter := map[string]any{"handler": "stripe", "out_of_order": true}
	if *otherProgram == "" {
		filter["message_type"] = "customer.subscription.updated,customer.subscription.deleted"
	}
	s.process.Call(t, http.MethodPost, "/jobs", map[string]any{"action": "replay", "filter": filter}, &job)
	s.awaitQuiet(20 * time.Second)
	stale, _, facts := s.tally("after the command")
	if *otherProgram != "" {
		return
	}

	var withheld []string
	for _, w := range job.Withheld {
		t.Logf("withheld: %d of %s (%s)", w.Count, w.MessageType, w.Reason)
		withheld = append(withheld, w.Messages...)
	}
	const ofKey = `SELECT count(*) FROM inbox_message WHERE ordering_key = $1 AND id::text = ANY ($2)`
	for _, subscription := range stale {
		if s.world.Count(t, ofKey, subscription, withheld) == 0 {
			t.Errorf("%s is stale, and the operator isn't told", subscription)
		}
	}
	if facts > 0 {
		t.Errorf("%d facts were repeated", facts)
	}
	if isInOrder && len(reports) > 0 {
		t.Errorf("without a swap, the findings are %q", reports)
	}
}
