package delivery

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// spaceLate spaces the lanes in which a new delivery is the head, or directly follows it. The latter is needed
// because readSuccessors may just have missed that delivery. It can't miss one that is further back, since the lane is
// locked. A lane with a longer backlog therefore goes on, however many messages the spool adds to it.
const spaceLate = `
WITH due AS MATERIALIZED (
    SELECT l.handler_id, l.source_id, l.ordering_key, greatest(l.spaced_until, now() + g.spacing) AS spaced_until
    FROM unnest((SELECT @handlers::bigint[]), (SELECT @sources::bigint[]), (SELECT @keys::text[]),
                (SELECT @ids::bigint[]), (SELECT @spacings::interval[]))
         AS g (handler_id, source_id, ordering_key, id, spacing)
    CROSS JOIN LATERAL (
        SELECT * FROM lane
        WHERE (handler_id, source_id, ordering_key) = (g.handler_id, g.source_id, g.ordering_key) LIMIT 1
    ) AS l
    WHERE g.id = l.head OR g.id = (SELECT id FROM delivery WHERE ` + waitingInLane + ` LIMIT 1)
), spaced AS (
    UPDATE lane AS l SET spaced_until = f.spaced_until
    FROM due AS f
    WHERE l.handler_id = ANY (ARRAY [f.handler_id]) AND (l.source_id, l.ordering_key) = (f.source_id, f.ordering_key)
    RETURNING l.head, l.handler_id, l.spaced_until
)
UPDATE delivery AS d SET next_retry_time = greatest(d.next_retry_time, l.spaced_until)
FROM spaced AS l
WHERE d.id = ANY (ARRAY [l.head]) AND d.handler_id = l.handler_id AND d.status || '' = 'PENDING'`

// spacingBefore returns how long a lane waits when it gets a message from the spool or from a gap check.
func spacingBefore(h *inbox.Handler, m *inbox.Message) time.Duration {
	if host, _ := m.Headers.Fetched(); host != "" {
		return retries.SpacingAfterFetch(h)
	}
	spooledFor, _ := m.Headers.Spooled()
	return retries.SpacingAfterSpool(h, spooledFor)
}

// SpaceLate applies spacingBefore to a batch that the transaction has inserted. Its lanes must be locked, and have
// advanced.
func (s *Store) SpaceLate(ctx context.Context, tx pgx.Tx, batch []inbox.Message, stored []inbox.Stored) error {
	var (
		lanes    []inbox.Lane
		ids      []int64
		spacings []time.Duration
	)
	seen := make(map[inbox.Lane]bool) // only a lane's first new delivery counts
	for i := range batch {
		if stored[i].Duplicate || stored[i].DupOf != 0 {
			continue
		}
		for _, lane := range s.LanesOf(batch[i : i+1]) {
			spacing := spacingBefore(s.Snapshot().Handler(lane.HandlerID), &batch[i])
			if spacing > 0 && !seen[lane] {
				seen[lane] = true
				lanes = append(lanes, lane)
				ids = append(ids, stored[i].ID)
				spacings = append(spacings, spacing)
			}
		}
	}
	if len(lanes) == 0 {
		return nil
	}

	args := pg.LaneArgs(lanes)
	args["ids"] = ids
	args["spacings"] = spacings
	return pg.KeepPlans(ctx, tx, func(b *pgx.Batch) { b.Queue(spaceLate, args) })
}
