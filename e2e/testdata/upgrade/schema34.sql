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

CREATE FUNCTION public.keep_held() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
BEGIN
    RETURN NULL;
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
    IF TG_OP = 'DELETE' AND current_setting('inboxd.expiring', true) = 'on' THEN
        RETURN NULL;
    END IF;
    RAISE EXCEPTION 'table % takes new rows only', TG_TABLE_NAME USING ERRCODE = 'insufficient_privilege';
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
    response_body bytea DEFAULT '\x'::bytea NOT NULL
);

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
    response_body bytea DEFAULT '\x'::bytea NOT NULL
);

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
    response_body bytea DEFAULT '\x'::bytea NOT NULL
);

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
    reason text NOT NULL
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
    CONSTRAINT handler_backoff_base_check CHECK ((backoff_base > '00:00:00'::interval)),
    CONSTRAINT handler_backoff_factor_check CHECK (((backoff_factor >= (1)::double precision) AND (backoff_factor <= (10)::double precision))),
    CONSTRAINT handler_backoff_jitter_check CHECK (((backoff_jitter >= (0)::double precision) AND (backoff_jitter <= (1)::double precision))),
    CONSTRAINT handler_breaker_attempts_check CHECK (((breaker_attempts >= 0) AND (breaker_attempts <= 1000))),
    CONSTRAINT handler_breaker_failures_check CHECK (((breaker_failures >= 0) AND (breaker_failures <= 1000))),
    CONSTRAINT handler_breaker_pause_check CHECK ((breaker_pause >= '00:00:00'::interval)),
    CONSTRAINT handler_check CHECK ((backoff_cap >= backoff_base)),
    CONSTRAINT handler_concurrency_check CHECK (((concurrency >= 1) AND (concurrency <= 1000))),
    CONSTRAINT handler_expression_check CHECK ((char_length(expression) <= 1000)),
    CONSTRAINT handler_late_check CHECK ((late = ANY (ARRAY['ignore'::text, 'mark'::text, 'hold'::text]))),
    CONSTRAINT handler_max_age_check CHECK ((max_age >= '00:00:00'::interval)),
    CONSTRAINT handler_max_retry_count_check CHECK (((max_retry_count >= 0) AND (max_retry_count <= 100))),
    CONSTRAINT handler_name_check CHECK ((name ~ '^[a-z0-9][a-z0-9_-]{0,62}$'::text)),
    CONSTRAINT handler_ordering_check CHECK ((ordering = ANY (ARRAY['none'::text, 'key'::text]))),
    CONSTRAINT handler_rate_limit_check CHECK ((rate_limit >= (0)::double precision)),
    CONSTRAINT handler_secrets_check CHECK ((cardinality(secrets) > 0)),
    CONSTRAINT handler_timeout_check CHECK ((timeout > '00:00:00'::interval)),
    CONSTRAINT handler_when_parked_check CHECK ((when_parked = ANY (ARRAY['block'::text, 'skip'::text])))
);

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
    CONSTRAINT inbox_message_biz_key_check CHECK (((octet_length(biz_key) >= 1) AND (octet_length(biz_key) <= 512))),
    CONSTRAINT inbox_message_message_id_check CHECK (((octet_length(message_id) >= 1) AND (octet_length(message_id) <= 512))),
    CONSTRAINT inbox_message_message_type_check CHECK ((octet_length(message_type) <= 512)),
    CONSTRAINT inbox_message_ordering_key_check CHECK (((octet_length(ordering_key) >= 1) AND (octet_length(ordering_key) <= 512)))
);
ALTER TABLE ONLY public.inbox_message_20270105 ALTER COLUMN body SET COMPRESSION lz4;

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
    CONSTRAINT leader_one_check CHECK (one)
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
    problem text DEFAULT ''::text NOT NULL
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
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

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
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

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
    CONSTRAINT outcome_result_check CHECK ((result = ANY (ARRAY['DONE'::text, 'DISCARDED'::text, 'DUPLICATE'::text, 'UNROUTED'::text])))
);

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

CREATE TABLE public.queue_state (
    source_id bigint NOT NULL,
    counted_at timestamp with time zone,
    lag bigint DEFAULT 0 NOT NULL,
    oldest timestamp with time zone,
    problem text DEFAULT ''::text NOT NULL
)
WITH (fillfactor='50');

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
    CONSTRAINT source_access_check CHECK ((cardinality(access_keys) = jsonb_array_length(access_info))),
    CONSTRAINT source_answer_deadline_check CHECK ((answer_deadline >= '00:00:00'::interval)),
    CONSTRAINT source_body_limit_check CHECK ((body_limit >= 0)),
    CONSTRAINT source_check CHECK (((outcome_days = 0) OR ((message_days >= 1) AND (message_days <= outcome_days)))),
    CONSTRAINT source_check1 CHECK (((key_days = 0) OR ((outcome_days >= 1) AND (outcome_days <= key_days)))),
    CONSTRAINT source_message_days_check CHECK ((message_days >= 0)),
    CONSTRAINT source_name_check CHECK ((name ~ '^[a-z0-9][a-z0-9_-]{0,62}$'::text)),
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
    CONSTRAINT token_role_check CHECK ((role = ANY (ARRAY['read'::text, 'operate'::text, 'admin'::text]))),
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

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261226 FOR VALUES FROM ('2026-12-26 00:00:00+00') TO ('2026-12-27 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261227 FOR VALUES FROM ('2026-12-27 00:00:00+00') TO ('2026-12-28 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261228 FOR VALUES FROM ('2026-12-28 00:00:00+00') TO ('2026-12-29 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261229 FOR VALUES FROM ('2026-12-29 00:00:00+00') TO ('2026-12-30 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261230 FOR VALUES FROM ('2026-12-30 00:00:00+00') TO ('2026-12-31 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261231 FOR VALUES FROM ('2026-12-31 00:00:00+00') TO ('2027-01-01 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270101 FOR VALUES FROM ('2027-01-01 00:00:00+00') TO ('2027-01-02 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270102 FOR VALUES FROM ('2027-01-02 00:00:00+00') TO ('2027-01-03 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270103 FOR VALUES FROM ('2027-01-03 00:00:00+00') TO ('2027-01-04 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270104 FOR VALUES FROM ('2027-01-04 00:00:00+00') TO ('2027-01-05 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20270105 FOR VALUES FROM ('2027-01-05 00:00:00+00') TO ('2027-01-06 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261226 FOR VALUES FROM ('2026-12-26 00:00:00+00') TO ('2026-12-27 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261227 FOR VALUES FROM ('2026-12-27 00:00:00+00') TO ('2026-12-28 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261228 FOR VALUES FROM ('2026-12-28 00:00:00+00') TO ('2026-12-29 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261229 FOR VALUES FROM ('2026-12-29 00:00:00+00') TO ('2026-12-30 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261230 FOR VALUES FROM ('2026-12-30 00:00:00+00') TO ('2026-12-31 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261231 FOR VALUES FROM ('2026-12-31 00:00:00+00') TO ('2027-01-01 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270101 FOR VALUES FROM ('2027-01-01 00:00:00+00') TO ('2027-01-02 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270102 FOR VALUES FROM ('2027-01-02 00:00:00+00') TO ('2027-01-03 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270103 FOR VALUES FROM ('2027-01-03 00:00:00+00') TO ('2027-01-04 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270104 FOR VALUES FROM ('2027-01-04 00:00:00+00') TO ('2027-01-05 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20270105 FOR VALUES FROM ('2027-01-05 00:00:00+00') TO ('2027-01-06 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261226 FOR VALUES FROM ('2026-12-26 00:00:00+00') TO ('2026-12-27 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261227 FOR VALUES FROM ('2026-12-27 00:00:00+00') TO ('2026-12-28 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261228 FOR VALUES FROM ('2026-12-28 00:00:00+00') TO ('2026-12-29 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261229 FOR VALUES FROM ('2026-12-29 00:00:00+00') TO ('2026-12-30 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261230 FOR VALUES FROM ('2026-12-30 00:00:00+00') TO ('2026-12-31 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261231 FOR VALUES FROM ('2026-12-31 00:00:00+00') TO ('2027-01-01 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270101 FOR VALUES FROM ('2027-01-01 00:00:00+00') TO ('2027-01-02 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270102 FOR VALUES FROM ('2027-01-02 00:00:00+00') TO ('2027-01-03 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270103 FOR VALUES FROM ('2027-01-03 00:00:00+00') TO ('2027-01-04 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270104 FOR VALUES FROM ('2027-01-04 00:00:00+00') TO ('2027-01-05 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20270105 FOR VALUES FROM ('2027-01-05 00:00:00+00') TO ('2027-01-06 00:00:00+00');

INSERT INTO public.attempt_20261226 VALUES
	(1, 5, 1, '2026-12-26 03:07:19.718451+00', 2, '54b8809b-1aeb-480f-84b2-a698b3100901', 0, 0, false, 503, '00:00:00.025169', 'status', 'answered 503', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(1, 3, 1, '2026-12-26 03:07:19.720235+00', 3, '54b8809b-1aeb-480f-84b2-a698b3100901', 0, 0, false, 422, '00:00:00.025584', 'status', 'answered 422', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(1, 4, 1, '2026-12-26 03:07:19.720235+00', 6, 'a2a944f2-5e0a-43d8-842b-d768a8c82f71', 0, 0, false, 500, '00:00:00.015628', 'status', 'answered 500', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(1, 2, 1, '2026-12-26 03:07:19.759323+00', 5, 'a2a944f2-5e0a-43d8-842b-d768a8c82f71', 0, 0, false, 500, '00:00:00.008193', 'status', 'answered 500', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(3, 2, 1, '2026-12-26 03:07:20.101443+00', 12, 'f8bbf465-8b85-4f3d-bc90-3fe3aa340bbc', 0, 0, false, 500, '00:00:00.005939', 'status', 'answered 500', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(3, 3, 1, '2026-12-26 03:07:20.151211+00', 10, 'ab63e9c7-2ca2-491d-a278-294fe58b7acc', 0, 0, false, 422, '00:00:00.006223', 'status', 'answered 422', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(3, 5, 1, '2026-12-26 03:07:20.151211+00', 9, 'ab63e9c7-2ca2-491d-a278-294fe58b7acc', 0, 0, false, 503, '00:00:00.012426', 'status', 'answered 503', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(5, 2, 1, '2026-12-26 03:07:20.513533+00', 17, 'b48e3019-3019-4fff-b4ca-5f01a7843824', 0, 0, false, 500, '00:00:00.004588', 'status', 'answered 500', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(5, 4, 1, '2026-12-26 03:07:20.513533+00', 19, 'b48e3019-3019-4fff-b4ca-5f01a7843824', 0, 0, false, 500, '00:00:00.005054', 'status', 'answered 500', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(5, 3, 1, '2026-12-26 03:07:20.562994+00', 15, '51d64013-aedb-4e6b-bffb-4847f080ca09', 0, 0, false, 422, '00:00:00.003739', 'status', 'answered 422', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(12, 3, 1, '2026-12-26 03:07:22.163991+00', 23, '9a185003-480e-4f5c-b5dc-deb9afcbaa8a', 0, 0, false, 422, '00:00:00.005978', 'status', 'answered 422', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(12, 4, 1, '2026-12-26 03:07:22.209676+00', 26, '89de9897-fa17-4e99-b22a-3a22a11da26a', 0, 0, false, 500, '00:00:00.00139', 'status', 'answered 500', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(12, 2, 1, '2026-12-26 03:07:22.215124+00', 25, '89de9897-fa17-4e99-b22a-3a22a11da26a', 0, 0, false, 500, '00:00:00.0072', 'status', 'answered 500', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(5, 5, 1, '2026-12-26 03:07:30.621853+00', 42, '979f0dcb-4f74-4952-8765-36c4d239f1fe', 0, 0, false, 503, '00:00:00.010406', 'status', 'answered 503', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(3, 3, 1, '2026-12-26 03:07:31.679308+00', 44, '18b6e477-72ab-40d1-95d2-81f73e387d37', 0, 0, false, 422, '00:00:00.001826', 'status', 'answered 422', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(1, 3, 1, '2026-12-26 03:07:31.689123+00', 43, '18b6e477-72ab-40d1-95d2-81f73e387d37', 0, 0, false, 422, '00:00:00.009428', 'status', 'answered 422', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(30, 3, 1, '2026-12-26 03:07:33.951918+00', 51, '9e03ae4b-2cda-4302-aae6-5a10b6fec00b', 0, 0, false, 422, '00:00:00.006216', 'status', 'answered 422', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(30, 4, 1, '2026-12-26 03:07:33.958617+00', 54, '2121f8ea-f951-4fcf-b5a4-1e2ea8353ba4', 0, 0, false, 500, '00:00:00.000932', 'status', 'answered 500', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(30, 2, 1, '2026-12-26 03:07:33.958617+00', 53, '2121f8ea-f951-4fcf-b5a4-1e2ea8353ba4', 0, 0, false, 500, '00:00:00.006804', 'status', 'answered 500', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(12, 5, 1, '2026-12-26 03:07:41.609556+00', 56, '686968fd-2ff2-4e90-8fbc-cbfdfd5fa9d9', 0, 0, false, 503, '00:00:00.002197', 'status', 'answered 503', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d'),
	(1, 5, 1, '2026-12-26 03:07:52.690384+00', 57, 'cb868fff-5f44-47d2-89ca-fd54e0adcddd', 0, 1, false, 503, '00:00:00.002358', 'status', 'answered 503', 'vm-25327-3e7b8c34', '\x7b2273616964223a22736f227d');

INSERT INTO public.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2026-12-26 03:07:10.162563+00', 'command line as root', NULL, 'token.create', 'admin', NULL, NULL, NULL, '', '', NULL, '{"role": "admin", "sources": ["*"], "handlers": ["*"]}', NULL),
	(2, '2026-12-26 03:07:10.255554+00', 'command line as root', NULL, 'token.create', 'team', NULL, NULL, NULL, '', '', NULL, '{"role": "operate", "sources": ["shop*"], "handlers": ["books"], "expires_at": "2099-01-01T00:00:00Z"}', NULL),
	(3, '2026-12-26 03:07:10.372552+00', 'command line as root', NULL, 'token.create', 'former', NULL, NULL, NULL, '', '', NULL, '{"role": "read", "sources": ["*"], "handlers": ["*"]}', NULL),
	(4, '2026-12-26 03:07:10.458412+00', 'command line as root', NULL, 'token.revoke', 'former', NULL, NULL, NULL, '', '', NULL, NULL, NULL),
	(5, '2026-12-26 03:07:16.1577+00', 'admin', 1, 'source.create', 'shop', 1, NULL, NULL, '', '', NULL, '{"queue": "", "enabled": true, "secrets": ["*** h6fuzw2pns (new)"], "variant": "", "key_days": 0, "networks": [], "provider": "stripe", "settings": {"biz_key": {"from": "{json:data.object.id}", "types": ["payment_intent.succeeded"]}, "ordering_key": "{json:data.object.id}"}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "credentials": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(6, '2026-12-26 03:07:16.258044+00', 'admin', 1, 'source.secret.rotate', 'shop', 1, NULL, NULL, 'yearly', '', '{"queue": "", "enabled": true, "secrets": ["*** h6fuzw2pns"], "variant": "", "key_days": 0, "networks": [], "provider": "stripe", "settings": {"biz_key": {"from": "{json:data.object.id}", "types": ["payment_intent.succeeded"]}, "ordering_key": "{json:data.object.id}"}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "credentials": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', '{"queue": "", "enabled": true, "secrets": ["*** 6dcmqk4qjk (new)", "*** h6fuzw2pns until 2027-01-25T03:07:16Z"], "variant": "", "key_days": 0, "networks": [], "provider": "stripe", "settings": {"biz_key": {"from": "{json:data.object.id}", "types": ["payment_intent.succeeded"]}, "ordering_key": "{json:data.object.id}"}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "credentials": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(7, '2026-12-26 03:07:16.348934+00', 'admin', 1, 'source.create', 'shop-eu', 2, NULL, NULL, '', '', NULL, '{"queue": "", "enabled": true, "secrets": ["*** 44ozjvj65v (new)"], "variant": "", "key_days": 0, "networks": [], "provider": "stripe", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "credentials": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(8, '2026-12-26 03:07:16.448253+00', 'admin', 1, 'source.create', 'referred', 3, NULL, NULL, '', '', NULL, '{"queue": "", "enabled": false, "secrets": ["*** wfndmu7mcl (new)"], "variant": "", "key_days": 0, "networks": [], "provider": "stripe", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "credentials": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(9, '2026-12-26 03:07:16.532555+00', 'admin', 1, 'source.create', 'parcels', 4, NULL, NULL, '', '', NULL, '{"queue": "", "enabled": true, "secrets": [], "variant": "", "key_days": 0, "networks": ["127.0.0.0/8"], "provider": "none", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 100, "access_keys": ["basic carrier (new)", "path token (new)"], "credentials": [], "message_days": 0, "outcome_days": 0, "silent_after": "24h0m0s", "answer_deadline": "0s"}', NULL),
	(10, '2026-12-26 03:07:16.606429+00', 'admin', 1, 'source.create', 'code', 5, NULL, NULL, '', '', NULL, '{"queue": "", "enabled": true, "secrets": ["*** hc2fx4vwvp (new)"], "variant": "", "key_days": 7, "networks": [], "provider": "github", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "credentials": [], "message_days": 7, "outcome_days": 7, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(11, '2026-12-26 03:07:16.675406+00', 'admin', 1, 'source.create', 'gone', 6, NULL, NULL, '', '', NULL, '{"queue": "", "enabled": true, "secrets": ["*** aenjhcwjcz (new)"], "variant": "", "key_days": 0, "networks": [], "provider": "github", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "credentials": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(12, '2026-12-26 03:07:16.743802+00', 'admin', 1, 'source.create', 'stock', 7, NULL, NULL, '', '', NULL, '{"queue": "nats://127.0.0.1:45131?stream=stock", "enabled": true, "secrets": [], "variant": "", "key_days": 0, "networks": [], "provider": "queue", "settings": {"message_id": "{json:id}"}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "credentials": ["basic inboxd (new)"], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(13, '2026-12-26 03:07:16.804723+00', 'admin', 1, 'source.create', 'orders', 8, NULL, NULL, '', '', NULL, '{"queue": "", "enabled": true, "secrets": ["*** bb4g2pin2v (new)"], "variant": "", "key_days": 0, "networks": [], "provider": "outbox", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "credentials": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(14, '2026-12-26 03:07:16.881357+00', 'admin', 1, 'handler.create', 'books', NULL, 1, NULL, '', '', NULL, '{"url": "http://127.0.0.1:38979/books", "late": "mark", "paused": false, "max_age": "0s", "secrets": ["*** lo4je4qhlw (new)"], "sources": ["shop", "shop-eu", "parcels", "stock", "orders", "gone"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": ["bearer (new)"], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(25, '2026-12-26 03:07:17.636873+00', 'admin', 1, 'handler.create', 'bus', NULL, 11, NULL, '', '', NULL, '{"url": "nats://127.0.0.1:45131?subject=bus", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** 63gsxldgu6 (new)"], "sources": ["shop"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": ["basic inboxd (new)"], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(26, '2026-12-26 03:07:24.624487+00', 'admin', 1, 'source.test', 'code', 5, NULL, NULL, '', '', NULL, NULL, NULL),
	(15, '2026-12-26 03:07:16.947971+00', 'admin', 1, 'handler.secret.rotate', 'books', NULL, 1, NULL, '', '', '{"url": "http://127.0.0.1:38979/books", "late": "mark", "paused": false, "max_age": "0s", "secrets": ["*** lo4je4qhlw"], "sources": ["shop", "shop-eu", "parcels", "stock", "orders", "gone"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": ["bearer"], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', '{"url": "http://127.0.0.1:38979/books", "late": "mark", "paused": false, "max_age": "0s", "secrets": ["*** tobsqz4iv2 (new)", "*** lo4je4qhlw until 2027-01-25T03:07:16Z"], "sources": ["shop", "shop-eu", "parcels", "stock", "orders", "gone"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": ["bearer"], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(16, '2026-12-26 03:07:17.005633+00', 'admin', 1, 'handler.create', 'failing', NULL, 2, NULL, '', '', NULL, '{"url": "http://127.0.0.1:38979/failing", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** iaacofqey2 (new)"], "sources": ["shop"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 50, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(17, '2026-12-26 03:07:17.061544+00', 'admin', 1, 'handler.create', 'rejecting', NULL, 3, NULL, '', '', NULL, '{"url": "http://127.0.0.1:38979/rejecting", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** jj2yaz5qvj (new)"], "sources": ["shop"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": [422]}', NULL),
	(18, '2026-12-26 03:07:17.128396+00', 'admin', 1, 'handler.create', 'ordered', NULL, 4, NULL, '', '', NULL, '{"url": "http://127.0.0.1:38979/ordered", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** mfwvnagb6q (new)"], "sources": ["shop"], "timeout": "30s", "ordering": "key", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(19, '2026-12-26 03:07:17.178654+00', 'admin', 1, 'handler.create', 'down', NULL, 5, NULL, '', '', NULL, '{"url": "http://127.0.0.1:38979/down", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** t4bzisqvkb (new)"], "sources": ["shop"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 1, "credentials": [], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "10s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 2, "permanent_statuses": []}', NULL),
	(20, '2026-12-26 03:07:17.241583+00', 'admin', 1, 'handler.create', 'idle', NULL, 6, NULL, '', '', NULL, '{"url": "http://127.0.0.1:38979/idle", "late": "ignore", "paused": true, "max_age": "0s", "secrets": ["*** wvwdsmbqtf (new)"], "sources": ["shop", "parcels"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(21, '2026-12-26 03:07:17.300243+00', 'admin', 1, 'handler.create', 'slow', NULL, 7, NULL, '', '', NULL, '{"url": "http://127.0.0.1:38979/slow", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** ft3pfnnbyg (new)"], "sources": ["parcels"], "timeout": "2m0s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(22, '2026-12-26 03:07:17.380502+00', 'admin', 1, 'handler.create', 'refunds', NULL, 8, NULL, '', '', NULL, '{"url": "http://127.0.0.1:38979/refunds", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** 2wvrd7ekdb (new)"], "sources": ["shop"], "timeout": "30s", "ordering": "none", "expression": "body.data.object.amount > 100", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(23, '2026-12-26 03:07:17.466691+00', 'admin', 1, 'handler.create', 'former', NULL, 9, NULL, '', '', NULL, '{"url": "http://127.0.0.1:38979/former", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** famnfvto23 (new)"], "sources": ["parcels"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(24, '2026-12-26 03:07:17.541029+00', 'admin', 1, 'handler.create', 'notices', NULL, 10, NULL, '', '', NULL, '{"url": "http://127.0.0.1:38979/notices", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** vweack6o7d (new)"], "sources": ["inboxd"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(27, '2026-12-26 03:07:24.709253+00', 'admin', 1, 'source.test', 'gone', 6, NULL, NULL, '', '', NULL, NULL, NULL),
	(28, '2026-12-26 03:07:30.486416+00', 'admin', 1, 'source.delete', 'gone', 6, NULL, NULL, '', '', '{"queue": "", "enabled": true, "secrets": ["*** aenjhcwjcz"], "variant": "", "key_days": 0, "networks": [], "provider": "github", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "credentials": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL, NULL),
	(29, '2026-12-26 03:07:30.580757+00', 'admin', 1, 'handler.delete', 'former', NULL, 9, NULL, '', '', '{"url": "http://127.0.0.1:38979/former", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** famnfvto23"], "sources": ["parcels"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL, NULL),
	(30, '2026-12-26 03:07:30.680613+00', 'admin', 1, 'handler.change', 'bus', NULL, 11, NULL, '', '', '{"url": "nats://127.0.0.1:45131?subject=bus", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** 63gsxldgu6"], "sources": ["shop"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": ["basic inboxd"], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', '{"url": "nats://127.0.0.1:45131?subject=bus", "late": "ignore", "paused": true, "max_age": "0s", "secrets": ["*** 63gsxldgu6"], "sources": ["shop"], "timeout": "30s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "1h0m0s", "concurrency": 10, "credentials": ["basic inboxd"], "when_parked": "block", "backoff_base": "5s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 36, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(31, '2026-12-26 03:07:31.00299+00', 'admin', 1, 'delivery.done', '12.3', 1, 3, 12, 'booked by hand', '', '{"status": "MANUAL_REQUIRED", "claim_seq": 23, "last_error": "answered 422", "retry_count": 0}', '{"status": "DONE"}', NULL),
	(32, '2026-12-26 03:07:31.093023+00', 'admin', 1, 'delivery.discard', '5.3', 1, 3, 5, 'not ours', '', '{"status": "MANUAL_REQUIRED", "claim_seq": 15, "last_error": "answered 422", "retry_count": 0}', '{"status": "DISCARDED"}', NULL),
	(33, '2026-12-26 03:07:31.172093+00', 'admin', 1, 'job.create', '1', NULL, 3, NULL, 'once more', '', NULL, '{"action": "retry", "filter": {"status": "MANUAL_REQUIRED", "handler": "rejecting"}}', 1),
	(34, '2026-12-26 03:07:31.66512+00', 'admin', 1, 'delivery.retry', '1.3', 1, 3, 1, 'once more', '', '{"status": "MANUAL_REQUIRED", "claim_seq": 3, "last_error": "answered 422", "retry_count": 0}', '{"status": "PENDING"}', 1),
	(35, '2026-12-26 03:07:31.66512+00', 'admin', 1, 'delivery.retry', '3.3', 1, 3, 3, 'once more', '', '{"status": "MANUAL_REQUIRED", "claim_seq": 10, "last_error": "answered 422", "retry_count": 0}', '{"status": "PENDING"}', 1),
	(36, '2026-12-26 03:07:31.769734+00', 'admin', 1, 'job.create', '2', 1, 1, NULL, 'lost', '', NULL, '{"action": "replay", "filter": {"source": "shop", "status": "DONE"}, "to_handler": "books"}', 2),
	(37, '2026-12-26 03:07:32.744515+00', 'admin', 1, 'delivery.replay', '1.1', 1, 1, 1, 'lost', '', NULL, '{"status": "PENDING", "replay_no": 1}', 2),
	(38, '2026-12-26 03:07:32.744515+00', 'admin', 1, 'delivery.replay', '3.1', 1, 1, 3, 'lost', '', NULL, '{"status": "PENDING", "replay_no": 1}', 2),
	(39, '2026-12-26 03:07:32.744515+00', 'admin', 1, 'delivery.replay', '5.1', 1, 1, 5, 'lost', '', NULL, '{"status": "PENDING", "replay_no": 1}', 2),
	(40, '2026-12-26 03:07:32.744515+00', 'admin', 1, 'delivery.replay', '12.1', 1, 1, 12, 'lost', '', NULL, '{"status": "PENDING", "replay_no": 1}', 2),
	(41, '2026-12-26 03:07:32.882496+00', 'admin', 1, 'job.create', '3', 1, 2, NULL, '', '', NULL, '{"action": "replay", "filter": {"source": "shop", "status": "DONE"}, "to_handler": "failing"}', 3),
	(42, '2026-12-26 03:07:34.381815+00', 'operator@example.com', 4, 'person.sign_in', 'operator@example.com', NULL, NULL, NULL, '', '', NULL, '{"role": "operate", "sources": ["*"], "handlers": ["*"], "expires_at": "2026-12-26T15:07:34.381815Z"}', NULL),
	(43, '2026-12-26 03:07:54.497927+00', 'admin', 1, 'job.create', '4', 1, 1, NULL, '', '', NULL, '{"pace": 1, "action": "replay", "filter": {"source": "shop", "status": "DONE"}, "to_handler": "books"}', 4);

INSERT INTO public.breaker VALUES
	(5, 'vm-25327-3e7b8c34', '2026-12-26 03:07:20.603528+00', '2026-12-26 03:07:53.597211+00', 'answered 503');

INSERT INTO public.delivery VALUES
	(1, 6, 1, '2026-12-26 03:07:19.656983+00', '2026-12-26 03:07:19.656983+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL),
	(1, 4, 1, '2026-12-26 03:07:19.656983+00', '2026-12-26 04:09:07.407617+00', NULL, NULL, 6, NULL, 1, 36, 0, 'FAILED', NULL, 'ch_1', 'answered 500', 'status', 500),
	(1, 2, 1, '2026-12-26 03:07:19.656983+00', '2026-12-26 04:10:58.212515+00', NULL, NULL, 5, NULL, 1, 36, 0, 'FAILED', NULL, NULL, 'answered 500', 'status', 500),
	(3, 6, 1, '2026-12-26 03:07:20.081973+00', '2026-12-26 03:07:20.081973+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL),
	(3, 4, 1, '2026-12-26 03:07:20.081973+00', 'infinity', NULL, NULL, 0, NULL, 0, 36, 0, 'WAITING', NULL, 'ch_1', NULL, NULL, NULL),
	(3, 2, 1, '2026-12-26 03:07:20.081973+00', '2026-12-26 04:07:52.725987+00', NULL, NULL, 12, NULL, 1, 36, 0, 'FAILED', NULL, NULL, 'answered 500', 'status', 500),
	(3, 5, 1, '2026-12-26 03:07:20.081973+00', '2026-12-26 03:07:25.544028+00', NULL, NULL, 9, NULL, 1, 36, 0, 'FAILED', NULL, NULL, 'answered 503', 'status', 503),
	(5, 6, 1, '2026-12-26 03:07:20.493716+00', '2026-12-26 03:07:20.493716+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL),
	(5, 2, 1, '2026-12-26 03:07:20.493716+00', '2026-12-26 04:10:19.913908+00', NULL, NULL, 17, NULL, 1, 36, 0, 'FAILED', NULL, NULL, 'answered 500', 'status', 500),
	(5, 4, 1, '2026-12-26 03:07:20.493716+00', '2026-12-26 04:11:53.267785+00', NULL, NULL, 19, NULL, 1, 36, 0, 'FAILED', NULL, 'pi_1', 'answered 500', 'status', 500),
	(12, 6, 1, '2026-12-26 03:07:22.147022+00', '2026-12-26 03:07:22.147022+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL),
	(12, 4, 1, '2026-12-26 03:07:22.147022+00', '2026-12-26 04:13:01.191666+00', NULL, NULL, 26, NULL, 1, 36, 0, 'FAILED', NULL, 'ch_2', 'answered 500', 'status', 500),
	(12, 2, 1, '2026-12-26 03:07:22.147022+00', '2026-12-26 04:13:14.786985+00', NULL, NULL, 25, NULL, 1, 36, 0, 'FAILED', NULL, NULL, 'answered 500', 'status', 500),
	(16, 7, 4, '2026-12-26 03:07:23.761181+00', '2026-12-26 03:07:23.761181+00', '2026-12-26 03:07:23.761181+00', '2026-12-26 03:09:38.761181+00', 29, 'a7973e3d-b73c-432e-8809-776c1a947cc7', 0, 36, 0, 'PROCESSING', 'vm-25327-3e7b8c34', NULL, NULL, NULL, NULL),
	(16, 6, 4, '2026-12-26 03:07:23.761181+00', '2026-12-26 03:07:23.761181+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL),
	(17, 7, 4, '2026-12-26 03:07:24.168521+00', '2026-12-26 03:07:24.168521+00', '2026-12-26 03:07:24.168521+00', '2026-12-26 03:09:39.168521+00', 32, 'd6e2223f-2cb6-42c4-b084-014d58fc9098', 0, 36, 0, 'PROCESSING', 'vm-25327-3e7b8c34', NULL, NULL, NULL, NULL),
	(17, 6, 4, '2026-12-26 03:07:24.168521+00', '2026-12-26 03:07:24.168521+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL),
	(5, 5, 1, '2026-12-26 03:07:20.493716+00', '2026-12-26 03:07:35.986446+00', NULL, NULL, 42, NULL, 0, 36, 0, 'FAILED', NULL, NULL, 'answered 503', 'status', 503),
	(3, 3, 1, '2026-12-26 03:07:20.081973+00', 'infinity', NULL, NULL, 44, NULL, 0, 36, 0, 'MANUAL_REQUIRED', NULL, NULL, 'answered 422', 'status', 422),
	(1, 3, 1, '2026-12-26 03:07:19.656983+00', 'infinity', NULL, NULL, 43, NULL, 0, 36, 0, 'MANUAL_REQUIRED', NULL, NULL, 'answered 422', 'status', 422),
	(30, 11, 1, '2026-12-26 03:07:33.930642+00', '2026-12-26 03:07:33.930642+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL),
	(30, 6, 1, '2026-12-26 03:07:33.930642+00', '2026-12-26 03:07:33.930642+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL),
	(30, 5, 1, '2026-12-26 03:07:33.930642+00', '2026-12-26 03:07:33.930642+00', NULL, NULL, 0, NULL, 0, 36, 0, 'PENDING', NULL, NULL, NULL, NULL, NULL),
	(30, 3, 1, '2026-12-26 03:07:33.930642+00', 'infinity', NULL, NULL, 51, NULL, 0, 36, 0, 'MANUAL_REQUIRED', NULL, NULL, 'answered 422', 'status', 422),
	(30, 4, 1, '2026-12-26 03:07:33.930642+00', '2026-12-26 04:13:06.880025+00', NULL, NULL, 54, NULL, 1, 36, 0, 'FAILED', NULL, 'ch_3', 'answered 500', 'status', 500),
	(30, 2, 1, '2026-12-26 03:07:33.930642+00', '2026-12-26 04:08:57.62951+00', NULL, NULL, 53, NULL, 1, 36, 0, 'FAILED', NULL, NULL, 'answered 500', 'status', 500),
	(12, 5, 1, '2026-12-26 03:07:22.147022+00', '2026-12-26 03:07:46.84621+00', NULL, NULL, 56, NULL, 0, 36, 0, 'FAILED', NULL, NULL, 'answered 503', 'status', 503),
	(1, 5, 1, '2026-12-26 03:07:19.656983+00', '2026-12-26 03:08:03.214571+00', NULL, NULL, 57, NULL, 1, 36, 0, 'FAILED', NULL, NULL, 'answered 503', 'status', 503);

INSERT INTO public.goose_db_version VALUES
	(1, 0, true, '2026-12-26 03:07:09.872131'),
	(2, 1, true, '2026-12-26 03:07:09.890975'),
	(3, 2, true, '2026-12-26 03:07:09.988818'),
	(4, 3, true, '2026-12-26 03:07:09.993195'),
	(5, 4, true, '2026-12-26 03:07:09.995556'),
	(6, 5, true, '2026-12-26 03:07:09.999321'),
	(7, 6, true, '2026-12-26 03:07:10.001181'),
	(8, 7, true, '2026-12-26 03:07:10.0022'),
	(9, 8, true, '2026-12-26 03:07:10.008398'),
	(10, 9, true, '2026-12-26 03:07:10.009159'),
	(11, 10, true, '2026-12-26 03:07:10.013583'),
	(12, 11, true, '2026-12-26 03:07:10.018988'),
	(13, 13, true, '2026-12-26 03:07:10.021465'),
	(14, 15, true, '2026-12-26 03:07:10.023635'),
	(15, 16, true, '2026-12-26 03:07:10.02764'),
	(16, 17, true, '2026-12-26 03:07:10.028744'),
	(17, 18, true, '2026-12-26 03:07:10.029621'),
	(18, 19, true, '2026-12-26 03:07:10.034417'),
	(19, 21, true, '2026-12-26 03:07:10.038087'),
	(20, 22, true, '2026-12-26 03:07:10.038799'),
	(21, 25, true, '2026-12-26 03:07:10.040967'),
	(22, 27, true, '2026-12-26 03:07:10.042599'),
	(23, 28, true, '2026-12-26 03:07:10.046336'),
	(24, 29, true, '2026-12-26 03:07:10.054707'),
	(25, 30, true, '2026-12-26 03:07:10.056799'),
	(26, 31, true, '2026-12-26 03:07:10.058453'),
	(27, 32, true, '2026-12-26 03:07:10.065393'),
	(28, 33, true, '2026-12-26 03:07:10.069882'),
	(29, 34, true, '2026-12-26 03:07:10.070088');

INSERT INTO public.handler OVERRIDING SYSTEM VALUE VALUES
	(1, 'books', 'http://127.0.0.1:38979/books', '{shop,shop-eu,parcels,stock,orders,gone}', '{*}', '{sealed:v1:test:PmIqCVCiwOLLNOknKBiiozoVWaueRaz4QuCubsrFQpWmMlMr7vucMNqp/kdGr/nXMMKr7EtP0jT1fPXgtyzaLgxs3JiUXnNz0UwL6u18,sealed:v1:test:xHhHoOi/HcKEs2jmuggniw6EbOgVPdMOlEASwPXZ3O37fxanTQCgG52B0l+dHx2p0zSQSqc3Jlfd8MAGGK2WkwRmEhaklaSyK6JBfL4w}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', false, '2026-12-26 03:07:16.881357+00', '2026-12-26 03:07:16.947971+00', NULL, '[{"id": "tobsqz4iv2", "added_at": "2026-12-26T03:07:16.947971Z"}, {"id": "lo4je4qhlw", "added_at": "2026-12-26T03:07:16.881357Z", "not_after": "2027-01-25T03:07:16.947971Z"}]', 'sealed:v1:test:UbYsU+xiOyAFjp0sspVOha7a4glfDh3KsewsiAr0sFH3yKik7pgHX3I1LOyZs8j9ry//9A==', 'mark', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 12, ''),
	(2, 'failing', 'http://127.0.0.1:38979/failing', '{shop}', '{*}', '{sealed:v1:test:+5Je9aCcnCG9jbIW00LAb7CEaHgkkRBZQR2ZjPFt6CclxhIld0qi4pnSnP71ky6ghD9vhNmnpEYJGd0yXI5SYfu8z1MzGEJAfzfCYNO2}', 10, '00:00:30', 36, '01:00:00', '02:00:00', '{}', false, '2026-12-26 03:07:17.005633+00', '2026-12-26 03:07:17.005633+00', NULL, '[{"id": "iaacofqey2", "added_at": "2026-12-26T03:07:17.005633Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 50, 'none', 'block', 13, ''),
	(3, 'rejecting', 'http://127.0.0.1:38979/rejecting', '{shop}', '{*}', '{sealed:v1:test:eHC+6ekPrno7L28hh2+u5+qDE18EaLLhC/CYPo/teaxy3REEEMI1S5uhGBUcTtURTA9UdEeBP7AY8BTmo0onmtSmGyZYhKdy+4Ndowax}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{422}', false, '2026-12-26 03:07:17.061544+00', '2026-12-26 03:07:17.061544+00', NULL, '[{"id": "jj2yaz5qvj", "added_at": "2026-12-26T03:07:17.061544Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 14, ''),
	(4, 'ordered', 'http://127.0.0.1:38979/ordered', '{shop}', '{*}', '{sealed:v1:test:dAmV84MrX7M5Ry2iRuiw4egLFbPe0S1MeCxnu+5DSbAyA3aLziau13cLGr8fxyvIv/8NgiDN67QiiBvJKMhW5S/bOWm9cg3nz2Tkl6BS}', 10, '00:00:30', 36, '01:00:00', '02:00:00', '{}', false, '2026-12-26 03:07:17.128396+00', '2026-12-26 03:07:17.128396+00', NULL, '[{"id": "mfwvnagb6q", "added_at": "2026-12-26T03:07:17.128396Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'key', 'block', 15, ''),
	(5, 'down', 'http://127.0.0.1:38979/down', '{shop}', '{*}', '{sealed:v1:test:Q0lGoxx/BHmkevdfjNJxiB612BwrYOF/YyCTl1iEde8uSx+Ew7cPWskG88g/EuT4zKVH32lUTe3aOjVzYKelH803ef7U0yx38PVXWNOX}', 1, '00:00:30', 36, '00:00:05', '01:00:00', '{}', false, '2026-12-26 03:07:17.178654+00', '2026-12-26 03:07:17.178654+00', NULL, '[{"id": "t4bzisqvkb", "added_at": "2026-12-26T03:07:17.178654Z"}]', NULL, 'ignore', '', 2, 0, '00:00:10', 2, 0.1, '00:00:00', 0, 'none', 'block', 16, ''),
	(6, 'idle', 'http://127.0.0.1:38979/idle', '{shop,parcels}', '{*}', '{sealed:v1:test:aWIu1qPc1yZOxutwzzdLd3XjtzCwYAxGviciLD1SRj6kqK+XN9S8r7rTsmkaropReJOM7V0utMZYgYgkdDy8uSRqjQXny01L9+FYW66V}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', true, '2026-12-26 03:07:17.241583+00', '2026-12-26 03:07:17.241583+00', NULL, '[{"id": "wvwdsmbqtf", "added_at": "2026-12-26T03:07:17.241583Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 17, ''),
	(7, 'slow', 'http://127.0.0.1:38979/slow', '{parcels}', '{*}', '{sealed:v1:test:Z63j9XQOs8ymVCvldL6303Q7ZU5umvgJYVCSGRP30UoyWYuWY7Nm7lR1SJ5s/TCVvWmtItJFzJJS6rFSny6dYI36Q9Ls469ogZ1PkngV}', 10, '00:02:00', 36, '00:00:05', '01:00:00', '{}', false, '2026-12-26 03:07:17.300243+00', '2026-12-26 03:07:17.300243+00', NULL, '[{"id": "ft3pfnnbyg", "added_at": "2026-12-26T03:07:17.300243Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 18, ''),
	(8, 'refunds', 'http://127.0.0.1:38979/refunds', '{shop}', '{*}', '{sealed:v1:test:Orhi/Yv62edC2WilFRKgQJ55kevs645So4StF3q0FdnzqkDChAWZ7BoiPudw2xiZZGB0Xmz892gQ62Ka5y1d0CFgFHlNtbbGW8XLoSeO}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', false, '2026-12-26 03:07:17.380502+00', '2026-12-26 03:07:17.380502+00', NULL, '[{"id": "2wvrd7ekdb", "added_at": "2026-12-26T03:07:17.380502Z"}]', NULL, 'ignore', 'body.data.object.amount > 100', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 19, ''),
	(10, 'notices', 'http://127.0.0.1:38979/notices', '{inboxd}', '{*}', '{sealed:v1:test:ER4YgHGwBrOVHVjnl7cK98wR+1BBEZNcbOOJaVYObwJrr64eo9N8U/3gjXo8mGfd7hzxPjQJH0ZK7Degq63jUc5vlR0JTLQCpZwGVoBg}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', false, '2026-12-26 03:07:17.541029+00', '2026-12-26 03:07:17.541029+00', NULL, '[{"id": "vweack6o7d", "added_at": "2026-12-26T03:07:17.541029Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 21, ''),
	(9, 'former', 'http://127.0.0.1:38979/former', '{parcels}', '{*}', '{deleted}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', false, '2026-12-26 03:07:17.466691+00', '2026-12-26 03:07:30.580757+00', '2026-12-26 03:07:30.580757+00', '[]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 25, ''),
	(11, 'bus', 'nats://127.0.0.1:45131?subject=bus', '{shop}', '{*}', '{sealed:v1:test:ZmRqJMmg/L2nnXlKwisomXNd1EQApmPC0dsVClneRfVdLPRfF5MuLcBcxiwuRT99THLmXvBiC25iEjfdXX0T/NWqze7U2SeaxnRK3L6F}', 10, '00:00:30', 36, '00:00:05', '01:00:00', '{}', true, '2026-12-26 03:07:17.636873+00', '2026-12-26 03:07:30.680613+00', NULL, '[{"id": "63gsxldgu6", "added_at": "2026-12-26T03:07:17.636873Z"}]', 'sealed:v1:test:7vXwLYPnPtmciEQnp/7dzY8a/zDA03gmmRnbH+7xG9ozO/H4Y77mK73bEXofreTboIrqtlRZLpJLWDEH7Z97rX8wAfVLDjtjsBMV9c6xD9UmgQMFtw==', 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block', 26, '');

INSERT INTO public.handler_pace VALUES
	(2, '2026-12-26 03:07:33.860141+00', '-infinity'),
	(5, '-infinity', '2026-12-26 03:08:02.592916+00');

INSERT INTO public.inbox_biz_key VALUES
	('8', 'order.paid', 'order-1', 23, '2026-12-26 03:07:25.617492+00'),
	('1', 'payment_intent.succeeded', 'pi_1', 5, '2026-12-26 03:07:20.493716+00');

INSERT INTO public.inbox_key VALUES
	(1, 'evt_1', 1, '2026-12-26 03:07:19.656983+00', '\x2c23ae95e8b22a2935a0ee959a34c812', NULL, NULL, NULL),
	(9, 'delivery.parked/1.3/3', 2, '2026-12-26 03:07:19.720235+00', '\xabab7bf312a527abdfd68a5a4a6cd6a3', NULL, NULL, NULL),
	(1, 'evt_2', 3, '2026-12-26 03:07:20.081973+00', '\x012901f6d0fa6f4bfc38e9c8edd5a2bb', NULL, NULL, NULL),
	(9, 'delivery.parked/3.3/10', 4, '2026-12-26 03:07:20.151211+00', '\x4da4644fc4fc4e547a9bcc06d4660262', NULL, NULL, NULL),
	(9, 'delivery.parked/5.3/15', 6, '2026-12-26 03:07:20.562994+00', '\x05fb840ef3633f0c0d1bd5af0704ee40', NULL, NULL, NULL),
	(9, 'breaker.opened/5/1798254440603528', 7, '2026-12-26 03:07:20.603528+00', '\x66dced171c1f09a4b8786860e775fa21', NULL, NULL, NULL),
	(1, 'evt_4', 8, '2026-12-26 03:07:20.907611+00', '\xca06deb68ae388c8b9e6e25d4748cdd8', NULL, NULL, NULL),
	(1, 'evt_3', 5, '2026-12-26 03:07:20.493716+00', '\x05fbefa01f7cb1832b524dd5c435635b', 1, '2026-12-26 03:07:21.738172+00', NULL),
	(1, 'evt_5', 12, '2026-12-26 03:07:22.147022+00', '\x842de4afdd02745c14055e3fba63e1d0', NULL, NULL, NULL),
	(9, 'delivery.parked/12.3/23', 13, '2026-12-26 03:07:22.163991+00', '\xdfed5c1a663e84f818b76ff0aad58ed5', NULL, NULL, NULL),
	(4, 'body:6d1f053489b33556217c3c6ec860cccf0fe86796e72162a4ea0bcbfe04ec0505', 16, '2026-12-26 03:07:23.761181+00', '\x6d1f053489b33556217c3c6ec860cccf', NULL, NULL, NULL),
	(4, 'body:4c73750779898bd2cce93988207d83ffebeca763e66c2edc6e937afcaf25c86b', 17, '2026-12-26 03:07:24.168521+00', '\x4c73750779898bd2cce93988207d83ff', NULL, NULL, NULL),
	(5, 'CHH5Z7HPFYPGEYOPVPUFFCCBSG', 18, '2026-12-26 03:07:24.62591+00', '\x14e8bd29d426bd0854a40557525ce866', NULL, NULL, NULL),
	(6, 'QSUXREEPGVJ2BMI44IVDLJMKOM', 19, '2026-12-26 03:07:24.712024+00', '\x14e8bd29d426bd0854a40557525ce866', NULL, NULL, NULL),
	(7, 'stock-1', 20, '2026-12-26 03:07:24.733522+00', '\x54563dfc6be56b82549dcefb196293b2', NULL, NULL, NULL),
	(8, '2d72a865-4993-4654-b011-0e1256908151', 23, '2026-12-26 03:07:25.617492+00', '\x2bfd14f43d17fc7cea24e0917a8879b4', NULL, NULL, NULL),
	(8, 'd4d61897-593c-4f8e-b02a-89d22404d953', 24, '2026-12-26 03:07:25.617492+00', '\x363379742f80b51bdb9206579af77549', NULL, NULL, NULL),
	(9, 'source.refusing/2/2026-12-26T03:07:16.348934Z', 25, '2026-12-26 03:07:27.612416+00', '\x235954e2e17be3f4511527a5d25b729e', NULL, NULL, NULL),
	(9, 'outbox.parked/8/2026-12-26T03:07:25.42309Z', 26, '2026-12-26 03:07:29.845683+00', '\x1ea19189a4ec560fe19b18a1b928dd22', NULL, NULL, NULL),
	(9, 'queue.held/7/21', 27, '2026-12-26 03:07:30.045146+00', '\x3a1382bc19cf2034a79a36e6bd344e75', NULL, NULL, NULL),
	(9, 'delivery.parked/3.3/44', 28, '2026-12-26 03:07:31.679308+00', '\xfea15900f746f4453a6ea9a3d9be1a9d', NULL, NULL, NULL),
	(9, 'delivery.parked/1.3/43', 29, '2026-12-26 03:07:31.689123+00', '\xfc44169e4c79096c86b01e18184be3d4', NULL, NULL, NULL),
	(1, 'evt_6', 30, '2026-12-26 03:07:33.930642+00', '\x90bfb5079027d57c6457faebfe9366e0', NULL, NULL, NULL),
	(9, 'delivery.parked/30.3/51', 31, '2026-12-26 03:07:33.951918+00', '\x7ee49ed530e04c162f32877232b34637', NULL, NULL, NULL);

INSERT INTO public.inbox_message_20261226 VALUES
	(1, '2026-12-26 03:07:19.656983+00', 1, 'evt_1', 'charge.captured', '2025-12-21 06:53:20+00', NULL, 'ch_1', 'application/json', '\x3a6661696c65643a2038206e6f2073756368206b65793a20616d6f756e740d0a3a7365637265743a203664636d716b34716a6b0d0a5374726970652d5369676e61747572653a20743d313739383235343433392c76313d643563383235623432636566643366346462306638653936313763313530316635303262616532316166323161613265656162636230393066313962356130350d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b226964223a20226576745f31222c20226f626a656374223a20226576656e74222c202263726561746564223a20313736363330303030302c202274797065223a20226368617267652e6361707475726564222c202264617461223a207b226f626a656374223a207b226964223a202263685f31227d7d7d', NULL),
	(2, '2026-12-26 03:07:19.720235+00', 9, 'delivery.parked/1.3/3', 'delivery.parked', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a2264656c69766572792e7061726b65642f312e332f33222c2274797065223a2264656c69766572792e7061726b6564222c226174223a22323032362d31322d32365430333a30373a31392e3732303233355a222c2274657874223a22412064656c697665727920746f2072656a656374696e6720776169747320666f72206120706572736f6e3a20616e73776572656420343232222c2268616e646c6572223a2272656a656374696e67222c2264656c69766572696573223a5b22312e33225d7d', NULL),
	(3, '2026-12-26 03:07:20.081973+00', 1, 'evt_2', 'charge.succeeded', '2025-12-20 03:06:40+00', NULL, 'ch_1', 'application/json', '\x3a7365637265743a20683666757a7732706e730d0a5374726970652d5369676e61747572653a20743d313739383235343434302c76313d323738633930643636353063303763373737663233316564333634663330623132616139646634623861336264353937366165333838626565333366663131380d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b226964223a20226576745f32222c20226f626a656374223a20226576656e74222c202263726561746564223a20313736363230303030302c202274797065223a20226368617267652e737563636565646564222c202264617461223a207b226f626a656374223a207b226964223a202263685f31222c2022616d6f756e74223a203530307d7d7d', NULL),
	(4, '2026-12-26 03:07:20.151211+00', 9, 'delivery.parked/3.3/10', 'delivery.parked', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a2264656c69766572792e7061726b65642f332e332f3130222c2274797065223a2264656c69766572792e7061726b6564222c226174223a22323032362d31322d32365430333a30373a32302e3135313231315a222c2274657874223a22412064656c697665727920746f2072656a656374696e6720776169747320666f72206120706572736f6e3a20616e73776572656420343232222c2268616e646c6572223a2272656a656374696e67222c2264656c69766572696573223a5b22332e33225d7d', NULL),
	(5, '2026-12-26 03:07:20.493716+00', 1, 'evt_3', 'payment_intent.succeeded', '2025-12-21 06:53:20+00', 'pi_1', 'pi_1', 'application/json', '\x3a6661696c65643a2038206e6f2073756368206b65793a20616d6f756e740d0a3a7365637265743a203664636d716b34716a6b0d0a5374726970652d5369676e61747572653a20743d313739383235343434302c76313d393631613532323236373835373937383934313831303236326563346133393538656561653839383863613137666437613836633231613835363734636337310d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b226964223a20226576745f33222c20226f626a656374223a20226576656e74222c202263726561746564223a20313736363330303030302c202274797065223a20227061796d656e745f696e74656e742e737563636565646564222c202264617461223a207b226f626a656374223a207b226964223a202270695f31227d7d7d', NULL),
	(6, '2026-12-26 03:07:20.562994+00', 9, 'delivery.parked/5.3/15', 'delivery.parked', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a2264656c69766572792e7061726b65642f352e332f3135222c2274797065223a2264656c69766572792e7061726b6564222c226174223a22323032362d31322d32365430333a30373a32302e3536323939345a222c2274657874223a22412064656c697665727920746f2072656a656374696e6720776169747320666f72206120706572736f6e3a20616e73776572656420343232222c2268616e646c6572223a2272656a656374696e67222c2264656c69766572696573223a5b22352e33225d7d', NULL),
	(7, '2026-12-26 03:07:20.603528+00', 9, 'breaker.opened/5/1798254440603528', 'breaker.opened', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a22627265616b65722e6f70656e65642f352f31373938323534343430363033353238222c2274797065223a22627265616b65722e6f70656e6564222c226174223a22323032362d31322d32365430333a30373a32302e3630333532385a222c2274657874223a22646f776e206661696c732c20736f20697473206d6573736167657320776169742c2062757420666f72206120747269616c206e6f7720616e64207468656e3a20616e73776572656420353033222c2268616e646c6572223a22646f776e227d', NULL),
	(8, '2026-12-26 03:07:20.907611+00', 1, 'evt_4', 'payment_intent.succeeded', '2025-12-21 06:53:20+00', 'pi_1', 'pi_1', 'application/json', '\x3a6661696c65643a2038206e6f2073756368206b65793a20616d6f756e740d0a3a7365637265743a203664636d716b34716a6b0d0a5374726970652d5369676e61747572653a20743d313739383235343434302c76313d386530656166316237623336313233633563393064656362323065333239646661666164663335393263336236656632663064323434626661633766373636360d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b226964223a20226576745f34222c20226f626a656374223a20226576656e74222c202263726561746564223a20313736363330303030302c202274797065223a20227061796d656e745f696e74656e742e737563636565646564222c202264617461223a207b226f626a656374223a207b226964223a202270695f31227d7d7d', NULL),
	(12, '2026-12-26 03:07:22.147022+00', 1, 'evt_5', 'charge.refunded', '2025-12-21 06:53:20+00', NULL, 'ch_2', 'application/json', '\x3a6661696c65643a2038206e6f2073756368206b65793a20616d6f756e740d0a3a7365637265743a203664636d716b34716a6b0d0a5374726970652d5369676e61747572653a20743d313739383235343434322c76313d666461393064383334313536323432313131343861373131373334643564323163623636643564663635326633376630326263326562353535633162376237390d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b226964223a20226576745f35222c20226f626a656374223a20226576656e74222c202263726561746564223a20313736363330303030302c202274797065223a20226368617267652e726566756e646564222c202264617461223a207b226f626a656374223a207b226964223a202263685f32227d7d7d', NULL),
	(13, '2026-12-26 03:07:22.163991+00', 9, 'delivery.parked/12.3/23', 'delivery.parked', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a2264656c69766572792e7061726b65642f31322e332f3233222c2274797065223a2264656c69766572792e7061726b6564222c226174223a22323032362d31322d32365430333a30373a32322e3136333939315a222c2274657874223a22412064656c697665727920746f2072656a656374696e6720776169747320666f72206120706572736f6e3a20616e73776572656420343232222c2268616e646c6572223a2272656a656374696e67222c2264656c69766572696573223a5b2231322e33225d7d', NULL),
	(16, '2026-12-26 03:07:23.761181+00', 4, 'body:6d1f053489b33556217c3c6ec860cccf0fe86796e72162a4ea0bcbfe04ec0505', '', NULL, NULL, NULL, 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b2270617263656c223a317d', NULL),
	(17, '2026-12-26 03:07:24.168521+00', 4, 'body:4c73750779898bd2cce93988207d83ffebeca763e66c2edc6e937afcaf25c86b', '', NULL, NULL, NULL, 'application/octet-stream', '\x3a646572697665643a206d6573736167655f69640d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x00ff2062696e617279', NULL),
	(18, '2026-12-26 03:07:24.62591+00', 5, 'CHH5Z7HPFYPGEYOPVPUFFCCBSG', 'issues', NULL, NULL, '1296269', 'application/json', '\x3a7365637265743a20686332667834767776700d0a557365722d4167656e743a20696e626f78642d746573740d0a582d4769746875622d44656c69766572793a20434848355a3748504659504745594f50565055464643434253470d0a582d4769746875622d4576656e743a206973737565730d0a582d4875622d5369676e61747572652d3235363a207368613235363d653861326232303162393831323538393937376234323833303631343166353061663464613734643263653534386234633334303566643166306562333234340d0a', '\x7b22616374696f6e223a20226f70656e6564222c20226973737565223a207b226964223a20312c20226e756d626572223a20313030312c20227469746c65223a20225468652074696c6c206973206f70656e222c20227374617465223a20226f70656e222c2022757064617465645f6174223a2022323032362d31322d32365430333a30373a32345a227d2c0a20227265706f7369746f7279223a207b226964223a20313239363236392c202266756c6c5f6e616d65223a202273686f702f73616d706c65222c202270726976617465223a20747275657d2c202273656e646572223a207b226964223a20312c20226c6f67696e223a2022616461227d7d', NULL),
	(19, '2026-12-26 03:07:24.712024+00', 6, 'QSUXREEPGVJ2BMI44IVDLJMKOM', 'issues', NULL, NULL, '1296269', 'application/json', '\x3a7365637265743a2061656e6a6863776a637a0d0a557365722d4167656e743a20696e626f78642d746573740d0a582d4769746875622d44656c69766572793a20515355585245455047564a32424d4934344956444c4a4d4b4f4d0d0a582d4769746875622d4576656e743a206973737565730d0a582d4875622d5369676e61747572652d3235363a207368613235363d353231633034626135336266373237336563323766353161386637353236623464306235363838623464373865366635313335353639353233303864623938640d0a', '\x7b22616374696f6e223a20226f70656e6564222c20226973737565223a207b226964223a20312c20226e756d626572223a20313030312c20227469746c65223a20225468652074696c6c206973206f70656e222c20227374617465223a20226f70656e222c2022757064617465645f6174223a2022323032362d31322d32365430333a30373a32345a227d2c0a20227265706f7369746f7279223a207b226964223a20313239363236392c202266756c6c5f6e616d65223a202273686f702f73616d706c65222c202270726976617465223a20747275657d2c202273656e646572223a207b226964223a20312c20226c6f67696e223a2022616461227d7d', NULL),
	(20, '2026-12-26 03:07:24.733522+00', 7, 'stock-1', '', NULL, NULL, 'stock', '', '\x4d6573736167652d49643a2073746f636b2f323032362d31322d32365430333a30373a31352e3437373135323638325a2f310d0a4f72646572696e672d4b65793a2073746f636b0d0a51756575652d506f736974696f6e3a2073746f636b2f323032362d31322d32365430333a30373a31352e3437373135323638325a2f310d0a526f7574696e672d4b65793a2073746f636b0d0a', '\x7b226964223a2273746f636b2d31227d', NULL),
	(23, '2026-12-26 03:07:25.617492+00', 8, '2d72a865-4993-4654-b011-0e1256908151', 'order.paid', '2026-12-26 03:07:25.422326+00', 'order-1', 'order-1', 'application/json', '\x', '\x7b226e223a317d', NULL),
	(24, '2026-12-26 03:07:25.617492+00', 8, 'd4d61897-593c-4f8e-b02a-89d22404d953', 'order.sent', '2026-12-26 03:07:25.423073+00', NULL, 'order-1', 'application/json', '\x', '\x7b226e223a327d', NULL),
	(25, '2026-12-26 03:07:27.612416+00', 9, 'source.refusing/2/2026-12-26T03:07:16.348934Z', 'source.refusing', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a22736f757263652e7265667573696e672f322f323032362d31322d32365430333a30373a31362e3334383933345a222c2274797065223a22736f757263652e7265667573696e67222c226174223a22323032362d31322d32365430333a30373a32372e3631323431365a222c2274657874223a2273686f702d657520726566757365732077686174206974732070726f76696465722073656e647320287369676e61747572655f6d69736d61746368293a20746865207365637265742069736e277420746865206f6e652074686174207468652070726f7669646572207369676e7320776974682c206f7220612070726f787920686173206368616e6765642074686520726571756573742e2060696e626f78642071756172616e74696e6520676574203134602073686f77732074686520726571756573743b2060696e626f78642071756172616e74696e6520766572696679202d2d736f757263652073686f702d6575602074616b657320697420696e206f6e63652074686174206973206d656e6465642e222c22736f75726365223a2273686f702d6575227d', NULL),
	(26, '2026-12-26 03:07:29.845683+00', 9, 'outbox.parked/8/2026-12-26T03:07:25.42309Z', 'outbox.parked', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a226f7574626f782e7061726b65642f382f323032362d31322d32365430333a30373a32352e34323330395a222c2274797065223a226f7574626f782e7061726b6564222c226174223a22323032362d31322d32365430333a30373a32392e3834353638335a222c2274657874223a224576656e7473206f6620746865206f7574626f78206f66206f7264657273207761697420666f72206120706572736f6e3a20696e626f786420736f7572636573207461736b73206c697374206f72646572732073686f7773207468656d2e222c22736f75726365223a226f7264657273227d', NULL),
	(27, '2026-12-26 03:07:30.045146+00', 9, 'queue.held/7/21', 'queue.held', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a2271756575652e68656c642f372f3231222c2274797065223a2271756575652e68656c64222c226174223a22323032362d31322d32365430333a30373a33302e3034353134365a222c2274657874223a22546865207175657565206f662073746f636b20686164206d6573736167657320746861742063616e277420626520726561642e204e6f626f64792073656e6473207468656d20616761696e2c20736f2074686579207761697420666f72206120706572736f6e3a20696e626f78642071756172616e74696e65206c697374202d2d68656c64202d2d736f757263652073746f636b2073686f7773207468656d2e222c22736f75726365223a2273746f636b227d', NULL),
	(28, '2026-12-26 03:07:31.679308+00', 9, 'delivery.parked/3.3/44', 'delivery.parked', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a2264656c69766572792e7061726b65642f332e332f3434222c2274797065223a2264656c69766572792e7061726b6564222c226174223a22323032362d31322d32365430333a30373a33312e3637393330385a222c2274657874223a22412064656c697665727920746f2072656a656374696e6720776169747320666f72206120706572736f6e3a20616e73776572656420343232222c2268616e646c6572223a2272656a656374696e67222c2264656c69766572696573223a5b22332e33225d7d', NULL),
	(29, '2026-12-26 03:07:31.689123+00', 9, 'delivery.parked/1.3/43', 'delivery.parked', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a2264656c69766572792e7061726b65642f312e332f3433222c2274797065223a2264656c69766572792e7061726b6564222c226174223a22323032362d31322d32365430333a30373a33312e3638393132335a222c2274657874223a22412064656c697665727920746f2072656a656374696e6720776169747320666f72206120706572736f6e3a20616e73776572656420343232222c2268616e646c6572223a2272656a656374696e67222c2264656c69766572696573223a5b22312e33225d7d', NULL),
	(30, '2026-12-26 03:07:33.930642+00', 1, 'evt_6', 'charge.captured', '2025-12-21 06:53:20+00', NULL, 'ch_3', 'application/json', '\x3a6661696c65643a2038206e6f2073756368206b65793a20616d6f756e740d0a3a7365637265743a203664636d716b34716a6b0d0a5374726970652d5369676e61747572653a20743d313739383235343435332c76313d383265623361343036323131356433323034373530643061303238303661393230613431376439366339316632386233303662313561636565303161306464330d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b226964223a20226576745f36222c20226f626a656374223a20226576656e74222c202263726561746564223a20313736363330303030302c202274797065223a20226368617267652e6361707475726564222c202264617461223a207b226f626a656374223a207b226964223a202263685f33227d7d7d', NULL),
	(31, '2026-12-26 03:07:33.951918+00', 9, 'delivery.parked/30.3/51', 'delivery.parked', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a2264656c69766572792e7061726b65642f33302e332f3531222c2274797065223a2264656c69766572792e7061726b6564222c226174223a22323032362d31322d32365430333a30373a33332e3935313931385a222c2274657874223a22412064656c697665727920746f2072656a656374696e6720776169747320666f72206120706572736f6e3a20616e73776572656420343232222c2268616e646c6572223a2272656a656374696e67222c2264656c69766572696573223a5b2233302e33225d7d', NULL);

INSERT INTO public.job OVERRIDING SYSTEM VALUE VALUES
	(1, 'retry', '{"To": "0001-01-01T00:00:00Z", "From": "0001-01-01T00:00:00Z", "BizKey": "", "Status": "MANUAL_REQUIRED", "Within": null, "SourceID": 0, "HandlerID": 3, "MessageID": "", "ErrorClass": "", "MessageType": "", "OldestFirst": true, "OrderingKey": "", "ResponseStatus": 0}', NULL, 0, 'admin', 1, 'once more', '', 'done', '', '2026-12-26 03:07:31.172093+00', '2026-12-26 03:07:31.66512+00', '2026-12-26 03:07:31.66512+00', '2026-12-26 03:07:31.66512+00', 42, 28, 1, 0, 2, 2, 0),
	(2, 'replay', '{"To": "0001-01-01T00:00:00Z", "From": "0001-01-01T00:00:00Z", "BizKey": "", "Status": "DONE", "Within": null, "SourceID": 1, "HandlerID": 0, "MessageID": "", "ErrorClass": "", "MessageType": "", "OldestFirst": true, "OrderingKey": "", "ResponseStatus": 0}', 1, 0, 'admin', 1, 'lost', '', 'done', '', '2026-12-26 03:07:31.769734+00', '2026-12-26 03:07:32.744515+00', '2026-12-26 03:07:32.744515+00', '2026-12-26 03:07:32.744515+00', 44, 30, 1, 0, 4, 4, 0),
	(3, 'replay', '{"To": "0001-01-01T00:00:00Z", "From": "0001-01-01T00:00:00Z", "BizKey": "", "Status": "DONE", "Within": null, "SourceID": 1, "HandlerID": 0, "MessageID": "", "ErrorClass": "", "MessageType": "", "OldestFirst": true, "OrderingKey": "", "ResponseStatus": 0}', 2, 0, 'admin', 1, '', '', 'done', '', '2026-12-26 03:07:32.882496+00', '2026-12-26 03:07:33.837375+00', '2026-12-26 03:07:33.837375+00', '2026-12-26 03:07:33.837375+00', 50, 30, 1, 0, 0, 0, 0),
	(4, 'replay', '{"To": "0001-01-01T00:00:00Z", "From": "0001-01-01T00:00:00Z", "BizKey": "", "Status": "DONE", "Within": null, "SourceID": 1, "HandlerID": 0, "MessageID": "", "ErrorClass": "", "MessageType": "", "OldestFirst": true, "OrderingKey": "", "ResponseStatus": 0}', 1, 1, 'admin', 1, '', '', 'running', '', '2026-12-26 03:07:54.497927+00', '2026-12-26 03:07:54.497927+00', NULL, '2026-12-26 03:07:54.497927+00', 57, 32, 1, 0, 0, 0, 0);

INSERT INTO public.job_delivery VALUES
	(1, 3, 1, '2026-12-26 03:07:31.66512+00', 3, 0),
	(3, 3, 1, '2026-12-26 03:07:31.66512+00', 10, 0),
	(1, 1, 2, '2026-12-26 03:07:32.744515+00', 4, 1),
	(3, 1, 2, '2026-12-26 03:07:32.744515+00', 11, 1),
	(5, 1, 2, '2026-12-26 03:07:32.744515+00', 16, 1),
	(12, 1, 2, '2026-12-26 03:07:32.744515+00', 24, 1);

INSERT INTO public.lane VALUES
	(4, 'ch_1', 1, 1, 2),
	(4, 'pi_1', 1, 5, 6),
	(4, 'ch_2', 1, 12, 13),
	(4, 'ch_3', 1, 30, 31);

INSERT INTO public.last_delivered VALUES
	(1, 1, 'ch_1', '2025-12-21 06:53:20+00', 1, '2026-12-26'),
	(1, 1, 'pi_1', '2025-12-21 06:53:20+00', 5, '2026-12-26'),
	(1, 1, 'ch_2', '2025-12-21 06:53:20+00', 12, '2026-12-26'),
	(1, 8, 'order-1', '2026-12-26 03:07:25.423073+00', 24, '2026-12-26'),
	(1, 1, 'ch_3', '2025-12-21 06:53:20+00', 30, '2026-12-26');

INSERT INTO public.leader VALUES
	(true, 'vm-25327-3e7b8c34', 1, '2026-12-26 03:08:03.595007+00');

INSERT INTO public.outbox_state VALUES
	(8, '2026-12-26 03:07:52.873509+00', 0, false, '9999-12-30 00:00:00+00', 1, false, '2026-12-26 03:07:25.42309+00', '');

INSERT INTO public.outcome_20261226 VALUES
	(1, 11, 1, '2026-12-26 03:07:19.656983+00', '2026-12-26 03:07:19.695743+00', '2026-12-26 03:07:19.656983+00', 1, '54b8809b-1aeb-480f-84b2-a698b3100901', 0, 1, 36, 0, '00:00:00.008854', NULL, 'DONE', NULL, NULL, NULL),
	(1, 1, 1, '2026-12-26 03:07:19.656983+00', '2026-12-26 03:07:19.720235+00', '2026-12-26 03:07:19.656983+00', 4, '54b8809b-1aeb-480f-84b2-a698b3100901', 0, 1, 36, 200, '00:00:00.02531', NULL, 'DONE', NULL, NULL, NULL),
	(3, 11, 1, '2026-12-26 03:07:20.081973+00', '2026-12-26 03:07:20.10532+00', '2026-12-26 03:07:20.081973+00', 7, 'ab63e9c7-2ca2-491d-a278-294fe58b7acc', 0, 1, 36, 0, '00:00:00.006011', NULL, 'DONE', NULL, NULL, NULL),
	(2, 10, 9, '2026-12-26 03:07:19.720235+00', '2026-12-26 03:07:20.151292+00', '2026-12-26 03:07:20.088937+00', 13, 'f8bbf465-8b85-4f3d-bc90-3fe3aa340bbc', 0, 1, 36, 200, '00:00:00.006731', NULL, 'DONE', NULL, NULL, NULL),
	(3, 8, 1, '2026-12-26 03:07:20.081973+00', '2026-12-26 03:07:20.151211+00', '2026-12-26 03:07:20.081973+00', 8, 'ab63e9c7-2ca2-491d-a278-294fe58b7acc', 0, 1, 36, 200, '00:00:00.012567', NULL, 'DONE', NULL, NULL, NULL),
	(3, 1, 1, '2026-12-26 03:07:20.081973+00', '2026-12-26 03:07:20.151211+00', '2026-12-26 03:07:20.081973+00', 11, 'ab63e9c7-2ca2-491d-a278-294fe58b7acc', 0, 1, 36, 200, '00:00:00.010557', NULL, 'DONE', NULL, NULL, 1),
	(4, 10, 9, '2026-12-26 03:07:20.151211+00', '2026-12-26 03:07:20.512892+00', '2026-12-26 03:07:20.506275+00', 18, 'b48e3019-3019-4fff-b4ca-5f01a7843824', 0, 1, 36, 200, '00:00:00.004255', NULL, 'DONE', NULL, NULL, NULL),
	(5, 1, 1, '2026-12-26 03:07:20.493716+00', '2026-12-26 03:07:20.524533+00', '2026-12-26 03:07:20.493716+00', 16, '51d64013-aedb-4e6b-bffb-4847f080ca09', 0, 1, 36, 200, '00:00:00.004007', NULL, 'DONE', NULL, NULL, NULL),
	(5, 11, 1, '2026-12-26 03:07:20.493716+00', '2026-12-26 03:07:20.571758+00', '2026-12-26 03:07:20.493716+00', 14, '51d64013-aedb-4e6b-bffb-4847f080ca09', 0, 1, 36, 0, '00:00:00.004442', NULL, 'DONE', NULL, NULL, NULL),
	(8, NULL, 1, '2026-12-26 03:07:20.907611+00', '2026-12-26 03:07:20.907611+00', NULL, 0, NULL, 0, 0, 0, 0, NULL, 5, 'DUPLICATE', NULL, NULL, NULL),
	(7, 10, 9, '2026-12-26 03:07:20.603528+00', '2026-12-26 03:07:20.927564+00', '2026-12-26 03:07:20.920591+00', 21, '0f04b1c9-1d3a-4b8a-bcd2-a91fea9076a3', 0, 1, 36, 200, '00:00:00.002363', NULL, 'DONE', NULL, NULL, NULL),
	(6, 10, 9, '2026-12-26 03:07:20.562994+00', '2026-12-26 03:07:20.936534+00', '2026-12-26 03:07:20.920591+00', 20, '0f04b1c9-1d3a-4b8a-bcd2-a91fea9076a3', 0, 1, 36, 200, '00:00:00.007116', NULL, 'DONE', NULL, NULL, NULL),
	(12, 11, 1, '2026-12-26 03:07:22.147022+00', '2026-12-26 03:07:22.157526+00', '2026-12-26 03:07:22.147022+00', 22, '9a185003-480e-4f5c-b5dc-deb9afcbaa8a', 0, 1, 36, 0, '00:00:00.001673', NULL, 'DONE', NULL, NULL, NULL),
	(12, 1, 1, '2026-12-26 03:07:22.147022+00', '2026-12-26 03:07:22.158549+00', '2026-12-26 03:07:22.147022+00', 24, '9a185003-480e-4f5c-b5dc-deb9afcbaa8a', 0, 1, 36, 200, '00:00:00.003222', NULL, 'DONE', NULL, NULL, NULL),
	(13, 10, 9, '2026-12-26 03:07:22.163991+00', '2026-12-26 03:07:23.198862+00', '2026-12-26 03:07:23.17524+00', 27, 'c6e2fe4f-6c0e-4f55-be7c-77c086e349a3', 0, 1, 36, 200, '00:00:00.015302', NULL, 'DONE', NULL, NULL, NULL),
	(16, 1, 4, '2026-12-26 03:07:23.761181+00', '2026-12-26 03:07:23.765762+00', '2026-12-26 03:07:23.761181+00', 30, 'a7973e3d-b73c-432e-8809-776c1a947cc7', 0, 1, 36, 200, '00:00:00.002404', NULL, 'DONE', NULL, NULL, NULL),
	(16, 9, 4, '2026-12-26 03:07:23.761181+00', '2026-12-26 03:07:23.770082+00', '2026-12-26 03:07:23.761181+00', 28, 'a7973e3d-b73c-432e-8809-776c1a947cc7', 0, 1, 36, 200, '00:00:00.001799', NULL, 'DONE', NULL, NULL, NULL),
	(17, 9, 4, '2026-12-26 03:07:24.168521+00', '2026-12-26 03:07:24.173616+00', '2026-12-26 03:07:24.168521+00', 31, 'd6e2223f-2cb6-42c4-b084-014d58fc9098', 0, 1, 36, 200, '00:00:00.002871', NULL, 'DONE', NULL, NULL, NULL),
	(17, 1, 4, '2026-12-26 03:07:24.168521+00', '2026-12-26 03:07:24.175189+00', '2026-12-26 03:07:24.168521+00', 33, 'd6e2223f-2cb6-42c4-b084-014d58fc9098', 0, 1, 36, 200, '00:00:00.002578', NULL, 'DONE', NULL, NULL, NULL),
	(18, NULL, 5, '2026-12-26 03:07:24.62591+00', '2026-12-26 03:07:24.62591+00', NULL, 0, NULL, 0, 0, 0, 0, NULL, NULL, 'UNROUTED', NULL, NULL, NULL),
	(19, 1, 6, '2026-12-26 03:07:24.712024+00', '2026-12-26 03:07:24.727376+00', '2026-12-26 03:07:24.712024+00', 34, 'faace9f2-ec90-43af-bc9f-6d2d00b3c503', 0, 1, 36, 200, '00:00:00.010339', NULL, 'DONE', NULL, NULL, NULL),
	(20, 1, 7, '2026-12-26 03:07:24.733522+00', '2026-12-26 03:07:24.736864+00', '2026-12-26 03:07:24.733522+00', 35, '03733a51-3afb-43ff-bd62-932c790d9b85', 0, 1, 36, 200, '00:00:00.001464', NULL, 'DONE', NULL, NULL, NULL),
	(24, 1, 8, '2026-12-26 03:07:25.617492+00', '2026-12-26 03:07:25.636901+00', '2026-12-26 03:07:25.617492+00', 38, 'a41bf2f3-bb8e-416f-b1a2-f990b627edb2', 0, 1, 36, 200, '00:00:00.002029', NULL, 'DONE', NULL, NULL, NULL),
	(23, 1, 8, '2026-12-26 03:07:25.617492+00', '2026-12-26 03:07:25.636894+00', '2026-12-26 03:07:25.617492+00', 37, 'a41bf2f3-bb8e-416f-b1a2-f990b627edb2', 0, 1, 36, 200, '00:00:00.001613', NULL, 'DONE', NULL, NULL, NULL),
	(25, 10, 9, '2026-12-26 03:07:27.612416+00', '2026-12-26 03:07:28.188941+00', '2026-12-26 03:07:28.185841+00', 39, 'ccea3ff0-afc6-4ed2-8dae-b99f038e6ffa', 0, 1, 36, 200, '00:00:00.001256', NULL, 'DONE', NULL, NULL, NULL),
	(27, 10, 9, '2026-12-26 03:07:30.045146+00', '2026-12-26 03:07:30.20639+00', '2026-12-26 03:07:30.202218+00', 41, 'd874408d-9c4f-481d-8bcb-d4ed91c515eb', 0, 1, 36, 200, '00:00:00.002153', NULL, 'DONE', NULL, NULL, NULL),
	(26, 10, 9, '2026-12-26 03:07:29.845683+00', '2026-12-26 03:07:30.207545+00', '2026-12-26 03:07:30.202218+00', 40, 'd874408d-9c4f-481d-8bcb-d4ed91c515eb', 0, 1, 36, 200, '00:00:00.001973', NULL, 'DONE', NULL, NULL, NULL),
	(12, 3, 1, '2026-12-26 03:07:22.147022+00', '2026-12-26 03:07:31.00299+00', NULL, 23, NULL, 0, 1, 36, 0, NULL, NULL, 'DONE', NULL, 'booked by hand', NULL),
	(5, 3, 1, '2026-12-26 03:07:20.493716+00', '2026-12-26 03:07:31.093023+00', NULL, 15, NULL, 0, 1, 36, 0, NULL, NULL, 'DISCARDED', NULL, 'not ours', NULL),
	(28, 10, 9, '2026-12-26 03:07:31.679308+00', '2026-12-26 03:07:31.94103+00', '2026-12-26 03:07:31.934098+00', 45, '7e2850d6-62fb-469f-a431-85c60c0982a8', 0, 1, 36, 200, '00:00:00.004466', NULL, 'DONE', NULL, NULL, NULL),
	(29, 10, 9, '2026-12-26 03:07:31.689123+00', '2026-12-26 03:07:31.941868+00', '2026-12-26 03:07:31.934098+00', 46, '7e2850d6-62fb-469f-a431-85c60c0982a8', 0, 1, 36, 200, '00:00:00.004167', NULL, 'DONE', NULL, NULL, NULL),
	(1, 1, 1, '2026-12-26 03:07:19.656983+00', '2026-12-26 03:07:32.769659+00', '2026-12-26 03:07:32.762231+00', 47, '3ba1b442-6789-4e30-a39e-c886666016d3', 1, 1, 36, 200, '00:00:00.003046', NULL, 'DONE', NULL, NULL, NULL),
	(12, 1, 1, '2026-12-26 03:07:22.147022+00', '2026-12-26 03:07:32.767981+00', '2026-12-26 03:07:32.762231+00', 50, '3ba1b442-6789-4e30-a39e-c886666016d3', 1, 1, 36, 200, '00:00:00.001155', NULL, 'DONE', NULL, NULL, NULL),
	(3, 1, 1, '2026-12-26 03:07:20.081973+00', '2026-12-26 03:07:32.822947+00', '2026-12-26 03:07:32.762231+00', 48, '3ba1b442-6789-4e30-a39e-c886666016d3', 1, 1, 36, 200, '00:00:00.00705', NULL, 'DONE', NULL, NULL, 1),
	(5, 1, 1, '2026-12-26 03:07:20.493716+00', '2026-12-26 03:07:32.8243+00', '2026-12-26 03:07:32.762231+00', 49, '3ba1b442-6789-4e30-a39e-c886666016d3', 1, 1, 36, 200, '00:00:00.006538', NULL, 'DONE', NULL, NULL, NULL),
	(30, 1, 1, '2026-12-26 03:07:33.930642+00', '2026-12-26 03:07:33.951049+00', '2026-12-26 03:07:33.930642+00', 52, '9e03ae4b-2cda-4302-aae6-5a10b6fec00b', 0, 1, 36, 200, '00:00:00.005413', NULL, 'DONE', NULL, NULL, NULL),
	(31, 10, 9, '2026-12-26 03:07:33.951918+00', '2026-12-26 03:07:34.963956+00', '2026-12-26 03:07:34.960582+00', 55, '3b81ddda-8df1-4466-849a-65d0a66b66c8', 0, 1, 36, 200, '00:00:00.001425', NULL, 'DONE', NULL, NULL, NULL);

INSERT INTO public.quarantine VALUES
	(11, '{11}', 1, '2026-12-26 03:07:21.729946+00', 'different_body', '127.0.0.1', 'POST', '', '\x4163636570742d456e636f64696e673a206964656e746974790d0a436f6e6e656374696f6e3a20636c6f73650d0a436f6e74656e742d4c656e6774683a203134360d0a436f6e74656e742d547970653a206170706c69636174696f6e2f6a736f6e0d0a5374726970652d5369676e61747572653a202a2a2a0d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', 'sealed:v1:test:wEmaqddNfER6R68R3Iv87LeDPl5ekl/+MOi14yuf73zDCWZA0Bma4FOfk7gh0fC9of9UNOAJ0yAwYTjWm4palM6KWqOJ+R0IBokzv+5cvUFSj0ZIIXwoh9FCi6o/OvMcH45RIxdK0wqalIYcBxL4QN/m91/GUNv8FgOwwyUga6Npi/3K/xS/CXdjM2KHMf1CPuW+lGO9s5DZUjsqAENNQ7juJilyNV2COUJLOqATuGIgSXlCAPHTR3akZ5N5ArBi53bik2tsVGfQNxreyjvQLrtgNh0eowCGdFnY+2eZ2hIB3KaQhD92oTuixZfUGsOCEtQCn6HzALGyPbWAujmaRANtKUxBf1oE7ybOJh5o', '\x7b226964223a20226576745f33222c20226f626a656374223a20226576656e74222c202263726561746564223a20313736363330303030302c202274797065223a20227061796d656e745f696e74656e742e737563636565646564222c202264617461223a207b226f626a656374223a207b226964223a202270695f31222c20226f74686572223a2022626f6479227d7d7d', '{5}', '\xd67872580aade813b39518c8ca5a67773346cce4a59d4933828ab564b0f38ca8', false),
	(14, '{14}', 2, '2026-12-26 03:07:22.557862+00', 'signature_mismatch', '127.0.0.1', 'POST', '', '\x4163636570742d456e636f64696e673a206964656e746974790d0a436f6e6e656374696f6e3a20636c6f73650d0a436f6e74656e742d4c656e6774683a203132310d0a436f6e74656e742d547970653a206170706c69636174696f6e2f6a736f6e0d0a5374726970652d5369676e61747572653a202a2a2a0d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', 'sealed:v1:test:QjTkdGCx8W/qH1Qy77usgSIBeklUXgW6dy7tGGWlhNgxCNf8njMZexa83dMRynqGRB1UI8drsr4jZ7koc4uquqI16NFsw1iK2/kWx2moBnrer0ithYWGotu6QDH5DR0SB1iZBrT3n8JHhOuypAepN0SBJG7v4/RGY8k4yE9tegTrKFRKLMUkMuRjU0BO/QIgCY5lEbVJtQmQKjRsvELIIFPYAQ8kFze9Mkcxl5tTABnP4iiZ67dMDtgswK+hNNAwZEec1eHsB2ORZusamf489/lT8eEM2ujbAXIkWv/STXkuicMaDbWsQc8zNZ6pfkFLhafMoQ0tZqo4qsarHDkcuFTTkkqhr/q81W7qt7/g1tvo', '\x7b226964223a20226576745f6575222c20226f626a656374223a20226576656e74222c202263726561746564223a20313736363330303030302c202274797065223a20226368617267652e6361707475726564222c202264617461223a207b226f626a656374223a207b226964223a202263685f39227d7d7d', NULL, NULL, false),
	(15, '{15}', 1, '2026-12-26 03:07:22.959634+00', 'no_signature', '127.0.0.1', 'POST', '', '\x4163636570742d456e636f64696e673a206964656e746974790d0a436f6e6e656374696f6e3a20636c6f73650d0a436f6e74656e742d4c656e6774683a2031350d0a436f6e74656e742d547970653a206170706c69636174696f6e2f6a736f6e0d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', 'sealed:v1:test:DPzbgJxzCR+2oQKtkUGy7Xj6pBLe3PuXr5Aw3NiveLakg8HAqHu5i9cDkf3LUSoOvUS4wzpQafU9jz2WokH+CW77bGAPYRGOFn050vrlPhz0T1j7BhZ7WOZcGRY1CByBuL2aKxObEUGEbFsykrwzWEL/1VjMM3cmBSlkXM+1QWCgWt1Fv+hlOuuXu+pDlAJe0tpQ6HNY+Juguk2gUpBhIaZGwJkIuk7weA==', '\x7b226964223a22666f72676564227d', NULL, NULL, false),
	(21, '{21}', 7, '2026-12-26 03:07:25.037519+00', 'no_message_id', '', '', '', '\x4d6573736167652d49643a2073746f636b2f323032362d31322d32365430333a30373a31352e3437373135323638325a2f320d0a4f72646572696e672d4b65793a2073746f636b0d0a51756575652d506f736974696f6e3a2073746f636b2f323032362d31322d32365430333a30373a31352e3437373135323638325a2f320d0a526f7574696e672d4b65793a2073746f636b0d0a', 'sealed:v1:test:ohX2g2n4tP7IgGcgqKzod6dB6ksKwbIH6DvMoIjge50OOCJ97XToXqFeQmKP/HNvgiOn7t6TogYu4FcW2ztQQDpTeVQahH1b61AgZ5xNHNReq58C04gRHWrO3NgYS8MVZVVsxZJKS+dSZKUAdofmOq6H7DQKafYOx0NXjc6qccvVqCbvaXy1zpVdUjneRaaEUOd80nQtYJOaVOsrco/sEOdcQTeTxczf8U61Rxfa8B2MiJsInUyNDqIAFdA8', '\x7b226e6f223a226964227d', NULL, '\x73ff6aa3c2fe8d1da38b55575fca410e088d9e2cac0831364ece0c2a1546e5e5', true);

INSERT INTO public.queue_state VALUES
	(7, '2026-12-26 03:07:50.05985+00', 0, NULL, '');

INSERT INTO public.session VALUES
	('\xbdb1fdf8b4921dc10dcbd7cb814f356ef840986a1b63b018638f89bd2d4dec9c', 4, '2026-12-26 15:07:34.381815+00', false);

INSERT INTO public.snapshot_version VALUES
	(true, 26, 0);

INSERT INTO public.source OVERRIDING SYSTEM VALUE VALUES
	(1, 'shop', 'stripe', '', '{"biz_key": {"from": "{json:data.object.id}", "types": ["payment_intent.succeeded"]}, "ordering_key": "{json:data.object.id}"}', '{sealed:v1:test:vrWXJg4xEsmUZ3JF1Uu+guei1009wke/YjhUPEkiP951StfS4xCathA=,sealed:v1:test:sOm8c/XbnGhrwRLpx+yYSs84PIs0CUGpArdi3qW5oIwpHt9Mm357nA==}', 0, true, '2026-12-26 03:07:16.1577+00', '2026-12-26 03:07:16.258044+00', NULL, '[{"id": "6dcmqk4qjk", "added_at": "2026-12-26T03:07:16.258044Z"}, {"id": "h6fuzw2pns", "added_at": "2026-12-26T03:07:16.1577Z", "not_after": "2027-01-25T03:07:16.258044Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 0, 0, 0, 3, '', NULL),
	(2, 'shop-eu', 'stripe', '', '{}', '{sealed:v1:test:c9j9yqFpC7j3qvw4vCYc57VqCQpEdzMVS8bFAaVUbYNcuofYWjNodlzo}', 0, true, '2026-12-26 03:07:16.348934+00', '2026-12-26 03:07:16.348934+00', NULL, '[{"id": "44ozjvj65v", "added_at": "2026-12-26T03:07:16.348934Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 0, 0, 0, 4, '', NULL),
	(3, 'referred', 'stripe', '', '{}', '{env:SHOP_SECRET}', 0, false, '2026-12-26 03:07:16.448253+00', '2026-12-26 03:07:16.448253+00', NULL, '[{"id": "wfndmu7mcl", "added_at": "2026-12-26T03:07:16.448253Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 0, 0, 0, 5, '', NULL),
	(4, 'parcels', 'none', '', '{}', '{}', 0, true, '2026-12-26 03:07:16.532555+00', '2026-12-26 03:07:16.532555+00', NULL, '[]', '24:00:00', '', '00:00:00', 100, 0, '{127.0.0.0/8}', '{sealed:v1:test:6vuNfz+UuWJk4Grl2zVA0T4M1AZ+hs/jj/z7RMlw0iWTwIunODh6,sealed:v1:test:nihsaEDbP0B9whH5HB8CSe5tbLwsOKQsGQVtro5QO+xhvsvyzHBWFXpnKGywqxZeioFdNmvf}', '[{"username": "carrier"}, {}]', 0, 0, 0, 6, '', NULL),
	(5, 'code', 'github', '', '{}', '{sealed:v1:test:TpJhdxcdDfVD+/Y1C8j+7ZQ3Gr0ny3dgL/8IwrOOJH62S78Mv34LzPHlVOmAUkmGu+SS+gAK}', 0, true, '2026-12-26 03:07:16.606429+00', '2026-12-26 03:07:16.606429+00', NULL, '[{"id": "hc2fx4vwvp", "added_at": "2026-12-26T03:07:16.606429Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 7, 7, 7, 7, '', NULL),
	(7, 'stock', 'queue', '', '{"message_id": "{json:id}"}', '{}', 0, true, '2026-12-26 03:07:16.743802+00', '2026-12-26 03:07:16.743802+00', NULL, '[]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 0, 0, 0, 9, 'nats://127.0.0.1:45131?stream=stock', 'sealed:v1:test:D7GPllsWI3CNMTK6XUX0xid/dkqATqQGZkq/5j+5yYUF+CiO9aFhtSQAdqdFhEgLm7AcvGHEM8tlin/dTPtzTM2Cg2XAtFs7f3LIsAoFyEC2dhDChw=='),
	(8, 'orders', 'outbox', '', '{}', '{sealed:v1:test:0KQ6AodobLTSuFh6vrAzH9wcUpaZDZQzExbyM+RPqgDPv+9MxRIMeHXmf3Vb8f3NJ1bRk2lFPx0luGK4mwV4cRIdL28=}', 0, true, '2026-12-26 03:07:16.804723+00', '2026-12-26 03:07:16.804723+00', NULL, '[{"id": "bb4g2pin2v", "added_at": "2026-12-26T03:07:16.804723Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 0, 0, 0, 10, '', NULL),
	(9, 'inboxd', 'inboxd', '', '{}', '{}', 0, false, '2026-12-26 03:07:17.541029+00', '2026-12-26 03:07:17.541029+00', 'infinity', '[]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45, 22, '', NULL),
	(6, 'gone', 'github', '', '{}', '{}', 0, false, '2026-12-26 03:07:16.675406+00', '2026-12-26 03:07:30.486416+00', '2026-12-26 03:07:30.486416+00', '[]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 0, 0, 0, 24, '', NULL);

INSERT INTO public.source_traffic VALUES
	(2, 11, '2026-12-26 03:07:00+00', 0, 1, NULL),
	(4, 11, '2026-12-26 03:07:00+00', 2, 0, '2026-12-26 03:07:25.597235+00'),
	(5, 11, '2026-12-26 03:07:00+00', 1, 0, '2026-12-26 03:07:25.597235+00'),
	(6, 11, '2026-12-26 03:07:00+00', 1, 0, '2026-12-26 03:07:25.597235+00'),
	(7, 11, '2026-12-26 03:07:00+00', 1, 1, '2026-12-26 03:07:25.597235+00'),
	(8, 11, '2026-12-26 03:07:00+00', 1, 0, '2026-12-26 03:07:30.591954+00'),
	(1, 11, '2026-12-26 03:07:00+00', 8, 1, '2026-12-26 03:07:35.591881+00');

INSERT INTO public.token OVERRIDING SYSTEM VALUE VALUES
	(1, 'admin', '\x540556a186165a12adff9eeb4358b1f9c20cfb1708ac5fce048c18e6b09e35c9', '2026-12-26 03:07:10.162563+00', NULL, 'admin', NULL, '{*}', '{*}', NULL, NULL),
	(2, 'team', '\xff3d58cf0c0fdf11b5f910b4ac815ed500763b99d28383c2344623bd8e40baee', '2026-12-26 03:07:10.255554+00', NULL, 'operate', '2099-01-01 00:00:00+00', '{shop*}', '{books}', NULL, NULL),
	(3, 'former', '\x1e9f2ed781e8f7149daac4b215f643af88c9fb79bc7173202b1bf202db51d53a', '2026-12-26 03:07:10.372552+00', '2026-12-26 03:07:10.458412+00', 'read', NULL, '{*}', '{*}', NULL, NULL),
	(4, 'operator@example.com', '\x3f05b2cb5dca0e5fc17ed102f542abb10593fc8cad85cd288bfa4b86785438a5', '2026-12-26 03:07:34.381815+00', NULL, 'operate', '2026-12-26 15:07:34.381815+00', '{*}', '{*}', 'http://127.0.0.1:38979 s1', '{ops}');

INSERT INTO public.traffic VALUES
	('2026-12-26 03:07:00+00', 1, 8, 0, 0, 1, 0, 0),
	('2026-12-26 03:07:00+00', 1, 11, 0, 0, 4, 0, 0),
	('2026-12-26 03:07:00+00', 4, 1, 0, 0, 2, 0, 0),
	('2026-12-26 03:07:00+00', 4, 9, 0, 0, 2, 0, 0),
	('2026-12-26 03:07:00+00', 6, 1, 0, 0, 1, 0, 0),
	('2026-12-26 03:07:00+00', 7, 1, 0, 0, 1, 0, 0),
	('2026-12-26 03:07:00+00', 2, 0, 0, 1, 0, 0, 0),
	('2026-12-26 03:07:00+00', 4, 0, 2, 0, 0, 0, 0),
	('2026-12-26 03:07:00+00', 5, 0, 1, 0, 0, 0, 0),
	('2026-12-26 03:07:00+00', 6, 0, 1, 0, 0, 0, 0),
	('2026-12-26 03:07:00+00', 7, 0, 1, 1, 0, 0, 0),
	('2026-12-26 03:07:00+00', 8, 0, 1, 0, 0, 0, 0),
	('2026-12-26 03:07:00+00', 8, 1, 0, 0, 2, 0, 0),
	('2026-12-26 03:07:00+00', 1, 1, 0, 0, 9, 0, 0),
	('2026-12-26 03:07:00+00', 1, 2, 0, 0, 0, 5, 0),
	('2026-12-26 03:07:00+00', 1, 3, 0, 0, 0, 0, 7),
	('2026-12-26 03:07:00+00', 1, 4, 0, 0, 0, 4, 0),
	('2026-12-26 03:07:00+00', 9, 10, 0, 0, 11, 0, 0),
	('2026-12-26 03:07:00+00', 1, 0, 8, 1, 0, 0, 0),
	('2026-12-26 03:07:00+00', 1, 5, 0, 0, 0, 4, 0);

INSERT INTO public.unregistered_path VALUES
	('/in/shpo', 'unknown_source', 2, 1, 1, '2026-12-26 03:07:23.36206+00', '2026-12-26 03:07:23.36206+00', 'POST', '127.0.0.1', '127.0.0.1', 'Python-urllib/3.11');

SELECT pg_catalog.setval('public.audit_id_seq', 43, true);

SELECT pg_catalog.setval('public.claim_fence', 57, true);

SELECT pg_catalog.setval('public.goose_db_version_id_seq', 29, true);

SELECT pg_catalog.setval('public.handler_id_seq', 11, true);

SELECT pg_catalog.setval('public.inbox_message_id', 31, true);

SELECT pg_catalog.setval('public.job_id_seq', 4, true);

SELECT pg_catalog.setval('public.source_id_seq', 9, true);

SELECT pg_catalog.setval('public.token_id_seq', 4, true);

ALTER TABLE ONLY public.audit
    ADD CONSTRAINT audit_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.breaker
    ADD CONSTRAINT breaker_pkey PRIMARY KEY (handler_id, owner);

ALTER TABLE ONLY public.delivery
    ADD CONSTRAINT delivery_pkey PRIMARY KEY (id, handler_id);

ALTER TABLE ONLY public.goose_db_version
    ADD CONSTRAINT goose_db_version_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.handler_pace
    ADD CONSTRAINT handler_pace_pkey PRIMARY KEY (handler_id);

ALTER TABLE ONLY public.handler
    ADD CONSTRAINT handler_pkey PRIMARY KEY (id);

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

ALTER TABLE ONLY public.inbox_message_20270102
    ADD CONSTRAINT inbox_message_20270102_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270103
    ADD CONSTRAINT inbox_message_20270103_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270104
    ADD CONSTRAINT inbox_message_20270104_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20270105
    ADD CONSTRAINT inbox_message_20270105_pkey PRIMARY KEY (id, received_at);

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

ALTER TABLE ONLY public.outbox_state
    ADD CONSTRAINT outbox_state_pkey PRIMARY KEY (source_id);

ALTER TABLE ONLY public.partition_expiry
    ADD CONSTRAINT partition_expiry_pkey PRIMARY KEY (partition, source_id);

ALTER TABLE ONLY public.quarantine
    ADD CONSTRAINT quarantine_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.queue_state
    ADD CONSTRAINT queue_state_pkey PRIMARY KEY (source_id);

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

CREATE INDEX attempt_20270102_finished_at_id_idx ON public.attempt_20270102 USING btree (finished_at, id);

CREATE INDEX attempt_20270102_id_handler_id_idx ON public.attempt_20270102 USING btree (id, handler_id);

CREATE INDEX attempt_20270103_finished_at_id_idx ON public.attempt_20270103 USING btree (finished_at, id);

CREATE INDEX attempt_20270103_id_handler_id_idx ON public.attempt_20270103 USING btree (id, handler_id);

CREATE INDEX attempt_20270104_finished_at_id_idx ON public.attempt_20270104 USING btree (finished_at, id);

CREATE INDEX attempt_20270104_id_handler_id_idx ON public.attempt_20270104 USING btree (id, handler_id);

CREATE INDEX attempt_20270105_finished_at_id_idx ON public.attempt_20270105 USING btree (finished_at, id);

CREATE INDEX attempt_20270105_id_handler_id_idx ON public.attempt_20270105 USING btree (id, handler_id);

CREATE INDEX audit_job ON public.audit USING btree (job_id, id) WHERE (job_id IS NOT NULL);

CREATE INDEX audit_message ON public.audit USING btree (message, id) WHERE (message IS NOT NULL);

CREATE INDEX audit_object ON public.audit USING btree (object, id);

CREATE INDEX delivery_lease ON public.delivery USING btree (lease_until) WHERE (status = 'PROCESSING'::text);

CREATE INDEX delivery_parked ON public.delivery USING btree (handler_id, id) WHERE (status = 'MANUAL_REQUIRED'::text);

CREATE INDEX delivery_ready ON public.delivery USING btree (handler_id, next_retry_time, id) WHERE (status = ANY (ARRAY['PENDING'::text, 'FAILED'::text]));

CREATE INDEX delivery_waiting ON public.delivery USING btree (handler_id, source_id, ordering_key, id) WHERE (status = 'WAITING'::text);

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

CREATE INDEX inbox_message_20270102_biz_key_id_idx ON public.inbox_message_20270102 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20270102_ordering_key_id_idx ON public.inbox_message_20270102 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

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

CREATE INDEX outcome_20270102_finished_at_id_idx ON public.outcome_20270102 USING btree (finished_at, id);

CREATE INDEX outcome_20270102_id_finished_at_idx ON public.outcome_20270102 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20270102_id_finished_at_idx1 ON public.outcome_20270102 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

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

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270102_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270102_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270103_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270103_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270104_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270104_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20270105_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20270105_id_handler_id_idx;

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

CREATE TRIGGER audit_insert_only BEFORE DELETE OR UPDATE OR TRUNCATE ON public.audit FOR EACH STATEMENT EXECUTE FUNCTION public.refuse_change();

CREATE TRIGGER bump AFTER INSERT OR DELETE OR UPDATE OR TRUNCATE ON public.handler FOR EACH STATEMENT EXECUTE FUNCTION public.bump_snapshot_version();

CREATE TRIGGER bump AFTER INSERT OR DELETE OR UPDATE OR TRUNCATE ON public.source FOR EACH STATEMENT EXECUTE FUNCTION public.bump_snapshot_version();

CREATE TRIGGER keep_held BEFORE DELETE ON public.quarantine FOR EACH ROW WHEN (old.held) EXECUTE FUNCTION public.keep_held();

CREATE TRIGGER note BEFORE INSERT OR UPDATE ON public.handler FOR EACH ROW EXECUTE FUNCTION public.note_snapshot_version();

CREATE TRIGGER note BEFORE INSERT OR UPDATE ON public.source FOR EACH ROW EXECUTE FUNCTION public.note_snapshot_version();

CREATE TRIGGER removed AFTER DELETE OR TRUNCATE ON public.handler FOR EACH STATEMENT EXECUTE FUNCTION public.note_removal();

CREATE TRIGGER removed AFTER DELETE OR TRUNCATE ON public.source FOR EACH STATEMENT EXECUTE FUNCTION public.note_removal();

ALTER TABLE ONLY public.audit
    ADD CONSTRAINT audit_token_id_fkey FOREIGN KEY (token_id) REFERENCES public.token(id);

ALTER TABLE ONLY public.job_skipped
    ADD CONSTRAINT job_skipped_job_id_fkey FOREIGN KEY (job_id) REFERENCES public.job(id) ON DELETE CASCADE;

ALTER TABLE ONLY public.job
    ADD CONSTRAINT job_token_id_fkey FOREIGN KEY (token_id) REFERENCES public.token(id);

ALTER TABLE ONLY public.outbox_state
    ADD CONSTRAINT outbox_state_source_id_fkey FOREIGN KEY (source_id) REFERENCES public.source(id);

ALTER TABLE ONLY public.queue_state
    ADD CONSTRAINT queue_state_source_id_fkey FOREIGN KEY (source_id) REFERENCES public.source(id);

ALTER TABLE ONLY public.session
    ADD CONSTRAINT session_token_id_fkey FOREIGN KEY (token_id) REFERENCES public.token(id);
