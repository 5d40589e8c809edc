package ledgertest_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
)

const startGapCheck = `
INSERT INTO gap_check (source_id, cause, actor, since, until, note, dry_run, store, take_refused, take_dismissed,
                       take_other_version, position)
VALUES ($1, 'schedule', '', now() - interval '1 day', now(), '', false, true, false, false, false, now())`

// subscribeAgain makes the next events those of the first customer's second subscription.
func (s *shop) subscribeAgain() {
	s.key = "sub_2"
	s.customer = "cus_sub_1"
}

// storeOther stores an event with another key and that object. It has the first customer as a lookup value, if at all.
func (s *shop) storeOther(name, key, object string, hasLookupValue bool) {
	m := s.event(name)
	m.OrderingKey = key
	m.Body = []byte(`{"data": {"object": {` + object + `}}}`)
	if !hasLookupValue {
		m.LookupValues = nil
	}
	s.MustInsert(s.t, m)
}

func TestWhyAStateIsWithheld(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		then func(*shop)
		want orderbreak.Reason
	}{
		"nothing else": {func(*shop) {}, ""},
		"another subscription": {func(s *shop) {
			s.subscribeAgain()
			s.receive("created@15")
		}, "other_subscription"},
		"another subscription's checkout": {func(s *shop) {
			const object = `"subscription": "sub_2", "customer": "cus_sub_1"`
			s.storeOther("checkout.session.completed@15", "sub_2", object, true)
		}, "other_subscription"},
		"a refund": {func(s *shop) {
			s.storeOther("charge.refunded@60", "pi_1", `"customer": "cus_sub_1"`, true)
		}, "newer_event"},
		"the customer's deletion": {func(s *shop) {
			s.storeOther("customer.deleted@60", "cus_sub_1", `"object": "customer", "id": "cus_sub_1"`, false)
		}, "newer_event"},
		"the same value for something else": {func(s *shop) {
			s.storeOther("charge.refunded@60", "pi_1", `"customer": "cus_2"`, true)
		}, ""},
		"messages without lookup values": {func(s *shop) {
			s.Exec(s.t, `DELETE FROM lookup_value WHERE id = 2`)
		}, "unknown"},
		"an indexing": {func(s *shop) { s.Exec(s.t, `SELECT start_lookup_indexing($1)`, s.SourceID) }, "indexing"},
		"a backlog":   {func(s *shop) { s.receive("updated@1") }, "backlog"},
		"a parked delivery that is skipped": {func(s *shop) {
			s.receive("updated@1")
			s.Park(s.t)
		}, ""},
		"a parked delivery that blocks": {func(s *shop) {
			s.KeepOrder(s.t, inbox.WhenParkedBlock)
			s.receive("updated@1")
			s.Park(s.t)
		}, "backlog"},
		"a gap check": {func(s *shop) { s.Exec(s.t, startGapCheck, s.SourceID) }, "gap_check"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.deliver("deleted@20 updated@0")
			test.then(s)

			advice := s.advise(states)
			got := append(advice.Withheld, orderbreak.Withheld{Messages: advice.Messages})[0]
			if got.Reason != test.want || len(got.Messages) != 1 || got.Messages[0] != 1 {
				t.Errorf("ToResend = %+v, want message 1 with the reason %q", advice, test.want)
			}
		})
	}
}

func TestNoTypeOverridesTheConditions(t *testing.T) {
	s := newShop(t)
	s.delay("updated@0", "deleted@20")
	s.subscribeAgain()
	s.deliver("updated@21")
	s.want("finding")

	if got := s.resend("* customer.subscription.deleted"); got != "" {
		t.Errorf("the operator's repair has sent %q, want nothing", got)
	}
}
