insert into stock_slots select nth_product(n), 0, 5 from generate_series(0, :rows - 1) as n;
insert into inventory_reservations (order_id, state, products, slots, quantities, expires_at, settled_at)
    select nth_order(n), 'claimed', array[sold(n)], '{0}', '{1}', now(), now() - interval '20 days' * (1 - n / :rows.0)
    from generate_series(0, :rows - 1) as n;

-- Every tenth product was bought together with the next one.
insert into recommendation_items select nth_product(n), 5 from generate_series(0, :rows - 1, 10) as n;
insert into recommendation_pairs select nth_product(n), nth_product(n + 1), 5 from generate_series(0, :rows - 1, 10) as n;
