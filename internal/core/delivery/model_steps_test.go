package delivery_test

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// modelLease is longer than a sequence takes, so only the step expire ends a lease.
const modelLease = 10 * time.Minute

// heldClaim is a claim as an instance has it. The instance keeps it after it has ended, to report late or twice.
type heldClaim struct {
	inbox.Claim
	model  *modelClaim
	result *inbox.Result // set by the first report; a repeated report has the same result
}

func (c *heldClaim) String() string { return c.model.delivery.String() }

func (c *heldClaim) current() bool { return c.model.delivery.claim == c.model }

// kind says what a report for the claim would be.
func (c *heldClaim) kind() string {
	switch {
	case c.current():
		return "current"
	case c.result == nil:
		return "late"
	}
	return "repeated"
}

// drawFrom draws one of the items. Shrinking prefers the first.
func drawFrom[T any](t *rapid.T, label string, items ...T) T {
	return items[rapid.IntRange(0, len(items)-1).Draw(t, label)]
}

// drawMostly draws one of the items, and usually a preferred one if there is any.
func drawMostly[T any](t *rapid.T, label string, items []T, preferred func(T) bool) T {
	some := slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !preferred(item) })
	if drawRarely(t, "any "+label) || len(some) == 0 {
		some = items
	}
	return drawFrom(t, label, some...)
}

// drawRarely returns true in about one of five draws.
func drawRarely(t *rapid.T, label string) bool { return drawFrom(t, label, 0, 0, 0, 0, 1) == 1 }

// step draws a step. If that step has nothing to work on, the next one in the list runs.
func (r *modelRun) step(t *rapid.T) {
	has := func(f func(*modelDelivery) bool) bool { return slices.ContainsFunc(r.deliveries, f) }
	type step struct {
		run      func(*rapid.T)
		possible bool
	}
	steps := []step{
		{r.report, len(r.held) > 0},
		{r.claim, len(r.deliveries) > 0},
		{r.receive, true},
		{r.act, has(func(d *modelDelivery) bool { return d.attempts > 0 })},
		{r.expire, has(func(d *modelDelivery) bool { return d.claim != nil })},
		{r.wait, has(func(d *modelDelivery) bool { return !d.status.Finished() && max(d.due, d.notBefore) > r.now })},
		{r.replay, len(r.messages) > 0},
		{r.accept, len(r.refused) > 0},
		{r.refuse, true},
		{r.pause, len(r.messages) > 0},
		{r.receive, true},
	}
	if r.handlers[0].delayed {
		succeed := func(t *rapid.T) { r.succeed(t) } // single results would rarely reach "repeat newest"
		steps = append(steps, step{r.crash, true}, step{succeed, true}, step{r.receive, true})
	}
	if r.handlers[0].behind {
		succeed := func(t *rapid.T) { r.succeed(t) } // single results would rarely have a delivery behind them
		steps = append(steps, step{r.receiveSpooled, true}, step{succeed, true}, step{r.receive, true})
	}
	if r.handlers[0].passes {
		waits := has(func(d *modelDelivery) bool { return d.is(inbox.Waiting) })
		steps = slices.Insert(steps, 1, step{r.reject, waits && r.rejects < 2})
	}
	i := rapid.IntRange(0, len(steps)-1).Draw(t, "step")
	for !steps[i].possible {
		i++
	}
	steps[i].run(t)
}

// receive stores a batch. The insert may claim any delivery with a Hold that the model allows to be claimed.
func (r *modelRun) receive(t *rapid.T) {
	var messages []*modelMessage
	var holds []bool
	for i := range rapid.IntRange(1, 3).Draw(t, "messages") {
		message := r.drawMessage(t, messages)
		messages, holds = append(messages, message), append(holds, rapid.Bool().Draw(t, "free slot"))
		r.log("receive %s: type %s, ordering key %q, business key %q, hour %d, free slot %t",
			message.name, message.messageType, message.orderKey, message.bizKey, message.hour, holds[i])
	}
	batch, stored, err := r.insert(t, messages, holds)
	r.must(t, err)
	r.receiveStored(t, messages, stored)
	r.supersede(messages)
	for i, m := range batch {
		for _, route := range m.Routes {
			if route.ClaimSeq == 0 {
				continue
			}
			c := inbox.Claim{
				Message: stored[i].ID, Handler: route.HandlerID, SourceID: m.SourceID,
				ClaimSeq: route.ClaimSeq, ReceivedAt: m.ReceivedAt, MaxRetryCount: route.MaxRetryCount,
			}
			if route.Hold == nil || stored[i].Duplicate {
				failModel(t, "Insert claimed a delivery of %s, which has no free slot or is a duplicate", m.MessageID)
			}
			c.Token = route.Hold.Token
			transition := "claim on insert"
			if route.InOrder {
				c.OrderingKey = m.OrderingKey
				transition = "claim on insert in a lane"
			}
			r.seen[transition]++
			r.hold(t, c)
		}
	}
}

// drawMessage draws the next message of a batch. It may repeat an earlier one.
func (r *modelRun) drawMessage(t *rapid.T, batch []*modelMessage, likelyTypes ...string) *modelMessage {
	r.received++
	types := append(likelyTypes, r.handlers[0].name, r.handlers[1].name, r.handlers[2].name, "all", "none")
	message := &modelMessage{
		name:        fmt.Sprint("m", r.received),
		messageType: drawFrom(t, "type", types...),
		orderKey:    drawFrom(t, "ordering key", "a", "a", "b", ""),
		bizKey:      drawFrom(t, "business key", "", "", "x"),
	}
	if r.handlers[0].delayed {
		message.hour = drawFrom(t, "event time", 1, 2, 3, 0)
	}
	if earlier := slices.Concat(batch, r.messages); len(earlier) > 0 && drawRarely(t, "again") {
		*message = *drawFrom(t, "of", earlier...)
	}
	return message
}

// receiveStored gives the model the messages that PostgreSQL has stored. Both must find the same duplicates.
func (r *modelRun) receiveStored(t *rapid.T, messages []*modelMessage, stored []inbox.Stored) {
	for i, message := range messages {
		message.id = stored[i].ID
		message.undelivered = ""
		if isNew := r.model.receive(message); isNew == stored[i].Duplicate {
			failModel(t, "%s was stored as %+v; the model says that it is new: %t", message.name, stored[i], isNew)
		}
	}
}

// crash inserts a message that would supersede others, in a transaction that fails at its commit. Nothing may change.
func (r *modelRun) crash(t *rapid.T) {
	r.log("crash while receiving")
	r.seen["crash"]++
	message := &modelMessage{name: "crash", messageType: drawFrom(t, "type", "all", "debounced"), orderKey: "a", hour: 9}
	if _, _, err := r.insert(t, []*modelMessage{message}, []bool{false}); err == nil {
		failModel(t, "the commit didn't fail")
	}
}

// insert routes and stores messages as ingest does. The instance's snapshot may not have the latest pause.
func (r *modelRun) insert(
	t *rapid.T, messages []*modelMessage, holds []bool,
) ([]inbox.Message, []inbox.Stored, error) {
	for {
		snapshot := r.snapshots.Current()
		hold := &inbox.Hold{
			Owner: storetest.Owner, Token: storetest.NewToken(), Lease: modelLease,
		}
		batch := r.route(snapshot, messages)
		for i, m := range batch {
			for j, route := range m.Routes {
				if holds[i] && !snapshot.Handler(route.HandlerID).Paused {
					m.Routes[j].Hold = hold
				}
			}
		}
		stored, err := r.db.Insert(t.Context(), snapshot.Version, batch)
		if !errors.Is(err, inbox.ErrStaleSnapshot) {
			return batch, stored, err
		}
		r.must(t, r.snapshots.Refresh(t.Context()))
	}
}

func (r *modelRun) route(snapshot *inbox.Snapshot, messages []*modelMessage) []inbox.Message {
	batch := make([]inbox.Message, len(messages))
	for i, message := range messages {
		m := &batch[i]
		*m = r.db.NewMessage(message.name)
		m.MessageType = message.messageType
		m.OrderingKey = message.orderKey
		m.BizKey = message.bizKey
		if message.hour > 0 {
			m.EventTime = storetest.Hour(message.hour)
		}
		snapshot.Route(snapshot.SourceByID(m.SourceID), m)
	}
	return batch
}

// hold checks a claim that PostgreSQL has granted, whichever statement did that, and applies it to the model.
func (r *modelRun) hold(t *rapid.T, c inbox.Claim) {
	d := r.delivery(c.Message, c.Handler)
	switch {
	case d == nil:
		failModel(t, "%s was claimed, and the model has no such delivery", c.DeliveryID)
	case !r.claimable(d):
		failModel(t, "%s was claimed; in the model it is %s, and paused is %t", d, r.describe(d), d.handler.paused)
	case c.ClaimSeq <= d.fence:
		failModel(t, "the fence of %s went from %d to %d", d, d.fence, c.ClaimSeq)
	case c.RetryCount != d.retries || c.ReplayNo != d.replayNo || (c.OrderingKey != "") != d.inLane():
		failModel(t, "the claim of %s is %+v; in the model it is %s", d, c, r.describe(d))
	}
	r.log("  claimed %s", d)
	r.held = append(r.held, &heldClaim{Claim: c, model: r.model.claim(d, c.ClaimSeq)})
}

func (r *modelRun) claim(t *rapid.T) { r.claimUpTo(t, drawFrom(t, "free slots", 1, 2, 100)) }

// claimUpTo claims for the handlers that aren't paused, as the processor does.
func (r *modelRun) claimUpTo(t *rapid.T, free int) {
	r.log("claim up to %d for each handler", free)
	r.must(t, r.snapshots.Refresh(t.Context()))
	var wants []inbox.Want
	var missing []*modelDelivery
	for _, h := range r.handlers {
		if !r.snapshots.Current().Handler(h.id).Paused {
			wants = append(wants, inbox.Want{HandlerID: h.id, Free: free, Lease: modelLease})
		}
		missing = append(missing, r.nextClaims(h, free)...)
	}
	claims, _, err := r.db.Claim(t.Context(), storetest.Owner, storetest.NewToken(), wants)
	r.must(t, err)
	want := len(missing)
	for _, c := range claims {
		r.seen["claim"]++
		r.hold(t, c)
	}
	// With pass_rejected, one step has several transactions, so the model doesn't know the order of the due times.
	missing = slices.DeleteFunc(missing, func(d *modelDelivery) bool { return d.is(inbox.Processing) || d.handler.passes })
	if len(missing) > 0 || len(claims) != want {
		failModel(t, "Claim returned %d deliveries, want %d; it left %v", len(claims), want, missing)
	}
}

// report records a batch of results. Most are for current claims; the others are late or repeated.
func (r *modelRun) report(t *rapid.T) {
	var claims []*heldClaim
	for range rapid.IntRange(1, 3).Draw(t, "results") {
		kind := drawFrom(t, "kind", "current", "current", "late", "repeated")
		c := drawMostly(t, "claim", r.held, func(c *heldClaim) bool { return c.kind() == kind })
		if slices.Contains(claims, c) {
			continue
		}
		kind = c.kind()
		claims = append(claims, c)
		if c.result == nil {
			c.result = drawResult(t, c)
		}
		r.log("report %s (%s claim, result %d of its batch): %s", c, kind, len(claims), c.result.Error)
	}
	r.record(t, claims)
}

// succeed claims all due deliveries, and reports all claims as done. It returns false if there are none.
func (r *modelRun) succeed(t *rapid.T) bool {
	r.claimUpTo(t, 1000)
	claims := slices.DeleteFunc(slices.Clone(r.held), func(c *heldClaim) bool { return !c.current() })
	if len(claims) == 0 {
		return false
	}
	for _, c := range claims {
		c.result = new(c.done())
	}
	r.log("report all as done")
	r.record(t, claims)
	return true
}

func drawResult(t *rapid.T, held *heldClaim) *inbox.Result {
	c := held.Claim
	result := storetest.Failed(c)
	name := drawFrom(t, "result", "done", "permanent", "retry now", "retry later", "free attempt", "release")
	result.Delay = 0
	switch name {
	case "done":
		result = held.done()
	case "permanent":
		result = storetest.Permanent(c)
	case "retry later":
		result.Delay = time.Hour
	case "free attempt":
		result.Uncounted = true
	case "release":
		result = storetest.Release(c)
	}
	result.Error = name
	return &result
}

func (r *modelRun) record(t *rapid.T, claims []*heldClaim) {
	var results []inbox.Result
	for _, c := range claims {
		results = append(results, *c.result)
	}
	recorded, err := r.recordQuietly(t, results)
	r.must(t, err)
	var ended []*modelClaim
	first := 0 // of the transaction; a second result for a delivery begins a new one
	for i, c := range claims {
		if slices.ContainsFunc(claims[first:i], func(o *heldClaim) bool { return o.DeliveryID == c.DeliveryID }) {
			r.settleClaims(ended)
			first, ended = i, nil
		}
		current := c.current()
		if current {
			ended = append(ended, c.model)
		}
		counts := r.model.report(c.model, *c.result)
		status := c.model.delivery.status
		if recorded[i].Stale == counts || (current && recorded[i].Status != status) {
			failModel(t, "Record says of result %d, for %s: %+v; in the model, stale is %t and the delivery is %s",
				i+1, c, recorded[i], !counts, status)
		}
	}
	r.settleClaims(ended)
	r.followSpacings(t)
	r.followRules(t)
}

// expire lets a lease expire. Usually the leader then reclaims; otherwise the result can still arrive first.
func (r *modelRun) expire(t *rapid.T) {
	d := drawFrom(t, "delivery", r.filter(func(d *modelDelivery) bool { return d.claim != nil })...)
	r.log("expire the lease of %s", d)
	_, err := r.db.Pool.Exec(t.Context(),
		`UPDATE delivery SET lease_until = now() - interval '1 s' WHERE id = $1 AND handler_id = $2`,
		d.message.id, d.handler.id)
	r.must(t, err)
	d.claim.expired = true
	if drawRarely(t, "the leader is late") {
		return
	}
	if len(r.spaced) > 0 { // the leader would take a prolonged spacing for a wrong clock
		r.wait(t)
	}
	r.log("reclaim")
	// A new DB remembers no earlier scan, so it looks at all leases, however long ago they expired.
	leader := r.db.Share(8, postgres.WithSnapshots(r.snapshots))
	reclaimed, err := leader.Reclaim(t.Context(), storetest.Owner, 1000, func(int64, int) time.Duration { return 0 })
	r.must(t, err)
	if want := r.reclaim(); len(reclaimed) != want {
		failModel(t, "Reclaim ended %d claims, want %d", len(reclaimed), want)
	}
}

// wait lets all backoffs, delays and spacings end.
func (r *modelRun) wait(t *rapid.T) {
	r.log("wait for the backoffs and delays")
	_, err := r.db.Pool.Exec(t.Context(), `
UPDATE delivery SET next_retry_time = now() WHERE status IN ('PENDING', 'FAILED') AND next_retry_time > now();
UPDATE lane SET spaced_until = NULL WHERE spaced_until IS NOT NULL;
UPDATE delivery SET resume_at = now() WHERE resume_at > now();
UPDATE delivery SET not_before = now() WHERE not_before > now()`)
	r.must(t, err)
	r.endWaits()
}

// act is an operator's action on a delivery. Sometimes the operator's page is outdated.
func (r *modelRun) act(t *rapid.T) {
	d := drawMostly(t, "delivery", r.deliveries, func(d *modelDelivery) bool {
		return d.hasFailed && !d.status.Finished()
	})
	shown := d.fence
	if drawRarely(t, "old fence") {
		shown--
	}
	r.actOn(t, d, shown, drawFrom(t, "to", inbox.Pending, inbox.Discarded, inbox.Pending, inbox.Done))
}

// actOn retries the delivery if result is PENDING, and otherwise finishes it.
func (r *modelRun) actOn(t *rapid.T, d *modelDelivery, shown int64, result inbox.Status) {
	r.log("the operator sets %s to %s, as shown: %t", d, result, shown == d.fence)
	id := inbox.DeliveryID{Message: d.message.id, Handler: d.handler.id}
	if !d.status.Finished() {
		defer r.stepBackUntried(d) // the lane is put in order even if a guard refuses the action
	}
	if result == inbox.Pending {
		_, err := r.db.Retry(t.Context(), modelOperator, id, shown)
		r.mustAgree(t, err, r.retry(d, shown))
		return
	}
	_, err := r.db.Finish(t.Context(), modelOperator, id, shown, result)
	r.mustAgree(t, err, r.finish(d, shown, result))
}

func (r *modelRun) replay(t *rapid.T) {
	message := drawMostly(t, "message", r.messages, func(m *modelMessage) bool {
		return slices.ContainsFunc(r.deliveriesOf(m), func(d *modelDelivery) bool { return d.status.Finished() })
	})
	to := "its handlers"
	var named *modelHandler
	var ids []int64
	if rapid.Bool().Draw(t, "named") {
		named = drawFrom(t, "handler", r.handlers...)
		ids = []int64{named.id}
		to = named.name
	}
	r.log("replay %s to %s", message.name, to)
	_, err := r.db.Replay(t.Context(), modelOperator, message.id, ids)
	r.mustAgree(t, err, r.model.replay(message, named))
}

// pause pauses or resumes a handler. The instance learns of it with its next claim, or when an insert is refused.
func (r *modelRun) pause(t *rapid.T) {
	h := drawMostly(t, "handler", r.handlers, func(h *modelHandler) bool { return h.paused })
	r.setPaused(t, h, !h.paused)
}

func (r *modelRun) setPaused(t *rapid.T, h *modelHandler, paused bool) {
	r.log("set paused of %s to %t", h.name, paused)
	_, err := r.db.ChangeHandler(t.Context(), modelOperator, h.name, func(h *inbox.Handler) error {
		h.Paused = paused
		return nil
	})
	r.must(t, err)
	h.paused = paused
	r.seen["pause"]++
}

var modelOperator = inbox.Actor{Name: "operator"}

// mustAgree checks that an operator's action succeeded if the model allows it, and was a conflict otherwise.
func (r *modelRun) mustAgree(t *rapid.T, err error, allowed bool) {
	if (allowed && err != nil) || (!allowed && !errors.Is(err, inbox.ErrConflict)) {
		failModel(t, "the action returned %v; the model allows it: %t", err, allowed)
	}
}
