-- +goose Up

-- Workers fetch the deliveries of a pull handler through the API. Its url is a placeholder that earlier releases read
-- as a function that they don't have, so they claim nothing for it. The CHECK keeps them from setting another URL.
ALTER TABLE handler
    ADD COLUMN pull boolean NOT NULL DEFAULT false,
    ADD CONSTRAINT handler_pull_check CHECK (pull = (url = 'func:(pull)') OR deleted_at IS NOT NULL);

-- When a worker last called the API for a pull handler.
CREATE TABLE handler_poll (
    handler_id bigint PRIMARY KEY,
    polled_at  timestamptz NOT NULL
) WITH (fillfactor = 50);

-- A token with the role pull is for exactly one handler. Earlier releases allow nothing to a role that they don't know.
ALTER TABLE token
    DROP CONSTRAINT token_role_check,
    ADD CONSTRAINT token_role_check CHECK (
        role IN ('read', 'operate', 'admin') OR role = 'pull' AND cardinality(handlers) = 1 AND handlers <> '{*}');
