//! Recommendations and analytics from events, with real Postgres and RabbitMQ.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod analytics;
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
