package delivery

import (
	"context"
	"fmt"
	"net/http"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A repair is a replay that inboxd makes by itself, to restore an object's newest state. It starts an empty lane, and
// has one attempt. If the handler accepts it, it finishes like any delivery. Otherwise its row is deleted, and neither
// an outcome nor an attempt is written. So the message stays DONE, the lane goes on at once, and nothing that reads
// the ledgers sees a failure or a discard. The table repair and the audit log record what happened.

// repairReason is the reason of a repair in the audit log.
const repairReason = "repair: the handler has accepted an older event after this state"

const laneIsNew = `
SELECT head IS NULL FROM lane WHERE (handler_id, source_id, ordering_key) = (@handler, @source, @key)`

// Repair creates a repair if the target's lane is empty and isNeeded returns true. That runs under the lane's lock, so
// a message that it doesn't see is delivered after the repair.
func Repair(ctx context.Context, tx pgx.Tx, target Target, isNeeded func() (bool, error)) (created bool, err error) {
	by := pg.SystemActor
	by.Reason = repairReason
	replay := Replay{By: by, Targets: []Target{target}, automatic: true, isRepair: true}

	if err := LockReplays(ctx, tx, target.Message); err != nil {
		return false, err
	}
	if err := LockLanes(ctx, tx, replay.lanes()); err != nil {
		return false, err
	}

	var isEmpty bool
	args := pgx.StrictNamedArgs{"handler": target.Handler, "source": target.SourceID, "key": target.Lane}
	if err := tx.QueryRow(ctx, laneIsNew, pg.Planned, args).Scan(&isEmpty); err != nil || !isEmpty {
		return false, err
	}

	needed, err := isNeeded()
	if err != nil {
		return false, err
	}
	var changed []Changed
	if needed {
		if changed, err = replay.insert(ctx, tx); err != nil {
			return false, err
		}
	}
	return len(changed) > 0, Advance(ctx, tx, replay.lanes())
}

// endRepairs deletes repairs. A NULL token matches one that isn't claimed.
const endRepairs = `
WITH ended AS (
    DELETE FROM delivery AS d
    USING unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @tokens::uuid[]),
                 (SELECT @results::text[]), (SELECT @reasons::text[]), (SELECT @unanswered::boolean[]))
          AS r (id, handler_id, token, result, reason, unanswered)
    WHERE d.id = ANY (ARRAY [r.id]) AND d.handler_id = r.handler_id AND d.repair
      AND d.claim_token IS NOT DISTINCT FROM r.token
    RETURNING d.id, d.handler_id, d.source_id, d.replay_no, d.claim_seq, r.result, r.reason, r.unanswered
), noted AS (
    UPDATE repair AS p SET result = e.result, ended_at = now(), claim_seq = e.claim_seq, unanswered = e.unanswered
    FROM ended AS e WHERE p.id = ANY (ARRAY [e.id]) AND (p.handler_id, p.replay_no) = (e.handler_id, e.replay_no)
), audited AS (
    INSERT INTO audit (actor, action, object, source_id, handler_id, message, reason, note, after)
    SELECT @actor, @action, id || '.' || handler_id, source_id, handler_id, id, reason, '',
           jsonb_build_object('status', 'DONE', 'replay_no', replay_no)
    FROM ended
)
SELECT id, handler_id, 'DISCARDED' FROM ended`

func endRepairsArgs(results []inbox.Result) pgx.StrictNamedArgs {
	args := claimArgs(results)
	args["actor"] = pg.SystemActor.Name
	args["action"] = string(inbox.DeliveryDiscard)
	args["reasons"] = pg.Column(results, whyRepairEnds)
	args["unanswered"] = pg.Column(results, isUnanswered)
	args["results"] = pg.Column(results, func(r *inbox.Result) string {
		if r.Verdict == inbox.VerdictWithdraw {
			return "withdrawn"
		}
		return "failed"
	})
	return args
}

// cloudflareTimeout is Cloudflare's status for an origin that hasn't answered in time.
const cloudflareTimeout = 524

// isUnanswered reports whether the app may still be working on a failed attempt. The trigger end_failed_repair has the
// same rule.
func isUnanswered(r *inbox.Result) bool {
	isLost := r.Class == inbox.ClassTimeout || r.Class == inbox.ClassConnection || r.Class == inbox.ClassLeaseExpired
	return isLost || r.ResponseStatus == http.StatusGatewayTimeout || r.ResponseStatus == cloudflareTimeout
}

// whyRepairEnds doesn't quote a failure's error. That may have the handler's answer, which no erasure would find here.
func whyRepairEnds(r *inbox.Result) string {
	switch {
	case r.Verdict == inbox.VerdictWithdraw:
		return "the repair was not sent: " + r.Error
	case r.ResponseStatus != 0:
		return fmt.Sprintf("the repair failed: answered %d", r.ResponseStatus)
	}
	return "the repair failed: " + string(r.Class)
}

const readWaitingRepairs = `SELECT id, handler_id FROM delivery WHERE id = ANY (@ids) AND repair AND owner IS NULL`

// WithdrawErased withdraws the unclaimed repairs of messages that are about to be erased, so that they are no obstacle.
// The caller must call LockReplays first.
func WithdrawErased(ctx context.Context, tx pgx.Tx, messages []int64) error {
	rows, _ := tx.Query(ctx, readWaitingRepairs, pg.Planned, pgx.StrictNamedArgs{"ids": messages})
	repairs, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.DeliveryID])
	if err != nil || len(repairs) == 0 {
		return err
	}

	args := endRepairsArgs(pg.Column(repairs, func(id *inbox.DeliveryID) inbox.Result {
		return inbox.Result{
			DeliveryID: *id, Verdict: inbox.VerdictWithdraw, Error: "an operator has asked for an erasure",
		}
	}))
	args["tokens"] = nil // unnest fills a missing array with NULL
	return InLanesOf(ctx, tx, repairs, func() error {
		return pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) { batch.Queue(endRepairs, args) })
	})
}
