package postgres_test

import (
	"cmp"
	"slices"

	"pgregory.net/rapid"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// This file is the model of transitions 24 to 27, and its steps. TestPassRejected covers their times.

// modelPassing is a delivery's state for pass_rejected.
type modelPassing struct {
	early, probe        bool
	resume              int // with early: when its regular retry is due
	failedAt            int // 0 until it fails
	chances, probesLeft int
}

func byNumber(a, b *modelDelivery) int { return cmp.Compare(a.message.id, b.message.id) }

// waitingWith returns the other waiting deliveries of a delivery's lane, in order.
func (m *model) waitingWith(d *modelDelivery) []*modelDelivery {
	return slices.SortedFunc(slices.Values(m.filter(func(o *modelDelivery) bool {
		return d.inLane() && o.is(inbox.Waiting) && o.handler == d.handler && o.message.orderKey == d.message.orderKey
	})), byNumber)
}

// retryEarly is transition 24, long after the failures and after a success.
func (m *model) retryEarly() {
	for _, d := range m.deliveries {
		if d.is(inbox.Failed) && d.due > m.now {
			m.seen["24"]++
			d.early, d.resume, d.due, d.probesLeft = true, d.due, m.now, 0
			if d.chances++; d.chances > 1 && len(m.waitingWith(d)) > 0 {
				d.probesLeft = 3
			}
		}
	}
}

// startProbe is transition 25, for the rejection of d.
func (m *model) startProbe(d *modelDelivery) {
	next := slices.DeleteFunc(m.waitingWith(d), func(o *modelDelivery) bool { return d.probe && byNumber(o, d) < 0 })
	if !d.early && !d.probe || d.probesLeft == 0 || len(next) == 0 {
		return
	}
	if d.probesLeft == 1 {
		slices.SortStableFunc(next, func(a, b *modelDelivery) int { return cmp.Compare(a.failedAt, b.failedAt) })
	}
	m.seen["25"]++
	next[0].status, next[0].due, next[0].probe, next[0].probesLeft = inbox.Pending, m.now, true, d.probesLeft-1
	d.probe = true // it steps back like one
}

// endProbe is transition 26.
func (m *model) endProbe(d *modelDelivery) {
	if d.probe {
		m.seen["26"]++
		d.status, d.probe = inbox.Waiting, false
	}
}

// pass is transition 27, for the success of d.
func (m *model) pass(d *modelDelivery) {
	for _, o := range m.waitingWith(d) {
		if d.probe && byNumber(o, d) < 0 && o.failedAt > 0 {
			m.seen["27"]++
			o.status, o.due, o.passed, o.chances = inbox.Failed, m.now, true, max(o.chances, 3)
		}
	}
}

// reject fails all due deliveries one to four times, with a turn of the leader before each. Single steps would rarely
// get as far as a probe.
func (r *modelRun) reject(t *rapid.T) {
	r.rejects++
	for range drawFrom(t, "rejections", 3, 1, 4) {
		r.log("retry early, and reject everything")
		_, err := r.db.Pool.Exec(t.Context(), `
UPDATE delivery SET first_failed_at = first_failed_at - interval '9 d',
                    last_failed_at = last_failed_at - interval '9 d';
INSERT INTO handler_activity (handler_id, attempted_at, done_at, recent, unanswered)
SELECT id, now(), now() - interval '1 h', '', false FROM handler
ON CONFLICT (handler_id) DO UPDATE SET done_at = excluded.done_at`)
		r.must(t, err)
		for _, h := range r.handlers {
			_, err := r.db.RetryEarly(t.Context(), h.id, 1000)
			r.must(t, err)
		}
		r.retryEarly()
		r.endStep(t)
		r.claimUpTo(t, 100)
		claims := slices.DeleteFunc(slices.Clone(r.held), func(c *heldClaim) bool { return !c.current() })
		for _, c := range claims {
			c.result = new(storetest.Failed(c.Claim))
			c.result.Delay = modelLease
		}
		r.record(t, claims)
		r.endStep(t)
	}
	r.claimUpTo(t, 100)
}
