//! Reconciliation over real databases.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod api;
mod closed_days;
mod cost;
mod credits;
mod history;
mod invariants;
mod limit;
mod repairs;
mod rest;
mod retention;
mod shards;
mod shop;
mod standby;
mod stock_database;
mod stock_shop;
