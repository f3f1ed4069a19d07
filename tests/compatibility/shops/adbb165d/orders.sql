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
    published_at timestamp with time zone
);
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
INSERT INTO public.carts VALUES
	('01a2e16f-fe72-7051-98df-31c3c88950d2', '{01a2e170-00be-732c-b0e5-eb6cf5273083}', '{2}');
INSERT INTO public.inbox VALUES
	('order.work', '01a2e16f-ffcd-7197-92d5-701a16919c70', '2027-01-04 16:02:23.3453+00'),
	('order.work', '01a2e170-0155-71aa-b034-4eafb4489ca5', '2027-01-04 16:02:23.73096+00'),
	('order.work', '01a2e170-01f2-70a3-a801-abaf62baeccb', '2027-01-04 16:02:23.889387+00'),
	('order.work', '01a2e170-05de-769b-9f16-ed3a7dddc66d', '2027-01-04 16:02:24.89075+00'),
	('order.work', '01a2e170-06cc-76cf-a14a-d6f2866116c3', '2027-01-04 16:02:25.10993+00'),
	('order.work', '01a2e170-0748-73be-abdd-39030124b83a', '2027-01-04 16:02:25.257085+00'),
	('order.work', '01a2e170-07ed-769b-bccb-b96e3a2a0235', '2027-01-04 16:02:25.412168+00'),
	('order.work', '01a2e170-08ad-74e9-8244-95cf799e9f11', '2027-01-04 16:02:25.613967+00');
INSERT INTO public.order_erasures VALUES
	('01a2e16f-ff4b-731f-a6b2-f16bb049e3eb', '2027-01-04 16:02:23.3453+00', '2027-01-04 17:02:23.349621+00');
INSERT INTO public.order_history_2027_01 VALUES
	('01a2e170-0123-7168-bf90-42664f49cb16', 'cancelled', 'payment_declined', 'payment', NULL, '2027-01-04 16:02:23.733249+00'),
	('01a2e170-017e-746f-adf8-cd8251f985a4', 'confirmed', NULL, 'payment', NULL, '2027-01-04 16:02:23.892133+00'),
	('01a2e170-017e-746f-adf8-cd8251f985a4', 'cancelled', 'customer', 'customer', '01a2e16f-fe72-7051-98df-31c3c88950d2', '2027-01-04 16:02:23.90204+00'),
	('01a2e170-0639-73c8-b7f5-d756704ec789', 'confirmed', NULL, 'payment', NULL, '2027-01-04 16:02:25.111436+00'),
	('01a2e170-0639-73c8-b7f5-d756704ec789', 'shipped', NULL, 'support', '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:25.126377+00'),
	('01a2e170-0780-768f-8e39-fcfa922c2993', 'confirmed', NULL, 'payment', NULL, '2027-01-04 16:02:25.414601+00');
INSERT INTO public.order_idempotency VALUES
	('01a2e16f-fe72-7051-98df-31c3c88950d2', 'declined-checkout', '\xa50e8a311aa59c2acbe004dab5a4f27b542957238bcd56b54eb3aac9c3efd2d3', '01a2e170-0123-7168-bf90-42664f49cb16', 201, '/api/v1/orders/01a2e170-0123-7168-bf90-42664f49cb16', '{"id":"01a2e170-0123-7168-bf90-42664f49cb16","number":"1MBGQ-00937-MKJRP","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","status":"placed","total_minor":1615,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","name":"Green tea","quantity":1,"price_minor":1250,"discount_minor":125,"tax_rate_ppm":190000,"tax_minor":180,"total_minor":1125}],"charges":{"subtotal_minor":1250,"discount_minor":125,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":258,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:02:23.651000Z"}', '2027-01-04 16:02:23.651905+00'),
	('01a2e16f-fe72-7051-98df-31c3c88950d2', 'cancelled-checkout', '\xa77f75e24dd998dc7acf59d2569263595e51ec90936c425d77013116208ee134', '01a2e170-017e-746f-adf8-cd8251f985a4', 201, '/api/v1/orders/01a2e170-017e-746f-adf8-cd8251f985a4', '{"id":"01a2e170-017e-746f-adf8-cd8251f985a4","number":"1MBGQ-00BY8-ZK1D4","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","status":"placed","total_minor":1615,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","name":"Green tea","quantity":1,"price_minor":1250,"discount_minor":125,"tax_rate_ppm":190000,"tax_minor":180,"total_minor":1125}],"charges":{"subtotal_minor":1250,"discount_minor":125,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":258,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:02:23.742000Z"}', '2027-01-04 16:02:23.743064+00'),
	('01a2e16f-fe72-7051-98df-31c3c88950d2', 'cancel', '\x23327b69283c986d8d9a7f75395bab3d9dab38161294d3b35ef1e71eaed19b00', '01a2e170-021c-7476-b14b-ea85a9b8323d', 200, NULL, '{"id":"01a2e170-017e-746f-adf8-cd8251f985a4","number":"1MBGQ-00BY8-ZK1D4","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","status":"cancelled","total_minor":1615,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","name":"Green tea","quantity":1,"price_minor":1250,"discount_minor":125,"tax_rate_ppm":190000,"tax_minor":180,"total_minor":1125}],"charges":{"subtotal_minor":1250,"discount_minor":125,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":258,"tax_country":"DE","prices_include_tax":true},"cancel_reason":"customer","ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:02:23.742000Z"}', '2027-01-04 16:02:23.900682+00'),
	('01a2e16f-fe72-7051-98df-31c3c88950d2', 'shipped-checkout', '\xe375acfb7b6258b60253dd20c0457696be8a32632c3fd2564bb73a9217c17dc1', '01a2e170-0639-73c8-b7f5-d756704ec789', 201, '/api/v1/orders/01a2e170-0639-73c8-b7f5-d756704ec789', '{"id":"01a2e170-0639-73c8-b7f5-d756704ec789","number":"1MBGQ-01HSR-4XHW9","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","status":"placed","total_minor":2740,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","name":"Green tea","quantity":2,"price_minor":1250,"discount_minor":250,"tax_rate_ppm":190000,"tax_minor":359,"total_minor":2250}],"charges":{"subtotal_minor":2500,"discount_minor":250,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":437,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:02:24.953000Z"}', '2027-01-04 16:02:24.954089+00'),
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'ship', '\xb207f63535bf87ab9b68ee8ee3233c3406d91d673ab6dae02651badc7a5fb56c', '01a2e170-06e3-7632-b8d2-def50d15b4e8', 200, NULL, '{"id":"01a2e170-0639-73c8-b7f5-d756704ec789","number":"1MBGQ-01HSR-4XHW9","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","status":"shipped","total_minor":2740,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","name":"Green tea","quantity":2,"price_minor":1250,"discount_minor":250,"tax_rate_ppm":190000,"tax_minor":359,"total_minor":2250}],"charges":{"subtotal_minor":2500,"discount_minor":250,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":437,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"shipments":[{"id":"01a2e170-06e6-7138-bd22-eb475d63f12d","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":2}],"created_at":"2027-01-04T16:02:25.126427Z"}],"created_at":"2027-01-04T16:02:24.953000Z"}', '2027-01-04 16:02:25.123681+00'),
	('01a2e16f-fe72-7051-98df-31c3c88950d2', 'open-checkout', '\x36accc9c102888f2c59680ce90190a492b49c114ea8f7e3bb022ce5abc671cad', '01a2e170-0780-768f-8e39-fcfa922c2993', 201, '/api/v1/orders/01a2e170-0780-768f-8e39-fcfa922c2993', '{"id":"01a2e170-0780-768f-8e39-fcfa922c2993","number":"1MBGQ-01W09-2RACK","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","status":"placed","total_minor":3865,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","name":"Green tea","quantity":3,"price_minor":1250,"discount_minor":375,"tax_rate_ppm":190000,"tax_minor":539,"total_minor":3375}],"charges":{"subtotal_minor":3750,"discount_minor":375,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":617,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:02:25.280000Z"}', '2027-01-04 16:02:25.280556+00'),
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'cancel-line', '\x1b0198ad4328c99cc5997b2f9232ef10a6529ee080ca578369e26a3503af2ab6', '01a2e170-0819-77b3-b2fd-7b7dc9784304', 200, NULL, '{"id":"01a2e170-0780-768f-8e39-fcfa922c2993","number":"1MBGQ-01W09-2RACK","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","status":"confirmed","total_minor":3865,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","name":"Green tea","quantity":3,"price_minor":1250,"discount_minor":375,"tax_rate_ppm":190000,"tax_minor":539,"total_minor":3375}],"charges":{"subtotal_minor":3750,"discount_minor":375,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":617,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"cancelled_lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":1}],"credited_minor":1125,"created_at":"2027-01-04T16:02:25.280000Z"}', '2027-01-04 16:02:25.433626+00'),
	('01a2e16f-fed7-7316-9376-c031c8c7eb8e', 'unfinished-checkout', '\xd4cd9f0af8e69e2ef7303181bb6ac9f725be42a171ac7c66482871fc2ffaf592', '01a2e170-09c3-77f5-af11-a734027dfc24', 201, '/api/v1/orders/01a2e170-09c3-77f5-af11-a734027dfc24', '{"id":"01a2e170-09c3-77f5-af11-a734027dfc24","number":"1MBGQ-02E31-7VZ14","user_id":"01a2e16f-fed7-7316-9376-c031c8c7eb8e","status":"placed","total_minor":3550,"currency":"EUR","shard":0,"lines":[{"product_id":"01a2e170-00cc-772d-880f-591f292d8c48","name":"Green pot","quantity":1,"price_minor":3400,"discount_minor":340,"tax_rate_ppm":190000,"tax_minor":489,"total_minor":3060}],"charges":{"subtotal_minor":3400,"discount_minor":340,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":567,"tax_country":"DE","prices_include_tax":true},"ship_to":{"recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"},"created_at":"2027-01-04T16:02:25.859000Z"}', '2027-01-04 16:02:25.859278+00');
INSERT INTO public.order_lines_2027_01 VALUES
	('01a2e170-0123-7168-bf90-42664f49cb16', 1, '01a2e170-0071-70da-8b2b-44300f1e1113', 1, 1250, NULL, 'Green tea', NULL, 125, 190000, 180, 1125),
	('01a2e170-017e-746f-adf8-cd8251f985a4', 1, '01a2e170-0071-70da-8b2b-44300f1e1113', 1, 1250, NULL, 'Green tea', NULL, 125, 190000, 180, 1125),
	('01a2e170-0639-73c8-b7f5-d756704ec789', 1, '01a2e170-0071-70da-8b2b-44300f1e1113', 2, 1250, NULL, 'Green tea', NULL, 250, 190000, 359, 2250),
	('01a2e170-0780-768f-8e39-fcfa922c2993', 1, '01a2e170-0071-70da-8b2b-44300f1e1113', 3, 1250, NULL, 'Green tea', NULL, 375, 190000, 539, 3375),
	('01a2e170-09c3-77f5-af11-a734027dfc24', 1, '01a2e170-00cc-772d-880f-591f292d8c48', 1, 3400, NULL, 'Green pot', NULL, 340, 190000, 489, 3060);
INSERT INTO public.order_migrations VALUES
	(1, 'order', '2027-01-04 16:02:21.833923+00', true, '\xbcb732ea195a9f748b6425e5fe443662e03114715d95f62e1cb9a2c7c5b6c5a817daf2c84af57f8a912e304ceddcd18c', 38663119),
	(2, 'charges', '2027-01-04 16:02:21.873211+00', true, '\x8282e17bf49c13649abd3f252a6998545ab82c4f64fad37b4b046f2858d20394d2aed88bb6cf2e8af0a886e2a068f2b4', 6739264),
	(3, 'from cart', '2027-01-04 16:02:21.880188+00', true, '\x13b8d12f047f514ed18558f0263a55bb84166b745c69921c1a30ac7bd8d083719cdff098fee921f731190d039a8f27d8', 1063931),
	(4, 'erasures', '2027-01-04 16:02:21.881424+00', true, '\x41946ca6a08b7d6c52a4bb088591f0de47b26c2a6fa15c8e3e7ab968ae078ab429bbb3bb28f67417578606908a20e745', 1186550),
	(5, 'fulfillment', '2027-01-04 16:02:21.882759+00', true, '\xe62391c5cd2f944736f34e433d01edd489ecf846cc97813db0d0f16b4662eee0d9a7e339f55d727a728954b53ac6b426', 8059095);
INSERT INTO public.orders_2027_01 VALUES
	('01a2e170-0123-7168-bf90-42664f49cb16', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'cancelled', 'payment_declined', 1615, 'EUR', 'tok_declined', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}', false, '2027-01-04 16:02:23.651+00', '{"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 258, "tax_country": "DE", "discount_minor": 125, "subtotal_minor": 1250, "prices_include_tax": true}', false, NULL, '{}', false),
	('01a2e170-017e-746f-adf8-cd8251f985a4', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'cancelled', 'customer', 1615, 'EUR', 'tok_ok', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}', false, '2027-01-04 16:02:23.742+00', '{"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 258, "tax_country": "DE", "discount_minor": 125, "subtotal_minor": 1250, "prices_include_tax": true}', false, '2027-01-04 16:02:23.89307+00', '{"refunded_minor": 1615}', false),
	('01a2e170-0639-73c8-b7f5-d756704ec789', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'shipped', NULL, 2740, 'EUR', 'tok_ok', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}', false, '2027-01-04 16:02:24.953+00', '{"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 437, "tax_country": "DE", "discount_minor": 250, "subtotal_minor": 2500, "prices_include_tax": true}', false, '2027-01-04 16:02:25.112198+00', '{"shipments": [{"id": "01a2e170-06e6-7138-bd22-eb475d63f12d", "lines": [{"quantity": 2, "product_id": "01a2e170-0071-70da-8b2b-44300f1e1113"}], "created_at": "2027-01-04T16:02:25.126427Z"}], "refunded_minor": 300}', false),
	('01a2e170-0780-768f-8e39-fcfa922c2993', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'confirmed', NULL, 3865, 'EUR', 'tok_ok', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}', false, '2027-01-04 16:02:25.28+00', '{"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 617, "tax_country": "DE", "discount_minor": 375, "subtotal_minor": 3750, "prices_include_tax": true}', false, '2027-01-04 16:02:25.415774+00', '{"credited_minor": 1125, "refunded_minor": 1125, "cancelled_lines": [{"quantity": 1, "product_id": "01a2e170-0071-70da-8b2b-44300f1e1113"}]}', false),
	('01a2e170-09c3-77f5-af11-a734027dfc24', '01a2e16f-fed7-7316-9376-c031c8c7eb8e', 'placed', NULL, 3550, 'EUR', 'tok_ok', '{"city": "Berlin", "line1": "Teestraße 1", "country": "DE", "recipient": "Alice O''Neill", "postal_code": "10115"}', false, '2027-01-04 16:02:25.859+00', '{"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 567, "tax_country": "DE", "discount_minor": 340, "subtotal_minor": 3400, "prices_include_tax": true}', false, NULL, '{}', false);
INSERT INTO public.outbox VALUES
	('01a2e170-012b-7125-a58a-d03201de2568', 'order.placed', '{"event_id":"01a2e170-012b-7125-a58a-d03201de2568","order_id":"01a2e170-0123-7168-bf90-42664f49cb16","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","total_minor":1615,"currency":"EUR","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":1,"price_minor":1250}],"payment_token":"tok_declined","synthetic":false,"placed_at":"2027-01-04T16:02:23.651000Z","at":"2027-01-04T16:02:23.651000Z"}', '2027-01-04 16:02:23.661336+00', '2027-01-04 16:02:23.661336+00', 1, '2027-01-04 16:02:23.686074+00'),
	('01a2e170-0175-75fe-95b6-4fb2e0211769', 'order.cancelled', '{"event_id":"01a2e170-0175-75fe-95b6-4fb2e0211769","order_id":"01a2e170-0123-7168-bf90-42664f49cb16","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","total_minor":1615,"currency":"EUR","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":1,"price_minor":1250}],"cancel_reason":"payment_declined","synthetic":false,"placed_at":"2027-01-04T16:02:23.651000Z","at":"2027-01-04T16:02:23.733249Z"}', '2027-01-04 16:02:23.73096+00', '2027-01-04 16:02:23.73096+00', 1, '2027-01-04 16:02:23.758351+00'),
	('01a2e170-0182-7325-bb4d-94b97a16f880', 'order.placed', '{"event_id":"01a2e170-0182-7325-bb4d-94b97a16f880","order_id":"01a2e170-017e-746f-adf8-cd8251f985a4","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","total_minor":1615,"currency":"EUR","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":1,"price_minor":1250}],"payment_token":"tok_ok","synthetic":false,"placed_at":"2027-01-04T16:02:23.742000Z","at":"2027-01-04T16:02:23.742000Z"}', '2027-01-04 16:02:23.746985+00', '2027-01-04 16:02:23.746985+00', 1, '2027-01-04 16:02:23.758351+00'),
	('01a2e170-0214-7114-ad50-9d4fff8d72e2', 'order.confirmed', '{"event_id":"01a2e170-0214-7114-ad50-9d4fff8d72e2","order_id":"01a2e170-017e-746f-adf8-cd8251f985a4","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","total_minor":1615,"currency":"EUR","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":1,"price_minor":1250}],"receipt":{"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","name":"Green tea","quantity":1,"price_minor":1250,"discount_minor":125,"tax_rate_ppm":190000,"tax_minor":180,"total_minor":1125}],"charges":{"subtotal_minor":1250,"discount_minor":125,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":258,"tax_country":"DE","prices_include_tax":true}},"synthetic":false,"placed_at":"2027-01-04T16:02:23.742000Z","at":"2027-01-04T16:02:23.892133Z"}', '2027-01-04 16:02:23.889387+00', '2027-01-04 16:02:23.889387+00', 1, '2027-01-04 16:02:23.916203+00'),
	('01a2e170-021e-71c6-bae5-d47a8d348b26', 'order.cancelled', '{"event_id":"01a2e170-021e-71c6-bae5-d47a8d348b26","order_id":"01a2e170-017e-746f-adf8-cd8251f985a4","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","total_minor":1615,"currency":"EUR","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":1,"price_minor":1250}],"cancel_reason":"customer","synthetic":false,"placed_at":"2027-01-04T16:02:23.742000Z","at":"2027-01-04T16:02:23.902040Z"}', '2027-01-04 16:02:23.900947+00', '2027-01-04 16:02:23.900947+00', 1, '2027-01-04 16:02:23.916203+00'),
	('01a2e170-0661-7304-a91b-843a0fe8342f', 'order.placed', '{"event_id":"01a2e170-0661-7304-a91b-843a0fe8342f","order_id":"01a2e170-0639-73c8-b7f5-d756704ec789","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","total_minor":2740,"currency":"EUR","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":2,"price_minor":1250}],"payment_token":"tok_ok","synthetic":false,"placed_at":"2027-01-04T16:02:24.953000Z","at":"2027-01-04T16:02:24.953000Z"}', '2027-01-04 16:02:24.994126+00', '2027-01-04 16:02:24.994126+00', 1, '2027-01-04 16:02:25.017031+00'),
	('01a2e170-06d7-70be-a19d-139b00518de4', 'order.confirmed', '{"event_id":"01a2e170-06d7-70be-a19d-139b00518de4","order_id":"01a2e170-0639-73c8-b7f5-d756704ec789","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","total_minor":2740,"currency":"EUR","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":2,"price_minor":1250}],"receipt":{"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","name":"Green tea","quantity":2,"price_minor":1250,"discount_minor":250,"tax_rate_ppm":190000,"tax_minor":359,"total_minor":2250}],"charges":{"subtotal_minor":2500,"discount_minor":250,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":437,"tax_country":"DE","prices_include_tax":true}},"synthetic":false,"placed_at":"2027-01-04T16:02:24.953000Z","at":"2027-01-04T16:02:25.111436Z"}', '2027-01-04 16:02:25.10993+00', '2027-01-04 16:02:25.10993+00', 1, '2027-01-04 16:02:25.124114+00'),
	('01a2e170-06e6-7138-bd22-eb48740c1960', 'order.shipped', '{"event_id":"01a2e170-06e6-7138-bd22-eb48740c1960","order_id":"01a2e170-0639-73c8-b7f5-d756704ec789","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","total_minor":2740,"currency":"EUR","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":2,"price_minor":1250}],"part":{"id":"01a2e170-06e6-7138-bd22-eb475d63f12d","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","name":"Green tea","quantity":2}],"tracking":null,"credited_minor":0,"more_to_ship":false},"synthetic":false,"placed_at":"2027-01-04T16:02:24.953000Z","at":"2027-01-04T16:02:25.126377Z"}', '2027-01-04 16:02:25.124034+00', '2027-01-04 16:02:25.124034+00', 1, '2027-01-04 16:02:25.151665+00'),
	('01a2e170-0784-7413-941c-00281ba00223', 'order.placed', '{"event_id":"01a2e170-0784-7413-941c-00281ba00223","order_id":"01a2e170-0780-768f-8e39-fcfa922c2993","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","total_minor":3865,"currency":"EUR","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":3,"price_minor":1250}],"payment_token":"tok_ok","synthetic":false,"placed_at":"2027-01-04T16:02:25.280000Z","at":"2027-01-04T16:02:25.280000Z"}', '2027-01-04 16:02:25.284986+00', '2027-01-04 16:02:25.284986+00', 1, '2027-01-04 16:02:25.3088+00'),
	('01a2e170-081a-71e9-8367-70c7460148af', 'order.credited', '{"event_id":"01a2e170-081a-71e9-8367-70c7460148af","order_id":"01a2e170-0780-768f-8e39-fcfa922c2993","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","credited_minor":1125,"kept":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":2}]}', '2027-01-04 16:02:25.43393+00', '2027-01-04 16:02:25.43393+00', 1, '2027-01-04 16:02:25.438077+00'),
	('01a2e170-09c6-7649-af93-37bfa32fe830', 'order.placed', '{"event_id":"01a2e170-09c6-7649-af93-37bfa32fe830","order_id":"01a2e170-09c3-77f5-af11-a734027dfc24","user_id":"01a2e16f-fed7-7316-9376-c031c8c7eb8e","total_minor":3550,"currency":"EUR","lines":[{"product_id":"01a2e170-00cc-772d-880f-591f292d8c48","quantity":1,"price_minor":3400}],"payment_token":"tok_ok","synthetic":false,"placed_at":"2027-01-04T16:02:25.859000Z","at":"2027-01-04T16:02:25.859000Z"}', '2027-01-04 16:02:25.86222+00', '2027-01-04 16:02:25.86222+00', 0, NULL),
	('01a2e170-0806-70d9-8700-876fc7c8cac3', 'order.confirmed', '{"event_id":"01a2e170-0806-70d9-8700-876fc7c8cac3","order_id":"01a2e170-0780-768f-8e39-fcfa922c2993","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","total_minor":3865,"currency":"EUR","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":3,"price_minor":1250}],"receipt":{"lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","name":"Green tea","quantity":3,"price_minor":1250,"discount_minor":375,"tax_rate_ppm":190000,"tax_minor":539,"total_minor":3375}],"charges":{"subtotal_minor":3750,"discount_minor":375,"voucher":"WELCOME","shipping":{"code":"parcel","name":"Parcel","price_minor":490,"tax_rate_ppm":190000,"tax_minor":78,"total_minor":490},"tax_minor":617,"tax_country":"DE","prices_include_tax":true}},"synthetic":false,"placed_at":"2027-01-04T16:02:25.280000Z","at":"2027-01-04T16:02:25.414601Z"}', '2027-01-04 16:02:25.412168+00', '2027-01-04 16:02:25.412168+00', 1, '2027-01-04 16:02:25.438077+00'),
	('01a2e170-081a-71e9-8367-70c6ba8cd244', 'order.lines_cancelled', '{"event_id":"01a2e170-081a-71e9-8367-70c6ba8cd244","order_id":"01a2e170-0780-768f-8e39-fcfa922c2993","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","total_minor":3865,"currency":"EUR","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":3,"price_minor":1250}],"part":{"id":"01a2e170-081a-71e9-8367-70c53da013e3","lines":[{"product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","name":"Green tea","quantity":1}],"tracking":null,"credited_minor":1125,"more_to_ship":true},"synthetic":false,"placed_at":"2027-01-04T16:02:25.280000Z","at":"2027-01-04T16:02:25.434843Z"}', '2027-01-04 16:02:25.43393+00', '2027-01-04 16:02:25.43393+00', 1, '2027-01-04 16:02:25.438077+00');
INSERT INTO public.user_addresses VALUES
	('01a2e170-000b-7271-9ea5-d4996a91edcb', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'Alice O''Neill', 'Teestraße 1', NULL, 'Berlin', NULL, '10115', 'DE', '2027-01-04 16:02:23.371904+00');
INSERT INTO public.user_emails VALUES
	('admin@example.com', '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:22.807699+00'),
	('alice@example.com', '01a2e16f-fe72-7051-98df-31c3c88950d2', '2027-01-04 16:02:22.962675+00'),
	('bob@example.com', '01a2e16f-fed7-7316-9376-c031c8c7eb8e', '2027-01-04 16:02:23.063351+00');
INSERT INTO public.user_idempotency VALUES
	('01a2e16f-fe72-7051-98df-31c3c88950d2', 'address', '\x1965b0b55d7af82bca3c4fa2b6b2d8f47432f0719062a886655f64c4221d5a7e', '01a2e170-000a-702f-a33c-87fe611a887c', 201, '/api/v1/users/me/addresses/01a2e170-000b-7271-9ea5-d4996a91edcb', '{"id":"01a2e170-000b-7271-9ea5-d4996a91edcb","recipient":"Alice O''Neill","line1":"Teestraße 1","city":"Berlin","postal_code":"10115","country":"DE"}', '2027-01-04 16:02:23.371333+00');
INSERT INTO public.user_inbox VALUES
	('email.work', '01a2e16f-fe5f-76e4-a38a-8528299400e2', '2027-01-04 16:02:23.482338+00'),
	('email.work', '01a2e16f-fecd-73e0-b996-41714936d1e0', '2027-01-04 16:02:23.482338+00'),
	('email.work', '01a2e16f-ff47-7457-809f-03dec1a5d06c', '2027-01-04 16:02:23.482338+00'),
	('email.work', '01a2e16f-ff89-703e-86f4-6b6fa414c13c', '2027-01-04 16:02:23.482338+00'),
	('notification.work', '01a2e170-012b-7125-a58a-d03201de2568', '2027-01-04 16:02:24.193606+00'),
	('notification.work', '01a2e170-0175-75fe-95b6-4fb2e0211769', '2027-01-04 16:02:24.193606+00'),
	('notification.work', '01a2e170-0182-7325-bb4d-94b97a16f880', '2027-01-04 16:02:24.193606+00'),
	('notification.work', '01a2e170-0214-7114-ad50-9d4fff8d72e2', '2027-01-04 16:02:24.193606+00'),
	('notification.work', '01a2e170-021e-71c6-bae5-d47a8d348b26', '2027-01-04 16:02:24.193606+00'),
	('email.work', '01a2e170-0175-75fe-95b6-4fb2e0211769', '2027-01-04 16:02:24.271295+00'),
	('email.work', '01a2e170-0214-7114-ad50-9d4fff8d72e2', '2027-01-04 16:02:24.271295+00'),
	('email.work', '01a2e170-021e-71c6-bae5-d47a8d348b26', '2027-01-04 16:02:24.271295+00'),
	('notification.work', '01a2e170-05de-769b-9f16-ed3a7dddc66d', '2027-01-04 16:02:25.389764+00'),
	('notification.work', '01a2e170-0661-7304-a91b-843a0fe8342f', '2027-01-04 16:02:25.389764+00'),
	('notification.work', '01a2e170-06d7-70be-a19d-139b00518de4', '2027-01-04 16:02:25.389764+00'),
	('notification.work', '01a2e170-06e6-7138-bd22-eb48740c1960', '2027-01-04 16:02:25.389764+00'),
	('notification.work', '01a2e170-0748-73be-abdd-39030124b83a', '2027-01-04 16:02:25.389764+00'),
	('notification.work', '01a2e170-0784-7413-941c-00281ba00223', '2027-01-04 16:02:25.389764+00'),
	('email.work', '01a2e170-05de-769b-9f16-ed3a7dddc66d', '2027-01-04 16:02:25.392379+00'),
	('email.work', '01a2e170-06d7-70be-a19d-139b00518de4', '2027-01-04 16:02:25.392379+00'),
	('email.work', '01a2e170-06e6-7138-bd22-eb48740c1960', '2027-01-04 16:02:25.392379+00'),
	('email.work', '01a2e170-0748-73be-abdd-39030124b83a', '2027-01-04 16:02:25.392379+00'),
	('email.work', '01a2e170-0806-70d9-8700-876fc7c8cac3', '2027-01-04 16:02:25.804297+00'),
	('email.work', '01a2e170-081a-71e9-8367-70c6ba8cd244', '2027-01-04 16:02:25.804297+00'),
	('email.work', '01a2e170-08ad-74e9-8244-95cf799e9f11', '2027-01-04 16:02:25.804297+00'),
	('notification.work', '01a2e170-0806-70d9-8700-876fc7c8cac3', '2027-01-04 16:02:25.803574+00'),
	('notification.work', '01a2e170-081a-71e9-8367-70c6ba8cd244', '2027-01-04 16:02:25.803574+00'),
	('notification.work', '01a2e170-08ad-74e9-8244-95cf799e9f11', '2027-01-04 16:02:25.803574+00');
INSERT INTO public.user_links VALUES
	('\x69353f919c6a47fef52cc7752550f8ed03ad0aaf5de3ebde7d1030c5d06035dc', '01a2e16f-fc75-72e1-91c7-120444229c5f', 'confirm-email', 'admin@example.com', '2027-01-05 16:02:23.495656+00'),
	('\x4c39ac5a39dc03a5655d9861096f01f4c4b13937d5ba8b3009c5bcb57b9dae80', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'confirm-email', 'alice@example.com', '2027-01-05 16:02:23.498998+00'),
	('\x1ca579525a71f6d851b98399a13c2b196df3218b5b20e3e1c8ab0495899fafb8', '01a2e16f-fed7-7316-9376-c031c8c7eb8e', 'confirm-email', 'bob@example.com', '2027-01-05 16:02:23.499212+00');
INSERT INTO public.user_mails VALUES
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'user.registered', '01a2e16f-fc75-72e1-91c7-120444229c5f', 'admin@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "", "order_id": null, "amount_minor": 0, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:02:23.560131+00', NULL, NULL, NULL, '2027-01-04 16:02:23.482338+00', '2027-01-04 16:02:23.560131+00'),
	('01a2e16f-fed7-7316-9376-c031c8c7eb8e', 'user.registered', '01a2e16f-fed7-7316-9376-c031c8c7eb8e', 'bob@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "", "order_id": null, "amount_minor": 0, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:02:23.561683+00', NULL, NULL, NULL, '2027-01-04 16:02:23.482338+00', '2027-01-04 16:02:23.561683+00'),
	('01a2e16f-fe72-7051-98df-31c3c88950d2', 'user.registered', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'alice@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "", "order_id": null, "amount_minor": 0, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:02:23.561916+00', NULL, NULL, NULL, '2027-01-04 16:02:23.482338+00', '2027-01-04 16:02:23.561916+00'),
	('01a2e170-017e-746f-adf8-cd8251f985a4', 'order.confirmed', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'alice@example.com', '', '{"part": null, "account": null, "receipt": {"lines": [{"name": "Green tea", "quantity": 1, "tax_minor": 180, "product_id": "01a2e170-0071-70da-8b2b-44300f1e1113", "price_minor": 1250, "total_minor": 1125, "tax_rate_ppm": 190000, "discount_minor": 125}], "charges": {"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 258, "tax_country": "DE", "discount_minor": 125, "subtotal_minor": 1250, "prices_include_tax": true}}, "currency": "EUR", "order_id": "01a2e170-017e-746f-adf8-cd8251f985a4", "amount_minor": 1615, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:02:24.32345+00', NULL, NULL, NULL, '2027-01-04 16:02:24.271295+00', '2027-01-04 16:02:24.32345+00'),
	('01a2e170-0123-7168-bf90-42664f49cb16', 'order.cancelled', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'alice@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-0123-7168-bf90-42664f49cb16", "amount_minor": 1615, "cancel_reason": "payment_declined"}', 'sent', 1, '2027-01-04 16:02:24.323338+00', NULL, NULL, NULL, '2027-01-04 16:02:24.271295+00', '2027-01-04 16:02:24.323338+00'),
	('01a2e170-017e-746f-adf8-cd8251f985a4', 'order.cancelled', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'alice@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-017e-746f-adf8-cd8251f985a4", "amount_minor": 1615, "cancel_reason": "customer"}', 'sent', 1, '2027-01-04 16:02:24.326577+00', NULL, NULL, NULL, '2027-01-04 16:02:24.271295+00', '2027-01-04 16:02:24.326577+00'),
	('01a2e170-05de-769b-9f16-ed3a7dddc66d', 'payment.refunded', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'alice@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-017e-746f-adf8-cd8251f985a4", "amount_minor": 1615, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:02:25.45676+00', NULL, NULL, NULL, '2027-01-04 16:02:25.392379+00', '2027-01-04 16:02:25.45676+00'),
	('01a2e170-08ad-74e9-8244-95cf799e9f11', 'payment.refunded', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'alice@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-0780-768f-8e39-fcfa922c2993", "amount_minor": 1125, "cancel_reason": null}', 'waiting', 1, '2027-01-04 16:03:25.808862+00', '01a2e170-0990-7700-8e28-4917d621d64d', NULL, NULL, '2027-01-04 16:02:25.804297+00', NULL),
	('01a2e170-081a-71e9-8367-70c53da013e3', 'order.lines_cancelled', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'alice@example.com', '', '{"part": {"id": "01a2e170-081a-71e9-8367-70c53da013e3", "lines": [{"name": "Green tea", "quantity": 1, "product_id": "01a2e170-0071-70da-8b2b-44300f1e1113"}], "tracking": null, "more_to_ship": true, "credited_minor": 1125}, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-0780-768f-8e39-fcfa922c2993", "amount_minor": 3865, "cancel_reason": null}', 'waiting', 1, '2027-01-04 16:03:25.808862+00', '01a2e170-0990-7700-8e28-4917d621d64d', NULL, NULL, '2027-01-04 16:02:25.804297+00', NULL),
	('01a2e170-0748-73be-abdd-39030124b83a', 'payment.refunded', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'alice@example.com', '', '{"part": null, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-0639-73c8-b7f5-d756704ec789", "amount_minor": 300, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:02:25.452436+00', NULL, NULL, NULL, '2027-01-04 16:02:25.392379+00', '2027-01-04 16:02:25.452436+00'),
	('01a2e170-06e6-7138-bd22-eb475d63f12d', 'order.shipped', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'alice@example.com', '', '{"part": {"id": "01a2e170-06e6-7138-bd22-eb475d63f12d", "lines": [{"name": "Green tea", "quantity": 2, "product_id": "01a2e170-0071-70da-8b2b-44300f1e1113"}], "tracking": null, "more_to_ship": false, "credited_minor": 0}, "account": null, "receipt": null, "currency": "EUR", "order_id": "01a2e170-0639-73c8-b7f5-d756704ec789", "amount_minor": 2740, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:02:25.456469+00', NULL, NULL, NULL, '2027-01-04 16:02:25.392379+00', '2027-01-04 16:02:25.456469+00'),
	('01a2e170-0639-73c8-b7f5-d756704ec789', 'order.confirmed', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'alice@example.com', '', '{"part": null, "account": null, "receipt": {"lines": [{"name": "Green tea", "quantity": 2, "tax_minor": 359, "product_id": "01a2e170-0071-70da-8b2b-44300f1e1113", "price_minor": 1250, "total_minor": 2250, "tax_rate_ppm": 190000, "discount_minor": 250}], "charges": {"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 437, "tax_country": "DE", "discount_minor": 250, "subtotal_minor": 2500, "prices_include_tax": true}}, "currency": "EUR", "order_id": "01a2e170-0639-73c8-b7f5-d756704ec789", "amount_minor": 2740, "cancel_reason": null}', 'sent', 1, '2027-01-04 16:02:25.457039+00', NULL, NULL, NULL, '2027-01-04 16:02:25.392379+00', '2027-01-04 16:02:25.457039+00'),
	('01a2e170-0780-768f-8e39-fcfa922c2993', 'order.confirmed', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'alice@example.com', '', '{"part": null, "account": null, "receipt": {"lines": [{"name": "Green tea", "quantity": 3, "tax_minor": 539, "product_id": "01a2e170-0071-70da-8b2b-44300f1e1113", "price_minor": 1250, "total_minor": 3375, "tax_rate_ppm": 190000, "discount_minor": 375}], "charges": {"voucher": "WELCOME", "shipping": {"code": "parcel", "name": "Parcel", "tax_minor": 78, "price_minor": 490, "total_minor": 490, "tax_rate_ppm": 190000}, "tax_minor": 617, "tax_country": "DE", "discount_minor": 375, "subtotal_minor": 3750, "prices_include_tax": true}}, "currency": "EUR", "order_id": "01a2e170-0780-768f-8e39-fcfa922c2993", "amount_minor": 3865, "cancel_reason": null}', 'waiting', 1, '2027-01-04 16:03:25.808862+00', '01a2e170-0990-7700-8e28-4917d621d64d', NULL, NULL, '2027-01-04 16:02:25.804297+00', NULL);
INSERT INTO public.user_migrations VALUES
	(1, 'user', '2027-01-04 16:02:21.71234+00', true, '\x6a8ba120b77d58f7f8760276c6da4e9e4b2bbc9d756f7f045b6278bc0c3fb56caf209fe57172602e096cc6c69b49dd3f', 17524743),
	(2, 'postal codes', '2027-01-04 16:02:21.730373+00', true, '\xd64b38260259b1f3a836ad4d3cea8e4f509cf0b9058ec05d0f8ae048ad3b8ae1ddab8171c0fb762a57c0344f496697fa', 414716),
	(3, 'credentials', '2027-01-04 16:02:21.730927+00', true, '\xfb2fa85f9fe4b45c22d8456a39441af3aeef2b10ef6a07d3bb0a4326f636112970cdf922453c417929699d828a02c42d', 3303984),
	(4, 'endpoints', '2027-01-04 16:02:21.73442+00', true, '\x858fe291ae4a6fd86281cdbd5715390138972f4e5fc5cfc14243ad3022934d07f7ded70dbd62e70f14ad7bddb34ed7d0', 1386366);
INSERT INTO public.user_notifications VALUES
	('01a2e170-0342-71ac-8689-859adb591079', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'order.cancelled', '01a2e170-0123-7168-bf90-42664f49cb16', '2027-01-04 16:02:24.193606+00', NULL),
	('01a2e170-0342-71ac-8689-859986284170', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'order.placed', '01a2e170-0123-7168-bf90-42664f49cb16', '2027-01-04 16:02:24.193606+00', NULL),
	('01a2e170-0342-71ac-8689-859cdf6e8b6b', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'order.cancelled', '01a2e170-017e-746f-adf8-cd8251f985a4', '2027-01-04 16:02:24.193606+00', NULL),
	('01a2e170-0342-71ac-8689-859dcaf450b1', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'order.confirmed', '01a2e170-017e-746f-adf8-cd8251f985a4', '2027-01-04 16:02:24.193606+00', NULL),
	('01a2e170-0342-71ac-8689-859b69cb5e7c', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'order.placed', '01a2e170-017e-746f-adf8-cd8251f985a4', '2027-01-04 16:02:24.193606+00', NULL),
	('01a2e170-07ee-75b0-b936-8893268276c8', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'payment.refunded', '01a2e170-017e-746f-adf8-cd8251f985a4', '2027-01-04 16:02:25.389764+00', NULL),
	('01a2e170-07ee-75b0-b936-88955f3656ed', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'order.confirmed', '01a2e170-0639-73c8-b7f5-d756704ec789', '2027-01-04 16:02:25.389764+00', NULL),
	('01a2e170-07ee-75b0-b936-8894ad12e860', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'order.placed', '01a2e170-0639-73c8-b7f5-d756704ec789', '2027-01-04 16:02:25.389764+00', NULL),
	('01a2e170-07ee-75b0-b936-8896ca735d96', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'order.shipped', '01a2e170-0639-73c8-b7f5-d756704ec789', '2027-01-04 16:02:25.389764+00', NULL),
	('01a2e170-07ee-75b0-b936-889751c59e8c', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'payment.refunded', '01a2e170-0639-73c8-b7f5-d756704ec789', '2027-01-04 16:02:25.389764+00', NULL),
	('01a2e170-07ee-75b0-b936-889836711500', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'order.placed', '01a2e170-0780-768f-8e39-fcfa922c2993', '2027-01-04 16:02:25.389764+00', NULL),
	('01a2e170-098f-7536-a231-f7cd5db52015', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'order.confirmed', '01a2e170-0780-768f-8e39-fcfa922c2993', '2027-01-04 16:02:25.803574+00', NULL),
	('01a2e170-098f-7536-a231-f7ceb1fdda87', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'order.lines_cancelled', '01a2e170-0780-768f-8e39-fcfa922c2993', '2027-01-04 16:02:25.803574+00', NULL),
	('01a2e170-098f-7536-a231-f7cfb146d76f', '01a2e16f-fe72-7051-98df-31c3c88950d2', 'payment.refunded', '01a2e170-0780-768f-8e39-fcfa922c2993', '2027-01-04 16:02:25.803574+00', NULL);
INSERT INTO public.user_outbox VALUES
	('01a2e16f-fe5f-76e4-a38a-8528299400e2', 'user.registered', '{"event_id":"01a2e16f-fe5f-76e4-a38a-8528299400e2","user_id":"01a2e16f-fc75-72e1-91c7-120444229c5f","synthetic":false}', '2027-01-04 16:02:22.940792+00', '2027-01-04 16:02:22.940792+00', 1, '2027-01-04 16:02:22.966302+00'),
	('01a2e16f-fecd-73e0-b996-41714936d1e0', 'user.registered', '{"event_id":"01a2e16f-fecd-73e0-b996-41714936d1e0","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","synthetic":false}', '2027-01-04 16:02:23.052728+00', '2027-01-04 16:02:23.052728+00', 1, '2027-01-04 16:02:23.07816+00'),
	('01a2e16f-ff47-7457-809f-03dec1a5d06c', 'user.registered', '{"event_id":"01a2e16f-ff47-7457-809f-03dec1a5d06c","user_id":"01a2e16f-fed7-7316-9376-c031c8c7eb8e","synthetic":false}', '2027-01-04 16:02:23.17522+00', '2027-01-04 16:02:23.17522+00', 1, '2027-01-04 16:02:23.198919+00'),
	('01a2e16f-ff89-703e-86f4-6b6fa414c13c', 'user.registered', '{"event_id":"01a2e16f-ff89-703e-86f4-6b6fa414c13c","user_id":"01a2e16f-ff4b-731f-a6b2-f16bb049e3eb","synthetic":false}', '2027-01-04 16:02:23.241061+00', '2027-01-04 16:02:23.241061+00', 1, '2027-01-04 16:02:23.266122+00'),
	('01a2e16f-ffc8-75b0-a845-69b90f8b8a0f', 'user.logged_out', '{"event_id":"01a2e16f-ffc8-75b0-a845-69b90f8b8a0f","user_id":"01a2e16f-ff4b-731f-a6b2-f16bb049e3eb","sessions":["01a2e16f-ffbf-70d5-87a0-c8415116fc25"],"guests":[]}', '2027-01-04 16:02:23.303538+00', '2027-01-04 16:02:23.303538+00', 1, '2027-01-04 16:02:23.328858+00'),
	('01a2e16f-ffcd-7197-92d5-701a16919c70', 'user.deleted', '{"event_id":"01a2e16f-ffcd-7197-92d5-701a16919c70","user_id":"01a2e16f-ff4b-731f-a6b2-f16bb049e3eb","sessions":[],"guests":[]}', '2027-01-04 16:02:23.303538+00', '2027-01-04 16:02:23.303538+00', 1, '2027-01-04 16:02:23.328858+00');
INSERT INTO public.user_sessions VALUES
	('01a2e170-0006-73a0-b569-9ed30b60a0b3', '01a2e16f-fe72-7051-98df-31c3c88950d2', '\x001f0d76333735612ea09ad4e5e7aa3c20d147e3a4d8366786a706920f46fa1a', '\x29753c95b19d54d08064ccb4014deb81f8e3a16c72b8949e1a0d76724ea1d104', NULL, '2027-01-04 16:02:23.366984+00', '2027-01-04 16:02:23.366984+00', '2027-02-03 16:02:23.366984+00', NULL, NULL, NULL),
	('01a2e170-0055-70b3-a4df-f5db5c0ca7aa', '01a2e16f-fc75-72e1-91c7-120444229c5f', '\x55f494406df2f94d263d8fdd62bd7de0dffae4a09088585096039d2ad0c9d075', '\x0f021e49e2fc23809f7d4ba2cdb9c7f28ac6be80299cb66aeb6fedeac73c73d3', NULL, '2027-01-04 16:02:23.445685+00', '2027-01-04 16:02:23.445685+00', '2027-02-03 16:02:23.445685+00', NULL, NULL, NULL),
	('01a2e170-0984-73b4-9a58-3d875685f03d', '01a2e16f-fe72-7051-98df-31c3c88950d2', '\xbee7252514fb79369ad2516b2b0f677e6575a21d525c34d209d073b15cad1798', '\x9d55b82f7c4246ea23e6cffa91751d089210800e98b62604fc15722ac413e5b0', NULL, '2027-01-04 16:02:25.796863+00', '2027-01-04 16:02:25.796863+00', '2027-02-03 16:02:25.796863+00', NULL, NULL, NULL),
	('01a2e170-09bd-70f6-ad0c-a8d247b5ff44', '01a2e16f-fed7-7316-9376-c031c8c7eb8e', '\x621ba3af1c740237845f810bf3077adb0a9aad84e05765056eb28d7964a103fe', '\x04cb3096eb17289041eaadfdb9d78139653375e1e193c96ff78376b8380e8e04', NULL, '2027-01-04 16:02:25.853414+00', '2027-01-04 16:02:25.853414+00', '2027-02-03 16:02:25.853414+00', NULL, NULL, NULL);
INSERT INTO public.users VALUES
	('01a2e16f-fe72-7051-98df-31c3c88950d2', 'alice@example.com', 'Alice O''Neill', '$argon2id$v=19$m=19456,t=2,p=1$c/4fxnGvvGwTp5roMIWdEQ$SsznpqmWllOevMTd4H3CyqwSzfZ8dOA+nEZCZZ4NkJI', 'customer', false, '2027-01-04 16:02:23.052728+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 0, NULL),
	('01a2e16f-fed7-7316-9376-c031c8c7eb8e', 'bob@example.com', 'Bob Müller', '$argon2id$v=19$m=19456,t=2,p=1$p7QmyxUS6Zux1eESIsoE4Q$BsojSUsqqYgFj7zREutPTK87W/ivxurWmamvIZL7SV0', 'customer', false, '2027-01-04 16:02:23.17522+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 0, NULL),
	('01a2e16f-ff4b-731f-a6b2-f16bb049e3eb', '01a2e16f-ff4b-731f-a6b2-f16bb049e3eb@deleted.invalid', 'deleted', '-', 'customer', false, '2027-01-04 16:02:23.241061+00', '2027-01-04 16:02:23.303538+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, 0, NULL),
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'admin@example.com', 'Ada', '$argon2id$v=19$m=19456,t=2,p=1$tZXH0buc7MJ9SpDTC1cRJg$RcS7gt+Q6VrF2i+QCTygfKpRkD48gJKDwBaqpz61b3I', 'admin', false, '2027-01-04 16:02:22.940792+00', NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 0, NULL);
INSERT INTO public.voucher_uses VALUES
	('1be7753d-a936-4120-9aa3-8be10e076851', '01a2e16f-fe72-7051-98df-31c3c88950d2', '01a2e170-0123-7168-bf90-42664f49cb16', '2027-01-04 16:02:23.658231+00', '2027-01-04 16:02:23.658231+00'),
	('1be7753d-a936-4120-9aa3-8be10e076851', '01a2e16f-fe72-7051-98df-31c3c88950d2', '01a2e170-017e-746f-adf8-cd8251f985a4', '2027-01-04 16:02:23.745292+00', '2027-01-04 16:02:23.745292+00'),
	('1be7753d-a936-4120-9aa3-8be10e076851', '01a2e16f-fe72-7051-98df-31c3c88950d2', '01a2e170-0639-73c8-b7f5-d756704ec789', '2027-01-04 16:02:24.992593+00', '2027-01-04 16:02:24.992593+00'),
	('1be7753d-a936-4120-9aa3-8be10e076851', '01a2e16f-fe72-7051-98df-31c3c88950d2', '01a2e170-0780-768f-8e39-fcfa922c2993', '2027-01-04 16:02:25.283857+00', '2027-01-04 16:02:25.283857+00'),
	('1be7753d-a936-4120-9aa3-8be10e076851', '01a2e16f-fed7-7316-9376-c031c8c7eb8e', '01a2e170-09c3-77f5-af11-a734027dfc24', '2027-01-04 16:02:25.861382+00', '2027-01-04 16:02:25.861382+00');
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
