//! Webhooks and their deliveries, in the customer's shard. A delivery is written with the note in the inbox, so that it
//! is known whatever happens to the worker, and claimed with a lease before it is sent; only the holder of the claim
//! may record what became of it.

use crate::store::time;
use crate::webhook::Endpoint;
use shop_contract::api::notification::Webhook;
use shop_kit_postgres::{Pool, ShardedPool, StoreError, Transaction, purge, traceparent};
use shop_kit_telemetry::trace::SpanContext;
use sqlx::Row;
use sqlx::postgres::PgRow;
use std::time::Duration;
use uuid::Uuid;

/// An event that may have to be delivered.
#[derive(Clone, Debug)]
pub struct NewDelivery {
    pub event_id: Uuid,
    pub user_id: Uuid,
    pub kind: String,
    pub body: String,
    /// The span that handled its event.
    pub cause: Option<SpanContext>,
}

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

/// Adds deliveries for those who have a webhook, due at once. Returns how many are new.
pub async fn add(transaction: &mut Transaction, new: &[NewDelivery]) -> Result<u64, StoreError> {
    let causes = new.iter().map(|one| one.cause.map(|span| span.to_string()));
    let query = sqlx::query(
        "insert into user_webhook_deliveries (event_id, user_id, kind, body, traceparent) \
         select new.event_id, new.user_id, new.kind, new.body, new.traceparent \
         from unnest($1::uuid[], $2::uuid[], $3::text[], $4::text[], $5::text[]) \
         as new (event_id, user_id, kind, body, traceparent) \
         join user_webhooks using (user_id) order by new.event_id on conflict do nothing",
    )
    .bind(new.iter().map(|one| one.event_id).collect::<Vec<_>>())
    .bind(new.iter().map(|one| one.user_id).collect::<Vec<_>>())
    .bind(new.iter().map(|one| one.kind.as_str()).collect::<Vec<_>>())
    .bind(new.iter().map(|one| one.body.as_str()).collect::<Vec<_>>())
    .bind(causes.collect::<Vec<_>>());
    transaction.execute(query).await
}

/// Claims the oldest due delivery of each of so many customers, but of none whose last one is under way or has to be
/// retried later. The webhook's row is locked meanwhile, so that two who claim at the same moment do not take two of
/// one customer.
pub async fn claim(pool: &Pool, customers: i64, lease: Duration) -> Result<Vec<Delivery>, StoreError> {
    let claim = Uuid::now_v7();
    let query = sqlx::query(
        "with free as (select user_id, url, secret from user_webhooks as webhook \
         where user_id in (select user_id from user_webhook_deliveries where state = 'waiting' and endpoint is null and due_at <= now()) \
         and not exists (select from user_webhook_deliveries as last where last.user_id = webhook.user_id \
         and last.state = 'waiting' and last.attempts > 0 and last.due_at > now()) \
         limit $3 for update of webhook skip locked), \
         oldest as (select distinct on (user_id) event_id, url, secret \
         from free join user_webhook_deliveries using (user_id) \
         where state = 'waiting' and endpoint is null and due_at <= now() order by user_id, event_id) \
         update user_webhook_deliveries as delivery \
         set claim = $1, attempts = attempts + 1, due_at = now() + $2 * interval '1 second' \
         from oldest where delivery.event_id = oldest.event_id and state = 'waiting' and due_at <= now() \
         returning delivery.event_id, body, url, secret, attempts, traceparent, claim",
    );
    let query = query.bind(claim).bind(lease.as_secs_f64()).bind(customers);
    pool.fetch_all(query, delivery).await
}

/// The same event gives the same id.
pub async fn add_for(
    transaction: &mut Transaction,
    endpoint: &Endpoint,
    new: &[NewDelivery],
) -> Result<u64, StoreError> {
    let new = || new.iter().filter(|it| endpoint.takes(&it.kind));
    let query = sqlx::query(
        "insert into user_webhook_deliveries (event_id, user_id, endpoint, kind, body) \
         select md5($2 || id)::uuid, $1, $2, kind, body from unnest($3::uuid[], $4::text[], $5::text[]) as new (id, kind, body) on conflict do nothing",
    )
    .bind(Uuid::nil())
    .bind(&endpoint.name)
    .bind(Vec::from_iter(new().map(|it| it.event_id)))
    .bind(Vec::from_iter(new().map(|it| it.kind.as_str())))
    .bind(Vec::from_iter(new().map(|it| it.body.as_str())));
    transaction.execute(query).await
}

pub async fn claim_for(
    pool: &Pool,
    endpoint: &Endpoint,
    limit: i64,
    lease: Duration,
) -> Result<Vec<Delivery>, StoreError> {
    let query = sqlx::query(
        "update user_webhook_deliveries set claim = $1, attempts = attempts + 1, due_at = now() + $2 * interval '1 second' \
         where event_id = any(array(select event_id from user_webhook_deliveries \
             where endpoint = $4 and state = 'waiting' and due_at <= now() order by due_at limit $3 for update skip locked)) \
         returning event_id, body, attempts, traceparent, claim, '' as url, '' as secret",
    );
    let query = query
        .bind(Uuid::now_v7())
        .bind(lease.as_secs_f64())
        .bind(limit)
        .bind(&endpoint.name);
    pool.fetch_all(query, |row| {
        Ok(Delivery {
            url: endpoint.url.clone(),
            secret: endpoint.secret.clone(),
            ..delivery(row)?
        })
    })
    .await
}

fn delivery(row: &PgRow) -> sqlx::Result<Delivery> {
    Ok(Delivery {
        event_id: row.try_get("event_id")?,
        body: row.try_get("body")?,
        cause: traceparent(row)?,
        url: row.try_get("url")?,
        secret: row.try_get("secret")?,
        attempts: row.try_get("attempts")?,
        claim: row.try_get("claim")?,
    })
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

/// Removes deliveries older than 30 days.
pub async fn sweep(pool: &Pool) -> Result<(), StoreError> {
    let old = "created_at < now() - interval '30 days'";
    purge(pool, "user_webhook_deliveries", old).await.map(drop)
}
