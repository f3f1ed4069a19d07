-- The transfer of the stock into the database `inventory`. See docs/decisions/stock-database.md.

-- Has one row from the moment at which the stock in this database becomes read-only.
create table stock_transfer (
    single boolean primary key default true check (single),
    -- No later order has a reservation in this database.
    last_order uuid not null,
    -- The rows of one pass. It is an estimate during the first.
    total bigint not null,
    -- The first pass copies, and each later one verifies.
    pass integer not null default 1,
    -- The table that is being read, and the key at which it continues.
    step integer not null default 0,
    position uuid not null default '00000000-0000-0000-0000-000000000000',
    -- The rows that this pass has read, and those of them that a shard lacked.
    checked bigint not null default 0,
    copied bigint not null default 0,
    begun_at timestamptz not null default now(),
    finished_at timestamptz,
    emptied_at timestamptz,
    -- After the transfer, the product up to which `stock_availability` has been compared with the shards.
    compared_through uuid not null default '00000000-0000-0000-0000-000000000000'
);

create function refuse_transferred_stock() returns trigger language plpgsql as $$
begin
    if current_setting('application_name') <> 'shop-migration' then
        raise lock_not_available using message = 'the stock is now stored in the database inventory';
    end if;
    return null;
end $$;

-- Returns false if the transfer has to wait for a restore point or a restore. Every transaction that changes the stock writes
-- to `stock_slots`, so one trigger ends them all, and creating it waits for those that are open.
create function begin_stock_transfer(relay_lock bigint) returns boolean
-- Longer than `deadlock_timeout`, after which autovacuum gives way.
set lock_timeout = '2s'
language plpgsql as $$
begin
    lock table stock_transfer in share row exclusive mode;
    if exists (select from stock_transfer) then return true; end if;
    -- This waits for vacuum without blocking a writer. The lock that does block writers is given up sooner.
    lock table stock_slots in share update exclusive mode;
    set local lock_timeout = '500ms';
    if to_regnamespace('shop_restored') is not null or not pg_try_advisory_xact_lock_shared(relay_lock) then
        return false;
    end if;
    create trigger stock_transferred before insert or update or delete on stock_slots
        for each statement execute function refuse_transferred_stock();
    insert into stock_transfer (last_order, total) values (
        coalesce((select order_id from inventory_reservations order by order_id desc limit 1), '00000000-0000-0000-0000-000000000000'),
        (select sum(greatest(reltuples, 0)) from pg_class where relkind = 'r' and relnamespace = 'public'::regnamespace
            and relname ~ '^(stock_(slots|balances|changes|movements_.*)|inventory_reservations)$'));
    return true;
end $$;

-- Does nothing until seven days after the transfer has finished, which is as long as an ended reservation is kept. It also waits
-- while the database is being moved.
create function empty_transferred_stock() returns void
set lock_timeout = '500ms'
language plpgsql as $$
declare
    part regclass;
begin
    update stock_transfer set emptied_at = now()
        where emptied_at is null and finished_at < now() - interval '7 days' and to_regnamespace('shop_move') is null;
    if not found then return; end if;
    for part in select relid from pg_partition_tree('stock_movements') where isleaf loop
        execute format('drop trigger if exists stock_movements_kept on %s', part);
    end loop;
    truncate stock_slots, inventory_reservations, stock_movements, stock_balances, stock_changes, stock_counts, inventory_idempotency;
end $$;
