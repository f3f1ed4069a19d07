//! Adds confirmed orders to all counts that recommendations are computed from, in one statement.

use super::{recent, sales};
use crate::purchases::PurchaseCounts;
use serde_json::json;
use shop_contract::event::RECOMMENDATION_WORK;
use shop_kit_postgres::{Pool, StoreError, Time};
use sqlx::Row;
use sqlx::types::Json;
use std::collections::BTreeMap;
use uuid::Uuid;

/// Records the orders in the inbox, and adds the counts of those that are new. Returns the products of the new orders.
pub async fn add(pool: &Pool, orders: &BTreeMap<Uuid, PurchaseCounts>) -> Result<Vec<Uuid>, StoreError> {
    let (mut products, mut pairs, mut sold, mut bought) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
    for (order, counts) in orders {
        for (product, count) in &counts.products {
            products.push(json!({"order_id": order, "product_id": product, "orders": count}));
        }
        for ((product, other), count) in &counts.pairs {
            pairs.push(json!({"order_id": order, "product_id": product, "other_id": other, "orders": count}));
        }
        for ((day, product), quantity) in &counts.sales {
            sold.push(json!({"order_id": order, "day": day, "product_id": product, "quantity": quantity}));
        }
        for ((user, product), at) in &counts.recent {
            let at = Time(*at).to_string();
            bought.push(json!({"order_id": order, "user_id": user, "product_id": product, "bought_at": at}));
        }
    }
    let query = sqlx::query(include_str!("purchases.sql"))
        .bind(RECOMMENDATION_WORK.name)
        .bind(Vec::from_iter(orders.keys().copied()))
        .bind(Json(products))
        .bind(Json(pairs))
        .bind(Json(sold))
        .bind(Json(bought))
        .bind(sales::DAYS)
        .bind(recent::MAX_KEPT);
    pool.fetch_all(query, |row| row.try_get(0)).await
}
