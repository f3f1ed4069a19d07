-- One payment per order. A state that ends in -ing means that the provider is being asked: it is written before the call
-- and stays until the answer is written.
create table payments (
    id uuid primary key,
    order_id uuid not null unique,
    user_id uuid not null,
    state text not null check (state in ('new', 'authorizing', 'authorized', 'declined', 'capturing', 'captured',
        'voiding', 'voided', 'refunding', 'refunded', 'tombstone')),
    -- The order's stock was claimed; the order was cancelled. Either may be known before its turn comes.
    claimed boolean not null default false,
    cancelled boolean not null default false,
    amount_minor bigint not null check (amount_minor >= 0),
    currency text not null,
    -- The provider's token for the card, never a card number. Empty until `order.placed` has come.
    token text not null,
    -- The order's lines as JSON, passed on with `payment.authorized`.
    lines text not null,
    refunded_minor bigint not null default 0 check (refunded_minor between 0 and amount_minor),
    -- Why it was declined.
    reason text,
    synthetic boolean not null,
    -- Calls without an answer since the state was entered, and when the next one is due.
    attempts integer not null default 0,
    due_at timestamptz not null default now(),
    -- The span that made the last call due: whoever makes the call continues its trace.
    traceparent text,
    created_at timestamptz not null default now()
);

create index payments_of_user on payments (user_id, id desc);
create index payments_due on payments (due_at) where state in ('authorizing', 'capturing', 'voiding');
create index payments_synthetic on payments (created_at) where synthetic;
create index payments_tombstones on payments (created_at) where state = 'tombstone';

create table payment_refunds (
    id uuid primary key,
    payment_id uuid not null references payments on delete cascade,
    amount_minor bigint not null check (amount_minor > 0),
    state text not null default 'pending' check (state in ('pending', 'done', 'declined')),
    reason text,
    -- Null when the order was cancelled.
    requested_by uuid,
    attempts integer not null default 0,
    due_at timestamptz not null default now(),
    created_at timestamptz not null default now()
);

create index payment_refunds_of_payment on payment_refunds (payment_id, id);
create index payment_refunds_due on payment_refunds (due_at) where state = 'pending';

-- Webhooks received from the provider.
create table payment_webhooks (
    event_id uuid primary key,
    key text not null,
    outcome text not null,
    received_at timestamptz not null default now()
);

create index payment_webhooks_age on payment_webhooks (received_at);

-- Events to publish, written in the transaction of the change they report.
create table payment_outbox (
    id uuid primary key,
    kind text not null,
    payload text not null,
    created_at timestamptz not null default now(),
    retry_at timestamptz not null default now(),
    attempts integer not null default 0,
    published_at timestamptz
);

create index payment_outbox_due on payment_outbox (id) where published_at is null;
create index payment_outbox_done on payment_outbox (published_at) where published_at is not null;

-- Events a consumer has handled, written in the transaction of their effect.
create table payment_inbox (
    consumer text not null,
    event_id uuid not null,
    handled_at timestamptz not null default now(),
    primary key (consumer, event_id)
);

create index payment_inbox_age on payment_inbox (handled_at);

-- Answers to requests that carried an Idempotency-Key; `status` is null while the request runs.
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

-- The test provider's ledger. It stands for a system outside the shop: every row is written by a statement of its own,
-- never in a transaction of this service, so that it tells what was really taken.
create table provider_ledger (
    key text primary key,
    operation text not null check (operation in ('authorize', 'capture', 'void', 'refund')),
    payment_id uuid not null,
    order_id uuid not null,
    amount_minor bigint not null,
    currency text not null,
    outcome text not null check (outcome in ('done', 'declined')),
    reason text,
    -- Calls under this key, and the one that takes effect.
    attempts integer not null default 1,
    needed_attempts integer not null default 1,
    took_effect boolean not null generated always as (attempts >= needed_attempts) stored,
    synthetic boolean not null,
    at timestamptz not null default now()
);

create index provider_ledger_of_order on provider_ledger (order_id);
create index provider_ledger_synthetic on provider_ledger (at) where synthetic;

-- Webhooks the test provider still has to send, and how many times.
create table provider_webhooks (
    event_id uuid primary key,
    key text not null,
    outcome text not null,
    reason text,
    deliveries_left integer not null
);

create index provider_webhooks_due on provider_webhooks (event_id) where deliveries_left > 0;
