package delivery_test

import (
	"cmp"
	"slices"

	"github.com/jackc/pgx/v5"
	"pgregory.net/rapid"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// This file is the model of the transitions "wake", "choose head", "end probe" and "pass", and its steps. The rules of
// internal/core/retries choose a lane's head and its time, and have their own tests. The model checks that the choice
// is allowed, and follows it.

// modelPassing is a delivery's state for pass_rejected.
type modelPassing struct {
	early, probe bool
	resume       int // with early: when its regular retry is due
	hasFailed    bool
	failedAgain  bool
	hasType      bool // the rules have seen it
}

func byNumber(a, b *modelDelivery) int { return cmp.Compare(a.message.id, b.message.id) }

// waitingWith returns the other waiting deliveries of a delivery's lane, in order.
func (m *model) waitingWith(d *modelDelivery) []*modelDelivery {
	return slices.SortedFunc(slices.Values(m.filter(func(o *modelDelivery) bool {
		return d.inLane() && o.is(inbox.Waiting) && o.handler == d.handler && o.message.orderKey == d.message.orderKey
	})), byNumber)
}

// endProbe is the transition "end probe".
func (m *model) endProbe(d *modelDelivery) {
	if d.probe {
		m.seen["end probe"]++
		d.status = inbox.Waiting
		d.probe = false
	}
}

// pass is the transition "pass", for the success of d.
func (m *model) pass(d *modelDelivery) {
	if d.probe && slices.ContainsFunc(m.waitingWith(d), func(o *modelDelivery) bool { return byNumber(o, d) < 0 }) {
		m.seen["pass"]++
	}
}

// readChoices also moves the times that the rules have chosen out of reach, so that the test's speed doesn't matter.
const readChoices = `
WITH later AS (
    UPDATE delivery SET next_retry_time = now() + interval '1 h' WHERE status = 'FAILED' AND next_retry_time > now()
)
SELECT d.id, d.handler_id, d.status, d.next_retry_time <= now(), d.resume_at IS NOT NULL, (d.resume_at > now()) IS TRUE,
       d.probe_until IS NOT NULL, (d.id < l.passed_by) IS TRUE, d.type_hash IS NOT NULL
FROM delivery AS d JOIN handler AS h ON h.id = d.handler_id AND h.pass_rejected
LEFT JOIN lane AS l USING (handler_id, source_id, ordering_key)
ORDER BY d.id`

type modelChoice struct {
	Message, Handler                            int64
	Status                                      inbox.Status
	Due, Early, Later, Probe, IsPassed, HasType bool
}

// followRules is the transitions "wake" and "choose head". It follows the steps in which the rules run.
func (r *modelRun) followRules(t *rapid.T) {
	if !slices.ContainsFunc(r.handlers, func(h *modelHandler) bool { return h.passes }) {
		return
	}
	r.advanceLanes()
	rows, _ := r.db.Pool.Query(t.Context(), readChoices)
	choices, err := pgx.CollectRows(rows, pgx.RowToStructByPos[modelChoice])
	r.must(t, err)
	movable := []inbox.Status{inbox.Pending, inbox.Failed, inbox.Waiting}
	var heads []*modelDelivery
	for _, c := range choices {
		d := r.delivery(c.Message, c.Handler)
		if !d.is(inbox.ManualRequired) { // a parked delivery stays passed, even if its lane forgets that or ends
			d.passed = c.IsPassed
		}
		d.hasType = c.HasType
		if !d.is(movable...) || !slices.Contains(movable, c.Status) {
			continue // endStep reports a difference
		}
		if c.Status != inbox.Waiting && (d.is(inbox.Waiting) || (c.Probe && !d.probe)) {
			heads = append(heads, d)
		}
		r.follow(t, d, c)
	}
	for _, d := range heads {
		r.seen["choose head"]++
		for _, o := range r.waitingWith(d) {
			if byNumber(o, d) < 0 && (!o.hasFailed || !d.probe) {
				failModel(t, "%s goes before %s; that has failed: %t; it is a probe: %t", d, o, o.hasFailed, d.probe)
			}
		}
	}
}

func (r *modelRun) follow(t *rapid.T, d *modelDelivery, c modelChoice) {
	wasDue := !d.is(inbox.Waiting) && d.due <= r.now
	switch {
	case c.Due && r.spaced[d.lane()]:
		failModel(t, "%s is due during its lane's spacing", d)
	case c.Due && !d.hasFailed && d.notBefore > r.now, c.Early && c.Status != inbox.Waiting && !d.hasFailed:
		failModel(t, "%s is sent early, although it hasn't failed", d)
	case c.Due && !wasDue && d.is(inbox.Failed) && !c.Early:
		failModel(t, "%s is sent before its retry is due, and that uses up the retry", d)
	case c.Due && !wasDue:
		d.due = r.now
		if c.Early {
			r.seen["wake"]++
		}
	case !c.Due:
		d.due = modelLater
	}
	d.status = c.Status
	d.early = c.Early
	d.probe = c.Probe
	d.resume = r.now
	if c.Later {
		d.resume = modelLater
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
UPDATE lane SET review_at = now() WHERE review_at IS NOT NULL;
UPDATE handler_turn SET recovered_at = NULL`)
		r.must(t, err)
		for _, h := range r.handlers {
			if h.passes {
				_, err := r.db.RetryEarly(t.Context(), h.id, 1000)
				r.must(t, err)
			}
		}
		r.followRules(t)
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
	if drawRarely(t, "an operator comes before the probes") {
		r.act(t)
		r.endStep(t)
	}
	r.claimUpTo(t, 100)
}
