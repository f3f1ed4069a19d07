-- Written by `reconciliation`. Every earlier order is in a detached month, and is neither lost nor inconsistent, so its payment
-- may expire. Without a row, no payment in this database expires. The shards look at their own partitions instead.
create table payment_retention (
    single boolean primary key default true check (single),
    orders_before uuid not null
);
