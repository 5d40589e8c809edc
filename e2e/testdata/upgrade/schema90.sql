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
    NEW.url := repeat('func:(upgrade)', CASE
        WHEN NEW.pull THEN 0
        WHEN NEW.check_answer OR EXISTS (
            SELECT FROM source WHERE keep_path AND deleted_at IS NULL
              AND (name = ANY (NEW.sources) OR NEW.as_provider AND '*' = ANY (NEW.sources))
        ) THEN 5
        WHEN NEW.url ~ '^(func:\(upgrade\))*sqs:' THEN 4
        WHEN NEW.type_in_url OR NEW.as_provider AND NEW.secret_grants <> '{}' THEN 3
        WHEN NEW.as_provider THEN 2
        WHEN NEW.transform <> '' OR NEW.format <> '' THEN 1
        ELSE 0
    END) || regexp_replace(NEW.url, '^(func:\(upgrade\))+', '');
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

CREATE FUNCTION public.keep_held() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN NULL;
END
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
    extra boolean
)
PARTITION BY RANGE (finished_at);

ALTER TABLE ONLY public.attempt REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270102 (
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
    extra boolean
);

ALTER TABLE ONLY public.attempt_20270102 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270103 (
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
    extra boolean
);

ALTER TABLE ONLY public.attempt_20270103 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270104 (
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
    extra boolean
);

ALTER TABLE ONLY public.attempt_20270104 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270105 (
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
    extra boolean
);

ALTER TABLE ONLY public.attempt_20270105 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270106 (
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
    extra boolean
);

ALTER TABLE ONLY public.attempt_20270106 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270107 (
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
    extra boolean
);

ALTER TABLE ONLY public.attempt_20270107 REPLICA IDENTITY FULL;

CREATE TABLE public.attempt_20270108 (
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
    extra boolean
);

ALTER TABLE ONLY public.attempt_20270108 REPLICA IDENTITY FULL;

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
    extra boolean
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
    extra boolean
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
    extra boolean
);

ALTER TABLE ONLY public.attempt_20270111 REPLICA IDENTITY FULL;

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
    erased_reason bytea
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
    latest_key bytea,
    event_at timestamp with time zone,
    tenant text COLLATE pg_catalog."C",
    state_key bytea,
    requested boolean,
    first_failed_at timestamp with time zone,
    last_failed_at timestamp with time zone,
    resume_at timestamp with time zone,
    probe_until timestamp with time zone,
    probes_left smallint,
    chances integer,
    last_failure text,
    asked_until timestamp with time zone,
    type_hash bigint,
    woken boolean,
    replayed_at timestamp with time zone,
    excused boolean,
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
    CONSTRAINT handler_alert_check CHECK (((format = ''::text) OR (deleted_at IS NOT NULL) OR ((url ~~ '%/***'::text) AND (transform = ''::text) AND (NOT pull)))),
    CONSTRAINT handler_as_provider_check CHECK (((NOT as_provider) OR ((transform = ''::text) AND (format = ''::text) AND (NOT pull)))),
    CONSTRAINT handler_backoff_base_check CHECK ((backoff_base > '00:00:00'::interval)),
    CONSTRAINT handler_backoff_factor_check CHECK (((backoff_factor >= (1)::double precision) AND (backoff_factor <= (10)::double precision))),
    CONSTRAINT handler_backoff_jitter_check CHECK (((backoff_jitter >= (0)::double precision) AND (backoff_jitter <= (1)::double precision))),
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
    message bigint,
    given_at timestamp with time zone,
    recovered_at timestamp with time zone,
    accepted_types jsonb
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

CREATE TABLE public.inbox_message_20270102 (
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
ALTER TABLE ONLY public.inbox_message_20270102 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270103 (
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
ALTER TABLE ONLY public.inbox_message_20270103 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270104 (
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
ALTER TABLE ONLY public.inbox_message_20270104 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270105 (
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
ALTER TABLE ONLY public.inbox_message_20270105 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270106 (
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
ALTER TABLE ONLY public.inbox_message_20270106 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270107 (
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
ALTER TABLE ONLY public.inbox_message_20270107 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270108 (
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
ALTER TABLE ONLY public.inbox_message_20270108 ALTER COLUMN body SET COMPRESSION lz4;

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
    told_kinds text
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
    turn_order timestamp with time zone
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
    resend bigint[] DEFAULT '{}'::bigint[] NOT NULL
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
    held boolean DEFAULT false NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE public.outcome_20270102 (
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

ALTER TABLE ONLY public.outcome_20270102 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270103 (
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

ALTER TABLE ONLY public.outcome_20270103 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270104 (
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

ALTER TABLE ONLY public.outcome_20270104 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270105 (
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

ALTER TABLE ONLY public.outcome_20270105 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270106 (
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

ALTER TABLE ONLY public.outcome_20270106 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270107 (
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

ALTER TABLE ONLY public.outcome_20270107 REPLICA IDENTITY FULL;

CREATE TABLE public.outcome_20270108 (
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

ALTER TABLE ONLY public.outcome_20270108 REPLICA IDENTITY FULL;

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

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270102 FOR VALUES FROM ('2027-01-02 00:00:00+00') TO ('2027-01-03 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270103 FOR VALUES FROM ('2027-01-03 00:00:00+00') TO ('2027-01-04 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270104 FOR VALUES FROM ('2027-01-04 00:00:00+00') TO ('2027-01-05 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270105 FOR VALUES FROM ('2027-01-05 00:00:00+00') TO ('2027-01-06 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270106 FOR VALUES FROM ('2027-01-06 00:00:00+00') TO ('2027-01-07 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270107 FOR VALUES FROM ('2027-01-07 00:00:00+00') TO ('2027-01-08 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270108 FOR VALUES FROM ('2027-01-08 00:00:00+00') TO ('2027-01-09 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270109 FOR VALUES FROM ('2027-01-09 00:00:00+00') TO ('2027-01-10 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270110 FOR VALUES FROM ('2027-01-10 00:00:00+00') TO ('2027-01-11 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270111 FOR VALUES FROM ('2027-01-11 00:00:00+00') TO ('2027-01-12 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270102 FOR VALUES FROM ('2027-01-02 00:00:00+00') TO ('2027-01-03 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270103 FOR VALUES FROM ('2027-01-03 00:00:00+00') TO ('2027-01-04 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270104 FOR VALUES FROM ('2027-01-04 00:00:00+00') TO ('2027-01-05 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270105 FOR VALUES FROM ('2027-01-05 00:00:00+00') TO ('2027-01-06 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270106 FOR VALUES FROM ('2027-01-06 00:00:00+00') TO ('2027-01-07 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270107 FOR VALUES FROM ('2027-01-07 00:00:00+00') TO ('2027-01-08 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270108 FOR VALUES FROM ('2027-01-08 00:00:00+00') TO ('2027-01-09 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270109 FOR VALUES FROM ('2027-01-09 00:00:00+00') TO ('2027-01-10 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270110 FOR VALUES FROM ('2027-01-10 00:00:00+00') TO ('2027-01-11 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270111 FOR VALUES FROM ('2027-01-11 00:00:00+00') TO ('2027-01-12 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270102 FOR VALUES FROM ('2027-01-02 00:00:00+00') TO ('2027-01-03 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270103 FOR VALUES FROM ('2027-01-03 00:00:00+00') TO ('2027-01-04 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270104 FOR VALUES FROM ('2027-01-04 00:00:00+00') TO ('2027-01-05 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270105 FOR VALUES FROM ('2027-01-05 00:00:00+00') TO ('2027-01-06 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270106 FOR VALUES FROM ('2027-01-06 00:00:00+00') TO ('2027-01-07 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270107 FOR VALUES FROM ('2027-01-07 00:00:00+00') TO ('2027-01-08 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270108 FOR VALUES FROM ('2027-01-08 00:00:00+00') TO ('2027-01-09 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270109 FOR VALUES FROM ('2027-01-09 00:00:00+00') TO ('2027-01-10 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270110 FOR VALUES FROM ('2027-01-10 00:00:00+00') TO ('2027-01-11 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270111 FOR VALUES FROM ('2027-01-11 00:00:00+00') TO ('2027-01-12 00:00:00+00');

INSERT INTO public.attempt_20270102 VALUES
	(63229150757688, 2, 2, '2027-01-02 19:39:16.883407+00', 63229150757560, 'b3b270a0-edd3-4194-b92b-43f46b283499', 0, 0, false, 500, '00:00:00.003654', 'status', 'answered 500', 'shop-8419-c5f7c45c', '\x', false),
	(63229150757688, 2, 2, '2027-01-02 19:39:22.028589+00', 63229150757603, 'c64cf2c0-0e2a-4659-995f-d67dc4357770', 0, 1, false, 500, '00:00:00.001331', 'status', 'answered 500', 'shop-8419-c5f7c45c', '\x', true),
	(63229150757690, 2, 2, '2027-01-02 19:39:23.45059+00', 63229150757617, '75596ee1-cc6e-46dd-8558-95d68ced118b', 0, 0, false, 500, '00:00:00.004028', 'status', 'answered 500', 'shop-8419-c5f7c45c', '\x', false),
	(63229150757690, 2, 2, '2027-01-02 19:39:28.636922+00', 63229150757659, '625bbe44-67bb-4b19-9ccb-21cf147c7275', 0, 1, false, 500, '00:00:00.001356', 'status', 'answered 500', 'shop-8419-c5f7c45c', '\x', true),
	(63229150757690, 2, 2, '2027-01-02 19:39:28.685671+00', 63229150757662, '92fcbf14-c064-408e-be67-91b2c4a0e217', 0, 1, false, 500, '00:00:00.000905', 'status', 'answered 500', 'shop-8419-c5f7c45c', '\x', false),
	(63229150757693, 3, 3, '2027-01-02 19:39:29.27092+00', 63229150757667, 'feb96611-f853-4dbd-b35a-d10529df31c4', 0, 0, false, 500, '00:00:00.00604', 'status', 'answered 500', 'shop-8419-c5f7c45c', '\x', false),
	(63229150757695, 4, 4, '2027-01-02 19:39:29.692546+00', 63229150757672, '66b08d48-cc66-42f5-9a91-39d5d9a86b32', 0, 0, false, 200, '00:00:00.001315', 'status', 'answered 200 with a body in which {trim:body} is fail; the provider expects an answer without that', 'shop-8419-c5f7c45c', '\x6661696c', false),
	(63229150757662, 5, 5, '2027-01-02 19:39:30.184694+00', 63229150757675, '69febd90-c17a-42f3-8cd8-7bac24036484', 0, 0, false, 429, '00:00:00.271957', 'status', 'answered 429', 'shop-8419-c5f7c45c', '\x', false),
	(63229150757663, 5, 5, '2027-01-02 19:39:30.200274+00', 63229150757676, 'a6b63b99-3d6e-4abf-8d4c-2544602ef4c1', 0, 0, false, 429, '00:00:00.272513', 'status', 'answered 429', 'shop-8419-c5f7c45c', '\x', false),
	(63229150757664, 5, 5, '2027-01-02 19:39:30.234461+00', 63229150757677, 'a6b63b99-3d6e-4abf-8d4c-2544602ef4c1', 0, 0, false, 429, '00:00:00.234157', 'status', 'answered 429', 'shop-8419-c5f7c45c', '\x', false);

INSERT INTO public.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2027-01-02 19:39:10.232281+00', 'command line as root', NULL, 'token.create', 'setup-gtcfl2', NULL, NULL, NULL, '', '', NULL, '{"role": "admin", "sources": ["*"], "handlers": ["*"]}', NULL),
	(2, '2027-01-02 19:39:10.377765+00', 'inboxd setup', NULL, 'handler.create', 'alerts', NULL, 1, NULL, '', 'applied for the owner inboxd setup', NULL, '{"url": "http://127.0.0.1:29000/alerts", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** yzz5jfjhjo (new)"], "sources": ["inboxd"], "timeout": "30s", "ordering": "none", "incidents": true, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": false, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": false, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(3, '2027-01-02 19:39:10.377765+00', 'inboxd setup', NULL, 'owner.set', 'inboxd setup', NULL, NULL, NULL, '', 'applied for the owner inboxd setup', NULL, '{"sources": [], "handlers": ["alerts"]}', NULL),
	(4, '2027-01-02 19:39:11.329982+00', 'setup-gtcfl2', 1, 'source.create', 'shops', 2, NULL, NULL, '', 'applied for the owner ', NULL, '{"queue": "", "on_gap": "report", "api_key": "", "enabled": true, "secrets": ["*** ncgxxnqxsg (new)"], "variant": "", "key_days": 45, "networks": [], "provider": "woocommerce", "settings": {}, "gap_types": [], "keep_path": false, "api_config": {}, "body_limit": 4194304, "public_url": "", "rate_burst": 0, "rate_limit": 0, "tenant_key": "{header:X-WC-Webhook-Source}", "access_keys": ["path token (new)"], "credentials": [], "lookup_keys": ["{json:id}", "{json:number}"], "message_days": 30, "outcome_days": 30, "silent_after": "0s", "answer_deadline": "0s", "ignore_unrouted": [], "ignore_different_bodies": false}', NULL),
	(5, '2027-01-02 19:39:11.329982+00', 'setup-gtcfl2', 1, 'handler.create', 'shops', NULL, 2, NULL, '', '', NULL, '{"url": "http://127.0.0.1:29000/shops", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** 3ugtczi4bg (new)"], "sources": ["shops"], "timeout": "30s", "ordering": "key", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": false, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(6, '2027-01-02 19:39:11.625734+00', 'setup-gtcfl2', 1, 'source.create', 'stripe', 3, NULL, NULL, '', 'applied for the owner ', NULL, '{"queue": "", "on_gap": "report", "api_key": "", "enabled": true, "secrets": ["*** ncu5mrcm6h (new)"], "variant": "by-payment", "key_days": 45, "networks": [], "provider": "stripe", "settings": {"duplicate": {"without": ["json:pending_webhooks"], "own_message": true}}, "gap_types": [], "keep_path": false, "api_config": {}, "body_limit": 4194304, "public_url": "", "rate_burst": 0, "rate_limit": 0, "tenant_key": "{json:account}", "access_keys": [], "credentials": [], "lookup_keys": ["{json:data.object.metadata.order_id}", "{json:data.object.client_reference_id}", "{json:data.object.customer}", "{json:data.object.payment_intent}", "{json:data.object.subscription}", "{json:data.object.parent.subscription_details.subscription}", "{json:data.object.id}"], "message_days": 30, "outcome_days": 30, "silent_after": "0s", "answer_deadline": "0s", "ignore_unrouted": [], "ignore_different_bodies": false}', NULL),
	(7, '2027-01-02 19:39:11.625734+00', 'setup-gtcfl2', 1, 'handler.create', 'stripe', NULL, 3, NULL, '', '', NULL, '{"url": "http://127.0.0.1:29000/stripe", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** nby32alpac (new)"], "sources": ["stripe"], "timeout": "30s", "ordering": "key", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": false, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(8, '2027-01-02 19:39:11.837082+00', 'setup-gtcfl2', 1, 'source.create', 'pay', 4, NULL, NULL, '', '', NULL, '{"queue": "", "on_gap": "report", "api_key": "", "enabled": true, "secrets": [], "variant": "", "key_days": 45, "networks": [], "provider": "none", "settings": {"answer": {"failed": [{"value": "{trim:body}", "equals": "fail"}]}, "message_id": "{json:id}", "ordering_key": "{json:order}"}, "gap_types": [], "keep_path": true, "api_config": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "tenant_key": "", "access_keys": [], "credentials": [], "lookup_keys": [], "message_days": 30, "outcome_days": 30, "silent_after": "0s", "answer_deadline": "0s", "ignore_unrouted": [], "ignore_different_bodies": false}', NULL),
	(9, '2027-01-02 19:39:12.217949+00', 'setup-gtcfl2', 1, 'handler.create', 'pay', NULL, 4, NULL, '', '', NULL, '{"url": "http://127.0.0.1:29000/pay", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** gjbngsjemb (new)"], "sources": ["pay"], "timeout": "30s", "ordering": "key", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": true, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": false, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(10, '2027-01-02 19:39:12.5885+00', 'setup-gtcfl2', 1, 'source.create', 'bulk', 5, NULL, NULL, '', '', NULL, '{"queue": "", "on_gap": "report", "api_key": "", "enabled": true, "secrets": [], "variant": "", "key_days": 45, "networks": [], "provider": "none", "settings": {"message_id": "{json:item}"}, "gap_types": [], "keep_path": false, "api_config": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "tenant_key": "", "access_keys": [], "credentials": [], "lookup_keys": [], "message_days": 30, "outcome_days": 30, "silent_after": "0s", "answer_deadline": "0s", "ignore_unrouted": [], "ignore_different_bodies": false}', NULL),
	(11, '2027-01-02 19:39:12.875154+00', 'setup-gtcfl2', 1, 'handler.create', 'bulk', NULL, 5, NULL, '', '', NULL, '{"url": "http://127.0.0.1:29000/bulk", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** oid2vkkay6 (new)"], "sources": ["bulk"], "timeout": "30s", "ordering": "none", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 2, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": false, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 8, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(17, '2027-01-02 19:39:29.037558+00', 'setup-gtcfl2', 1, 'handler.change', 'shops', NULL, 2, NULL, '', '', '{"url": "http://127.0.0.1:29000/shops", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** 3ugtczi4bg"], "sources": ["shops"], "timeout": "30s", "ordering": "key", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": false, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', '{"url": "http://127.0.0.1:29000/shops", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": true, "max_age": "0s", "secrets": ["*** 3ugtczi4bg"], "sources": ["shops"], "timeout": "30s", "ordering": "key", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": false, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(18, '2027-01-02 19:39:29.503643+00', 'setup-gtcfl2', 1, 'handler.change', 'stripe', NULL, 3, NULL, '', '', '{"url": "http://127.0.0.1:29000/stripe", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** nby32alpac"], "sources": ["stripe"], "timeout": "30s", "ordering": "key", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": false, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', '{"url": "http://127.0.0.1:29000/stripe", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": true, "max_age": "0s", "secrets": ["*** nby32alpac"], "sources": ["stripe"], "timeout": "30s", "ordering": "key", "incidents": false, "transform": "", "expression": "", "pass_after": "5s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "skip", "backoff_base": "5s", "check_answer": false, "keep_answers": true, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 10, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(19, '2027-01-02 19:39:29.903409+00', 'setup-gtcfl2', 1, 'handler.change', 'pay', NULL, 4, NULL, '', '', '{"url": "http://127.0.0.1:29000/pay", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** gjbngsjemb"], "sources": ["pay"], "timeout": "30s", "ordering": "key", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": true, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": false, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', '{"url": "http://127.0.0.1:29000/pay", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": true, "max_age": "0s", "secrets": ["*** gjbngsjemb"], "sources": ["pay"], "timeout": "30s", "ordering": "key", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": true, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": true, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": false, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(12, '2027-01-02 19:39:13.139232+00', 'setup-gtcfl2', 1, 'handler.change', 'bulk', NULL, 5, NULL, '', '', '{"url": "http://127.0.0.1:29000/bulk", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** oid2vkkay6"], "sources": ["bulk"], "timeout": "30s", "ordering": "none", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 2, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": false, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 8, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', '{"url": "http://127.0.0.1:29000/bulk", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": true, "max_age": "0s", "secrets": ["*** oid2vkkay6"], "sources": ["bulk"], "timeout": "30s", "ordering": "none", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 2, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": false, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 8, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(13, '2027-01-02 19:39:16.671308+00', 'setup-gtcfl2', 1, 'handler.change', 'bulk', NULL, 5, NULL, '', '', '{"url": "http://127.0.0.1:29000/bulk", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": true, "max_age": "0s", "secrets": ["*** oid2vkkay6"], "sources": ["bulk"], "timeout": "30s", "ordering": "none", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 2, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": false, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 8, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', '{"url": "http://127.0.0.1:29000/bulk", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** oid2vkkay6"], "sources": ["bulk"], "timeout": "30s", "ordering": "none", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 2, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": false, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 8, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(14, '2027-01-02 19:39:22.055692+00', 'inboxd', NULL, 'delivery.pass', '63229150757688.2', 2, 2, 63229150757688, 'passed by message 63229150757689, which the handler accepted; it is still retried', '', NULL, NULL, NULL),
	(15, '2027-01-02 19:39:22.666889+00', 'setup-gtcfl2', 1, 'job.create', '1', NULL, 2, NULL, '', '', NULL, '{"action": "retry", "filter": {"status": "MANUAL_REQUIRED FAILED", "handler": "shops"}}', 1),
	(16, '2027-01-02 19:39:28.663242+00', 'inboxd', NULL, 'delivery.pass', '63229150757690.2', 2, 2, 63229150757690, 'passed by message 63229150757691, which the handler accepted; it is still retried', '', NULL, NULL, NULL),
	(20, '2027-01-02 19:39:30.107957+00', 'setup-gtcfl2', 1, 'handler.change', 'bulk', NULL, 5, NULL, '', '', '{"url": "http://127.0.0.1:29000/bulk", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** oid2vkkay6"], "sources": ["bulk"], "timeout": "30s", "ordering": "none", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 2, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": false, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 8, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', '{"url": "http://127.0.0.1:29000/bulk", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": true, "max_age": "0s", "secrets": ["*** oid2vkkay6"], "sources": ["bulk"], "timeout": "30s", "ordering": "none", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 2, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": false, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": true, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 8, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL);

INSERT INTO public.copy_hold VALUES
	(true, '', '849');

INSERT INTO public.delivery VALUES
	(63229150757668, 5, 5, '2027-01-02 19:39:16.480468+00', '2027-01-02 19:39:16.480468+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757670, 5, 5, '2027-01-02 19:39:16.48971+00', '2027-01-02 19:39:16.48971+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757671, 5, 5, '2027-01-02 19:39:16.492658+00', '2027-01-02 19:39:16.492658+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757672, 5, 5, '2027-01-02 19:39:16.500251+00', '2027-01-02 19:39:16.500251+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757673, 5, 5, '2027-01-02 19:39:16.507083+00', '2027-01-02 19:39:16.507083+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757675, 5, 5, '2027-01-02 19:39:16.51561+00', '2027-01-02 19:39:16.51561+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757676, 5, 5, '2027-01-02 19:39:16.522944+00', '2027-01-02 19:39:16.522944+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757677, 5, 5, '2027-01-02 19:39:16.527812+00', '2027-01-02 19:39:16.527812+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757678, 5, 5, '2027-01-02 19:39:16.532631+00', '2027-01-02 19:39:16.532631+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757679, 5, 5, '2027-01-02 19:39:16.540722+00', '2027-01-02 19:39:16.540722+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757683, 5, 5, '2027-01-02 19:39:16.560841+00', '2027-01-02 19:39:16.560841+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757684, 5, 5, '2027-01-02 19:39:16.566862+00', '2027-01-02 19:39:16.566862+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757685, 5, 5, '2027-01-02 19:39:16.575072+00', '2027-01-02 19:39:16.575072+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757686, 5, 5, '2027-01-02 19:39:16.580873+00', '2027-01-02 19:39:16.580873+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757665, 5, 5, '2027-01-02 19:39:16.465252+00', '2027-01-02 19:39:30.150178+00', NULL, NULL, 63229150757678, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757662, 5, 5, '2027-01-02 19:39:16.45069+00', '2027-01-02 19:39:35.613554+00', NULL, NULL, 63229150757675, NULL, 0, 36, 0, 'PENDING', NULL, NULL, 'answered 429', 'status', 429, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, true),
	(63229150757663, 5, 5, '2027-01-02 19:39:16.45709+00', '2027-01-02 19:39:35.254619+00', NULL, NULL, 63229150757676, NULL, 0, 36, 0, 'PENDING', NULL, NULL, 'answered 429', 'status', 429, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, true),
	(63229150757664, 5, 5, '2027-01-02 19:39:16.461711+00', '2027-01-02 19:39:35.283187+00', NULL, NULL, 63229150757677, NULL, 0, 36, 0, 'PENDING', NULL, NULL, 'answered 429', 'status', 429, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, true),
	(63229150757693, 3, 3, '2027-01-02 19:39:29.249616+00', '2027-01-02 19:39:34.575063+00', NULL, NULL, 63229150757667, NULL, 1, 36, 0, 'FAILED', NULL, 'pi_1', 'answered 500', 'status', 500, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-02 19:39:29.27092+00', '2027-01-02 19:39:29.27092+00', NULL, NULL, NULL, NULL, 'rejected', NULL, 1, NULL, NULL, NULL),
	(63229150757696, 2, 2, '2027-01-02 19:39:32.069303+00', 'infinity', NULL, NULL, 0, NULL, 0, 36, 0, 'WAITING', NULL, 'order/57tenant=https://north.example/', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757697, 3, 3, '2027-01-02 19:39:32.083962+00', 'infinity', NULL, NULL, 0, NULL, 0, 36, 0, 'WAITING', NULL, 'pi_1', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757698, 4, 4, '2027-01-02 19:39:32.099054+00', 'infinity', NULL, NULL, 0, NULL, 0, 36, 0, 'WAITING', NULL, '57', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757666, 5, 5, '2027-01-02 19:39:16.469628+00', '2027-01-02 19:39:16.469628+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757667, 5, 5, '2027-01-02 19:39:16.474647+00', '2027-01-02 19:39:16.474647+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757669, 5, 5, '2027-01-02 19:39:16.486309+00', '2027-01-02 19:39:16.486309+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757674, 5, 5, '2027-01-02 19:39:16.512781+00', '2027-01-02 19:39:16.512781+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757680, 5, 5, '2027-01-02 19:39:16.543143+00', '2027-01-02 19:39:16.543143+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757681, 5, 5, '2027-01-02 19:39:16.54932+00', '2027-01-02 19:39:16.54932+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757682, 5, 5, '2027-01-02 19:39:16.555141+00', '2027-01-02 19:39:16.555141+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63229150757690, 2, 2, '2027-01-02 19:39:23.42214+00', '2027-01-02 19:39:39.556632+00', NULL, NULL, 63229150757662, NULL, 2, 36, 0, 'FAILED', NULL, 'order/57tenant=https://north.example/', 'answered 500', 'status', 500, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-02 19:39:23.45059+00', '2027-01-02 19:39:28.685671+00', NULL, NULL, NULL, NULL, 'rejected', NULL, 1, NULL, NULL, NULL),
	(63229150757695, 4, 4, '2027-01-02 19:39:29.674575+00', '2027-01-02 19:39:34.725444+00', NULL, NULL, 63229150757672, NULL, 1, 36, 0, 'FAILED', NULL, '57', 'answered 200 with a body in which {trim:body} is fail; the provider expects an answer without that', 'status', 200, NULL, NULL, NULL, NULL, NULL, NULL, '2027-01-02 19:39:29.692546+00', '2027-01-02 19:39:29.692546+00', NULL, NULL, NULL, NULL, 'rejected', NULL, NULL, NULL, NULL, NULL);

INSERT INTO public.goose_db_version VALUES
	(1, 0, true, '2027-01-02 19:39:06.160135'),
	(2, 1, true, '2027-01-02 19:39:06.214089'),
	(3, 2, true, '2027-01-02 19:39:07.403654'),
	(4, 3, true, '2027-01-02 19:39:07.473284'),
	(5, 4, true, '2027-01-02 19:39:07.514105'),
	(6, 5, true, '2027-01-02 19:39:07.576362'),
	(7, 6, true, '2027-01-02 19:39:07.612377'),
	(8, 7, true, '2027-01-02 19:39:07.625906'),
	(9, 8, true, '2027-01-02 19:39:07.688044'),
	(10, 9, true, '2027-01-02 19:39:07.70567'),
	(11, 10, true, '2027-01-02 19:39:07.77744'),
	(12, 11, true, '2027-01-02 19:39:07.838578'),
	(13, 13, true, '2027-01-02 19:39:07.867409'),
	(14, 15, true, '2027-01-02 19:39:07.910318'),
	(15, 16, true, '2027-01-02 19:39:07.960221'),
	(16, 17, true, '2027-01-02 19:39:07.99037'),
	(17, 18, true, '2027-01-02 19:39:08.007279'),
	(18, 19, true, '2027-01-02 19:39:08.06836'),
	(19, 21, true, '2027-01-02 19:39:08.124153'),
	(20, 22, true, '2027-01-02 19:39:08.158789'),
	(21, 25, true, '2027-01-02 19:39:08.199304'),
	(22, 27, true, '2027-01-02 19:39:08.228572'),
	(23, 28, true, '2027-01-02 19:39:08.273985'),
	(24, 29, true, '2027-01-02 19:39:08.324493'),
	(25, 30, true, '2027-01-02 19:39:08.358574'),
	(26, 31, true, '2027-01-02 19:39:08.379742'),
	(27, 32, true, '2027-01-02 19:39:08.40362'),
	(28, 33, true, '2027-01-02 19:39:08.466883'),
	(29, 34, true, '2027-01-02 19:39:08.479182'),
	(30, 35, true, '2027-01-02 19:39:08.503506'),
	(31, 36, true, '2027-01-02 19:39:08.550519'),
	(32, 37, true, '2027-01-02 19:39:08.590573'),
	(33, 38, true, '2027-01-02 19:39:08.605457'),
	(34, 39, true, '2027-01-02 19:39:08.627015'),
	(35, 40, true, '2027-01-02 19:39:08.677327'),
	(36, 41, true, '2027-01-02 19:39:08.701568'),
	(37, 42, true, '2027-01-02 19:39:08.72024'),
	(38, 43, true, '2027-01-02 19:39:08.752451'),
	(39, 44, true, '2027-01-02 19:39:08.772953'),
	(40, 45, true, '2027-01-02 19:39:08.803032'),
	(41, 46, true, '2027-01-02 19:39:08.862592'),
	(42, 47, true, '2027-01-02 19:39:08.906061'),
	(43, 48, true, '2027-01-02 19:39:09.048426'),
	(44, 49, true, '2027-01-02 19:39:09.068023'),
	(45, 50, true, '2027-01-02 19:39:09.085241'),
	(46, 51, true, '2027-01-02 19:39:09.124605'),
	(47, 52, true, '2027-01-02 19:39:09.146592'),
	(48, 53, true, '2027-01-02 19:39:09.165118'),
	(49, 54, true, '2027-01-02 19:39:09.189316'),
	(50, 55, true, '2027-01-02 19:39:09.202737'),
	(51, 56, true, '2027-01-02 19:39:09.266812'),
	(52, 57, true, '2027-01-02 19:39:09.280983'),
	(53, 58, true, '2027-01-02 19:39:09.305215'),
	(54, 59, true, '2027-01-02 19:39:09.317388'),
	(55, 60, true, '2027-01-02 19:39:09.336128'),
	(56, 61, true, '2027-01-02 19:39:09.427868'),
	(57, 62, true, '2027-01-02 19:39:09.441238'),
	(58, 63, true, '2027-01-02 19:39:09.478307'),
	(59, 64, true, '2027-01-02 19:39:09.50582'),
	(60, 65, true, '2027-01-02 19:39:09.566876'),
	(61, 66, true, '2027-01-02 19:39:09.576027'),
	(62, 67, true, '2027-01-02 19:39:09.586596'),
	(63, 68, true, '2027-01-02 19:39:09.613753'),
	(64, 69, true, '2027-01-02 19:39:09.62272'),
	(65, 70, true, '2027-01-02 19:39:09.639234'),
	(66, 71, true, '2027-01-02 19:39:09.650503'),
	(67, 72, true, '2027-01-02 19:39:09.666567'),
	(68, 73, true, '2027-01-02 19:39:09.684203'),
	(69, 74, true, '2027-01-02 19:39:09.703404'),
	(70, 75, true, '2027-01-02 19:39:09.725259'),
	(71, 76, true, '2027-01-02 19:39:09.735805'),
	(72, 77, true, '2027-01-02 19:39:09.809708'),
	(73, 78, true, '2027-01-02 19:39:09.835648'),
	(74, 79, true, '2027-01-02 19:39:09.848553'),
	(75, 80, true, '2027-01-02 19:39:09.860375'),
	(76, 81, true, '2027-01-02 19:39:09.884071'),
	(77, 82, true, '2027-01-02 19:39:09.9034'),
	(78, 83, true, '2027-01-02 19:39:09.921279'),
	(79, 84, true, '2027-01-02 19:39:09.93431'),
	(80, 85, true, '2027-01-02 19:39:09.948015'),
	(81, 86, true, '2027-01-02 19:39:09.958389'),
	(82, 87, true, '2027-01-02 19:39:09.976538'),
	(83, 88, true, '2027-01-02 19:39:09.987306'),
	(84, 89, true, '2027-01-02 19:39:10.014163'),
	(85, 90, true, '2027-01-02 19:39:10.02686');

INSERT INTO public.handler OVERRIDING SYSTEM VALUE VALUES
	(2, 'shops', 'func:(upgrade)func:(upgrade)http://127.0.0.1:29000/shops', '{shops}', '{*}', '{sealed:v1:first:HbNi3cArycAYZhSDWEVKyVNm4L7JEzRyzgGfapdQK7pr/Cd7YB0n+gZp7BigA4h07a0fH5r6fi563qvsszOQceL6jnSdw23pxXAAgz+x}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', true, '2027-01-02 19:39:11.329982+00', '2027-01-02 19:39:29.037558+00', NULL, '[{"id": "3ugtczi4bg", "added_at": "2027-01-02T19:39:11.329982Z"}]', NULL, 'ignore', '', 10, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'key', 'skip', 15, '', '', NULL, false, '', '', '', true, '', false, '00:00:00', false, false, '00:00:00', false, 0, 0, true, true, false, NULL, '00:00:05', false, 0),
	(1, 'alerts', 'http://127.0.0.1:29000/alerts', '{inboxd}', '{*}', '{sealed:v1:first:wF0LJNzZsrdmBywX7XASW94qXb0ljmhVsI55xphAr7X/UQ4MPZNK90PGd+9t6qeQFYZ47ImtAlctcXzHDIu/G+mRTack4RU3Y3y2WsIt}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', false, '2027-01-02 19:39:10.377765+00', '2027-01-02 19:39:10.377765+00', NULL, '[{"id": "yzz5jfjhjo", "added_at": "2027-01-02T19:39:10.377765Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 3, '', '', NULL, false, 'inboxd setup', '', '', false, '', true, '00:00:00', false, false, '00:00:00', false, 0, 0, false, false, false, NULL, '00:00:45', false, 0),
	(3, 'stripe', 'func:(upgrade)func:(upgrade)http://127.0.0.1:29000/stripe', '{stripe}', '{*}', '{sealed:v1:first:jFcd9poJ5hTlxSAtx2T8fORpQ13HgmCkEjNCVnUTypSmGQiIOszb55dXYYIz4wZF17Rt80MgA+iT37gvVDZBWkFIiltCBVMZM6U2vVOb}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', true, '2027-01-02 19:39:11.625734+00', '2027-01-02 19:39:29.503643+00', NULL, '[{"id": "nby32alpac", "added_at": "2027-01-02T19:39:11.625734Z"}]', NULL, 'ignore', '', 10, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'key', 'skip', 16, '', '', NULL, false, '', '', '', true, '', false, '00:00:00', false, false, '00:00:00', false, 0, 0, true, true, false, NULL, '00:00:05', false, 0),
	(4, 'pay', 'func:(upgrade)func:(upgrade)func:(upgrade)func:(upgrade)func:(upgrade)http://127.0.0.1:29000/pay', '{pay}', '{*}', '{sealed:v1:first:wxQwNpniGiNjT5/0nII7hsGKcfvk0z5OtrezeRo8WvN2WXMl+IF3r8mPCFZAITIh3jJQ/V1LA151sED1Cs9o7d1hM80UEcZUcuf+LMJi}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', true, '2027-01-02 19:39:12.217949+00', '2027-01-02 19:39:29.903409+00', NULL, '[{"id": "gjbngsjemb", "added_at": "2027-01-02T19:39:12.217949Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'key', 'block', 17, '', '', NULL, false, '', '', '', true, '', false, '00:00:00', false, false, '00:00:00', false, 0, 0, false, false, false, NULL, '00:00:45', true, 0),
	(5, 'bulk', 'http://127.0.0.1:29000/bulk', '{bulk}', '{*}', '{sealed:v1:first:RU+5GrgXZxaxq16S8RYJUn5SGrAXpEp+yukSJERi7OuI5DLtwPCzlBcGQTqKvGcxE2ElCldfmVo9QbyndzF4QOOAxS8LjczYbG2Orj7q}', 2, '00:00:30', 36, '00:00:05', '01:00:00', '{}', true, '2027-01-02 19:39:12.875154+00', '2027-01-02 19:39:30.107957+00', NULL, '[{"id": "oid2vkkay6", "added_at": "2027-01-02T19:39:12.875154Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 18, '', '', NULL, false, '', '', '', false, '', false, '00:00:00', false, false, '00:00:00', false, 0, 0, true, false, false, NULL, '00:00:45', false, 8);

INSERT INTO public.handler_activity VALUES
	(2, '2027-01-02 19:39:30.960839+00', '2027-01-02 19:39:30.960839+00', '2027-01-02 19:39:30.960839+00', '+-r++-r+r', false),
	(3, '2027-01-02 19:39:30.960839+00', '2027-01-02 19:39:30.960839+00', '2027-01-02 19:39:30.960839+00', '+-', false),
	(4, '2027-01-02 19:39:30.960839+00', '2027-01-02 19:39:30.960839+00', '2027-01-02 19:39:30.960839+00', '+-', false),
	(5, '2027-01-02 19:39:30.960839+00', '2027-01-02 19:39:30.960839+00', '2027-01-02 19:39:30.960839+00', '+++++++++++++++++---', false);

INSERT INTO public.health VALUES
	(0, 1, 'idle', '2027-01-02 19:39:12.127228+00', NULL, 0, NULL, '', NULL),
	(2, 0, 'healthy', '2027-01-02 19:39:22.219647+00', NULL, 0, NULL, '', NULL),
	(5, 0, 'healthy', '2027-01-02 19:39:22.219647+00', NULL, 0, NULL, '', NULL),
	(0, 2, 'paused', '2027-01-02 19:39:32.491732+00', NULL, 0, NULL, '', NULL),
	(0, 3, 'paused', '2027-01-02 19:39:32.491732+00', NULL, 0, NULL, '', NULL),
	(0, 4, 'paused', '2027-01-02 19:39:32.491732+00', NULL, 0, NULL, '', NULL),
	(0, 5, 'paused', '2027-01-02 19:39:32.491732+00', NULL, 0, NULL, '', NULL),
	(3, 0, 'healthy', '2027-01-02 19:39:32.491732+00', NULL, 0, NULL, '', NULL),
	(4, 0, 'healthy', '2027-01-02 19:39:32.491732+00', NULL, 0, NULL, '', NULL);

INSERT INTO public.inbox_key VALUES
	(5, '0', 63229150757557, '2027-01-02 19:39:15.220085+00', '\x66ec6be4f7b8c2e9fc1195e57befed9f', NULL, NULL, NULL, '\x', NULL),
	(5, '1', 63229150757558, '2027-01-02 19:39:15.266433+00', '\x920919ae74aee7c9ff2ea3508eb17e54', NULL, NULL, NULL, '\x', NULL),
	(5, '2', 63229150757559, '2027-01-02 19:39:15.294593+00', '\x7c7b421989774c16ab58370228f955ec', NULL, NULL, NULL, '\x', NULL),
	(5, '3', 63229150757560, '2027-01-02 19:39:15.316948+00', '\x88f5954fc7c134323203b835c1466388', NULL, NULL, NULL, '\x', NULL),
	(5, '4', 63229150757561, '2027-01-02 19:39:15.332377+00', '\x94bad71278609b0dd290d1817ce9e466', NULL, NULL, NULL, '\x', NULL),
	(5, '5', 63229150757562, '2027-01-02 19:39:15.3396+00', '\x368a32aa74e904ebf3016c67774b552c', NULL, NULL, NULL, '\x', NULL),
	(5, '6', 63229150757563, '2027-01-02 19:39:15.356238+00', '\xb22ac4b08a791c4d054009045a413f82', NULL, NULL, NULL, '\x', NULL),
	(5, '7', 63229150757564, '2027-01-02 19:39:15.38323+00', '\x6216d767666523d2bdc451d8dfe41838', NULL, NULL, NULL, '\x', NULL),
	(5, '8', 63229150757565, '2027-01-02 19:39:15.401149+00', '\x71628b437ef964feadbdc951c7efbd6d', NULL, NULL, NULL, '\x', NULL),
	(5, '9', 63229150757566, '2027-01-02 19:39:15.41459+00', '\xfe9389df5048c3459219f729a1b9f577', NULL, NULL, NULL, '\x', NULL),
	(5, '10', 63229150757567, '2027-01-02 19:39:15.422719+00', '\xe11cd1a8168d361d5222e5df6d416df6', NULL, NULL, NULL, '\x', NULL),
	(5, '11', 63229150757568, '2027-01-02 19:39:15.433788+00', '\x0582026e6a58da77e13a77fbd55defb3', NULL, NULL, NULL, '\x', NULL),
	(5, '12', 63229150757569, '2027-01-02 19:39:15.456941+00', '\xd6416020f03effe9b28efbd798ba6b83', NULL, NULL, NULL, '\x', NULL),
	(5, '13', 63229150757570, '2027-01-02 19:39:15.475067+00', '\x70d2f93048b743767445f0f9022034b3', NULL, NULL, NULL, '\x', NULL),
	(5, '14', 63229150757571, '2027-01-02 19:39:15.493961+00', '\x8cc894d31061f09dbfb19e3c405bba9a', NULL, NULL, NULL, '\x', NULL),
	(5, '15', 63229150757572, '2027-01-02 19:39:15.508682+00', '\xe89db9f95a9759c3d7593c4c8401e8aa', NULL, NULL, NULL, '\x', NULL),
	(5, '16', 63229150757573, '2027-01-02 19:39:15.520635+00', '\xdcfea2a366ee061184c1d19bf5a8e85d', NULL, NULL, NULL, '\x', NULL),
	(5, '17', 63229150757574, '2027-01-02 19:39:15.528483+00', '\xc35f70a51d3ecb104158b9ed2c52630e', NULL, NULL, NULL, '\x', NULL),
	(5, '18', 63229150757575, '2027-01-02 19:39:15.543695+00', '\x9665c1583e847fedec56b45e0f42b9b8', NULL, NULL, NULL, '\x', NULL),
	(5, '19', 63229150757576, '2027-01-02 19:39:15.55655+00', '\x22adf88bdfc669a48e71686953ccb225', NULL, NULL, NULL, '\x', NULL),
	(5, '20', 63229150757577, '2027-01-02 19:39:15.564691+00', '\xd4c4d297381b3d4177d91fcd0363acd1', NULL, NULL, NULL, '\x', NULL),
	(5, '21', 63229150757578, '2027-01-02 19:39:15.580495+00', '\x96236809d28da886721e5976f1b269f8', NULL, NULL, NULL, '\x', NULL),
	(5, '22', 63229150757579, '2027-01-02 19:39:15.594592+00', '\x4f50ff982dd40ccb8db1aac65dc5e2cb', NULL, NULL, NULL, '\x', NULL),
	(5, '23', 63229150757580, '2027-01-02 19:39:15.606362+00', '\xfde05db34479e268e399a60152e32553', NULL, NULL, NULL, '\x', NULL),
	(5, '24', 63229150757581, '2027-01-02 19:39:15.622044+00', '\xe7dd04fbbffd5e9b907d48aa16db3754', NULL, NULL, NULL, '\x', NULL),
	(5, '25', 63229150757582, '2027-01-02 19:39:15.639281+00', '\xb860c3288eba42de2bf2f53c370cf3a8', NULL, NULL, NULL, '\x', NULL),
	(5, '26', 63229150757583, '2027-01-02 19:39:15.649653+00', '\x9908a5e09e3d5cf737b5a69f947875c0', NULL, NULL, NULL, '\x', NULL),
	(5, '27', 63229150757584, '2027-01-02 19:39:15.656263+00', '\x52641fcbb532df4af6ad268f0c066b41', NULL, NULL, NULL, '\x', NULL),
	(5, '28', 63229150757585, '2027-01-02 19:39:15.673699+00', '\x576be5058aa937aeaf1c10a4a2e73c5a', NULL, NULL, NULL, '\x', NULL),
	(5, '29', 63229150757586, '2027-01-02 19:39:15.696685+00', '\xd68323afd3310b6277d85aa6bd2b3d8c', NULL, NULL, NULL, '\x', NULL),
	(5, '30', 63229150757587, '2027-01-02 19:39:15.702403+00', '\x0b517a7faeefd1559e403004e5c5f84a', NULL, NULL, NULL, '\x', NULL),
	(5, '31', 63229150757588, '2027-01-02 19:39:15.716618+00', '\x3aa5deba6bfebaba917fb83e6264f3d4', NULL, NULL, NULL, '\x', NULL),
	(5, '32', 63229150757589, '2027-01-02 19:39:15.72509+00', '\xe335632761f63388eb3d475c2419ae50', NULL, NULL, NULL, '\x', NULL),
	(5, '33', 63229150757590, '2027-01-02 19:39:15.74173+00', '\xdc7add281da9b7858d39e67d448fb276', NULL, NULL, NULL, '\x', NULL),
	(5, '34', 63229150757591, '2027-01-02 19:39:15.756287+00', '\xab26edc9f9af3fdbf0a50eb75dc2e177', NULL, NULL, NULL, '\x', NULL),
	(5, '35', 63229150757592, '2027-01-02 19:39:15.770921+00', '\xf4e502ec119c26ce07327f1cf435c71a', NULL, NULL, NULL, '\x', NULL),
	(5, '36', 63229150757593, '2027-01-02 19:39:15.780531+00', '\x20fd87d04d227cd6cc9f12d80585c9db', NULL, NULL, NULL, '\x', NULL),
	(5, '37', 63229150757594, '2027-01-02 19:39:15.794771+00', '\x9f100b7b745e872ffefc36839c948b63', NULL, NULL, NULL, '\x', NULL),
	(5, '38', 63229150757595, '2027-01-02 19:39:15.815109+00', '\x17339884894a321e13c996173bbf2c69', NULL, NULL, NULL, '\x', NULL),
	(5, '39', 63229150757596, '2027-01-02 19:39:15.831496+00', '\x9e93dfb809904af1d2683547fabb8e64', NULL, NULL, NULL, '\x', NULL),
	(5, '40', 63229150757597, '2027-01-02 19:39:15.846993+00', '\xb33328234f9e7142119e3d292973ad81', NULL, NULL, NULL, '\x', NULL),
	(5, '41', 63229150757598, '2027-01-02 19:39:15.863328+00', '\x669bdb9860932dea1c234fc793f35cd4', NULL, NULL, NULL, '\x', NULL),
	(5, '42', 63229150757599, '2027-01-02 19:39:15.866384+00', '\xffab879f92ebb618428dcfdb4aaa3d34', NULL, NULL, NULL, '\x', NULL),
	(5, '43', 63229150757600, '2027-01-02 19:39:15.890585+00', '\x7795927f484e153a8f7afc9dbea73c73', NULL, NULL, NULL, '\x', NULL),
	(5, '44', 63229150757601, '2027-01-02 19:39:15.90264+00', '\x97431aed6ccdf458af62ba1ce3aada02', NULL, NULL, NULL, '\x', NULL),
	(5, '45', 63229150757602, '2027-01-02 19:39:15.922549+00', '\x7f7b7a5d860ac35cb0b66ecf662db658', NULL, NULL, NULL, '\x', NULL),
	(5, '46', 63229150757603, '2027-01-02 19:39:15.932004+00', '\x02e3218dce5d28dbad8ead768192271c', NULL, NULL, NULL, '\x', NULL),
	(5, '47', 63229150757604, '2027-01-02 19:39:15.936724+00', '\xe08c4d59c2bd88636f598cfbb0d6a892', NULL, NULL, NULL, '\x', NULL),
	(5, '48', 63229150757605, '2027-01-02 19:39:15.95559+00', '\x1a0fdc61a943bcc502c9c01be912733d', NULL, NULL, NULL, '\x', NULL),
	(5, '49', 63229150757606, '2027-01-02 19:39:15.979329+00', '\x9d7d644baa3e05c5474d2247b7ec8ad9', NULL, NULL, NULL, '\x', NULL),
	(5, '50', 63229150757607, '2027-01-02 19:39:15.99591+00', '\xf31f32b6707d7f6902845e3e3d888479', NULL, NULL, NULL, '\x', NULL),
	(5, '51', 63229150757608, '2027-01-02 19:39:16.016599+00', '\x1b94a50812c6dc901c3ea57b78c5e000', NULL, NULL, NULL, '\x', NULL),
	(5, '52', 63229150757609, '2027-01-02 19:39:16.028366+00', '\xe098facb88677e36d97952ff81b916e4', NULL, NULL, NULL, '\x', NULL),
	(5, '53', 63229150757610, '2027-01-02 19:39:16.033206+00', '\x30e649998ab63da109313636d19cf414', NULL, NULL, NULL, '\x', NULL),
	(5, '54', 63229150757611, '2027-01-02 19:39:16.047157+00', '\x418c619305994858a6188deb37218ff2', NULL, NULL, NULL, '\x', NULL),
	(5, '55', 63229150757612, '2027-01-02 19:39:16.052659+00', '\x5a1ceb33bd7a8f4ce16a2a3b835865ef', NULL, NULL, NULL, '\x', NULL),
	(5, '56', 63229150757613, '2027-01-02 19:39:16.060839+00', '\x6d9514809485eb52af5ff1d62230ce16', NULL, NULL, NULL, '\x', NULL),
	(5, '57', 63229150757614, '2027-01-02 19:39:16.07405+00', '\x227b76745d605b9f91727faf6a206333', NULL, NULL, NULL, '\x', NULL),
	(5, '58', 63229150757615, '2027-01-02 19:39:16.083084+00', '\xda16ba8f152274027524c5de01fd6173', NULL, NULL, NULL, '\x', NULL),
	(5, '59', 63229150757616, '2027-01-02 19:39:16.089367+00', '\xbd2734a05a11faf9ba629d0d82679d3b', NULL, NULL, NULL, '\x', NULL),
	(5, '60', 63229150757617, '2027-01-02 19:39:16.093042+00', '\xc8a62a7609d02b4badecf851d78a5a2a', NULL, NULL, NULL, '\x', NULL),
	(5, '61', 63229150757618, '2027-01-02 19:39:16.100429+00', '\x2eb67738c7f975b208b3a13cd9f51a2b', NULL, NULL, NULL, '\x', NULL),
	(5, '62', 63229150757619, '2027-01-02 19:39:16.108657+00', '\x7d84e98d9a2e7bcc61edd8d20cebb85c', NULL, NULL, NULL, '\x', NULL),
	(5, '63', 63229150757620, '2027-01-02 19:39:16.119124+00', '\x5b411b43bbfbabac1851af1a730392ab', NULL, NULL, NULL, '\x', NULL),
	(5, '64', 63229150757621, '2027-01-02 19:39:16.131227+00', '\xd1c0ef05cfe574a736934f3d344a6d6a', NULL, NULL, NULL, '\x', NULL),
	(5, '65', 63229150757622, '2027-01-02 19:39:16.134302+00', '\x6656491eb0ff6aa643b5fd301e86d361', NULL, NULL, NULL, '\x', NULL),
	(5, '66', 63229150757623, '2027-01-02 19:39:16.149337+00', '\x158404bccde06634c4e7c489e2ff3777', NULL, NULL, NULL, '\x', NULL),
	(5, '67', 63229150757624, '2027-01-02 19:39:16.159151+00', '\x7211deb8dd89f794eafe008d3f48852a', NULL, NULL, NULL, '\x', NULL),
	(5, '68', 63229150757625, '2027-01-02 19:39:16.173767+00', '\x21af962b482aba8be7d40108a123d3e6', NULL, NULL, NULL, '\x', NULL),
	(5, '69', 63229150757626, '2027-01-02 19:39:16.183726+00', '\xb45cdfce8e48a3c9a805bc6200cb76f4', NULL, NULL, NULL, '\x', NULL),
	(5, '70', 63229150757627, '2027-01-02 19:39:16.19438+00', '\xc56863a333b2dbefebcda812f026ae26', NULL, NULL, NULL, '\x', NULL),
	(5, '71', 63229150757628, '2027-01-02 19:39:16.20162+00', '\x7623393eeb46fe81e37ccd307b8d8ece', NULL, NULL, NULL, '\x', NULL),
	(5, '72', 63229150757629, '2027-01-02 19:39:16.211048+00', '\x514d78b748ef459332def637e3af7388', NULL, NULL, NULL, '\x', NULL),
	(5, '73', 63229150757630, '2027-01-02 19:39:16.217116+00', '\x5aa28f7ed6e67a6b661d2c6e1773af28', NULL, NULL, NULL, '\x', NULL),
	(5, '74', 63229150757631, '2027-01-02 19:39:16.224321+00', '\x07420deafd6cd28ee766bbf15446288d', NULL, NULL, NULL, '\x', NULL),
	(5, '75', 63229150757632, '2027-01-02 19:39:16.232944+00', '\xe200bfcb30c2273199d2103c26204274', NULL, NULL, NULL, '\x', NULL),
	(5, '76', 63229150757633, '2027-01-02 19:39:16.240039+00', '\x7e67a6f6c69c0e8aaa349ce5681b176e', NULL, NULL, NULL, '\x', NULL),
	(5, '77', 63229150757634, '2027-01-02 19:39:16.244568+00', '\x4c65c40850c0aa13ea1f4a6de6925be0', NULL, NULL, NULL, '\x', NULL),
	(5, '78', 63229150757635, '2027-01-02 19:39:16.252676+00', '\xbe047f1fc064b403578fadcd1ce21ad9', NULL, NULL, NULL, '\x', NULL),
	(5, '79', 63229150757636, '2027-01-02 19:39:16.256547+00', '\xa4c557a7c3901cd159b12c349254b287', NULL, NULL, NULL, '\x', NULL),
	(5, '80', 63229150757637, '2027-01-02 19:39:16.263174+00', '\x0266b4e27dfd98c3bbfe500fb4a7700d', NULL, NULL, NULL, '\x', NULL),
	(5, '81', 63229150757638, '2027-01-02 19:39:16.272859+00', '\x3e3f998845b3160289d1e89be7c5da0f', NULL, NULL, NULL, '\x', NULL),
	(5, '82', 63229150757639, '2027-01-02 19:39:16.27648+00', '\x35b316fc54ab48cb0baa8782f4bcc7c1', NULL, NULL, NULL, '\x', NULL),
	(5, '83', 63229150757640, '2027-01-02 19:39:16.284714+00', '\x3a7092278ec4ee650b57ab803e292586', NULL, NULL, NULL, '\x', NULL),
	(5, '84', 63229150757641, '2027-01-02 19:39:16.292163+00', '\x221089730554e3824320cf38e30cf0e3', NULL, NULL, NULL, '\x', NULL),
	(5, '85', 63229150757642, '2027-01-02 19:39:16.297321+00', '\x1a9475a66071ccdf251efbf98f2f7e03', NULL, NULL, NULL, '\x', NULL),
	(5, '86', 63229150757643, '2027-01-02 19:39:16.303221+00', '\x5390fa1df5f85f1cb3ca7667b8860f45', NULL, NULL, NULL, '\x', NULL),
	(5, '87', 63229150757644, '2027-01-02 19:39:16.308526+00', '\x2871d89d00f9d9a577a31b2cd9a4bee4', NULL, NULL, NULL, '\x', NULL),
	(5, '88', 63229150757645, '2027-01-02 19:39:16.316758+00', '\x322d8338bcc1291e08a2d03d356a36b8', NULL, NULL, NULL, '\x', NULL),
	(5, '89', 63229150757646, '2027-01-02 19:39:16.32514+00', '\x7f094f352faf3061364176ecd6e4eb75', NULL, NULL, NULL, '\x', NULL),
	(5, '90', 63229150757647, '2027-01-02 19:39:16.33104+00', '\xb89214e84f9e4a2e863ef53f090957e7', NULL, NULL, NULL, '\x', NULL),
	(5, '91', 63229150757648, '2027-01-02 19:39:16.339137+00', '\x5a0933d6ebce558dc783e248b4f8c71e', NULL, NULL, NULL, '\x', NULL),
	(5, '95', 63229150757652, '2027-01-02 19:39:16.356628+00', '\x4a26f20ce658fdab20ecc60b2e1045c6', NULL, NULL, NULL, '\x', NULL),
	(5, '98', 63229150757655, '2027-01-02 19:39:16.372748+00', '\x3c53dea01460b0e8795a3bc21b369436', NULL, NULL, NULL, '\x', NULL),
	(5, '99', 63229150757656, '2027-01-02 19:39:16.381323+00', '\xb6b55b2fe4c38996acf63e756001b09b', NULL, NULL, NULL, '\x', NULL),
	(5, '100', 63229150757657, '2027-01-02 19:39:16.38886+00', '\x45bec973f6af7a6e1d4a9ac48a8176c8', NULL, NULL, NULL, '\x', NULL),
	(5, '109', 63229150757666, '2027-01-02 19:39:16.469628+00', '\x4cabbcf327f3e4c3e449616d1fac4885', NULL, NULL, NULL, '\x', NULL),
	(5, '110', 63229150757667, '2027-01-02 19:39:16.474647+00', '\x5af701f24ed2894701ad49f5f81373ad', NULL, NULL, NULL, '\x', NULL),
	(5, '112', 63229150757669, '2027-01-02 19:39:16.486309+00', '\xcecf3b6dac5e55eda55960050572f3c3', NULL, NULL, NULL, '\x', NULL),
	(5, '117', 63229150757674, '2027-01-02 19:39:16.512781+00', '\x81d3c3184f243e8e9a4a56bf415f901e', NULL, NULL, NULL, '\x', NULL),
	(5, '123', 63229150757680, '2027-01-02 19:39:16.543143+00', '\xb0ae9745b49e69e47a45a2df91cc2c34', NULL, NULL, NULL, '\x', NULL),
	(5, '124', 63229150757681, '2027-01-02 19:39:16.54932+00', '\x1d2994306d32cc13ea1dec9c5ea36447', NULL, NULL, NULL, '\x', NULL),
	(5, '125', 63229150757682, '2027-01-02 19:39:16.555141+00', '\x8f3d790d1c8435c63a7badb809ffe166', NULL, NULL, NULL, '\x', NULL),
	(2, 'fields:b58e6f64caa0aff5870b428f18e20958009986130e3c4060e5ac0694b2fe3b38', 63229150757690, '2027-01-02 19:39:23.42214+00', '\x941da7e770df0651b1c371e3ad015324', NULL, NULL, NULL, '\x', '\xff27b643aaa68f120e2da59a'),
	(5, '92', 63229150757649, '2027-01-02 19:39:16.341939+00', '\x1164ea5e0e7733f5c8c9059909e69f16', NULL, NULL, NULL, '\x', NULL),
	(5, '93', 63229150757650, '2027-01-02 19:39:16.345539+00', '\xac68a721cd5fd8e24707e1b14d71c213', NULL, NULL, NULL, '\x', NULL),
	(5, '94', 63229150757651, '2027-01-02 19:39:16.351275+00', '\x9d5812e0317bfc20b119107ad6d617e3', NULL, NULL, NULL, '\x', NULL),
	(5, '96', 63229150757653, '2027-01-02 19:39:16.359153+00', '\xf214c5882df438da5cf6bf22f4fb6be7', NULL, NULL, NULL, '\x', NULL),
	(5, '97', 63229150757654, '2027-01-02 19:39:16.364414+00', '\x5a7c590510bbea435e0a9bc7fde1e136', NULL, NULL, NULL, '\x', NULL),
	(5, '101', 63229150757658, '2027-01-02 19:39:16.39492+00', '\x49a75404fc23eee9be179eeff863207d', NULL, NULL, NULL, '\x', NULL),
	(5, '102', 63229150757659, '2027-01-02 19:39:16.400681+00', '\xa6e23c1a13397cc8671f9a5edd427e4b', NULL, NULL, NULL, '\x', NULL),
	(5, '103', 63229150757660, '2027-01-02 19:39:16.411141+00', '\x33a24a014a666fcd8dfe4f69f04e2b9f', NULL, NULL, NULL, '\x', NULL),
	(5, '104', 63229150757661, '2027-01-02 19:39:16.431404+00', '\x313e3178c26ee58ee60d73dda962442b', NULL, NULL, NULL, '\x', NULL),
	(5, '105', 63229150757662, '2027-01-02 19:39:16.45069+00', '\xdf726fe53ab363bcd1b05233a8d26733', NULL, NULL, NULL, '\x', NULL),
	(5, '106', 63229150757663, '2027-01-02 19:39:16.45709+00', '\x50d156eddedc3aed5d0456175a5ddd15', NULL, NULL, NULL, '\x', NULL),
	(5, '107', 63229150757664, '2027-01-02 19:39:16.461711+00', '\x4891c87e2c3ab1e95ab7daa0d15c73ce', NULL, NULL, NULL, '\x', NULL),
	(5, '108', 63229150757665, '2027-01-02 19:39:16.465252+00', '\xf2c43612f78756f94be30434c34c6b54', NULL, NULL, NULL, '\x', NULL),
	(5, '111', 63229150757668, '2027-01-02 19:39:16.480468+00', '\x5ea770e92ff186511e9515d3b9a3a6a1', NULL, NULL, NULL, '\x', NULL),
	(5, '113', 63229150757670, '2027-01-02 19:39:16.48971+00', '\x5634f19eb979294cbbca8ab1dff60ef7', NULL, NULL, NULL, '\x', NULL),
	(5, '114', 63229150757671, '2027-01-02 19:39:16.492658+00', '\xa5090ce34a39054064b124608c0d6ac7', NULL, NULL, NULL, '\x', NULL),
	(5, '115', 63229150757672, '2027-01-02 19:39:16.500251+00', '\x905ceb60efb633fcb42ca7e7c58b0ed9', NULL, NULL, NULL, '\x', NULL),
	(5, '116', 63229150757673, '2027-01-02 19:39:16.507083+00', '\xf795cebf0a7623215542a93f98f2cb2e', NULL, NULL, NULL, '\x', NULL),
	(5, '118', 63229150757675, '2027-01-02 19:39:16.51561+00', '\x31d740fa793778278fc4e2748694b685', NULL, NULL, NULL, '\x', NULL),
	(5, '119', 63229150757676, '2027-01-02 19:39:16.522944+00', '\x6baab0aec8aa718228d94dd200ffaf64', NULL, NULL, NULL, '\x', NULL),
	(5, '120', 63229150757677, '2027-01-02 19:39:16.527812+00', '\xc9d23155f3461c622633df8708301500', NULL, NULL, NULL, '\x', NULL),
	(5, '121', 63229150757678, '2027-01-02 19:39:16.532631+00', '\xa1299463bd30555117eebccbf80509e5', NULL, NULL, NULL, '\x', NULL),
	(5, '122', 63229150757679, '2027-01-02 19:39:16.540722+00', '\xaeddc56093f208a6778bfce4015764d2', NULL, NULL, NULL, '\x', NULL),
	(5, '126', 63229150757683, '2027-01-02 19:39:16.560841+00', '\x5608f6536ccfc3702bb49e73bcb7a189', NULL, NULL, NULL, '\x', NULL),
	(5, '127', 63229150757684, '2027-01-02 19:39:16.566862+00', '\x8f7c42365bedeb474d481b90413c785d', NULL, NULL, NULL, '\x', NULL),
	(5, '128', 63229150757685, '2027-01-02 19:39:16.575072+00', '\xfd7bacd0e54ef59021abf228799abbe9', NULL, NULL, NULL, '\x', NULL),
	(5, '129', 63229150757686, '2027-01-02 19:39:16.580873+00', '\x0e809592e40390990f115f85808b8aa3', NULL, NULL, NULL, '\x', NULL),
	(4, '2', 63229150757695, '2027-01-02 19:39:29.674575+00', '\xbc9a47d1079c85698068dd36bb1d70ed', NULL, NULL, NULL, '\x49f93517a09a34c4797fdb15755b65fb', NULL),
	(2, 'fields:64087c75dc266698041f2ccf16131aef6739c687a24d443c2e530c608c09f569', 63229150757687, '2027-01-02 19:39:16.782803+00', '\xa43ff419d9da066272c124448f2510a6', NULL, NULL, NULL, '\x', '\xff27b643aaa68f120e2da59a'),
	(2, 'fields:92dd4d317b647f520ccb232fb8c3ef4ec3b6a50fc28ab8c90bef860805e7b19a', 63229150757688, '2027-01-02 19:39:16.867025+00', '\xcab6d635dbd5292877e7df2e748a2271', NULL, NULL, NULL, '\x', '\xff27b643aaa68f120e2da59a'),
	(2, 'fields:89a4252bd23f36e8cd22683d1c7909ba67f02c0bbf3fc803f100aa25e2287d3f', 63229150757689, '2027-01-02 19:39:17.264441+00', '\x700ac7afee619d7541677cf4687519fe', NULL, NULL, NULL, '\x', '\xff27b643aaa68f120e2da59a'),
	(2, 'fields:752d52f2a5da8a6e05ca6c8e18944699065230f2e0da2612c286cc2e479e431e', 63229150757691, '2027-01-02 19:39:23.799707+00', '\xeb61ddaad47573768ede45db013c4e78', NULL, NULL, NULL, '\x', '\xff27b643aaa68f120e2da59a'),
	(3, 'evt_1', 63229150757692, '2027-01-02 19:39:29.160012+00', '\x4df7e2289d3a4bbfeb77a2396801c966', NULL, NULL, NULL, '\x', NULL),
	(3, 'evt_2', 63229150757693, '2027-01-02 19:39:29.249616+00', '\x436a070dd23b7a5745d0b7f4926b15a9', NULL, NULL, NULL, '\x', NULL),
	(4, '1', 63229150757694, '2027-01-02 19:39:29.593423+00', '\xe1d43c6b40471105683617c186e8b753', NULL, NULL, NULL, '\xd15c38a0e4580d73a50aa7d8600bc822', NULL),
	(2, 'fields:ed3c271c66978e7bab11336c5821bec7a4d769ad6338f4dbff82c42d326410f4', 63229150757696, '2027-01-02 19:39:32.069303+00', '\x8f5fd61d6a520ca93e689e1cadb4c860', NULL, NULL, NULL, '\x', '\xff27b643aaa68f120e2da59a'),
	(3, 'evt_3', 63229150757697, '2027-01-02 19:39:32.083962+00', '\x0ce142f890b5a1af1d3880bfd4db8b3a', NULL, NULL, NULL, '\x', NULL),
	(4, '3', 63229150757698, '2027-01-02 19:39:32.099054+00', '\x93c395bd27cba174fac82b7557f71192', NULL, NULL, NULL, '\x9de69eff69b7dd18892a55ae0ccad73f', NULL),
	(1, 'incident.opened/1/1', 63229150757699, '2027-01-02 19:39:42.659133+00', '\x74637e1306c0b067f2eef830d5b383ba', NULL, NULL, NULL, '\x', NULL);

INSERT INTO public.inbox_message_20270102 VALUES
	(63229150757557, '2027-01-02 19:39:15.220085+00', 5, '0', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a202230227d', NULL, NULL),
	(63229150757558, '2027-01-02 19:39:15.266433+00', 5, '1', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a202231227d', NULL, NULL),
	(63229150757559, '2027-01-02 19:39:15.294593+00', 5, '2', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a202232227d', NULL, NULL),
	(63229150757560, '2027-01-02 19:39:15.316948+00', 5, '3', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a202233227d', NULL, NULL),
	(63229150757561, '2027-01-02 19:39:15.332377+00', 5, '4', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a202234227d', NULL, NULL),
	(63229150757562, '2027-01-02 19:39:15.3396+00', 5, '5', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a202235227d', NULL, NULL),
	(63229150757563, '2027-01-02 19:39:15.356238+00', 5, '6', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a202236227d', NULL, NULL),
	(63229150757564, '2027-01-02 19:39:15.38323+00', 5, '7', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a202237227d', NULL, NULL),
	(63229150757565, '2027-01-02 19:39:15.401149+00', 5, '8', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a202238227d', NULL, NULL),
	(63229150757566, '2027-01-02 19:39:15.41459+00', 5, '9', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a202239227d', NULL, NULL),
	(63229150757567, '2027-01-02 19:39:15.422719+00', 5, '10', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223130227d', NULL, NULL),
	(63229150757568, '2027-01-02 19:39:15.433788+00', 5, '11', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223131227d', NULL, NULL),
	(63229150757569, '2027-01-02 19:39:15.456941+00', 5, '12', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223132227d', NULL, NULL),
	(63229150757570, '2027-01-02 19:39:15.475067+00', 5, '13', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223133227d', NULL, NULL),
	(63229150757571, '2027-01-02 19:39:15.493961+00', 5, '14', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223134227d', NULL, NULL),
	(63229150757572, '2027-01-02 19:39:15.508682+00', 5, '15', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223135227d', NULL, NULL),
	(63229150757573, '2027-01-02 19:39:15.520635+00', 5, '16', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223136227d', NULL, NULL),
	(63229150757574, '2027-01-02 19:39:15.528483+00', 5, '17', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223137227d', NULL, NULL),
	(63229150757575, '2027-01-02 19:39:15.543695+00', 5, '18', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223138227d', NULL, NULL),
	(63229150757576, '2027-01-02 19:39:15.55655+00', 5, '19', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223139227d', NULL, NULL),
	(63229150757577, '2027-01-02 19:39:15.564691+00', 5, '20', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223230227d', NULL, NULL),
	(63229150757578, '2027-01-02 19:39:15.580495+00', 5, '21', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223231227d', NULL, NULL),
	(63229150757579, '2027-01-02 19:39:15.594592+00', 5, '22', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223232227d', NULL, NULL),
	(63229150757580, '2027-01-02 19:39:15.606362+00', 5, '23', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223233227d', NULL, NULL),
	(63229150757581, '2027-01-02 19:39:15.622044+00', 5, '24', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223234227d', NULL, NULL),
	(63229150757582, '2027-01-02 19:39:15.639281+00', 5, '25', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223235227d', NULL, NULL),
	(63229150757583, '2027-01-02 19:39:15.649653+00', 5, '26', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223236227d', NULL, NULL),
	(63229150757584, '2027-01-02 19:39:15.656263+00', 5, '27', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223237227d', NULL, NULL),
	(63229150757585, '2027-01-02 19:39:15.673699+00', 5, '28', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223238227d', NULL, NULL),
	(63229150757586, '2027-01-02 19:39:15.696685+00', 5, '29', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223239227d', NULL, NULL),
	(63229150757587, '2027-01-02 19:39:15.702403+00', 5, '30', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223330227d', NULL, NULL),
	(63229150757588, '2027-01-02 19:39:15.716618+00', 5, '31', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223331227d', NULL, NULL),
	(63229150757589, '2027-01-02 19:39:15.72509+00', 5, '32', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223332227d', NULL, NULL),
	(63229150757590, '2027-01-02 19:39:15.74173+00', 5, '33', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223333227d', NULL, NULL),
	(63229150757591, '2027-01-02 19:39:15.756287+00', 5, '34', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223334227d', NULL, NULL),
	(63229150757592, '2027-01-02 19:39:15.770921+00', 5, '35', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223335227d', NULL, NULL),
	(63229150757593, '2027-01-02 19:39:15.780531+00', 5, '36', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223336227d', NULL, NULL),
	(63229150757594, '2027-01-02 19:39:15.794771+00', 5, '37', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223337227d', NULL, NULL),
	(63229150757595, '2027-01-02 19:39:15.815109+00', 5, '38', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223338227d', NULL, NULL),
	(63229150757596, '2027-01-02 19:39:15.831496+00', 5, '39', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223339227d', NULL, NULL),
	(63229150757597, '2027-01-02 19:39:15.846993+00', 5, '40', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223430227d', NULL, NULL),
	(63229150757598, '2027-01-02 19:39:15.863328+00', 5, '41', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223431227d', NULL, NULL),
	(63229150757599, '2027-01-02 19:39:15.866384+00', 5, '42', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223432227d', NULL, NULL),
	(63229150757600, '2027-01-02 19:39:15.890585+00', 5, '43', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223433227d', NULL, NULL),
	(63229150757601, '2027-01-02 19:39:15.90264+00', 5, '44', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223434227d', NULL, NULL),
	(63229150757602, '2027-01-02 19:39:15.922549+00', 5, '45', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223435227d', NULL, NULL),
	(63229150757603, '2027-01-02 19:39:15.932004+00', 5, '46', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223436227d', NULL, NULL),
	(63229150757604, '2027-01-02 19:39:15.936724+00', 5, '47', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223437227d', NULL, NULL),
	(63229150757605, '2027-01-02 19:39:15.95559+00', 5, '48', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223438227d', NULL, NULL),
	(63229150757606, '2027-01-02 19:39:15.979329+00', 5, '49', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223439227d', NULL, NULL),
	(63229150757607, '2027-01-02 19:39:15.99591+00', 5, '50', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223530227d', NULL, NULL),
	(63229150757608, '2027-01-02 19:39:16.016599+00', 5, '51', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223531227d', NULL, NULL),
	(63229150757609, '2027-01-02 19:39:16.028366+00', 5, '52', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223532227d', NULL, NULL),
	(63229150757610, '2027-01-02 19:39:16.033206+00', 5, '53', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223533227d', NULL, NULL),
	(63229150757611, '2027-01-02 19:39:16.047157+00', 5, '54', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223534227d', NULL, NULL),
	(63229150757612, '2027-01-02 19:39:16.052659+00', 5, '55', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223535227d', NULL, NULL),
	(63229150757613, '2027-01-02 19:39:16.060839+00', 5, '56', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223536227d', NULL, NULL),
	(63229150757614, '2027-01-02 19:39:16.07405+00', 5, '57', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223537227d', NULL, NULL),
	(63229150757615, '2027-01-02 19:39:16.083084+00', 5, '58', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223538227d', NULL, NULL),
	(63229150757616, '2027-01-02 19:39:16.089367+00', 5, '59', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223539227d', NULL, NULL),
	(63229150757617, '2027-01-02 19:39:16.093042+00', 5, '60', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223630227d', NULL, NULL),
	(63229150757618, '2027-01-02 19:39:16.100429+00', 5, '61', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223631227d', NULL, NULL),
	(63229150757619, '2027-01-02 19:39:16.108657+00', 5, '62', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223632227d', NULL, NULL),
	(63229150757620, '2027-01-02 19:39:16.119124+00', 5, '63', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223633227d', NULL, NULL),
	(63229150757621, '2027-01-02 19:39:16.131227+00', 5, '64', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223634227d', NULL, NULL),
	(63229150757622, '2027-01-02 19:39:16.134302+00', 5, '65', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223635227d', NULL, NULL),
	(63229150757623, '2027-01-02 19:39:16.149337+00', 5, '66', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223636227d', NULL, NULL),
	(63229150757625, '2027-01-02 19:39:16.173767+00', 5, '68', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223638227d', NULL, NULL),
	(63229150757636, '2027-01-02 19:39:16.256547+00', 5, '79', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223739227d', NULL, NULL),
	(63229150757687, '2027-01-02 19:39:16.782803+00', 2, 'fields:64087c75dc266698041f2ccf16131aef6739c687a24d443c2e530c608c09f569', 'order.updated', '2026-12-27 12:00:01+00', NULL, 'order/57', 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a3a7365637265743a206e636778786e717873670d0a557365722d4167656e743a2070726f76696465720d0a582d57632d576562686f6f6b2d44656c69766572792d49643a20310d0a582d57632d576562686f6f6b2d49643a20310d0a582d57632d576562686f6f6b2d5265736f757263653a206f726465720d0a582d57632d576562686f6f6b2d5369676e61747572653a20767a6442655176742b786b6172564549666f616c48614138444839644656566152516373754f5852564d553d0d0a582d57632d576562686f6f6b2d536f757263653a2068747470733a2f2f6e6f7274682e6578616d706c652f0d0a582d57632d576562686f6f6b2d546f7069633a206f726465722e757064617465640d0a', '\x7b226964223a2035372c20226e223a20312c2022646174655f6d6f6469666965645f676d74223a2022323032362d31322d32375431323a30303a3031227d', NULL, 'https://north.example/'),
	(63229150757688, '2027-01-02 19:39:16.867025+00', 2, 'fields:92dd4d317b647f520ccb232fb8c3ef4ec3b6a50fc28ab8c90bef860805e7b19a', 'order.updated', '2026-12-27 12:00:01+00', NULL, 'order/58', 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a3a7365637265743a206e636778786e717873670d0a557365722d4167656e743a2070726f76696465720d0a582d57632d576562686f6f6b2d44656c69766572792d49643a203130310d0a582d57632d576562686f6f6b2d49643a20310d0a582d57632d576562686f6f6b2d5265736f757263653a206f726465720d0a582d57632d576562686f6f6b2d5369676e61747572653a20336e664b6b6b6c5830564e6e67355156336f626c614f4d3935776e446936796f2b3531782b516554716a513d0d0a582d57632d576562686f6f6b2d536f757263653a2068747470733a2f2f736f7574682e6578616d706c652f0d0a582d57632d576562686f6f6b2d546f7069633a206f726465722e757064617465640d0a', '\x7b226964223a2035382c20226e223a20312c2022646174655f6d6f6469666965645f676d74223a2022323032362d31322d32375431323a30303a3031227d', NULL, 'https://south.example/'),
	(63229150757691, '2027-01-02 19:39:23.799707+00', 2, 'fields:752d52f2a5da8a6e05ca6c8e18944699065230f2e0da2612c286cc2e479e431e', 'order.updated', '2026-12-27 12:00:03+00', NULL, 'order/57', 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a3a7365637265743a206e636778786e717873670d0a557365722d4167656e743a2070726f76696465720d0a582d57632d576562686f6f6b2d44656c69766572792d49643a20330d0a582d57632d576562686f6f6b2d49643a20310d0a582d57632d576562686f6f6b2d5265736f757263653a206f726465720d0a582d57632d576562686f6f6b2d5369676e61747572653a207877337a7048646c655538496372436f3268325143715367595a307a783368446f464649694b48304a4f673d0d0a582d57632d576562686f6f6b2d536f757263653a2068747470733a2f2f6e6f7274682e6578616d706c652f0d0a582d57632d576562686f6f6b2d546f7069633a206f726465722e757064617465640d0a', '\x7b226964223a2035372c20226e223a20332c2022646174655f6d6f6469666965645f676d74223a2022323032362d31322d32375431323a30303a3033227d', NULL, 'https://north.example/'),
	(63229150757692, '2027-01-02 19:39:29.160012+00', 3, 'evt_1', 'refund.created', '2026-12-27 12:00:01+00', NULL, 'pi_1', 'application/json', '\x3a7365637265743a206e6375356d72636d36680d0a5374726970652d5369676e61747572653a20743d313739383931383736392c76313d316165323930333663323336353034396333326531326636616465316663363166626166373864646231396631646436326633613431633361303561626166300d0a557365722d4167656e743a2070726f76696465720d0a', '\x7b226964223a20226576745f31222c20226e223a20312c20226f626a656374223a20226576656e74222c20226170695f76657273696f6e223a2022323032342d30362d3230222c202270656e64696e675f776562686f6f6b73223a20312c202274797065223a2022726566756e642e63726561746564222c202263726561746564223a20313739383337323830312c202264617461223a207b226f626a656374223a207b226964223a202272655f31222c20226f626a656374223a2022726566756e64222c20227061796d656e745f696e74656e74223a202270695f31227d7d7d', NULL, NULL),
	(63229150757693, '2027-01-02 19:39:29.249616+00', 3, 'evt_2', 'refund.created', '2026-12-27 12:00:02+00', NULL, 'pi_1', 'application/json', '\x3a7365637265743a206e6375356d72636d36680d0a5374726970652d5369676e61747572653a20743d313739383931383736392c76313d366236336536316434356634356137663033636130333133633662646534303635633565636466306434386363306264346264356539623834326632636563300d0a557365722d4167656e743a2070726f76696465720d0a', '\x7b226964223a20226576745f32222c20226e223a20322c20226f626a656374223a20226576656e74222c20226170695f76657273696f6e223a2022323032342d30362d3230222c202270656e64696e675f776562686f6f6b73223a20312c202274797065223a2022726566756e642e63726561746564222c202263726561746564223a20313739383337323830322c202264617461223a207b226f626a656374223a207b226964223a202272655f32222c20226f626a656374223a2022726566756e64222c20227061796d656e745f696e74656e74223a202270695f31227d7d7d', NULL, NULL),
	(63229150757694, '2027-01-02 19:39:29.593423+00', 4, '1', '', NULL, NULL, '57', 'application/json', '\x3a706174683a202f50310d0a3a71756572792d686173683a2064313563333861306534353830643733613530616137643836303062633832320d0a557365722d4167656e743a2070726f76696465720d0a', '\x7b226964223a202231222c20226e223a20312c20226f72646572223a20223537227d', NULL, NULL),
	(63229150757696, '2027-01-02 19:39:32.069303+00', 2, 'fields:ed3c271c66978e7bab11336c5821bec7a4d769ad6338f4dbff82c42d326410f4', 'order.updated', '2026-12-27 12:00:04+00', NULL, 'order/57', 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a3a7365637265743a206e636778786e717873670d0a557365722d4167656e743a2070726f76696465720d0a582d57632d576562686f6f6b2d44656c69766572792d49643a20340d0a582d57632d576562686f6f6b2d49643a20310d0a582d57632d576562686f6f6b2d5265736f757263653a206f726465720d0a582d57632d576562686f6f6b2d5369676e61747572653a206547464f426a334a336e61672f4a2b36762f65316449345431583158574e6872366c542b374e462b4e50493d0d0a582d57632d576562686f6f6b2d536f757263653a2068747470733a2f2f6e6f7274682e6578616d706c652f0d0a582d57632d576562686f6f6b2d546f7069633a206f726465722e757064617465640d0a', '\x7b226964223a2035372c20226e223a20342c2022646174655f6d6f6469666965645f676d74223a2022323032362d31322d32375431323a30303a3034227d', NULL, 'https://north.example/'),
	(63229150757697, '2027-01-02 19:39:32.083962+00', 3, 'evt_3', 'refund.created', '2026-12-27 12:00:03+00', NULL, 'pi_1', 'application/json', '\x3a7365637265743a206e6375356d72636d36680d0a5374726970652d5369676e61747572653a20743d313739383931383737322c76313d626363633334346161623731323932353535636434316336663861353064643735643035646663303535613039363539323038613564323263323835656461630d0a557365722d4167656e743a2070726f76696465720d0a', '\x7b226964223a20226576745f33222c20226e223a20332c20226f626a656374223a20226576656e74222c20226170695f76657273696f6e223a2022323032342d30362d3230222c202270656e64696e675f776562686f6f6b73223a20312c202274797065223a2022726566756e642e63726561746564222c202263726561746564223a20313739383337323830332c202264617461223a207b226f626a656374223a207b226964223a202272655f33222c20226f626a656374223a2022726566756e64222c20227061796d656e745f696e74656e74223a202270695f31227d7d7d', NULL, NULL),
	(63229150757698, '2027-01-02 19:39:32.099054+00', 4, '3', '', NULL, NULL, '57', 'application/json', '\x3a706174683a202f50330d0a3a71756572792d686173683a2039646536396566663639623764643138383932613535616530636361643733660d0a557365722d4167656e743a2070726f76696465720d0a', '\x7b226964223a202233222c20226e223a20332c20226f72646572223a20223537227d', NULL, NULL),
	(63229150757624, '2027-01-02 19:39:16.159151+00', 5, '67', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223637227d', NULL, NULL),
	(63229150757626, '2027-01-02 19:39:16.183726+00', 5, '69', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223639227d', NULL, NULL),
	(63229150757627, '2027-01-02 19:39:16.19438+00', 5, '70', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223730227d', NULL, NULL),
	(63229150757628, '2027-01-02 19:39:16.20162+00', 5, '71', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223731227d', NULL, NULL),
	(63229150757629, '2027-01-02 19:39:16.211048+00', 5, '72', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223732227d', NULL, NULL),
	(63229150757630, '2027-01-02 19:39:16.217116+00', 5, '73', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223733227d', NULL, NULL),
	(63229150757631, '2027-01-02 19:39:16.224321+00', 5, '74', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223734227d', NULL, NULL),
	(63229150757632, '2027-01-02 19:39:16.232944+00', 5, '75', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223735227d', NULL, NULL),
	(63229150757633, '2027-01-02 19:39:16.240039+00', 5, '76', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223736227d', NULL, NULL),
	(63229150757634, '2027-01-02 19:39:16.244568+00', 5, '77', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223737227d', NULL, NULL),
	(63229150757635, '2027-01-02 19:39:16.252676+00', 5, '78', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223738227d', NULL, NULL),
	(63229150757637, '2027-01-02 19:39:16.263174+00', 5, '80', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223830227d', NULL, NULL),
	(63229150757638, '2027-01-02 19:39:16.272859+00', 5, '81', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223831227d', NULL, NULL),
	(63229150757644, '2027-01-02 19:39:16.308526+00', 5, '87', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223837227d', NULL, NULL),
	(63229150757645, '2027-01-02 19:39:16.316758+00', 5, '88', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223838227d', NULL, NULL),
	(63229150757646, '2027-01-02 19:39:16.32514+00', 5, '89', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223839227d', NULL, NULL),
	(63229150757647, '2027-01-02 19:39:16.33104+00', 5, '90', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223930227d', NULL, NULL),
	(63229150757648, '2027-01-02 19:39:16.339137+00', 5, '91', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223931227d', NULL, NULL),
	(63229150757652, '2027-01-02 19:39:16.356628+00', 5, '95', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223935227d', NULL, NULL),
	(63229150757655, '2027-01-02 19:39:16.372748+00', 5, '98', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223938227d', NULL, NULL),
	(63229150757656, '2027-01-02 19:39:16.381323+00', 5, '99', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223939227d', NULL, NULL),
	(63229150757657, '2027-01-02 19:39:16.38886+00', 5, '100', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313030227d', NULL, NULL),
	(63229150757666, '2027-01-02 19:39:16.469628+00', 5, '109', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313039227d', NULL, NULL),
	(63229150757667, '2027-01-02 19:39:16.474647+00', 5, '110', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313130227d', NULL, NULL),
	(63229150757669, '2027-01-02 19:39:16.486309+00', 5, '112', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313132227d', NULL, NULL),
	(63229150757674, '2027-01-02 19:39:16.512781+00', 5, '117', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313137227d', NULL, NULL),
	(63229150757680, '2027-01-02 19:39:16.543143+00', 5, '123', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313233227d', NULL, NULL),
	(63229150757681, '2027-01-02 19:39:16.54932+00', 5, '124', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313234227d', NULL, NULL),
	(63229150757682, '2027-01-02 19:39:16.555141+00', 5, '125', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313235227d', NULL, NULL),
	(63229150757690, '2027-01-02 19:39:23.42214+00', 2, 'fields:b58e6f64caa0aff5870b428f18e20958009986130e3c4060e5ac0694b2fe3b38', 'order.updated', '2026-12-27 12:00:02+00', NULL, 'order/57', 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a3a7365637265743a206e636778786e717873670d0a557365722d4167656e743a2070726f76696465720d0a582d57632d576562686f6f6b2d44656c69766572792d49643a20320d0a582d57632d576562686f6f6b2d49643a20310d0a582d57632d576562686f6f6b2d5265736f757263653a206f726465720d0a582d57632d576562686f6f6b2d5369676e61747572653a204d437a75352b6273336734474d615573795566705835324c4a6f505439416551646e523959625733597a413d0d0a582d57632d576562686f6f6b2d536f757263653a2068747470733a2f2f6e6f7274682e6578616d706c652f0d0a582d57632d576562686f6f6b2d546f7069633a206f726465722e757064617465640d0a', '\x7b226964223a2035372c20226e223a20322c2022646174655f6d6f6469666965645f676d74223a2022323032362d31322d32375431323a30303a3032227d', NULL, 'https://north.example/'),
	(63229150757639, '2027-01-02 19:39:16.27648+00', 5, '82', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223832227d', NULL, NULL),
	(63229150757640, '2027-01-02 19:39:16.284714+00', 5, '83', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223833227d', NULL, NULL),
	(63229150757641, '2027-01-02 19:39:16.292163+00', 5, '84', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223834227d', NULL, NULL),
	(63229150757642, '2027-01-02 19:39:16.297321+00', 5, '85', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223835227d', NULL, NULL),
	(63229150757643, '2027-01-02 19:39:16.303221+00', 5, '86', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223836227d', NULL, NULL),
	(63229150757649, '2027-01-02 19:39:16.341939+00', 5, '92', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223932227d', NULL, NULL),
	(63229150757650, '2027-01-02 19:39:16.345539+00', 5, '93', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223933227d', NULL, NULL),
	(63229150757651, '2027-01-02 19:39:16.351275+00', 5, '94', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223934227d', NULL, NULL),
	(63229150757653, '2027-01-02 19:39:16.359153+00', 5, '96', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223936227d', NULL, NULL),
	(63229150757654, '2027-01-02 19:39:16.364414+00', 5, '97', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a20223937227d', NULL, NULL),
	(63229150757658, '2027-01-02 19:39:16.39492+00', 5, '101', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313031227d', NULL, NULL),
	(63229150757659, '2027-01-02 19:39:16.400681+00', 5, '102', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313032227d', NULL, NULL),
	(63229150757660, '2027-01-02 19:39:16.411141+00', 5, '103', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313033227d', NULL, NULL),
	(63229150757661, '2027-01-02 19:39:16.431404+00', 5, '104', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313034227d', NULL, NULL),
	(63229150757662, '2027-01-02 19:39:16.45069+00', 5, '105', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313035227d', NULL, NULL),
	(63229150757663, '2027-01-02 19:39:16.45709+00', 5, '106', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313036227d', NULL, NULL),
	(63229150757664, '2027-01-02 19:39:16.461711+00', 5, '107', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313037227d', NULL, NULL),
	(63229150757665, '2027-01-02 19:39:16.465252+00', 5, '108', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313038227d', NULL, NULL),
	(63229150757668, '2027-01-02 19:39:16.480468+00', 5, '111', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313131227d', NULL, NULL),
	(63229150757670, '2027-01-02 19:39:16.48971+00', 5, '113', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313133227d', NULL, NULL),
	(63229150757671, '2027-01-02 19:39:16.492658+00', 5, '114', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313134227d', NULL, NULL),
	(63229150757672, '2027-01-02 19:39:16.500251+00', 5, '115', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313135227d', NULL, NULL),
	(63229150757673, '2027-01-02 19:39:16.507083+00', 5, '116', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313136227d', NULL, NULL),
	(63229150757675, '2027-01-02 19:39:16.51561+00', 5, '118', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313138227d', NULL, NULL),
	(63229150757676, '2027-01-02 19:39:16.522944+00', 5, '119', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313139227d', NULL, NULL),
	(63229150757677, '2027-01-02 19:39:16.527812+00', 5, '120', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313230227d', NULL, NULL),
	(63229150757678, '2027-01-02 19:39:16.532631+00', 5, '121', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313231227d', NULL, NULL),
	(63229150757679, '2027-01-02 19:39:16.540722+00', 5, '122', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313232227d', NULL, NULL),
	(63229150757683, '2027-01-02 19:39:16.560841+00', 5, '126', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313236227d', NULL, NULL),
	(63229150757684, '2027-01-02 19:39:16.566862+00', 5, '127', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313237227d', NULL, NULL),
	(63229150757685, '2027-01-02 19:39:16.575072+00', 5, '128', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313238227d', NULL, NULL),
	(63229150757686, '2027-01-02 19:39:16.580873+00', 5, '129', '', NULL, NULL, NULL, 'application/json', '\x557365722d4167656e743a2070726f76696465720d0a', '\x7b226974656d223a2022313239227d', NULL, NULL),
	(63229150757689, '2027-01-02 19:39:17.264441+00', 2, 'fields:89a4252bd23f36e8cd22683d1c7909ba67f02c0bbf3fc803f100aa25e2287d3f', 'order.updated', '2026-12-27 12:00:02+00', NULL, 'order/58', 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a3a7365637265743a206e636778786e717873670d0a557365722d4167656e743a2070726f76696465720d0a582d57632d576562686f6f6b2d44656c69766572792d49643a203130320d0a582d57632d576562686f6f6b2d49643a20310d0a582d57632d576562686f6f6b2d5265736f757263653a206f726465720d0a582d57632d576562686f6f6b2d5369676e61747572653a207672706b6e4b48734c4e5466466a456779666f783069536f706d6d6b334b625245764c655431573775506b3d0d0a582d57632d576562686f6f6b2d536f757263653a2068747470733a2f2f736f7574682e6578616d706c652f0d0a582d57632d576562686f6f6b2d546f7069633a206f726465722e757064617465640d0a', '\x7b226964223a2035382c20226e223a20322c2022646174655f6d6f6469666965645f676d74223a2022323032362d31322d32375431323a30303a3032227d', NULL, 'https://south.example/'),
	(63229150757695, '2027-01-02 19:39:29.674575+00', 4, '2', '', NULL, NULL, '57', 'application/json', '\x3a706174683a202f50320d0a3a71756572792d686173683a2034396639333531376130396133346334373937666462313537353562363566620d0a557365722d4167656e743a2070726f76696465720d0a', '\x7b226964223a202232222c20226e223a20322c20226f72646572223a20223537227d', NULL, NULL),
	(63229150757699, '2027-01-02 19:39:42.659133+00', 1, 'incident.opened/1/1', 'incident.opened', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a22696e636964656e742e6f70656e65642f312f31222c2274797065223a22696e636964656e742e6f70656e6564222c226174223a22323032372d30312d30325431393a33393a34322e3635393133335a222c2274657874223a225468652068616e646c65722073686f7073206973207061757365642e204e6f7468696e672069732073656e7420746f207468652068616e646c65722e20322064656c6976657269657320776169742e205468652068616e646c65722073686f7073206861732061636365707465642031206d657373616765206166746572206e65776572206f6e65732077697468207468652073616d65206f72646572696e67206b65792c206d6f737420726563656e746c79206d6573736167652036333232393135303735373638382e205468657920686164206265656e2072656a6563746564206f722071756172616e74696e65642c20616e64206d61792068617665206f7665727772697474656e2061206e657765722073746174652e204966207468652068616e646c65722063616e2074616b6520726570656174732c2073656e6420746865206e65776572206d6573736167657320616761696e2e20696e626f786420646f65736e277420646f207468617420627920697473656c662e20546865207265706c617920616c736f2072657065617473207369626c696e6773207468617420736861726520746865206f72646572696e67206b65792c207375636820617320746865206f7468657220726566756e6473206f662061207061796d656e742e222c2268616e646c6572223a2273686f7073222c22686f7374223a223132372e302e302e313a3239303030222c22696e636964656e74223a2231222c227365766572697479223a227761726e696e67227d', NULL, NULL);

INSERT INTO public.incident OVERRIDING SYSTEM VALUE VALUES
	(1, 0, 2, 'shops', 'warning', 'handler_paused', 'The handler shops is paused. Nothing is sent to the handler. 2 deliveries wait. The handler shops has accepted 1 message after newer ones with the same ordering key, most recently message 63229150757688. They had been rejected or quarantined, and may have overwritten a newer state. If the handler can take repeats, send the newer messages again. inboxd doesn''t do that by itself. The replay also repeats siblings that share the ordering key, such as the other refunds of a payment.', 2, '2027-01-02 19:38:32.096964+00', '2027-01-02 19:39:42.650163+00', NULL, 1, 'warning', '2027-01-02 19:39:42.658867+00', false, ' handler_paused order_broken', ' handler_paused order_broken');

INSERT INTO public.instance VALUES
	('shop-8419-c5f7c45c', '2027-01-02 19:39:41.022253+00', '{"ready": true, "roles": ["ingest", "processor", "admin"], "tasks": {"jobs": {"ok": "2027-01-02T19:39:40Z"}, "lanes": {"ok": "2027-01-02T19:39:35Z"}, "lease": {"ok": "2027-01-02T19:39:41Z"}, "counts": {"ok": "2027-01-02T19:39:11Z"}, "health": {"ok": "2027-01-02T19:39:32Z"}, "relays": {"ok": "2027-01-02T19:39:40Z"}, "report": {"ok": "2027-01-02T19:39:36Z"}, "spools": {"ok": "2027-01-02T19:39:37Z"}, "vacuum": {"ok": "2027-01-02T19:39:32Z"}, "orphans": {"ok": "2027-01-02T19:39:35Z"}, "reclaim": {"ok": "2027-01-02T19:39:40Z"}, "tenants": {"ok": "2027-01-02T19:39:40Z"}, "workers": {"ok": "2027-01-02T19:39:40Z"}, "breakers": {"ok": "2027-01-02T19:39:40Z"}, "erasures": {"ok": "2027-01-02T19:39:40Z"}, "recovery": {"ok": "2027-01-02T19:39:40Z"}, "snapshot": {"ok": "2027-01-02T19:39:40Z"}, "heartbeat": {"ok": "2027-01-02T19:39:17Z"}, "incidents": {"ok": "2027-01-02T19:39:32Z"}, "lane_move": {"ok": "2027-01-02T19:39:40Z"}, "listeners": {"ok": "2027-01-02T19:39:11Z"}, "readiness": {"ok": "2027-01-02T19:39:40Z"}, "retention": {"ok": "2027-01-02T19:39:12Z"}, "gap_checks": {"ok": "2027-01-02T19:39:41Z"}, "hold_alarm": {"ok": "2027-01-02T19:39:40Z"}, "partitions": {"ok": "2027-01-02T19:39:36Z"}, "public_url": {"ok": "2027-01-02T19:39:12Z"}, "certificate": {"ok": "2027-01-02T19:39:11Z"}, "lane_repair": {"ok": "2027-01-02T19:39:27Z"}, "lane_review": {"ok": "2027-01-02T19:39:34Z"}, "lookup_keys": {"ok": "2027-01-02T19:39:40Z"}, "path_counts": {"ok": "2027-01-02T19:39:40Z"}, "spool_check": {"ok": "2027-01-02T19:39:41Z"}, "spool_owner": {"ok": "2027-01-02T19:39:41Z"}, "spool_probe": {"ok": "2027-01-02T19:39:40Z"}, "spool_space": {"ok": "2027-01-02T19:39:40Z"}, "order_breaks": {"ok": "2027-01-02T19:39:32Z"}, "result_counts": {"ok": "2027-01-02T19:39:40Z"}, "scrape_tokens": {"ok": "2027-01-02T19:39:40Z"}, "spool_measure": {"ok": "2027-01-02T19:39:40Z"}, "spool_sources": {"ok": "2027-01-02T19:39:41Z"}, "database_alarm": {"ok": "2027-01-02T19:39:40Z"}, "early_attempts": {"ok": "2027-01-02T19:39:40Z"}, "request_counts": {"ok": "2027-01-02T19:39:40Z"}, "retention_rows": {"ok": "2027-01-02T19:39:12Z"}, "partitions_left": {"ok": "2027-01-02T19:39:16Z"}, "quarantine_trim": {"ok": "2027-01-02T19:39:11Z"}, "signed_backlogs": {"ok": "2027-01-02T19:39:12Z"}, "quarantine_review": {"ok": "2027-01-02T19:39:36Z"}}, "faults": {"version": 18}, "started_at": "2027-01-02T19:39:10.911267409Z"}');

INSERT INTO public.job OVERRIDING SYSTEM VALUE VALUES
	(1, 'retry', '{"To": "0001-01-01T00:00:00Z", "Also": ["FAILED"], "From": "0001-01-01T00:00:00Z", "BizKey": "", "Status": "MANUAL_REQUIRED", "Within": null, "SourceID": 0, "HandlerID": 2, "MessageID": "", "ErrorClass": "", "MessageType": "", "OldestFirst": true, "OrderingKey": "", "ResponseStatus": 0}', NULL, 0, 'setup-gtcfl2', 1, '', '', 'done', '', '2027-01-02 19:39:22.666889+00', '2027-01-02 19:39:23.09857+00', '2027-01-02 19:39:23.09857+00', '2027-01-02 19:39:23.09857+00', 63229150757610, 63229150757690, 63229150757603, 0, 0, 0, 0);

INSERT INTO public.lane VALUES
	(4, '57', 4, 63229150757695, 63229150757696, false, NULL, NULL, NULL, NULL, NULL, NULL),
	(2, 'order/57tenant=https://north.example/', 2, 63229150757690, 63229150757690, true, NULL, '2027-01-02 19:39:32.069303+00', 63229150757691, 63229150757691, NULL, NULL),
	(3, 'pi_1', 3, 63229150757693, 63229150757693, true, NULL, '2027-01-02 19:39:32.083962+00', 63229150757694, NULL, NULL, NULL);

INSERT INTO public.leader VALUES
	(true, 'shop-8419-c5f7c45c', 1, '2027-01-02 19:39:55.997281+00', '', 0, 20, 'http://127.0.0.1:29080');

INSERT INTO public.lookup_value VALUES
	(63229150757687, '2027-01-02 19:39:16.782803+00', 2, '57', '{json:id}'),
	(63229150757688, '2027-01-02 19:39:16.867025+00', 2, '58', '{json:id}'),
	(63229150757689, '2027-01-02 19:39:17.264441+00', 2, '58', '{json:id}'),
	(63229150757690, '2027-01-02 19:39:23.42214+00', 2, '57', '{json:id}'),
	(63229150757691, '2027-01-02 19:39:23.799707+00', 2, '57', '{json:id}'),
	(63229150757692, '2027-01-02 19:39:29.160012+00', 3, 're_1', '{json:data.object.id}'),
	(63229150757693, '2027-01-02 19:39:29.249616+00', 3, 're_2', '{json:data.object.id}'),
	(63229150757696, '2027-01-02 19:39:32.069303+00', 2, '57', '{json:id}'),
	(63229150757697, '2027-01-02 19:39:32.083962+00', 3, 're_3', '{json:data.object.id}');

INSERT INTO public.order_break VALUES
	(63229150757688, 2, 2, '2027-01-02 19:39:16.867025+00', '2027-01-02 19:39:22.567835+00', '2027-01-02 19:39:42.126572+00', '2027-01-02 19:39:32.096964+00', '{63229150757689}');

INSERT INTO public.outcome_20270102 VALUES
	(63229150757687, 2, 2, '2027-01-02 19:39:16.782803+00', '2027-01-02 19:39:16.820109+00', '2027-01-02 19:39:16.782803+00', 63229150757559, '86a0126b-b0a0-4f56-9048-1f2406af04be', 0, 1, 36, 200, '00:00:00.012594', NULL, 'DONE', 'order/57tenant=https://north.example/', NULL, NULL, NULL, NULL),
	(63229150757557, 5, 5, '2027-01-02 19:39:15.220085+00', '2027-01-02 19:39:16.952839+00', '2027-01-02 19:39:16.688787+00', 63229150757557, '9ca2061b-387f-4c0a-989d-36d58af97faf', 0, 1, 36, 200, '00:00:00.253219', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757558, 5, 5, '2027-01-02 19:39:15.266433+00', '2027-01-02 19:39:16.957071+00', '2027-01-02 19:39:16.688787+00', 63229150757558, '9ca2061b-387f-4c0a-989d-36d58af97faf', 0, 1, 36, 200, '00:00:00.25439', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757559, 5, 5, '2027-01-02 19:39:15.294593+00', '2027-01-02 19:39:17.215927+00', '2027-01-02 19:39:16.95366+00', 63229150757561, '6da7c20d-cb9f-4b1b-bd7e-3c59a49b7783', 0, 1, 36, 200, '00:00:00.250849', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757560, 5, 5, '2027-01-02 19:39:15.316948+00', '2027-01-02 19:39:17.22773+00', '2027-01-02 19:39:16.968113+00', 63229150757562, 'a780e710-8a37-4fe9-9907-acd2c12762eb', 0, 1, 36, 200, '00:00:00.252831', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757561, 5, 5, '2027-01-02 19:39:15.332377+00', '2027-01-02 19:39:17.470577+00', '2027-01-02 19:39:17.213919+00', 63229150757563, '593090b2-4d83-46c4-8a76-dde5ad0ed6fd', 0, 1, 36, 200, '00:00:00.251657', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757562, 5, 5, '2027-01-02 19:39:15.3396+00', '2027-01-02 19:39:17.480508+00', '2027-01-02 19:39:17.213919+00', 63229150757564, '593090b2-4d83-46c4-8a76-dde5ad0ed6fd', 0, 1, 36, 200, '00:00:00.25392', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757564, 5, 5, '2027-01-02 19:39:15.38323+00', '2027-01-02 19:39:17.732341+00', '2027-01-02 19:39:17.478169+00', 63229150757566, 'afc7b6ce-2e78-4275-a0e0-96ce70d9974a', 0, 1, 36, 200, '00:00:00.251012', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757563, 5, 5, '2027-01-02 19:39:15.356238+00', '2027-01-02 19:39:17.72868+00', '2027-01-02 19:39:17.228146+00', 63229150757565, '15bd464b-68a7-4b26-b7cd-f7ec099131ba', 0, 1, 36, 200, '00:00:00.256824', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757565, 5, 5, '2027-01-02 19:39:15.401149+00', '2027-01-02 19:39:17.975432+00', '2027-01-02 19:39:17.491323+00', 63229150757567, 'd114fd7d-9dec-40a0-bcdf-76340c850632', 0, 1, 36, 200, '00:00:00.251066', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757566, 5, 5, '2027-01-02 19:39:15.41459+00', '2027-01-02 19:39:17.986245+00', '2027-01-02 19:39:17.731204+00', 63229150757568, '9cf09b56-191f-4618-9003-6ea93c51ac7a', 0, 1, 36, 200, '00:00:00.252865', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757567, 5, 5, '2027-01-02 19:39:15.422719+00', '2027-01-02 19:39:18.232692+00', '2027-01-02 19:39:17.731204+00', 63229150757569, '9cf09b56-191f-4618-9003-6ea93c51ac7a', 0, 1, 36, 200, '00:00:00.250911', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757568, 5, 5, '2027-01-02 19:39:15.433788+00', '2027-01-02 19:39:18.243188+00', '2027-01-02 19:39:17.990802+00', 63229150757570, '97c75aa3-daf8-4229-9c52-a4807afb421a', 0, 1, 36, 200, '00:00:00.250741', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757569, 5, 5, '2027-01-02 19:39:15.456941+00', '2027-01-02 19:39:18.480696+00', '2027-01-02 19:39:18.226299+00', 63229150757571, 'b38d88e2-c6ec-49fc-b65b-7748aba03b39', 0, 1, 36, 200, '00:00:00.250833', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757570, 5, 5, '2027-01-02 19:39:15.475067+00', '2027-01-02 19:39:18.496759+00', '2027-01-02 19:39:18.226299+00', 63229150757572, 'b38d88e2-c6ec-49fc-b65b-7748aba03b39', 0, 1, 36, 200, '00:00:00.252082', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757571, 5, 5, '2027-01-02 19:39:15.493961+00', '2027-01-02 19:39:18.730236+00', '2027-01-02 19:39:18.253642+00', 63229150757573, 'f57de56b-346f-41b0-a80c-dd8b032bc1b9', 0, 1, 36, 200, '00:00:00.250957', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757572, 5, 5, '2027-01-02 19:39:15.508682+00', '2027-01-02 19:39:18.746118+00', '2027-01-02 19:39:18.489429+00', 63229150757574, 'f2f5d057-7130-4da5-9360-40f87eca0825', 0, 1, 36, 200, '00:00:00.251194', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757573, 5, 5, '2027-01-02 19:39:15.520635+00', '2027-01-02 19:39:18.983937+00', '2027-01-02 19:39:18.502779+00', 63229150757575, '66575618-88e4-449c-9099-705900d9d4e5', 0, 1, 36, 200, '00:00:00.251277', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757574, 5, 5, '2027-01-02 19:39:15.528483+00', '2027-01-02 19:39:19.00188+00', '2027-01-02 19:39:18.741548+00', 63229150757576, 'de104026-84d9-4990-beac-1b0ea7b0cd59', 0, 1, 36, 200, '00:00:00.253588', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757575, 5, 5, '2027-01-02 19:39:15.543695+00', '2027-01-02 19:39:19.235934+00', '2027-01-02 19:39:18.757514+00', 63229150757577, 'aa9a5211-0f55-4f9f-a966-ab0ca6377e06', 0, 1, 36, 200, '00:00:00.253872', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757576, 5, 5, '2027-01-02 19:39:15.55655+00', '2027-01-02 19:39:19.252013+00', '2027-01-02 19:39:18.991577+00', 63229150757578, '4080827a-2901-4a6e-8ff0-bcaf00ff0c55', 0, 1, 36, 200, '00:00:00.251351', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757577, 5, 5, '2027-01-02 19:39:15.564691+00', '2027-01-02 19:39:19.490083+00', '2027-01-02 19:39:19.00656+00', 63229150757579, '66ddc5d6-8cb2-4d2a-af92-1153c5480285', 0, 1, 36, 200, '00:00:00.251753', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757578, 5, 5, '2027-01-02 19:39:15.580495+00', '2027-01-02 19:39:19.504394+00', '2027-01-02 19:39:19.246953+00', 63229150757580, '1b9bb13d-09a3-4444-bef6-a5a94a7b0deb', 0, 1, 36, 200, '00:00:00.251694', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757579, 5, 5, '2027-01-02 19:39:15.594592+00', '2027-01-02 19:39:19.738908+00', '2027-01-02 19:39:19.26294+00', 63229150757581, '838b24cb-bf1c-4d62-9295-58090f599312', 0, 1, 36, 200, '00:00:00.251328', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757580, 5, 5, '2027-01-02 19:39:15.606362+00', '2027-01-02 19:39:19.763587+00', '2027-01-02 19:39:19.502865+00', 63229150757582, '91b3436e-ce11-4ef5-9474-3727c142de11', 0, 1, 36, 200, '00:00:00.259105', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757581, 5, 5, '2027-01-02 19:39:15.622044+00', '2027-01-02 19:39:19.990613+00', '2027-01-02 19:39:19.504759+00', 63229150757583, 'f0536b08-9569-40f8-a587-27cd3e8762af', 0, 1, 36, 200, '00:00:00.251184', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757582, 5, 5, '2027-01-02 19:39:15.639281+00', '2027-01-02 19:39:20.017882+00', '2027-01-02 19:39:19.749447+00', 63229150757584, 'd20e67c3-6ccc-47c6-adaa-06484b6fd04f', 0, 1, 36, 200, '00:00:00.254062', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757583, 5, 5, '2027-01-02 19:39:15.649653+00', '2027-01-02 19:39:20.24881+00', '2027-01-02 19:39:19.783035+00', 63229150757585, '0ff9ef37-80b9-4342-ab4c-c9430b318b57', 0, 1, 36, 200, '00:00:00.252303', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757584, 5, 5, '2027-01-02 19:39:15.656263+00', '2027-01-02 19:39:20.2696+00', '2027-01-02 19:39:20.000662+00', 63229150757586, 'f7572e44-6557-4bec-bc04-3c605d9ef433', 0, 1, 36, 200, '00:00:00.251088', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757585, 5, 5, '2027-01-02 19:39:15.673699+00', '2027-01-02 19:39:20.499849+00', '2027-01-02 19:39:20.030932+00', 63229150757587, '95d8de8e-761e-4fac-b920-9c86cbef65a5', 0, 1, 36, 200, '00:00:00.25731', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757586, 5, 5, '2027-01-02 19:39:15.696685+00', '2027-01-02 19:39:20.524442+00', '2027-01-02 19:39:20.257902+00', 63229150757588, 'e0179a82-16a3-47d3-b2bd-ed69c0a63d95', 0, 1, 36, 200, '00:00:00.251545', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757587, 5, 5, '2027-01-02 19:39:15.702403+00', '2027-01-02 19:39:20.750944+00', '2027-01-02 19:39:20.270587+00', 63229150757589, '9f950168-afb5-48b5-bc82-67b7da491a13', 0, 1, 36, 200, '00:00:00.251004', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757588, 5, 5, '2027-01-02 19:39:15.716618+00', '2027-01-02 19:39:20.771901+00', '2027-01-02 19:39:20.510408+00', 63229150757590, '31b0a984-ce69-44f6-863c-de9aa1ba8440', 0, 1, 36, 200, '00:00:00.251504', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757589, 5, 5, '2027-01-02 19:39:15.72509+00', '2027-01-02 19:39:21.003839+00', '2027-01-02 19:39:20.52547+00', 63229150757591, 'e2774f5a-9c94-49aa-866c-6379b921ec67', 0, 1, 36, 200, '00:00:00.252293', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757590, 5, 5, '2027-01-02 19:39:15.74173+00', '2027-01-02 19:39:21.027693+00', '2027-01-02 19:39:20.764672+00', 63229150757592, 'f3ccb37f-8de3-46ce-873d-91ddc23f89d9', 0, 1, 36, 200, '00:00:00.25427', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757591, 5, 5, '2027-01-02 19:39:15.756287+00', '2027-01-02 19:39:21.258592+00', '2027-01-02 19:39:20.779412+00', 63229150757593, '5c7bbcc4-71ad-46a8-9c2c-97804412f175', 0, 1, 36, 200, '00:00:00.251382', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757592, 5, 5, '2027-01-02 19:39:15.770921+00', '2027-01-02 19:39:21.278266+00', '2027-01-02 19:39:21.014636+00', 63229150757594, '7ff30170-b561-4952-b91a-8cf54e357c96', 0, 1, 36, 200, '00:00:00.251869', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757593, 5, 5, '2027-01-02 19:39:15.780531+00', '2027-01-02 19:39:21.505859+00', '2027-01-02 19:39:21.028482+00', 63229150757595, '6841dfc1-1c5d-4506-b19b-53145eae33f6', 0, 1, 36, 200, '00:00:00.251234', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757594, 5, 5, '2027-01-02 19:39:15.794771+00', '2027-01-02 19:39:21.53092+00', '2027-01-02 19:39:21.265342+00', 63229150757596, 'a71afb24-47b5-4791-8ceb-740662ceccde', 0, 1, 36, 200, '00:00:00.251083', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757595, 5, 5, '2027-01-02 19:39:15.815109+00', '2027-01-02 19:39:21.760656+00', '2027-01-02 19:39:21.278757+00', 63229150757597, '7fb15763-17c3-41c6-906c-794b45054406', 0, 1, 36, 200, '00:00:00.253147', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757596, 5, 5, '2027-01-02 19:39:15.831496+00', '2027-01-02 19:39:21.785172+00', '2027-01-02 19:39:21.5162+00', 63229150757598, 'cf7d1565-8cc0-4282-92e2-567104bb2c69', 0, 1, 36, 200, '00:00:00.252214', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757597, 5, 5, '2027-01-02 19:39:15.846993+00', '2027-01-02 19:39:22.015497+00', '2027-01-02 19:39:21.52945+00', 63229150757599, '7953eedf-39d2-437d-936d-9a9a865b0f2d', 0, 1, 36, 200, '00:00:00.256145', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757598, 5, 5, '2027-01-02 19:39:15.863328+00', '2027-01-02 19:39:22.032592+00', '2027-01-02 19:39:21.769268+00', 63229150757600, 'c501f46e-df82-4445-a3e4-c387a7244262', 0, 1, 36, 200, '00:00:00.25085', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757689, 2, 2, '2027-01-02 19:39:17.264441+00', '2027-01-02 19:39:22.055692+00', '2027-01-02 19:39:22.050904+00', 63229150757605, '64adf426-6299-44e3-abf2-f846ffe0cd73', 0, 1, 36, 200, '00:00:00.000724', NULL, 'DONE', 'order/58tenant=https://south.example/', NULL, NULL, NULL, NULL),
	(63229150757599, 5, 5, '2027-01-02 19:39:15.866384+00', '2027-01-02 19:39:22.267145+00', '2027-01-02 19:39:21.785896+00', 63229150757601, 'b201aaf9-d3ec-408f-8f33-17e20e0da98c', 0, 1, 36, 200, '00:00:00.251338', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757600, 5, 5, '2027-01-02 19:39:15.890585+00', '2027-01-02 19:39:22.3032+00', '2027-01-02 19:39:22.025524+00', 63229150757602, 'c64cf2c0-0e2a-4659-995f-d67dc4357770', 0, 1, 36, 200, '00:00:00.263411', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757601, 5, 5, '2027-01-02 19:39:15.90264+00', '2027-01-02 19:39:22.532174+00', '2027-01-02 19:39:22.038961+00', 63229150757604, 'd3752a04-e80c-45ed-800d-113f93329779', 0, 1, 36, 200, '00:00:00.264359', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757602, 5, 5, '2027-01-02 19:39:15.922549+00', '2027-01-02 19:39:22.569961+00', '2027-01-02 19:39:22.27776+00', 63229150757606, '7f2c3133-44ad-4191-8cc5-e3a4e805a8df', 0, 1, 36, 200, '00:00:00.25871', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757688, 2, 2, '2027-01-02 19:39:16.867025+00', '2027-01-02 19:39:22.567835+00', '2027-01-02 19:39:22.548147+00', 63229150757609, '01b4a619-23e3-4480-832a-d5babb0a9e38', 0, 2, 36, 200, '00:00:00.012621', NULL, 'DONE', 'order/58tenant=https://south.example/', NULL, NULL, NULL, NULL),
	(63229150757603, 5, 5, '2027-01-02 19:39:15.932004+00', '2027-01-02 19:39:22.782964+00', '2027-01-02 19:39:22.317301+00', 63229150757607, '3054051a-b5b6-43bb-ac3d-b5f9de0cbe1b', 0, 1, 36, 200, '00:00:00.251857', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757604, 5, 5, '2027-01-02 19:39:15.936724+00', '2027-01-02 19:39:22.820588+00', '2027-01-02 19:39:22.548147+00', 63229150757608, '01b4a619-23e3-4480-832a-d5babb0a9e38', 0, 1, 36, 200, '00:00:00.257095', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757605, 5, 5, '2027-01-02 19:39:15.95559+00', '2027-01-02 19:39:23.038496+00', '2027-01-02 19:39:22.57484+00', 63229150757610, '7e12aad5-80f2-4e49-ae14-5bd222a46cf3', 0, 1, 36, 200, '00:00:00.251867', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757606, 5, 5, '2027-01-02 19:39:15.979329+00', '2027-01-02 19:39:23.076436+00', '2027-01-02 19:39:22.793317+00', 63229150757611, 'd0487659-4b9f-4b14-8324-cafc5db74888', 0, 1, 36, 200, '00:00:00.255797', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757607, 5, 5, '2027-01-02 19:39:15.99591+00', '2027-01-02 19:39:23.285783+00', '2027-01-02 19:39:22.832915+00', 63229150757612, '884bacbc-e573-41d5-a16d-0922ca83fdb5', 0, 1, 36, 200, '00:00:00.250852', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757608, 5, 5, '2027-01-02 19:39:16.016599+00', '2027-01-02 19:39:23.336734+00', '2027-01-02 19:39:23.045276+00', 63229150757613, '4ef6afdb-a4ab-40a0-9650-27a830a001f0', 0, 1, 36, 200, '00:00:00.255038', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757610, 5, 5, '2027-01-02 19:39:16.033206+00', '2027-01-02 19:39:23.591333+00', '2027-01-02 19:39:23.296507+00', 63229150757615, '7f68e388-4f62-440e-957a-4e7976505cfa', 0, 1, 36, 200, '00:00:00.256002', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757611, 5, 5, '2027-01-02 19:39:16.047157+00', '2027-01-02 19:39:23.789196+00', '2027-01-02 19:39:23.354678+00', 63229150757616, '475ef017-d607-47ca-aeaa-3348012fb0fe', 0, 1, 36, 200, '00:00:00.250988', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757636, 5, 5, '2027-01-02 19:39:16.256547+00', '2027-01-02 19:39:26.876189+00', '2027-01-02 19:39:26.596937+00', 63229150757642, 'bb715930-4e41-4be5-815c-1e36a5970609', 0, 1, 36, 200, '00:00:00.250869', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757637, 5, 5, '2027-01-02 19:39:16.263174+00', '2027-01-02 19:39:27.088931+00', '2027-01-02 19:39:26.633785+00', 63229150757643, '855ca390-edd4-4427-a106-cca94581e985', 0, 1, 36, 200, '00:00:00.25136', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757638, 5, 5, '2027-01-02 19:39:16.272859+00', '2027-01-02 19:39:27.126607+00', '2027-01-02 19:39:26.849283+00', 63229150757644, '099ce2f4-c3aa-48a6-93fa-39b329a7679d', 0, 1, 36, 200, '00:00:00.251855', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757639, 5, 5, '2027-01-02 19:39:16.27648+00', '2027-01-02 19:39:27.3404+00', '2027-01-02 19:39:26.886932+00', 63229150757645, 'c699b02a-bb22-4398-9d6c-4fa00bf70105', 0, 1, 36, 200, '00:00:00.251414', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757640, 5, 5, '2027-01-02 19:39:16.284714+00', '2027-01-02 19:39:27.377408+00', '2027-01-02 19:39:27.104665+00', 63229150757646, 'aff13cda-772d-4394-925e-d00c589206b1', 0, 1, 36, 200, '00:00:00.25084', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757641, 5, 5, '2027-01-02 19:39:16.292163+00', '2027-01-02 19:39:27.603207+00', '2027-01-02 19:39:27.137319+00', 63229150757647, '540ccf72-528c-41ec-a206-7cc4d5052309', 0, 1, 36, 200, '00:00:00.26271', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757642, 5, 5, '2027-01-02 19:39:16.297321+00', '2027-01-02 19:39:27.630985+00', '2027-01-02 19:39:27.350563+00', 63229150757648, '66b91ac7-d1e5-4f95-a1b7-3c38cff3fada', 0, 1, 36, 200, '00:00:00.253444', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757643, 5, 5, '2027-01-02 19:39:16.303221+00', '2027-01-02 19:39:27.86302+00', '2027-01-02 19:39:27.387993+00', 63229150757649, 'b4ee5f2e-ba3b-41cf-8ad1-dc9a43b9fc10', 0, 1, 36, 200, '00:00:00.259859', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757644, 5, 5, '2027-01-02 19:39:16.308526+00', '2027-01-02 19:39:27.887121+00', '2027-01-02 19:39:27.613396+00', 63229150757650, '0d7a7b51-afec-4d21-b4dc-c34b3f60bcb2', 0, 1, 36, 200, '00:00:00.256027', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757645, 5, 5, '2027-01-02 19:39:16.316758+00', '2027-01-02 19:39:28.119322+00', '2027-01-02 19:39:27.64171+00', 63229150757651, 'cc999cb1-89d2-4f5c-8cbc-f8472a34db77', 0, 1, 36, 200, '00:00:00.25461', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757646, 5, 5, '2027-01-02 19:39:16.32514+00', '2027-01-02 19:39:28.142775+00', '2027-01-02 19:39:27.87335+00', 63229150757652, 'fc96d070-887a-41a5-ac14-0d2c5b7b868c', 0, 1, 36, 200, '00:00:00.255605', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757647, 5, 5, '2027-01-02 19:39:16.33104+00', '2027-01-02 19:39:28.371252+00', '2027-01-02 19:39:27.889088+00', 63229150757653, '88347a66-6915-48c2-939e-b35120763365', 0, 1, 36, 200, '00:00:00.253583', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757648, 5, 5, '2027-01-02 19:39:16.339137+00', '2027-01-02 19:39:28.394706+00', '2027-01-02 19:39:28.128244+00', 63229150757654, 'e219a3a6-e7ff-4d64-90d3-8f7b3a906fb8', 0, 1, 36, 200, '00:00:00.251673', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757649, 5, 5, '2027-01-02 19:39:16.341939+00', '2027-01-02 19:39:28.6224+00', '2027-01-02 19:39:28.162608+00', 63229150757655, '26d09039-e1b6-41c6-868f-9109e37c3c81', 0, 1, 36, 200, '00:00:00.250999', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757691, 2, 2, '2027-01-02 19:39:23.799707+00', '2027-01-02 19:39:28.663242+00', '2027-01-02 19:39:28.657892+00', 63229150757661, '3db53729-823a-4cbd-8319-3b2392832b59', 0, 1, 36, 200, '00:00:00.003621', NULL, 'DONE', 'order/57tenant=https://north.example/', NULL, NULL, NULL, NULL),
	(63229150757651, 5, 5, '2027-01-02 19:39:16.351275+00', '2027-01-02 19:39:28.880684+00', '2027-01-02 19:39:28.399569+00', 63229150757657, '6ef86dc3-04a3-4b8b-a20b-e43dca1da53c', 0, 1, 36, 200, '00:00:00.251295', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757652, 5, 5, '2027-01-02 19:39:16.356628+00', '2027-01-02 19:39:28.904261+00', '2027-01-02 19:39:28.633269+00', 63229150757658, '625bbe44-67bb-4b19-9ccb-21cf147c7275', 0, 1, 36, 200, '00:00:00.254594', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757653, 5, 5, '2027-01-02 19:39:16.359153+00', '2027-01-02 19:39:29.127472+00', '2027-01-02 19:39:28.657892+00', 63229150757660, '3db53729-823a-4cbd-8319-3b2392832b59', 0, 1, 36, 200, '00:00:00.253245', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757692, 3, 3, '2027-01-02 19:39:29.160012+00', '2027-01-02 19:39:29.190581+00', '2027-01-02 19:39:29.160012+00', 63229150757665, 'ac6ad1b9-6d58-411e-9cca-daf1c1b8f30a', 0, 1, 36, 200, '00:00:00.014172', NULL, 'DONE', 'pi_1', NULL, NULL, NULL, NULL),
	(63229150757655, 5, 5, '2027-01-02 19:39:16.372748+00', '2027-01-02 19:39:29.382173+00', '2027-01-02 19:39:28.907048+00', 63229150757664, 'd98100d9-3b6f-46bd-826c-d9f669071a07', 0, 1, 36, 200, '00:00:00.254749', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757656, 5, 5, '2027-01-02 19:39:16.381323+00', '2027-01-02 19:39:29.427028+00', '2027-01-02 19:39:29.162911+00', 63229150757666, '41af9f7a-26a8-41c2-a298-092c0fc9d908', 0, 1, 36, 200, '00:00:00.262389', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757694, 4, 4, '2027-01-02 19:39:29.593423+00', '2027-01-02 19:39:29.599653+00', '2027-01-02 19:39:29.593423+00', 63229150757671, '91f6c16c-1736-4214-8abb-7b851b63a319', 0, 1, 36, 200, '00:00:00.002367', NULL, 'DONE', '57', NULL, NULL, NULL, NULL),
	(63229150757657, 5, 5, '2027-01-02 19:39:16.38886+00', '2027-01-02 19:39:29.635124+00', '2027-01-02 19:39:29.291257+00', 63229150757668, 'd8e905cf-eb7d-4109-a989-bfc662a561c3', 0, 1, 36, 200, '00:00:00.253317', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757609, 5, 5, '2027-01-02 19:39:16.028366+00', '2027-01-02 19:39:23.538454+00', '2027-01-02 19:39:23.087194+00', 63229150757614, '8dfa6504-a747-49ac-a424-7d390f2de585', 0, 1, 36, 200, '00:00:00.252288', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757612, 5, 5, '2027-01-02 19:39:16.052659+00', '2027-01-02 19:39:23.848561+00', '2027-01-02 19:39:23.591123+00', 63229150757618, '40777902-9913-4baa-aa96-93f013773ab1', 0, 1, 36, 200, '00:00:00.251294', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757613, 5, 5, '2027-01-02 19:39:16.060839+00', '2027-01-02 19:39:24.050897+00', '2027-01-02 19:39:23.789018+00', 63229150757619, 'e20b2279-0293-4e67-a507-fafe1673cda6', 0, 1, 36, 200, '00:00:00.258634', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757614, 5, 5, '2027-01-02 19:39:16.07405+00', '2027-01-02 19:39:24.103094+00', '2027-01-02 19:39:23.789018+00', 63229150757620, 'e20b2279-0293-4e67-a507-fafe1673cda6', 0, 1, 36, 200, '00:00:00.254544', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757615, 5, 5, '2027-01-02 19:39:16.083084+00', '2027-01-02 19:39:24.303345+00', '2027-01-02 19:39:23.861235+00', 63229150757621, '82940acd-d406-4992-b36f-08892f149a78', 0, 1, 36, 200, '00:00:00.253891', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757616, 5, 5, '2027-01-02 19:39:16.089367+00', '2027-01-02 19:39:24.353992+00', '2027-01-02 19:39:24.059871+00', 63229150757622, '4c162c52-fe9c-4971-9071-a4bb23c867ee', 0, 1, 36, 200, '00:00:00.250855', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757617, 5, 5, '2027-01-02 19:39:16.093042+00', '2027-01-02 19:39:24.554469+00', '2027-01-02 19:39:24.113971+00', 63229150757623, '2292d177-880f-4b0e-b044-6305d3fc47a0', 0, 1, 36, 200, '00:00:00.25081', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757618, 5, 5, '2027-01-02 19:39:16.100429+00', '2027-01-02 19:39:24.605274+00', '2027-01-02 19:39:24.314318+00', 63229150757624, '6a69b559-3239-4e74-9094-6dc41822f774', 0, 1, 36, 200, '00:00:00.251213', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757619, 5, 5, '2027-01-02 19:39:16.108657+00', '2027-01-02 19:39:24.810888+00', '2027-01-02 19:39:24.364785+00', 63229150757625, '05718d8d-18b0-4785-9b74-24da929fc089', 0, 1, 36, 200, '00:00:00.255992', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757620, 5, 5, '2027-01-02 19:39:16.119124+00', '2027-01-02 19:39:24.856596+00', '2027-01-02 19:39:24.565229+00', 63229150757626, '0855c47b-edc0-4cbb-9529-3f8f1641933e', 0, 1, 36, 200, '00:00:00.251074', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757621, 5, 5, '2027-01-02 19:39:16.131227+00', '2027-01-02 19:39:25.0669+00', '2027-01-02 19:39:24.616042+00', 63229150757627, '98e17aff-dcd6-4f27-9497-72f1971aa92a', 0, 1, 36, 200, '00:00:00.256026', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757622, 5, 5, '2027-01-02 19:39:16.134302+00', '2027-01-02 19:39:25.110581+00', '2027-01-02 19:39:24.821154+00', 63229150757628, 'cb93deb7-1f5f-44fb-88c0-e06fa7f6c329', 0, 1, 36, 200, '00:00:00.253227', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757623, 5, 5, '2027-01-02 19:39:16.149337+00', '2027-01-02 19:39:25.322572+00', '2027-01-02 19:39:24.867457+00', 63229150757629, '64ed39a2-0878-4b34-b463-eebed1676d42', 0, 1, 36, 200, '00:00:00.255473', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757624, 5, 5, '2027-01-02 19:39:16.159151+00', '2027-01-02 19:39:25.361672+00', '2027-01-02 19:39:25.078573+00', 63229150757630, '66080355-ec64-4ec9-9e45-ae7240a0c08e', 0, 1, 36, 200, '00:00:00.251795', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757625, 5, 5, '2027-01-02 19:39:16.173767+00', '2027-01-02 19:39:25.582583+00', '2027-01-02 19:39:25.120762+00', 63229150757631, '50640c09-e878-489b-b68f-b142ac947c96', 0, 1, 36, 200, '00:00:00.258141', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757626, 5, 5, '2027-01-02 19:39:16.183726+00', '2027-01-02 19:39:25.612756+00', '2027-01-02 19:39:25.338621+00', 63229150757632, '35146a87-1542-424b-8f3d-300bd67c1534', 0, 1, 36, 200, '00:00:00.251079', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757627, 5, 5, '2027-01-02 19:39:16.19438+00', '2027-01-02 19:39:25.831464+00', '2027-01-02 19:39:25.371815+00', 63229150757633, '03218d22-df08-4aa0-82e7-5680248994bd', 0, 1, 36, 200, '00:00:00.250885', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757628, 5, 5, '2027-01-02 19:39:16.20162+00', '2027-01-02 19:39:25.86364+00', '2027-01-02 19:39:25.594983+00', 63229150757634, 'eb4d8db5-3d95-4719-b9e9-a1b3e3276fd0', 0, 1, 36, 200, '00:00:00.250762', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757629, 5, 5, '2027-01-02 19:39:16.211048+00', '2027-01-02 19:39:26.082188+00', '2027-01-02 19:39:25.622945+00', 63229150757635, '9b0b9de8-2f18-4567-930b-ff9246203742', 0, 1, 36, 200, '00:00:00.250761', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757630, 5, 5, '2027-01-02 19:39:16.217116+00', '2027-01-02 19:39:26.114616+00', '2027-01-02 19:39:25.842405+00', 63229150757636, '1887d98a-7f6a-4402-88f0-fdb7554f6083', 0, 1, 36, 200, '00:00:00.250977', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757631, 5, 5, '2027-01-02 19:39:16.224321+00', '2027-01-02 19:39:26.33509+00', '2027-01-02 19:39:25.874194+00', 63229150757637, 'b9121394-6bfb-4061-924b-bc7ee56ebf03', 0, 1, 36, 200, '00:00:00.252808', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757632, 5, 5, '2027-01-02 19:39:16.232944+00', '2027-01-02 19:39:26.36602+00', '2027-01-02 19:39:26.092395+00', 63229150757638, 'dad25486-1f4b-49d7-8d5d-46d8eb1b16f8', 0, 1, 36, 200, '00:00:00.25071', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757633, 5, 5, '2027-01-02 19:39:16.240039+00', '2027-01-02 19:39:26.586251+00', '2027-01-02 19:39:26.12523+00', 63229150757639, 'a7be6516-1c1b-4a1c-9e41-fc0233d527b7', 0, 1, 36, 200, '00:00:00.251038', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757634, 5, 5, '2027-01-02 19:39:16.244568+00', '2027-01-02 19:39:26.623729+00', '2027-01-02 19:39:26.347851+00', 63229150757640, 'c69081e6-e24b-4991-97e8-f6ebf8b19290', 0, 1, 36, 200, '00:00:00.258355', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757635, 5, 5, '2027-01-02 19:39:16.252676+00', '2027-01-02 19:39:26.838575+00', '2027-01-02 19:39:26.376685+00', 63229150757641, 'ce9f41c7-6b82-4d9f-9383-38aa3dd3a121', 0, 1, 36, 200, '00:00:00.251226', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757650, 5, 5, '2027-01-02 19:39:16.345539+00', '2027-01-02 19:39:28.64837+00', '2027-01-02 19:39:28.382923+00', 63229150757656, '32d5b68b-b0aa-4bca-934e-7f362c82acb6', 0, 1, 36, 200, '00:00:00.253916', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757658, 5, 5, '2027-01-02 19:39:16.39492+00', '2027-01-02 19:39:29.679307+00', '2027-01-02 19:39:29.3941+00', 63229150757669, '8ec13407-2fbc-460b-ac66-0fb46129dbb2', 0, 1, 36, 200, '00:00:00.252148', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757654, 5, 5, '2027-01-02 19:39:16.364414+00', '2027-01-02 19:39:29.164413+00', '2027-01-02 19:39:28.891034+00', 63229150757663, '436c007c-3eed-495b-b677-b4a34e466696', 0, 1, 36, 200, '00:00:00.257002', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757659, 5, 5, '2027-01-02 19:39:16.400681+00', '2027-01-02 19:39:29.89195+00', '2027-01-02 19:39:29.447408+00', 63229150757670, '6f1ab484-bdfe-4b4b-b087-ef78e83368fe', 0, 1, 36, 200, '00:00:00.255831', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757660, 5, 5, '2027-01-02 19:39:16.411141+00', '2027-01-02 19:39:29.955207+00', '2027-01-02 19:39:29.679817+00', 63229150757673, 'cd365ab1-bdf0-4845-bdb9-15414925ddfd', 0, 1, 36, 200, '00:00:00.268347', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757661, 5, 5, '2027-01-02 19:39:16.431404+00', '2027-01-02 19:39:30.149643+00', '2027-01-02 19:39:29.891084+00', 63229150757674, '69febd90-c17a-42f3-8cd8-7bac24036484', 0, 1, 36, 200, '00:00:00.251415', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL),
	(63229150757699, 1, 1, '2027-01-02 19:39:42.659133+00', '2027-01-02 19:39:43.231556+00', '2027-01-02 19:39:43.223824+00', 63229150757679, '2e8c6635-5e4b-4e52-98cd-9f8efb1ca604', 0, 1, 36, 200, '00:00:00.001785', NULL, 'DONE', NULL, NULL, NULL, NULL, NULL);

INSERT INTO public.sequence_guard VALUES
	(true, '864', false);

INSERT INTO public.sequence_jump VALUES
	(63229150757556, 0, '2027-01-02 19:39:10.757556+00', true);

INSERT INTO public.sequence_origin VALUES
	(true, '864', '2027-01-02 19:39:05.727509+00', 5, '7726297171066978431', '00000001', '2027-01-02 19:39:03.429856+00');

INSERT INTO public.snapshot_version VALUES
	(true, 18, 0, '');

INSERT INTO public.source OVERRIDING SYSTEM VALUE VALUES
	(1, 'inboxd', 'inboxd', '', '{}', '{}', 0, false, '2027-01-02 19:39:10.377765+00', '2027-01-02 19:39:10.377765+00', 'infinity', '[]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45, 2, '', NULL, '{}', NULL, '', NULL, '', '{}', 'report', '{}', NULL, '', false, false, '{}', '', false),
	(2, 'shops', 'woocommerce', '', '{}', '{sealed:v1:first:YhbrUk3t17ojwPXT6ZpnxTEkJ/rsKBT+d5BK3gr2NQ6suPeSCdNURA0m2pDyYyEF}', 4194304, true, '2027-01-02 19:39:11.329982+00', '2027-01-02 19:39:11.329982+00', NULL, '[{"id": "ncgxxnqxsg", "added_at": "2027-01-02T19:39:11.329982Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{sealed:v1:first:64OkvMZWrxxdT6bdKqH7A44JFMxH33PXk5lWCG2Ge2z/jWk+pNltUUbt1NNaIV+AByIOToRo}', '[{}]', 30, 30, 45, 4, '', NULL, '{}', NULL, '', NULL, '', '{}', 'report', '{}', NULL, '', true, false, '{"{json:id}","{json:number}"}', '{header:X-WC-Webhook-Source}', false),
	(3, 'stripe', 'stripe', 'by-payment', '{"duplicate": {"without": ["json:pending_webhooks"], "own_message": true}}', '{sealed:v1:first:Umw8TuCSax/cTSVEma3BeurM8QbTLMk0tETukK5hSO7YDTeO/+8VxWZDQSrRLWOa/PUoQizj}', 4194304, true, '2027-01-02 19:39:11.625734+00', '2027-01-02 19:39:11.625734+00', NULL, '[{"id": "ncu5mrcm6h", "added_at": "2027-01-02T19:39:11.625734Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45, 6, '', NULL, '{}', NULL, '', NULL, '', '{}', 'report', '{}', NULL, '', true, false, '{"{json:data.object.metadata.order_id}","{json:data.object.client_reference_id}","{json:data.object.customer}","{json:data.object.payment_intent}","{json:data.object.subscription}","{json:data.object.parent.subscription_details.subscription}","{json:data.object.id}"}', '{json:account}', false),
	(4, 'pay', 'none', '', '{"answer": {"failed": [{"value": "{trim:body}", "equals": "fail"}]}, "message_id": "{json:id}", "ordering_key": "{json:order}"}', '{}', 0, true, '2027-01-02 19:39:11.837082+00', '2027-01-02 19:39:11.837082+00', NULL, '[]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45, 8, '', NULL, '{}', NULL, '', NULL, '', '{}', 'report', '{}', NULL, '', true, false, '{}', '', true),
	(5, 'bulk', 'none', '', '{"message_id": "{json:item}"}', '{}', 0, true, '2027-01-02 19:39:12.5885+00', '2027-01-02 19:39:12.5885+00', NULL, '[]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45, 11, '', NULL, '{}', NULL, '', NULL, '', '{}', 'report', '{}', NULL, '', true, false, '{}', '', false);

INSERT INTO public.source_traffic VALUES
	(5, 11, '2027-01-02 19:39:00+00', 130, 0, '2027-01-02 19:39:20.971591+00'),
	(2, 11, '2027-01-02 19:39:00+00', 6, 0, '2027-01-02 19:39:35.975088+00'),
	(3, 11, '2027-01-02 19:39:00+00', 3, 0, '2027-01-02 19:39:35.975088+00'),
	(4, 11, '2027-01-02 19:39:00+00', 3, 0, '2027-01-02 19:39:35.975088+00');

INSERT INTO public.spool VALUES
	('mfg2raps76gc', NULL, '', '-infinity', 'file:///home/ada/.local/state/inboxd/spool', 'shop-8419-c5f7c45c', '2027-01-02 19:39:41.093797+00', '2027-01-02 19:39:41.094091+00', 0, 0, 0, 10737418240, NULL, 0, 0, '', true);

INSERT INTO public.token OVERRIDING SYSTEM VALUE VALUES
	(1, 'setup-gtcfl2', '\xfe5c2964d7550cb0dac31421f4279fa57d791f6eba4f33efecbf6275be1d1653', '2027-01-02 19:39:10.232281+00', NULL, 'admin', NULL, '{*}', '{*}', NULL, NULL);

INSERT INTO public.traffic VALUES
	('2027-01-02 19:39:00+00', 5, 0, 130, 0, 0, 0, 0),
	('2027-01-02 19:39:00+00', 2, 2, 0, 0, 4, 5, 0),
	('2027-01-02 19:39:00+00', 3, 3, 0, 0, 1, 1, 0),
	('2027-01-02 19:39:00+00', 4, 4, 0, 0, 1, 1, 0),
	('2027-01-02 19:39:00+00', 5, 5, 0, 0, 105, 3, 0),
	('2027-01-02 19:39:00+00', 2, 0, 6, 0, 0, 0, 0),
	('2027-01-02 19:39:00+00', 3, 0, 3, 0, 0, 0, 0),
	('2027-01-02 19:39:00+00', 4, 0, 3, 0, 0, 0, 0);

SELECT pg_catalog.setval('public.audit_id_seq', 20, true);

SELECT pg_catalog.setval('public.claim_fence', 63229150757679, true);

SELECT pg_catalog.setval('public.erasure_id_seq', 1, false);

SELECT pg_catalog.setval('public.gap_check_id_seq', 1, false);

SELECT pg_catalog.setval('public.goose_db_version_id_seq', 85, true);

SELECT pg_catalog.setval('public.handler_id_seq', 5, true);

SELECT pg_catalog.setval('public.inbox_message_id', 63229150757699, true);

SELECT pg_catalog.setval('public.incident_id_seq', 1, true);

SELECT pg_catalog.setval('public.job_id_seq', 1, true);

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

ALTER TABLE ONLY public.inbox_message_20270102
    ADD CONSTRAINT inbox_message_20270102_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270103
    ADD CONSTRAINT inbox_message_20270103_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270104
    ADD CONSTRAINT inbox_message_20270104_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270105
    ADD CONSTRAINT inbox_message_20270105_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270106
    ADD CONSTRAINT inbox_message_20270106_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270107
    ADD CONSTRAINT inbox_message_20270107_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270108
    ADD CONSTRAINT inbox_message_20270108_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270109
    ADD CONSTRAINT inbox_message_20270109_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270110
    ADD CONSTRAINT inbox_message_20270110_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270111
    ADD CONSTRAINT inbox_message_20270111_pkey PRIMARY KEY (id, received_at);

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

CREATE INDEX attempt_20270102_finished_at_id_idx ON public.attempt_20270102 USING btree (finished_at, id);

CREATE INDEX attempt_delivery ON ONLY public.attempt USING btree (id, handler_id);

CREATE INDEX attempt_20270102_id_handler_id_idx ON public.attempt_20270102 USING btree (id, handler_id);

CREATE INDEX attempt_20270103_finished_at_id_idx ON public.attempt_20270103 USING btree (finished_at, id);

CREATE INDEX attempt_20270103_id_handler_id_idx ON public.attempt_20270103 USING btree (id, handler_id);

CREATE INDEX attempt_20270104_finished_at_id_idx ON public.attempt_20270104 USING btree (finished_at, id);

CREATE INDEX attempt_20270104_id_handler_id_idx ON public.attempt_20270104 USING btree (id, handler_id);

CREATE INDEX attempt_20270105_finished_at_id_idx ON public.attempt_20270105 USING btree (finished_at, id);

CREATE INDEX attempt_20270105_id_handler_id_idx ON public.attempt_20270105 USING btree (id, handler_id);

CREATE INDEX attempt_20270106_finished_at_id_idx ON public.attempt_20270106 USING btree (finished_at, id);

CREATE INDEX attempt_20270106_id_handler_id_idx ON public.attempt_20270106 USING btree (id, handler_id);

CREATE INDEX attempt_20270107_finished_at_id_idx ON public.attempt_20270107 USING btree (finished_at, id);

CREATE INDEX attempt_20270107_id_handler_id_idx ON public.attempt_20270107 USING btree (id, handler_id);

CREATE INDEX attempt_20270108_finished_at_id_idx ON public.attempt_20270108 USING btree (finished_at, id);

CREATE INDEX attempt_20270108_id_handler_id_idx ON public.attempt_20270108 USING btree (id, handler_id);

CREATE INDEX attempt_20270109_finished_at_id_idx ON public.attempt_20270109 USING btree (finished_at, id);

CREATE INDEX attempt_20270109_id_handler_id_idx ON public.attempt_20270109 USING btree (id, handler_id);

CREATE INDEX attempt_20270110_finished_at_id_idx ON public.attempt_20270110 USING btree (finished_at, id);

CREATE INDEX attempt_20270110_id_handler_id_idx ON public.attempt_20270110 USING btree (id, handler_id);

CREATE INDEX attempt_20270111_finished_at_id_idx ON public.attempt_20270111 USING btree (finished_at, id);

CREATE INDEX attempt_20270111_id_handler_id_idx ON public.attempt_20270111 USING btree (id, handler_id);

CREATE INDEX audit_job ON public.audit USING btree (job_id, id) WHERE (job_id IS NOT NULL);

CREATE INDEX audit_message ON public.audit USING btree (message, id) WHERE (message IS NOT NULL);

CREATE INDEX audit_object ON public.audit USING btree (object, id);

CREATE INDEX delivery_failed ON public.delivery USING btree (handler_id, type_hash, GREATEST(last_failed_at, asked_until)) WHERE ((first_failed_at IS NOT NULL) AND (woken IS NULL) AND (status = ANY (ARRAY['FAILED'::text, 'WAITING'::text])));

CREATE INDEX delivery_latest ON public.delivery USING btree (handler_id, latest_key) WHERE ((latest_key IS NOT NULL) AND (claim_seq = 0));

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

CREATE INDEX inbox_message_20270102_biz_key_id_idx ON public.inbox_message_20270102 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_ordering_key ON ONLY public.inbox_message USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270102_ordering_key_id_idx ON public.inbox_message_20270102 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_source ON ONLY public.inbox_message USING btree (source_id, id);

CREATE INDEX inbox_message_20270102_source_id_id_idx ON public.inbox_message_20270102 USING btree (source_id, id);

CREATE INDEX inbox_message_20270103_biz_key_id_idx ON public.inbox_message_20270103 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270103_ordering_key_id_idx ON public.inbox_message_20270103 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270103_source_id_id_idx ON public.inbox_message_20270103 USING btree (source_id, id);

CREATE INDEX inbox_message_20270104_biz_key_id_idx ON public.inbox_message_20270104 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270104_ordering_key_id_idx ON public.inbox_message_20270104 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270104_source_id_id_idx ON public.inbox_message_20270104 USING btree (source_id, id);

CREATE INDEX inbox_message_20270105_biz_key_id_idx ON public.inbox_message_20270105 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270105_ordering_key_id_idx ON public.inbox_message_20270105 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270105_source_id_id_idx ON public.inbox_message_20270105 USING btree (source_id, id);

CREATE INDEX inbox_message_20270106_biz_key_id_idx ON public.inbox_message_20270106 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270106_ordering_key_id_idx ON public.inbox_message_20270106 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270106_source_id_id_idx ON public.inbox_message_20270106 USING btree (source_id, id);

CREATE INDEX inbox_message_20270107_biz_key_id_idx ON public.inbox_message_20270107 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270107_ordering_key_id_idx ON public.inbox_message_20270107 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270107_source_id_id_idx ON public.inbox_message_20270107 USING btree (source_id, id);

CREATE INDEX inbox_message_20270108_biz_key_id_idx ON public.inbox_message_20270108 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270108_ordering_key_id_idx ON public.inbox_message_20270108 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270108_source_id_id_idx ON public.inbox_message_20270108 USING btree (source_id, id);

CREATE INDEX inbox_message_20270109_biz_key_id_idx ON public.inbox_message_20270109 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270109_ordering_key_id_idx ON public.inbox_message_20270109 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270109_source_id_id_idx ON public.inbox_message_20270109 USING btree (source_id, id);

CREATE INDEX inbox_message_20270110_biz_key_id_idx ON public.inbox_message_20270110 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270110_ordering_key_id_idx ON public.inbox_message_20270110 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270110_source_id_id_idx ON public.inbox_message_20270110 USING btree (source_id, id);

CREATE INDEX inbox_message_20270111_biz_key_id_idx ON public.inbox_message_20270111 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270111_ordering_key_id_idx ON public.inbox_message_20270111 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270111_source_id_id_idx ON public.inbox_message_20270111 USING btree (source_id, id);

CREATE UNIQUE INDEX incident_open ON public.incident USING btree (source_id, handler_id) WHERE (closed_at IS NULL);

CREATE INDEX incident_unsettled ON public.incident USING btree (id) WHERE (NOT settled);

CREATE INDEX job_delivery_job ON public.job_delivery USING btree (job_id, id);

CREATE INDEX job_running ON public.job USING btree (id) WHERE (status = 'running'::text);

CREATE INDEX kept_message_discarded ON public.kept_message USING btree (discarded_at);

CREATE INDEX lane_review ON public.lane USING btree (handler_id, review_at) WHERE (review_at IS NOT NULL);

CREATE INDEX lane_turn ON public.lane USING btree (handler_id, turn_urgent DESC, turn_order) WHERE (turn_order IS NOT NULL);

CREATE INDEX last_delivered_day ON public.last_delivered USING btree (day);

CREATE INDEX lookup_value_value ON public.lookup_value USING btree (value, id);

CREATE INDEX outcome_finished ON ONLY public.outcome USING btree (finished_at, id);

CREATE INDEX outcome_20270102_finished_at_id_idx ON public.outcome_20270102 USING btree (finished_at, id);

CREATE INDEX outcome_unrouted ON ONLY public.outcome USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270102_id_finished_at_idx ON public.outcome_20270102 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_duplicate ON ONLY public.outcome USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270102_id_finished_at_idx1 ON public.outcome_20270102 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_delivery ON ONLY public.outcome USING btree (id, handler_id);

CREATE INDEX outcome_20270102_id_handler_id_idx ON public.outcome_20270102 USING btree (id, handler_id);

CREATE INDEX outcome_20270103_finished_at_id_idx ON public.outcome_20270103 USING btree (finished_at, id);

CREATE INDEX outcome_20270103_id_finished_at_idx ON public.outcome_20270103 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270103_id_finished_at_idx1 ON public.outcome_20270103 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270103_id_handler_id_idx ON public.outcome_20270103 USING btree (id, handler_id);

CREATE INDEX outcome_20270104_finished_at_id_idx ON public.outcome_20270104 USING btree (finished_at, id);

CREATE INDEX outcome_20270104_id_finished_at_idx ON public.outcome_20270104 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270104_id_finished_at_idx1 ON public.outcome_20270104 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270104_id_handler_id_idx ON public.outcome_20270104 USING btree (id, handler_id);

CREATE INDEX outcome_20270105_finished_at_id_idx ON public.outcome_20270105 USING btree (finished_at, id);

CREATE INDEX outcome_20270105_id_finished_at_idx ON public.outcome_20270105 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270105_id_finished_at_idx1 ON public.outcome_20270105 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270105_id_handler_id_idx ON public.outcome_20270105 USING btree (id, handler_id);

CREATE INDEX outcome_20270106_finished_at_id_idx ON public.outcome_20270106 USING btree (finished_at, id);

CREATE INDEX outcome_20270106_id_finished_at_idx ON public.outcome_20270106 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270106_id_finished_at_idx1 ON public.outcome_20270106 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270106_id_handler_id_idx ON public.outcome_20270106 USING btree (id, handler_id);

CREATE INDEX outcome_20270107_finished_at_id_idx ON public.outcome_20270107 USING btree (finished_at, id);

CREATE INDEX outcome_20270107_id_finished_at_idx ON public.outcome_20270107 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270107_id_finished_at_idx1 ON public.outcome_20270107 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270107_id_handler_id_idx ON public.outcome_20270107 USING btree (id, handler_id);

CREATE INDEX outcome_20270108_finished_at_id_idx ON public.outcome_20270108 USING btree (finished_at, id);

CREATE INDEX outcome_20270108_id_finished_at_idx ON public.outcome_20270108 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270108_id_finished_at_idx1 ON public.outcome_20270108 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270108_id_handler_id_idx ON public.outcome_20270108 USING btree (id, handler_id);

CREATE INDEX outcome_20270109_finished_at_id_idx ON public.outcome_20270109 USING btree (finished_at, id);

CREATE INDEX outcome_20270109_id_finished_at_idx ON public.outcome_20270109 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270109_id_finished_at_idx1 ON public.outcome_20270109 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270109_id_handler_id_idx ON public.outcome_20270109 USING btree (id, handler_id);

CREATE INDEX outcome_20270110_finished_at_id_idx ON public.outcome_20270110 USING btree (finished_at, id);

CREATE INDEX outcome_20270110_id_finished_at_idx ON public.outcome_20270110 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270110_id_finished_at_idx1 ON public.outcome_20270110 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270110_id_handler_id_idx ON public.outcome_20270110 USING btree (id, handler_id);

CREATE INDEX outcome_20270111_finished_at_id_idx ON public.outcome_20270111 USING btree (finished_at, id);

CREATE INDEX outcome_20270111_id_finished_at_idx ON public.outcome_20270111 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270111_id_finished_at_idx1 ON public.outcome_20270111 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270111_id_handler_id_idx ON public.outcome_20270111 USING btree (id, handler_id);

CREATE UNIQUE INDEX quarantine_difference ON public.quarantine USING btree (source_id, difference) WHERE (difference IS NOT NULL);

CREATE INDEX quarantine_different_from ON public.quarantine USING gin (different_from) WHERE (different_from IS NOT NULL);

CREATE INDEX quarantine_held ON public.quarantine USING btree (source_id, id) WHERE held;

CREATE INDEX quarantine_passes ON public.quarantine USING btree (source_id) WHERE passes;

CREATE INDEX quarantine_refused_for ON public.quarantine USING btree (refused_for, id);

CREATE INDEX quarantine_source ON public.quarantine USING btree (source_id, id);

CREATE INDEX source_keep_path ON public.source USING btree (name) WHERE keep_path;

CREATE UNIQUE INDEX source_name ON public.source USING btree (name) WHERE (deleted_at IS NULL);

CREATE UNIQUE INDEX source_own ON public.source USING btree (name) WHERE (deleted_at = 'infinity'::timestamp with time zone);

CREATE INDEX source_version ON public.source USING btree (version);

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270102_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270102_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270103_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270103_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270104_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270104_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270105_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270105_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270106_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270106_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270107_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270107_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270108_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270108_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270109_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270109_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270110_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270110_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270111_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270111_id_handler_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270102_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270102_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270102_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270102_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270103_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270103_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270103_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270103_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270104_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270104_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270104_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270104_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270105_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270105_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270105_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270105_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270106_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270106_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270106_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270106_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270107_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270107_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270107_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270107_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270108_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270108_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270108_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270108_source_id_id_idx;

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

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270102_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270102_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270102_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270102_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270103_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270103_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270103_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270103_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270104_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270104_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270104_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270104_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270105_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270105_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270105_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270105_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270106_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270106_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270106_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270106_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270107_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270107_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270107_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270107_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270108_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270108_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270108_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270108_id_handler_id_idx;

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

CREATE TRIGGER hide BEFORE INSERT OR UPDATE ON public.handler FOR EACH ROW EXECUTE FUNCTION public.hide_handler();

CREATE TRIGGER hide_for_changed AFTER UPDATE ON public.source FOR EACH ROW WHEN (((old.keep_path AND (old.deleted_at IS NULL)) <> (new.keep_path AND (new.deleted_at IS NULL)))) EXECUTE FUNCTION public.hide_subscribers();

CREATE TRIGGER hide_for_new AFTER INSERT ON public.source FOR EACH ROW WHEN (new.keep_path) EXECUTE FUNCTION public.hide_subscribers();

CREATE TRIGGER index_changed_keys AFTER UPDATE OF lookup_keys ON public.source FOR EACH ROW WHEN ((old.lookup_keys <> new.lookup_keys)) EXECUTE FUNCTION public.index_changed_keys();

CREATE TRIGGER keep_held BEFORE DELETE ON public.quarantine FOR EACH ROW WHEN (old.held) EXECUTE FUNCTION public.keep_held();

CREATE TRIGGER keep_reason_erased BEFORE UPDATE ON public.breaker FOR EACH ROW WHEN ((old.erased_reason IS NOT NULL)) EXECUTE FUNCTION public.keep_reason_erased();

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
