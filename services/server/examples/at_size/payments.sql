-- Of the last tenth of the orders.
insert into payments (id, order_id, user_id, state, amount_minor, currency, token, lines, synthetic)
    select nth_order(n), nth_order(n), nth_order(n), 'captured', 100, 'EUR', 'tok_ok', '[]', false
    from generate_series(:rows / 10 * 9, :rows - 1) as n;
insert into provider_ledger (key, operation, payment_id, order_id, amount_minor, currency, outcome, synthetic)
    select id || operation, operation, id, order_id, 100, 'EUR', 'done', false
    from payments, unnest(array['authorize', 'capture']) as operation;
