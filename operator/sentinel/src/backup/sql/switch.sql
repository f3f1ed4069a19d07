-- Puts the loaded point in the place of the data, which are kept. No service runs meanwhile.
select from pg_temp.ensure(obj_description(to_regnamespace('shop_restored'), 'pg_namespace') = :'id', 'the point is not loaded');
select set_config('shop.former', 'shop_former_' || :'id', true) as former, set_config('shop.point', :'point', true) \gset
create schema if not exists public;
alter schema public rename to :"former";
alter schema shop_restored rename to public;
grant usage on schema public to public;

-- Sessions that were ended since, and links that were used, must not come back.
select 'truncate ' || name from unnest(array['user_sessions', 'user_links']) as name where to_regclass(name) is not null \gexec
