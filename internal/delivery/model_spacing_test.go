package delivery_test

import (
	"maps"
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/inboxd/inboxd/inbox"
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

// done returns the result of a success. At a handler that is behind, the message has waited for long.
func (c *heldClaim) done() inbox.Result {
	if !c.model.delivery.handler.behind {
		return storetest.Done(c.Claim)
	}
	claim := c.Claim
	claim.ReceivedAt = storetest.Hour(0)
	r := lateAnswer(claim, 0)
	r.Ended = time.Now().Add(24 * time.Hour)
	return r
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
