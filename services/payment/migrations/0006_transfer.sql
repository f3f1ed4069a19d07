-- Prepares the transfer of payments into the shards of `orders`. See docs/decisions/payments-in-shards.md.

-- The shards need these columns to place and partition a row. The service uses the same statements in both layouts.
alter table payment_refunds add order_id uuid, add user_id uuid;
alter table payment_addresses add user_id uuid;
alter table payment_webhooks add user_id uuid;
alter table provider_ledger add user_id uuid;
alter table provider_webhooks add user_id uuid;

create index payment_idempotency_location on payment_idempotency (location);

-- Has its one row from the moment at which the payments in this database can no longer be changed.
create table payment_transfer (
    is_only boolean primary key default true check (is_only),
    -- No later order has a payment in this database.
    last_order uuid not null,
    -- An estimate of the number of payments.
    total bigint not null,
    -- The first pass copies. The transfer has finished when a later pass finds nothing missing.
    pass integer not null default 1,
    -- The last order of this pass so far, and how many payments the pass has checked and copied.
    position uuid not null default '00000000-0000-0000-0000-000000000000',
    checked bigint not null default 0,
    copied bigint not null default 0,
    started_at timestamptz not null default now(),
    finished_at timestamptz,
    emptied_at timestamptz
);

-- Services repeat their work after this error, including those of earlier releases. Migrations are exempt, and so is a
-- restore of the whole shop, which sets `shop.point`.
create function refuse_transferred_payments() returns trigger language plpgsql as $$
begin
    if current_setting('application_name') <> 'shop-migration' and coalesce(current_setting('shop.point', true), '') = '' then
        raise lock_not_available using message = 'payments are now stored in the shards of orders';
    end if;
    return null;
end $$;

-- Returns false while a restore point is being created or an in-place restore has been loaded.
create function begin_payment_transfer(relay_lock bigint) returns boolean language plpgsql
-- Longer than `deadlock_timeout`, after which autovacuum gives way.
set lock_timeout = '2s' as $$
declare
    name text;
begin
    lock table payment_transfer in share row exclusive mode;
    if exists (select from payment_transfer) then
        return true;
    end if;
    -- This waits for vacuum without blocking a writer. The locks that do block writers are given up sooner.
    lock table payments, payment_refunds, payment_addresses, provider_ledger, provider_webhooks in share update exclusive mode;
    set local lock_timeout = '500ms';
    if to_regnamespace('shop_restored') is not null or not pg_try_advisory_xact_lock_shared(relay_lock) then
        return false;
    end if;
    -- Creating a trigger waits for the transactions that have written to its table.
    foreach name in array array['payments', 'payment_refunds', 'payment_addresses', 'provider_ledger', 'provider_webhooks'] loop
        execute format('create or replace trigger refuse_transferred before insert or update or delete on %I
            for each statement execute function refuse_transferred_payments()', name);
    end loop;
    insert into payment_transfer (last_order, total)
    select coalesce((select order_id from payments order by order_id desc limit 1), '00000000-0000-0000-0000-000000000000'),
        greatest(reltuples, 0)
    from pg_class where oid = 'payments'::regclass;
    return true;
end $$;
