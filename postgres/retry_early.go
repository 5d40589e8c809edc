package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/pg"
)

// isEarly is true of a delivery d whose next or current attempt is an early one. That includes probes.
const isEarly = `(d.resume_at IS NOT NULL OR d.probe_until IS NOT NULL)`

// retryEarly is transition 24 of docs/design/states.md. It leaves a delivery alone if the handler has asked for time.
//
// A delivery gets a chance if the handler has accepted any message since its failure. The wait triples with each
// chance, so a message that is always rejected gets few. A head that has held up others for long enough goes by the
// fewest chances in its lane, and so a new message starts the probes again. With a short backoff it doesn't wait,
// because its latest failure might never be old enough.
//
// Without such a success, the handler may be down. It then gets two samples at most, unless other deliveries are
// overdue anyway. Only one of them can start probes, so a recovery can't break the order of many lanes.
const retryEarly = `
WITH failed AS MATERIALIZED (
    SELECT d.id, d.claim_seq, d.failed_at, d.own, least(d.own, behind.chances) AS chances,
           behind.chances IS NOT NULL AS blocks, behind.untried IS TRUE AS untried,
           behind.chances IS NOT NULL AND (SELECT backoff_cap FROM handler WHERE id = @handler) < '30 s' AS no_wait,
           (d.failed_at < (SELECT done_at FROM handler_activity WHERE handler_id = @handler)) IS TRUE AS works
    FROM (SELECT *, coalesce(last_failed_at, received_at) AS failed_at, coalesce(chances, 0) AS own FROM delivery AS d
          WHERE handler_id = @handler AND status = 'FAILED' AND NOT ` + isEarly + `
            AND next_retry_time > now() - interval '1 s' -- or a short backoff would often hide it
          ORDER BY next_retry_time, id LIMIT 10 * @page) AS d
    CROSS JOIN LATERAL (
        SELECT min(CASE WHEN w.last_failed_at IS NULL THEN 0 ELSE coalesce(w.chances, 0) END) AS chances,
               bool_or(w.last_failed_at IS NULL) AS untried
        FROM lane AS l
        CROSS JOIN LATERAL (SELECT * FROM delivery WHERE ` + waitingInLane + ` LIMIT ` + probeReach + `) AS w
        WHERE (l.handler_id, l.source_id, l.ordering_key) = (d.handler_id, d.source_id, d.ordering_key)
          AND coalesce(d.first_failed_at, d.received_at) <= now() - interval '45 s'
    ) AS behind
    WHERE (d.last_class = 'result' OR d.last_response_status = 429) IS NOT TRUE
), chosen AS MATERIALIZED (
    (SELECT * FROM failed
     WHERE works AND (no_wait OR failed_at <= now() - interval '5 s' * 3 ^ least(chances, 10)) LIMIT @page)
    UNION ALL
    (SELECT DISTINCT ON (blocks) * FROM failed
     WHERE NOT works AND chances <= ` + provenChances + `
       AND (no_wait OR failed_at <= now() - CASE WHEN untried THEN interval '5 s' ELSE interval '15 s' END)
       AND NOT EXISTS (SELECT FROM delivery WHERE handler_id = @handler AND status IN ('PENDING', 'FAILED')
                                              AND next_retry_time < now() - interval '5 s')
     ORDER BY blocks, untried DESC, chances, failed_at, id)
), locked AS MATERIALIZED (
    SELECT c.* FROM chosen AS c
    CROSS JOIN LATERAL (
        SELECT * FROM delivery WHERE id = c.id AND handler_id = @handler LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS d
    WHERE d.status = 'FAILED' AND d.claim_seq = c.claim_seq AND d.resume_at IS NULL
      AND (d.next_retry_time > now() OR c.no_wait)
)
UPDATE delivery AS d
SET resume_at = d.next_retry_time, next_retry_time = now(), chances = c.own + c.works::integer,
    probes_left = CASE WHEN c.blocks AND (NOT c.works OR c.own + 1 >= ` + provenChances + `) THEN ` + maxProbes + ` END
FROM locked AS c WHERE d.id = ANY (ARRAY [c.id]) AND d.handler_id = @handler`

// RetryEarly gives failed deliveries of a handler with pass_rejected an attempt before their retry is due. It returns
// their number. If that is page or more, further ones may be waiting.
func (db *DB) RetryEarly(ctx context.Context, handler int64, page int) (int, error) {
	var n int
	err := pg.KeepPlans(ctx, db.pool, func(batch *pgx.Batch) {
		batch.Queue(retryEarly, pgx.StrictNamedArgs{"handler": handler, "page": page}).Exec(func(t pgconn.CommandTag) error {
			n = int(t.RowsAffected())
			return nil
		})
	})
	if err != nil {
		return 0, fmt.Errorf("retry failed deliveries early: %w", pg.MapError(err))
	}
	return n, nil
}
