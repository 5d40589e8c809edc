-- +goose Up

-- Stored handlers get the repair, and so do those that an earlier release creates.
ALTER TABLE handler ADD COLUMN repair_states boolean NOT NULL DEFAULT true;

-- True if the delivery is a repair. It is NULL otherwise, so that other rows don't grow.
ALTER TABLE delivery ADD COLUMN repair boolean;

-- Each automatic repair. One that the handler hasn't accepted has no outcome, so later replays continue the numbers
-- from this table.
CREATE TABLE repair (
    id          bigint      NOT NULL,
    handler_id  bigint      NOT NULL,
    replay_no   integer     NOT NULL,
    source_id   bigint      NOT NULL,
    received_at timestamptz NOT NULL,
    created_at  timestamptz NOT NULL DEFAULT now(),
    ended_at    timestamptz,
    claim_seq   bigint      NOT NULL DEFAULT 0,
    result      text        CHECK (result IN ('accepted', 'failed', 'withdrawn', 'discarded')),
    counted     boolean     NOT NULL DEFAULT false, -- the leader has seen its result
    announced   boolean     NOT NULL DEFAULT false, -- it has caused a notice
    unanswered  boolean     NOT NULL DEFAULT false, -- it has failed, but the app may go on with it

    -- A repair may itself overwrite an event. The other columns are then as in order_break.
    review_at       timestamptz DEFAULT now(), -- NULL after the last review
    broken_at       timestamptz,
    resend          bigint[] NOT NULL DEFAULT '{}',
    withheld_state  bigint   NOT NULL DEFAULT 0,
    withheld_reason text     NOT NULL DEFAULT '',
    PRIMARY KEY (id, handler_id, replay_no)
);
CREATE INDEX repair_uncounted ON repair (created_at) WHERE NOT counted;
CREATE INDEX repair_announced ON repair (handler_id, created_at) WHERE announced;
CREATE INDEX repair_review ON repair (review_at) WHERE review_at IS NOT NULL;
CREATE INDEX repair_broken ON repair (handler_id, id) WHERE broken_at IS NOT NULL;

-- An overwritten state that an operator's repair doesn't send, and why.
ALTER TABLE order_break
    ADD COLUMN withheld_state  bigint NOT NULL DEFAULT 0,
    ADD COLUMN withheld_reason text   NOT NULL DEFAULT '';

-- An ordering key whose newest state may have been overwritten at a handler. An earlier release doesn't know the
-- provider's swaps, and would delete them from order_break.
CREATE TABLE stale_key (
    handler_id   bigint      NOT NULL,
    source_id    bigint      NOT NULL,
    ordering_key text        NOT NULL, -- as in outcome
    id           bigint      NOT NULL, -- a message with the key; after an examination, the overwritten state
    received_at  timestamptz NOT NULL,
    noted_at     timestamptz NOT NULL, -- the latest acceptance that may have been late
    due_at       timestamptz NOT NULL DEFAULT now(),
    given_up     boolean     NOT NULL DEFAULT false,
    by_provider  boolean     NOT NULL DEFAULT false,
    obstacle     text        NOT NULL DEFAULT '',
    PRIMARY KEY (handler_id, source_id, ordering_key)
);
CREATE INDEX stale_key_due ON stale_key (given_up, due_at);
CREATE INDEX stale_key_swapped ON stale_key (noted_at) WHERE by_provider;

-- Acceptances before repairs_from start no repair. An earlier release moves only swept_to.
ALTER TABLE order_sweep
    ADD COLUMN repairs_from  timestamptz NOT NULL DEFAULT now(),
    ADD COLUMN keys_swept_to timestamptz NOT NULL DEFAULT now();

-- An earlier release takes a repair for a replay without retries. After a failure, it would park it. This trigger ends
-- the repair instead, before that release advances the lane and sends its notice.
-- +goose StatementBegin
CREATE FUNCTION end_failed_repair() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    DELETE FROM delivery WHERE (id, handler_id, replay_no) = (NEW.id, NEW.handler_id, NEW.replay_no) AND repair;
    IF FOUND THEN
        UPDATE repair SET result = 'failed', ended_at = now(), claim_seq = NEW.claim_seq,
            unanswered = NEW.class IN ('timeout', 'connection', 'lease_expired') OR NEW.response_status IN (504, 524)
        WHERE (id, handler_id, replay_no) = (NEW.id, NEW.handler_id, NEW.replay_no);
    END IF;
    RETURN NULL;
END
$$;
-- +goose StatementEnd
CREATE TRIGGER end_failed_repair AFTER INSERT ON attempt
    FOR EACH ROW WHEN (NEW.replay_no > 0 AND NOT NEW.stale) EXECUTE FUNCTION end_failed_repair();
