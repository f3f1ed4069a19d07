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
CREATE FUNCTION public.product_folded_words(words text) RETURNS text[]
    LANGUAGE sql IMMUTABLE PARALLEL SAFE
    RETURN array_remove(string_to_array(public.product_fold(words), ' '::text), ''::text);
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
CREATE FUNCTION public.product_note_edits() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO '$user', 'public'
    AS $$
begin
    insert into product_search_pending select id, true, clock_timestamp() + interval '1 second' from written
    where exists (select from product_search_index)
    on conflict (product_id, is_edit) do update set token = excluded.token;
    return null;
end $$;
CREATE FUNCTION public.product_note_pictures() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO '$user', 'public'
    AS $$
declare
    had text[] := product_picture_names(old.image_urls, old.deleted_at);
    has text[] := product_picture_names(new.image_urls, new.deleted_at);
begin
    delete from product_picture_uses where product_id = old.id and name = any(had) and name <> all(has);
    update product_pictures set released_at = now() where name in (
        select name from product_pictures where name = any(had) and name <> all(has) order by name for update);
    insert into product_picture_uses select unnest(has), new.id on conflict do nothing;
    return null;
end $$;
CREATE FUNCTION public.product_picture_names(urls text[], deleted_at timestamp with time zone) RETURNS text[]
    LANGUAGE sql IMMUTABLE
    RETURN ARRAY(SELECT split_part(url.url, '/'::text, 3) AS split_part FROM unnest(product_picture_names.urls) url(url) WHERE ((url.url ~~ '/pictures/%'::text) AND (product_picture_names.deleted_at IS NULL)));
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
CREATE TABLE public.analytics_clicks (
    hour timestamp with time zone NOT NULL,
    kind text NOT NULL,
    reason text NOT NULL,
    count bigint NOT NULL
);
CREATE TABLE public.analytics_cohorts (
    first_month integer NOT NULL,
    month integer NOT NULL,
    customers bigint NOT NULL
);
CREATE TABLE public.analytics_customers (
    user_id uuid NOT NULL,
    months integer[] NOT NULL
);
CREATE TABLE public.analytics_funnel (
    hour timestamp with time zone NOT NULL,
    step text NOT NULL,
    reason text DEFAULT ''::text NOT NULL,
    count bigint NOT NULL,
    CONSTRAINT analytics_funnel_step_check CHECK ((step = ANY (ARRAY['registered'::text, 'placed'::text, 'confirmed'::text, 'cancelled'::text])))
);
CREATE TABLE public.analytics_refunds (
    order_id uuid NOT NULL,
    refunds jsonb NOT NULL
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
    published_at timestamp with time zone,
    "position" bigint NOT NULL,
    stream_offset bigint
);
CREATE SEQUENCE public.inventory_outbox_position
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.inventory_outbox_position OWNED BY public.inventory_outbox."position";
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
CREATE TABLE public.product_offsets (
    consumer text NOT NULL,
    topic text NOT NULL,
    partition integer NOT NULL,
    last_offset bigint NOT NULL,
    last_id uuid NOT NULL
);
CREATE TABLE public.product_outbox (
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
CREATE SEQUENCE public.product_outbox_position
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.product_outbox_position OWNED BY public.product_outbox."position";
CREATE TABLE public.product_past_prices (
    id uuid NOT NULL,
    currency text NOT NULL,
    price_minor bigint NOT NULL,
    ended_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.product_picture_uses (
    name text NOT NULL,
    product_id uuid NOT NULL
);
CREATE TABLE public.product_pictures (
    name text NOT NULL,
    released_at timestamp with time zone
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
CREATE TABLE public.product_search_index (
    single boolean DEFAULT true NOT NULL,
    holder uuid,
    held_until timestamp with time zone DEFAULT now() NOT NULL,
    progress jsonb DEFAULT '{}'::jsonb NOT NULL,
    rebuilds_asked bigint DEFAULT 0 NOT NULL,
    CONSTRAINT product_search_index_single_check CHECK (single)
);
CREATE TABLE public.product_search_pending (
    product_id uuid NOT NULL,
    is_edit boolean NOT NULL,
    due_at timestamp with time zone NOT NULL,
    token uuid DEFAULT gen_random_uuid() NOT NULL
);
CREATE TABLE public.product_set_aside (
    consumer text NOT NULL,
    topic text NOT NULL,
    partition integer NOT NULL,
    at_offset bigint NOT NULL,
    kind text NOT NULL,
    payload bytea NOT NULL,
    reason text NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.product_synonyms (
    place integer NOT NULL,
    terms jsonb NOT NULL,
    folded text[] NOT NULL,
    words text[] NOT NULL
);
CREATE TABLE public.product_uploads (
    id uuid NOT NULL,
    content_type text NOT NULL,
    sha256 text NOT NULL,
    status text DEFAULT 'uploading'::text NOT NULL,
    url text,
    reason text,
    attempts integer DEFAULT 0 NOT NULL,
    due_at timestamp with time zone DEFAULT now() NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    CONSTRAINT product_uploads_status_check CHECK ((status = ANY (ARRAY['uploading'::text, 'processing'::text, 'ready'::text, 'refused'::text])))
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
CREATE TABLE public.recommendation_former_users (
    user_id uuid NOT NULL,
    merged_into uuid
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
CREATE TABLE public.recommendation_neighbours (
    run bigint NOT NULL,
    product_id uuid NOT NULL,
    others uuid[] NOT NULL,
    scores real[] NOT NULL
);
CREATE TABLE public.recommendation_offsets (
    consumer text NOT NULL,
    topic text NOT NULL,
    partition integer NOT NULL,
    last_offset bigint NOT NULL,
    last_id uuid NOT NULL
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
CREATE TABLE public.recommendation_set_aside (
    consumer text NOT NULL,
    topic text NOT NULL,
    partition integer NOT NULL,
    at_offset bigint NOT NULL,
    kind text NOT NULL,
    payload bytea NOT NULL,
    reason text NOT NULL,
    at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.recommendation_training (
    one boolean DEFAULT true NOT NULL,
    due_at timestamp with time zone DEFAULT now() NOT NULL,
    run bigint DEFAULT 0 NOT NULL,
    started_at timestamp with time zone,
    leased_until timestamp with time zone DEFAULT now() NOT NULL,
    finished_at timestamp with time zone,
    problem text,
    model_run bigint DEFAULT 0 NOT NULL,
    model jsonb,
    CONSTRAINT recommendation_training_one_check CHECK (one)
);
CREATE TABLE public.recommendation_viewed (
    user_id uuid NOT NULL,
    product_id uuid NOT NULL,
    viewed_at timestamp with time zone NOT NULL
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
ALTER TABLE ONLY public.inventory_outbox ALTER COLUMN "position" SET DEFAULT nextval('public.inventory_outbox_position'::regclass);
ALTER TABLE ONLY public.product_outbox ALTER COLUMN "position" SET DEFAULT nextval('public.product_outbox_position'::regclass);
INSERT INTO public.analytics_cohorts VALUES
	(24324, 24324, 1);
INSERT INTO public.analytics_customers VALUES
	('01a2e170-dca6-7413-9050-feee55076699', '{24324}');
INSERT INTO public.analytics_funnel VALUES
	('2027-01-04 16:00:00+00', 'registered', '', 4),
	('2027-01-04 16:00:00+00', 'cancelled', 'customer', 1),
	('2027-01-04 16:00:00+00', 'cancelled', 'payment_declined', 1),
	('2027-01-04 16:00:00+00', 'placed', '', 4),
	('2027-01-04 16:00:00+00', 'confirmed', '', 3);
INSERT INTO public.analytics_refunds VALUES
	('01a2e170-e02c-776d-9f9b-b56846cbb7e2', '{"all": [{"at": "2027-01-04T16:03:21.666424Z", "total_minor": 1615, "amount_minor": 1615}], "currency": "EUR", "is_unconfirmed": false}'),
	('01a2e170-e428-7436-8755-bc4e11fea5d6', '{"all": [{"at": "2027-01-04T16:03:22.031327Z", "total_minor": 300, "amount_minor": 300}], "currency": "EUR", "is_unconfirmed": false}'),
	('01a2e170-e561-7037-b278-aa8ead4db4b6', '{"all": [{"at": "2027-01-04T16:03:22.383283Z", "total_minor": 1125, "amount_minor": 1125}], "currency": "EUR", "is_unconfirmed": false}');
INSERT INTO public.analytics_sales VALUES
	('2027-01-04 16:00:00+00', 'EUR', 3, 6, 8220, 3040);
INSERT INTO public.inventory_idempotency VALUES
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'restock-tea', '\xd75a6a5d70a2a009e2bfbfd0c4a6805e7d9f65b0b08550bf84b1e04cdfc156df', '01a2e170-debd-72b5-b9cf-849d02e9e17f', 201, '/api/v1/stock/01a2e170-dea5-7432-8379-10fbd9816f22/movements', '{"id":"01a2e170-deba-7380-9140-340a3b725591","product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":20,"on_hand":20,"reserved":0}', '2027-01-04 16:03:20.450373+00'),
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'restock-cup', '\x324dc40093aa46573a4c55720ed66adc52dc68819640d53f1a773f081838aa23', '01a2e170-df1f-7523-b5bb-0344e3f51146', 201, '/api/v1/stock/01a2e170-df15-70c7-b1ce-7f64103bb78b/movements', '{"id":"01a2e170-df1e-7766-bc73-2038a7f37e53","product_id":"01a2e170-df15-70c7-b1ce-7f64103bb78b","quantity":20,"on_hand":20,"reserved":0}', '2027-01-04 16:03:20.479953+00'),
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'restock-pot', '\x5b24618f7f27d5d16e7f4fc15d34a9f349559aa5234adc7e8b7f786587507668', '01a2e170-df3f-74b1-89b5-aa7906722f2f', 201, '/api/v1/stock/01a2e170-df32-764f-a1fe-f5c2a36cd696/movements', '{"id":"01a2e170-df3f-74b1-89b5-aa7879fd74d2","product_id":"01a2e170-df32-764f-a1fe-f5c2a36cd696","quantity":20,"on_hand":20,"reserved":0}', '2027-01-04 16:03:20.511627+00'),
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'restock-sieve', '\x90c67ca2d6b5f6b2ced380a1e772e765a9f5f5e16e2965e866d3305c07966878', '01a2e170-df51-7601-b37d-1896f5bbd6cb', 201, '/api/v1/stock/01a2e170-df48-73fd-a4d5-da21aebd56eb/movements', '{"id":"01a2e170-df51-7601-b37d-1895c07645dd","product_id":"01a2e170-df48-73fd-a4d5-da21aebd56eb","quantity":20,"on_hand":20,"reserved":0}', '2027-01-04 16:03:20.529691+00'),
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'adjustment', '\xa6e81f1ff5502ee091861ef635d32ac0e00fa4765289ba6f0941f4164b802ff4', '01a2e170-df60-714c-adea-fe79bed57eed', 201, '/api/v1/stock/01a2e170-dea5-7432-8379-10fbd9816f22/movements', '{"id":"01a2e170-df5f-74f6-bd25-2e52600b0c4c","product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":-1,"on_hand":19,"reserved":0}', '2027-01-04 16:03:20.5448+00');
INSERT INTO public.inventory_inbox VALUES
	('inventory.work', '01a2e170-e005-7193-85d4-c42ef17f807e', '2027-01-04 16:03:20.746668+00'),
	('inventory.work', '01a2e170-e048-7520-ae85-1565009ca1b4', '2027-01-04 16:03:20.801187+00'),
	('inventory.work', '01a2e170-e0a3-72e7-b506-f8804d5898e1', '2027-01-04 16:03:20.891826+00'),
	('inventory.work', '01a2e170-e474-71fa-8a21-833e43612411', '2027-01-04 16:03:21.874938+00'),
	('inventory.work', '01a2e170-e58e-7262-917c-f3c8d087dc3f', '2027-01-04 16:03:22.161476+00'),
	('inventory.work', '01a2e170-e629-751c-959d-a7ee0b6653f5', '2027-01-04 16:03:22.314667+00');
INSERT INTO public.inventory_migrations VALUES
	(1, 'inventory', '2027-01-04 16:03:18.267461+00', true, '\xdf14c630f6fa4c3ca7998e99ef827c9105a8a2cbd24048323d7a15e267ee1ce00b42fad040db5bc6d26342061d277964', 18946754),
	(2, 'clearing', '2027-01-04 16:03:18.286969+00', true, '\x3d38de9227837ae291da0833742f689a82850ca4bc9ba150f5a5e26e616268081b7322b24fa739fd1dc1b2e7ee67b402', 1298682),
	(3, 'ledger months', '2027-01-04 16:03:18.288608+00', true, '\xad7b52fbe561a59ccfd108666cf2eaf18bdb16ebac6c9b689945fa8c1bfa568ab194b32de53beb7b08953740ac88b2c7', 37957488),
	(4, 'returns', '2027-01-04 16:03:18.326871+00', true, '\x5c28aef4a986efd524a43bbd5323205e84bad14cb7147b3a704d5e72ee05e861af692d02ccbbdb142f403d31e9fe0a6b', 7455555),
	(5, 'stream', '2027-01-04 16:03:18.334587+00', true, '\x736bbfb007d538e8e6b3f3cb4380d10013e6ade5dd1137dbdc7264da8c98da4422742649470b9e8c4fc9a531d25f85f2', 1696255);
INSERT INTO public.inventory_outbox VALUES
	('01a2e170-df0e-753d-acff-b557fb9b6d6f', 'stock.changed', '{"event_id":"01a2e170-df0e-753d-acff-b557fb9b6d6f","product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":20}', '2027-01-04 16:03:20.455613+00', '2027-01-04 16:03:20.455613+00', 1, '2027-01-04 16:03:20.48796+00', 1, NULL),
	('01a2e170-df29-7769-ae1d-b98683071a5c', 'stock.changed', '{"event_id":"01a2e170-df29-7769-ae1d-b98683071a5c","product_id":"01a2e170-df15-70c7-b1ce-7f64103bb78b","quantity":20}', '2027-01-04 16:03:20.480556+00', '2027-01-04 16:03:20.480556+00', 1, '2027-01-04 16:03:20.523697+00', 2, NULL),
	('01a2e170-df43-76c8-a554-a3bb9388d673', 'stock.changed', '{"event_id":"01a2e170-df43-76c8-a554-a3bb9388d673","product_id":"01a2e170-df32-764f-a1fe-f5c2a36cd696","quantity":20}', '2027-01-04 16:03:20.512182+00', '2027-01-04 16:03:20.512182+00', 1, '2027-01-04 16:03:20.523697+00', 3, NULL),
	('01a2e170-df56-702f-bbbc-6601c77bccf3', 'stock.changed', '{"event_id":"01a2e170-df56-702f-bbbc-6601c77bccf3","product_id":"01a2e170-df48-73fd-a4d5-da21aebd56eb","quantity":20}', '2027-01-04 16:03:20.530261+00', '2027-01-04 16:03:20.530261+00', 1, '2027-01-04 16:03:20.54657+00', 4, NULL),
	('01a2e170-df66-737d-bdf5-b45b77a10adf', 'stock.changed', '{"event_id":"01a2e170-df66-737d-bdf5-b45b77a10adf","product_id":"01a2e170-dea5-7432-8379-10fbd9816f22","quantity":-1}', '2027-01-04 16:03:20.545613+00', '2027-01-04 16:03:20.545613+00', 1, '2027-01-04 16:03:20.570832+00', 5, NULL),
	('01a2e170-e063-70e4-baf0-9d599021dcf9', 'stock.claimed', '{"event_id":"01a2e170-e063-70e4-baf0-9d599021dcf9","order_id":"01a2e170-e02c-776d-9f9b-b56846cbb7e2","user_id":"01a2e170-dca6-7413-9050-feee55076699","synthetic":false,"at":"2027-01-04T16:03:20.803103Z"}', '2027-01-04 16:03:20.801187+00', '2027-01-04 16:03:20.801187+00', 1, '2027-01-04 16:03:20.807193+00', 6, NULL),
	('01a2e170-e494-7276-8b65-b36eba3c549f', 'stock.claimed', '{"event_id":"01a2e170-e494-7276-8b65-b36eba3c549f","order_id":"01a2e170-e428-7436-8755-bc4e11fea5d6","user_id":"01a2e170-dca6-7413-9050-feee55076699","synthetic":false,"at":"2027-01-04T16:03:21.876602Z"}', '2027-01-04 16:03:21.874938+00', '2027-01-04 16:03:21.874938+00', 1, '2027-01-04 16:03:21.899141+00', 7, NULL),
	('01a2e170-e5b2-7408-afe2-cf4c1f8ea766', 'stock.claimed', '{"event_id":"01a2e170-e5b2-7408-afe2-cf4c1f8ea766","order_id":"01a2e170-e561-7037-b278-aa8ead4db4b6","user_id":"01a2e170-dca6-7413-9050-feee55076699","synthetic":false,"at":"2027-01-04T16:03:22.162872Z"}', '2027-01-04 16:03:22.161476+00', '2027-01-04 16:03:22.161476+00', 1, '2027-01-04 16:03:22.190645+00', 8, NULL);
INSERT INTO public.inventory_reservations VALUES
	('01a2e170-dfa7-7675-a237-30b8a500dfb2', 'released', '{01a2e170-dea5-7432-8379-10fbd9816f22}', '{0}', '{1}', '2027-01-04 16:18:20.621527+00', '2027-01-04 16:03:20.621527+00', '2027-01-04 16:03:20.746668+00'),
	('01a2e170-e02c-776d-9f9b-b56846cbb7e2', 'released', '{01a2e170-dea5-7432-8379-10fbd9816f22}', '{0}', '{1}', '2027-01-04 16:18:20.754193+00', '2027-01-04 16:03:20.754193+00', '2027-01-04 16:03:20.891826+00'),
	('01a2e170-e428-7436-8755-bc4e11fea5d6', 'claimed', '{01a2e170-dea5-7432-8379-10fbd9816f22}', '{0}', '{2}', '2027-01-04 16:18:21.79688+00', '2027-01-04 16:03:21.79688+00', '2027-01-04 16:03:21.874938+00'),
	('01a2e170-e561-7037-b278-aa8ead4db4b6', 'claimed', '{01a2e170-dea5-7432-8379-10fbd9816f22}', '{0}', '{2}', '2027-01-04 16:18:22.086823+00', '2027-01-04 16:03:22.086823+00', '2027-01-04 16:03:22.314667+00'),
	('01a2e170-e803-73ad-b2bc-48caa681d156', 'reserved', '{01a2e170-df32-764f-a1fe-f5c2a36cd696}', '{0}', '{1}', '2027-01-04 16:18:22.75832+00', '2027-01-04 16:03:22.75832+00', NULL);
INSERT INTO public.product_categories VALUES
	('kitchen', 'Kitchen', NULL);
INSERT INTO public.product_idempotency VALUES
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'product-tea', '\xb5ac7be5a0d6fa1b632e28d6bd4ee1dac4f9780f931ca26c0ccca209036ef6ae', '01a2e170-dea5-7432-8379-10fc4e81a100', 201, '/api/v1/products/01a2e170-dea5-7432-8379-10fbd9816f22', '{"id":"01a2e170-dea5-7432-8379-10fbd9816f22","status":"published","name":"Green tea","description":"From Kyōto","language":"en","categories":["kitchen"],"attributes":{"colour":"green"},"image_urls":[],"requires_shipping":true,"weight_grams":0,"price_minor":1250,"currency":"EUR","other_prices":{},"variants":[],"version":1}', '2027-01-04 16:03:20.358154+00'),
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'product-cup', '\x16b4af406009948ad5634a4f51e4db5c58f088f01461c530e7f7a4b9593458d1', '01a2e170-df15-70c7-b1ce-7f6567a6dae4', 201, '/api/v1/products/01a2e170-df15-70c7-b1ce-7f64103bb78b', '{"id":"01a2e170-df15-70c7-b1ce-7f64103bb78b","status":"unlisted","name":"Green cup","description":"From Kyōto","language":"en","categories":["kitchen"],"attributes":{"colour":"green"},"image_urls":[],"requires_shipping":true,"weight_grams":0,"price_minor":800,"currency":"EUR","other_prices":{},"variants":[],"version":1}', '2027-01-04 16:03:20.469659+00'),
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'product-pot', '\xbcd9ae7fe5f5ff80f89c03fcfabbbda7068b6e84f2cbe1fe51c5dc19c1aa16aa', '01a2e170-df32-764f-a1fe-f5c3f7f9f266', 201, '/api/v1/products/01a2e170-df32-764f-a1fe-f5c2a36cd696', '{"id":"01a2e170-df32-764f-a1fe-f5c2a36cd696","status":"published","name":"Green pot","description":"From Kyōto","language":"en","categories":["kitchen"],"attributes":{"colour":"green"},"image_urls":[],"requires_shipping":true,"weight_grams":0,"price_minor":3400,"currency":"EUR","other_prices":{},"variants":[],"version":1}', '2027-01-04 16:03:20.498412+00'),
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'product-sieve', '\x61535be1153023803b7203b617f195c8d87697949cca9a68201cdbd08cd455ea', '01a2e170-df48-73fd-a4d5-da221da339cf', 201, '/api/v1/products/01a2e170-df48-73fd-a4d5-da21aebd56eb', '{"id":"01a2e170-df48-73fd-a4d5-da21aebd56eb","status":"published","name":"Green sieve","description":"From Kyōto","language":"en","categories":["kitchen"],"attributes":{"colour":"green"},"image_urls":[],"requires_shipping":true,"weight_grams":0,"price_minor":300,"currency":"EUR","other_prices":{},"variants":[],"version":1}', '2027-01-04 16:03:20.520561+00'),
	('01a2e170-d914-74bc-aa57-fd00a64fa63c', 'product-apron', '\x90af22ba6b333cd48c2da7dd6c9539b7b93460f0e14d74946cbf91dfb60da977', '01a2e170-df71-744b-a527-600fc0602d21', 201, '/api/v1/products/01a2e170-df70-759f-a94e-41629f6eaeff', '{"id":"01a2e170-df70-759f-a94e-41629f6eaeff","status":"published","name":"Apron","description":"","language":"en","categories":[],"attributes":{},"image_urls":[],"requires_shipping":true,"weight_grams":0,"price_minor":1900,"currency":"EUR","other_prices":{},"variants":[{"id":"f1658f55-2723-824f-b245-b333325109df","options":{"size":"M"},"sku":"APRON-M","price_minor":1900,"other_prices":{}},{"id":"2034ea5c-dba7-85f0-85ad-315db766b985","options":{"size":"L"},"sku":"APRON-L","price_minor":1900,"other_prices":{}}],"version":1}', '2027-01-04 16:03:20.561897+00');
INSERT INTO public.product_items VALUES
	('01a2e170-dea5-7432-8379-10fbd9816f22', '01a2e170-dea5-7432-8379-10fbd9816f22', NULL),
	('01a2e170-df15-70c7-b1ce-7f64103bb78b', '01a2e170-df15-70c7-b1ce-7f64103bb78b', NULL),
	('01a2e170-df32-764f-a1fe-f5c2a36cd696', '01a2e170-df32-764f-a1fe-f5c2a36cd696', NULL),
	('2034ea5c-dba7-85f0-85ad-315db766b985', '01a2e170-df70-759f-a94e-41629f6eaeff', 'APRON-L'),
	('f1658f55-2723-824f-b245-b333325109df', '01a2e170-df70-759f-a94e-41629f6eaeff', 'APRON-M');
INSERT INTO public.product_markets VALUES
	('other', '{"tax_rate_ppm": 0, "shipping_methods": [{"code": "standard", "name": "Standard", "price_minor": 0}], "prices_include_tax": true}'),
	('DE', '{"tax_classes": {}, "tax_rate_ppm": 190000, "shipping_methods": [{"code": "parcel", "name": "Parcel", "currency": "EUR", "price_minor": 490}], "prices_include_tax": true}');
INSERT INTO public.product_migrations VALUES
	(1, 'product', '2027-01-04 16:03:18.015615+00', true, '\x001127102e53eae309ddd5b0bc5c9b3a1a6a0fa361113c0a3ed24953e6aba30172e659a4e6f3fa110dccd03a03c7e483', 17699470),
	(2, 'catalogue', '2027-01-04 16:03:18.033744+00', true, '\xdbe69e59773b3a28e1c1a963558081dd0d3fee507d0b092c634a4afe3ff32b3f6b6ed205ac3bad1807caf103d5e99c28', 20675881),
	(3, 'imports', '2027-01-04 16:03:18.054677+00', true, '\x6be57b292b9b108fc30d2dda80645e8c5dd2ba9600af61850969778ac7d420fffc73f16984d5b90adaf2a5fc266a5939', 4873923),
	(4, 'pictures', '2027-01-04 16:03:18.059989+00', true, '\x3206d6146f2cea5f200819e95fa0bb693285b1bc7d001da3890e76bc4ebf1d0e47d52c2a8f13abce1115661948625d69', 5640438),
	(5, 'stream', '2027-01-04 16:03:18.065978+00', true, '\x18750fd8c71e1544d42a1620d358a9bae27254c53e31cbabe8f8bf76dfbe9504a0adbae61890cec156f8961d63877bce', 1918211),
	(6, 'search', '2027-01-04 16:03:18.068128+00', true, '\xc6c526d9e65e85ea2dec9703dab1ca5c11627f6ce70681eea3109717b98b097aa0f54b5f3af097693e3e8de4024f1a73', 6795029);
INSERT INTO public.product_outbox VALUES
	('01a2e170-deb4-77f9-991d-d8b2dcc3478b', 'product.changed', '{"event_id":"01a2e170-deb4-77f9-991d-d8b2dcc3478b","product_id":"01a2e170-dea5-7432-8379-10fbd9816f22"}', '2027-01-04 16:03:20.35871+00', '2027-01-04 16:03:20.35871+00', 1, '2027-01-04 16:03:20.395746+00', 1, NULL),
	('01a2e170-df18-7497-8821-b56ff3206220', 'product.changed', '{"event_id":"01a2e170-df18-7497-8821-b56ff3206220","product_id":"01a2e170-df15-70c7-b1ce-7f64103bb78b"}', '2027-01-04 16:03:20.470035+00', '2027-01-04 16:03:20.470035+00', 1, '2027-01-04 16:03:20.488727+00', 2, NULL),
	('01a2e170-df38-772a-bbe2-0fddb8e20259', 'product.changed', '{"event_id":"01a2e170-df38-772a-bbe2-0fddb8e20259","product_id":"01a2e170-df32-764f-a1fe-f5c2a36cd696"}', '2027-01-04 16:03:20.499233+00', '2027-01-04 16:03:20.499233+00', 1, '2027-01-04 16:03:20.518706+00', 3, NULL),
	('01a2e170-df4d-7305-9438-a4bd32fabf2f', 'product.changed', '{"event_id":"01a2e170-df4d-7305-9438-a4bd32fabf2f","product_id":"01a2e170-df48-73fd-a4d5-da21aebd56eb"}', '2027-01-04 16:03:20.52148+00', '2027-01-04 16:03:20.52148+00', 1, '2027-01-04 16:03:20.544006+00', 4, NULL),
	('01a2e170-df5d-7369-8698-305d7a3a4520', 'product.changed', '{"event_id":"01a2e170-df5d-7369-8698-305d7a3a4520","product_id":"01a2e170-df48-73fd-a4d5-da21aebd56eb"}', '2027-01-04 16:03:20.538157+00', '2027-01-04 16:03:20.538157+00', 1, '2027-01-04 16:03:20.544006+00', 5, NULL),
	('01a2e170-df76-72b5-a053-f3935cb82321', 'product.changed', '{"event_id":"01a2e170-df76-72b5-a053-f3935cb82321","product_id":"01a2e170-df70-759f-a94e-41629f6eaeff"}', '2027-01-04 16:03:20.562164+00', '2027-01-04 16:03:20.562164+00', 1, '2027-01-04 16:03:20.572065+00', 6, NULL);
INSERT INTO public.product_revisions OVERRIDING SYSTEM VALUE VALUES
	(1, '01a2e170-dea5-7432-8379-10fbd9816f22', 1, '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:20.35871+00', '[{"to": "green", "field": "attributes.colour"}, {"to": "[\"kitchen\"]", "field": "categories"}, {"to": "EUR", "field": "currency"}, {"to": "From Kyōto", "field": "description"}, {"to": "01a2e170-dea5-7432-8379-10fbd9816f22", "field": "id"}, {"to": "en", "field": "language"}, {"to": "Green tea", "field": "name"}, {"to": "1250", "field": "price_minor"}, {"to": "true", "field": "requires_shipping"}, {"to": "published", "field": "status"}, {"to": "0", "field": "weight_grams"}]'),
	(2, '01a2e170-df15-70c7-b1ce-7f64103bb78b', 1, '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:20.470035+00', '[{"to": "green", "field": "attributes.colour"}, {"to": "[\"kitchen\"]", "field": "categories"}, {"to": "EUR", "field": "currency"}, {"to": "From Kyōto", "field": "description"}, {"to": "01a2e170-df15-70c7-b1ce-7f64103bb78b", "field": "id"}, {"to": "en", "field": "language"}, {"to": "Green cup", "field": "name"}, {"to": "800", "field": "price_minor"}, {"to": "true", "field": "requires_shipping"}, {"to": "unlisted", "field": "status"}, {"to": "0", "field": "weight_grams"}]'),
	(3, '01a2e170-df32-764f-a1fe-f5c2a36cd696', 1, '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:20.499233+00', '[{"to": "green", "field": "attributes.colour"}, {"to": "[\"kitchen\"]", "field": "categories"}, {"to": "EUR", "field": "currency"}, {"to": "From Kyōto", "field": "description"}, {"to": "01a2e170-df32-764f-a1fe-f5c2a36cd696", "field": "id"}, {"to": "en", "field": "language"}, {"to": "Green pot", "field": "name"}, {"to": "3400", "field": "price_minor"}, {"to": "true", "field": "requires_shipping"}, {"to": "published", "field": "status"}, {"to": "0", "field": "weight_grams"}]'),
	(4, '01a2e170-df48-73fd-a4d5-da21aebd56eb', 1, '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:20.52148+00', '[{"to": "green", "field": "attributes.colour"}, {"to": "[\"kitchen\"]", "field": "categories"}, {"to": "EUR", "field": "currency"}, {"to": "From Kyōto", "field": "description"}, {"to": "01a2e170-df48-73fd-a4d5-da21aebd56eb", "field": "id"}, {"to": "en", "field": "language"}, {"to": "Green sieve", "field": "name"}, {"to": "300", "field": "price_minor"}, {"to": "true", "field": "requires_shipping"}, {"to": "published", "field": "status"}, {"to": "0", "field": "weight_grams"}]'),
	(5, '01a2e170-df48-73fd-a4d5-da21aebd56eb', 2, '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:20.538157+00', '[{"from": "green", "field": "attributes.colour"}, {"from": "[\"kitchen\"]", "field": "categories"}, {"from": "EUR", "field": "currency"}, {"from": "From Kyōto", "field": "description"}, {"from": "01a2e170-df48-73fd-a4d5-da21aebd56eb", "field": "id"}, {"from": "en", "field": "language"}, {"from": "Green sieve", "field": "name"}, {"from": "300", "field": "price_minor"}, {"from": "true", "field": "requires_shipping"}, {"from": "published", "field": "status"}, {"from": "0", "field": "weight_grams"}]'),
	(6, '01a2e170-df70-759f-a94e-41629f6eaeff', 1, '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:20.562164+00', '[{"to": "EUR", "field": "currency"}, {"to": "", "field": "description"}, {"to": "01a2e170-df70-759f-a94e-41629f6eaeff", "field": "id"}, {"to": "en", "field": "language"}, {"to": "Apron", "field": "name"}, {"to": "1900", "field": "price_minor"}, {"to": "true", "field": "requires_shipping"}, {"to": "published", "field": "status"}, {"to": "2034ea5c-dba7-85f0-85ad-315db766b985", "field": "variants.2034ea5c-dba7-85f0-85ad-315db766b985.id"}, {"to": "L", "field": "variants.2034ea5c-dba7-85f0-85ad-315db766b985.options.size"}, {"to": "1900", "field": "variants.2034ea5c-dba7-85f0-85ad-315db766b985.price_minor"}, {"to": "APRON-L", "field": "variants.2034ea5c-dba7-85f0-85ad-315db766b985.sku"}, {"to": "f1658f55-2723-824f-b245-b333325109df", "field": "variants.f1658f55-2723-824f-b245-b333325109df.id"}, {"to": "M", "field": "variants.f1658f55-2723-824f-b245-b333325109df.options.size"}, {"to": "1900", "field": "variants.f1658f55-2723-824f-b245-b333325109df.price_minor"}, {"to": "APRON-M", "field": "variants.f1658f55-2723-824f-b245-b333325109df.sku"}, {"to": "0", "field": "weight_grams"}]');
INSERT INTO public.product_vouchers VALUES
	('WELCOME', '4317b1a3-af29-4692-8274-d3c44609ca4a', '{"max_uses": 5, "percent_off": 10, "free_shipping": false, "once_per_customer": false}');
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
	('01900000-0000-7000-8000-000000000001', 'Test order', 'Ordered by the operator only', NULL, '{}', 100, 'EUR', 2, '2027-01-04 16:03:18.015615+00', NULL, 'unlisted', 'en', '{}', '{}', NULL, true, NULL, 0, NULL, NULL, '{}', '[]', DEFAULT, DEFAULT, DEFAULT),
	('01a2e170-dea5-7432-8379-10fbd9816f22', 'Green tea', 'From Kyōto', NULL, '{"colour": "green"}', 1250, 'EUR', 1, '2027-01-04 16:03:20.35871+00', NULL, 'published', 'en', '{kitchen}', '{}', NULL, true, NULL, 0, NULL, NULL, '{}', '[]', DEFAULT, DEFAULT, DEFAULT),
	('01a2e170-df15-70c7-b1ce-7f64103bb78b', 'Green cup', 'From Kyōto', NULL, '{"colour": "green"}', 800, 'EUR', 1, '2027-01-04 16:03:20.470035+00', NULL, 'unlisted', 'en', '{kitchen}', '{}', NULL, true, NULL, 0, NULL, NULL, '{}', '[]', DEFAULT, DEFAULT, DEFAULT),
	('01a2e170-df32-764f-a1fe-f5c2a36cd696', 'Green pot', 'From Kyōto', NULL, '{"colour": "green"}', 3400, 'EUR', 1, '2027-01-04 16:03:20.499233+00', NULL, 'published', 'en', '{kitchen}', '{}', NULL, true, NULL, 0, NULL, NULL, '{}', '[]', DEFAULT, DEFAULT, DEFAULT),
	('01a2e170-df48-73fd-a4d5-da21aebd56eb', 'Green sieve', 'From Kyōto', NULL, '{"colour": "green"}', 300, 'EUR', 2, '2027-01-04 16:03:20.52148+00', '2027-01-04 16:03:20.538157+00', 'withdrawn', 'en', '{kitchen}', '{}', NULL, true, NULL, 0, NULL, NULL, '{}', '[]', DEFAULT, DEFAULT, DEFAULT),
	('01a2e170-df70-759f-a94e-41629f6eaeff', 'Apron', '', NULL, '{}', 1900, 'EUR', 1, '2027-01-04 16:03:20.562164+00', NULL, 'published', 'en', '{}', '{}', NULL, true, NULL, 0, NULL, NULL, '{}', '[{"id": "f1658f55-2723-824f-b245-b333325109df", "sku": "APRON-M", "options": {"size": "M"}, "price_minor": 1900, "other_prices": {}}, {"id": "2034ea5c-dba7-85f0-85ad-315db766b985", "sku": "APRON-L", "options": {"size": "L"}, "price_minor": 1900, "other_prices": {}}]', DEFAULT, DEFAULT, DEFAULT);
INSERT INTO public.recommendation_best_sellers VALUES
	('01a2e170-dea5-7432-8379-10fbd9816f22', 6);
INSERT INTO public.recommendation_former_users VALUES
	('01a2e170-dd50-72d5-a81b-4ed807b2ee39', NULL);
INSERT INTO public.recommendation_inbox VALUES
	('analytics.work/registered', '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:20.395261+00'),
	('analytics.work/registered', '01a2e170-dca6-7413-9050-feee55076699', '2027-01-04 16:03:20.395261+00'),
	('analytics.work/registered', '01a2e170-dd1d-77c0-b160-c0a72ef62503', '2027-01-04 16:03:20.395261+00'),
	('analytics.work/registered', '01a2e170-dd50-72d5-a81b-4ed807b2ee39', '2027-01-04 16:03:20.395261+00'),
	('analytics.work/placed', '01a2e170-dfa7-7675-a237-30b8a500dfb2', '2027-01-04 16:03:21.167165+00'),
	('analytics.work/placed', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', '2027-01-04 16:03:21.167165+00'),
	('analytics.work/confirmed', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', '2027-01-04 16:03:21.167165+00'),
	('analytics.work/cancelled', '01a2e170-dfa7-7675-a237-30b8a500dfb2', '2027-01-04 16:03:21.167165+00'),
	('analytics.work/cancelled', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', '2027-01-04 16:03:21.167165+00'),
	('recommendation.work', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', '2027-01-04 16:03:21.363455+00'),
	('analytics.work/placed', '01a2e170-e428-7436-8755-bc4e11fea5d6', '2027-01-04 16:03:22.200363+00'),
	('analytics.work/placed', '01a2e170-e561-7037-b278-aa8ead4db4b6', '2027-01-04 16:03:22.200363+00'),
	('analytics.work/confirmed', '01a2e170-e428-7436-8755-bc4e11fea5d6', '2027-01-04 16:03:22.200363+00'),
	('analytics.work', '01a2e170-e3c2-7034-abc3-56c2be07b55f', '2027-01-04 16:03:22.200363+00'),
	('analytics.work', '01a2e170-e52f-77bf-8e12-24a20f62f17c', '2027-01-04 16:03:22.200363+00'),
	('recommendation.work', '01a2e170-e428-7436-8755-bc4e11fea5d6', '2027-01-04 16:03:22.478194+00'),
	('recommendation.work', '01a2e170-e561-7037-b278-aa8ead4db4b6', '2027-01-04 16:03:22.478194+00'),
	('analytics.work/confirmed', '01a2e170-e561-7037-b278-aa8ead4db4b6', '2027-01-04 16:03:22.692001+00'),
	('analytics.work', '01a2e170-e68f-759b-8c74-c449ffe634d7', '2027-01-04 16:03:22.692001+00');
INSERT INTO public.recommendation_items VALUES
	('01a2e170-dea5-7432-8379-10fbd9816f22', 3);
INSERT INTO public.recommendation_migrations VALUES
	(1, 'recommendation', '2027-01-04 16:03:18.420641+00', true, '\x1caba4cc32ad8ff140b079cb64be6e10b6687663772d86cc220e564d9aa6a9b42114cf8b9b2aacca2d9f9cac10c2be5a', 6909714),
	(2, 'best sellers', '2027-01-04 16:03:18.427928+00', true, '\x70798b885c957c2cf32f1771885ab6864a8003dd761b6a493570c64a6644c33c4300473dc28482c933c871f3ddcf8a0a', 2687991),
	(3, 'refunds', '2027-01-04 16:03:18.430791+00', true, '\x7a6205149836afc13bb046305c34a60f7da55b8a8ccb333ed17fcbb50a41e67a623c12c08b86997a34ec77578e59b1e1', 531255),
	(4, 'stream', '2027-01-04 16:03:18.431484+00', true, '\x8fc787af7659806a572b50f4df6691bc6fe41a8e2cc713ae80b3bdafce55b886d5458c34792a855334c2218fd3d67f8f', 9246097);
INSERT INTO public.recommendation_recent VALUES
	('01a2e170-dca6-7413-9050-feee55076699', '01a2e170-dea5-7432-8379-10fbd9816f22', '2027-01-04 16:03:22.081+00');
INSERT INTO public.recommendation_sales VALUES
	('2027-01-04', '01a2e170-dea5-7432-8379-10fbd9816f22', 6);
INSERT INTO public.recommendation_training VALUES
	(true, '2027-01-04 16:03:18.431484+00', 0, NULL, '2027-01-04 16:03:18.431484+00', NULL, NULL, 0, NULL);
INSERT INTO public.stock_balances_cursor VALUES
	(true, 0, 0, '822');
INSERT INTO public.stock_changes VALUES
	('01a2e170-deba-7380-9140-340a3b725591', '01a2e170-dea5-7432-8379-10fbd9816f22', 'restocked', 20, NULL, '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:20.455613+00'),
	('01a2e170-df1e-7766-bc73-2038a7f37e53', '01a2e170-df15-70c7-b1ce-7f64103bb78b', 'restocked', 20, NULL, '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:20.480556+00'),
	('01a2e170-df3f-74b1-89b5-aa7879fd74d2', '01a2e170-df32-764f-a1fe-f5c2a36cd696', 'restocked', 20, NULL, '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:20.512182+00'),
	('01a2e170-df51-7601-b37d-1895c07645dd', '01a2e170-df48-73fd-a4d5-da21aebd56eb', 'restocked', 20, NULL, '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:20.530261+00'),
	('01a2e170-df5f-74f6-bd25-2e52600b0c4c', '01a2e170-dea5-7432-8379-10fbd9816f22', 'adjusted', -1, 'Damaged', '01a2e170-d914-74bc-aa57-fd00a64fa63c', '2027-01-04 16:03:20.545613+00');
INSERT INTO public.stock_movements_2027_01 VALUES
	(6, '01a2e170-dea5-7432-8379-10fbd9816f22', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', 'claimed', -1, '2027-01-04 16:03:20.801187+00'),
	(7, '01a2e170-dea5-7432-8379-10fbd9816f22', '01a2e170-e02c-776d-9f9b-b56846cbb7e2', 'returned', 1, '2027-01-04 16:03:20.891826+00'),
	(8, '01a2e170-dea5-7432-8379-10fbd9816f22', '01a2e170-e428-7436-8755-bc4e11fea5d6', 'claimed', -2, '2027-01-04 16:03:21.874938+00'),
	(9, '01a2e170-dea5-7432-8379-10fbd9816f22', '01a2e170-e561-7037-b278-aa8ead4db4b6', 'claimed', -3, '2027-01-04 16:03:22.161476+00'),
	(10, '01a2e170-dea5-7432-8379-10fbd9816f22', '01a2e170-e561-7037-b278-aa8ead4db4b6', 'returned', 1, '2027-01-04 16:03:22.314667+00');
INSERT INTO public.stock_movements_of_merchants VALUES
	(1, '01a2e170-dea5-7432-8379-10fbd9816f22', NULL, 'restocked', 20, '2027-01-04 16:03:20.455613+00'),
	(2, '01a2e170-df15-70c7-b1ce-7f64103bb78b', NULL, 'restocked', 20, '2027-01-04 16:03:20.480556+00'),
	(3, '01a2e170-df32-764f-a1fe-f5c2a36cd696', NULL, 'restocked', 20, '2027-01-04 16:03:20.512182+00'),
	(4, '01a2e170-df48-73fd-a4d5-da21aebd56eb', NULL, 'restocked', 20, '2027-01-04 16:03:20.530261+00'),
	(5, '01a2e170-dea5-7432-8379-10fbd9816f22', NULL, 'adjusted', -1, '2027-01-04 16:03:20.545613+00');
INSERT INTO public.stock_slots VALUES
	('01a2e170-df15-70c7-b1ce-7f64103bb78b', 0, 20, 0),
	('01a2e170-df48-73fd-a4d5-da21aebd56eb', 0, 20, 0),
	('01a2e170-dea5-7432-8379-10fbd9816f22', 0, 15, 0),
	('01a2e170-df32-764f-a1fe-f5c2a36cd696', 0, 20, 1);
SELECT pg_catalog.setval('public.inventory_outbox_position', 8, true);
SELECT pg_catalog.setval('public.product_outbox_position', 6, true);
SELECT pg_catalog.setval('public.product_revisions_id_seq', 6, true);
SELECT pg_catalog.setval('public.stock_movements_id_seq', 10, true);
ALTER TABLE ONLY public.analytics_clicks
    ADD CONSTRAINT analytics_clicks_pkey PRIMARY KEY (hour, kind, reason);
ALTER TABLE ONLY public.analytics_cohorts
    ADD CONSTRAINT analytics_cohorts_pkey PRIMARY KEY (first_month, month);
ALTER TABLE ONLY public.analytics_customers
    ADD CONSTRAINT analytics_customers_pkey PRIMARY KEY (user_id);
ALTER TABLE ONLY public.analytics_funnel
    ADD CONSTRAINT analytics_funnel_pkey PRIMARY KEY (hour, step, reason);
ALTER TABLE ONLY public.analytics_refunds
    ADD CONSTRAINT analytics_refunds_pkey PRIMARY KEY (order_id);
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
ALTER TABLE ONLY public.product_offsets
    ADD CONSTRAINT product_offsets_pkey PRIMARY KEY (consumer, topic, partition);
ALTER TABLE ONLY public.product_outbox
    ADD CONSTRAINT product_outbox_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.product_past_prices
    ADD CONSTRAINT product_past_prices_pkey PRIMARY KEY (id, currency, price_minor);
ALTER TABLE ONLY public.product_picture_uses
    ADD CONSTRAINT product_picture_uses_pkey PRIMARY KEY (name, product_id);
ALTER TABLE ONLY public.product_pictures
    ADD CONSTRAINT product_pictures_pkey PRIMARY KEY (name);
ALTER TABLE ONLY public.product_revisions
    ADD CONSTRAINT product_revisions_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.product_search_index
    ADD CONSTRAINT product_search_index_pkey PRIMARY KEY (single);
ALTER TABLE ONLY public.product_search_pending
    ADD CONSTRAINT product_search_pending_pkey PRIMARY KEY (product_id, is_edit);
ALTER TABLE ONLY public.product_set_aside
    ADD CONSTRAINT product_set_aside_pkey PRIMARY KEY (consumer, topic, partition, at_offset);
ALTER TABLE ONLY public.product_synonyms
    ADD CONSTRAINT product_synonyms_pkey PRIMARY KEY (place);
ALTER TABLE ONLY public.product_uploads
    ADD CONSTRAINT product_uploads_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.product_vouchers
    ADD CONSTRAINT product_vouchers_pkey PRIMARY KEY (code);
ALTER TABLE ONLY public.product_words
    ADD CONSTRAINT product_words_pkey PRIMARY KEY (word, language);
ALTER TABLE ONLY public.products
    ADD CONSTRAINT products_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.recommendation_best_sellers
    ADD CONSTRAINT recommendation_best_sellers_pkey PRIMARY KEY (product_id);
ALTER TABLE ONLY public.recommendation_former_users
    ADD CONSTRAINT recommendation_former_users_pkey PRIMARY KEY (user_id);
ALTER TABLE ONLY public.recommendation_inbox
    ADD CONSTRAINT recommendation_inbox_pkey PRIMARY KEY (consumer, event_id);
ALTER TABLE ONLY public.recommendation_items
    ADD CONSTRAINT recommendation_items_pkey PRIMARY KEY (product_id);
ALTER TABLE ONLY public.recommendation_migrations
    ADD CONSTRAINT recommendation_migrations_pkey PRIMARY KEY (version);
ALTER TABLE ONLY public.recommendation_neighbours
    ADD CONSTRAINT recommendation_neighbours_pkey PRIMARY KEY (run, product_id);
ALTER TABLE ONLY public.recommendation_offsets
    ADD CONSTRAINT recommendation_offsets_pkey PRIMARY KEY (consumer, topic, partition);
ALTER TABLE ONLY public.recommendation_pairs
    ADD CONSTRAINT recommendation_pairs_pkey PRIMARY KEY (product_id, other_id);
ALTER TABLE ONLY public.recommendation_recent
    ADD CONSTRAINT recommendation_recent_pkey PRIMARY KEY (user_id, product_id);
ALTER TABLE ONLY public.recommendation_sales
    ADD CONSTRAINT recommendation_sales_pkey PRIMARY KEY (day, product_id);
ALTER TABLE ONLY public.recommendation_set_aside
    ADD CONSTRAINT recommendation_set_aside_pkey PRIMARY KEY (consumer, topic, partition, at_offset);
ALTER TABLE ONLY public.recommendation_training
    ADD CONSTRAINT recommendation_training_pkey PRIMARY KEY (one);
ALTER TABLE ONLY public.recommendation_viewed
    ADD CONSTRAINT recommendation_viewed_pkey PRIMARY KEY (user_id, product_id);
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
CREATE INDEX inventory_outbox_unstreamed ON public.inventory_outbox USING btree ("position", id) WHERE (stream_offset IS NULL);
CREATE INDEX inventory_reservations_due ON public.inventory_reservations USING btree (expires_at) WHERE (state = 'reserved'::text);
CREATE INDEX inventory_reservations_ended ON public.inventory_reservations USING btree (settled_at) WHERE ((state <> 'reserved'::text) AND (state <> 'claimed'::text));
CREATE INDEX inventory_reservations_sold ON public.inventory_reservations USING btree (settled_at) WHERE (state = 'claimed'::text);
CREATE INDEX product_idempotency_age ON public.product_idempotency USING btree (created_at);
CREATE INDEX product_imports_running ON public.product_imports USING btree (id) WHERE (remaining > 0);
CREATE INDEX product_inbox_age ON public.product_inbox USING btree (handled_at);
CREATE INDEX product_items_of_product ON public.product_items USING btree (product_id);
CREATE INDEX product_outbox_done ON public.product_outbox USING btree (published_at) WHERE (published_at IS NOT NULL);
CREATE INDEX product_outbox_due ON public.product_outbox USING btree (id) WHERE (published_at IS NULL);
CREATE INDEX product_outbox_unstreamed ON public.product_outbox USING btree ("position", id) WHERE (stream_offset IS NULL);
CREATE INDEX product_pictures_released ON public.product_pictures USING btree (released_at) WHERE (released_at IS NOT NULL);
CREATE INDEX product_revisions_of_product ON public.product_revisions USING btree (product_id, id);
CREATE INDEX product_search_pending_due ON public.product_search_pending USING btree (due_at);
CREATE INDEX product_search_pending_edits ON public.product_search_pending USING btree (due_at) WHERE is_edit;
CREATE INDEX product_uploads_age ON public.product_uploads USING btree (created_at);
CREATE INDEX product_uploads_due ON public.product_uploads USING btree (due_at) WHERE (status = 'processing'::text);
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
CREATE INDEX recommendation_viewed_age ON public.recommendation_viewed USING btree (viewed_at);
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
CREATE TRIGGER products_changed_pictures AFTER UPDATE ON public.products FOR EACH ROW WHEN (((old.image_urls IS DISTINCT FROM new.image_urls) OR (old.deleted_at IS DISTINCT FROM new.deleted_at))) EXECUTE FUNCTION public.product_note_pictures();
CREATE TRIGGER products_got_pictures AFTER INSERT ON public.products FOR EACH ROW WHEN ((new.image_urls <> '{}'::text[])) EXECUTE FUNCTION public.product_note_pictures();
CREATE TRIGGER products_inserted AFTER INSERT ON public.products REFERENCING NEW TABLE AS written FOR EACH STATEMENT EXECUTE FUNCTION public.product_learn_words();
CREATE TRIGGER products_inserted_for_search AFTER INSERT ON public.products REFERENCING NEW TABLE AS written FOR EACH STATEMENT EXECUTE FUNCTION public.product_note_edits();
CREATE TRIGGER products_updated AFTER UPDATE ON public.products REFERENCING NEW TABLE AS written FOR EACH STATEMENT EXECUTE FUNCTION public.product_learn_words();
CREATE TRIGGER products_updated_for_search AFTER UPDATE ON public.products REFERENCING NEW TABLE AS written FOR EACH STATEMENT EXECUTE FUNCTION public.product_note_edits();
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
