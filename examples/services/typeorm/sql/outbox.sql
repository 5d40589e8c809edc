-- A service's outbox in MySQL 8.0.13 or newer, or MariaDB 10.6 or newer. It stores the events that the service's
-- transactions write until inboxd has ingested them. To publish an event, INSERT message_type, body and optionally the
-- other columns of the first group. Omit the remaining columns. All times are UTC, regardless of the session's time
-- zone.
CREATE TABLE IF NOT EXISTS outbox_task (
    id              bigint       NOT NULL AUTO_INCREMENT PRIMARY KEY,
    message_id      char(36) CHARACTER SET ascii NOT NULL DEFAULT (uuid()), -- a restore may reuse an id
    message_type    varchar(384) NOT NULL DEFAULT '',                       -- such as order.paid
    biz_key         varchar(384),                                           -- unique per type while the row exists
    ordering_key    varchar(512),                                           -- events with the same key keep their order
    headers         json         NOT NULL DEFAULT ('{}'),                   -- {"name": "value"}
    content_type    varchar(255) NOT NULL DEFAULT 'application/json',
    body            longblob     NOT NULL,
    next_retry_time datetime(6)  NOT NULL DEFAULT (utc_timestamp(6)),       -- don't relay before this time

    -- Columns that the relay manages.
    created_at      datetime(6)  NOT NULL DEFAULT (utc_timestamp(6)),
    status          varchar(20)  NOT NULL DEFAULT 'INIT', -- PROCESSING, SUCCESS, FAILED, MANUAL_REQUIRED
    retry_count     int          NOT NULL DEFAULT 0,
    max_retry_count int          NOT NULL DEFAULT 20,
    claimed_at      datetime(6), -- this and the next two: set while PROCESSING
    claim_token     binary(16),
    lease_until     datetime(6),
    finished_at     datetime(6), -- set while SUCCESS
    last_error      text,

    -- The relay finds tasks by place and due. An event without a delay has no due time and is ordered by id. Its
    -- timestamp can't order it: that is the start of its statement, which may then have waited for another
    -- transaction.
    place           tinyint      AS (CASE
        WHEN status IN ('INIT', 'FAILED')
            THEN IF(ordering_key IS NULL, 1, 2) + IF(next_retry_time > created_at, 2, 0) -- 3, 4: delayed
        WHEN status = 'PROCESSING' THEN IF(ordering_key IS NULL, 5, 6)
        WHEN status = 'SUCCESS' THEN 7
        WHEN status = 'MANUAL_REQUIRED' THEN 8
        ELSE 0 END) STORED,
    due             datetime(6)  AS (CASE
        WHEN status IN ('INIT', 'FAILED') AND next_retry_time > created_at THEN next_retry_time
        WHEN status = 'PROCESSING' THEN lease_until
        WHEN status = 'SUCCESS' THEN finished_at END) STORED,
    KEY outbox_task_place (place, due, id),
    UNIQUE KEY outbox_task_biz_key (message_type, biz_key)
) ENGINE = InnoDB DEFAULT CHARSET = utf8mb4 COLLATE = utf8mb4_bin;

-- The lease of the inboxd instance that relays the events with an ordering key and deletes finished tasks.
CREATE TABLE IF NOT EXISTS outbox_relay (
    one        tinyint      NOT NULL DEFAULT 1 PRIMARY KEY,
    owner      varchar(512) NOT NULL DEFAULT '',
    term       bigint       NOT NULL DEFAULT 0,
    expires_at datetime(6)  NOT NULL DEFAULT '1970-01-01'
) ENGINE = InnoDB DEFAULT CHARSET = utf8mb4 COLLATE = utf8mb4_bin;
INSERT IGNORE INTO outbox_relay (one) VALUES (1);
