-- Accounts and what belongs to them, in every shard of `orders`. An account and all of its rows lie in the shard of its
-- id; only `user_emails` lies elsewhere.

create table users (
    id uuid primary key,
    email text not null,
    name text not null,
    -- Argon2id in PHC format.
    password_hash text not null,
    role text not null default 'customer',
    -- The operator's test customer.
    synthetic boolean not null default false,
    created_at timestamptz not null default now(),
    -- Set once: the row stays so that orders keep their customer; whatever named a person is gone.
    deleted_at timestamptz
);

create index users_deleted on users (deleted_at) where deleted_at is not null;

-- The directory: which account an e-mail address belongs to. A row lies in the shard of the address, not of the account,
-- so that an address is unique over all shards. It is written first; without its account it is a registration that was
-- cut short, and the next attempt finishes it.
create table user_emails (
    email text primary key,
    user_id uuid not null,
    created_at timestamptz not null default now()
);

-- Addresses of deleted accounts whose row in the directory, in another shard, is still to be removed.
create table user_emails_to_release (
    email text primary key,
    user_id uuid not null,
    created_at timestamptz not null default now()
);

-- A log-in and all refresh tokens that follow from it. Of the tokens only hashes are kept: one part of a token is the
-- same for the whole session and proves that it was issued here, the other changes with every refresh.
create table user_sessions (
    id uuid primary key,
    user_id uuid not null references users (id) on delete cascade,
    family_hash bytea not null,
    current_hash bytea not null,
    user_agent text,
    created_at timestamptz not null default now(),
    refreshed_at timestamptz not null default now(),
    expires_at timestamptz not null
);

create index user_sessions_of_user on user_sessions (user_id, id);
create index user_sessions_expiry on user_sessions (expires_at);

create table user_addresses (
    id uuid primary key,
    user_id uuid not null references users (id) on delete cascade,
    recipient text not null,
    line1 text not null,
    line2 text,
    city text not null,
    region text,
    postal_code text not null,
    country text not null,
    created_at timestamptz not null default now()
);

create index user_addresses_of_user on user_addresses (user_id, id);

-- Mails, written with the note in the inbox and sent afterwards. One per fact, however often its event comes.
create table user_mails (
    -- The order, the customer of a welcome, the event of a refund.
    object_id uuid not null,
    -- The event's.
    kind text not null,
    user_id uuid not null,
    recipient text not null,
    name text not null,
    -- What its text is made of.
    data jsonb not null,
    -- `unsent`: there was no mail server. `expired`: there was one again, but too late. `failed`: the server refuses it.
    state text not null check (state in ('waiting', 'sent', 'unsent', 'failed', 'expired')),
    attempts integer not null default 0,
    -- Not before; while it is being sent, the end of the sender's lease.
    due_at timestamptz not null default now(),
    -- Who is sending it.
    claim uuid,
    -- The span that handled its event.
    traceparent text,
    -- Why it was not sent the last time.
    detail text,
    created_at timestamptz not null default now(),
    settled_at timestamptz,
    primary key (object_id, kind)
);

create index user_mails_due on user_mails (due_at) where state = 'waiting';
create index user_mails_unsent on user_mails (created_at) where state = 'unsent';
create index user_mails_of_user on user_mails (user_id);
create index user_mails_age on user_mails (settled_at) where settled_at is not null;

-- What happened to a customer's orders, for the feed in the shop. One per order and kind, however often its event comes.
create table user_notifications (
    id uuid primary key,
    user_id uuid not null,
    kind text not null,
    order_id uuid not null,
    created_at timestamptz not null default now(),
    read_at timestamptz,
    unique (order_id, kind)
);

create index user_notifications_of_user on user_notifications (user_id, id desc);
create index user_notifications_age on user_notifications (created_at);

create table user_webhooks (
    user_id uuid primary key,
    url text not null,
    -- Signs the deliveries (HMAC-SHA-256).
    secret text not null,
    created_at timestamptz not null default now()
);

-- Events that are, or were, to be delivered to a customer's webhook.
create table user_webhook_deliveries (
    event_id uuid primary key,
    user_id uuid not null,
    kind text not null,
    body text not null,
    state text not null default 'waiting' check (state in ('waiting', 'delivered', 'given_up')),
    -- The one under way included.
    attempts integer not null default 0,
    -- Not before; while it is under way, the end of the sender's lease.
    due_at timestamptz not null default now(),
    -- Who is delivering it.
    claim uuid,
    -- The span that handled its event.
    traceparent text,
    created_at timestamptz not null default now()
);

create index user_webhook_deliveries_waiting on user_webhook_deliveries (user_id, event_id) where state = 'waiting';
create index user_webhook_deliveries_of_user on user_webhook_deliveries (user_id);
create index user_webhook_deliveries_age on user_webhook_deliveries (created_at);

-- Answers kept for requests that come twice.
create table user_idempotency (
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

create index user_idempotency_age on user_idempotency (created_at);

-- Events to publish, written with the fact they tell.
create table user_outbox (
    id uuid primary key,
    kind text not null,
    payload text not null,
    created_at timestamptz not null default now(),
    retry_at timestamptz not null default now(),
    attempts integer not null default 0,
    published_at timestamptz
);

create index user_outbox_due on user_outbox (id) where published_at is null;
create index user_outbox_published on user_outbox (published_at) where published_at is not null;

-- Events a consumer has handled, written with their effect.
create table user_inbox (
    consumer text not null,
    event_id uuid not null,
    handled_at timestamptz not null default now(),
    primary key (consumer, event_id)
);

create index user_inbox_age on user_inbox (handled_at);
