-- +goose Up

-- Stored handlers, and those that an earlier release creates, get an item of a batch alone.
ALTER TABLE handler ADD COLUMN body_form text NOT NULL DEFAULT 'item' CHECK (body_form IN ('provider', 'item'));

-- True if the row was created with the defaults of 0.5.0 or later.
ALTER TABLE source ADD COLUMN safe_defaults boolean NOT NULL DEFAULT false;
ALTER TABLE handler ADD COLUMN safe_defaults boolean NOT NULL DEFAULT false;

-- The lookup keys of the source's sheet by which its stored messages are indexed. The leader keeps it up to date.
ALTER TABLE source ADD COLUMN indexed_sheet_keys text[] NOT NULL DEFAULT '{}';

-- True if a built-in sheet or the source's settings store each item of a batch as a message.
ALTER TABLE source ADD COLUMN splits boolean NOT NULL GENERATED ALWAYS AS (coalesce(
    settings #> '{items,split}' = 'true',
    provider IN ('azure-event-grid', 'gocardless')
        OR (provider, variant) IN (
            ('adyen', ''), ('adyen', 'standard'), ('hubspot', 'v3-events'), ('sf-express', 'by-waybill'),
            ('twilio', 'body-sha256')
        )
)) STORED;

-- An earlier release would send a bare item to an app that expects a batch, and the app would answer 200. The latest of
-- them removes the prefix five times. The body of other handlers is the same in both releases, so they stay visible.
-- +goose StatementBegin
CREATE OR REPLACE FUNCTION hide_handler() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    NEW.url := repeat('func:(upgrade)', CASE
        WHEN NEW.pull THEN 0
        WHEN NEW.body_form = 'provider' AND NOT NEW.as_provider AND NEW.transform = '' AND EXISTS (
            SELECT FROM source WHERE splits AND deleted_at IS NULL AND NEW.sources && ARRAY [name, '*']
        ) THEN 6
        WHEN NEW.check_answer OR EXISTS (
            SELECT FROM source WHERE keep_path AND deleted_at IS NULL
              AND (name = ANY (NEW.sources) OR NEW.as_provider AND '*' = ANY (NEW.sources))
        ) THEN 5
        WHEN NEW.url ~ '^(func:\(upgrade\))*sqs:' THEN 4
        WHEN NEW.type_in_url OR NEW.as_provider AND NEW.secret_grants <> '{}' THEN 3
        WHEN NEW.as_provider THEN 2
        WHEN NEW.transform <> '' OR NEW.format <> '' THEN 1
        ELSE 0
    END) || regexp_replace(NEW.url, '^(func:\(upgrade\))+', '');
    RETURN NEW;
END
$$;
-- +goose StatementEnd

-- Without it, an apply of thousands of handlers would read all sources for each of them.
CREATE INDEX source_splits ON source (name) WHERE splits;

-- A source that is deleted or stops splitting may leave items in the backlog, so its handlers stay hidden until their
-- next change.
CREATE TRIGGER hide_for_new_split AFTER INSERT ON source
    FOR EACH ROW WHEN (NEW.splits) EXECUTE FUNCTION hide_subscribers();
CREATE TRIGGER hide_for_changed_split AFTER UPDATE ON source
    FOR EACH ROW WHEN (NEW.splits AND NOT OLD.splits) EXECUTE FUNCTION hide_subscribers();

-- An earlier release resets each setting that a file omits. The row then counts as old, so that doctor reports it.
-- +goose StatementBegin
CREATE FUNCTION mark_old_defaults() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    IF current_setting('inboxd.applying', true) = 'on'
        AND current_setting('inboxd.keeps_defaults', true) IS DISTINCT FROM 'on' THEN
        NEW.safe_defaults := false;
    END IF;
    RETURN NEW;
END
$$;
-- +goose StatementEnd

CREATE TRIGGER mark_old_defaults BEFORE UPDATE ON source FOR EACH ROW
    WHEN ((OLD.variant, OLD.tenant_key, OLD.settings) <> (NEW.variant, NEW.tenant_key, NEW.settings))
    EXECUTE FUNCTION mark_old_defaults();
CREATE TRIGGER mark_old_defaults BEFORE UPDATE ON handler FOR EACH ROW
    WHEN ((OLD.ordering, OLD.pass_rejected, OLD.pass_after, OLD.breaker_failures, OLD.keep_answers, OLD.check_answer)
       <> (NEW.ordering, NEW.pass_rejected, NEW.pass_after, NEW.breaker_failures, NEW.keep_answers, NEW.check_answer))
    EXECUTE FUNCTION mark_old_defaults();

-- An earlier release stores messages without the sheets' lookup keys, so its report makes a later leader index them
-- again. The report doesn't wait for a locked source, because the next one catches up.
-- +goose StatementBegin
CREATE FUNCTION forget_sheet_keys() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    UPDATE source SET indexed_sheet_keys = '{}'
    WHERE id IN (SELECT id FROM source WHERE indexed_sheet_keys <> '{}' AND deleted_at IS NULL
                 FOR NO KEY UPDATE SKIP LOCKED);
    RETURN NULL;
END
$$;
-- +goose StatementEnd

CREATE TRIGGER forget_sheet_keys AFTER INSERT OR UPDATE ON instance
    FOR EACH ROW WHEN (NOT NEW.state @> '{"sheet_keys": true}') EXECUTE FUNCTION forget_sheet_keys();
