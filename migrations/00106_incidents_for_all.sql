-- +goose Up

-- Only 0.5.0 writes this column and changed_at. Both are dropped in the release after this one.
ALTER TABLE health ALTER COLUMN announced SET DEFAULT '';
