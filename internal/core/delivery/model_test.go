package delivery_test

import (
	"cmp"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// This file is docs/design/states.md as a program, without SQL and without a table of lanes. The numbers are those of
// the transitions there. TestModel compares PostgreSQL with it.

// maxRetries is 1, so that deliveries are soon parked. Some handlers with pass_rejected have enough for extra attempts.
func (h *modelHandler) maxRetries() int {
	if h.passes && !h.blocks {
		return 10
	}
	return 1
}

type model struct {
	now        int // advances with each step
	handlers   []*modelHandler
	messages   []*modelMessage
	deliveries []*modelDelivery
	owners     map[string]*modelMessage // by type and business key
	spaced     map[modelLane]bool
	seen       map[string]int // how often each transition has happened
}

// modelHandler subscribes to the message type "all", and to the type that is its name.
type modelHandler struct {
	id                          int64
	name                        string
	ordered, blocks, paused     bool // blocks: a parked delivery blocks its lane
	delayed, latestOnly, passes bool
	behind                      bool // its messages have waited for long, so that their lanes are spaced
	quiet                       bool // they have arrived close together, and nothing has followed
}

type modelMessage struct {
	id                                  int64
	name, messageType, orderKey, bizKey string
	hour                                int          // of its event time; 0 if it has none
	undelivered                         inbox.Status // DUPLICATE or UNROUTED, if it was stored without deliveries
}

type modelDelivery struct {
	message           *modelMessage
	handler           *modelHandler
	status            inbox.Status
	due               int // for PENDING and FAILED
	notBefore         int // the end of its delay
	retries, replayNo int
	claim             *modelClaim // while PROCESSING
	fence             int64       // of the latest claim
	attempts, stale   int         // rows of the table attempt
	succeeded         bool        // any of its runs is DONE or was superseded
	accepted          bool        // the handler has accepted any of its runs
	byOperator        bool        // an operator has finished its latest finished run
	requested         bool        // an operator has asked for this run
	passed            bool        // a later delivery of its lane was accepted
	modelPassing
}

type modelClaim struct {
	delivery   *modelDelivery
	expired    bool
	reported   bool // its result has been stored, as valid or as stale
	valid      bool
	released   bool
	overlapped bool // an older state was in flight at the same time
}

// modelLater is the due time after a backoff or a delay. It is reached only by endWaits.
const modelLater = 1 << 30

func (d *modelDelivery) String() string { return d.message.name + "→" + d.handler.name }

func (d *modelDelivery) inLane() bool {
	return d.handler.ordered && d.message.orderKey != ""
}

func (d *modelDelivery) is(statuses ...inbox.Status) bool { return slices.Contains(statuses, d.status) }

func (m *model) filter(keep func(*modelDelivery) bool) []*modelDelivery {
	return slices.DeleteFunc(slices.Clone(m.deliveries), func(d *modelDelivery) bool { return !keep(d) })
}

func (m *model) deliveriesOf(message *modelMessage) []*modelDelivery {
	return m.filter(func(d *modelDelivery) bool { return d.message == message })
}

// delivery returns nil if the handler never had the message.
func (m *model) delivery(message int64, handler int64) *modelDelivery {
	for _, d := range m.deliveries {
		if d.message.id == message && d.handler.id == handler {
			return d
		}
	}
	return nil
}

func (m *model) subscribers(message *modelMessage) (handlers []*modelHandler) {
	for _, h := range m.handlers {
		if message.messageType == "all" || message.messageType == h.name {
			handlers = append(handlers, h)
		}
	}
	return handlers
}

// isFresh reports whether the delivery was never claimed, and no operator has asked for it.
func (d *modelDelivery) isFresh() bool { return d.fence == 0 && !d.requested }

// enqueue makes a delivery due, or lets it wait for advanceLanes.
func (m *model) enqueue(d *modelDelivery) {
	d.modelPassing, d.passed = modelPassing{}, d.passed && !d.status.Finished()
	d.notBefore = 0
	if d.handler.delayed && d.isFresh() {
		d.notBefore = modelLater
	}
	d.status = inbox.Pending
	d.due = max(m.now, d.notBefore)
	d.retries = 0
	if d.inLane() {
		d.status = inbox.Waiting
	}
}

// receive is the transitions "create", "create waiting", "drop repeat", "mark duplicate" and "mark unrouted". It
// returns false for a duplicate.
func (m *model) receive(message *modelMessage) bool {
	if slices.ContainsFunc(m.messages, func(o *modelMessage) bool { return o.name == message.name }) {
		m.seen["drop repeat"]++
		return false
	}
	m.messages = append(m.messages, message)
	switch handlers := m.subscribers(message); {
	case len(handlers) == 0:
		m.seen["mark unrouted"]++
		message.undelivered = inbox.Unrouted
	case !m.takeKey(message):
		m.seen["mark duplicate"]++
		message.undelivered = inbox.Duplicate
	default:
		m.seen["create or create waiting"]++
		for _, h := range handlers {
			d := &modelDelivery{message: message, handler: h}
			m.deliveries = append(m.deliveries, d)
			m.enqueue(d)
		}
	}
	return true
}

// takeKey is invariant (j). It returns false if another message owns the business key.
func (m *model) takeKey(message *modelMessage) bool {
	if message.bizKey == "" {
		return true
	}
	key := message.messageType + "/" + message.bizKey
	m.owners[key] = cmp.Or(m.owners[key], message)
	return m.owners[key] == message
}

// holdsLane reports whether the other deliveries of its lane must wait for this one.
func (d *modelDelivery) holdsLane() bool {
	blocks := d.is(inbox.ManualRequired) && d.handler.blocks && !(d.passed && d.failedAgain)
	return d.inLane() && (d.is(inbox.Pending, inbox.Failed, inbox.Processing) || blocks)
}

// advanceLanes is the transition "advance", which ends every step.
func (m *model) advanceLanes() {
	for _, d := range m.deliveries {
		if d.inLane() && d.is(inbox.Pending) && d.due > m.now && !m.spaced[d.lane()] {
			// A delay doesn't hold back an earlier message.
			d.status = inbox.Waiting
		}
		untriedAhead := func(o *modelDelivery) bool { return byNumber(o, d) < 0 && !o.hasFailed }
		if d.probe && d.is(inbox.Pending) && slices.ContainsFunc(m.waitingWith(d), untriedAhead) {
			d.status = inbox.Waiting
			d.probe = false
		}
	}
	for _, d := range m.filter(func(d *modelDelivery) bool { return d.is(inbox.Waiting) }) {
		ahead := m.filter(func(o *modelDelivery) bool {
			return o.handler == d.handler && o.message.orderKey == d.message.orderKey &&
				(o.holdsLane() || (o.is(inbox.Waiting) && o.message.id < d.message.id))
		})
		if len(ahead) == 0 {
			m.seen["advance"]++
			d.status = inbox.Pending
			d.due = max(m.now, d.notBefore)
			if d.early {
				d.status = inbox.Failed
				d.due = max(m.now, d.resume)
				d.early = false
			}
			d.due = m.afterSpacing(d, d.due)
		}
	}
	m.forgetEndedLanes()
}

// claimable is the guard of the transitions "claim on insert" and "claim".
func (m *model) claimable(d *modelDelivery) bool {
	return d.is(inbox.Pending, inbox.Failed) && d.due <= m.now && !d.handler.paused
}

// nextClaims returns the deliveries that a claim must get: those that have been due longest.
func (m *model) nextClaims(h *modelHandler, free int) []*modelDelivery {
	due := m.filter(func(d *modelDelivery) bool { return d.handler == h && m.claimable(d) })
	slices.SortFunc(due, func(a, b *modelDelivery) int {
		return cmp.Or(cmp.Compare(a.due, b.due), cmp.Compare(a.message.id, b.message.id))
	})
	return due[:min(free, len(due))]
}

func (m *model) claim(d *modelDelivery, fence int64) *modelClaim {
	d.status, d.fence, d.claim = inbox.Processing, fence, &modelClaim{delivery: d}
	return d.claim
}

// report is the transitions "finish", "fail", "park", "release" and "ignore stale". It returns whether the result
// counts, now or from an earlier report.
func (m *model) report(c *modelClaim, r inbox.Result) bool {
	d := c.delivery
	switch {
	case d.claim != c && r.Verdict == inbox.VerdictRelease:
		return false // a release leaves no row in the ledgers
	case c.reported:
		m.seen["ignore stale, repeated"]++
		return c.valid
	case d.claim != c:
		m.seen["ignore stale"]++
		c.reported = true
		d.stale++
		return false
	}
	c.reported = true
	c.valid = true
	d.claim = nil
	switch r.Verdict {
	case inbox.VerdictDone:
		m.seen["finish"]++
		m.pass(d)
		m.space(d)
		d.status = inbox.Done
		d.succeeded = true
		d.accepted = true
		d.byOperator = false
	case inbox.VerdictRelease:
		m.seen["release"]++
		d.status = inbox.Pending
		d.due = m.now
		c.released = true
		if d.retries > 0 {
			d.status = inbox.Failed
		}
		m.endProbe(d)
	default:
		m.seen[m.fail(d, r, "fail", "park")]++
	}
	return true
}

// fail applies a failed attempt, and returns retried or parked.
func (m *model) fail(d *modelDelivery, r inbox.Result, retried, parked string) string {
	d.attempts++
	d.hasFailed, d.failedAgain, r.Uncounted = true, d.hasFailed, r.Uncounted || d.early
	if r.Verdict == inbox.VerdictPermanent || (d.retries == d.handler.maxRetries() && !r.Uncounted) {
		d.status = inbox.ManualRequired
		return parked
	}
	d.status = inbox.Failed
	d.due = m.now
	if r.Delay > 0 {
		d.due = modelLater
	}
	if !r.Uncounted {
		d.retries++
	}
	if d.early {
		d.due = max(m.now, d.resume)
	}
	d.early = d.probe
	d.resume = d.due
	m.endProbe(d)
	return retried
}

// reclaim is the transitions "reclaim" and "reclaim and park", without a backoff. It returns the number of claims that
// it has ended.
func (m *model) reclaim() int {
	expired := m.filter(func(d *modelDelivery) bool { return d.claim != nil && d.claim.expired })
	var ended []*modelClaim
	for _, d := range expired {
		ended = append(ended, d.claim)
		d.claim = nil
		m.seen[m.fail(d, inbox.Result{Verdict: inbox.VerdictRetry}, "reclaim", "reclaim and park")]++
	}
	m.settleClaims(ended)
	return len(expired)
}

func (m *model) endWaits() {
	clear(m.spaced)
	for _, d := range m.deliveries {
		d.due = min(d.due, m.now)
		d.notBefore = min(d.notBefore, m.now)
		d.resume = min(d.resume, m.now)
	}
}

// retry is the transition "retry". Like finish and replay, it returns false if a guard refuses it.
func (m *model) retry(d *modelDelivery, shownFence int64) bool {
	shownAsFailed := d.is(inbox.Waiting, inbox.Pending) && d.inLane() && d.hasFailed && d.hasType
	if (!d.is(inbox.ManualRequired, inbox.Failed) && !shownAsFailed) || d.fence != shownFence {
		return shownFence == 0 && m.endDelay(d)
	}
	m.seen["retry"]++
	d.requested = true
	m.enqueue(d)
	return true
}

// finish is the transition "discard". A message whose deliveries were all discarded gives up its business key.
func (m *model) finish(d *modelDelivery, shownFence int64, result inbox.Status) bool {
	if !d.is(inbox.ManualRequired) || d.fence != shownFence {
		return false
	}
	m.seen["discard"]++
	d.status = result
	d.byOperator = true
	d.succeeded = d.succeeded || result == inbox.Done
	keepsKey := func(d *modelDelivery) bool { return d.succeeded || !d.is(inbox.Discarded) }
	if key := d.message.messageType + "/" + d.message.bizKey; m.owners[key] == d.message &&
		!slices.ContainsFunc(m.deliveriesOf(d.message), keepsKey) {
		delete(m.owners, key)
	}
	return true
}

// replay is the transitions "replay", "replay missed" and "replay unrouted". named is nil if the operator names no
// handler.
func (m *model) replay(message *modelMessage, named *modelHandler) bool {
	var targets []*modelHandler
	switch had := m.deliveriesOf(message); {
	case named != nil:
		if d := m.delivery(message.id, named.id); d == nil || d.is(inbox.Done, inbox.Discarded) {
			targets = append(targets, named)
		}
	case len(had) == 0:
		targets = m.subscribers(message)
	default:
		isAccepted := func(d *modelDelivery) bool { return d.is(inbox.Done) && !d.byOperator }
		anyAccepted := slices.ContainsFunc(had, isAccepted)
		for _, d := range had {
			if isAccepted(d) || (!anyAccepted && d.is(inbox.Done, inbox.Discarded)) {
				targets = append(targets, d.handler)
			}
		}
	}
	if len(targets) == 0 || (!m.takeKey(message) && message.undelivered != inbox.Duplicate) {
		return false
	}
	for _, h := range targets {
		d := m.delivery(message.id, h.id)
		if d == nil {
			m.seen["replay missed or replay unrouted"]++
			d = &modelDelivery{message: message, handler: h}
			m.deliveries = append(m.deliveries, d)
		} else {
			m.seen["replay"]++
		}
		d.replayNo++
		d.requested = true
		m.enqueue(d)
		m.stepBackUntried(d)
		m.settle(d.object())
	}
	return true
}
