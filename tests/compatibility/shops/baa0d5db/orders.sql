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
CREATE FUNCTION public.order_month_detach(month date) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
declare
    noun text;
    not_done text;
    found boolean;
begin
    perform pg_advisory_xact_lock(hashtext('order_month'));
    foreach not_done in array array['placed', 'confirmed', 'accepted', 'shipped'] loop
        execute format('select exists (select from %I where status = %L)',
            'orders_' || to_char(month, 'YYYY_MM'), not_done) into found;
        if found then
            return false;
        end if;
    end loop;
    foreach noun in array array['orders', 'order_lines', 'order_history'] loop
        execute format('alter table %I detach partition %I', noun, noun || '_' || to_char(month, 'YYYY_MM'));
    end loop;
    return true;
end $$;
CREATE FUNCTION public.order_month_floor(month date) RETURNS uuid
    LANGUAGE sql IMMUTABLE
    AS $$
    select (lpad(to_hex((extract(epoch from month::timestamp) * 1000)::bigint), 12, '0') || repeat('0', 20))::uuid
$$;
CREATE FUNCTION public.order_month_make(month date) RETURNS void
    LANGUAGE plpgsql
    AS $$
declare
    noun text;
    part text;
begin
    -- Two workers may look at the same moment.
    perform pg_advisory_xact_lock(hashtext('order_month'));
    foreach noun in array array['orders', 'order_lines', 'order_history'] loop
        part := noun || '_' || to_char(month, 'YYYY_MM');
        continue when to_regclass(part) is not null;
        execute format('create table %I (like %I including defaults including constraints)', part, noun);
        execute format('alter table %I attach partition %I for values from (%L) to (%L)', noun, part,
            order_month_floor(month), order_month_floor((month + interval '1 month')::date));
    end loop;
end $$;
CREATE FUNCTION public.orders_gone() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
begin
    delete from order_lines where order_id = any (array(select id from gone));
    delete from order_history where order_id = any (array(select id from gone));
    return null;
end $$;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.carts (
    user_id uuid NOT NULL,
    products uuid[] NOT NULL,
    quantities integer[] NOT NULL,
    updated_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT carts_check CHECK (((cardinality(products) = cardinality(quantities)) AND (cardinality(products) <= 50)))
);
CREATE TABLE public.idempotency (
    user_id uuid NOT NULL,
    key text NOT NULL,
    request_hash bytea NOT NULL,
    answer text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.inbox (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.order_history (
    order_id uuid NOT NULL,
    status text NOT NULL,
    cancel_reason text,
    actor text NOT NULL,
    actor_id uuid,
    at timestamp with time zone NOT NULL
)
PARTITION BY RANGE (order_id);
CREATE TABLE public.order_history_2026_12 (
    order_id uuid NOT NULL,
    status text NOT NULL,
    cancel_reason text,
    actor text NOT NULL,
    actor_id uuid,
    at timestamp with time zone NOT NULL
);
CREATE TABLE public.order_history_2027_01 (
    order_id uuid NOT NULL,
    status text NOT NULL,
    cancel_reason text,
    actor text NOT NULL,
    actor_id uuid,
    at timestamp with time zone NOT NULL
);
CREATE TABLE public.order_history_2027_02 (
    order_id uuid NOT NULL,
    status text NOT NULL,
    cancel_reason text,
    actor text NOT NULL,
    actor_id uuid,
    at timestamp with time zone NOT NULL
);
CREATE TABLE public.order_history_2027_03 (
    order_id uuid NOT NULL,
    status text NOT NULL,
    cancel_reason text,
    actor text NOT NULL,
    actor_id uuid,
    at timestamp with time zone NOT NULL
);
CREATE TABLE public.order_history_2027_04 (
    order_id uuid NOT NULL,
    status text NOT NULL,
    cancel_reason text,
    actor text NOT NULL,
    actor_id uuid,
    at timestamp with time zone NOT NULL
);
CREATE TABLE public.order_idempotency (
    owner uuid NOT NULL,
    key text NOT NULL,
    fingerprint bytea NOT NULL,
    token uuid NOT NULL,
    status integer,
    location text,
    body text,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.order_lines (
    order_id uuid NOT NULL,
    "position" integer NOT NULL,
    product_id uuid NOT NULL,
    quantity integer NOT NULL,
    price_cents bigint NOT NULL,
    CONSTRAINT order_lines_price_cents_check CHECK ((price_cents >= 0)),
    CONSTRAINT order_lines_quantity_check CHECK ((quantity > 0))
)
PARTITION BY RANGE (order_id);
CREATE TABLE public.order_lines_2026_12 (
    order_id uuid NOT NULL,
    "position" integer NOT NULL,
    product_id uuid NOT NULL,
    quantity integer NOT NULL,
    price_cents bigint NOT NULL,
    CONSTRAINT order_lines_price_cents_check CHECK ((price_cents >= 0)),
    CONSTRAINT order_lines_quantity_check CHECK ((quantity > 0))
);
CREATE TABLE public.order_lines_2027_01 (
    order_id uuid NOT NULL,
    "position" integer NOT NULL,
    product_id uuid NOT NULL,
    quantity integer NOT NULL,
    price_cents bigint NOT NULL,
    CONSTRAINT order_lines_price_cents_check CHECK ((price_cents >= 0)),
    CONSTRAINT order_lines_quantity_check CHECK ((quantity > 0))
);
CREATE TABLE public.order_lines_2027_02 (
    order_id uuid NOT NULL,
    "position" integer NOT NULL,
    product_id uuid NOT NULL,
    quantity integer NOT NULL,
    price_cents bigint NOT NULL,
    CONSTRAINT order_lines_price_cents_check CHECK ((price_cents >= 0)),
    CONSTRAINT order_lines_quantity_check CHECK ((quantity > 0))
);
CREATE TABLE public.order_lines_2027_03 (
    order_id uuid NOT NULL,
    "position" integer NOT NULL,
    product_id uuid NOT NULL,
    quantity integer NOT NULL,
    price_cents bigint NOT NULL,
    CONSTRAINT order_lines_price_cents_check CHECK ((price_cents >= 0)),
    CONSTRAINT order_lines_quantity_check CHECK ((quantity > 0))
);
CREATE TABLE public.order_lines_2027_04 (
    order_id uuid NOT NULL,
    "position" integer NOT NULL,
    product_id uuid NOT NULL,
    quantity integer NOT NULL,
    price_cents bigint NOT NULL,
    CONSTRAINT order_lines_price_cents_check CHECK ((price_cents >= 0)),
    CONSTRAINT order_lines_quantity_check CHECK ((quantity > 0))
);
CREATE TABLE public.order_migrations (
    version bigint NOT NULL,
    description text NOT NULL,
    installed_on timestamp with time zone DEFAULT now() NOT NULL,
    success boolean NOT NULL,
    checksum bytea NOT NULL,
    execution_time bigint NOT NULL
);
CREATE TABLE public.orders (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    status text DEFAULT 'placed'::text NOT NULL,
    total_cents bigint NOT NULL,
    currency text NOT NULL,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    accepted_at timestamp with time zone,
    cancel_reason text,
    payment_token text,
    ship_to jsonb,
    CONSTRAINT orders_status_check CHECK ((status = ANY (ARRAY['placed'::text, 'accepted'::text, 'confirmed'::text, 'shipped'::text, 'delivered'::text, 'cancelled'::text]))),
    CONSTRAINT orders_total_cents_check CHECK ((total_cents >= 0))
)
PARTITION BY RANGE (id);
CREATE TABLE public.orders_2026_12 (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    status text DEFAULT 'placed'::text NOT NULL,
    total_cents bigint NOT NULL,
    currency text NOT NULL,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    accepted_at timestamp with time zone,
    cancel_reason text,
    payment_token text,
    ship_to jsonb,
    CONSTRAINT orders_status_check CHECK ((status = ANY (ARRAY['placed'::text, 'accepted'::text, 'confirmed'::text, 'shipped'::text, 'delivered'::text, 'cancelled'::text]))),
    CONSTRAINT orders_total_cents_check CHECK ((total_cents >= 0))
);
CREATE TABLE public.orders_2027_01 (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    status text DEFAULT 'placed'::text NOT NULL,
    total_cents bigint NOT NULL,
    currency text NOT NULL,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    accepted_at timestamp with time zone,
    cancel_reason text,
    payment_token text,
    ship_to jsonb,
    CONSTRAINT orders_status_check CHECK ((status = ANY (ARRAY['placed'::text, 'accepted'::text, 'confirmed'::text, 'shipped'::text, 'delivered'::text, 'cancelled'::text]))),
    CONSTRAINT orders_total_cents_check CHECK ((total_cents >= 0))
);
CREATE TABLE public.orders_2027_02 (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    status text DEFAULT 'placed'::text NOT NULL,
    total_cents bigint NOT NULL,
    currency text NOT NULL,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    accepted_at timestamp with time zone,
    cancel_reason text,
    payment_token text,
    ship_to jsonb,
    CONSTRAINT orders_status_check CHECK ((status = ANY (ARRAY['placed'::text, 'accepted'::text, 'confirmed'::text, 'shipped'::text, 'delivered'::text, 'cancelled'::text]))),
    CONSTRAINT orders_total_cents_check CHECK ((total_cents >= 0))
);
CREATE TABLE public.orders_2027_03 (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    status text DEFAULT 'placed'::text NOT NULL,
    total_cents bigint NOT NULL,
    currency text NOT NULL,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    accepted_at timestamp with time zone,
    cancel_reason text,
    payment_token text,
    ship_to jsonb,
    CONSTRAINT orders_status_check CHECK ((status = ANY (ARRAY['placed'::text, 'accepted'::text, 'confirmed'::text, 'shipped'::text, 'delivered'::text, 'cancelled'::text]))),
    CONSTRAINT orders_total_cents_check CHECK ((total_cents >= 0))
);
CREATE TABLE public.orders_2027_04 (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    status text DEFAULT 'placed'::text NOT NULL,
    total_cents bigint NOT NULL,
    currency text NOT NULL,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    accepted_at timestamp with time zone,
    cancel_reason text,
    payment_token text,
    ship_to jsonb,
    CONSTRAINT orders_status_check CHECK ((status = ANY (ARRAY['placed'::text, 'accepted'::text, 'confirmed'::text, 'shipped'::text, 'delivered'::text, 'cancelled'::text]))),
    CONSTRAINT orders_total_cents_check CHECK ((total_cents >= 0))
);
CREATE TABLE public.outbox (
    id uuid NOT NULL,
    kind text NOT NULL,
    payload text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    retry_at timestamp with time zone DEFAULT now() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    published_at timestamp with time zone
);
CREATE TABLE public.user_addresses (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    recipient text NOT NULL,
    line1 text NOT NULL,
    line2 text,
    city text NOT NULL,
    region text,
    postal_code text NOT NULL,
    country text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.user_emails (
    email text NOT NULL,
    user_id uuid NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.user_idempotency (
    owner uuid NOT NULL,
    key text NOT NULL,
    fingerprint bytea NOT NULL,
    token uuid NOT NULL,
    status integer,
    location text,
    body text,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.user_inbox (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.user_mails (
    object_id uuid NOT NULL,
    kind text NOT NULL,
    user_id uuid NOT NULL,
    recipient text NOT NULL,
    name text NOT NULL,
    facts text NOT NULL,
    state text NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    due_at timestamp with time zone DEFAULT now() NOT NULL,
    claim uuid,
    detail text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    settled_at timestamp with time zone
);
CREATE TABLE public.user_migrations (
    version bigint NOT NULL,
    description text NOT NULL,
    installed_on timestamp with time zone DEFAULT now() NOT NULL,
    success boolean NOT NULL,
    checksum bytea NOT NULL,
    execution_time bigint NOT NULL
);
CREATE TABLE public.user_notifications (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    kind text NOT NULL,
    order_id uuid NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    read_at timestamp with time zone
);
CREATE TABLE public.user_outbox (
    id uuid NOT NULL,
    kind text NOT NULL,
    payload text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    retry_at timestamp with time zone DEFAULT now() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    published_at timestamp with time zone
);
CREATE TABLE public.user_removed_emails (
    email text NOT NULL,
    user_id uuid NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.user_sessions (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    family_hash bytea NOT NULL,
    current_hash bytea NOT NULL,
    user_agent text,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    refreshed_at timestamp with time zone DEFAULT now() NOT NULL,
    expires_at timestamp with time zone NOT NULL
);
CREATE TABLE public.user_webhook_deliveries (
    event_id uuid NOT NULL,
    user_id uuid NOT NULL,
    kind text NOT NULL,
    body text NOT NULL,
    state text DEFAULT 'waiting'::text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    due_at timestamp with time zone DEFAULT (now() + '00:05:00'::interval) NOT NULL,
    claim uuid,
    CONSTRAINT user_webhook_deliveries_state_check CHECK ((state = ANY (ARRAY['waiting'::text, 'delivered'::text, 'given_up'::text])))
);
CREATE TABLE public.user_webhooks (
    user_id uuid NOT NULL,
    url text NOT NULL,
    secret text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.users (
    id uuid NOT NULL,
    email text NOT NULL,
    name text NOT NULL,
    password_hash text NOT NULL,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    role text DEFAULT 'customer'::text NOT NULL,
    deleted_at timestamp with time zone
);
ALTER TABLE ONLY public.order_history ATTACH PARTITION public.order_history_2026_12 FOR VALUES FROM ('01a22ee6-b000-0000-0000-000000000000') TO ('01a2ce8b-d400-0000-0000-000000000000');
ALTER TABLE ONLY public.order_history ATTACH PARTITION public.order_history_2027_01 FOR VALUES FROM ('01a2ce8b-d400-0000-0000-000000000000') TO ('01a36e30-f800-0000-0000-000000000000');
ALTER TABLE ONLY public.order_history ATTACH PARTITION public.order_history_2027_02 FOR VALUES FROM ('01a36e30-f800-0000-0000-000000000000') TO ('01a3fe63-0800-0000-0000-000000000000');
ALTER TABLE ONLY public.order_history ATTACH PARTITION public.order_history_2027_03 FOR VALUES FROM ('01a3fe63-0800-0000-0000-000000000000') TO ('01a49e08-2c00-0000-0000-000000000000');
ALTER TABLE ONLY public.order_history ATTACH PARTITION public.order_history_2027_04 FOR VALUES FROM ('01a49e08-2c00-0000-0000-000000000000') TO ('01a53886-f400-0000-0000-000000000000');
ALTER TABLE ONLY public.order_lines ATTACH PARTITION public.order_lines_2026_12 FOR VALUES FROM ('01a22ee6-b000-0000-0000-000000000000') TO ('01a2ce8b-d400-0000-0000-000000000000');
ALTER TABLE ONLY public.order_lines ATTACH PARTITION public.order_lines_2027_01 FOR VALUES FROM ('01a2ce8b-d400-0000-0000-000000000000') TO ('01a36e30-f800-0000-0000-000000000000');
ALTER TABLE ONLY public.order_lines ATTACH PARTITION public.order_lines_2027_02 FOR VALUES FROM ('01a36e30-f800-0000-0000-000000000000') TO ('01a3fe63-0800-0000-0000-000000000000');
ALTER TABLE ONLY public.order_lines ATTACH PARTITION public.order_lines_2027_03 FOR VALUES FROM ('01a3fe63-0800-0000-0000-000000000000') TO ('01a49e08-2c00-0000-0000-000000000000');
ALTER TABLE ONLY public.order_lines ATTACH PARTITION public.order_lines_2027_04 FOR VALUES FROM ('01a49e08-2c00-0000-0000-000000000000') TO ('01a53886-f400-0000-0000-000000000000');
ALTER TABLE ONLY public.orders ATTACH PARTITION public.orders_2026_12 FOR VALUES FROM ('01a22ee6-b000-0000-0000-000000000000') TO ('01a2ce8b-d400-0000-0000-000000000000');
ALTER TABLE ONLY public.orders ATTACH PARTITION public.orders_2027_01 FOR VALUES FROM ('01a2ce8b-d400-0000-0000-000000000000') TO ('01a36e30-f800-0000-0000-000000000000');
ALTER TABLE ONLY public.orders ATTACH PARTITION public.orders_2027_02 FOR VALUES FROM ('01a36e30-f800-0000-0000-000000000000') TO ('01a3fe63-0800-0000-0000-000000000000');
ALTER TABLE ONLY public.orders ATTACH PARTITION public.orders_2027_03 FOR VALUES FROM ('01a3fe63-0800-0000-0000-000000000000') TO ('01a49e08-2c00-0000-0000-000000000000');
ALTER TABLE ONLY public.orders ATTACH PARTITION public.orders_2027_04 FOR VALUES FROM ('01a49e08-2c00-0000-0000-000000000000') TO ('01a53886-f400-0000-0000-000000000000');
INSERT INTO public.carts VALUES
	('01a2e177-3c56-7468-8395-4416aa961f13', '{01a2e177-3dd2-7138-bfdb-369d232ef7d4}', '{2}', '2027-01-04 16:10:19.027458+00');
INSERT INTO public.inbox VALUES
	('order.work', '01a2e177-3e58-72e5-9d56-0f0054870e25', '2027-01-04 16:10:18.156465+00'),
	('order.work', '01a2e177-3f57-72a5-9b40-c3e5e8f501af', '2027-01-04 16:10:18.355391+00'),
	('order.work', '01a2e177-413c-776b-aa7e-7a41d0f01a6f', '2027-01-04 16:10:18.838717+00'),
	('order.work', '01a2e177-41d6-72c1-8c22-bc10570e99c8', '2027-01-04 16:10:18.98853+00');
INSERT INTO public.order_history_2027_01 VALUES
	('01a2e177-3dff-7255-8073-d44870407012', 'cancelled', 'payment_declined', 'payment', NULL, '2027-01-04 16:10:18.159059+00'),
	('01a2e177-3ec4-7121-81f0-2366983046a2', 'confirmed', NULL, 'payment', NULL, '2027-01-04 16:10:18.356338+00'),
	('01a2e177-3ec4-7121-81f0-2366983046a2', 'cancelled', 'customer', 'customer', '01a2e177-3c56-7468-8395-4416aa961f13', '2027-01-04 16:10:18.372299+00'),
	('01a2e177-4100-74f3-94c3-b077e3e0dd61', 'confirmed', NULL, 'payment', NULL, '2027-01-04 16:10:18.839603+00'),
	('01a2e177-4100-74f3-94c3-b077e3e0dd61', 'shipped', NULL, 'support', '01a2e177-3b6b-7736-9941-4bd7b8e5262c', '2027-01-04 16:10:18.850172+00'),
	('01a2e177-4199-76c9-9907-c474a0d51444', 'confirmed', NULL, 'payment', NULL, '2027-01-04 16:10:18.989484+00');
INSERT INTO public.order_idempotency VALUES
	('01a2e177-3c56-7468-8395-4416aa961f13', 'declined-checkout', '\x1f0e18c2ee22dbd472f39921e6572dd2576bcc4513e24a3c5ababdf6da945126', '01a2e177-3de8-771d-b955-ddf413a3d6b9', 201, '/api/v1/orders/01a2e177-3dff-7255-8073-d44870407012', '{"id":"01a2e177-3dff-7255-8073-d44870407012","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","status":"placed","total_cents":1250,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:10:17.983000Z"}', '2027-01-04 16:10:17.979703+00'),
	('01a2e177-3c56-7468-8395-4416aa961f13', 'cancelled-checkout', '\x4fe6a365e1aa09b0aa96d4f3d0aacc06fcef33823505512d22d60fa2b93cd93f', '01a2e177-3ec4-7121-81f0-23652cd2392c', 201, '/api/v1/orders/01a2e177-3ec4-7121-81f0-2366983046a2', '{"id":"01a2e177-3ec4-7121-81f0-2366983046a2","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","status":"placed","total_cents":1250,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:10:18.180000Z"}', '2027-01-04 16:10:18.180702+00'),
	('01a2e177-3c56-7468-8395-4416aa961f13', 'cancel', '\xe19fa241fac9cf0617d70feed14e7d1d4e7963d8e4aa18373cd14370ae05464e', '01a2e177-3f83-7114-b757-e1fc4098fd75', 200, NULL, '{"id":"01a2e177-3ec4-7121-81f0-2366983046a2","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","status":"cancelled","total_cents":1250,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"cancel_reason":"customer","ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:10:18.180000Z"}', '2027-01-04 16:10:18.37111+00'),
	('01a2e177-3c56-7468-8395-4416aa961f13', 'shipped-checkout', '\x76b6c75563e56cc0d3d9d038830bab84860d08275a5890d992526c44095be908', '01a2e177-4100-74f3-94c3-b076de3eaaf9', 201, '/api/v1/orders/01a2e177-4100-74f3-94c3-b077e3e0dd61', '{"id":"01a2e177-4100-74f3-94c3-b077e3e0dd61","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","status":"placed","total_cents":2500,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":2,"price_cents":1250}],"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:10:18.752000Z"}', '2027-01-04 16:10:18.752428+00'),
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'ship', '\x6526516aeafe5d137e22130f73a8c9f2059e3f79b1f9e05ced4ac16adc4c3f8e', '01a2e177-4161-7581-9d12-01c87faaacab', 200, NULL, '{"id":"01a2e177-4100-74f3-94c3-b077e3e0dd61","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","status":"shipped","total_cents":2500,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":2,"price_cents":1250}],"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:10:18.752000Z"}', '2027-01-04 16:10:18.849356+00'),
	('01a2e177-3c56-7468-8395-4416aa961f13', 'open-checkout', '\x9150121e80f3cbcfe5bd5160e84b9dd98c6b5702eba291b50d2d18f1fdb6887b', '01a2e177-4198-72b1-a8ab-c81982664308', 201, '/api/v1/orders/01a2e177-4199-76c9-9907-c474a0d51444', '{"id":"01a2e177-4199-76c9-9907-c474a0d51444","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","status":"placed","total_cents":3750,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":3,"price_cents":1250}],"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:10:18.905000Z"}', '2027-01-04 16:10:18.904842+00'),
	('01a2e177-3c7a-7250-bd1c-4b3cf0c396d8', 'unfinished-checkout', '\x8de5042e87c8c09597ba609b7fa1ead94cee26f05a351bae4e03697e203c0ec1', '01a2e177-42c8-7245-899d-3176aa62139e', 201, '/api/v1/orders/01a2e177-42ca-74ec-9256-8f319dad027d', '{"id":"01a2e177-42ca-74ec-9256-8f319dad027d","user_id":"01a2e177-3c7a-7250-bd1c-4b3cf0c396d8","status":"placed","total_cents":3400,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e177-3dda-7054-afd0-710f84bc5dc5","quantity":1,"price_cents":3400}],"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:10:19.210000Z"}', '2027-01-04 16:10:19.208411+00');
INSERT INTO public.order_lines_2027_01 VALUES
	('01a2e177-3dff-7255-8073-d44870407012', 1, '01a2e177-3db0-7754-813b-91c7fbc95149', 1, 1250),
	('01a2e177-3ec4-7121-81f0-2366983046a2', 1, '01a2e177-3db0-7754-813b-91c7fbc95149', 1, 1250),
	('01a2e177-4100-74f3-94c3-b077e3e0dd61', 1, '01a2e177-3db0-7754-813b-91c7fbc95149', 2, 1250),
	('01a2e177-4199-76c9-9907-c474a0d51444', 1, '01a2e177-3db0-7754-813b-91c7fbc95149', 3, 1250),
	('01a2e177-42ca-74ec-9256-8f319dad027d', 1, '01a2e177-3dda-7054-afd0-710f84bc5dc5', 1, 3400);
INSERT INTO public.order_migrations VALUES
	(1, 'orders', '2027-01-04 16:10:16.99875+00', true, '\x76a6d963732498e87f6e3f910a53209ab0b2fdc260c1c5ed6b9250ea9f6f516179cc9d91d56393f7ea10ac7914261053', 5299269),
	(2, 'events', '2027-01-04 16:10:17.004402+00', true, '\x0af7dd95222a00139377b77147da182d1990c867f3efff4648b15b58ca0b37e37a43fcc10dd6f239bf605ed43327398b', 2898666),
	(3, 'saga', '2027-01-04 16:10:17.007443+00', true, '\xb7d9d20a3b9cd0bd8be3d84038312425356435fa4f83449e65ec0d96cd9b68a84f8f37fafa43a24f37e33d4a806392ca', 5955226),
	(4, 'validate', '2027-01-04 16:10:17.013878+00', true, '\x63f25377565a93fefec6fd5427cff7d2c62bad5d2edd77b860a157964034202b07416126246c5b49a04b0f3025921772', 1183786),
	(5, 'placed', '2027-01-04 16:10:17.015235+00', true, '\xaf784e89a0f35b344da667a96fa81e4f8d037315949845896280e4cda1fed2fcfb6826892b0f8744a0e75cd18b96cda5', 878154),
	(6, 'months', '2027-01-04 16:10:17.016295+00', true, '\x16e6f38bc187a4ab6e20a4e905f12a9bdc79da58800ee63cf168d47bb0a5304588a4c07002cd4042bdad4abfc2dbb9d0', 32630748),
	(7, 'to ship', '2027-01-04 16:10:17.049224+00', true, '\x81c12b45da1b9eed9d7af703d72867dff43a501359d72b4638f689374a9e400dca38bf6d7f43503cfc81836dc6f9bdce', 3713310),
	(8, 'months are done with', '2027-01-04 16:10:17.053131+00', true, '\xda0c58042620e00df76af4c5d07bb219ed0aa102c408df6a1c89858ffc2a364f3739d85ec341d3e07eb41eef5a45ec1e', 495808),
	(9, 'ship to', '2027-01-04 16:10:17.053783+00', true, '\x567ba763a9c674f147b965d5a60520ca2553886ef565c903f7b157654e3354c59520aa4ea7d851605848f9d9f6decdb9', 655748);
INSERT INTO public.orders_2027_01 VALUES
	('01a2e177-3dff-7255-8073-d44870407012', '01a2e177-3c56-7468-8395-4416aa961f13', 'cancelled', 1250, 'EUR', false, '2027-01-04 16:10:17.983+00', NULL, 'payment_declined', 'tok_declined', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}'),
	('01a2e177-3ec4-7121-81f0-2366983046a2', '01a2e177-3c56-7468-8395-4416aa961f13', 'cancelled', 1250, 'EUR', false, '2027-01-04 16:10:18.18+00', NULL, 'customer', 'tok_ok', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}'),
	('01a2e177-4100-74f3-94c3-b077e3e0dd61', '01a2e177-3c56-7468-8395-4416aa961f13', 'shipped', 2500, 'EUR', false, '2027-01-04 16:10:18.752+00', NULL, NULL, 'tok_ok', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}'),
	('01a2e177-4199-76c9-9907-c474a0d51444', '01a2e177-3c56-7468-8395-4416aa961f13', 'confirmed', 3750, 'EUR', false, '2027-01-04 16:10:18.905+00', NULL, NULL, 'tok_ok', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}'),
	('01a2e177-42ca-74ec-9256-8f319dad027d', '01a2e177-3c7a-7250-bd1c-4b3cf0c396d8', 'placed', 3400, 'EUR', false, '2027-01-04 16:10:19.21+00', NULL, NULL, 'tok_ok', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}');
INSERT INTO public.outbox VALUES
	('01a2e177-3e03-7653-bb03-f7f154258e81', 'order.placed', '{"event_id":"01a2e177-3e03-7653-bb03-f7f154258e81","order_id":"01a2e177-3dff-7255-8073-d44870407012","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","total_cents":1250,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"payment_token":"tok_declined","synthetic":false,"placed_at":"2027-01-04T16:10:17.983000Z","at":"2027-01-04T16:10:17.983000Z"}', '2027-01-04 16:10:17.989268+00', '2027-01-04 16:10:17.989268+00', 1, '2027-01-04 16:10:18.059223+00'),
	('01a2e177-3eaf-7333-aa3b-619b301f3c44', 'order.cancelled', '{"event_id":"01a2e177-3eaf-7333-aa3b-619b301f3c44","order_id":"01a2e177-3dff-7255-8073-d44870407012","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","total_cents":1250,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"cancel_reason":"payment_declined","synthetic":false,"placed_at":"2027-01-04T16:10:17.983000Z","at":"2027-01-04T16:10:18.159059Z"}', '2027-01-04 16:10:18.156465+00', '2027-01-04 16:10:18.156465+00', 1, '2027-01-04 16:10:18.182385+00'),
	('01a2e177-3ec6-75f7-b476-aaf0c265904b', 'order.placed', '{"event_id":"01a2e177-3ec6-75f7-b476-aaf0c265904b","order_id":"01a2e177-3ec4-7121-81f0-2366983046a2","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","total_cents":1250,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"payment_token":"tok_ok","synthetic":false,"placed_at":"2027-01-04T16:10:18.180000Z","at":"2027-01-04T16:10:18.180000Z"}', '2027-01-04 16:10:18.182877+00', '2027-01-04 16:10:18.182877+00', 1, '2027-01-04 16:10:18.209899+00'),
	('01a2e177-3f74-7081-8f33-c65111b487f8', 'order.confirmed', '{"event_id":"01a2e177-3f74-7081-8f33-c65111b487f8","order_id":"01a2e177-3ec4-7121-81f0-2366983046a2","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","total_cents":1250,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"synthetic":false,"placed_at":"2027-01-04T16:10:18.180000Z","at":"2027-01-04T16:10:18.356338Z"}', '2027-01-04 16:10:18.355391+00', '2027-01-04 16:10:18.355391+00', 1, '2027-01-04 16:10:18.381726+00'),
	('01a2e177-3f84-73b2-a07e-9f989a10c371', 'order.cancelled', '{"event_id":"01a2e177-3f84-73b2-a07e-9f989a10c371","order_id":"01a2e177-3ec4-7121-81f0-2366983046a2","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","total_cents":1250,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"cancel_reason":"customer","synthetic":false,"placed_at":"2027-01-04T16:10:18.180000Z","at":"2027-01-04T16:10:18.372299Z"}', '2027-01-04 16:10:18.371365+00', '2027-01-04 16:10:18.371365+00', 1, '2027-01-04 16:10:18.381726+00'),
	('01a2e177-4102-72f3-8e9a-2080a78cbede', 'order.placed', '{"event_id":"01a2e177-4102-72f3-8e9a-2080a78cbede","order_id":"01a2e177-4100-74f3-94c3-b077e3e0dd61","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","total_cents":2500,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":2,"price_cents":1250}],"payment_token":"tok_ok","synthetic":false,"placed_at":"2027-01-04T16:10:18.752000Z","at":"2027-01-04T16:10:18.752000Z"}', '2027-01-04 16:10:18.754216+00', '2027-01-04 16:10:18.754216+00', 1, '2027-01-04 16:10:18.76202+00'),
	('01a2e177-4157-722e-9883-dd4defd9a69b', 'order.confirmed', '{"event_id":"01a2e177-4157-722e-9883-dd4defd9a69b","order_id":"01a2e177-4100-74f3-94c3-b077e3e0dd61","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","total_cents":2500,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":2,"price_cents":1250}],"synthetic":false,"placed_at":"2027-01-04T16:10:18.752000Z","at":"2027-01-04T16:10:18.839603Z"}', '2027-01-04 16:10:18.838717+00', '2027-01-04 16:10:18.838717+00', 1, '2027-01-04 16:10:18.849879+00'),
	('01a2e177-4162-7512-8911-082d68d3ebd9', 'order.shipped', '{"event_id":"01a2e177-4162-7512-8911-082d68d3ebd9","order_id":"01a2e177-4100-74f3-94c3-b077e3e0dd61","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","total_cents":2500,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":2,"price_cents":1250}],"synthetic":false,"placed_at":"2027-01-04T16:10:18.752000Z","at":"2027-01-04T16:10:18.850172Z"}', '2027-01-04 16:10:18.849568+00', '2027-01-04 16:10:18.849568+00', 1, '2027-01-04 16:10:18.873174+00'),
	('01a2e177-419a-711b-8a2f-4b5b69481efc', 'order.placed', '{"event_id":"01a2e177-419a-711b-8a2f-4b5b69481efc","order_id":"01a2e177-4199-76c9-9907-c474a0d51444","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","total_cents":3750,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":3,"price_cents":1250}],"payment_token":"tok_ok","synthetic":false,"placed_at":"2027-01-04T16:10:18.905000Z","at":"2027-01-04T16:10:18.905000Z"}', '2027-01-04 16:10:18.906596+00', '2027-01-04 16:10:18.906596+00', 1, '2027-01-04 16:10:18.917878+00'),
	('01a2e177-41ed-77b1-9ce4-4789403c4615', 'order.confirmed', '{"event_id":"01a2e177-41ed-77b1-9ce4-4789403c4615","order_id":"01a2e177-4199-76c9-9907-c474a0d51444","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","total_cents":3750,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":3,"price_cents":1250}],"synthetic":false,"placed_at":"2027-01-04T16:10:18.905000Z","at":"2027-01-04T16:10:18.989484Z"}', '2027-01-04 16:10:18.98853+00', '2027-01-04 16:10:18.98853+00', 1, '2027-01-04 16:10:19.004594+00'),
	('01a2e177-42cb-708b-b0e3-0742b739dcc6', 'order.placed', '{"event_id":"01a2e177-42cb-708b-b0e3-0742b739dcc6","order_id":"01a2e177-42ca-74ec-9256-8f319dad027d","user_id":"01a2e177-3c7a-7250-bd1c-4b3cf0c396d8","total_cents":3400,"currency":"EUR","lines":[{"product_id":"01a2e177-3dda-7054-afd0-710f84bc5dc5","quantity":1,"price_cents":3400}],"payment_token":"tok_ok","synthetic":false,"placed_at":"2027-01-04T16:10:19.210000Z","at":"2027-01-04T16:10:19.210000Z"}', '2027-01-04 16:10:19.211717+00', '2027-01-04 16:10:19.211717+00', 0, NULL);
INSERT INTO public.user_addresses VALUES
	('01a2e177-3d46-726a-bb99-2adf74bfedc1', '01a2e177-3c56-7468-8395-4416aa961f13', 'Alice O''Neill', 'Teestraße 1', NULL, 'Berlin', NULL, '10115', 'DE', '2027-01-04 16:10:17.798474+00');
INSERT INTO public.user_emails VALUES
	('admin@example.com', '01a2e177-3b6b-7736-9941-4bd7b8e5262c', '2027-01-04 16:10:17.459754+00'),
	('alice@example.com', '01a2e177-3c56-7468-8395-4416aa961f13', '2027-01-04 16:10:17.558299+00'),
	('bob@example.com', '01a2e177-3c7a-7250-bd1c-4b3cf0c396d8', '2027-01-04 16:10:17.594162+00');
INSERT INTO public.user_idempotency VALUES
	('01a2e177-3c56-7468-8395-4416aa961f13', 'address', '\x1965b0b55d7af82bca3c4fa2b6b2d8f47432f0719062a886655f64c4221d5a7e', '01a2e177-3d44-71a5-9233-65038c0b922f', 201, '/api/v1/users/me/addresses/01a2e177-3d46-726a-bb99-2adf74bfedc1', '{"id":"01a2e177-3d46-726a-bb99-2adf74bfedc1","recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"}', '2027-01-04 16:10:17.797813+00');
INSERT INTO public.user_inbox VALUES
	('email.work', '01a2e177-3c54-75cf-aa4c-100b94bd9ba3', '2027-01-04 16:10:18.094576+00'),
	('email.work', '01a2e177-3c77-732f-b549-2d51ec909969', '2027-01-04 16:10:18.094576+00'),
	('email.work', '01a2e177-3c9c-703c-9f6b-123c698fea6c', '2027-01-04 16:10:18.094576+00'),
	('email.work', '01a2e177-3cc6-70ed-a517-74a7a2c64dc6', '2027-01-04 16:10:18.094576+00'),
	('notification.work', '01a2e177-3e03-7653-bb03-f7f154258e81', '2027-01-04 16:10:18.56299+00'),
	('notification.work', '01a2e177-3eaf-7333-aa3b-619b301f3c44', '2027-01-04 16:10:18.56299+00'),
	('notification.work', '01a2e177-3ec6-75f7-b476-aaf0c265904b', '2027-01-04 16:10:18.56299+00'),
	('notification.work', '01a2e177-3f74-7081-8f33-c65111b487f8', '2027-01-04 16:10:18.56299+00'),
	('notification.work', '01a2e177-3f84-73b2-a07e-9f989a10c371', '2027-01-04 16:10:18.56299+00'),
	('email.work', '01a2e177-3eaf-7333-aa3b-619b301f3c44', '2027-01-04 16:10:18.68913+00'),
	('email.work', '01a2e177-3f74-7081-8f33-c65111b487f8', '2027-01-04 16:10:18.68913+00'),
	('email.work', '01a2e177-3f84-73b2-a07e-9f989a10c371', '2027-01-04 16:10:18.68913+00'),
	('email.work', '01a2e177-40f1-7699-906c-4d2a23f90f88', '2027-01-04 16:10:19.15216+00'),
	('email.work', '01a2e177-4157-722e-9883-dd4defd9a69b', '2027-01-04 16:10:19.15216+00'),
	('email.work', '01a2e177-4162-7512-8911-082d68d3ebd9', '2027-01-04 16:10:19.15216+00'),
	('email.work', '01a2e177-418c-7481-8524-3269aba699b9', '2027-01-04 16:10:19.15216+00'),
	('email.work', '01a2e177-41ed-77b1-9ce4-4789403c4615', '2027-01-04 16:10:19.15216+00'),
	('notification.work', '01a2e177-4102-72f3-8e9a-2080a78cbede', '2027-01-04 16:10:19.159049+00'),
	('notification.work', '01a2e177-4157-722e-9883-dd4defd9a69b', '2027-01-04 16:10:19.1592+00'),
	('notification.work', '01a2e177-4162-7512-8911-082d68d3ebd9', '2027-01-04 16:10:19.159301+00');
INSERT INTO public.user_mails VALUES
	('01a2e177-3c7a-7250-bd1c-4b3cf0c396d8', 'user.registered', '01a2e177-3c7a-7250-bd1c-4b3cf0c396d8', 'bob@example.com', 'Bob Müller', '{"order_id":null,"amount_cents":0,"currency":"","lines":[],"cancel_reason":null}', 'sent', 1, '2027-01-04 16:10:18.151663+00', NULL, NULL, '2027-01-04 16:10:18.094576+00', '2027-01-04 16:10:18.151663+00'),
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'user.registered', '01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'admin@example.com', 'Ada', '{"order_id":null,"amount_cents":0,"currency":"","lines":[],"cancel_reason":null}', 'sent', 1, '2027-01-04 16:10:18.152572+00', NULL, NULL, '2027-01-04 16:10:18.094576+00', '2027-01-04 16:10:18.152572+00'),
	('01a2e177-3c56-7468-8395-4416aa961f13', 'user.registered', '01a2e177-3c56-7468-8395-4416aa961f13', 'alice@example.com', 'Alice O''Neill', '{"order_id":null,"amount_cents":0,"currency":"","lines":[],"cancel_reason":null}', 'sent', 1, '2027-01-04 16:10:18.152547+00', NULL, NULL, '2027-01-04 16:10:18.094576+00', '2027-01-04 16:10:18.152547+00'),
	('01a2e177-3dff-7255-8073-d44870407012', 'order.cancelled', '01a2e177-3c56-7468-8395-4416aa961f13', 'alice@example.com', 'Alice O''Neill', '{"order_id":"01a2e177-3dff-7255-8073-d44870407012","amount_cents":1250,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"cancel_reason":"payment_declined"}', 'sent', 1, '2027-01-04 16:10:18.739179+00', NULL, NULL, '2027-01-04 16:10:18.68913+00', '2027-01-04 16:10:18.739179+00'),
	('01a2e177-3ec4-7121-81f0-2366983046a2', 'order.cancelled', '01a2e177-3c56-7468-8395-4416aa961f13', 'alice@example.com', 'Alice O''Neill', '{"order_id":"01a2e177-3ec4-7121-81f0-2366983046a2","amount_cents":1250,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"cancel_reason":"customer"}', 'sent', 1, '2027-01-04 16:10:18.739476+00', NULL, NULL, '2027-01-04 16:10:18.68913+00', '2027-01-04 16:10:18.739476+00'),
	('01a2e177-3ec4-7121-81f0-2366983046a2', 'order.confirmed', '01a2e177-3c56-7468-8395-4416aa961f13', 'alice@example.com', 'Alice O''Neill', '{"order_id":"01a2e177-3ec4-7121-81f0-2366983046a2","amount_cents":1250,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":1,"price_cents":1250}],"cancel_reason":null}', 'sent', 1, '2027-01-04 16:10:18.739878+00', NULL, NULL, '2027-01-04 16:10:18.68913+00', '2027-01-04 16:10:18.739878+00'),
	('01a2e177-4100-74f3-94c3-b077e3e0dd61', 'order.confirmed', '01a2e177-3c56-7468-8395-4416aa961f13', 'alice@example.com', 'Alice O''Neill', '{"order_id":"01a2e177-4100-74f3-94c3-b077e3e0dd61","amount_cents":2500,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":2,"price_cents":1250}],"cancel_reason":null}', 'waiting', 1, '2027-01-04 16:11:19.174956+00', '01a2e177-42a5-7457-aadc-73a61e0dd23f', NULL, '2027-01-04 16:10:19.15216+00', NULL),
	('01a2e177-40f1-7699-906c-4d2a23f90f88', 'payment.refunded', '01a2e177-3c56-7468-8395-4416aa961f13', 'alice@example.com', 'Alice O''Neill', '{"order_id":"01a2e177-3ec4-7121-81f0-2366983046a2","amount_cents":1250,"currency":"EUR","lines":[],"cancel_reason":null}', 'waiting', 1, '2027-01-04 16:11:19.174956+00', '01a2e177-42a5-7457-aadc-73a61e0dd23f', NULL, '2027-01-04 16:10:19.15216+00', NULL),
	('01a2e177-418c-7481-8524-3269aba699b9', 'payment.refunded', '01a2e177-3c56-7468-8395-4416aa961f13', 'alice@example.com', 'Alice O''Neill', '{"order_id":"01a2e177-4100-74f3-94c3-b077e3e0dd61","amount_cents":300,"currency":"EUR","lines":[],"cancel_reason":null}', 'waiting', 1, '2027-01-04 16:11:19.174956+00', '01a2e177-42a5-7457-aadc-73a61e0dd23f', NULL, '2027-01-04 16:10:19.15216+00', NULL),
	('01a2e177-4199-76c9-9907-c474a0d51444', 'order.confirmed', '01a2e177-3c56-7468-8395-4416aa961f13', 'alice@example.com', 'Alice O''Neill', '{"order_id":"01a2e177-4199-76c9-9907-c474a0d51444","amount_cents":3750,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":3,"price_cents":1250}],"cancel_reason":null}', 'waiting', 1, '2027-01-04 16:11:19.174956+00', '01a2e177-42a5-7457-aadc-73a61e0dd23f', NULL, '2027-01-04 16:10:19.15216+00', NULL),
	('01a2e177-4100-74f3-94c3-b077e3e0dd61', 'order.shipped', '01a2e177-3c56-7468-8395-4416aa961f13', 'alice@example.com', 'Alice O''Neill', '{"order_id":"01a2e177-4100-74f3-94c3-b077e3e0dd61","amount_cents":2500,"currency":"EUR","lines":[{"product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":2,"price_cents":1250}],"cancel_reason":null}', 'waiting', 1, '2027-01-04 16:11:19.174956+00', '01a2e177-42a5-7457-aadc-73a61e0dd23f', NULL, '2027-01-04 16:10:19.15216+00', NULL);
INSERT INTO public.user_migrations VALUES
	(1, 'users', '2027-01-04 16:10:16.896953+00', true, '\x7aab0c40f4bedad173efd211bbcd13410fd93fe75b88d0d7ddc6a4ca538659de46745848fe84005e9ba74cbbb11dc3e2', 2732315),
	(2, 'accounts', '2027-01-04 16:10:16.900021+00', true, '\x3e8317337348d5411e250f57a7d493fdd827c3f3048780cb5076496878a79cd2965fd59490ae825d8d604ada029df899', 8592372),
	(3, 'mails', '2027-01-04 16:10:16.908858+00', true, '\x18e4dd4feac9d9082c61a77914a81290353691c75688b6ef2783bffe6728bfc33a19256b8bc00fa81bd11f91e5f76ea0', 2388390),
	(4, 'notifications', '2027-01-04 16:10:16.911429+00', true, '\x24fbfd4c1d15c51b6008378d0f3376033b38534916da9ad795542d2be46ff7bda1fe70d2118cebfb1617d01cdfa7c742', 4310569),
	(5, 'expired mails', '2027-01-04 16:10:16.915965+00', true, '\x7cac918ba0373530af52e0d2b4b300ed419230d69a1ea7545320dd84689e6ec2a3986c2a89298e2c04fc56930818d660', 1688881),
	(6, 'webhooks are called apart', '2027-01-04 16:10:16.917897+00', true, '\x895dd5bb410562dd78bdddcc6b2b4324379b1b1680035e5d517905ea30336c8674373cd21f93e184443bdab6bc075b3a', 1621836);
INSERT INTO public.user_notifications VALUES
	('01a2e177-4043-719d-bc6a-c98d05593ec5', '01a2e177-3c56-7468-8395-4416aa961f13', 'order.cancelled', '01a2e177-3dff-7255-8073-d44870407012', '2027-01-04 16:10:18.56299+00', NULL),
	('01a2e177-4043-719d-bc6a-c98c9f28ff65', '01a2e177-3c56-7468-8395-4416aa961f13', 'order.placed', '01a2e177-3dff-7255-8073-d44870407012', '2027-01-04 16:10:18.56299+00', NULL),
	('01a2e177-4043-719d-bc6a-c98fd30ef212', '01a2e177-3c56-7468-8395-4416aa961f13', 'order.cancelled', '01a2e177-3ec4-7121-81f0-2366983046a2', '2027-01-04 16:10:18.56299+00', NULL),
	('01a2e177-4043-719d-bc6a-c990b255b6c8', '01a2e177-3c56-7468-8395-4416aa961f13', 'order.confirmed', '01a2e177-3ec4-7121-81f0-2366983046a2', '2027-01-04 16:10:18.56299+00', NULL),
	('01a2e177-4043-719d-bc6a-c98ee3c2fa3c', '01a2e177-3c56-7468-8395-4416aa961f13', 'order.placed', '01a2e177-3ec4-7121-81f0-2366983046a2', '2027-01-04 16:10:18.56299+00', NULL),
	('01a2e177-429f-7607-9b8a-9a5b43c57731', '01a2e177-3c56-7468-8395-4416aa961f13', 'order.confirmed', '01a2e177-4100-74f3-94c3-b077e3e0dd61', '2027-01-04 16:10:19.1592+00', NULL),
	('01a2e177-429f-7607-9b8a-9a5ae4d0a809', '01a2e177-3c56-7468-8395-4416aa961f13', 'order.placed', '01a2e177-4100-74f3-94c3-b077e3e0dd61', '2027-01-04 16:10:19.159049+00', NULL),
	('01a2e177-42a5-7457-aadc-73a76cf6ac31', '01a2e177-3c56-7468-8395-4416aa961f13', 'order.shipped', '01a2e177-4100-74f3-94c3-b077e3e0dd61', '2027-01-04 16:10:19.159301+00', NULL);
INSERT INTO public.user_outbox VALUES
	('01a2e177-3c54-75cf-aa4c-100b94bd9ba3', 'user.registered', '{"event_id":"01a2e177-3c54-75cf-aa4c-100b94bd9ba3","user_id":"01a2e177-3b6b-7736-9941-4bd7b8e5262c","synthetic":false}', '2027-01-04 16:10:17.55532+00', '2027-01-04 16:10:17.55532+00', 1, '2027-01-04 16:10:17.587197+00'),
	('01a2e177-3c77-732f-b549-2d51ec909969', 'user.registered', '{"event_id":"01a2e177-3c77-732f-b549-2d51ec909969","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","synthetic":false}', '2027-01-04 16:10:17.590718+00', '2027-01-04 16:10:17.590718+00', 1, '2027-01-04 16:10:17.617732+00'),
	('01a2e177-3c9c-703c-9f6b-123c698fea6c', 'user.registered', '{"event_id":"01a2e177-3c9c-703c-9f6b-123c698fea6c","user_id":"01a2e177-3c7a-7250-bd1c-4b3cf0c396d8","synthetic":false}', '2027-01-04 16:10:17.628322+00', '2027-01-04 16:10:17.628322+00', 1, '2027-01-04 16:10:17.650129+00'),
	('01a2e177-3cc6-70ed-a517-74a7a2c64dc6', 'user.registered', '{"event_id":"01a2e177-3cc6-70ed-a517-74a7a2c64dc6","user_id":"01a2e177-3c9e-7159-bf2a-0d74ca98d0d0","synthetic":false}', '2027-01-04 16:10:17.669743+00', '2027-01-04 16:10:17.669743+00', 1, '2027-01-04 16:10:17.677825+00');
INSERT INTO public.user_sessions VALUES
	('01a2e177-3d41-74d9-80c9-f3f111cf49ed', '01a2e177-3c56-7468-8395-4416aa961f13', '\x53c4d975285e7eec90185f6a05a0d4068d23ce930cb1f7058f8627fe934c774d', '\xee766ea02dd7e6ec8504b9f122e64b2ab947129ee37ee13041f702b9f77bc574', NULL, false, '2027-01-04 16:10:17.793867+00', '2027-01-04 16:10:17.793867+00', '2027-02-03 16:10:17.793867+00'),
	('01a2e177-3d96-7305-a00a-654c6f933628', '01a2e177-3b6b-7736-9941-4bd7b8e5262c', '\xb6364396b040c8942dbfff8801918eb1f29d5a3b3dcb258d86f0ac069aa4b8f1', '\x85b25faf2a5a6519c68631a8c598bbb8b7e67a15b9e2d4cc4355691ba1cc6fa8', NULL, false, '2027-01-04 16:10:17.878187+00', '2027-01-04 16:10:17.878187+00', '2027-02-03 16:10:17.878187+00'),
	('01a2e177-4288-72d5-8019-4e47d928f33b', '01a2e177-3c56-7468-8395-4416aa961f13', '\x279c8e88a922442a37907c7ea1ddf49284fb3274ebf91966dbe0ca2991849d3c', '\xa4d719ce3b0d53acc8ae8fa58bfe2574303f7e0a679876ad90ab7d2586fd9fd2', NULL, false, '2027-01-04 16:10:19.145252+00', '2027-01-04 16:10:19.145252+00', '2027-02-03 16:10:19.145252+00'),
	('01a2e177-42c5-72e9-9099-3fb33abd96b0', '01a2e177-3c7a-7250-bd1c-4b3cf0c396d8', '\x4a6130cd4634b8cc11520398d8b6f0ee0929d9bd2f8eb9601da9b09a8cb3bbb4', '\xf98fe436b397a7c64ca1c66068db90a33e68cdd59be28380eb5e4737a16df211', NULL, false, '2027-01-04 16:10:19.205992+00', '2027-01-04 16:10:19.205992+00', '2027-02-03 16:10:19.205992+00');
INSERT INTO public.users VALUES
	('01a2e177-3c56-7468-8395-4416aa961f13', 'alice@example.com', 'Alice O''Neill', '$argon2id$v=19$m=19456,t=2,p=1$GDgUfpcRFnzY4EbKEkLS2A$+GN6ixM55RffGa5LlPPo6ZTQAsc9Rns7jULDQ9ZeKpA', false, '2027-01-04 16:10:17.590718+00', 'customer', NULL),
	('01a2e177-3c7a-7250-bd1c-4b3cf0c396d8', 'bob@example.com', 'Bob Müller', '$argon2id$v=19$m=19456,t=2,p=1$KQ9IQ3hONZuocgS9IsRgJw$cD9n0HaCM7MAEoArQumV+vk9Tj6KZh/yysFTHvWmX3g', false, '2027-01-04 16:10:17.628322+00', 'customer', NULL),
	('01a2e177-3c9e-7159-bf2a-0d74ca98d0d0', '01a2e177-3c9e-7159-bf2a-0d74ca98d0d0@deleted.invalid', 'deleted', '-', false, '2027-01-04 16:10:17.669743+00', 'customer', '2027-01-04 16:10:17.745655+00'),
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'admin@example.com', 'Ada', '$argon2id$v=19$m=19456,t=2,p=1$B0/DR34LBhi95gNpwws3Vg$1OztnXWQN5740uWksVq+py4YWOqkRjqPN2YUdH/eG7k', false, '2027-01-04 16:10:17.55532+00', 'admin', NULL);
ALTER TABLE ONLY public.carts
    ADD CONSTRAINT carts_pkey PRIMARY KEY (user_id);
ALTER TABLE ONLY public.idempotency
    ADD CONSTRAINT idempotency_pkey PRIMARY KEY (user_id, key);
ALTER TABLE ONLY public.inbox
    ADD CONSTRAINT inbox_pkey PRIMARY KEY (consumer, event_id);
ALTER TABLE ONLY public.order_history
    ADD CONSTRAINT order_history_pkey PRIMARY KEY (order_id, status);
ALTER TABLE ONLY public.order_history_2026_12
    ADD CONSTRAINT order_history_2026_12_pkey PRIMARY KEY (order_id, status);
ALTER TABLE ONLY public.order_history_2027_01
    ADD CONSTRAINT order_history_2027_01_pkey PRIMARY KEY (order_id, status);
ALTER TABLE ONLY public.order_history_2027_02
    ADD CONSTRAINT order_history_2027_02_pkey PRIMARY KEY (order_id, status);
ALTER TABLE ONLY public.order_history_2027_03
    ADD CONSTRAINT order_history_2027_03_pkey PRIMARY KEY (order_id, status);
ALTER TABLE ONLY public.order_history_2027_04
    ADD CONSTRAINT order_history_2027_04_pkey PRIMARY KEY (order_id, status);
ALTER TABLE ONLY public.order_idempotency
    ADD CONSTRAINT order_idempotency_pkey PRIMARY KEY (owner, key);
ALTER TABLE ONLY public.order_lines
    ADD CONSTRAINT order_lines_pkey PRIMARY KEY (order_id, "position");
ALTER TABLE ONLY public.order_lines_2026_12
    ADD CONSTRAINT order_lines_2026_12_pkey PRIMARY KEY (order_id, "position");
ALTER TABLE ONLY public.order_lines_2027_01
    ADD CONSTRAINT order_lines_2027_01_pkey PRIMARY KEY (order_id, "position");
ALTER TABLE ONLY public.order_lines_2027_02
    ADD CONSTRAINT order_lines_2027_02_pkey PRIMARY KEY (order_id, "position");
ALTER TABLE ONLY public.order_lines_2027_03
    ADD CONSTRAINT order_lines_2027_03_pkey PRIMARY KEY (order_id, "position");
ALTER TABLE ONLY public.order_lines_2027_04
    ADD CONSTRAINT order_lines_2027_04_pkey PRIMARY KEY (order_id, "position");
ALTER TABLE ONLY public.order_migrations
    ADD CONSTRAINT order_migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.orders
    ADD CONSTRAINT orders_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.orders_2026_12
    ADD CONSTRAINT orders_2026_12_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.orders_2027_01
    ADD CONSTRAINT orders_2027_01_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.orders_2027_02
    ADD CONSTRAINT orders_2027_02_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.orders_2027_03
    ADD CONSTRAINT orders_2027_03_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.orders_2027_04
    ADD CONSTRAINT orders_2027_04_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.outbox
    ADD CONSTRAINT outbox_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.user_addresses
    ADD CONSTRAINT user_addresses_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.user_emails
    ADD CONSTRAINT user_emails_pkey PRIMARY KEY (email);
ALTER TABLE ONLY public.user_idempotency
    ADD CONSTRAINT user_idempotency_pkey PRIMARY KEY (owner, key);
ALTER TABLE ONLY public.user_inbox
    ADD CONSTRAINT user_inbox_pkey PRIMARY KEY (consumer, event_id);
ALTER TABLE ONLY public.user_mails
    ADD CONSTRAINT user_mails_pkey PRIMARY KEY (object_id, kind);
ALTER TABLE public.user_mails
    ADD CONSTRAINT user_mails_state_check CHECK ((state = ANY (ARRAY['waiting'::text, 'sent'::text, 'unsent'::text, 'failed'::text, 'expired'::text]))) NOT VALID;
ALTER TABLE ONLY public.user_migrations
    ADD CONSTRAINT user_migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.user_notifications
    ADD CONSTRAINT user_notifications_order_id_kind_key UNIQUE (order_id, kind);
ALTER TABLE ONLY public.user_notifications
    ADD CONSTRAINT user_notifications_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.user_outbox
    ADD CONSTRAINT user_outbox_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.user_removed_emails
    ADD CONSTRAINT user_removed_emails_pkey PRIMARY KEY (email);
ALTER TABLE ONLY public.user_sessions
    ADD CONSTRAINT user_sessions_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.user_webhook_deliveries
    ADD CONSTRAINT user_webhook_deliveries_pkey PRIMARY KEY (event_id);
ALTER TABLE ONLY public.user_webhooks
    ADD CONSTRAINT user_webhooks_pkey PRIMARY KEY (user_id);
ALTER TABLE ONLY public.users
    ADD CONSTRAINT users_pkey PRIMARY KEY (id);
CREATE INDEX idempotency_age ON public.idempotency USING btree (created_at);
CREATE INDEX inbox_age ON public.inbox USING btree (handled_at);
CREATE INDEX order_idempotency_age ON public.order_idempotency USING btree (created_at);
CREATE INDEX orders_synthetic ON ONLY public.orders USING btree (created_at) WHERE synthetic;
CREATE INDEX orders_2026_12_created_at_idx ON public.orders_2026_12 USING btree (created_at) WHERE synthetic;
CREATE INDEX orders_placed ON ONLY public.orders USING btree (id) WHERE (status = 'placed'::text);
CREATE INDEX orders_2026_12_id_idx ON public.orders_2026_12 USING btree (id) WHERE (status = 'placed'::text);
CREATE INDEX orders_to_ship ON ONLY public.orders USING btree (id) WHERE (status = ANY (ARRAY['accepted'::text, 'confirmed'::text]));
CREATE INDEX orders_2026_12_id_idx1 ON public.orders_2026_12 USING btree (id) WHERE (status = ANY (ARRAY['accepted'::text, 'confirmed'::text]));
CREATE INDEX orders_to_deliver ON ONLY public.orders USING btree (id) WHERE (status = 'shipped'::text);
CREATE INDEX orders_2026_12_id_idx2 ON public.orders_2026_12 USING btree (id) WHERE (status = 'shipped'::text);
CREATE INDEX orders_of_user ON ONLY public.orders USING btree (user_id, id DESC);
CREATE INDEX orders_2026_12_user_id_id_idx ON public.orders_2026_12 USING btree (user_id, id DESC);
CREATE INDEX orders_2027_01_created_at_idx ON public.orders_2027_01 USING btree (created_at) WHERE synthetic;
CREATE INDEX orders_2027_01_id_idx ON public.orders_2027_01 USING btree (id) WHERE (status = 'placed'::text);
CREATE INDEX orders_2027_01_id_idx1 ON public.orders_2027_01 USING btree (id) WHERE (status = ANY (ARRAY['accepted'::text, 'confirmed'::text]));
CREATE INDEX orders_2027_01_id_idx2 ON public.orders_2027_01 USING btree (id) WHERE (status = 'shipped'::text);
CREATE INDEX orders_2027_01_user_id_id_idx ON public.orders_2027_01 USING btree (user_id, id DESC);
CREATE INDEX orders_2027_02_created_at_idx ON public.orders_2027_02 USING btree (created_at) WHERE synthetic;
CREATE INDEX orders_2027_02_id_idx ON public.orders_2027_02 USING btree (id) WHERE (status = 'placed'::text);
CREATE INDEX orders_2027_02_id_idx1 ON public.orders_2027_02 USING btree (id) WHERE (status = ANY (ARRAY['accepted'::text, 'confirmed'::text]));
CREATE INDEX orders_2027_02_id_idx2 ON public.orders_2027_02 USING btree (id) WHERE (status = 'shipped'::text);
CREATE INDEX orders_2027_02_user_id_id_idx ON public.orders_2027_02 USING btree (user_id, id DESC);
CREATE INDEX orders_2027_03_created_at_idx ON public.orders_2027_03 USING btree (created_at) WHERE synthetic;
CREATE INDEX orders_2027_03_id_idx ON public.orders_2027_03 USING btree (id) WHERE (status = 'placed'::text);
CREATE INDEX orders_2027_03_id_idx1 ON public.orders_2027_03 USING btree (id) WHERE (status = ANY (ARRAY['accepted'::text, 'confirmed'::text]));
CREATE INDEX orders_2027_03_id_idx2 ON public.orders_2027_03 USING btree (id) WHERE (status = 'shipped'::text);
CREATE INDEX orders_2027_03_user_id_id_idx ON public.orders_2027_03 USING btree (user_id, id DESC);
CREATE INDEX orders_2027_04_created_at_idx ON public.orders_2027_04 USING btree (created_at) WHERE synthetic;
CREATE INDEX orders_2027_04_id_idx ON public.orders_2027_04 USING btree (id) WHERE (status = 'placed'::text);
CREATE INDEX orders_2027_04_id_idx1 ON public.orders_2027_04 USING btree (id) WHERE (status = ANY (ARRAY['accepted'::text, 'confirmed'::text]));
CREATE INDEX orders_2027_04_id_idx2 ON public.orders_2027_04 USING btree (id) WHERE (status = 'shipped'::text);
CREATE INDEX orders_2027_04_user_id_id_idx ON public.orders_2027_04 USING btree (user_id, id DESC);
CREATE INDEX outbox_done ON public.outbox USING btree (published_at) WHERE (published_at IS NOT NULL);
CREATE INDEX outbox_due ON public.outbox USING btree (id) WHERE (published_at IS NULL);
CREATE INDEX user_addresses_of_user ON public.user_addresses USING btree (user_id, id);
CREATE INDEX user_idempotency_age ON public.user_idempotency USING btree (created_at);
CREATE INDEX user_inbox_age ON public.user_inbox USING btree (handled_at);
CREATE INDEX user_mails_age ON public.user_mails USING btree (settled_at) WHERE (settled_at IS NOT NULL);
CREATE INDEX user_mails_due ON public.user_mails USING btree (due_at) WHERE (state = 'waiting'::text);
CREATE INDEX user_mails_of_user ON public.user_mails USING btree (user_id);
CREATE INDEX user_mails_unsent ON public.user_mails USING btree (created_at) WHERE (state = 'unsent'::text);
CREATE INDEX user_notifications_age ON public.user_notifications USING btree (created_at);
CREATE INDEX user_notifications_of_user ON public.user_notifications USING btree (user_id, id DESC);
CREATE INDEX user_outbox_done ON public.user_outbox USING btree (published_at) WHERE (published_at IS NOT NULL);
CREATE INDEX user_outbox_due ON public.user_outbox USING btree (id) WHERE (published_at IS NULL);
CREATE INDEX user_sessions_expiry ON public.user_sessions USING btree (expires_at);
CREATE INDEX user_sessions_of_user ON public.user_sessions USING btree (user_id, id);
CREATE INDEX user_webhook_deliveries_age ON public.user_webhook_deliveries USING btree (created_at);
CREATE INDEX user_webhook_deliveries_of_user ON public.user_webhook_deliveries USING btree (user_id);
CREATE INDEX user_webhook_deliveries_waiting ON public.user_webhook_deliveries USING btree (user_id, event_id) WHERE (state = 'waiting'::text);
CREATE INDEX users_left ON public.users USING btree (deleted_at) WHERE (deleted_at IS NOT NULL);
ALTER INDEX public.order_history_pkey ATTACH PARTITION public.order_history_2026_12_pkey;
ALTER INDEX public.order_history_pkey ATTACH PARTITION public.order_history_2027_01_pkey;
ALTER INDEX public.order_history_pkey ATTACH PARTITION public.order_history_2027_02_pkey;
ALTER INDEX public.order_history_pkey ATTACH PARTITION public.order_history_2027_03_pkey;
ALTER INDEX public.order_history_pkey ATTACH PARTITION public.order_history_2027_04_pkey;
ALTER INDEX public.order_lines_pkey ATTACH PARTITION public.order_lines_2026_12_pkey;
ALTER INDEX public.order_lines_pkey ATTACH PARTITION public.order_lines_2027_01_pkey;
ALTER INDEX public.order_lines_pkey ATTACH PARTITION public.order_lines_2027_02_pkey;
ALTER INDEX public.order_lines_pkey ATTACH PARTITION public.order_lines_2027_03_pkey;
ALTER INDEX public.order_lines_pkey ATTACH PARTITION public.order_lines_2027_04_pkey;
ALTER INDEX public.orders_synthetic ATTACH PARTITION public.orders_2026_12_created_at_idx;
ALTER INDEX public.orders_placed ATTACH PARTITION public.orders_2026_12_id_idx;
ALTER INDEX public.orders_to_ship ATTACH PARTITION public.orders_2026_12_id_idx1;
ALTER INDEX public.orders_to_deliver ATTACH PARTITION public.orders_2026_12_id_idx2;
ALTER INDEX public.orders_pkey ATTACH PARTITION public.orders_2026_12_pkey;
ALTER INDEX public.orders_of_user ATTACH PARTITION public.orders_2026_12_user_id_id_idx;
ALTER INDEX public.orders_synthetic ATTACH PARTITION public.orders_2027_01_created_at_idx;
ALTER INDEX public.orders_placed ATTACH PARTITION public.orders_2027_01_id_idx;
ALTER INDEX public.orders_to_ship ATTACH PARTITION public.orders_2027_01_id_idx1;
ALTER INDEX public.orders_to_deliver ATTACH PARTITION public.orders_2027_01_id_idx2;
ALTER INDEX public.orders_pkey ATTACH PARTITION public.orders_2027_01_pkey;
ALTER INDEX public.orders_of_user ATTACH PARTITION public.orders_2027_01_user_id_id_idx;
ALTER INDEX public.orders_synthetic ATTACH PARTITION public.orders_2027_02_created_at_idx;
ALTER INDEX public.orders_placed ATTACH PARTITION public.orders_2027_02_id_idx;
ALTER INDEX public.orders_to_ship ATTACH PARTITION public.orders_2027_02_id_idx1;
ALTER INDEX public.orders_to_deliver ATTACH PARTITION public.orders_2027_02_id_idx2;
ALTER INDEX public.orders_pkey ATTACH PARTITION public.orders_2027_02_pkey;
ALTER INDEX public.orders_of_user ATTACH PARTITION public.orders_2027_02_user_id_id_idx;
ALTER INDEX public.orders_synthetic ATTACH PARTITION public.orders_2027_03_created_at_idx;
ALTER INDEX public.orders_placed ATTACH PARTITION public.orders_2027_03_id_idx;
ALTER INDEX public.orders_to_ship ATTACH PARTITION public.orders_2027_03_id_idx1;
ALTER INDEX public.orders_to_deliver ATTACH PARTITION public.orders_2027_03_id_idx2;
ALTER INDEX public.orders_pkey ATTACH PARTITION public.orders_2027_03_pkey;
ALTER INDEX public.orders_of_user ATTACH PARTITION public.orders_2027_03_user_id_id_idx;
ALTER INDEX public.orders_synthetic ATTACH PARTITION public.orders_2027_04_created_at_idx;
ALTER INDEX public.orders_placed ATTACH PARTITION public.orders_2027_04_id_idx;
ALTER INDEX public.orders_to_ship ATTACH PARTITION public.orders_2027_04_id_idx1;
ALTER INDEX public.orders_to_deliver ATTACH PARTITION public.orders_2027_04_id_idx2;
ALTER INDEX public.orders_pkey ATTACH PARTITION public.orders_2027_04_pkey;
ALTER INDEX public.orders_of_user ATTACH PARTITION public.orders_2027_04_user_id_id_idx;
CREATE TRIGGER orders_gone AFTER DELETE ON public.orders REFERENCING OLD TABLE AS gone FOR EACH STATEMENT EXECUTE FUNCTION public.orders_gone();
ALTER TABLE ONLY public.user_addresses
    ADD CONSTRAINT user_addresses_user_id_fkey FOREIGN KEY (user_id) REFERENCES public.users(id) ON DELETE CASCADE;
ALTER TABLE ONLY public.user_sessions
    ADD CONSTRAINT user_sessions_user_id_fkey FOREIGN KEY (user_id) REFERENCES public.users(id) ON DELETE CASCADE;
