//! What the worker runs, and the seed command.

pub mod availability;
pub mod comparison;
pub mod events;
pub mod expire_ledger;
pub mod housekeeping;
pub mod saga;
pub mod seed;
mod sharded_saga;
pub mod sweep;
pub mod transfer;
pub mod work;
