-- Only the expiry of the ledger may delete movements. See docs/retention.md.
create or replace function stock_movements_append_only() returns trigger language plpgsql as $$
begin
    if tg_op = 'DELETE' and current_setting('shop.expiring_ledger', true) = 'on' then
        return old;
    end if;
    raise exception '% is append-only', tg_table_name;
end $$;
