-- +goose NO TRANSACTION
-- +goose Up
SET lock_timeout = 0;

-- A delivery that has never failed is in none of these, and neither is its lane.
DROP INDEX CONCURRENTLY IF EXISTS delivery_failed;
CREATE INDEX CONCURRENTLY delivery_failed ON delivery (handler_id, type_hash, greatest(last_failed_at, asked_until))
    WHERE first_failed_at IS NOT NULL AND woken IS NULL AND status IN ('FAILED', 'WAITING');
DROP INDEX CONCURRENTLY IF EXISTS delivery_passed_type;
CREATE INDEX CONCURRENTLY delivery_passed_type ON delivery (handler_id, source_id, ordering_key, type_hash, id)
    WHERE first_failed_at IS NOT NULL AND type_hash IS NOT NULL AND status = 'WAITING';
DROP INDEX CONCURRENTLY IF EXISTS delivery_passed_due;
CREATE INDEX CONCURRENTLY delivery_passed_due
    ON delivery (handler_id, source_id, ordering_key, woken, resume_at NULLS FIRST)
    WHERE first_failed_at IS NOT NULL AND type_hash IS NOT NULL AND status = 'WAITING';
DROP INDEX CONCURRENTLY IF EXISTS lane_review;
CREATE INDEX CONCURRENTLY lane_review ON lane (handler_id, review_at) WHERE review_at IS NOT NULL;
DROP INDEX CONCURRENTLY IF EXISTS lane_turn;
CREATE INDEX CONCURRENTLY lane_turn ON lane (handler_id, turn_urgent DESC, turn_order) WHERE turn_order IS NOT NULL;
