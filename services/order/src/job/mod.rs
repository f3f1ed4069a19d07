//! What the worker runs.

mod accounts;
pub mod partitions;
pub mod removed_vouchers;
pub mod saga;
pub mod sweep;
pub mod work;
