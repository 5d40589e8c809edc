-- +goose Up

-- The hash of the parameters that are compared when the id arrives again; empty if the request had none. It is NULL for
-- the keys of earlier releases, which didn't store the query.
ALTER TABLE inbox_key ADD COLUMN query_hash bytea;

-- Whether the source's derived ids include the query. It is fixed at creation, because a change would give the retry of
-- a stored message another id.
ALTER TABLE source ADD COLUMN query_in_id boolean NOT NULL DEFAULT false;
