-- +goose Up

-- An earlier release ignores all of this. It sends a lane's deliveries in order, or passes them by its own rules.
ALTER TABLE delivery
    ADD COLUMN last_failure text,        -- the kind of its latest failure
    ADD COLUMN asked_until  timestamptz, -- set if the handler has asked for time at that failure
    ADD COLUMN type_hash    bigint,      -- with pass_rejected: its message's type, or 0 if it fails on its own
    ADD COLUMN woken        boolean;     -- true if it is to get an attempt before its retry is due

-- All are NULL while no delivery of the lane has failed.
ALTER TABLE lane
    ADD COLUMN review_at   timestamptz, -- when the rules must be applied again
    ADD COLUMN untried     bigint,      -- the waiting deliveries below this number have all failed
    ADD COLUMN passed_by   bigint,      -- the highest number that was accepted out of turn
    ADD COLUMN turn_urgent boolean,     -- these two are its place among the lanes that wait for the turn to pass
    ADD COLUMN turn_order  timestamptz;

CREATE TABLE handler_turn (
    handler_id     bigint PRIMARY KEY,
    message        bigint,      -- the delivery with which the latest turn began
    given_at       timestamptz,
    recovered_at   timestamptz, -- when the handler began to accept deliveries that had long been failing
    accepted_types jsonb        -- by type_hash: the latest span in which the handler has kept accepting it
) WITH (fillfactor = 50);

CREATE TABLE order_break (
    id          bigint      NOT NULL, -- a message that the handler got, or will get, after later ones
    handler_id  bigint      NOT NULL,
    source_id   bigint      NOT NULL,
    received_at timestamptz NOT NULL,
    noted_at    timestamptz NOT NULL DEFAULT now(),
    examined_at timestamptz,
    broken_at   timestamptz,          -- when the leader first found messages to send again
    resend      bigint[]    NOT NULL DEFAULT '{}',
    PRIMARY KEY (id, handler_id)
);
