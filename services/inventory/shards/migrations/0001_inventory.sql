-- A shard of the database `inventory`. Every row that belongs to a product has its ID, by which resharding places it.
-- The tables have the names of those in `catalog`. See docs/decisions/stock-database.md.

create table stock_slots (
    product_id uuid not null,
    slot smallint not null check (slot between 0 and 15),
    on_hand integer not null check (on_hand >= 0),
    reserved integer not null default 0 check (reserved >= 0),
    primary key (product_id, slot),
    constraint stock_slots_never_oversold check (reserved <= on_hand)
) with (fillfactor = 50, autovacuum_vacuum_scale_factor = 0.05);

-- One row for each line of an order. `products` repeats `product_id` for each slot from which the line has units.
create table inventory_reservations (
    order_id uuid not null,
    product_id uuid not null,
    state text not null check (state in ('reserved', 'claimed', 'released', 'expired', 'rejected', 'tombstone')),
    products uuid[] not null default '{}',
    slots smallint[] not null default '{}',
    quantities integer[] not null default '{}',
    expires_at timestamptz not null,
    created_at timestamptz not null default now(),
    settled_at timestamptz,
    primary key (order_id, product_id),
    check (cardinality(products) = cardinality(slots) and cardinality(products) = cardinality(quantities)),
    check (product_id = all (products) and 0 < all (quantities))
);

create index inventory_reservations_due on inventory_reservations (expires_at) where state = 'reserved';
create index inventory_reservations_sold on inventory_reservations (settled_at) where state = 'claimed';
create index inventory_reservations_ended on inventory_reservations (settled_at) where state <> 'reserved' and state <> 'claimed';

-- Reserves all of an order's lines in this shard, or none. The outcomes are those of the function in `catalog`, except that
-- an order which already has a line here is `contended`, so that the caller decides each line by itself.
create function inventory_reserve(
    the_order uuid, wanted uuid[], amounts integer[], hold_seconds double precision,
    out outcome text, out expires_at timestamptz, out state text,
    out products uuid[], out slots smallint[], out quantities integer[], out short integer[])
set plan_cache_mode = force_generic_plan
language plpgsql as $$
declare
    found_slot smallint;
    contended boolean := false;
begin
    outcome := 'contended';
    if exists (select from inventory_reservations r where r.order_id = the_order) then return; end if;

    slots := '{}';
    short := '{}';
    for i in 1 .. cardinality(wanted) loop
        found_slot := null;
        if not contended and cardinality(short) = 0 then
            select s.slot into found_slot from stock_slots s
                where s.product_id = wanted[i] and s.on_hand - s.reserved >= amounts[i]
                order by (s.slot + pg_backend_pid()) % 16 limit 1 for update skip locked;
        end if;
        if found_slot is not null then
            slots := slots || found_slot;
        elsif amounts[i] > (select coalesce(sum(s.on_hand - s.reserved), 0) from stock_slots s where s.product_id = wanted[i]) then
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
    expires_at := now() + make_interval(secs => hold_seconds);

    update stock_slots s set reserved = s.reserved + taken.quantity
        from unnest(wanted, inventory_reserve.slots, amounts) as taken (product_id, slot, quantity)
        where s.product_id = taken.product_id and s.slot = taken.slot;
    insert into inventory_reservations (order_id, product_id, state, products, slots, quantities, expires_at)
        select the_order, taken.product_id, 'reserved', array[taken.product_id], array[taken.slot], array[taken.quantity],
            inventory_reserve.expires_at
        from unnest(wanted, inventory_reserve.slots, amounts) as taken (product_id, slot, quantity) order by taken.product_id;
end $$;

-- The ledger. IDs below 2^50 were copied from `catalog`. An ID is unique only with its product, because shards can be merged.
create table stock_movements (
    id bigint generated always as identity (start with 1125899906842624),
    product_id uuid not null,
    order_id uuid,
    kind text not null check (kind in ('seeded', 'restocked', 'adjusted', 'claimed', 'returned')),
    quantity integer not null check (quantity <> 0),
    created_at timestamptz not null default now(),
    constraint stock_movements_of_orders check ((order_id is not null) = (kind in ('claimed', 'returned'))),
    constraint stock_movements_sign check (kind = 'adjusted' or (quantity < 0) = (kind = 'claimed'))
) partition by list (kind);

create table stock_movements_of_merchants partition of stock_movements for values in ('seeded', 'restocked', 'adjusted');
create table stock_movements_of_orders partition of stock_movements for values in ('claimed', 'returned')
    partition by range (order_id);
create table stock_movements_other_months partition of stock_movements_of_orders default;

create unique index stock_movements_of_order on stock_movements (order_id, product_id, kind, (case when kind = 'returned' then id else 0 end))
    where order_id is not null;
create index stock_movements_in_order on stock_movements (id);

create function stock_movements_append_only() returns trigger language plpgsql as $$
begin
    raise exception '% is append-only', tg_table_name;
end $$;

create trigger stock_movements_append_only before update or delete on stock_movements
    for each row execute function stock_movements_append_only();

-- Adds what a partition does not inherit. The key cannot be the parent's, because `order_id` can be null.
create function complete_stock_movement_partition(part text) returns void language plpgsql as $$
begin
    execute format('alter table %I add primary key (product_id, id)', part);
    execute format('create trigger stock_movements_kept before truncate on %I execute function stock_movements_append_only()', part);
end $$;

select complete_stock_movement_partition('stock_movements_of_merchants'), complete_stock_movement_partition('stock_movements_other_months');

-- Creates what is missing from the month of `since` until three months from now. Blocks no writer.
create function create_stock_movement_partitions(since timestamptz) returns void
set timezone = 'utc' set lock_timeout = '500ms'
language plpgsql as $$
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
        continue when exists (select from stock_movements_other_months where order_id >= ids[1] and order_id < ids[2]);
        execute format('create table %I (like stock_movements including defaults including constraints)', child);
        perform complete_stock_movement_partition(child);
        execute format('alter table stock_movements_of_orders attach partition %I for values from (%L) to (%L)',
            child, ids[1], ids[2]);
    end loop;
end $$;

-- The sum of a product's movements up to its own `added_through`. With the later ones, that is what is on hand.
create table stock_balances (
    product_id uuid primary key,
    quantity bigint not null,
    added_through bigint not null
) with (fillfactor = 80);

-- Only tells which products to bring up to date next, so a shard may take the row of any other shard in a move.
create table stock_balances_cursor (
    single boolean primary key default true check (single),
    added_through bigint not null default 0,
    seen_through bigint not null default 0,
    seen_by xid8 not null default '0'
);

insert into stock_balances_cursor default values;

-- Brings the products of the next `most` movements up to date, and returns whether more are ready. No movement up to
-- `seen_through` is to come once the transaction `seen_by` and all before it have ended.
create function advance_stock_balances(most bigint) returns boolean
set plan_cache_mode = force_custom_plan
language plpgsql as $$
declare
    -- Before this transaction has its ID.
    newest bigint := (select max(id) from stock_movements);
    at stock_balances_cursor;
    through bigint;
begin
    select * into at from stock_balances_cursor for update skip locked;
    if not found or at.seen_by between pg_snapshot_xmin(pg_current_snapshot()) and pg_current_xact_id() then
        return false;
    end if;
    through := least(at.seen_through, (select id from stock_movements where id > at.added_through order by id offset most - 1 limit 1));
    insert into stock_balances as known
        select changed.product_id, later.quantity, through
        from (select distinct product_id from stock_movements where id > at.added_through and id <= through) as changed,
        lateral (select sum(m.quantity) as quantity from stock_movements m where m.product_id = changed.product_id and m.id <= through
            and m.id > coalesce((select b.added_through from stock_balances b where b.product_id = changed.product_id), 0)) as later
        where later.quantity is not null
        on conflict (product_id) do update set quantity = known.quantity + excluded.quantity, added_through = excluded.added_through;
    update stock_balances_cursor set added_through = through;
    if through < at.seen_through then
        return true;
    end if;
    update stock_balances_cursor set seen_through = greatest(newest, through), seen_by = pg_current_xact_id();
    return false;
end $$;

create table stock_changes (
    id uuid primary key,
    product_id uuid not null,
    kind text not null check (kind in ('seeded', 'restocked', 'adjusted')),
    quantity integer not null check (quantity <> 0),
    reason text,
    actor uuid not null,
    created_at timestamptz not null default now(),
    is_count boolean not null default false
);

create index stock_changes_of_product on stock_changes (product_id, created_at);

create table stock_counts (
    product_id uuid primary key,
    count_id uuid not null
);

-- Products that may have sold out or come back, until the catalogue has been told. Rows are only inserted and deleted, so
-- two checkouts never wait for each other here.
create table stock_availability_changes (
    id uuid primary key default gen_random_uuid(),
    product_id uuid not null,
    created_at timestamptz not null default now()
);

create index stock_availability_changes_age on stock_availability_changes (created_at);

create function note_availability_change() returns trigger language plpgsql as $$
begin
    insert into stock_availability_changes (product_id) values (new.product_id);
    return null;
end $$;

create trigger stock_added after insert on stock_slots
    for each row when (new.slot = 0) execute function note_availability_change();
create trigger stock_emptied_or_refilled after update on stock_slots
    for each row when ((old.on_hand > old.reserved) <> (new.on_hand > new.reserved)) execute function note_availability_change();

create table inventory_outbox (
    id uuid primary key,
    kind text not null,
    payload text not null,
    created_at timestamptz not null default now(),
    retry_at timestamptz not null default now(),
    attempts integer not null default 0,
    published_at timestamptz,
    position bigserial,
    stream_offset bigint
);

create index inventory_outbox_due on inventory_outbox (id) where published_at is null;
create index inventory_outbox_done on inventory_outbox (published_at) where published_at is not null;
create index inventory_outbox_unstreamed on inventory_outbox (position, id) where stream_offset is null;

-- An entry says that the reply to an event has been written, which stays true in whichever shard a move puts it.
create table inventory_inbox (
    consumer text not null,
    event_id uuid not null,
    handled_at timestamptz not null default now(),
    primary key (consumer, event_id)
);

create index inventory_inbox_age on inventory_inbox (handled_at);

-- `owner` is the product, and `key` begins with the ID of the staff member.
create table inventory_idempotency (
    owner uuid not null,
    key text not null,
    fingerprint bytea not null,
    token uuid not null,
    status integer,
    location text,
    body text,
    created_at timestamptz not null default now(),
    primary key (owner, key)
);

create index inventory_idempotency_age on inventory_idempotency (created_at);
