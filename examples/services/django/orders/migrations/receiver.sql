-- The deliveries that a service has processed. A row can be deleted once its delivery can no longer be retried.
CREATE TABLE IF NOT EXISTS inbox_seen (
    id      text        PRIMARY KEY,
    fence   bigint      NOT NULL, -- the highest fence received
    times   bigint      NOT NULL DEFAULT 1,
    seen_at timestamptz NOT NULL DEFAULT now()
);
CREATE INDEX IF NOT EXISTS inbox_seen_at ON inbox_seen (seen_at);
