-- +goose Up

-- The installation's name, which is a part of each webhook-id. It is set at most once, before the first message.
ALTER TABLE snapshot_version
    ADD COLUMN installation text NOT NULL DEFAULT '' CHECK (installation ~ '^([a-z][a-z0-9-]{0,31})?$');

-- sequence_guard alone can't show that the sequences have their whole history. It stays valid in a new database, in a
-- copy of a stopped server or of a template, and on storage that keeps unlogged tables through a failover. So the
-- sequences also jump whenever they are used on another run of a server, or in another database, than the last time.
-- This table describes that last time. It starts empty, so a new or upgraded database jumps too.
CREATE TABLE sequence_origin (
    one          boolean     PRIMARY KEY DEFAULT true CHECK (one),
    writer       xid,        -- equals the row's xmin, except in a logical copy
    server_start timestamptz NOT NULL,
    database_oid oid         NOT NULL,
    -- The rest only tells a recovery from a restart. Each is NULL if the server doesn't show it.
    system_id    text,
    timeline     text,
    stats_reset  timestamptz
);

-- inboxd dev and tests set this to skip the next jump, if that is only a precaution.
ALTER TABLE sequence_guard ADD COLUMN keep_numbers boolean NOT NULL DEFAULT false;

-- The result can't change within a session. IMMUTABLE puts it into cached plans, which saves a lookup for each batch.
CREATE FUNCTION current_database_oid() RETURNS oid IMMUTABLE LANGUAGE sql
AS 'SELECT oid FROM pg_database WHERE datname = current_database()';

-- Hosted servers lack or forbid some of PostgreSQL's functions, which must not keep messages from being stored.
-- +goose StatementBegin
CREATE FUNCTION server_fact(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    fact text;
BEGIN
    EXECUTE query INTO fact;
    RETURN fact;
EXCEPTION WHEN OTHERS THEN
    RETURN NULL;
END
$$;
-- +goose StatementEnd

-- Where the sequences jump to. Normally that is the microseconds since 2025, which are ahead of every lost history
-- that drew less than a million numbers a second. A fixed distance would not do: the jump can be lost in the next
-- failover, and the next primary would jump to the same numbers.
--
-- After a clock was set wrongly, the numbers can be ahead of it. They then follow it at a hundredth of its pace, from
-- the previous jump, until it catches up. So they grow with the time and not with each restart, and stay below 2^53,
-- which JavaScript reads exactly. A clock before 2025 or after 2167 says nothing, so the distance is then random.
DROP FUNCTION jump_target;
-- +goose StatementBegin
CREATE FUNCTION jump_target(latest bigint, jump_time timestamptz) RETURNS bigint LANGUAGE sql AS $$
    SELECT CASE WHEN clock NOT BETWEEN 0 AND 2 ^ 52 THEN latest + (1e9 + random() * 1e11)::bigint
                WHEN greatest(clock, paced) > latest THEN greatest(clock, paced)
                ELSE latest + greatest(clock / 100, 1000000000) END
    FROM (SELECT (extract(epoch FROM jump_time - '2025-01-01 00:00:00+00') * 1000000)::bigint,
                 (SELECT jumped_to + (extract(epoch FROM jump_time - at) * 10000)::bigint
                  FROM sequence_jump ORDER BY jumped_to DESC LIMIT 1)) AS c (clock, paced)
$$;
-- +goose StatementEnd

-- Moves both sequences past all numbers that this database may have lost. Only a recovery is left to be reported.
-- A rollback doesn't undo setval. The next caller then jumps a little further, which does no harm.
-- +goose StatementBegin
CREATE FUNCTION jump_sequences(recovered boolean) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    -- Logical replication copies the tables but not the sequences.
    last_number bigint := greatest(
        (SELECT CASE WHEN is_called THEN last_value ELSE 0 END FROM inbox_message_id),
        (SELECT max(id) FROM inbox_message), (SELECT max(jumped_to) FROM sequence_jump));
    jump_time timestamptz := clock_timestamp();
    target bigint := jump_target(greatest(last_number, (SELECT last_value FROM claim_fence)), jump_time);
BEGIN
    PERFORM setval('claim_fence', target), setval('inbox_message_id', target);
    INSERT INTO sequence_jump (jumped_from, jumped_to, at, reported)
    VALUES (last_number, target, jump_time, NOT recovered);
END
$$;
-- +goose StatementEnd

-- Makes the sequences jump, and records the present server and database as their origin.
-- +goose StatementBegin
CREATE FUNCTION renew_sequence_origin() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    -- Neon loses unlogged tables and statistics at each restart, and keeps its own timelines.
    neon_timeline text := nullif(server_fact($q$SELECT current_setting('neon.timeline_id', true)$q$), '');
    guarded boolean := EXISTS (SELECT FROM sequence_guard WHERE writer = xmin);
    present sequence_origin;
    was record;
    recovered boolean;
BEGIN
    present.one := true;
    present.server_start := pg_postmaster_start_time();
    present.database_oid := current_database_oid();
    present.system_id := server_fact('SELECT system_identifier FROM pg_control_system()');
    present.timeline := coalesce(neon_timeline, server_fact('SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)'));
    IF neon_timeline IS NULL THEN
        present.stats_reset := server_fact('SELECT stats_reset FROM pg_stat_archiver');
    END IF;

    SELECT *, writer = xmin AS original INTO was FROM sequence_origin;
    recovered := CASE
        -- A database from before this migration has only the guard to go by.
        WHEN NOT FOUND THEN NOT guarded AND neon_timeline IS NULL AND (SELECT is_called FROM inbox_message_id)
        WHEN NOT was.original THEN true -- a restored dump, or logical replication
        WHEN was.system_id <> present.system_id THEN false -- pg_upgrade, which keeps the rows as they are
        WHEN was.database_oid <> present.database_oid THEN true -- a copy of a template
        WHEN was.timeline <> present.timeline THEN true -- a promotion, or a point-in-time recovery
        -- A crash, or a copy of a running server: PostgreSQL keeps its statistics only through a clean shutdown.
        -- An operator can reset them too, but not as a part of the start, and that leaves the guard valid.
        WHEN was.stats_reset <> present.stats_reset THEN NOT guarded OR present.stats_reset >= present.server_start
        ELSE false END;
    IF recovered OR NOT EXISTS (SELECT FROM sequence_guard WHERE writer = xmin AND keep_numbers) THEN
        PERFORM jump_sequences(recovered);
    END IF;

    DELETE FROM sequence_origin WHERE one;
    INSERT INTO sequence_origin SELECT present.*;
    UPDATE sequence_origin SET writer = xmin WHERE one;
    INSERT INTO sequence_guard DEFAULT VALUES ON CONFLICT (one) DO UPDATE SET keep_numbers = false;
    UPDATE sequence_guard SET writer = xmin WHERE one;
END
$$;
-- +goose StatementEnd

-- Each statement that draws from inbox_message_id or claim_fence calls this first. It always returns true.
-- +goose StatementBegin
CREATE OR REPLACE FUNCTION guard_sequences() RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    locked boolean := false;
BEGIN
    IF current_setting('transaction_read_only') = 'on' THEN
        RETURN true; -- the caller can't draw a number, and a standby can't read sequence_guard
    END IF;
    LOOP
        -- The guard is still needed: after a server process crashes, PostgreSQL recovers but keeps its start time.
        PERFORM FROM sequence_origin AS o, sequence_guard AS g
        WHERE o.one AND o.writer = o.xmin AND g.one AND g.writer = g.xmin
          AND o.server_start = pg_postmaster_start_time() AND o.database_oid = current_database_oid();
        IF FOUND THEN
            RETURN true;
        END IF;
        EXIT WHEN locked;
        PERFORM pg_advisory_xact_lock(hashtextextended('inboxd.guard_sequences', 0));
        locked := true;
    END LOOP;
    PERFORM renew_sequence_origin();
    RETURN true;
END
$$;
-- +goose StatementEnd
