package diagnosis

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
)

// CheckCount is the number of rows of one kind.
type CheckCount struct {
	Name string
	Rows int64
}

// CheckViolation is an invariant that some rows violate.
type CheckViolation struct {
	Invariant string   // its letter and text
	Rows      int64    // the number of violating rows
	Examples  []string // up to five of their public ids
}

const readCounts = `
SELECT 'messages', count(*) FROM inbox_message
UNION ALL SELECT 'keys', count(*) FROM inbox_key
UNION ALL SELECT 'business keys', count(*) FROM inbox_biz_key
UNION ALL (SELECT 'deliveries ' || status, count(*) FROM delivery GROUP BY status ORDER BY status)
UNION ALL (SELECT 'outcomes ' || result, count(*) FROM outcome GROUP BY result ORDER BY result)
UNION ALL SELECT 'attempts failed', count(*) FROM attempt WHERE NOT stale
UNION ALL SELECT 'attempts stale', count(*) FROM attempt WHERE stale
UNION ALL SELECT 'deliveries due for over a minute', count(*) FROM delivery
          WHERE status IN ('PENDING', 'FAILED') AND next_retry_time < now() - interval '1 minute'`

// invariant has a statement that returns the public ids of the violations.
type invariant struct{ text, statement string }

// columnInvariants returns invariant (m). It also accepts what earlier releases wrote, so the tests are stricter.
func columnInvariants() []invariant {
	return pg.Column(delivery.ColumnRules, func(r *delivery.ColumnRule) invariant {
		return invariant{"(m) " + r.Text, `
SELECT id || '.' || handler_id FROM delivery WHERE (` + r.Condition + ` OR ` + r.Tolerated + `) IS NOT TRUE`}
	})
}

// invariants lists the other invariants, as far as the stored rows can show a violation. Some promise more:
//   - (c) All claims take claim_seq from one sequence, so it increases across retries, reclaims and replays.
//   - (d) Only a result with the claim's token, or the reclaim after its lease has expired, moves a row out of
//     PROCESSING.
//   - (e) Every transition out of PROCESSING writes an attempt, except success and release.
//   - (g) A 2xx means committed. A key has its message until retention removes the message.
//   - (i) A job changes a delivery at most once.
//   - (j) The message that reaches handlers owns the business key until all its deliveries are discarded, and keeps it
//     if one was superseded.
//   - (k) A superseded delivery is DISCARDED.
var invariants = []invariant{
	{"(a) a message has a delivery or an outcome", `
SELECT m.id::text FROM inbox_message AS m
WHERE NOT EXISTS (SELECT FROM delivery AS d WHERE d.id = m.id)
  AND NOT EXISTS (SELECT FROM outcome AS o WHERE o.id = m.id)`},
	{"(a) a delivery is either unfinished or finished, not both", `
SELECT d.id || '.' || d.handler_id FROM delivery AS d
JOIN outcome AS o ON (o.id, o.handler_id) = (d.id, d.handler_id) AND o.replay_no >= d.replay_no`},
	{"(a) a delivery finishes only once per run", `
SELECT id || '.' || coalesce(handler_id, 0) FROM outcome GROUP BY id, handler_id, replay_no HAVING count(*) > 1`},
	{"(b) a delivery is PROCESSING if and only if it is claimed", `
SELECT id || '.' || handler_id FROM delivery
WHERE (status = 'PROCESSING') <> (claim_token IS NOT NULL) OR (status = 'PROCESSING') <> (claimed_at IS NOT NULL)
   OR (status = 'PROCESSING') <> (lease_until IS NOT NULL)`},
	{"(c) claim_seq never decreases", `
SELECT d.id || '.' || d.handler_id FROM delivery AS d
JOIN attempt AS a ON (a.id, a.handler_id) = (d.id, d.handler_id) AND NOT a.stale AND a.claim_seq > d.claim_seq
UNION
SELECT o.id || '.' || o.handler_id FROM outcome AS o
JOIN attempt AS a ON (a.id, a.handler_id) = (o.id, o.handler_id) AND NOT a.stale
                 AND a.replay_no <= o.replay_no AND a.claim_seq > o.claim_seq
UNION
SELECT o.id || '.' || o.handler_id FROM outcome AS o
JOIN outcome AS n ON (n.id, n.handler_id) = (o.id, o.handler_id)
                 AND n.replay_no > o.replay_no AND n.claim_seq < o.claim_seq`},
	{"(d) a claim has only one result: failure or success", `
SELECT o.id || '.' || o.handler_id FROM outcome AS o
JOIN attempt AS a ON (a.id, a.handler_id) = (o.id, o.handler_id) AND NOT a.stale AND a.claim_token = o.claim_token
UNION
SELECT id || '.' || handler_id FROM attempt WHERE NOT stale
GROUP BY id, handler_id, claim_token HAVING count(*) > 1`},
	{"(e) retries stay within their limit", `
SELECT id || '.' || handler_id FROM delivery WHERE retry_count > max_retry_count`},
	{"(e) each retry has a recorded failed attempt", `
SELECT d.id || '.' || d.handler_id FROM delivery AS d
WHERE d.retry_count > (SELECT count(*) FROM attempt AS a
                       WHERE (a.id, a.handler_id) = (d.id, d.handler_id) AND NOT a.stale)`},
	{"(f) a lane has at most one active delivery", `
SELECT min(id) || '.' || handler_id FROM delivery
WHERE ordering_key IS NOT NULL AND status IN ('PENDING', 'FAILED', 'PROCESSING')
GROUP BY handler_id, source_id, ordering_key HAVING count(*) > 1`},
	{"(f) a WAITING delivery is behind another delivery in its lane", `
SELECT min(w.id) || '.' || w.handler_id FROM delivery AS w
JOIN handler AS h ON h.id = w.handler_id AND h.deleted_at IS NULL
WHERE w.status = 'WAITING' AND NOT EXISTS (
    SELECT FROM lane AS l JOIN delivery AS d ON (d.id, d.handler_id) = (l.head, l.handler_id) AND d.status <> 'WAITING'
    WHERE (l.handler_id, l.source_id, l.ordering_key) = (w.handler_id, w.source_id, w.ordering_key) AND l.next <= w.id)
GROUP BY w.handler_id, w.source_id, w.ordering_key`},
	{"(g) each deduplication key has its message", `
SELECT k.id::text FROM inbox_key AS k
WHERE NOT EXISTS (SELECT FROM inbox_message AS m WHERE m.id = k.id)
  AND to_regclass('inbox_message' || to_char(k.received_at AT TIME ZONE 'UTC', '_YYYYMMDD')) IS NOT NULL
  AND NOT EXISTS (SELECT FROM partition_expiry AS e WHERE e.source_id = k.source_id
                  AND e.partition = 'inbox_message' || to_char(k.received_at AT TIME ZONE 'UTC', '_YYYYMMDD'))`},
	{"(g) each message has its deduplication key", `
SELECT m.id::text FROM inbox_message AS m
WHERE NOT EXISTS (SELECT FROM inbox_key AS k
                  WHERE (k.source_id, k.message_id) = (m.source_id, m.message_id) AND k.id = m.id)`},
	{"(h) an unfinished delivery has its message and its deduplication key", `
SELECT d.id || '.' || d.handler_id FROM delivery AS d
WHERE NOT EXISTS (SELECT FROM inbox_message AS m JOIN inbox_key AS k USING (source_id, message_id)
                  WHERE m.id = d.id AND m.received_at = d.received_at)`},
	{"(i) a job's count equals the number of deliveries that it changed", `
SELECT 'job ' || j.id FROM job AS j
LEFT JOIN (SELECT job_id, count(*) AS moved FROM job_delivery GROUP BY job_id) AS d ON d.job_id = j.id
WHERE j.moved <> coalesce(d.moved, 0)`},
	{"(j) a stored business key matches its message", `
SELECT k.id::text FROM inbox_biz_key AS k JOIN inbox_message AS m USING (id)
WHERE (k.scope, k.message_type, k.biz_key)
      IS DISTINCT FROM (coalesce(m.biz_scope, m.source_id::text), m.message_type, m.biz_key)`},
	{"(j) a business key exists only while its message's deduplication key does", `
SELECT b.id::text FROM inbox_biz_key AS b WHERE NOT EXISTS (SELECT FROM inbox_key AS k WHERE k.id = b.id)`},
	{"(j) only one message per business key reaches handlers; the rest are duplicates", `
SELECT m.id::text FROM inbox_message AS m
WHERE m.biz_key IS NOT NULL AND m.received_at >= (SELECT min(received_at) FROM inbox_biz_key)
  AND (EXISTS (SELECT FROM delivery AS d WHERE d.id = m.id)
       OR EXISTS (SELECT FROM outcome AS o WHERE o.id = m.id AND o.result = 'DONE'))
  AND NOT EXISTS (SELECT FROM outcome AS o WHERE o.id = m.id AND o.result = 'DUPLICATE')
  AND NOT EXISTS (SELECT FROM inbox_biz_key AS k WHERE k.id = m.id)`},
	{"(j) a business key is released when all deliveries of its message are discarded", `
SELECT k.id::text FROM inbox_biz_key AS k JOIN inbox_message AS m USING (id)
WHERE NOT EXISTS (SELECT FROM delivery AS d WHERE d.id = k.id)
  AND NOT EXISTS (SELECT FROM outcome AS o
                  WHERE o.id = k.id AND (o.result = 'DONE' OR o.superseded_by IS NOT NULL))`},
	{"(j) a duplicate refers to another message with the same business key", `
SELECT o.id::text FROM outcome AS o JOIN inbox_message AS m USING (id) JOIN inbox_message AS w ON w.id = o.dup_of
WHERE o.result = 'DUPLICATE'
  AND (m.id = w.id OR (coalesce(m.biz_scope, m.source_id::text), m.message_type, m.biz_key)
                      IS DISTINCT FROM (coalesce(w.biz_scope, w.source_id::text), w.message_type, w.biz_key))`},
	{"(k) a superseded delivery names another message", `
SELECT id || '.' || handler_id FROM outcome
WHERE superseded_by = id OR superseded_by IS NOT NULL AND result <> 'DISCARDED'`},
	{"(l) a probe is the head of its lane", `
SELECT d.id || '.' || d.handler_id FROM delivery AS d
JOIN handler AS h ON h.id = d.handler_id AND h.deleted_at IS NULL
LEFT JOIN lane AS l USING (handler_id, source_id, ordering_key)
WHERE d.probe_until IS NOT NULL AND d.status IN ('PENDING', 'PROCESSING') AND l.head IS DISTINCT FROM d.id`},
}

// Check reads the whole database in one snapshot, and returns the row counts and the violated invariants. It can take
// a long time, but it blocks no writer.
func (db *DB) Check(ctx context.Context) ([]CheckCount, []CheckViolation, error) {
	var (
		counts     []CheckCount
		violations []CheckViolation
	)
	options := pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}
	err := pgx.BeginTxFunc(ctx, db.pool, options, func(tx pgx.Tx) error {
		rows, _ := tx.Query(ctx, readCounts)
		var err error
		if counts, err = pgx.CollectRows(rows, pgx.RowToStructByPos[CheckCount]); err != nil {
			return fmt.Errorf("count: %w", err)
		}
		for _, i := range slices.Concat(invariants, columnInvariants()) {
			v := CheckViolation{Invariant: i.text}
			query := `SELECT count(*), coalesce((array_agg(id ORDER BY id))[1:5], '{}') FROM (` +
				i.statement + `) AS broken (id)`
			err := tx.QueryRow(ctx, query).Scan(&v.Rows, &v.Examples)
			if err != nil {
				return fmt.Errorf("check %q: %w", i.text, err)
			}
			if v.Rows > 0 {
				violations = append(violations, v)
			}
		}
		return nil
	})
	if err != nil {
		return nil, nil, fmt.Errorf("check the database: %w", pg.MapError(err))
	}
	return counts, violations, nil
}
