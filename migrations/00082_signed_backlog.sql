-- +goose Up
-- The handlers with as_provider that have lost a source, and still sign the deliveries that were unfinished then.
CREATE TABLE signed_backlog (
    handler_id  bigint      NOT NULL,
    source_id   bigint      NOT NULL,
    lost_at     timestamptz NOT NULL,
    destination bytea       NOT NULL, -- a hash of where the handler's requests went
    gets_secret boolean     NOT NULL, -- whether it got the source's password or token
    PRIMARY KEY (handler_id, source_id)
);

-- The replays that exist now get this time, without a rewrite of the table.
ALTER TABLE delivery ADD COLUMN replayed_at timestamptz DEFAULT now();
ALTER TABLE delivery ALTER COLUMN replayed_at DROP DEFAULT;
