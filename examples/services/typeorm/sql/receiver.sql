-- The deliveries that a service has processed, in MySQL 8.0.13 or newer, or MariaDB 10.6 or newer. A row can be deleted
-- once its delivery can no longer be retried.
CREATE TABLE IF NOT EXISTS inbox_seen (
    id      varbinary(255) NOT NULL PRIMARY KEY, -- binary, so that upper and lower case differ
    fence   bigint         NOT NULL,
    times   bigint         NOT NULL DEFAULT 1,
    seen_at datetime(6)    NOT NULL DEFAULT (utc_timestamp(6)),
    KEY inbox_seen_at (seen_at)
) ENGINE = InnoDB;
