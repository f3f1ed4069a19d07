//! Operator and demo shop on whatever cluster there is: install, apply, watch, order.

pub mod account;
pub mod act;
pub mod backups;
pub mod datastores;
pub mod demo;
pub mod fault;
pub mod forward;
pub mod http;
pub mod install;
pub mod pictures;
pub mod progress;
pub mod schemathesis;
pub mod stock;
pub mod stores;
pub mod test_order;
