alter table users
    add email_verified_at timestamptz,
    add pending_email text,
    add locked_at timestamptz,
    -- Of a guest: the account that has its orders now.
    add merged_into uuid,
    add totp_secret bytea,
    -- The time step of the last code that was accepted; null until the first.
    add totp_step bigint,
    -- SHA-256 of those that are unused.
    add recovery_codes bytea[],
    -- Wrong codes in a row, and the time of the last.
    add wrong_codes integer not null default 0,
    add wrong_code_at timestamptz;

create index users_guests_by_email on users (email) where password_hash = '-' and deleted_at is null;
create index users_guests_by_age on users (created_at) where password_hash = '-' and deleted_at is null;
create index users_merged on users (merged_into) where merged_into is not null;

-- The refresh token before the current one, and what made the current one of it.
alter table user_sessions add previous_hash bytea, add salt bytea;

-- Links that were mailed, by the SHA-256 of their token.
create table user_links (
    hash bytea primary key,
    user_id uuid not null,
    purpose text not null,
    -- Where it was sent.
    email text not null,
    expires_at timestamptz not null
);

create index user_links_of_user on user_links (user_id);
create index user_links_expiry on user_links (expires_at);

create index users_staff on users (id) where role <> 'customer';
-- However often it is refreshed.
alter table user_sessions add ends_at timestamptz;
