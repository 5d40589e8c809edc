package neweststate_test

import (
	"fmt"
	"testing"

	"github.com/inboxd/inboxd/internal/core/neweststate"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/providers"
)

// stripe has a handler that has accepted a subscription's deletion, message 1, and then an older update.
type stripe struct {
	*storetest.Fixture
	t      *testing.T
	stored int
}

func (s *stripe) store(messageType, key string, happened int, object, lookupValue string) {
	s.stored++
	m := s.Ordered(fmt.Sprint(s.stored), key)
	m.MessageType = messageType
	m.EventTime = at(happened)
	m.ContentType = "application/json"
	m.Body = fmt.Appendf(nil, `{"data": {"object": {%s}}}`, object)
	if lookupValue != "" {
		m.LookupValues = []inbox.LookupValue{{Key: "{json:data.object.customer}", Value: lookupValue}}
	}
	s.MustInsert(s.t, m)
}

func (s *stripe) subscription(messageType, id string, happened int) {
	object := fmt.Sprintf(`"object": "subscription", "id": %q, "customer": "cus_1"`, id)
	s.store("customer.subscription."+messageType, id, happened, object, "cus_1")
}

func (s *stripe) park() { s.MustRecord(s.t, storetest.Permanent(s.MustClaim(s.t, 1)[0])) }

func TestRead(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	states := catalog.States(&inbox.Source{Provider: "stripe", Variant: "by-payment"})
	for name, test := range map[string]struct {
		then func(*stripe)
		want neweststate.Reason
	}{
		"nothing else":         {func(*stripe) {}, neweststate.Send},
		"another subscription": {func(s *stripe) { s.subscription("created", "sub_2", 15) }, neweststate.OtherSubscription},
		"another subscription's checkout": {func(s *stripe) {
			s.store("checkout.session.completed", "sub_2", 15, `"subscription": "sub_2", "customer": "cus_1"`, "cus_1")
		}, neweststate.OtherSubscription},
		"a refund": {func(s *stripe) {
			s.store("charge.refunded", "pi_1", 60, `"customer": "cus_1"`, "cus_1")
		}, neweststate.NewerEvent},
		"the customer's deletion": {func(s *stripe) {
			s.store("customer.deleted", "cus_1", 60, `"object": "customer", "id": "cus_1"`, "")
		}, neweststate.NewerEvent},
		"the same value for something else": {func(s *stripe) {
			s.store("charge.refunded", "pi_1", 60, `"customer": "cus_2"`, "cus_1")
		}, neweststate.Send},
		"messages without lookup values": {func(s *stripe) {
			s.Exec(s.t, `DELETE FROM lookup_value WHERE id = 2`)
		}, neweststate.Unknown},
		"an indexing": {func(s *stripe) {
			s.Exec(s.t, `SELECT start_lookup_indexing($1)`, s.SourceID)
		}, neweststate.Indexing},
		"a backlog": {func(s *stripe) { s.subscription("updated", "sub_1", 1) }, neweststate.Backlog},
		"a parked delivery that is skipped": {func(s *stripe) {
			s.subscription("updated", "sub_1", 1)
			s.park()
		}, neweststate.Send},
		"a parked delivery that blocks": {func(s *stripe) {
			s.KeepOrder(s.t, inbox.WhenParkedBlock)
			s.subscription("updated", "sub_1", 1)
			s.park()
		}, neweststate.Backlog},
		"a gap check": {func(s *stripe) {
			s.Exec(s.t, `
INSERT INTO gap_check (source_id, cause, actor, since, until, note, dry_run, store, take_refused, take_dismissed,
                       take_other_version, position)
VALUES ($1, 'schedule', '', now() - interval '1 day', now(), '', false, true, false, false, false, now())`, s.SourceID)
		}, neweststate.GapCheck},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := &stripe{Fixture: storetest.New(t), t: t}
			s.KeepOrder(t, inbox.WhenParkedSkip)
			s.subscription("deleted", "sub_1", 20)
			s.MustRecord(t, storetest.DoneAll(s.MustClaim(t, 1))...)
			s.subscription("updated", "sub_1", 0)
			claim := s.MustClaim(t, 1)[0]
			s.MustRecord(t, storetest.Done(claim))
			test.then(s)

			key := neweststate.Key{Handler: s.HandlerID, Message: 2, ReceivedAt: claim.ReceivedAt}
			f, err := neweststate.Read(t.Context(), s.DB.Pool(), states, key)
			if err != nil {
				t.Fatal(err)
			}
			f.Now = at(300)
			if got := neweststate.Decide(f, request{}); got.Reason != test.want || got.State.Message != 1 {
				t.Errorf("Decide = %s of message %d, want %s of 1", got.Reason, got.State.Message, test.want)
			}
		})
	}
}
