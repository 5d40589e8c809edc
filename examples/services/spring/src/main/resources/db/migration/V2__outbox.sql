-- A service's outbox. It stores the events that the service's transactions write until inboxd has ingested them. To
-- publish an event, INSERT message_type, body and optionally the other columns of the first group. Omit the remaining
-- columns.
--
-- There are no CHECK constraints: PostgreSQL plans them again for every INSERT, which took longer than the rest of it.
CREATE TABLE IF NOT EXISTS outbox_task (
    id              bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    message_id      uuid        NOT NULL DEFAULT gen_random_uuid(), -- random: a restore may reuse an id
    message_type    text        NOT NULL DEFAULT '',                -- such as order.paid
    biz_key         text,                                           -- unique per type while the row exists
    ordering_key    text,                                           -- events with the same key keep their order
    headers         jsonb       NOT NULL DEFAULT '{}',              -- {"name": "value"}
    content_type    text        NOT NULL DEFAULT 'application/json',
    body            bytea       NOT NULL,
    next_retry_time timestamptz NOT NULL DEFAULT clock_timestamp(), -- don't relay before this time

    -- Columns that the relay manages. created_at uses the clock, not the transaction's start time, so that a
    -- transaction that waited for another one's lock gets the later time.
    created_at      timestamptz NOT NULL DEFAULT clock_timestamp(),
    status          text        NOT NULL DEFAULT 'INIT', -- PROCESSING, SUCCESS, FAILED, MANUAL_REQUIRED
    retry_count     integer     NOT NULL DEFAULT 0,
    max_retry_count integer     NOT NULL DEFAULT 20,
    claimed_at      timestamptz, -- this and the next two: set while PROCESSING
    claim_token     uuid,
    lease_until     timestamptz,
    finished_at     timestamptz, -- set while SUCCESS
    last_error      text
) WITH (autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_threshold = 5000, autovacuum_vacuum_cost_delay = 0);
-- A body stays here for only seconds, and compressing 10 KB takes three times as long as the rest of the INSERT.
ALTER TABLE outbox_task ALTER body SET STORAGE EXTERNAL;
-- An INSERT updates the primary key, the first index and, if it has a biz_key, the second. All other statuses share
-- the third index, because every INSERT evaluates the condition of every index.
CREATE INDEX IF NOT EXISTS outbox_task_ready ON outbox_task ((ordering_key IS NOT NULL), next_retry_time, id)
    WHERE status IN ('INIT', 'FAILED');
CREATE UNIQUE INDEX IF NOT EXISTS outbox_task_biz_key ON outbox_task (message_type, biz_key) WHERE biz_key IS NOT NULL;
CREATE INDEX IF NOT EXISTS outbox_task_rest ON outbox_task (status, coalesce(lease_until, finished_at), id)
    WHERE status IN ('PROCESSING', 'SUCCESS', 'MANUAL_REQUIRED');

-- The lease of the inboxd instance that relays the events with an ordering key and deletes finished tasks.
CREATE TABLE IF NOT EXISTS outbox_relay (
    one        boolean     PRIMARY KEY DEFAULT true CHECK (one),
    owner      text        NOT NULL DEFAULT '',
    term       bigint      NOT NULL DEFAULT 0,
    expires_at timestamptz NOT NULL DEFAULT '-infinity'
);
INSERT INTO outbox_relay DEFAULT VALUES ON CONFLICT DO NOTHING;
