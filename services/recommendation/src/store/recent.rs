//! What each customer bought last: the newest [`MAX_KEPT`] products.

use shop_kit_postgres::{Pool, StoreError};
use sqlx::Row;
use uuid::Uuid;

pub(super) const MAX_KEPT: i64 = 50;

/// Newest first.
pub async fn of_user(pool: &Pool, user: Uuid) -> Result<Vec<Uuid>, StoreError> {
    let select =
        "select product_id from recommendation_recent where user_id = $1 order by bought_at desc, product_id limit $2";
    let select = sqlx::query(select).bind(user).bind(MAX_KEPT);
    pool.fetch_all(select, |row| row.try_get("product_id")).await
}

pub async fn forget(pool: &Pool, user: Uuid) -> Result<(), StoreError> {
    let query = sqlx::query("delete from recommendation_recent where user_id = $1");
    pool.execute(query.bind(user)).await.map(drop)
}
