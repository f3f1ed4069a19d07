-- The table belongs to the product service, whose migration has the same two statements. This service reads the table and may
-- be upgraded first.
select pg_advisory_xact_lock(hashtext('stock_availability'));
create table if not exists stock_availability (
    product_id uuid primary key,
    in_stock boolean not null,
    as_of timestamptz not null
) with (fillfactor = 90);
