package delivery

import (
	"context"
	"maps"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// recordLost handles the results that changed no row. If a result's token is already in outcome or attempt, an
// earlier commit recorded it but its response was lost. Otherwise the claim was lost, and the result is recorded once
// as a stale attempt.
const recordLost = `
WITH result AS (
    SELECT *
    FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @tokens::uuid[]),
                (SELECT @sources::bigint[]), (SELECT @seqs::bigint[]), (SELECT @replays::integer[]),
                (SELECT @retry_counts::integer[]), (SELECT @classes::text[]), (SELECT @statuses::integer[]),
                (SELECT @durations::interval[]), (SELECT @errors::text[]), (SELECT @bodies::bytea[]))
         AS r (id, handler_id, token, source_id, claim_seq, replay_no, retry_count, class, response_status,
               duration, error, body)
), known AS (
    SELECT r.id, r.handler_id, o.result AS status FROM result AS r
    JOIN outcome AS o ON (o.id, o.handler_id) = (r.id, r.handler_id) AND o.claim_token = r.token
    UNION ALL
    SELECT r.id, r.handler_id, CASE WHEN a.stale THEN '' ELSE 'FAILED' END FROM result AS r
    JOIN attempt AS a ON (a.id, a.handler_id) = (r.id, r.handler_id) AND a.claim_token = r.token
                     AND a.class <> 'lease_expired'
), stale AS (
    INSERT INTO attempt (id, handler_id, source_id, finished_at, claim_seq, claim_token, replay_no, retry_count,
                         stale, response_status, duration, class, error, owner, response_body)
    SELECT id, handler_id, source_id, now(), claim_seq, token, replay_no, retry_count, true, response_status,
           duration, class, error, @owner, body
    FROM result AS r WHERE NOT EXISTS (SELECT FROM known AS k WHERE (k.id, k.handler_id) = (r.id, r.handler_id))
)
SELECT id, handler_id, max(status) FROM known GROUP BY id, handler_id`

func lostArgs(owner string, results []inbox.Result) pgx.StrictNamedArgs {
	args := attemptArgs(owner, results)
	args["sources"] = pg.Column(results, func(r *inbox.Result) int64 { return r.SourceID })
	args["seqs"] = pg.Column(results, func(r *inbox.Result) int64 { return r.ClaimSeq })
	args["replays"] = pg.Column(results, func(r *inbox.Result) int32 { return int32(r.ReplayNo) })
	return args
}

// recordStale runs recordLost after the commit. It adds the statuses of the results that an earlier commit recorded.
func recordStale(ctx context.Context, conn pg.Conn, rec *recording) error {
	lost := filter(rec.results, func(r inbox.Result) bool {
		leavesNoRow := r.Verdict == inbox.VerdictRelease || dropsRepair(r)
		return rec.statuses[r.DeliveryID] == "" && !leavesNoRow
	})
	if len(lost) == 0 {
		return nil
	}

	known := make(Statuses)
	rows, _ := conn.Query(ctx, recordLost, pg.Planned, lostArgs(rec.owner, lost))
	if err := readStatuses(rows, known); err != nil || len(known) == 0 {
		return err
	}

	maps.Copy(rec.statuses, known) // a repeated stale result has the empty status
	_, err := conn.Exec(ctx, pg.AwaitStandbys)
	return err
}
