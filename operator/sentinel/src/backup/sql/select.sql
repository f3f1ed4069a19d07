-- In a private copy of a point: puts what is wanted into the schema that is dumped.
drop publication if exists shop_move, shop_move_dependents;
drop schema if exists shop_move, shop_restored, shop_rows cascade;
\if :{?all}
    comment on schema public is null;
    alter schema public rename to shop_restored;
    \quit
\endif

create schema shop_rows;
\if :{?customer}
    create table shop_rows.users as select * from users where id = :'customer';
    select format('create table shop_rows.%1$I as select * from %1$I where user_id = %2$L', name, :'customer')
    from unnest(array['user_emails', 'user_addresses', 'user_notifications', 'user_webhooks', 'user_shippers', 'orders']) as name
    where to_regclass(name) is not null \gexec
\else
    select from pg_temp.ensure(to_regclass(quote_ident(:'table')) is not null, 'the point has no such table, but ' || (
        select string_agg(relname, ', ' order by left(relname, 3) <> left(:'table', 3), relname) from pg_class
        where relnamespace = 'public'::regnamespace and relkind in ('r', 'p') and not relispartition));
    -- The operator's orders have been removed since, on purpose. The setting opens tables that a transfer has closed.
    set shop.point = 'private copy';
    select format('delete from %I where synthetic', name)
    from unnest(array['orders', 'payments', 'provider_ledger']) as name where to_regclass(name) is not null \gexec
    create table shop_rows.:"table" as table :"table";
\endif

-- What is deleted with an order.
select format('create table shop_rows.%1$I as select * from %1$I where order_id in (select id from shop_rows.orders)', name)
from unnest(array['order_lines', 'order_history']) as name where to_regclass('shop_rows.orders') is not null \gexec
