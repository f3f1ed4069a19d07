//! What runs in the worker and behind `shop-server reconcile`.

mod changes;
mod days;
pub mod lost_orders;
pub mod recheck;
pub mod reconcile;
pub mod report;
pub mod rest;
mod restored;
pub mod retention;
pub mod scan;
pub mod work;
