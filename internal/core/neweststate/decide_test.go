package neweststate_test

import (
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/core/neweststate"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

type (
	event   = neweststate.Event
	facts   = neweststate.Facts
	request = neweststate.Request
)

const day = 24 * 60 * 60

var states = providers.States{
	Types: []string{"updated", "deleted"}, First: []string{"created"}, Last: []string{"deleted"}, HasCustomer: true,
}

func at(second int) time.Time { return time.Date(2020, 1, 1, 0, 0, second, 0, time.UTC) }

// own returns an event of the subscription. accepted is 0 if the handler hasn't accepted it.
func own(number int64, messageType string, happened, accepted int) event {
	e := event{
		Object: "sub", OwnKey: "sub", BelongsTo: "sub", Customer: "cus",
		Message: number, Type: messageType, IsState: states.Carries(messageType),
		Time: at(happened), ReceivedAt: at(happened),
	}
	if accepted > 0 {
		e.FirstAcceptedAt = at(accepted)
		e.AcceptedAt = at(accepted)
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
	e.AcceptedAt = at(accepted)
	e.IsRepeat = true
	return e
}

func queued(e *event) { e.IsQueued = true }
func erased(e *event) {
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

func TestDecide(t *testing.T) {
	t.Parallel()
	// Unless a case has other events, the app has rejected message 1 for a while, and message 2 has passed it.
	late := own(1, "updated", 0, 100)
	newest := own(2, "deleted", 20, 30)
	customerHas := func(e event) func(*facts) {
		return func(f *facts) { f.OfCustomer = []event{e} }
	}
	dayLater := func(f *facts) { f.Now = at(20 + day) }
	byOperator := request{ByOperator: true, Since: at(500)}

	for name, test := range map[string]struct {
		events  []event
		change  func(*facts)
		request request
		want    neweststate.Reason // if it is Send, of message 2
	}{
		"a rejected state": {want: neweststate.Send},
		"no swap":          {events: []event{own(1, "updated", 0, 1), newest}, want: neweststate.InOrder},
		"a late invoice":   {events: []event{invoice(1, 0, 100), newest}, want: neweststate.Send},
		"a fetched event": {
			events: []event{newest, with(own(3, "updated", 0, 100), fetched)}, want: neweststate.Send,
		},
		"the provider's swap": {events: []event{newest, own(3, "created", 19, 31)}, want: neweststate.Send},
		"a swap of facts":     {events: []event{invoice(1, 0, 100), own(2, "paused", 20, 30)}, want: neweststate.InOrder},

		"created in the same second": {
			events: []event{own(2, "updated", 0, 1), own(3, "created", 0, 2)}, want: neweststate.Send,
		},
		"updated in the second of deleted": {events: []event{newest, own(3, "updated", 20, 31)}, want: neweststate.Send},
		"two updates of one second in turn": {
			events: []event{own(1, "updated", 0, 1), own(2, "updated", 0, 2)}, want: neweststate.InOrder,
		},
		"two updates of one second swapped": {events: []event{late, own(2, "updated", 0, 30)}, want: neweststate.Tie},
		"a tie with a fact": {
			events: []event{late, own(2, "updated", 20, 30), own(3, "paused", 20, 31)}, want: neweststate.Tie,
		},
		"two events of one change": {
			events: []event{with(newest, expired), with(own(3, "updated", 20, 31), expired)}, want: neweststate.InOrder,
		},
		"the update of an end comes first": {
			events: []event{late, with(own(2, "updated", 20, 30), expired), with(own(3, "deleted", 20, 31), expired)},
			want:   neweststate.Send,
		},
		"the end follows its update": {
			events: []event{late, with(newest, expired), repeated(with(own(3, "updated", 20, 31), expired), 110)},
			want:   neweststate.Send,
		},
		"an end that the handler doesn't take": {
			events: []event{late, with(own(2, "updated", 20, 30), expired), with(own(3, "deleted", 20, 0), expired)},
			want:   neweststate.Send,
		},
		"the update of an end after another of its second": {
			events: []event{
				with(own(1, "updated", 20, 100), active), with(own(2, "updated", 20, 30), expired),
				with(own(3, "deleted", 20, 31), expired),
			},
			want: neweststate.Send,
		},
		"a pause just after its update": {
			events: []event{late, with(own(2, "updated", 20, 30), paused), with(own(3, "paused", 20, 31), func(e *event) {
				e.Status = "paused"
				e.Time = e.Time.Add(2 * time.Millisecond)
			})},
			want: neweststate.Send,
		},
		"a pause a second after an update": {
			events: []event{late, with(own(2, "updated", 20, 30), paused), with(own(3, "paused", 21, 31), paused)},
			want:   neweststate.NotNewest,
		},
		"a pause with its update": {
			events: []event{late, with(own(2, "updated", 20, 30), paused), with(own(3, "paused", 20, 31), paused)},
			want:   neweststate.Send,
		},
		"a checkout's late payment": {
			events: []event{
				with(own(1, "created", 0, 1), active), with(own(2, "updated", 30, 31), active),
				with(invoice(3, 2, 32), orphan),
			},
			want: neweststate.InOrder,
		},
		"a late payment after a change of status": {
			events: []event{
				with(own(1, "created", 0, 1), active), with(own(2, "updated", 30, 31), paused),
				with(invoice(3, 2, 32), orphan),
			},
			want: neweststate.Send,
		},
		"an older event with the same status": {
			events: []event{with(late, expired), with(newest, expired)}, want: neweststate.Send,
		},
		"a newer fact of the object": {events: []event{late, newest, own(3, "paused", 21, 31)}, want: neweststate.NotNewest},
		"a newer state that the handler didn't get": {
			events: []event{late, own(2, "updated", 20, 30), own(3, "deleted", 21, 0)}, want: neweststate.NotNewest,
		},
		"a newer state that is on its way": {
			events: []event{late, newest, with(own(3, "updated", 21, 0), queued)}, want: neweststate.Backlog,
		},
		"a newer state that has followed": {
			events: []event{late, newest, own(3, "updated", 110, 111)}, want: neweststate.InOrder,
		},
		"no event time": {
			events: []event{with(late, func(e *event) { e.Time = time.Time{} }), newest}, want: neweststate.Unknown,
		},

		"an erased state":       {events: []event{late, with(newest, erased)}, want: neweststate.Erased},
		"an erased newer event": {events: []event{late, newest, with(invoice(3, 21, 31), erased)}, want: neweststate.Erased},
		"an erased late event":  {events: []event{with(late, erased), newest}, want: neweststate.Send},
		"almost a day old":      {change: func(f *facts) { f.Now = at(19 + day) }, want: neweststate.Send},
		"a day old":             {change: dayLater, want: neweststate.TooOld},
		"old, by an operator":   {change: dayLater, request: byOperator, want: neweststate.Send},

		"another subscription": {
			change: customerHas(with(own(3, "created", 15, 0), ofAnother)), want: neweststate.OtherSubscription,
		},
		"another subscription's checkout": {
			change: customerHas(with(invoice(3, 15, 0), ofAnother)), want: neweststate.OtherSubscription,
		},
		"another subscription with the same key": {
			events: []event{with(own(0, "updated", -60, 1), ofAnother), late, newest}, want: neweststate.OtherSubscription,
		},
		"another subscription long before": {
			change: customerHas(with(own(0, "deleted", 20-day, 0), ofAnother)), want: neweststate.Send,
		},
		"another subscription, by an operator a week later": {
			events: []event{with(own(0, "created", 15, 16), ofAnother), late, newest}, request: byOperator,
			change: func(f *facts) { f.Now = at(7 * day) }, want: neweststate.OtherSubscription,
		},
		"the customer's event 10 s newer": {change: customerHas(invoice(3, 30, 0)), want: neweststate.Send},
		"the customer's event 11 s newer": {change: customerHas(invoice(3, 31, 0)), want: neweststate.NewerEvent},
		"the key's event 11 s newer":      {events: []event{late, newest, invoice(3, 31, 32)}, want: neweststate.NewerEvent},
		"no customer": {
			events: []event{late, with(newest, func(e *event) { e.Customer = "" })}, want: neweststate.Unknown,
		},
		"events that can't be found": {change: func(f *facts) { f.IsIncomplete = true }, want: neweststate.Unknown},
		"an indexing":                {change: func(f *facts) { f.IsIndexing = true }, want: neweststate.Indexing},

		"a sheet without states": {change: func(f *facts) { f.States = nil }, want: neweststate.NoStates},
		"the source's own key": {
			change: func(f *facts) { f.States = &providers.States{KeyChosen: true} }, want: neweststate.KeyChosen,
		},
		"a backlog":   {events: []event{late, newest, with(invoice(3, 21, 0), queued)}, want: neweststate.Backlog},
		"a gap check": {change: func(f *facts) { f.HasGapCheck = true }, want: neweststate.GapCheck},

		"before the upgrade": {request: request{Since: at(101)}, want: neweststate.BeforeUpgrade},
		"a replay": {
			events: []event{repeated(own(1, "updated", 0, 1), 100), newest}, want: neweststate.Replayed,
		},
		"a replay, by operator": {
			events: []event{repeated(late, 200), newest}, request: byOperator, want: neweststate.Send,
		},
		"a brief swap with a sibling": {events: []event{invoice(1, 10, 75), newest}, want: neweststate.InOrder},
		"a long swap with a sibling":  {events: []event{invoice(1, 10, 76), newest}, want: neweststate.Send},
		"a sibling of another action": {events: []event{invoice(1, 9, 31), newest}, want: neweststate.Send},
		"a brief swap without parents": {
			events: []event{with(invoice(1, 10, 31), orphan), newest}, want: neweststate.Send,
		},
		"the provider's brief swap without parents": {
			events: []event{newest, with(invoice(3, 10, 31), orphan)}, want: neweststate.InOrder,
		},

		"an older fact that an operator sends again": {
			events:  []event{invoice(1, 15, 16), newest},
			request: request{ByOperator: true, Again: []int64{1}}, want: neweststate.Send,
		},
		"the fact of its change that an operator sends again": {
			events:  []event{with(own(1, "paused", 20, 29), paused), with(own(2, "updated", 20, 30), paused)},
			request: request{ByOperator: true, Again: []int64{1}}, want: neweststate.Send,
		},
		"the object's newer fact that an operator sends again": {
			events:  []event{late, own(2, "updated", 20, 30), own(3, "paused", 110, 111)},
			request: request{ByOperator: true, Again: []int64{3}}, want: neweststate.Send,
		},
		"a newer fact that an operator sends again": {
			events:  []event{late, newest, invoice(3, 60, 61)},
			request: request{ByOperator: true, Again: []int64{3}}, want: neweststate.Send,
		},

		"a repair that waits": {events: []event{late, with(newest, queued)}, want: neweststate.Backlog},
		"a repair's attempt": {
			events: []event{late, with(newest, queued)}, request: request{Attempting: 2}, want: neweststate.Send,
		},
		"after a repair": {events: []event{invoice(0, 0, 90), late, repeated(newest, 110)}, want: neweststate.InOrder},
		"a sibling just after a repair": {
			events: []event{invoice(0, 15, 111), late, repeated(newest, 110)}, want: neweststate.Send,
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := facts{States: &states, Now: at(300), Events: test.events}
			if f.Events == nil {
				f.Events = []event{late, newest}
			}
			if test.change != nil {
				test.change(&f)
			}

			got := neweststate.Decide(f, test.request)
			if got.Reason != test.want || (got.Reason == neweststate.Send && got.State.Message != 2) {
				t.Errorf("Decide = %s of message %d, want %s", got.Reason, got.State.Message, test.want)
			}
			if got.Reason.Explain() == "" {
				t.Errorf("the reason %s has no explanation", got.Reason)
			}

			slices.Reverse(f.Events)
			if reversed := neweststate.Decide(f, test.request); reversed.Reason != got.Reason {
				t.Errorf("Decide = %s for the reversed list, want %s", reversed.Reason, got.Reason)
			}
		})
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
		f := facts{States: &states, Events: []event{test.late, own(2, "deleted", 20, 30)}}
		if got := neweststate.Decide(f, request{}).ByProvider(); got != test.byProvider {
			t.Errorf("%s: ByProvider = %v, want %v", name, got, test.byProvider)
		}
	}
}
