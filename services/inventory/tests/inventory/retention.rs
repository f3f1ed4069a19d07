//! The expiry of the ledger, in both layouts. The tests of `reconciliation` check that the shop stays consistent.

use crate::counts::event;
use crate::shards::Sharded;
use crate::shop::Shop;
use shop_inventory::config::WorkConfig;
use shop_inventory::job::events::InventoryHandler;
use shop_inventory::job::expire_ledger;
use shop_inventory::store::expiry::BATCH;
use shop_inventory::store::movement::{advance_balances, create_partitions_since};
use shop_kit_config::Env;
use shop_kit_events::{HandleError, Handler};
use shop_kit_postgres::month::Month;
use shop_kit_postgres::{Pool, Time};
use shop_kit_testshards::TIMEOUT;
use sqlx::{AssertSqlSafe, Row};
use std::num::NonZeroU16;
use std::time::{Duration, Instant};
use uuid::Uuid;

const MONTHS: NonZeroU16 = NonZeroU16::new(6).unwrap();
const BEHIND: &str = "select count(*) from stock_movements, stock_balances_cursor where id > added_through";

fn month(ago: i32) -> Month {
    Month::of(Time::now().0).plus(-ago)
}

/// A new UUID of version 7 from the first millisecond of that month.
fn id(months_ago: i32) -> Uuid {
    let start = month(months_ago).ids().unwrap().start().as_u128();
    let random = Uuid::now_v7().as_u128() & ((1 << 80) - 1);
    Uuid::from_u128(start | random)
}

async fn run(pool: &Pool, statements: String) {
    pool.execute(AssertSqlSafe(statements)).await.unwrap();
}

async fn number(pool: &Pool, select: &'static str) -> i64 {
    pool.fetch_one(sqlx::query(select), |row| row.try_get(0)).await.unwrap()
}

/// Adds restocks of one unit, each with its row in `stock_changes`.
async fn restock(pool: &Pool, product: Uuid, months_ago: i32, times: i64) {
    let (ids, at) = (Vec::from_iter((0..times).map(|_| id(months_ago))), month(months_ago));
    let insert = sqlx::query(
        "with changes as (insert into stock_changes (id, product_id, kind, quantity, actor, created_at) \
             select id, $2, 'restocked', 1, $2, $3::timestamptz from unnest($1::uuid[]) as id returning created_at) \
         insert into stock_movements (product_id, kind, quantity, created_at) select $2, 'restocked', 1, created_at from changes",
    );
    let insert = insert.bind(ids).bind(product).bind(format!("{at}T00:00:00Z"));
    pool.execute(insert).await.unwrap();
}

/// Adds a sale of one unit to an order of that month.
async fn sell(pool: &Pool, product: Uuid, months_ago: i32) -> Uuid {
    let (order, at) = (id(months_ago), month(months_ago));
    let insert = format!(
        "insert into stock_movements (product_id, order_id, kind, quantity, created_at) \
         values ('{product}', '{order}', 'claimed', -1, '{at}T00:00:00Z')"
    );
    run(pool, insert).await;
    order
}

async fn create_months(pool: &Pool, months_ago: i32) {
    let since = Time::of_id(id(months_ago)).unwrap();
    create_partitions_since(pool, since).await.unwrap();
}

/// The open transactions of other tests delay the balances.
async fn balance(pool: &Pool) {
    let begun = Instant::now();
    while number(pool, BEHIND).await > 0 {
        assert!(begun.elapsed() < TIMEOUT, "the balances do not advance");
        advance_balances(pool).await.unwrap();
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

async fn release_orders(catalog: &Pool, before: Uuid) {
    let upsert =
        format!("delete from stock_retention; insert into stock_retention (orders_before) values ('{before}')");
    run(catalog, upsert).await;
}

async fn expire(shop: &Shop) {
    expire_ledger::expire(&shop.databases, MONTHS).await.unwrap();
}

/// The numbers of merchants' movements and of their changes.
async fn restocks(pool: &Pool) -> [i64; 2] {
    [
        number(pool, "select count(*) from stock_movements_of_merchants").await,
        number(pool, "select count(*) from stock_changes").await,
    ]
}

async fn sold_orders(pool: &Pool) -> Vec<Uuid> {
    let select = sqlx::query("select distinct order_id from stock_movements_of_orders order by 1");
    pool.fetch_all(select, |row| row.try_get(0)).await.unwrap()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn restocks_expire_only_after_the_balances_include_them() {
    let shop = Shop::start().await;
    let (pool, product) = (&shop.pool, Uuid::now_v7());
    restock(pool, product, 7, BATCH + 1).await;
    restock(pool, product, 6, 1).await;
    run(pool, "create schema shop_move".to_owned()).await;
    balance(pool).await;
    restock(pool, product, 7, 1).await;
    expire(&shop).await;
    assert_eq!(restocks(pool).await, [BATCH + 3; 2], "nothing expires during a move");

    run(pool, "drop schema shop_move".to_owned()).await;
    expire_ledger::expire(&shop.databases, NonZeroU16::MAX).await.unwrap();
    assert_eq!(restocks(pool).await, [BATCH + 3; 2]);
    expire(&shop).await;
    assert_eq!(restocks(pool).await, [2, 1]);
    balance(pool).await;
    expire(&shop).await;
    assert_eq!(restocks(pool).await, [1, 1]);
    assert_eq!(number(pool, "select quantity from stock_balances").await, BATCH + 3);
    let deleted = pool.execute("delete from stock_movements").await;
    assert!(deleted.unwrap_err().to_string().contains("append-only"));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn sales_expire_only_when_nothing_needs_them() {
    let shop = Shop::start().await;
    let (pool, product) = (&shop.pool, Uuid::now_v7());
    create_months(pool, 12).await;
    let mut orders = Vec::new();
    for months_ago in [15, 14, 12, 11, 10, 9, 8, 6] {
        orders.push(sell(pool, product, months_ago).await);
    }
    let [
        _,
        reserved_without_partition,
        _,
        reserved,
        returned,
        unbalanced,
        attached,
        recent,
    ] = orders[..]
    else {
        unreachable!()
    };
    let prepare = format!(
        "insert into inventory_reservations (order_id, state, expires_at) \
         values ('{reserved}', 'claimed', now()), ('{reserved_without_partition}', 'claimed', now()); \
         insert into stock_movements (product_id, order_id, kind, quantity) values ('{product}', '{returned}', 'returned', 1)"
    );
    run(pool, prepare).await;
    // As after a merge of shards, an old sale has a higher ID than the recent return.
    let merged = sell(pool, product, 10).await;
    balance(pool).await;
    let late = sell(pool, product, 9).await;
    expire(&shop).await;
    assert_eq!(
        sold_orders(pool).await.len(),
        10,
        "reconciliation has released no order"
    );

    release_orders(pool, attached).await;
    expire(&shop).await;
    let mut kept = vec![
        reserved_without_partition,
        reserved,
        returned,
        merged,
        unbalanced,
        late,
        attached,
        recent,
    ];
    kept.sort();
    assert_eq!(sold_orders(pool).await, kept);

    run(pool, "delete from inventory_reservations".to_owned()).await;
    release_orders(pool, Uuid::max()).await;
    balance(pool).await;
    expire(&shop).await;
    assert_eq!(
        sold_orders(pool).await,
        [returned.min(merged), returned.max(merged), recent]
    );
    assert_eq!(number(pool, "select quantity from stock_balances").await, -9);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn expiry_waits_for_the_transfer_and_completes_the_balances_that_a_move_left_behind() {
    let sharded = Sharded::prepared().await;
    let (shop, shard) = (&sharded.shop, sharded.shard(0));
    let [copied, restocked, sold] = [
        sharded.product_in(0, 1).await,
        sharded.product_in(0, 1).await,
        sharded.product_in(0, 1).await,
    ];
    restock(&shop.pool, copied, 7, 1).await;
    balance(&shop.pool).await;
    release_orders(&shop.pool, Uuid::max()).await;
    sharded.begin().await;
    expire(shop).await;
    assert_eq!(
        restocks(&shop.pool).await,
        [4, 4],
        "the process does not know of the transfer"
    );
    while restocks(&shard).await != [4, 4] {
        assert!(!sharded.step().await);
    }
    sharded.follow().await;
    expire(shop).await;
    assert_eq!(restocks(&shard).await, [4, 4]);

    sharded.finish().await;
    create_months(&shard, 8).await;
    restock(&shard, restocked, 7, 2).await;
    sell(&shard, sold, 8).await;
    let of_another_shard = "update stock_balances_cursor set (added_through, seen_through) = (select max(id), max(id) from stock_movements)";
    shard.execute(of_another_shard).await.unwrap();
    expire(shop).await;
    assert_eq!((restocks(&shard).await, sold_orders(&shard).await), ([3, 3], vec![]));
    let balances = sqlx::query("select quantity from stock_balances order by product_id");
    let balances: Vec<i64> = shard.fetch_all(balances, |row| row.try_get(0)).await.unwrap();
    assert_eq!(balances, [2, 3, 0]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_count_from_before_the_retention_period_is_refused() {
    let shop = Shop::start().await;
    let product = shop.new_product().await;
    let handler = InventoryHandler {
        ledger_months: Some(MONTHS),
        ..shop.handler()
    };
    let refused = handler.handle(&[event(id(7), product, 3)]).await;
    assert!(matches!(&refused, Err(HandleError::Poison(why)) if why.contains("STOCK_LEDGER_KEEP_MONTHS")));
    handler.handle(&[event(id(6), product, 4)]).await.unwrap();
    assert_eq!(shop.level(product).await, (4, 0));
}

#[test]
fn an_invalid_retention_period_is_named() {
    const NAME: &str = "STOCK_LEDGER_KEEP_MONTHS";
    for (months, is_named) in [("", false), ("24", false), ("0", true), ("65536", true), ("two", true)] {
        let env = Env::of([(NAME, months.to_owned())]);
        let config = WorkConfig::read(&env);
        let problems = env.finish(config).err().unwrap().to_string();
        assert_eq!(problems.contains(NAME), is_named, "{problems}");
    }
}
