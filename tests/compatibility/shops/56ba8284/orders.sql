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
CREATE FUNCTION public.create_order_partitions(month date) RETURNS void
    LANGUAGE plpgsql
    AS $$
declare
    parent text;
    child text;
begin
    -- Two workers may do this at the same time.
    perform pg_advisory_xact_lock(hashtext('order_partitions'));
    foreach parent in array array['orders', 'order_lines', 'order_history'] loop
        child := parent || '_' || to_char(month, 'YYYY_MM');
        continue when to_regclass(child) is not null;
        execute format('create table %I (like %I including defaults including constraints)', child, parent);
        execute format('alter table %I attach partition %I for values from (%L) to (%L)', parent, child,
            first_order_id(month), first_order_id((month + interval '1 month')::date));
    end loop;
end $$;
CREATE FUNCTION public.delete_order_rows() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
begin
    delete from order_lines where order_id = any (array(select id from deleted));
    delete from order_history where order_id = any (array(select id from deleted));
    return null;
end $$;
CREATE FUNCTION public.detach_order_partitions(month date) RETURNS boolean
    LANGUAGE plpgsql
    AS $$
declare
    suffix text := '_' || to_char(month, 'YYYY_MM');
    parent text;
    open_status text;
    found_open boolean;
begin
    perform pg_advisory_xact_lock(hashtext('order_partitions'));
    -- One query per status, because each has a partial index.
    foreach open_status in array array['placed', 'confirmed', 'packing', 'shipped'] loop
        execute format('select exists (select from %I where status = %L)', 'orders' || suffix, open_status) into found_open;
        if found_open then
            return false;
        end if;
    end loop;
    execute format('select exists (select from %I where has_open_return)', 'orders' || suffix) into found_open;
    if found_open then
        return false;
    end if;
    foreach parent in array array['orders', 'order_lines', 'order_history'] loop
        execute format('alter table %I detach partition %I', parent, parent || suffix);
    end loop;
    return true;
end $$;
CREATE FUNCTION public.first_order_id(month date) RETURNS uuid
    LANGUAGE sql IMMUTABLE
    AS $$
    select (lpad(to_hex((extract(epoch from month::timestamp) * 1000)::bigint), 12, '0') || repeat('0', 20))::uuid
$$;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.carts (
    user_id uuid NOT NULL,
    products uuid[] NOT NULL,
    quantities integer[] NOT NULL,
    CONSTRAINT carts_check CHECK (((cardinality(products) = cardinality(quantities)) AND (cardinality(products) <= 50)))
);
CREATE TABLE public.inbox (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.order_erasures (
    user_id uuid NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    due_at timestamp with time zone DEFAULT now() NOT NULL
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
    price_minor bigint NOT NULL,
    variant_of uuid,
    name text DEFAULT ''::text NOT NULL,
    sku text,
    discount_minor bigint DEFAULT 0 NOT NULL,
    tax_rate_ppm integer DEFAULT 0 NOT NULL,
    tax_minor bigint DEFAULT 0 NOT NULL,
    total_minor bigint,
    CONSTRAINT order_lines_price_minor_check CHECK ((price_minor >= 0)),
    CONSTRAINT order_lines_quantity_check CHECK ((quantity > 0))
)
PARTITION BY RANGE (order_id);
CREATE TABLE public.order_lines_2026_12 (
    order_id uuid NOT NULL,
    "position" integer NOT NULL,
    product_id uuid NOT NULL,
    quantity integer NOT NULL,
    price_minor bigint NOT NULL,
    variant_of uuid,
    name text DEFAULT ''::text NOT NULL,
    sku text,
    discount_minor bigint DEFAULT 0 NOT NULL,
    tax_rate_ppm integer DEFAULT 0 NOT NULL,
    tax_minor bigint DEFAULT 0 NOT NULL,
    total_minor bigint,
    CONSTRAINT order_lines_price_minor_check CHECK ((price_minor >= 0)),
    CONSTRAINT order_lines_quantity_check CHECK ((quantity > 0))
);
CREATE TABLE public.order_lines_2027_01 (
    order_id uuid NOT NULL,
    "position" integer NOT NULL,
    product_id uuid NOT NULL,
    quantity integer NOT NULL,
    price_minor bigint NOT NULL,
    variant_of uuid,
    name text DEFAULT ''::text NOT NULL,
    sku text,
    discount_minor bigint DEFAULT 0 NOT NULL,
    tax_rate_ppm integer DEFAULT 0 NOT NULL,
    tax_minor bigint DEFAULT 0 NOT NULL,
    total_minor bigint,
    CONSTRAINT order_lines_price_minor_check CHECK ((price_minor >= 0)),
    CONSTRAINT order_lines_quantity_check CHECK ((quantity > 0))
);
CREATE TABLE public.order_lines_2027_02 (
    order_id uuid NOT NULL,
    "position" integer NOT NULL,
    product_id uuid NOT NULL,
    quantity integer NOT NULL,
    price_minor bigint NOT NULL,
    variant_of uuid,
    name text DEFAULT ''::text NOT NULL,
    sku text,
    discount_minor bigint DEFAULT 0 NOT NULL,
    tax_rate_ppm integer DEFAULT 0 NOT NULL,
    tax_minor bigint DEFAULT 0 NOT NULL,
    total_minor bigint,
    CONSTRAINT order_lines_price_minor_check CHECK ((price_minor >= 0)),
    CONSTRAINT order_lines_quantity_check CHECK ((quantity > 0))
);
CREATE TABLE public.order_lines_2027_03 (
    order_id uuid NOT NULL,
    "position" integer NOT NULL,
    product_id uuid NOT NULL,
    quantity integer NOT NULL,
    price_minor bigint NOT NULL,
    variant_of uuid,
    name text DEFAULT ''::text NOT NULL,
    sku text,
    discount_minor bigint DEFAULT 0 NOT NULL,
    tax_rate_ppm integer DEFAULT 0 NOT NULL,
    tax_minor bigint DEFAULT 0 NOT NULL,
    total_minor bigint,
    CONSTRAINT order_lines_price_minor_check CHECK ((price_minor >= 0)),
    CONSTRAINT order_lines_quantity_check CHECK ((quantity > 0))
);
CREATE TABLE public.order_lines_2027_04 (
    order_id uuid NOT NULL,
    "position" integer NOT NULL,
    product_id uuid NOT NULL,
    quantity integer NOT NULL,
    price_minor bigint NOT NULL,
    variant_of uuid,
    name text DEFAULT ''::text NOT NULL,
    sku text,
    discount_minor bigint DEFAULT 0 NOT NULL,
    tax_rate_ppm integer DEFAULT 0 NOT NULL,
    tax_minor bigint DEFAULT 0 NOT NULL,
    total_minor bigint,
    CONSTRAINT order_lines_price_minor_check CHECK ((price_minor >= 0)),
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
    cancel_reason text,
    total_minor bigint NOT NULL,
    currency text NOT NULL,
    payment_token text NOT NULL,
    ship_to jsonb,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    charges jsonb,
    from_cart boolean DEFAULT false NOT NULL,
    confirmed_at timestamp with time zone,
    record jsonb DEFAULT '{}'::jsonb NOT NULL,
    has_open_return boolean DEFAULT false NOT NULL,
    CONSTRAINT orders_status_check CHECK ((status = ANY (ARRAY['placed'::text, 'confirmed'::text, 'packing'::text, 'shipped'::text, 'delivered'::text, 'cancelled'::text]))),
    CONSTRAINT orders_total_minor_check CHECK ((total_minor >= 0))
)
PARTITION BY RANGE (id);
CREATE TABLE public.orders_2026_12 (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    status text DEFAULT 'placed'::text NOT NULL,
    cancel_reason text,
    total_minor bigint NOT NULL,
    currency text NOT NULL,
    payment_token text NOT NULL,
    ship_to jsonb,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    charges jsonb,
    from_cart boolean DEFAULT false NOT NULL,
    confirmed_at timestamp with time zone,
    record jsonb DEFAULT '{}'::jsonb NOT NULL,
    has_open_return boolean DEFAULT false NOT NULL,
    CONSTRAINT orders_status_check CHECK ((status = ANY (ARRAY['placed'::text, 'confirmed'::text, 'packing'::text, 'shipped'::text, 'delivered'::text, 'cancelled'::text]))),
    CONSTRAINT orders_total_minor_check CHECK ((total_minor >= 0))
);
CREATE TABLE public.orders_2027_01 (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    status text DEFAULT 'placed'::text NOT NULL,
    cancel_reason text,
    total_minor bigint NOT NULL,
    currency text NOT NULL,
    payment_token text NOT NULL,
    ship_to jsonb,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    charges jsonb,
    from_cart boolean DEFAULT false NOT NULL,
    confirmed_at timestamp with time zone,
    record jsonb DEFAULT '{}'::jsonb NOT NULL,
    has_open_return boolean DEFAULT false NOT NULL,
    CONSTRAINT orders_status_check CHECK ((status = ANY (ARRAY['placed'::text, 'confirmed'::text, 'packing'::text, 'shipped'::text, 'delivered'::text, 'cancelled'::text]))),
    CONSTRAINT orders_total_minor_check CHECK ((total_minor >= 0))
);
CREATE TABLE public.orders_2027_02 (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    status text DEFAULT 'placed'::text NOT NULL,
    cancel_reason text,
    total_minor bigint NOT NULL,
    currency text NOT NULL,
    payment_token text NOT NULL,
    ship_to jsonb,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    charges jsonb,
    from_cart boolean DEFAULT false NOT NULL,
    confirmed_at timestamp with time zone,
    record jsonb DEFAULT '{}'::jsonb NOT NULL,
    has_open_return boolean DEFAULT false NOT NULL,
    CONSTRAINT orders_status_check CHECK ((status = ANY (ARRAY['placed'::text, 'confirmed'::text, 'packing'::text, 'shipped'::text, 'delivered'::text, 'cancelled'::text]))),
    CONSTRAINT orders_total_minor_check CHECK ((total_minor >= 0))
);
CREATE TABLE public.orders_2027_03 (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    status text DEFAULT 'placed'::text NOT NULL,
    cancel_reason text,
    total_minor bigint NOT NULL,
    currency text NOT NULL,
    payment_token text NOT NULL,
    ship_to jsonb,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    charges jsonb,
    from_cart boolean DEFAULT false NOT NULL,
    confirmed_at timestamp with time zone,
    record jsonb DEFAULT '{}'::jsonb NOT NULL,
    has_open_return boolean DEFAULT false NOT NULL,
    CONSTRAINT orders_status_check CHECK ((status = ANY (ARRAY['placed'::text, 'confirmed'::text, 'packing'::text, 'shipped'::text, 'delivered'::text, 'cancelled'::text]))),
    CONSTRAINT orders_total_minor_check CHECK ((total_minor >= 0))
);
CREATE TABLE public.orders_2027_04 (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    status text DEFAULT 'placed'::text NOT NULL,
    cancel_reason text,
    total_minor bigint NOT NULL,
    currency text NOT NULL,
    payment_token text NOT NULL,
    ship_to jsonb,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    charges jsonb,
    from_cart boolean DEFAULT false NOT NULL,
    confirmed_at timestamp with time zone,
    record jsonb DEFAULT '{}'::jsonb NOT NULL,
    has_open_return boolean DEFAULT false NOT NULL,
    CONSTRAINT orders_status_check CHECK ((status = ANY (ARRAY['placed'::text, 'confirmed'::text, 'packing'::text, 'shipped'::text, 'delivered'::text, 'cancelled'::text]))),
    CONSTRAINT orders_total_minor_check CHECK ((total_minor >= 0))
);
CREATE TABLE public.outbox (
    id uuid NOT NULL,
    kind text NOT NULL,
    payload text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    retry_at timestamp with time zone DEFAULT now() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    published_at timestamp with time zone,
    "position" bigint NOT NULL,
    stream_offset bigint
);
CREATE SEQUENCE public.outbox_position
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.outbox_position OWNED BY public.outbox."position";
CREATE TABLE public.user_addresses (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    recipient text NOT NULL,
    line1 text NOT NULL,
    line2 text,
    city text NOT NULL,
    region text,
    postal_code text,
    country text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.user_emails (
    email text NOT NULL,
    user_id uuid NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.user_emails_to_release (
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
CREATE TABLE public.user_links (
    hash bytea NOT NULL,
    user_id uuid NOT NULL,
    purpose text NOT NULL,
    email text NOT NULL,
    expires_at timestamp with time zone NOT NULL
);
CREATE TABLE public.user_mails (
    object_id uuid NOT NULL,
    kind text NOT NULL,
    user_id uuid NOT NULL,
    recipient text NOT NULL,
    name text NOT NULL,
    data jsonb NOT NULL,
    state text NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    due_at timestamp with time zone DEFAULT now() NOT NULL,
    claim uuid,
    traceparent text,
    detail text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    settled_at timestamp with time zone,
    CONSTRAINT user_mails_state_check CHECK ((state = ANY (ARRAY['waiting'::text, 'sent'::text, 'unsent'::text, 'failed'::text, 'expired'::text])))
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
    published_at timestamp with time zone,
    "position" bigint NOT NULL,
    stream_offset bigint
);
CREATE SEQUENCE public.user_outbox_position
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.user_outbox_position OWNED BY public.user_outbox."position";
CREATE TABLE public.user_sessions (
    id uuid NOT NULL,
    user_id uuid NOT NULL,
    family_hash bytea NOT NULL,
    current_hash bytea NOT NULL,
    user_agent text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    refreshed_at timestamp with time zone DEFAULT now() NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    previous_hash bytea,
    salt bytea,
    ends_at timestamp with time zone
);
CREATE TABLE public.user_webhook_deliveries (
    event_id uuid NOT NULL,
    user_id uuid NOT NULL,
    kind text NOT NULL,
    body text NOT NULL,
    state text DEFAULT 'waiting'::text NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    due_at timestamp with time zone DEFAULT now() NOT NULL,
    claim uuid,
    traceparent text,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    endpoint text,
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
    role text DEFAULT 'customer'::text NOT NULL,
    synthetic boolean DEFAULT false NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    deleted_at timestamp with time zone,
    email_verified_at timestamp with time zone,
    pending_email text,
    locked_at timestamp with time zone,
    merged_into uuid,
    totp_secret bytea,
    totp_step bigint,
    recovery_codes bytea[],
    wrong_codes integer DEFAULT 0 NOT NULL,
    wrong_code_at timestamp with time zone
);
CREATE TABLE public.voucher_uses (
    voucher_id uuid NOT NULL,
    user_id uuid NOT NULL,
    order_id uuid NOT NULL,
    used_at timestamp with time zone DEFAULT now() NOT NULL,
    checked_at timestamp with time zone DEFAULT now() NOT NULL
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
ALTER TABLE ONLY public.outbox ALTER COLUMN "position" SET DEFAULT nextval('public.outbox_position'::regclass);
ALTER TABLE ONLY public.user_outbox ALTER COLUMN "position" SET DEFAULT nextval('public.user_outbox_position'::regclass);
INSERT INTO public.carts VALUES
	('01a2e170-dca6-7413-9050-feee55076699', '{01a2e170-df15-70c7-b1ce-7f64103bb78b}', '{2}');
INSERT INTO public.inbox VALUES
	('order.work', '01a2e170-ddd0-707d-9db1-bc395b09110d', '2027-01-04 16:03:20.170836+00'),
	('order.work', '01a2e170-dfe4-7643-874a-4107e61a1c3b', '2027-01-04 16:03:20.706846+00'),
	('order.work', '01a2e170-e07b-7718-b87a-2df035b374d8', '2027-01-04 16:03:20.848536+00'),
	('order.work', '01a2e170-e3c2-7034-abc3-56c2be07b55f', '2027-01-04 16:03:21.695373+00'),
	('order.work', '01a2e170-e4b8-7658-b6b7-b17e4a1986ae', '2027-01-04 16:03:21.948956+00'),
	('order.work', '01a2e170-e52f-77bf-8e12-24a20f62f17c', '2027-01-04 16:03:22.064187+00'),
	('order.work', '01a2e170-e5e5-71b7-a7fd-dced3613f5ec', '2027-01-04 16:03:22.245838+00'),
	('order.work', '01a2e170-e68f-759b-8c74-c449ffe634d7', '2027-01-04 16:03:22.417946+00');
INSERT INTO public.order_erasures VALUES
	('01a2e170-dd50-72d5-a81b-4ed807b2ee39', '2027-01-04 16:03:20.170836+00', '2027-01-04 17:03:20.179502+00');
INSERT INTO public.order_history_2027_01 VALUES
	('01a2e170-dfa7-7675-a237-30b8a500dfb2', 'cancelled', 'payment_declined', 'payment', NULL, '2027-01-04 16:03:20.70984+00'),
	('01a2e170-e02c-776d-9f9b-b56846cbb7e2', 'confirmed', NULL, 'payment', NULL, '2027-01-04 16:03:20.849901+00'),
	('01a2e170-e02c-776d-9f9b-b56846cbb7e2', 'cancelled', 'customer', 'customer', '01a2e170-dca6-7413-9050-feee55076699', '2027-01-04 16:03:20.86712+00'),
	('01a2e170-e428-7436-8755-bc4e11fea5d6', 'confirmed', NULL, 'payment', NULL, '2027-01-04 16:03:21.950294+00'),
	('01a2e170-e428-7436-8755-bc4e11fea5d6', 'shipped', NULL, 'support', '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:21.983571+00'),
	('01a2e170-e561-7037-b278-aa8ead4db4b6', 'confirmed', NULL, 'payment', NULL, '2027-01-04 16:03:22.252142+00');
INSERT INTO public.order_idempotency VALUES
	('01a2e170-dca6-7413-9050-feee55076699', 'declined-checkout', '\xeb903f6890482a00b5ae440c642fb34e46b569d5f9fe6ab8c0a57a79719f4dce', '01a2e170-dfa7-7675-a237-30b8a500dfb2', 201, '/api/v1/orders/01a2e170-dfa7-7675-a237-30b8a500dfb2', '{"id":"01a2e170-dfa7-7675-a237-30b8a500dfb2","number":"1MBGQ-1QX7J-G1QXJ","user_id":"01a2e170-dca6-7413-9050-feee55076699","status":"placed","total_minor":1615,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","name":"Green tea","quantity":1,"price_minor":1250,"discount_minor":125,"tax_rate_ppm":190000,"tax_minor":180,"total_minor":1125}],"charges":{"subtotal_minor":1250,"discount_minor":125,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":258,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:03:20.615000Z"}', '2027-01-04 16:03:20.616284+00'),
	('01a2e170-dca6-7413-9050-feee55076699', 'cancelled-checkout', '\x517676ccc0248f648393c2dd4faa3948c4e4e9c57f47152bba00573249a86cf0', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', 201, '/api/v1/orders/01a2e170-e02c-776d-9f9b-b56846cbb7e2', '{"id":"01a2e170-e02c-776d-9f9b-b56846cbb7e2","number":"1MBGQ-1R1C3-CQDZ2","user_id":"01a2e170-dca6-7413-9050-feee55076699","status":"placed","total_minor":1615,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","name":"Green tea","quantity":1,"price_minor":1250,"discount_minor":125,"tax_rate_ppm":190000,"tax_minor":180,"total_minor":1125}],"charges":{"subtotal_minor":1250,"discount_minor":125,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":258,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:03:20.748000Z"}', '2027-01-04 16:03:20.748864+00'),
	('01a2e170-dca6-7413-9050-feee55076699', 'cancel', '\x401325c18586c42fec0d54ec0d675f5479de029999f4bc20f5e12bff8d8efa86', '01a2e170-e0a1-7734-8264-a9653b907e63', 200, NULL, '{"id":"01a2e170-e02c-776d-9f9b-b56846cbb7e2","number":"1MBGQ-1R1C3-CQDZ2","user_id":"01a2e170-dca6-7413-9050-feee55076699","status":"cancelled","total_minor":1615,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","name":"Green tea","quantity":1,"price_minor":1250,"discount_minor":125,"tax_rate_ppm":190000,"tax_minor":180,"total_minor":1125}],"charges":{"subtotal_minor":1250,"discount_minor":125,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":258,"tax_country":"DE","prices_include_tax":true},"cancel_reason":"customer","ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:03:20.748000Z"}', '2027-01-04 16:03:20.865753+00'),
	('01a2e170-dca6-7413-9050-feee55076699', 'shipped-checkout', '\xd5b1dc3057d20ac950b382fc17afd9459af6fd93b395af0cb57350b3050fc62e', '01a2e170-e428-7436-8755-bc4e11fea5d6', 201, '/api/v1/orders/01a2e170-e428-7436-8755-bc4e11fea5d6', '{"id":"01a2e170-e428-7436-8755-bc4e11fea5d6","number":"1MBGQ-1S188-ZX9EP","user_id":"01a2e170-dca6-7413-9050-feee55076699","status":"placed","total_minor":2740,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","name":"Green tea","quantity":2,"price_minor":1250,"discount_minor":250,"tax_rate_ppm":190000,"tax_minor":359,"total_minor":2250}],"charges":{"subtotal_minor":2500,"discount_minor":250,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":437,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:03:21.768000Z"}', '2027-01-04 16:03:21.768109+00'),
	('01a2e170-dca6-7413-9050-feee55076699', '01a2e170-d914-74bc-aa57-fd00a64fa63c ship', '\xa699eef73d8345c53ae47cba126a3f267536cbbde9796963ec25a5e5f574bc82', '01a2e170-e4fe-706c-937b-9539b01154cb', 200, NULL, '{"id":"01a2e170-e428-7436-8755-bc4e11fea5d6","number":"1MBGQ-1S188-ZX9EP","user_id":"01a2e170-dca6-7413-9050-feee55076699","status":"shipped","total_minor":2740,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","name":"Green tea","quantity":2,"price_minor":1250,"discount_minor":250,"tax_rate_ppm":190000,"tax_minor":359,"total_minor":2250}],"charges":{"subtotal_minor":2500,"discount_minor":250,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":437,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"shipments":[{"id":"01a2e170-e4ff-7662-8069-43eab732dd19","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":2}],"created_at":"2027-01-04T16:03:21.983606Z"}],"created_at":"2027-01-04T16:03:21.768000Z"}', '2027-01-04 16:03:21.982634+00'),
	('01a2e170-dca6-7413-9050-feee55076699', 'open-checkout', '\x87c86d938c49918cb0cde10a8cfc244710ed0eea4a5bc909deca7013ae675a24', '01a2e170-e561-7037-b278-aa8ead4db4b6', 201, '/api/v1/orders/01a2e170-e561-7037-b278-aa8ead4db4b6', '{"id":"01a2e170-e561-7037-b278-aa8ead4db4b6","number":"1MBGQ-1SB1P-MVD5P","user_id":"01a2e170-dca6-7413-9050-feee55076699","status":"placed","total_minor":3865,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","name":"Green tea","quantity":3,"price_minor":1250,"discount_minor":375,"tax_rate_ppm":190000,"tax_minor":539,"total_minor":3375}],"charges":{"subtotal_minor":3750,"discount_minor":375,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":617,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:03:22.081000Z"}', '2027-01-04 16:03:22.081374+00'),
	('01a2e170-dca6-7413-9050-feee55076699', '01a2e170-d914-74bc-aa57-fd00a64fa63c cancel-line', '\xd5b1d56c74a0b83da5c0e1b72ca9b8bfc582658942381e121647df54649f5792', '01a2e170-e626-776e-89c8-dcb04dc898da', 200, NULL, '{"id":"01a2e170-e561-7037-b278-aa8ead4db4b6","number":"1MBGQ-1SB1P-MVD5P","user_id":"01a2e170-dca6-7413-9050-feee55076699","status":"confirmed","total_minor":3865,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","name":"Green tea","quantity":3,"price_minor":1250,"discount_minor":375,"tax_rate_ppm":190000,"tax_minor":539,"total_minor":3375}],"charges":{"subtotal_minor":3750,"discount_minor":375,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":617,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"cancelled_lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":1}],"credited_minor":1125,"created_at":"2027-01-04T16:03:22.081000Z"}', '2027-01-04 16:03:22.27883+00'),
	('01a2e170-dd1d-77c0-b160-c0a72ef62503', 'unfinished-checkout', '\x950eb276aa6d7881c517ed5128323ef5d6d04620ce0d6188293a4bd579a59edb', '01a2e170-e803-73ad-b2bc-48caa681d156', 201, '/api/v1/orders/01a2e170-e803-73ad-b2bc-48caa681d156', '{"id":"01a2e170-e803-73ad-b2bc-48caa681d156","number":"1MBGQ-1T03K-83MAP","user_id":"01a2e170-dd1d-77c0-b160-c0a72ef62503","status":"placed","total_minor":3550,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-df32-764f-a1fe-f5c2a36cd696","name":"Green pot","quantity":1,"price_minor":3400,"discount_minor":340,"tax_rate_ppm":190000,"tax_minor":489,"total_minor":3060}],"charges":{"subtotal_minor":3400,"discount_minor":340,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":567,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:03:22.755000Z"}', '2027-01-04 16:03:22.756031+00');
INSERT INTO public.order_lines_2027_01 VALUES
	('01a2e170-dfa7-7675-a237-30b8a500dfb2', 1, '01a2e170-dea5-7432-8379-10fbd9816f22', 1, 1250, NULL, 'Green tea', NULL, 125, 190000, 180, 1125),
	('01a2e170-e02c-776d-9f9b-b56846cbb7e2', 1, '01a2e170-dea5-7432-8379-10fbd9816f22', 1, 1250, NULL, 'Green tea', NULL, 125, 190000, 180, 1125),
	('01a2e170-e428-7436-8755-bc4e11fea5d6', 1, '01a2e170-dea5-7432-8379-10fbd9816f22', 2, 1250, NULL, 'Green tea', NULL, 250, 190000, 359, 2250),
	('01a2e170-e561-7037-b278-aa8ead4db4b6', 1, '01a2e170-dea5-7432-8379-10fbd9816f22', 3, 1250, NULL, 'Green tea', NULL, 375, 190000, 539, 3375),
	('01a2e170-e803-73ad-b2bc-48caa681d156', 1, '01a2e170-df32-764f-a1fe-f5c2a36cd696', 1, 3400, NULL, 'Green pot', NULL, 340, 190000, 489, 3060);
INSERT INTO public.order_migrations VALUES
	(1, 'order', '2027-01-04 16:03:18.11729+00', true, '\xbcb732ea195a9f748b6425e5fe443662e03114715d95f62e1cb9a2c7c5b6c5a817daf2c84af57f8a912e304ceddcd18c', 49975845),
	(2, 'charges', '2027-01-04 16:03:18.167907+00', true, '\x8282e17bf49c13649abd3f252a6998545ab82c4f64fad37b4b046f2858d20394d2aed88bb6cf2e8af0a886e2a068f2b4', 6989673),
	(3, 'from cart', '2027-01-04 16:03:18.175117+00', true, '\x13b8d12f047f514ed18558f0263a55bb84166b745c69921c1a30ac7bd8d083719cdff098fee921f731190d039a8f27d8', 1253116),
	(4, 'erasures', '2027-01-04 16:03:18.176539+00', true, '\x41946ca6a08b7d6c52a4bb088591f0de47b26c2a6fa15c8e3e7ab968ae078ab429bbb3bb28f67417578606908a20e745', 1131988),
	(5, 'fulfillment', '2027-01-04 16:03:18.177869+00', true, '\xe62391c5cd2f944736f34e433d01edd489ecf846cc97813db0d0f16b4662eee0d9a7e339f55d727a728954b53ac6b426', 8990668),
	(6, 'stream', '2027-01-04 16:03:18.187748+00', true, '\x1651189022a1205d7bfe3c3090163c5000dcb4d1ce24683418b35797c591f040b184ffe2fb2bac16f10d4bf25134f78b', 2685296);
INSERT INTO public.orders_2027_01 VALUES
	('01a2e170-dfa7-7675-a237-30b8a500dfb2', '01a2e170-dca6-7413-9050-feee55076699', 'cancelled', 'payment_declined', 1615, 'EUR', 'tok_declined', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}', false, '2027-01-04 16:03:20.615+00', '{"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 258, "tax_country": "DE", "discount_minor": 125, "subtotal_minor": 1250, "prices_include_tax": true}', false, NULL, '{}', false),
	('01a2e170-e02c-776d-9f9b-b56846cbb7e2', '01a2e170-dca6-7413-9050-feee55076699', 'cancelled', 'customer', 1615, 'EUR', 'tok_ok', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}', false, '2027-01-04 16:03:20.748+00', '{"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 258, "tax_country": "DE", "discount_minor": 125, "subtotal_minor": 1250, "prices_include_tax": true}', false, '2027-01-04 16:03:20.851488+00', '{"refunded_minor": 1615}', false),
	('01a2e170-e428-7436-8755-bc4e11fea5d6', '01a2e170-dca6-7413-9050-feee55076699', 'shipped', NULL, 2740, 'EUR', 'tok_ok', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}', false, '2027-01-04 16:03:21.768+00', '{"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 437, "tax_country": "DE", "discount_minor": 250, "subtotal_minor": 2500, "prices_include_tax": true}', false, '2027-01-04 16:03:21.950794+00', '{"shipments": [{"id": "01a2e170-e4ff-7662-8069-43eab732dd19", "lines": [{"quantity": 2, "product_id": "01a2e170-dea5-7432-8379-10fbd9816f22"}], "created_at": "2027-01-04T16:03:21.983606Z"}], "refunded_minor": 300}', false),
	('01a2e170-e561-7037-b278-aa8ead4db4b6', '01a2e170-dca6-7413-9050-feee55076699', 'confirmed', NULL, 3865, 'EUR', 'tok_ok', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}', false, '2027-01-04 16:03:22.081+00', '{"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 617, "tax_country": "DE", "discount_minor": 375, "subtotal_minor": 3750, "prices_include_tax": true}', false, '2027-01-04 16:03:22.254958+00', '{"credited_minor": 1125, "refunded_minor": 1125, "cancelled_lines": [{"quantity": 1, "product_id": "01a2e170-dea5-7432-8379-10fbd9816f22"}]}', false),
	('01a2e170-e803-73ad-b2bc-48caa681d156', '01a2e170-dd1d-77c0-b160-c0a72ef62503', 'placed', NULL, 3550, 'EUR', 'tok_ok', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}', false, '2027-01-04 16:03:22.755+00', '{"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 567, "tax_country": "DE", "discount_minor": 340, "subtotal_minor": 3400, "prices_include_tax": true}', false, NULL, '{}', false);
INSERT INTO public.outbox VALUES
	('01a2e170-dfb4-71bc-93ce-8d3edf57db32', 'order.placed', '{"event_id":"01a2e170-dfb4-71bc-93ce-8d3edf57db32","order_id":"01a2e170-dfa7-7675-a237-30b8a500dfb2","user_id":"01a2e170-dca6-7413-9050-feee55076699","total_minor":1615,"currency":"EUR","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":1,"price_minor":1250}],"payment_token":"tok_declined","synthetic":false,"placed_at":"2027-01-04T16:03:20.615000Z","at":"2027-01-04T16:03:20.615000Z"}', '2027-01-04 16:03:20.629474+00', '2027-01-04 16:03:20.629474+00', 1, '2027-01-04 16:03:20.65431+00', 1, NULL),
	('01a2e170-e005-7193-85d4-c42ef17f807e', 'order.cancelled', '{"event_id":"01a2e170-e005-7193-85d4-c42ef17f807e","order_id":"01a2e170-dfa7-7675-a237-30b8a500dfb2","user_id":"01a2e170-dca6-7413-9050-feee55076699","total_minor":1615,"currency":"EUR","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":1,"price_minor":1250}],"cancel_reason":"payment_declined","synthetic":false,"placed_at":"2027-01-04T16:03:20.615000Z","at":"2027-01-04T16:03:20.709840Z"}', '2027-01-04 16:03:20.706846+00', '2027-01-04 16:03:20.706846+00', 1, '2027-01-04 16:03:20.739198+00', 2, NULL),
	('01a2e170-e036-74cc-a085-2f4dd0d2ea39', 'order.placed', '{"event_id":"01a2e170-e036-74cc-a085-2f4dd0d2ea39","order_id":"01a2e170-e02c-776d-9f9b-b56846cbb7e2","user_id":"01a2e170-dca6-7413-9050-feee55076699","total_minor":1615,"currency":"EUR","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":1,"price_minor":1250}],"payment_token":"tok_ok","synthetic":false,"placed_at":"2027-01-04T16:03:20.748000Z","at":"2027-01-04T16:03:20.748000Z"}', '2027-01-04 16:03:20.759122+00', '2027-01-04 16:03:20.759122+00', 1, '2027-01-04 16:03:20.767438+00', 3, NULL),
	('01a2e170-e091-710a-86ce-c0d0081f2a24', 'order.confirmed', '{"event_id":"01a2e170-e091-710a-86ce-c0d0081f2a24","order_id":"01a2e170-e02c-776d-9f9b-b56846cbb7e2","user_id":"01a2e170-dca6-7413-9050-feee55076699","total_minor":1615,"currency":"EUR","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":1,"price_minor":1250}],"receipt":{"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","name":"Green tea","quantity":1,"price_minor":1250,"discount_minor":125,"tax_rate_ppm":190000,"tax_minor":180,"total_minor":1125}],"charges":{"subtotal_minor":1250,"discount_minor":125,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":258,"tax_country":"DE","prices_include_tax":true}},"synthetic":false,"placed_at":"2027-01-04T16:03:20.748000Z","at":"2027-01-04T16:03:20.849901Z"}', '2027-01-04 16:03:20.848536+00', '2027-01-04 16:03:20.848536+00', 1, '2027-01-04 16:03:20.858201+00', 4, NULL),
	('01a2e170-e0a3-72e7-b506-f8804d5898e1', 'order.cancelled', '{"event_id":"01a2e170-e0a3-72e7-b506-f8804d5898e1","order_id":"01a2e170-e02c-776d-9f9b-b56846cbb7e2","user_id":"01a2e170-dca6-7413-9050-feee55076699","total_minor":1615,"currency":"EUR","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":1,"price_minor":1250}],"cancel_reason":"customer","synthetic":false,"placed_at":"2027-01-04T16:03:20.748000Z","at":"2027-01-04T16:03:20.867120Z"}', '2027-01-04 16:03:20.866048+00', '2027-01-04 16:03:20.866048+00', 1, '2027-01-04 16:03:20.883842+00', 5, NULL),
	('01a2e170-e44a-75e5-97fe-b0a22d2d987a', 'order.placed', '{"event_id":"01a2e170-e44a-75e5-97fe-b0a22d2d987a","order_id":"01a2e170-e428-7436-8755-bc4e11fea5d6","user_id":"01a2e170-dca6-7413-9050-feee55076699","total_minor":2740,"currency":"EUR","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":2,"price_minor":1250}],"payment_token":"tok_ok","synthetic":false,"placed_at":"2027-01-04T16:03:21.768000Z","at":"2027-01-04T16:03:21.768000Z"}', '2027-01-04 16:03:21.802331+00', '2027-01-04 16:03:21.802331+00', 1, '2027-01-04 16:03:21.82664+00', 6, NULL),
	('01a2e170-e4de-7374-9fb9-d19db1a2523a', 'order.confirmed', '{"event_id":"01a2e170-e4de-7374-9fb9-d19db1a2523a","order_id":"01a2e170-e428-7436-8755-bc4e11fea5d6","user_id":"01a2e170-dca6-7413-9050-feee55076699","total_minor":2740,"currency":"EUR","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":2,"price_minor":1250}],"receipt":{"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","name":"Green tea","quantity":2,"price_minor":1250,"discount_minor":250,"tax_rate_ppm":190000,"tax_minor":359,"total_minor":2250}],"charges":{"subtotal_minor":2500,"discount_minor":250,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":437,"tax_country":"DE","prices_include_tax":true}},"synthetic":false,"placed_at":"2027-01-04T16:03:21.768000Z","at":"2027-01-04T16:03:21.950294Z"}', '2027-01-04 16:03:21.948956+00', '2027-01-04 16:03:21.948956+00', 1, '2027-01-04 16:03:21.97429+00', 7, NULL),
	('01a2e170-e4ff-7662-8069-43eb4183aa60', 'order.shipped', '{"event_id":"01a2e170-e4ff-7662-8069-43eb4183aa60","order_id":"01a2e170-e428-7436-8755-bc4e11fea5d6","user_id":"01a2e170-dca6-7413-9050-feee55076699","total_minor":2740,"currency":"EUR","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":2,"price_minor":1250}],"part":{"id":"01a2e170-e4ff-7662-8069-43eab732dd19","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","name":"Green tea","quantity":2}],"tracking":null,"credited_minor":0,"more_to_ship":false},"synthetic":false,"placed_at":"2027-01-04T16:03:21.768000Z","at":"2027-01-04T16:03:21.983571Z"}', '2027-01-04 16:03:21.982915+00', '2027-01-04 16:03:21.982915+00', 1, '2027-01-04 16:03:21.998796+00', 8, NULL),
	('01a2e170-e568-7405-aef7-895a63bf9531', 'order.placed', '{"event_id":"01a2e170-e568-7405-aef7-895a63bf9531","order_id":"01a2e170-e561-7037-b278-aa8ead4db4b6","user_id":"01a2e170-dca6-7413-9050-feee55076699","total_minor":3865,"currency":"EUR","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":3,"price_minor":1250}],"payment_token":"tok_ok","synthetic":false,"placed_at":"2027-01-04T16:03:22.081000Z","at":"2027-01-04T16:03:22.081000Z"}', '2027-01-04 16:03:22.08869+00', '2027-01-04 16:03:22.08869+00', 1, '2027-01-04 16:03:22.111165+00', 9, NULL),
	('01a2e170-e629-751c-959d-a7ed3e90a2a7', 'order.lines_cancelled', '{"event_id":"01a2e170-e629-751c-959d-a7ed3e90a2a7","order_id":"01a2e170-e561-7037-b278-aa8ead4db4b6","user_id":"01a2e170-dca6-7413-9050-feee55076699","total_minor":3865,"currency":"EUR","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":3,"price_minor":1250}],"part":{"id":"01a2e170-e629-751c-959d-a7ec8614f251","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","name":"Green tea","quantity":1}],"tracking":null,"credited_minor":1125,"more_to_ship":true},"synthetic":false,"placed_at":"2027-01-04T16:03:22.081000Z","at":"2027-01-04T16:03:22.281124Z"}', '2027-01-04 16:03:22.280096+00', '2027-01-04 16:03:22.280096+00', 1, '2027-01-04 16:03:22.305068+00', 11, NULL),
	('01a2e170-e60c-742e-9d5a-3e88e77e6982', 'order.confirmed', '{"event_id":"01a2e170-e60c-742e-9d5a-3e88e77e6982","order_id":"01a2e170-e561-7037-b278-aa8ead4db4b6","user_id":"01a2e170-dca6-7413-9050-feee55076699","total_minor":3865,"currency":"EUR","lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":3,"price_minor":1250}],"receipt":{"lines":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","name":"Green tea","quantity":3,"price_minor":1250,"discount_minor":375,"tax_rate_ppm":190000,"tax_minor":539,"total_minor":3375}],"charges":{"subtotal_minor":3750,"discount_minor":375,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":617,"tax_country":"DE","prices_include_tax":true}},"synthetic":false,"placed_at":"2027-01-04T16:03:22.081000Z","at":"2027-01-04T16:03:22.252142Z"}', '2027-01-04 16:03:22.245838+00', '2027-01-04 16:03:22.245838+00', 1, '2027-01-04 16:03:22.279403+00', 10, NULL),
	('01a2e170-e629-751c-959d-a7ee0b6653f5', 'order.credited', '{"event_id":"01a2e170-e629-751c-959d-a7ee0b6653f5","order_id":"01a2e170-e561-7037-b278-aa8ead4db4b6","user_id":"01a2e170-dca6-7413-9050-feee55076699","credited_minor":1125,"kept":[{"product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":2}]}', '2027-01-04 16:03:22.280096+00', '2027-01-04 16:03:22.280096+00', 1, '2027-01-04 16:03:22.305068+00', 12, NULL),
	('01a2e170-e808-76b6-a528-f412c692f49f', 'order.placed', '{"event_id":"01a2e170-e808-76b6-a528-f412c692f49f","order_id":"01a2e170-e803-73ad-b2bc-48caa681d156","user_id":"01a2e170-dd1d-77c0-b160-c0a72ef62503","total_minor":3550,"currency":"EUR","lines":[{"product_id":"01a2e170-df32-764f-a1fe-f5c2a36cd696","quantity":1,"price_minor":3400}],"payment_token":"tok_ok","synthetic":false,"placed_at":"2027-01-04T16:03:22.755000Z","at":"2027-01-04T16:03:22.755000Z"}', '2027-01-04 16:03:22.760159+00', '2027-01-04 16:03:22.760159+00', 0, NULL, 13, NULL);
INSERT INTO public.user_addresses VALUES
	('01a2e170-de16-7709-99a1-053701292112', '01a2e170-dca6-7413-9050-feee55076699', 'Alice O''Neill', 'Teestraße 1', NULL, 'Berlin', NULL, '10115', 'DE', '2027-01-04 16:03:20.214558+00');
INSERT INTO public.user_emails VALUES
	('admin@example.com', '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:19.725294+00'),
	('alice@example.com', '01a2e170-dca6-7413-9050-feee55076699', '2027-01-04 16:03:19.84678+00'),
	('bob@example.com', '01a2e170-dd1d-77c0-b160-c0a72ef62503', '2027-01-04 16:03:19.965698+00');
INSERT INTO public.user_idempotency VALUES
	('01a2e170-dca6-7413-9050-feee55076699', 'address', '\x1965b0b55d7af82bca3c4fa2b6b2d8f47432f0719062a886655f64c4221d5a7e', '01a2e170-de14-74da-802f-44dbb143507b', 201, '/api/v1/users/me/addresses/01a2e170-de16-7709-99a1-053701292112', '{"id":"01a2e170-de16-7709-99a1-053701292112","recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"}', '2027-01-04 16:03:20.214178+00');
INSERT INTO public.user_inbox VALUES
	('email.work', '01a2e170-dc9e-723e-bce5-38860cea46f7', '2027-01-04 16:03:20.392882+00'),
	('email.work', '01a2e170-dd17-70eb-bfcd-f7c223044e9b', '2027-01-04 16:03:20.392882+00'),
	('email.work', '01a2e170-dd48-72c2-8a12-b1889f7d116e', '2027-01-04 16:03:20.392882+00'),
	('email.work', '01a2e170-dd80-7488-81ff-20cfce9058d3', '2027-01-04 16:03:20.392882+00'),
	('notification.work', '01a2e170-dfb4-71bc-93ce-8d3edf57db32', '2027-01-04 16:03:21.162197+00'),
	('notification.work', '01a2e170-e005-7193-85d4-c42ef17f807e', '2027-01-04 16:03:21.162197+00'),
	('notification.work', '01a2e170-e036-74cc-a085-2f4dd0d2ea39', '2027-01-04 16:03:21.162197+00'),
	('notification.work', '01a2e170-e091-710a-86ce-c0d0081f2a24', '2027-01-04 16:03:21.162197+00'),
	('notification.work', '01a2e170-e0a3-72e7-b506-f8804d5898e1', '2027-01-04 16:03:21.162197+00'),
	('email.work', '01a2e170-e005-7193-85d4-c42ef17f807e', '2027-01-04 16:03:21.247916+00'),
	('email.work', '01a2e170-e091-710a-86ce-c0d0081f2a24', '2027-01-04 16:03:21.247916+00'),
	('email.work', '01a2e170-e0a3-72e7-b506-f8804d5898e1', '2027-01-04 16:03:21.247916+00'),
	('email.work', '01a2e170-e3c2-7034-abc3-56c2be07b55f', '2027-01-04 16:03:22.194278+00'),
	('email.work', '01a2e170-e4de-7374-9fb9-d19db1a2523a', '2027-01-04 16:03:22.194278+00'),
	('email.work', '01a2e170-e4ff-7662-8069-43eb4183aa60', '2027-01-04 16:03:22.194278+00'),
	('email.work', '01a2e170-e52f-77bf-8e12-24a20f62f17c', '2027-01-04 16:03:22.194278+00'),
	('notification.work', '01a2e170-e3c2-7034-abc3-56c2be07b55f', '2027-01-04 16:03:22.19624+00'),
	('notification.work', '01a2e170-e44a-75e5-97fe-b0a22d2d987a', '2027-01-04 16:03:22.19624+00'),
	('notification.work', '01a2e170-e4de-7374-9fb9-d19db1a2523a', '2027-01-04 16:03:22.19624+00'),
	('notification.work', '01a2e170-e4ff-7662-8069-43eb4183aa60', '2027-01-04 16:03:22.19624+00'),
	('notification.work', '01a2e170-e52f-77bf-8e12-24a20f62f17c', '2027-01-04 16:03:22.19624+00'),
	('notification.work', '01a2e170-e568-7405-aef7-895a63bf9531', '2027-01-04 16:03:22.19624+00'),
	('email.work', '01a2e170-e60c-742e-9d5a-3e88e77e6982', '2027-01-04 16:03:22.686417+00'),
	('email.work', '01a2e170-e629-751c-959d-a7ed3e90a2a7', '2027-01-04 16:03:22.686417+00'),
	('email.work', '01a2e170-e68f-759b-8c74-c449ffe634d7', '2027-01-04 16:03:22.686417+00'),
	('notification.work', '01a2e170-e60c-742e-9d5a-3e88e77e6982', '2027-01-04 16:03:22.695201+00'),
	('notification.work', '01a2e170-e629-751c-959d-a7ed3e90a2a7', '2027-01-04 16:03:22.695201+00'),
	('notification.work', '01a2e170-e68f-759b-8c74-c449ffe634d7', '2027-01-04 16:03:22.695201+00');
INSERT INTO public.user_links VALUES
	('\x2d48ed17775b7b6d098433973509951de1732fb16babbdcfcf64e1fad14eb7ae', '01a2e170-d914-74bc-aa57-fd00a64fa63c', 'confirm-email', 'admin@example.com', '2027-01-05 16:03:20.414832+00'),
	('\x445efe05bad1f98b3160c52c25d4939c6fdb42bee2ed8ac6d702391dba4f06fc', '01a2e170-dca6-7413-9050-feee55076699', 'confirm-email', 'alice@example.com', '2027-01-05 16:03:20.421938+00'),
	('\x451bca49a6080fc8c940156121a8c0a4842f0f1ff2b005284237486ccd0c66f8', '01a2e170-dd1d-77c0-b160-c0a72ef62503', 'confirm-email', 'bob@example.com', '2027-01-05 16:03:20.423072+00');
INSERT INTO public.user_mails VALUES
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'user.registered', '01a2e170-d914-74bc-aa57-fd00a64fa63c', 'admin@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "", "order_id": null, "amount_minor": 0, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:03:20.49287+00', NULL, NULL, NULL, '2027-01-04 16:03:20.392882+00', '2027-01-04 16:03:20.49287+00'),
	('01a2e170-dca6-7413-9050-feee55076699', 'user.registered', '01a2e170-dca6-7413-9050-feee55076699', 'alice@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "", "order_id": null, "amount_minor": 0, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:03:20.499588+00', NULL, NULL, NULL, '2027-01-04 16:03:20.392882+00', '2027-01-04 16:03:20.499588+00'),
	('01a2e170-dd1d-77c0-b160-c0a72ef62503', 'user.registered', '01a2e170-dd1d-77c0-b160-c0a72ef62503', 'bob@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "", "order_id": null, "amount_minor": 0, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:03:20.49973+00', NULL, NULL, NULL, '2027-01-04 16:03:20.392882+00', '2027-01-04 16:03:20.49973+00'),
	('01a2e170-dfa7-7675-a237-30b8a500dfb2', 'order.cancelled', '01a2e170-dca6-7413-9050-feee55076699', 'alice@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-dfa7-7675-a237-30b8a500dfb2", "amount_minor": 1615, "cancel_reason": "payment_declined"}', 'sent', 1, '2027-01-04 16:03:21.30278+00', NULL, NULL, NULL, '2027-01-04 16:03:21.247916+00', '2027-01-04 16:03:21.30278+00'),
	('01a2e170-e02c-776d-9f9b-b56846cbb7e2', 'order.confirmed', '01a2e170-dca6-7413-9050-feee55076699', 'alice@example.com', '', '{"part": null, "account": null, "receipt": {"lines": [{"name": "Green tea", "quantity": 1, "tax_minor": 180, "product_id": "01a2e170-dea5-7432-8379-10fbd9816f22", "price_minor": 1250, "total_minor": 1125, "tax_rate_ppm": 190000, "discount_minor": 125}], "charges": {"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 258, "tax_country": "DE", "discount_minor": 125, "subtotal_minor": 1250, "prices_include_tax": true}}, "currency": "EUR", "order_id": "01a2e170-e02c-776d-9f9b-b56846cbb7e2", "amount_minor": 1615, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:03:21.303322+00', NULL, NULL, NULL, '2027-01-04 16:03:21.247916+00', '2027-01-04 16:03:21.303322+00'),
	('01a2e170-e02c-776d-9f9b-b56846cbb7e2', 'order.cancelled', '01a2e170-dca6-7413-9050-feee55076699', 'alice@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-e02c-776d-9f9b-b56846cbb7e2", "amount_minor": 1615, "cancel_reason": "customer"}', 'sent', 1, '2027-01-04 16:03:21.304302+00', NULL, NULL, NULL, '2027-01-04 16:03:21.247916+00', '2027-01-04 16:03:21.304302+00'),
	('01a2e170-e3c2-7034-abc3-56c2be07b55f', 'payment.refunded', '01a2e170-dca6-7413-9050-feee55076699', 'alice@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-e02c-776d-9f9b-b56846cbb7e2", "amount_minor": 1615, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:03:22.254517+00', NULL, NULL, NULL, '2027-01-04 16:03:22.194278+00', '2027-01-04 16:03:22.254517+00'),
	('01a2e170-e68f-759b-8c74-c449ffe634d7', 'payment.refunded', '01a2e170-dca6-7413-9050-feee55076699', 'alice@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-e561-7037-b278-aa8ead4db4b6", "amount_minor": 1125, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:03:22.766287+00', NULL, NULL, NULL, '2027-01-04 16:03:22.686417+00', '2027-01-04 16:03:22.766287+00'),
	('01a2e170-e629-751c-959d-a7ec8614f251', 'order.lines_cancelled', '01a2e170-dca6-7413-9050-feee55076699', 'alice@example.com', '', '{"part": {"id": "01a2e170-e629-751c-959d-a7ec8614f251", "lines": [{"name": "Green tea", "quantity": 1, "product_id": "01a2e170-dea5-7432-8379-10fbd9816f22"}], "tracking": null, "more_to_ship": true, "credited_minor": 1125}, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-e561-7037-b278-aa8ead4db4b6", "amount_minor": 3865, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:03:22.767712+00', NULL, NULL, NULL, '2027-01-04 16:03:22.686417+00', '2027-01-04 16:03:22.767712+00'),
	('01a2e170-e4ff-7662-8069-43eab732dd19', 'order.shipped', '01a2e170-dca6-7413-9050-feee55076699', 'alice@example.com', '', '{"part": {"id": "01a2e170-e4ff-7662-8069-43eab732dd19", "lines": [{"name": "Green tea", "quantity": 2, "product_id": "01a2e170-dea5-7432-8379-10fbd9816f22"}], "tracking": null, "more_to_ship": false, "credited_minor": 0}, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-e428-7436-8755-bc4e11fea5d6", "amount_minor": 2740, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:03:22.2593+00', NULL, NULL, NULL, '2027-01-04 16:03:22.194278+00', '2027-01-04 16:03:22.2593+00'),
	('01a2e170-e52f-77bf-8e12-24a20f62f17c', 'payment.refunded', '01a2e170-dca6-7413-9050-feee55076699', 'alice@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-e428-7436-8755-bc4e11fea5d6", "amount_minor": 300, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:03:22.259362+00', NULL, NULL, NULL, '2027-01-04 16:03:22.194278+00', '2027-01-04 16:03:22.259362+00'),
	('01a2e170-e428-7436-8755-bc4e11fea5d6', 'order.confirmed', '01a2e170-dca6-7413-9050-feee55076699', 'alice@example.com', '', '{"part": null, "account": null, "receipt": {"lines": [{"name": "Green tea", "quantity": 2, "tax_minor": 359, "product_id": "01a2e170-dea5-7432-8379-10fbd9816f22", "price_minor": 1250, "total_minor": 2250, "tax_rate_ppm": 190000, "discount_minor": 250}], "charges": {"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 437, "tax_country": "DE", "discount_minor": 250, "subtotal_minor": 2500, "prices_include_tax": true}}, "currency": "EUR", "order_id": "01a2e170-e428-7436-8755-bc4e11fea5d6", "amount_minor": 2740, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:03:22.259918+00', NULL, NULL, NULL, '2027-01-04 16:03:22.194278+00', '2027-01-04 16:03:22.259918+00'),
	('01a2e170-e561-7037-b278-aa8ead4db4b6', 'order.confirmed', '01a2e170-dca6-7413-9050-feee55076699', 'alice@example.com', '', '{"part": null, "account": null, "receipt": {"lines": [{"name": "Green tea", "quantity": 3, "tax_minor": 539, "product_id": "01a2e170-dea5-7432-8379-10fbd9816f22", "price_minor": 1250, "total_minor": 3375, "tax_rate_ppm": 190000, "discount_minor": 375}], "charges": {"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 617, "tax_country": "DE", "discount_minor": 375, "subtotal_minor": 3750, "prices_include_tax": true}}, "currency": "EUR", "order_id": "01a2e170-e561-7037-b278-aa8ead4db4b6", "amount_minor": 3865, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:03:22.766878+00', NULL, NULL, NULL, '2027-01-04 16:03:22.686417+00', '2027-01-04 16:03:22.766878+00');
INSERT INTO public.user_migrations VALUES
	(1, 'user', '2027-01-04 16:03:17.933486+00', true, '\x6a8ba120b77d58f7f8760276c6da4e9e4b2bbc9d756f7f045b6278bc0c3fb56caf209fe57172602e096cc6c69b49dd3f', 19429979),
	(2, 'postal codes', '2027-01-04 16:03:17.953334+00', true, '\xd64b38260259b1f3a836ad4d3cea8e4f509cf0b9058ec05d0f8ae048ad3b8ae1ddab8171c0fb762a57c0344f496697fa', 563725),
	(3, 'credentials', '2027-01-04 16:03:17.95414+00', true, '\xfb2fa85f9fe4b45c22d8456a39441af3aeef2b10ef6a07d3bb0a4326f636112970cdf922453c417929699d828a02c42d', 3431713),
	(4, 'endpoints', '2027-01-04 16:03:17.957799+00', true, '\x858fe291ae4a6fd86281cdbd5715390138972f4e5fc5cfc14243ad3022934d07f7ded70dbd62e70f14ad7bddb34ed7d0', 1492053),
	(5, 'stream', '2027-01-04 16:03:17.959441+00', true, '\xa4f017684565dd462510be22ff8fd345a790561e28963f762f556f51b5ddc1b51a469c68f3be2b25c667e5502817a03f', 1444374);
INSERT INTO public.user_notifications VALUES
	('01a2e170-e1cb-738e-ab55-3d4ee3eac34b', '01a2e170-dca6-7413-9050-feee55076699', 'order.cancelled', '01a2e170-dfa7-7675-a237-30b8a500dfb2', '2027-01-04 16:03:21.162197+00', NULL),
	('01a2e170-e1cb-738e-ab55-3d4df0eb3b71', '01a2e170-dca6-7413-9050-feee55076699', 'order.placed', '01a2e170-dfa7-7675-a237-30b8a500dfb2', '2027-01-04 16:03:21.162197+00', NULL),
	('01a2e170-e1cb-738e-ab55-3d51b79b586c', '01a2e170-dca6-7413-9050-feee55076699', 'order.cancelled', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', '2027-01-04 16:03:21.162197+00', NULL),
	('01a2e170-e1cb-738e-ab55-3d50e5ef3500', '01a2e170-dca6-7413-9050-feee55076699', 'order.confirmed', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', '2027-01-04 16:03:21.162197+00', NULL),
	('01a2e170-e1cb-738e-ab55-3d4f59f37dbe', '01a2e170-dca6-7413-9050-feee55076699', 'order.placed', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', '2027-01-04 16:03:21.162197+00', NULL),
	('01a2e170-e5d4-7514-9dac-ee2bb37680d2', '01a2e170-dca6-7413-9050-feee55076699', 'payment.refunded', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', '2027-01-04 16:03:22.19624+00', NULL),
	('01a2e170-e5d4-7514-9dac-ee2dded8504f', '01a2e170-dca6-7413-9050-feee55076699', 'order.confirmed', '01a2e170-e428-7436-8755-bc4e11fea5d6', '2027-01-04 16:03:22.19624+00', NULL),
	('01a2e170-e5d4-7514-9dac-ee2c9f80f1a3', '01a2e170-dca6-7413-9050-feee55076699', 'order.placed', '01a2e170-e428-7436-8755-bc4e11fea5d6', '2027-01-04 16:03:22.19624+00', NULL),
	('01a2e170-e5d4-7514-9dac-ee2e8e42ec68', '01a2e170-dca6-7413-9050-feee55076699', 'order.shipped', '01a2e170-e428-7436-8755-bc4e11fea5d6', '2027-01-04 16:03:22.19624+00', NULL),
	('01a2e170-e5d4-7514-9dac-ee2f3e281821', '01a2e170-dca6-7413-9050-feee55076699', 'payment.refunded', '01a2e170-e428-7436-8755-bc4e11fea5d6', '2027-01-04 16:03:22.19624+00', NULL),
	('01a2e170-e5d4-7514-9dac-ee309e2edae4', '01a2e170-dca6-7413-9050-feee55076699', 'order.placed', '01a2e170-e561-7037-b278-aa8ead4db4b6', '2027-01-04 16:03:22.19624+00', NULL),
	('01a2e170-e7c7-72ad-a302-5a9c084f03fb', '01a2e170-dca6-7413-9050-feee55076699', 'order.confirmed', '01a2e170-e561-7037-b278-aa8ead4db4b6', '2027-01-04 16:03:22.695201+00', NULL),
	('01a2e170-e7c7-72ad-a302-5a9dc64a5eeb', '01a2e170-dca6-7413-9050-feee55076699', 'order.lines_cancelled', '01a2e170-e561-7037-b278-aa8ead4db4b6', '2027-01-04 16:03:22.695201+00', NULL),
	('01a2e170-e7c7-72ad-a302-5a9e9599c8a3', '01a2e170-dca6-7413-9050-feee55076699', 'payment.refunded', '01a2e170-e561-7037-b278-aa8ead4db4b6', '2027-01-04 16:03:22.695201+00', NULL);
INSERT INTO public.user_outbox VALUES
	('01a2e170-dc9e-723e-bce5-38860cea46f7', 'user.registered', '{"event_id":"01a2e170-dc9e-723e-bce5-38860cea46f7","user_id":"01a2e170-d914-74bc-aa57-fd00a64fa63c","synthetic":false}', '2027-01-04 16:03:19.838039+00', '2027-01-04 16:03:19.838039+00', 1, '2027-01-04 16:03:19.869578+00', 1, NULL),
	('01a2e170-dd17-70eb-bfcd-f7c223044e9b', 'user.registered', '{"event_id":"01a2e170-dd17-70eb-bfcd-f7c223044e9b","user_id":"01a2e170-dca6-7413-9050-feee55076699","synthetic":false}', '2027-01-04 16:03:19.959399+00', '2027-01-04 16:03:19.959399+00', 1, '2027-01-04 16:03:19.981583+00', 2, NULL),
	('01a2e170-dd48-72c2-8a12-b1889f7d116e', 'user.registered', '{"event_id":"01a2e170-dd48-72c2-8a12-b1889f7d116e","user_id":"01a2e170-dd1d-77c0-b160-c0a72ef62503","synthetic":false}', '2027-01-04 16:03:20.007971+00', '2027-01-04 16:03:20.007971+00', 1, '2027-01-04 16:03:20.014146+00', 3, NULL),
	('01a2e170-dd80-7488-81ff-20cfce9058d3', 'user.registered', '{"event_id":"01a2e170-dd80-7488-81ff-20cfce9058d3","user_id":"01a2e170-dd50-72d5-a81b-4ed807b2ee39","synthetic":false}', '2027-01-04 16:03:20.06442+00', '2027-01-04 16:03:20.06442+00', 1, '2027-01-04 16:03:20.087416+00', 4, NULL),
	('01a2e170-ddcb-74ca-8f47-e27daec02051', 'user.logged_out', '{"event_id":"01a2e170-ddcb-74ca-8f47-e27daec02051","user_id":"01a2e170-dd50-72d5-a81b-4ed807b2ee39","sessions":["01a2e170-ddbe-742a-8173-388a662ad6a9"],"guests":[]}', '2027-01-04 16:03:20.13804+00', '2027-01-04 16:03:20.13804+00', 1, '2027-01-04 16:03:20.162802+00', 5, NULL),
	('01a2e170-ddd0-707d-9db1-bc395b09110d', 'user.deleted', '{"event_id":"01a2e170-ddd0-707d-9db1-bc395b09110d","user_id":"01a2e170-dd50-72d5-a81b-4ed807b2ee39","sessions":[],"guests":[]}', '2027-01-04 16:03:20.13804+00', '2027-01-04 16:03:20.13804+00', 1, '2027-01-04 16:03:20.162802+00', 6, NULL);
INSERT INTO public.user_sessions VALUES
	('01a2e170-de0c-7045-937b-d163027be4bc', '01a2e170-dca6-7413-9050-feee55076699', '\xed2e1f598f6f14ed496e0e83014614ef0ee671a1b3d2556090468b3cd9c7367c', '\xdccb6e162a8eef10ab7815c86a00f7c834de7c7322c988456dc0adcd9f274b94', NULL, '2027-01-04 16:03:20.204759+00', '2027-01-04 16:03:20.204759+00', '2027-02-03 16:03:20.204759+00', NULL, NULL, NULL),
	('01a2e170-de77-71b7-9a92-c32137630514', '01a2e170-d914-74bc-aa57-fd00a64fa63c', '\x0cfb7104c0a1ad7a9948a370d163695dddf82017a38ed828dc5f1822f2f99e1b', '\x04ae4412a4533c4df78c9bbc7574b193d0f56b543939ac4fa96d8c4390e3596b', NULL, '2027-01-04 16:03:20.311557+00', '2027-01-04 16:03:20.311557+00', '2027-02-03 16:03:20.311557+00', NULL, NULL, NULL),
	('01a2e170-e7b5-75c2-b4cf-5faf6f4c5b4a', '01a2e170-dca6-7413-9050-feee55076699', '\x1ce2f9e0966242c90df2317d00e8bc86ca01f9ce0a395fe1d8a832048bc82a86', '\x0b190d825673760b934b7d148dd08ab871739db00d1cb688e65eb804875f0cb2', NULL, '2027-01-04 16:03:22.677894+00', '2027-01-04 16:03:22.677894+00', '2027-02-03 16:03:22.677894+00', NULL, NULL, NULL),
	('01a2e170-e7fc-75b1-a4a8-eccc1ca2c332', '01a2e170-dd1d-77c0-b160-c0a72ef62503', '\xd54817ee0781de9583a1c618deee6a2e32eb48aaa7bf2ca92f6cc0ff3dd2e2a5', '\x8069a75a86b9c08375e250ab749eef5427ac78b321d76cecd4b32699201a4ad2', NULL, '2027-01-04 16:03:22.748602+00', '2027-01-04 16:03:22.748602+00', '2027-02-03 16:03:22.748602+00', NULL, NULL, NULL);
INSERT INTO public.users VALUES
	('01a2e170-dca6-7413-9050-feee55076699', 'alice@example.com', 'Alice O''Neill', '$argon2id$v=19$m=19456,t=2,p=1$BcOTwf1IxZObqntHrfrbgw$mvJ8FVcvjXlGHleAb2wPLpzs18clQI8CRcqs1MJ/1K0', 'customer', false, '2027-01-04 16:03:19.959399+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 0, NULL),
	('01a2e170-dd1d-77c0-b160-c0a72ef62503', 'bob@example.com', 'Bob Müller', '$argon2id$v=19$m=19456,t=2,p=1$A2Ffc0kom31US2E5m1lU0g$1GlZqta6D801sV1vpUM6MZv58m50R7W2Zug46r7oRVI', 'customer', false, '2027-01-04 16:03:20.007971+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 0, NULL),
	('01a2e170-dd50-72d5-a81b-4ed807b2ee39', '01a2e170-dd50-72d5-a81b-4ed807b2ee39@deleted.invalid', 'deleted', '-', 'customer', false, '2027-01-04 16:03:20.06442+00', '2027-01-04 16:03:20.13804+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, 0, NULL),
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'admin@example.com', 'Ada', '$argon2id$v=19$m=19456,t=2,p=1$xLPEB6TAcYdpWd5CD+RQQw$mDvSY91FtuJ7iWST7FBW5A0KbsOXMqpRvZ5peohvv4M', 'admin', false, '2027-01-04 16:03:19.838039+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 0, NULL);
INSERT INTO public.voucher_uses VALUES
	('4317b1a3-af29-4692-8274-d3c44609ca4a', '01a2e170-dca6-7413-9050-feee55076699', '01a2e170-dfa7-7675-a237-30b8a500dfb2', '2027-01-04 16:03:20.626883+00', '2027-01-04 16:03:20.626883+00'),
	('4317b1a3-af29-4692-8274-d3c44609ca4a', '01a2e170-dca6-7413-9050-feee55076699', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', '2027-01-04 16:03:20.758066+00', '2027-01-04 16:03:20.758066+00'),
	('4317b1a3-af29-4692-8274-d3c44609ca4a', '01a2e170-dca6-7413-9050-feee55076699', '01a2e170-e428-7436-8755-bc4e11fea5d6', '2027-01-04 16:03:21.801305+00', '2027-01-04 16:03:21.801305+00'),
	('4317b1a3-af29-4692-8274-d3c44609ca4a', '01a2e170-dca6-7413-9050-feee55076699', '01a2e170-e561-7037-b278-aa8ead4db4b6', '2027-01-04 16:03:22.087751+00', '2027-01-04 16:03:22.087751+00'),
	('4317b1a3-af29-4692-8274-d3c44609ca4a', '01a2e170-dd1d-77c0-b160-c0a72ef62503', '01a2e170-e803-73ad-b2bc-48caa681d156', '2027-01-04 16:03:22.759247+00', '2027-01-04 16:03:22.759247+00');
SELECT pg_catalog.setval('public.outbox_position', 13, true);
SELECT pg_catalog.setval('public.user_outbox_position', 6, true);
ALTER TABLE ONLY public.carts
    ADD CONSTRAINT carts_pkey PRIMARY KEY (user_id);
ALTER TABLE ONLY public.inbox
    ADD CONSTRAINT inbox_pkey PRIMARY KEY (consumer, event_id);
ALTER TABLE ONLY public.order_erasures
    ADD CONSTRAINT order_erasures_pkey PRIMARY KEY (user_id);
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
ALTER TABLE ONLY public.user_emails_to_release
    ADD CONSTRAINT user_emails_to_release_pkey PRIMARY KEY (email);
ALTER TABLE ONLY public.user_idempotency
    ADD CONSTRAINT user_idempotency_pkey PRIMARY KEY (owner, key);
ALTER TABLE ONLY public.user_inbox
    ADD CONSTRAINT user_inbox_pkey PRIMARY KEY (consumer, event_id);
ALTER TABLE ONLY public.user_links
    ADD CONSTRAINT user_links_pkey PRIMARY KEY (hash);
ALTER TABLE ONLY public.user_mails
    ADD CONSTRAINT user_mails_pkey PRIMARY KEY (object_id, kind);
ALTER TABLE ONLY public.user_migrations
    ADD CONSTRAINT user_migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.user_notifications
    ADD CONSTRAINT user_notifications_order_id_kind_key UNIQUE (order_id, kind);
ALTER TABLE ONLY public.user_notifications
    ADD CONSTRAINT user_notifications_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.user_outbox
    ADD CONSTRAINT user_outbox_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.user_sessions
    ADD CONSTRAINT user_sessions_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.user_webhook_deliveries
    ADD CONSTRAINT user_webhook_deliveries_pkey PRIMARY KEY (event_id);
ALTER TABLE ONLY public.user_webhooks
    ADD CONSTRAINT user_webhooks_pkey PRIMARY KEY (user_id);
ALTER TABLE ONLY public.users
    ADD CONSTRAINT users_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.voucher_uses
    ADD CONSTRAINT voucher_uses_pkey PRIMARY KEY (voucher_id, user_id, order_id);
CREATE INDEX inbox_age ON public.inbox USING btree (handled_at);
CREATE INDEX order_erasures_due ON public.order_erasures USING btree (due_at);
CREATE INDEX order_idempotency_age ON public.order_idempotency USING btree (created_at);
CREATE INDEX orders_returning ON ONLY public.orders USING btree (COALESCE(confirmed_at, created_at), id) WHERE has_open_return;
CREATE INDEX orders_2026_12_coalesce_id_idx ON public.orders_2026_12 USING btree (COALESCE(confirmed_at, created_at), id) WHERE has_open_return;
CREATE INDEX orders_synthetic ON ONLY public.orders USING btree (created_at) WHERE synthetic;
CREATE INDEX orders_2026_12_created_at_idx ON public.orders_2026_12 USING btree (created_at) WHERE synthetic;
CREATE INDEX orders_placed ON ONLY public.orders USING btree (id) WHERE (status = 'placed'::text);
CREATE INDEX orders_2026_12_id_idx ON public.orders_2026_12 USING btree (id) WHERE (status = 'placed'::text);
CREATE INDEX orders_to_fulfil ON ONLY public.orders USING btree (status, COALESCE(confirmed_at, created_at), id) WHERE (status = ANY (ARRAY['confirmed'::text, 'packing'::text, 'shipped'::text]));
CREATE INDEX orders_2026_12_status_coalesce_id_idx ON public.orders_2026_12 USING btree (status, COALESCE(confirmed_at, created_at), id) WHERE (status = ANY (ARRAY['confirmed'::text, 'packing'::text, 'shipped'::text]));
CREATE INDEX orders_of_user ON ONLY public.orders USING btree (user_id, id DESC);
CREATE INDEX orders_2026_12_user_id_id_idx ON public.orders_2026_12 USING btree (user_id, id DESC);
CREATE INDEX orders_2027_01_coalesce_id_idx ON public.orders_2027_01 USING btree (COALESCE(confirmed_at, created_at), id) WHERE has_open_return;
CREATE INDEX orders_2027_01_created_at_idx ON public.orders_2027_01 USING btree (created_at) WHERE synthetic;
CREATE INDEX orders_2027_01_id_idx ON public.orders_2027_01 USING btree (id) WHERE (status = 'placed'::text);
CREATE INDEX orders_2027_01_status_coalesce_id_idx ON public.orders_2027_01 USING btree (status, COALESCE(confirmed_at, created_at), id) WHERE (status = ANY (ARRAY['confirmed'::text, 'packing'::text, 'shipped'::text]));
CREATE INDEX orders_2027_01_user_id_id_idx ON public.orders_2027_01 USING btree (user_id, id DESC);
CREATE INDEX orders_2027_02_coalesce_id_idx ON public.orders_2027_02 USING btree (COALESCE(confirmed_at, created_at), id) WHERE has_open_return;
CREATE INDEX orders_2027_02_created_at_idx ON public.orders_2027_02 USING btree (created_at) WHERE synthetic;
CREATE INDEX orders_2027_02_id_idx ON public.orders_2027_02 USING btree (id) WHERE (status = 'placed'::text);
CREATE INDEX orders_2027_02_status_coalesce_id_idx ON public.orders_2027_02 USING btree (status, COALESCE(confirmed_at, created_at), id) WHERE (status = ANY (ARRAY['confirmed'::text, 'packing'::text, 'shipped'::text]));
CREATE INDEX orders_2027_02_user_id_id_idx ON public.orders_2027_02 USING btree (user_id, id DESC);
CREATE INDEX orders_2027_03_coalesce_id_idx ON public.orders_2027_03 USING btree (COALESCE(confirmed_at, created_at), id) WHERE has_open_return;
CREATE INDEX orders_2027_03_created_at_idx ON public.orders_2027_03 USING btree (created_at) WHERE synthetic;
CREATE INDEX orders_2027_03_id_idx ON public.orders_2027_03 USING btree (id) WHERE (status = 'placed'::text);
CREATE INDEX orders_2027_03_status_coalesce_id_idx ON public.orders_2027_03 USING btree (status, COALESCE(confirmed_at, created_at), id) WHERE (status = ANY (ARRAY['confirmed'::text, 'packing'::text, 'shipped'::text]));
CREATE INDEX orders_2027_03_user_id_id_idx ON public.orders_2027_03 USING btree (user_id, id DESC);
CREATE INDEX orders_2027_04_coalesce_id_idx ON public.orders_2027_04 USING btree (COALESCE(confirmed_at, created_at), id) WHERE has_open_return;
CREATE INDEX orders_2027_04_created_at_idx ON public.orders_2027_04 USING btree (created_at) WHERE synthetic;
CREATE INDEX orders_2027_04_id_idx ON public.orders_2027_04 USING btree (id) WHERE (status = 'placed'::text);
CREATE INDEX orders_2027_04_status_coalesce_id_idx ON public.orders_2027_04 USING btree (status, COALESCE(confirmed_at, created_at), id) WHERE (status = ANY (ARRAY['confirmed'::text, 'packing'::text, 'shipped'::text]));
CREATE INDEX orders_2027_04_user_id_id_idx ON public.orders_2027_04 USING btree (user_id, id DESC);
CREATE INDEX outbox_done ON public.outbox USING btree (published_at) WHERE (published_at IS NOT NULL);
CREATE INDEX outbox_due ON public.outbox USING btree (id) WHERE (published_at IS NULL);
CREATE INDEX outbox_unstreamed ON public.outbox USING btree ("position", id) WHERE (stream_offset IS NULL);
CREATE INDEX user_addresses_of_user ON public.user_addresses USING btree (user_id, id);
CREATE INDEX user_idempotency_age ON public.user_idempotency USING btree (created_at);
CREATE INDEX user_inbox_age ON public.user_inbox USING btree (handled_at);
CREATE INDEX user_links_expiry ON public.user_links USING btree (expires_at);
CREATE INDEX user_links_of_user ON public.user_links USING btree (user_id);
CREATE INDEX user_mails_age ON public.user_mails USING btree (settled_at) WHERE (settled_at IS NOT NULL);
CREATE INDEX user_mails_due ON public.user_mails USING btree (due_at) WHERE (state = 'waiting'::text);
CREATE INDEX user_mails_of_user ON public.user_mails USING btree (user_id);
CREATE INDEX user_mails_unsent ON public.user_mails USING btree (created_at) WHERE (state = 'unsent'::text);
CREATE INDEX user_notifications_age ON public.user_notifications USING btree (created_at);
CREATE INDEX user_notifications_of_user ON public.user_notifications USING btree (user_id, id DESC);
CREATE INDEX user_outbox_due ON public.user_outbox USING btree (id) WHERE (published_at IS NULL);
CREATE INDEX user_outbox_published ON public.user_outbox USING btree (published_at) WHERE (published_at IS NOT NULL);
CREATE INDEX user_outbox_unstreamed ON public.user_outbox USING btree ("position", id) WHERE (stream_offset IS NULL);
CREATE INDEX user_sessions_expiry ON public.user_sessions USING btree (expires_at);
CREATE INDEX user_sessions_of_user ON public.user_sessions USING btree (user_id, id);
CREATE INDEX user_webhook_deliveries_age ON public.user_webhook_deliveries USING btree (created_at);
CREATE INDEX user_webhook_deliveries_due ON public.user_webhook_deliveries USING btree (endpoint, due_at) WHERE ((state = 'waiting'::text) AND (endpoint IS NOT NULL));
CREATE INDEX user_webhook_deliveries_of_user ON public.user_webhook_deliveries USING btree (user_id);
CREATE INDEX user_webhook_deliveries_waiting ON public.user_webhook_deliveries USING btree (user_id, event_id) WHERE ((state = 'waiting'::text) AND (endpoint IS NULL));
CREATE INDEX users_deleted ON public.users USING btree (deleted_at) WHERE (deleted_at IS NOT NULL);
CREATE INDEX users_guests_by_age ON public.users USING btree (created_at) WHERE ((password_hash = '-'::text) AND (deleted_at IS NULL));
CREATE INDEX users_guests_by_email ON public.users USING btree (email) WHERE ((password_hash = '-'::text) AND (deleted_at IS NULL));
CREATE INDEX users_merged ON public.users USING btree (merged_into) WHERE (merged_into IS NOT NULL);
CREATE INDEX users_staff ON public.users USING btree (id) WHERE (role <> 'customer'::text);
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
ALTER INDEX public.orders_returning ATTACH PARTITION public.orders_2026_12_coalesce_id_idx;
ALTER INDEX public.orders_synthetic ATTACH PARTITION public.orders_2026_12_created_at_idx;
ALTER INDEX public.orders_placed ATTACH PARTITION public.orders_2026_12_id_idx;
ALTER INDEX public.orders_pkey ATTACH PARTITION public.orders_2026_12_pkey;
ALTER INDEX public.orders_to_fulfil ATTACH PARTITION public.orders_2026_12_status_coalesce_id_idx;
ALTER INDEX public.orders_of_user ATTACH PARTITION public.orders_2026_12_user_id_id_idx;
ALTER INDEX public.orders_returning ATTACH PARTITION public.orders_2027_01_coalesce_id_idx;
ALTER INDEX public.orders_synthetic ATTACH PARTITION public.orders_2027_01_created_at_idx;
ALTER INDEX public.orders_placed ATTACH PARTITION public.orders_2027_01_id_idx;
ALTER INDEX public.orders_pkey ATTACH PARTITION public.orders_2027_01_pkey;
ALTER INDEX public.orders_to_fulfil ATTACH PARTITION public.orders_2027_01_status_coalesce_id_idx;
ALTER INDEX public.orders_of_user ATTACH PARTITION public.orders_2027_01_user_id_id_idx;
ALTER INDEX public.orders_returning ATTACH PARTITION public.orders_2027_02_coalesce_id_idx;
ALTER INDEX public.orders_synthetic ATTACH PARTITION public.orders_2027_02_created_at_idx;
ALTER INDEX public.orders_placed ATTACH PARTITION public.orders_2027_02_id_idx;
ALTER INDEX public.orders_pkey ATTACH PARTITION public.orders_2027_02_pkey;
ALTER INDEX public.orders_to_fulfil ATTACH PARTITION public.orders_2027_02_status_coalesce_id_idx;
ALTER INDEX public.orders_of_user ATTACH PARTITION public.orders_2027_02_user_id_id_idx;
ALTER INDEX public.orders_returning ATTACH PARTITION public.orders_2027_03_coalesce_id_idx;
ALTER INDEX public.orders_synthetic ATTACH PARTITION public.orders_2027_03_created_at_idx;
ALTER INDEX public.orders_placed ATTACH PARTITION public.orders_2027_03_id_idx;
ALTER INDEX public.orders_pkey ATTACH PARTITION public.orders_2027_03_pkey;
ALTER INDEX public.orders_to_fulfil ATTACH PARTITION public.orders_2027_03_status_coalesce_id_idx;
ALTER INDEX public.orders_of_user ATTACH PARTITION public.orders_2027_03_user_id_id_idx;
ALTER INDEX public.orders_returning ATTACH PARTITION public.orders_2027_04_coalesce_id_idx;
ALTER INDEX public.orders_synthetic ATTACH PARTITION public.orders_2027_04_created_at_idx;
ALTER INDEX public.orders_placed ATTACH PARTITION public.orders_2027_04_id_idx;
ALTER INDEX public.orders_pkey ATTACH PARTITION public.orders_2027_04_pkey;
ALTER INDEX public.orders_to_fulfil ATTACH PARTITION public.orders_2027_04_status_coalesce_id_idx;
ALTER INDEX public.orders_of_user ATTACH PARTITION public.orders_2027_04_user_id_id_idx;
CREATE TRIGGER orders_delete_rows AFTER DELETE ON public.orders REFERENCING OLD TABLE AS deleted FOR EACH STATEMENT EXECUTE FUNCTION public.delete_order_rows();
ALTER TABLE ONLY public.user_addresses
    ADD CONSTRAINT user_addresses_user_id_fkey FOREIGN KEY (user_id) REFERENCES public.users(id) ON DELETE CASCADE;
ALTER TABLE ONLY public.user_sessions
    ADD CONSTRAINT user_sessions_user_id_fkey FOREIGN KEY (user_id) REFERENCES public.users(id) ON DELETE CASCADE;
