-- +goose Up

-- Only 0.5.0 writes this column and changed_at. Both are dropped in the release after this one.
ALTER TABLE health ALTER COLUMN announced SET DEFAULT '';

-- 0.5.0 has announced an open incident only to some handlers, so this release announces it once more.
ALTER TABLE incident ADD COLUMN told_all boolean NOT NULL DEFAULT false;
