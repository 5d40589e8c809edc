package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Rebuilt has the changes that make locked lanes right again. internal/feature/lanerepair decides them.
type Rebuilt struct {
	Moved       []Member     // they belong in another lane
	SteppedBack []Member     // they must wait in their lane
	Parked      []Member     // they were stranded, and can't be sent in order any more
	Heads       []Head       // one for each lane that is right afterwards
	Postponed   []inbox.Lane // the other lanes, which stay as they are
}

// Member is a delivery of a rebuilt lane.
type Member struct {
	inbox.DeliveryID
	Lane     string // the key of the lane in which it belongs
	PassedBy int64  // a later message of its key that the handler has accepted, or 0
}

// Head is the head of a rebuilt lane.
type Head struct {
	inbox.Lane
	Message int64 // 0 if the lane continues with its smallest number
	Moved   bool  // it comes from another lane
}

const (
	givenMembers = `
FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @keys::text[]),
            (SELECT @passed_by::bigint[])) AS g (id, handler_id, ordering_key, passed_by)
WHERE d.id = ANY (ARRAY [g.id]) AND d.handler_id = g.handler_id`

	moveMembers     = `UPDATE delivery AS d SET ordering_key = g.ordering_key` + givenMembers
	stepBackMembers = `UPDATE delivery AS d SET ` + waitAgain + givenMembers

	// parkMembers parks stranded deliveries. They aren't heads, so they block nothing.
	parkMembers = `
WITH parked AS (
    UPDATE delivery AS d
    SET status = 'MANUAL_REQUIRED', next_retry_time = 'infinity', claim_seq = nextval('claim_fence'),
        resume_at = NULL, probe_until = NULL, last_class = 'late', last_response_status = 0,
        last_error = 'not sent: a fault of inboxd held it back, and the handler has since accepted the later message '
                     || g.passed_by || '. Retry the delivery to send it out of order, or discard it'` + givenMembers + `
    RETURNING d.*
)
INSERT INTO attempt (id, handler_id, source_id, finished_at, claim_seq, claim_token, replay_no, retry_count, duration,
                     class, error)
SELECT id, handler_id, source_id, now(), claim_seq, gen_random_uuid(), replay_no, retry_count, '0', last_class,
       last_error
FROM parked`

	// setHeads is an upsert only so that PostgreSQL finds the rows by their primary key.
	setHeads = `
INSERT INTO lane AS l (handler_id, source_id, ordering_key, head, moved_head)
SELECT * FROM unnest(@handlers::bigint[], @sources::bigint[], @keys::text[], @heads::bigint[], @moved::bigint[])
ON CONFLICT (handler_id, source_id, ordering_key) DO UPDATE
SET head = excluded.head, next = 0, untried = NULL, moved_head = coalesce(excluded.moved_head, l.moved_head),
    tenants_known = (SELECT tenant_key <> '' FROM source WHERE id = l.source_id)`

	// dropHeadless deletes the rows that only the lock has created.
	dropHeadless = `
DELETE FROM lane AS l
USING unnest(@handlers::bigint[], @sources::bigint[], @keys::text[]) AS g (handler_id, source_id, ordering_key)
WHERE l.handler_id = ANY (ARRAY [g.handler_id]) AND (l.source_id, l.ordering_key) = (g.source_id, g.ordering_key)
  AND l.head IS NULL`
)

// Rebuild stores the changes, and advances the lanes that are right afterwards.
func (s *Store) Rebuild(ctx context.Context, tx pgx.Tx, r Rebuilt) error {
	lanes := pg.Column(r.Heads, func(h *Head) inbox.Lane { return h.Lane })
	heads := pg.LaneArgs(lanes)
	heads["heads"] = pg.Column(r.Heads, func(h *Head) *int64 { return pg.OrNull(h.Message) })
	heads["moved"] = pg.Column(r.Heads, func(h *Head) *int64 {
		if !h.Moved {
			return nil
		}
		return &h.Message
	})

	err := pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) {
		batch.Queue(moveMembers, memberArgs(r.Moved))
		batch.Queue(stepBackMembers, memberArgs(r.SteppedBack))
		batch.Queue(parkMembers, memberArgs(r.Parked))
		batch.Queue(setHeads, heads)
		batch.Queue(dropHeadless, pg.LaneArgs(r.Postponed))
	})
	if err != nil {
		return err
	}

	if err := Advance(ctx, tx, lanes); err != nil {
		return err
	}

	parked := make(Statuses)
	for _, m := range r.Parked {
		parked[m.DeliveryID] = inbox.ManualRequired
	}
	return s.NotifyParked(ctx, tx, parked)
}

func memberArgs(members []Member) pgx.StrictNamedArgs {
	args := idArgs(pg.Column(members, func(m *Member) inbox.DeliveryID { return m.DeliveryID }))
	args["keys"] = pg.Column(members, func(m *Member) string { return m.Lane })
	args["passed_by"] = pg.Column(members, func(m *Member) int64 { return m.PassedBy })
	return args
}
