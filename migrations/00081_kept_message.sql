-- +goose Up
-- The messages whose deliveries were discarded with their handler. Retention leaves them for a while.
CREATE TABLE kept_message (
    id           bigint      PRIMARY KEY,
    discarded_at timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX kept_message_discarded ON kept_message (discarded_at);
