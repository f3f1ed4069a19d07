-- Sums, shipping and voucher. Null, like the total of a line, for an order from before there were any.
alter table orders add charges jsonb;

alter table order_lines
    add variant_of uuid,
    add name text not null default '',
    add sku text,
    add discount_minor bigint not null default 0,
    add tax_rate_ppm integer not null default 0,
    add tax_minor bigint not null default 0,
    add total_minor bigint;

-- Of vouchers that have a limit. A row lies in the shard of `voucher_id`, not in that of its order.
create table voucher_uses (
    voucher_id uuid not null,
    user_id uuid not null,
    order_id uuid not null,
    used_at timestamptz not null default now(),
    -- When its order was last looked at.
    checked_at timestamptz not null default now(),
    primary key (voucher_id, user_id, order_id)
);
