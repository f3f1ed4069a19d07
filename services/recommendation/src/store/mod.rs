//! SQL of this service, one file per noun. It also reads `products`, which belongs to the product service, so that products
//! that are no longer published are never recommended.

pub mod analytics;
pub mod clicks;
pub mod cohorts;
pub mod model;
pub mod pairs;
pub mod purchases;
pub mod recent;
pub mod refunds;
pub mod sales;
pub mod viewed;

/// Whether the product of the row `candidate` is published, and it or one of its variants is in stock. Reads tables of `product` and
/// `inventory`, which are in the same database. As a value, not a join, it is only asked until a list is full.
/// An item's row in `stock_availability` takes precedence. The test whether that table has any row runs once for a statement.
const FOR_SALE: &str = "(select published and exists (select from unnest(coalesce( \
     nullif(array(select id from product_items where product_id = products.id), '{}'), array[products.id])) as item where coalesce( \
     (select in_stock from stock_availability where product_id = item and exists (select from stock_availability)), \
     (select true from stock_slots where product_id = item and on_hand > reserved limit 1))) \
     from products where id = candidate.product_id)";
