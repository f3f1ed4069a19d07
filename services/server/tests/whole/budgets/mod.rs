//! Budgets for the database work of a checkout and of an idle shop. The tests count at the wire and assert no speed.
//! Run them with `--nocapture` to see the statements.

mod checkout;
mod customer;
mod idle;
mod protocol;
mod proxy;
mod scaling;
mod split_shop;
mod tally;
