-- Deleted accounts whose orders may still name a person.
create table order_erasures (
    user_id uuid primary key,
    created_at timestamptz not null default now(),
    due_at timestamptz not null default now()
);

create index order_erasures_due on order_erasures (due_at);
