//! The feed of a customer, in the customer's shard.

use crate::store::time;
use shop_contract::api::notification::Notification;
use shop_contract::event::NOTIFICATION_WORK;
use shop_kit_postgres::{Pool, ShardedPool, StoreError, Time, purge};
use shop_kit_telemetry::trace::SpanContext;
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// An event for the customer's feed and for webhooks.
#[derive(Clone, Debug)]
pub struct NewNotification {
    pub event_id: Uuid,
    pub user_id: Uuid,
    pub order_id: Uuid,
    pub kind: String,
    /// The body of a webhook call.
    pub body: String,
    /// The names of the merchant's endpoints that receive the event.
    pub endpoints: Vec<String>,
    /// The span that handled the event.
    pub cause: Option<SpanContext>,
}

/// Records the events in the inbox, and adds the feed entries and webhook deliveries of those that are new. Returns the
/// endpoint of each new delivery, which is `None` for a customer's webhook.
pub async fn add(pool: &Pool, new: &[NewNotification]) -> Result<Vec<Option<String>>, StoreError> {
    let (mut endpoints, mut their_events) = (Vec::new(), Vec::new());
    for one in new {
        for endpoint in &one.endpoints {
            endpoints.push(endpoint.as_str());
            their_events.push(one.event_id);
        }
    }
    let query = sqlx::query(include_str!("notify.sql"))
        .bind(NOTIFICATION_WORK.name)
        .bind(Vec::from_iter(new.iter().map(|one| one.event_id)))
        .bind(Vec::from_iter(new.iter().map(|_| Uuid::now_v7())))
        .bind(Vec::from_iter(new.iter().map(|one| one.user_id)))
        .bind(Vec::from_iter(new.iter().map(|one| one.order_id)))
        .bind(Vec::from_iter(new.iter().map(|one| one.kind.as_str())))
        .bind(Vec::from_iter(new.iter().map(|one| one.body.as_str())))
        .bind(Vec::from_iter(
            new.iter().map(|one| one.cause.map(|span| span.to_string())),
        ))
        .bind(endpoints)
        .bind(their_events)
        .bind(Uuid::nil());
    pool.fetch_all(query, |row| row.try_get(0)).await
}

/// Newest first, older than `before`.
pub async fn list(
    shards: &ShardedPool,
    user: Uuid,
    before: Option<Uuid>,
    limit: i64,
) -> Result<Vec<Notification>, StoreError> {
    let query = sqlx::query(
        "select id, kind, order_id, created_at, read_at from user_notifications \
         where user_id = $1 and id < $2 order by id desc limit $3",
    );
    let read = |row: &PgRow| {
        let read_at: Option<Time> = row.try_get("read_at")?;
        Ok(Notification {
            id: row.try_get("id")?,
            kind: row.try_get("kind")?,
            order_id: row.try_get("order_id")?,
            created_at: time(row, "created_at")?,
            read_at: read_at.map(|time| time.to_string()),
        })
    };
    let query = query.bind(user).bind(before.unwrap_or(Uuid::max())).bind(limit);
    shards.of_user(user)?.pool.fetch_all(query, read).await
}

/// False when the customer has no such notification. Reading twice keeps the first time.
pub async fn mark_read(shards: &ShardedPool, user: Uuid, id: Uuid) -> Result<bool, StoreError> {
    let query =
        sqlx::query("update user_notifications set read_at = coalesce(read_at, now()) where id = $1 and user_id = $2");
    let marked = shards.of_user(user)?.pool.execute(query.bind(id).bind(user)).await?;
    Ok(marked == 1)
}

pub async fn mark_all_read(shards: &ShardedPool, user: Uuid) -> Result<(), StoreError> {
    let query = sqlx::query("update user_notifications set read_at = now() where user_id = $1 and read_at is null");
    shards.of_user(user)?.pool.execute(query.bind(user)).await.map(drop)
}

/// Removes what is older than 90 days.
pub async fn sweep(pool: &Pool) -> Result<(), StoreError> {
    let old = "created_at < now() - interval '90 days'";
    purge(pool, "user_notifications", old).await.map(drop)
}
