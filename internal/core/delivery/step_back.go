package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const endProbe = `probe_until = NULL`

// waitAgain makes a PENDING or FAILED delivery d wait in its lane. It keeps its retry time.
const waitAgain = `status = 'WAITING', next_retry_time = 'infinity', ` + endProbe + `,
    resume_at = coalesce(d.resume_at, CASE WHEN d.status = 'FAILED' THEN d.next_retry_time END)`

// requeueDelayedHeads lets AdvanceSQL choose again, so that a replay doesn't wait for the delay of a later message.
const requeueDelayedHeads = `
UPDATE delivery AS d SET status = 'WAITING', next_retry_time = 'infinity', not_before = d.next_retry_time
FROM (` + givenLanes + `) AS g
CROSS JOIN LATERAL (
    SELECT head, handler_id FROM lane
    WHERE (handler_id, source_id, ordering_key) = (g.handler_id, g.source_id, g.ordering_key) LIMIT 1
) AS l
WHERE d.id = ANY (ARRAY [l.head]) AND d.handler_id = l.handler_id AND d.claim_seq = 0
  AND d.next_retry_time > now() AND d.next_retry_time <= d.not_before`

// requeueLaterHeads lets AdvanceSQL choose again if an earlier message waits behind a head that
// isn't in flight.
const requeueLaterHeads = `
UPDATE delivery AS d SET ` + waitAgain + `
FROM (` + givenLanes + `) AS g
CROSS JOIN LATERAL (
    SELECT * FROM lane
    WHERE (handler_id, source_id, ordering_key) = (g.handler_id, g.source_id, g.ordering_key) LIMIT 1
) AS l
CROSS JOIN LATERAL (SELECT id FROM delivery WHERE ` + waitingInLane + ` LIMIT 1) AS w
WHERE d.id = ANY (ARRAY [l.head]) AND d.handler_id = l.handler_id AND w.id < l.head
  AND d.status NOT IN ('WAITING', 'PROCESSING', 'MANUAL_REQUIRED')`

// requeueUntriedHeads does the same for a head that would pass a message that an operator has just asked for. A head
// that has failed keeps its turn, unless it is a probe.
const requeueUntriedHeads = requeueLaterHeads + `
  AND (d.probe_until IS NOT NULL OR d.status = 'PENDING' AND d.first_failed_at IS NULL)
  AND d.id > (SELECT id FROM delivery WHERE first_failed_at IS NULL AND ` + waitingInLane + ` LIMIT 1)`

// JoinLanes is InLanes for messages from the quarantine, which insert stores under the numbers of their arrival. A
// later head steps back for them, unless it is in flight or parked.
func (s *Store) JoinLanes(ctx context.Context, tx pgx.Tx, messages []inbox.Message, insert func() error) error {
	lanes := s.LanesOf(messages)
	return InLanes(ctx, tx, lanes, func() error {
		if err := insert(); err != nil || len(lanes) == 0 {
			return err
		}
		return pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) { batch.Queue(requeueLaterHeads, pg.LaneArgs(lanes)) })
	})
}
