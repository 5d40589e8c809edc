-- +goose NO TRANSACTION
-- +goose Up
SET lock_timeout = 0;
DROP INDEX CONCURRENTLY IF EXISTS delivery_long_failing;
CREATE INDEX CONCURRENTLY delivery_long_failing ON delivery (handler_id, first_failed_at)
    WHERE last_failed_at - first_failed_at >= interval '27 hours' AND status <> 'MANUAL_REQUIRED';
