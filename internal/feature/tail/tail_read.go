package tail

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// tailed is an event with the position of its row.
type tailed struct {
	inbox.TailEvent
	key tailRowKey
}

// tailPart contains the events from the next rows of a table.
type tailPart struct {
	events []tailed
	last   tailRowKey // the last row that was scanned
	full   bool       // there may be more rows
}

// tailTables are the functions that read the next rows of a span, in the order in which they run.
var tailTables = []func(ctx context.Context, db *DB, f inbox.Filter, seen tailView, span *tailSpan) (tailPart, error){
	tailMessages, tailAttempts, tailOutcomes,
}

// tailNew is true for a row that the later snapshot shows and the earlier one doesn't. A row stores only the low 32
// bits of its transaction id, and tailWriter restores the rest.
const tailNew = `
    pg_visible_in_snapshot(w.writer, @until::text::pg_snapshot)
    AND NOT pg_visible_in_snapshot(w.writer, @seen::text::pg_snapshot)`

const tailWriter = `
CROSS JOIN (SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint AS latest) AS l
CROSS JOIN LATERAL (SELECT (l.latest - ((l.latest - step.xid::text::bigint) & 4294967295))::text::xid8 AS writer) AS w`

const newMessages = `
SELECT id, received_at, n, wanted FROM (
    SELECT id, received_at, row_number() OVER (ORDER BY id) AS n,
           received_at >= @since AND (@source::bigint = 0 OR source_id = @source) AND` + tailNew + ` AS wanted
    FROM (SELECT id, received_at, source_id, xmin AS xid FROM inbox_message
          WHERE id > @after AND id <= @last
          ORDER BY id LIMIT @step) AS step` + tailWriter + `
) AS c
WHERE wanted OR n = @step
ORDER BY n`

func tailMessages(
	ctx context.Context, db *DB, f inbox.Filter, seen tailView, span *tailSpan,
) (part tailPart, err error) {
	rows, _ := db.pool.Query(ctx, newMessages, pg.Planned, pgx.StrictNamedArgs{
		"source": f.SourceID, "until": span.Until.Snapshot, "seen": seen.Snapshot, "after": max(span.After.ID, span.From.ID),
		"last": span.To.ID, "step": tailStep, "since": pg.OrInfinity(seen.Since, pgtype.NegativeInfinity),
	})
	var (
		found    pg.IDSpan
		id       int64
		at       time.Time
		no       int
		isWanted bool
	)
	_, err = pgx.ForEachRow(rows, []any{&id, &at, &no, &isWanted}, func() error {
		part.last = tailRowKey{ID: id}
		part.full = no == tailStep
		if isWanted {
			found.Add(id, at)
		}
		return nil
	})
	if err != nil {
		return part, err
	}
	messages, err := browse.MessagesOf(ctx, db.pool, found)
	if err != nil {
		return part, err
	}
	for _, m := range slices.Backward(messages) {
		if e, ok := f.Tells(inbox.TailEvent{Message: m}); ok {
			part.events = append(part.events, tailed{e, tailRowKey{ID: m.ID}})
		}
	}
	return part, nil
}

// newAttempts reads failed attempts. It skips stale ones, which changed nothing.
const newAttempts = `
SELECT id, handler_id, coalesce((SELECT name FROM handler AS h WHERE h.id = c.handler_id), ''),
       source_id, coalesce((SELECT name FROM source AS s WHERE s.id = c.source_id), ''),
       finished_at, claim_seq, replay_no, retry_count, response_status, duration, error, n, wanted
FROM (
    SELECT *, row_number() OVER (ORDER BY finished_at, id, handler_id, claim_seq) AS n,
           NOT stale AND (@source::bigint = 0 OR source_id = @source)
           AND (@handler::bigint = 0 OR handler_id = @handler)
           AND` + tailNew + ` AS wanted
    FROM (SELECT *, xmin AS xid FROM attempt
          WHERE finished_at >= @at AND finished_at <= @last
            AND (finished_at, id, handler_id, claim_seq) > (@at, @id, @delivery_handler, @claim_seq)
          ORDER BY finished_at, id, handler_id, claim_seq LIMIT @step) AS step` + tailWriter + `
) AS c
WHERE wanted OR n = @step
ORDER BY n`

// newOutcomes reads finished deliveries. A message that reached no handler is reported only as a message.
const newOutcomes = `
SELECT id, coalesce(handler_id, 0), coalesce((SELECT name FROM handler AS h WHERE h.id = c.handler_id), ''),
       source_id, coalesce((SELECT name FROM source AS s WHERE s.id = c.source_id), ''),
       finished_at, claim_seq, replay_no, greatest(attempts - 1, 0), response_status,
       duration, coalesce(last_error, ''), result, max_retry_count, received_at,
       claimed_at, split_part(coalesce(ordering_key, ''), ` + pg.TenantMarkSQL + `, 1), n, wanted
FROM (
    SELECT *, row_number() OVER (ORDER BY finished_at, id, coalesce(handler_id, 0), claim_seq) AS n,
           handler_id IS NOT NULL AND (@source::bigint = 0 OR source_id = @source)
           AND (@handler::bigint = 0 OR handler_id = @handler)
           AND` + tailNew + ` AS wanted
    FROM (SELECT *, xmin AS xid FROM outcome
          WHERE finished_at >= @at AND finished_at <= @last
            AND (finished_at, id, coalesce(handler_id, 0), claim_seq) > (@at, @id, @delivery_handler, @claim_seq)
          ORDER BY finished_at, id, coalesce(handler_id, 0), claim_seq LIMIT @step) AS step` + tailWriter + `
) AS c
WHERE wanted OR n = @step
ORDER BY n`

// ledgerRow is a row of newAttempts or newOutcomes, with its position.
type ledgerRow struct {
	inbox.DeliveryState
	key      tailRowKey
	no       int
	isWanted bool
}

func scanNewAttempt(row pgx.CollectableRow) (*ledgerRow, error) {
	var (
		r        ledgerRow
		duration *time.Duration
	)
	err := row.Scan(&r.Message, &r.DeliveryID.Handler, &r.Handler, &r.SourceID, &r.Source, &r.key.At, &r.ClaimSeq,
		&r.ReplayNo, &r.RetryCount, &r.ResponseStatus, &duration, &r.LastError, &r.no, &r.isWanted)
	r.Duration = pg.OrZero(duration)
	r.key.ID = r.Message
	r.key.Handler = r.DeliveryID.Handler
	r.key.ClaimSeq = r.ClaimSeq
	return &r, err
}

func scanNewOutcome(row pgx.CollectableRow) (*ledgerRow, error) {
	var (
		r         ledgerRow
		duration  *time.Duration
		claimedAt *time.Time
		result    string
	)
	err := row.Scan(&r.Message, &r.DeliveryID.Handler, &r.Handler, &r.SourceID, &r.Source, &r.key.At, &r.ClaimSeq,
		&r.ReplayNo, &r.RetryCount, &r.ResponseStatus, &duration, &r.LastError, &result, &r.MaxRetryCount, &r.ReceivedAt,
		&claimedAt, &r.OrderingKey, &r.no, &r.isWanted)
	r.Duration = pg.OrZero(duration)
	r.ClaimedAt = pg.OrZero(claimedAt)
	r.Status = inbox.Status(result)
	r.FinishedAt = r.key.At
	r.key.ID = r.Message
	r.key.Handler = r.DeliveryID.Handler
	r.key.ClaimSeq = r.ClaimSeq
	return &r, err
}

func tailAttempts(ctx context.Context, db *DB, f inbox.Filter, seen tailView, span *tailSpan) (tailPart, error) {
	return tailLedger(ctx, db, newAttempts, scanNewAttempt, f, seen, span)
}

func tailOutcomes(ctx context.Context, db *DB, f inbox.Filter, seen tailView, span *tailSpan) (tailPart, error) {
	return tailLedger(ctx, db, newOutcomes, scanNewOutcome, f, seen, span)
}

func tailLedger(
	ctx context.Context, db *DB, statement string, scan pgx.RowToFunc[*ledgerRow],
	f inbox.Filter, seen tailView, span *tailSpan,
) (part tailPart, err error) {
	after := span.After
	if after.At.IsZero() {
		after.At = span.From.At
	}
	rows, _ := db.pool.Query(ctx, statement, pg.Planned, pgx.StrictNamedArgs{
		"source": f.SourceID, "handler": f.HandlerID, "until": span.Until.Snapshot,
		"seen": seen.Snapshot, "at": after.At, "id": after.ID, "delivery_handler": after.Handler,
		"claim_seq": after.ClaimSeq, "last": span.To.At, "step": tailStep,
	})
	found, err := pgx.CollectRows(rows, scan)
	if err != nil {
		return part, err
	}
	var ids pg.IDSpan
	for _, r := range found {
		part.last = r.key
		part.full = r.no == tailStep
		if r.isWanted {
			ids.Add(r.Message, r.ReceivedAt)
		}
	}
	messages, err := browse.MessagesOf(ctx, db.pool, ids)
	if err != nil {
		return part, err
	}
	byID := make(map[int64]*inbox.MessageState, len(messages))
	for _, m := range messages {
		byID[m.ID] = m
	}
	for _, r := range found {
		m := byID[r.Message]
		if !r.isWanted || m == nil {
			continue
		}
		r.MessageID = m.MessageID
		r.MessageType = m.MessageType
		r.BizKey = m.BizKey
		r.ReceivedAt = m.ReceivedAt
		if r.Status == "" {
			r.failed(m)
		}
		if e, ok := f.Tells(inbox.TailEvent{Delivery: &r.DeliveryState}); ok {
			part.events = append(part.events, tailed{e, r.key})
		}
	}
	return part, nil
}

// failed fills in the fields that an attempt's row lacks from the delivery's current state. If the delivery has
// changed since the attempt, its status at the time is assumed to be FAILED.
func (r *ledgerRow) failed(m *inbox.MessageState) {
	r.Status = inbox.Failed
	i := slices.IndexFunc(m.Deliveries, func(d inbox.DeliveryState) bool { return d.DeliveryID == r.DeliveryID })
	if i < 0 {
		r.RetryCount++
		return
	}
	now := m.Deliveries[i]
	r.OrderingKey = now.OrderingKey
	r.MaxRetryCount = now.MaxRetryCount
	if now.ClaimSeq == r.ClaimSeq && (now.Status == inbox.Failed || now.Status == inbox.ManualRequired) {
		r.Status = now.Status
		r.RetryCount = now.RetryCount
		r.NextRetryTime = now.NextRetryTime
		return
	}
	r.RetryCount = min(r.RetryCount+1, r.MaxRetryCount)
}
