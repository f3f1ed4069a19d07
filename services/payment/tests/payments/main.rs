//! Payments with real Postgres: events and requests in; the provider's ledger and published events out.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod batches;
mod due;
mod events;
mod expiry;
mod faults;
mod history;
mod later;
mod orders;
mod providers;
mod queue;
mod refunds;
mod retention;
mod roles;
mod shards;
mod shop;
mod stripe;
mod tokens;
mod webhooks;
