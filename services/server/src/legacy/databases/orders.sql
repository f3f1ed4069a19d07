-- Copies one shard of `orders` into the tables of the first current migrations. The order of the old columns has been
-- checked against orders.txt.

insert into users (id, email, name, password_hash, role, synthetic, created_at, deleted_at)
select id, email, name, password_hash, role, synthetic, created_at, deleted_at from legacy.users;

insert into user_sessions (id, user_id, family_hash, current_hash, user_agent, created_at, refreshed_at, expires_at)
select id, user_id, family_hash, current_hash, user_agent, created_at, refreshed_at, expires_at from legacy.user_sessions;

insert into user_mails (object_id, kind, user_id, recipient, name, data, state, attempts, due_at, claim, detail,
    created_at, settled_at)
select object_id, kind, user_id, recipient, name, legacy.in_minor_units(facts)::jsonb, state, attempts, due_at, claim, detail,
    created_at, settled_at
from legacy.user_mails;

-- A pending delivery keeps its body, because its receiver expects the old field names.
insert into user_webhook_deliveries (event_id, user_id, kind, body, state, attempts, due_at, claim, created_at)
select event_id, user_id, kind, body, state, attempts, due_at, claim, created_at from legacy.user_webhook_deliveries;

insert into user_emails_to_release select * from legacy.user_removed_emails;
insert into user_emails select * from legacy.user_emails;
insert into user_addresses select * from legacy.user_addresses;
insert into user_notifications select * from legacy.user_notifications;
insert into user_webhooks select * from legacy.user_webhooks;
insert into user_idempotency select * from legacy.user_idempotency;
insert into user_inbox select * from legacy.user_inbox;
insert into user_outbox
select id, kind, legacy.in_minor_units(payload), created_at, retry_at, attempts, published_at from legacy.user_outbox;

-- The migration creates only the partitions around the current month. An order's ID begins with its time in milliseconds.
select create_order_partitions(month) from (
    select distinct date_trunc('month', to_timestamp(
        ('x' || left(replace(id::text, '-', ''), 12))::bit(48)::bigint / 1000) at time zone 'utc')::date as month
    from legacy.orders
) as months;

insert into orders (id, user_id, status, cancel_reason, total_minor, currency, payment_token, ship_to, synthetic, created_at)
select id, user_id, status, cancel_reason, total_cents, currency, payment_token, ship_to, synthetic, created_at
from legacy.orders;

insert into carts select user_id, products, quantities from legacy.carts;
insert into order_lines select * from legacy.order_lines;
insert into order_history select * from legacy.order_history;
insert into order_idempotency select * from legacy.order_idempotency;
insert into inbox select * from legacy.inbox;
insert into outbox
select id, kind, legacy.in_minor_units(payload), created_at, retry_at, attempts, published_at from legacy.outbox;

-- The table `idempotency` is not copied, because baa0d5db neither read nor wrote it.
