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
    replayed boolean DEFAULT false NOT NULL
);

CREATE TABLE public.order_sweep (
    one boolean DEFAULT true NOT NULL,
    swept_to timestamp with time zone NOT NULL,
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
    held boolean DEFAULT false NOT NULL
)
WITH (fillfactor='50');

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

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270105 FOR VALUES FROM ('2027-01-05 00:00:00+00') TO ('2027-01-06 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270106 FOR VALUES FROM ('2027-01-06 00:00:00+00') TO ('2027-01-07 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270107 FOR VALUES FROM ('2027-01-07 00:00:00+00') TO ('2027-01-08 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270108 FOR VALUES FROM ('2027-01-08 00:00:00+00') TO ('2027-01-09 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270109 FOR VALUES FROM ('2027-01-09 00:00:00+00') TO ('2027-01-10 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270105 FOR VALUES FROM ('2027-01-05 00:00:00+00') TO ('2027-01-06 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270106 FOR VALUES FROM ('2027-01-06 00:00:00+00') TO ('2027-01-07 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270107 FOR VALUES FROM ('2027-01-07 00:00:00+00') TO ('2027-01-08 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270108 FOR VALUES FROM ('2027-01-08 00:00:00+00') TO ('2027-01-09 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270109 FOR VALUES FROM ('2027-01-09 00:00:00+00') TO ('2027-01-10 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270105 FOR VALUES FROM ('2027-01-05 00:00:00+00') TO ('2027-01-06 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270106 FOR VALUES FROM ('2027-01-06 00:00:00+00') TO ('2027-01-07 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270107 FOR VALUES FROM ('2027-01-07 00:00:00+00') TO ('2027-01-08 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270108 FOR VALUES FROM ('2027-01-08 00:00:00+00') TO ('2027-01-09 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270109 FOR VALUES FROM ('2027-01-09 00:00:00+00') TO ('2027-01-10 00:00:00+00');

INSERT INTO public.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2027-01-05 11:50:18.013091+00', 'command line as root', NULL, 'token.create', 'admin', NULL, NULL, NULL, '', '', NULL, '{"role": "admin", "sources": ["*"], "handlers": ["*"]}', NULL),
	(2, '2027-01-05 11:50:18.122451+00', 'command line as root', NULL, 'token.create', 'mobile', NULL, NULL, NULL, '', '', NULL, '{"role": "read", "sources": ["*"], "handlers": ["mobile-*"]}', NULL),
	(3, '2027-01-05 11:50:18.885717+00', 'admin', 1, 'source.create', 'shop', 1, NULL, NULL, '', 'applied for the owner inboxd', NULL, '{"queue": "", "on_gap": "report", "api_key": "", "enabled": true, "secrets": ["*** 2m5hqkthbg (new)"], "variant": "", "key_days": 1825, "networks": [], "provider": "hmac", "settings": {"signature": {"in": "header:X-Signature"}, "message_id": ["{header:X-Id}"], "message_type": ["{header:X-Type}"]}, "gap_types": [], "keep_path": false, "api_config": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "tenant_key": "", "access_keys": [], "credentials": [], "lookup_keys": [], "message_days": 1825, "outcome_days": 1825, "silent_after": "0s", "answer_deadline": "0s", "ignore_unrouted": [], "ignore_different_bodies": false}', NULL),
	(4, '2027-01-05 11:50:18.885717+00', 'admin', 1, 'source.create', 'erp', 2, NULL, NULL, '', 'applied for the owner inboxd', NULL, '{"queue": "kafka://127.0.0.1:29092?topic=invoices", "on_gap": "report", "api_key": "", "enabled": false, "secrets": [], "variant": "", "key_days": 45, "networks": [], "provider": "queue", "settings": {}, "gap_types": [], "keep_path": false, "api_config": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "tenant_key": "", "access_keys": [], "credentials": [], "lookup_keys": [], "message_days": 30, "outcome_days": 30, "silent_after": "0s", "answer_deadline": "0s", "ignore_unrouted": [], "ignore_different_bodies": false}', NULL),
	(5, '2027-01-05 11:50:18.885717+00', 'admin', 1, 'handler.create', 'books', NULL, 1, NULL, '', 'applied for the owner inboxd', NULL, '{"url": "http://127.0.0.1:29000/books", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** n3aqtp5zpq (new)"], "sources": ["shop"], "timeout": "30s", "ordering": "none", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": false, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": false, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL),
	(6, '2027-01-05 11:50:18.885717+00', 'admin', 1, 'owner.set', 'inboxd', NULL, NULL, NULL, '', 'applied for the owner inboxd', NULL, '{"sources": ["erp", "shop"], "handlers": ["books"]}', NULL),
	(7, '2027-01-05 11:50:19.049352+00', 'admin', 1, 'handler.change', 'books', NULL, 1, NULL, '', '', '{"url": "http://127.0.0.1:29000/books", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": false, "max_age": "0s", "secrets": ["*** n3aqtp5zpq"], "sources": ["shop"], "timeout": "30s", "ordering": "none", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": false, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": false, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', '{"url": "http://127.0.0.1:29000/books", "late": "ignore", "pull": false, "delay": "0s", "format": "", "paused": true, "max_age": "0s", "secrets": ["*** n3aqtp5zpq"], "sources": ["shop"], "timeout": "30s", "ordering": "none", "incidents": false, "transform": "", "expression": "", "pass_after": "45s", "pull_every": "0s", "rate_limit": 0, "signed_url": "", "as_provider": false, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "latest_only": false, "tenant_rate": 0, "type_in_url": false, "when_parked": "block", "backoff_base": "5s", "check_answer": false, "keep_answers": false, "tenant_burst": 0, "breaker_pause": "30s", "message_types": ["*"], "pass_rejected": false, "backoff_factor": 2, "backoff_jitter": 0.1, "max_concurrency": 0, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": "", "ignore_expression_failures": false}', NULL);

INSERT INTO public.copy_hold VALUES
	(true, '', '849');

INSERT INTO public.delivery VALUES
	(63460218408045, 1, 1, '2027-01-05 11:50:19.150063+00', '2027-01-05 11:50:19.150063+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	(63460218408046, 1, 1, '2027-01-05 11:50:19.192636+00', '2027-01-05 11:50:19.192636+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);

INSERT INTO public.goose_db_version VALUES
	(1, 0, true, '2027-01-05 11:50:15.959816'),
	(2, 1, true, '2027-01-05 11:50:16.012122'),
	(3, 2, true, '2027-01-05 11:50:16.301058'),
	(4, 3, true, '2027-01-05 11:50:16.324013'),
	(5, 4, true, '2027-01-05 11:50:16.340194'),
	(6, 5, true, '2027-01-05 11:50:16.364248'),
	(7, 6, true, '2027-01-05 11:50:16.371773'),
	(8, 7, true, '2027-01-05 11:50:16.380017'),
	(9, 8, true, '2027-01-05 11:50:16.412351'),
	(10, 9, true, '2027-01-05 11:50:16.419337'),
	(11, 10, true, '2027-01-05 11:50:16.493917'),
	(12, 11, true, '2027-01-05 11:50:16.544992'),
	(13, 13, true, '2027-01-05 11:50:16.554869'),
	(14, 15, true, '2027-01-05 11:50:16.57576'),
	(15, 16, true, '2027-01-05 11:50:16.591674'),
	(16, 17, true, '2027-01-05 11:50:16.600511'),
	(17, 18, true, '2027-01-05 11:50:16.605589'),
	(18, 19, true, '2027-01-05 11:50:16.627559'),
	(19, 21, true, '2027-01-05 11:50:16.64582'),
	(20, 22, true, '2027-01-05 11:50:16.655616'),
	(21, 25, true, '2027-01-05 11:50:16.665903'),
	(22, 27, true, '2027-01-05 11:50:16.682409'),
	(23, 28, true, '2027-01-05 11:50:16.700373'),
	(24, 29, true, '2027-01-05 11:50:16.720274'),
	(25, 30, true, '2027-01-05 11:50:16.732597'),
	(26, 31, true, '2027-01-05 11:50:16.74391'),
	(27, 32, true, '2027-01-05 11:50:16.755818'),
	(28, 33, true, '2027-01-05 11:50:16.789923'),
	(29, 34, true, '2027-01-05 11:50:16.796324'),
	(30, 35, true, '2027-01-05 11:50:16.807735'),
	(31, 36, true, '2027-01-05 11:50:16.82794'),
	(32, 37, true, '2027-01-05 11:50:16.848839'),
	(33, 38, true, '2027-01-05 11:50:16.855879'),
	(34, 39, true, '2027-01-05 11:50:16.868152'),
	(35, 40, true, '2027-01-05 11:50:16.898124'),
	(36, 41, true, '2027-01-05 11:50:16.90614'),
	(37, 42, true, '2027-01-05 11:50:16.91142'),
	(38, 43, true, '2027-01-05 11:50:16.923495'),
	(39, 44, true, '2027-01-05 11:50:16.93131'),
	(40, 45, true, '2027-01-05 11:50:16.942863'),
	(41, 46, true, '2027-01-05 11:50:16.967908'),
	(42, 47, true, '2027-01-05 11:50:16.986632'),
	(43, 48, true, '2027-01-05 11:50:17.035591'),
	(44, 49, true, '2027-01-05 11:50:17.047922'),
	(45, 50, true, '2027-01-05 11:50:17.054627'),
	(46, 51, true, '2027-01-05 11:50:17.084014'),
	(47, 52, true, '2027-01-05 11:50:17.09508'),
	(48, 53, true, '2027-01-05 11:50:17.103494'),
	(49, 54, true, '2027-01-05 11:50:17.115838'),
	(50, 55, true, '2027-01-05 11:50:17.123448'),
	(51, 56, true, '2027-01-05 11:50:17.159579'),
	(52, 57, true, '2027-01-05 11:50:17.167015'),
	(53, 58, true, '2027-01-05 11:50:17.175549'),
	(54, 59, true, '2027-01-05 11:50:17.183159'),
	(55, 60, true, '2027-01-05 11:50:17.191679'),
	(56, 61, true, '2027-01-05 11:50:17.235531'),
	(57, 62, true, '2027-01-05 11:50:17.243067'),
	(58, 63, true, '2027-01-05 11:50:17.267916'),
	(59, 64, true, '2027-01-05 11:50:17.292191'),
	(60, 65, true, '2027-01-05 11:50:17.340375'),
	(61, 66, true, '2027-01-05 11:50:17.347753'),
	(62, 67, true, '2027-01-05 11:50:17.353801'),
	(63, 68, true, '2027-01-05 11:50:17.404552'),
	(64, 69, true, '2027-01-05 11:50:17.411895'),
	(65, 70, true, '2027-01-05 11:50:17.432044'),
	(66, 71, true, '2027-01-05 11:50:17.439496'),
	(67, 72, true, '2027-01-05 11:50:17.446997'),
	(68, 73, true, '2027-01-05 11:50:17.455292'),
	(69, 74, true, '2027-01-05 11:50:17.469946'),
	(70, 75, true, '2027-01-05 11:50:17.484006'),
	(71, 76, true, '2027-01-05 11:50:17.495973'),
	(72, 77, true, '2027-01-05 11:50:17.586416'),
	(73, 78, true, '2027-01-05 11:50:17.620916'),
	(74, 79, true, '2027-01-05 11:50:17.632372'),
	(75, 80, true, '2027-01-05 11:50:17.642312'),
	(76, 81, true, '2027-01-05 11:50:17.66565'),
	(77, 82, true, '2027-01-05 11:50:17.690869'),
	(78, 83, true, '2027-01-05 11:50:17.71102'),
	(79, 84, true, '2027-01-05 11:50:17.72284'),
	(80, 85, true, '2027-01-05 11:50:17.73498'),
	(81, 86, true, '2027-01-05 11:50:17.746933'),
	(82, 87, true, '2027-01-05 11:50:17.766764'),
	(83, 88, true, '2027-01-05 11:50:17.778872'),
	(84, 89, true, '2027-01-05 11:50:17.795359'),
	(85, 90, true, '2027-01-05 11:50:17.802753'),
	(86, 91, true, '2027-01-05 11:50:17.815171'),
	(87, 92, true, '2027-01-05 11:50:17.846897');

INSERT INTO public.handler OVERRIDING SYSTEM VALUE VALUES
	(1, 'books', 'http://127.0.0.1:29000/books', '{shop}', '{*}', '{sealed:v1:test:f/Whh4tqYv0y+F+S+iUjs1YleVMh9cTrK3ApmlnO5hjuEdoZ9L0NiWB1NR1lVKxNI0KB5QPIjOG+r5F7H4VsDGFRaRwiNaWEfiqHXYLn}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', true, '2027-01-05 11:50:18.885717+00', '2027-01-05 11:50:19.049352+00', NULL, '[{"id": "n3aqtp5zpq", "added_at": "2027-01-05T11:50:18.885717Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 4, '', '', NULL, false, 'inboxd', '', '', false, '', false, '00:00:00', false, false, '00:00:00', false, 0, 0, false, false, false, NULL, '00:00:45', false, 0);

INSERT INTO public.health VALUES
	(0, 1, 'paused', '2027-01-05 11:50:19.454368+00', NULL, 0, NULL, '', NULL),
	(1, 0, 'degraded', '2027-01-05 11:50:19.454368+00', NULL, 0, NULL, '', NULL),
	(2, 0, 'paused', '2027-01-05 11:50:19.454368+00', NULL, 0, NULL, '', NULL);

INSERT INTO public.inbox_key VALUES
	(1, 'm2', 63460218408046, '2027-01-05 11:50:19.192636+00', '\xfcb7ecf22a686fde527cafa2dd308d1c', NULL, NULL, NULL, '\x', '\xf08aaab30369370deb88b8c7'),
	(1, 'm1', 63460218408045, '2027-01-05 11:50:19.150063+00', '\xe5d5f7c1d225fd6b13623ebb1b5b9d07', 1, '2027-01-05 11:50:19.249631+00', NULL, '\x', '\xf08aaab30369370deb88b8c7');

INSERT INTO public.inbox_message_20270105 VALUES
	(63460218408045, '2027-01-05 11:50:19.150063+00', 1, 'm1', 'paid', NULL, NULL, NULL, 'application/json', '\x3a7365637265743a20326d3568716b746862670d0a4163636570743a202a2f2a0d0a557365722d4167656e743a206375726c2f372e38382e310d0a582d49643a206d310d0a582d5369676e61747572653a20653362393665623133313038366333663535373962653861343964666331643365663362613839613162656530306363623962653735373930363035356366380d0a582d547970653a20706169640d0a', '\x7b226e223a20317d', NULL, NULL),
	(63460218408046, '2027-01-05 11:50:19.192636+00', 1, 'm2', 'paid', NULL, NULL, NULL, 'application/json', '\x3a7365637265743a20326d3568716b746862670d0a4163636570743a202a2f2a0d0a557365722d4167656e743a206375726c2f372e38382e310d0a582d49643a206d320d0a582d5369676e61747572653a20623530376538343062663837316539636161646463353764333237623737343964303736666432636266343639363164383832333266373365363562303533650d0a582d547970653a20706169640d0a', '\x7b226e223a20327d', NULL, NULL);

INSERT INTO public.leader VALUES
	(true, 'shop-25802-711b43b7', 1, '-infinity', '', 0, 7, '');

INSERT INTO public.order_sweep VALUES
	(true, '2027-01-05 11:50:18.416028+00');

INSERT INTO public.quarantine VALUES
	(63460218408048, '{63460218408048}', 1, '2027-01-05 11:50:19.238826+00', 'different_body', '127.0.0.1', 'POST', '', '\x4163636570743a202a2f2a0d0a436f6e74656e742d4c656e6774683a20380d0a436f6e74656e742d547970653a206170706c69636174696f6e2f6a736f6e0d0a557365722d4167656e743a206375726c2f372e38382e310d0a582d49643a206d310d0a582d5369676e61747572653a202a2a2a0d0a582d547970653a20706169640d0a', 'sealed:v1:test:wrowAYRbfl6fn0dSpbI/lEASoNYGDqFkZ0SYRriEJIL9Z3ISEDYBljNhs6bW/E7s+91sk0z8CHPOQzgJaDU7buWaEg0NCbcBGcFQT7K5Yz8D8Xw9dZy0noQi8qrZ04VyCHr99/TSV4OKd2drEXPDfY0aOC82qmxlHCIYdLcVIfu3sRFaMGB/WOjZM0riXtSug5zASFpDCLqD2Z0VGBaYerzIl0yBB27K+gwkj3ctOawzbz32o5T2QVOAdKTH+sx4vYL/erFGkEbJkof5fObGvOuJ3QmB22Ib/mNKPMa7QoWhTI3IQ4xw', '\x7b226e223a20337d', '{63460218408045}', '\xf6d6a740ad5b0ae827eca9519b15959e829f796dcbf17a81da6ef4fe2fc870eb', false, false),
	(63460218408049, '{63460218408049}', 1, '2027-01-05 11:50:19.324298+00', 'signature_mismatch', '127.0.0.1', 'POST', '', '\x4163636570743a202a2f2a0d0a436f6e74656e742d4c656e6774683a20380d0a436f6e74656e742d547970653a206170706c69636174696f6e2f6a736f6e0d0a557365722d4167656e743a206375726c2f372e38382e310d0a582d49643a206d340d0a582d53686f702d486173683a206120736563726574206f66207468652073686f700d0a582d5369676e61747572653a202a2a2a0d0a582d547970653a20706169640d0a', 'sealed:v1:test:yIGF4TzcLG0VlAWqdyDI37cMcEsoZvy0drJLjVd48pcpagOnlkkuNtLJPf6m7QAkR5Kq2yZoQ7v4OUEwqs0M9/0Np0mRMYwtX99JoAQnl1KZZ2ssCYOdfuMAPyTmTmoe4RT362RT5/3da9TIRRsirP15ceWVVhEr+94A3qU/yvGYWKldbTTSPKNlV8JHt9PbiIJjpZOjj2QVnjy9YAAtaDXyJgfepMrT8Xm8TsJnY3vIg7bVm7zb1F6UMzlCyLWfA6wVzXpLg4hbJh1QERjUEokmV6TcZmFyzuFX489mbREs6vNdmLZCxhi1tbf2Bv1bbZy1ZaceRsYOjA8EQ4sc/jSPKAz3q75kyO4=', '\x7b226e223a20347d', NULL, NULL, false, false);

INSERT INTO public.sequence_guard VALUES
	(true, '867', false);

INSERT INTO public.sequence_jump VALUES
	(63460218408044, 0, '2027-01-05 11:50:18.408044+00', true);

INSERT INTO public.sequence_origin VALUES
	(true, '867', '2027-01-05 11:50:15.50623+00', 5, '7727289604611183747', '00000001', '2027-01-05 11:50:12.365978+00');

INSERT INTO public.snapshot_version VALUES
	(true, 4, 0, '');

INSERT INTO public.source OVERRIDING SYSTEM VALUE VALUES
	(1, 'shop', 'hmac', '', '{"signature": {"in": "header:X-Signature"}, "message_id": ["{header:X-Id}"], "message_type": ["{header:X-Type}"]}', '{sealed:v1:test:yR/riPaAJhtOjjzC+xvaC+2A+sVZZGLueXEUwLHMRcoVviMuc7y2Fq8LB0Gc+BxL}', 0, true, '2027-01-05 11:50:18.885717+00', '2027-01-05 11:50:18.885717+00', NULL, '[{"id": "2m5hqkthbg", "added_at": "2027-01-05T11:50:18.885717Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 1825, 1825, 1825, 2, '', NULL, '{}', NULL, 'inboxd', NULL, '', '{}', 'report', '{}', NULL, '', true, false, '{}', '', false),
	(2, 'erp', 'queue', '', '{}', '{}', 0, false, '2027-01-05 11:50:18.885717+00', '2027-01-05 11:50:18.885717+00', NULL, '[]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45, 2, 'kafka://127.0.0.1:29092?topic=invoices', NULL, '{}', NULL, 'inboxd', NULL, '', '{}', 'report', '{}', NULL, '', true, false, '{}', '', false);

INSERT INTO public.source_traffic VALUES
	(1, 6, '2027-01-05 11:50:00+00', 3, 1, '2027-01-05 11:50:23.409574+00');

INSERT INTO public.tally VALUES
	(1, 0, 'different', 1, '2027-01-05 11:50:19.259906+00', '2027-01-05 11:50:19.259906+00', 1, 0, 0.25, '2027-01-05 11:50:19.259906+00', '', '', 63460218408045),
	(1, 0, 'unproven', 1, '2027-01-05 11:50:19.319146+00', '2027-01-05 11:50:19.319146+00', 1, 0, 0.25, '2027-01-05 11:50:19.319146+00', 'signature_mismatch', '', 0);

INSERT INTO public.token OVERRIDING SYSTEM VALUE VALUES
	(1, 'admin', '\x8c219979f6c90350213fb8ed287064255c38d7ff1d99f906b33536f2007cfb31', '2027-01-05 11:50:18.013091+00', NULL, 'admin', NULL, '{*}', '{*}', NULL, NULL),
	(2, 'mobile', '\x4a427d64dc1689140b68bd3972d6e2f68fa56ab009d9b7627baf770f8a45340f', '2027-01-05 11:50:18.122451+00', NULL, 'read', NULL, '{*}', '{mobile-*}', NULL, NULL);

INSERT INTO public.traffic VALUES
	('2027-01-05 11:50:00+00', 1, 0, 3, 1, 0, 0, 0);

SELECT pg_catalog.setval('public.audit_id_seq', 7, true);

SELECT pg_catalog.setval('public.claim_fence', 63460218408044, true);

SELECT pg_catalog.setval('public.erasure_id_seq', 1, false);

SELECT pg_catalog.setval('public.gap_check_id_seq', 1, false);

SELECT pg_catalog.setval('public.goose_db_version_id_seq', 87, true);

SELECT pg_catalog.setval('public.handler_id_seq', 1, true);

SELECT pg_catalog.setval('public.inbox_message_id', 63460218408049, true);

SELECT pg_catalog.setval('public.incident_id_seq', 1, false);

SELECT pg_catalog.setval('public.job_id_seq', 1, false);

SELECT pg_catalog.setval('public.source_id_seq', 2, true);

SELECT pg_catalog.setval('public.token_id_seq', 2, true);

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

CREATE INDEX attempt_20270105_finished_at_id_idx ON public.attempt_20270105 USING btree (finished_at, id);

CREATE INDEX attempt_delivery ON ONLY public.attempt USING btree (id, handler_id);

CREATE INDEX attempt_20270105_id_handler_id_idx ON public.attempt_20270105 USING btree (id, handler_id);

CREATE INDEX attempt_20270106_finished_at_id_idx ON public.attempt_20270106 USING btree (finished_at, id);

CREATE INDEX attempt_20270106_id_handler_id_idx ON public.attempt_20270106 USING btree (id, handler_id);

CREATE INDEX attempt_20270107_finished_at_id_idx ON public.attempt_20270107 USING btree (finished_at, id);

CREATE INDEX attempt_20270107_id_handler_id_idx ON public.attempt_20270107 USING btree (id, handler_id);

CREATE INDEX attempt_20270108_finished_at_id_idx ON public.attempt_20270108 USING btree (finished_at, id);

CREATE INDEX attempt_20270108_id_handler_id_idx ON public.attempt_20270108 USING btree (id, handler_id);

CREATE INDEX attempt_20270109_finished_at_id_idx ON public.attempt_20270109 USING btree (finished_at, id);

CREATE INDEX attempt_20270109_id_handler_id_idx ON public.attempt_20270109 USING btree (id, handler_id);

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

CREATE INDEX inbox_message_20270105_biz_key_id_idx ON public.inbox_message_20270105 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_ordering_key ON ONLY public.inbox_message USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270105_ordering_key_id_idx ON public.inbox_message_20270105 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_source ON ONLY public.inbox_message USING btree (source_id, id);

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

CREATE INDEX outcome_20270105_finished_at_id_idx ON public.outcome_20270105 USING btree (finished_at, id);

CREATE INDEX outcome_unrouted ON ONLY public.outcome USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270105_id_finished_at_idx ON public.outcome_20270105 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_duplicate ON ONLY public.outcome USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270105_id_finished_at_idx1 ON public.outcome_20270105 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_delivery ON ONLY public.outcome USING btree (id, handler_id);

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

