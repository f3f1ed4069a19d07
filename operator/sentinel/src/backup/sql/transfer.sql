-- Refuses a loaded point from before the transfer of payments into the shards. It would make the old tables current again.
do $$
begin
    if to_regclass('public.payment_transfer') is null then return; end if;
    -- Waits for a transfer that is beginning. None begins while a point is loaded.
    lock table public.payment_transfer in share mode;
    if not exists (select from public.payment_transfer) then return; end if;
    if to_regclass('shop_restored.payment_transfer') is not null then
        if exists (select from shop_restored.payment_transfer) then return; end if;
    end if;
    raise 'payments were transferred into the shards after this point: choose a later point, or restore into a new shop';
end $$;
