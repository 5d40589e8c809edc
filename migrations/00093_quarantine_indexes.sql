-- +goose NO TRANSACTION
-- +goose Up
SET lock_timeout = 0;

-- Requests with a different body have no limit, so statements about refused requests must not read them.
DROP INDEX CONCURRENTLY IF EXISTS quarantine_refused;
CREATE INDEX CONCURRENTLY quarantine_refused ON quarantine (source_id, id) WHERE refused_for <> 'different_body';
DROP INDEX CONCURRENTLY IF EXISTS quarantine_refused_age;
CREATE INDEX CONCURRENTLY quarantine_refused_age ON quarantine (received_at)
    WHERE refused_for <> 'different_body' AND NOT held;
DROP INDEX CONCURRENTLY IF EXISTS quarantine_different_age;
CREATE INDEX CONCURRENTLY quarantine_different_age ON quarantine (source_id, received_at)
    WHERE refused_for = 'different_body';
