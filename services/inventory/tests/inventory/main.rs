//! The inventory service over real Postgres and RabbitMQ. Nearly every test ends with a check that stock, reservations and
//! ledger agree.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod api;
mod changes;
mod concurrency;
mod consistency;
mod counts;
mod decisions;
mod ledger;
mod lost_connections;
mod reservations;
mod restores;
mod retention;
mod roles;
mod saga;
mod seeding;
mod sessions;
mod shards;
mod shop;
mod statements;
mod worker;
