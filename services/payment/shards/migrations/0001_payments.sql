-- The tables of `payment` in a shard of `orders`. They have the columns of the tables of the same names in the database
-- `payments`, whose migrations describe them. A column that is added there must be added here too.
--
-- Online resharding places each row by its `user_id` or `owner`. Payments, refunds and the ledger have a partition for
-- each month of orders, so their keys include `order_id`.

create table payments (
    id uuid not null,
    order_id uuid primary key,
    user_id uuid not null,
    state text not null check (state in ('new', 'authorizing', 'authorized', 'declined', 'capturing', 'captured',
        'voiding', 'voided', 'refunding', 'refunded', 'tombstone')),
    claimed boolean not null default false,
    cancelled boolean not null default false,
    amount_minor bigint not null check (amount_minor >= 0),
    currency text not null,
    token text not null,
    lines text not null,
    refunded_minor bigint not null default 0 check (refunded_minor between 0 and amount_minor),
    reason text,
    synthetic boolean not null,
    attempts integer not null default 0,
    due_at timestamptz not null default now(),
    traceparent text,
    created_at timestamptz not null default now(),
    reference text,
    client_secret text,
    dispute jsonb,
    credited_minor bigint not null default 0,
    statement_due_at timestamptz,
    test_payment boolean,
    in_review boolean not null default false,
    warning_dismissed_by uuid
) partition by range (order_id);

create index payments_by_id on payments (id);
create index payments_of_user on payments (user_id, id desc);
create index payments_due on payments (due_at) where state in ('authorizing', 'capturing', 'voiding');
create index payments_synthetic on payments (created_at) where synthetic;
create index payments_tombstones on payments (created_at) where state = 'tombstone';
create index payments_by_reference on payments (reference) where reference is not null;
create index payments_statements_due on payments (statement_due_at) where statement_due_at is not null;
create index payments_disputed on payments (id) where dispute is not null;

create table payment_refunds (
    id uuid not null,
    payment_id uuid not null,
    amount_minor bigint not null check (amount_minor > 0),
    state text not null default 'pending' check (state in ('pending', 'done', 'declined')),
    reason text,
    requested_by uuid,
    attempts integer not null default 0,
    due_at timestamptz not null default now(),
    created_at timestamptz not null default now(),
    pending_reason text,
    order_id uuid not null,
    user_id uuid not null,
    primary key (id, order_id)
) partition by range (order_id);

create index payment_refunds_of_payment on payment_refunds (payment_id, id);
create index payment_refunds_due on payment_refunds (due_at) where state = 'pending';

-- A foreign key would prevent a month from being detached.
create function delete_payment_refunds() returns trigger language plpgsql as $$
begin
    delete from payment_refunds where payment_id = old.id and order_id = old.order_id;
    return null;
end $$;

create trigger delete_refunds after delete on payments for each row execute function delete_payment_refunds();

create table provider_ledger (
    key text not null,
    operation text not null check (operation in ('authorize', 'capture', 'void', 'refund')),
    payment_id uuid not null,
    order_id uuid not null,
    amount_minor bigint not null,
    currency text not null,
    outcome text not null check (outcome in ('done', 'declined')),
    reason text,
    attempts integer not null default 1,
    needed_attempts integer not null default 1,
    took_effect boolean not null generated always as (attempts >= needed_attempts) stored,
    synthetic boolean not null,
    at timestamptz not null default now(),
    -- The nil UUID in a transferred row that had no payment.
    user_id uuid not null,
    primary key (order_id, key)
) partition by range (order_id);

create index provider_ledger_synthetic on provider_ledger (at) where synthetic;

-- Each partition is created as a table and then attached, which blocks no writer.
create function create_payment_partitions(month date, first_id uuid, next_id uuid) returns void language plpgsql as $$
declare
    parent text;
    child text;
begin
    perform pg_advisory_xact_lock(hashtext('payment_partitions'));
    foreach parent in array array['payments', 'payment_refunds', 'provider_ledger'] loop
        child := parent || to_char(month, '_YYYY_MM');
        continue when to_regclass(child) is not null;
        execute format('create table %I (like %I including defaults including constraints including generated)', child, parent);
        execute format('alter table %I attach partition %I for values from (%L) to (%L)', parent, child, first_id, next_id);
    end loop;
end $$;

-- The detached tables stay, to be archived or dropped. Returns false, and does nothing, while the orders of that month are
-- attached, or while one of its payments has a call, a refund, a dispute or a review that has not ended.
create function detach_payment_partitions(month date) returns boolean language plpgsql
-- Detaching waits for every statement that uses the tables, and later statements wait behind it.
set lock_timeout = '500ms' as $$
declare
    suffix text := to_char(month, '_YYYY_MM');
    parent text;
    is_open boolean;
begin
    perform pg_advisory_xact_lock(hashtext('payment_partitions'));
    if exists (select from pg_inherits where inhrelid = to_regclass('orders' || suffix))
        or not exists (select from pg_inherits where inhrelid = to_regclass('payments' || suffix))
    then
        return false;
    end if;
    execute format($s$ select exists (select from %1$I where state in ('authorizing', 'capturing', 'voiding'))
        or exists (select from %1$I where statement_due_at is not null)
        or exists (select from %1$I where dispute is not null and dispute ->> 'status' = 'open')
        or exists (select from %2$I where state = 'pending') $s$, 'payments' || suffix, 'payment_refunds' || suffix) into is_open;
    if is_open then
        return false;
    end if;
    foreach parent in array array['payments', 'payment_refunds', 'provider_ledger'] loop
        execute format('alter table %I detach partition %I', parent, parent || suffix);
    end loop;
    return true;
end $$;

create table payment_addresses (
    payment_id uuid primary key,
    ship_to jsonb not null,
    user_id uuid not null
);

create table payment_webhooks (
    event_id uuid primary key,
    key text not null,
    outcome text not null,
    received_at timestamptz not null default now(),
    user_id uuid not null
);

create index payment_webhooks_age on payment_webhooks (received_at);

create table provider_webhooks (
    event_id uuid primary key,
    key text not null,
    outcome text not null,
    reason text,
    deliveries_left integer not null,
    user_id uuid not null
);

create index provider_webhooks_due on provider_webhooks (event_id) where deliveries_left > 0;

create table payment_outbox (
    id uuid primary key,
    kind text not null,
    payload text not null,
    created_at timestamptz not null default now(),
    retry_at timestamptz not null default now(),
    attempts integer not null default 0,
    published_at timestamptz,
    position bigint not null,
    stream_offset bigint
);

create sequence payment_outbox_position owned by payment_outbox.position;
alter table payment_outbox alter position set default nextval('payment_outbox_position');
create index payment_outbox_due on payment_outbox (id) where published_at is null;
create index payment_outbox_done on payment_outbox (published_at) where published_at is not null;
create index payment_outbox_unstreamed on payment_outbox (position, id) where stream_offset is null;

create table payment_inbox (
    consumer text not null,
    event_id uuid not null,
    handled_at timestamptz not null default now(),
    primary key (consumer, event_id)
);

create index payment_inbox_age on payment_inbox (handled_at);

-- The owner is the payment's customer, and the key begins with the ID of the staff member who sent it.
create table payment_idempotency (
    owner uuid not null,
    key text not null,
    fingerprint bytea not null,
    token uuid not null,
    status integer,
    location text,
    body text,
    created_at timestamptz not null default now(),
    primary key (owner, key)
);

create index payment_idempotency_age on payment_idempotency (created_at);

-- The payments that an in-place restore has carried over, until `reconciliation` has taken note of them.
create table payment_restored_orders (
    order_id uuid primary key,
    user_id uuid not null,
    amount_minor bigint not null,
    currency text not null,
    -- It was cancelled, refunded or disputed.
    is_reversed boolean not null
);
