package delivery

import (
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// claimNext claims the heads that AdvanceSQL has made due in this transaction, which has their locks. It counts
// the deliveries behind each, so that the results of a long backlog need no statement for their spacing.
const claimNext = `
WITH ready AS (
    SELECT d.id, d.handler_id, g.lease
    FROM unnest((SELECT @handlers::bigint[]), (SELECT @sources::bigint[]), (SELECT @keys::text[]),
                (SELECT @leases::interval[])) AS g (handler_id, source_id, ordering_key, lease)
    CROSS JOIN LATERAL (
        SELECT head FROM lane
        WHERE (handler_id, source_id, ordering_key) = (g.handler_id, g.source_id, g.ordering_key) LIMIT 1
    ) AS l
    CROSS JOIN LATERAL (SELECT * FROM delivery WHERE id = l.head AND handler_id = g.handler_id LIMIT 1) AS d
    WHERE d.status = 'PENDING' AND d.next_retry_time = now() AND (SELECT guard_sequences())
)` + claimReadyRows + `
       (SELECT count(*) FROM (` + firstBehind + `) AS behind)` + fromClaimed

// asksForNext reports whether a result asks for the next delivery of its lane. Those of a batch use the same token.
func asksForNext(r inbox.Result) bool {
	return r.Next != nil && r.OrderingKey != "" && r.Verdict == inbox.VerdictDone
}

// laneSteps is what has become of the lanes of a batch of results.
type laneSteps struct {
	next      claimRows
	noneReady bool // each lane has ended, or its next delivery is claimed
}

// advance adds AdvanceSQL to a batch, and claimNext for the results that ask. If s is nil, it adds only AdvanceSQL.
func (s *laneSteps) advance(batch *pgx.Batch, lanes []inbox.Lane, asking []inbox.Result) {
	step := batch.Queue(AdvanceSQL, pg.LaneArgs(lanes))
	if s == nil {
		return
	}

	goOn := len(lanes)
	step.Exec(func(ended pgconn.CommandTag) error {
		goOn -= int(ended.RowsAffected())
		s.noneReady = goOn == 0
		return nil
	})

	if len(asking) == 0 {
		return
	}

	next := asking[0].Next
	args := pg.LaneArgs(pg.Column(asking, func(r *inbox.Result) inbox.Lane { return r.Lane() }))
	args["leases"] = pg.Column(asking, func(r *inbox.Result) time.Duration { return r.Next.Lease })
	args["limit"] = countedBehind
	args["token"] = uuidOf(next.Token)
	args["owner"] = next.Owner
	s.next.token = next.Token

	batch.Queue(claimNext, args).Query(func(rows pgx.Rows) error {
		err := s.next.read(rows)
		s.noneReady = goOn == len(s.next.claims)
		return err
	})
}

// report adds that to the effect of a result. It reports each claim only once.
func (s *laneSteps) report(r *inbox.Result, recorded *inbox.Recorded) {
	if s == nil {
		return
	}
	recorded.NoneReady = s.noneReady && r.OrderingKey != ""

	at := slices.IndexFunc(s.next.claims, func(c inbox.Claim) bool { return c.Lane() == r.Lane() })
	if r.Next != nil && at >= 0 {
		recorded.Next = new(s.next.claims[at])
		s.next.claims = slices.Delete(s.next.claims, at, at+1)
	}
}
