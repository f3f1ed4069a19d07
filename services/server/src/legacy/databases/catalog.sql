-- Copies `catalog` into the tables of the first current migrations. The order of the old columns has been checked against
-- catalog.txt.

-- The migration has inserted the synthetic product, which the old table also has.
delete from products;

insert into product_categories select * from legacy.product_categories;

insert into products (id, name, description, category, brand, attributes, price_minor, currency, published, version,
    created_at, deleted_at)
select id, name, description, category, brand, attributes, price_cents, currency, listed, version, created_at, deleted_at
from legacy.products;

insert into product_idempotency select * from legacy.product_idempotency;
insert into product_inbox select * from legacy.product_inbox;
insert into product_outbox
select id, kind, legacy.in_minor_units(payload), created_at, retry_at, attempts, published_at from legacy.product_outbox;

insert into stock_movements overriding system value select * from legacy.stock_movements;
select setval('stock_movements_id_seq', last_value, is_called) from legacy.stock_movements_id_seq;

insert into stock_slots select * from legacy.stock_slots;
insert into stock_changes select * from legacy.stock_changes;
insert into inventory_reservations select * from legacy.inventory_reservations;
insert into inventory_idempotency select * from legacy.inventory_idempotency;
insert into inventory_inbox select * from legacy.inventory_inbox;
insert into inventory_outbox
select id, kind, legacy.in_minor_units(payload), created_at, retry_at, attempts, published_at from legacy.inventory_outbox;

insert into recommendation_items select * from legacy.recommendation_items;
insert into recommendation_pairs select * from legacy.recommendation_pairs;
insert into recommendation_sales select * from legacy.recommendation_sales;
insert into recommendation_recent select * from legacy.recommendation_recent;
insert into recommendation_inbox select * from legacy.recommendation_inbox;
insert into analytics_sales select * from legacy.analytics_sales;
insert into analytics_funnel select * from legacy.analytics_funnel;
