//! Tests of the `shop-server` binary against real datastores.

mod books;
mod budgets;
mod collector;
mod datastores;
mod environment;
mod fits;
mod process;
mod secrets;
mod sells;
mod shop;
mod starts;
mod stories;
mod traces;
mod upgrades;
