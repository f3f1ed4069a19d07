-- The transfer into the database `analytics`. Both databases get these objects, and the transfer creates the triggers that use
-- them. See docs/decisions/analytics-database.md.

-- In `catalog`, this table has one row once the transfer has begun.
create table recommendation_transfer (
    single boolean primary key default true check (single),
    -- The first pass copies, and each later one verifies.
    pass integer not null default 1,
    percent integer not null default 0,
    -- The last step that was committed here, and the step of `analytics` on which it was based.
    step uuid,
    previous_step uuid,
    -- The entries of the log that the last step has applied. The next step deletes them if `analytics` has committed that step.
    applied bigint[] not null default '{}',
    is_frozen boolean not null default false,
    begun_at timestamptz not null default now(),
    finished_at timestamptz,
    emptied_at timestamptz
);

-- In `catalog`, the primary keys of the rows that have changed during the transfer.
create table recommendation_transfer_log (
    id bigint generated always as identity primary key,
    relation text not null,
    key jsonb not null
);

-- In `analytics`, this table has one row, which changes in the same transaction as the copied rows.
create table recommendation_transfer_copy (
    single boolean primary key default true check (single),
    step uuid not null,
    pass integer not null,
    -- The table that is being read, or null after the last pass, and the last key that was read.
    relation text,
    position jsonb,
    -- The rows that this pass has read, of how many. The total of the first pass is an estimate.
    checked bigint not null,
    total bigint not null,
    -- Whether this pass has found a difference that the log does not explain.
    has_differed boolean not null,
    -- From then on, the service uses this database.
    is_open boolean not null
);

-- In `analytics`, the products whose row in the catalogue's mirror of `recommendation_best_sellers` is out of date.
create table recommendation_mirror_changes (
    id bigint generated always as identity primary key,
    product_id uuid not null
);

-- Whether a statement may change a table that is closed to the service. An in-place restore renews the entries of every inbox.
-- The triggers below do nothing in the schemas that such a restore leaves behind, where accounts are still erased.
create function recommendation_is_exempt(table_name name, operation text) returns boolean
language sql stable as $$
    select (table_name = 'recommendation_inbox' and operation = 'UPDATE')
        or current_setting('application_name') = 'shop-migration'
        or current_setting('shop.analytics_transfer', true) is not distinct from 'on'
$$;

-- Every writer shares a lock, which the transaction that freezes the tables takes alone.
create function recommendation_refuse_when_frozen() returns trigger language plpgsql set search_path = public as $$
declare
    has_lock boolean := pg_try_advisory_xact_lock_shared(hashtextextended('recommendation_freeze', 0));
begin
    if tg_table_schema <> 'public' or (has_lock and recommendation_is_exempt(tg_table_name, tg_op)) then
        return null;
    end if;
    if not has_lock or tg_op = 'TRUNCATE' or exists (select from recommendation_transfer where is_frozen) then
        raise lock_not_available using message = 'recommendations and analytics are being switched to the database analytics, or are stored there';
    end if;
    return null;
end $$;

create function recommendation_refuse_until_open() returns trigger language plpgsql set search_path = public as $$
begin
    if tg_table_schema <> 'public' or exists (select from recommendation_transfer_copy where is_open) then
        return null;
    end if;
    if not recommendation_is_exempt(tg_table_name, tg_op) then
        raise lock_not_available using message = 'the transfer into the database analytics has not completed';
    end if;
    return null;
end $$;

-- The arguments are the columns of the primary key.
create function recommendation_log_change() returns trigger language plpgsql set search_path = public as $$
begin
    if tg_table_schema = 'public' then
        insert into recommendation_transfer_log (relation, key)
        select distinct tg_table_name, (select jsonb_object_agg(name, image -> name) from unnest(tg_argv) as name)
        from unnest(array[to_jsonb(old), to_jsonb(new)]) as image
        where image is not null and exists (select from recommendation_transfer where finished_at is null);
    end if;
    return null;
end $$;

-- What the search ranking of the product service makes of a quantity.
create function recommendation_sales_level(quantity bigint) returns double precision language sql immutable as $$
    select floor(ln(1.5::float8 + greatest(0, quantity)) / ln(2::float8))
$$;

-- The catalogue's own rows are exact until the switch, so copied sales need not be mirrored.
create function recommendation_queue_for_mirror() returns trigger language plpgsql set search_path = public as $$
begin
    if tg_table_schema = 'public' and current_setting('shop.analytics_transfer', true) is distinct from 'on' then
        if recommendation_sales_level(old.quantity) <> recommendation_sales_level(new.quantity) then
            insert into recommendation_mirror_changes (product_id) values (coalesce(new.product_id, old.product_id));
        end if;
    end if;
    return null;
end $$;
