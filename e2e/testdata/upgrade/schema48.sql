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

CREATE FUNCTION public.bump_snapshot_version() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    UPDATE snapshot_version SET version = version + 1;
    RETURN NULL;
END
$$;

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

CREATE FUNCTION public.guard_sequences() RETURNS boolean
    LANGUAGE plpgsql
    AS $$
BEGIN
    IF pg_is_in_recovery() THEN
        RETURN true; -- a standby can't read the table, and refuses the caller's write
    END IF;
    PERFORM FROM sequence_guard WHERE one AND writer = xmin;
    IF FOUND THEN
        RETURN true;
    END IF;
    PERFORM pg_advisory_xact_lock(hashtextextended('inboxd.guard_sequences', 0));
    PERFORM FROM sequence_guard WHERE one AND writer = xmin;
    IF FOUND THEN
        RETURN true;
    END IF;
    -- A rollback doesn't undo setval. The next caller then jumps a little further, which does no harm.
    PERFORM setval('claim_fence', jump_target(last_value)) FROM claim_fence;
    INSERT INTO sequence_jump (jumped_from, jumped_to)
    SELECT last_value, setval('inbox_message_id', jump_target(last_value)) FROM inbox_message_id;
    INSERT INTO sequence_guard DEFAULT VALUES ON CONFLICT (one) DO UPDATE SET writer = NULL;
    UPDATE sequence_guard SET writer = xmin WHERE one;
    RETURN true;
END
$$;

CREATE FUNCTION public.hide_handler() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    NEW.url := regexp_replace(NEW.url, '^func:\(upgrade\)', '');
    IF (NEW.transform <> '' OR NEW.format <> '') AND NOT NEW.pull THEN
        NEW.url := 'func:(upgrade)' || NEW.url;
    END IF;
    RETURN NEW;
END
$$;

CREATE FUNCTION public.jump_target(latest bigint) RETURNS bigint
    LANGUAGE sql
    AS $$
    SELECT CASE WHEN clock > latest THEN clock ELSE latest + greatest(clock / 100, 1000000000) END
    FROM (SELECT least(extract(epoch FROM clock_timestamp() - '2025-01-01 00:00:00+00') * 1000000, 2 ^ 52)::bigint)
         AS c (clock)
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
BEGIN
    PERFORM pg_advisory_xact_lock(hashtextextended('inboxd.make_partition', 0));
    IF EXISTS (SELECT FROM pg_inherits
               WHERE inhparent = parent::regclass AND inhrelid = to_regclass(quote_ident(child))) THEN
        RETURN false;
    END IF;
    EXECUTE format('CREATE TABLE %I (LIKE %I INCLUDING ALL)', child, parent);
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

SET default_tablespace = '';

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
    response_body bytea DEFAULT '\x'::bytea NOT NULL
)
PARTITION BY RANGE (finished_at);

SET default_table_access_method = heap;

CREATE TABLE public.attempt_20261226 (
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
    response_body bytea DEFAULT '\x'::bytea NOT NULL
);

CREATE TABLE public.attempt_20261227 (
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
    response_body bytea DEFAULT '\x'::bytea NOT NULL
);

CREATE TABLE public.attempt_20261228 (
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
    response_body bytea DEFAULT '\x'::bytea NOT NULL
);

CREATE TABLE public.attempt_20261229 (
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
    response_body bytea DEFAULT '\x'::bytea NOT NULL
);

CREATE TABLE public.attempt_20261230 (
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
    response_body bytea DEFAULT '\x'::bytea NOT NULL
);

CREATE TABLE public.attempt_20261231 (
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
    response_body bytea DEFAULT '\x'::bytea NOT NULL
);

CREATE TABLE public.attempt_20270101 (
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
    response_body bytea DEFAULT '\x'::bytea NOT NULL
);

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
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
)
PARTITION BY RANGE (finished_at);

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
    types_after bigint DEFAULT 0 NOT NULL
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
    CONSTRAINT handler_alert_check CHECK (((format = ''::text) OR (deleted_at IS NOT NULL) OR ((url ~~ '%/***'::text) AND (transform = ''::text) AND (NOT pull)))),
    CONSTRAINT handler_backoff_base_check CHECK ((backoff_base > '00:00:00'::interval)),
    CONSTRAINT handler_backoff_factor_check CHECK (((backoff_factor >= (1)::double precision) AND (backoff_factor <= (10)::double precision))),
    CONSTRAINT handler_backoff_jitter_check CHECK (((backoff_jitter >= (0)::double precision) AND (backoff_jitter <= (1)::double precision))),
    CONSTRAINT handler_breaker_attempts_check CHECK (((breaker_attempts >= 0) AND (breaker_attempts <= 1000))),
    CONSTRAINT handler_breaker_failures_check CHECK (((breaker_failures >= 0) AND (breaker_failures <= 1000))),
    CONSTRAINT handler_breaker_pause_check CHECK ((breaker_pause >= '00:00:00'::interval)),
    CONSTRAINT handler_check CHECK ((backoff_cap >= backoff_base)),
    CONSTRAINT handler_concurrency_check CHECK (((concurrency >= 1) AND (concurrency <= 1000))),
    CONSTRAINT handler_expression_check CHECK ((char_length(expression) <= 1000)),
    CONSTRAINT handler_format_check CHECK ((format = ANY (ARRAY[''::text, 'slack'::text, 'teams'::text, 'discord'::text, 'pagerduty'::text]))),
    CONSTRAINT handler_late_check CHECK ((late = ANY (ARRAY['ignore'::text, 'mark'::text, 'hold'::text]))),
    CONSTRAINT handler_max_age_check CHECK ((max_age >= '00:00:00'::interval)),
    CONSTRAINT handler_max_retry_count_check CHECK (((max_retry_count >= 0) AND (max_retry_count <= 100))),
    CONSTRAINT handler_name_check CHECK ((name ~ '^[a-z0-9][a-z0-9_-]{0,62}$'::text)),
    CONSTRAINT handler_ordering_check CHECK ((ordering = ANY (ARRAY['none'::text, 'key'::text]))),
    CONSTRAINT handler_pull_check CHECK (((pull = (url = 'func:(pull)'::text)) OR (deleted_at IS NOT NULL))),
    CONSTRAINT handler_rate_limit_check CHECK ((rate_limit >= (0)::double precision)),
    CONSTRAINT handler_secrets_check CHECK ((cardinality(secrets) > 0)),
    CONSTRAINT handler_timeout_check CHECK ((timeout > '00:00:00'::interval)),
    CONSTRAINT handler_transform_check CHECK ((char_length(transform) <= 4000)),
    CONSTRAINT handler_when_parked_check CHECK ((when_parked = ANY (ARRAY['block'::text, 'skip'::text])))
);

CREATE TABLE public.handler_activity (
    handler_id bigint NOT NULL,
    attempted_at timestamp with time zone NOT NULL,
    done_at timestamp with time zone,
    failed_at timestamp with time zone,
    recent text NOT NULL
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
    other_stored bigint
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
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
)
PARTITION BY RANGE (received_at);
ALTER TABLE ONLY public.inbox_message ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20261226 (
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
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20261226 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20261227 (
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
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20261227 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20261228 (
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
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20261228 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20261229 (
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
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20261229 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20261230 (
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
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20261230 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20261231 (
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
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20261231 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20270101 (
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
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270101 ALTER COLUMN body SET COMPRESSION lz4;

CREATE SEQUENCE public.inbox_message_id
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;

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

CREATE TABLE public.lane (
    handler_id bigint NOT NULL,
    ordering_key text NOT NULL,
    source_id bigint NOT NULL,
    head bigint,
    next bigint DEFAULT 0 NOT NULL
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

CREATE TABLE public.leader (
    one boolean DEFAULT true NOT NULL,
    owner text NOT NULL,
    term bigint NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    unrouted_error text DEFAULT ''::text NOT NULL,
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
    revoke_sql text DEFAULT ''::text NOT NULL
)
WITH (fillfactor='50');

CREATE TABLE public.outcome_20261226 (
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
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

CREATE TABLE public.outcome_20261227 (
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
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

CREATE TABLE public.outcome_20261228 (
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
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

CREATE TABLE public.outcome_20261229 (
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
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

CREATE TABLE public.outcome_20261230 (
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
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

CREATE TABLE public.outcome_20261231 (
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
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

CREATE TABLE public.outcome_20270101 (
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
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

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
    held boolean DEFAULT false NOT NULL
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
    expires_at timestamp with time zone NOT NULL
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
    CONSTRAINT sequence_guard_one_check CHECK (one)
);

CREATE TABLE public.sequence_jump (
    jumped_to bigint NOT NULL,
    jumped_from bigint NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    reported boolean DEFAULT false NOT NULL
);

CREATE TABLE public.session (
    hash bytea NOT NULL,
    token_id bigint NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    once boolean DEFAULT false NOT NULL
);

CREATE TABLE public.snapshot_version (
    one boolean DEFAULT true NOT NULL,
    version bigint NOT NULL,
    removed bigint DEFAULT 0 NOT NULL,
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

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261226 FOR VALUES FROM ('2026-12-26 00:00:00+00') TO ('2026-12-27 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261227 FOR VALUES FROM ('2026-12-27 00:00:00+00') TO ('2026-12-28 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261228 FOR VALUES FROM ('2026-12-28 00:00:00+00') TO ('2026-12-29 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261229 FOR VALUES FROM ('2026-12-29 00:00:00+00') TO ('2026-12-30 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261230 FOR VALUES FROM ('2026-12-30 00:00:00+00') TO ('2026-12-31 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261231 FOR VALUES FROM ('2026-12-31 00:00:00+00') TO ('2027-01-01 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270101 FOR VALUES FROM ('2027-01-01 00:00:00+00') TO ('2027-01-02 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261226 FOR VALUES FROM ('2026-12-26 00:00:00+00') TO ('2026-12-27 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261227 FOR VALUES FROM ('2026-12-27 00:00:00+00') TO ('2026-12-28 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261228 FOR VALUES FROM ('2026-12-28 00:00:00+00') TO ('2026-12-29 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261229 FOR VALUES FROM ('2026-12-29 00:00:00+00') TO ('2026-12-30 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261230 FOR VALUES FROM ('2026-12-30 00:00:00+00') TO ('2026-12-31 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261231 FOR VALUES FROM ('2026-12-31 00:00:00+00') TO ('2027-01-01 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270101 FOR VALUES FROM ('2027-01-01 00:00:00+00') TO ('2027-01-02 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261226 FOR VALUES FROM ('2026-12-26 00:00:00+00') TO ('2026-12-27 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261227 FOR VALUES FROM ('2026-12-27 00:00:00+00') TO ('2026-12-28 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261228 FOR VALUES FROM ('2026-12-28 00:00:00+00') TO ('2026-12-29 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261229 FOR VALUES FROM ('2026-12-29 00:00:00+00') TO ('2026-12-30 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261230 FOR VALUES FROM ('2026-12-30 00:00:00+00') TO ('2026-12-31 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261231 FOR VALUES FROM ('2026-12-31 00:00:00+00') TO ('2027-01-01 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270101 FOR VALUES FROM ('2027-01-01 00:00:00+00') TO ('2027-01-02 00:00:00+00');

INSERT INTO public.attempt_20261226 VALUES
	(4, 3, 1, '2026-12-26 15:15:47.616492+00', 7, 'bcf11d3f-bea3-494a-b264-56ec966b28b1', 0, 0, false, 500, '00:00:00.024576', 'status', 'answered 500', 'vm-12206-3dd5a0a6', '\x6f6b');

INSERT INTO public.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2026-12-26 15:15:42.525263+00', 'command line as root', NULL, 'token.create', 'admin', NULL, NULL, NULL, '', '', NULL, '{"role": "admin", "sources": ["*"], "handlers": ["*"]}', NULL),
	(2, '2026-12-26 15:15:43.295372+00', 'admin', 1, 'source.create', 'shop', 1, NULL, NULL, '', '', NULL, '{"queue": "", "on_gap": "report", "api_key": "*** (new)", "enabled": true, "secrets": ["*** fn6k647smw (new)"], "variant": "", "key_days": 45, "networks": [], "provider": "stripe", "settings": {}, "gap_types": ["charge.*"], "api_config": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "credentials": [], "message_days": 30, "outcome_days": 30, "silent_after": "0s", "answer_deadline": "0s", "ignore_unrouted": []}', NULL),
	(3, '2026-12-26 15:15:44.021176+00', 'admin', 1, 'handler.create', 'books', NULL, 1, NULL, '', 'applied for the owner finance', NULL, '{"url": "http://127.0.0.1:46785/books", "late": "ignore", "pull": false, "format": "", "paused": false, "max_age": "0s", "secrets": ["*** vytwby2sqm (new)"], "sources": ["shop"], "timeout": "30s", "ordering": "key", "transform": "", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": ""}', NULL),
	(4, '2026-12-26 15:15:44.021176+00', 'admin', 1, 'handler.create', 'tax', NULL, 2, NULL, '', 'applied for the owner finance', NULL, '{"url": "http://127.0.0.1:46785/tax", "late": "ignore", "pull": false, "format": "", "paused": false, "max_age": "0s", "secrets": ["*** xdw7cmlfod (new)"], "sources": ["shop"], "timeout": "30s", "ordering": "none", "transform": "", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["invoice.*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": ""}', NULL),
	(5, '2026-12-26 15:15:44.021176+00', 'admin', 1, 'owner.set', 'finance', NULL, NULL, NULL, '', 'applied for the owner finance', NULL, '{"sources": [], "handlers": ["books", "tax"]}', NULL),
	(6, '2026-12-26 15:15:44.327102+00', 'admin', 1, 'handler.create', 'slim', NULL, 3, NULL, '', '', NULL, '{"url": "http://127.0.0.1:46785/slim", "late": "ignore", "pull": false, "format": "", "paused": false, "max_age": "0s", "secrets": ["*** wxy2fxq6zd (new)"], "sources": ["shop"], "timeout": "30s", "ordering": "none", "transform": "{\"charge\": body.data.object.id}", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": ""}', NULL),
	(7, '2026-12-26 15:15:44.423722+00', 'admin', 1, 'handler.create', 'worker', NULL, 4, NULL, '', '', NULL, '{"url": "func:(pull)", "late": "ignore", "pull": true, "format": "", "paused": false, "max_age": "0s", "secrets": ["*** qgk522457z (new)"], "sources": ["shop"], "timeout": "10m0s", "ordering": "none", "transform": "", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": ""}', NULL),
	(8, '2026-12-26 15:15:44.579249+00', 'admin', 1, 'token.create', 'worker', NULL, NULL, NULL, '', '', NULL, '{"role": "pull", "sources": ["*"], "handlers": ["worker"]}', NULL),
	(9, '2026-12-26 15:15:44.971147+00', 'admin', 1, 'handler.create', 'oncall', NULL, 5, NULL, '', '', NULL, '{"url": "http://127.0.0.1:46785/***", "late": "ignore", "pull": false, "format": "slack", "paused": true, "max_age": "0s", "secrets": ["*** skqusim7ux (new)"], "sources": ["inboxd"], "timeout": "30s", "ordering": "none", "transform": "", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [], "default_content_type": ""}', NULL),
	(10, '2026-12-26 15:15:45.214979+00', 'admin', 1, 'listener.create', 'laptop', 1, NULL, NULL, '', '', NULL, '{"to": "http://127.0.0.1:46785/local", "owner": "admin", "sources": ["shop"], "message_types": ["*"]}', NULL),
	(11, '2026-12-26 15:15:48.124464+00', 'admin', 1, 'erasure.create', '1', NULL, NULL, NULL, 'ticket 4711', '', NULL, '{"filter": {}, "searched_by": ["text"], "discard_unfinished": false}', NULL),
	(12, '2026-12-26 15:15:49.307268+00', 'admin', 1, 'message.erase', '2', 1, NULL, 2, 'ticket 4711', '', NULL, '{"erasure": "1"}', NULL),
	(13, '2026-12-26 15:15:50.080368+00', 'admin', 1, 'gaps.check', 'shop', 1, NULL, NULL, '', '', NULL, '{"check": "2", "since": "2026-12-26T12:15:50.031933996Z", "store": false, "until": "2026-12-26T15:00:50.070286Z", "dry_run": false, "refused": false, "dismissed": false, "other_version": false}', NULL),
	(14, '2026-12-26 15:16:04.333765+00', 'admin', 1, 'erasure.create', '2', NULL, NULL, NULL, 'ticket 4712', '', NULL, '{"filter": {}, "searched_by": ["text"], "discard_unfinished": false}', NULL);

INSERT INTO public.delivery VALUES
	(4, 4, 1, '2026-12-26 15:15:47.532112+00', '2026-12-26 15:15:47.532112+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL),
	(4, 3, 1, '2026-12-26 15:15:47.532112+00', '2026-12-26 16:20:29.514649+00', NULL, NULL, 7, NULL, 1, 36, 0, 'FAILED', NULL, NULL, 'answered 500', 'status', 500),
	(3, 4, 1, '2026-12-26 15:15:47.453802+00', '2026-12-26 15:15:47.453802+00', '2026-12-26 15:15:47.757088+00', '2026-12-26 15:25:52.757088+00', 11, '0efee9ca-4f1e-4cd8-b359-a9f4fb28c6f3', 0, 36, 0, 'PROCESSING', 'vm-12206-3dd5a0a6', NULL, NULL, NULL, NULL),
	(6, 5, 2, '2026-12-26 15:15:50.325389+00', '2026-12-26 15:15:50.325389+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL);

INSERT INTO public.erased_message VALUES
	(2, '2026-12-26 15:15:49.307268+00');

INSERT INTO public.erasure OVERRIDING SYSTEM VALUE VALUES
	(1, '{"To": "0001-01-01T00:00:00Z", "From": "0001-01-01T00:00:00Z", "BizKey": "", "Status": "", "Within": null, "SourceID": 0, "HandlerID": 0, "MessageID": "", "ErrorClass": "", "MessageType": "", "OrderingKey": "", "ResponseStatus": 0}', NULL, '{text}', false, 'admin', 1, 'ticket 4711', '', 'done', '', '2026-12-26 15:15:48.124464+00', '2026-12-26 15:15:49.307268+00', 5, false, 0, 4, 0, 1, 0, 0, 0, '{}'),
	(2, '{"To": "0001-01-01T00:00:00Z", "From": "0001-01-01T00:00:00Z", "BizKey": "", "Status": "", "Within": null, "SourceID": 0, "HandlerID": 0, "MessageID": "", "ErrorClass": "", "MessageType": "", "OrderingKey": "", "ResponseStatus": 0}', 'sealed:v1:test:raUySs4HADJWZnHnWhnJA5id/q7pFs2jbWXd34XkGVJnwhpRZVRDkj6bPw==', '{text}', false, 'admin', 1, 'ticket 4712', '', 'running', '', '2026-12-26 15:16:04.333765+00', NULL, 7, false, 0, 0, 0, 0, 0, 0, 0, '{}');

INSERT INTO public.gap_check OVERRIDING SYSTEM VALUE VALUES
	(1, 1, 'change', '', '2026-12-26 14:59:44.256268+00', '2026-12-26 15:00:44.256268+00', '', true, false, false, false, false, 'done', 1, '2026-12-26 15:00:44.256268+00', 0, 0, 0, 0, 0, 0, 0, 0, '{}', '[]', '', '2026-12-26 15:15:44.298485+00', '2026-12-26 15:15:44.505957+00'),
	(2, 1, 'operator', 'admin', '2026-12-26 12:15:50.031933+00', '2026-12-26 15:00:50.070286+00', '', false, false, false, false, false, 'done', 1, '2026-12-26 15:00:50.070286+00', 7, 0, 2, 1, 3, 0, 0, 0, '{}', '[{"problem": "", "request": 5, "message_id": "evt_7", "occurred_at": "2026-12-26T13:22:32+00:00", "message_type": "charge.captured"}, {"problem": "", "request": null, "message_id": "evt_8", "occurred_at": "2026-12-26T13:23:32+00:00", "message_type": "charge.captured"}, {"problem": "", "request": null, "message_id": "evt_9", "occurred_at": "2026-12-26T13:24:32+00:00", "message_type": "charge.captured"}]', '', '2026-12-26 15:15:50.080368+00', '2026-12-26 15:15:50.344881+00');

INSERT INTO public.gap_event VALUES
	(1, 'evt_9', 'charge.captured', '2026-12-26 13:24:32+00', NULL, '', 2, true, false),
	(1, 'evt_8', 'charge.captured', '2026-12-26 13:23:32+00', NULL, '', 2, true, false),
	(1, 'evt_7', 'charge.captured', '2026-12-26 13:22:32+00', 5, '', 2, true, false);

INSERT INTO public.gap_state VALUES
	(1, '2026-12-26 12:15:50.031933+00', '2026-12-26 15:00:50.070286+00', '2026-12-26 15:15:50.310007+00', NULL, NULL, '', '2026-12-26 15:15:44.256268+00', 0, false, '', NULL, '2026-12-26 15:15:48.232523+00', false, NULL, NULL, NULL, 0);

INSERT INTO public.gap_type VALUES
	(1, 'charge.captured', true, NULL, NULL);

INSERT INTO public.goose_db_version VALUES
	(1, 0, true, '2026-12-26 15:15:41.146661'),
	(2, 1, true, '2026-12-26 15:15:41.188462'),
	(3, 2, true, '2026-12-26 15:15:41.432871'),
	(4, 3, true, '2026-12-26 15:15:41.45116'),
	(5, 4, true, '2026-12-26 15:15:41.455069'),
	(6, 5, true, '2026-12-26 15:15:41.484177'),
	(7, 6, true, '2026-12-26 15:15:41.487285'),
	(8, 7, true, '2026-12-26 15:15:41.489194'),
	(9, 8, true, '2026-12-26 15:15:41.520989'),
	(10, 9, true, '2026-12-26 15:15:41.522269'),
	(11, 10, true, '2026-12-26 15:15:41.549152'),
	(12, 11, true, '2026-12-26 15:15:41.570046'),
	(13, 13, true, '2026-12-26 15:15:41.581397'),
	(14, 15, true, '2026-12-26 15:15:41.584925'),
	(15, 16, true, '2026-12-26 15:15:41.601873'),
	(16, 17, true, '2026-12-26 15:15:41.608511'),
	(17, 18, true, '2026-12-26 15:15:41.616586'),
	(18, 19, true, '2026-12-26 15:15:41.645013'),
	(19, 21, true, '2026-12-26 15:15:41.658429'),
	(20, 22, true, '2026-12-26 15:15:41.667741'),
	(21, 25, true, '2026-12-26 15:15:41.688468'),
	(22, 27, true, '2026-12-26 15:15:41.692455'),
	(23, 28, true, '2026-12-26 15:15:41.708922'),
	(24, 29, true, '2026-12-26 15:15:41.727142'),
	(25, 30, true, '2026-12-26 15:15:41.73015'),
	(26, 31, true, '2026-12-26 15:15:41.737742'),
	(27, 32, true, '2026-12-26 15:15:41.75273'),
	(28, 33, true, '2026-12-26 15:15:41.76051'),
	(29, 34, true, '2026-12-26 15:15:41.762564'),
	(30, 35, true, '2026-12-26 15:15:41.767595'),
	(31, 36, true, '2026-12-26 15:15:41.792527'),
	(32, 37, true, '2026-12-26 15:15:41.817865'),
	(33, 38, true, '2026-12-26 15:15:41.819692'),
	(34, 39, true, '2026-12-26 15:15:41.820546'),
	(35, 40, true, '2026-12-26 15:15:41.84092'),
	(36, 41, true, '2026-12-26 15:15:41.843362'),
	(37, 42, true, '2026-12-26 15:15:41.844247'),
	(38, 43, true, '2026-12-26 15:15:41.857276'),
	(39, 44, true, '2026-12-26 15:15:41.860152'),
	(40, 45, true, '2026-12-26 15:15:41.869037'),
	(41, 46, true, '2026-12-26 15:15:41.907763'),
	(42, 47, true, '2026-12-26 15:15:41.912985'),
	(43, 48, true, '2026-12-26 15:15:41.973157');

INSERT INTO public.handler OVERRIDING SYSTEM VALUE VALUES
	(1, 'books', 'http://127.0.0.1:46785/books', '{shop}', '{*}', '{sealed:v1:test:SgKZN6wNI8Axpryyn1UoTA/Fl6+UzewTHW7IU2ZN7h61T6kDXR4M6V2Jpc0b/IpVrCk+J1WYZeIdkx+m13i0ZOhazkPhUXTpSbI/Pf2Q}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', false, '2026-12-26 15:15:44.021176+00', '2026-12-26 15:15:44.021176+00', NULL, '[{"id": "vytwby2sqm", "added_at": "2026-12-26T15:15:44.021176Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'key', 'block', 6, '', '', NULL, false, 'finance', '', ''),
	(2, 'tax', 'http://127.0.0.1:46785/tax', '{shop}', '{invoice.*}', '{sealed:v1:test:pLeJ+MMLunyyzKE8/fp7QaSFZ/gPa+qDn4VVGooN1Tx6tUGb1AzJevy1qbQtkowp5KW2aMuSqvKkY8JD1zVRbmDRJr0lp8TPAM7A1uLw}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', false, '2026-12-26 15:15:44.021176+00', '2026-12-26 15:15:44.021176+00', NULL, '[{"id": "xdw7cmlfod", "added_at": "2026-12-26T15:15:44.021176Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 6, '', '', NULL, false, 'finance', '', ''),
	(3, 'slim', 'func:(upgrade)http://127.0.0.1:46785/slim', '{shop}', '{*}', '{sealed:v1:test:N5k5qdMrPvNsL0v/9+geTf2HNNkHoRYEfY8OwLeBcOwKg7CDi9e66rcyCFriocQdBVr8BZsaHeDPYgbSp6l3WP+r3giJsNqfkmpiFFK8}', 10, '00:00:30', 36, '01:00:00', '02:00:00', '{}', false, '2026-12-26 15:15:44.327102+00', '2026-12-26 15:15:44.327102+00', NULL, '[{"id": "wxy2fxq6zd", "added_at": "2026-12-26T15:15:44.327102Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 7, '', '', NULL, false, '', '{"charge": body.data.object.id}', ''),
	(4, 'worker', 'func:(pull)', '{shop}', '{*}', '{sealed:v1:test:+lEJlr3Sq/GK2u1Vkkm2rnTEjRoi3LbNGNt2gXmohVKIhZMnPN+slNuGmFNkR2zqBcM4vZblI0W73c356wRLhLXLnjNfYVU+vc0rDKxc}', 10, '00:10:00', 36, '00:00:05', '01:00:00', '{}', false, '2026-12-26 15:15:44.423722+00', '2026-12-26 15:15:44.423722+00', NULL, '[{"id": "qgk522457z", "added_at": "2026-12-26T15:15:44.423722Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 8, '', '', NULL, true, '', '', ''),
	(5, 'oncall', 'func:(upgrade)http://127.0.0.1:46785/***', '{inboxd}', '{*}', '{sealed:v1:test:DJ/xBIilJeseIGlL26fp0zE3kiPSEZb9iMsFFYsH/2E6k/X51vs4JUUGlnRgkRN9CSzOOIyrgPEj9PBLxJkVTrXuloIjQzc15VYkEMMV}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', true, '2026-12-26 15:15:44.971147+00', '2026-12-26 15:15:44.971147+00', NULL, '[{"id": "skqusim7ux", "added_at": "2026-12-26T15:15:44.971147Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 9, '', '', 'sealed:v1:test:QRTh+4k3C4gsh5BMIMZP+Fb3dMKkJg/0D/Z0QprmoX2W4KT62dD2UoUO2O81xpDeFOBZtH/rfeDKY+bDb2j0KW3P/XeL', false, '', '', 'slack');

INSERT INTO public.handler_activity VALUES
	(1, '2026-12-26 15:15:48.212212+00', '2026-12-26 15:15:48.212212+00', NULL, '++++'),
	(3, '2026-12-26 15:15:48.212212+00', '2026-12-26 15:15:48.212212+00', '2026-12-26 15:15:48.212212+00', '+++-'),
	(4, '2026-12-26 15:15:48.212212+00', '2026-12-26 15:15:48.212212+00', NULL, '++');

INSERT INTO public.handler_poll VALUES
	(4, '2026-12-26 15:15:48.211835+00');

INSERT INTO public.health VALUES
	(0, 2, 'idle', '2026-12-26 15:15:44.297843+00', NULL, 0, NULL, '', NULL),
	(0, 1, 'healthy', '2026-12-26 15:15:54.434795+00', NULL, 0, NULL, '', NULL),
	(0, 3, 'degraded', '2026-12-26 15:15:54.434795+00', NULL, 0, NULL, '', NULL),
	(0, 4, 'healthy', '2026-12-26 15:15:54.434795+00', '2026-12-26 15:15:54.434795+00', 1, NULL, '', NULL),
	(0, 5, 'paused', '2026-12-26 15:15:54.434795+00', NULL, 0, NULL, '', NULL),
	(1, 0, 'degraded', '2026-12-26 15:15:54.434795+00', NULL, 0, NULL, '', NULL);

INSERT INTO public.inbox_key VALUES
	(1, 'evt_1', 1, '2026-12-26 15:15:47.26336+00', '\x65f675becbf8ac30462c83f3007137f2', NULL, NULL, NULL),
	(1, 'evt_2', 2, '2026-12-26 15:15:47.374882+00', '\x7df6f795253d16f5ea36313ae7bdcfb9', NULL, NULL, NULL),
	(1, 'evt_3', 3, '2026-12-26 15:15:47.453802+00', '\xccba3a9767af46d01b21c5c4410f6de6', NULL, NULL, NULL),
	(1, 'evt_4', 4, '2026-12-26 15:15:47.532112+00', '\xddc7b473fee9eb6364c63cd96e96ebed', NULL, NULL, NULL),
	(2, 'gap.found/2/1798298150080368', 6, '2026-12-26 15:15:50.325389+00', '\xb3e7c2b78e35bc324b06d4d7fe738536', NULL, NULL, NULL);

INSERT INTO public.inbox_message_20261226 VALUES
	(1, '2026-12-26 15:15:47.26336+00', 1, 'evt_1', 'charge.captured', '2026-12-26 13:16:32+00', NULL, 'ch_1', 'application/json', '\x3a7365637265743a20666e366b363437736d770d0a5374726970652d5369676e61747572653a20743d313739383239383134372c76313d633361383166373666633631636536363833643931373163353463653636623333623435333462366166613961376332376365613536313833376139636233330d0a557365722d4167656e743a205374726970652f312e300d0a', '\x7b226964223a20226576745f31222c20226f626a656374223a20226576656e74222c20226170695f76657273696f6e223a2022323032352d30332d3331222c202263726561746564223a20313739383239303939322c202274797065223a20226368617267652e6361707475726564222c202264617461223a207b226f626a656374223a207b226964223a202263685f31222c2022616d6f756e74223a203130302c2022656d61696c223a2022626f62406578616d706c652e636f6d227d7d7d', NULL),
	(3, '2026-12-26 15:15:47.453802+00', 1, 'evt_3', 'charge.captured', '2026-12-26 13:18:32+00', NULL, 'ch_3', 'application/json', '\x3a7365637265743a20666e366b363437736d770d0a5374726970652d5369676e61747572653a20743d313739383239383134372c76313d653366336432333532613932383839623661323164613465306438663466666433326535326438653236666161666531383239613864326532343930366330370d0a557365722d4167656e743a205374726970652f312e300d0a', '\x7b226964223a20226576745f33222c20226f626a656374223a20226576656e74222c20226170695f76657273696f6e223a2022323032352d30332d3331222c202263726561746564223a20313739383239313131322c202274797065223a20226368617267652e6361707475726564222c202264617461223a207b226f626a656374223a207b226964223a202263685f33222c2022616d6f756e74223a203330302c2022656d61696c223a2022626f62406578616d706c652e636f6d227d7d7d', NULL),
	(4, '2026-12-26 15:15:47.532112+00', 1, 'evt_4', 'charge.captured', '2026-12-26 13:19:32+00', NULL, 'ch_4', 'application/json', '\x3a7365637265743a20666e366b363437736d770d0a5374726970652d5369676e61747572653a20743d313739383239383134372c76313d393035356461383862663163333961616366313230363833636637356139623934376538366362316564613561656464666563313433366666376135393164650d0a557365722d4167656e743a205374726970652f312e300d0a', '\x7b226964223a20226576745f34222c20226f626a656374223a20226576656e74222c20226170695f76657273696f6e223a2022323032352d30332d3331222c202263726561746564223a20313739383239313137322c202274797065223a20226368617267652e6361707475726564222c202264617461223a207b226f626a656374223a207b226964223a202263685f34222c2022616d6f756e74223a203430302c2022656d61696c223a2022626f62406578616d706c652e636f6d227d7d7d', NULL),
	(2, '2026-12-26 15:15:47.374882+00', 1, 'evt_2', 'charge.captured', '2026-12-26 13:17:32+00', NULL, 'ch_2', '', '\x3a6572617365643a20747275650d0a3a7365637265743a20666e366b363437736d770d0a', '\x', NULL),
	(6, '2026-12-26 15:15:50.325389+00', 2, 'gap.found/2/1798298150080368', 'gap.found', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a226761702e666f756e642f322f31373938323938313530303830333638222c2274797065223a226761702e666f756e64222c226174223a22323032362d31322d32365431353a31353a35302e3332353338395a222c2274657874223a225468652070726f7669646572206c69737473206576656e74732074686174206e6576657220617272697665642061742074686520736f757263652073686f702c206265747765656e20323032362d31322d32365431323a31353a35305a20616e6420323032362d31322d32365431353a30303a35305a2e205374696c6c206d697373696e673a20322e205265667573656420616c74686f7567682074686579206172652067656e75696e652c20616c6d6f7374206365727461696e6c792062656361757365206f6620612077726f6e67207365637265743a20312e2052756e2060696e626f786420646f63746f726020746f20736565207768617420746f20646f2e222c22736f75726365223a2273686f70227d', NULL);

INSERT INTO public.leader VALUES
	(true, 'vm-12206-3dd5a0a6', 1, '2026-12-26 15:16:15.203245+00', '');

INSERT INTO public.listener VALUES
	('laptop', 1, '{shop}', '{*}', 'http://127.0.0.1:46785/local', '2026-12-26 15:15:45.214979+00', '2026-12-26 15:16:03.286986+00');

INSERT INTO public.outcome_20261226 VALUES
	(1, 1, 1, '2026-12-26 15:15:47.26336+00', '2026-12-26 15:15:47.424717+00', '2026-12-26 15:15:47.26336+00', 2, '73465e9a-cdda-43ee-82fd-f40d0af94296', 0, 1, 36, 200, '00:00:00.012965', NULL, 'DONE', 'ch_1', NULL, NULL),
	(1, 3, 1, '2026-12-26 15:15:47.26336+00', '2026-12-26 15:15:47.460872+00', '2026-12-26 15:15:47.26336+00', 1, '73465e9a-cdda-43ee-82fd-f40d0af94296', 0, 1, 36, 200, '00:00:00.01156', NULL, 'DONE', NULL, NULL, NULL),
	(2, 1, 1, '2026-12-26 15:15:47.374882+00', '2026-12-26 15:15:47.48906+00', '2026-12-26 15:15:47.374882+00', 4, '9c8e2ac1-a002-492a-a687-fcdde46748a7', 0, 1, 36, 200, '00:00:00.035833', NULL, 'DONE', 'ch_2', NULL, NULL),
	(2, 3, 1, '2026-12-26 15:15:47.374882+00', '2026-12-26 15:15:47.502352+00', '2026-12-26 15:15:47.374882+00', 3, '9c8e2ac1-a002-492a-a687-fcdde46748a7', 0, 1, 36, 200, '00:00:00.033649', NULL, 'DONE', NULL, NULL, NULL),
	(3, 3, 1, '2026-12-26 15:15:47.453802+00', '2026-12-26 15:15:47.539915+00', '2026-12-26 15:15:47.453802+00', 5, 'fe14dca0-f945-41c3-be4e-1c7a4ca41c1f', 0, 1, 36, 200, '00:00:00.010754', NULL, 'DONE', NULL, NULL, NULL),
	(3, 1, 1, '2026-12-26 15:15:47.453802+00', '2026-12-26 15:15:47.549225+00', '2026-12-26 15:15:47.453802+00', 6, 'fe14dca0-f945-41c3-be4e-1c7a4ca41c1f', 0, 1, 36, 200, '00:00:00.020775', NULL, 'DONE', 'ch_3', NULL, NULL),
	(4, 1, 1, '2026-12-26 15:15:47.532112+00', '2026-12-26 15:15:47.597141+00', '2026-12-26 15:15:47.532112+00', 8, 'bcf11d3f-bea3-494a-b264-56ec966b28b1', 0, 1, 36, 200, '00:00:00.021414', NULL, 'DONE', 'ch_4', NULL, NULL),
	(1, 4, 1, '2026-12-26 15:15:47.26336+00', '2026-12-26 15:15:47.788597+00', '2026-12-26 15:15:47.757088+00', 9, '0efee9ca-4f1e-4cd8-b359-a9f4fb28c6f3', 0, 1, 36, 0, '00:00:00.030776', NULL, 'DONE', NULL, NULL, NULL),
	(2, 4, 1, '2026-12-26 15:15:47.374882+00', '2026-12-26 15:15:47.788597+00', '2026-12-26 15:15:47.757088+00', 10, '0efee9ca-4f1e-4cd8-b359-a9f4fb28c6f3', 0, 1, 36, 0, '00:00:00.030776', NULL, 'DONE', NULL, NULL, NULL);

INSERT INTO public.quarantine VALUES
	(5, '{5}', 1, '2026-12-26 15:15:47.560469+00', 'signature_mismatch', '127.0.0.1', 'POST', '', '\x4163636570742d456e636f64696e673a206964656e746974790d0a436f6e6e656374696f6e3a20636c6f73650d0a436f6e74656e742d4c656e6774683a203139320d0a436f6e74656e742d547970653a206170706c69636174696f6e2f6a736f6e0d0a5374726970652d5369676e61747572653a202a2a2a0d0a557365722d4167656e743a205374726970652f312e300d0a', 'sealed:v1:test:EWGBr4hUyCBE5EPUpsvehJUvUaKXv0MYXQKJhy6QZJN+nYtALcY0UmB1s8CtUVsdNVRP0MldOv0MVmxTXJzxK1LTy9DQMyQ8w/akLF/N3d2oZ15r4ASqpGAZvKXDTNuyBtKTWJlbGc4uFZV3Mmw/dvF/8kzcIQC/LV+dPErWXNJ01vKJMOAxDjuBXhDS/fEVmbL2IhkpcfH1caRlDamK59TZXVxvOckX357qy9CoPvSPahfhXsx5/OYXayfK+1kdPUDHt+Z/wZOruFN2srPmu4SgMk+Bud2y5w+aTchjoizz2JzVXauG9g/HH50HeY+w6divxdFxkXL5gtP1qSzQPNG3eICh+g==', '\x7b226964223a20226576745f37222c20226f626a656374223a20226576656e74222c20226170695f76657273696f6e223a2022323032352d30332d3331222c202263726561746564223a20313739383239313335322c202274797065223a20226368617267652e6361707475726564222c202264617461223a207b226f626a656374223a207b226964223a202263685f37222c2022616d6f756e74223a203730302c2022656d61696c223a2022626f62406578616d706c652e636f6d227d7d7d', NULL, NULL, false);

INSERT INTO public.sent_body VALUES
	(1, 3, '\xe649ad5691178764eb93ea1b08283505147f508c208f470a3c5a96412292d404', 1, '2026-12-26 15:15:47.26336+00', '{1}', '\x7b22636861726765223a2263685f31227d'),
	(3, 3, '\xc7fb516bd4a44b95e71a54e22c142cc824bf555e6cdfbfdc86f7f5492a132932', 1, '2026-12-26 15:15:47.453802+00', '{5}', '\x7b22636861726765223a2263685f33227d'),
	(4, 3, '\xd0c146c2ea97991cf699af5651aaa2219e6efa9a113cf88cead3d1037bc3002f', 1, '2026-12-26 15:15:47.532112+00', '{7}', '\x7b22636861726765223a2263685f34227d');

INSERT INTO public.sequence_guard VALUES
	(true, '760');

INSERT INTO public.snapshot_version VALUES
	(true, 10, 0);

INSERT INTO public.source OVERRIDING SYSTEM VALUE VALUES
	(1, 'shop', 'stripe', '', '{}', '{sealed:v1:test:1PDejVDcc68HjwP6m+RjWRTUOma1ufvzUye2X5nDalH8t5j9WccDJvM=}', 0, true, '2026-12-26 15:15:43.295372+00', '2026-12-26 15:15:43.295372+00', NULL, '[{"id": "fn6k647smw", "added_at": "2026-12-26T15:15:43.295372Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45, 2, '', NULL, '{}', NULL, '', 'sealed:v1:test:cMTDFeG0GVRwKDM7XfTynHlajLm0tiMRI48nN6bvWdHBy7Vdv7lVGPIdJQ==', 'stripe at 127.0.0.1:46785', '{}', 'report', '{charge.*}', NULL, ''),
	(2, 'inboxd', 'inboxd', '', '{}', '{}', 0, false, '2026-12-26 15:15:44.971147+00', '2026-12-26 15:15:44.971147+00', 'infinity', '[]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45, 10, '', NULL, '{}', NULL, '', NULL, '', '{}', 'report', '{}', NULL, '');

INSERT INTO public.source_traffic VALUES
	(1, 3, '2026-12-26 15:15:00+00', 4, 1, '2026-12-26 15:15:48.232523+00');

INSERT INTO public.token OVERRIDING SYSTEM VALUE VALUES
	(1, 'admin', '\x2ff2a0cfd34ae70c6a82590a27c5a2c0be5be935bc4ca2b83b8394ac19e92033', '2026-12-26 15:15:42.525263+00', NULL, 'admin', NULL, '{*}', '{*}', NULL, NULL),
	(2, 'worker', '\x7de5d378ca112ca3e71fccd114cca86d5592cddcf40532ad4e32b621c66344bc', '2026-12-26 15:15:44.579249+00', NULL, 'pull', NULL, '{*}', '{worker}', NULL, NULL);

INSERT INTO public.traffic VALUES
	('2026-12-26 15:15:00+00', 1, 1, 0, 0, 4, 0, 0),
	('2026-12-26 15:15:00+00', 1, 3, 0, 0, 3, 1, 0),
	('2026-12-26 15:15:00+00', 1, 4, 0, 0, 2, 0, 0),
	('2026-12-26 15:15:00+00', 1, 0, 4, 1, 0, 0, 0);

SELECT pg_catalog.setval('public.audit_id_seq', 14, true);

SELECT pg_catalog.setval('public.claim_fence', 11, true);

SELECT pg_catalog.setval('public.erasure_id_seq', 2, true);

SELECT pg_catalog.setval('public.gap_check_id_seq', 2, true);

SELECT pg_catalog.setval('public.goose_db_version_id_seq', 43, true);

SELECT pg_catalog.setval('public.handler_id_seq', 5, true);

SELECT pg_catalog.setval('public.inbox_message_id', 6, true);

SELECT pg_catalog.setval('public.job_id_seq', 1, false);

SELECT pg_catalog.setval('public.source_id_seq', 2, true);

SELECT pg_catalog.setval('public.token_id_seq', 2, true);

ALTER TABLE ONLY public.audit
    ADD CONSTRAINT audit_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.breaker
    ADD CONSTRAINT breaker_pkey PRIMARY KEY (handler_id, owner);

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

ALTER TABLE ONLY public.health
    ADD CONSTRAINT health_pkey PRIMARY KEY (source_id, handler_id);

ALTER TABLE ONLY public.inbox_biz_key
    ADD CONSTRAINT inbox_biz_key_pkey PRIMARY KEY (scope, message_type, biz_key);

ALTER TABLE ONLY public.inbox_key
    ADD CONSTRAINT inbox_key_pkey PRIMARY KEY (source_id, message_id);

ALTER TABLE ONLY public.inbox_message
    ADD CONSTRAINT inbox_message_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20261226
    ADD CONSTRAINT inbox_message_20261226_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20261227
    ADD CONSTRAINT inbox_message_20261227_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20261228
    ADD CONSTRAINT inbox_message_20261228_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20261229
    ADD CONSTRAINT inbox_message_20261229_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20261230
    ADD CONSTRAINT inbox_message_20261230_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20261231
    ADD CONSTRAINT inbox_message_20261231_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270101
    ADD CONSTRAINT inbox_message_20270101_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.job_delivery
    ADD CONSTRAINT job_delivery_pkey PRIMARY KEY (id, handler_id, job_id);

ALTER TABLE ONLY public.job
    ADD CONSTRAINT job_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.job_skipped
    ADD CONSTRAINT job_skipped_pkey PRIMARY KEY (job_id, id, handler_id);

ALTER TABLE ONLY public.lane
    ADD CONSTRAINT lane_pkey PRIMARY KEY (handler_id, source_id, ordering_key);

ALTER TABLE ONLY public.last_delivered
    ADD CONSTRAINT last_delivered_pkey PRIMARY KEY (handler_id, source_id, ordering_key);

ALTER TABLE ONLY public.leader
    ADD CONSTRAINT leader_pkey PRIMARY KEY (one);

ALTER TABLE ONLY public.listener
    ADD CONSTRAINT listener_pkey PRIMARY KEY (name);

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

ALTER TABLE ONLY public.session
    ADD CONSTRAINT session_pkey PRIMARY KEY (hash);

ALTER TABLE ONLY public.snapshot_version
    ADD CONSTRAINT snapshot_version_pkey PRIMARY KEY (one);

ALTER TABLE ONLY public.source
    ADD CONSTRAINT source_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.source_traffic
    ADD CONSTRAINT source_traffic_pkey PRIMARY KEY (source_id, slot);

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

CREATE INDEX attempt_20261226_finished_at_id_idx ON public.attempt_20261226 USING btree (finished_at, id);

CREATE INDEX attempt_delivery ON ONLY public.attempt USING btree (id, handler_id);

CREATE INDEX attempt_20261226_id_handler_id_idx ON public.attempt_20261226 USING btree (id, handler_id);

CREATE INDEX attempt_20261227_finished_at_id_idx ON public.attempt_20261227 USING btree (finished_at, id);

CREATE INDEX attempt_20261227_id_handler_id_idx ON public.attempt_20261227 USING btree (id, handler_id);

CREATE INDEX attempt_20261228_finished_at_id_idx ON public.attempt_20261228 USING btree (finished_at, id);

CREATE INDEX attempt_20261228_id_handler_id_idx ON public.attempt_20261228 USING btree (id, handler_id);

CREATE INDEX attempt_20261229_finished_at_id_idx ON public.attempt_20261229 USING btree (finished_at, id);

CREATE INDEX attempt_20261229_id_handler_id_idx ON public.attempt_20261229 USING btree (id, handler_id);

CREATE INDEX attempt_20261230_finished_at_id_idx ON public.attempt_20261230 USING btree (finished_at, id);

CREATE INDEX attempt_20261230_id_handler_id_idx ON public.attempt_20261230 USING btree (id, handler_id);

CREATE INDEX attempt_20261231_finished_at_id_idx ON public.attempt_20261231 USING btree (finished_at, id);

CREATE INDEX attempt_20261231_id_handler_id_idx ON public.attempt_20261231 USING btree (id, handler_id);

CREATE INDEX attempt_20270101_finished_at_id_idx ON public.attempt_20270101 USING btree (finished_at, id);

CREATE INDEX attempt_20270101_id_handler_id_idx ON public.attempt_20270101 USING btree (id, handler_id);

CREATE INDEX audit_job ON public.audit USING btree (job_id, id) WHERE (job_id IS NOT NULL);

CREATE INDEX audit_message ON public.audit USING btree (message, id) WHERE (message IS NOT NULL);

CREATE INDEX audit_object ON public.audit USING btree (object, id);

CREATE INDEX delivery_lease ON public.delivery USING btree (lease_until) WHERE (status = 'PROCESSING'::text);

CREATE INDEX delivery_parked ON public.delivery USING btree (handler_id, id) WHERE (status = 'MANUAL_REQUIRED'::text);

CREATE INDEX delivery_ready ON public.delivery USING btree (handler_id, next_retry_time, id) WHERE (status = ANY (ARRAY['PENDING'::text, 'FAILED'::text]));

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

CREATE INDEX inbox_message_20261226_biz_key_id_idx ON public.inbox_message_20261226 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_ordering_key ON ONLY public.inbox_message USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20261226_ordering_key_id_idx ON public.inbox_message_20261226 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_source ON ONLY public.inbox_message USING btree (source_id, id);

CREATE INDEX inbox_message_20261226_source_id_id_idx ON public.inbox_message_20261226 USING btree (source_id, id);

CREATE INDEX inbox_message_20261227_biz_key_id_idx ON public.inbox_message_20261227 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20261227_ordering_key_id_idx ON public.inbox_message_20261227 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20261227_source_id_id_idx ON public.inbox_message_20261227 USING btree (source_id, id);

CREATE INDEX inbox_message_20261228_biz_key_id_idx ON public.inbox_message_20261228 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20261228_ordering_key_id_idx ON public.inbox_message_20261228 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20261228_source_id_id_idx ON public.inbox_message_20261228 USING btree (source_id, id);

CREATE INDEX inbox_message_20261229_biz_key_id_idx ON public.inbox_message_20261229 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20261229_ordering_key_id_idx ON public.inbox_message_20261229 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20261229_source_id_id_idx ON public.inbox_message_20261229 USING btree (source_id, id);

CREATE INDEX inbox_message_20261230_biz_key_id_idx ON public.inbox_message_20261230 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20261230_ordering_key_id_idx ON public.inbox_message_20261230 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20261230_source_id_id_idx ON public.inbox_message_20261230 USING btree (source_id, id);

CREATE INDEX inbox_message_20261231_biz_key_id_idx ON public.inbox_message_20261231 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20261231_ordering_key_id_idx ON public.inbox_message_20261231 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20261231_source_id_id_idx ON public.inbox_message_20261231 USING btree (source_id, id);

CREATE INDEX inbox_message_20270101_biz_key_id_idx ON public.inbox_message_20270101 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270101_ordering_key_id_idx ON public.inbox_message_20270101 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20270101_source_id_id_idx ON public.inbox_message_20270101 USING btree (source_id, id);

CREATE INDEX job_delivery_job ON public.job_delivery USING btree (job_id, id);

CREATE INDEX job_running ON public.job USING btree (id) WHERE (status = 'running'::text);

CREATE INDEX last_delivered_day ON public.last_delivered USING btree (day);

CREATE INDEX outcome_finished ON ONLY public.outcome USING btree (finished_at, id);

CREATE INDEX outcome_20261226_finished_at_id_idx ON public.outcome_20261226 USING btree (finished_at, id);

CREATE INDEX outcome_unrouted ON ONLY public.outcome USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20261226_id_finished_at_idx ON public.outcome_20261226 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_duplicate ON ONLY public.outcome USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20261226_id_finished_at_idx1 ON public.outcome_20261226 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_delivery ON ONLY public.outcome USING btree (id, handler_id);

CREATE INDEX outcome_20261226_id_handler_id_idx ON public.outcome_20261226 USING btree (id, handler_id);

CREATE INDEX outcome_20261227_finished_at_id_idx ON public.outcome_20261227 USING btree (finished_at, id);

CREATE INDEX outcome_20261227_id_finished_at_idx ON public.outcome_20261227 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20261227_id_finished_at_idx1 ON public.outcome_20261227 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20261227_id_handler_id_idx ON public.outcome_20261227 USING btree (id, handler_id);

CREATE INDEX outcome_20261228_finished_at_id_idx ON public.outcome_20261228 USING btree (finished_at, id);

CREATE INDEX outcome_20261228_id_finished_at_idx ON public.outcome_20261228 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20261228_id_finished_at_idx1 ON public.outcome_20261228 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20261228_id_handler_id_idx ON public.outcome_20261228 USING btree (id, handler_id);

CREATE INDEX outcome_20261229_finished_at_id_idx ON public.outcome_20261229 USING btree (finished_at, id);

CREATE INDEX outcome_20261229_id_finished_at_idx ON public.outcome_20261229 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20261229_id_finished_at_idx1 ON public.outcome_20261229 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20261229_id_handler_id_idx ON public.outcome_20261229 USING btree (id, handler_id);

CREATE INDEX outcome_20261230_finished_at_id_idx ON public.outcome_20261230 USING btree (finished_at, id);

CREATE INDEX outcome_20261230_id_finished_at_idx ON public.outcome_20261230 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20261230_id_finished_at_idx1 ON public.outcome_20261230 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20261230_id_handler_id_idx ON public.outcome_20261230 USING btree (id, handler_id);

CREATE INDEX outcome_20261231_finished_at_id_idx ON public.outcome_20261231 USING btree (finished_at, id);

CREATE INDEX outcome_20261231_id_finished_at_idx ON public.outcome_20261231 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20261231_id_finished_at_idx1 ON public.outcome_20261231 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20261231_id_handler_id_idx ON public.outcome_20261231 USING btree (id, handler_id);

CREATE INDEX outcome_20270101_finished_at_id_idx ON public.outcome_20270101 USING btree (finished_at, id);

CREATE INDEX outcome_20270101_id_finished_at_idx ON public.outcome_20270101 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270101_id_finished_at_idx1 ON public.outcome_20270101 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20270101_id_handler_id_idx ON public.outcome_20270101 USING btree (id, handler_id);

CREATE UNIQUE INDEX quarantine_difference ON public.quarantine USING btree (source_id, difference) WHERE (difference IS NOT NULL);

CREATE INDEX quarantine_different_from ON public.quarantine USING gin (different_from) WHERE (different_from IS NOT NULL);

CREATE INDEX quarantine_held ON public.quarantine USING btree (source_id, id) WHERE held;

CREATE INDEX quarantine_refused_for ON public.quarantine USING btree (refused_for, id);

CREATE INDEX quarantine_source ON public.quarantine USING btree (source_id, id);

CREATE UNIQUE INDEX source_name ON public.source USING btree (name) WHERE (deleted_at IS NULL);

CREATE UNIQUE INDEX source_own ON public.source USING btree (name) WHERE (deleted_at = 'infinity'::timestamp with time zone);

CREATE INDEX source_version ON public.source USING btree (version);

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20261226_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20261226_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20261227_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20261227_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20261228_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20261228_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20261229_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20261229_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20261230_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20261230_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20261231_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20261231_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270101_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270101_id_handler_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20261226_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20261226_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20261226_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20261226_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20261227_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20261227_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20261227_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20261227_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20261228_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20261228_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20261228_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20261228_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20261229_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20261229_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20261229_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20261229_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20261230_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20261230_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20261230_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20261230_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20261231_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20261231_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20261231_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20261231_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20270101_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20270101_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20270101_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20270101_source_id_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20261226_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20261226_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20261226_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20261226_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20261227_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20261227_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20261227_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20261227_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20261228_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20261228_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20261228_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20261228_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20261229_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20261229_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20261229_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20261229_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20261230_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20261230_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20261230_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20261230_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20261231_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20261231_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20261231_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20261231_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20270101_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20270101_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20270101_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20270101_id_handler_id_idx;

CREATE TRIGGER audit_insert_only BEFORE DELETE OR UPDATE OR TRUNCATE ON public.audit FOR EACH STATEMENT EXECUTE FUNCTION public.refuse_change();

CREATE TRIGGER bump AFTER INSERT OR DELETE OR UPDATE OR TRUNCATE ON public.handler FOR EACH STATEMENT EXECUTE FUNCTION public.bump_snapshot_version();

CREATE TRIGGER bump AFTER INSERT OR DELETE OR UPDATE OR TRUNCATE ON public.source FOR EACH STATEMENT EXECUTE FUNCTION public.bump_snapshot_version();

CREATE TRIGGER drop_erased_answer BEFORE INSERT ON public.attempt FOR EACH ROW WHEN (new.stale) EXECUTE FUNCTION public.drop_erased_answer();

CREATE TRIGGER hide BEFORE INSERT OR UPDATE ON public.handler FOR EACH ROW EXECUTE FUNCTION public.hide_handler();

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
