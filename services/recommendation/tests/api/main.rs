//! Recommendations and analytics from events, with real Postgres and RabbitMQ.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod analytics;
mod analytics_database;
mod books;
mod clicks;
mod events;
mod learning;
mod recommendations;
mod roles;
mod shop;
#[path = "../shoppers.rs"]
mod shoppers;
mod training;
mod transfer;
mod two_databases;
