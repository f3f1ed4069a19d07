//! Rows of `stock_slots`.

use crate::stock_slots::{SlotKey, StockSlots, Units, split};
use shop_kit_postgres::{Pool, StoreError, Transaction};
use sqlx::Row;
use sqlx::postgres::PgRow;
use uuid::Uuid;

/// The stock of a product, all slots together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Level {
    pub on_hand: i64,
    pub reserved: i64,
}

/// Locks those that exist, in the order of product and slot.
pub async fn lock(
    transaction: &mut Transaction,
    keys: impl IntoIterator<Item = SlotKey>,
) -> Result<StockSlots, StoreError> {
    let (products, slots): (Vec<Uuid>, Vec<i16>) = keys.into_iter().unzip();
    if products.is_empty() {
        return Ok(StockSlots::default());
    }
    let query = sqlx::query(
        "select s.product_id, s.slot, s.on_hand, s.reserved \
         from unnest($1::uuid[], $2::smallint[]) as n (product_id, slot) join stock_slots s using (product_id, slot) \
         order by s.product_id, s.slot for update of s",
    );
    let read = |row: &PgRow| {
        let key: SlotKey = (row.try_get("product_id")?, row.try_get("slot")?);
        let (on_hand, reserved) = (row.try_get("on_hand")?, row.try_get("reserved")?);
        Ok((key, Units { on_hand, reserved }))
    };
    let locked = transaction.fetch_all(query.bind(products).bind(slots), read).await?;
    Ok(StockSlots::new(locked))
}

/// Writes the changes. Locks their slots first, in the same order, because not every change is to a locked slot.
pub async fn write(transaction: &mut Transaction, slots: &StockSlots) -> Result<(), StoreError> {
    let (keys, changes): (Vec<SlotKey>, Vec<Units>) = slots.changes().unzip();
    if keys.is_empty() {
        return Ok(());
    }
    let expected = keys.len() as u64;
    let (products, slots): (Vec<Uuid>, Vec<i16>) = keys.into_iter().unzip();
    let (on_hand, reserved): (Vec<i32>, Vec<i32>) = changes.iter().map(|units| (units.on_hand, units.reserved)).unzip();
    let query = sqlx::query(
        "with n as (select s.product_id, s.slot, d.on_hand, d.reserved \
             from unnest($1::uuid[], $2::smallint[], $3::integer[], $4::integer[]) \
                 as d (product_id, slot, on_hand, reserved) join stock_slots s using (product_id, slot) \
             order by s.product_id, s.slot for update of s) \
         update stock_slots s set on_hand = s.on_hand + n.on_hand, reserved = s.reserved + n.reserved \
         from n where s.product_id = n.product_id and s.slot = n.slot",
    );
    let query = query.bind(products).bind(slots).bind(on_hand).bind(reserved);
    match transaction.execute(query).await? {
        written if written == expected => Ok(()),
        _ => Err(transaction.error(&sqlx::Error::RowNotFound)),
    }
}

/// Adds empty slots until the product has so many. Slot 0 is inserted first, and its lock keeps others out meanwhile.
pub async fn grow(transaction: &mut Transaction, product: Uuid, slots: i16) -> Result<(), StoreError> {
    grow_all(transaction, [(product, slots)]).await
}

/// Like [`grow`], for several products in one statement.
pub async fn grow_all(
    transaction: &mut Transaction,
    wanted: impl IntoIterator<Item = (Uuid, i16)>,
) -> Result<(), StoreError> {
    let (products, slots): (Vec<Uuid>, Vec<i16>) = wanted.into_iter().unzip();
    let query = sqlx::query(
        "insert into stock_slots (product_id, slot, on_hand) \
         select product, slot, 0 from unnest($1::uuid[], $2::smallint[]) as wanted (product, slots), \
             generate_series(0, slots - 1) as slot order by product, slot on conflict do nothing",
    );
    transaction.execute(query.bind(products).bind(slots)).await.map(drop)
}

/// `None` when the product never had stock.
pub async fn level(pool: &Pool, product: Uuid) -> Result<Option<Level>, StoreError> {
    let query = sqlx::query(
        "select sum(on_hand) as on_hand, sum(reserved) as reserved from stock_slots where product_id = $1 \
         having count(*) > 0",
    );
    let read = |row: &PgRow| {
        Ok(Level {
            on_hand: row.try_get("on_hand")?,
            reserved: row.try_get("reserved")?,
        })
    };
    pool.fetch_optional(query.bind(product), read).await
}

/// The units that can be ordered, in the order of `products`. `None` is a product that never had stock.
pub async fn free(pool: &Pool, products: &[Uuid]) -> Result<Vec<Option<i64>>, StoreError> {
    let query = sqlx::query(
        "select (select sum(on_hand - reserved) from stock_slots where product_id = id) \
         from unnest($1::uuid[]) with ordinality as wanted (id, position) order by position",
    );
    pool.fetch_all(query.bind(products), |row| row.try_get(0)).await
}

/// Gives `quantity`, split over `slots`, to each of these products that has no stock yet, with an entry in the ledger.
/// Returns how many that were.
pub async fn seed(pool: &Pool, products: &[Uuid], quantity: i32, slots: i16) -> Result<u64, StoreError> {
    let parts: Vec<i32> = split(quantity, i32::from(slots)).collect();
    let query = sqlx::query(
        "with seeded as ( \
             insert into stock_slots (product_id, slot, on_hand) select product, 0, ($2::integer[])[1] \
             from unnest($1::uuid[]) as product order by product on conflict do nothing returning product_id), \
         others as ( \
             insert into stock_slots (product_id, slot, on_hand) select product_id, part.slot - 1, part.units \
             from seeded cross join unnest($2::integer[]) with ordinality as part (units, slot) where part.slot > 1) \
         insert into stock_movements (product_id, kind, quantity) select product_id, 'seeded', $3 from seeded",
    );
    pool.execute(query.bind(products).bind(parts).bind(quantity)).await
}

/// Published products of the catalogue after `after` that never had stock. Reads a table of `product`, which is in the
/// same database; only for the seed command.
pub async fn products_without_stock(pool: &Pool, after: Uuid, limit: i64) -> Result<Vec<Uuid>, StoreError> {
    let query = sqlx::query(
        "select p.id from products p where p.published and p.id > $1 \
         and not exists (select from stock_slots s where s.product_id = p.id) order by p.id limit $2",
    );
    pool.fetch_all(query.bind(after).bind(limit), |row| row.try_get(0))
        .await
}

/// Whether the catalogue has it as a variant, or as a product without variants.
pub async fn can_be_stocked(pool: &Pool, product: Uuid) -> Result<bool, StoreError> {
    let query = sqlx::query(
        "select exists (select from product_items where id = $1) \
         or exists (select from products where id = $1 and variants = '[]' and deleted_at is null)",
    );
    pool.fetch_one(query.bind(product), |row| row.try_get(0)).await
}
