package delivery

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// headWasPassed is true if a later delivery has passed the head d of lane l. That takes an earlier failure, which a
// replay with an old number may not have had.
const headWasPassed = `(l.head < l.passed_by AND d.first_failed_at < d.last_failed_at)`

// laneBlocked is true if the waiting deliveries of lane l must wait for its head. A parked head that has been
// passed blocks nothing.
const laneBlocked = `EXISTS (
    SELECT FROM delivery AS d
    WHERE d.id = ANY (ARRAY [l.head]) AND d.handler_id = l.handler_id AND d.ordering_key = l.ordering_key
      AND (d.status IN ('PENDING', 'FAILED', 'PROCESSING')
           OR d.status = 'MANUAL_REQUIRED' AND ` + headWasPassed + ` IS NOT TRUE
              AND (SELECT h.when_parked FROM handler AS h WHERE h.id = l.handler_id) = 'block'))`

// waitingInLane uses a range on the key, so that only the index of waiting deliveries provides the order. With an
// equality, the planner might choose the primary key and scan the deliveries of all other lanes. The range
// includes the head, so that a head that has gone back to waiting is found again, whatever has sent it back.
const waitingInLane = `handler_id = l.handler_id AND source_id = l.source_id AND status = 'WAITING'
          AND (ordering_key, id) >= (l.ordering_key, least(l.next, l.head)) AND ordering_key <= l.ordering_key
        ORDER BY ordering_key, id`

// AdvanceSQL advances locked lanes. In a lane that isn't blocked, the first waiting delivery
// becomes the head. If none is waiting, the lane is deleted. No delivery below l.next is waiting, so the search skips
// the dead index entries of earlier deliveries. A delivery that has failed before resumes its backoff.
const AdvanceSQL = `
WITH free AS MATERIALIZED (
    SELECT l.handler_id, l.source_id, l.ordering_key, l.spaced_until, w.id
    FROM (` + givenLanes + `) AS g
    CROSS JOIN LATERAL (
        SELECT * FROM lane
        WHERE (handler_id, source_id, ordering_key) = (g.handler_id, g.source_id, g.ordering_key) LIMIT 1
    ) AS l
    LEFT JOIN LATERAL (
        SELECT id FROM delivery WHERE ` + waitingInLane + ` LIMIT 1
    ) AS w ON true
    WHERE NOT ` + laneBlocked + `
), promoted AS (
    UPDATE delivery AS d
    SET status = CASE WHEN ` + mustPark + ` THEN 'MANUAL_REQUIRED'
                      WHEN d.resume_at IS NULL THEN 'PENDING' ELSE 'FAILED' END,
        next_retry_time = CASE WHEN ` + mustPark + ` THEN 'infinity'
                               WHEN d.claim_seq = 0 THEN greatest(now(), f.spaced_until, ` + delayEnd + `)
                               ELSE greatest(now(), f.spaced_until, d.resume_at) END,
        resume_at = NULL,
        claim_seq = CASE WHEN ` + mustPark + ` THEN nextval('claim_fence') ELSE d.claim_seq END
    FROM free AS f WHERE d.id = ANY (ARRAY [f.id]) AND d.handler_id = f.handler_id
), moved AS (
    UPDATE lane AS l SET head = f.id, next = f.id + 1
    FROM free AS f
    WHERE l.handler_id = ANY (ARRAY [f.handler_id]) AND (l.source_id, l.ordering_key) = (f.source_id, f.ordering_key)
      AND f.id IS NOT NULL
)
DELETE FROM lane AS l USING free AS f
WHERE l.handler_id = ANY (ARRAY [f.handler_id]) AND (l.source_id, l.ordering_key) = (f.source_id, f.ordering_key)
  AND f.id IS NULL`

// Advance gives each locked lane that isn't blocked its next head, or deletes it.
func Advance(ctx context.Context, tx pgx.Tx, lanes []inbox.Lane) error {
	if len(lanes) == 0 {
		return nil
	}
	return pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) { batch.Queue(AdvanceSQL, pg.LaneArgs(lanes)) })
}

// HeadLost is true of a lane l that has no head whose end would advance it.
const HeadLost = `(l.head = l.moved_head) IS NOT TRUE AND NOT EXISTS (
    SELECT FROM delivery AS head
    WHERE (head.id, head.handler_id, head.ordering_key) = (l.head, l.handler_id, l.ordering_key)
      AND head.status <> 'WAITING' OFFSET 0)`

// walkLanes reads the next lanes in key order. more marks the last row of a full page.
const walkLanes = `
    SELECT *, row_number() OVER (ORDER BY handler_id, source_id, ordering_key) = @step AS more
    FROM (SELECT * FROM lane
          WHERE (handler_id, source_id, ordering_key) > (@handler::bigint, @source::bigint, @key::text)
            AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
          ORDER BY handler_id, source_id, ordering_key LIMIT @step) AS page`

const readFreeLanes = `
SELECT handler_id, source_id, ordering_key, stays, more
FROM (SELECT l.*, ` + laneBlocked + ` OR @leave_stranded::boolean AND ` + HeadLost + `
                  AND (SELECT id FROM delivery WHERE ` + waitingInLane + ` LIMIT 1) IS NOT NULL AS stays
      FROM (` + walkLanes + `) AS l) AS l
WHERE more OR NOT stays
ORDER BY handler_id, source_id, ordering_key`

// Sweep advances the lanes of a page that nothing blocks, such as after a handler was changed to skip parked
// deliveries. With leaveStranded, it leaves out the lanes that internal/feature/lanerepair must rebuild. It returns the
// number of lanes advanced and the cursor for the next page.
func Sweep(
	ctx context.Context, pool pg.Pool, after inbox.Lane, page int, leaveStranded bool,
) (moved int, next inbox.Lane, err error) {
	rows, _ := pool.Query(ctx, readFreeLanes, pg.Planned, pgx.StrictNamedArgs{
		"handler": after.HandlerID, "source": after.SourceID, "key": after.OrderingKey, "step": page, "sources": nil,
		"leave_stranded": leaveStranded,
	})

	var (
		free        []inbox.Lane
		lane        inbox.Lane
		stays, more bool
	)
	_, err = pgx.ForEachRow(rows, []any{&lane.HandlerID, &lane.SourceID, &lane.OrderingKey, &stays, &more}, func() error {
		if !stays {
			free = append(free, lane)
		}
		if more {
			next = lane
		}
		return nil
	})

	if err == nil && len(free) > 0 {
		err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			return InLanes(ctx, tx, free, func() error { return nil })
		})
	}
	if err != nil {
		return 0, after, fmt.Errorf("advance unblocked lanes: %w", pg.MapError(err))
	}

	return len(free), next, nil
}
