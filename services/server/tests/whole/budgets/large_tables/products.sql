-- The texts are short, because a lookup by key reads as many buffers for a short row as for a long one.
create temporary table indexes as select indexrelid::regclass::text as name, pg_get_indexdef(indexrelid) as definition
    from pg_index where not indisprimary and indrelid = 'products'::regclass;
do $$ begin execute (select 'drop index ' || string_agg(name, ', ') from indexes); end $$;
alter table products alter properties drop expression;

insert into products (id, name, description, price_minor, currency, properties, search)
    select nth_product(n), 'Kettle', '', 100 + n % 1000, 'EUR', '{}', 'kettle' from generate_series(0, :rows - 1) as n;
do $$ begin execute (select string_agg(definition, '; ') from indexes); end $$;
insert into product_items (id, product_id) select id, id from products on conflict do nothing;
