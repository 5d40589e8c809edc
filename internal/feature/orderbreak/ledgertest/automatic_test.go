package ledgertest_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func TestTheNewestStateIsRestored(t *testing.T) {
	t.Parallel()
	arrive := func(events string) func(*shop) { return func(s *shop) { s.deliver(events) } }
	delay := func(late, others string) func(*shop) { return func(s *shop) { s.delay(late, others) } }
	swapAfter := func(sql string) func(*shop) {
		return func(s *shop) {
			s.deliver("updated@1 created@0")
			s.change(sql)
		}
	}
	for name, test := range map[string]struct {
		story         func(*shop)
		repeats, told string
	}{
		"an ordinary checkout":   {arrive("created@0 updated@1 invoice.paid@0 checkout.session.completed@1"), "", ""},
		"a rejected update":      {delay("updated@0", "deleted@20"), "deleted@20", ""},
		"states between them":    {delay("updated@0", "updated@15 invoice.paid@16 deleted@30"), "deleted@30", ""},
		"a rejected invoice":     {delay("invoice.paid@0", "deleted@20"), "deleted@20", ""},
		"a slightly newer fact":  {delay("created@0", "updated@20 invoice.paid@21"), "updated@20", ""},
		"a much newer fact":      {delay("created@0", "updated@20 invoice.paid@40"), "", "finding"},
		"a fact of its object":   {delay("invoice.created@0", "invoice.paid@1 updated@20"), "updated@20", "finding"},
		"the newest is retried":  {delay("updated@0", "created@0"), "", ""},
		"the provider's swap":    {arrive("updated@1 created@0"), "updated@1", ""},
		"a swap in one second":   {arrive("updated@0 created@0"), "updated@0", ""},
		"the end in one second":  {arrive("deleted@0 updated@0"), "deleted@0", ""},
		"two late events":        {arrive("deleted@2 created@0 updated@1"), "deleted@2", ""},
		"a late fact":            {arrive("deleted@2 paused@1"), "deleted@2", ""},
		"a much later invoice":   {arrive("deleted@20 invoice.paid@0"), "deleted@20", ""},
		"a swap and a new state": {arrive("updated@1 created@0 deleted@2"), "", ""},
		"a swap and a tie":       {arrive("updated@1 updated@1 created@0"), "", "note"},
		"the repair is off":      {swapAfter(`UPDATE handler SET repair_states = false`), "", "note"},
		"another type":           {swapAfter(`UPDATE handler SET message_types = '{invoice.*}'`), "", "note"},
		"another source":         {swapAfter(`UPDATE handler SET sources = '{other}'`), "", "note"},
		"no order":               {swapAfter(`UPDATE handler SET ordering = 'none'`), "", ""},
		"before the upgrade":     {swapAfter(`UPDATE order_sweep SET repairs_from = now()`), "", ""},
		"a leader of 0.4.7":      {swapAfter(`UPDATE order_sweep SET swept_to = now()`), "updated@1", ""},
		"a provider's late retry": {func(s *shop) {
			s.deliver("deleted@-600" + strings.Repeat(" invoice.paid@-599", 12))
			s.Exec(s.t, `
UPDATE outcome SET finished_at = finished_at - interval '1 min';
UPDATE order_sweep SET swept_to = now(), keys_swept_to = now()`)
			s.deliver("updated@-900")
		}, "deleted@-600", ""},
		"an operator's replay": {func(s *shop) {
			s.deliver("created@0 updated@20")
			s.must(s.Replay(s.t.Context(), storetest.Operator, 1, nil))
			s.accept()
		}, "", "finding"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			test.story(s)
			s.want(test.repeats, test.told)
		})
	}
}

// withRepair returns a shop whose repair of message 1 waits for a processor.
func withRepair(t *testing.T) *shop {
	t.Helper()
	s := newShop(t)
	s.deliver("updated@1 created@0")
	s.turn()
	return s
}

func (s *shop) wantDone(message int64) {
	s.t.Helper()
	if row := s.ReadRow(s.t, inbox.DeliveryID{Message: message, Handler: s.HandlerID}); row.Status != "DONE" {
		s.t.Errorf("message %d is %s, want DONE", message, row.Status)
	}
}

func TestACancellationMeetsARepair(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		attempt func(inbox.Claim) inbox.Result // nil if the repair is still waiting
		counted string
	}{
		"that waits":       {nil, "withdrawn=1"},
		"that is accepted": {storetest.Done, "accepted=1"},
		"that fails":       {storetest.Failed, "failed=1"},
		"that is refused":  {storetest.Permanent, "failed=1"},
		"that is released": {storetest.Release, "withdrawn=1"},
	} {
		t.Run(name, func(t *testing.T) {
			s := withRepair(t)
			s.change(`UPDATE handler SET when_parked = 'block'`)
			if test.attempt == nil {
				s.receive("deleted@2")
			} else {
				repair := s.mustClaim("updated@1")
				s.receive("deleted@2")
				s.mustClaim("") // the cancellation waits for the result
				s.MustRecord(t, test.attempt(repair))
			}

			s.want("deleted@2", "")
			s.wantDone(1)
			if got := s.counted(); got != test.counted {
				t.Errorf("the metric has %q, want %q", got, test.counted)
			}
		})
	}
}

func TestARepairEndsAfterThreeFailures(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func(*shop, inbox.Claim){
		"a known id":      func(s *shop, c inbox.Claim) { s.MustRecord(s.t, storetest.Permanent(c)) },
		"a dead instance": func(s *shop, c inbox.Claim) { s.Expire(s.t, c); s.MustReclaim(s.t) },
		"an instance of 0.4.7": func(s *shop, c inbox.Claim) {
			c.Repair = false
			s.MustRecord(s.t, storetest.Failed(c))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.delay("updated@0", "deleted@20")
			s.change(`UPDATE handler SET pass_rejected = true, when_parked = 'block'`)
			for range 3 {
				s.turn()
				fail(s, s.mustClaim("deleted@20"))
				s.wantDone(2)

				s.must(s.leader.Turn(t.Context()))
				s.mustClaim("") // its pause isn't over
			}
			s.want("", "finding")
			if lanes := s.Value(t, `SELECT count(*) FROM lane`); lanes != 0 || s.counted() != "failed=3" {
				t.Errorf("%d lanes are left, and the metric has %q; want 0 and failed=3", lanes, s.counted())
			}

			// A receiver may have stored the ids of the failed repairs.
			s.must(s.Replay(t.Context(), storetest.Operator, 2, nil))
			replay := s.mustClaim("deleted@20")
			if replay.ReplayNo != 4 || replay.Repair {
				t.Errorf("the operator's replay has the number %d, want 4; repair is %t", replay.ReplayNo, replay.Repair)
			}
			s.MustRecord(t, storetest.Done(replay))
			s.want("", "")
		})
	}
}

func TestARepairWaitsForItsHandler(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct{ begin, end string }{
		"a pause": {`UPDATE handler SET paused = true`, `UPDATE handler SET paused = false`},
		"an open breaker": {
			`INSERT INTO breaker (handler_id, owner, opened_at, seen_at, reason) SELECT id, '', now(), now(), '' FROM handler`,
			`DELETE FROM breaker`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.delay("updated@0", "deleted@20")
			s.change(test.begin)
			s.want("", "")

			s.Exec(t, `
UPDATE outcome SET finished_at = finished_at - interval '6 min';
UPDATE order_break SET noted_at = noted_at - interval '6 min';
UPDATE order_sweep SET repairs_from = repairs_from - interval '6 min'`)
			s.want("", "finding")

			s.change(test.end)
			s.turn()
			s.MustRecord(t, storetest.Done(s.mustClaim("deleted@20")))
			s.turn()
			s.want("", "")
		})
	}
}

func TestARepairWaitsUntilTheKeyIsCalm(t *testing.T) {
	s := newShop(t)
	s.elect(time.Hour)
	s.deliver("updated@1 created@0")
	s.want("", "")

	s.elect(0)
	s.want("updated@1", "")
}

func TestAWaitingRepairGivesWay(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		then func(*shop)
		told string
	}{
		"to an erasure": {func(s *shop) {
			s.must(s.EraseMessage(s.t.Context(), storetest.Operator, 1, false, nil))
		}, ""},
		"to an erasure that discards": {func(s *shop) {
			s.must(s.EraseMessage(s.t.Context(), storetest.Operator, 1, true, nil))
		}, ""},
		"to the setting": {func(s *shop) { s.change(`UPDATE handler SET repair_states = false`) }, "note"},
		"to a discard": {func(s *shop) {
			filter := inbox.Filter{HandlerID: s.HandlerID, Also: []inbox.Status{inbox.Pending}}
			s.RunJob(s.t, s.MustCreateJob(s.t, inbox.Job{Action: inbox.JobDiscard, Filter: filter}).ID, 10)
		}, "note"},
		"to the handler's deletion": {func(s *shop) {
			s.change(`UPDATE handler SET deleted_at = now()`)
			if discarded, err := s.DiscardOrphans(s.t.Context(), 10); discarded != 0 || err != nil {
				s.t.Errorf("DiscardOrphans = %d, %v, want 0", discarded, err)
			}
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := withRepair(t)
			test.then(s)
			s.want("", test.told)
			s.wantDone(1)
		})
	}
}

func TestTwoLeadersSendOneRepair(t *testing.T) {
	s := newShop(t)
	const keys = 10
	for n := range keys {
		s.key = fmt.Sprint("sub_", n)
		s.deliver("updated@1 created@0")
	}

	var leaders sync.WaitGroup
	for range 2 {
		s.elect(0)
		leader := s.leader
		leaders.Go(func() {
			if _, err := leader.Turn(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
	leaders.Wait()

	s.elect(0)
	s.want(strings.TrimSpace(strings.Repeat("updated@1 ", keys)), "")
	if got := s.counted(); got != "accepted=10" {
		t.Errorf("the metric has %q, want accepted=10", got)
	}
}

func TestTheOperatorHearsOfARepair(t *testing.T) {
	s := withRepair(t)
	s.want("updated@1", "")
	timeline, err := s.Timeline(t.Context(), 1)
	s.must(nil, err)
	isRepair := func(e inbox.Event) bool { return e.Kind == inbox.EventDone && strings.HasPrefix(e.Detail, "repair") }
	if at := slices.IndexFunc(timeline.Events, isRepair); at < 0 || timeline.Events[at].ReplayNo != 1 {
		t.Errorf("the timeline doesn't mark the repair: %+v", timeline.Events)
	}

	for n, age := range []string{"6 days", "2 days"} {
		s.Exec(t, `UPDATE repair SET created_at = created_at - $1::interval`, age)
		s.key = fmt.Sprint("sub_later", n)
		s.deliver("updated@1 created@0")
		s.want("updated@1", "")
		if len(s.notices) != n+1 || s.notices[n].Type != inbox.NoticeHandlerRepaired {
			t.Fatalf("after another %s, the notices are %+v, want %d", age, s.notices, n+1)
		}
	}
}
