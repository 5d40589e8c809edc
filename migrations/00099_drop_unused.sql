-- +goose NO TRANSACTION
-- +goose Up

-- This removes what only releases before 0.4.6 need. Each statement is its own transaction, so a table stays locked
-- only for its own change. The file can run again after an interruption.

-- 0.4.7 would send a bare item to an app that expects a batch. It removes the prefix five times, and takes what remains
-- for a function that it doesn't have. It can serve all other handlers.
-- +goose StatementBegin
CREATE OR REPLACE FUNCTION hide_handler() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.url := regexp_replace(NEW.url, '^(func:\(upgrade\))+', '');
    IF NEW.body_form = 'provider' AND NOT NEW.pull AND NOT NEW.as_provider AND NEW.transform = '' AND EXISTS (
        SELECT FROM source WHERE splits AND deleted_at IS NULL AND NEW.sources && ARRAY [name, '*']
    ) THEN
        NEW.url := repeat('func:(upgrade)', 6) || NEW.url;
    END IF;
    RETURN NEW;
END
$$;
-- +goose StatementEnd

-- The update makes hide_handler remove the shorter prefixes.
UPDATE handler SET url = url
WHERE starts_with(url, 'func:(upgrade)') AND NOT starts_with(url, repeat('func:(upgrade)', 6));

DROP TRIGGER IF EXISTS hide_for_new ON source;
DROP TRIGGER IF EXISTS hide_for_changed ON source;
DROP INDEX IF EXISTS source_keep_path;

-- 0.4.1 stored a hash of the message's type in type_hash, and queued lanes by turn_order. The rules see only failures
-- with the value 1, and nothing else would review those lanes. The array is read first, so no row is locked during
-- the scan of a large backlog.
WITH relabelled AS (
    UPDATE delivery SET type_hash = 1
    WHERE type_hash <> 1 AND id = ANY (ARRAY (SELECT id FROM delivery WHERE type_hash <> 1))
    RETURNING handler_id, source_id, ordering_key
), lanes AS MATERIALIZED (
    SELECT handler_id, source_id, ordering_key FROM lane WHERE turn_order IS NOT NULL
    UNION
    SELECT handler_id, source_id, ordering_key FROM relabelled
)
UPDATE lane AS l SET review_at = least(l.review_at, now()), turn_order = NULL, turn_urgent = NULL
FROM lanes AS g
WHERE l.handler_id = ANY (ARRAY [g.handler_id]) AND (l.source_id, l.ordering_key) = (g.source_id, g.ordering_key);

-- The index delivery_latest goes with latest_key. The statements of 0.4.7 still name delivery.probes_left,
-- lane.turn_order and lane.turn_urgent, so those columns stay for one more release.
ALTER TABLE delivery DROP COLUMN IF EXISTS chances, DROP COLUMN IF EXISTS latest_key;
ALTER TABLE handler_turn
    DROP COLUMN IF EXISTS message,
    DROP COLUMN IF EXISTS given_at,
    DROP COLUMN IF EXISTS accepted_types;

DROP TRIGGER IF EXISTS keep_held ON quarantine;
DROP FUNCTION IF EXISTS keep_held;
