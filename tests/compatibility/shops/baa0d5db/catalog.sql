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
CREATE FUNCTION public.inventory_reserve(the_order uuid, wanted uuid[], amounts integer[], hold_seconds double precision, OUT outcome text, OUT expires_at text, OUT state text, OUT products uuid[], OUT slots smallint[], OUT quantities integer[], OUT short integer[]) RETURNS record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
declare
    place smallint;
    free bigint;
    contended boolean := false;
begin
    outcome := 'known';
    select r.state, r.products, r.slots, r.quantities, inventory_time(r.expires_at)
        into state, products, slots, quantities, expires_at
        from inventory_reservations r where r.order_id = the_order;
    if found then return; end if;
    slots := '{}';
    short := '{}';
    for i in 1 .. cardinality(wanted) loop
        place := null;
        if not contended and cardinality(short) = 0 then
            -- Each session begins at another slot, and stays with it: a group of orders then holds few.
            select s.slot into place from stock_slots s
                where s.product_id = wanted[i] and s.on_hand - s.reserved >= amounts[i]
                order by (s.slot + pg_backend_pid()) % 16 limit 1 for update skip locked;
        end if;
        if place is not null then
            slots := slots || place;
            continue;
        end if;
        select coalesce(sum(s.on_hand - s.reserved), 0) into free from stock_slots s where s.product_id = wanted[i];
        if free < amounts[i] then
            short := short || i;
        else
            contended := true;
        end if;
    end loop;
    outcome := case when cardinality(short) > 0 then 'short' when contended then 'contended' else 'held' end;
    if outcome <> 'held' then return; end if;
    update stock_slots s set reserved = s.reserved + taken.quantity
        from unnest(wanted, inventory_reserve.slots, amounts) as taken (product_id, slot, quantity)
        where s.product_id = taken.product_id and s.slot = taken.slot;
    insert into inventory_reservations as r (order_id, state, products, slots, quantities, expires_at)
        values (the_order, 'reserved', wanted, inventory_reserve.slots, amounts,
                now() + make_interval(secs => hold_seconds))
        returning inventory_time(r.expires_at) into inventory_reserve.expires_at;
end $$;
CREATE FUNCTION public.inventory_time(moment timestamp with time zone) RETURNS text
    LANGUAGE sql STABLE
    RETURN to_char((moment AT TIME ZONE 'utc'::text), 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"'::text);
CREATE FUNCTION public.stock_movements_stay() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
begin
    raise exception 'stock_movements is append-only';
end $$;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.analytics_funnel (
    hour timestamp with time zone NOT NULL,
    step text NOT NULL,
    reason text DEFAULT ''::text NOT NULL,
    count bigint NOT NULL,
    CONSTRAINT analytics_funnel_step_check CHECK ((step = ANY (ARRAY['registered'::text, 'placed'::text, 'confirmed'::text, 'cancelled'::text])))
);
CREATE TABLE public.analytics_sales (
    hour timestamp with time zone NOT NULL,
    currency text NOT NULL,
    orders bigint NOT NULL,
    items bigint NOT NULL,
    cents bigint NOT NULL
);
CREATE TABLE public.inventory_idempotency (
    owner uuid NOT NULL,
    key text NOT NULL,
    fingerprint bytea NOT NULL,
    token uuid NOT NULL,
    status integer,
    location text,
    body text,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.inventory_inbox (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.inventory_migrations (
    version bigint NOT NULL,
    description text NOT NULL,
    installed_on timestamp with time zone DEFAULT now() NOT NULL,
    success boolean NOT NULL,
    checksum bytea NOT NULL,
    execution_time bigint NOT NULL
);
CREATE TABLE public.inventory_outbox (
    id uuid NOT NULL,
    kind text NOT NULL,
    payload text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    retry_at timestamp with time zone DEFAULT now() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    published_at timestamp with time zone
);
CREATE TABLE public.inventory_reservations (
    order_id uuid NOT NULL,
    state text NOT NULL,
    products uuid[] DEFAULT '{}'::uuid[] NOT NULL,
    slots smallint[] DEFAULT '{}'::smallint[] NOT NULL,
    quantities integer[] DEFAULT '{}'::integer[] NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    settled_at timestamp with time zone,
    CONSTRAINT inventory_reservations_check CHECK (((cardinality(products) = cardinality(slots)) AND (cardinality(products) = cardinality(quantities)))),
    CONSTRAINT inventory_reservations_quantities_check CHECK ((0 < ALL (quantities))),
    CONSTRAINT inventory_reservations_state_check CHECK ((state = ANY (ARRAY['reserved'::text, 'claimed'::text, 'released'::text, 'expired'::text, 'rejected'::text, 'tombstone'::text])))
);
CREATE TABLE public.product_categories (
    slug text NOT NULL,
    name text NOT NULL,
    parent text,
    CONSTRAINT product_categories_check CHECK ((parent <> slug)),
    CONSTRAINT product_categories_slug_check CHECK (((slug ~ '^[a-z0-9]+(-[a-z0-9]+)*$'::text) AND (length(slug) <= 60)))
);
CREATE TABLE public.product_idempotency (
    owner uuid NOT NULL,
    key text NOT NULL,
    fingerprint bytea NOT NULL,
    token uuid NOT NULL,
    status integer,
    location text,
    body text,
    created_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.product_inbox (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.product_migrations (
    version bigint NOT NULL,
    description text NOT NULL,
    installed_on timestamp with time zone DEFAULT now() NOT NULL,
    success boolean NOT NULL,
    checksum bytea NOT NULL,
    execution_time bigint NOT NULL
);
CREATE TABLE public.product_outbox (
    id uuid NOT NULL,
    kind text NOT NULL,
    payload text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    retry_at timestamp with time zone DEFAULT now() NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    published_at timestamp with time zone
);
CREATE TABLE public.products (
    id uuid NOT NULL,
    name text NOT NULL,
    description text NOT NULL,
    price_cents bigint NOT NULL,
    currency text NOT NULL,
    listed boolean DEFAULT true NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    category text,
    brand text,
    attributes jsonb DEFAULT '{}'::jsonb NOT NULL,
    version bigint DEFAULT 1 NOT NULL,
    deleted_at timestamp with time zone,
    search tsvector GENERATED ALWAYS AS ((((setweight(to_tsvector('english'::regconfig, name), 'A'::"char") || setweight(to_tsvector('english'::regconfig, ((COALESCE(brand, ''::text) || ' '::text) || translate(COALESCE(category, ''::text), '-'::text, ' '::text))), 'B'::"char")) || setweight(to_tsvector('english'::regconfig, description), 'C'::"char")) || setweight(jsonb_to_tsvector('english'::regconfig, attributes, '["string"]'::jsonb), 'D'::"char"))) STORED,
    CONSTRAINT products_attributes_check CHECK ((jsonb_typeof(attributes) = 'object'::text)),
    CONSTRAINT products_currency_check CHECK ((currency ~ '^[A-Z]{3}$'::text)),
    CONSTRAINT products_price_cents_check CHECK ((price_cents >= 0))
);
CREATE TABLE public.recommendation_inbox (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.recommendation_items (
    product_id uuid NOT NULL,
    orders bigint NOT NULL
);
CREATE TABLE public.recommendation_migrations (
    version bigint NOT NULL,
    description text NOT NULL,
    installed_on timestamp with time zone DEFAULT now() NOT NULL,
    success boolean NOT NULL,
    checksum bytea NOT NULL,
    execution_time bigint NOT NULL
);
CREATE TABLE public.recommendation_pairs (
    product_id uuid NOT NULL,
    other_id uuid NOT NULL,
    orders bigint NOT NULL
);
CREATE TABLE public.recommendation_recent (
    user_id uuid NOT NULL,
    product_id uuid NOT NULL,
    bought_at timestamp with time zone NOT NULL
);
CREATE TABLE public.recommendation_sales (
    day date NOT NULL,
    product_id uuid NOT NULL,
    quantity bigint NOT NULL
);
CREATE TABLE public.stock_changes (
    id uuid NOT NULL,
    product_id uuid NOT NULL,
    kind text NOT NULL,
    quantity integer NOT NULL,
    reason text,
    actor uuid NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT stock_changes_kind_check CHECK ((kind = ANY (ARRAY['seeded'::text, 'restocked'::text, 'adjusted'::text]))),
    CONSTRAINT stock_changes_quantity_check CHECK ((quantity <> 0))
);
CREATE TABLE public.stock_movements (
    id bigint NOT NULL,
    product_id uuid NOT NULL,
    order_id uuid,
    kind text NOT NULL,
    quantity integer NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT stock_movements_kind_check CHECK ((kind = ANY (ARRAY['seeded'::text, 'restocked'::text, 'adjusted'::text, 'claimed'::text, 'returned'::text]))),
    CONSTRAINT stock_movements_of_orders CHECK (((order_id IS NOT NULL) = (kind = ANY (ARRAY['claimed'::text, 'returned'::text])))),
    CONSTRAINT stock_movements_quantity_check CHECK ((quantity <> 0)),
    CONSTRAINT stock_movements_sign CHECK (((kind = 'adjusted'::text) OR ((quantity < 0) = (kind = 'claimed'::text))))
);
ALTER TABLE public.stock_movements ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.stock_movements_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.stock_slots (
    product_id uuid NOT NULL,
    slot smallint NOT NULL,
    on_hand integer NOT NULL,
    reserved integer DEFAULT 0 NOT NULL,
    CONSTRAINT stock_slots_never_oversold CHECK ((reserved <= on_hand)),
    CONSTRAINT stock_slots_on_hand_check CHECK ((on_hand >= 0)),
    CONSTRAINT stock_slots_reserved_check CHECK ((reserved >= 0)),
    CONSTRAINT stock_slots_slot_check CHECK (((slot >= 0) AND (slot <= 15)))
)
WITH (fillfactor='50', autovacuum_vacuum_scale_factor='0.05');
INSERT INTO public.analytics_funnel VALUES
	('2027-01-04 16:00:00+00', 'registered', '', 4),
	('2027-01-04 16:00:00+00', 'placed', '', 2),
	('2027-01-04 16:00:00+00', 'confirmed', '', 1),
	('2027-01-04 16:00:00+00', 'cancelled', 'customer', 1),
	('2027-01-04 16:00:00+00', 'cancelled', 'payment_declined', 1);
INSERT INTO public.analytics_sales VALUES
	('2027-01-04 16:00:00+00', 'EUR', 1, 1, 1250);
INSERT INTO public.inventory_idempotency VALUES
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'restock-tea', '\xb0c5831dadcdad5d22ce3124ab7cf1a280f2941cbd6e982773f37f829d5116fc', '01a2e177-3db5-738e-a449-233cab23db5d', 201, '/api/v1/stock/01a2e177-3db0-7754-813b-91c7fbc95149/movements', '{"id":"01a2e177-3db5-738e-a449-233b62e257b1","product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":20,"on_hand":20,"reserved":0}', '2027-01-04 16:10:17.927314+00'),
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'restock-cup', '\x07c1481188a76aa67555dba32a06fc3762f6c1ea0ffa1ff9e3f3977a632de8a6', '01a2e177-3dd5-7739-bb1c-96e623971370', 201, '/api/v1/stock/01a2e177-3dd2-7138-bfdb-369d232ef7d4/movements', '{"id":"01a2e177-3dd5-7739-bb1c-96e5a4c361e7","product_id":"01a2e177-3dd2-7138-bfdb-369d232ef7d4","quantity":20,"on_hand":20,"reserved":0}', '2027-01-04 16:10:17.941219+00'),
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'restock-pot', '\x4af5ffe763df591196e1d1cd741e77f98cda0c94d64f41e2632f7f22aa1aeae0', '01a2e177-3ddc-74a9-bd02-b893fb0fcf7b', 201, '/api/v1/stock/01a2e177-3dda-7054-afd0-710f84bc5dc5/movements', '{"id":"01a2e177-3ddc-74a9-bd02-b89286a7fa51","product_id":"01a2e177-3dda-7054-afd0-710f84bc5dc5","quantity":20,"on_hand":20,"reserved":0}', '2027-01-04 16:10:17.94857+00'),
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'restock-sieve', '\xe754af020427b187190bcf385d045212a9f5a0869bc25fd6b58d43b6f182850e', '01a2e177-3de1-7158-ab6d-2a014df75c77', 201, '/api/v1/stock/01a2e177-3ddf-762b-9b77-7686797594e5/movements', '{"id":"01a2e177-3de1-7158-ab6d-2a00949acdcc","product_id":"01a2e177-3ddf-762b-9b77-7686797594e5","quantity":20,"on_hand":20,"reserved":0}', '2027-01-04 16:10:17.953545+00'),
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'adjustment', '\x50c65429fa5626c6854bab2a6960907af64fe8a52901f0c1a73f72c624f93d53', '01a2e177-3de5-72c8-9d29-3995a7ed1f9c', 201, '/api/v1/stock/01a2e177-3db0-7754-813b-91c7fbc95149/movements', '{"id":"01a2e177-3de5-72c8-9d29-399408d85f2a","product_id":"01a2e177-3db0-7754-813b-91c7fbc95149","quantity":-1,"on_hand":19,"reserved":0}', '2027-01-04 16:10:17.958006+00');
INSERT INTO public.inventory_inbox VALUES
	('inventory.work', '01a2e177-3eaf-7333-aa3b-619b301f3c44', '2027-01-04 16:10:18.189931+00'),
	('inventory.work', '01a2e177-3eeb-7441-883a-3b1d5622d874', '2027-01-04 16:10:18.247716+00'),
	('inventory.work', '01a2e177-3f84-73b2-a07e-9f989a10c371', '2027-01-04 16:10:18.397763+00'),
	('inventory.work', '01a2e177-4113-7021-b15e-6afe1f0cd7c6', '2027-01-04 16:10:18.793317+00'),
	('inventory.work', '01a2e177-41ad-74f7-b3ee-0bd93a141e60', '2027-01-04 16:10:18.943152+00');
INSERT INTO public.inventory_migrations VALUES
	(1, 'stock', '2027-01-04 16:10:17.097416+00', true, '\xb5eae0b540bf77fee008715ffe98f6988bab160796b3c025d0e50b262cdd0931675dbc3dedcd2a0747ba56c2b1b704aa', 9292894),
	(2, 'reserve', '2027-01-04 16:10:17.107215+00', true, '\x1360857bc32159b775ba5806950ced44f52e258296258bdac3055678d5c396232224d5904807f647fa754121eac82761', 1060645),
	(3, 'events', '2027-01-04 16:10:17.108457+00', true, '\xcae19997d868d333dbb7867edb24765297a314d94404dc1dd4edb28258c9c8991594a05dcbac3e529a26bcf249050a86', 4467161),
	(4, 'one plan', '2027-01-04 16:10:17.113121+00', true, '\x413e0ea2dd44087c7d955b1744994d894c3f7e892737118396c89bcce23cb18cb40338cfbb4ef3bd48ef07039a395ee0', 450303);
INSERT INTO public.inventory_outbox VALUES
	('01a2e177-3f09-7618-b8c9-bfbe64620722', 'stock.claimed', '{"event_id":"01a2e177-3f09-7618-b8c9-bfbe64620722","order_id":"01a2e177-3ec4-7121-81f0-2366983046a2","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","synthetic":false,"at":"2027-01-04T16:10:18.249593847Z"}', '2027-01-04 16:10:18.247716+00', '2027-01-04 16:10:18.247716+00', 1, '2027-01-04 16:10:18.320024+00'),
	('01a2e177-412a-7694-82de-4986b889e9a0', 'stock.claimed', '{"event_id":"01a2e177-412a-7694-82de-4986b889e9a0","order_id":"01a2e177-4100-74f3-94c3-b077e3e0dd61","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","synthetic":false,"at":"2027-01-04T16:10:18.794743681Z"}', '2027-01-04 16:10:18.793317+00', '2027-01-04 16:10:18.793317+00', 1, '2027-01-04 16:10:18.804846+00'),
	('01a2e177-41c0-7229-bbb1-b337c2935da2', 'stock.claimed', '{"event_id":"01a2e177-41c0-7229-bbb1-b337c2935da2","order_id":"01a2e177-4199-76c9-9907-c474a0d51444","user_id":"01a2e177-3c56-7468-8395-4416aa961f13","synthetic":false,"at":"2027-01-04T16:10:18.944335615Z"}', '2027-01-04 16:10:18.943152+00', '2027-01-04 16:10:18.943152+00', 1, '2027-01-04 16:10:18.958315+00');
INSERT INTO public.inventory_reservations VALUES
	('01a2e177-3dff-7255-8073-d44870407012', 'released', '{01a2e177-3db0-7754-813b-91c7fbc95149}', '{0}', '{1}', '2027-01-04 16:25:17.984489+00', '2027-01-04 16:10:17.984489+00', '2027-01-04 16:10:18.189931+00'),
	('01a2e177-3ec4-7121-81f0-2366983046a2', 'released', '{01a2e177-3db0-7754-813b-91c7fbc95149}', '{0}', '{1}', '2027-01-04 16:25:18.18161+00', '2027-01-04 16:10:18.18161+00', '2027-01-04 16:10:18.397763+00'),
	('01a2e177-4100-74f3-94c3-b077e3e0dd61', 'claimed', '{01a2e177-3db0-7754-813b-91c7fbc95149}', '{0}', '{2}', '2027-01-04 16:25:18.75333+00', '2027-01-04 16:10:18.75333+00', '2027-01-04 16:10:18.793317+00'),
	('01a2e177-4199-76c9-9907-c474a0d51444', 'claimed', '{01a2e177-3db0-7754-813b-91c7fbc95149}', '{0}', '{3}', '2027-01-04 16:25:18.905694+00', '2027-01-04 16:10:18.905694+00', '2027-01-04 16:10:18.943152+00'),
	('01a2e177-42ca-74ec-9256-8f319dad027d', 'reserved', '{01a2e177-3dda-7054-afd0-710f84bc5dc5}', '{0}', '{1}', '2027-01-04 16:25:19.210793+00', '2027-01-04 16:10:19.210793+00', NULL);
INSERT INTO public.product_categories VALUES
	('kitchen', 'Kitchen', NULL);
INSERT INTO public.product_idempotency VALUES
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'product-tea', '\x4a6529551949d8dfe4a0d9caef1a6aea49b1bf0b1c5241b4eb1ae12ade1b4f72', '01a2e177-3daf-726a-a584-1303b231fe25', 201, '/api/v1/products/01a2e177-3db0-7754-813b-91c7fbc95149', '{"id":"01a2e177-3db0-7754-813b-91c7fbc95149","name":"Green tea","description":"From Kyōto","category":"kitchen","attributes":{"colour":"green"},"price_cents":1250,"currency":"EUR","listed":true,"version":1}', '2027-01-04 16:10:17.904024+00'),
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'product-cup', '\x5824b6e0c07274b500682e7c6bc87e9d7b5c0c5d29fd2a6c04e5ae9c9fcc5933', '01a2e177-3dd1-72db-b8ce-e989ab3ca823', 201, '/api/v1/products/01a2e177-3dd2-7138-bfdb-369d232ef7d4', '{"id":"01a2e177-3dd2-7138-bfdb-369d232ef7d4","name":"Green cup","description":"From Kyōto","category":"kitchen","attributes":{"colour":"green"},"price_cents":800,"currency":"EUR","listed":false,"version":1}', '2027-01-04 16:10:17.937929+00'),
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'product-pot', '\xe362624aba5aa1ad27e7df07fa6985a02a2a71d8e45a16d278ec1da8eaaa8152', '01a2e177-3dda-7054-afd0-710e59cd2e63', 201, '/api/v1/products/01a2e177-3dda-7054-afd0-710f84bc5dc5', '{"id":"01a2e177-3dda-7054-afd0-710f84bc5dc5","name":"Green pot","description":"From Kyōto","category":"kitchen","attributes":{"colour":"green"},"price_cents":3400,"currency":"EUR","listed":true,"version":1}', '2027-01-04 16:10:17.946403+00'),
	('01a2e177-3b6b-7736-9941-4bd7b8e5262c', 'product-sieve', '\xddc5fa57e7f22a1117fd1770b4aeb0553f13c31d75c1a32e00c82c9cdbb2eeea', '01a2e177-3ddf-762b-9b77-76854d1635b0', 201, '/api/v1/products/01a2e177-3ddf-762b-9b77-7686797594e5', '{"id":"01a2e177-3ddf-762b-9b77-7686797594e5","name":"Green sieve","description":"From Kyōto","category":"kitchen","attributes":{"colour":"green"},"price_cents":300,"currency":"EUR","listed":true,"version":1}', '2027-01-04 16:10:17.951647+00');
INSERT INTO public.product_migrations VALUES
	(1, 'products', '2027-01-04 16:10:16.951685+00', true, '\x321e1ac7a1c5a5e74cf03ff845bc47c2b40c7f44fe6048c97d54889b14cda4052089e8b468c5bec6de26111fc48ef724', 2641665),
	(2, 'catalogue', '2027-01-04 16:10:16.95481+00', true, '\xb3eb0316c9f2927fc523701b7d42651a71457c364c1f9d53c34dc2120ca441a04b8de810e4e3231f3d9ff406aee3db49', 8987222),
	(3, 'events', '2027-01-04 16:10:16.964097+00', true, '\x4bdeabbf0ddf92cdce23d9403e7ca45170372c1732b0f0ec376bcac9db7505b7a13be4acf9382ad5a42e72512bb3c20c', 4778495);
INSERT INTO public.product_outbox VALUES
	('01a2e177-3db3-714a-be91-2dfa6da0d96a', 'product.changed', '{"event_id":"01a2e177-3db3-714a-be91-2dfa6da0d96a","product_id":"01a2e177-3db0-7754-813b-91c7fbc95149"}', '2027-01-04 16:10:17.904569+00', '2027-01-04 16:10:17.904569+00', 1, '2027-01-04 16:10:17.935327+00'),
	('01a2e177-3dd3-74ea-93f2-618982ddfe3c', 'product.changed', '{"event_id":"01a2e177-3dd3-74ea-93f2-618982ddfe3c","product_id":"01a2e177-3dd2-7138-bfdb-369d232ef7d4"}', '2027-01-04 16:10:17.938224+00', '2027-01-04 16:10:17.938224+00', 1, '2027-01-04 16:10:17.962213+00'),
	('01a2e177-3ddb-75ab-834d-d44c63ae6ab7', 'product.changed', '{"event_id":"01a2e177-3ddb-75ab-834d-d44c63ae6ab7","product_id":"01a2e177-3dda-7054-afd0-710f84bc5dc5"}', '2027-01-04 16:10:17.946683+00', '2027-01-04 16:10:17.946683+00', 1, '2027-01-04 16:10:17.962213+00'),
	('01a2e177-3de0-7597-80c3-8eaa836cfe5d', 'product.changed', '{"event_id":"01a2e177-3de0-7597-80c3-8eaa836cfe5d","product_id":"01a2e177-3ddf-762b-9b77-7686797594e5"}', '2027-01-04 16:10:17.951862+00', '2027-01-04 16:10:17.951862+00', 1, '2027-01-04 16:10:17.962213+00'),
	('01a2e177-3de4-7225-9ef9-253156eb3042', 'product.changed', '{"event_id":"01a2e177-3de4-7225-9ef9-253156eb3042","product_id":"01a2e177-3ddf-762b-9b77-7686797594e5"}', '2027-01-04 16:10:17.95639+00', '2027-01-04 16:10:17.95639+00', 1, '2027-01-04 16:10:17.962213+00');
INSERT INTO public.products VALUES
	('01900000-0000-7000-8000-000000000001', 'Test order', 'Ordered by the operator only', 100, 'EUR', false, '2027-01-04 16:10:16.951685+00', NULL, NULL, '{}', 1, NULL, DEFAULT),
	('01a2e177-3db0-7754-813b-91c7fbc95149', 'Green tea', 'From Kyōto', 1250, 'EUR', true, '2027-01-04 16:10:17.904569+00', 'kitchen', NULL, '{"colour": "green"}', 1, NULL, DEFAULT),
	('01a2e177-3dd2-7138-bfdb-369d232ef7d4', 'Green cup', 'From Kyōto', 800, 'EUR', false, '2027-01-04 16:10:17.938224+00', 'kitchen', NULL, '{"colour": "green"}', 1, NULL, DEFAULT),
	('01a2e177-3dda-7054-afd0-710f84bc5dc5', 'Green pot', 'From Kyōto', 3400, 'EUR', true, '2027-01-04 16:10:17.946683+00', 'kitchen', NULL, '{"colour": "green"}', 1, NULL, DEFAULT),
	('01a2e177-3ddf-762b-9b77-7686797594e5', 'Green sieve', 'From Kyōto', 300, 'EUR', false, '2027-01-04 16:10:17.951862+00', 'kitchen', NULL, '{"colour": "green"}', 2, '2027-01-04 16:10:17.95639+00', DEFAULT);
INSERT INTO public.recommendation_inbox VALUES
	('analytics.work/user.registered', '01a2e177-3b6b-7736-9941-4bd7b8e5262c', '2027-01-04 16:10:18.094411+00'),
	('analytics.work/user.registered', '01a2e177-3c56-7468-8395-4416aa961f13', '2027-01-04 16:10:18.094411+00'),
	('analytics.work/user.registered', '01a2e177-3c7a-7250-bd1c-4b3cf0c396d8', '2027-01-04 16:10:18.094411+00'),
	('analytics.work/user.registered', '01a2e177-3c9e-7159-bf2a-0d74ca98d0d0', '2027-01-04 16:10:18.094411+00'),
	('analytics.work/order.placed', '01a2e177-3dff-7255-8073-d44870407012', '2027-01-04 16:10:18.094411+00'),
	('analytics.work/order.placed', '01a2e177-3ec4-7121-81f0-2366983046a2', '2027-01-04 16:10:18.688915+00'),
	('analytics.work/order.confirmed', '01a2e177-3ec4-7121-81f0-2366983046a2', '2027-01-04 16:10:18.688915+00'),
	('analytics.work/order.cancelled', '01a2e177-3dff-7255-8073-d44870407012', '2027-01-04 16:10:18.688915+00'),
	('analytics.work/order.cancelled', '01a2e177-3ec4-7121-81f0-2366983046a2', '2027-01-04 16:10:18.688915+00'),
	('recommendation.work', '01a2e177-3ec4-7121-81f0-2366983046a2', '2027-01-04 16:10:18.890897+00'),
	('recommendation.work', '01a2e177-4100-74f3-94c3-b077e3e0dd61', '2027-01-04 16:10:18.890897+00'),
	('recommendation.work', '01a2e177-4199-76c9-9907-c474a0d51444', '2027-01-04 16:10:19.150576+00');
INSERT INTO public.recommendation_items VALUES
	('01a2e177-3db0-7754-813b-91c7fbc95149', 3);
INSERT INTO public.recommendation_migrations VALUES
	(1, 'learning', '2027-01-04 16:10:17.185701+00', true, '\xdac7f4f45cbd7b0900f7990c4e8843bc73cbc84859d301d8565ac9f884ecaeac89cbcca410fd5850b065555537e3fdeb', 5089347),
	(2, 'analytics', '2027-01-04 16:10:17.191366+00', true, '\x31ab95571869b010184f0c6aeaaa726626a0d855482c7ce781965e309093dc15ea67ea3439bbd6980881445d620a172d', 2295567);
INSERT INTO public.recommendation_recent VALUES
	('01a2e177-3c56-7468-8395-4416aa961f13', '01a2e177-3db0-7754-813b-91c7fbc95149', '2027-01-04 16:10:18.905+00');
INSERT INTO public.recommendation_sales VALUES
	('2027-01-04', '01a2e177-3db0-7754-813b-91c7fbc95149', 6);
INSERT INTO public.stock_changes VALUES
	('01a2e177-3db5-738e-a449-233b62e257b1', '01a2e177-3db0-7754-813b-91c7fbc95149', 'restocked', 20, NULL, '01a2e177-3b6b-7736-9941-4bd7b8e5262c', '2027-01-04 16:10:17.928181+00'),
	('01a2e177-3dd5-7739-bb1c-96e5a4c361e7', '01a2e177-3dd2-7138-bfdb-369d232ef7d4', 'restocked', 20, NULL, '01a2e177-3b6b-7736-9941-4bd7b8e5262c', '2027-01-04 16:10:17.941452+00'),
	('01a2e177-3ddc-74a9-bd02-b89286a7fa51', '01a2e177-3dda-7054-afd0-710f84bc5dc5', 'restocked', 20, NULL, '01a2e177-3b6b-7736-9941-4bd7b8e5262c', '2027-01-04 16:10:17.948826+00'),
	('01a2e177-3de1-7158-ab6d-2a00949acdcc', '01a2e177-3ddf-762b-9b77-7686797594e5', 'restocked', 20, NULL, '01a2e177-3b6b-7736-9941-4bd7b8e5262c', '2027-01-04 16:10:17.953816+00'),
	('01a2e177-3de5-72c8-9d29-399408d85f2a', '01a2e177-3db0-7754-813b-91c7fbc95149', 'adjusted', -1, 'Damaged', '01a2e177-3b6b-7736-9941-4bd7b8e5262c', '2027-01-04 16:10:17.958225+00');
INSERT INTO public.stock_movements OVERRIDING SYSTEM VALUE VALUES
	(1, '01a2e177-3db0-7754-813b-91c7fbc95149', NULL, 'restocked', 20, '2027-01-04 16:10:17.928181+00'),
	(2, '01a2e177-3dd2-7138-bfdb-369d232ef7d4', NULL, 'restocked', 20, '2027-01-04 16:10:17.941452+00'),
	(3, '01a2e177-3dda-7054-afd0-710f84bc5dc5', NULL, 'restocked', 20, '2027-01-04 16:10:17.948826+00'),
	(4, '01a2e177-3ddf-762b-9b77-7686797594e5', NULL, 'restocked', 20, '2027-01-04 16:10:17.953816+00'),
	(5, '01a2e177-3db0-7754-813b-91c7fbc95149', NULL, 'adjusted', -1, '2027-01-04 16:10:17.958225+00'),
	(6, '01a2e177-3db0-7754-813b-91c7fbc95149', '01a2e177-3ec4-7121-81f0-2366983046a2', 'claimed', -1, '2027-01-04 16:10:18.247716+00'),
	(7, '01a2e177-3db0-7754-813b-91c7fbc95149', '01a2e177-3ec4-7121-81f0-2366983046a2', 'returned', 1, '2027-01-04 16:10:18.397763+00'),
	(8, '01a2e177-3db0-7754-813b-91c7fbc95149', '01a2e177-4100-74f3-94c3-b077e3e0dd61', 'claimed', -2, '2027-01-04 16:10:18.793317+00'),
	(9, '01a2e177-3db0-7754-813b-91c7fbc95149', '01a2e177-4199-76c9-9907-c474a0d51444', 'claimed', -3, '2027-01-04 16:10:18.943152+00');
INSERT INTO public.stock_slots VALUES
	('01a2e177-3dd2-7138-bfdb-369d232ef7d4', 0, 20, 0),
	('01a2e177-3ddf-762b-9b77-7686797594e5', 0, 20, 0),
	('01a2e177-3db0-7754-813b-91c7fbc95149', 0, 14, 0),
	('01a2e177-3dda-7054-afd0-710f84bc5dc5', 0, 20, 1);
SELECT pg_catalog.setval('public.stock_movements_id_seq', 9, true);
ALTER TABLE ONLY public.analytics_funnel
    ADD CONSTRAINT analytics_funnel_pkey PRIMARY KEY (hour, step, reason);
ALTER TABLE ONLY public.analytics_sales
    ADD CONSTRAINT analytics_sales_pkey PRIMARY KEY (hour, currency);
ALTER TABLE ONLY public.inventory_idempotency
    ADD CONSTRAINT inventory_idempotency_pkey PRIMARY KEY (owner, key);
ALTER TABLE ONLY public.inventory_inbox
    ADD CONSTRAINT inventory_inbox_pkey PRIMARY KEY (consumer, event_id);
ALTER TABLE ONLY public.inventory_migrations
    ADD CONSTRAINT inventory_migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.inventory_outbox
    ADD CONSTRAINT inventory_outbox_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.inventory_reservations
    ADD CONSTRAINT inventory_reservations_pkey PRIMARY KEY (order_id);
ALTER TABLE ONLY public.product_categories
    ADD CONSTRAINT product_categories_pkey PRIMARY KEY (slug);
ALTER TABLE ONLY public.product_idempotency
    ADD CONSTRAINT product_idempotency_pkey PRIMARY KEY (owner, key);
ALTER TABLE ONLY public.product_inbox
    ADD CONSTRAINT product_inbox_pkey PRIMARY KEY (consumer, event_id);
ALTER TABLE ONLY public.product_migrations
    ADD CONSTRAINT product_migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.product_outbox
    ADD CONSTRAINT product_outbox_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.products
    ADD CONSTRAINT products_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.recommendation_inbox
    ADD CONSTRAINT recommendation_inbox_pkey PRIMARY KEY (consumer, event_id);
ALTER TABLE ONLY public.recommendation_items
    ADD CONSTRAINT recommendation_items_pkey PRIMARY KEY (product_id);
ALTER TABLE ONLY public.recommendation_migrations
    ADD CONSTRAINT recommendation_migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.recommendation_pairs
    ADD CONSTRAINT recommendation_pairs_pkey PRIMARY KEY (product_id, other_id);
ALTER TABLE ONLY public.recommendation_recent
    ADD CONSTRAINT recommendation_recent_pkey PRIMARY KEY (user_id, product_id);
ALTER TABLE ONLY public.recommendation_sales
    ADD CONSTRAINT recommendation_sales_pkey PRIMARY KEY (day, product_id);
ALTER TABLE ONLY public.stock_changes
    ADD CONSTRAINT stock_changes_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.stock_movements
    ADD CONSTRAINT stock_movements_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.stock_slots
    ADD CONSTRAINT stock_slots_pkey PRIMARY KEY (product_id, slot);
CREATE INDEX inventory_idempotency_age ON public.inventory_idempotency USING btree (created_at);
CREATE INDEX inventory_inbox_age ON public.inventory_inbox USING btree (handled_at);
CREATE INDEX inventory_outbox_done ON public.inventory_outbox USING btree (published_at) WHERE (published_at IS NOT NULL);
CREATE INDEX inventory_outbox_due ON public.inventory_outbox USING btree (id) WHERE (published_at IS NULL);
CREATE INDEX inventory_reservations_done ON public.inventory_reservations USING btree (settled_at) WHERE (state <> 'reserved'::text);
CREATE INDEX inventory_reservations_due ON public.inventory_reservations USING btree (expires_at) WHERE (state = 'reserved'::text);
CREATE INDEX product_idempotency_age ON public.product_idempotency USING btree (created_at);
CREATE INDEX product_inbox_age ON public.product_inbox USING btree (handled_at);
CREATE INDEX product_outbox_done ON public.product_outbox USING btree (published_at) WHERE (published_at IS NOT NULL);
CREATE INDEX product_outbox_due ON public.product_outbox USING btree (id) WHERE (published_at IS NULL);
CREATE INDEX products_attributes ON public.products USING gin (attributes jsonb_path_ops) WHERE listed;
CREATE INDEX products_brand ON public.products USING btree (brand, id) WHERE listed;
CREATE INDEX products_category ON public.products USING btree (category, id) WHERE listed;
CREATE INDEX products_category_price ON public.products USING btree (category, price_cents, id) WHERE listed;
CREATE INDEX products_listed ON public.products USING btree (id) WHERE listed;
CREATE INDEX products_price ON public.products USING btree (price_cents, id) WHERE listed;
CREATE INDEX products_search ON public.products USING gin (search) WHERE listed;
CREATE INDEX recommendation_inbox_age ON public.recommendation_inbox USING btree (handled_at);
CREATE INDEX recommendation_pairs_most ON public.recommendation_pairs USING btree (product_id, orders DESC, other_id);
CREATE INDEX recommendation_recent_newest ON public.recommendation_recent USING btree (user_id, bought_at DESC, product_id);
CREATE INDEX stock_changes_of_product ON public.stock_changes USING btree (product_id, created_at);
CREATE UNIQUE INDEX stock_movements_of_order ON public.stock_movements USING btree (order_id, product_id, kind) WHERE (order_id IS NOT NULL);
CREATE INDEX stock_movements_of_product ON public.stock_movements USING btree (product_id, id);
CREATE TRIGGER stock_movements_append_only BEFORE DELETE OR UPDATE OR TRUNCATE ON public.stock_movements FOR EACH STATEMENT EXECUTE FUNCTION public.stock_movements_stay();
ALTER TABLE ONLY public.product_categories
    ADD CONSTRAINT product_categories_parent_fkey FOREIGN KEY (parent) REFERENCES public.product_categories(slug);
ALTER TABLE ONLY public.products
    ADD CONSTRAINT products_category_fkey FOREIGN KEY (category) REFERENCES public.product_categories(slug);
