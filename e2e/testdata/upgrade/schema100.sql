SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

CREATE FUNCTION public.advance_sequence() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
DECLARE
    ids regclass := pg_get_serial_sequence(TG_RELID::regclass::text, 'id');
    query text := format(
        'SELECT top FROM (SELECT max(id) FROM %s) AS t (top), %s WHERE top >= last_value + is_called::int',
        TG_RELID::regclass, ids);
    behind bigint;
BEGIN
    -- An identity column needs no privileges on its sequence, so a role that lacks them must still be able to insert.
    IF NOT (has_sequence_privilege(ids, 'SELECT') AND has_sequence_privilege(ids, 'UPDATE')) THEN
        RETURN NULL;
    END IF;
    EXECUTE query INTO behind;
    IF behind IS NOT NULL THEN
        -- Check again under a lock, or this could set the sequence back after another session has drawn from it.
        PERFORM pg_advisory_xact_lock(hashtextextended('inboxd.advance_sequence', 0));
        EXECUTE query INTO behind;
        PERFORM setval(ids, behind); -- does nothing for NULL
    END IF;
    RETURN NULL;
END
$$;

CREATE FUNCTION public.bump_snapshot_version() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF current_setting('inboxd.applying', true) IS DISTINCT FROM 'on' THEN
        UPDATE snapshot_version SET version = version + 1;
    END IF;
    RETURN NULL;
END
$$;

CREATE FUNCTION public.current_database_oid() RETURNS oid
    LANGUAGE sql IMMUTABLE
    AS $$SELECT oid FROM pg_database WHERE datname = current_database()$$;

CREATE FUNCTION public.drop_erased_answer() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM pg_advisory_xact_lock_shared(hashtextextended('inboxd.replay', NEW.id));
    IF EXISTS (SELECT FROM erased_message WHERE id = NEW.id) THEN
        NEW.response_body := '';
        NEW.error := CASE WHEN NEW.error = '' THEN '' ELSE '(erased)' END;
    END IF;
    RETURN NEW;
END
$$;

CREATE FUNCTION public.drop_erased_values() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    DELETE FROM lookup_value WHERE id = NEW.id;
    RETURN NULL;
END
$$;

CREATE FUNCTION public.end_failed_repair() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    DELETE FROM delivery WHERE (id, handler_id, replay_no) = (NEW.id, NEW.handler_id, NEW.replay_no) AND repair;
    IF FOUND THEN
        UPDATE repair SET result = 'failed', ended_at = now(), claim_seq = NEW.claim_seq,
            unanswered = NEW.class IN ('timeout', 'connection', 'lease_expired') OR NEW.response_status IN (504, 524)
        WHERE (id, handler_id, replay_no) = (NEW.id, NEW.handler_id, NEW.replay_no);
    END IF;
    RETURN NULL;
END
$$;

CREATE FUNCTION public.forget_sheet_keys() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    UPDATE source SET indexed_sheet_keys = '{}'
    WHERE id IN (SELECT id FROM source WHERE indexed_sheet_keys <> '{}' AND deleted_at IS NULL
                 FOR NO KEY UPDATE SKIP LOCKED);
    RETURN NULL;
END
$$;

CREATE FUNCTION public.guard_sequences() RETURNS boolean
    LANGUAGE plpgsql
    AS $$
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

CREATE FUNCTION public.hide_handler() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    NEW.url := regexp_replace(NEW.url, '^(func:\(upgrade\))+', '');
    IF NEW.body_form = 'provider' AND NOT NEW.pull AND NOT NEW.as_provider AND NEW.transform = '' AND EXISTS (
        SELECT FROM source WHERE splits AND deleted_at IS NULL AND NEW.sources && ARRAY [name, '*']
    ) THEN
        NEW.url := repeat('func:(upgrade)', 6) || NEW.url;
    END IF;
    RETURN NEW;
END
$$;

CREATE FUNCTION public.hide_subscribers() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    UPDATE handler SET url = url WHERE deleted_at IS NULL AND NOT pull AND sources && ARRAY [NEW.name, '*'];
    RETURN NULL;
END
$$;

CREATE FUNCTION public.index_changed_keys() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    PERFORM start_lookup_indexing(NEW.id);
    RETURN NULL;
END
$$;

CREATE FUNCTION public.jump_sequences(recovered boolean) RETURNS void
    LANGUAGE plpgsql
    AS $$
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

CREATE FUNCTION public.jump_target(latest bigint, jump_time timestamp with time zone) RETURNS bigint
    LANGUAGE sql
    AS $$
    SELECT CASE WHEN clock NOT BETWEEN 0 AND 2 ^ 52 THEN latest + (1e9 + random() * 1e11)::bigint
                WHEN greatest(clock, paced) > latest THEN greatest(clock, paced)
                ELSE latest + greatest(clock / 100, 1000000000) END
    FROM (SELECT (extract(epoch FROM jump_time - '2025-01-01 00:00:00+00') * 1000000)::bigint,
                 (SELECT jumped_to + (extract(epoch FROM jump_time - at) * 10000)::bigint
                  FROM sequence_jump ORDER BY jumped_to DESC LIMIT 1)) AS c (clock, paced)
$$;

CREATE FUNCTION public.keep_reason_erased() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF sha256(convert_to(NEW.reason, 'UTF8')) = OLD.erased_reason THEN
        NEW.reason := OLD.reason;
    END IF;
    RETURN NEW;
END
$$;

CREATE FUNCTION public.make_partition(parent text, day date) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
DECLARE
    child text := parent || to_char(day, '_YYYYMMDD');
    any_use constant text := 'SELECT, INSERT, UPDATE, DELETE';
    role_name text;
BEGIN
    IF parent IS NULL OR parent NOT IN ('inbox_message', 'outcome', 'attempt') THEN
        RAISE insufficient_privilege USING MESSAGE = 'make_partition works only on the partitioned tables of inboxd';
    END IF;
    IF NOT has_table_privilege(parent, any_use) THEN
        RAISE insufficient_privilege USING MESSAGE = 'permission denied for table ' || parent;
    END IF;
    PERFORM pg_advisory_xact_lock(hashtextextended('inboxd.make_partition', 0));
    IF EXISTS (SELECT FROM pg_inherits
               WHERE inhparent = parent::regclass AND inhrelid = to_regclass(quote_ident(child))) THEN
        RETURN false;
    END IF;
    EXECUTE format('CREATE TABLE %I (LIKE %I INCLUDING ALL)', child, parent);
    FOR role_name IN
        SELECT DISTINCT coalesce(r.rolname, 'public')
        FROM pg_class AS c CROSS JOIN aclexplode(c.relacl) AS a LEFT JOIN pg_roles AS r ON r.oid = a.grantee
        WHERE c.oid = to_regclass(quote_ident(child)) AND a.grantee <> c.relowner
    LOOP
        IF role_name IN ('anon', 'authenticated') OR NOT has_table_privilege(role_name, parent, any_use) THEN
            EXECUTE format('REVOKE ALL ON %I FROM %I', child, role_name);
        END IF;
    END LOOP;
    IF (SELECT relreplident = 'f' FROM pg_class WHERE oid = parent::regclass) THEN
        EXECUTE format('ALTER TABLE %I REPLICA IDENTITY FULL', child);
    END IF;
    EXECUTE format('ALTER TABLE %I ATTACH PARTITION %I FOR VALUES FROM (%L) TO (%L)', parent, child,
                   day::timestamp AT TIME ZONE 'UTC', (day + 1)::timestamp AT TIME ZONE 'UTC');
    RETURN true;
END
$$;

CREATE FUNCTION public.mark_old_defaults() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF current_setting('inboxd.applying', true) = 'on'
        AND current_setting('inboxd.keeps_defaults', true) IS DISTINCT FROM 'on' THEN
        NEW.safe_defaults := false;
    END IF;
    RETURN NEW;
END
$$;

CREATE FUNCTION public.note_removal() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    UPDATE snapshot_version SET removed = version; -- triggers run in the order of their names: bump has been
    RETURN NULL;
END
$$;

CREATE FUNCTION public.note_snapshot_version() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF current_setting('inboxd.applying', true) = 'on' THEN
        NEW.version := -1;
        RETURN NEW;
    END IF;
    IF TG_OP = 'INSERT' AND NEW.deleted_at IS NULL THEN
        PERFORM pg_advisory_xact_lock_shared(hashtextextended('inboxd.apply', 0));
    END IF;
    SELECT version + 1 INTO STRICT NEW.version FROM snapshot_version FOR UPDATE;
    RETURN NEW;
END
$$;

CREATE FUNCTION public.refuse_change() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF TG_OP = 'DELETE' AND current_setting('inboxd.expiring', true) = 'on'
        OR TG_OP = 'UPDATE' AND current_setting('inboxd.erasing', true) = 'on' THEN
        RETURN NULL;
    END IF;
    RAISE EXCEPTION 'table % takes new rows only', TG_TABLE_NAME USING ERRCODE = 'insufficient_privilege';
END
$$;

CREATE FUNCTION public.refuse_erased_replay() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF EXISTS (SELECT FROM erased_message WHERE id = NEW.message) THEN
        RAISE EXCEPTION 'message % was erased, so it can''t be replayed', NEW.message
            USING ERRCODE = 'integrity_constraint_violation', CONSTRAINT = 'message_erased';
    END IF;
    RETURN NEW;
END
$$;

CREATE FUNCTION public.renew_sequence_origin() RETURNS void
    LANGUAGE plpgsql
    AS $_$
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
$_$;

CREATE FUNCTION public.server_fact(query text) RETURNS text
    LANGUAGE plpgsql
    AS $_$
BEGIN
    CASE query
    WHEN $q$SELECT current_setting('neon.timeline_id', true)$q$ THEN
        RETURN current_setting('neon.timeline_id', true);
    WHEN 'SELECT system_identifier FROM pg_control_system()' THEN
        RETURN (SELECT system_identifier FROM pg_control_system());
    WHEN 'SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)' THEN
        RETURN left(pg_walfile_name(pg_current_wal_lsn()), 8);
    WHEN 'SELECT stats_reset FROM pg_stat_archiver' THEN
        RETURN (SELECT stats_reset FROM pg_stat_archiver);
    ELSE
        RETURN NULL;
    END CASE;
EXCEPTION WHEN OTHERS THEN
    RETURN NULL;
END
$_$;

CREATE FUNCTION public.start_lookup_indexing(of_source bigint, lowest bigint DEFAULT 0, highest bigint DEFAULT '9223372036854775807'::bigint) RETURNS void
    LANGUAGE sql
    AS $$
    INSERT INTO lookup_indexing AS i (source_id, bottom, cursor) VALUES (of_source, lowest, highest)
    ON CONFLICT (source_id) DO UPDATE
    SET bottom = CASE WHEN i.finished_at IS NULL THEN least(i.bottom, lowest) ELSE lowest END,
        cursor = CASE WHEN i.finished_at IS NULL THEN greatest(i.cursor, highest) ELSE highest END,
        run = i.run + 1, examined = 0, with_values = 0, reached = NULL, error = '', started_at = now(),
        finished_at = NULL
$$;

SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE public.accepted_finding (
    kind text NOT NULL,
    source_id bigint NOT NULL,
    handler_id bigint NOT NULL
);

CREATE TABLE public.attempt (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
)
PARTITION BY RANGE (finished_at);

ALTER TABLE ONLY public.attempt REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270109 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270109 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270110 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270110 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270111 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270111 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270112 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270112 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270113 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270113 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270114 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270114 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270115 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270115 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270116 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270116 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270117 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270117 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270118 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270118 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270119 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270119 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270120 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270120 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270121 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270121 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270122 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270122 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270123 (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claim_seq bigint NOT NULL,
    claim_token uuid NOT NULL,
    replay_no integer NOT NULL,
    retry_count integer NOT NULL,
    stale boolean DEFAULT false NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    class text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    response_body bytea DEFAULT '\x'::bytea NOT NULL,
    extra boolean,
    cause jsonb
);

ALTER TABLE ONLY public.attempt_20270123 REPLICA IDENTITY FULL;

CREATE TABLE public.audit (
    id bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    actor text NOT NULL,
    token_id bigint,
    action text NOT NULL,
    object text NOT NULL,
    source_id bigint,
    handler_id bigint,
    message bigint,
    reason text NOT NULL,
    note text NOT NULL,
    before jsonb,
    after jsonb,
    job_id bigint
);

ALTER TABLE public.audit ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.audit_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.breaker (
    handler_id bigint NOT NULL,
    owner text NOT NULL,
    opened_at timestamp with time zone NOT NULL,
    seen_at timestamp with time zone NOT NULL,
    reason text NOT NULL,
    trial_requested_at timestamp with time zone,
    erased_reason bytea,
    cause jsonb
);

CREATE SEQUENCE public.claim_fence
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;

CREATE TABLE public.copy_hold (
    one boolean DEFAULT true NOT NULL,
    held_by text DEFAULT ''::text NOT NULL,
    writer xid,
    CONSTRAINT copy_hold_one_check CHECK (one)
);

CREATE TABLE public.delivery (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    next_retry_time timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    lease_until timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    retry_count integer DEFAULT 0 NOT NULL,
    max_retry_count integer NOT NULL,
    replay_no integer DEFAULT 0 NOT NULL,
    status text NOT NULL,
    owner text,
    ordering_key text,
    last_error text,
    last_class text,
    last_response_status integer,
    not_before timestamp with time zone,
    event_at timestamp with time zone,
    tenant text COLLATE pg_catalog."C",
    state_key bytea,
    requested boolean,
    first_failed_at timestamp with time zone,
    last_failed_at timestamp with time zone,
    resume_at timestamp with time zone,
    probe_until timestamp with time zone,
    probes_left smallint,
    last_failure text,
    asked_until timestamp with time zone,
    type_hash bigint,
    woken boolean,
    replayed_at timestamp with time zone,
    excused boolean,
    repair boolean,
    CONSTRAINT delivery_check CHECK ((retry_count <= max_retry_count)),
    CONSTRAINT delivery_check1 CHECK ((((status = 'PROCESSING'::text) = (claim_token IS NOT NULL)) AND ((status = 'PROCESSING'::text) = (claimed_at IS NOT NULL)) AND ((status = 'PROCESSING'::text) = (lease_until IS NOT NULL)))),
    CONSTRAINT delivery_last_error_check CHECK ((octet_length(last_error) <= 1024)),
    CONSTRAINT delivery_retry_count_check CHECK ((retry_count >= 0)),
    CONSTRAINT delivery_status_check CHECK ((status = ANY (ARRAY['PENDING'::text, 'WAITING'::text, 'PROCESSING'::text, 'FAILED'::text, 'MANUAL_REQUIRED'::text])))
)
WITH (fillfactor='80', autovacuum_vacuum_scale_factor='0.02', autovacuum_vacuum_threshold='5000', autovacuum_vacuum_cost_delay='0');

CREATE TABLE public.outcome (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
)
PARTITION BY RANGE (finished_at);

ALTER TABLE ONLY public.outcome REPLICA IDENTITY FULL;

CREATE VIEW public.delivery_status AS
 SELECT delivery.id,
    delivery.handler_id,
    delivery.source_id,
    delivery.received_at,
    delivery.status,
    delivery.retry_count,
    delivery.max_retry_count,
    delivery.next_retry_time,
    delivery.claimed_at,
    delivery.claim_token,
    delivery.claim_seq,
    delivery.lease_until,
    delivery.owner,
    delivery.replay_no,
    delivery.ordering_key,
    delivery.last_error,
    0 AS response_status,
    NULL::interval AS duration,
    NULL::timestamp with time zone AS finished_at,
    NULL::bigint AS dup_of
   FROM public.delivery
UNION ALL
 SELECT o.id,
    o.handler_id,
    o.source_id,
    o.received_at,
    o.result AS status,
    GREATEST((o.attempts - 1), 0) AS retry_count,
    o.max_retry_count,
    NULL::timestamp with time zone AS next_retry_time,
    o.claimed_at,
    o.claim_token,
    o.claim_seq,
    NULL::timestamp with time zone AS lease_until,
    NULL::text AS owner,
    o.replay_no,
    o.ordering_key,
    o.last_error,
    o.response_status,
    o.duration,
    o.finished_at,
    o.dup_of
   FROM public.outcome o
  WHERE
        CASE
            WHEN (o.handler_id IS NULL) THEN ((NOT (EXISTS ( SELECT
               FROM public.delivery d
              WHERE (d.id = o.id)))) AND (NOT (EXISTS ( SELECT
               FROM public.outcome h
              WHERE ((h.id = o.id) AND (h.handler_id IS NOT NULL))))))
            ELSE ((NOT (EXISTS ( SELECT
               FROM public.delivery d
              WHERE ((d.id = o.id) AND (d.handler_id = o.handler_id))))) AND (NOT (EXISTS ( SELECT
               FROM public.outcome n
              WHERE ((n.id = o.id) AND (n.handler_id = o.handler_id) AND (n.replay_no > o.replay_no))))))
        END;

CREATE TABLE public.erased_message (
    id bigint NOT NULL,
    erased_at timestamp with time zone DEFAULT now() NOT NULL
);

CREATE TABLE public.erasure (
    id bigint NOT NULL,
    filter jsonb NOT NULL,
    search text,
    searched_by text[] NOT NULL,
    discard boolean NOT NULL,
    actor text NOT NULL,
    token_id bigint,
    reason text NOT NULL,
    note text NOT NULL,
    status text DEFAULT 'running'::text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    finished_at timestamp with time zone,
    top bigint NOT NULL,
    in_messages boolean DEFAULT false NOT NULL,
    cursor bigint DEFAULT 0 NOT NULL,
    searched bigint DEFAULT 0 NOT NULL,
    undecided bigint DEFAULT 0 NOT NULL,
    erased bigint DEFAULT 0 NOT NULL,
    discarded bigint DEFAULT 0 NOT NULL,
    quarantined bigint DEFAULT 0 NOT NULL,
    left_count bigint DEFAULT 0 NOT NULL,
    left_messages bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    unsearched bigint DEFAULT 0 NOT NULL,
    unsearched_detail text DEFAULT ''::text NOT NULL,
    selection text DEFAULT ''::text NOT NULL,
    new_matches bigint DEFAULT 0 NOT NULL,
    new_messages bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    new_requests bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    skipped bigint DEFAULT 0 NOT NULL,
    CONSTRAINT erasure_check CHECK (((status = 'running'::text) = (finished_at IS NULL))),
    CONSTRAINT erasure_forgets_search CHECK (((status = 'running'::text) = (search IS NOT NULL))),
    CONSTRAINT erasure_status_check CHECK ((status = ANY (ARRAY['running'::text, 'done'::text, 'cancelled'::text, 'failed'::text])))
);

ALTER TABLE public.erasure ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.erasure_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.gap_check (
    id bigint NOT NULL,
    source_id bigint NOT NULL,
    cause text NOT NULL,
    actor text NOT NULL,
    since timestamp with time zone NOT NULL,
    until timestamp with time zone NOT NULL,
    note text NOT NULL,
    dry_run boolean NOT NULL,
    store boolean NOT NULL,
    take_refused boolean NOT NULL,
    take_dismissed boolean NOT NULL,
    take_other_version boolean NOT NULL,
    status text DEFAULT 'running'::text NOT NULL,
    claim bigint DEFAULT 0 NOT NULL,
    "position" timestamp with time zone NOT NULL,
    listed bigint DEFAULT 0 NOT NULL,
    reading bigint DEFAULT 0 NOT NULL,
    missing bigint DEFAULT 0 NOT NULL,
    refused bigint DEFAULT 0 NOT NULL,
    new bigint DEFAULT 0 NOT NULL,
    stored bigint DEFAULT 0 NOT NULL,
    other bigint DEFAULT 0 NOT NULL,
    unreadable bigint DEFAULT 0 NOT NULL,
    other_types jsonb DEFAULT '{}'::jsonb NOT NULL,
    sample jsonb DEFAULT '[]'::jsonb NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    finished_at timestamp with time zone,
    CONSTRAINT gap_check_check CHECK ((until > since)),
    CONSTRAINT gap_check_check1 CHECK ((NOT (store AND dry_run))),
    CONSTRAINT gap_check_status_check CHECK ((status = ANY (ARRAY['running'::text, 'done'::text, 'cancelled'::text, 'failed'::text])))
)
WITH (fillfactor='70');

ALTER TABLE public.gap_check ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.gap_check_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.gap_event (
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    occurred_at timestamp with time zone NOT NULL,
    request bigint,
    problem text NOT NULL,
    check_id bigint NOT NULL,
    reported boolean NOT NULL,
    dismissed boolean DEFAULT false NOT NULL
);

CREATE TABLE public.gap_state (
    source_id bigint NOT NULL,
    checked_from timestamp with time zone,
    checked_until timestamp with time zone,
    progressed_at timestamp with time zone,
    skipped_from timestamp with time zone,
    skipped_until timestamp with time zone,
    skipped_why text DEFAULT ''::text NOT NULL,
    scheduled_at timestamp with time zone,
    failures integer DEFAULT 0 NOT NULL,
    failing boolean DEFAULT false NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    wait_until timestamp with time zone,
    accepted_at timestamp with time zone,
    refusing boolean DEFAULT false NOT NULL,
    hole_at timestamp with time zone,
    recheck_from timestamp with time zone,
    recheck_at timestamp with time zone,
    types_after bigint DEFAULT 0 NOT NULL,
    matched_secret text,
    unmatched boolean DEFAULT false NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE public.gap_type (
    source_id bigint NOT NULL,
    message_type text NOT NULL,
    had boolean NOT NULL,
    ignored_from timestamp with time zone,
    ignored_by bigint
);

CREATE TABLE public.goose_db_version (
    id integer NOT NULL,
    version_id bigint NOT NULL,
    is_applied boolean NOT NULL,
    tstamp timestamp without time zone DEFAULT now() NOT NULL
);

ALTER TABLE public.goose_db_version ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (
    SEQUENCE NAME public.goose_db_version_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.handler (
    id bigint NOT NULL,
    name text NOT NULL,
    url text NOT NULL,
    sources text[] NOT NULL,
    message_types text[] NOT NULL,
    secrets text[] NOT NULL,
    concurrency integer NOT NULL,
    timeout interval NOT NULL,
    max_retry_count integer NOT NULL,
    backoff_base interval NOT NULL,
    backoff_cap interval NOT NULL,
    permanent_statuses integer[] DEFAULT '{}'::integer[] NOT NULL,
    paused boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    updated_at timestamp with time zone DEFAULT now() NOT NULL,
    deleted_at timestamp with time zone,
    secret_info jsonb DEFAULT '[]'::jsonb NOT NULL,
    credentials text,
    late text DEFAULT 'ignore'::text NOT NULL,
    expression text DEFAULT ''::text NOT NULL,
    breaker_failures integer DEFAULT 0 NOT NULL,
    breaker_attempts integer DEFAULT 0 NOT NULL,
    breaker_pause interval DEFAULT '00:00:30'::interval NOT NULL,
    backoff_factor double precision DEFAULT 2 NOT NULL,
    backoff_jitter double precision DEFAULT 0.1 NOT NULL,
    max_age interval DEFAULT '00:00:00'::interval NOT NULL,
    rate_limit double precision DEFAULT 0 NOT NULL,
    ordering text DEFAULT 'none'::text NOT NULL,
    when_parked text DEFAULT 'block'::text NOT NULL,
    version bigint DEFAULT 0 NOT NULL,
    pause_reason text DEFAULT ''::text NOT NULL,
    default_content_type text DEFAULT ''::text NOT NULL,
    sealed_url text,
    pull boolean DEFAULT false NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    transform text DEFAULT ''::text NOT NULL,
    format text DEFAULT ''::text NOT NULL,
    as_provider boolean DEFAULT false NOT NULL,
    signed_url text DEFAULT ''::text NOT NULL,
    incidents boolean DEFAULT false NOT NULL,
    pull_every interval DEFAULT '00:00:00'::interval NOT NULL,
    ignore_expression_failures boolean DEFAULT false NOT NULL,
    both_header_names boolean DEFAULT false NOT NULL,
    delay interval DEFAULT '00:00:00'::interval NOT NULL,
    latest_only boolean DEFAULT false NOT NULL,
    tenant_rate double precision DEFAULT 0 NOT NULL,
    tenant_burst integer DEFAULT 0 NOT NULL,
    pass_rejected boolean DEFAULT false NOT NULL,
    keep_answers boolean DEFAULT false NOT NULL,
    type_in_url boolean DEFAULT false NOT NULL,
    secret_grants text[],
    pass_after interval DEFAULT '00:00:45'::interval NOT NULL,
    check_answer boolean DEFAULT false NOT NULL,
    max_concurrency integer DEFAULT 0 NOT NULL,
    body_form text DEFAULT 'item'::text NOT NULL,
    safe_defaults boolean DEFAULT false NOT NULL,
    repair_states boolean DEFAULT true NOT NULL,
    CONSTRAINT handler_alert_check CHECK (((format = ''::text) OR (deleted_at IS NOT NULL) OR ((url ~~ '%/***'::text) AND (transform = ''::text) AND (NOT pull)))),
    CONSTRAINT handler_as_provider_check CHECK (((NOT as_provider) OR ((transform = ''::text) AND (format = ''::text) AND (NOT pull)))),
    CONSTRAINT handler_backoff_base_check CHECK ((backoff_base > '00:00:00'::interval)),
    CONSTRAINT handler_backoff_factor_check CHECK (((backoff_factor >= (1)::double precision) AND (backoff_factor <= (10)::double precision))),
    CONSTRAINT handler_backoff_jitter_check CHECK (((backoff_jitter >= (0)::double precision) AND (backoff_jitter <= (1)::double precision))),
    CONSTRAINT handler_body_form_check CHECK ((body_form = ANY (ARRAY['provider'::text, 'item'::text]))),
    CONSTRAINT handler_breaker_attempts_check CHECK (((breaker_attempts >= 0) AND (breaker_attempts <= 1000))),
    CONSTRAINT handler_breaker_failures_check CHECK (((breaker_failures >= 0) AND (breaker_failures <= 1000))),
    CONSTRAINT handler_breaker_pause_check CHECK ((breaker_pause >= '00:00:00'::interval)),
    CONSTRAINT handler_check CHECK ((backoff_cap >= backoff_base)),
    CONSTRAINT handler_concurrency_check CHECK (((concurrency >= 1) AND (concurrency <= 1000))),
    CONSTRAINT handler_delay_check CHECK ((delay >= '00:00:00'::interval)),
    CONSTRAINT handler_expression_check CHECK ((char_length(expression) <= 1000)),
    CONSTRAINT handler_format_check CHECK ((format = ANY (ARRAY[''::text, 'slack'::text, 'teams'::text, 'discord'::text, 'pagerduty'::text]))),
    CONSTRAINT handler_late_check CHECK ((late = ANY (ARRAY['ignore'::text, 'mark'::text, 'hold'::text]))),
    CONSTRAINT handler_max_age_check CHECK ((max_age >= '00:00:00'::interval)),
    CONSTRAINT handler_max_concurrency_check CHECK (((max_concurrency >= 0) AND (max_concurrency <= 1000))),
    CONSTRAINT handler_max_retry_count_check CHECK (((max_retry_count >= 0) AND (max_retry_count <= 100))),
    CONSTRAINT handler_name_check CHECK ((name ~ '^[a-z0-9][a-z0-9_-]{0,62}$'::text)),
    CONSTRAINT handler_ordering_check CHECK ((ordering = ANY (ARRAY['none'::text, 'key'::text]))),
    CONSTRAINT handler_pass_after_check CHECK ((pass_after > '00:00:00'::interval)),
    CONSTRAINT handler_pull_check CHECK (((pull = (url = 'func:(pull)'::text)) OR (deleted_at IS NOT NULL))),
    CONSTRAINT handler_pull_every_check CHECK ((pull_every >= '00:00:00'::interval)),
    CONSTRAINT handler_rate_limit_check CHECK ((rate_limit >= (0)::double precision)),
    CONSTRAINT handler_secrets_check CHECK ((cardinality(secrets) > 0)),
    CONSTRAINT handler_tenant_burst_check CHECK ((tenant_burst >= 0)),
    CONSTRAINT handler_tenant_rate_check CHECK (((tenant_rate = (0)::double precision) OR ((tenant_rate >= (0.001)::double precision) AND (tenant_rate <= (1000000)::double precision)))),
    CONSTRAINT handler_timeout_check CHECK ((timeout > '00:00:00'::interval)),
    CONSTRAINT handler_transform_check CHECK ((char_length(transform) <= 4000)),
    CONSTRAINT handler_when_parked_check CHECK ((when_parked = ANY (ARRAY['block'::text, 'skip'::text])))
);

CREATE TABLE public.handler_activity (
    handler_id bigint NOT NULL,
    attempted_at timestamp with time zone NOT NULL,
    done_at timestamp with time zone,
    failed_at timestamp with time zone,
    recent text NOT NULL,
    unanswered boolean DEFAULT false NOT NULL
)
WITH (fillfactor='50');

ALTER TABLE public.handler ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.handler_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.handler_pace (
    handler_id bigint NOT NULL,
    given_until timestamp with time zone NOT NULL,
    trial_at timestamp with time zone DEFAULT '-infinity'::timestamp with time zone NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE public.handler_poll (
    handler_id bigint NOT NULL,
    polled_at timestamp with time zone NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE public.handler_turn (
    handler_id bigint NOT NULL,
    recovered_at timestamp with time zone
)
WITH (fillfactor='50');

CREATE TABLE public.health (
    source_id bigint NOT NULL,
    handler_id bigint NOT NULL,
    state text NOT NULL,
    since timestamp with time zone NOT NULL,
    wait_since timestamp with time zone,
    wait_count bigint NOT NULL,
    wait_oldest timestamp with time zone,
    announced text NOT NULL,
    changed_at timestamp with time zone
)
WITH (fillfactor='70');

CREATE TABLE public.hold_alarm (
    address text NOT NULL,
    raised_at timestamp with time zone DEFAULT now() NOT NULL,
    told bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    busy_until timestamp with time zone
);

CREATE TABLE public.inbox_biz_key (
    scope text NOT NULL,
    message_type text NOT NULL,
    biz_key text NOT NULL,
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL
);

CREATE TABLE public.inbox_key (
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    body_hash bytea NOT NULL,
    others integer,
    other_at timestamp with time zone,
    other_stored bigint,
    query_hash bytea,
    type_hash bytea
);

CREATE TABLE public.inbox_message (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
)
PARTITION BY RANGE (received_at);
ALTER TABLE ONLY public.inbox_message ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270109 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270109 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270110 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270110 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270111 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270111 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270112 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270112 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270113 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270113 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270114 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270114 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270115 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270115 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270116 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270116 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270117 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270117 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270118 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270118 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270119 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270119 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270120 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270120 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270121 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270121 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270122 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270122 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270123 (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    message_id text NOT NULL,
    message_type text NOT NULL,
    event_time timestamp with time zone,
    biz_key text,
    ordering_key text,
    content_type text NOT NULL,
    headers bytea NOT NULL,
    body bytea NOT NULL,
    biz_scope text,
    tenant text,
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270123 ALTER COLUMN body SET COMPRESSION lz4;

CREATE SEQUENCE public.inbox_message_id
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;

CREATE TABLE public.incident (
    id bigint NOT NULL,
    source_id bigint NOT NULL,
    handler_id bigint NOT NULL,
    name text NOT NULL,
    severity text NOT NULL,
    kind text NOT NULL,
    summary text NOT NULL,
    affected bigint NOT NULL,
    began_at timestamp with time zone NOT NULL,
    opened_at timestamp with time zone NOT NULL,
    closed_at timestamp with time zone,
    notices integer DEFAULT 0 NOT NULL,
    told_severity text DEFAULT ''::text NOT NULL,
    told_at timestamp with time zone,
    settled boolean DEFAULT false NOT NULL,
    kinds text,
    told_kinds text,
    left_behind jsonb
)
WITH (fillfactor='70');

ALTER TABLE public.incident ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.incident_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.instance (
    name text NOT NULL,
    reported_at timestamp with time zone NOT NULL,
    state jsonb NOT NULL
)
WITH (fillfactor='20');

CREATE TABLE public.job (
    id bigint NOT NULL,
    action text NOT NULL,
    filter jsonb NOT NULL,
    to_handler bigint,
    pace integer NOT NULL,
    actor text NOT NULL,
    token_id bigint,
    reason text NOT NULL,
    note text NOT NULL,
    status text DEFAULT 'running'::text NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    updated_at timestamp with time zone DEFAULT now() NOT NULL,
    finished_at timestamp with time zone,
    next_at timestamp with time zone DEFAULT now() NOT NULL,
    fence bigint NOT NULL,
    top bigint NOT NULL,
    bottom bigint NOT NULL,
    cursor bigint NOT NULL,
    selected bigint DEFAULT 0 NOT NULL,
    moved bigint DEFAULT 0 NOT NULL,
    skipped bigint DEFAULT 0 NOT NULL,
    total bigint,
    selection text DEFAULT ''::text NOT NULL,
    new_matches bigint DEFAULT 0 NOT NULL,
    CONSTRAINT job_action_check CHECK ((action = ANY (ARRAY['retry'::text, 'done'::text, 'discard'::text, 'replay'::text]))),
    CONSTRAINT job_check CHECK ((selected = (moved + skipped))),
    CONSTRAINT job_check1 CHECK (((status = 'running'::text) = (finished_at IS NULL))),
    CONSTRAINT job_pace_check CHECK ((pace >= 0)),
    CONSTRAINT job_status_check CHECK ((status = ANY (ARRAY['running'::text, 'done'::text, 'cancelled'::text, 'failed'::text])))
);

CREATE TABLE public.job_delivery (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    job_id bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    claim_seq bigint NOT NULL,
    replay_no integer NOT NULL
);

ALTER TABLE public.job ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.job_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.job_skipped (
    job_id bigint NOT NULL,
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL
);

CREATE TABLE public.kept_message (
    id bigint NOT NULL,
    discarded_at timestamp with time zone DEFAULT now() NOT NULL
);

CREATE TABLE public.lane (
    handler_id bigint NOT NULL,
    ordering_key text NOT NULL,
    source_id bigint NOT NULL,
    head bigint,
    next bigint DEFAULT 0 NOT NULL,
    tenants_known boolean,
    moved_head bigint,
    review_at timestamp with time zone,
    untried bigint,
    passed_by bigint,
    turn_urgent boolean,
    turn_order timestamp with time zone,
    spaced_until timestamp with time zone
)
WITH (fillfactor='80', autovacuum_vacuum_scale_factor='0.02', autovacuum_vacuum_threshold='5000', autovacuum_vacuum_cost_delay='0');

CREATE TABLE public.last_delivered (
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    ordering_key text NOT NULL,
    event_time timestamp with time zone NOT NULL,
    id bigint NOT NULL,
    day date NOT NULL
)
WITH (fillfactor='80');

CREATE TABLE public.latest_state (
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    id bigint DEFAULT 0 NOT NULL,
    received_at timestamp with time zone DEFAULT now() NOT NULL,
    event_at timestamp with time zone,
    overlap_seq bigint DEFAULT 0 NOT NULL,
    state_key bytea NOT NULL
)
WITH (fillfactor='80');

CREATE TABLE public.leader (
    one boolean DEFAULT true NOT NULL,
    owner text NOT NULL,
    term bigint NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    unrouted_error text DEFAULT ''::text NOT NULL,
    unrouted_seen bigint DEFAULT 0 NOT NULL,
    unrouted_changes bigint DEFAULT 0 NOT NULL,
    reached_url text DEFAULT ''::text NOT NULL,
    CONSTRAINT leader_one_check CHECK (one)
);

CREATE TABLE public.listener (
    name text NOT NULL,
    token_id bigint NOT NULL,
    sources text[] NOT NULL,
    message_types text[] NOT NULL,
    target text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    polled_at timestamp with time zone DEFAULT now() NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE public.lookup_indexing (
    source_id bigint NOT NULL,
    run bigint DEFAULT 1 NOT NULL,
    bottom bigint NOT NULL,
    cursor bigint NOT NULL,
    examined bigint DEFAULT 0 NOT NULL,
    with_values bigint DEFAULT 0 NOT NULL,
    reached timestamp with time zone,
    error text DEFAULT ''::text NOT NULL,
    started_at timestamp with time zone DEFAULT now() NOT NULL,
    finished_at timestamp with time zone
);

CREATE TABLE public.lookup_value (
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    value text NOT NULL COLLATE pg_catalog."C",
    lookup_key text NOT NULL
);

CREATE TABLE public.order_break (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    noted_at timestamp with time zone DEFAULT now() NOT NULL,
    examined_at timestamp with time zone,
    broken_at timestamp with time zone,
    resend bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    replayed boolean DEFAULT false NOT NULL,
    withheld_state bigint DEFAULT 0 NOT NULL,
    withheld_reason text DEFAULT ''::text NOT NULL
);

CREATE TABLE public.order_sweep (
    one boolean DEFAULT true NOT NULL,
    swept_to timestamp with time zone NOT NULL,
    repairs_from timestamp with time zone DEFAULT now() NOT NULL,
    keys_swept_to timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT order_sweep_one_check CHECK (one)
);

CREATE TABLE public.outbox_state (
    source_id bigint NOT NULL,
    counted_at timestamp with time zone,
    pending bigint DEFAULT 0 NOT NULL,
    more_pending boolean DEFAULT false NOT NULL,
    oldest_due timestamp with time zone,
    parked bigint DEFAULT 0 NOT NULL,
    more_parked boolean DEFAULT false NOT NULL,
    oldest_parked timestamp with time zone,
    problem text DEFAULT ''::text NOT NULL,
    count_error text DEFAULT ''::text NOT NULL,
    exposed_to text DEFAULT ''::text NOT NULL,
    revoke_sql text DEFAULT ''::text NOT NULL,
    admitted_at timestamp with time zone,
    read_before timestamp with time zone,
    held boolean DEFAULT false NOT NULL,
    second_reader text
)
WITH (fillfactor='50');

CREATE TABLE public.outcome_20270109 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270109 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270110 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270110 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270111 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270111 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270112 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270112 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270113 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270113 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270114 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270114 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270115 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270115 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270116 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270116 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270117 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270117 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270118 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270118 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270119 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270119 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270120 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270120 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270121 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270121 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270122 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270122 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270123 (
    id bigint NOT NULL,
    handler_id bigint,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    finished_at timestamp with time zone NOT NULL,
    claimed_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    claim_token uuid,
    replay_no integer DEFAULT 0 NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 0 NOT NULL,
    response_status integer DEFAULT 0 NOT NULL,
    duration interval,
    dup_of bigint,
    result text NOT NULL,
    ordering_key text,
    last_error text,
    late_after bigint,
    superseded_by bigint,
    response_body bytea,
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

ALTER TABLE ONLY public.outcome_20270123 REPLICA IDENTITY FULL;

CREATE TABLE public.partition_expiry (
    partition text NOT NULL,
    source_id bigint NOT NULL,
    again_at timestamp with time zone NOT NULL
);

CREATE TABLE public.quarantine (
    id bigint NOT NULL,
    numbers bigint[] NOT NULL,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    refused_for text NOT NULL,
    client text NOT NULL,
    method text NOT NULL,
    query text NOT NULL,
    headers bytea NOT NULL,
    sealed text,
    body bytea NOT NULL,
    different_from bigint[],
    difference bytea,
    held boolean DEFAULT false NOT NULL,
    passes boolean DEFAULT false NOT NULL
);

CREATE TABLE public.queue_gap (
    source_id bigint NOT NULL,
    part text NOT NULL,
    from_position bigint NOT NULL,
    to_position bigint NOT NULL,
    seen_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT queue_gap_check CHECK ((to_position > from_position))
);

CREATE TABLE public.queue_lease (
    source_id bigint NOT NULL,
    owner text NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    sole_consumer boolean DEFAULT false NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE public.queue_state (
    source_id bigint NOT NULL,
    counted_at timestamp with time zone,
    lag bigint DEFAULT 0 NOT NULL,
    oldest timestamp with time zone,
    problem text DEFAULT ''::text NOT NULL,
    count_error text DEFAULT ''::text NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE public.repair (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    replay_no integer NOT NULL,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    ended_at timestamp with time zone,
    claim_seq bigint DEFAULT 0 NOT NULL,
    result text,
    counted boolean DEFAULT false NOT NULL,
    announced boolean DEFAULT false NOT NULL,
    unanswered boolean DEFAULT false NOT NULL,
    review_at timestamp with time zone DEFAULT now(),
    broken_at timestamp with time zone,
    resend bigint[] DEFAULT '{}'::bigint[] NOT NULL,
    withheld_state bigint DEFAULT 0 NOT NULL,
    withheld_reason text DEFAULT ''::text NOT NULL,
    CONSTRAINT repair_result_check CHECK ((result = ANY (ARRAY['accepted'::text, 'failed'::text, 'withdrawn'::text, 'discarded'::text])))
);

CREATE TABLE public.sent_body (
    id bigint NOT NULL,
    handler_id bigint NOT NULL,
    hash bytea NOT NULL,
    source_id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    claim_seqs bigint[] NOT NULL,
    body bytea NOT NULL
);

CREATE UNLOGGED TABLE public.sequence_guard (
    one boolean DEFAULT true NOT NULL,
    writer xid,
    keep_numbers boolean DEFAULT false NOT NULL,
    CONSTRAINT sequence_guard_one_check CHECK (one)
);

CREATE TABLE public.sequence_jump (
    jumped_to bigint NOT NULL,
    jumped_from bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    reported boolean DEFAULT false NOT NULL
);

CREATE TABLE public.sequence_origin (
    one boolean DEFAULT true NOT NULL,
    writer xid,
    server_start timestamp with time zone NOT NULL,
    database_oid oid NOT NULL,
    system_id text,
    timeline text,
    stats_reset timestamp with time zone,
    CONSTRAINT sequence_origin_one_check CHECK (one)
);

CREATE TABLE public.session (
    hash bytea NOT NULL,
    token_id bigint NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    once boolean DEFAULT false NOT NULL
);

CREATE TABLE public.signed_backlog (
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    lost_at timestamp with time zone NOT NULL,
    destination bytea NOT NULL,
    gets_secret boolean NOT NULL,
    began_at timestamp with time zone,
    url_mac bytea
);

CREATE TABLE public.snapshot_version (
    one boolean DEFAULT true NOT NULL,
    version bigint NOT NULL,
    removed bigint DEFAULT 0 NOT NULL,
    installation text DEFAULT ''::text NOT NULL,
    CONSTRAINT snapshot_version_installation_check CHECK ((installation ~ '^([a-z][a-z0-9-]{0,31})?$'::text)),
    CONSTRAINT snapshot_version_one_check CHECK (one)
);

CREATE TABLE public.source (
    id bigint NOT NULL,
    name text NOT NULL,
    provider text NOT NULL,
    variant text DEFAULT ''::text NOT NULL,
    settings jsonb DEFAULT '{}'::jsonb NOT NULL,
    secrets text[] DEFAULT '{}'::text[] NOT NULL,
    body_limit bigint DEFAULT 0 NOT NULL,
    enabled boolean DEFAULT true NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    updated_at timestamp with time zone DEFAULT now() NOT NULL,
    deleted_at timestamp with time zone,
    secret_info jsonb DEFAULT '[]'::jsonb NOT NULL,
    silent_after interval DEFAULT '00:00:00'::interval NOT NULL,
    public_url text DEFAULT ''::text NOT NULL,
    answer_deadline interval DEFAULT '00:00:00'::interval NOT NULL,
    rate_limit double precision DEFAULT 0 NOT NULL,
    rate_burst integer DEFAULT 0 NOT NULL,
    networks cidr[] DEFAULT '{}'::cidr[] NOT NULL,
    access_keys text[] DEFAULT '{}'::text[] NOT NULL,
    access_info jsonb DEFAULT '[]'::jsonb NOT NULL,
    message_days integer DEFAULT 30 NOT NULL,
    outcome_days integer DEFAULT 30 NOT NULL,
    key_days integer DEFAULT 45 NOT NULL,
    version bigint DEFAULT 0 NOT NULL,
    queue text DEFAULT ''::text NOT NULL,
    credentials text,
    ignore_unrouted text[] DEFAULT '{}'::text[] NOT NULL,
    sealed_url text,
    owner text DEFAULT ''::text NOT NULL,
    api_key text,
    api_key_for text DEFAULT ''::text NOT NULL,
    api_config jsonb DEFAULT '{}'::jsonb NOT NULL,
    on_gap text DEFAULT 'report'::text NOT NULL,
    gap_types text[] DEFAULT '{}'::text[] NOT NULL,
    comparable_from timestamp with time zone,
    comparable_why text DEFAULT ''::text NOT NULL,
    query_in_id boolean DEFAULT false NOT NULL,
    ignore_different_bodies boolean DEFAULT false NOT NULL,
    lookup_keys text[] DEFAULT '{}'::text[] NOT NULL,
    tenant_key text DEFAULT ''::text NOT NULL,
    keep_path boolean DEFAULT false NOT NULL,
    safe_defaults boolean DEFAULT false NOT NULL,
    indexed_sheet_keys text[] DEFAULT '{}'::text[] NOT NULL,
    splits boolean GENERATED ALWAYS AS (COALESCE(((settings #> '{items,split}'::text[]) = 'true'::jsonb), ((provider = ANY (ARRAY['azure-event-grid'::text, 'gocardless'::text])) OR ((((((provider = 'adyen'::text) AND (variant = ''::text)) OR ((provider = 'adyen'::text) AND (variant = 'standard'::text))) OR ((provider = 'hubspot'::text) AND (variant = 'v3-events'::text))) OR ((provider = 'sf-express'::text) AND (variant = 'by-waybill'::text))) OR ((provider = 'twilio'::text) AND (variant = 'body-sha256'::text)))))) STORED NOT NULL,
    CONSTRAINT source_access_check CHECK ((cardinality(access_keys) = jsonb_array_length(access_info))),
    CONSTRAINT source_answer_deadline_check CHECK ((answer_deadline >= '00:00:00'::interval)),
    CONSTRAINT source_body_limit_check CHECK ((body_limit >= 0)),
    CONSTRAINT source_check CHECK (((outcome_days = 0) OR ((message_days >= 1) AND (message_days <= outcome_days)))),
    CONSTRAINT source_check1 CHECK (((key_days = 0) OR ((outcome_days >= 1) AND (outcome_days <= key_days)))),
    CONSTRAINT source_message_days_check CHECK ((message_days >= 0)),
    CONSTRAINT source_name_check CHECK ((name ~ '^[a-z0-9][a-z0-9_-]{0,62}$'::text)),
    CONSTRAINT source_on_gap_check CHECK ((on_gap = ANY (ARRAY['report'::text, 'store'::text]))),
    CONSTRAINT source_rate_burst_check CHECK ((rate_burst >= 0)),
    CONSTRAINT source_rate_limit_check CHECK ((rate_limit >= (0)::double precision)),
    CONSTRAINT source_silent_after_check CHECK ((silent_after >= '00:00:00'::interval))
);

ALTER TABLE public.source ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.source_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.source_traffic (
    source_id bigint NOT NULL,
    slot smallint NOT NULL,
    minute timestamp with time zone NOT NULL,
    accepted bigint NOT NULL,
    refused bigint NOT NULL,
    accepted_at timestamp with time zone
)
WITH (fillfactor='50');

CREATE TABLE public.spool (
    id text NOT NULL,
    used_at timestamp with time zone,
    owner text DEFAULT ''::text NOT NULL,
    lease_until timestamp with time zone DEFAULT '-infinity'::timestamp with time zone NOT NULL,
    location text DEFAULT ''::text NOT NULL,
    instance text DEFAULT ''::text NOT NULL,
    measured_at timestamp with time zone DEFAULT '1970-01-01 00:00:00+00'::timestamp with time zone NOT NULL,
    gained_at timestamp with time zone DEFAULT now() NOT NULL,
    files bigint DEFAULT 0 NOT NULL,
    requests bigint DEFAULT 0 NOT NULL,
    bytes bigint DEFAULT 0 NOT NULL,
    max_bytes bigint DEFAULT 0 NOT NULL,
    oldest_at timestamp with time zone,
    held_files bigint DEFAULT 0 NOT NULL,
    held_requests bigint DEFAULT 0 NOT NULL,
    error text DEFAULT ''::text NOT NULL,
    in_use boolean DEFAULT false NOT NULL
)
WITH (fillfactor='20');

CREATE TABLE public.spooled_ids (
    stored_at timestamp with time zone NOT NULL,
    first_id bigint NOT NULL,
    last_id bigint NOT NULL,
    oldest_at timestamp with time zone NOT NULL,
    messages bigint DEFAULT 0 NOT NULL
);

CREATE TABLE public.stale_key (
    handler_id bigint NOT NULL,
    source_id bigint NOT NULL,
    ordering_key text NOT NULL,
    id bigint NOT NULL,
    received_at timestamp with time zone NOT NULL,
    noted_at timestamp with time zone NOT NULL,
    due_at timestamp with time zone DEFAULT now() NOT NULL,
    given_up boolean DEFAULT false NOT NULL,
    by_provider boolean DEFAULT false NOT NULL,
    obstacle text DEFAULT ''::text NOT NULL
);

CREATE TABLE public.tally (
    source_id bigint NOT NULL,
    handler_id bigint NOT NULL,
    kind text NOT NULL,
    total bigint NOT NULL,
    first_at timestamp with time zone NOT NULL,
    last_at timestamp with time zone NOT NULL,
    in_a_row bigint DEFAULT 0 NOT NULL,
    taken bigint DEFAULT 0 NOT NULL,
    share real DEFAULT 0 NOT NULL,
    many_since timestamp with time zone,
    reason text DEFAULT ''::text NOT NULL,
    detail text DEFAULT ''::text NOT NULL,
    sample bigint DEFAULT 0 NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE public.tenant_pace (
    handler_id bigint NOT NULL,
    tenant text NOT NULL COLLATE pg_catalog."C",
    given_until timestamp with time zone NOT NULL,
    released_id bigint DEFAULT 0 NOT NULL
)
WITH (fillfactor='70', autovacuum_vacuum_scale_factor='0.02', autovacuum_vacuum_threshold='5000', autovacuum_vacuum_cost_delay='0');

CREATE TABLE public.token (
    id bigint NOT NULL,
    name text NOT NULL,
    hash bytea NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    revoked_at timestamp with time zone,
    role text DEFAULT 'read'::text NOT NULL,
    expires_at timestamp with time zone,
    sources text[] DEFAULT '{*}'::text[] NOT NULL,
    handlers text[] DEFAULT '{*}'::text[] NOT NULL,
    subject text,
    groups text[],
    CONSTRAINT token_handlers_check CHECK ((cardinality(handlers) > 0)),
    CONSTRAINT token_role_check CHECK (((role = ANY (ARRAY['read'::text, 'operate'::text, 'admin'::text])) OR ((role = 'pull'::text) AND (cardinality(handlers) = 1) AND (handlers <> '{*}'::text[])))),
    CONSTRAINT token_sources_check CHECK ((cardinality(sources) > 0))
);

ALTER TABLE public.token ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.token_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.traffic (
    minute timestamp with time zone NOT NULL,
    source_id bigint NOT NULL,
    handler_id bigint NOT NULL,
    accepted bigint DEFAULT 0 NOT NULL,
    refused bigint DEFAULT 0 NOT NULL,
    done bigint DEFAULT 0 NOT NULL,
    failed bigint DEFAULT 0 NOT NULL,
    parked bigint DEFAULT 0 NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE public.unregistered_path (
    path text NOT NULL,
    reason text NOT NULL,
    likelihood smallint NOT NULL,
    requests bigint NOT NULL,
    hours integer NOT NULL,
    first_at timestamp with time zone NOT NULL,
    last_at timestamp with time zone NOT NULL,
    method text NOT NULL,
    client text NOT NULL,
    network text NOT NULL,
    user_agent text NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE public.unrouted (
    id bigint NOT NULL,
    source_id bigint NOT NULL,
    message_type text NOT NULL,
    received_at timestamp with time zone NOT NULL
);

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270109 FOR VALUES FROM ('2027-01-09 00:00:00+00') TO ('2027-01-10 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270110 FOR VALUES FROM ('2027-01-10 00:00:00+00') TO ('2027-01-11 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270111 FOR VALUES FROM ('2027-01-11 00:00:00+00') TO ('2027-01-12 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270112 FOR VALUES FROM ('2027-01-12 00:00:00+00') TO ('2027-01-13 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270113 FOR VALUES FROM ('2027-01-13 00:00:00+00') TO ('2027-01-14 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270114 FOR VALUES FROM ('2027-01-14 00:00:00+00') TO ('2027-01-15 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270115 FOR VALUES FROM ('2027-01-15 00:00:00+00') TO ('2027-01-16 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270116 FOR VALUES FROM ('2027-01-16 00:00:00+00') TO ('2027-01-17 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270117 FOR VALUES FROM ('2027-01-17 00:00:00+00') TO ('2027-01-18 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270118 FOR VALUES FROM ('2027-01-18 00:00:00+00') TO ('2027-01-19 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270119 FOR VALUES FROM ('2027-01-19 00:00:00+00') TO ('2027-01-20 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270120 FOR VALUES FROM ('2027-01-20 00:00:00+00') TO ('2027-01-21 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270121 FOR VALUES FROM ('2027-01-21 00:00:00+00') TO ('2027-01-22 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270122 FOR VALUES FROM ('2027-01-22 00:00:00+00') TO ('2027-01-23 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270123 FOR VALUES FROM ('2027-01-23 00:00:00+00') TO ('2027-01-24 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270109 FOR VALUES FROM ('2027-01-09 00:00:00+00') TO ('2027-01-10 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270110 FOR VALUES FROM ('2027-01-10 00:00:00+00') TO ('2027-01-11 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270111 FOR VALUES FROM ('2027-01-11 00:00:00+00') TO ('2027-01-12 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270112 FOR VALUES FROM ('2027-01-12 00:00:00+00') TO ('2027-01-13 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270113 FOR VALUES FROM ('2027-01-13 00:00:00+00') TO ('2027-01-14 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270114 FOR VALUES FROM ('2027-01-14 00:00:00+00') TO ('2027-01-15 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270115 FOR VALUES FROM ('2027-01-15 00:00:00+00') TO ('2027-01-16 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270116 FOR VALUES FROM ('2027-01-16 00:00:00+00') TO ('2027-01-17 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270117 FOR VALUES FROM ('2027-01-17 00:00:00+00') TO ('2027-01-18 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270118 FOR VALUES FROM ('2027-01-18 00:00:00+00') TO ('2027-01-19 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270119 FOR VALUES FROM ('2027-01-19 00:00:00+00') TO ('2027-01-20 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270120 FOR VALUES FROM ('2027-01-20 00:00:00+00') TO ('2027-01-21 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270121 FOR VALUES FROM ('2027-01-21 00:00:00+00') TO ('2027-01-22 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270122 FOR VALUES FROM ('2027-01-22 00:00:00+00') TO ('2027-01-23 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270123 FOR VALUES FROM ('2027-01-23 00:00:00+00') TO ('2027-01-24 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270109 FOR VALUES FROM ('2027-01-09 00:00:00+00') TO ('2027-01-10 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270110 FOR VALUES FROM ('2027-01-10 00:00:00+00') TO ('2027-01-11 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270111 FOR VALUES FROM ('2027-01-11 00:00:00+00') TO ('2027-01-12 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270112 FOR VALUES FROM ('2027-01-12 00:00:00+00') TO ('2027-01-13 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270113 FOR VALUES FROM ('2027-01-13 00:00:00+00') TO ('2027-01-14 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270114 FOR VALUES FROM ('2027-01-14 00:00:00+00') TO ('2027-01-15 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270115 FOR VALUES FROM ('2027-01-15 00:00:00+00') TO ('2027-01-16 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270116 FOR VALUES FROM ('2027-01-16 00:00:00+00') TO ('2027-01-17 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270117 FOR VALUES FROM ('2027-01-17 00:00:00+00') TO ('2027-01-18 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270118 FOR VALUES FROM ('2027-01-18 00:00:00+00') TO ('2027-01-19 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270119 FOR VALUES FROM ('2027-01-19 00:00:00+00') TO ('2027-01-20 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270120 FOR VALUES FROM ('2027-01-20 00:00:00+00') TO ('2027-01-21 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270121 FOR VALUES FROM ('2027-01-21 00:00:00+00') TO ('2027-01-22 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270122 FOR VALUES FROM ('2027-01-22 00:00:00+00') TO ('2027-01-23 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270123 FOR VALUES FROM ('2027-01-23 00:00:00+00') TO ('2027-01-24 00:00:00+00');

INSERT INTO public.attempt_20270109 VALUES
	(63805428016287, 2, 2, '2027-01-09 11:44:48.511254+00', 63805428016289, 'd62dea19-ea14-4381-922b-9a147c09a3dc', 0, 0, false, 500, '00:00:00.002214', 'status', 'answered 500', 'vm-2891-97cc802c', '\x', false, '{"short": "answered 500"}'),
	(63805428016287, 2, 2, '2027-01-09 11:44:54.453164+00', 63805428016290, '4c3c48cf-56a0-40d8-974e-1228defa96fb', 0, 1, false, 500, '00:00:00.001214', 'status', 'answered 500', 'vm-2891-97cc802c', '\x', true, '{"short": "answered 500"}'),
	(63805428016287, 2, 2, '2027-01-09 11:44:54.468237+00', 63805428016292, 'd75649f8-8dd8-43e9-b4d0-3d2c1c79dfd6', 0, 1, false, 500, '00:00:00.001073', 'status', 'answered 500', 'vm-2891-97cc802c', '\x', false, '{"short": "answered 500"}'),
	(63805428016290, 3, 3, '2027-01-09 11:44:54.659292+00', 63805428016294, '751b03e7-85c4-4e91-85a4-fe70a2ad8424', 0, 0, false, 500, '00:00:00.001377', 'status', 'answered 500', 'vm-2891-97cc802c', '\x', false, '{"short": "answered 500"}');

INSERT INTO public.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2027-01-09 11:43:47.422597+00', 'command line as root', NULL, 'token.create', 'setup-wdpfab', NULL, NULL, NULL, '', '', NULL, '{"role": "admin", "sources": ["*"], "handlers": ["*"]}', NULL),
	(2, '2027-01-09 11:43:47.554171+00', 'inboxd setup', NULL, 'handler.create', 'alerts', NULL, 1, NULL, '', 'applied for the owner inboxd setup', NULL, '{"url": "http://127.0.0.1:29000/alerts", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** 66rg4eoypb (new)"], "sources": ["inboxd"], "timeout": "30s", "ordering": "none", "body_form": "item", "incidents": true, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": false, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": false, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(3, '2027-01-09 11:43:47.554171+00', 'inboxd setup', NULL, 'owner.set', 'inboxd setup', NULL, NULL, NULL, '', 'applied for the owner inboxd setup', NULL, '{"sources": [], "handlers": ["alerts"]}', NULL),
	(4, '2027-01-09 11:43:48.606913+00', 'setup-wdpfab', 1, 'source.create', 'shops', 2, NULL, NULL, '', 'applied for the owner ', NULL, '{"queue": "", "on_gap": "report", "api_key": "", "enabled": true, "secrets": ["*** b37htcnqkz (new)"], "variant": "", "key_days": 45, "networks": [], "provider": "woocommerce", "settings": {}, "gap_types": [], "keep_path": false, "api_config": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "tenant_key": "{header:X-WC-Webhook-Source}", "access_keys": ["path token (new)"], "credentials": [], "lookup_keys": [], "message_days": 30, "outcome_days": 30, "silent_after": "0s", "answer_deadline": "0s", "ignore_unrouted": [], "ignore_different_bodies": false}', NULL),
	(5, '2027-01-09 11:43:48.606913+00', 'setup-wdpfab', 1, 'handler.create', 'shops', NULL, 2, NULL, '', '', NULL, '{"url": "http://127.0.0.1:29000/shops", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** 7kfqs6ycct (new)"], "sources": ["shops"], "timeout": "30s", "ordering": "key", "body_form": "provider", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": true, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(6, '2027-01-09 11:43:48.876976+00', 'setup-wdpfab', 1, 'source.create', 'stripe', 3, NULL, NULL, '', 'applied for the owner ', NULL, '{"queue": "", "on_gap": "report", "api_key": "", "enabled": true, "secrets": ["*** k2lz2t74jt (new)"], "variant": "by-payment", "key_days": 45, "networks": [], "provider": "stripe", "settings": {"duplicate": {"without": ["json:pending_webhooks"], "own_message": true}}, "gap_types": [], "keep_path": false, "api_config": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "tenant_key": "{json:account}", "access_keys": [], "credentials": [], "lookup_keys": [], "message_days": 30, "outcome_days": 30, "silent_after": "0s", "answer_deadline": "0s", "ignore_unrouted": [], "ignore_different_bodies": false}', NULL),
	(7, '2027-01-09 11:43:48.876976+00', 'setup-wdpfab', 1, 'handler.create', 'stripe', NULL, 3, NULL, '', '', NULL, '{"url": "http://127.0.0.1:29000/stripe", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** njqh2neoqz (new)"], "sources": ["stripe"], "timeout": "30s", "ordering": "key", "body_form": "provider", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": true, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(8, '2027-01-09 11:43:49.097747+00', 'setup-wdpfab', 1, 'source.create', 'billing', 4, NULL, NULL, '', 'applied for the owner ', NULL, '{"queue": "", "on_gap": "report", "api_key": "", "enabled": true, "secrets": ["*** pgcb6thbvj (new)"], "variant": "by-payment", "key_days": 45, "networks": [], "provider": "stripe", "settings": {"duplicate": {"without": ["json:pending_webhooks"], "own_message": true}}, "gap_types": [], "keep_path": false, "api_config": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "tenant_key": "{json:account}", "access_keys": [], "credentials": [], "lookup_keys": [], "message_days": 30, "outcome_days": 30, "silent_after": "0s", "answer_deadline": "0s", "ignore_unrouted": [], "ignore_different_bodies": false}', NULL),
	(9, '2027-01-09 11:43:49.097747+00', 'setup-wdpfab', 1, 'handler.create', 'billing', NULL, 4, NULL, '', '', NULL, '{"url": "http://127.0.0.1:29000/billing", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** 7xmvkyb2qr (new)"], "sources": ["billing"], "timeout": "30s", "ordering": "key", "body_form": "provider", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": true, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(10, '2027-01-09 11:43:49.322732+00', 'setup-wdpfab', 1, 'handler.change', 'billing', NULL, 4, NULL, '', '', '{"url": "http://127.0.0.1:29000/billing", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** 7xmvkyb2qr"], "sources": ["billing"], "timeout": "30s", "ordering": "key", "body_form": "provider", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": true, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', '{"url": "http://127.0.0.1:29000/billing", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** 7xmvkyb2qr"], "sources": ["billing"], "timeout": "30s", "ordering": "key", "body_form": "provider", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 1, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": true, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(11, '2027-01-09 11:43:49.714433+00', 'setup-wdpfab', 1, 'source.create', 'batches', 5, NULL, NULL, '', '', NULL, '{"queue": "", "on_gap": "report", "api_key": "", "enabled": true, "secrets": ["*** wauplyg4rl (new)"], "variant": "by-resource", "key_days": 45, "networks": [], "provider": "gocardless", "settings": {}, "gap_types": [], "keep_path": false, "api_config": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "tenant_key": "", "access_keys": [], "credentials": [], "lookup_keys": [], "message_days": 30, "outcome_days": 30, "silent_after": "0s", "answer_deadline": "0s", "ignore_unrouted": [], "ignore_different_bodies": false}', NULL),
	(12, '2027-01-09 11:43:50.030107+00', 'setup-wdpfab', 1, 'handler.create', 'batches', NULL, 5, NULL, '', '', NULL, '{"url": "http://127.0.0.1:29000/batches", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** zlyo7nbzuk (new)"], "sources": ["batches"], "timeout": "30s", "ordering": "key", "body_form": "provider", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": false, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(13, '2027-01-09 11:44:04.890119+00', 'inboxd', NULL, 'delivery.replay', '63805428016280.4', 4, 4, 63805428016280, 'repair: the handler has accepted an older event after this state', '', NULL, '{"status": "WAITING", "replay_no": 1}', NULL),
	(14, '2027-01-09 11:44:25.111684+00', 'inboxd', NULL, 'delivery.replay', '63805428016283.4', 4, 4, 63805428016283, 'repair: the handler has accepted an older event after this state', '', NULL, '{"status": "WAITING", "replay_no": 1}', NULL),
	(15, '2027-01-09 11:44:25.178047+00', 'inboxd', NULL, 'delivery.discard', '63805428016283.4', 4, 4, 63805428016283, 'the repair failed: answered 500', '', NULL, '{"status": "DONE", "replay_no": 1}', NULL),
	(16, '2027-01-09 11:44:45.236679+00', 'inboxd', NULL, 'delivery.replay', '63805428016283.4', 4, 4, 63805428016283, 'repair: the handler has accepted an older event after this state', '', NULL, '{"status": "WAITING", "replay_no": 2}', NULL),
	(17, '2027-01-09 11:44:45.360005+00', 'setup-wdpfab', 1, 'handler.change', 'billing', NULL, 4, NULL, '', '', '{"url": "http://127.0.0.1:29000/billing", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** 7xmvkyb2qr"], "sources": ["billing"], "timeout": "30s", "ordering": "key", "body_form": "provider", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 1, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": true, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', '{"url": "http://127.0.0.1:29000/billing", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": true, "max_age": "0s", "secrets": ["*** 7xmvkyb2qr"], "sources": ["billing"], "timeout": "30s", "ordering": "key", "body_form": "provider", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 1, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": true, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(18, '2027-01-09 11:44:54.459192+00', 'inboxd', NULL, 'delivery.pass', '63805428016287.2', 2, 2, 63805428016287, 'passed by message 63805428016288, which the handler accepted; it is still retried', '', NULL, NULL, NULL),
	(19, '2027-01-09 11:44:54.544565+00', 'setup-wdpfab', 1, 'handler.change', 'shops', NULL, 2, NULL, '', '', '{"url": "http://127.0.0.1:29000/shops", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** 7kfqs6ycct"], "sources": ["shops"], "timeout": "30s", "ordering": "key", "body_form": "provider", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": true, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', '{"url": "http://127.0.0.1:29000/shops", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": true, "max_age": "0s", "secrets": ["*** 7kfqs6ycct"], "sources": ["shops"], "timeout": "30s", "ordering": "key", "body_form": "provider", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": true, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(20, '2027-01-09 11:44:54.689116+00', 'setup-wdpfab', 1, 'handler.change', 'stripe', NULL, 3, NULL, '', '', '{"url": "http://127.0.0.1:29000/stripe", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** njqh2neoqz"], "sources": ["stripe"], "timeout": "30s", "ordering": "key", "body_form": "provider", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": true, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', '{"url": "http://127.0.0.1:29000/stripe", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": true, "max_age": "0s", "secrets": ["*** njqh2neoqz"], "sources": ["stripe"], "timeout": "30s", "ordering": "key", "body_form": "provider", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": true, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "repair_states": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL);

INSERT INTO public.copy_hold VALUES
	(true, '', '849');

INSERT INTO public.delivery VALUES
	(63805428016283, 4, 4, '2027-01-09 11:44:15.149845+00', '2027-01-09 11:44:45.236679+00', NULL, NULL, 63805428016286, NULL, 0, 0, 2, 'PENDING', NULL, 'sub_2', NULL, NULL, NULL, NULL, NULL, NULL, NULL, false, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-09 11:44:45.236679+00', NULL, true),
	(63805428016287, 2, 2, '2027-01-09 11:44:48.503465+00', '2027-01-09 11:45:04.83447+00', NULL, NULL, 63805428016292, NULL, 2, 36, 0, 'FAILED', NULL, 'order/57tenant=https://north.example/', 'answered 500', 'status', 500, NULL, NULL, NULL, NULL, NULL, '2027-01-09 11:44:48.511254+00', '2027-01-09 11:44:54.468237+00', NULL, NULL, NULL, 'rejected', NULL, 1, NULL, NULL, NULL, NULL),
	(63805428016290, 3, 3, '2027-01-09 11:44:54.629782+00', '2027-01-09 11:44:59.958669+00', NULL, NULL, 63805428016294, NULL, 1, 36, 0, 'FAILED', NULL, 'pi_1', 'answered 500', 'status', 500, NULL, NULL, NULL, NULL, NULL, '2027-01-09 11:44:54.659292+00', '2027-01-09 11:44:54.659292+00', NULL, NULL, NULL, 'rejected', NULL, 1, NULL, NULL, NULL, NULL),
	(63805428016291, 2, 2, '2027-01-09 11:44:57.736937+00', 'infinity', NULL, NULL, 0, NULL, 0, 36, 0, 'WAITING', NULL, 'order/57tenant=https://north.example/', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63805428016292, 3, 3, '2027-01-09 11:44:57.749807+00', 'infinity', NULL, NULL, 0, NULL, 0, 36, 0, 'WAITING', NULL, 'pi_1', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63805428016293, 4, 4, '2027-01-09 11:44:57.762102+00', 'infinity', NULL, NULL, 0, NULL, 0, 36, 0, 'WAITING', NULL, 'sub_2', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);

INSERT INTO public.goose_db_version VALUES
	(1, 0, true, '2027-01-09 11:43:45.51836'),
	(2, 1, true, '2027-01-09 11:43:45.541574'),
	(3, 2, true, '2027-01-09 11:43:45.804006'),
	(4, 3, true, '2027-01-09 11:43:45.830151'),
	(5, 4, true, '2027-01-09 11:43:45.849635'),
	(6, 5, true, '2027-01-09 11:43:45.868235'),
	(7, 6, true, '2027-01-09 11:43:45.88106'),
	(8, 7, true, '2027-01-09 11:43:45.892835'),
	(9, 8, true, '2027-01-09 11:43:45.914854'),
	(10, 9, true, '2027-01-09 11:43:45.924808'),
	(11, 10, true, '2027-01-09 11:43:45.941727'),
	(12, 11, true, '2027-01-09 11:43:45.973549'),
	(13, 13, true, '2027-01-09 11:43:45.981959'),
	(14, 15, true, '2027-01-09 11:43:45.992822'),
	(15, 16, true, '2027-01-09 11:43:46.012128'),
	(16, 17, true, '2027-01-09 11:43:46.024123'),
	(17, 18, true, '2027-01-09 11:43:46.029097'),
	(18, 19, true, '2027-01-09 11:43:46.049936'),
	(19, 21, true, '2027-01-09 11:43:46.068934'),
	(20, 22, true, '2027-01-09 11:43:46.075037'),
	(21, 25, true, '2027-01-09 11:43:46.086191'),
	(22, 27, true, '2027-01-09 11:43:46.09884'),
	(23, 28, true, '2027-01-09 11:43:46.115323'),
	(24, 29, true, '2027-01-09 11:43:46.134643'),
	(25, 30, true, '2027-01-09 11:43:46.144713'),
	(26, 31, true, '2027-01-09 11:43:46.155798'),
	(27, 32, true, '2027-01-09 11:43:46.165686'),
	(28, 33, true, '2027-01-09 11:43:46.183719'),
	(29, 34, true, '2027-01-09 11:43:46.188892'),
	(30, 35, true, '2027-01-09 11:43:46.198912'),
	(31, 36, true, '2027-01-09 11:43:46.218415'),
	(32, 37, true, '2027-01-09 11:43:46.237335'),
	(33, 38, true, '2027-01-09 11:43:46.241596'),
	(34, 39, true, '2027-01-09 11:43:46.248777'),
	(35, 40, true, '2027-01-09 11:43:46.27061'),
	(36, 41, true, '2027-01-09 11:43:46.278903'),
	(37, 42, true, '2027-01-09 11:43:46.282891'),
	(38, 43, true, '2027-01-09 11:43:46.299053'),
	(39, 44, true, '2027-01-09 11:43:46.305589'),
	(40, 45, true, '2027-01-09 11:43:46.321003'),
	(41, 46, true, '2027-01-09 11:43:46.341679'),
	(42, 47, true, '2027-01-09 11:43:46.354996'),
	(43, 48, true, '2027-01-09 11:43:46.388295'),
	(44, 49, true, '2027-01-09 11:43:46.400755'),
	(45, 50, true, '2027-01-09 11:43:46.409238'),
	(46, 51, true, '2027-01-09 11:43:46.4341'),
	(47, 52, true, '2027-01-09 11:43:46.443689'),
	(48, 53, true, '2027-01-09 11:43:46.451969'),
	(49, 54, true, '2027-01-09 11:43:46.467986'),
	(50, 55, true, '2027-01-09 11:43:46.472332'),
	(51, 56, true, '2027-01-09 11:43:46.496658'),
	(52, 57, true, '2027-01-09 11:43:46.504871'),
	(53, 58, true, '2027-01-09 11:43:46.519956'),
	(54, 59, true, '2027-01-09 11:43:46.528687'),
	(55, 60, true, '2027-01-09 11:43:46.537421'),
	(56, 61, true, '2027-01-09 11:43:46.562521'),
	(57, 62, true, '2027-01-09 11:43:46.569616'),
	(58, 63, true, '2027-01-09 11:43:46.589618'),
	(59, 64, true, '2027-01-09 11:43:46.605461'),
	(60, 65, true, '2027-01-09 11:43:46.637449'),
	(61, 66, true, '2027-01-09 11:43:46.643586'),
	(62, 67, true, '2027-01-09 11:43:46.648579'),
	(63, 68, true, '2027-01-09 11:43:46.668457'),
	(64, 69, true, '2027-01-09 11:43:46.673243'),
	(65, 70, true, '2027-01-09 11:43:46.680435'),
	(66, 71, true, '2027-01-09 11:43:46.69097'),
	(67, 72, true, '2027-01-09 11:43:46.702899'),
	(68, 73, true, '2027-01-09 11:43:46.712003'),
	(69, 74, true, '2027-01-09 11:43:46.723128'),
	(70, 75, true, '2027-01-09 11:43:46.737282'),
	(71, 76, true, '2027-01-09 11:43:46.740275'),
	(72, 77, true, '2027-01-09 11:43:46.783489'),
	(73, 78, true, '2027-01-09 11:43:46.79807'),
	(74, 79, true, '2027-01-09 11:43:46.813025'),
	(75, 80, true, '2027-01-09 11:43:46.82704'),
	(76, 81, true, '2027-01-09 11:43:46.849159'),
	(77, 82, true, '2027-01-09 11:43:46.862832'),
	(78, 83, true, '2027-01-09 11:43:46.885501'),
	(79, 84, true, '2027-01-09 11:43:46.896293'),
	(80, 85, true, '2027-01-09 11:43:46.912541'),
	(81, 86, true, '2027-01-09 11:43:46.926599'),
	(82, 87, true, '2027-01-09 11:43:46.945839'),
	(83, 88, true, '2027-01-09 11:43:46.960038'),
	(84, 89, true, '2027-01-09 11:43:46.989724'),
	(85, 90, true, '2027-01-09 11:43:46.998236'),
	(86, 91, true, '2027-01-09 11:43:47.01107'),
	(87, 92, true, '2027-01-09 11:43:47.025719'),
	(88, 93, true, '2027-01-09 11:43:47.044907'),
	(89, 94, true, '2027-01-09 11:43:47.053815'),
	(90, 95, true, '2027-01-09 11:43:47.10528'),
	(91, 96, true, '2027-01-09 11:43:47.157543'),
	(92, 97, true, '2027-01-09 11:43:47.170999'),
	(93, 98, true, '2027-01-09 11:43:47.189279'),
	(94, 99, true, '2027-01-09 11:43:47.225088'),
	(95, 100, true, '2027-01-09 11:43:47.24147');

INSERT INTO public.handler OVERRIDING SYSTEM VALUE VALUES
	(4, 'billing', 'http://127.0.0.1:29000/billing', '{billing}', '{*}', '{sealed:v1:first:2ufhmbS+/QXo3yrPHaOqA67yv3EZpA8DBrHt19KGL7Tzn5+nqNF35+iipalUc/L1TiPMDGG60phsGdcKlMmEzXiDUr8Yt9rpX3aj40V5}', 1, '00:00:30', 36, '00:00:05', '01:00:00', '{}', true, '2027-01-09 11:43:49.097747+00', '2027-01-09 11:44:45.360005+00', NULL, '[{"id": "7xmvkyb2qr", "added_at": "2027-01-09T11:43:49.097747Z"}]', NULL, 'ignore', '', 10, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'key', 'skip', 15, '', '', NULL, false, '', '', '', true, '', false, '00:00:00', false, false, '00:00:00', false, 0, 0, true, true, false, NULL, '00:00:05', true, 0, 'provider', true, true),
	(1, 'alerts', 'http://127.0.0.1:29000/alerts', '{inboxd}', '{*}', '{sealed:v1:first:XYNmh/nlbw2hmw/cvSbCNyWvq/Al9kVV+Q3y1UZ/sthyLXoMvUCIo3Rlo4V6AxbA8ZuQgw5HVHhtxmR0V9mL4Fd/RMX9YL2gWDFZtB90}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', false, '2027-01-09 11:43:47.554171+00', '2027-01-09 11:43:47.554171+00', NULL, '[{"id": "66rg4eoypb", "added_at": "2027-01-09T11:43:47.554171Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 4, '', '', NULL, false, 'inboxd setup', '', '', false, '', true, '00:00:00', false, false, '00:00:00', false, 0, 0, false, false, false, NULL, '00:00:45', false, 0, 'item', true, true),
	(5, 'batches', 'func:(upgrade)func:(upgrade)func:(upgrade)func:(upgrade)func:(upgrade)func:(upgrade)http://127.0.0.1:29000/batches', '{batches}', '{*}', '{sealed:v1:first:cRduJmx9MErUOoUB+xtGQud7PX2KmG8RUSMKk7/ymsFT0QbofPvymrMDkp8k0V93PXlGJdbQeSHX+bmoM167M7duGQmoWU3YRnv4FIpq}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', false, '2027-01-09 11:43:50.030107+00', '2027-01-09 11:43:50.030107+00', NULL, '[{"id": "zlyo7nbzuk", "added_at": "2027-01-09T11:43:50.030107Z"}]', NULL, 'ignore', '', 10, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'key', 'skip', 14, '', '', NULL, false, '', '', '', false, '', false, '00:00:00', false, false, '00:00:00', false, 0, 0, true, true, false, NULL, '00:00:05', false, 0, 'provider', true, true),
	(2, 'shops', 'http://127.0.0.1:29000/shops', '{shops}', '{*}', '{sealed:v1:first:B434RLHVMFFTOL/cnsjNeWbNXLSMBfpG/dbeS4tG4AKApIDpB93u7M6AEeFVs3D+rFPacBZHU8Cr2d/eT2/MiE45nObOozJswiCDMzAC}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', true, '2027-01-09 11:43:48.606913+00', '2027-01-09 11:44:54.544565+00', NULL, '[{"id": "7kfqs6ycct", "added_at": "2027-01-09T11:43:48.606913Z"}]', NULL, 'ignore', '', 10, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'key', 'skip', 16, '', '', NULL, false, '', '', '', true, '', false, '00:00:00', false, false, '00:00:00', false, 0, 0, true, true, false, NULL, '00:00:05', true, 0, 'provider', true, true),
	(3, 'stripe', 'http://127.0.0.1:29000/stripe', '{stripe}', '{*}', '{sealed:v1:first:EdBTdYoCRYYAKjm5QWtg5evGUzMuB65n82DlgB6ecU9Oy8wadY4Axa8YzCkCmsWpKsl2JRitNRBE51L1hTKm29Kw9O8TlzoRyjgQghU1}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', true, '2027-01-09 11:43:48.876976+00', '2027-01-09 11:44:54.689116+00', NULL, '[{"id": "njqh2neoqz", "added_at": "2027-01-09T11:43:48.876976Z"}]', NULL, 'ignore', '', 10, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'key', 'skip', 17, '', '', NULL, false, '', '', '', true, '', false, '00:00:00', false, false, '00:00:00', false, 0, 0, true, true, false, NULL, '00:00:05', true, 0, 'provider', true, true);

INSERT INTO public.handler_activity VALUES
	(1, '2027-01-09 11:44:18.264605+00', '2027-01-09 11:44:18.264605+00', NULL, '+', false),
	(4, '2027-01-09 11:44:53.268727+00', '2027-01-09 11:44:53.268727+00', NULL, '++++++', false),
	(2, '2027-01-09 11:44:58.270458+00', '2027-01-09 11:44:58.270458+00', '2027-01-09 11:44:58.270458+00', '+-r+r', false),
	(3, '2027-01-09 11:44:58.270458+00', '2027-01-09 11:44:58.270458+00', '2027-01-09 11:44:58.270458+00', '+-', false);

INSERT INTO public.health VALUES
	(0, 5, 'idle', '2027-01-09 11:43:59.825305+00', NULL, 0, NULL, '', NULL),
	(4, 0, 'healthy', '2027-01-09 11:43:59.825305+00', NULL, 0, NULL, '', NULL),
	(5, 0, 'idle', '2027-01-09 11:43:59.825305+00', NULL, 0, NULL, '', NULL),
	(0, 1, 'healthy', '2027-01-09 11:44:19.957633+00', NULL, 0, NULL, '', NULL),
	(0, 4, 'paused', '2027-01-09 11:44:50.119329+00', NULL, 0, NULL, '', NULL),
	(2, 0, 'healthy', '2027-01-09 11:44:50.119329+00', NULL, 0, NULL, '', NULL),
	(0, 2, 'paused', '2027-01-09 11:45:00.165343+00', NULL, 0, NULL, '', NULL),
	(0, 3, 'paused', '2027-01-09 11:45:00.165343+00', NULL, 0, NULL, '', NULL),
	(3, 0, 'healthy', '2027-01-09 11:45:00.165343+00', NULL, 0, NULL, '', NULL);

INSERT INTO public.inbox_key VALUES
	(4, 'evt_1', 63805428016280, '2027-01-09 11:43:53.24407+00', '\x79d31e7499bf2ec4cc88ceaa33ae35e6', NULL, NULL, NULL, '\x', NULL),
	(4, 'evt_2', 63805428016281, '2027-01-09 11:43:53.407587+00', '\x2f75d328b393a0ffaec0851b58602303', NULL, NULL, NULL, '\x', NULL),
	(1, 'handler.repaired/63805428016280.4/1', 63805428016282, '2027-01-09 11:44:15.0268+00', '\xa1230cf26a1e741b29a8918654cbe20f', NULL, NULL, NULL, '\x', NULL),
	(4, 'evt_3', 63805428016283, '2027-01-09 11:44:15.149845+00', '\xdbdf0d5861d020c2ea4c916346b50836', NULL, NULL, NULL, '\x', NULL),
	(4, 'evt_4', 63805428016284, '2027-01-09 11:44:15.190964+00', '\x3ce1a603c59e1229ab81cdf809d38dec', NULL, NULL, NULL, '\x', NULL),
	(4, 'evt_5', 63805428016285, '2027-01-09 11:44:25.24767+00', '\x5e6eb788156d209afb455cdd8a9e0aeb', NULL, NULL, NULL, '\x', NULL),
	(2, 'fields:64087c75dc266698041f2ccf16131aef6739c687a24d443c2e530c608c09f569', 63805428016286, '2027-01-09 11:44:48.455133+00', '\xa43ff419d9da066272c124448f2510a6', NULL, NULL, NULL, '\x', '\xff27b643aaa68f120e2da59a'),
	(2, 'fields:b58e6f64caa0aff5870b428f18e20958009986130e3c4060e5ac0694b2fe3b38', 63805428016287, '2027-01-09 11:44:48.503465+00', '\x941da7e770df0651b1c371e3ad015324', NULL, NULL, NULL, '\x', '\xff27b643aaa68f120e2da59a'),
	(2, 'fields:752d52f2a5da8a6e05ca6c8e18944699065230f2e0da2612c286cc2e479e431e', 63805428016288, '2027-01-09 11:44:48.548583+00', '\xeb61ddaad47573768ede45db013c4e78', NULL, NULL, NULL, '\x', '\xff27b643aaa68f120e2da59a'),
	(3, 'evt_1', 63805428016289, '2027-01-09 11:44:54.6033+00', '\xd986b6b9a043d62d3a4d966bb496c52b', NULL, NULL, NULL, '\x', NULL),
	(3, 'evt_2', 63805428016290, '2027-01-09 11:44:54.629782+00', '\x7e272d55fd73bb226facc7dc44ee0a0e', NULL, NULL, NULL, '\x', NULL),
	(2, 'fields:ed3c271c66978e7bab11336c5821bec7a4d769ad6338f4dbff82c42d326410f4', 63805428016291, '2027-01-09 11:44:57.736937+00', '\x8f5fd61d6a520ca93e689e1cadb4c860', NULL, NULL, NULL, '\x', '\xff27b643aaa68f120e2da59a'),
	(3, 'evt_3', 63805428016292, '2027-01-09 11:44:57.749807+00', '\xb88dcd3ab232512444076d4591440f1b', NULL, NULL, NULL, '\x', NULL),
	(4, 'evt_6', 63805428016293, '2027-01-09 11:44:57.762102+00', '\x6c9e3f7d30463e34357976f0b45e1da0', NULL, NULL, NULL, '\x', NULL);

INSERT INTO public.inbox_message_20270109 VALUES
	(63805428016280, '2027-01-09 11:43:53.24407+00', 4, 'evt_1', 'customer.subscription.updated', '2027-01-09 11:42:42+00', NULL, 'sub_1', 'application/json', '\x3a7365637265743a207067636236746862766a0d0a5374726970652d5369676e61747572653a20743d313739393439353033332c76313d613761393135363564393566303233666237383564333966393439333131663936656461623736613234326538636563656565623630376238636662626330330d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a', '\x7b226964223a20226576745f31222c20226f626a656374223a20226576656e74222c20226e223a20312c202274797065223a2022637573746f6d65722e737562736372697074696f6e2e75706461746564222c202263726561746564223a20313739393439343936322c202264617461223a207b226f626a656374223a207b226964223a20227375625f31222c20226f626a656374223a2022737562736372697074696f6e222c2022637573746f6d6572223a20226375735f31222c2022737461747573223a2022616374697665227d7d7d', NULL, NULL),
	(63805428016281, '2027-01-09 11:43:53.407587+00', 4, 'evt_2', 'customer.subscription.created', '2027-01-09 11:42:41+00', NULL, 'sub_1', 'application/json', '\x3a7365637265743a207067636236746862766a0d0a5374726970652d5369676e61747572653a20743d313739393439353033332c76313d353164653730623163313866653662363964386230643035643738316635393366613036626338393937396631643136633066366362393232323862396137320d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a', '\x7b226964223a20226576745f32222c20226f626a656374223a20226576656e74222c20226e223a20322c202274797065223a2022637573746f6d65722e737562736372697074696f6e2e63726561746564222c202263726561746564223a20313739393439343936312c202264617461223a207b226f626a656374223a207b226964223a20227375625f31222c20226f626a656374223a2022737562736372697074696f6e222c2022637573746f6d6572223a20226375735f31222c2022737461747573223a2022696e636f6d706c657465227d7d7d', NULL, NULL),
	(63805428016282, '2027-01-09 11:44:15.0268+00', 1, 'handler.repaired/63805428016280.4/1', 'handler.repaired', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a2268616e646c65722e72657061697265642f36333830353432383031363238302e342f31222c2274797065223a2268616e646c65722e7265706169726564222c226174223a22323032372d30312d30395431313a34343a31352e303236385a222c2274657874223a225468652068616e646c65722062696c6c696e672068616420616363657074656420616e206f6c646572206576656e74206166746572206d6573736167652036333830353432383031363238302c20776869636820697320746865206e6577657374207374617465206f6620697473206f626a6563742e20696e626f7864206861732073656e742074686174206d65737361676520616761696e2e20416e20617070207468617420736b697073206b6e6f776e206576656e74204944732069676e6f7265732074686973207265706169722c20736f20636865636b2074686174206f626a65637420696e20796f7572206170702e204675727468657220726570616972732073656e64206e6f206e6f7469636520666f722061207765656b2e222c2268616e646c6572223a2262696c6c696e67222c22686f7374223a223132372e302e302e313a3239303030222c2264656c69766572696573223a5b2236333830353432383031363238302e34225d7d', NULL, NULL),
	(63805428016283, '2027-01-09 11:44:15.149845+00', 4, 'evt_3', 'customer.subscription.updated', '2027-01-09 11:42:42+00', NULL, 'sub_2', 'application/json', '\x3a7365637265743a207067636236746862766a0d0a5374726970652d5369676e61747572653a20743d313739393439353035352c76313d663365656637323134303931396639363930626632346663663730393237636238303864333865343637623034393436666262313231313761643236323630340d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a', '\x7b226964223a20226576745f33222c20226f626a656374223a20226576656e74222c20226e223a20332c202274797065223a2022637573746f6d65722e737562736372697074696f6e2e75706461746564222c202263726561746564223a20313739393439343936322c202264617461223a207b226f626a656374223a207b226964223a20227375625f32222c20226f626a656374223a2022737562736372697074696f6e222c2022637573746f6d6572223a20226375735f32222c2022737461747573223a2022616374697665227d7d7d', NULL, NULL),
	(63805428016284, '2027-01-09 11:44:15.190964+00', 4, 'evt_4', 'customer.subscription.created', '2027-01-09 11:42:41+00', NULL, 'sub_2', 'application/json', '\x3a7365637265743a207067636236746862766a0d0a5374726970652d5369676e61747572653a20743d313739393439353035352c76313d643235383531303262656137363335366533383539663634626463663434326438336436623364613836393932383962643438346363396262363233343331360d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a', '\x7b226964223a20226576745f34222c20226f626a656374223a20226576656e74222c20226e223a20342c202274797065223a2022637573746f6d65722e737562736372697074696f6e2e63726561746564222c202263726561746564223a20313739393439343936312c202264617461223a207b226f626a656374223a207b226964223a20227375625f32222c20226f626a656374223a2022737562736372697074696f6e222c2022637573746f6d6572223a20226375735f32222c2022737461747573223a2022696e636f6d706c657465227d7d7d', NULL, NULL),
	(63805428016285, '2027-01-09 11:44:25.24767+00', 4, 'evt_5', 'customer.subscription.created', '2027-01-09 11:42:41+00', NULL, 'sub_3', 'application/json', '\x3a7365637265743a207067636236746862766a0d0a5374726970652d5369676e61747572653a20743d313739393439353036352c76313d336339366162363937376133323164353062653763643632656364663830343039653333646364303633386439346339373030383632373734373138663832620d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a', '\x7b226964223a20226576745f35222c20226f626a656374223a20226576656e74222c20226e223a20352c202274797065223a2022637573746f6d65722e737562736372697074696f6e2e63726561746564222c202263726561746564223a20313739393439343936312c202264617461223a207b226f626a656374223a207b226964223a20227375625f33222c20226f626a656374223a2022737562736372697074696f6e222c2022637573746f6d6572223a20226375735f33222c2022737461747573223a2022616374697665227d7d7d', NULL, NULL),
	(63805428016286, '2027-01-09 11:44:48.455133+00', 2, 'fields:64087c75dc266698041f2ccf16131aef6739c687a24d443c2e530c608c09f569', 'order.updated', '2026-12-27 12:00:01+00', NULL, 'order/57', 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a3a7365637265743a206233376874636e716b7a0d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a582d57632d576562686f6f6b2d44656c69766572792d49643a20310d0a582d57632d576562686f6f6b2d49643a20310d0a582d57632d576562686f6f6b2d5265736f757263653a206f726465720d0a582d57632d576562686f6f6b2d5369676e61747572653a20767a6442655176742b786b6172564549666f616c48614138444839644656566152516373754f5852564d553d0d0a582d57632d576562686f6f6b2d536f757263653a2068747470733a2f2f6e6f7274682e6578616d706c652f0d0a582d57632d576562686f6f6b2d546f7069633a206f726465722e757064617465640d0a', '\x7b226964223a2035372c20226e223a20312c2022646174655f6d6f6469666965645f676d74223a2022323032362d31322d32375431323a30303a3031227d', NULL, 'https://north.example/'),
	(63805428016287, '2027-01-09 11:44:48.503465+00', 2, 'fields:b58e6f64caa0aff5870b428f18e20958009986130e3c4060e5ac0694b2fe3b38', 'order.updated', '2026-12-27 12:00:02+00', NULL, 'order/57', 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a3a7365637265743a206233376874636e716b7a0d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a582d57632d576562686f6f6b2d44656c69766572792d49643a20320d0a582d57632d576562686f6f6b2d49643a20310d0a582d57632d576562686f6f6b2d5265736f757263653a206f726465720d0a582d57632d576562686f6f6b2d5369676e61747572653a204d437a75352b6273336734474d615573795566705835324c4a6f505439416551646e523959625733597a413d0d0a582d57632d576562686f6f6b2d536f757263653a2068747470733a2f2f6e6f7274682e6578616d706c652f0d0a582d57632d576562686f6f6b2d546f7069633a206f726465722e757064617465640d0a', '\x7b226964223a2035372c20226e223a20322c2022646174655f6d6f6469666965645f676d74223a2022323032362d31322d32375431323a30303a3032227d', NULL, 'https://north.example/'),
	(63805428016288, '2027-01-09 11:44:48.548583+00', 2, 'fields:752d52f2a5da8a6e05ca6c8e18944699065230f2e0da2612c286cc2e479e431e', 'order.updated', '2026-12-27 12:00:03+00', NULL, 'order/57', 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a3a7365637265743a206233376874636e716b7a0d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a582d57632d576562686f6f6b2d44656c69766572792d49643a20330d0a582d57632d576562686f6f6b2d49643a20310d0a582d57632d576562686f6f6b2d5265736f757263653a206f726465720d0a582d57632d576562686f6f6b2d5369676e61747572653a207877337a7048646c655538496372436f3268325143715367595a307a783368446f464649694b48304a4f673d0d0a582d57632d576562686f6f6b2d536f757263653a2068747470733a2f2f6e6f7274682e6578616d706c652f0d0a582d57632d576562686f6f6b2d546f7069633a206f726465722e757064617465640d0a', '\x7b226964223a2035372c20226e223a20332c2022646174655f6d6f6469666965645f676d74223a2022323032362d31322d32375431323a30303a3033227d', NULL, 'https://north.example/'),
	(63805428016289, '2027-01-09 11:44:54.6033+00', 3, 'evt_1', 'payment_intent.processing', '2026-12-27 12:00:01+00', NULL, 'pi_1', 'application/json', '\x3a7365637265743a206b326c7a327437346a740d0a5374726970652d5369676e61747572653a20743d313739393439353039342c76313d633333653162386234386438623539663037323834376430316335643932306462343365333133663961643461393736383164623765383234326135346237630d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a', '\x7b226964223a20226576745f31222c20226f626a656374223a20226576656e74222c20226e223a20312c202274797065223a20227061796d656e745f696e74656e742e70726f63657373696e67222c202263726561746564223a20313739383337323830312c202264617461223a207b226f626a656374223a207b226964223a202270695f31222c20226f626a656374223a20227061796d656e745f696e74656e74227d7d7d', NULL, NULL),
	(63805428016290, '2027-01-09 11:44:54.629782+00', 3, 'evt_2', 'payment_intent.processing', '2026-12-27 12:00:02+00', NULL, 'pi_1', 'application/json', '\x3a7365637265743a206b326c7a327437346a740d0a5374726970652d5369676e61747572653a20743d313739393439353039342c76313d313332663664613630313738623738366538313535303261343862653762373337643634616566663361633832386137656537633161393065613839343435350d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a', '\x7b226964223a20226576745f32222c20226f626a656374223a20226576656e74222c20226e223a20322c202274797065223a20227061796d656e745f696e74656e742e70726f63657373696e67222c202263726561746564223a20313739383337323830322c202264617461223a207b226f626a656374223a207b226964223a202270695f31222c20226f626a656374223a20227061796d656e745f696e74656e74227d7d7d', NULL, NULL),
	(63805428016291, '2027-01-09 11:44:57.736937+00', 2, 'fields:ed3c271c66978e7bab11336c5821bec7a4d769ad6338f4dbff82c42d326410f4', 'order.updated', '2026-12-27 12:00:04+00', NULL, 'order/57', 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a3a7365637265743a206233376874636e716b7a0d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a582d57632d576562686f6f6b2d44656c69766572792d49643a20340d0a582d57632d576562686f6f6b2d49643a20310d0a582d57632d576562686f6f6b2d5265736f757263653a206f726465720d0a582d57632d576562686f6f6b2d5369676e61747572653a206547464f426a334a336e61672f4a2b36762f65316449345431583158574e6872366c542b374e462b4e50493d0d0a582d57632d576562686f6f6b2d536f757263653a2068747470733a2f2f6e6f7274682e6578616d706c652f0d0a582d57632d576562686f6f6b2d546f7069633a206f726465722e757064617465640d0a', '\x7b226964223a2035372c20226e223a20342c2022646174655f6d6f6469666965645f676d74223a2022323032362d31322d32375431323a30303a3034227d', NULL, 'https://north.example/'),
	(63805428016292, '2027-01-09 11:44:57.749807+00', 3, 'evt_3', 'payment_intent.processing', '2026-12-27 12:00:03+00', NULL, 'pi_1', 'application/json', '\x3a7365637265743a206b326c7a327437346a740d0a5374726970652d5369676e61747572653a20743d313739393439353039372c76313d373662336664656366633564656163316662636334343433326164376630623630393933323339303937303663653231646461313030393736376632633061650d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a', '\x7b226964223a20226576745f33222c20226f626a656374223a20226576656e74222c20226e223a20332c202274797065223a20227061796d656e745f696e74656e742e70726f63657373696e67222c202263726561746564223a20313739383337323830332c202264617461223a207b226f626a656374223a207b226964223a202270695f31222c20226f626a656374223a20227061796d656e745f696e74656e74227d7d7d', NULL, NULL),
	(63805428016293, '2027-01-09 11:44:57.762102+00', 4, 'evt_6', 'customer.subscription.updated', '2027-01-09 11:43:11+00', NULL, 'sub_2', 'application/json', '\x3a7365637265743a207067636236746862766a0d0a5374726970652d5369676e61747572653a20743d313739393439353039372c76313d666330333438373931656633366165333430346331633230343036333764623634393934373637663466623432666430613565323038336530616339666439660d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31350d0a', '\x7b226964223a20226576745f36222c20226f626a656374223a20226576656e74222c20226e223a20362c202274797065223a2022637573746f6d65722e737562736372697074696f6e2e75706461746564222c202263726561746564223a20313739393439343939312c202264617461223a207b226f626a656374223a207b226964223a20227375625f32222c20226f626a656374223a2022737562736372697074696f6e222c2022637573746f6d6572223a20226375735f32222c2022737461747573223a2022706173745f647565227d7d7d', NULL, NULL);

INSERT INTO public.instance VALUES
	('vm-2891-97cc802c', '2027-01-09 11:45:03.315307+00', '{"keys": ["d6d67d28b02364c7"], "ready": true, "roles": ["ingest", "processor", "admin"], "tasks": {"jobs": {"ok": "2027-01-09T11:45:02Z"}, "lanes": {"ok": "2027-01-09T11:45:00Z"}, "lease": {"ok": "2027-01-09T11:45:02Z"}, "counts": {"ok": "2027-01-09T11:44:55Z"}, "health": {"ok": "2027-01-09T11:45:00Z"}, "relays": {"ok": "2027-01-09T11:45:03Z"}, "report": {"ok": "2027-01-09T11:44:58Z"}, "spools": {"ok": "2027-01-09T11:44:59Z"}, "vacuum": {"ok": "2027-01-09T11:44:59Z"}, "orphans": {"ok": "2027-01-09T11:45:00Z"}, "reclaim": {"ok": "2027-01-09T11:45:02Z"}, "tenants": {"ok": "2027-01-09T11:45:02Z"}, "workers": {"ok": "2027-01-09T11:45:02Z"}, "breakers": {"ok": "2027-01-09T11:45:02Z"}, "erasures": {"ok": "2027-01-09T11:45:01Z"}, "recovery": {"ok": "2027-01-09T11:45:03Z"}, "snapshot": {"ok": "2027-01-09T11:45:02Z"}, "heartbeat": {"ok": "2027-01-09T11:44:54Z"}, "incidents": {"ok": "2027-01-09T11:45:00Z"}, "lane_move": {"ok": "2027-01-09T11:45:02Z"}, "listeners": {"ok": "2027-01-09T11:44:48Z"}, "readiness": {"ok": "2027-01-09T11:45:03Z"}, "retention": {"ok": "2027-01-09T11:43:49Z"}, "gap_checks": {"ok": "2027-01-09T11:45:02Z"}, "hold_alarm": {"ok": "2027-01-09T11:45:03Z"}, "partitions": {"ok": "2027-01-09T11:44:43Z"}, "public_url": {"ok": "2027-01-09T11:44:49Z"}, "certificate": {"ok": "2027-01-09T11:44:49Z"}, "former_urls": {"ok": "2027-01-09T11:45:02Z"}, "lane_repair": {"ok": "2027-01-09T11:44:51Z"}, "lane_review": {"ok": "2027-01-09T11:45:00Z"}, "lookup_keys": {"ok": "2027-01-09T11:45:01Z"}, "old_repairs": {"ok": "2027-01-09T11:44:49Z"}, "path_counts": {"ok": "2027-01-09T11:45:03Z"}, "spool_check": {"ok": "2027-01-09T11:45:02Z"}, "spool_owner": {"ok": "2027-01-09T11:45:00Z"}, "spool_probe": {"ok": "2027-01-09T11:45:02Z"}, "spool_space": {"ok": "2027-01-09T11:45:03Z"}, "order_breaks": {"ok": "2027-01-09T11:44:55Z"}, "result_counts": {"ok": "2027-01-09T11:45:03Z"}, "scrape_tokens": {"ok": "2027-01-09T11:45:02Z"}, "spool_measure": {"ok": "2027-01-09T11:45:02Z"}, "spool_sources": {"ok": "2027-01-09T11:45:02Z"}, "database_alarm": {"ok": "2027-01-09T11:45:03Z"}, "early_attempts": {"ok": "2027-01-09T11:44:48Z"}, "request_counts": {"ok": "2027-01-09T11:45:03Z"}, "retention_rows": {"ok": "2027-01-09T11:43:49Z"}, "partitions_left": {"ok": "2027-01-09T11:44:54Z"}, "quarantine_trim": {"ok": "2027-01-09T11:44:50Z"}, "signed_backlogs": {"ok": "2027-01-09T11:44:49Z"}, "quarantine_review": {"ok": "2027-01-09T11:44:59Z"}}, "faults": {"version": 17}, "sheet_keys": true, "started_at": "2027-01-09T11:43:48.204870651Z"}');

INSERT INTO public.lane VALUES
	(4, 'sub_2', 4, 63805428016283, 63805428016284, true, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(2, 'order/57tenant=https://north.example/', 2, 63805428016287, 63805428016287, true, NULL, '2027-01-09 11:44:57.736937+00', 63805428016288, 63805428016288, NULL, NULL, NULL),
	(3, 'pi_1', 3, 63805428016290, 63805428016290, true, NULL, '2027-01-09 11:44:57.749807+00', 63805428016291, NULL, NULL, NULL, NULL);

INSERT INTO public.leader VALUES
	(true, 'vm-2891-97cc802c', 1, '2027-01-09 11:45:18.364541+00', '', 0, 20, 'http://127.0.0.1:29080');

INSERT INTO public.lookup_value VALUES
	(63805428016280, '2027-01-09 11:43:53.24407+00', 4, 'cus_1', '{json:data.object.customer}'),
	(63805428016281, '2027-01-09 11:43:53.407587+00', 4, 'cus_1', '{json:data.object.customer}'),
	(63805428016283, '2027-01-09 11:44:15.149845+00', 4, 'cus_2', '{json:data.object.customer}'),
	(63805428016284, '2027-01-09 11:44:15.190964+00', 4, 'cus_2', '{json:data.object.customer}'),
	(63805428016285, '2027-01-09 11:44:25.24767+00', 4, 'cus_3', '{json:data.object.customer}'),
	(63805428016286, '2027-01-09 11:44:48.455133+00', 2, '57', '{json:id}'),
	(63805428016287, '2027-01-09 11:44:48.503465+00', 2, '57', '{json:id}'),
	(63805428016288, '2027-01-09 11:44:48.548583+00', 2, '57', '{json:id}'),
	(63805428016291, '2027-01-09 11:44:57.736937+00', 2, '57', '{json:id}'),
	(63805428016293, '2027-01-09 11:44:57.762102+00', 4, 'cus_2', '{json:data.object.customer}');

INSERT INTO public.order_sweep VALUES
	(true, '2027-01-09 11:44:54.255889+00', '2027-01-09 11:43:47.10528+00', '2027-01-09 11:44:54.255889+00');

INSERT INTO public.outcome_20270109 VALUES
	(63805428016280, 4, 4, '2027-01-09 11:43:53.24407+00', '2027-01-09 11:43:53.302005+00', '2027-01-09 11:43:53.24407+00', 63805428016280, 'a788f56a-8a68-45e4-b7cf-ad539d603faf', 0, 1, 36, 200, '00:00:00.027347', NULL, 'DONE', 'sub_1', NULL, NULL, NULL, NULL),
	(63805428016281, 4, 4, '2027-01-09 11:43:53.407587+00', '2027-01-09 11:43:53.430519+00', '2027-01-09 11:43:53.407587+00', 63805428016281, '902cf8ba-6261-4dfd-918f-fc6d243acd30', 0, 1, 36, 200, '00:00:00.011928', NULL, 'DONE', 'sub_1', NULL, NULL, NULL, NULL),
	(63805428016280, 4, 4, '2027-01-09 11:43:53.24407+00', '2027-01-09 11:44:04.997653+00', '2027-01-09 11:44:04.928783+00', 63805428016282, '7af12da0-12b8-4953-9dee-94c4c18506c5', 1, 1, 0, 200, '00:00:00.001282', NULL, 'DONE', 'sub_1', NULL, NULL, NULL, NULL),
	(63805428016283, 4, 4, '2027-01-09 11:44:15.149845+00', '2027-01-09 11:44:15.185707+00', '2027-01-09 11:44:15.149845+00', 63805428016283, '72161163-d98e-4a65-baee-74f55500bce3', 0, 1, 36, 200, '00:00:00.025543', NULL, 'DONE', 'sub_2', NULL, NULL, NULL, NULL),
	(63805428016284, 4, 4, '2027-01-09 11:44:15.190964+00', '2027-01-09 11:44:15.194246+00', '2027-01-09 11:44:15.190964+00', 63805428016284, 'e263a55e-2ebf-494f-ad0c-f49244b32eaa', 0, 1, 36, 200, '00:00:00.001685', NULL, 'DONE', 'sub_2', NULL, NULL, NULL, NULL),
	(63805428016282, 1, 1, '2027-01-09 11:44:15.0268+00', '2027-01-09 11:44:16.033816+00', '2027-01-09 11:44:16.030701+00', 63805428016285, '03e2476b-48bb-4860-86d3-c4c0b2141762', 0, 1, 36, 200, '00:00:00.001005', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63805428016285, 4, 4, '2027-01-09 11:44:25.24767+00', '2027-01-09 11:44:48.413017+00', '2027-01-09 11:44:25.24767+00', 63805428016287, 'd91bb453-cbe2-4d8b-ab75-3e4fa9f418ba', 0, 1, 36, 200, '00:00:23.162269', NULL, 'DONE', 'sub_3', NULL, NULL, NULL, NULL),
	(63805428016286, 2, 2, '2027-01-09 11:44:48.455133+00', '2027-01-09 11:44:48.467002+00', '2027-01-09 11:44:48.455133+00', 63805428016288, '9cf2323a-e77e-4ccb-b120-f70b81a089bf', 0, 1, 36, 200, '00:00:00.001608', NULL, 'DONE', 'order/57tenant=https://north.example/', NULL, NULL, NULL, NULL),
	(63805428016288, 2, 2, '2027-01-09 11:44:48.548583+00', '2027-01-09 11:44:54.459192+00', '2027-01-09 11:44:54.457194+00', 63805428016291, 'aa9f94b9-7f46-428d-9c3d-5f941fbff28f', 0, 1, 36, 200, '00:00:00.001145', NULL, 'DONE', 'order/57tenant=https://north.example/', NULL, NULL, NULL, NULL),
	(63805428016289, 3, 3, '2027-01-09 11:44:54.6033+00', '2027-01-09 11:44:54.609353+00', '2027-01-09 11:44:54.6033+00', 63805428016293, '316722ec-6507-4250-9d40-9ed958d5d8c1', 0, 1, 36, 200, '00:00:00.004348', NULL, 'DONE', 'pi_1', NULL, NULL, NULL, NULL);

INSERT INTO public.repair VALUES
	(63805428016280, 4, 1, 4, '2027-01-09 11:43:53.24407+00', '2027-01-09 11:44:04.890119+00', '2027-01-09 11:44:15.01991+00', 63805428016280, 'accepted', true, true, false, NULL, NULL, '{}', 0, ''),
	(63805428016283, 4, 1, 4, '2027-01-09 11:44:15.149845+00', '2027-01-09 11:44:25.111684+00', '2027-01-09 11:44:25.178047+00', 63805428016286, 'failed', true, false, false, NULL, NULL, '{}', 0, ''),
	(63805428016283, 4, 2, 4, '2027-01-09 11:44:15.149845+00', '2027-01-09 11:44:45.236679+00', NULL, 63805428016286, NULL, false, false, false, '2027-01-09 11:44:45.236679+00', NULL, '{}', 0, '');

INSERT INTO public.sequence_guard VALUES
	(true, '892', false);

INSERT INTO public.sequence_jump VALUES
	(63805428016279, 0, '2027-01-09 11:43:48.016279+00', true);

INSERT INTO public.sequence_origin VALUES
	(true, '892', '2027-01-09 11:43:44.904275+00', 5, '7728772267875044080', '00000001', '2027-01-09 11:43:41.899897+00');

INSERT INTO public.snapshot_version VALUES
	(true, 17, 0, '');

INSERT INTO public.source OVERRIDING SYSTEM VALUE VALUES
	(1, 'inboxd', 'inboxd', '', '{}', '{}', 0, false, '2027-01-09 11:43:47.554171+00', '2027-01-09 11:43:47.554171+00', 'infinity', '[]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45, 3, '', NULL, '{}', NULL, '', NULL, '', '{}', 'report', '{}', NULL, '', false, false, '{}', '', false, false, '{}', DEFAULT),
	(2, 'shops', 'woocommerce', '', '{}', '{sealed:v1:first:a5qhhw4TIZ8RaS8srR24uXln9F+QidqdDdh82Wci4eckvbsGgBzVu4no0o9hmJPN}', 0, true, '2027-01-09 11:43:48.606913+00', '2027-01-09 11:43:48.606913+00', NULL, '[{"id": "b37htcnqkz", "added_at": "2027-01-09T11:43:48.606913Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{sealed:v1:first:vftf9jipp1gU/PzF7yLU8n3qccTXS6mW9bP2oMx12m3Vfn1resacBEv5x+ePotv9rfEFOwg7}', '[{}]', 30, 30, 45, 5, '', NULL, '{}', NULL, '', NULL, '', '{}', 'report', '{}', NULL, '', true, false, '{}', '{header:X-WC-Webhook-Source}', false, true, '{"{json:id}","{json:number}"}', DEFAULT),
	(3, 'stripe', 'stripe', 'by-payment', '{"duplicate": {"without": ["json:pending_webhooks"], "own_message": true}}', '{sealed:v1:first:tuiujtNPfg9N8wu7dZCLOzRN/BJ42dxhOr5VCpyE8nrZshTha+lfKniutI++eodOZ91y1qAh}', 0, true, '2027-01-09 11:43:48.876976+00', '2027-01-09 11:43:48.876976+00', NULL, '[{"id": "k2lz2t74jt", "added_at": "2027-01-09T11:43:48.876976Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45, 7, '', NULL, '{}', NULL, '', NULL, '', '{}', 'report', '{}', NULL, '', true, false, '{}', '{json:account}', false, true, '{"{json:data.object.metadata.order_id}","{json:data.object.client_reference_id}","{json:data.object.customer}","{json:data.object.payment_intent}","{json:data.object.subscription}","{json:data.object.parent.subscription_details.subscription}","{json:data.object.id}"}', DEFAULT),
	(4, 'billing', 'stripe', 'by-payment', '{"duplicate": {"without": ["json:pending_webhooks"], "own_message": true}}', '{sealed:v1:first:p8FzYxCGylyd5ndM5AaqpflLBlZU+xZJMSD4UnoTokFxC4+HHbOgPsufkVUIWRCRSFZmWLqq}', 0, true, '2027-01-09 11:43:49.097747+00', '2027-01-09 11:43:49.097747+00', NULL, '[{"id": "pgcb6thbvj", "added_at": "2027-01-09T11:43:49.097747Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45, 9, '', NULL, '{}', NULL, '', NULL, '', '{}', 'report', '{}', NULL, '', true, false, '{}', '{json:account}', false, true, '{"{json:data.object.metadata.order_id}","{json:data.object.client_reference_id}","{json:data.object.customer}","{json:data.object.payment_intent}","{json:data.object.subscription}","{json:data.object.parent.subscription_details.subscription}","{json:data.object.id}"}', DEFAULT),
	(5, 'batches', 'gocardless', 'by-resource', '{}', '{sealed:v1:first:ZTvEFgl+CBOAKo3diw2w9TD4E3KmO+VIE+wUkAdyN90m9XGqNSBdxdlIt0Zcg441}', 0, true, '2027-01-09 11:43:49.714433+00', '2027-01-09 11:43:49.714433+00', NULL, '[{"id": "wauplyg4rl", "added_at": "2027-01-09T11:43:49.714433Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45, 12, '', NULL, '{}', NULL, '', NULL, '', '{}', 'report', '{}', NULL, '', true, false, '{}', '', false, true, '{"{json:links.payment}","{json:links.subscription}","{json:links.customer}","{json:links.payment_request_payment}","{json:links.mandate_request_mandate}"}', DEFAULT);

INSERT INTO public.source_traffic VALUES
	(4, 15, '2027-01-09 11:43:00+00', 2, 0, '2027-01-09 11:43:58.252957+00'),
	(2, 0, '2027-01-09 11:44:00+00', 4, 0, '2027-01-09 11:44:58.268316+00'),
	(3, 0, '2027-01-09 11:44:00+00', 3, 0, '2027-01-09 11:44:58.268316+00'),
	(4, 0, '2027-01-09 11:44:00+00', 4, 0, '2027-01-09 11:44:58.268316+00');

INSERT INTO public.spool VALUES
	('eybgqk56p3uq', NULL, '', '-infinity', 'file:///home/ada/.local/state/inboxd/spool', 'vm-2891-97cc802c', '2027-01-09 11:45:03.443243+00', '2027-01-09 11:45:03.443527+00', 0, 0, 0, 10737418240, NULL, 0, 0, '', true);

INSERT INTO public.stale_key VALUES
	(4, 4, 'sub_2', 63805428016283, '2027-01-09 11:44:15.149845+00', '2027-01-09 11:44:15.194246+00', '2027-01-09 11:44:55.263077+00', false, true, 'the key has unfinished deliveries');

INSERT INTO public.token OVERRIDING SYSTEM VALUE VALUES
	(1, 'setup-wdpfab', '\xcfea78908678f15867f622549f0bd0870d2137c3478e0fbc00e94abb07d02545', '2027-01-09 11:43:47.422597+00', NULL, 'admin', NULL, '{*}', '{*}', NULL, NULL);

INSERT INTO public.traffic VALUES
	('2027-01-09 11:43:00+00', 4, 0, 2, 0, 0, 0, 0),
	('2027-01-09 11:43:00+00', 4, 4, 0, 0, 2, 0, 0),
	('2027-01-09 11:44:00+00', 1, 1, 0, 0, 1, 0, 0),
	('2027-01-09 11:44:00+00', 4, 4, 0, 0, 4, 0, 0),
	('2027-01-09 11:44:00+00', 2, 0, 4, 0, 0, 0, 0),
	('2027-01-09 11:44:00+00', 3, 0, 3, 0, 0, 0, 0),
	('2027-01-09 11:44:00+00', 4, 0, 4, 0, 0, 0, 0),
	('2027-01-09 11:44:00+00', 2, 2, 0, 0, 2, 3, 0),
	('2027-01-09 11:44:00+00', 3, 3, 0, 0, 1, 1, 0);

SELECT pg_catalog.setval('public.audit_id_seq', 20, true);

SELECT pg_catalog.setval('public.claim_fence', 63805428016294, true);

SELECT pg_catalog.setval('public.erasure_id_seq', 1, false);

SELECT pg_catalog.setval('public.gap_check_id_seq', 1, false);

SELECT pg_catalog.setval('public.goose_db_version_id_seq', 95, true);

SELECT pg_catalog.setval('public.handler_id_seq', 5, true);

SELECT pg_catalog.setval('public.inbox_message_id', 63805428016293, true);

SELECT pg_catalog.setval('public.incident_id_seq', 1, false);

SELECT pg_catalog.setval('public.job_id_seq', 1, false);

SELECT pg_catalog.setval('public.source_id_seq', 5, true);

SELECT pg_catalog.setval('public.token_id_seq', 1, true);

ALTER TABLE ONLY public.accepted_finding
    ADD CONSTRAINT accepted_finding_pkey PRIMARY KEY (kind, source_id, handler_id);

ALTER TABLE ONLY public.audit
    ADD CONSTRAINT audit_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.breaker
    ADD CONSTRAINT breaker_pkey PRIMARY KEY (handler_id, owner);

ALTER TABLE ONLY public.copy_hold
    ADD CONSTRAINT copy_hold_pkey PRIMARY KEY (one);

ALTER TABLE ONLY public.delivery
    ADD CONSTRAINT delivery_pkey PRIMARY KEY (id, handler_id);

ALTER TABLE ONLY public.erased_message
    ADD CONSTRAINT erased_message_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.erasure
    ADD CONSTRAINT erasure_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.gap_check
    ADD CONSTRAINT gap_check_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.gap_event
    ADD CONSTRAINT gap_event_pkey PRIMARY KEY (source_id, message_id);

ALTER TABLE ONLY public.gap_state
    ADD CONSTRAINT gap_state_pkey PRIMARY KEY (source_id);

ALTER TABLE ONLY public.gap_type
    ADD CONSTRAINT gap_type_pkey PRIMARY KEY (source_id, message_type);

ALTER TABLE ONLY public.goose_db_version
    ADD CONSTRAINT goose_db_version_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.handler_activity
    ADD CONSTRAINT handler_activity_pkey PRIMARY KEY (handler_id);

ALTER TABLE ONLY public.handler_pace
    ADD CONSTRAINT handler_pace_pkey PRIMARY KEY (handler_id);

ALTER TABLE ONLY public.handler
    ADD CONSTRAINT handler_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.handler_poll
    ADD CONSTRAINT handler_poll_pkey PRIMARY KEY (handler_id);

ALTER TABLE ONLY public.handler_turn
    ADD CONSTRAINT handler_turn_pkey PRIMARY KEY (handler_id);

ALTER TABLE ONLY public.health
    ADD CONSTRAINT health_pkey PRIMARY KEY (source_id, handler_id);

ALTER TABLE ONLY public.hold_alarm
    ADD CONSTRAINT hold_alarm_pkey PRIMARY KEY (address);

ALTER TABLE ONLY public.inbox_biz_key
    ADD CONSTRAINT inbox_biz_key_pkey PRIMARY KEY (scope, message_type, biz_key);

ALTER TABLE ONLY public.inbox_key
    ADD CONSTRAINT inbox_key_pkey PRIMARY KEY (source_id, message_id);

ALTER TABLE ONLY public.inbox_message
    ADD CONSTRAINT inbox_message_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270109
    ADD CONSTRAINT inbox_message_20270109_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270110
    ADD CONSTRAINT inbox_message_20270110_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270111
    ADD CONSTRAINT inbox_message_20270111_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270112
    ADD CONSTRAINT inbox_message_20270112_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270113
    ADD CONSTRAINT inbox_message_20270113_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270114
    ADD CONSTRAINT inbox_message_20270114_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270115
    ADD CONSTRAINT inbox_message_20270115_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270116
    ADD CONSTRAINT inbox_message_20270116_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270117
    ADD CONSTRAINT inbox_message_20270117_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270118
    ADD CONSTRAINT inbox_message_20270118_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270119
    ADD CONSTRAINT inbox_message_20270119_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270120
    ADD CONSTRAINT inbox_message_20270120_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270121
    ADD CONSTRAINT inbox_message_20270121_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270122
    ADD CONSTRAINT inbox_message_20270122_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270123
    ADD CONSTRAINT inbox_message_20270123_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.incident
    ADD CONSTRAINT incident_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.instance
    ADD CONSTRAINT instance_pkey PRIMARY KEY (name);

ALTER TABLE ONLY public.job_delivery
    ADD CONSTRAINT job_delivery_pkey PRIMARY KEY (id, handler_id, job_id);

ALTER TABLE ONLY public.job
    ADD CONSTRAINT job_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.job_skipped
    ADD CONSTRAINT job_skipped_pkey PRIMARY KEY (job_id, id, handler_id);

ALTER TABLE ONLY public.kept_message
    ADD CONSTRAINT kept_message_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.lane
    ADD CONSTRAINT lane_pkey PRIMARY KEY (handler_id, source_id, ordering_key);

ALTER TABLE ONLY public.last_delivered
    ADD CONSTRAINT last_delivered_pkey PRIMARY KEY (handler_id, source_id, ordering_key);

ALTER TABLE ONLY public.latest_state
    ADD CONSTRAINT latest_state_pkey PRIMARY KEY (handler_id, state_key);

ALTER TABLE ONLY public.leader
    ADD CONSTRAINT leader_pkey PRIMARY KEY (one);

ALTER TABLE ONLY public.listener
    ADD CONSTRAINT listener_pkey PRIMARY KEY (name);

ALTER TABLE ONLY public.lookup_indexing
    ADD CONSTRAINT lookup_indexing_pkey PRIMARY KEY (source_id);

ALTER TABLE ONLY public.lookup_value
    ADD CONSTRAINT lookup_value_pkey PRIMARY KEY (id, value);

ALTER TABLE ONLY public.order_break
    ADD CONSTRAINT order_break_pkey PRIMARY KEY (id, handler_id);

ALTER TABLE ONLY public.order_sweep
    ADD CONSTRAINT order_sweep_pkey PRIMARY KEY (one);

ALTER TABLE ONLY public.outbox_state
    ADD CONSTRAINT outbox_state_pkey PRIMARY KEY (source_id);

ALTER TABLE ONLY public.partition_expiry
    ADD CONSTRAINT partition_expiry_pkey PRIMARY KEY (partition, source_id);

ALTER TABLE ONLY public.quarantine
    ADD CONSTRAINT quarantine_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.queue_gap
    ADD CONSTRAINT queue_gap_pkey PRIMARY KEY (source_id, part, from_position);

ALTER TABLE ONLY public.queue_lease
    ADD CONSTRAINT queue_lease_pkey PRIMARY KEY (source_id);

ALTER TABLE ONLY public.queue_state
    ADD CONSTRAINT queue_state_pkey PRIMARY KEY (source_id);

ALTER TABLE ONLY public.repair
    ADD CONSTRAINT repair_pkey PRIMARY KEY (id, handler_id, replay_no);

ALTER TABLE ONLY public.sent_body
    ADD CONSTRAINT sent_body_pkey PRIMARY KEY (id, handler_id, hash);

ALTER TABLE ONLY public.sequence_guard
    ADD CONSTRAINT sequence_guard_pkey PRIMARY KEY (one);

ALTER TABLE ONLY public.sequence_jump
    ADD CONSTRAINT sequence_jump_pkey PRIMARY KEY (jumped_to);

ALTER TABLE ONLY public.sequence_origin
    ADD CONSTRAINT sequence_origin_pkey PRIMARY KEY (one);

ALTER TABLE ONLY public.session
    ADD CONSTRAINT session_pkey PRIMARY KEY (hash);

ALTER TABLE ONLY public.signed_backlog
    ADD CONSTRAINT signed_backlog_pkey PRIMARY KEY (handler_id, source_id);

ALTER TABLE ONLY public.snapshot_version
    ADD CONSTRAINT snapshot_version_pkey PRIMARY KEY (one);

ALTER TABLE ONLY public.source
    ADD CONSTRAINT source_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.source_traffic
    ADD CONSTRAINT source_traffic_pkey PRIMARY KEY (source_id, slot);

ALTER TABLE ONLY public.spool
    ADD CONSTRAINT spool_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.spooled_ids
    ADD CONSTRAINT spooled_ids_pkey PRIMARY KEY (stored_at);

ALTER TABLE ONLY public.stale_key
    ADD CONSTRAINT stale_key_pkey PRIMARY KEY (handler_id, source_id, ordering_key);

ALTER TABLE ONLY public.tally
    ADD CONSTRAINT tally_pkey PRIMARY KEY (source_id, handler_id, kind);

ALTER TABLE ONLY public.tenant_pace
    ADD CONSTRAINT tenant_pace_pkey PRIMARY KEY (handler_id, tenant);

ALTER TABLE ONLY public.token
    ADD CONSTRAINT token_hash_key UNIQUE (hash);

ALTER TABLE ONLY public.token
    ADD CONSTRAINT token_name_key UNIQUE (name);

ALTER TABLE ONLY public.token
    ADD CONSTRAINT token_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.token
    ADD CONSTRAINT token_subject_key UNIQUE (subject);

ALTER TABLE ONLY public.traffic
    ADD CONSTRAINT traffic_pkey PRIMARY KEY (minute, source_id, handler_id);

ALTER TABLE ONLY public.unregistered_path
    ADD CONSTRAINT unregistered_path_pkey PRIMARY KEY (path, reason);

ALTER TABLE ONLY public.unrouted
    ADD CONSTRAINT unrouted_pkey PRIMARY KEY (id);

CREATE INDEX attempt_finished ON ONLY public.attempt USING btree (finished_at, id);

CREATE INDEX attempt_20270109_finished_at_id_idx ON public.attempt_20270109 USING btree (finished_at, id);

CREATE INDEX attempt_delivery ON ONLY public.attempt USING btree (id, handler_id);

CREATE INDEX attempt_20270109_id_handler_id_idx ON public.attempt_20270109 USING btree (id, handler_id);

CREATE INDEX attempt_20270110_finished_at_id_idx ON public.attempt_20270110 USING btree (finished_at, id);

CREATE INDEX attempt_20270110_id_handler_id_idx ON public.attempt_20270110 USING btree (id, handler_id);

CREATE INDEX attempt_20270111_finished_at_id_idx ON public.attempt_20270111 USING btree (finished_at, id);

CREATE INDEX attempt_20270111_id_handler_id_idx ON public.attempt_20270111 USING btree (id, handler_id);

CREATE INDEX attempt_20270112_finished_at_id_idx ON public.attempt_20270112 USING btree (finished_at, id);

CREATE INDEX attempt_20270112_id_handler_id_idx ON public.attempt_20270112 USING btree (id, handler_id);

CREATE INDEX attempt_20270113_finished_at_id_idx ON public.attempt_20270113 USING btree (finished_at, id);

CREATE INDEX attempt_20270113_id_handler_id_idx ON public.attempt_20270113 USING btree (id, handler_id);

CREATE INDEX attempt_20270114_finished_at_id_idx ON public.attempt_20270114 USING btree (finished_at, id);

CREATE INDEX attempt_20270114_id_handler_id_idx ON public.attempt_20270114 USING btree (id, handler_id);

CREATE INDEX attempt_20270115_finished_at_id_idx ON public.attempt_20270115 USING btree (finished_at, id);

CREATE INDEX attempt_20270115_id_handler_id_idx ON public.attempt_20270115 USING btree (id, handler_id);

CREATE INDEX attempt_20270116_finished_at_id_idx ON public.attempt_20270116 USING btree (finished_at, id);

CREATE INDEX attempt_20270116_id_handler_id_idx ON public.attempt_20270116 USING btree (id, handler_id);

CREATE INDEX attempt_20270117_finished_at_id_idx ON public.attempt_20270117 USING btree (finished_at, id);

CREATE INDEX attempt_20270117_id_handler_id_idx ON public.attempt_20270117 USING btree (id, handler_id);

CREATE INDEX attempt_20270118_finished_at_id_idx ON public.attempt_20270118 USING btree (finished_at, id);

CREATE INDEX attempt_20270118_id_handler_id_idx ON public.attempt_20270118 USING btree (id, handler_id);

CREATE INDEX attempt_20270119_finished_at_id_idx ON public.attempt_20270119 USING btree (finished_at, id);

CREATE INDEX attempt_20270119_id_handler_id_idx ON public.attempt_20270119 USING btree (id, handler_id);

CREATE INDEX attempt_20270120_finished_at_id_idx ON public.attempt_20270120 USING btree (finished_at, id);

CREATE INDEX attempt_20270120_id_handler_id_idx ON public.attempt_20270120 USING btree (id, handler_id);

CREATE INDEX attempt_20270121_finished_at_id_idx ON public.attempt_20270121 USING btree (finished_at, id);

CREATE INDEX attempt_20270121_id_handler_id_idx ON public.attempt_20270121 USING btree (id, handler_id);

CREATE INDEX attempt_20270122_finished_at_id_idx ON public.attempt_20270122 USING btree (finished_at, id);

CREATE INDEX attempt_20270122_id_handler_id_idx ON public.attempt_20270122 USING btree (id, handler_id);

CREATE INDEX attempt_20270123_finished_at_id_idx ON public.attempt_20270123 USING btree (finished_at, id);

CREATE INDEX attempt_20270123_id_handler_id_idx ON public.attempt_20270123 USING btree (id, handler_id);

CREATE INDEX audit_job ON public.audit USING btree (job_id, id) WHERE (job_id IS NOT NULL);

CREATE INDEX audit_message ON public.audit USING btree (message, id) WHERE (message IS NOT NULL);

CREATE INDEX audit_object ON public.audit USING btree (object, id);

CREATE INDEX delivery_failed ON public.delivery USING btree (handler_id, type_hash, GREATEST(last_failed_at, asked_until)) WHERE ((first_failed_at IS NOT NULL) AND (woken IS NULL) AND (status = ANY (ARRAY['FAILED'::text, 'WAITING'::text])));

CREATE INDEX delivery_lease ON public.delivery USING btree (lease_until) WHERE (status = 'PROCESSING'::text);

CREATE INDEX delivery_parked ON public.delivery USING btree (handler_id, id) WHERE (status = 'MANUAL_REQUIRED'::text);

CREATE INDEX delivery_passed_due ON public.delivery USING btree (handler_id, source_id, ordering_key, woken, resume_at NULLS FIRST) WHERE ((first_failed_at IS NOT NULL) AND (type_hash IS NOT NULL) AND (status = 'WAITING'::text));

CREATE INDEX delivery_passed_type ON public.delivery USING btree (handler_id, source_id, ordering_key, type_hash, id) WHERE ((first_failed_at IS NOT NULL) AND (type_hash IS NOT NULL) AND (status = 'WAITING'::text));

CREATE INDEX delivery_ready ON public.delivery USING btree (handler_id, next_retry_time, id) WHERE (status = ANY (ARRAY['PENDING'::text, 'FAILED'::text]));

CREATE INDEX delivery_state ON public.delivery USING btree (handler_id, state_key) WHERE ((state_key IS NOT NULL) AND (status <> 'MANUAL_REQUIRED'::text) AND ((status <> 'WAITING'::text) OR (requested IS NOT TRUE)));

CREATE INDEX delivery_tenant ON public.delivery USING btree (handler_id, tenant, next_retry_time, id) WHERE ((tenant IS NOT NULL) AND ((status || ''::text) = ANY (ARRAY['PENDING'::text, 'FAILED'::text])));

CREATE INDEX delivery_waiting ON public.delivery USING btree (handler_id, source_id, ordering_key, id) WHERE (status = 'WAITING'::text);

CREATE INDEX erasure_running ON public.erasure USING btree (id) WHERE (status = 'running'::text);

CREATE INDEX gap_check_running ON public.gap_check USING btree (source_id, id) WHERE (status = 'running'::text);

CREATE INDEX gap_check_source ON public.gap_check USING btree (source_id, id);

CREATE INDEX gap_event_dismissed ON public.gap_event USING btree (source_id, occurred_at) WHERE dismissed;

CREATE INDEX gap_event_open ON public.gap_event USING btree (source_id, occurred_at, message_id) WHERE (reported AND (NOT dismissed));

CREATE UNIQUE INDEX handler_name ON public.handler USING btree (name) WHERE (deleted_at IS NULL);

CREATE INDEX handler_version ON public.handler USING btree (version);

CREATE UNIQUE INDEX inbox_biz_key_message ON public.inbox_biz_key USING btree (id);

CREATE INDEX inbox_message_biz_key ON ONLY public.inbox_message USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270109_biz_key_id_idx ON public.inbox_message_20270109 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_ordering_key ON ONLY public.inbox_message USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270109_ordering_key_id_idx ON public.inbox_message_20270109 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_source ON ONLY public.inbox_message USING btree (source_id, id);

CREATE INDEX inbox_message_20270109_source_id_id_idx ON public.inbox_message_20270109 USING btree (source_id, id);

CREATE INDEX inbox_message_20270110_biz_key_id_idx ON public.inbox_message_20270110 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270110_ordering_key_id_idx ON public.inbox_message_20270110 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270110_source_id_id_idx ON public.inbox_message_20270110 USING btree (source_id, id);

CREATE INDEX inbox_message_20270111_biz_key_id_idx ON public.inbox_message_20270111 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270111_ordering_key_id_idx ON public.inbox_message_20270111 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270111_source_id_id_idx ON public.inbox_message_20270111 USING btree (source_id, id);

CREATE INDEX inbox_message_20270112_biz_key_id_idx ON public.inbox_message_20270112 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270112_ordering_key_id_idx ON public.inbox_message_20270112 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270112_source_id_id_idx ON public.inbox_message_20270112 USING btree (source_id, id);

CREATE INDEX inbox_message_20270113_biz_key_id_idx ON public.inbox_message_20270113 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270113_ordering_key_id_idx ON public.inbox_message_20270113 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270113_source_id_id_idx ON public.inbox_message_20270113 USING btree (source_id, id);

CREATE INDEX inbox_message_20270114_biz_key_id_idx ON public.inbox_message_20270114 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270114_ordering_key_id_idx ON public.inbox_message_20270114 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270114_source_id_id_idx ON public.inbox_message_20270114 USING btree (source_id, id);

CREATE INDEX inbox_message_20270115_biz_key_id_idx ON public.inbox_message_20270115 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270115_ordering_key_id_idx ON public.inbox_message_20270115 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270115_source_id_id_idx ON public.inbox_message_20270115 USING btree (source_id, id);

CREATE INDEX inbox_message_20270116_biz_key_id_idx ON public.inbox_message_20270116 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270116_ordering_key_id_idx ON public.inbox_message_20270116 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270116_source_id_id_idx ON public.inbox_message_20270116 USING btree (source_id, id);

CREATE INDEX inbox_message_20270117_biz_key_id_idx ON public.inbox_message_20270117 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270117_ordering_key_id_idx ON public.inbox_message_20270117 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270117_source_id_id_idx ON public.inbox_message_20270117 USING btree (source_id, id);

CREATE INDEX inbox_message_20270118_biz_key_id_idx ON public.inbox_message_20270118 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270118_ordering_key_id_idx ON public.inbox_message_20270118 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270118_source_id_id_idx ON public.inbox_message_20270118 USING btree (source_id, id);

CREATE INDEX inbox_message_20270119_biz_key_id_idx ON public.inbox_message_20270119 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270119_ordering_key_id_idx ON public.inbox_message_20270119 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270119_source_id_id_idx ON public.inbox_message_20270119 USING btree (source_id, id);

CREATE INDEX inbox_message_20270120_biz_key_id_idx ON public.inbox_message_20270120 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270120_ordering_key_id_idx ON public.inbox_message_20270120 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270120_source_id_id_idx ON public.inbox_message_20270120 USING btree (source_id, id);

CREATE INDEX inbox_message_20270121_biz_key_id_idx ON public.inbox_message_20270121 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270121_ordering_key_id_idx ON public.inbox_message_20270121 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270121_source_id_id_idx ON public.inbox_message_20270121 USING btree (source_id, id);

CREATE INDEX inbox_message_20270122_biz_key_id_idx ON public.inbox_message_20270122 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270122_ordering_key_id_idx ON public.inbox_message_20270122 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270122_source_id_id_idx ON public.inbox_message_20270122 USING btree (source_id, id);

CREATE INDEX inbox_message_20270123_biz_key_id_idx ON public.inbox_message_20270123 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270123_ordering_key_id_idx ON public.inbox_message_20270123 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270123_source_id_id_idx ON public.inbox_message_20270123 USING btree (source_id, id);

CREATE UNIQUE INDEX incident_open ON public.incident USING btree (source_id, handler_id) WHERE (closed_at IS NULL);

CREATE INDEX incident_unsettled ON public.incident USING btree (id) WHERE (NOT settled);

CREATE INDEX job_delivery_job ON public.job_delivery USING btree (job_id, id);

CREATE INDEX job_running ON public.job USING btree (id) WHERE (status = 'running'::text);

CREATE INDEX kept_message_discarded ON public.kept_message USING btree (discarded_at);

CREATE INDEX lane_review ON public.lane USING btree (handler_id, review_at) WHERE (review_at IS NOT NULL);

CREATE INDEX lane_turn ON public.lane USING btree (handler_id, turn_urgent DESC, turn_order) WHERE (turn_order IS NOT NULL);

CREATE INDEX last_delivered_day ON public.last_delivered USING btree (day);

CREATE INDEX lookup_value_value ON public.lookup_value USING btree (value, id);

CREATE INDEX order_break_examined ON public.order_break USING btree (handler_id, examined_at NULLS FIRST);

CREATE INDEX order_break_reported ON public.order_break USING btree (handler_id, replayed, broken_at DESC, id DESC) WHERE (resend <> '{}'::bigint[]);

CREATE INDEX outcome_finished ON ONLY public.outcome USING btree (finished_at, id);

CREATE INDEX outcome_20270109_finished_at_id_idx ON public.outcome_20270109 USING btree (finished_at, id);

CREATE INDEX outcome_unrouted ON ONLY public.outcome USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270109_id_finished_at_idx ON public.outcome_20270109 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_duplicate ON ONLY public.outcome USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270109_id_finished_at_idx1 ON public.outcome_20270109 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_delivery ON ONLY public.outcome USING btree (id, handler_id);

CREATE INDEX outcome_20270109_id_handler_id_idx ON public.outcome_20270109 USING btree (id, handler_id);

CREATE INDEX outcome_20270110_finished_at_id_idx ON public.outcome_20270110 USING btree (finished_at, id);

CREATE INDEX outcome_20270110_id_finished_at_idx ON public.outcome_20270110 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270110_id_finished_at_idx1 ON public.outcome_20270110 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270110_id_handler_id_idx ON public.outcome_20270110 USING btree (id, handler_id);

CREATE INDEX outcome_20270111_finished_at_id_idx ON public.outcome_20270111 USING btree (finished_at, id);

CREATE INDEX outcome_20270111_id_finished_at_idx ON public.outcome_20270111 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270111_id_finished_at_idx1 ON public.outcome_20270111 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270111_id_handler_id_idx ON public.outcome_20270111 USING btree (id, handler_id);

CREATE INDEX outcome_20270112_finished_at_id_idx ON public.outcome_20270112 USING btree (finished_at, id);

CREATE INDEX outcome_20270112_id_finished_at_idx ON public.outcome_20270112 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270112_id_finished_at_idx1 ON public.outcome_20270112 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270112_id_handler_id_idx ON public.outcome_20270112 USING btree (id, handler_id);

CREATE INDEX outcome_20270113_finished_at_id_idx ON public.outcome_20270113 USING btree (finished_at, id);

CREATE INDEX outcome_20270113_id_finished_at_idx ON public.outcome_20270113 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270113_id_finished_at_idx1 ON public.outcome_20270113 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270113_id_handler_id_idx ON public.outcome_20270113 USING btree (id, handler_id);

CREATE INDEX outcome_20270114_finished_at_id_idx ON public.outcome_20270114 USING btree (finished_at, id);

CREATE INDEX outcome_20270114_id_finished_at_idx ON public.outcome_20270114 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270114_id_finished_at_idx1 ON public.outcome_20270114 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270114_id_handler_id_idx ON public.outcome_20270114 USING btree (id, handler_id);

CREATE INDEX outcome_20270115_finished_at_id_idx ON public.outcome_20270115 USING btree (finished_at, id);

CREATE INDEX outcome_20270115_id_finished_at_idx ON public.outcome_20270115 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270115_id_finished_at_idx1 ON public.outcome_20270115 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270115_id_handler_id_idx ON public.outcome_20270115 USING btree (id, handler_id);

CREATE INDEX outcome_20270116_finished_at_id_idx ON public.outcome_20270116 USING btree (finished_at, id);

CREATE INDEX outcome_20270116_id_finished_at_idx ON public.outcome_20270116 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270116_id_finished_at_idx1 ON public.outcome_20270116 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270116_id_handler_id_idx ON public.outcome_20270116 USING btree (id, handler_id);

CREATE INDEX outcome_20270117_finished_at_id_idx ON public.outcome_20270117 USING btree (finished_at, id);

CREATE INDEX outcome_20270117_id_finished_at_idx ON public.outcome_20270117 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270117_id_finished_at_idx1 ON public.outcome_20270117 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270117_id_handler_id_idx ON public.outcome_20270117 USING btree (id, handler_id);

CREATE INDEX outcome_20270118_finished_at_id_idx ON public.outcome_20270118 USING btree (finished_at, id);

CREATE INDEX outcome_20270118_id_finished_at_idx ON public.outcome_20270118 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270118_id_finished_at_idx1 ON public.outcome_20270118 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270118_id_handler_id_idx ON public.outcome_20270118 USING btree (id, handler_id);

CREATE INDEX outcome_20270119_finished_at_id_idx ON public.outcome_20270119 USING btree (finished_at, id);

CREATE INDEX outcome_20270119_id_finished_at_idx ON public.outcome_20270119 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270119_id_finished_at_idx1 ON public.outcome_20270119 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270119_id_handler_id_idx ON public.outcome_20270119 USING btree (id, handler_id);

CREATE INDEX outcome_20270120_finished_at_id_idx ON public.outcome_20270120 USING btree (finished_at, id);

CREATE INDEX outcome_20270120_id_finished_at_idx ON public.outcome_20270120 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270120_id_finished_at_idx1 ON public.outcome_20270120 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270120_id_handler_id_idx ON public.outcome_20270120 USING btree (id, handler_id);

CREATE INDEX outcome_20270121_finished_at_id_idx ON public.outcome_20270121 USING btree (finished_at, id);

CREATE INDEX outcome_20270121_id_finished_at_idx ON public.outcome_20270121 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270121_id_finished_at_idx1 ON public.outcome_20270121 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270121_id_handler_id_idx ON public.outcome_20270121 USING btree (id, handler_id);

CREATE INDEX outcome_20270122_finished_at_id_idx ON public.outcome_20270122 USING btree (finished_at, id);

CREATE INDEX outcome_20270122_id_finished_at_idx ON public.outcome_20270122 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270122_id_finished_at_idx1 ON public.outcome_20270122 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270122_id_handler_id_idx ON public.outcome_20270122 USING btree (id, handler_id);

CREATE INDEX outcome_20270123_finished_at_id_idx ON public.outcome_20270123 USING btree (finished_at, id);

CREATE INDEX outcome_20270123_id_finished_at_idx ON public.outcome_20270123 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270123_id_finished_at_idx1 ON public.outcome_20270123 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270123_id_handler_id_idx ON public.outcome_20270123 USING btree (id, handler_id);

CREATE UNIQUE INDEX quarantine_difference ON public.quarantine USING btree (source_id, difference) WHERE (difference IS NOT NULL);

CREATE INDEX quarantine_different_age ON public.quarantine USING btree (source_id, received_at) WHERE (refused_for = 'different_body'::text);

CREATE INDEX quarantine_different_from ON public.quarantine USING gin (different_from) WHERE (different_from IS NOT NULL);

CREATE INDEX quarantine_held ON public.quarantine USING btree (source_id, id) WHERE held;

CREATE INDEX quarantine_passes ON public.quarantine USING btree (source_id) WHERE passes;

CREATE INDEX quarantine_refused ON public.quarantine USING btree (source_id, id) WHERE (refused_for <> 'different_body'::text);

CREATE INDEX quarantine_refused_age ON public.quarantine USING btree (received_at) WHERE ((refused_for <> 'different_body'::text) AND (NOT held));

CREATE INDEX quarantine_refused_for ON public.quarantine USING btree (refused_for, id);

CREATE INDEX quarantine_source ON public.quarantine USING btree (source_id, id);

CREATE INDEX repair_announced ON public.repair USING btree (handler_id, created_at) WHERE announced;

CREATE INDEX repair_broken ON public.repair USING btree (handler_id, id) WHERE (broken_at IS NOT NULL);

CREATE INDEX repair_review ON public.repair USING btree (review_at) WHERE (review_at IS NOT NULL);

CREATE INDEX repair_uncounted ON public.repair USING btree (created_at) WHERE (NOT counted);

CREATE UNIQUE INDEX source_name ON public.source USING btree (name) WHERE (deleted_at IS NULL);

CREATE UNIQUE INDEX source_own ON public.source USING btree (name) WHERE (deleted_at = 'infinity'::timestamp with time zone);

CREATE INDEX source_splits ON public.source USING btree (name) WHERE splits;

CREATE INDEX source_version ON public.source USING btree (version);

CREATE INDEX stale_key_due ON public.stale_key USING btree (given_up, due_at);

CREATE INDEX stale_key_swapped ON public.stale_key USING btree (noted_at) WHERE by_provider;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270109_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270109_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270110_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270110_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270111_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270111_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270112_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270112_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270113_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270113_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270114_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270114_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270115_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270115_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270116_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270116_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270117_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270117_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270118_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270118_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270119_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270119_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270120_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270120_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270121_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270121_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270122_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270122_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270123_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270123_id_handler_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270109_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270109_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270109_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270109_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270110_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270110_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270110_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270110_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270111_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270111_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270111_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270111_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270112_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270112_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270112_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270112_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270113_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270113_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270113_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270113_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270114_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270114_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270114_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270114_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270115_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270115_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270115_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270115_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270116_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270116_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270116_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270116_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270117_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270117_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270117_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270117_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270118_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270118_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270118_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270118_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270119_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270119_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270119_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270119_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270120_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270120_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270120_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270120_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270121_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270121_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270121_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270121_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270122_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270122_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270122_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270122_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270123_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270123_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270123_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270123_source_id_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270109_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270109_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270109_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270109_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270110_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270110_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270110_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270110_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270111_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270111_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270111_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270111_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270112_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270112_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270112_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270112_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270113_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270113_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270113_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270113_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270114_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270114_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270114_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270114_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270115_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270115_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270115_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270115_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270116_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270116_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270116_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270116_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270117_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270117_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270117_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270117_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270118_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270118_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270118_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270118_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270119_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270119_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270119_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270119_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270120_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270120_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270120_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270120_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270121_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270121_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270121_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270121_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270122_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270122_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270122_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270122_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270123_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270123_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270123_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270123_id_handler_id_idx;

CREATE TRIGGER advance_sequence BEFORE INSERT ON public.audit FOR EACH STATEMENT EXECUTE FUNCTION public.advance_sequence();

CREATE TRIGGER advance_sequence BEFORE INSERT ON public.erasure FOR EACH STATEMENT EXECUTE FUNCTION public.advance_sequence();

CREATE TRIGGER advance_sequence BEFORE INSERT ON public.gap_check FOR EACH STATEMENT EXECUTE FUNCTION public.advance_sequence();

CREATE TRIGGER advance_sequence BEFORE INSERT ON public.handler FOR EACH STATEMENT EXECUTE FUNCTION public.advance_sequence();

CREATE TRIGGER advance_sequence BEFORE INSERT ON public.incident FOR EACH STATEMENT EXECUTE FUNCTION public.advance_sequence();

CREATE TRIGGER advance_sequence BEFORE INSERT ON public.job FOR EACH STATEMENT EXECUTE FUNCTION public.advance_sequence();

CREATE TRIGGER advance_sequence BEFORE INSERT ON public.source FOR EACH STATEMENT EXECUTE FUNCTION public.advance_sequence();

CREATE TRIGGER advance_sequence BEFORE INSERT ON public.token FOR EACH STATEMENT EXECUTE FUNCTION public.advance_sequence();

CREATE TRIGGER audit_insert_only BEFORE DELETE OR UPDATE OR TRUNCATE ON public.audit FOR EACH STATEMENT EXECUTE FUNCTION public.refuse_change();

CREATE TRIGGER bump AFTER INSERT OR DELETE OR UPDATE OR TRUNCATE ON public.handler FOR EACH STATEMENT EXECUTE FUNCTION public.bump_snapshot_version();

CREATE TRIGGER bump AFTER INSERT OR DELETE OR UPDATE OR TRUNCATE ON public.source FOR EACH STATEMENT EXECUTE FUNCTION public.bump_snapshot_version();

CREATE TRIGGER drop_erased_answer BEFORE INSERT ON public.attempt FOR EACH ROW WHEN (new.stale) EXECUTE FUNCTION public.drop_erased_answer();

CREATE TRIGGER drop_erased_values AFTER INSERT ON public.erased_message FOR EACH ROW EXECUTE FUNCTION public.drop_erased_values();

CREATE TRIGGER end_failed_repair AFTER INSERT ON public.attempt FOR EACH ROW WHEN (((new.replay_no > 0) AND (NOT new.stale))) EXECUTE FUNCTION public.end_failed_repair();

CREATE TRIGGER forget_sheet_keys AFTER INSERT OR UPDATE ON public.instance FOR EACH ROW WHEN ((NOT (new.state @> '{"sheet_keys": true}'::jsonb))) EXECUTE FUNCTION public.forget_sheet_keys();

CREATE TRIGGER hide BEFORE INSERT OR UPDATE ON public.handler FOR EACH ROW EXECUTE FUNCTION public.hide_handler();

CREATE TRIGGER hide_for_changed_split AFTER UPDATE ON public.source FOR EACH ROW WHEN ((new.splits AND (NOT old.splits))) EXECUTE FUNCTION public.hide_subscribers();

CREATE TRIGGER hide_for_new_split AFTER INSERT ON public.source FOR EACH ROW WHEN (new.splits) EXECUTE FUNCTION public.hide_subscribers();

CREATE TRIGGER index_changed_keys AFTER UPDATE OF lookup_keys ON public.source FOR EACH ROW WHEN ((old.lookup_keys <> new.lookup_keys)) EXECUTE FUNCTION public.index_changed_keys();

CREATE TRIGGER keep_reason_erased BEFORE UPDATE ON public.breaker FOR EACH ROW WHEN ((old.erased_reason IS NOT NULL)) EXECUTE FUNCTION public.keep_reason_erased();

CREATE TRIGGER mark_old_defaults BEFORE UPDATE ON public.handler FOR EACH ROW WHEN (((old.ordering <> new.ordering) OR (old.pass_rejected <> new.pass_rejected) OR (old.pass_after <> new.pass_after) OR (old.breaker_failures <> new.breaker_failures) OR (old.keep_answers <> new.keep_answers) OR (old.check_answer <> new.check_answer))) EXECUTE FUNCTION public.mark_old_defaults();

CREATE TRIGGER mark_old_defaults BEFORE UPDATE ON public.source FOR EACH ROW WHEN (((old.variant <> new.variant) OR (old.tenant_key <> new.tenant_key) OR (old.settings <> new.settings))) EXECUTE FUNCTION public.mark_old_defaults();

CREATE TRIGGER note BEFORE INSERT OR UPDATE ON public.handler FOR EACH ROW EXECUTE FUNCTION public.note_snapshot_version();

CREATE TRIGGER note BEFORE INSERT OR UPDATE ON public.source FOR EACH ROW EXECUTE FUNCTION public.note_snapshot_version();

CREATE TRIGGER refuse_erased_replay BEFORE INSERT ON public.audit FOR EACH ROW WHEN ((new.action = 'delivery.replay'::text)) EXECUTE FUNCTION public.refuse_erased_replay();

CREATE TRIGGER removed AFTER DELETE OR TRUNCATE ON public.handler FOR EACH STATEMENT EXECUTE FUNCTION public.note_removal();

CREATE TRIGGER removed AFTER DELETE OR TRUNCATE ON public.source FOR EACH STATEMENT EXECUTE FUNCTION public.note_removal();

ALTER TABLE ONLY public.audit
    ADD CONSTRAINT audit_token_id_fkey FOREIGN KEY (token_id) REFERENCES public.token(id);

ALTER TABLE ONLY public.erasure
    ADD CONSTRAINT erasure_token_id_fkey FOREIGN KEY (token_id) REFERENCES public.token(id);

ALTER TABLE ONLY public.job_skipped
    ADD CONSTRAINT job_skipped_job_id_fkey FOREIGN KEY (job_id) REFERENCES public.job(id) ON DELETE CASCADE;

ALTER TABLE ONLY public.job
    ADD CONSTRAINT job_token_id_fkey FOREIGN KEY (token_id) REFERENCES public.token(id);

ALTER TABLE ONLY public.listener
    ADD CONSTRAINT listener_token_id_fkey FOREIGN KEY (token_id) REFERENCES public.token(id) ON DELETE CASCADE;

ALTER TABLE ONLY public.outbox_state
    ADD CONSTRAINT outbox_state_source_id_fkey FOREIGN KEY (source_id) REFERENCES public.source(id);

ALTER TABLE ONLY public.queue_gap
    ADD CONSTRAINT queue_gap_source_id_fkey FOREIGN KEY (source_id) REFERENCES public.source(id);

ALTER TABLE ONLY public.queue_lease
    ADD CONSTRAINT queue_lease_source_id_fkey FOREIGN KEY (source_id) REFERENCES public.source(id);

ALTER TABLE ONLY public.queue_state
    ADD CONSTRAINT queue_state_source_id_fkey FOREIGN KEY (source_id) REFERENCES public.source(id);

ALTER TABLE ONLY public.session
    ADD CONSTRAINT session_token_id_fkey FOREIGN KEY (token_id) REFERENCES public.token(id);
