-- Refuses a loaded point from before a transfer of data into other databases. It would make the old tables current again.
do $$
declare
    it record;
    has_begun boolean;
begin
    for it in select * from (values
        ('payment_transfer', 'payments were transferred into the shards'),
        ('stock_transfer', 'the stock was transferred into the database inventory'),
        ('product_content_transfer', 'descriptions and product history were transferred into the database content'),
        ('recommendation_transfer', 'analytics and recommendations were transferred into the database analytics')) as transfers (name, event)
        where to_regclass('public.' || name) is not null
    loop
        -- Waits for a transfer that is beginning. None begins while a point is loaded.
        execute format('lock table public.%I in share mode', it.name);
        execute format('select exists (select from public.%I)', it.name) into has_begun;
        continue when not has_begun;
        if to_regclass('shop_restored.' || it.name) is not null then
            execute format('select exists (select from shop_restored.%I)', it.name) into has_begun;
            continue when has_begun;
        end if;
        raise '% after this point: choose a later point, or restore into a new shop', it.event;
    end loop;
end $$;
