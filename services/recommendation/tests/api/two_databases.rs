//! Helpers for the tests of a shop that has the database `analytics`.

use crate::books::refund;
use crate::shop::{Shop, message, order, view};
use jiff::Timestamp;
use prometheus::Registry;
use serde_json::json;
use shop_contract::event::{ANALYTICS_WORK, ORDER_CONFIRMED, RECOMMENDATION_WORK, USER_DELETED, USER_MERGED};
use shop_kit_events::stream::Projection;
use shop_kit_events::{HandleError, Handler, Message};
use shop_kit_postgres::Pool;
use shop_kit_testshards::TIMEOUT;
use shop_recommendation::databases::Databases;
use shop_recommendation::job::analytics::AnalyticsHandler;
use shop_recommendation::job::projection::AnalyticsProjection;
use shop_recommendation::job::purchases::{PurchaseHandler, Unpruned};
use shop_recommendation::job::transfer::{Transfer, percent_gauge};
use shop_recommendation::store::transfer::{self, State};
use sqlx::{AssertSqlSafe, Row};
use std::time::Instant;
use uuid::Uuid;

impl Shop {
    pub fn analytics(&self) -> &Pool {
        self.databases.analytics.as_ref().unwrap()
    }

    /// A worker that shares the location with the shop's API.
    pub fn worker(&self, batch: usize) -> Transfer {
        Transfer {
            databases: self.databases.clone(),
            analytics: self.analytics().clone(),
            may_begin: true,
            batch,
            percent: percent_gauge(&Registry::new()).unwrap(),
        }
    }

    pub async fn transfer_until(&self, is_reached: impl Fn(State) -> bool) {
        let (worker, begun) = (self.worker(100), Instant::now());
        loop {
            let state = transfer::read(&self.pool).await.unwrap();
            if state.is_some_and(&is_reached) {
                return;
            }
            assert!(begun.elapsed() < TIMEOUT, "{state:?}");
            worker.step().await.unwrap();
        }
    }

    pub async fn transfer(&self) {
        self.transfer_until(|it| it.is_finished).await;
    }
}

/// Orders, refunds, views, merges and deletions of customers whom no other `lane` has.
pub fn events(lane: u128, orders: u128) -> Vec<Message> {
    let mut events = Vec::new();
    for n in 0..orders {
        let (id, user) = (Uuid::now_v7(), Uuid::from_u128(lane << 32 | (n / 3)));
        events.push(order(ORDER_CONFIRMED, id, user, &[n % 7, 7 + n % 5, 20 + n % 30]));
        events.push(view(user, n % 40));
        let earlier = Uuid::from_u128(lane << 32 | (n / 6));
        match n % 8 {
            2 => events.push(refund(id, 10, 10, Timestamp::now())),
            5 => events.push(deleted(earlier)),
            7 => events.push(message(USER_MERGED, json!({"user_id": user, "guests": [earlier]}))),
            _ => {}
        }
    }
    events
}

pub fn deleted(user: Uuid) -> Message {
    message(USER_DELETED, json!({"user_id": user, "guests": []}))
}

/// Gives an event to each consumer that would receive it. It is safe to repeat, because the stream's offset is checked.
pub async fn deliver(databases: &Databases, event: &Message) -> Result<(), HandleError> {
    let (batch, kind) = (std::slice::from_ref(event), event.kind.as_str());
    if RECOMMENDATION_WORK.routing_keys.contains(&kind) {
        let (databases, unpruned) = (databases.clone(), Unpruned::default());
        PurchaseHandler { databases, unpruned }.handle(batch).await?;
    }
    if ANALYTICS_WORK.routing_keys.contains(&kind) {
        let databases = databases.clone();
        AnalyticsHandler { databases }.handle(batch).await?;
    }
    let mut transaction = databases.pool().await?.begin().await?;
    let advance = sqlx::query(
        "insert into recommendation_offsets values ('analytics', $1::text, 0, 1, $1) on conflict do nothing",
    );
    if transaction.execute(advance.bind(event.id)).await? == 1 {
        AnalyticsProjection.apply(&mut transaction, batch).await?;
    }
    Ok(transaction.commit().await?)
}

pub async fn deliver_all(shop: &Shop, events: &[Message]) {
    for event in events {
        deliver(&shop.databases, event).await.unwrap();
    }
}

pub async fn run(pool: &Pool, statements: &str) {
    pool.execute(AssertSqlSafe(statements)).await.unwrap();
}

pub async fn texts(pool: &Pool, select: &str) -> Vec<String> {
    let select = sqlx::query(AssertSqlSafe(select));
    pool.fetch_all(select, |row| row.try_get(0)).await.unwrap()
}

/// The rows of all tables that the migrations have created for the service's data, without the times of their creation.
pub async fn contents(pool: &Pool) -> Vec<String> {
    let tables = "select tablename::text from pg_tables where schemaname = 'public' \
         and tablename ~ '^(analytics|recommendation)_(?!transfer|mirror|migrations)' order by 1";
    let mut rows = Vec::new();
    for table in texts(pool, tables).await {
        let select = format!(
            "select '{table} ' || (to_jsonb(stored) - '{{handled_at,due_at,leased_until,at}}'::text[])::text \
             from {table} as stored order by 1"
        );
        rows.extend(texts(pool, &select).await);
    }
    rows
}

pub fn assert_same(found: &[String], expected: &[String]) {
    let only =
        |these: &[String], others: &[String]| Vec::from_iter(these.iter().filter(|it| !others.contains(it)).cloned());
    assert!(
        found == expected,
        "surplus: {:#?}\nmissing: {:#?}",
        only(found, expected),
        only(expected, found)
    );
}
