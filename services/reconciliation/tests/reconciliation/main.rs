//! Reconciliation over real databases.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod api;
mod credits;
mod invariants;
mod limit;
mod repairs;
mod rest;
mod shop;
