//! The steps of `./shop test`, and the scenarios that `./shop test` and `./shop soak` run against the demo shop.

#[macro_use]
extern crate shop_dev;

mod act;
mod cargo;
mod charts;
pub mod commands;
mod datastores;
mod fault;
pub mod lanes;
mod lint;
mod node_socket;
mod outcome;
mod release;
mod schemathesis;
pub mod soak;
mod stores;
pub mod suite;
mod tally;
mod wreck;
