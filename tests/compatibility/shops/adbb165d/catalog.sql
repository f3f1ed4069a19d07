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
CREATE FUNCTION public.advance_stock_balances(most bigint) RETURNS boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_custom_plan'
    AS $$
declare
    -- Before this transaction has its id.
    newest bigint := (select max(id) from stock_movements);
    at stock_balances_cursor;
    through bigint;
begin
    select * into at from stock_balances_cursor for update skip locked;
    -- A `seen_by` after this transaction came with a dump from another server.
    if not found or at.seen_by between pg_snapshot_xmin(pg_current_snapshot()) and pg_current_xact_id() then
        return false;
    end if;
    through := least(at.seen_through, at.added_through + most);
    insert into stock_balances as known
        select product_id, sum(quantity) from stock_movements where id > at.added_through and id <= through group by 1
        on conflict (product_id) do update set quantity = known.quantity + excluded.quantity;
    update stock_balances_cursor set added_through = through;
    if through < at.seen_through then
        return true;
    end if;
    update stock_balances_cursor set seen_through = greatest(newest, through), seen_by = pg_current_xact_id();
    return false;
end $$;
CREATE FUNCTION public.create_stock_movement_partitions(since timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    SET "TimeZone" TO 'utc'
    SET lock_timeout TO '500ms'
    AS $$
declare
    month timestamptz;
    child text;
    ids uuid[];
begin
    perform pg_advisory_xact_lock(hashtext('stock_movement_partitions'));
    for month in select generate_series(date_trunc('month', since), now() + interval '3 months', interval '1 month') loop
        child := 'stock_movements_' || to_char(month, 'YYYY_MM');
        continue when to_regclass(child) is not null;
        ids := array(select rpad(lpad(to_hex((extract(epoch from bound) * 1000)::bigint), 12, '0'), 32, '0')::uuid
            from unnest(array[month, month + interval '1 month']) as bound order by bound);
        -- A month that has begun without its partition stays where it is.
        continue when exists (select from stock_movements_other_months where order_id >= ids[1] and order_id < ids[2]);
        execute format('create table %I (like stock_movements including defaults including constraints)', child);
        execute format('alter table stock_movements_of_orders attach partition %I for values from (%L) to (%L)',
            child, ids[1], ids[2]);
        perform forbid_truncating_movements(child);
    end loop;
end $$;
CREATE FUNCTION public.forbid_truncating_movements(part text) RETURNS void
    LANGUAGE plpgsql
    AS $$
begin
    execute format('create trigger stock_movements_kept before truncate on %I execute function stock_movements_append_only()', part);
end $$;
CREATE FUNCTION public.inventory_reserve(the_order uuid, wanted uuid[], amounts integer[], hold_seconds double precision, OUT outcome text, OUT expires_at timestamp with time zone, OUT state text, OUT products uuid[], OUT slots smallint[], OUT quantities integer[], OUT short integer[]) RETURNS record
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
declare
    found_slot smallint;
    free bigint;
    contended boolean := false;
begin
    outcome := 'known';
    select r.state, r.products, r.slots, r.quantities, r.expires_at
        into state, products, slots, quantities, expires_at
        from inventory_reservations r where r.order_id = the_order;
    if found then return; end if;
    slots := '{}';
    short := '{}';
    for i in 1 .. cardinality(wanted) loop
        found_slot := null;
        if not contended and cardinality(short) = 0 then
            -- Each connection begins at another slot and stays with it, so a batch of orders locks few.
            select s.slot into found_slot from stock_slots s
                where s.product_id = wanted[i] and s.on_hand - s.reserved >= amounts[i]
                order by (s.slot + pg_backend_pid()) % 16 limit 1 for update skip locked;
        end if;
        if found_slot is not null then
            slots := slots || found_slot;
            continue;
        end if;
        select coalesce(sum(s.on_hand - s.reserved), 0) into free from stock_slots s where s.product_id = wanted[i];
        if free < amounts[i] then
            short := short || i;
        else
            contended := true;
        end if;
    end loop;
    outcome := case when cardinality(short) > 0 then 'short' when contended then 'contended' else 'reserved' end;
    if outcome <> 'reserved' then return; end if;
    state := 'reserved';
    products := wanted;
    quantities := amounts;
    update stock_slots s set reserved = s.reserved + taken.quantity
        from unnest(wanted, inventory_reserve.slots, amounts) as taken (product_id, slot, quantity)
        where s.product_id = taken.product_id and s.slot = taken.slot;
    insert into inventory_reservations as r (order_id, state, products, slots, quantities, expires_at)
        values (the_order, 'reserved', wanted, inventory_reserve.slots, amounts,
                now() + make_interval(secs => hold_seconds))
        returning r.expires_at into inventory_reserve.expires_at;
end $$;
CREATE FUNCTION public.product_fold(words text) RETURNS text
    LANGUAGE sql IMMUTABLE PARALLEL SAFE
    RETURN btrim(regexp_replace(regexp_replace(regexp_replace(replace(replace(replace(translate(lower(NORMALIZE(translate(words, '™'::text, ' '::text), NFKD)), 'øłđıς'::text, 'oldiσ'::text), 'ß'::text, 'ss'::text), 'æ'::text, 'ae'::text), 'œ'::text, 'oe'::text), '[\u0300-\u036f]|[''’](?=s\M)'::text, ''::text, 'g'::text), '[0-9]+'::text, ' \& '::text, 'g'::text), '[\u0001-\u001f!-/:-@\[-`{-\u00bf\u00d7\u2000-\u2bff\u3000-\u3003]+'::text, ' '::text, 'g'::text));
CREATE FUNCTION public.product_learn_words() RETURNS trigger
    LANGUAGE plpgsql
    AS $_$
begin
    -- In one order, so that two writers cannot deadlock.
    insert into product_words select word, language, product_stem(language, word)
    from (select distinct unnest(tsvector_to_array(search)) as word, language from written where published) as words
    where word ~ '^[^0-9]{1,40}$' order by 1, 2 on conflict do nothing;
    return null;
end $_$;
CREATE FUNCTION public.product_properties(attributes jsonb, variants jsonb) RETURNS text[]
    LANGUAGE sql IMMUTABLE PARALLEL SAFE
    RETURN ARRAY(SELECT jsonb_object_keys(jsonb_object_agg(((jsonb_each_text.key || ':'::text) || jsonb_each_text.value), true)) AS jsonb_object_keys FROM jsonb_array_elements((jsonb_path_query_array(product_properties.variants, '$[*]."options"'::jsonpath) || product_properties.attributes)) sets(pairs), LATERAL jsonb_each_text(sets.pairs) jsonb_each_text(key, value));
CREATE FUNCTION public.product_stem(language text, word text) RETURNS text
    LANGUAGE sql STABLE PARALLEL SAFE
    RETURN (ts_lexize((COALESCE((('{"ar": "arabic", "ca": "catalan", "da": "danish", "de": "german", "el": "greek", "en": "english", "es": "spanish", "fi": "finnish", "fr": "french", "hi": "hindi", "hu": "hungarian", "id": "indonesian", "it": "italian", "nb": "norwegian", "nl": "dutch", "no": "norwegian", "pt": "portuguese", "ro": "romanian", "ru": "russian", "sv": "swedish", "tr": "turkish"}'::jsonb ->> language) || '_stem'::text), 'simple'::text))::regdictionary, word))[1];
CREATE FUNCTION public.product_text(parts text[]) RETURNS text
    LANGUAGE sql IMMUTABLE PARALLEL SAFE
    RETURN array_to_string(parts, ' '::text);
CREATE FUNCTION public.recommendation_add_up_sales() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
begin
    if tg_op = 'TRUNCATE' then
        truncate recommendation_best_sellers;
        return null;
    end if;
    insert into recommendation_best_sellers as known
        values (coalesce(new.product_id, old.product_id), coalesce(new.quantity, 0) - coalesce(old.quantity, 0))
        on conflict (product_id) do update set quantity = known.quantity + excluded.quantity;
    if tg_op = 'DELETE' then
        delete from recommendation_best_sellers where product_id = old.product_id and quantity = 0;
    end if;
    return null;
end $$;
CREATE FUNCTION public.stock_movements_append_only() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
begin
    raise exception '% is append-only', tg_table_name;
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
    revenue_minor bigint NOT NULL,
    refunded_minor bigint DEFAULT 0 NOT NULL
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
CREATE TABLE public.product_handles (
    handle text NOT NULL,
    product_id uuid NOT NULL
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
CREATE TABLE public.product_import_entries (
    import_id uuid NOT NULL,
    countdown integer NOT NULL,
    entry jsonb NOT NULL
);
CREATE TABLE public.product_imports (
    id uuid NOT NULL,
    by uuid NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    dry_run boolean NOT NULL,
    remaining integer NOT NULL,
    created integer DEFAULT 0 NOT NULL,
    updated integer DEFAULT 0 NOT NULL,
    unchanged integer DEFAULT 0 NOT NULL,
    skipped integer DEFAULT 0 NOT NULL,
    failed integer DEFAULT 0 NOT NULL,
    errors jsonb DEFAULT '[]'::jsonb NOT NULL,
    ignored_columns text[] NOT NULL,
    overwrite boolean NOT NULL,
    currency text,
    header jsonb NOT NULL
);
CREATE TABLE public.product_inbox (
    consumer text NOT NULL,
    event_id uuid NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.product_items (
    id uuid NOT NULL,
    product_id uuid NOT NULL,
    sku text
);
CREATE TABLE public.product_markets (
    country text NOT NULL,
    market jsonb NOT NULL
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
CREATE TABLE public.product_past_prices (
    id uuid NOT NULL,
    currency text NOT NULL,
    price_minor bigint NOT NULL,
    ended_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.product_revisions (
    id bigint NOT NULL,
    product_id uuid NOT NULL,
    version bigint NOT NULL,
    actor uuid NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL,
    changes jsonb NOT NULL
);
ALTER TABLE public.product_revisions ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.product_revisions_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.product_vouchers (
    code text NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    terms jsonb NOT NULL
);
CREATE TABLE public.product_words (
    word text NOT NULL COLLATE pg_catalog."C",
    language text NOT NULL,
    stem text
);
CREATE TABLE public.products (
    id uuid NOT NULL,
    name text NOT NULL,
    description text NOT NULL,
    brand text,
    attributes jsonb DEFAULT '{}'::jsonb NOT NULL,
    price_minor bigint NOT NULL,
    currency text NOT NULL,
    version bigint DEFAULT 1 NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    deleted_at timestamp with time zone,
    status text DEFAULT 'published'::text NOT NULL,
    language text DEFAULT 'en'::text NOT NULL,
    categories text[] DEFAULT '{}'::text[] NOT NULL,
    image_urls text[] DEFAULT '{}'::text[] NOT NULL,
    tax_class text,
    requires_shipping boolean DEFAULT true NOT NULL,
    sku text,
    weight_grams integer DEFAULT 0 NOT NULL,
    compare_at_minor bigint,
    prior_price_minor bigint,
    other_prices jsonb DEFAULT '{}'::jsonb NOT NULL,
    variants jsonb DEFAULT '[]'::jsonb NOT NULL,
    published boolean GENERATED ALWAYS AS ((status = 'published'::text)) STORED,
    properties text[] GENERATED ALWAYS AS (public.product_properties(attributes, variants)) STORED,
    search tsvector GENERATED ALWAYS AS ((((setweight(to_tsvector('simple'::regconfig, public.product_fold(public.product_text(ARRAY[name, sku, (jsonb_path_query_array(variants, '$[*]."sku"'::jsonpath))::text]))), 'A'::"char") || setweight(to_tsvector('simple'::regconfig, public.product_fold(public.product_text((brand || categories)))), 'B'::"char")) || setweight(to_tsvector('simple'::regconfig, public.product_fold(description)), 'C'::"char")) || to_tsvector('simple'::regconfig, public.product_fold(((jsonb_path_query_array(attributes, '$.*'::jsonpath) || jsonb_path_query_array(variants, '$[*]."options".*'::jsonpath)))::text)))) STORED,
    CONSTRAINT products_attributes_check CHECK ((jsonb_typeof(attributes) = 'object'::text)),
    CONSTRAINT products_currency_check CHECK ((currency ~ '^[A-Z]{3}$'::text)),
    CONSTRAINT products_price_minor_check CHECK ((price_minor >= 0)),
    CONSTRAINT products_status_check CHECK ((status = ANY (ARRAY['draft'::text, 'published'::text, 'unlisted'::text, 'withdrawn'::text])))
);
CREATE TABLE public.recommendation_best_sellers (
    product_id uuid NOT NULL,
    quantity bigint NOT NULL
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
CREATE TABLE public.stock_balances (
    product_id uuid NOT NULL,
    quantity bigint NOT NULL
)
WITH (fillfactor='80');
CREATE TABLE public.stock_balances_cursor (
    single boolean DEFAULT true NOT NULL,
    added_through bigint DEFAULT 0 NOT NULL,
    seen_through bigint DEFAULT 0 NOT NULL,
    seen_by xid8 DEFAULT '0'::xid8 NOT NULL,
    CONSTRAINT stock_balances_cursor_single_check CHECK (single)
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
)
PARTITION BY LIST (kind);
CREATE TABLE public.stock_movements_of_orders (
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
)
PARTITION BY RANGE (order_id);
CREATE TABLE public.stock_movements_2026_12 (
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
CREATE TABLE public.stock_movements_2027_01 (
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
CREATE TABLE public.stock_movements_2027_02 (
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
CREATE TABLE public.stock_movements_2027_03 (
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
CREATE TABLE public.stock_movements_2027_04 (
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
CREATE TABLE public.stock_movements_of_merchants (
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
CREATE TABLE public.stock_movements_other_months (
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
ALTER TABLE ONLY public.stock_movements_of_orders ATTACH PARTITION public.stock_movements_2026_12 FOR VALUES FROM ('01a22ee6-b000-0000-0000-000000000000') TO ('01a2ce8b-d400-0000-0000-000000000000');
ALTER TABLE ONLY public.stock_movements_of_orders ATTACH PARTITION public.stock_movements_2027_01 FOR VALUES FROM ('01a2ce8b-d400-0000-0000-000000000000') TO ('01a36e30-f800-0000-0000-000000000000');
ALTER TABLE ONLY public.stock_movements_of_orders ATTACH PARTITION public.stock_movements_2027_02 FOR VALUES FROM ('01a36e30-f800-0000-0000-000000000000') TO ('01a3fe63-0800-0000-0000-000000000000');
ALTER TABLE ONLY public.stock_movements_of_orders ATTACH PARTITION public.stock_movements_2027_03 FOR VALUES FROM ('01a3fe63-0800-0000-0000-000000000000') TO ('01a49e08-2c00-0000-0000-000000000000');
ALTER TABLE ONLY public.stock_movements_of_orders ATTACH PARTITION public.stock_movements_2027_04 FOR VALUES FROM ('01a49e08-2c00-0000-0000-000000000000') TO ('01a53886-f400-0000-0000-000000000000');
ALTER TABLE ONLY public.stock_movements ATTACH PARTITION public.stock_movements_of_merchants FOR VALUES IN ('seeded', 'restocked', 'adjusted');
ALTER TABLE ONLY public.stock_movements ATTACH PARTITION public.stock_movements_of_orders FOR VALUES IN ('claimed', 'returned');
ALTER TABLE ONLY public.stock_movements_of_orders ATTACH PARTITION public.stock_movements_other_months DEFAULT;
INSERT INTO public.analytics_funnel VALUES
	('2027-01-04 16:00:00+00', 'registered', '', 4),
	('2027-01-04 16:00:00+00', 'cancelled', 'customer', 1),
	('2027-01-04 16:00:00+00', 'cancelled', 'payment_declined', 1),
	('2027-01-04 16:00:00+00', 'placed', '', 4),
	('2027-01-04 16:00:00+00', 'confirmed', '', 3);
INSERT INTO public.analytics_sales VALUES
	('2027-01-04 16:00:00+00', 'EUR', 3, 6, 8220, 3040);
INSERT INTO public.inventory_idempotency VALUES
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'restock-tea', '\x235bf98724a659f7fed01426fd0e0431d09b1be220212c76f370557eb6e626d0', '01a2e170-0089-70aa-9c9e-7195f3288cb5', 201, '/api/v1/stock/01a2e170-0071-70da-8b2b-44300f1e1113/movements', '{"id":"01a2e170-0089-70aa-9c9e-719430cd65cb","product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":20,"on_hand":20,"reserved":0}', '2027-01-04 16:02:23.536682+00'),
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'restock-cup', '\x1d80d598cfd1133b4a14fcb43541314d3a5df0d0fc45365e2042b73311128df2', '01a2e170-00c3-74ee-abe3-c92151b91ff9', 201, '/api/v1/stock/01a2e170-00be-732c-b0e5-eb6cf5273083/movements', '{"id":"01a2e170-00c3-74ee-abe3-c920c988d411","product_id":"01a2e170-00be-732c-b0e5-eb6cf5273083","quantity":20,"on_hand":20,"reserved":0}', '2027-01-04 16:02:23.555759+00'),
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'restock-pot', '\xd231b234163fe4513e977aa743ba5bb4e072cfaf5d4bf464cd04ca2539a3c30d', '01a2e170-00d4-7782-84b1-2e8490f20538', 201, '/api/v1/stock/01a2e170-00cc-772d-880f-591f292d8c48/movements', '{"id":"01a2e170-00d3-76fc-8fd6-d6aaa2e86f59","product_id":"01a2e170-00cc-772d-880f-591f292d8c48","quantity":20,"on_hand":20,"reserved":0}', '2027-01-04 16:02:23.572132+00'),
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'restock-sieve', '\x38c24622a7ba67acd88588c8db845d8ae76f283791798a33a23969b4cd473cfa', '01a2e170-00e3-766c-838f-862de74c0fc5', 201, '/api/v1/stock/01a2e170-00dc-721a-8d19-b61a85709b56/movements', '{"id":"01a2e170-00e3-766c-838f-862cbc466af2","product_id":"01a2e170-00dc-721a-8d19-b61a85709b56","quantity":20,"on_hand":20,"reserved":0}', '2027-01-04 16:02:23.588066+00'),
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'adjustment', '\xf6695cccb2dd20d96040d5023e551ad7a8f40390ba65ee0f2944e49a4b762467', '01a2e170-00f0-7207-843b-1eb77dd70d9c', 201, '/api/v1/stock/01a2e170-0071-70da-8b2b-44300f1e1113/movements', '{"id":"01a2e170-00f0-7207-843b-1eb6f481148d","product_id":"01a2e170-0071-70da-8b2b-44300f1e1113","quantity":-1,"on_hand":19,"reserved":0}', '2027-01-04 16:02:23.601201+00');
INSERT INTO public.inventory_inbox VALUES
	('inventory.work', '01a2e170-0175-75fe-95b6-4fb2e0211769', '2027-01-04 16:02:23.766789+00'),
	('inventory.work', '01a2e170-01a9-7580-83e4-65e25857e5df', '2027-01-04 16:02:23.817621+00'),
	('inventory.work', '01a2e170-021e-71c6-bae5-d47a8d348b26', '2027-01-04 16:02:23.92236+00'),
	('inventory.work', '01a2e170-0686-735c-a4d0-f8fe8c3c6326', '2027-01-04 16:02:25.062564+00'),
	('inventory.work', '01a2e170-07ab-726c-bc61-dbd8f7e9aeac', '2027-01-04 16:02:25.353432+00'),
	('inventory.work', '01a2e170-081a-71e9-8367-70c7460148af', '2027-01-04 16:02:25.450142+00');
INSERT INTO public.inventory_migrations VALUES
	(1, 'inventory', '2027-01-04 16:02:21.945848+00', true, '\xdf14c630f6fa4c3ca7998e99ef827c9105a8a2cbd24048323d7a15e267ee1ce00b42fad040db5bc6d26342061d277964', 13483078),
	(2, 'clearing', '2027-01-04 16:02:21.95973+00', true, '\x3d38de9227837ae291da0833742f689a82850ca4bc9ba150f5a5e26e616268081b7322b24fa739fd1dc1b2e7ee67b402', 1302869),
	(3, 'ledger months', '2027-01-04 16:02:21.961274+00', true, '\xad7b52fbe561a59ccfd108666cf2eaf18bdb16ebac6c9b689945fa8c1bfa568ab194b32de53beb7b08953740ac88b2c7', 31768814),
	(4, 'returns', '2027-01-04 16:02:21.993385+00', true, '\x5c28aef4a986efd524a43bbd5323205e84bad14cb7147b3a704d5e72ee05e861af692d02ccbbdb142f403d31e9fe0a6b', 5283290);
INSERT INTO public.inventory_outbox VALUES
	('01a2e170-01cc-7336-b50d-2e8608dd6057', 'stock.claimed', '{"event_id":"01a2e170-01cc-7336-b50d-2e8608dd6057","order_id":"01a2e170-017e-746f-adf8-cd8251f985a4","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","synthetic":false,"at":"2027-01-04T16:02:23.820420Z"}', '2027-01-04 16:02:23.817621+00', '2027-01-04 16:02:23.817621+00', 1, '2027-01-04 16:02:23.845314+00'),
	('01a2e170-06a8-737d-8218-ccae5324a74f', 'stock.claimed', '{"event_id":"01a2e170-06a8-737d-8218-ccae5324a74f","order_id":"01a2e170-0639-73c8-b7f5-d756704ec789","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","synthetic":false,"at":"2027-01-04T16:02:25.064674Z"}', '2027-01-04 16:02:25.062564+00', '2027-01-04 16:02:25.062564+00', 1, '2027-01-04 16:02:25.087456+00'),
	('01a2e170-07cb-7783-b09b-a1fc8e7596ed', 'stock.claimed', '{"event_id":"01a2e170-07cb-7783-b09b-a1fc8e7596ed","order_id":"01a2e170-0780-768f-8e39-fcfa922c2993","user_id":"01a2e16f-fe72-7051-98df-31c3c88950d2","synthetic":false,"at":"2027-01-04T16:02:25.355393Z"}', '2027-01-04 16:02:25.353432+00', '2027-01-04 16:02:25.353432+00', 1, '2027-01-04 16:02:25.37766+00');
INSERT INTO public.inventory_reservations VALUES
	('01a2e170-0123-7168-bf90-42664f49cb16', 'released', '{01a2e170-0071-70da-8b2b-44300f1e1113}', '{0}', '{1}', '2027-01-04 16:17:23.654569+00', '2027-01-04 16:02:23.654569+00', '2027-01-04 16:02:23.766789+00'),
	('01a2e170-017e-746f-adf8-cd8251f985a4', 'released', '{01a2e170-0071-70da-8b2b-44300f1e1113}', '{0}', '{1}', '2027-01-04 16:17:23.744212+00', '2027-01-04 16:02:23.744212+00', '2027-01-04 16:02:23.92236+00'),
	('01a2e170-0639-73c8-b7f5-d756704ec789', 'claimed', '{01a2e170-0071-70da-8b2b-44300f1e1113}', '{0}', '{2}', '2027-01-04 16:17:24.986828+00', '2027-01-04 16:02:24.986828+00', '2027-01-04 16:02:25.062564+00'),
	('01a2e170-0780-768f-8e39-fcfa922c2993', 'claimed', '{01a2e170-0071-70da-8b2b-44300f1e1113}', '{0}', '{2}', '2027-01-04 16:17:25.282462+00', '2027-01-04 16:02:25.282462+00', '2027-01-04 16:02:25.450142+00'),
	('01a2e170-09c3-77f5-af11-a734027dfc24', 'reserved', '{01a2e170-00cc-772d-880f-591f292d8c48}', '{0}', '{1}', '2027-01-04 16:17:25.860312+00', '2027-01-04 16:02:25.860312+00', NULL);
INSERT INTO public.product_categories VALUES
	('kitchen', 'Kitchen', NULL);
INSERT INTO public.product_idempotency VALUES
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'product-tea', '\xb5ac7be5a0d6fa1b632e28d6bd4ee1dac4f9780f931ca26c0ccca209036ef6ae', '01a2e170-0072-7629-92f4-03bc3580adc1', 201, '/api/v1/products/01a2e170-0071-70da-8b2b-44300f1e1113', '{"id":"01a2e170-0071-70da-8b2b-44300f1e1113","status":"published","name":"Green tea","description":"From Kyōto","language":"en","categories":["kitchen"],"attributes":{"colour":"green"},"image_urls":[],"requires_shipping":true,"weight_grams":0,"price_minor":1250,"currency":"EUR","other_prices":{},"variants":[],"version":1}', '2027-01-04 16:02:23.474665+00'),
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'product-cup', '\x16b4af406009948ad5634a4f51e4db5c58f088f01461c530e7f7a4b9593458d1', '01a2e170-00be-732c-b0e5-eb6d9c451b19', 201, '/api/v1/products/01a2e170-00be-732c-b0e5-eb6cf5273083', '{"id":"01a2e170-00be-732c-b0e5-eb6cf5273083","status":"unlisted","name":"Green cup","description":"From Kyōto","language":"en","categories":["kitchen"],"attributes":{"colour":"green"},"image_urls":[],"requires_shipping":true,"weight_grams":0,"price_minor":800,"currency":"EUR","other_prices":{},"variants":[],"version":1}', '2027-01-04 16:02:23.550318+00'),
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'product-pot', '\xbcd9ae7fe5f5ff80f89c03fcfabbbda7068b6e84f2cbe1fe51c5dc19c1aa16aa', '01a2e170-00cc-772d-880f-59203c0f44ff', 201, '/api/v1/products/01a2e170-00cc-772d-880f-591f292d8c48', '{"id":"01a2e170-00cc-772d-880f-591f292d8c48","status":"published","name":"Green pot","description":"From Kyōto","language":"en","categories":["kitchen"],"attributes":{"colour":"green"},"image_urls":[],"requires_shipping":true,"weight_grams":0,"price_minor":3400,"currency":"EUR","other_prices":{},"variants":[],"version":1}', '2027-01-04 16:02:23.564898+00'),
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'product-sieve', '\x61535be1153023803b7203b617f195c8d87697949cca9a68201cdbd08cd455ea', '01a2e170-00dc-721a-8d19-b61b5f4cf154', 201, '/api/v1/products/01a2e170-00dc-721a-8d19-b61a85709b56', '{"id":"01a2e170-00dc-721a-8d19-b61a85709b56","status":"published","name":"Green sieve","description":"From Kyōto","language":"en","categories":["kitchen"],"attributes":{"colour":"green"},"image_urls":[],"requires_shipping":true,"weight_grams":0,"price_minor":300,"currency":"EUR","other_prices":{},"variants":[],"version":1}', '2027-01-04 16:02:23.580896+00'),
	('01a2e16f-fc75-72e1-91c7-120444229c5f', 'product-apron', '\x90af22ba6b333cd48c2da7dd6c9539b7b93460f0e14d74946cbf91dfb60da977', '01a2e170-00fd-7027-9551-cd9242110ec2', 201, '/api/v1/products/01a2e170-00fd-7027-9551-cd910ecb8dd5', '{"id":"01a2e170-00fd-7027-9551-cd910ecb8dd5","status":"published","name":"Apron","description":"","language":"en","categories":[],"attributes":{},"image_urls":[],"requires_shipping":true,"weight_grams":0,"price_minor":1900,"currency":"EUR","other_prices":{},"variants":[{"id":"70c42b5b-cca9-8fac-9429-45b5843a89f3","options":{"size":"M"},"sku":"APRON-M","price_minor":1900,"other_prices":{}},{"id":"e7148dc5-9f80-80fc-b613-bd558f1e9032","options":{"size":"L"},"sku":"APRON-L","price_minor":1900,"other_prices":{}}],"version":1}', '2027-01-04 16:02:23.613536+00');
INSERT INTO public.product_items VALUES
	('01a2e170-0071-70da-8b2b-44300f1e1113', '01a2e170-0071-70da-8b2b-44300f1e1113', NULL),
	('01a2e170-00be-732c-b0e5-eb6cf5273083', '01a2e170-00be-732c-b0e5-eb6cf5273083', NULL),
	('01a2e170-00cc-772d-880f-591f292d8c48', '01a2e170-00cc-772d-880f-591f292d8c48', NULL),
	('e7148dc5-9f80-80fc-b613-bd558f1e9032', '01a2e170-00fd-7027-9551-cd910ecb8dd5', 'APRON-L'),
	('70c42b5b-cca9-8fac-9429-45b5843a89f3', '01a2e170-00fd-7027-9551-cd910ecb8dd5', 'APRON-M');
INSERT INTO public.product_markets VALUES
	('other', '{"tax_rate_ppm": 0, "shipping_methods": [{"code": "standard", "name": "Standard", "price_minor": 0}], "prices_include_tax": true}'),
	('DE', '{"tax_classes": {}, "tax_rate_ppm": 190000, "shipping_methods": [{"code": "parcel", "name": "Parcel", "currency": "EUR", "price_minor": 490}], "prices_include_tax": true}');
INSERT INTO public.product_migrations VALUES
	(1, 'product', '2027-01-04 16:02:21.765779+00', true, '\x001127102e53eae309ddd5b0bc5c9b3a1a6a0fa361113c0a3ed24953e6aba30172e659a4e6f3fa110dccd03a03c7e483', 12899014),
	(2, 'catalogue', '2027-01-04 16:02:21.779132+00', true, '\xdbe69e59773b3a28e1c1a963558081dd0d3fee507d0b092c634a4afe3ff32b3f6b6ed205ac3bad1807caf103d5e99c28', 19878838),
	(3, 'imports', '2027-01-04 16:02:21.799308+00', true, '\x6be57b292b9b108fc30d2dda80645e8c5dd2ba9600af61850969778ac7d420fffc73f16984d5b90adaf2a5fc266a5939', 3919086);
INSERT INTO public.product_outbox VALUES
	('01a2e170-0082-7723-b31d-09d6a36180e3', 'product.changed', '{"event_id":"01a2e170-0082-7723-b31d-09d6a36180e3","product_id":"01a2e170-0071-70da-8b2b-44300f1e1113"}', '2027-01-04 16:02:23.475257+00', '2027-01-04 16:02:23.475257+00', 1, '2027-01-04 16:02:23.513529+00'),
	('01a2e170-00c0-75bc-bb08-3b9ac8564708', 'product.changed', '{"event_id":"01a2e170-00c0-75bc-bb08-3b9ac8564708","product_id":"01a2e170-00be-732c-b0e5-eb6cf5273083"}', '2027-01-04 16:02:23.550671+00', '2027-01-04 16:02:23.550671+00', 1, '2027-01-04 16:02:23.574864+00'),
	('01a2e170-00cf-7215-88c0-ce418808aa70', 'product.changed', '{"event_id":"01a2e170-00cf-7215-88c0-ce418808aa70","product_id":"01a2e170-00cc-772d-880f-591f292d8c48"}', '2027-01-04 16:02:23.565236+00', '2027-01-04 16:02:23.565236+00', 1, '2027-01-04 16:02:23.574864+00'),
	('01a2e170-00df-70a3-a06c-66c67086d569', 'product.changed', '{"event_id":"01a2e170-00df-70a3-a06c-66c67086d569","product_id":"01a2e170-00dc-721a-8d19-b61a85709b56"}', '2027-01-04 16:02:23.581499+00', '2027-01-04 16:02:23.581499+00', 1, '2027-01-04 16:02:23.599972+00'),
	('01a2e170-00ec-71e9-8cf2-984c0e34ad1a', 'product.changed', '{"event_id":"01a2e170-00ec-71e9-8cf2-984c0e34ad1a","product_id":"01a2e170-00dc-721a-8d19-b61a85709b56"}', '2027-01-04 16:02:23.593591+00', '2027-01-04 16:02:23.593591+00', 1, '2027-01-04 16:02:23.599972+00'),
	('01a2e170-0100-7724-8210-3078a4d85136', 'product.changed', '{"event_id":"01a2e170-0100-7724-8210-3078a4d85136","product_id":"01a2e170-00fd-7027-9551-cd910ecb8dd5"}', '2027-01-04 16:02:23.613989+00', '2027-01-04 16:02:23.613989+00', 1, '2027-01-04 16:02:23.628899+00');
INSERT INTO public.product_revisions OVERRIDING SYSTEM VALUE VALUES
	(1, '01a2e170-0071-70da-8b2b-44300f1e1113', 1, '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:23.475257+00', '[{"to": "green", "field": "attributes.colour"}, {"to": "[\"kitchen\"]", "field": "categories"}, {"to": "EUR", "field": "currency"}, {"to": "From Kyōto", "field": "description"}, {"to": "01a2e170-0071-70da-8b2b-44300f1e1113", "field": "id"}, {"to": "en", "field": "language"}, {"to": "Green tea", "field": "name"}, {"to": "1250", "field": "price_minor"}, {"to": "true", "field": "requires_shipping"}, {"to": "published", "field": "status"}, {"to": "0", "field": "weight_grams"}]'),
	(2, '01a2e170-00be-732c-b0e5-eb6cf5273083', 1, '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:23.550671+00', '[{"to": "green", "field": "attributes.colour"}, {"to": "[\"kitchen\"]", "field": "categories"}, {"to": "EUR", "field": "currency"}, {"to": "From Kyōto", "field": "description"}, {"to": "01a2e170-00be-732c-b0e5-eb6cf5273083", "field": "id"}, {"to": "en", "field": "language"}, {"to": "Green cup", "field": "name"}, {"to": "800", "field": "price_minor"}, {"to": "true", "field": "requires_shipping"}, {"to": "unlisted", "field": "status"}, {"to": "0", "field": "weight_grams"}]'),
	(3, '01a2e170-00cc-772d-880f-591f292d8c48', 1, '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:23.565236+00', '[{"to": "green", "field": "attributes.colour"}, {"to": "[\"kitchen\"]", "field": "categories"}, {"to": "EUR", "field": "currency"}, {"to": "From Kyōto", "field": "description"}, {"to": "01a2e170-00cc-772d-880f-591f292d8c48", "field": "id"}, {"to": "en", "field": "language"}, {"to": "Green pot", "field": "name"}, {"to": "3400", "field": "price_minor"}, {"to": "true", "field": "requires_shipping"}, {"to": "published", "field": "status"}, {"to": "0", "field": "weight_grams"}]'),
	(4, '01a2e170-00dc-721a-8d19-b61a85709b56', 1, '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:23.581499+00', '[{"to": "green", "field": "attributes.colour"}, {"to": "[\"kitchen\"]", "field": "categories"}, {"to": "EUR", "field": "currency"}, {"to": "From Kyōto", "field": "description"}, {"to": "01a2e170-00dc-721a-8d19-b61a85709b56", "field": "id"}, {"to": "en", "field": "language"}, {"to": "Green sieve", "field": "name"}, {"to": "300", "field": "price_minor"}, {"to": "true", "field": "requires_shipping"}, {"to": "published", "field": "status"}, {"to": "0", "field": "weight_grams"}]'),
	(5, '01a2e170-00dc-721a-8d19-b61a85709b56', 2, '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:23.593591+00', '[{"from": "green", "field": "attributes.colour"}, {"from": "[\"kitchen\"]", "field": "categories"}, {"from": "EUR", "field": "currency"}, {"from": "From Kyōto", "field": "description"}, {"from": "01a2e170-00dc-721a-8d19-b61a85709b56", "field": "id"}, {"from": "en", "field": "language"}, {"from": "Green sieve", "field": "name"}, {"from": "300", "field": "price_minor"}, {"from": "true", "field": "requires_shipping"}, {"from": "published", "field": "status"}, {"from": "0", "field": "weight_grams"}]'),
	(6, '01a2e170-00fd-7027-9551-cd910ecb8dd5', 1, '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:23.613989+00', '[{"to": "EUR", "field": "currency"}, {"to": "", "field": "description"}, {"to": "01a2e170-00fd-7027-9551-cd910ecb8dd5", "field": "id"}, {"to": "en", "field": "language"}, {"to": "Apron", "field": "name"}, {"to": "1900", "field": "price_minor"}, {"to": "true", "field": "requires_shipping"}, {"to": "published", "field": "status"}, {"to": "70c42b5b-cca9-8fac-9429-45b5843a89f3", "field": "variants.70c42b5b-cca9-8fac-9429-45b5843a89f3.id"}, {"to": "M", "field": "variants.70c42b5b-cca9-8fac-9429-45b5843a89f3.options.size"}, {"to": "1900", "field": "variants.70c42b5b-cca9-8fac-9429-45b5843a89f3.price_minor"}, {"to": "APRON-M", "field": "variants.70c42b5b-cca9-8fac-9429-45b5843a89f3.sku"}, {"to": "e7148dc5-9f80-80fc-b613-bd558f1e9032", "field": "variants.e7148dc5-9f80-80fc-b613-bd558f1e9032.id"}, {"to": "L", "field": "variants.e7148dc5-9f80-80fc-b613-bd558f1e9032.options.size"}, {"to": "1900", "field": "variants.e7148dc5-9f80-80fc-b613-bd558f1e9032.price_minor"}, {"to": "APRON-L", "field": "variants.e7148dc5-9f80-80fc-b613-bd558f1e9032.sku"}, {"to": "0", "field": "weight_grams"}]');
INSERT INTO public.product_vouchers VALUES
	('WELCOME', '1be7753d-a936-4120-9aa3-8be10e076851', '{"max_uses": 5, "percent_off": 10, "free_shipping": false, "once_per_customer": false}');
INSERT INTO public.product_words VALUES
	('from', 'en', NULL),
	('green', 'en', 'green'),
	('kitchen', 'en', 'kitchen'),
	('kyoto', 'en', 'kyoto'),
	('tea', 'en', 'tea'),
	('pot', 'en', 'pot'),
	('sieve', 'en', 'siev'),
	('apron', 'en', 'apron'),
	('l', 'en', 'l'),
	('m', 'en', 'm');
INSERT INTO public.products VALUES
	('01900000-0000-7000-8000-000000000001', 'Test order', 'Ordered by the operator only', NULL, '{}', 100, 'EUR', 2, '2027-01-04 16:02:21.765779+00', NULL, 'unlisted', 'en', '{}', '{}', NULL, true, NULL, 0, NULL, NULL, '{}', '[]', DEFAULT, DEFAULT, DEFAULT),
	('01a2e170-0071-70da-8b2b-44300f1e1113', 'Green tea', 'From Kyōto', NULL, '{"colour": "green"}', 1250, 'EUR', 1, '2027-01-04 16:02:23.475257+00', NULL, 'published', 'en', '{kitchen}', '{}', NULL, true, NULL, 0, NULL, NULL, '{}', '[]', DEFAULT, DEFAULT, DEFAULT),
	('01a2e170-00be-732c-b0e5-eb6cf5273083', 'Green cup', 'From Kyōto', NULL, '{"colour": "green"}', 800, 'EUR', 1, '2027-01-04 16:02:23.550671+00', NULL, 'unlisted', 'en', '{kitchen}', '{}', NULL, true, NULL, 0, NULL, NULL, '{}', '[]', DEFAULT, DEFAULT, DEFAULT),
	('01a2e170-00cc-772d-880f-591f292d8c48', 'Green pot', 'From Kyōto', NULL, '{"colour": "green"}', 3400, 'EUR', 1, '2027-01-04 16:02:23.565236+00', NULL, 'published', 'en', '{kitchen}', '{}', NULL, true, NULL, 0, NULL, NULL, '{}', '[]', DEFAULT, DEFAULT, DEFAULT),
	('01a2e170-00dc-721a-8d19-b61a85709b56', 'Green sieve', 'From Kyōto', NULL, '{"colour": "green"}', 300, 'EUR', 2, '2027-01-04 16:02:23.581499+00', '2027-01-04 16:02:23.593591+00', 'withdrawn', 'en', '{kitchen}', '{}', NULL, true, NULL, 0, NULL, NULL, '{}', '[]', DEFAULT, DEFAULT, DEFAULT),
	('01a2e170-00fd-7027-9551-cd910ecb8dd5', 'Apron', '', NULL, '{}', 1900, 'EUR', 1, '2027-01-04 16:02:23.613989+00', NULL, 'published', 'en', '{}', '{}', NULL, true, NULL, 0, NULL, NULL, '{}', '[{"id": "70c42b5b-cca9-8fac-9429-45b5843a89f3", "sku": "APRON-M", "options": {"size": "M"}, "price_minor": 1900, "other_prices": {}}, {"id": "e7148dc5-9f80-80fc-b613-bd558f1e9032", "sku": "APRON-L", "options": {"size": "L"}, "price_minor": 1900, "other_prices": {}}]', DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.recommendation_best_sellers VALUES
	('01a2e170-0071-70da-8b2b-44300f1e1113', 6);
INSERT INTO public.recommendation_inbox VALUES
	('analytics.work/registered', '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:23.482819+00'),
	('analytics.work/registered', '01a2e16f-fe72-7051-98df-31c3c88950d2', '2027-01-04 16:02:23.482819+00'),
	('analytics.work/registered', '01a2e16f-fed7-7316-9376-c031c8c7eb8e', '2027-01-04 16:02:23.482819+00'),
	('analytics.work/registered', '01a2e16f-ff4b-731f-a6b2-f16bb049e3eb', '2027-01-04 16:02:23.482819+00'),
	('analytics.work/placed', '01a2e170-0123-7168-bf90-42664f49cb16', '2027-01-04 16:02:24.19359+00'),
	('analytics.work/placed', '01a2e170-017e-746f-adf8-cd8251f985a4', '2027-01-04 16:02:24.19359+00'),
	('analytics.work/confirmed', '01a2e170-017e-746f-adf8-cd8251f985a4', '2027-01-04 16:02:24.19359+00'),
	('analytics.work/cancelled', '01a2e170-0123-7168-bf90-42664f49cb16', '2027-01-04 16:02:24.19359+00'),
	('analytics.work/cancelled', '01a2e170-017e-746f-adf8-cd8251f985a4', '2027-01-04 16:02:24.19359+00'),
	('recommendation.work', '01a2e170-017e-746f-adf8-cd8251f985a4', '2027-01-04 16:02:24.423478+00'),
	('analytics.work/placed', '01a2e170-0639-73c8-b7f5-d756704ec789', '2027-01-04 16:02:25.394008+00'),
	('analytics.work/placed', '01a2e170-0780-768f-8e39-fcfa922c2993', '2027-01-04 16:02:25.394008+00'),
	('analytics.work/confirmed', '01a2e170-0639-73c8-b7f5-d756704ec789', '2027-01-04 16:02:25.394008+00'),
	('analytics.work', '01a2e170-05de-769b-9f16-ed3a7dddc66d', '2027-01-04 16:02:25.394008+00'),
	('analytics.work', '01a2e170-0748-73be-abdd-39030124b83a', '2027-01-04 16:02:25.394008+00'),
	('recommendation.work', '01a2e170-0639-73c8-b7f5-d756704ec789', '2027-01-04 16:02:25.631409+00'),
	('recommendation.work', '01a2e170-0780-768f-8e39-fcfa922c2993', '2027-01-04 16:02:25.631409+00'),
	('analytics.work/confirmed', '01a2e170-0780-768f-8e39-fcfa922c2993', '2027-01-04 16:02:25.809633+00'),
	('analytics.work', '01a2e170-08ad-74e9-8244-95cf799e9f11', '2027-01-04 16:02:25.809633+00');
INSERT INTO public.recommendation_items VALUES
	('01a2e170-0071-70da-8b2b-44300f1e1113', 3);
INSERT INTO public.recommendation_migrations VALUES
	(1, 'recommendation', '2027-01-04 16:02:22.082688+00', true, '\x1caba4cc32ad8ff140b079cb64be6e10b6687663772d86cc220e564d9aa6a9b42114cf8b9b2aacca2d9f9cac10c2be5a', 8930586),
	(2, 'best sellers', '2027-01-04 16:02:22.091986+00', true, '\x70798b885c957c2cf32f1771885ab6864a8003dd761b6a493570c64a6644c33c4300473dc28482c933c871f3ddcf8a0a', 4071341),
	(3, 'refunds', '2027-01-04 16:02:22.096352+00', true, '\x7a6205149836afc13bb046305c34a60f7da55b8a8ccb333ed17fcbb50a41e67a623c12c08b86997a34ec77578e59b1e1', 956330);
INSERT INTO public.recommendation_recent VALUES
	('01a2e16f-fe72-7051-98df-31c3c88950d2', '01a2e170-0071-70da-8b2b-44300f1e1113', '2027-01-04 16:02:25.28+00');
INSERT INTO public.recommendation_sales VALUES
	('2027-01-04', '01a2e170-0071-70da-8b2b-44300f1e1113', 6);
INSERT INTO public.stock_balances_cursor VALUES
	(true, 0, 0, '803');
INSERT INTO public.stock_changes VALUES
	('01a2e170-0089-70aa-9c9e-719430cd65cb', '01a2e170-0071-70da-8b2b-44300f1e1113', 'restocked', 20, NULL, '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:23.540509+00'),
	('01a2e170-00c3-74ee-abe3-c920c988d411', '01a2e170-00be-732c-b0e5-eb6cf5273083', 'restocked', 20, NULL, '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:23.556403+00'),
	('01a2e170-00d3-76fc-8fd6-d6aaa2e86f59', '01a2e170-00cc-772d-880f-591f292d8c48', 'restocked', 20, NULL, '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:23.575225+00'),
	('01a2e170-00e3-766c-838f-862cbc466af2', '01a2e170-00dc-721a-8d19-b61a85709b56', 'restocked', 20, NULL, '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:23.588913+00'),
	('01a2e170-00f0-7207-843b-1eb6f481148d', '01a2e170-0071-70da-8b2b-44300f1e1113', 'adjusted', -1, 'Damaged', '01a2e16f-fc75-72e1-91c7-120444229c5f', '2027-01-04 16:02:23.6026+00');
INSERT INTO public.stock_movements_2027_01 VALUES
	(6, '01a2e170-0071-70da-8b2b-44300f1e1113', '01a2e170-017e-746f-adf8-cd8251f985a4', 'claimed', -1, '2027-01-04 16:02:23.817621+00'),
	(7, '01a2e170-0071-70da-8b2b-44300f1e1113', '01a2e170-017e-746f-adf8-cd8251f985a4', 'returned', 1, '2027-01-04 16:02:23.92236+00'),
	(8, '01a2e170-0071-70da-8b2b-44300f1e1113', '01a2e170-0639-73c8-b7f5-d756704ec789', 'claimed', -2, '2027-01-04 16:02:25.062564+00'),
	(9, '01a2e170-0071-70da-8b2b-44300f1e1113', '01a2e170-0780-768f-8e39-fcfa922c2993', 'claimed', -3, '2027-01-04 16:02:25.353432+00'),
	(10, '01a2e170-0071-70da-8b2b-44300f1e1113', '01a2e170-0780-768f-8e39-fcfa922c2993', 'returned', 1, '2027-01-04 16:02:25.450142+00');
INSERT INTO public.stock_movements_of_merchants VALUES
	(1, '01a2e170-0071-70da-8b2b-44300f1e1113', NULL, 'restocked', 20, '2027-01-04 16:02:23.540509+00'),
	(2, '01a2e170-00be-732c-b0e5-eb6cf5273083', NULL, 'restocked', 20, '2027-01-04 16:02:23.556403+00'),
	(3, '01a2e170-00cc-772d-880f-591f292d8c48', NULL, 'restocked', 20, '2027-01-04 16:02:23.575225+00'),
	(4, '01a2e170-00dc-721a-8d19-b61a85709b56', NULL, 'restocked', 20, '2027-01-04 16:02:23.588913+00'),
	(5, '01a2e170-0071-70da-8b2b-44300f1e1113', NULL, 'adjusted', -1, '2027-01-04 16:02:23.6026+00');
INSERT INTO public.stock_slots VALUES
	('01a2e170-00be-732c-b0e5-eb6cf5273083', 0, 20, 0),
	('01a2e170-00dc-721a-8d19-b61a85709b56', 0, 20, 0),
	('01a2e170-0071-70da-8b2b-44300f1e1113', 0, 15, 0),
	('01a2e170-00cc-772d-880f-591f292d8c48', 0, 20, 1);
SELECT pg_catalog.setval('public.product_revisions_id_seq', 6, true);
SELECT pg_catalog.setval('public.stock_movements_id_seq', 10, true);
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
ALTER TABLE ONLY public.product_handles
    ADD CONSTRAINT product_handles_pkey PRIMARY KEY (handle);
ALTER TABLE ONLY public.product_handles
    ADD CONSTRAINT product_handles_product_id_key UNIQUE (product_id);
ALTER TABLE ONLY public.product_idempotency
    ADD CONSTRAINT product_idempotency_pkey PRIMARY KEY (owner, key);
ALTER TABLE ONLY public.product_import_entries
    ADD CONSTRAINT product_import_entries_pkey PRIMARY KEY (import_id, countdown);
ALTER TABLE ONLY public.product_imports
    ADD CONSTRAINT product_imports_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.product_inbox
    ADD CONSTRAINT product_inbox_pkey PRIMARY KEY (consumer, event_id);
ALTER TABLE ONLY public.product_items
    ADD CONSTRAINT product_items_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.product_items
    ADD CONSTRAINT product_items_sku_key UNIQUE (sku);
ALTER TABLE ONLY public.product_markets
    ADD CONSTRAINT product_markets_pkey PRIMARY KEY (country);
ALTER TABLE ONLY public.product_migrations
    ADD CONSTRAINT product_migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.product_outbox
    ADD CONSTRAINT product_outbox_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.product_past_prices
    ADD CONSTRAINT product_past_prices_pkey PRIMARY KEY (id, currency, price_minor);
ALTER TABLE ONLY public.product_revisions
    ADD CONSTRAINT product_revisions_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.product_vouchers
    ADD CONSTRAINT product_vouchers_pkey PRIMARY KEY (code);
ALTER TABLE ONLY public.product_words
    ADD CONSTRAINT product_words_pkey PRIMARY KEY (word, language);
ALTER TABLE ONLY public.products
    ADD CONSTRAINT products_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.recommendation_best_sellers
    ADD CONSTRAINT recommendation_best_sellers_pkey PRIMARY KEY (product_id);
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
ALTER TABLE ONLY public.stock_balances_cursor
    ADD CONSTRAINT stock_balances_cursor_pkey PRIMARY KEY (single);
ALTER TABLE ONLY public.stock_balances
    ADD CONSTRAINT stock_balances_pkey PRIMARY KEY (product_id);
ALTER TABLE ONLY public.stock_changes
    ADD CONSTRAINT stock_changes_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.stock_slots
    ADD CONSTRAINT stock_slots_pkey PRIMARY KEY (product_id, slot);
CREATE INDEX inventory_idempotency_age ON public.inventory_idempotency USING btree (created_at);
CREATE INDEX inventory_inbox_age ON public.inventory_inbox USING btree (handled_at);
CREATE INDEX inventory_outbox_done ON public.inventory_outbox USING btree (published_at) WHERE (published_at IS NOT NULL);
CREATE INDEX inventory_outbox_due ON public.inventory_outbox USING btree (id) WHERE (published_at IS NULL);
CREATE INDEX inventory_reservations_due ON public.inventory_reservations USING btree (expires_at) WHERE (state = 'reserved'::text);
CREATE INDEX inventory_reservations_ended ON public.inventory_reservations USING btree (settled_at) WHERE ((state <> 'reserved'::text) AND (state <> 'claimed'::text));
CREATE INDEX inventory_reservations_sold ON public.inventory_reservations USING btree (settled_at) WHERE (state = 'claimed'::text);
CREATE INDEX product_idempotency_age ON public.product_idempotency USING btree (created_at);
CREATE INDEX product_imports_running ON public.product_imports USING btree (id) WHERE (remaining > 0);
CREATE INDEX product_inbox_age ON public.product_inbox USING btree (handled_at);
CREATE INDEX product_items_of_product ON public.product_items USING btree (product_id);
CREATE INDEX product_outbox_done ON public.product_outbox USING btree (published_at) WHERE (published_at IS NOT NULL);
CREATE INDEX product_outbox_due ON public.product_outbox USING btree (id) WHERE (published_at IS NULL);
CREATE INDEX product_revisions_of_product ON public.product_revisions USING btree (product_id, id);
CREATE INDEX product_words_end ON public.product_words USING btree (reverse(word));
CREATE INDEX product_words_stem ON public.product_words USING btree (language, stem);
CREATE INDEX products_brand ON public.products USING btree (brand, id) WHERE published;
CREATE INDEX products_categories ON public.products USING gin (categories);
CREATE INDEX products_price ON public.products USING btree (price_minor, id) WHERE published;
CREATE INDEX products_properties ON public.products USING gin (properties) WHERE published;
CREATE INDEX products_published ON public.products USING btree (id) WHERE published;
CREATE INDEX products_search ON public.products USING gin (search) WHERE published;
CREATE INDEX products_status ON public.products USING btree (status, id) WHERE (deleted_at IS NULL);
CREATE INDEX recommendation_best_sellers_most ON public.recommendation_best_sellers USING btree (quantity DESC, product_id);
CREATE INDEX recommendation_inbox_age ON public.recommendation_inbox USING btree (handled_at);
CREATE INDEX recommendation_pairs_most ON public.recommendation_pairs USING btree (product_id, orders DESC, other_id);
CREATE INDEX recommendation_recent_newest ON public.recommendation_recent USING btree (user_id, bought_at DESC, product_id);
CREATE INDEX stock_changes_of_product ON public.stock_changes USING btree (product_id, created_at);
CREATE INDEX stock_movements_in_order ON ONLY public.stock_movements USING btree (id);
CREATE INDEX stock_movements_of_orders_id_idx ON ONLY public.stock_movements_of_orders USING btree (id);
CREATE INDEX stock_movements_2026_12_id_idx ON public.stock_movements_2026_12 USING btree (id);
CREATE UNIQUE INDEX stock_movements_of_order ON ONLY public.stock_movements USING btree (order_id, product_id, kind, (
CASE
    WHEN (kind = 'returned'::text) THEN id
    ELSE (0)::bigint
END)) WHERE (order_id IS NOT NULL);
CREATE UNIQUE INDEX stock_movements_of_orders_order_id_product_id_kind_case_idx ON ONLY public.stock_movements_of_orders USING btree (order_id, product_id, kind, (
CASE
    WHEN (kind = 'returned'::text) THEN id
    ELSE (0)::bigint
END)) WHERE (order_id IS NOT NULL);
CREATE UNIQUE INDEX stock_movements_2026_12_order_id_product_id_kind_case_idx ON public.stock_movements_2026_12 USING btree (order_id, product_id, kind, (
CASE
    WHEN (kind = 'returned'::text) THEN id
    ELSE (0)::bigint
END)) WHERE (order_id IS NOT NULL);
CREATE INDEX stock_movements_of_product ON ONLY public.stock_movements USING btree (product_id, id);
CREATE INDEX stock_movements_of_orders_product_id_id_idx ON ONLY public.stock_movements_of_orders USING btree (product_id, id);
CREATE INDEX stock_movements_2026_12_product_id_id_idx ON public.stock_movements_2026_12 USING btree (product_id, id);
CREATE INDEX stock_movements_2027_01_id_idx ON public.stock_movements_2027_01 USING btree (id);
CREATE UNIQUE INDEX stock_movements_2027_01_order_id_product_id_kind_case_idx ON public.stock_movements_2027_01 USING btree (order_id, product_id, kind, (
CASE
    WHEN (kind = 'returned'::text) THEN id
    ELSE (0)::bigint
END)) WHERE (order_id IS NOT NULL);
CREATE INDEX stock_movements_2027_01_product_id_id_idx ON public.stock_movements_2027_01 USING btree (product_id, id);
CREATE INDEX stock_movements_2027_02_id_idx ON public.stock_movements_2027_02 USING btree (id);
CREATE UNIQUE INDEX stock_movements_2027_02_order_id_product_id_kind_case_idx ON public.stock_movements_2027_02 USING btree (order_id, product_id, kind, (
CASE
    WHEN (kind = 'returned'::text) THEN id
    ELSE (0)::bigint
END)) WHERE (order_id IS NOT NULL);
CREATE INDEX stock_movements_2027_02_product_id_id_idx ON public.stock_movements_2027_02 USING btree (product_id, id);
CREATE INDEX stock_movements_2027_03_id_idx ON public.stock_movements_2027_03 USING btree (id);
CREATE UNIQUE INDEX stock_movements_2027_03_order_id_product_id_kind_case_idx ON public.stock_movements_2027_03 USING btree (order_id, product_id, kind, (
CASE
    WHEN (kind = 'returned'::text) THEN id
    ELSE (0)::bigint
END)) WHERE (order_id IS NOT NULL);
CREATE INDEX stock_movements_2027_03_product_id_id_idx ON public.stock_movements_2027_03 USING btree (product_id, id);
CREATE INDEX stock_movements_2027_04_id_idx ON public.stock_movements_2027_04 USING btree (id);
CREATE UNIQUE INDEX stock_movements_2027_04_order_id_product_id_kind_case_idx ON public.stock_movements_2027_04 USING btree (order_id, product_id, kind, (
CASE
    WHEN (kind = 'returned'::text) THEN id
    ELSE (0)::bigint
END)) WHERE (order_id IS NOT NULL);
CREATE INDEX stock_movements_2027_04_product_id_id_idx ON public.stock_movements_2027_04 USING btree (product_id, id);
CREATE INDEX stock_movements_of_merchants_id_idx ON public.stock_movements_of_merchants USING btree (id);
CREATE UNIQUE INDEX stock_movements_of_merchants_order_id_product_id_kind_case_idx ON public.stock_movements_of_merchants USING btree (order_id, product_id, kind, (
CASE
    WHEN (kind = 'returned'::text) THEN id
    ELSE (0)::bigint
END)) WHERE (order_id IS NOT NULL);
CREATE INDEX stock_movements_of_merchants_product_id_id_idx ON public.stock_movements_of_merchants USING btree (product_id, id);
CREATE INDEX stock_movements_other_months_id_idx ON public.stock_movements_other_months USING btree (id);
CREATE UNIQUE INDEX stock_movements_other_months_order_id_product_id_kind_case_idx ON public.stock_movements_other_months USING btree (order_id, product_id, kind, (
CASE
    WHEN (kind = 'returned'::text) THEN id
    ELSE (0)::bigint
END)) WHERE (order_id IS NOT NULL);
CREATE INDEX stock_movements_other_months_product_id_id_idx ON public.stock_movements_other_months USING btree (product_id, id);
ALTER INDEX public.stock_movements_of_orders_id_idx ATTACH PARTITION public.stock_movements_2026_12_id_idx;
ALTER INDEX public.stock_movements_of_orders_order_id_product_id_kind_case_idx ATTACH PARTITION public.stock_movements_2026_12_order_id_product_id_kind_case_idx;
ALTER INDEX public.stock_movements_of_orders_product_id_id_idx ATTACH PARTITION public.stock_movements_2026_12_product_id_id_idx;
ALTER INDEX public.stock_movements_of_orders_id_idx ATTACH PARTITION public.stock_movements_2027_01_id_idx;
ALTER INDEX public.stock_movements_of_orders_order_id_product_id_kind_case_idx ATTACH PARTITION public.stock_movements_2027_01_order_id_product_id_kind_case_idx;
ALTER INDEX public.stock_movements_of_orders_product_id_id_idx ATTACH PARTITION public.stock_movements_2027_01_product_id_id_idx;
ALTER INDEX public.stock_movements_of_orders_id_idx ATTACH PARTITION public.stock_movements_2027_02_id_idx;
ALTER INDEX public.stock_movements_of_orders_order_id_product_id_kind_case_idx ATTACH PARTITION public.stock_movements_2027_02_order_id_product_id_kind_case_idx;
ALTER INDEX public.stock_movements_of_orders_product_id_id_idx ATTACH PARTITION public.stock_movements_2027_02_product_id_id_idx;
ALTER INDEX public.stock_movements_of_orders_id_idx ATTACH PARTITION public.stock_movements_2027_03_id_idx;
ALTER INDEX public.stock_movements_of_orders_order_id_product_id_kind_case_idx ATTACH PARTITION public.stock_movements_2027_03_order_id_product_id_kind_case_idx;
ALTER INDEX public.stock_movements_of_orders_product_id_id_idx ATTACH PARTITION public.stock_movements_2027_03_product_id_id_idx;
ALTER INDEX public.stock_movements_of_orders_id_idx ATTACH PARTITION public.stock_movements_2027_04_id_idx;
ALTER INDEX public.stock_movements_of_orders_order_id_product_id_kind_case_idx ATTACH PARTITION public.stock_movements_2027_04_order_id_product_id_kind_case_idx;
ALTER INDEX public.stock_movements_of_orders_product_id_id_idx ATTACH PARTITION public.stock_movements_2027_04_product_id_id_idx;
ALTER INDEX public.stock_movements_in_order ATTACH PARTITION public.stock_movements_of_merchants_id_idx;
ALTER INDEX public.stock_movements_of_order ATTACH PARTITION public.stock_movements_of_merchants_order_id_product_id_kind_case_idx;
ALTER INDEX public.stock_movements_of_product ATTACH PARTITION public.stock_movements_of_merchants_product_id_id_idx;
ALTER INDEX public.stock_movements_in_order ATTACH PARTITION public.stock_movements_of_orders_id_idx;
ALTER INDEX public.stock_movements_of_order ATTACH PARTITION public.stock_movements_of_orders_order_id_product_id_kind_case_idx;
ALTER INDEX public.stock_movements_of_product ATTACH PARTITION public.stock_movements_of_orders_product_id_id_idx;
ALTER INDEX public.stock_movements_of_orders_id_idx ATTACH PARTITION public.stock_movements_other_months_id_idx;
ALTER INDEX public.stock_movements_of_orders_order_id_product_id_kind_case_idx ATTACH PARTITION public.stock_movements_other_months_order_id_product_id_kind_case_idx;
ALTER INDEX public.stock_movements_of_orders_product_id_id_idx ATTACH PARTITION public.stock_movements_other_months_product_id_id_idx;
CREATE TRIGGER products_inserted AFTER INSERT ON public.products REFERENCING NEW TABLE AS written FOR EACH STATEMENT EXECUTE FUNCTION public.product_learn_words();
CREATE TRIGGER products_updated AFTER UPDATE ON public.products REFERENCING NEW TABLE AS written FOR EACH STATEMENT EXECUTE FUNCTION public.product_learn_words();
CREATE TRIGGER recommendation_sales_changed AFTER INSERT OR DELETE OR UPDATE ON public.recommendation_sales FOR EACH ROW EXECUTE FUNCTION public.recommendation_add_up_sales();
CREATE TRIGGER recommendation_sales_emptied AFTER TRUNCATE ON public.recommendation_sales FOR EACH STATEMENT EXECUTE FUNCTION public.recommendation_add_up_sales();
CREATE TRIGGER stock_movements_append_only BEFORE DELETE OR UPDATE ON public.stock_movements FOR EACH ROW EXECUTE FUNCTION public.stock_movements_append_only();
CREATE TRIGGER stock_movements_kept BEFORE TRUNCATE ON public.stock_movements_2026_12 FOR EACH STATEMENT EXECUTE FUNCTION public.stock_movements_append_only();
CREATE TRIGGER stock_movements_kept BEFORE TRUNCATE ON public.stock_movements_2027_01 FOR EACH STATEMENT EXECUTE FUNCTION public.stock_movements_append_only();
CREATE TRIGGER stock_movements_kept BEFORE TRUNCATE ON public.stock_movements_2027_02 FOR EACH STATEMENT EXECUTE FUNCTION public.stock_movements_append_only();
CREATE TRIGGER stock_movements_kept BEFORE TRUNCATE ON public.stock_movements_2027_03 FOR EACH STATEMENT EXECUTE FUNCTION public.stock_movements_append_only();
CREATE TRIGGER stock_movements_kept BEFORE TRUNCATE ON public.stock_movements_2027_04 FOR EACH STATEMENT EXECUTE FUNCTION public.stock_movements_append_only();
CREATE TRIGGER stock_movements_kept BEFORE TRUNCATE ON public.stock_movements_of_merchants FOR EACH STATEMENT EXECUTE FUNCTION public.stock_movements_append_only();
CREATE TRIGGER stock_movements_kept BEFORE TRUNCATE ON public.stock_movements_other_months FOR EACH STATEMENT EXECUTE FUNCTION public.stock_movements_append_only();
ALTER TABLE ONLY public.product_categories
    ADD CONSTRAINT product_categories_parent_fkey FOREIGN KEY (parent) REFERENCES public.product_categories(slug);
ALTER TABLE ONLY public.product_import_entries
    ADD CONSTRAINT product_import_entries_import_id_fkey FOREIGN KEY (import_id) REFERENCES public.product_imports(id) ON DELETE CASCADE;
