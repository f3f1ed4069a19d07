//! The ledger's months and balances.

use crate::shop::Shop;
use shop_inventory::store::movement::{advance_balances, create_partitions};
use shop_inventory::{MIGRATIONS_TABLE, migrator};
use shop_kit_testshards::{OneDatabase, TIMEOUT};
use sqlx::Row;
use std::time::{Duration, Instant};
use uuid::Uuid;

const CLAIM: &str = "insert into stock_movements (product_id, order_id, kind, quantity) values ($1, $2, 'claimed', -1) \
    returning tableoid::regclass::text";

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_sale_lies_in_its_month_and_needs_none() {
    let shop = Shop::start().await;
    let claim = async |order: Uuid| {
        let claim = sqlx::query(CLAIM).bind(Uuid::nil()).bind(order);
        shop.pool
            .fetch_one(claim, |row| row.try_get::<String, _>(0))
            .await
            .unwrap()
    };
    let month = claim(Uuid::now_v7()).await;
    assert!(month.starts_with("stock_movements_2"), "{month}");
    for table in ["stock_movements", &month] {
        let emptied = shop
            .pool
            .execute(sqlx::AssertSqlSafe(format!("truncate {table}")))
            .await;
        assert!(emptied.unwrap_err().to_string().contains("append-only"));
    }
    let drop = || shop.pool.execute(sqlx::AssertSqlSafe(format!("drop table {month}")));
    drop().await.unwrap();
    create_partitions(&shop.pool).await.unwrap();
    assert_eq!(claim(Uuid::now_v7()).await, month);
    drop().await.unwrap();
    for _ in 0..2 {
        assert_eq!(claim(Uuid::now_v7()).await, "stock_movements_other_months");
        create_partitions(&shop.pool).await.unwrap();
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_balance_waits_for_a_movement_that_commits_late() {
    let shop = Shop::start().await;
    let product = shop.product(10, 1).await;
    let claim = || sqlx::query(CLAIM).bind(product).bind(Uuid::now_v7());
    let mut late = shop.pool.begin().await.unwrap();
    late.execute("select from stock_slots for update").await.unwrap();
    late.execute(claim()).await.unwrap();
    shop.pool.execute(claim()).await.unwrap();
    for _ in 0..3 {
        advance_balances(&shop.pool).await.unwrap();
    }
    late.commit().await.unwrap();
    // More than are added at once.
    let many = "insert into stock_movements (product_id, kind, quantity) select $1, 'restocked', 1 from generate_series(1, 6000)";
    shop.pool.execute(sqlx::query(many).bind(product)).await.unwrap();
    let begun = Instant::now();
    // Also for the transactions of other tests.
    while shop
        .count("select count(*) from stock_movements where id > (select added_through from stock_balances_cursor)")
        .await
        > 0
    {
        assert!(begun.elapsed() < TIMEOUT, "the balances do not advance");
        advance_balances(&shop.pool).await.unwrap();
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(shop.count("select quantity from stock_balances").await, 6008);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_ledger_from_before_its_months_is_kept_and_goes_on() {
    let before = || {
        let mut before = migrator();
        before.migrations.to_mut().truncate(2);
        before
    };
    let pool = OneDatabase::start(&[(before, MIGRATIONS_TABLE)])
        .await
        .unwrap()
        .pool("postgres/catalog");
    let old = "insert into stock_movements (product_id, order_id, kind, quantity, created_at) values \
        (gen_random_uuid(), null, 'seeded', 5, now()), \
        (gen_random_uuid(), '01900000-0000-7000-8000-000000000007', 'claimed', -2, '2024-06-10')";
    pool.execute(old).await.unwrap();
    pool.execute(migrator().migrations[2].sql.clone()).await.unwrap();
    pool.execute(sqlx::query(CLAIM).bind(Uuid::nil()).bind(Uuid::max()))
        .await
        .unwrap();
    let all = sqlx::query(
        "select concat_ws(' ', id, quantity, substr(tableoid::regclass::text, 17)) from stock_movements order by id",
    );
    let all: Vec<String> = pool.fetch_all(all, |row| row.try_get(0)).await.unwrap();
    assert_eq!(all, ["1 5 of_merchants", "2 -2 2024_06", "3 -1 other_months"]);
}
