package delivery_test

import (
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// This file is the model of the transitions "supersede", "reschedule" and "repeat newest".

type modelObject struct {
	handler          *modelHandler
	messageType, key string
	timed            bool
}

// objectOf returns the zero object if latest_only doesn't apply.
func objectOf(message *modelMessage, h *modelHandler) modelObject {
	if !h.latestOnly || message.orderKey == "" || (message.messageType != "all" && message.messageType != h.name) {
		return modelObject{}
	}
	return modelObject{h, message.messageType, message.orderKey, message.hour > 0}
}

func (d *modelDelivery) object() modelObject { return objectOf(d.message, d.handler) }

func (d *modelDelivery) olderThan(o *modelDelivery) bool {
	return o != nil && (d.message.hour < o.message.hour || (d.message.hour == 0 && d.message.id < o.message.id))
}

// live returns the deliveries of an object that the rules compare.
func (m *model) live(o modelObject) []*modelDelivery {
	return m.filter(func(d *modelDelivery) bool {
		return o.handler != nil && d.object() == o &&
			(d.is(inbox.Pending, inbox.Failed, inbox.Processing) || (d.is(inbox.Waiting) && !d.requested))
	})
}

func (m *model) newestAccepted(o modelObject) (newest *modelDelivery) {
	for _, d := range m.filter(func(d *modelDelivery) bool { return d.accepted && d.object() == o }) {
		if newest == nil || newest.olderThan(d) || (!d.olderThan(newest) && d.message.id > newest.message.id) {
			newest = d
		}
	}
	return newest
}

// supersede settles the objects of a new batch, and advances the lanes.
func (m *model) supersede(batch []*modelMessage) {
	var objects []modelObject
	for _, message := range batch {
		for _, h := range m.subscribers(message) {
			objects = append(objects, objectOf(message, h))
		}
	}
	m.settle(objects...)
}

// settle is the transitions "supersede" and "reschedule". It also advances the lanes.
func (m *model) settle(objects ...modelObject) {
	dues := make(map[*modelDelivery]int)
	for i, o := range objects {
		if slices.Index(objects, o) == i {
			m.settleOne(o, dues)
		}
	}
	m.advanceLanes()
	for d, due := range dues {
		if d.is(inbox.Pending) {
			if due < d.due && d.isFresh() {
				m.seen["supersede, earlier"]++
			}
			d.due = m.afterSpacing(d, due)
		}
	}
}

func (m *model) settleOne(o modelObject, dues map[*modelDelivery]int) {
	live := m.live(o)
	isOutdated := func(d *modelDelivery) bool { return slices.ContainsFunc(live, d.olderThan) }
	place, notBefore := modelLater, modelLater
	for _, d := range live {
		if d.isFresh() {
			notBefore = min(notBefore, d.notBefore)
			if d.is(inbox.Pending) {
				place = min(place, d.due)
			}
		}
		if !d.requested && !d.is(inbox.Processing) && (d.olderThan(m.newestAccepted(o)) || (d.isFresh() && isOutdated(d))) {
			m.seen["supersede"]++
			d.status = inbox.Discarded
			d.succeeded = true
			d.retries = max(d.retries-1, 0)
		}
	}
	olderIsActive := slices.ContainsFunc(live, func(d *modelDelivery) bool {
		return isOutdated(d) && d.is(inbox.Processing, inbox.Pending)
	})
	for _, d := range live {
		switch {
		case olderIsActive && d.is(inbox.Pending) && !d.inLane() && !isOutdated(d):
			m.seen["reschedule"]++
			dues[d] = modelLater
		case d.isFresh():
			d.notBefore, dues[d] = notBefore, min(place, max(m.now, notBefore))
		case d.is(inbox.Pending):
			dues[d] = min(d.due, m.now)
		}
	}
}

// settleClaims ends a transaction that has ended claims. It includes the transition "repeat newest".
func (m *model) settleClaims(ended []*modelClaim) {
	var objects []modelObject
	var repeat []*modelDelivery
	if !slices.ContainsFunc(ended, func(c *modelClaim) bool { return c.delivery.handler.latestOnly }) {
		return
	}
	m.advanceLanes()
	for _, c := range ended {
		d, o := c.delivery, c.delivery.object()
		objects = append(objects, o)
		if o.handler == nil || c.released {
			continue
		}
		accepted := m.newestAccepted(o)
		live := m.live(o)
		corrects := func(l *modelDelivery) bool { return !l.olderThan(accepted) }
		if (d.olderThan(accepted) || (d.is(inbox.Done) && c.overlapped)) && !slices.ContainsFunc(live, corrects) {
			repeat = append(repeat, accepted)
		}
		for _, newer := range live {
			for _, l := range live {
				if newer.claim != nil && d.olderThan(newer) && l.claim != nil && l.fence <= newer.fence {
					l.claim.overlapped = true
				}
			}
		}
	}
	m.settle(objects...)
	for _, d := range repeat {
		if d.status.Finished() {
			m.seen["repeat newest"]++
			d.replayNo++
			d.requested = false
			m.enqueue(d)
			m.stepBackUntried(d)
			m.settle(d.object())
		}
	}
}

// endDelay is the transition "end delay".
func (m *model) endDelay(d *modelDelivery) bool {
	if d.status.Finished() || d.notBefore <= m.now {
		return false
	}
	m.seen["end delay"]++
	d.requested = true
	for _, o := range m.deliveries {
		isAhead := d.inLane() && o.handler == d.handler && o.message.orderKey == d.message.orderKey &&
			o.message.id < d.message.id
		if (o == d || isAhead) && o.notBefore > m.now {
			o.notBefore = m.now
			o.due = min(o.due, m.now)
		}
	}
	return true
}
