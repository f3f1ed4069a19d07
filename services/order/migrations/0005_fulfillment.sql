alter table orders
    drop constraint orders_status_check,
    add constraint orders_status_check check (status in ('placed', 'confirmed', 'packing', 'shipped', 'delivered', 'cancelled')),
    add confirmed_at timestamptz,
    -- The contract's `OrderRecord`. In the order's row, so that it is locked, restored and archived with it.
    add record jsonb not null default '{}',
    add has_open_return boolean not null default false;

drop index orders_confirmed, orders_shipped;
create index orders_to_fulfil on orders (status, coalesce(confirmed_at, created_at), id) where status in ('confirmed', 'packing', 'shipped');
create index orders_returning on orders (coalesce(confirmed_at, created_at), id) where has_open_return;

create or replace function detach_order_partitions(month date) returns boolean language plpgsql as $$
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
