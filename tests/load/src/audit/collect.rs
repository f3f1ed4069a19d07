//! Reads what the databases hold of a run: every order of its customers in every shard, and what payment, stock and
//! mails have of those and of every acknowledged order. Reads with its own statements, not with the services' code.

use crate::history::{Found, LedgerEntry, Level, Mail, OrderFound, Promises};
use shop_contract::api::PricedLine;
use shop_kit_postgres::{Pool, Shard, StoreError, parsed};
use shop_reconciliation::read::{Sources, StockPlace};
use sqlx::Row;
use sqlx::postgres::PgRow;
use std::collections::{BTreeSet, HashMap};
use uuid::Uuid;

/// Ids in one statement.
const CHUNK: usize = 5_000;

pub async fn found(sources: &Sources, promises: &Promises) -> anyhow::Result<Found> {
    let mut found = Found::default();
    let customers: Vec<Uuid> = promises.customers.iter().copied().collect();
    let shards = sources.shards.all();
    for shard in &shards {
        found.orders.extend(orders(shard, &customers).await?);
    }
    let mut ids: BTreeSet<Uuid> = found.orders.iter().map(|order| order.id).collect();
    ids.extend(promises.acknowledged().map(|(_, _, promised)| promised.order));
    let ids: Vec<Uuid> = ids.into_iter().collect();
    sources.locate_payments().await?;
    let location = &sources.payment_location;
    anyhow::ensure!(
        location.includes_central() != location.includes_shards(),
        "payments are being transferred into the shards: audit the shop when that has finished"
    );
    let mut ledgers = Vec::from_iter(sources.shards_with_payments().into_iter().map(|shard| shard.pool));
    ledgers.extend(location.includes_central().then(|| sources.payments.clone()));
    let stocks = match sources.locate_stock().await? {
        StockPlace::Catalog => vec![sources.catalog.clone()],
        StockPlace::Shards(shards) => Vec::from_iter(shards.all().into_iter().map(|shard| shard.pool)),
        StockPlace::Transferring(_) => {
            anyhow::bail!("the stock is being transferred into its database: audit the shop when that has finished")
        }
    };
    for chunk in ids.chunks(CHUNK) {
        for pool in &ledgers {
            found.ledger.extend(ledger(pool, chunk).await?);
        }
        for pool in &stocks {
            found.claimed.extend(claimed(pool, chunk).await?);
        }
    }
    let products: BTreeSet<Uuid> = found
        .orders
        .iter()
        .flat_map(|order| &order.lines)
        .map(|line| line.product_id)
        .collect();
    found.stock = levels(sources, &products.into_iter().collect::<Vec<_>>()).await?;
    for shard in &shards {
        for chunk in ids.chunks(CHUNK) {
            found.mails.extend(mails(&shard.pool, chunk).await?);
        }
    }
    Ok(found)
}

async fn orders(shard: &Shard, customers: &[Uuid]) -> Result<Vec<OrderFound>, StoreError> {
    let query = sqlx::query("select id, user_id, status, total_minor, currency from orders where user_id = any($1)")
        .bind(customers);
    let order = |row: &PgRow| {
        Ok(OrderFound {
            shard: shard.index,
            id: row.try_get("id")?,
            user: row.try_get("user_id")?,
            status: parsed(row, "status")?,
            total_minor: row.try_get("total_minor")?,
            currency: row.try_get("currency")?,
            lines: Vec::new(),
        })
    };
    let mut orders = shard.pool.fetch_all(query, order).await?;
    for chunk in orders.chunks_mut(CHUNK) {
        let mut lines = lines(&shard.pool, chunk).await?;
        for order in chunk {
            order.lines = lines.remove(&order.id).unwrap_or_default();
        }
    }
    Ok(orders)
}

async fn lines(pool: &Pool, orders: &[OrderFound]) -> Result<HashMap<Uuid, Vec<PricedLine>>, StoreError> {
    let ids: Vec<Uuid> = orders.iter().map(|order| order.id).collect();
    let query = sqlx::query(
        "select order_id, product_id, quantity, price_minor from order_lines where order_id = any($1) \
         order by order_id, position",
    );
    let line = |row: &PgRow| {
        let line = PricedLine {
            product_id: row.try_get("product_id")?,
            quantity: row.try_get::<i32, _>("quantity")?.unsigned_abs(),
            price_minor: row.try_get("price_minor")?,
        };
        Ok((row.try_get("order_id")?, line))
    };
    let mut lines: HashMap<Uuid, Vec<PricedLine>> = HashMap::new();
    for (order, line) in pool.fetch_all(query.bind(ids), line).await? {
        lines.entry(order).or_default().push(line);
    }
    Ok(lines)
}

async fn ledger(pool: &Pool, ids: &[Uuid]) -> Result<Vec<LedgerEntry>, StoreError> {
    let query = sqlx::query(
        "select order_id, operation, amount_minor, currency from provider_ledger \
         where order_id = any($1) and outcome = 'done' and took_effect",
    );
    let entry = |row: &PgRow| {
        Ok(LedgerEntry {
            order: row.try_get("order_id")?,
            operation: parsed(row, "operation")?,
            amount_minor: row.try_get("amount_minor")?,
            currency: row.try_get("currency")?,
        })
    };
    pool.fetch_all(query.bind(ids), entry).await
}

/// Units by order and product.
async fn claimed(pool: &Pool, ids: &[Uuid]) -> Result<Vec<((Uuid, Uuid), i64)>, StoreError> {
    let query = sqlx::query(
        "select order_id, product_id, (-sum(quantity))::bigint as units from stock_movements \
         where order_id = any($1) group by order_id, product_id",
    );
    let claim = |row: &PgRow| {
        let (order, product) = (row.try_get("order_id")?, row.try_get("product_id")?);
        Ok(((order, product), row.try_get("units")?))
    };
    pool.fetch_all(query.bind(ids), claim).await
}

async fn levels(sources: &Sources, products: &[Uuid]) -> anyhow::Result<Vec<Level>> {
    let mut levels = Vec::new();
    for chunk in products.chunks(CHUNK) {
        let facts = sources.stock(chunk).await?;
        levels.extend(facts.into_iter().map(|facts| Level {
            product: facts.product,
            on_hand: facts.on_hand,
            reserved: facts.reserved,
            movements: facts.movements,
            reservations: facts.reservations,
        }));
    }
    Ok(levels)
}

/// One row per mail, in the customer's shard; kept also where no mail server is configured. One that waits is not there
/// yet.
async fn mails(pool: &Pool, ids: &[Uuid]) -> Result<Vec<Mail>, StoreError> {
    let query = sqlx::query("select object_id, kind from user_mails where object_id = any($1) and state <> 'waiting'");
    let mail = |row: &PgRow| {
        Ok(Mail {
            order: row.try_get("object_id")?,
            kind: row.try_get("kind")?,
        })
    };
    pool.fetch_all(query.bind(ids), mail).await
}
