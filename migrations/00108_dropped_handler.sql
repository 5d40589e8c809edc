-- +goose Up
-- The handler's owner has applied a file without it, so it skips the messages that a listed handler sends to its URL.
ALTER TABLE handler ADD COLUMN dropped boolean NOT NULL DEFAULT false;
