package orderbreak

import (
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const day = 24 * 60 * 60

var sheet = providers.States{
	Types: []string{"updated", "deleted"}, First: []string{"created"}, Last: []string{"deleted"}, HasCustomer: true,
}

func second(n int) time.Time { return time.Date(2020, 1, 1, 0, 0, n, 0, time.UTC) }

// own returns an event of the subscription. accepted is 0 if the handler hasn't accepted it.
func own(number int64, messageType string, happened, accepted int) event {
	e := event{
		Object: "sub", OwnKey: "sub", BelongsTo: "sub", Customer: "cus",
		Message: number, Type: messageType, IsState: sheet.Carries(messageType),
		Time: second(happened), ReceivedAt: second(happened),
	}
	if accepted > 0 {
		e.FirstAcceptedAt = second(accepted)
		e.AcceptedAt = second(accepted)
	}
	return e
}

func invoice(number int64, happened, accepted int) event {
	e := own(number, "paid", happened, accepted)
	e.Object = "invoice"
	e.OwnKey = "invoice"
	return e
}

func with(e event, change func(*event)) event {
	change(&e)
	return e
}

func repeated(e event, accepted int) event {
	e.AcceptedAt = second(accepted)
	return e
}

func queued(e *event) { e.IsQueued = true }
func gone(e *event) {
	e.IsErased = true
	e.Subject = providers.Subject{}
}

func fetched(e *event) { e.Fetched = inbox.Headers{}.WithFetched("api.example", 1) }
func orphan(e *event)  { e.OwnKey = "" }
func expired(e *event) { e.Status = "expired" }

func active(e *event) { e.Status = "active" }
func paused(e *event) { e.Status = "paused" }

func ofAnother(e *event) {
	e.Subject = providers.Subject{Object: "other", OwnKey: "other", BelongsTo: "other", Customer: "cus"}
}

// These stand for the results that are no obstacle.
const (
	sent           Reason = ""
	notOverwritten Reason = "not overwritten"
)

func TestDecide(t *testing.T) {
	t.Parallel()
	// Unless a case has other events, the app has rejected message 1 for a while, and message 2 has passed it.
	late := own(1, "updated", 0, 100)
	newest := own(2, "deleted", 20, 30)
	customerHas := func(e event) func(*surroundings) {
		return func(s *surroundings) { s.ofCustomer = []event{e} }
	}

	for name, test := range map[string]struct {
		events []event
		change func(*surroundings)
		again  []int64
		want   Reason // if it is sent, of message 2
	}{
		"a rejected state": {want: sent},
		"no swap":          {events: []event{own(1, "updated", 0, 1), newest}, want: notOverwritten},
		"a late invoice":   {events: []event{invoice(1, 0, 100), newest}, want: sent},
		"a fetched event": {
			events: []event{newest, with(own(3, "updated", 0, 100), fetched)}, want: sent,
		},
		"the provider's swap": {events: []event{newest, own(3, "created", 19, 31)}, want: sent},
		"a swap of facts":     {events: []event{invoice(1, 0, 100), own(2, "paused", 20, 30)}, want: notOverwritten},

		"created in the same second": {
			events: []event{own(2, "updated", 0, 1), own(3, "created", 0, 2)}, want: sent,
		},
		"updated in the second of deleted": {events: []event{newest, own(3, "updated", 20, 31)}, want: sent},
		"two updates of one second in turn": {
			events: []event{own(1, "updated", 0, 1), own(2, "updated", 0, 2)}, want: notOverwritten,
		},
		"two updates of one second swapped": {events: []event{late, own(2, "updated", 0, 30)}, want: tie},
		"a tie with a fact": {
			events: []event{late, own(2, "updated", 20, 30), own(3, "paused", 20, 31)}, want: tie,
		},
		"two events of one change": {
			events: []event{with(newest, expired), with(own(3, "updated", 20, 31), expired)}, want: notOverwritten,
		},
		"the update of an end comes first": {
			events: []event{late, with(own(2, "updated", 20, 30), expired), with(own(3, "deleted", 20, 31), expired)},
			want:   sent,
		},
		"the end follows its update": {
			events: []event{late, with(newest, expired), repeated(with(own(3, "updated", 20, 31), expired), 110)},
			want:   sent,
		},
		"an end that the handler doesn't take": {
			events: []event{late, with(own(2, "updated", 20, 30), expired), with(own(3, "deleted", 20, 0), expired)},
			want:   sent,
		},
		"the update of an end after another of its second": {
			events: []event{
				with(own(1, "updated", 20, 100), active), with(own(2, "updated", 20, 30), expired),
				with(own(3, "deleted", 20, 31), expired),
			},
			want: sent,
		},
		"a pause just after its update": {
			events: []event{late, with(own(2, "updated", 20, 30), paused), with(own(3, "paused", 20, 31), func(e *event) {
				e.Status = "paused"
				e.Time = e.Time.Add(2 * time.Millisecond)
			})},
			want: sent,
		},
		"a pause a second after an update": {
			events: []event{late, with(own(2, "updated", 20, 30), paused), with(own(3, "paused", 21, 31), paused)},
			want:   notNewest,
		},
		"a pause with its update": {
			events: []event{late, with(own(2, "updated", 20, 30), paused), with(own(3, "paused", 20, 31), paused)},
			want:   sent,
		},
		"a checkout's late payment": {
			events: []event{
				with(own(1, "created", 0, 1), active), with(own(2, "updated", 30, 31), active),
				with(invoice(3, 2, 32), orphan),
			},
			want: notOverwritten,
		},
		"a late payment after a change of status": {
			events: []event{
				with(own(1, "created", 0, 1), active), with(own(2, "updated", 30, 31), paused),
				with(invoice(3, 2, 32), orphan),
			},
			want: sent,
		},
		"an older event with the same status": {
			events: []event{with(late, expired), with(newest, expired)}, want: sent,
		},
		"a newer fact of the object": {events: []event{late, newest, own(3, "paused", 21, 31)}, want: notNewest},
		"a newer state that the handler didn't get": {
			events: []event{late, own(2, "updated", 20, 30), own(3, "deleted", 21, 0)}, want: notNewest,
		},
		"a newer state that is on its way": {
			events: []event{late, newest, with(own(3, "updated", 21, 0), queued)}, want: backlog,
		},
		"a newer fact that has followed": {
			events: []event{late, newest, own(3, "trial_will_end", 110, 111)}, want: notNewest,
		},
		"a newer state that has followed": {
			events: []event{late, newest, own(3, "updated", 110, 111)}, want: notOverwritten,
		},
		"no event time": {
			events: []event{with(late, func(e *event) { e.Time = time.Time{} }), newest}, want: unknown,
		},

		"an erased state":       {events: []event{late, with(newest, gone)}, want: erased},
		"an erased newer event": {events: []event{late, newest, with(invoice(3, 21, 31), gone)}, want: erased},
		"an erased late event":  {events: []event{with(late, gone), newest}, want: sent},

		"another subscription": {
			change: customerHas(with(own(3, "created", 15, 0), ofAnother)), want: otherSubscription,
		},
		"another subscription's checkout": {
			change: customerHas(with(invoice(3, 15, 0), ofAnother)), want: otherSubscription,
		},
		"another subscription with the same key": {
			events: []event{with(own(0, "updated", -60, 1), ofAnother), late, newest}, want: otherSubscription,
		},
		"another subscription long before": {
			change: customerHas(with(own(0, "deleted", 20-day, 0), ofAnother)), want: sent,
		},
		"the customer's event 10 s newer": {change: customerHas(invoice(3, 30, 0)), want: sent},
		"the customer's event 11 s newer": {change: customerHas(invoice(3, 31, 0)), want: newerEvent},
		"the key's event 11 s newer":      {events: []event{late, newest, invoice(3, 31, 32)}, want: newerEvent},
		"no customer": {
			events: []event{late, with(newest, func(e *event) { e.Customer = "" })}, want: unknown,
		},
		"events that can't be found": {change: func(s *surroundings) { s.isIncomplete = true }, want: unknown},
		"an indexing":                {change: func(s *surroundings) { s.isIndexing = true }, want: indexing},

		"a backlog":   {events: []event{late, newest, with(invoice(3, 21, 0), queued)}, want: backlog},
		"a gap check": {change: func(s *surroundings) { s.hasGapCheck = true }, want: gapCheck},

		"a replay":                    {events: []event{repeated(own(1, "updated", 0, 1), 100), newest}, want: sent},
		"a brief swap with a sibling": {events: []event{invoice(1, 10, 75), newest}, want: notOverwritten},
		"a long swap with a sibling":  {events: []event{invoice(1, 10, 76), newest}, want: sent},
		"a sibling of another action": {events: []event{invoice(1, 9, 31), newest}, want: sent},
		"a brief swap without parents": {
			events: []event{with(invoice(1, 10, 31), orphan), newest}, want: sent,
		},
		"the provider's brief swap without parents": {
			events: []event{newest, with(invoice(3, 10, 31), orphan)}, want: notOverwritten,
		},

		"an older fact that an operator sends again": {
			events: []event{invoice(1, 15, 16), newest},
			again:  []int64{1}, want: sent,
		},
		"the fact of its change that an operator sends again": {
			events: []event{with(own(1, "paused", 20, 29), paused), with(own(2, "updated", 20, 30), paused)},
			again:  []int64{1}, want: sent,
		},
		"the object's newer fact that an operator sends again": {
			events: []event{late, own(2, "updated", 20, 30), own(3, "paused", 110, 111)},
			again:  []int64{3}, want: sent,
		},
		"a newer fact that an operator sends again": {
			events: []event{late, newest, invoice(3, 60, 61)},
			again:  []int64{3}, want: sent,
		},

		"a repair that waits": {events: []event{late, with(newest, queued)}, want: backlog},
		"after a repair":      {events: []event{invoice(0, 0, 90), late, repeated(newest, 110)}, want: notOverwritten},
		"a sibling just after a repair": {
			events: []event{invoice(0, 15, 111), late, repeated(newest, 110)}, want: sent,
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := history{sheet: &sheet, events: test.events}
			if h.events == nil {
				h.events = []event{late, newest}
			}
			var around surroundings
			if test.change != nil {
				test.change(&around)
			}

			for range 2 { // the order of the list doesn't matter
				got := append(h.decide(around, test.again), decision{obstacle: notOverwritten})[0]
				if got.obstacle != test.want || (got.obstacle == sent && got.state.Message != 2) {
					t.Errorf("decide = %q of message %d, want %q", got.obstacle, got.state.Message, test.want)
				}
				if got.obstacle != sent && got.obstacle != notOverwritten && got.obstacle.Explain() == "" {
					t.Errorf("the reason %s has no explanation", got.obstacle)
				}
				slices.Reverse(h.events)
			}
		})
	}
}

func TestAnEndedObjectGetsItsEndingType(t *testing.T) {
	t.Parallel()
	late := invoice(1, 0, 100)
	end := with(own(2, "deleted", 20, 30), expired)
	update := func(happened, accepted int) event { return with(own(3, "updated", happened, accepted), expired) }

	for name, test := range map[string]struct {
		events, ofCustomer []event
		want               []int64
	}{
		"an update 7 s later":           {events: []event{late, end, update(27, 31)}, want: []int64{2, 3}},
		"an update a minute later":      {events: []event{late, end, update(80, 81)}, want: []int64{2, 3}},
		"an update after the old event": {events: []event{late, end, update(110, 111)}, want: []int64{2, 3}},
		"a fact after the old event": {
			events: []event{late, end, with(own(3, "trial_will_end", 110, 111), expired)}, want: []int64{2},
		},
		"a resumed subscription": {events: []event{late, end, with(update(27, 31), active)}, want: []int64{3}},
		"both were sent again":   {events: []event{late, repeated(end, 110), repeated(update(27, 31), 111)}},
		"a withheld end, and an update that was sent again": {
			events: []event{late, end, invoice(4, 35, 36), repeated(update(40, 41), 110)},
		},
		"a plan change before a much later update": {
			events:     []event{invoice(1, 0, 4*day), end, update(3*day, 3*day)},
			ofCustomer: []event{with(own(4, "created", 25, 26), ofAnother)}, want: []int64{3},
		},
	} {
		h := history{sheet: &sheet, events: test.events}
		var got []int64
		for _, d := range h.decide(surroundings{ofCustomer: test.ofCustomer}, nil) {
			if d.obstacle == sent {
				got = append(got, d.state.Message)
			}
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: the messages %v are sent, want %v", name, got, test.want)
		}
	}
}

func TestWhoHasSwapped(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		late       event
		byProvider bool
	}{
		"it came first":  {own(1, "updated", 0, 100), false},
		"it came last":   {own(3, "updated", 0, 100), true},
		"it was fetched": {with(own(3, "updated", 0, 100), fetched), false},
	} {
		h := history{sheet: &sheet, events: []event{test.late, own(2, "deleted", 20, 30)}}
		if got := h.overwrites(nil)[0].isByProvider(); got != test.byProvider {
			t.Errorf("%s: isByProvider = %v, want %v", name, got, test.byProvider)
		}
	}
}
