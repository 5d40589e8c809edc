package browse

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	readHeaders = `SELECT headers FROM inbox_message WHERE id = @id AND received_at = @received_at`

	readPayload = `SELECT headers, body FROM inbox_message WHERE id = @id AND received_at = @received_at`
)

// Message returns a message with its headers, body and deliveries, or ErrNotFound.
func (db *DB) Message(ctx context.Context, id int64) (*inbox.MessageState, error) {
	m, err := MessageState(ctx, db.pool, id)
	if err == nil {
		err = AddPayload(ctx, db.pool, m)
	}
	if err != nil {
		return nil, fmt.Errorf("read message %d: %w", id, pg.MapError(err))
	}
	return m, nil
}

// MessageHead returns a message with its headers and deliveries, without its body, or ErrNotFound.
func (db *DB) MessageHead(ctx context.Context, id int64) (*inbox.MessageState, error) {
	m, err := MessageState(ctx, db.pool, id)
	if err == nil {
		args := pgx.StrictNamedArgs{"id": m.ID, "received_at": m.ReceivedAt}
		err = db.pool.QueryRow(ctx, readHeaders, pg.Planned, args).Scan((*[]byte)(&m.Headers))
	}
	if err != nil {
		return nil, fmt.Errorf("read message %d: %w", id, pg.MapError(err))
	}
	return m, nil
}

// AddPayload reads a message's headers and body.
func AddPayload(ctx context.Context, conn pg.Conn, m *inbox.MessageState) error {
	args := pgx.StrictNamedArgs{"id": m.ID, "received_at": m.ReceivedAt}
	return conn.QueryRow(ctx, readPayload, pg.Planned, args).Scan((*[]byte)(&m.Headers), &m.Body)
}

// MessageState reads one message and its deliveries.
func MessageState(ctx context.Context, conn pg.Conn, id int64) (*inbox.MessageState, error) {
	messages, _, _, err := stepMessages(ctx, conn, walkArgs{before: id + 1, first: id, step: 1})
	if err != nil {
		return nil, err
	}
	if len(messages) == 0 {
		return nil, pgx.ErrNoRows
	}
	return messages[0], addDeliveries(ctx, conn, messages)
}

// DeliveryState reads one delivery. It returns pgx.ErrNoRows if there is none.
func DeliveryState(ctx context.Context, conn pg.Conn, id inbox.DeliveryID) (inbox.DeliveryState, error) {
	m, err := MessageState(ctx, conn, id.Message)
	if err != nil {
		return inbox.DeliveryState{}, err
	}
	for _, d := range m.Deliveries {
		if d.DeliveryID == id {
			return d, nil
		}
	}
	return inbox.DeliveryState{}, pgx.ErrNoRows
}

const (
	readAttempts = `
SELECT finished_at, claim_seq, replay_no, retry_count, stale, response_status, duration, class, error, owner,
       response_body, extra IS TRUE
FROM attempt
WHERE id = @id AND handler_id = @handler AND finished_at >= @since
ORDER BY finished_at DESC, claim_seq DESC LIMIT 1000`

	readOutcomes = `
SELECT finished_at, result, replay_no, claim_seq, attempts, max_retry_count, response_status, duration,
       coalesce(last_error, ''), coalesce(late_after, 0), coalesce(superseded_by, 0), response_body
FROM outcome
WHERE id = @id AND handler_id = @handler AND finished_at >= @since
ORDER BY replay_no`
)

// Delivery returns a delivery with its attempts and outcomes, or ErrNotFound.
func (db *DB) Delivery(ctx context.Context, id inbox.DeliveryID) (*inbox.DeliveryDetail, error) {
	d, err := DeliveryState(ctx, db.pool, id)
	if err != nil {
		return nil, fmt.Errorf("read delivery %s: %w", id, pg.MapError(err))
	}
	detail := &inbox.DeliveryDetail{DeliveryState: d}
	args := pgx.StrictNamedArgs{"id": id.Message, "handler": id.Handler, "since": d.ReceivedAt.Add(-pg.LedgerSlack)}
	rows, _ := db.pool.Query(ctx, readAttempts, pg.Planned, args)
	detail.Attempts, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (a inbox.Attempt, err error) {
		var (
			duration *time.Duration
			class    string
		)
		err = row.Scan(&a.FinishedAt, &a.ClaimSeq, &a.ReplayNo, &a.RetryCount, &a.Stale, &a.ResponseStatus, &duration,
			&class, &a.Error, &a.Owner, &a.ResponseBody, &a.Extra)
		a.Duration = pg.OrZero(duration)
		a.Class = inbox.Class(class)
		return a, err
	})
	if err != nil {
		return nil, fmt.Errorf("read attempts of %s: %w", id, pg.MapError(err))
	}
	slices.Reverse(detail.Attempts)
	rows, _ = db.pool.Query(ctx, readOutcomes, pg.Planned, args)
	detail.Outcomes, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (o inbox.Outcome, err error) {
		var (
			duration *time.Duration
			result   string
			answer   []byte
		)
		err = row.Scan(&o.FinishedAt, &result, &o.ReplayNo, &o.ClaimSeq, &o.Attempts, &o.MaxRetryCount, &o.ResponseStatus,
			&duration, &o.LastError, &o.LateAfter, &o.SupersededBy, &answer)
		o.Duration = pg.OrZero(duration)
		o.Result = inbox.Status(result)
		o.ResponseBody = string(answer)
		return o, err
	})
	if err != nil {
		return nil, fmt.Errorf("read outcomes of %s: %w", id, pg.MapError(err))
	}
	return detail, nil
}

// readDeliveries reads the messages' unfinished deliveries and their latest outcomes. Without the range of the ids,
// the planner expects all of them in each partition, and each page of a list would scan whole partitions.
const readDeliveries = `
SELECT d.*, coalesce((SELECT name FROM handler AS h WHERE h.id = d.handler_id), ''),
       coalesce((SELECT deleted_at IS NOT NULL FROM handler AS h WHERE h.id = d.handler_id), false)
FROM (
    SELECT id, coalesce(handler_id, 0) AS handler_id, shown, retry_count, max_retry_count,
           CASE WHEN status IN ('PENDING', 'FAILED') THEN next_retry_time
                WHEN shown = 'FAILED' THEN coalesce(resume_at, now()) END,
           claim_seq, claimed_at, lease_until,
           coalesce(owner, ''), replay_no, coalesce(ordering_key, ''), coalesce(last_error, ''),
           NULL::timestamptz AS finished_at, 0, NULL::interval, 0::bigint, 0::bigint,
           CASE WHEN shown IN ('FAILED', 'MANUAL_REQUIRED') THEN ` + lastClass + ` ELSE '' END,
           CASE WHEN shown IN ('FAILED', 'MANUAL_REQUIRED') THEN ` + lastStatus + ` ELSE 0 END
    FROM (SELECT *, ` + pg.ShownStatus + ` AS shown FROM delivery WHERE id = ANY (@ids)) AS d
    UNION ALL
    (SELECT DISTINCT ON (id, handler_id)
            id, coalesce(handler_id, 0), result, greatest(attempts - 1, 0), max_retry_count,
            NULL, claim_seq, claimed_at, NULL,
            '', replay_no, coalesce(ordering_key, ''), coalesce(last_error, ''),
            finished_at, response_status, duration, coalesce(dup_of, 0), coalesce(superseded_by, 0), '', 0
     FROM outcome WHERE id = ANY (@ids) AND id BETWEEN @lowest AND @highest AND finished_at >= @since
     ORDER BY id, handler_id, replay_no DESC)
) AS d
ORDER BY d.id DESC, d.handler_id DESC, d.finished_at DESC NULLS FIRST`

// ledgerRange returns the arguments that select the attempts or outcomes of one or more messages.
func ledgerRange(messages []*inbox.MessageState) pgx.StrictNamedArgs {
	var s pg.IDSpan
	for _, m := range messages {
		s.Add(m.ID, m.ReceivedAt)
	}
	return pgx.StrictNamedArgs{
		"ids": s.IDs, "lowest": slices.Min(s.IDs), "highest": slices.Max(s.IDs), "since": s.First.Add(-pg.LedgerSlack),
	}
}

// addDeliveries sets each message's status and its deliveries, in descending order of handler id.
func addDeliveries(ctx context.Context, conn pg.Conn, messages []*inbox.MessageState) error {
	if len(messages) == 0 {
		return nil
	}
	byID := make(map[int64]*inbox.MessageState, len(messages))
	for _, m := range messages {
		byID[m.ID] = m
	}
	rows, _ := conn.Query(ctx, readDeliveries, pg.Planned, ledgerRange(messages))
	deliveries, err := pgx.CollectRows(rows, scanDelivery)
	if err != nil {
		return err
	}
	for _, d := range deliveries {
		m := byID[d.Message]
		if n := len(m.Deliveries); n > 0 && m.Deliveries[n-1].DeliveryID == d.DeliveryID {
			continue // the outcome of an earlier run: the delivery is being replayed
		}
		d.Source = m.Source
		d.SourceID = m.SourceID
		d.MessageID = m.MessageID
		d.MessageType = m.MessageType
		d.BizKey = m.BizKey
		d.ReceivedAt = m.ReceivedAt
		m.Deliveries = append(m.Deliveries, d)
	}
	for _, m := range messages {
		m.Status = inbox.Done // the default if its outcomes have already expired
		if last := len(m.Deliveries) - 1; last >= 0 && m.Deliveries[last].DeliveryID.Handler == 0 {
			// The message reached no handler on arrival. Any later delivery overrides this status.
			m.CameToNone = true
			m.Status = m.Deliveries[last].Status
			m.DupOf = m.Deliveries[last].DupOf
			m.Deliveries = m.Deliveries[:last]
		}
		if len(m.Deliveries) > 0 {
			statuses := make([]inbox.Status, len(m.Deliveries))
			for i, d := range m.Deliveries {
				statuses[i] = d.Status
			}
			m.Status, m.Discarded = inbox.MessageStatus(statuses...)
		}
	}
	return nil
}

func scanDelivery(row pgx.CollectableRow) (inbox.DeliveryState, error) {
	var (
		d                                          inbox.DeliveryState
		status                                     string
		nextRetry, claimedAt, leaseUntil, finished *time.Time
		duration                                   *time.Duration
	)
	err := row.Scan(&d.Message, &d.DeliveryID.Handler, &status, &d.RetryCount, &d.MaxRetryCount, &nextRetry, &d.ClaimSeq,
		&claimedAt, &leaseUntil, &d.Owner, &d.ReplayNo, &d.OrderingKey, &d.LastError, &finished, &d.ResponseStatus,
		&duration, &d.DupOf, &d.SupersededBy, &d.LastClass, &d.LastResponseStatus, &d.Handler, &d.HandlerDeleted)
	d.Status = inbox.Status(status)
	d.OrderingKey = pg.WithoutTenant(d.OrderingKey)
	d.NextRetryTime = pg.OrZero(nextRetry)
	d.ClaimedAt = pg.OrZero(claimedAt)
	d.LeaseUntil = pg.OrZero(leaseUntil)
	d.FinishedAt = pg.OrZero(finished)
	d.Duration = pg.OrZero(duration)
	return d, err
}

// MessagesOf reads messages with their deliveries, highest id first.
func MessagesOf(ctx context.Context, conn pg.Conn, s pg.IDSpan) ([]*inbox.MessageState, error) {
	if len(s.IDs) == 0 {
		return nil, nil
	}
	w := walkArgs{before: math.MaxInt64, ids: s.IDs, from: s.First, step: len(s.IDs)}
	if !s.Last.IsZero() {
		w.to = s.Last.Add(time.Microsecond)
	}
	messages, _, _, err := stepMessages(ctx, conn, w)
	if err == nil {
		err = addDeliveries(ctx, conn, messages)
	}
	return messages, err
}
