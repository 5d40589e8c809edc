package retries

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
)

// wakeDeliveries is transition 24 of docs/design/states.md. With pass_rejected, the attempt is an early one. A delivery
// that waits in its lane is only marked, so the lane's head is woken too, and the lane is reviewed.
const wakeDeliveries = `
WITH chosen AS MATERIALIZED (
    SELECT d.* FROM unnest((SELECT @ids::bigint[]), (SELECT @seqs::bigint[])) AS g (id, claim_seq)
    CROSS JOIN LATERAL (SELECT * FROM delivery WHERE id = g.id AND handler_id = @handler LIMIT 1) AS d
    WHERE d.claim_seq = g.claim_seq
), lanes AS MATERIALIZED (
    SELECT c.id, l.* FROM chosen AS c
    CROSS JOIN LATERAL (
        SELECT handler_id, source_id, ordering_key, head FROM lane
        WHERE (handler_id, source_id, ordering_key) = (c.handler_id, c.source_id, c.ordering_key)
        LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS l
    WHERE c.status = 'WAITING'
), marked AS (` + markLanes + `
), locked AS MATERIALIZED (
    SELECT d.id, (SELECT pass_rejected FROM handler WHERE id = @handler) AS early
    FROM (SELECT id, status FROM chosen WHERE status = 'FAILED'
          UNION SELECT id, 'WAITING' FROM lanes UNION SELECT head, 'FAILED' FROM lanes) AS w
    CROSS JOIN LATERAL (
        SELECT * FROM delivery WHERE id = w.id AND handler_id = @handler AND status || '' = w.status
        LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS d
    WHERE (d.asked_until > now()) IS NOT TRUE
)
UPDATE delivery AS d
SET woken = nullif(w.early, false),
    resume_at = CASE WHEN w.early AND d.status = 'FAILED' AND d.next_retry_time > now()
                     THEN coalesce(d.resume_at, d.next_retry_time) ELSE d.resume_at END,
    next_retry_time = CASE WHEN d.status = 'FAILED' THEN least(d.next_retry_time, now()) ELSE d.next_retry_time END
FROM locked AS w WHERE d.id = ANY (ARRAY [w.id]) AND d.handler_id = @handler`

// markLanes asks for a review of the locked lanes in the CTE lanes.
const markLanes = `
    UPDATE lane AS l SET review_at = least(l.review_at, now()) FROM lanes AS g
    WHERE l.handler_id = ANY (ARRAY [g.handler_id]) AND (l.source_id, l.ordering_key) = (g.source_id, g.ordering_key)`

// wake makes failed deliveries due before their retry, and returns their number.
func (db *DB) wake(ctx context.Context, handler int64, rows []row) (n int, err error) {
	if len(rows) == 0 {
		return 0, nil
	}
	err = pg.KeepPlans(ctx, db.pool, func(batch *pgx.Batch) {
		batch.Queue(wakeDeliveries, pgx.StrictNamedArgs{
			"handler": handler, "ids": pg.Column(rows, func(r *row) int64 { return r.ID }),
			"seqs": pg.Column(rows, func(r *row) int64 { return r.claimSeq }),
		}).Exec(func(tag pgconn.CommandTag) error {
			n = int(tag.RowsAffected())
			return nil
		})
	})
	return n, err
}

// readRows runs a statement that returns now() and rowColumns.
func (db *DB) readRows(
	ctx context.Context, sql string, args pgx.StrictNamedArgs,
) (list []row, now time.Time, err error) {
	err = pg.KeepPlans(ctx, db.pool, func(batch *pgx.Batch) {
		batch.Queue(sql, args).Query(func(rows pgx.Rows) error {
			var r row
			_, err := pgx.ForEachRow(rows, append([]any{&now}, r.fields()...), func() error {
				list = append(list, r.complete())
				return nil
			})
			return err
		})
	})
	return list, now, err
}

const (
	readWaiting = `
SELECT now(), ` + rowColumns + ` FROM delivery AS d
WHERE handler_id = @handler AND status IN ('PENDING', 'FAILED')
  AND (next_retry_time, id) > (greatest(@due::timestamptz, now()), @message::bigint)
ORDER BY next_retry_time, id LIMIT (SELECT @page::integer)`

	hastenPage = 100 // at least
)

// Hasten wakes up to most of the deliveries that wait for a handler that was down, except after the given statuses. It
// reads one page after the given place, and returns the place to continue from, or zero after the last page.
func (db *DB) Hasten(
	ctx context.Context, handler int64, after inbox.Place, except []int, most int,
) (next inbox.Place, err error) {
	page := max(most, hastenPage)
	rows, now, err := db.readRows(ctx, readWaiting,
		pgx.StrictNamedArgs{"handler": handler, "due": after.Due, "message": after.Message, "page": page})
	if len(rows) == page {
		next = inbox.Place{Due: rows[page-1].nextAttempt, Message: rows[page-1].ID}
	}
	rows = slices.DeleteFunc(rows, func(r row) bool {
		return r.status != inbox.Failed || slices.Contains(except, int(r.lastStatus)) ||
			!WaitsForHandler(&r.Delivery, r.retryCount, r.maxRetryCount, now)
	})
	if err == nil {
		_, err = db.wake(ctx, handler, rows[:min(most, len(rows))])
	}
	if err != nil {
		return inbox.Place{}, fmt.Errorf("reschedule failed deliveries: %w", pg.MapError(err))
	}
	return next, nil
}

// These statements read the index delivery_failed.
const (
	failedAtHandler = `handler_id = @handler AND first_failed_at IS NOT NULL AND woken IS NULL
      AND status IN ('FAILED', 'WAITING')`
	restsSince   = `greatest(last_failed_at, asked_until)`
	restedOfType = `
    SELECT * FROM delivery
    WHERE ` + failedAtHandler + ` AND type_hash = t.type_hash AND ` + restsSince + ` <= now() - @rest::interval
    ORDER BY ` + restsSince

	readLatestOfType = `
SELECT now(), ` + rowColumns + ` FROM (SELECT @type::bigint AS type_hash) AS t
CROSS JOIN LATERAL (` + restedOfType + ` DESC LIMIT (SELECT @most::integer)) AS d`

	readSampleCandidates = `
WITH RECURSIVE types AS (
    (SELECT type_hash FROM delivery WHERE ` + failedAtHandler + ` ORDER BY type_hash, ` + restsSince + ` LIMIT 1)
    UNION ALL
    SELECT next.* FROM types CROSS JOIN LATERAL (
        SELECT type_hash FROM delivery WHERE ` + failedAtHandler + ` AND type_hash > types.type_hash
        ORDER BY type_hash, ` + restsSince + ` LIMIT 1
    ) AS next
)
SELECT now(), ` + rowColumns + ` FROM (SELECT * FROM types LIMIT 500) AS t
CROSS JOIN LATERAL ((` + restedOfType + ` LIMIT 1) UNION ALL (` + restedOfType + ` DESC LIMIT 30)) AS d
ORDER BY ` + restsSince

	readUntyped = `
SELECT now(), ` + rowColumns + ` FROM delivery AS d WHERE ` + failedAtHandler + ` AND type_hash IS NULL
ORDER BY type_hash, ` + restsSince + ` LIMIT (SELECT @page::integer)`

	storeMissingTypes = `
WITH locked AS MATERIALIZED (
    SELECT d.*, g.type_hash FROM unnest((SELECT @ids::bigint[]), (SELECT @types::bigint[])) AS g (id, type_hash)
    CROSS JOIN LATERAL (
        SELECT id, handler_id, source_id, ordering_key FROM delivery WHERE id = g.id AND handler_id = @handler
        LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS d
), lanes AS MATERIALIZED (
    SELECT l.* FROM locked AS d CROSS JOIN LATERAL (
        SELECT handler_id, source_id, ordering_key FROM lane
        WHERE (handler_id, source_id, ordering_key) = (d.handler_id, d.source_id, d.ordering_key)
        LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS l
), marked AS (` + markLanes + `
)
UPDATE delivery AS d SET type_hash = coalesce(d.type_hash, g.type_hash)
FROM locked AS g WHERE d.id = ANY (ARRAY [g.id]) AND d.handler_id = g.handler_id`
)

// wakeType wakes the rested deliveries of a type that have failed last. They are the likeliest to be accepted now.
func (db *DB) wakeType(ctx context.Context, handler, messageType int64, most int) error {
	rows, _, err := db.readRows(ctx, readLatestOfType,
		pgx.StrictNamedArgs{"handler": handler, "type": messageType, "rest": Rest, "most": min(most, 1000)})
	if err == nil {
		_, err = db.wake(ctx, handler, slices.DeleteFunc(rows, func(r row) bool { return r.isOutdated() }))
	}
	return err
}

// Sample wakes the samples of a handler with pass_rejected. It first stores the types of a page of failed deliveries
// that have no lane, or whose failure the rules haven't seen. It returns the number of deliveries that it has changed.
func (db *DB) Sample(ctx context.Context, handler int64, page int) (n int, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("retry failed deliveries early: %w", pg.MapError(err))
		}
	}()
	typed, err := db.addTypes(ctx, handler, page)
	if err != nil {
		return 0, err
	}
	rows, now, err := db.readRows(ctx, readSampleCandidates, pgx.StrictNamedArgs{"handler": handler, "rest": Rest})
	if err != nil || len(rows) == 0 {
		return typed, err
	}
	f := &facts{handlers: make(map[int64]*Handler)}
	if err := pg.KeepPlans(ctx, db.pool, func(batch *pgx.Batch) {
		batch.Queue(readHandlers, pgx.StrictNamedArgs{"handlers": []int64{handler}}).Query(f.scanHandlers)
	}); err != nil {
		return 0, err
	}
	chosen := Samples(f.handlers[handler], pg.Column(rows, func(r *row) Delivery { return r.Delivery }), now)
	rows = slices.DeleteFunc(rows, func(r row) bool { return !slices.Contains(chosen, r.ID) })
	woken, err := db.wake(ctx, handler, rows)
	return typed + woken, err
}

func (db *DB) addTypes(ctx context.Context, handler int64, page int) (int, error) {
	list, _, err := db.readRows(ctx, readUntyped, pgx.StrictNamedArgs{"handler": handler, "page": page})
	if err != nil || len(list) == 0 {
		return 0, err
	}
	if err := readTypes(ctx, db.pool, pg.Column(list, func(r *row) *row { return r })); err != nil {
		return 0, err
	}
	return len(list), pg.KeepPlans(ctx, db.pool, func(batch *pgx.Batch) {
		batch.Queue(storeMissingTypes, pgx.StrictNamedArgs{
			"handler": handler, "ids": pg.Column(list, func(r *row) int64 { return r.ID }),
			"types": pg.Column(list, func(r *row) int64 { return r.Type }),
		})
	})
}
