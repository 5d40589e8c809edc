-- +goose Up
-- The handler's owner has applied a file without it. Once that is safe, it skips what a listed one sends to its URL.
ALTER TABLE handler ADD COLUMN dropped boolean NOT NULL DEFAULT false;
ALTER TABLE handler ADD COLUMN skipping boolean NOT NULL DEFAULT false;
