-- +goose Up
-- These columns tell an outbox's established reader from a new source and from a copy of the database.
ALTER TABLE outbox_state
    ADD COLUMN admitted_at timestamptz,                    -- when the source was last allowed to read
    ADD COLUMN read_before timestamptz,                    -- until when it had read before that
    ADD COLUMN held        boolean NOT NULL DEFAULT false; -- it has seen another installation, and waits for an operator
