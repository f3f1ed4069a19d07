//! Answers kept for requests that come twice under one `Idempotency-Key`. In: the key, its owner and the content of the
//! request. Out: the kept answer, or a ticket while there is none. The answer is written in the transaction of the
//! effect, so there is never one without the other. Reads and writes primaries only.
//!
//! Each service makes its own table; [`TABLE_SQL`] says what it must have.

mod key;
mod once;
mod preflight;
mod ticket;
mod turn;

pub use key::{IdempotencyKey, fingerprint};
pub use once::{answer, commit, once, once_after};
pub use preflight::Preflight;
pub use ticket::{Begin, EXPIRED, Ticket, begin, purge};

/// What a service's migration creates, under a name of its own. `status` is null until there is an answer; `token` is
/// the id of the ticket.
pub const TABLE_SQL: &str = "
create table idempotency (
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
create index idempotency_age on idempotency (created_at);
";
