//! The orders that have changed, according to the outboxes of `order` and `payment`. An event is written in the transaction
//! of its change, so it is there even if the broker has lost it.

use super::Sources;
use super::snapshot::fetch_all;
use super::window::{LIMIT, Window, unite};
use futures::future::try_join_all;
use shop_contract::event::{
    ORDER_CONFIRMED, ORDER_PLACED, ORDER_RETURN_REFUSED, ORDER_RETURN_REQUESTED, ORDER_SHIPPED,
    PAYMENT_AUTHENTICATION_REQUIRED, PAYMENT_AUTHORIZED, PAYMENT_CAPTURED,
};
use shop_kit_postgres::{Pool, StoreError};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use uuid::Uuid;

/// The steps of a checkout, which is checked when it settles or is late, and changes that move neither money nor stock.
const IGNORED: [&str; 8] = [
    ORDER_PLACED,
    PAYMENT_AUTHENTICATION_REQUIRED,
    PAYMENT_AUTHORIZED,
    PAYMENT_CAPTURED,
    ORDER_CONFIRMED,
    ORDER_SHIPPED,
    ORDER_RETURN_REQUESTED,
    ORDER_RETURN_REFUSED,
];
/// A pattern cannot fail on a payload, unlike a cast to JSON.
const ORDER_ID: &str = r#""order_id":"([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})""#;
/// With a smaller share, the shard that happens to be busiest would end most windows early.
const SMALLEST_SHARE: usize = 50;

/// The ID of an event, and its order.
type Event = (Uuid, Option<Uuid>);

impl Sources {
    /// The orders of the events between two event IDs. `reached` is the ID of an event.
    pub async fn changes(&self, after: Uuid, before: Uuid) -> Result<Window, StoreError> {
        let shards = self.shards.all();
        let share = (LIMIT / shards.len().max(1)).max(SMALLEST_SHARE);
        let with_payments = self.shards_with_payments();
        let mut from_shards = Vec::new();
        for (shards, outbox) in [(&shards, "outbox"), (&with_payments, "payment_outbox")] {
            from_shards.extend(shards.iter().map(|it| events(&it.pool, outbox, after, before, share)));
        }
        let (from_shards, from_payments) = tokio::try_join!(
            try_join_all(from_shards),
            events(&self.payments, "payment_outbox", after, before, LIMIT)
        )?;
        let ids = |events: &Vec<Event>| Vec::from_iter(events.iter().map(|(id, _)| *id));
        let of_shards = unite(from_shards.iter().map(ids).collect(), share, before);
        let of_payments = unite(vec![ids(&from_payments)], LIMIT, before);
        let reached = of_shards.reached.min(of_payments.reached);
        let all = from_shards.into_iter().flatten().chain(from_payments);
        let mut orders = Vec::from_iter(all.filter(|(id, _)| *id <= reached).filter_map(|(_, order)| order));
        orders.sort_unstable();
        orders.dedup();
        Ok(Window {
            ids: orders,
            reached,
            complete: of_shards.complete && of_payments.complete,
        })
    }
}

async fn events(pool: &Pool, outbox: &str, after: Uuid, before: Uuid, limit: usize) -> Result<Vec<Event>, StoreError> {
    let select = format!(
        "select pg_is_in_recovery() as is_standby, coalesce(array_agg(id order by id), '{{}}') as events, \
           coalesce(array_agg(substring(payload from '{ORDER_ID}')::uuid order by id), '{{}}') as orders \
         from (select id, payload from {outbox} where id > $1 and id < $2 and kind <> all($3) \
           and payload not like '%\"synthetic\":true%' order by id limit $4) as events"
    );
    let select = sqlx::query(AssertSqlSafe(select)).bind(after).bind(before);
    let select = select.bind(IGNORED.to_vec()).bind(limit as i64);
    let read = |row: &PgRow| {
        let (events, orders): (Vec<Uuid>, Vec<Option<Uuid>>) = (row.try_get("events")?, row.try_get("orders")?);
        Ok(Vec::from_iter(events.into_iter().zip(orders)))
    };
    Ok(fetch_all(pool, select, read).await?.pop().unwrap_or_default())
}
