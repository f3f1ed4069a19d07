//! The order service over two real shards. RabbitMQ takes part where events do.
#![allow(clippy::unwrap_used)] // Test code may stop at the first surprise.

mod bodies;
mod cart;
mod change;
mod checkout;
mod credits;
mod erasure;
mod fake_services;
mod fulfillments;
mod guests;
mod keys;
mod listing;
mod lost_connection;
mod months;
mod orders;
mod parts;
mod policies;
mod proxy;
mod quotes;
mod region_health;
mod relay;
mod roles;
mod rolling_update;
mod saga;
mod shipping;
mod shop;
mod staff;
mod statements;
mod states;
mod sweep;
mod tax_report;
mod vouchers;
