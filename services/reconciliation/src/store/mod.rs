//! This service's own tables, in the database `payments`; one file per noun.

pub mod audit;
pub mod cursor;
pub mod database;
pub mod expiry;
pub mod finding;
pub mod lease;
pub mod lost_order;
pub mod open_day;
pub mod total;
