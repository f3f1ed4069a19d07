//! Webhooks and their deliveries, in the customer's shard. A delivery is written with the note in the inbox, so that it
//! is known whatever happens to the worker, and claimed with a lease before it is sent; only the holder of the claim
//! may record what became of it.

use crate::store::{next_due, time};
use crate::webhook::Endpoint;
use shop_contract::api::notification::Webhook;
use shop_kit_postgres::{Pool, ShardedPool, StoreError, purge, traceparent};
use shop_kit_telemetry::trace::SpanContext;
use sqlx::Row;
use sqlx::postgres::PgRow;
use std::time::Duration;
use uuid::Uuid;

/// A claimed delivery, with where it goes now.
#[derive(Clone, Debug)]
pub struct Delivery {
    pub event_id: Uuid,
    pub body: String,
    /// The span that handled its event.
    pub cause: Option<SpanContext>,
    pub url: String,
    pub secret: String,
    /// This one included.
    pub attempts: i32,
    pub claim: Uuid,
}

/// The result of [`claim`] and [`claim_for`].
#[derive(Debug, Default)]
pub struct Claimed {
    pub deliveries: Vec<Delivery>,
    /// The time until the next of the other deliveries is due.
    pub next_due: Option<Duration>,
}

/// What became of an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    Delivered,
    /// Tried again after a while.
    Retry(Duration),
    GivenUp,
}

/// False when there is no such account (any more).
pub async fn set(shards: &ShardedPool, user: Uuid, url: &str, secret: &str) -> Result<bool, StoreError> {
    let query = sqlx::query(
        "insert into user_webhooks (user_id, url, secret) select id, $2, $3 from users \
         where id = $1 and deleted_at is null for update \
         on conflict (user_id) do update set url = $2, secret = $3, created_at = now()",
    );
    let query = query.bind(user).bind(url).bind(secret);
    Ok(shards.of_user(user)?.pool.execute(query).await? == 1)
}

/// Without its secret, which is shown only when it is set.
pub async fn find(shards: &ShardedPool, user: Uuid) -> Result<Option<Webhook>, StoreError> {
    let query = sqlx::query("select url, created_at from user_webhooks where user_id = $1").bind(user);
    let read = |row: &PgRow| {
        Ok(Webhook {
            url: row.try_get("url")?,
            created_at: time(row, "created_at")?,
        })
    };
    shards.of_user(user)?.pool.fetch_optional(query, read).await
}

/// With the deliveries that wait for it; false when there was none.
pub async fn remove(shards: &ShardedPool, user: Uuid) -> Result<bool, StoreError> {
    let query = sqlx::query(
        "with waiting as (delete from user_webhook_deliveries where user_id = $1 and state = 'waiting') \
         delete from user_webhooks where user_id = $1",
    );
    Ok(shards.of_user(user)?.pool.execute(query.bind(user)).await? == 1)
}

/// Claims the oldest due delivery of each of so many customers, but of none whose last one is under way or has to be
/// retried later. The webhook's row is locked meanwhile, so that two who claim at the same moment do not take two of
/// one customer.
pub async fn claim(pool: &Pool, customers: i64, lease: Duration) -> Result<Claimed, StoreError> {
    let claim = Uuid::now_v7();
    let query = sqlx::query(
        "with free as (select user_id, url, secret from user_webhooks as webhook \
         where user_id in (select user_id from user_webhook_deliveries where state = 'waiting' and endpoint is null and due_at <= now()) \
         and not exists (select from user_webhook_deliveries as last where last.user_id = webhook.user_id \
         and last.state = 'waiting' and last.attempts > 0 and last.due_at > now()) \
         limit $3 for update of webhook skip locked), \
         oldest as (select distinct on (user_id) event_id, url, secret \
         from free join user_webhook_deliveries using (user_id) \
         where state = 'waiting' and endpoint is null and due_at <= now() order by user_id, event_id), \
         claimed as (update user_webhook_deliveries as delivery \
         set claim = $1, attempts = attempts + 1, due_at = now() + $2 * interval '1 second' \
         from oldest where delivery.event_id = oldest.event_id and state = 'waiting' and due_at <= now() \
         returning delivery.event_id, body, url, secret, attempts, traceparent, claim) \
         select claimed.*, next_due from (select extract(epoch from min(due_at) - now())::float8 as next_due \
         from user_webhook_deliveries where state = 'waiting' and endpoint is null and due_at > now()) as later \
         left join claimed on true",
    );
    let query = query.bind(claim).bind(lease.as_secs_f64()).bind(customers);
    pool.fetch_all(query, claimed_row).await.map(claimed)
}

/// Claims the due deliveries of one of the merchant's endpoints, oldest first.
pub async fn claim_for(pool: &Pool, endpoint: &Endpoint, limit: i64, lease: Duration) -> Result<Claimed, StoreError> {
    let query = sqlx::query(
        "with claimed as (update user_webhook_deliveries \
             set claim = $1, attempts = attempts + 1, due_at = now() + $2 * interval '1 second' \
             where event_id = any(array(select event_id from user_webhook_deliveries \
             where endpoint = $4 and state = 'waiting' and due_at <= now() order by due_at limit $3 for update skip locked)) \
             returning event_id, body, attempts, traceparent, claim, '' as url, '' as secret) \
         select claimed.*, next_due from (select extract(epoch from min(due_at) - now())::float8 as next_due \
         from user_webhook_deliveries where state = 'waiting' and endpoint = $4 and due_at > now()) as later \
         left join claimed on true",
    );
    let query = query
        .bind(Uuid::now_v7())
        .bind(lease.as_secs_f64())
        .bind(limit)
        .bind(&endpoint.name);
    let mut found = claimed(pool.fetch_all(query, claimed_row).await?);
    for delivery in &mut found.deliveries {
        delivery.url.clone_from(&endpoint.url);
        delivery.secret.clone_from(&endpoint.secret);
    }
    Ok(found)
}

/// A claim returns one row without a delivery if none is due.
type ClaimedRow = (Option<Delivery>, Option<Duration>);

fn claimed_row(row: &PgRow) -> sqlx::Result<ClaimedRow> {
    let Some(claim) = row.try_get::<Option<Uuid>, _>("claim")? else {
        return Ok((None, next_due(row)?));
    };
    let delivery = Delivery {
        event_id: row.try_get("event_id")?,
        body: row.try_get("body")?,
        cause: traceparent(row)?,
        url: row.try_get("url")?,
        secret: row.try_get("secret")?,
        attempts: row.try_get("attempts")?,
        claim,
    };
    Ok((Some(delivery), next_due(row)?))
}

fn claimed(rows: Vec<ClaimedRow>) -> Claimed {
    Claimed {
        next_due: rows.first().and_then(|row| row.1),
        deliveries: rows.into_iter().filter_map(|row| row.0).collect(),
    }
}

/// Records what became of it, unless somebody else has claimed it since.
pub async fn settle(pool: &Pool, delivery: &Delivery, outcome: &Outcome) -> Result<(), StoreError> {
    let (state, after) = match outcome {
        Outcome::Delivered => ("delivered", Duration::ZERO),
        Outcome::Retry(after) => ("waiting", *after),
        Outcome::GivenUp => ("given_up", Duration::ZERO),
    };
    let query = sqlx::query(
        "update user_webhook_deliveries set state = $3, claim = null, due_at = now() + $4 * interval '1 second' \
         where event_id = $1 and claim = $2",
    )
    .bind(delivery.event_id)
    .bind(delivery.claim)
    .bind(state)
    .bind(after.as_secs_f64());
    pool.execute(query).await.map(drop)
}

/// Returns claimed deliveries to the queue without counting an attempt.
pub async fn release(pool: &Pool, deliveries: &[Delivery]) -> Result<(), StoreError> {
    let query = sqlx::query(
        "update user_webhook_deliveries set claim = null, attempts = attempts - 1, due_at = now() \
         where event_id = any($1) and claim = any($2)",
    )
    .bind(Vec::from_iter(deliveries.iter().map(|it| it.event_id)))
    .bind(Vec::from_iter(deliveries.iter().map(|it| it.claim)));
    pool.execute(query).await.map(drop)
}

/// Removes deliveries older than 30 days.
pub async fn sweep(pool: &Pool) -> Result<(), StoreError> {
    let old = "created_at < now() - interval '30 days'";
    purge(pool, "user_webhook_deliveries", old).await.map(drop)
}
