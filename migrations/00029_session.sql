-- +goose Up

-- People who have signed in to the console: a browser's cookie stands for a token.
CREATE TABLE session (
    hash       bytea       PRIMARY KEY, -- SHA-256 of a random value of at least 128 bits
    token_id   bigint      NOT NULL REFERENCES token,
    expires_at timestamptz NOT NULL,
    once       boolean     NOT NULL DEFAULT false -- the value signs in once, and is no session itself
);
