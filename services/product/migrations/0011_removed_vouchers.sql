-- Vouchers that were removed. The order service reads this list to delete their uses.
create table product_removed_vouchers (
    number bigint generated always as identity primary key,
    id uuid not null,
    code text not null,
    removed_at timestamptz not null default now()
);

create index product_removed_vouchers_age on product_removed_vouchers (removed_at);
