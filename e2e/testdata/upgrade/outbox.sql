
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
	(true, 'vm-31579-853810b3', 1, '2026-12-21 05:07:04.554106+00');

INSERT INTO public.outbox_task OVERRIDING SYSTEM VALUE VALUES
	(1, '2bd9f4a4-6b27-4abb-a792-43db5c458415', 'order.paid', 'order-1', NULL, '{}', 'application/json', '\x', '2026-12-21 05:06:18.435651+00', '2026-12-21 05:06:18.435651+00', 'SUCCESS', 0, 20, NULL, NULL, NULL, '2026-12-21 05:06:18.640771+00', NULL),
	(3, 'a97cb966-1677-48fc-8214-ecb0a6b4d55e', 'xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx', NULL, NULL, '{}', 'application/json', '\x7b226e223a307d', '2026-12-21 05:06:18.661614+00', '2026-12-21 05:06:18.439873+00', 'MANUAL_REQUIRED', 0, 20, NULL, NULL, NULL, NULL, 'the inbox can''t store the event: its type or a key is too long or not valid text'),
	(4, '2f879da9-1da9-4fba-a13c-5eec1f288791', 'order.paid', 'order-2', NULL, '{}', 'application/json', '\x7b226e223a337d', '2026-12-21 05:06:37.511004+00', '2026-12-21 05:06:37.511004+00', 'INIT', 0, 20, NULL, NULL, NULL, NULL, NULL),
	(5, '1d8f880a-61d7-493f-b102-37d538ab9c29', 'order.sent', NULL, 'order-2', '{}', 'application/json', '\x7b226e223a347d', '2026-12-21 05:06:37.513897+00', '2026-12-21 05:06:37.513897+00', 'INIT', 0, 20, NULL, NULL, NULL, NULL, NULL),
	(6, '228eb440-58fd-4b34-86d4-f97f70398357', 'order.back', NULL, 'order-2', '{}', 'application/json', '\x7b226e223a357d', '2026-12-21 05:06:37.51391+00', '2026-12-21 05:06:37.51391+00', 'INIT', 0, 20, NULL, NULL, NULL, NULL, NULL),
	(7, '9c535a7a-75f3-481f-9693-f23a36209397', 'order.late', NULL, NULL, '{}', 'application/json', '\x7b226e223a367d', '2026-12-21 05:06:37.547778+00', '2026-12-21 05:06:37.547778+00', 'FAILED', 2, 20, NULL, NULL, NULL, NULL, 'lease_expired'),
	(8, '8f0ced17-3e24-4985-8120-8dc201644670', 'order.held', NULL, NULL, '{}', 'application/json', '\x7b226e223a377d', '2026-12-21 05:06:37.567971+00', '2026-12-21 05:06:37.567971+00', 'PROCESSING', 0, 20, '2026-12-21 05:06:37.567489+00', 'a94e6e98-de28-4a54-a240-869daf3d3c40', '2026-12-21 05:06:37.567489+00', NULL, NULL);

SELECT pg_catalog.setval('public.outbox_task_id_seq', 8, true);

ALTER TABLE ONLY public.outbox_relay
    ADD CONSTRAINT outbox_relay_pkey PRIMARY KEY (one);

ALTER TABLE ONLY public.outbox_task
    ADD CONSTRAINT outbox_task_pkey PRIMARY KEY (id);

CREATE UNIQUE INDEX outbox_task_biz_key ON public.outbox_task USING btree (message_type, biz_key) WHERE (biz_key IS NOT NULL);

CREATE INDEX outbox_task_ready ON public.outbox_task USING btree (((ordering_key IS NOT NULL)), next_retry_time, id) WHERE (status = ANY (ARRAY['INIT'::text, 'FAILED'::text]));

CREATE INDEX outbox_task_rest ON public.outbox_task USING btree (status, COALESCE(lease_until, finished_at), id) WHERE (status = ANY (ARRAY['PROCESSING'::text, 'SUCCESS'::text, 'MANUAL_REQUIRED'::text]));

