//! What the worker runs.

mod accounts;
pub mod partitions;
pub mod saga;
pub mod sweep;
pub mod work;
