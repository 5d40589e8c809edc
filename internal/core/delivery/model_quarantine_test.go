package delivery_test

import (
	"slices"

	"pgregory.net/rapid"

	"github.com/inboxd/inboxd/internal/inbox"
)

// This file is the model of the transition "step back", and the steps of the quarantine.

// stepBack is the transition "step back", for the lanes of accepted messages.
func (m *model) stepBack(accepted []*modelMessage) {
	for _, d := range m.filter(func(d *modelDelivery) bool { return d.is(inbox.Pending, inbox.Failed) }) {
		joined := slices.ContainsFunc(accepted, func(a *modelMessage) bool {
			return a.orderKey == d.message.orderKey && slices.Contains(m.subscribers(a), d.handler)
		})
		waiting := m.waitingWith(d)
		if !joined || len(waiting) == 0 || byNumber(d, waiting[0]) < 0 {
			continue
		}
		m.seen["step back, "+string(d.status)]++
		if d.is(inbox.Failed) && !d.early {
			d.early = true
			d.resume = d.due
		}
		d.status = inbox.Waiting
		d.probe = false
	}
}

// stepBackUntried is the transition "step back", for the lane of a delivery that an operator or a replay has changed.
func (m *model) stepBackUntried(changed *modelDelivery) {
	for _, d := range m.filter(func(d *modelDelivery) bool { return d.is(inbox.Pending) && !d.hasFailed }) {
		inSameLane := d.handler == changed.handler && d.message.orderKey == changed.message.orderKey
		untriedAhead := func(o *modelDelivery) bool { return byNumber(o, d) < 0 && !o.hasFailed }
		if inSameLane && slices.ContainsFunc(m.waitingWith(d), untriedAhead) {
			m.seen["step back, untried"]++
			d.status = inbox.Waiting
			d.probe = false
		}
	}
}

// refuse puts a request into the quarantine, which reserves a number for each of its messages.
func (r *modelRun) refuse(t *rapid.T) {
	q := inbox.Quarantined{
		SourceID: r.db.NewMessage("").SourceID, RefusedFor: "signature_mismatch", Method: "POST",
		Items: drawFrom(t, "messages", 2, 1, 3),
	}
	r.log("refuse a request with %d messages", q.Items)
	r.must(t, r.db.Quarantine(t.Context(), []inbox.Quarantined{q}))
	var numbers []int64
	r.must(t, r.db.Pool.QueryRow(t.Context(), `SELECT numbers FROM quarantine ORDER BY id DESC LIMIT 1`).Scan(&numbers))
	r.refused = append(r.refused, numbers)
}

// accept stores any of the refused requests. Its messages usually belong to a lane that has a head.
func (r *modelRun) accept(t *rapid.T) {
	at := rapid.IntRange(0, len(r.refused)-1).Draw(t, "request")
	numbers := r.refused[at]
	r.refused = slices.Delete(r.refused, at, at+1)
	var messages []*modelMessage
	for range numbers {
		message := r.drawMessage(t, messages, "all", "all")
		messages = append(messages, message)
		r.log("accept %s of refused request %d: type %s, ordering key %q, business key %q, hour %d",
			message.name, at+1, message.messageType, message.orderKey, message.bizKey, message.hour)
	}
	r.must(t, r.snapshots.Refresh(t.Context()))
	snapshot := r.snapshots.Current()
	stored, err := r.db.Accept(t.Context(), modelOperator, snapshot.Version, numbers[0], r.route(snapshot, messages))
	r.must(t, err)
	for i, s := range stored {
		if !s.Duplicate && s.ID != numbers[i] {
			failModel(t, "%s has the number %d, want the reserved %d", messages[i].name, s.ID, numbers[i])
		}
	}
	r.seen["accept"]++
	r.receiveStored(t, messages, stored)
	r.stepBack(messages)
	r.advanceLanes()
}
