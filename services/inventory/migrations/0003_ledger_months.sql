-- The ledger gets a partition for each month of orders, and a balance for each product. See docs/at-size.md.

alter table stock_movements rename to stock_movements_before;
alter sequence stock_movements_id_seq rename to stock_movements_before_id_seq;
drop index stock_movements_of_order, stock_movements_of_product;

create table stock_movements (like stock_movements_before including defaults including constraints including identity)
    partition by list (kind);
create table stock_movements_of_merchants partition of stock_movements for values in ('seeded', 'restocked', 'adjusted');
-- By the order's id, which begins with its time, so that the unique index holds across months.
create table stock_movements_of_orders partition of stock_movements for values in ('claimed', 'returned')
    partition by range (order_id);
-- So that no sale fails for want of its month.
create table stock_movements_other_months partition of stock_movements_of_orders default;

-- Only triggers for each row are passed on to partitions.
create trigger stock_movements_append_only before update or delete on stock_movements
    for each row execute function stock_movements_append_only();

create function forbid_truncating_movements(part text) returns void language plpgsql as $$
begin
    execute format('create trigger stock_movements_kept before truncate on %I execute function stock_movements_append_only()', part);
end $$;

select forbid_truncating_movements('stock_movements_of_merchants'), forbid_truncating_movements('stock_movements_other_months');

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
        -- A month that has begun without its partition stays where it is.
        continue when exists (select from stock_movements_other_months where order_id >= ids[1] and order_id < ids[2]);
        execute format('create table %I (like stock_movements including defaults including constraints)', child);
        execute format('alter table stock_movements_of_orders attach partition %I for values from (%L) to (%L)',
            child, ids[1], ids[2]);
        perform forbid_truncating_movements(child);
    end loop;
end $$;

select create_stock_movement_partitions(coalesce(min(created_at), now()) - interval '1 month') from stock_movements_before;
insert into stock_movements overriding system value select * from stock_movements_before;
select setval(pg_get_serial_sequence('stock_movements', 'id'), max(id)) from stock_movements_before;
drop table stock_movements_before;

create unique index stock_movements_of_order on stock_movements (order_id, product_id, kind) where order_id is not null;
create index stock_movements_of_product on stock_movements (product_id, id);
create index stock_movements_in_order on stock_movements (id);

-- The sum of each product's movements up to `added_through`. With the later ones, that is what is on hand.
create table stock_balances (
    product_id uuid primary key,
    quantity bigint not null
) with (fillfactor = 80);

create table stock_balances_cursor (
    single boolean primary key default true check (single),
    added_through bigint not null default 0,
    -- Movements do not commit in the order of their ids. None up to `seen_through` is to come once the transaction `seen_by` and
    -- all before it have ended: a writer has locked a row, and so has its transaction id, before its movement gets an id.
    seen_through bigint not null default 0,
    seen_by xid8 not null default '0'
);

insert into stock_balances_cursor default values;

-- Adds up to `most` movements to the balances, and returns whether more are ready. Call it in a transaction of its own.
create function advance_stock_balances(most bigint) returns boolean
set plan_cache_mode = force_custom_plan
language plpgsql as $$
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
