-- Orders that hold money or stock and are in no shard. Kept for ever, with who decided about them.
create table reconciliation_lost_orders (
    order_id uuid primary key,
    user_id uuid not null,
    -- Of the payment, less what was refunded before it was found.
    amount_minor bigint not null,
    currency text not null,
    found_at timestamptz not null default now(),
    -- `few`: refunded without asking. `waiting`: for a person, who says `refund` or `keep`. `sent`: its refund is on its way.
    decision text not null default 'few' check (decision in ('few', 'waiting', 'refund', 'keep', 'sent')),
    decided_by text,
    decided_at timestamptz,
    -- It is refunded, or in its shard again.
    settled_at timestamptz
);

create index reconciliation_lost_orders_open on reconciliation_lost_orders (decision) where settled_at is null;
create index reconciliation_lost_orders_found on reconciliation_lost_orders (found_at);
