package ledgertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func timedOut(c inbox.Claim) inbox.Result {
	return inbox.Result{Claim: c, Verdict: inbox.VerdictRetry, Class: inbox.ClassTimeout, Error: "timed out"}
}

// subscribeAgain makes the next events those of the first customer's second subscription.
func (s *shop) subscribeAgain() {
	s.key = "sub_2"
	s.customer = "cus_sub_1"
}

// resend runs the operator's repair, and returns what the handler gets.
func (s *shop) resend(types string) string {
	sources := s.snapshots.Current().Sources
	advice, err := orderbreak.ToResend(s.t.Context(), s.DB.Pool(), orderbreak.SheetsOf(s.catalog, sources),
		orderbreak.Request{
			Handler: s.HandlerID, Repeats: orderbreak.RepeatsOf(s.catalog, sources), Types: strings.Fields(types),
		})
	s.must(nil, err)
	for _, message := range advice.Messages {
		s.must(s.Replay(s.t.Context(), storetest.Operator, message, nil))
	}
	return s.accept()
}

func TestNoTypeOverridesTheConditions(t *testing.T) {
	s := newShop(t)
	s.delay("updated@0", "deleted@20")
	s.subscribeAgain()
	s.deliver("updated@21")
	s.want("", "finding")

	if got := s.resend("* customer.subscription.deleted"); got != "" {
		t.Errorf("the operator's repair has sent %q, want nothing", got)
	}
}

func TestARepairMeetsANewSubscription(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		during, after     string
		told, types, sent string
	}{
		"its state":          {during: "created@21 updated@22", told: "finding", sent: "updated@22"},
		"a much newer state": {during: "updated@90", told: "finding", sent: "updated@90"},
		"only its creation":  {during: "created@21", told: "finding", types: "*", sent: "created@21"},
		"its state follows":  {during: "created@21", after: "updated@22"},
		"all of it follows":  {after: "created@21 updated@22"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.delay("updated@0", "deleted@20")
			s.turn()
			repair := s.mustClaim("deleted@20")
			s.subscribeAgain()
			s.deliver(test.during)
			s.MustRecord(t, storetest.Done(repair))
			s.deliver(test.after)
			s.want("", test.told)

			if got := s.resend(test.types); got != test.sent {
				t.Errorf("the operator's repair has sent %q, want %q", got, test.sent)
			}
			s.want("", "")
		})
	}
}

func TestAnEventOutlastsARepair(t *testing.T) {
	s := withRepair(t)
	repair := s.mustClaim("updated@1")
	s.subscribeAgain()
	s.receive("updated@5")
	slow := s.mustClaim("updated@5")
	s.MustRecord(t, storetest.Done(repair))
	s.turn()
	s.MustRecord(t, storetest.Done(slow))
	s.want("", "finding")

	h := s.snapshots.Current().Handler(s.HandlerID)
	s.must(orderbreak.Dismiss(t.Context(), s.DB.Pool(), storetest.Operator, nil, h, time.Time{}))
	s.want("", "")
}

func TestACancellationFollowsAnUnansweredRepair(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		end        func(*shop, inbox.Claim)
		told, sent string
	}{
		"a timeout":       {func(s *shop, c inbox.Claim) { s.MustRecord(s.t, timedOut(c)) }, "finding", "deleted@2"},
		"a dead instance": {func(s *shop, c inbox.Claim) { s.Expire(s.t, c); s.MustReclaim(s.t) }, "finding", "deleted@2"},
		"a timeout at an instance of 0.4.7": {func(s *shop, c inbox.Claim) {
			c.Repair = false
			s.MustRecord(s.t, timedOut(c))
		}, "finding", "deleted@2"},
		"a timeout long before": {func(s *shop, c inbox.Claim) {
			s.MustRecord(s.t, timedOut(c))
			s.Exec(s.t, `UPDATE repair SET ended_at = ended_at - interval '6 min'`)
		}, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := withRepair(t)
			test.end(s, s.mustClaim("updated@1"))
			s.must(s.leader.Turn(t.Context()))
			s.deliver("deleted@2")
			s.want("", test.told)

			if got := s.resend(""); got != test.sent {
				t.Errorf("the operator's repair has sent %q, want %q", got, test.sent)
			}
			s.want("", "")
		})
	}
}
