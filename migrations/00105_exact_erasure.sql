-- +goose Up

-- An erasure that uses these columns has the key "Exact" in its filter, so an earlier release refuses to run it.
ALTER TABLE erasure
    ADD COLUMN partial_matches  bigint   NOT NULL DEFAULT 0,    -- they have the text only inside a longer word
    ADD COLUMN partial_messages bigint[] NOT NULL DEFAULT '{}', -- the first of those messages
    ADD COLUMN partial_requests bigint[] NOT NULL DEFAULT '{}', -- the first of those requests
    ADD COLUMN left_requests    bigint[] NOT NULL DEFAULT '{}'; -- the first that have the text or key, and were kept
