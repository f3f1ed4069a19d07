//! Copies rows from the frozen tables of the catalogue to the shards. A copy never replaces a row, so any process can make
//! one at any time without a lock. Each function returns the number of rows that the shards lacked.
//! See docs/decisions/stock-database.md.

use futures::future::try_join_all;
use shop_kit_postgres::{Pool, ShardedPool, StoreError, Time};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, Postgres, Row};
use std::collections::BTreeSet;
use uuid::Uuid;

/// A query of the catalogue that returns a product, and a row for its shard as JSON.
type Select = Query<'static, Postgres, PgArguments>;
type Rows = Vec<(Uuid, String)>;

/// Copies the slots and the latest count of those products whose shard has no slots. The catalogue is not needed for others.
pub async fn products(catalog: &Pool, shards: &ShardedPool, products: &[Uuid]) -> Result<u64, StoreError> {
    let groups = shards.group_by_id(BTreeSet::from_iter(products.iter().copied()), |product| *product)?;
    let find_missing = groups.iter().map(|(shard, products)| {
        let select = sqlx::query(
            "select id from unnest($1::uuid[]) as id \
             where (select true from stock_slots where product_id = id and slot = 0) is null",
        );
        let missing = shard.pool.fetch_all(select.bind(products), |row| row.try_get(0));
        shard.pool.unless_away(missing)
    });
    let missing: Vec<Uuid> = try_join_all(find_missing).await?.concat();
    if missing.is_empty() {
        return Ok(0);
    }
    // The slots come last and in one statement, because they tell that the product has been copied.
    let counts = of_keys(catalog, shards, "stock_counts", "product_id", &missing).await?;
    Ok(counts + of_keys(catalog, shards, "stock_slots", "product_id", &missing).await?)
}

/// Copies each reservation as one row for each of its products, after those products.
pub async fn reservations(catalog: &Pool, shards: &ShardedPool, orders: &[Uuid]) -> Result<u64, StoreError> {
    let select = sqlx::query(
        "select line.product_id, (to_jsonb(r) || to_jsonb(line))::text from inventory_reservations as r, lateral ( \
             select product as product_id, array_agg(product) as products, array_agg(slot order by n) as slots, \
                 array_agg(quantity order by n) as quantities \
             from unnest(r.products, r.slots, r.quantities) with ordinality as part (product, slot, quantity, n) \
             group by product) as line \
         where r.order_id = any($1)",
    );
    let rows = read(catalog, select.bind(orders)).await?;
    let held = Vec::from_iter(rows.iter().map(|(product, _)| *product));
    let slots = products(catalog, shards, &held).await?;
    Ok(slots + insert(shards, "inventory_reservations", rows).await?)
}

/// Gives an order's state to those of the named products of which its reservation holds nothing. Such an order was cancelled
/// before it reserved, or has returned the whole line, and the catalogue does not know which products it had.
pub async fn empty_lines(
    catalog: &Pool,
    shards: &ShardedPool,
    orders: &[&(Uuid, Vec<Uuid>)],
) -> Result<u64, StoreError> {
    let lines = orders
        .iter()
        .flat_map(|(order, products)| products.iter().map(|product| (*order, *product)));
    let (orders, products): (Vec<Uuid>, Vec<Uuid>) = lines.unzip();
    let select = sqlx::query(
        "select product_id, (to_jsonb(r) || jsonb_build_object('product_id', product_id, \
             'products', '[]'::jsonb, 'slots', '[]'::jsonb, 'quantities', '[]'::jsonb))::text \
         from unnest($1::uuid[], $2::uuid[]) as line (order_id, product_id) join inventory_reservations as r using (order_id) \
         where product_id <> all (r.products)",
    );
    let rows = read(catalog, select.bind(orders).bind(products)).await?;
    insert(shards, "inventory_reservations", rows).await
}

/// Also lets the shards continue where the catalogue's balances end, so that they need not read the whole ledger again.
pub async fn balances(catalog: &Pool, shards: &ShardedPool, products: &[Uuid]) -> Result<u64, StoreError> {
    let cursor = sqlx::query("select added_through from stock_balances_cursor");
    let through: i64 = catalog.fetch_one(cursor, |row| row.try_get(0)).await?;
    for shard in shards.all() {
        let update = "update stock_balances_cursor set added_through = $1, seen_through = $1 where seen_through < $1";
        shard.pool.execute(sqlx::query(update).bind(through)).await?;
    }
    let select = sqlx::query(
        "select product_id, (to_jsonb(b) || jsonb_build_object('added_through', c.added_through))::text \
         from stock_balances as b, stock_balances_cursor as c where product_id = any($1)",
    );
    insert(shards, "stock_balances", read(catalog, select.bind(products)).await?).await
}

pub async fn changes(catalog: &Pool, shards: &ShardedPool, ids: &[Uuid]) -> Result<u64, StoreError> {
    of_keys(catalog, shards, "stock_changes", "id", ids).await
}

pub async fn movements(catalog: &Pool, shards: &ShardedPool, first: i64, last: i64) -> Result<u64, StoreError> {
    let select =
        sqlx::query("select product_id, to_jsonb(m)::text from stock_movements as m where id between $1 and $2");
    let rows = read(catalog, select.bind(first).bind(last)).await?;
    insert(shards, "stock_movements", rows).await
}

/// Copies the movements and changes that a count from the past has to take into account.
pub async fn history_since(catalog: &Pool, shards: &ShardedPool, since: &[(Uuid, Time)]) -> Result<u64, StoreError> {
    let (products, times): (Vec<Uuid>, Vec<Time>) = since.iter().copied().unzip();
    let changes = "select product_id, to_jsonb(c)::text from unnest($1::uuid[], $2::timestamptz[]) as since (product_id, at) \
         join stock_changes as c using (product_id) where c.created_at > since.at";
    // The bound on the ID keeps the scan to the end of a product's ledger.
    let movements = "select product_id, to_jsonb(m)::text from unnest($1::uuid[], $2::timestamptz[]) as since (product_id, at) \
         join stock_movements as m using (product_id) where m.id > coalesce((select id from stock_movements \
             where product_id = since.product_id and created_at <= since.at order by id desc limit 1), 0)";
    let mut copied = 0;
    for (table, select) in [("stock_changes", changes), ("stock_movements", movements)] {
        let rows = read(catalog, sqlx::query(select).bind(&products).bind(&times)).await?;
        copied += insert(shards, table, rows).await?;
    }
    Ok(copied)
}

/// Copies the answer to one request of a staff member.
pub async fn answer(catalog: &Pool, shards: &ShardedPool, actor: Uuid, key: &str) -> Result<u64, StoreError> {
    let rows = read(catalog, select_answers("owner = $1 and key = $2").bind(actor).bind(key)).await?;
    insert(shards, "inventory_idempotency", rows).await
}

pub async fn answers(catalog: &Pool, shards: &ShardedPool, tokens: &[Uuid]) -> Result<u64, StoreError> {
    let rows = read(catalog, select_answers("token = any($1)").bind(tokens)).await?;
    insert(shards, "inventory_idempotency", rows).await
}

/// In a shard, an answer belongs to the product that its `Location` header names. A request without an answer has had no effect.
fn select_answers(condition: &str) -> Select {
    sqlx::query(AssertSqlSafe(format!(
        "select product, (to_jsonb(i) || jsonb_build_object('owner', product, 'key', owner || ':' || key))::text \
         from inventory_idempotency as i, cast(substring(location from '[0-9a-f-]{{36}}') as uuid) as product \
         where {condition} and status is not null and product is not null"
    )))
}

async fn of_keys(
    catalog: &Pool,
    shards: &ShardedPool,
    table: &'static str,
    key: &'static str,
    keys: &[Uuid],
) -> Result<u64, StoreError> {
    let select = format!("select product_id, to_jsonb(t)::text from {table} as t where {key} = any($1)");
    let rows = read(catalog, sqlx::query(AssertSqlSafe(select)).bind(keys)).await?;
    insert(shards, table, rows).await
}

/// While the catalogue is down, the events that need it must not hold up the others.
async fn read(catalog: &Pool, select: Select) -> Result<Rows, StoreError> {
    let read = |row: &PgRow| Ok((row.try_get(0)?, row.try_get(1)?));
    catalog.unless_away(catalog.fetch_all(select, read)).await
}

async fn insert(shards: &ShardedPool, table: &'static str, rows: Rows) -> Result<u64, StoreError> {
    // The first two columns include the key, so concurrent copies insert in the same order and cannot deadlock.
    let text = format!(
        "insert into {table} overriding system value \
         select * from jsonb_populate_recordset(null::{table}, $1::jsonb) order by 1, 2 on conflict do nothing"
    );
    let groups = shards.group_by_id(rows, |(product, _)| *product)?;
    let inserts = groups.iter().map(|(shard, rows)| {
        let json = Vec::from_iter(rows.iter().map(|(_, json)| json.as_str())).join(",");
        let insert = sqlx::query(AssertSqlSafe(text.clone())).bind(format!("[{json}]"));
        shard.pool.unless_away(shard.pool.execute(insert))
    });
    Ok(try_join_all(inserts).await?.into_iter().sum())
}
