-- +goose Up

-- 0 means that the slots don't rise. Earlier releases ignore the column, and keep to the concurrency.
ALTER TABLE handler ADD COLUMN max_concurrency integer NOT NULL DEFAULT 0 CHECK (max_concurrency BETWEEN 0 AND 1000);
