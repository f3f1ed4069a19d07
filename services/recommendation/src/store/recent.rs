//! What each customer bought last: the newest [`MAX_KEPT`] products.

use crate::purchases::PurchaseCounts;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::Row;
use uuid::Uuid;

const MAX_KEPT: i64 = 50;

pub async fn add(transaction: &mut Transaction, counts: &PurchaseCounts) -> Result<(), StoreError> {
    let mut users: Vec<Uuid> = counts.recent.keys().map(|(user, _)| *user).collect();
    let products: Vec<Uuid> = counts.recent.keys().map(|(_, product)| *product).collect();
    let times: Vec<Time> = counts.recent.values().copied().map(Time).collect();
    let insert = sqlx::query(
        "insert into recommendation_recent as known (user_id, product_id, bought_at) \
         select * from unnest($1::uuid[], $2::uuid[], $3::timestamptz[]) on conflict (user_id, product_id) \
         do update set bought_at = greatest(known.bought_at, excluded.bought_at)",
    );
    transaction
        .execute(insert.bind(users.clone()).bind(products).bind(times))
        .await?;
    users.dedup();
    let delete = sqlx::query(
        "delete from recommendation_recent as old using (select user_id, product_id, \
             row_number() over (partition by user_id order by bought_at desc, product_id) as place \
             from recommendation_recent where user_id = any($1)) as ranked \
         where old.user_id = ranked.user_id and old.product_id = ranked.product_id and ranked.place > $2",
    );
    transaction.execute(delete.bind(users).bind(MAX_KEPT)).await.map(drop)
}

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
