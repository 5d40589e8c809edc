package delivery_test

import (
	"maps"
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// This file is the model of the transition "space". A spacing lasts until the step wait, or until its lane ends.

type modelLane struct {
	handler *modelHandler
	key     string
}

func (d *modelDelivery) lane() modelLane { return modelLane{d.handler, d.message.orderKey} }

// space is the transition "space", for the success of d.
func (m *model) space(d *modelDelivery) {
	if !d.handler.behind {
		return
	}
	later := slices.DeleteFunc(m.waitingWith(d), func(o *modelDelivery) bool { return byNumber(o, d) < 0 })
	if len(later) > 0 && len(later) <= 6 {
		m.seen["space"]++
		m.spaced[d.lane()] = true
	}
}

// afterSpacing returns when a head that would be due at a time is due.
func (m *model) afterSpacing(d *modelDelivery, due int) int {
	if m.spaced[d.lane()] {
		return modelLater
	}
	return due
}

func (m *model) forgetEndedLanes() {
	maps.DeleteFunc(m.spaced, func(l modelLane, _ bool) bool {
		return !slices.ContainsFunc(m.deliveries, func(d *modelDelivery) bool { return d.lane() == l && d.holdsLane() })
	})
}

// done returns the result of a success. At a handler that is behind, the message has waited for long. The next one
// arrived long after it, unless the keys are quiet.
func (c *heldClaim) done() inbox.Result {
	h := c.model.delivery.handler
	if !h.behind {
		return storetest.Done(c.Claim)
	}
	claim := c.Claim
	claim.ReceivedAt = storetest.Hour(0)
	if h.quiet {
		claim.ReceivedAt = time.Now()
	}
	r := lateAnswer(claim, 0)
	r.Ended = time.Now().Add(24 * time.Hour)
	return r
}

// recordQuietly records results. Meanwhile, the waiting deliveries of quiet keys look a minute older than they are.
func (r *modelRun) recordQuietly(t *rapid.T, results []inbox.Result) ([]inbox.Recorded, error) {
	const (
		age = `
UPDATE delivery SET received_at = received_at - interval '1 min' WHERE handler_id = $1 AND status = 'WAITING'`
		restore = `
UPDATE delivery AS d SET received_at = m.received_at FROM inbox_message AS m WHERE d.handler_id = $1 AND m.id = d.id`
	)
	for _, h := range r.handlers {
		if !h.quiet {
			continue
		}
		_, err := r.db.Pool.Exec(t.Context(), age, h.id)
		r.must(t, err)
		defer func() {
			_, err := r.db.Pool.Exec(t.Context(), restore, h.id)
			r.must(t, err)
		}()
	}
	return r.db.Record(t.Context(), storetest.Owner, results)
}

// receiveSpooled stores a message that has waited in the spool. It is the transition "space after the spool".
func (r *modelRun) receiveSpooled(t *rapid.T) {
	message := r.drawMessage(t, nil, "all")
	r.log("receive %s from the spool: type %s, ordering key %q", message.name, message.messageType, message.orderKey)
	r.must(t, r.snapshots.Refresh(t.Context()))
	snapshot := r.snapshots.Current()
	messages := []*modelMessage{message}
	batch := r.route(snapshot, messages)
	batch[0].Headers = batch[0].Headers.WithSpooled(time.Hour)
	batch[0].ReceivedAt = time.Now()

	stored, err := r.db.Insert(t.Context(), snapshot.Version, batch)
	r.must(t, err)
	r.receiveStored(t, messages, stored)
	r.supersede(messages)

	headsWait := true
	for _, d := range r.filter(func(d *modelDelivery) bool { return d.message == message && d.inLane() }) {
		waiting := r.waitingWith(d)
		if d.is(inbox.Waiting) && slices.MinFunc(waiting, byNumber) != d {
			continue
		}
		r.seen["space after the spool"]++
		r.spaced[d.lane()] = true
		heads := r.filter(func(o *modelDelivery) bool { return o.lane() == d.lane() && o.is(inbox.Pending) })
		headsWait = headsWait && len(heads) > 0
		for _, head := range heads {
			head.due = modelLater
		}
	}

	var spaced int
	r.must(t, r.db.Pool.QueryRow(t.Context(), `SELECT count(spaced_until) FROM lane`).Scan(&spaced))
	if spaced != len(r.spaced) {
		failModel(t, "%d lanes are spaced, want %d", spaced, len(r.spaced))
	}
	if headsWait {
		r.followSpacings(t)
	} else { // a head that has been sent keeps its times, so the spacing can't be prolonged
		r.wait(t)
	}
}

// followSpacings checks the times that a batch of results has set, and then prolongs them.
func (r *modelRun) followSpacings(t *rapid.T) {
	if len(r.spaced) == 0 {
		return
	}
	var early int
	r.must(t, r.db.Pool.QueryRow(t.Context(), spacedEarly).Scan(&early))
	if early > 0 {
		failModel(t, "%d heads are due before their spacing ends", early)
	}
	_, err := r.db.Pool.Exec(t.Context(), prolongSpacings)
	r.must(t, err)
}
