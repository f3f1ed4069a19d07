//! Budgets for the database work of requests and of an idle shop. The tests count statements and buffers, and assert no speed.
//! Run them with `--nocapture` to see the statements.

mod balance;
mod buffers;
mod checkout;
mod customer;
mod frozen_catalogue;
mod idle;
mod large_tables;
mod load;
mod protocol;
mod proxy;
mod scaling;
mod split_shop;
mod tally;
