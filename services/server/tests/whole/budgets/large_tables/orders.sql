-- Each customer has ten orders of one line.
insert into users (id, email, name, password_hash)
    select nth_order(n), n || '@example.invalid', 'A customer', '' from generate_series(0, :rows - 1, 10) as n;
insert into orders (id, user_id, status, total_minor, currency, payment_token, created_at)
    select nth_order(n), nth_order(n / 10 * 10), 'delivered', 100, 'EUR', 'tok_ok', now() - interval '1 day'
    from generate_series(0, :rows - 1) as n;
insert into order_lines (order_id, position, product_id, quantity, price_minor)
    select nth_order(n), 1, sold(n), 1, 100 from generate_series(0, :rows - 1) as n;
