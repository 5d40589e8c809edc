-- +goose Up

-- The default of max_retry_count has risen from 36 to 100. Unfinished deliveries keep their number.
UPDATE handler SET max_retry_count = 100
WHERE deleted_at IS NULL AND max_retry_count = 36
  AND (backoff_base, backoff_cap, backoff_factor) = (interval '5 seconds', interval '1 hour', 2);
