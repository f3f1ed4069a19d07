-- Sessions that have ended while their access tokens have not.
create table payment_ended_sessions (
    id uuid primary key,
    ended_at timestamptz not null default now()
);
