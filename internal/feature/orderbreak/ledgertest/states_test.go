package ledgertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// states names the types of Stripe's states, as the note on its swaps does.
const states = "customer.subscription.updated customer.subscription.deleted"

// ageLedger moves the past acceptances out of the next sweep.
func (s *shop) ageLedger() {
	s.Exec(s.t, `
UPDATE outcome SET finished_at = finished_at - interval '1 min';
UPDATE order_sweep SET swept_to = now()`)
}

func TestAnOverwrittenStateIsReportedAndSentOnlyOnRequest(t *testing.T) {
	t.Parallel()
	arrive := func(events string) func(*shop) { return func(s *shop) { s.deliver(events) } }
	delay := func(late, others string) func(*shop) { return func(s *shop) { s.delay(late, others) } }
	const ended = "deleted@20=canceled updated@27=canceled"

	for name, test := range map[string]struct {
		story            func(*shop)
		told, sent, left string // left is what is reported after the operator's repair
	}{
		"an ordinary checkout":  {arrive("created@0 updated@1 invoice.paid@0 checkout.session.completed@1"), "", "", ""},
		"an ordinary end":       {arrive("updated@0 " + ended), "", "", ""},
		"a rejected update":     {delay("updated@0", "deleted@20"), "finding", "deleted@20", ""},
		"states between them":   {delay("updated@0", "updated@15 invoice.paid@16 deleted@30"), "finding", "deleted@30", ""},
		"a rejected invoice":    {delay("invoice.paid@0", "deleted@20"), "finding", "deleted@20", ""},
		"an ended subscription": {delay("invoice.paid@0", ended), "finding", ended, ""},
		"a slightly newer fact": {delay("created@0", "updated@20 invoice.paid@21"), "finding", "updated@20", ""},
		"a much newer fact":     {delay("created@0", "updated@20 invoice.paid@40"), "finding", "", "finding"},
		"a fact of its object": {
			delay("invoice.created@0", "invoice.paid@1 updated@20"), "finding", "updated@20", "finding",
		},
		"the newest is retried": {delay("updated@0", "created@0"), "", "", ""},
		"a swap that is retried": {func(s *shop) {
			s.deliver("updated@1")
			s.delay("created@0", "")
		}, "note", "updated@1", ""},
		"the provider's swap":    {arrive("updated@1 created@0"), "note", "updated@1", ""},
		"a swap in one second":   {arrive("updated@0=active created@0=active"), "note", "updated@0=active", ""},
		"the end in one second":  {arrive("deleted@0 updated@0"), "note", "deleted@0", ""},
		"two late events":        {arrive("deleted@2 created@0 updated@1"), "note", "deleted@2", ""},
		"a late fact":            {arrive("deleted@2 paused@1"), "note", "deleted@2", ""},
		"a much later invoice":   {arrive(ended + " invoice.paid@0"), "note", ended, ""},
		"a swap and a new state": {arrive("updated@1 created@0 deleted@2"), "", "", ""},
		"a swap and a new fact":  {arrive("updated@1 created@0 trial_will_end@2"), "note", "", "note"},
		"a swap and a tie":       {arrive("updated@1 updated@1 created@0"), "note", "", "note"},
		"an update after the old invoice": {func(s *shop) {
			s.delay("invoice.paid@0", "deleted@20=canceled")
			s.deliver("updated@27=canceled")
		}, "finding", ended, ""},
		"no order": {func(s *shop) {
			s.deliver("updated@1 created@0")
			s.change(`UPDATE handler SET ordering = 'none'`)
		}, "", "", ""},
		"a provider's late retry": {func(s *shop) {
			s.deliver("deleted@-600" + strings.Repeat(" invoice.paid@-599", 12))
			s.ageLedger()
			s.deliver("updated@-900")
		}, "note", "deleted@-600", ""},
		"a provider's late retry of the action's invoice": {func(s *shop) {
			s.deliver("deleted@-600")
			s.ageLedger()
			s.deliver("invoice.paid@-605")
		}, "note", "deleted@-600", ""},
		"a fetched creation in the second of its update": {func(s *shop) {
			s.Exec(s.t, strings.Replace(startGapCheck, "$1", "(SELECT min(id) FROM source)", 1))
			s.deliver("updated@0")
			m := s.event("created@0")
			m.Headers = inbox.Headers{}.WithFetched("api.example", 1)
			s.names[s.MustInsert(s.t, m)[0].ID] = "created@0"
			s.accept()
			s.Exec(s.t, `UPDATE gap_check SET status = 'failed', finished_at = now()`)
		}, "finding", "updated@0", ""},
		"an operator's replay": {func(s *shop) {
			s.deliver("created@0 updated@20")
			s.must(s.Replay(s.t.Context(), storetest.Operator, 1, nil))
			s.accept()
		}, "finding", "updated@20", ""},
		"an operator's replay of a swap": {func(s *shop) {
			s.deliver("updated@1 created@0")
			s.resend(states)
			s.want("")
			s.must(s.Replay(s.t.Context(), storetest.Operator, 2, nil))
			s.accept()
		}, "note", "updated@1", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			test.story(s)
			s.want(test.told)

			if got := s.resend(states); got != test.sent {
				t.Errorf("the operator's repair has sent %q, want %q", got, test.sent)
			}
			s.want(test.left)
		})
	}
}

func TestASwapIsSentOnlyIfItsTypeIsNamed(t *testing.T) {
	s := newShop(t)
	s.deliver("updated@1 created@0")
	s.key = "sub_retried"
	s.delay("updated@0", "deleted@20")
	s.key = "sub_ended"
	s.deliver("deleted@30=canceled updated@37=canceled invoice.paid@0")

	for _, step := range []struct{ types, sent, left string }{
		{"", "deleted@20", "note"},
		{"customer.subscription.deleted", "deleted@30=canceled updated@37=canceled", "note"},
		{"customer.subscription.updated", "updated@1", ""},
	} {
		if got := s.resend(step.types); got != step.sent {
			t.Errorf("with the types %q, the operator's repair has sent %q, want %q", step.types, got, step.sent)
		}
		s.want(step.left)
	}
}

func TestANoteEnds(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*shop){
		"by a new state": func(s *shop) { s.deliver("deleted@2") },
		"by a dismissal": func(s *shop) {
			h := s.snapshots.Current().Handler(s.HandlerID)
			s.must(orderbreak.Dismiss(s.t.Context(), s.DB.Pool(), storetest.Operator, nil, h, time.Time{}))
		},
		"after a week": func(s *shop) {
			s.Exec(s.t, `UPDATE stale_key SET noted_at = noted_at - interval '8 days', due_at = now()`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.deliver("updated@1 created@0")
			s.want("note")
			s.ageLedger()
			end(s)
			s.want("")
		})
	}
}
