-- Only the expiry of the ledger may delete movements. See docs/retention.md.
create or replace function stock_movements_append_only() returns trigger language plpgsql as $$
begin
    if tg_op = 'DELETE' and current_setting('shop.expiring_ledger', true) = 'on' then
        return old;
    end if;
    raise exception '% is append-only', tg_table_name;
end $$;

-- Written by `reconciliation`, in either layout of the stock. Every earlier order is in a detached month, and is neither lost
-- nor inconsistent, so its movements may expire. Without a row, no movement of an order expires.
create table stock_retention (
    single boolean primary key default true check (single),
    orders_before uuid not null
);
