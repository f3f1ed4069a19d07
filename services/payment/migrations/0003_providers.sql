-- From here on `provider_ledger` is the statement of every provider: what Stripe says it has done is copied there.

alter table payments
    -- The provider's id, written before any money can move.
    add reference text,
    -- While the bank waits for the customer.
    add client_secret text,
    add dispute jsonb,
    -- What the order has granted for cancelled lines and returns.
    add credited_minor bigint not null default 0,
    -- When the provider is next asked what it knows.
    add statement_due_at timestamptz;

create unique index payments_by_reference on payments (reference) where reference is not null;
create index payments_statements_due on payments (statement_due_at) where statement_due_at is not null;
create index payments_disputed on payments (id) where dispute is not null;
