-- As in a shop.
alter role current_user set jit = off;
set jit = off;
-- Filling takes long. The pool may connect again meanwhile.
do $$ begin execute format('alter role current_user in database %I set statement_timeout = 0', current_database()); end $$;
set statement_timeout = 0;

-- The n-th of :rows orders, evenly over the 20 days before :now, and the n-th product as `shop-server seed` numbers them.
create function nth_order(n bigint) returns uuid immutable
    return (lpad(to_hex(:now - (:rows - n) * 1728000000 / :rows), 12, '0') || '70008000' || lpad(to_hex(n), 12, '0'))::uuid;
create function nth_product(n bigint) returns uuid immutable
    return ('01900000000080008000' || lpad(to_hex(n + 4096), 12, '0'))::uuid;
-- Three orders in ten are for one product.
create function sold(n bigint) returns uuid immutable return nth_product(case when n % 10 < 3 then 0 else n end);
