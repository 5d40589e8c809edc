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

SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE public.outbox_relay (
    one boolean DEFAULT true NOT NULL,
    owner text DEFAULT ''::text NOT NULL,
    term bigint DEFAULT 0 NOT NULL,
    expires_at timestamp with time zone DEFAULT '-infinity'::timestamp with time zone NOT NULL,
    CONSTRAINT outbox_relay_one_check CHECK (one)
);

CREATE TABLE public.outbox_task (
    id bigint NOT NULL,
    message_id uuid DEFAULT gen_random_uuid() NOT NULL,
    message_type text DEFAULT ''::text NOT NULL,
    biz_key text,
    ordering_key text,
    headers jsonb DEFAULT '{}'::jsonb NOT NULL,
    content_type text DEFAULT 'application/json'::text NOT NULL,
    body bytea NOT NULL,
    next_retry_time timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    status text DEFAULT 'INIT'::text NOT NULL,
    retry_count integer DEFAULT 0 NOT NULL,
    max_retry_count integer DEFAULT 20 NOT NULL,
    claimed_at timestamp with time zone,
    claim_token uuid,
    lease_until timestamp with time zone,
    finished_at timestamp with time zone,
    last_error text
)
WITH (autovacuum_vacuum_scale_factor='0.02', autovacuum_vacuum_threshold='5000', autovacuum_vacuum_cost_delay='0');
ALTER TABLE ONLY public.outbox_task ALTER COLUMN body SET STORAGE EXTERNAL;

ALTER TABLE public.outbox_task ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.outbox_task_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

INSERT INTO public.outbox_relay VALUES
	(true, 'vm-25327-3e7b8c34', 1, '2026-12-26 03:08:20.845304+00');

INSERT INTO public.outbox_task OVERRIDING SYSTEM VALUE VALUES
	(3, '06d32e93-75a1-4ee3-a805-af640676ede5', 'xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx', NULL, NULL, '{}', 'application/json', '\x7b7d', '2026-12-26 03:07:25.620514+00', '2026-12-26 03:07:25.42309+00', 'MANUAL_REQUIRED', 0, 20, NULL, NULL, NULL, NULL, 'the inbox can''t store the event: its type or a key is too long or not valid text'),
	(1, '2d72a865-4993-4654-b011-0e1256908151', 'order.paid', 'order-1', 'order-1', '{}', 'application/json', '\x', '2026-12-26 03:07:25.422326+00', '2026-12-26 03:07:25.422326+00', 'SUCCESS', 0, 20, NULL, NULL, NULL, '2026-12-26 03:07:25.668411+00', NULL),
	(4, '99493c75-dbb7-4eb0-9050-0209d1cafccf', 'order.paid', NULL, 'order-2', '{}', 'application/json', '\x7b226e223a337d', '2026-12-26 03:07:54.784613+00', '2026-12-26 03:07:54.784613+00', 'INIT', 0, 20, NULL, NULL, NULL, NULL, NULL),
	(5, 'f401971b-222a-4598-b838-dc930ca37922', 'order.sent', NULL, 'order-2', '{}', 'application/json', '\x7b226e223a347d', '2026-12-26 03:07:54.784879+00', '2026-12-26 03:07:54.784879+00', 'INIT', 0, 20, NULL, NULL, NULL, NULL, NULL);

SELECT pg_catalog.setval('public.outbox_task_id_seq', 5, true);

ALTER TABLE ONLY public.outbox_relay
    ADD CONSTRAINT outbox_relay_pkey PRIMARY KEY (one);

ALTER TABLE ONLY public.outbox_task
    ADD CONSTRAINT outbox_task_pkey PRIMARY KEY (id);

CREATE UNIQUE INDEX outbox_task_biz_key ON public.outbox_task USING btree (message_type, biz_key) WHERE (biz_key IS NOT NULL);

CREATE INDEX outbox_task_ready ON public.outbox_task USING btree (((ordering_key IS NOT NULL)), next_retry_time, id) WHERE (status = ANY (ARRAY['INIT'::text, 'FAILED'::text]));

CREATE INDEX outbox_task_rest ON public.outbox_task USING btree (status, COALESCE(lease_until, finished_at), id) WHERE (status = ANY (ARRAY['PROCESSING'::text, 'SUCCESS'::text, 'MANUAL_REQUIRED'::text]));
