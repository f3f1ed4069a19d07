//! SQL of this service, one file per noun. It also reads `products`, which belongs to the product service, so that products
//! that are no longer published are never recommended.

pub mod analytics;
pub mod clicks;
pub mod cohorts;
pub mod copy;
pub mod erasure;
mod for_sale;
pub mod mirror;
pub mod model;
pub mod pairs;
pub mod purchases;
pub mod recent;
pub mod refunds;
pub mod sales;
pub mod transfer;
pub mod viewed;
