//! Operator and demo shop on whatever cluster there is: install, apply, watch, order.

pub mod account;
pub mod backups;
pub mod demo;
pub mod forward;
pub mod http;
pub mod install;
pub mod pictures;
pub mod progress;
pub mod regions;
pub mod stock;
pub mod test_order;
