//! Sets the stock of products to counts. A count is the number of units that are not sold, including reserved units.
//! See docs/decisions/stock-slots.md.

use crate::decide::Command;
use crate::reservation::Line;
use crate::stock_slots::{MAX_SLOTS, StockSlots, slots_for};
use crate::store::change::MAX_UNITS;
use crate::store::execute::{PartCommand, execute};
use crate::store::{TABLES, reservation, slot};
use shop_contract::event::{STOCK_CHANGED, StockChanged};
use shop_kit_events::{Outgoing, append_all};
use shop_kit_postgres::{Pool, StoreError, Time, Transaction};
use sqlx::Row;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use uuid::Uuid;

/// The number of attempts while checkouts keep reserving the units that a count has to remove.
const ATTEMPTS: usize = 10;

#[derive(Clone, Copy)]
pub struct Count {
    /// A UUID of version 7, which orders the counts of a product.
    pub id: Uuid,
    pub product: Uuid,
    pub on_hand: i64,
    /// `None` if the count is of this moment. A count from the past is dropped if a later one has been applied. Otherwise,
    /// the sales, returns and restocks since that time stay in effect.
    pub taken_at: Option<Time>,
    pub actor: Uuid,
}

/// A count that is still to be applied, and the units that it adds.
type Difference<'a> = (&'a Count, i32);

/// Applies the counts in one transaction. Reservations for which too few units remain are expired before that.
pub async fn apply(pool: &Pool, mut counts: Vec<Count>) -> Result<(), StoreError> {
    counts.sort_by_key(|count| (count.product, Reverse(count.id)));
    counts.dedup_by_key(|count| count.product);
    for _ in 0..ATTEMPTS {
        let mut transaction = pool.begin().await?;
        slot::grow_all(&mut transaction, counts.iter().map(|count| (count.product, 1))).await?;
        // A statement that waits for a lock does not see the slots that the transaction which it waited for has added.
        lock(&mut transaction, &counts).await?;
        let slots = lock(&mut transaction, &counts).await?;
        let differences = differences(&mut transaction, &counts, &slots).await?;
        let lacking = differences.iter().filter_map(|(count, difference)| {
            let units = -i64::from(*difference) - slots.free(count.product);
            (units > 0).then_some((count.product, units))
        });
        let lacking = Vec::from_iter(lacking);
        if lacking.is_empty() {
            write(&mut transaction, &counts, &differences, &slots).await?;
            return transaction.commit().await;
        }
        // Reservations are locked before slots, so they cannot be expired in this transaction.
        transaction.rollback().await?;
        for (product, units) in lacking {
            let orders = reservation::newest_holding(pool, product, units).await?;
            let expire = |order| PartCommand {
                part: pool.shard().map(|_| product),
                command: Command::Expire { order },
            };
            let commands = Vec::from_iter(orders.into_iter().map(expire));
            execute(pool, commands.as_slice()).await?;
        }
    }
    Err(StoreError::Unavailable {
        tier: pool.tier().clone(),
        detail: "checkouts kept reserving the units that the count removes".to_owned(),
    })
}

async fn lock(transaction: &mut Transaction, counts: &[Count]) -> Result<StockSlots, StoreError> {
    let mut keys = Vec::new();
    for count in counts {
        keys.extend((0..MAX_SLOTS).map(|slot| (count.product, slot)));
    }
    slot::lock(transaction, keys).await
}

async fn differences<'a>(
    transaction: &mut Transaction,
    counts: &'a [Count],
    slots: &StockSlots,
) -> Result<Vec<Difference<'a>>, StoreError> {
    // The bound on the ID keeps the scan to the end of a product's ledger. The adjustments of earlier counts that were applied
    // late are left out, because this count replaces them.
    let select = sqlx::query(
        "select c.product_id, case when c.taken_at is null then 0 else ( \
             select coalesce(sum(m.quantity), 0) from stock_movements m \
             where m.product_id = c.product_id and m.created_at > c.taken_at \
                 and m.id > coalesce((select id from stock_movements \
                     where product_id = c.product_id and created_at <= c.taken_at order by id desc limit 1), 0) \
                 and not (m.kind = 'adjusted' and exists (select from stock_changes \
                     where product_id = c.product_id and created_at = m.created_at and is_count))) end \
         from unnest($1::uuid[], $2::uuid[], $3::timestamptz[]) as c (product_id, id, taken_at) \
         where c.taken_at is null or (select count_id >= c.id from stock_counts where product_id = c.product_id) is not true",
    )
    .bind(Vec::from_iter(counts.iter().map(|count| count.product)))
    .bind(Vec::from_iter(counts.iter().map(|count| count.id)))
    .bind(Vec::from_iter(counts.iter().map(|count| count.taken_at)));
    let rows = transaction.fetch_all(select, |row| Ok((row.try_get(0)?, row.try_get(1)?)));
    let moved_since: BTreeMap<Uuid, i64> = rows.await?.into_iter().collect();
    let difference = |count: &'a Count| {
        let on_hand = (count.on_hand + moved_since.get(&count.product)?).clamp(0, MAX_UNITS);
        let difference = on_hand - slots.on_hand(count.product);
        Some((count, i32::try_from(difference).unwrap_or(i32::MIN)))
    };
    Ok(counts.iter().filter_map(difference).collect())
}

async fn write(
    transaction: &mut Transaction,
    counts: &[Count],
    differences: &[Difference<'_>],
    before: &StockSlots,
) -> Result<(), StoreError> {
    let mut wanted = Vec::new();
    for (count, difference) in differences {
        let units = before.on_hand(count.product) + i64::from(*difference);
        wanted.push((count.product, slots_for(units)));
    }
    slot::grow_all(transaction, wanted).await?;
    let (mut slots, mut events) = (lock(transaction, counts).await?, Vec::new());
    for (count, quantity) in differences.iter().copied().filter(|(_, quantity)| *quantity != 0) {
        let (product, removed) = (count.product, quantity.saturating_neg());
        if quantity > 0 {
            slots.add(product, quantity);
        } else if slots
            .take(&[Line {
                product,
                quantity: removed,
            }])
            .is_err()
        {
            return Err(transaction.error(&sqlx::Error::RowNotFound));
        }
        let event = StockChanged {
            event_id: Uuid::now_v7(),
            product_id: product,
            quantity,
        };
        events.push(Outgoing::new(event.event_id, STOCK_CHANGED, &event));
    }
    slot::write(transaction, &slots).await?;
    record(transaction, differences).await?;
    append_all(transaction, &TABLES, &events).await
}

/// Notes each count as the latest of its product, and adds its difference to the ledger.
async fn record(transaction: &mut Transaction, differences: &[Difference<'_>]) -> Result<(), StoreError> {
    let column = |value: fn(&Count) -> Uuid| Vec::from_iter(differences.iter().map(|(count, _)| value(count)));
    let insert = sqlx::query(
        "with counts as (select * from unnest($1::uuid[], $2::uuid[], $3::uuid[], $4::bigint[], $5::integer[]) \
             as counts (id, product_id, actor, on_hand, quantity)), \
         latest as (insert into stock_counts as known select product_id, id from counts \
             on conflict (product_id) do update set count_id = greatest(known.count_id, excluded.count_id)), \
         changes as (insert into stock_changes (id, product_id, kind, quantity, reason, actor, is_count) \
             select id, product_id, 'adjusted', quantity, 'counted ' || on_hand, actor, true from counts where quantity <> 0) \
         insert into stock_movements (product_id, kind, quantity) \
         select product_id, 'adjusted', quantity from counts where quantity <> 0",
    )
    .bind(column(|count| count.id))
    .bind(column(|count| count.product))
    .bind(column(|count| count.actor))
    .bind(Vec::from_iter(differences.iter().map(|(count, _)| count.on_hand)))
    .bind(Vec::from_iter(differences.iter().map(|(_, quantity)| *quantity)));
    transaction.execute(insert).await.map(drop)
}
