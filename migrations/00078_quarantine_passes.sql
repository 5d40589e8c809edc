-- +goose NO TRANSACTION
-- +goose Up
-- The leader sets it if the source would now accept the request.
ALTER TABLE quarantine ADD COLUMN IF NOT EXISTS passes boolean NOT NULL DEFAULT false;

SET lock_timeout = 0;
DROP INDEX CONCURRENTLY IF EXISTS quarantine_passes;
CREATE INDEX CONCURRENTLY quarantine_passes ON quarantine (source_id) WHERE passes;
