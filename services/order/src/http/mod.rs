//! Handlers, one file per noun of the API, and one each for what is placed, read or changed of an order.

pub mod address;
pub mod cart;
pub mod change;
pub mod evidence;
pub mod export;
pub mod fulfillment;
pub mod listing;
pub mod part;
pub mod place;
pub mod read;
pub mod region_health;
pub mod tax_report;
