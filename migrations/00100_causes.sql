-- +goose Up

-- What an error says in words, for the code that advises on it. The release before writes none of these columns.
ALTER TABLE attempt ADD COLUMN cause jsonb;
ALTER TABLE breaker ADD COLUMN cause jsonb;
ALTER TABLE outbox_state ADD COLUMN second_reader text;
