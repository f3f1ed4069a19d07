//! Deletes the expired part of the ledger, in steps of one transaction each. A movement is deleted only after the balances
//! include it. No step does anything while the database is being moved, or in the catalogue after a transfer has begun.

use shop_kit_postgres::month::Month;
use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::postgres::PgRow;
use sqlx::{AssertSqlSafe, Row};
use std::num::NonZeroU16;
use uuid::Uuid;

/// The number of rows that one step reads.
pub const BATCH: i64 = 500;
const LEDGER: &str = "stock_movements";
const OF_MERCHANTS: &str = "stock_movements_of_merchants";
const OTHER_MONTHS: &str = "stock_movements_other_months";

/// The start of the oldest month that is kept.
#[derive(Clone, Copy, Debug)]
pub struct Cutoff {
    pub time: Time,
    /// Greater than every UUID of version 7 from before that time.
    pub id: Uuid,
}

impl Cutoff {
    /// Keeps the current month and so many full months. Returns `None` if that reaches back before 1970.
    pub fn keeping(months: NonZeroU16) -> Option<Self> {
        let month = Month::of(Time::now().0).plus(-i32::from(months.get()));
        Some(Self {
            time: Time(format!("{month}T00:00:00Z").parse().ok()?),
            id: *month.ids()?.start(),
        })
    }
}

/// A monthly partition of the movements of orders.
pub struct Partition {
    pub name: String,
    first_order: Uuid,
    last_order: Uuid,
}

/// The ID before which `reconciliation` no longer needs the movements of orders.
pub async fn orders_before(catalog: &Pool) -> Result<Uuid, StoreError> {
    let select = sqlx::query("select orders_before from stock_retention");
    let found = catalog.fetch_optional(select, |row| row.try_get(0)).await?;
    Ok(found.unwrap_or_default())
}

/// Also returns the ID up to which movements may be added to the balances. Returns `None` while the expiry has to pause.
async fn begin(pool: &Pool) -> Result<Option<(Transaction, i64)>, StoreError> {
    let has_stock = pool
        .shard()
        .map_or("not exists (select from stock_transfer)", |_| "true");
    let select = sqlx::query(AssertSqlSafe(format!(
        "select added_through, set_config('shop.expiring_ledger', 'on', true), set_config('lock_timeout', '500ms', true) \
         from stock_balances_cursor where to_regnamespace('shop_move') is null and {has_stock}"
    )));
    let mut transaction = pool.begin().await?;
    match transaction.fetch_optional(select, |row| row.try_get(0)).await? {
        Some(through) => Ok(Some((transaction, through))),
        None => transaction.commit().await.map(|()| None),
    }
}

/// Deletes expired restocks and adjustments from the ID `from` on. Returns where to continue, or `None` if there were none.
pub async fn delete_merchant_movements(pool: &Pool, cutoff: Cutoff, from: i64) -> Result<Option<i64>, StoreError> {
    let Some((mut transaction, through)) = begin(pool).await? else {
        return Ok(None);
    };
    // The time has no index. It grows with the ID, so the search ends at the first batch that has no expired row.
    let select = sqlx::query(AssertSqlSafe(format!(
        "select product_id, id from (select * from {OF_MERCHANTS} where id between $1 and $2 order by id limit {BATCH}) as next \
         where created_at < $3"
    )));
    let select = select.bind(from).bind(through).bind(cutoff.time);
    let keys = transaction.fetch_all(select, key).await?;
    delete(transaction, OF_MERCHANTS, &keys, through).await?;
    Ok(keys.iter().map(|(_, id)| *id).max())
}

/// Deletes expired movements of orders whose month has no partition. Returns whether there were any.
pub async fn delete_other_months(pool: &Pool, cutoff: Cutoff, orders_before: Uuid) -> Result<bool, StoreError> {
    let Some((mut transaction, through)) = begin(pool).await? else {
        return Ok(false);
    };
    let select = sqlx::query(AssertSqlSafe(format!(
        "select product_id, id from {OTHER_MONTHS} as m where order_id < $1 and id <= $2 and created_at < $3 \
         and not exists (select from inventory_reservations where order_id = m.order_id) order by order_id limit {BATCH}"
    )));
    let select = select.bind(orders_before).bind(through).bind(cutoff.time);
    let keys = transaction.fetch_all(select, key).await?;
    delete(transaction, OTHER_MONTHS, &keys, through).await?;
    Ok(!keys.is_empty())
}

/// A movement's ID is unique only together with its product, because shards can be merged.
fn key(row: &PgRow) -> sqlx::Result<(Uuid, i64)> {
    Ok((row.try_get("product_id")?, row.try_get("id")?))
}

async fn delete(
    mut transaction: Transaction,
    table: &str,
    keys: &[(Uuid, i64)],
    through: i64,
) -> Result<(), StoreError> {
    if !keys.is_empty() {
        let (products, ids): (Vec<Uuid>, Vec<i64>) = keys.iter().copied().unzip();
        complete_balances(&mut transaction, table, &products, through).await?;
        let delete = sqlx::query(AssertSqlSafe(format!(
            "delete from {table} where id = any($2) and (product_id, id) in (select * from unnest($1::uuid[], $2::bigint[]))"
        )));
        transaction.execute(delete.bind(products).bind(ids)).await?;
    }
    transaction.commit().await
}

/// Ensures that the balances of these products include their movements in `table` up to the ID `through`.
///
/// In the catalogue, they always do. A shard takes the cursor of any other shard in a move, so a product's balance can lag
/// behind the cursor until the product's next movement.
async fn complete_balances(
    transaction: &mut Transaction,
    table: &str,
    products: &[Uuid],
    through: i64,
) -> Result<(), StoreError> {
    if transaction.shard().is_none() {
        return Ok(());
    }
    let is_missing = "m.product_id = p.id and m.id <= $2 \
         and m.id > coalesce((select added_through from stock_balances where product_id = p.id), 0)";
    let select = sqlx::query(AssertSqlSafe(format!(
        "select distinct p.id from unnest($1::uuid[]) as p (id) \
         where (select true from {table} as m where {is_missing} limit 1)"
    )));
    let select = select.bind(products).bind(through);
    let lagging: Vec<Uuid> = transaction.fetch_all(select, |row| row.try_get(0)).await?;
    if lagging.is_empty() {
        return Ok(());
    }
    // Whoever changes a balance holds this lock.
    transaction
        .execute("select from stock_balances_cursor for update")
        .await?;
    let add = sqlx::query(AssertSqlSafe(format!(
        "insert into stock_balances as known select p.id, later.quantity, $2 from unnest($1::uuid[]) as p (id), \
             lateral (select sum(quantity) as quantity from {LEDGER} as m where {is_missing}) as later \
         where later.quantity is not null \
         on conflict (product_id) do update set quantity = known.quantity + excluded.quantity, added_through = excluded.added_through"
    )));
    transaction.execute(add.bind(lagging).bind(through)).await.map(drop)
}

/// Deletes expired rows of `stock_changes` after an ID. Returns where to continue, or `None` at the end.
pub async fn delete_changes(pool: &Pool, cutoff: Cutoff, after: Uuid) -> Result<Option<Uuid>, StoreError> {
    let Some((mut transaction, _)) = begin(pool).await? else {
        return Ok(None);
    };
    // A count has the ID of the time at which it was taken, and can be applied later.
    let delete = sqlx::query(AssertSqlSafe(format!(
        "with next as (select id from stock_changes where id > $1 and id < $2 order by id limit {BATCH}), \
         deleted as (delete from stock_changes where id = any(array(table next)) and created_at < $3) \
         select id from next order by id desc limit 1"
    )));
    let delete = delete.bind(after).bind(cutoff.id).bind(cutoff.time);
    let last = transaction.fetch_optional(delete, |row| row.try_get(0)).await?;
    transaction.commit().await.map(|()| last)
}

/// The monthly partitions whose orders are all before an ID, oldest first.
pub async fn partitions_before(pool: &Pool, order: Uuid) -> Result<Vec<Partition>, StoreError> {
    let select = sqlx::query(
        "select inhrelid::regclass::text from pg_inherits where inhparent = 'stock_movements_of_orders'::regclass order by 1",
    );
    let names: Vec<String> = pool.fetch_all(select, |row| row.try_get(0)).await?;
    let partition = |name: String| {
        let (first_order, last_order) = Month::of_partition(LEDGER, &name)?.ids()?.into_inner();
        (last_order < order).then_some(Partition {
            name,
            first_order,
            last_order,
        })
    };
    Ok(names.into_iter().filter_map(partition).collect())
}

impl Partition {
    /// If the partition has expired, returns an ID that none of its movements exceeds.
    pub async fn expired_through(&self, pool: &Pool, cutoff: Cutoff) -> Result<Option<i64>, StoreError> {
        let Some((mut transaction, through)) = begin(pool).await? else {
            return Ok(None);
        };
        let has_expired = self.has_expired(&mut transaction, cutoff, through).await?;
        transaction.commit().await?;
        Ok((has_expired && !self.has_recent_row(pool, cutoff).await?).then_some(through))
    }

    /// After shards were merged, the row with the highest ID need not be the newest. This reads the partition in short steps.
    async fn has_recent_row(&self, pool: &Pool, cutoff: Cutoff) -> Result<bool, StoreError> {
        const PAGES: i64 = 2_000;
        let size = sqlx::query("select pg_relation_size($1::text::regclass) / current_setting('block_size')::bigint");
        let pages: i64 = pool.fetch_one(size.bind(&self.name), |row| row.try_get(0)).await?;
        for first in (0..pages).step_by(PAGES as usize) {
            let select = sqlx::query(AssertSqlSafe(format!(
                "select exists (select from {} where ctid >= '({first},0)' and ctid < '({},0)' and created_at >= $1)",
                self.name,
                first + PAGES
            )));
            if pool.fetch_one(select.bind(cutoff.time), |row| row.try_get(0)).await? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// An order that still has a reservation can still return goods, and `reconciliation` compares it with its movements.
    async fn has_expired(
        &self,
        transaction: &mut Transaction,
        cutoff: Cutoff,
        through: i64,
    ) -> Result<bool, StoreError> {
        let select = sqlx::query(AssertSqlSafe(format!(
            "select (select id <= $1 and created_at < $2 from {} order by id desc limit 1) is not false and (select order_id \
                 from inventory_reservations where order_id between $3 and $4 order by order_id limit 1) is null",
            self.name
        )));
        let select = select.bind(through).bind(cutoff.time);
        let select = select.bind(self.first_order).bind(self.last_order);
        transaction.fetch_one(select, |row| row.try_get(0)).await
    }

    /// Completes the balances of the partition's next products, and returns the last of them, or `None` at the end. The ID
    /// `through` comes from [`Self::expired_through`].
    pub async fn complete_balances(
        &self,
        pool: &Pool,
        after: Option<Uuid>,
        through: i64,
    ) -> Result<Option<Uuid>, StoreError> {
        let Some((mut transaction, _)) = begin(pool).await? else {
            return Err(StoreError::Unavailable {
                tier: pool.tier().clone(),
                detail: format!("{} expires after the database has moved", self.name),
            });
        };
        let operator = after.map_or(">=", |_| ">");
        let select = sqlx::query(AssertSqlSafe(format!(
            "select product_id from {} where product_id {operator} $1 order by product_id limit {BATCH}",
            self.name
        )));
        let select = select.bind(after.unwrap_or_default());
        let mut products: Vec<Uuid> = transaction.fetch_all(select, |row| row.try_get(0)).await?;
        products.dedup();
        complete_balances(&mut transaction, &self.name, &products, through).await?;
        transaction.commit().await.map(|()| products.pop())
    }

    /// Returns false, and drops nothing, if the partition has changed since [`Self::expired_through`]. Sales wait up to half a
    /// second for its lock.
    pub async fn remove(&self, pool: &Pool, cutoff: Cutoff, through: i64) -> Result<bool, StoreError> {
        let Some((mut transaction, _)) = begin(pool).await? else {
            return Ok(false);
        };
        let lock = format!(
            "select pg_advisory_xact_lock(hashtext('stock_movement_partitions')); \
             lock table only stock_movements_of_orders, {} in access exclusive mode",
            self.name
        );
        transaction.execute(AssertSqlSafe(lock)).await?;
        let has_expired = self.has_expired(&mut transaction, cutoff, through).await?;
        if has_expired {
            let drop = format!("drop table {}", self.name);
            transaction.execute(AssertSqlSafe(drop)).await?;
        }
        transaction.commit().await.map(|()| has_expired)
    }
}
