package delivery

import (
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Request says who asks for a retry, a discard or a replay. Each changed delivery gets an entry in the audit log.
type Request struct {
	By  inbox.Actor
	Job int64 // 0 unless a job acts for the operator
}

func (r Request) auditArgs(action inbox.Action, args pgx.StrictNamedArgs) pgx.StrictNamedArgs {
	args["action"] = string(action)
	args["job"] = pg.OrNull(r.Job)
	return pg.WithActor(r.By, args)
}

// Shown is a delivery as the operator saw it. If it was claimed again since, it has another ClaimSeq, and the action
// leaves it unchanged.
type Shown struct {
	inbox.DeliveryID
	ClaimSeq   int64
	ReceivedAt time.Time // only a job's retry needs it
}

// Changed is a delivery that an operator's action has changed or created.
type Changed struct {
	inbox.DeliveryID
	ClaimSeq int64
	ReplayNo int32
}

// changedColumns are the fields of Changed.
const changedColumns = `id, handler_id, claim_seq, replay_no`

// lockShown begins a statement. Its CTE chosen locks the deliveries that are as shown, and have one of @statuses.
const lockShown = `
WITH shown AS (
    SELECT * FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @seqs::bigint[]))
                  AS s (id, handler_id, claim_seq)
    ORDER BY id, handler_id
), chosen AS MATERIALIZED (
    SELECT d.* FROM shown AS s CROSS JOIN LATERAL (
        SELECT * FROM delivery
        WHERE (id, handler_id) = (s.id, s.handler_id) AND claim_seq = s.claim_seq
          AND ` + pg.ShownStatus + ` = ANY ((SELECT @statuses::text[])::text[])
          AND (SELECT deleted_at IS NULL OR @deleted_handlers::boolean FROM handler WHERE id = s.handler_id)
        LIMIT 1 FOR UPDATE
    ) AS d
)`

func shownArgs(shown []Shown, statuses ...inbox.Status) pgx.StrictNamedArgs {
	args := idArgs(idsOf(shown))
	args["seqs"] = pg.Column(shown, func(d *Shown) int64 { return d.ClaimSeq })
	args["statuses"] = statuses
	args["deleted_handlers"] = false
	return args
}

func idsOf(shown []Shown) []inbox.DeliveryID {
	return pg.Column(shown, func(d *Shown) inbox.DeliveryID { return d.DeliveryID })
}

// auditChosen writes an audit entry for each row of the CTE chosen.
const auditChosen = `
INSERT INTO audit (actor, token_id, action, object, source_id, handler_id, message, job_id, reason, note, before, after)
SELECT @actor, @token, @action, p.id || '.' || p.handler_id, p.source_id, p.handler_id, p.id,
       @job::bigint, @reason, @note,
       jsonb_build_object('status', ` + pg.ShownStatus + `, 'claim_seq', p.claim_seq, 'retry_count', p.retry_count,
                          'last_error', p.last_error),
       jsonb_build_object('status', CASE WHEN @result = 'PENDING' AND p.ordering_key IS NOT NULL THEN 'WAITING'
                                         ELSE @result::text END)
FROM chosen AS p
`
