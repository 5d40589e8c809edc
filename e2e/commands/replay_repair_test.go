//go:build system

package commands_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// subscriber is an app behind inboxd connect.
type subscriber struct {
	*rig.Instance
	t     *testing.T
	world *rig.World

	mu  sync.Mutex
	got []string
}

func newSubscriber(t *testing.T) *subscriber {
	t.Parallel()
	s := &subscriber{t: t, world: rig.NewWorld(t)}
	s.Instance = s.world.Start(t)
	app := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.got = append(s.got, r.Header.Get("Inbox-Message-Id"))
	})
	s.Expect(t, 0, "connect stripe --name app --to "+app.URL+" --secret-file "+rig.TempFile(t, appSecret))
	s.Expect(t, 0, "handlers change app --pass-rejected=false") // without spacing, the test is quick
	return s
}

func (s *subscriber) post(id, eventType, subscription string, minute int) {
	object := fmt.Sprintf(`"object": "subscription", "id": %q`, subscription)
	if eventType == "invoice.paid" {
		object = fmt.Sprintf(`"object": "invoice", "id": "in_%s", "subscription": %q`, id, subscription)
	}
	body := fmt.Appendf(nil, `{"id": %q, "type": %q, "created": %d, "data": {"object": {%s, "customer": "cus_1"}}}`,
		id, eventType, 1700000000+60*minute, object)
	if status, _ := rig.PostStripe(s.t, s.Instance, "app", appSecret, body); status != http.StatusOK {
		s.t.Fatalf("%s got %d", id, status)
	}
}

// run runs a command, and checks the events that the app gets by it.
func (s *subscriber) run(status int, line, want string, says ...string) {
	s.t.Helper()
	awaitRest := func() (got []string) {
		rig.Eventually(s.t, "nothing is unfinished", func() bool {
			return s.world.Count(s.t, `SELECT count(*) FROM delivery`) == 0
		})
		s.mu.Lock()
		defer s.mu.Unlock()
		got, s.got = s.got, nil
		return got
	}

	awaitRest()
	_, stderr := s.Say(s.t, status, strings.Fields(line)...)
	rig.WantTexts(s.t, line, stderr, says...)
	if got := strings.Join(awaitRest(), " "); got != want {
		s.t.Errorf("%s has sent %q, want %q", line, got, want)
	}
}

func (s *subscriber) awaitFinding(want bool) {
	s.t.Helper()
	s.Reported(s.t, fmt.Sprint("the finding is there: ", want), func() bool {
		err := s.RunTask(s.t, "order_breaks")
		return err == nil && strings.Contains(s.Command(s.t, 0, "handlers", "get", "app"), "after newer ones") == want
	})
}

const repairOrder = "replay --handler app --out-of-order"

// breakOrder replays a subscription's oldest event.
func (s *subscriber) breakOrder() {
	s.post("evt_old", "customer.subscription.updated", "sub_1", 0)
	s.post("evt_paid", "invoice.paid", "sub_1", 1)
	s.post("evt_between", "customer.subscription.updated", "sub_1", 2)
	s.post("evt_newest", "customer.subscription.deleted", "sub_1", 3)
	s.run(1, repairOrder, "", "no overwritten event")
	s.run(0, "replay evt_old", "evt_old")
	s.awaitFinding(true)
}

func TestTheRepairSendsOnlyTheNewestState(t *testing.T) {
	s := newSubscriber(t)
	s.breakOrder()
	s.Expect(t, 0, "handlers get app", repairOrder+" --type invoice.paid", "also on a state")
	s.run(0, repairOrder+" --dry-run", "", "also on a state", "subscribed again as another customer")
	s.run(0, repairOrder, "evt_newest", "1 of invoice.paid", repairOrder+" --type invoice.paid")
	s.awaitFinding(false)
}

func TestANamedFactIsFollowedByTheState(t *testing.T) {
	s := newSubscriber(t)
	s.breakOrder()
	s.run(0, repairOrder+" --type charge.*,invoice.* --dry-run", "", "done again")
	s.run(0, repairOrder+" --type charge.*,invoice.*", "evt_paid evt_newest")
	s.awaitFinding(false)
}

func TestANewerFactFollowsTheState(t *testing.T) {
	s := newSubscriber(t)
	s.breakOrder()
	s.post("evt_last", "invoice.paid", "sub_1", 4)
	s.run(1, repairOrder, "", "the customer has a newer event")
	s.run(0, repairOrder+" --type invoice.paid", "evt_paid evt_newest evt_last")
	s.awaitFinding(false)
}

func TestTheRepairDoesntCancelASecondSubscription(t *testing.T) {
	s := newSubscriber(t)
	s.breakOrder()
	s.post("evt_second", "customer.subscription.created", "sub_2", 3)
	s.run(1, repairOrder, "", "Messages: 4", "another subscription", "dismiss-order app")
	s.run(1, repairOrder+" --type *", "", "another subscription")
	s.run(1, repairOrder+" --type customer.subscription.deleted", "", "another subscription")

	var said string
	s.Reported(t, "doctor says why the state is withheld", func() bool {
		err := s.RunTask(t, "order_breaks")
		_, said, _ = rig.Run(t, "doctor", "--url", s.Admin, "--token", s.Token)
		return err == nil && strings.Contains(said, "another subscription")
	})
	if !strings.Contains(said, repairOrder+" --type invoice.paid\n") || strings.Contains(said, "subscription.deleted") {
		t.Errorf("doctor must advise only the fact's type:\n%s", said)
	}
}

func TestABrokenOrderIsDismissed(t *testing.T) {
	s := newSubscriber(t)
	s.breakOrder()
	s.Call(t, http.MethodPost, "/handlers/app/order/dismiss", map[string]any{"found_until": "2020-01-01T00:00:00Z"}, nil)
	s.awaitFinding(true)

	s.world.Exec(t, `UPDATE outcome SET finished_at = finished_at - interval '1 min'`) // or a sweep reads them again
	s.run(0, "handlers dismiss-order app --reason corrected", "")
	s.awaitFinding(false)
	s.Expect(t, 0, "audit --action handler.dismiss_order", "corrected")

	s.run(0, "replay evt_old", "evt_old")
	s.awaitFinding(true)
}

func TestTheProvidersSwapIsLeftToTheOperator(t *testing.T) {
	s := newSubscriber(t)
	hasNote := func() bool {
		err := s.RunTask(t, "order_breaks")
		return err == nil && strings.Contains(s.Command(t, 0, "handlers", "get", "app"), "sent an older event last")
	}
	s.post("evt_newest", "customer.subscription.deleted", "sub_1", 1)
	s.post("evt_old", "customer.subscription.updated", "sub_1", 0)
	s.run(1, repairOrder, "", repairOrder+" --type customer.subscription.deleted")
	s.run(0, repairOrder+" --type customer.subscription.deleted", "evt_newest")

	s.post("evt_second", "customer.subscription.updated", "sub_2", 3)
	s.post("evt_created", "customer.subscription.created", "sub_2", 2)
	s.run(1, repairOrder, "", "another subscription")
	s.Reported(t, "the swap has a note", hasNote)
	s.run(0, "replay evt_second", "evt_second")
	s.Reported(t, "the note ends after the repair", func() bool { return !hasNote() })

	s.post("evt_late", "customer.subscription.updated", "sub_2", 2)
	s.Reported(t, "the next swap has a note", hasNote)
	s.Expect(t, 0, "handlers dismiss-order app", "reported: 1.")
}
