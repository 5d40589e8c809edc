package delivery

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	labelDeliveries = `
UPDATE delivery AS d SET type_hash = ` + seen + `, woken = nullif(g.woken, false)
FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @woken::boolean[]))
     AS g (id, handler_id, woken)
WHERE d.id = ANY (ARRAY [g.id]) AND d.handler_id = g.handler_id`

	// moveDeliveries and planLanes store the head that the rules have chosen. A probe goes to the front of its
	// handler's queue, because it would expire behind a backlog. One that waits for the spacing keeps its time.
	moveDeliveries = `
UPDATE delivery AS d
SET status = g.status, resume_at = g.resume_at, probe_until = g.probe_until,
    claim_seq = CASE WHEN g.status = 'MANUAL_REQUIRED' THEN nextval('claim_fence') ELSE d.claim_seq END,
    next_retry_time = CASE WHEN g.probe_until IS NULL OR g.at > now() THEN coalesce(g.at, 'infinity')
                           ELSE least(g.at, (
        SELECT min(next_retry_time) FROM delivery WHERE handler_id = g.handler_id AND status IN ('PENDING', 'FAILED')
    )) END
FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @statuses::text[]),
            (SELECT @at::timestamptz[]), (SELECT @resume_at::timestamptz[]), (SELECT @probe_until::timestamptz[]))
     AS g (id, handler_id, status, at, resume_at, probe_until)
WHERE d.id = ANY (ARRAY [g.id]) AND d.handler_id = g.handler_id`

	planLanes = `
UPDATE lane AS l
SET head = g.head, next = least(l.next, l.head, g.head), review_at = g.review_at, untried = nullif(g.untried, 0),
    passed_by = nullif(g.passed_by, 0)
FROM unnest((SELECT @handlers::bigint[]), (SELECT @sources::bigint[]), (SELECT @keys::text[]),
            (SELECT @heads::bigint[]), (SELECT @review_at::timestamptz[]), (SELECT @untried::bigint[]),
            (SELECT @passed_by::bigint[]))
     AS g (handler_id, source_id, ordering_key, head, review_at, untried, passed_by)
WHERE l.handler_id = ANY (ARRAY [g.handler_id]) AND (l.source_id, l.ordering_key) = (g.source_id, g.ordering_key)`

	// auditPassed is what the timeline shows of a pass. The head may be a passed delivery again.
	auditPassed = `
INSERT INTO audit (actor, action, object, source_id, handler_id, message, reason, note)
SELECT @actor, 'delivery.pass', d.id || '.' || l.handler_id, l.source_id, l.handler_id, d.id,
       'passed by message ' || @by::bigint || ', which the handler accepted; it is still retried', ''
FROM (SELECT * FROM lane WHERE (handler_id, source_id, ordering_key) = (@handler, @source, @key)) AS l
CROSS JOIN LATERAL (
    (SELECT id FROM delivery
     WHERE ` + waitsInLane + ` AND (ordering_key, id) > (l.ordering_key, coalesce(l.passed_by, 0))
       AND (ordering_key, id) < (l.ordering_key, @by) ORDER BY ordering_key, id LIMIT 1000)
    UNION ALL
    SELECT l.head WHERE l.head > coalesce(l.passed_by, 0) AND l.head < @by
) AS d`

	noteRecovery = `
INSERT INTO handler_turn (handler_id, recovered_at) VALUES (@handler, now())
ON CONFLICT (handler_id) DO UPDATE SET recovered_at = excluded.recovered_at`
)

// decisions collects what the rules have decided in one transaction.
type decisions struct {
	labels    []label
	moves     []move
	lanes     []laneChange
	passes    []pgx.StrictNamedArgs // of auditPassed
	recovered []int64               // handlers, sorted
}

type label struct {
	inbox.DeliveryID
	woken bool
}

type move struct {
	inbox.DeliveryID
	status                   inbox.Status
	at, resumeAt, probeUntil time.Time
}

type laneChange struct {
	inbox.Lane
	head, untried, passedBy int64
	reviewAt                pgtype.Timestamptz // NULL while no delivery has failed
}

// canPlan reports whether the rules may choose the lane's head. They may not while a step of a series is under way.
func (l *storedLane) canPlan() bool {
	head := l.row(l.head)
	headIsQueued := head != nil && (head.status == inbox.Pending || head.status == inbox.Failed)
	headIsReplaceable := headIsQueued && !head.probe

	_, complete := l.firstBlocking()
	return complete && l.hasFailures() && headIsReplaceable
}

// store adds what the rules have made of a lane. p is zero unless they could plan.
func (c *decisions) store(l *storedLane, lane *retries.Lane, p retries.Plan, now time.Time) {
	change := laneChange{Lane: l.Lane, head: l.head}
	if !l.hasFailures() && l.row(l.head) != nil {
		c.lanes = append(c.lanes, change)
		return
	}

	for i, d := range lane.Deliveries {
		r := l.rows[i]
		needsLabel := d.HasFailed() || d.ID == p.Head
		labelIsCurrent := r.seen && r.Woken == d.Woken
		if needsLabel && !labelIsCurrent {
			c.labels = append(c.labels, label{inbox.DeliveryID{Message: d.ID, Handler: l.HandlerID}, d.Woken})
		}
	}

	untried, complete := l.firstBlocking()
	if !complete || l.row(l.head) == nil { // the next read goes on, or finds the head unlocked
		p.ReviewAt = now
	}

	if p.Head != 0 {
		change.head = p.Head
		c.moveHead(l, p, now)
	}

	change.untried = untried
	change.passedBy = lane.PassedBy
	change.reviewAt = pg.OrInfinity(p.ReviewAt, pgtype.Infinity)
	c.lanes = append(c.lanes, change)
}

func (c *decisions) moveHead(l *storedLane, p retries.Plan, now time.Time) {
	former := l.row(l.head)
	head := l.row(p.Head)

	keepsTime := p.At.Equal(head.nextAttempt) || (!p.At.After(now) && !head.nextAttempt.After(now))
	keepsStatus := !p.PastBreaker || head.status == inbox.Pending
	headIsAsPlanned := former == head && keepsTime && keepsStatus
	if headIsAsPlanned && !p.IsProbe() {
		return
	}

	if former != head {
		back := move{Message: former.ID, Handler: l.HandlerID, status: inbox.Waiting}
		if former.HasFailed() {
			back.resumeAt = former.Due
		}
		c.moves = append(c.moves, back)
	}

	c.moves = append(c.moves, headMove(inbox.DeliveryID{Message: head.ID, Handler: l.HandlerID}, head, p))
}

// headMove returns the change that makes a delivery the head of its lane.
func headMove(id inbox.DeliveryID, head *ruleRow, p retries.Plan) move {
	if head.mustPark() {
		return move{DeliveryID: id, status: inbox.ManualRequired}
	}

	m := move{DeliveryID: id, status: inbox.Failed, at: p.At, probeUntil: p.ProbeUntil}
	if p.IsProbe() || p.PastBreaker || !head.HasFailed() { // an open breaker lets only PENDING deliveries through
		m.status = inbox.Pending
	}
	if head.Due.After(p.At) {
		m.resumeAt = head.Due
	}
	return m
}

func (c *decisions) write(ctx context.Context, tx pgx.Tx) error {
	if len(c.lanes)+len(c.recovered) == 0 {
		return nil
	}

	return pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) {
		for _, args := range c.passes {
			batch.Queue(auditPassed, args)
		}
		if len(c.labels) > 0 {
			batch.Queue(labelDeliveries, pgx.StrictNamedArgs{
				"ids":      pg.Column(c.labels, func(l *label) int64 { return l.Message }),
				"handlers": pg.Column(c.labels, func(l *label) int64 { return l.Handler }),
				"woken":    pg.Column(c.labels, func(l *label) bool { return l.woken }),
			})
		}
		if len(c.moves) > 0 {
			batch.Queue(moveDeliveries, moveArgs(c.moves))
		}
		batch.Queue(planLanes, laneChangeArgs(c.lanes))
		for _, handler := range c.recovered {
			batch.Queue(noteRecovery, pgx.StrictNamedArgs{"handler": handler})
		}
	})
}

func moveArgs(moves []move) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{
		"ids":         pg.Column(moves, func(m *move) int64 { return m.Message }),
		"handlers":    pg.Column(moves, func(m *move) int64 { return m.Handler }),
		"statuses":    pg.Column(moves, func(m *move) string { return string(m.status) }),
		"at":          pg.Column(moves, func(m *move) *time.Time { return pg.OrNullTime(m.at) }),
		"resume_at":   pg.Column(moves, func(m *move) *time.Time { return pg.OrNullTime(m.resumeAt) }),
		"probe_until": pg.Column(moves, func(m *move) *time.Time { return pg.OrNullTime(m.probeUntil) }),
	}
}

func laneChangeArgs(lanes []laneChange) pgx.StrictNamedArgs {
	args := pg.LaneArgs(pg.Column(lanes, func(l *laneChange) inbox.Lane { return l.Lane }))
	args["heads"] = pg.Column(lanes, func(l *laneChange) *int64 { return pg.OrNull(l.head) })
	args["review_at"] = pg.Column(lanes, func(l *laneChange) pgtype.Timestamptz { return l.reviewAt })
	args["untried"] = pg.Column(lanes, func(l *laneChange) int64 { return l.untried })
	args["passed_by"] = pg.Column(lanes, func(l *laneChange) int64 { return l.passedBy })
	return args
}

// expireProbes finds the probes through the lanes that have a failed delivery, because the backlog may be large. Its
// order only selects their index.
const expireProbes = `
WITH probes AS MATERIALIZED (
    SELECT d.* FROM lane AS l CROSS JOIN LATERAL (
        SELECT id, handler_id FROM delivery
        WHERE id = l.head AND handler_id = l.handler_id AND probe_until > now() AND status || '' = 'PENDING'
        LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS d
    WHERE l.handler_id = @handler AND l.review_at IS NOT NULL
    ORDER BY l.review_at
)
UPDATE delivery AS d SET probe_until = 'epoch'
FROM probes AS p WHERE d.id = ANY (ARRAY [p.id]) AND d.handler_id = p.handler_id`

// EndSeries ends the series of a handler that is being changed, paused or resumed, because it may work afterwards. A
// processor releases each expired probe instead of sending it, and the lane starts over with its checks.
func EndSeries(ctx context.Context, tx pgx.Tx, handler int64) error {
	return pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) {
		pg.QueueInIndexOrder(batch, expireProbes, pgx.StrictNamedArgs{"handler": handler})
	})
}
