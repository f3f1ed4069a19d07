//! Copies payments from the database `payments` to their customers' shards. The source no longer changes, and a copy
//! never replaces a row in a shard, so any process may copy any payment at any time and more than once.

use super::payment::{Subject, read_subject};
use super::view::Filter;
use futures::future::try_join_all;
use shop_kit_postgres::{Pool, ShardedPool, StoreError};
use sqlx::Row;
use std::collections::HashSet;
use uuid::Uuid;

/// The number of payments in one statement.
const CHUNK: usize = 250;

/// Reads each payment with the rows that belong to it, as one JSON document.
const EXPORT: &str = "\
/* export payments */
select coalesce(jsonb_agg(jsonb_build_object(
    'payment', to_jsonb(payments),
    'refunds', (select jsonb_agg(to_jsonb(refund) || ids) from payment_refunds as refund where payment_id = payments.id),
    'ledger', (select jsonb_agg(to_jsonb(entry) || ids) from provider_ledger as entry where entry.order_id = payments.order_id),
    'addresses', (select jsonb_agg(to_jsonb(address) || ids) from payment_addresses as address where payment_id = payments.id),
    'keys', (select jsonb_agg(to_jsonb(answer) || jsonb_build_object('owner', payments.user_id, 'key', owner || ' ' || key))
        from payment_idempotency as answer where location = '/api/v1/payments/' || payments.id))), '[]')::text
from payments, jsonb_build_object('order_id', order_id, 'user_id', user_id) as ids where order_id = any($1)";

/// The other rows are written only together with their payment, so that none comes back after the shard has deleted it.
/// Payments are inserted in the order of `order_id`, like those of `changes`, so that the statements cannot deadlock.
const IMPORT: &str = "\
/* import payments */
with incoming as (
    select * from jsonb_to_recordset($1::text::jsonb) as incoming (payment jsonb, refunds jsonb, ledger jsonb, addresses jsonb,
        keys jsonb)
), added as (
    insert into payments select copied.* from incoming, jsonb_populate_record(null::payments, payment) as copied
    order by copied.order_id on conflict (order_id) do nothing returning order_id
), fresh as (
    select * from incoming where (payment ->> 'order_id')::uuid in (table added)
), added_refunds as (
    insert into payment_refunds select copied.* from fresh, jsonb_populate_recordset(null::payment_refunds, refunds) as copied
), added_ledger as (
    insert into provider_ledger (key, operation, payment_id, order_id, amount_minor, currency, outcome, reason, attempts,
        needed_attempts, synthetic, at, user_id)
    select key, operation, payment_id, order_id, amount_minor, currency, outcome, reason, attempts,
        needed_attempts, synthetic, at, user_id
    from fresh, jsonb_populate_recordset(null::provider_ledger, ledger) on conflict do nothing
), added_addresses as (
    insert into payment_addresses select copied.* from fresh, jsonb_populate_recordset(null::payment_addresses, addresses) as copied
    on conflict do nothing
), added_keys as (
    insert into payment_idempotency select copied.* from fresh, jsonb_populate_recordset(null::payment_idempotency, keys) as copied
    on conflict do nothing
)
select count(*) from added";

/// Payments in the database `payments`.
#[derive(Clone, Copy)]
pub enum Selection<'a> {
    Id(Uuid),
    Orders(&'a [Uuid]),
    Customers(&'a [Uuid]),
    References(&'a [&'a str]),
    /// Those that could be on a page of [`super::view::list`].
    Page {
        filter: Filter,
        before: Option<Uuid>,
        limit: i64,
    },
    /// Those that are waiting for a call to the provider, and the first that are waiting for its statement.
    Unfinished,
    /// The next ones after an order, in the order of their orders, and without the operator's synthetic ones.
    After {
        order: Uuid,
        limit: i64,
    },
}

pub async fn select(central: &Pool, selection: Selection<'_>) -> Result<Vec<Subject>, StoreError> {
    let query = |rest: &str| {
        sqlx::query(sqlx::AssertSqlSafe(format!(
            "select order_id, user_id from payments where {rest}"
        )))
    };
    let select = match selection {
        Selection::Id(id) => query("id = $1").bind(id),
        Selection::Orders(orders) => query("order_id = any($1)").bind(orders),
        Selection::Customers(users) => query("user_id = any($1)").bind(users),
        Selection::References(references) => query("reference = any($1)").bind(references),
        Selection::Page { filter, before, limit } => {
            let select = query(&filter.page()).bind(filter.user).bind(filter.order);
            select.bind(filter.id).bind(before.unwrap_or(Uuid::max())).bind(limit)
        }
        Selection::Unfinished => query(
            "state in ('authorizing', 'capturing', 'voiding') union select order_id, user_id from payments \
             where id = any(array(select payment_id from payment_refunds where state = 'pending')) \
             union (select order_id, user_id from payments where statement_due_at is not null \
             order by statement_due_at limit 10000)",
        ),
        Selection::After { order, limit } => {
            let select = query("order_id > $1 and not synthetic order by order_id limit $2");
            select.bind(order).bind(limit)
        }
    };
    central.fetch_all(select, read_subject).await
}

/// Returns how many of the payments were missing in their shards.
pub async fn copy_missing(central: &Pool, shards: &ShardedPool, payments: Vec<Subject>) -> Result<i64, StoreError> {
    let groups = shards.group_by_user(payments, |payment| payment.user_id)?;
    let mut copies = Vec::new();
    for (shard, payments) in &groups {
        copies.push(copy_to(&shard.pool, central, payments));
    }
    Ok(try_join_all(copies).await?.into_iter().sum())
}

/// The orders of those payments that a shard does not have.
pub async fn missing_in(shard: &Pool, payments: &[Subject]) -> Result<Vec<Uuid>, StoreError> {
    let mut orders = Vec::from_iter(payments.iter().map(|payment| payment.order_id));
    let select = sqlx::query("select order_id from payments where order_id = any($1)").bind(&orders);
    let present = HashSet::<Uuid>::from_iter(shard.fetch_all(select, |row| row.try_get(0)).await?);
    orders.retain(|order| !present.contains(order));
    Ok(orders)
}

async fn copy_to(shard: &Pool, central: &Pool, payments: &[Subject]) -> Result<i64, StoreError> {
    let mut copied = 0;
    for chunk in payments.chunks(CHUNK) {
        let orders = missing_in(shard, chunk).await?;
        if orders.is_empty() {
            continue;
        }
        let export = sqlx::query(EXPORT).bind(&orders);
        let document: String = central.fetch_one(export, |row| row.try_get(0)).await?;
        let import = sqlx::query(IMPORT).bind(document);
        copied += shard.fetch_one(import, |row| row.try_get::<i64, _>(0)).await?;
    }
    Ok(copied)
}

/// Copies the ledger rows of the orders in `(after, through]` that have no payment, which is damage that reconciliation
/// must continue to report. They belong to no known customer. Returns how many were missing.
pub async fn copy_orphans(central: &Pool, shards: &ShardedPool, after: Uuid, through: Uuid) -> Result<i64, StoreError> {
    let export = sqlx::query(
        "select jsonb_agg(entry)::text from provider_ledger as entry where order_id > $1 and order_id <= $2 and not synthetic \
         and not exists (select from payments where order_id = entry.order_id and order_id > $1 and order_id <= $2)",
    );
    let export = export.bind(after).bind(through);
    let Some(document): Option<String> = central.fetch_one(export, |row| row.try_get(0)).await? else {
        return Ok(0);
    };
    let import = sqlx::query(
        "insert into provider_ledger (key, operation, payment_id, order_id, amount_minor, currency, outcome, reason, attempts, \
             needed_attempts, synthetic, at, user_id) \
         select key, operation, payment_id, order_id, amount_minor, currency, outcome, reason, attempts, \
             needed_attempts, synthetic, at, $2 \
         from jsonb_populate_recordset(null::provider_ledger, $1::text::jsonb) on conflict do nothing",
    );
    let shard = shards.of_user(Uuid::nil())?.pool;
    let copied = shard.execute(import.bind(document).bind(Uuid::nil())).await?;
    Ok(copied.cast_signed())
}
