-- From 10,000 seeded products to :rows rows in each large table. Indexes are built afterwards, and what the triggers and
-- generated columns of products would compute is copied.
set maintenance_work_mem = '1GB';
create temporary table indexes as select indexrelid::regclass::text as name, pg_get_indexdef(indexrelid) as definition
    from pg_index where not indisprimary
    and indrelid = any('{products, stock_movements, recommendation_best_sellers}'::regclass[]);
do $$ begin execute (select 'drop index ' || string_agg(name, ', ') from indexes); end $$;

alter table products alter search drop expression, alter properties drop expression, disable trigger user;
create temporary table seeded as select row_number() over (order by id) - 1 as n, * from products where published;
insert into products (id, name, description, categories, brand, attributes, price_minor, currency, properties, search)
    select nth_product(copy * 10000 + n), name, description, categories, brand, attributes, price_minor, currency, properties, search
    from generate_series(1, :rows / 10000 - 1) as copy, lateral (select * from seeded where copy > 0 offset 0) as original;
insert into product_categories values ('rare', 'Rare');
update products set categories = '{rare}' where id in (nth_product(1), nth_product(2));

insert into stock_slots select nth_product(n), 0, 5 from generate_series(0, :rows - 1) as n;
insert into inventory_reservations (order_id, state, products, slots, quantities, expires_at, settled_at)
    select nth_order(n), 'claimed', array[sold(n)], '{0}', '{1}', now(), now() - interval '20 days' * (1 - n / :rows.0)
    from generate_series(0, :rows - 1) as n;
insert into stock_movements (product_id, order_id, kind, quantity)
    select sold(n), nth_order(n), 'claimed', -1 from generate_series(0, :rows - 1) as n;
-- As the worker leaves them at 10 million movements a day: two minutes are not added yet.
update stock_balances_cursor set added_through = :rows - 14000;
insert into stock_balances select nth_product(n), 5 from generate_series(0, :rows - 1) as n;

alter table recommendation_sales disable trigger user;
insert into recommendation_sales select current_date - (n * 7 / :rows)::integer, nth_product(n), 1 + n % 1000
    from generate_series(0::bigint, :rows - 1) as n;
insert into recommendation_best_sellers select product_id, quantity from recommendation_sales;

do $$ begin execute (select string_agg(replace(definition, ' ONLY ', ' '), '; ') from indexes); end $$;
