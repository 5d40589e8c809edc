package browse

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Lists of attempts and outcomes scan backwards from the newest row, in steps. A statement returns the step's matching
// rows. If the step is full, it also returns the last row, matching or not, because the next step starts there.
const (
	ledgerStep   = 5_000  // rows per step, if the filter may drop some
	ledgerWalked = 20_000 // the maximum number of rows scanned per page
)

// entry is a row that a step returns.
type entry[T any] struct {
	item   T
	at     inbox.LedgerPosition
	number int // the position within the step, starting at 1
	wanted bool
}

// walkLedger reads a page with a statement that takes the arguments of ledgerArgs.
func walkLedger[T any](
	ctx context.Context, db *DB, statement string, f inbox.LedgerFilter, after inbox.LedgerPosition, limit int,
	scan pgx.RowToFunc[entry[T]],
) (page inbox.LedgerPage[T], err error) {
	step := ledgerStep
	if f.SourceID == 0 && f.HandlerID == 0 && f.Class == "" && f.Result == "" && f.ResponseStatus == 0 && f.Within == nil {
		step = limit + 1 // every row matches
	}
	for walked := 0; walked < ledgerWalked; walked += step {
		rows, _ := db.pool.Query(ctx, statement, pg.Planned, ledgerArgs(f, after, step))
		entries, err := pgx.CollectRows(rows, scan)
		if err != nil {
			return page, err
		}
		after = inbox.LedgerPosition{}
		for _, e := range entries {
			if e.wanted {
				if len(page.Items) == limit {
					return page, nil
				}
				page.Items = append(page.Items, e.item)
				page.Next = e.at
			}
			if e.number == step {
				after = e.at
			}
		}
		page.Next = after
		if after == (inbox.LedgerPosition{}) {
			return page, nil
		}
	}
	return page, nil
}

func ledgerArgs(f inbox.LedgerFilter, after inbox.LedgerPosition, step int) pgx.StrictNamedArgs {
	if after.FinishedAt.IsZero() {
		// Otherwise PostgreSQL may start its scan at the cursor instead of at @to, and read all rows in between.
		after.FinishedAt = f.To
	}
	return pg.WithReach(f.Within, pgx.StrictNamedArgs{
		"at": pg.OrInfinity(after.FinishedAt, pgtype.Infinity), "id": after.Message,
		"delivery_handler": after.DeliveryID.Handler, "claim_seq": after.ClaimSeq,
		"from": pg.OrInfinity(f.From, pgtype.NegativeInfinity), "to": pg.OrInfinity(f.To, pgtype.Infinity),
		"message": f.Message, "source": f.SourceID, "handler": f.HandlerID, "response_status": f.ResponseStatus,
		"kind": string(f.Class) + string(f.Result), "step": step,
	})
}

const listAttempts = `
SELECT l.id, l.handler_id, coalesce((SELECT name FROM handler AS h WHERE h.id = l.handler_id), ''),
       coalesce((SELECT name FROM source AS s WHERE s.id = l.source_id), ''),
       l.finished_at, l.claim_seq, l.replay_no, l.retry_count, l.stale, l.response_status, l.duration, l.class, l.error,
       l.owner, l.response_body, l.extra IS TRUE, l.n, l.wanted
FROM (
    SELECT *, row_number() OVER (ORDER BY finished_at DESC, id DESC, handler_id DESC, claim_seq DESC) AS n,
           (@source::bigint = 0 OR source_id = @source) AND (@handler::bigint = 0 OR handler_id = @handler)
           AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
           AND (@handlers::bigint[] IS NULL OR handler_id = ANY (@handlers))
           AND (@kind::text = '' OR class = @kind)
           AND (@response_status::int = 0 OR response_status = @response_status) AS wanted
    FROM (SELECT * FROM attempt
          WHERE finished_at <= @at AND finished_at >= @from AND finished_at < @to
            AND (finished_at, id, handler_id, claim_seq) < (@at, @id, @delivery_handler, @claim_seq)
            AND (@message::bigint = 0 OR id = @message)
          ORDER BY finished_at DESC, id DESC, handler_id DESC, claim_seq DESC LIMIT @step) AS step
) AS l
WHERE l.wanted OR l.n = @step
ORDER BY l.n`

// ListAttempts returns a page of failed attempts, newest first.
func (db *DB) ListAttempts(
	ctx context.Context, f inbox.LedgerFilter, after inbox.LedgerPosition, limit int,
) (inbox.LedgerPage[inbox.AttemptEntry], error) {
	page, err := walkLedger(ctx, db, listAttempts, f, after, limit, scanAttemptEntry)
	if err != nil {
		return page, fmt.Errorf("list attempts: %w", pg.MapError(err))
	}
	return page, nil
}

func scanAttemptEntry(row pgx.CollectableRow) (e entry[inbox.AttemptEntry], err error) {
	var (
		a        = &e.item
		duration *time.Duration
		class    string
	)
	err = row.Scan(&a.Message, &a.DeliveryID.Handler, &a.Handler, &a.Source, &a.FinishedAt,
		&a.ClaimSeq, &a.ReplayNo, &a.RetryCount, &a.Stale, &a.ResponseStatus, &duration, &class,
		&a.Error, &a.Owner, &a.ResponseBody, &a.Extra, &e.number, &e.wanted)
	a.Duration = pg.OrZero(duration)
	a.Class = inbox.Class(class)
	e.at = inbox.LedgerPosition{FinishedAt: a.FinishedAt, DeliveryID: a.DeliveryID, ClaimSeq: a.ClaimSeq}
	return e, err
}

const listOutcomes = `
SELECT l.id, coalesce(l.handler_id, 0), coalesce((SELECT name FROM handler AS h WHERE h.id = l.handler_id), ''),
       coalesce((SELECT name FROM source AS s WHERE s.id = l.source_id), ''),
       l.received_at, l.claimed_at, coalesce(l.dup_of, 0), l.finished_at, l.result, l.replay_no,
       l.claim_seq, l.attempts, l.max_retry_count, l.response_status, l.duration,
       coalesce(l.last_error, ''), coalesce(l.late_after, 0), coalesce(l.superseded_by, 0), l.response_body,
       l.n, l.wanted
FROM (
    SELECT *, row_number() OVER (ORDER BY finished_at DESC, id DESC, coalesce(handler_id, 0) DESC, claim_seq DESC) AS n,
           (@source::bigint = 0 OR source_id = @source) AND (@handler::bigint = 0 OR handler_id = @handler IS TRUE)
           AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
           AND (@handlers::bigint[] IS NULL OR handler_id IS NULL OR handler_id = ANY (@handlers))
           AND (@kind::text = '' OR result = @kind)
           AND (@response_status::int = 0 OR response_status = @response_status) AS wanted
    FROM (SELECT * FROM outcome
          WHERE finished_at <= @at AND finished_at >= @from AND finished_at < @to
            AND (finished_at, id) <= (@at, @id)
            AND (finished_at, id, coalesce(handler_id, 0), claim_seq) < (@at, @id, @delivery_handler, @claim_seq)
            AND (@message::bigint = 0 OR id = @message)
          ORDER BY finished_at DESC, id DESC, coalesce(handler_id, 0) DESC, claim_seq DESC LIMIT @step) AS step
) AS l
WHERE l.wanted OR l.n = @step
ORDER BY l.n`

// ListOutcomes returns a page of outcomes, newest first.
func (db *DB) ListOutcomes(
	ctx context.Context, f inbox.LedgerFilter, after inbox.LedgerPosition, limit int,
) (inbox.LedgerPage[inbox.OutcomeEntry], error) {
	page, err := walkLedger(ctx, db, listOutcomes, f, after, limit, scanOutcomeEntry)
	if err != nil {
		return page, fmt.Errorf("list outcomes: %w", pg.MapError(err))
	}
	return page, nil
}

func scanOutcomeEntry(row pgx.CollectableRow) (e entry[inbox.OutcomeEntry], err error) {
	var (
		o         = &e.item
		claimedAt *time.Time
		duration  *time.Duration
		result    string
		answer    []byte
	)
	err = row.Scan(&o.Message, &o.DeliveryID.Handler, &o.Handler, &o.Source, &o.ReceivedAt, &claimedAt, &o.DupOf,
		&o.FinishedAt, &result, &o.ReplayNo, &o.ClaimSeq, &o.Attempts, &o.MaxRetryCount, &o.ResponseStatus, &duration,
		&o.LastError, &o.LateAfter, &o.SupersededBy, &answer, &e.number, &e.wanted)
	o.ResponseBody = string(answer)
	o.ClaimedAt = pg.OrZero(claimedAt)
	o.Duration = pg.OrZero(duration)
	o.Result = inbox.Status(result)
	e.at = inbox.LedgerPosition{FinishedAt: o.FinishedAt, DeliveryID: o.DeliveryID, ClaimSeq: o.ClaimSeq}
	return e, err
}
