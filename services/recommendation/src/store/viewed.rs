//! What each customer looked at last, and what becomes of it with their account. Changed only under `analytics::lock`.

use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::Row;
use uuid::Uuid;

const MAX_KEPT: i64 = 25;

/// Each with its customer and product.
pub async fn add(transaction: &mut Transaction, views: Vec<(Uuid, Uuid, Time)>) -> Result<(), StoreError> {
    if views.is_empty() {
        return Ok(());
    }
    let (users, products, times): (Vec<_>, Vec<_>, Vec<_>) = views.into_iter().collect();
    let insert = sqlx::query(
        "insert into recommendation_viewed as known select coalesce(merged_into, user_id), product_id, max(at) \
         from unnest($1::uuid[], $2::uuid[], $3::timestamptz[]) as new (user_id, product_id, at) \
         left join recommendation_former_users as guest using (user_id) \
         where not exists (select from recommendation_former_users where user_id = coalesce(guest.merged_into, new.user_id)) \
         group by 1, 2 on conflict (user_id, product_id) do update set viewed_at = greatest(known.viewed_at, excluded.viewed_at) \
         returning user_id",
    );
    let insert = insert.bind(users).bind(products).bind(times);
    let users: Vec<Uuid> = transaction.fetch_all(insert, |row| row.try_get(0)).await?;
    let delete = sqlx::query(
        "delete from recommendation_viewed as old using (select user_id, product_id, \
             row_number() over (partition by user_id order by viewed_at desc, product_id) as place \
             from recommendation_viewed where user_id = any($1)) as ranked \
         where old.user_id = ranked.user_id and old.product_id = ranked.product_id and ranked.place > $2",
    );
    transaction.execute(delete.bind(users).bind(MAX_KEPT)).await.map(drop)
}

pub async fn of_user(pool: &Pool, user: Uuid) -> Result<Vec<Uuid>, StoreError> {
    let select = sqlx::query("select product_id from recommendation_viewed where user_id = $1");
    pool.fetch_all(select.bind(user), |row| row.try_get(0)).await
}

/// What the guests bought becomes part of what the account has looked at.
pub async fn merge(transaction: &mut Transaction, user: Uuid, guests: &[Uuid]) -> Result<(), StoreError> {
    let take = sqlx::query(
        "with noted as (insert into recommendation_former_users select unnest($2::uuid[]), $1 on conflict do nothing), \
         viewed as (delete from recommendation_viewed where user_id = any($2) returning product_id, viewed_at), \
         bought as (delete from recommendation_recent where user_id = any($2) returning product_id, bought_at) \
         table viewed union all table bought",
    );
    let take = take.bind(user).bind(guests);
    let views = transaction
        .fetch_all(take, |row| Ok((user, row.try_get(0)?, row.try_get(1)?)))
        .await?;
    add(transaction, views).await
}

pub async fn forget(transaction: &mut Transaction, user: Uuid) -> Result<(), StoreError> {
    let delete = sqlx::query(
        "with noted as (insert into recommendation_former_users values ($1) on conflict do nothing) \
         delete from recommendation_viewed where user_id = $1",
    );
    transaction.execute(delete.bind(user)).await.map(drop)
}
