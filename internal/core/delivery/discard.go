package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// endChosen continues a statement whose CTE chosen has locked deliveries. It replaces each by its outcome. The attempt
// that has parked a delivery didn't count as a retry, so it is added. A repair gets no outcome, so that its message
// stays DONE.
const endChosen = `, ended AS (
    DELETE FROM delivery AS d USING chosen AS c WHERE d.id = ANY (ARRAY [c.id]) AND d.handler_id = c.handler_id
    RETURNING d.*
), audited AS (` + auditChosen + `), ledger AS (
    INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claim_seq, replay_no, attempts,
                         max_retry_count, result, ordering_key, last_error)
    SELECT id, handler_id, source_id, received_at, now(), claim_seq, replay_no,
           retry_count + (status = 'MANUAL_REQUIRED')::integer, max_retry_count, @result, ordering_key,
           coalesce(nullif(@error::text, ''), last_error)
    FROM ended WHERE repair IS NULL
), repairs AS (
    UPDATE repair AS p SET result = 'discarded', ended_at = now()
    FROM ended AS e
    WHERE e.repair AND p.id = ANY (ARRAY [e.id]) AND (p.handler_id, p.replay_no) = (e.handler_id, e.replay_no)
)
SELECT ` + changedColumns + ` FROM ended`

// End discards deliveries or marks them as done, as result says. They must be as shown, and have one of the statuses
// from. That is MANUAL_REQUIRED, unless the operator also asks for FAILED or, in a discard, for PENDING or WAITING.
//
// The operator's reason replaces the last error in the outcome. Their lanes advance, and a message whose deliveries are
// all discarded gives up its business key.
func End(
	ctx context.Context, tx pgx.Tx, r Request, shown []Shown, from []inbox.Status, result inbox.Status,
) (ended []Changed, err error) {
	action := inbox.DeliveryDiscard
	if result == inbox.Done {
		action = inbox.DeliveryDone
	}

	args := r.auditArgs(action, shownArgs(shown, from...))
	args["result"] = string(result)
	args["error"] = inbox.ErrorText(r.By.Reason)
	args["deleted_handlers"] = r.Job == 0 // a job leaves their deliveries to DiscardOrphans

	err = InLanesOf(ctx, tx, idsOf(shown), func() (err error) {
		rows, _ := pg.QueryKept(ctx, tx, lockShown+endChosen, args)
		if ended, err = pgx.CollectRows(rows, pgx.RowToStructByPos[Changed]); err != nil || len(ended) == 0 {
			return err
		}

		return releaseBizKeys(ctx, tx, pg.Column(ended, func(d *Changed) int64 { return d.Message }))
	})
	return ended, err
}

// ErasedReason is the last error of a delivery that an erasure has discarded.
const ErasedReason = "the message was erased"

const discardErased = `
WITH chosen AS MATERIALIZED (SELECT * FROM delivery WHERE id = ANY (@ids) FOR UPDATE)` + endChosen

// DiscardErased discards all deliveries of messages that are being erased. None may be claimed. The caller must run it
// through InLanesOf.
func DiscardErased(ctx context.Context, tx pgx.Tx, by inbox.Actor, messages []int64) error {
	args := Request{By: by}.auditArgs(inbox.DeliveryDiscard, pgx.StrictNamedArgs{
		"ids": messages, "result": string(inbox.Discarded), "error": ErasedReason,
	})

	if err := pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) { batch.Queue(discardErased, args) }); err != nil {
		return err
	}

	return releaseBizKeys(ctx, tx, messages)
}

// EraseErrors is a part of the statement that erases handlers' answers to the messages @ids. Its CTE replaced has the
// old and the new texts.
const EraseErrors = `
    UPDATE delivery SET last_error = new_text FROM replaced WHERE id = ANY (@ids) AND last_error = old_text`
