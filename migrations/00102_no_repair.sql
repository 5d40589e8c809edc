-- +goose Up

-- inboxd no longer sends an accepted event again by itself. 0.5.0 still reads this column.
ALTER TABLE handler ALTER COLUMN repair_states SET DEFAULT false;
UPDATE handler SET repair_states = false WHERE repair_states;

-- Withdraw the repairs that wait. One that is in flight keeps its lane until it has a result. As everywhere, lanes are
-- locked before their deliveries. The table repair leads to them, so that a backlog isn't read.
SELECT FROM repair AS p
CROSS JOIN LATERAL (SELECT * FROM delivery WHERE id = p.id AND handler_id = p.handler_id LIMIT 1) AS d
JOIN lane AS l ON (l.handler_id, l.source_id, l.ordering_key) = (d.handler_id, d.source_id, d.ordering_key)
WHERE p.result IS NULL AND d.repair
ORDER BY l.handler_id, l.source_id, l.ordering_key FOR UPDATE OF l;

-- The CTEs from "free" on advance the lanes that lose their head, as AdvanceSQL in internal/core/delivery does.
WITH ended AS (
    DELETE FROM delivery AS d USING repair AS p
    WHERE p.result IS NULL AND d.id = ANY (ARRAY [p.id]) AND (d.handler_id, d.replay_no) = (p.handler_id, p.replay_no)
      AND d.repair AND d.claim_token IS NULL
    RETURNING d.id, d.handler_id, d.source_id, d.ordering_key, d.replay_no, d.claim_seq
), noted AS (
    UPDATE repair AS p SET result = 'withdrawn', ended_at = now(), claim_seq = e.claim_seq
    FROM ended AS e WHERE (p.id, p.handler_id, p.replay_no) = (e.id, e.handler_id, e.replay_no)
), audited AS (
    INSERT INTO audit (actor, action, object, source_id, handler_id, message, reason, note, after)
    SELECT 'inboxd', 'delivery.discard', id || '.' || handler_id, source_id, handler_id, id,
           'the repair was not sent: inboxd no longer repairs by itself', '',
           jsonb_build_object('status', 'DONE', 'replay_no', replay_no)
    FROM ended
), free AS MATERIALIZED (
    SELECT l.handler_id, l.source_id, l.ordering_key, l.spaced_until, w.id, w.must_park
    FROM ended AS e JOIN lane AS l USING (handler_id, source_id, ordering_key)
    LEFT JOIN LATERAL (
        SELECT id, claim_seq = 0 AND last_class = 'request' AS must_park FROM delivery
        WHERE handler_id = l.handler_id AND source_id = l.source_id AND status = 'WAITING' AND id <> e.id
          AND (ordering_key, id) >= (l.ordering_key, 0) AND ordering_key <= l.ordering_key
        ORDER BY ordering_key, id LIMIT 1
    ) AS w ON true
    WHERE l.head = e.id
), promoted AS (
    UPDATE delivery AS d
    SET status = CASE WHEN f.must_park THEN 'MANUAL_REQUIRED' WHEN d.resume_at IS NULL THEN 'PENDING' ELSE 'FAILED' END,
        next_retry_time = CASE WHEN f.must_park THEN 'infinity'
                               WHEN d.claim_seq = 0 THEN greatest(now(), f.spaced_until, d.not_before)
                               ELSE greatest(now(), f.spaced_until, d.resume_at) END,
        resume_at = NULL,
        claim_seq = CASE WHEN f.must_park THEN nextval('claim_fence') ELSE d.claim_seq END
    FROM free AS f WHERE d.id = ANY (ARRAY [f.id]) AND d.handler_id = f.handler_id
), moved AS (
    UPDATE lane AS l SET head = f.id, next = f.id + 1
    FROM free AS f
    WHERE (l.handler_id, l.source_id, l.ordering_key) = (f.handler_id, f.source_id, f.ordering_key) AND f.id IS NOT NULL
)
DELETE FROM lane AS l USING free AS f
WHERE (l.handler_id, l.source_id, l.ordering_key) = (f.handler_id, f.source_id, f.ordering_key) AND f.id IS NULL;
