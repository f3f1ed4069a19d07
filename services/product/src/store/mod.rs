//! SQL of this service, one file per noun.

pub mod category;
pub mod history;
pub mod import;
pub mod picture;
pub mod pricing;
pub mod product;
pub mod search;
