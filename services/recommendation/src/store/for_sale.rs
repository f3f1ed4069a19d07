//! Leaves out the products that cannot be bought. The statement that ranks the candidates does so itself while its tables are in
//! the catalogue. Otherwise, a second statement asks the catalogue.

use crate::databases::Route;
use shop_kit_postgres::{Pool, StoreError};
use sqlx::{AssertSqlSafe, Row};
use std::collections::HashSet;
use uuid::Uuid;

/// Whether the product of the row `candidate` is published, and it or one of its variants is in stock. Reads tables of `product` and
/// `inventory`. As a value, not a join, it is only asked until a list is full.
/// An item's row in `stock_availability` takes precedence. The test whether that table has any row runs once for a statement.
pub(super) const FOR_SALE: &str = "(select published and exists (select from unnest(coalesce( \
     nullif(array(select id from product_items where product_id = products.id), '{}'), array[products.id])) as item where coalesce( \
     (select in_stock from stock_availability where product_id = item and exists (select from stock_availability)), \
     (select true from stock_slots where product_id = item and on_hand > reserved limit 1))) \
     from products where id = candidate.product_id)";

/// The candidates that one statement sends to the catalogue.
pub(super) const PAGE: usize = 500;

/// The condition and the limit of a statement that ranks candidates. Its result must go through [`keep`].
pub(super) fn clauses(route: &Route, limit: i64) -> (&'static str, Option<i64>) {
    match route.catalog {
        Some(_) => ("true", None),
        None => (FOR_SALE, Some(limit)),
    }
}

/// Returns the first `limit` candidates that are for sale, in their order.
pub(super) async fn keep<S: Copy>(
    route: &Route,
    candidates: Vec<(Uuid, S)>,
    limit: i64,
) -> Result<Vec<(Uuid, S)>, StoreError> {
    let Some(catalog) = &route.catalog else {
        return Ok(candidates);
    };
    let mut kept = Vec::new();
    for page in candidates.chunks(PAGE) {
        let (products, missing) = (Vec::from_iter(page.iter().map(|it| it.0)), limit - kept.len() as i64);
        if missing == 0 {
            break;
        }
        let for_sale = catalog.run(|pool| first_for_sale(pool, &products, missing)).await?;
        kept.extend(page.iter().filter(|it| for_sale.contains(&it.0)));
    }
    Ok(kept)
}

async fn first_for_sale(catalog: Pool, products: &[Uuid], limit: i64) -> Result<HashSet<Uuid>, StoreError> {
    let select = sqlx::query(AssertSqlSafe(format!(
        "select product_id from unnest($1::uuid[]) with ordinality as candidate (product_id, place) \
         where {FOR_SALE} order by place limit $2"
    )));
    let found = catalog.fetch_all(select.bind(products).bind(limit), |row| row.try_get(0));
    found.await.map(HashSet::from_iter)
}
