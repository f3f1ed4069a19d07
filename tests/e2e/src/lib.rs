//! The harness of the end-to-end promises: a real cluster in (`KUBECONFIG`), one sentence per promise out.
//! It speaks the language of the tests: a `Shop`, its `Storefront` and `Customer`s, and `eventually` something holds. It waits
//! only by asking again until a deadline, and prints the last state it saw when that passes. It decides nothing about the shop
//! and knows the operator only from outside: its pods, its metrics, its writes.

pub mod argocd;
pub mod audit;
pub mod backup;
pub mod catalogue;
pub mod cluster;
pub mod control_plane;
pub mod customers;
pub mod event;
pub mod external;
pub mod fault;
pub mod fixture;
pub mod helm;
pub mod ledger;
pub mod measure;
pub mod merchant;
pub mod node;
pub mod open_loop;
pub mod operator;
mod placement;
pub mod pod;
pub mod postgres;
pub mod rabbitmq;
pub mod receiver;
pub mod regions;
pub mod seed;
pub mod shop;
pub mod spec;
pub mod status;
pub mod storefront;
pub mod waiting;
pub mod webhook;
pub mod writes;

pub use cluster::Cluster;
pub use shop::Shop;
pub use storefront::{Customer, Storefront};
pub use waiting::{eventually, throughout};

use std::time::Duration;

/// What a bring-up, a roll or a recovery may take on a slow, busy machine. No promise is about speed.
pub const TIMEOUT: Duration = Duration::from_secs(420);
/// What a reaction of the operator to something it watches may take.
pub const SOON: Duration = Duration::from_secs(120);
