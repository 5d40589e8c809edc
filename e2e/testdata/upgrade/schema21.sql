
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

CREATE TABLE public.attempt_20261221 (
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

CREATE TABLE public.attempt_20261222 (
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

CREATE TABLE public.attempt_20261223 (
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

CREATE TABLE public.attempt_20261224 (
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

CREATE TABLE public.attempt_20261225 (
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
    body_hash bytea NOT NULL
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

CREATE TABLE public.inbox_message_20261221 (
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
ALTER TABLE ONLY public.inbox_message_20261221 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20261222 (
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
ALTER TABLE ONLY public.inbox_message_20261222 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20261223 (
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
ALTER TABLE ONLY public.inbox_message_20261223 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20261224 (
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
ALTER TABLE ONLY public.inbox_message_20261224 ALTER COLUMN body SET COMPRESSION lz4;

CREATE TABLE public.inbox_message_20261225 (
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
ALTER TABLE ONLY public.inbox_message_20261225 ALTER COLUMN body SET COMPRESSION lz4;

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

CREATE TABLE public.outcome_20261221 (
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

CREATE TABLE public.outcome_20261222 (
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

CREATE TABLE public.outcome_20261223 (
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

CREATE TABLE public.outcome_20261224 (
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

CREATE TABLE public.outcome_20261225 (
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
    body bytea NOT NULL
);

CREATE TABLE public.snapshot_version (
    one boolean DEFAULT true NOT NULL,
    version bigint NOT NULL,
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

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261221 FOR VALUES FROM ('2026-12-21 00:00:00+00') TO ('2026-12-22 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261222 FOR VALUES FROM ('2026-12-22 00:00:00+00') TO ('2026-12-23 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261223 FOR VALUES FROM ('2026-12-23 00:00:00+00') TO ('2026-12-24 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261224 FOR VALUES FROM ('2026-12-24 00:00:00+00') TO ('2026-12-25 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261225 FOR VALUES FROM ('2026-12-25 00:00:00+00') TO ('2026-12-26 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261226 FOR VALUES FROM ('2026-12-26 00:00:00+00') TO ('2026-12-27 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261227 FOR VALUES FROM ('2026-12-27 00:00:00+00') TO ('2026-12-28 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261228 FOR VALUES FROM ('2026-12-28 00:00:00+00') TO ('2026-12-29 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261229 FOR VALUES FROM ('2026-12-29 00:00:00+00') TO ('2026-12-30 00:00:00+00');

ALTER TABLE ONLY public.attempt ATTACH PARTITION public.attempt_20261230 FOR VALUES FROM ('2026-12-30 00:00:00+00') TO ('2026-12-31 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261221 FOR VALUES FROM ('2026-12-21 00:00:00+00') TO ('2026-12-22 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261222 FOR VALUES FROM ('2026-12-22 00:00:00+00') TO ('2026-12-23 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261223 FOR VALUES FROM ('2026-12-23 00:00:00+00') TO ('2026-12-24 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261224 FOR VALUES FROM ('2026-12-24 00:00:00+00') TO ('2026-12-25 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261225 FOR VALUES FROM ('2026-12-25 00:00:00+00') TO ('2026-12-26 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261226 FOR VALUES FROM ('2026-12-26 00:00:00+00') TO ('2026-12-27 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261227 FOR VALUES FROM ('2026-12-27 00:00:00+00') TO ('2026-12-28 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261228 FOR VALUES FROM ('2026-12-28 00:00:00+00') TO ('2026-12-29 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261229 FOR VALUES FROM ('2026-12-29 00:00:00+00') TO ('2026-12-30 00:00:00+00');

ALTER TABLE ONLY public.inbox_message ATTACH PARTITION public.inbox_message_20261230 FOR VALUES FROM ('2026-12-30 00:00:00+00') TO ('2026-12-31 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261221 FOR VALUES FROM ('2026-12-21 00:00:00+00') TO ('2026-12-22 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261222 FOR VALUES FROM ('2026-12-22 00:00:00+00') TO ('2026-12-23 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261223 FOR VALUES FROM ('2026-12-23 00:00:00+00') TO ('2026-12-24 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261224 FOR VALUES FROM ('2026-12-24 00:00:00+00') TO ('2026-12-25 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261225 FOR VALUES FROM ('2026-12-25 00:00:00+00') TO ('2026-12-26 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261226 FOR VALUES FROM ('2026-12-26 00:00:00+00') TO ('2026-12-27 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261227 FOR VALUES FROM ('2026-12-27 00:00:00+00') TO ('2026-12-28 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261228 FOR VALUES FROM ('2026-12-28 00:00:00+00') TO ('2026-12-29 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261229 FOR VALUES FROM ('2026-12-29 00:00:00+00') TO ('2026-12-30 00:00:00+00');

ALTER TABLE ONLY public.outcome ATTACH PARTITION public.outcome_20261230 FOR VALUES FROM ('2026-12-30 00:00:00+00') TO ('2026-12-31 00:00:00+00');

INSERT INTO public.attempt_20261221 VALUES
	(1, 3, 1, '2026-12-21 05:06:12.671531+00', 2, 'e3c5021a-ffd0-4258-a129-0b596a187644', 0, 0, false, 200, '00:00:00.043947', 'result', 'answered 200, inbox-result permanent: no such order', 'vm-31579-853810b3', '\x'),
	(2, 2, 1, '2026-12-21 05:06:12.84565+00', 7, '5245c89f-56e7-48be-8faa-373068592895', 0, 0, false, 500, '00:00:00.07202', 'status', 'answered 500', 'vm-31579-853810b3', '\x'),
	(2, 3, 1, '2026-12-21 05:06:12.84565+00', 6, '5245c89f-56e7-48be-8faa-373068592895', 0, 0, false, 200, '00:00:00.072245', 'result', 'answered 200, inbox-result permanent: no such order', 'vm-31579-853810b3', '\x'),
	(1, 2, 1, '2026-12-21 05:06:12.871528+00', 3, 'e3c5021a-ffd0-4258-a129-0b596a187644', 0, 0, false, 500, '00:00:00.022609', 'status', 'answered 500', 'vm-31579-853810b3', '\x'),
	(9, 4, 2, '2026-12-21 05:06:13.202306+00', 13, '5c97f07e-a0e7-4c80-9cca-37a54f9fa07f', 0, 0, false, 500, '00:00:00.015262', 'status', 'answered 500', 'vm-31579-853810b3', '\x'),
	(10, 5, 2, '2026-12-21 05:06:14.310777+00', 15, '7add5b74-39b6-42fd-85d0-888492727c14', 0, 0, false, 0, '00:00:00', 'late', 'not sent: message 9 happened later, and was delivered before', 'vm-31579-853810b3', '\x'),
	(13, 9, 3, '2026-12-21 05:06:14.583612+00', 20, '9f7cb46d-5eb8-46fe-ac0a-659fe146ea65', 0, 0, false, 500, '00:00:00.026384', 'status', 'answered 500', 'vm-31579-853810b3', '\x');

INSERT INTO public.audit OVERRIDING SYSTEM VALUE VALUES
	(1, '2026-12-21 05:05:54.541757+00', 'command line as root', NULL, 'token.create', 'admin', NULL, NULL, NULL, '', '', NULL, '{"role": "admin", "sources": ["*"], "handlers": ["*"]}', NULL),
	(2, '2026-12-21 05:05:55.16993+00', 'command line as root', NULL, 'token.create', 'reader', NULL, NULL, NULL, '', '', NULL, '{"role": "read", "sources": ["shop*"], "handlers": ["books"], "expires_at": "2999-01-01T00:00:00Z"}', NULL),
	(3, '2026-12-21 05:05:55.698005+00', 'command line as root', NULL, 'token.create', 'gone', NULL, NULL, NULL, '', '', NULL, '{"role": "operate", "sources": ["*"], "handlers": ["*"]}', NULL),
	(4, '2026-12-21 05:05:56.193074+00', 'command line as root', NULL, 'token.revoke', 'gone', NULL, NULL, NULL, '', '', NULL, NULL, NULL),
	(5, '2026-12-21 05:05:59.415467+00', 'admin', 1, 'source.create', 'shop', 1, NULL, NULL, '', '', NULL, '{"enabled": true, "secrets": ["*** tu35czg36y (new)"], "variant": "", "key_days": 0, "networks": [], "provider": "stripe", "settings": {"biz_key": {"types": ["invoice.paid"]}}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "message_days": 0, "outcome_days": 0, "silent_after": "24h0m0s", "answer_deadline": "0s"}', NULL),
	(6, '2026-12-21 05:06:00.005695+00', 'admin', 1, 'source.create', 'erp', 2, NULL, NULL, '', '', NULL, '{"enabled": true, "secrets": ["*** ggslwfpqyo (new)"], "variant": "", "key_days": 0, "networks": [], "provider": "hmac", "settings": {"signature": {"in": "header:X-Signature"}, "event_time": {"from": "{json:at}", "unit": "date"}, "message_id": ["{json:id}"], "message_type": ["{json:type}"], "ordering_key": "{json:order}"}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(7, '2026-12-21 05:06:00.591594+00', 'admin', 1, 'source.create', 'parcels', 3, NULL, NULL, '', '', NULL, '{"enabled": true, "secrets": [], "variant": "", "key_days": 0, "networks": ["127.0.0.0/8"], "provider": "none", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": ["basic carrier (new)", "path token (new)"], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(8, '2026-12-21 05:06:01.181914+00', 'admin', 1, 'source.create', 'orders', 4, NULL, NULL, '', '', NULL, '{"enabled": true, "secrets": ["*** lerejmlvm7 (new)"], "variant": "", "key_days": 0, "networks": [], "provider": "outbox", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(9, '2026-12-21 05:06:01.814348+00', 'admin', 1, 'source.create', 'old', 5, NULL, NULL, '', '', NULL, '{"enabled": true, "secrets": ["*** y7l3awdgz5 (new)"], "variant": "", "key_days": 0, "networks": [], "provider": "github", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(10, '2026-12-21 05:06:02.395518+00', 'admin', 1, 'source.delete', 'old', 5, NULL, NULL, '', '', '{"enabled": true, "secrets": ["*** y7l3awdgz5"], "variant": "", "key_days": 0, "networks": [], "provider": "github", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL, NULL),
	(11, '2026-12-21 05:06:02.936932+00', 'admin', 1, 'source.create', 'sentry', 6, NULL, NULL, '', '', NULL, '{"enabled": true, "secrets": ["*** uvpr2duw6r (new)"], "variant": "", "key_days": 0, "networks": [], "provider": "sentry", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(12, '2026-12-21 05:06:03.396961+00', 'admin', 1, 'source.create', 'shopify', 7, NULL, NULL, '', '', NULL, '{"enabled": true, "secrets": ["*** iywdy6ml4v (new)"], "variant": "", "key_days": 0, "networks": [], "provider": "shopify", "settings": {}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "message_days": 0, "outcome_days": 0, "silent_after": "0s", "answer_deadline": "0s"}', NULL),
	(13, '2026-12-21 05:06:03.761004+00', 'admin', 1, 'source.secret.add', 'shop', 1, NULL, NULL, '', '', '{"enabled": true, "secrets": ["*** tu35czg36y"], "variant": "", "key_days": 0, "networks": [], "provider": "stripe", "settings": {"biz_key": {"types": ["invoice.paid"]}}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "message_days": 0, "outcome_days": 0, "silent_after": "24h0m0s", "answer_deadline": "0s"}', '{"enabled": true, "secrets": ["*** tu35czg36y", "*** citxpkppls (new)"], "variant": "", "key_days": 0, "networks": [], "provider": "stripe", "settings": {"biz_key": {"types": ["invoice.paid"]}}, "body_limit": 0, "public_url": "", "rate_burst": 0, "rate_limit": 0, "access_keys": [], "message_days": 0, "outcome_days": 0, "silent_after": "24h0m0s", "answer_deadline": "0s"}', NULL),
	(14, '2026-12-21 05:06:04.05484+00', 'admin', 1, 'handler.create', 'books', NULL, 1, NULL, '', '', NULL, '{"url": "http://127.0.0.1:19000/ok", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** u7vplrhlwr (new)"], "sources": ["shop", "erp"], "timeout": "5s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(15, '2026-12-21 05:06:04.489333+00', 'admin', 1, 'handler.create', 'failing', NULL, 2, NULL, '', '', NULL, '{"url": "http://127.0.0.1:19000/fail", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** lasyahcgnt (new)"], "sources": ["shop"], "timeout": "5s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(16, '2026-12-21 05:06:05.040084+00', 'admin', 1, 'handler.create', 'parks', NULL, 3, NULL, '', '', NULL, '{"url": "http://127.0.0.1:19000/permanent", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** d2tvjzx6q2 (new)"], "sources": ["shop"], "timeout": "5s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(17, '2026-12-21 05:06:05.431776+00', 'admin', 1, 'handler.create', 'ordered', NULL, 4, NULL, '', '', NULL, '{"url": "http://127.0.0.1:19000/fail", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** 365wtbf7o3 (new)"], "sources": ["erp"], "timeout": "5s", "ordering": "key", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(18, '2026-12-21 05:06:05.763446+00', 'admin', 1, 'handler.create', 'late', NULL, 5, NULL, '', '', NULL, '{"url": "http://127.0.0.1:19000/ok", "late": "hold", "paused": false, "max_age": "0s", "secrets": ["*** gn3qsgzqsu (new)"], "sources": ["erp"], "timeout": "5s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(19, '2026-12-21 05:06:06.183627+00', 'admin', 1, 'handler.create', 'picky', NULL, 6, NULL, '', '', NULL, '{"url": "http://127.0.0.1:19000/ok", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** 4i5sx6qqcj (new)"], "sources": ["erp"], "timeout": "5s", "ordering": "none", "expression": "body.amount > 100", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(20, '2026-12-21 05:06:06.557008+00', 'admin', 1, 'handler.create', 'idle', NULL, 7, NULL, '', '', NULL, '{"url": "http://127.0.0.1:19000/ok", "late": "ignore", "paused": true, "max_age": "0s", "secrets": ["*** gka5hcvd7h (new)"], "sources": ["shop"], "timeout": "5s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(21, '2026-12-21 05:06:07.013966+00', 'admin', 1, 'handler.create', 'slow', NULL, 8, NULL, '', '', NULL, '{"url": "http://127.0.0.1:19000/hold", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** nn7kd67xc5 (new)"], "sources": ["shop"], "timeout": "10m0s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(22, '2026-12-21 05:06:07.299431+00', 'admin', 1, 'handler.create', 'broken', NULL, 9, NULL, '', '', NULL, '{"url": "http://127.0.0.1:19000/fail", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** g7rwbs3ydp (new)"], "sources": ["parcels"], "timeout": "5s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "1h0m0s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 1, "permanent_statuses": []}', NULL),
	(23, '2026-12-21 05:06:07.697388+00', 'admin', 1, 'handler.create', 'paced', NULL, 10, NULL, '', '', NULL, '{"url": "http://127.0.0.1:19000/ok", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** o436ids4fh (new)"], "sources": ["orders"], "timeout": "5s", "ordering": "none", "expression": "", "rate_limit": 5, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": ["basic u (new)"], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(24, '2026-12-21 05:06:08.010789+00', 'admin', 1, 'handler.create', 'pager', NULL, 11, NULL, '', '', NULL, '{"url": "http://127.0.0.1:19000/ok", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** yj5ib2y2uf (new)"], "sources": ["inboxd"], "timeout": "5s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(25, '2026-12-21 05:06:08.276641+00', 'admin', 1, 'handler.create', 'former', NULL, 12, NULL, '', '', NULL, '{"url": "http://127.0.0.1:19000/ok", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** 2wuo4od6k4 (new)"], "sources": ["shop"], "timeout": "5s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL),
	(26, '2026-12-21 05:06:08.632236+00', 'admin', 1, 'handler.delete', 'former', NULL, 12, NULL, '', '', '{"url": "http://127.0.0.1:19000/ok", "late": "ignore", "paused": false, "max_age": "0s", "secrets": ["*** 2wuo4od6k4"], "sources": ["shop"], "timeout": "5s", "ordering": "none", "expression": "", "rate_limit": 0, "backoff_cap": "2h0m0s", "concurrency": 10, "credentials": [], "when_parked": "block", "backoff_base": "1h0m0s", "breaker_pause": "30s", "message_types": ["*"], "backoff_factor": 2, "backoff_jitter": 0.1, "max_retry_count": 12, "breaker_attempts": 0, "breaker_failures": 0, "permanent_statuses": []}', NULL, NULL),
	(27, '2026-12-21 05:06:21.528779+00', 'admin', 1, 'job.create', '1', 1, 1, NULL, 'the books were restored', '', NULL, '{"action": "replay", "filter": {"source": "shop", "status": "DONE", "handler": "books"}}', 1),
	(28, '2026-12-21 05:06:21.927471+00', 'admin', 1, 'delivery.replay', '1.1', 1, 1, 1, 'the books were restored', '', NULL, '{"status": "PENDING", "replay_no": 1}', 1),
	(29, '2026-12-21 05:06:21.927471+00', 'admin', 1, 'delivery.replay', '2.1', 1, 1, 2, 'the books were restored', '', NULL, '{"status": "PENDING", "replay_no": 1}', 1),
	(30, '2026-12-21 05:06:23.712196+00', 'admin', 1, 'delivery.discard', '1.3', 1, 3, 1, 'the order is gone', '', '{"status": "MANUAL_REQUIRED", "claim_seq": 2, "last_error": "answered 200, inbox-result permanent: no such order", "retry_count": 0}', '{"status": "DISCARDED"}', NULL);

INSERT INTO public.breaker VALUES
	(9, 'vm-31579-853810b3', '2026-12-21 05:06:15.079525+00', '2026-12-21 05:06:36.06349+00', 'answered 500');

INSERT INTO public.delivery VALUES
	(1, 8, 1, '2026-12-21 05:06:12.503518+00', '2026-12-21 05:06:12.503518+00', '2026-12-21 05:06:12.503518+00', '2026-12-21 05:16:27.503518+00', 1, 'e3c5021a-ffd0-4258-a129-0b596a187644', 0, 12, 0, 'PROCESSING', 'vm-31579-853810b3', NULL, NULL),
	(1, 7, 1, '2026-12-21 05:06:12.503518+00', '2026-12-21 05:06:12.503518+00', NULL, NULL, 0, NULL, 0, 12, 0, 'PENDING', NULL, NULL, NULL),
	(2, 8, 1, '2026-12-21 05:06:12.592019+00', '2026-12-21 05:06:12.592019+00', '2026-12-21 05:06:12.592019+00', '2026-12-21 05:16:27.592019+00', 5, '5245c89f-56e7-48be-8faa-373068592895', 0, 12, 0, 'PROCESSING', 'vm-31579-853810b3', NULL, NULL),
	(2, 7, 1, '2026-12-21 05:06:12.592019+00', '2026-12-21 05:06:12.592019+00', NULL, NULL, 0, NULL, 0, 12, 0, 'PENDING', NULL, NULL, NULL),
	(2, 2, 1, '2026-12-21 05:06:12.592019+00', '2026-12-21 06:06:15.616813+00', NULL, NULL, 7, NULL, 1, 12, 0, 'FAILED', NULL, NULL, 'answered 500'),
	(2, 3, 1, '2026-12-21 05:06:12.592019+00', 'infinity', NULL, NULL, 6, NULL, 0, 12, 0, 'MANUAL_REQUIRED', NULL, NULL, 'answered 200, inbox-result permanent: no such order'),
	(1, 2, 1, '2026-12-21 05:06:12.503518+00', '2026-12-21 06:06:15.792298+00', NULL, NULL, 3, NULL, 1, 12, 0, 'FAILED', NULL, NULL, 'answered 500'),
	(9, 4, 2, '2026-12-21 05:06:12.987718+00', '2026-12-21 06:06:35.969414+00', NULL, NULL, 13, NULL, 1, 12, 0, 'FAILED', NULL, '7', 'answered 500'),
	(10, 4, 2, '2026-12-21 05:06:14.169032+00', 'infinity', NULL, NULL, 0, NULL, 0, 12, 0, 'WAITING', NULL, '7', NULL),
	(10, 5, 2, '2026-12-21 05:06:14.169032+00', 'infinity', NULL, NULL, 15, NULL, 0, 12, 0, 'MANUAL_REQUIRED', NULL, NULL, 'not sent: message 9 happened later, and was delivered before'),
	(12, 4, 2, '2026-12-21 05:06:14.310178+00', 'infinity', NULL, NULL, 0, NULL, 0, 12, 0, 'WAITING', NULL, '7', NULL),
	(13, 9, 3, '2026-12-21 05:06:14.472881+00', '2026-12-21 06:10:06.86375+00', NULL, NULL, 20, NULL, 1, 12, 0, 'FAILED', NULL, NULL, 'answered 500'),
	(14, 9, 3, '2026-12-21 05:06:14.532285+00', '2026-12-21 05:06:14.706372+00', NULL, NULL, 23, NULL, 0, 12, 0, 'PENDING', NULL, NULL, NULL),
	(15, 9, 3, '2026-12-21 05:06:14.572614+00', '2026-12-21 05:06:14.711527+00', NULL, NULL, 22, NULL, 0, 12, 0, 'PENDING', NULL, NULL, NULL);

INSERT INTO public.goose_db_version VALUES
	(1, 0, true, '2026-12-21 05:05:51.843925'),
	(2, 1, true, '2026-12-21 05:05:51.925282'),
	(3, 2, true, '2026-12-21 05:05:53.071496'),
	(4, 3, true, '2026-12-21 05:05:53.170482'),
	(5, 4, true, '2026-12-21 05:05:53.219858'),
	(6, 5, true, '2026-12-21 05:05:53.3136'),
	(7, 6, true, '2026-12-21 05:05:53.347691'),
	(8, 7, true, '2026-12-21 05:05:53.401979'),
	(9, 8, true, '2026-12-21 05:05:53.495487'),
	(10, 9, true, '2026-12-21 05:05:53.517876'),
	(11, 10, true, '2026-12-21 05:05:53.687763'),
	(12, 11, true, '2026-12-21 05:05:53.82387'),
	(13, 13, true, '2026-12-21 05:05:53.839987'),
	(14, 15, true, '2026-12-21 05:05:53.877011'),
	(15, 16, true, '2026-12-21 05:05:53.927974'),
	(16, 17, true, '2026-12-21 05:05:53.965945'),
	(17, 18, true, '2026-12-21 05:05:53.973702'),
	(18, 19, true, '2026-12-21 05:05:54.032042'),
	(19, 21, true, '2026-12-21 05:05:54.070752');

INSERT INTO public.handler OVERRIDING SYSTEM VALUE VALUES
	(1, 'books', 'http://127.0.0.1:19000/ok', '{shop,erp}', '{*}', '{sealed:v1:test:lOAjnimNcREC1CmrXGhHaBugBhTkrRlkIKwPBgLhlpzO1smu5/sIOU2zcTS8B9M5t44NKTbZRzGo2R7g5umBBVphtwsa6mHSkB1OqBtB}', 10, '00:00:05', 12, '01:00:00', '02:00:00', '{}', false, '2026-12-21 05:06:04.05484+00', '2026-12-21 05:06:04.05484+00', NULL, '[{"id": "u7vplrhlwr", "added_at": "2026-12-21T05:06:04.05484Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block'),
	(2, 'failing', 'http://127.0.0.1:19000/fail', '{shop}', '{*}', '{sealed:v1:test:DH8xU14PcqddYbqmm0DmPzH+CEi1HWy6wbpUq3hLlsOUtfWNS4cD1uLlW8EdsMS9gL63nBpyUotIe7QYIkuVk1fudtvx57hAEvhuKIXX}', 10, '00:00:05', 12, '01:00:00', '02:00:00', '{}', false, '2026-12-21 05:06:04.489333+00', '2026-12-21 05:06:04.489333+00', NULL, '[{"id": "lasyahcgnt", "added_at": "2026-12-21T05:06:04.489333Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block'),
	(3, 'parks', 'http://127.0.0.1:19000/permanent', '{shop}', '{*}', '{sealed:v1:test:CzxMFG6X8DyYmvcp9TgF0bDt/TnHRjlpHVGjyvUCKeXQ/+c8gwp3XoXh/PO+3B3g5a9FbN51G88athNFZvYo1BLjilQnyQhKrewauIBT}', 10, '00:00:05', 12, '01:00:00', '02:00:00', '{}', false, '2026-12-21 05:06:05.040084+00', '2026-12-21 05:06:05.040084+00', NULL, '[{"id": "d2tvjzx6q2", "added_at": "2026-12-21T05:06:05.040084Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block'),
	(4, 'ordered', 'http://127.0.0.1:19000/fail', '{erp}', '{*}', '{sealed:v1:test:zcjsAfbxJoZ/AHvLT9fqNVBeMk9AQA7LhjGFTlcqgJPuNmoq2/Q9h4rAwjhFz794NF8t+n3iLO07mv8lXhO1Wyjk1Jyub2qvq1vnciNm}', 10, '00:00:05', 12, '01:00:00', '02:00:00', '{}', false, '2026-12-21 05:06:05.431776+00', '2026-12-21 05:06:05.431776+00', NULL, '[{"id": "365wtbf7o3", "added_at": "2026-12-21T05:06:05.431776Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'key', 'block'),
	(5, 'late', 'http://127.0.0.1:19000/ok', '{erp}', '{*}', '{sealed:v1:test:YGUQ1N56JJDmdibS75ZYyrbAXEnFXVnrtJi8rewL02AoF7yZ0MD5eiGXE0tsV96V2/juNmR7Cbcm5iyUS/h5r2AxyUFEDSzO2zp5U1VG}', 10, '00:00:05', 12, '01:00:00', '02:00:00', '{}', false, '2026-12-21 05:06:05.763446+00', '2026-12-21 05:06:05.763446+00', NULL, '[{"id": "gn3qsgzqsu", "added_at": "2026-12-21T05:06:05.763446Z"}]', NULL, 'hold', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block'),
	(6, 'picky', 'http://127.0.0.1:19000/ok', '{erp}', '{*}', '{sealed:v1:test:m4RZMRFfkvLG7y4F1oRjaOpFgcLcCr/7u7EsEP5fYXgjH0/7OjWeF+Niimx6VFP8mPzsi4o1baSr2TKFfrgqFBGZqOE+K2tj15/WNQCw}', 10, '00:00:05', 12, '01:00:00', '02:00:00', '{}', false, '2026-12-21 05:06:06.183627+00', '2026-12-21 05:06:06.183627+00', NULL, '[{"id": "4i5sx6qqcj", "added_at": "2026-12-21T05:06:06.183627Z"}]', NULL, 'ignore', 'body.amount > 100', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block'),
	(7, 'idle', 'http://127.0.0.1:19000/ok', '{shop}', '{*}', '{sealed:v1:test:wtOubdWtNS7w55/SKv1tOlzjXswLcukeb3ECmlXikelVEA9EHToxfGyG2q+amSuRB6Bh1ToREB7aMjSLHF+Z9qnXKKNyWEBA8zZkvRIW}', 10, '00:00:05', 12, '01:00:00', '02:00:00', '{}', true, '2026-12-21 05:06:06.557008+00', '2026-12-21 05:06:06.557008+00', NULL, '[{"id": "gka5hcvd7h", "added_at": "2026-12-21T05:06:06.557008Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block'),
	(8, 'slow', 'http://127.0.0.1:19000/hold', '{shop}', '{*}', '{sealed:v1:test:i0wmKXW3a1+YJB3+EwzXBfQoziFfrgXHHpm1+9qsKR0eZBgUIFZu9/BlyuiVm2WqsLuRfbwO+3No5C/XJl3qeRg3n67Zp9xCAMsoBZS7}', 10, '00:10:00', 12, '01:00:00', '02:00:00', '{}', false, '2026-12-21 05:06:07.013966+00', '2026-12-21 05:06:07.013966+00', NULL, '[{"id": "nn7kd67xc5", "added_at": "2026-12-21T05:06:07.013966Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block'),
	(9, 'broken', 'http://127.0.0.1:19000/fail', '{parcels}', '{*}', '{sealed:v1:test:f14eFillCLQEFgDK8AroNfnnt/gZeGMuZd7Jocp/RsUGY51g3yls40iEGPWmBIEmvDUJpo9ziDTrJrldm5mssVl7M5dFc18uwQQbf0Wl}', 10, '00:00:05', 12, '01:00:00', '02:00:00', '{}', false, '2026-12-21 05:06:07.299431+00', '2026-12-21 05:06:07.299431+00', NULL, '[{"id": "g7rwbs3ydp", "added_at": "2026-12-21T05:06:07.299431Z"}]', NULL, 'ignore', '', 1, 0, '01:00:00', 2, 0.1, '00:00:00', 0, 'none', 'block'),
	(10, 'paced', 'http://127.0.0.1:19000/ok', '{orders}', '{*}', '{sealed:v1:test:doyzTExRd+lshP6qlKtvcF+j7k1nCggRjO3B8LAWSG89sb8X/4Bdn+suKVov8kiqZWXvwTYycwWNoJRMvsXvSMrH825FgVBjlGoKwxpO}', 10, '00:00:05', 12, '01:00:00', '02:00:00', '{}', false, '2026-12-21 05:06:07.697388+00', '2026-12-21 05:06:07.697388+00', NULL, '[{"id": "o436ids4fh", "added_at": "2026-12-21T05:06:07.697388Z"}]', 'sealed:v1:test:VODzYkwCI5uhpkjClww+ANJ7d8ehohD2DGhjnQDR7pZDyRXnoeL81gJzbexAAlVc7jGJtIh9M5nnz5sUnP2J1mXfpRii', 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 5, 'none', 'block'),
	(11, 'pager', 'http://127.0.0.1:19000/ok', '{inboxd}', '{*}', '{sealed:v1:test:j2OLSxcFPPfwKahS6NBFN1+NWfK7ktFkFFjd9NrJI4MCq5xV5Mj4EwHEvb1WLkmEBAWckDir1X/5cvGaadB553fGDfRWykBp03vVpaBg}', 10, '00:00:05', 12, '01:00:00', '02:00:00', '{}', false, '2026-12-21 05:06:08.010789+00', '2026-12-21 05:06:08.010789+00', NULL, '[{"id": "yj5ib2y2uf", "added_at": "2026-12-21T05:06:08.010789Z"}]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block'),
	(12, 'former', 'http://127.0.0.1:19000/ok', '{shop}', '{*}', '{deleted}', 10, '00:00:05', 12, '01:00:00', '02:00:00', '{}', false, '2026-12-21 05:06:08.276641+00', '2026-12-21 05:06:08.632236+00', '2026-12-21 05:06:08.632236+00', '[]', NULL, 'ignore', '', 0, 0, '00:00:30', 2, 0.1, '00:00:00', 0, 'none', 'block');

INSERT INTO public.handler_pace VALUES
	(10, '2026-12-21 05:06:18.60436+00', '-infinity');

INSERT INTO public.inbox_biz_key VALUES
	('4', 'order.paid', 'order-1', 20, '2026-12-21 05:06:18.620195+00'),
	('1', 'invoice.paid', 'in_1', 2, '2026-12-21 05:06:12.592019+00');

INSERT INTO public.inbox_key VALUES
	(1, 'evt_1', 1, '2026-12-21 05:06:12.503518+00', '\x2c23ae95e8b22a2935a0ee959a34c812'),
	(1, 'evt_2', 2, '2026-12-21 05:06:12.592019+00', '\x022509f7d42c52d328db2f40187cf3b8'),
	(1, 'evt_3', 3, '2026-12-21 05:06:12.681341+00', '\x0a981e0568b0fdc8d9669d43a04c41e6'),
	(8, 'delivery.parked/1.3/2', 4, '2026-12-21 05:06:12.671531+00', '\xeefbdba5c256a88b8e2310f4e43fdb98'),
	(8, 'delivery.parked/2.3/6', 6, '2026-12-21 05:06:12.84565+00', '\xc1319071e6fac4be5730dba3fe615fcc'),
	(2, '1', 9, '2026-12-21 05:06:12.987718+00', '\xbcf3f41046e8212462090be9d334ba32'),
	(2, '2', 10, '2026-12-21 05:06:14.169032+00', '\x6fe85a379d3ff48ef16f0adad9cbf14e'),
	(8, 'delivery.parked/10.5/15', 11, '2026-12-21 05:06:14.310777+00', '\x2ec2193ad3b9b71a259414ff3b1a3e0c'),
	(2, '3', 12, '2026-12-21 05:06:14.310178+00', '\x3fa72d782e8feb6b8a885c5b3d4283ef'),
	(3, 'body:6d1f053489b33556217c3c6ec860cccf0fe86796e72162a4ea0bcbfe04ec0505', 13, '2026-12-21 05:06:14.472881+00', '\x6d1f053489b33556217c3c6ec860cccf'),
	(3, 'body:c4dc88c8fe444d6831ec43a3636bd88c70f935e46ee848bae9b5ddca160539b9', 14, '2026-12-21 05:06:14.532285+00', '\xc4dc88c8fe444d6831ec43a3636bd88c'),
	(3, 'body:fc0a84c6c3a62f40d319e90d8ece46999688498229d984d794e7fffa68a14a89', 15, '2026-12-21 05:06:14.572614+00', '\xfc0a84c6c3a62f40d319e90d8ece4699'),
	(6, '4f1c', 16, '2026-12-21 05:06:14.621794+00', '\xf204b0d2ccf9a1f246a87041a8e1c7ba'),
	(7, 'w1', 17, '2026-12-21 05:06:14.653405+00', '\xc256e7d82ae360cf7078711738b0d8d3'),
	(8, 'breaker.opened/9/1797829575079525', 19, '2026-12-21 05:06:15.079525+00', '\x9e47946dc0bec8b8eb2d3a0aefed4f5a'),
	(4, '2bd9f4a4-6b27-4abb-a792-43db5c458415', 20, '2026-12-21 05:06:18.620195+00', '\x2bfd14f43d17fc7cea24e0917a8879b4'),
	(4, '781f4265-1c93-49a7-b4ef-9cde3c8ff501', 24, '2026-12-21 05:06:18.660729+00', '\x363379742f80b51bdb9206579af77549'),
	(8, 'outbox.parked/4/2026-12-21T05:06:18.439873Z', 25, '2026-12-21 05:06:24.621354+00', '\xff4620b0ab6f458c9ad4ebd3ef80f8fc');

INSERT INTO public.inbox_message_20261221 VALUES
	(1, '2026-12-21 05:06:12.503518+00', 1, 'evt_1', 'charge.captured', '2025-12-21 06:53:20+00', NULL, 'ch_1', 'application/json', '\x3a7365637265743a2074753335637a673336790d0a5374726970652d5369676e61747572653a20743d313739373832393537322c76313d326635656433303364343930366539623365623464616634623537623639343439363234613330366334383136376463356561373838333461353830386630380d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b226964223a20226576745f31222c20226f626a656374223a20226576656e74222c202263726561746564223a20313736363330303030302c202274797065223a20226368617267652e6361707475726564222c202264617461223a207b226f626a656374223a207b226964223a202263685f31227d7d7d', NULL),
	(2, '2026-12-21 05:06:12.592019+00', 1, 'evt_2', 'invoice.paid', '2025-12-21 06:53:20+00', 'in_1', 'in_1', 'application/json', '\x3a7365637265743a2074753335637a673336790d0a5374726970652d5369676e61747572653a20743d313739373832393537322c76313d353237303664626132633033356264383535383964616662306634323734383531353466643937643761303439346238653661313230303733363962316133340d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b226964223a20226576745f32222c20226f626a656374223a20226576656e74222c202263726561746564223a20313736363330303030302c202274797065223a2022696e766f6963652e70616964222c202264617461223a207b226f626a656374223a207b226964223a2022696e5f31227d7d7d', NULL),
	(3, '2026-12-21 05:06:12.681341+00', 1, 'evt_3', 'invoice.paid', '2025-12-21 06:53:20+00', 'in_1', 'in_1', 'application/json', '\x3a7365637265743a2074753335637a673336790d0a5374726970652d5369676e61747572653a20743d313739373832393537322c76313d633062636332646666363363316462666364343131356362386564656663623533363534326163643938343233656666383931376431376463626136393333640d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b226964223a20226576745f33222c20226f626a656374223a20226576656e74222c202263726561746564223a20313736363330303030302c202274797065223a2022696e766f6963652e70616964222c202264617461223a207b226f626a656374223a207b226964223a2022696e5f31227d7d7d', NULL),
	(4, '2026-12-21 05:06:12.671531+00', 8, 'delivery.parked/1.3/2', 'delivery.parked', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a2264656c69766572792e7061726b65642f312e332f32222c2274797065223a2264656c69766572792e7061726b6564222c226174223a22323032362d31322d32315430353a30363a31322e3637313533315a222c2274657874223a22412064656c697665727920746f207061726b7320776169747320666f72206120706572736f6e3a20616e737765726564203230302c20696e626f782d726573756c74207065726d616e656e743a206e6f2073756368206f72646572222c2268616e646c6572223a227061726b73222c2264656c69766572696573223a5b22312e33225d7d', NULL),
	(6, '2026-12-21 05:06:12.84565+00', 8, 'delivery.parked/2.3/6', 'delivery.parked', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a2264656c69766572792e7061726b65642f322e332f36222c2274797065223a2264656c69766572792e7061726b6564222c226174223a22323032362d31322d32315430353a30363a31322e38343536355a222c2274657874223a22412064656c697665727920746f207061726b7320776169747320666f72206120706572736f6e3a20616e737765726564203230302c20696e626f782d726573756c74207065726d616e656e743a206e6f2073756368206f72646572222c2268616e646c6572223a227061726b73222c2264656c69766572696573223a5b22322e33225d7d', NULL),
	(9, '2026-12-21 05:06:12.987718+00', 2, '1', 'order.paid', '2026-12-21 10:00:00+00', NULL, '7', 'application/json', '\x3a7365637265743a206767736c77667071796f0d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a582d5369676e61747572653a20313062643034303662653032313030386464633961616333373732343236373831313061373230656536363531356134363730393138396262393434313837620d0a', '\x7b226964223a202231222c202274797065223a20226f726465722e70616964222c20226f72646572223a202237222c20226174223a2022323032362d31322d32315431303a30303a30305a222c2022616d6f756e74223a2035307d', NULL),
	(10, '2026-12-21 05:06:14.169032+00', 2, '2', 'order.sent', '2026-12-21 09:00:00+00', NULL, '7', 'application/json', '\x3a7365637265743a206767736c77667071796f0d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a582d5369676e61747572653a20616636313566653135303539626466663838333630393633396335316663643334653465373264643832636161396330633964623730613834633630663231610d0a', '\x7b226964223a202232222c202274797065223a20226f726465722e73656e74222c20226f72646572223a202237222c20226174223a2022323032362d31322d32315430393a30303a30305a222c2022616d6f756e74223a203530307d', NULL),
	(11, '2026-12-21 05:06:14.310777+00', 8, 'delivery.parked/10.5/15', 'delivery.parked', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a2264656c69766572792e7061726b65642f31302e352f3135222c2274797065223a2264656c69766572792e7061726b6564222c226174223a22323032362d31322d32315430353a30363a31342e3331303737375a222c2274657874223a22412064656c697665727920746f206c61746520776169747320666f72206120706572736f6e3a206e6f742073656e743a206d65737361676520392068617070656e6564206c617465722c20616e64207761732064656c697665726564206265666f7265222c2268616e646c6572223a226c617465222c2264656c69766572696573223a5b2231302e35225d7d', NULL),
	(12, '2026-12-21 05:06:14.310178+00', 2, '3', 'order.sent', '2026-12-21 11:00:00+00', NULL, '7', 'application/json', '\x3a6661696c65643a2036206e6f2073756368206b65793a20616d6f756e740d0a3a7365637265743a206767736c77667071796f0d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a582d5369676e61747572653a20393833346239623862343330616533643162376561626335373930363464343036373430666632383539313233643639303031616561646233616535356533660d0a', '\x7b226964223a202233222c202274797065223a20226f726465722e73656e74222c20226f72646572223a202237222c20226174223a2022323032362d31322d32315431313a30303a30305a227d', NULL),
	(13, '2026-12-21 05:06:14.472881+00', 3, 'body:6d1f053489b33556217c3c6ec860cccf0fe86796e72162a4ea0bcbfe04ec0505', '', NULL, NULL, NULL, 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b2270617263656c223a317d', NULL),
	(14, '2026-12-21 05:06:14.532285+00', 3, 'body:c4dc88c8fe444d6831ec43a3636bd88c70f935e46ee848bae9b5ddca160539b9', '', NULL, NULL, NULL, 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b2270617263656c223a327d', NULL),
	(15, '2026-12-21 05:06:14.572614+00', 3, 'body:fc0a84c6c3a62f40d319e90d8ece46999688498229d984d794e7fffa68a14a89', '', NULL, NULL, NULL, 'application/json', '\x3a646572697665643a206d6573736167655f69640d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b2270617263656c223a337d', NULL),
	(16, '2026-12-21 05:06:14.621794+00', 6, '4f1c', 'issue', '2026-12-21 05:06:14+00', NULL, '1170820242', 'application/json', '\x3a7365637265743a20757670723264757736720d0a526571756573742d49643a20346631630d0a53656e7472792d486f6f6b2d5265736f757263653a2069737375650d0a53656e7472792d486f6f6b2d5369676e61747572653a20353932343933386535666264393932656234343830616432306332363536613861313033613865633736613833353338346262356633303439356664323732380d0a53656e7472792d486f6f6b2d54696d657374616d703a20313739373832393537340d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', '\x7b22616374696f6e223a202263726561746564222c2022696e7374616c6c6174696f6e223a207b2275756964223a202269227d2c202264617461223a207b226973737565223a207b226964223a202231313730383230323432227d7d2c20226163746f72223a207b2274797065223a202275736572222c20226964223a20312c20226e616d65223a202278227d7d', NULL),
	(17, '2026-12-21 05:06:14.653405+00', 7, 'w1', 'orders/paid', '2026-12-21 15:00:00+00', NULL, '820982911946154508', 'application/json', '\x3a7365637265743a206979776479366d6c34760d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a582d53686f706966792d4576656e742d49643a2065310d0a582d53686f706966792d486d61632d5368613235363a204d614a544a4b6d367166335533495a5936474c39354d68313972666778776a4f42546972776874476834773d0d0a582d53686f706966792d53686f702d446f6d61696e3a206265726c696e2e6d7973686f706966792e636f6d0d0a582d53686f706966792d546f7069633a206f72646572732f706169640d0a582d53686f706966792d5472696767657265642d41743a20323032362d31322d32315431303a30303a30302e3030303030303030305a0d0a582d53686f706966792d576562686f6f6b2d49643a2077310d0a', '\x7b226964223a3832303938323931313934363135343530382c22757064617465645f6174223a22323032362d31322d32315431303a30303a30302d30353a3030227d', NULL),
	(19, '2026-12-21 05:06:15.079525+00', 8, 'breaker.opened/9/1797829575079525', 'breaker.opened', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a22627265616b65722e6f70656e65642f392f31373937383239353735303739353235222c2274797065223a22627265616b65722e6f70656e6564222c226174223a22323032362d31322d32315430353a30363a31352e3037393532355a222c2274657874223a2262726f6b656e206661696c732c20736f20697473206d6573736167657320776169742c2062757420666f72206120747269616c206e6f7720616e64207468656e3a20616e73776572656420353030222c2268616e646c6572223a2262726f6b656e227d', NULL),
	(20, '2026-12-21 05:06:18.620195+00', 4, '2bd9f4a4-6b27-4abb-a792-43db5c458415', 'order.paid', '2026-12-21 05:06:18.435651+00', 'order-1', NULL, 'application/json', '\x', '\x7b226e223a317d', NULL),
	(24, '2026-12-21 05:06:18.660729+00', 4, '781f4265-1c93-49a7-b4ef-9cde3c8ff501', 'order.sent', '2026-12-21 05:06:18.439856+00', NULL, 'order-1', 'application/json', '\x', '\x7b226e223a327d', NULL),
	(25, '2026-12-21 05:06:24.621354+00', 8, 'outbox.parked/4/2026-12-21T05:06:18.439873Z', 'outbox.parked', NULL, NULL, NULL, 'application/json', '\x', '\x7b226964223a226f7574626f782e7061726b65642f342f323032362d31322d32315430353a30363a31382e3433393837335a222c2274797065223a226f7574626f782e7061726b6564222c226174223a22323032362d31322d32315430353a30363a32342e3632313335345a222c2274657874223a224576656e7473206f6620746865206f7574626f78206f66206f7264657273207761697420666f72206120706572736f6e3a20696e626f786420736f7572636573207461736b73206c697374206f72646572732073686f7773207468656d2e222c22736f75726365223a226f7264657273227d', NULL);

INSERT INTO public.job OVERRIDING SYSTEM VALUE VALUES
	(1, 'replay', '{"To": "0001-01-01T00:00:00Z", "From": "0001-01-01T00:00:00Z", "BizKey": "", "Status": "DONE", "Within": null, "SourceID": 1, "HandlerID": 1, "MessageID": "", "ErrorClass": "", "MessageType": "", "OldestFirst": true, "OrderingKey": "", "ResponseStatus": 0}', NULL, 0, 'admin', 1, 'the books were restored', '', 'done', '', '2026-12-21 05:06:21.528779+00', '2026-12-21 05:06:21.927471+00', '2026-12-21 05:06:21.927471+00', '2026-12-21 05:06:21.927471+00', 26, 25, 1, 0, 2, 2, 0);

INSERT INTO public.job_delivery VALUES
	(1, 1, 1, '2026-12-21 05:06:21.927471+00', 4, 1),
	(2, 1, 1, '2026-12-21 05:06:21.927471+00', 8, 1);

INSERT INTO public.lane VALUES
	(4, '7', 2, 9, 10);

INSERT INTO public.last_delivered VALUES
	(5, 2, '7', '2026-12-21 11:00:00+00', 12, '2026-12-21');

INSERT INTO public.leader VALUES
	(true, 'vm-31579-853810b3', 1, '2026-12-21 05:06:49.134223+00');

INSERT INTO public.outbox_state VALUES
	(4, '2026-12-21 05:06:24.641797+00', 0, false, NULL, 1, false, '2026-12-21 05:06:18.439873+00', '');

INSERT INTO public.outcome_20261221 VALUES
	(1, 1, 1, '2026-12-21 05:06:12.503518+00', '2026-12-21 05:06:12.632238+00', '2026-12-21 05:06:12.503518+00', 4, 'e3c5021a-ffd0-4258-a129-0b596a187644', 0, 1, 12, 200, '00:00:00.020628', NULL, 'DONE', NULL, NULL, NULL),
	(3, NULL, 1, '2026-12-21 05:06:12.681341+00', '2026-12-21 05:06:12.681341+00', NULL, 0, NULL, 0, 0, 0, 0, NULL, 2, 'DUPLICATE', NULL, NULL, NULL),
	(2, 1, 1, '2026-12-21 05:06:12.592019+00', '2026-12-21 05:06:12.84565+00', '2026-12-21 05:06:12.592019+00', 8, '5245c89f-56e7-48be-8faa-373068592895', 0, 1, 12, 200, '00:00:00.072435', NULL, 'DONE', NULL, NULL, NULL),
	(4, 11, 8, '2026-12-21 05:06:12.671531+00', '2026-12-21 05:06:12.983912+00', '2026-12-21 05:06:12.947695+00', 9, '251780ba-39ac-4684-954e-32a916a62da5', 0, 1, 12, 200, '00:00:00.010652', NULL, 'DONE', NULL, NULL, NULL),
	(6, 11, 8, '2026-12-21 05:06:12.84565+00', '2026-12-21 05:06:13.008268+00', '2026-12-21 05:06:12.947695+00', 10, '251780ba-39ac-4684-954e-32a916a62da5', 0, 1, 12, 200, '00:00:00.018747', NULL, 'DONE', NULL, NULL, NULL),
	(9, 5, 2, '2026-12-21 05:06:12.987718+00', '2026-12-21 05:06:13.18402+00', '2026-12-21 05:06:12.987718+00', 11, 'e8260bb3-01de-4e08-b485-5aad8fe656d3', 0, 1, 12, 200, '00:00:00.016827', NULL, 'DONE', NULL, NULL, NULL),
	(9, 1, 2, '2026-12-21 05:06:12.987718+00', '2026-12-21 05:06:13.18657+00', '2026-12-21 05:06:12.987718+00', 12, 'e8260bb3-01de-4e08-b485-5aad8fe656d3', 0, 1, 12, 200, '00:00:00.016286', NULL, 'DONE', NULL, NULL, NULL),
	(10, 1, 2, '2026-12-21 05:06:14.169032+00', '2026-12-21 05:06:14.307459+00', '2026-12-21 05:06:14.169032+00', 16, '7add5b74-39b6-42fd-85d0-888492727c14', 0, 1, 12, 200, '00:00:00.002823', NULL, 'DONE', NULL, NULL, NULL),
	(10, 6, 2, '2026-12-21 05:06:14.169032+00', '2026-12-21 05:06:14.365679+00', '2026-12-21 05:06:14.169032+00', 14, '7add5b74-39b6-42fd-85d0-888492727c14', 0, 1, 12, 200, '00:00:00.008591', NULL, 'DONE', NULL, NULL, NULL),
	(11, 11, 8, '2026-12-21 05:06:14.310777+00', '2026-12-21 05:06:14.491606+00', '2026-12-21 05:06:14.471498+00', 19, 'd617475d-f89b-4925-a100-511f7bd94efa', 0, 1, 12, 200, '00:00:00.006671', NULL, 'DONE', NULL, NULL, NULL),
	(12, 1, 2, '2026-12-21 05:06:14.310178+00', '2026-12-21 05:06:14.523302+00', '2026-12-21 05:06:14.310178+00', 18, 'ce9a5a09-225c-47b6-aa89-8054703071d6', 0, 1, 12, 200, '00:00:00.030946', NULL, 'DONE', NULL, NULL, NULL),
	(12, 5, 2, '2026-12-21 05:06:14.310178+00', '2026-12-21 05:06:14.549548+00', '2026-12-21 05:06:14.310178+00', 17, 'ce9a5a09-225c-47b6-aa89-8054703071d6', 0, 1, 12, 200, '00:00:00.031933', NULL, 'DONE', NULL, NULL, NULL),
	(16, NULL, 6, '2026-12-21 05:06:14.621794+00', '2026-12-21 05:06:14.621794+00', NULL, 0, NULL, 0, 0, 0, 0, NULL, NULL, 'UNROUTED', NULL, NULL, NULL),
	(17, NULL, 7, '2026-12-21 05:06:14.653405+00', '2026-12-21 05:06:14.653405+00', NULL, 0, NULL, 0, 0, 0, 0, NULL, NULL, 'UNROUTED', NULL, NULL, NULL),
	(19, 11, 8, '2026-12-21 05:06:15.079525+00', '2026-12-21 05:06:15.590529+00', '2026-12-21 05:06:15.485755+00', 24, '559b1f52-283b-488d-b990-3cff65ee6d4a', 0, 1, 12, 200, '00:00:00.061474', NULL, 'DONE', NULL, NULL, NULL),
	(20, 10, 4, '2026-12-21 05:06:18.620195+00', '2026-12-21 05:06:18.650549+00', '2026-12-21 05:06:18.637186+00', 25, 'c5133ed4-b57a-432f-805f-fc6e138b49a0', 0, 1, 12, 200, '00:00:00.006871', NULL, 'DONE', NULL, NULL, NULL),
	(24, 10, 4, '2026-12-21 05:06:18.660729+00', '2026-12-21 05:06:18.695086+00', '2026-12-21 05:06:18.67948+00', 26, '5da7f6e4-481a-4305-9d29-38ed4d1d35e7', 0, 1, 12, 200, '00:00:00.00445', NULL, 'DONE', NULL, NULL, NULL),
	(2, 1, 1, '2026-12-21 05:06:12.592019+00', '2026-12-21 05:06:22.012754+00', '2026-12-21 05:06:22.005988+00', 28, '888d8659-2764-4665-bbc7-56c0385a4065', 1, 1, 12, 200, '00:00:00.003411', NULL, 'DONE', NULL, NULL, NULL),
	(1, 1, 1, '2026-12-21 05:06:12.503518+00', '2026-12-21 05:06:22.032269+00', '2026-12-21 05:06:22.005988+00', 27, '888d8659-2764-4665-bbc7-56c0385a4065', 1, 1, 12, 200, '00:00:00.005549', NULL, 'DONE', NULL, NULL, NULL),
	(1, 3, 1, '2026-12-21 05:06:12.503518+00', '2026-12-21 05:06:23.712196+00', NULL, 2, NULL, 0, 1, 12, 0, NULL, NULL, 'DISCARDED', NULL, 'the order is gone', NULL),
	(25, 11, 8, '2026-12-21 05:06:24.621354+00', '2026-12-21 05:06:24.829956+00', '2026-12-21 05:06:24.818995+00', 29, '6af8810d-2137-4d29-934d-4360b7c16134', 0, 1, 12, 200, '00:00:00.001922', NULL, 'DONE', NULL, NULL, NULL);

INSERT INTO public.partition_expiry VALUES
	('inbox_message_20261221', 5, 'infinity');

INSERT INTO public.quarantine VALUES
	(8, '{8}', 1, '2026-12-21 05:06:12.973947+00', 'signature_mismatch', '127.0.0.1', 'POST', '', '\x4163636570742d456e636f64696e673a206964656e746974790d0a436f6e6e656374696f6e3a20636c6f73650d0a436f6e74656e742d4c656e6774683a203132300d0a436f6e74656e742d547970653a206170706c69636174696f6e2f6a736f6e0d0a5374726970652d5369676e61747572653a202a2a2a0d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', 'sealed:v1:test:AMhGP5cdr5fubVkM+fCRe/41aSl6XH/F5RY50kbLESExzZu7+FBn/ZNtiQI0uxm65Eh6vXigbZk7DGzudtn35fXCJxK4KFu5henYmcOjnXRgl1NydUOsZrUdTU79XMGYXI5YH4xkmgfAq2e/EjhTViqgeqXgnTu+cTrfSEZK4g1QHF956oiE6k/WinWsVwm2mmBmk6Gfq++H5QMdYJwTMJNn66+gjHI5ZEIgmaarU0PVT3uCR3TIzUEYq9qXfGmlmaJccckNiAd9ZBbmqdEGnm4eNgBjGHsyhNTPugV/bqn2PvHMRMwDgY9S/1KbU/J2S7R41rN9AT4fKGF2wsdjOsZVXg7hWVWTnqPBAzob', '\x7b226964223a20226576745f78222c20226f626a656374223a20226576656e74222c202263726561746564223a20313736363330303030302c202274797065223a20226368617267652e6361707475726564222c202264617461223a207b226f626a656374223a207b226964223a202263685f31227d7d7d'),
	(18, '{18}', 3, '2026-12-21 05:06:14.595013+00', 'basic_auth', '127.0.0.1', 'POST', '', '\x4163636570742d456e636f64696e673a206964656e746974790d0a436f6e6e656374696f6e3a20636c6f73650d0a436f6e74656e742d4c656e6774683a20320d0a436f6e74656e742d547970653a206170706c69636174696f6e2f6a736f6e0d0a557365722d4167656e743a20507974686f6e2d75726c6c69622f332e31310d0a', 'sealed:v1:test:aYmTtO9GHq4OMNhUnEqtsiJ6lkz2aAoX8Jz2naMlgG/T1JtoZUHbRKiGXcJn6UTH30LopIsvSzT2fG4WlJg42CbpGnI569dfKCNZhqpQXTji86BeQ6fOr+abxxD3IkGnLuay/Aa5ZxXycVDmBf8GuZGAziCB8EhZBccu2hXGShtTZjKNCQ/0ZEXwaO+OrMifD1K9We06baOXvU84IcT4MsTp5nvQY4G9/8oSaH7pgxEXA89V/Id/DTRCkMHq7ageozx3SQIE', '\x7b7d');

INSERT INTO public.snapshot_version VALUES
	(true, 24);

INSERT INTO public.source OVERRIDING SYSTEM VALUE VALUES
	(2, 'erp', 'hmac', '', '{"signature": {"in": "header:X-Signature"}, "event_time": {"from": "{json:at}", "unit": "date"}, "message_id": ["{json:id}"], "message_type": ["{json:type}"], "ordering_key": "{json:order}"}', '{sealed:v1:test:MFvRgInIBPj0O/o0wtrDdSKfXSc8scTrDIHG9SwN8psvTUMdTbDzRA==}', 0, true, '2026-12-21 05:06:00.005695+00', '2026-12-21 05:06:00.005695+00', NULL, '[{"id": "ggslwfpqyo", "added_at": "2026-12-21T05:06:00.005695Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 0, 0, 0),
	(3, 'parcels', 'none', '', '{}', '{}', 0, true, '2026-12-21 05:06:00.591594+00', '2026-12-21 05:06:00.591594+00', NULL, '[]', '00:00:00', '', '00:00:00', 0, 0, '{127.0.0.0/8}', '{sealed:v1:test:tIYNo6qeiBcQ186lJeWHIhXQ7gxABSx/1nzZl3UkHNM6zDKx5BAr,sealed:v1:test:e+Y8CcDdARzJJFcJMEiPs3QB1suXMBto+naqvj1QWtP/sTO8/XDeeYPCa7avB+du3VU8yrHK}', '[{"username": "carrier"}, {}]', 0, 0, 0),
	(4, 'orders', 'outbox', '', '{}', '{env:SHOP_DATABASE_URL}', 0, true, '2026-12-21 05:06:01.181914+00', '2026-12-21 05:06:01.181914+00', NULL, '[{"id": "lerejmlvm7", "added_at": "2026-12-21T05:06:01.181914Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 0, 0, 0),
	(5, 'old', 'github', '', '{}', '{}', 0, false, '2026-12-21 05:06:01.814348+00', '2026-12-21 05:06:02.395518+00', '2026-12-21 05:06:02.395518+00', '[]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 0, 0, 0),
	(6, 'sentry', 'sentry', '', '{}', '{sealed:v1:test:uXatW/n40LFcOoYmu1uGGa91J53yuC6oqgD+8O10KU2HDk5nX78Yew==}', 0, true, '2026-12-21 05:06:02.936932+00', '2026-12-21 05:06:02.936932+00', NULL, '[{"id": "uvpr2duw6r", "added_at": "2026-12-21T05:06:02.936932Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 0, 0, 0),
	(7, 'shopify', 'shopify', '', '{}', '{sealed:v1:test:2MbNUu3LyfV5LWWh8tUgHC35mKyRClj7c7n0FEnfzwC4aX4tkLG+mQ==}', 0, true, '2026-12-21 05:06:03.396961+00', '2026-12-21 05:06:03.396961+00', NULL, '[{"id": "iywdy6ml4v", "added_at": "2026-12-21T05:06:03.396961Z"}]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 0, 0, 0),
	(1, 'shop', 'stripe', '', '{"biz_key": {"types": ["invoice.paid"]}}', '{sealed:v1:test:NwMC22fIdeVZCVtzmBrQFjer/Co3jxw8W5hkqrw0iKbAfkR5Ea9RJxE=,sealed:v1:test:xyn7UxuiD0sac8RdUNsvn8BMA89K3fjFCYQkIH0jCLL2ChD5XI7KpQ==}', 0, true, '2026-12-21 05:05:59.415467+00', '2026-12-21 05:06:03.761004+00', NULL, '[{"id": "tu35czg36y", "added_at": "2026-12-21T05:05:59.415467Z"}, {"id": "citxpkppls", "added_at": "2026-12-21T05:06:03.761004Z"}]', '24:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 0, 0, 0),
	(8, 'inboxd', 'inboxd', '', '{}', '{}', 0, false, '2026-12-21 05:06:08.010789+00', '2026-12-21 05:06:08.010789+00', 'infinity', '[]', '00:00:00', '', '00:00:00', 0, 0, '{}', '{}', '[]', 30, 30, 45);

INSERT INTO public.source_traffic VALUES
	(1, 2, '2026-12-21 05:06:00+00', 5, 1, '2026-12-21 05:06:13.086582+00'),
	(2, 2, '2026-12-21 05:06:00+00', 3, 0, '2026-12-21 05:06:18.05991+00'),
	(3, 2, '2026-12-21 05:06:00+00', 3, 1, '2026-12-21 05:06:18.05991+00'),
	(6, 2, '2026-12-21 05:06:00+00', 1, 0, '2026-12-21 05:06:18.05991+00'),
	(7, 2, '2026-12-21 05:06:00+00', 1, 0, '2026-12-21 05:06:18.05991+00'),
	(4, 2, '2026-12-21 05:06:00+00', 2, 0, '2026-12-21 05:06:23.103064+00');

INSERT INTO public.token OVERRIDING SYSTEM VALUE VALUES
	(1, 'admin', '\xc79788e0626be5ae308eb5a1c8c47f2d62e6d644a36454c64986d74ab1fef1ea', '2026-12-21 05:05:54.541757+00', NULL, 'admin', NULL, '{*}', '{*}'),
	(2, 'reader', '\xc608a1eacbd365bb3df4dd08fdbb1235574ecdbdf8c2f80060b724aa254cface', '2026-12-21 05:05:55.16993+00', NULL, 'read', '2999-01-01 00:00:00+00', '{shop*}', '{books}'),
	(3, 'gone', '\x3b4d2d7b84051189991d73da186ece6feb2080347a44f2639989ac51856cc314', '2026-12-21 05:05:55.698005+00', '2026-12-21 05:05:56.193074+00', 'operate', NULL, '{*}', '{*}');

SELECT pg_catalog.setval('public.audit_id_seq', 30, true);

SELECT pg_catalog.setval('public.claim_fence', 29, true);

SELECT pg_catalog.setval('public.goose_db_version_id_seq', 19, true);

SELECT pg_catalog.setval('public.handler_id_seq', 12, true);

SELECT pg_catalog.setval('public.inbox_message_id', 25, true);

SELECT pg_catalog.setval('public.job_id_seq', 1, true);

SELECT pg_catalog.setval('public.source_id_seq', 8, true);

SELECT pg_catalog.setval('public.token_id_seq', 3, true);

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

ALTER TABLE ONLY public.inbox_message_20261221
    ADD CONSTRAINT inbox_message_20261221_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20261222
    ADD CONSTRAINT inbox_message_20261222_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20261223
    ADD CONSTRAINT inbox_message_20261223_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20261224
    ADD CONSTRAINT inbox_message_20261224_pkey PRIMARY KEY (id, received_at);

ALTER TABLE ONLY public.inbox_message_20261225
    ADD CONSTRAINT inbox_message_20261225_pkey PRIMARY KEY (id, received_at);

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

ALTER TABLE ONLY public.job_delivery
    ADD CONSTRAINT job_delivery_pkey PRIMARY KEY (id, handler_id, job_id);

ALTER TABLE ONLY public.job
    ADD CONSTRAINT job_pkey PRIMARY KEY (id);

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

CREATE INDEX attempt_finished ON ONLY public.attempt USING btree (finished_at, id);

CREATE INDEX attempt_20261221_finished_at_id_idx ON public.attempt_20261221 USING btree (finished_at, id);

CREATE INDEX attempt_delivery ON ONLY public.attempt USING btree (id, handler_id);

CREATE INDEX attempt_20261221_id_handler_id_idx ON public.attempt_20261221 USING btree (id, handler_id);

CREATE INDEX attempt_20261222_finished_at_id_idx ON public.attempt_20261222 USING btree (finished_at, id);

CREATE INDEX attempt_20261222_id_handler_id_idx ON public.attempt_20261222 USING btree (id, handler_id);

CREATE INDEX attempt_20261223_finished_at_id_idx ON public.attempt_20261223 USING btree (finished_at, id);

CREATE INDEX attempt_20261223_id_handler_id_idx ON public.attempt_20261223 USING btree (id, handler_id);

CREATE INDEX attempt_20261224_finished_at_id_idx ON public.attempt_20261224 USING btree (finished_at, id);

CREATE INDEX attempt_20261224_id_handler_id_idx ON public.attempt_20261224 USING btree (id, handler_id);

CREATE INDEX attempt_20261225_finished_at_id_idx ON public.attempt_20261225 USING btree (finished_at, id);

CREATE INDEX attempt_20261225_id_handler_id_idx ON public.attempt_20261225 USING btree (id, handler_id);

CREATE INDEX attempt_20261226_finished_at_id_idx ON public.attempt_20261226 USING btree (finished_at, id);

CREATE INDEX attempt_20261226_id_handler_id_idx ON public.attempt_20261226 USING btree (id, handler_id);

CREATE INDEX attempt_20261227_finished_at_id_idx ON public.attempt_20261227 USING btree (finished_at, id);

CREATE INDEX attempt_20261227_id_handler_id_idx ON public.attempt_20261227 USING btree (id, handler_id);

CREATE INDEX attempt_20261228_finished_at_id_idx ON public.attempt_20261228 USING btree (finished_at, id);

CREATE INDEX attempt_20261228_id_handler_id_idx ON public.attempt_20261228 USING btree (id, handler_id);

CREATE INDEX attempt_20261229_finished_at_id_idx ON public.attempt_20261229 USING btree (finished_at, id);

CREATE INDEX attempt_20261229_id_handler_id_idx ON public.attempt_20261229 USING btree (id, handler_id);

CREATE INDEX attempt_20261230_finished_at_id_idx ON public.attempt_20261230 USING btree (finished_at, id);

CREATE INDEX attempt_20261230_id_handler_id_idx ON public.attempt_20261230 USING btree (id, handler_id);

CREATE INDEX audit_message ON public.audit USING btree (message, id) WHERE (message IS NOT NULL);

CREATE INDEX audit_object ON public.audit USING btree (object, id);

CREATE INDEX delivery_lease ON public.delivery USING btree (lease_until) WHERE (status = 'PROCESSING'::text);

CREATE INDEX delivery_parked ON public.delivery USING btree (handler_id, id) WHERE (status = 'MANUAL_REQUIRED'::text);

CREATE INDEX delivery_ready ON public.delivery USING btree (handler_id, next_retry_time, id) WHERE (status = ANY (ARRAY['PENDING'::text, 'FAILED'::text]));

CREATE INDEX delivery_waiting ON public.delivery USING btree (handler_id, source_id, ordering_key, id) WHERE (status = 'WAITING'::text);

CREATE UNIQUE INDEX handler_name ON public.handler USING btree (name) WHERE (deleted_at IS NULL);

CREATE UNIQUE INDEX inbox_biz_key_message ON public.inbox_biz_key USING btree (id);

CREATE INDEX inbox_message_biz_key ON ONLY public.inbox_message USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20261221_biz_key_id_idx ON public.inbox_message_20261221 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_ordering_key ON ONLY public.inbox_message USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20261221_ordering_key_id_idx ON public.inbox_message_20261221 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_source ON ONLY public.inbox_message USING btree (source_id, id);

CREATE INDEX inbox_message_20261221_source_id_id_idx ON public.inbox_message_20261221 USING btree (source_id, id);

CREATE INDEX inbox_message_20261222_biz_key_id_idx ON public.inbox_message_20261222 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20261222_ordering_key_id_idx ON public.inbox_message_20261222 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20261222_source_id_id_idx ON public.inbox_message_20261222 USING btree (source_id, id);

CREATE INDEX inbox_message_20261223_biz_key_id_idx ON public.inbox_message_20261223 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20261223_ordering_key_id_idx ON public.inbox_message_20261223 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20261223_source_id_id_idx ON public.inbox_message_20261223 USING btree (source_id, id);

CREATE INDEX inbox_message_20261224_biz_key_id_idx ON public.inbox_message_20261224 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20261224_ordering_key_id_idx ON public.inbox_message_20261224 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20261224_source_id_id_idx ON public.inbox_message_20261224 USING btree (source_id, id);

CREATE INDEX inbox_message_20261225_biz_key_id_idx ON public.inbox_message_20261225 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20261225_ordering_key_id_idx ON public.inbox_message_20261225 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

CREATE INDEX inbox_message_20261225_source_id_id_idx ON public.inbox_message_20261225 USING btree (source_id, id);

CREATE INDEX inbox_message_20261226_biz_key_id_idx ON public.inbox_message_20261226 USING btree (biz_key, id) WHERE (biz_key IS NOT NULL);

CREATE INDEX inbox_message_20261226_ordering_key_id_idx ON public.inbox_message_20261226 USING btree (ordering_key, id) WHERE (ordering_key IS NOT NULL);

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

CREATE INDEX job_running ON public.job USING btree (id) WHERE (status = 'running'::text);

CREATE INDEX last_delivered_day ON public.last_delivered USING btree (day);

CREATE INDEX outcome_finished ON ONLY public.outcome USING btree (finished_at, id);

CREATE INDEX outcome_20261221_finished_at_id_idx ON public.outcome_20261221 USING btree (finished_at, id);

CREATE INDEX outcome_unrouted ON ONLY public.outcome USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20261221_id_finished_at_idx ON public.outcome_20261221 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_duplicate ON ONLY public.outcome USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20261221_id_finished_at_idx1 ON public.outcome_20261221 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_delivery ON ONLY public.outcome USING btree (id, handler_id);

CREATE INDEX outcome_20261221_id_handler_id_idx ON public.outcome_20261221 USING btree (id, handler_id);

CREATE INDEX outcome_20261222_finished_at_id_idx ON public.outcome_20261222 USING btree (finished_at, id);

CREATE INDEX outcome_20261222_id_finished_at_idx ON public.outcome_20261222 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20261222_id_finished_at_idx1 ON public.outcome_20261222 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20261222_id_handler_id_idx ON public.outcome_20261222 USING btree (id, handler_id);

CREATE INDEX outcome_20261223_finished_at_id_idx ON public.outcome_20261223 USING btree (finished_at, id);

CREATE INDEX outcome_20261223_id_finished_at_idx ON public.outcome_20261223 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20261223_id_finished_at_idx1 ON public.outcome_20261223 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20261223_id_handler_id_idx ON public.outcome_20261223 USING btree (id, handler_id);

CREATE INDEX outcome_20261224_finished_at_id_idx ON public.outcome_20261224 USING btree (finished_at, id);

CREATE INDEX outcome_20261224_id_finished_at_idx ON public.outcome_20261224 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20261224_id_finished_at_idx1 ON public.outcome_20261224 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20261224_id_handler_id_idx ON public.outcome_20261224 USING btree (id, handler_id);

CREATE INDEX outcome_20261225_finished_at_id_idx ON public.outcome_20261225 USING btree (finished_at, id);

CREATE INDEX outcome_20261225_id_finished_at_idx ON public.outcome_20261225 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20261225_id_finished_at_idx1 ON public.outcome_20261225 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

CREATE INDEX outcome_20261225_id_handler_id_idx ON public.outcome_20261225 USING btree (id, handler_id);

CREATE INDEX outcome_20261226_finished_at_id_idx ON public.outcome_20261226 USING btree (finished_at, id);

CREATE INDEX outcome_20261226_id_finished_at_idx ON public.outcome_20261226 USING btree (id, finished_at) WHERE (result = 'UNROUTED'::text);

CREATE INDEX outcome_20261226_id_finished_at_idx1 ON public.outcome_20261226 USING btree (id, finished_at) WHERE (result = 'DUPLICATE'::text);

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

CREATE INDEX quarantine_refused_for ON public.quarantine USING btree (refused_for, id);

CREATE INDEX quarantine_source ON public.quarantine USING btree (source_id, id);

CREATE UNIQUE INDEX source_name ON public.source USING btree (name) WHERE (deleted_at IS NULL);

CREATE UNIQUE INDEX source_own ON public.source USING btree (name) WHERE (deleted_at = 'infinity'::timestamp with time zone);

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20261221_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20261221_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20261222_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20261222_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20261223_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20261223_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20261224_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20261224_id_handler_id_idx;

ALTER INDEX public.attempt_finished ATTACH PARTITION public.attempt_20261225_finished_at_id_idx;

ALTER INDEX public.attempt_delivery ATTACH PARTITION public.attempt_20261225_id_handler_id_idx;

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

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20261221_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20261221_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20261221_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20261221_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20261222_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20261222_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20261222_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20261222_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20261223_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20261223_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20261223_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20261223_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20261224_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20261224_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20261224_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20261224_source_id_id_idx;

ALTER INDEX public.inbox_message_biz_key ATTACH PARTITION public.inbox_message_20261225_biz_key_id_idx;

ALTER INDEX public.inbox_message_ordering_key ATTACH PARTITION public.inbox_message_20261225_ordering_key_id_idx;

ALTER INDEX public.inbox_message_pkey ATTACH PARTITION public.inbox_message_20261225_pkey;

ALTER INDEX public.inbox_message_source ATTACH PARTITION public.inbox_message_20261225_source_id_id_idx;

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

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20261221_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20261221_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20261221_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20261221_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20261222_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20261222_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20261222_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20261222_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20261223_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20261223_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20261223_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20261223_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20261224_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20261224_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20261224_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20261224_id_handler_id_idx;

ALTER INDEX public.outcome_finished ATTACH PARTITION public.outcome_20261225_finished_at_id_idx;

ALTER INDEX public.outcome_unrouted ATTACH PARTITION public.outcome_20261225_id_finished_at_idx;

ALTER INDEX public.outcome_duplicate ATTACH PARTITION public.outcome_20261225_id_finished_at_idx1;

ALTER INDEX public.outcome_delivery ATTACH PARTITION public.outcome_20261225_id_handler_id_idx;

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

CREATE TRIGGER audit_insert_only BEFORE DELETE OR UPDATE OR TRUNCATE ON public.audit FOR EACH STATEMENT EXECUTE FUNCTION public.refuse_change();

CREATE TRIGGER bump AFTER INSERT OR DELETE OR UPDATE OR TRUNCATE ON public.handler FOR EACH STATEMENT EXECUTE FUNCTION public.bump_snapshot_version();

CREATE TRIGGER bump AFTER INSERT OR DELETE OR UPDATE OR TRUNCATE ON public.source FOR EACH STATEMENT EXECUTE FUNCTION public.bump_snapshot_version();

ALTER TABLE ONLY public.audit
    ADD CONSTRAINT audit_token_id_fkey FOREIGN KEY (token_id) REFERENCES public.token(id);

ALTER TABLE ONLY public.job
    ADD CONSTRAINT job_token_id_fkey FOREIGN KEY (token_id) REFERENCES public.token(id);

ALTER TABLE ONLY public.outbox_state
    ADD CONSTRAINT outbox_state_source_id_fkey FOREIGN KEY (source_id) REFERENCES public.source(id);

