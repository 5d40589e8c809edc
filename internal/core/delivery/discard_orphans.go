package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// endOrphanLanes deletes the lanes of deleted handlers, whose deliveries can be discarded in any order. It has no
// join that PostgreSQL could turn around, which would repeat the search for each lane.
const endOrphanLanes = `
DELETE FROM lane WHERE ctid = ANY (ARRAY (
    SELECT l.ctid FROM handler AS h
    CROSS JOIN LATERAL (
        SELECT ctid FROM lane WHERE handler_id = h.id
        ORDER BY source_id, ordering_key LIMIT @page FOR UPDATE SKIP LOCKED
    ) AS l
    WHERE h.deleted_at IS NOT NULL LIMIT @page))`

// DeleteOrphanLanes deletes a page of the lanes of deleted handlers, so that DiscardOrphans needn't advance them.
func DeleteOrphanLanes(ctx context.Context, conn pg.Conn, page int) error {
	_, err := conn.Exec(ctx, endOrphanLanes, pg.Planned, pgx.StrictNamedArgs{"page": page})
	return err
}

// discardOrphans discards the deliveries of deleted handlers, with one branch for each partial index. It leaves
// PROCESSING deliveries to their processor, so that the result is recorded; a later page finds them if necessary.
// A repair gets no outcome, because the handler has had its message.
//
// The DELETE uses index lookups (see pg.KeepPlans). A hash or merge join would read the whole table, including all dead
// rows that an old snapshot keeps, only to find nothing.
const discardOrphans = `
WITH orphan AS (
    SELECT d.id, d.handler_id
    FROM handler AS h
    CROSS JOIN LATERAL (
        SELECT * FROM (SELECT id, handler_id FROM delivery
                       WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
                       LIMIT @page FOR UPDATE SKIP LOCKED) AS ready
        UNION ALL
        SELECT * FROM (SELECT id, handler_id FROM delivery
                       WHERE handler_id = h.id AND status = 'WAITING'
                       LIMIT @page FOR UPDATE SKIP LOCKED) AS waiting
        UNION ALL
        SELECT * FROM (SELECT id, handler_id FROM delivery
                       WHERE handler_id = h.id AND status = 'MANUAL_REQUIRED'
                       LIMIT @page FOR UPDATE SKIP LOCKED) AS parked
    ) AS d
    WHERE h.deleted_at IS NOT NULL
), finished AS (
    DELETE FROM delivery AS d USING orphan AS o
    WHERE d.id = ANY (ARRAY [o.id]) AND d.handler_id = ANY (ARRAY [o.handler_id])
    RETURNING d.*
), kept AS (
    INSERT INTO kept_message (id) SELECT DISTINCT id FROM finished WHERE repair IS NULL ORDER BY id
    ON CONFLICT (id) DO UPDATE SET discarded_at = now()
)
INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claim_seq, replay_no, attempts,
                     max_retry_count, result, ordering_key, last_error)
SELECT id, handler_id, source_id, received_at, now(), claim_seq, replay_no, retry_count, max_retry_count,
       'DISCARDED', ordering_key, 'the handler was deleted'
FROM finished WHERE repair IS NULL
RETURNING id, handler_id`

// DiscardOrphans discards a page of the deliveries of deleted handlers, and returns them.
func DiscardOrphans(ctx context.Context, tx pgx.Tx, page int) ([]inbox.DeliveryID, error) {
	rows, _ := tx.Query(ctx, discardOrphans, pg.Planned, pgx.StrictNamedArgs{"page": page})
	discarded, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.DeliveryID])
	if err != nil || len(discarded) == 0 {
		return nil, err
	}

	return discarded, releaseBizKeys(ctx, tx, pg.Column(discarded, func(d *inbox.DeliveryID) int64 { return d.Message }))
}
