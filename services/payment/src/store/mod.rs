//! SQL of this service, one file per noun. The test provider's ledger is not here: it is the provider's.

pub mod account;
pub mod changes;
pub mod copy;
pub mod cursor;
pub mod due;
pub mod expiry;
pub mod inbox;
pub mod partition;
pub mod payment;
pub mod reference;
pub mod refund;
pub mod transfer;
pub mod view;
pub mod worker;
pub mod write;
