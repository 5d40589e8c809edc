-- +goose Up

-- A running `inboxd listen`. It reads messages with a cursor and has no deliveries, so no other table refers to it,
-- and earlier releases never see it.
CREATE TABLE listener (
    name          text PRIMARY KEY,
    token_id      bigint NOT NULL REFERENCES token (id) ON DELETE CASCADE,
    sources       text[] NOT NULL,
    message_types text[] NOT NULL,
    target        text NOT NULL,
    created_at    timestamptz NOT NULL DEFAULT now(),
    polled_at     timestamptz NOT NULL DEFAULT now()
) WITH (fillfactor = 50);
