//! The expiry of payments, stock movements and this service's records leaves the shop consistent.

use crate::shop::{LAMP, Placed, Shop, TOTAL};
use crate::stock_shop::StockShop;
use shop_inventory::job::expire_ledger;
use shop_inventory::store::movement::{advance_balances, create_partitions_since};
use shop_kit_postgres::month::Month;
use shop_kit_postgres::{Pool, Time};
use shop_kit_testshards::TIMEOUT;
use shop_reconciliation::job::retention;
use sqlx::{AssertSqlSafe, Row};
use std::num::NonZeroU16;
use std::time::{Duration, Instant};
use uuid::Uuid;

const ONE_MONTH: NonZeroU16 = NonZeroU16::MIN;
const LONG_AGO: &str = "'2020-01-01'";

fn month(ago: i32) -> Month {
    Month::of(Time::now().0).plus(-ago)
}

/// A new UUID of version 7 from the first millisecond of that month.
fn id(months_ago: i32) -> Uuid {
    let start = month(months_ago).ids().unwrap().start().as_u128();
    Uuid::from_u128(start | (Uuid::now_v7().as_u128() & ((1 << 80) - 1)))
}

async fn ids(pool: &Pool, select: &'static str) -> Vec<Uuid> {
    pool.fetch_all(sqlx::query(select), |row| row.try_get(0)).await.unwrap()
}

/// A delivered order of that month, whose reservation has been deleted. Its month is attached in both shards.
async fn delivered(shop: &Shop, stock: &Pool, months_ago: i32) -> Uuid {
    let (id, user, month) = (id(months_ago), shop.two.user_in(0), month(months_ago));
    for shard in 0..2 {
        shop.shard(shard, format!("select create_order_partitions('{month}')"))
            .await;
    }
    let order = format!(
        "insert into orders (id, user_id, status, total_minor, currency, created_at, payment_token) \
         values ('{id}', '{user}', 'delivered', {TOTAL}, 'EUR', '{month}', 'tok_ok'); \
         insert into order_lines (order_id, position, product_id, quantity, price_minor) values ('{id}', 1, '{LAMP}', 2, 500)"
    );
    shop.shard(0, order).await;
    let ledger = [("authorize", TOTAL), ("capture", TOTAL)];
    shop.pay(Placed { id, user, shard: 0 }, "captured", &ledger).await;
    shop.payments(format!(
        "update provider_ledger set at = '{month}' where order_id = '{id}'"
    ))
    .await;
    create_partitions_since(stock, Time::of_id(id).unwrap()).await.unwrap();
    let sale = format!(
        "update stock_slots set on_hand = on_hand + 3 where product_id = '{LAMP}'; \
         insert into stock_movements (product_id, order_id, kind, quantity, created_at) \
         values ('{LAMP}', null, 'restocked', 5, '{month}'), ('{LAMP}', '{id}', 'claimed', -2, '{month}')"
    );
    stock.execute(AssertSqlSafe(sale)).await.unwrap();
    id
}

async fn detach(shop: &Shop, shard: u16, months_ago: i32) {
    shop.shard(
        shard,
        format!("select detach_order_partitions('{}')", month(months_ago)),
    )
    .await;
}

/// Runs the expiry of all three services, checks the shop, and asserts which orders still have payments and movements.
async fn expires_all_but(this: &StockShop, stock: &Pool, kept: &[Uuid]) {
    let (shop, begun) = (&this.shop, Instant::now());
    let behind = "select product_id from stock_movements, stock_balances_cursor where id > added_through";
    // The open transactions of other tests delay the balances.
    while !ids(stock, behind).await.is_empty() {
        assert!(begun.elapsed() < TIMEOUT, "the balances do not advance");
        advance_balances(stock).await.unwrap();
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    retention::round(&shop.sources, None).await.unwrap();
    let payments = shop_payment::databases::Databases::new(shop.payments.clone(), None);
    shop_payment::job::expire::expire(&payments, 1).await.unwrap();
    let inventory = shop_inventory::databases::Databases::new(shop.catalog.clone(), Some(this.shards.clone()));
    expire_ledger::expire(&inventory, ONE_MONTH).await.unwrap();

    this.finds(&[]).await;
    assert_eq!(
        ids(&shop.payments, "select order_id from payments order by 1").await,
        kept
    );
    assert_eq!(
        ids(stock, "select order_id from stock_movements_of_orders order by 1").await,
        kept
    );
    let restocks = "select product_id from stock_movements where kind = 'restocked'";
    assert!(ids(stock, restocks).await.is_empty());
}

async fn old_orders_expire_in(this: &StockShop, stock: &Pool) {
    let shop = &this.shop;
    let orders = [
        delivered(shop, stock, 10).await,
        delivered(shop, stock, 9).await,
        delivered(shop, stock, 8).await,
        delivered(shop, stock, 7).await,
    ];
    let [_, inconsistent, lost, _] = orders;
    for months_ago in 8..=10 {
        detach(shop, 1, months_ago).await;
    }
    expires_all_but(this, stock, &orders).await;
    assert!(retention::round(&shop.without(0).await, None).await.is_err());

    for months_ago in 8..=10 {
        detach(shop, 0, months_ago).await;
    }
    let unresolved = format!(
        "insert into reconciliation_findings (invariant, object, detail) values ('captured_once', 'order/{inconsistent}', '')"
    );
    shop.payments(unresolved).await;
    expires_all_but(this, stock, &orders[1..]).await;

    let unresolved = format!(
        "update reconciliation_findings set resolved_at = now(); \
         insert into reconciliation_lost_orders (order_id, user_id, amount_minor, currency, decision) \
         values ('{lost}', '{lost}', 1, 'EUR', 'waiting')"
    );
    shop.payments(unresolved).await;
    retention::round(&shop.sources, None).await.unwrap();
    assert_eq!(
        ids(&shop.payments, "select orders_before from payment_retention").await,
        [lost]
    );
    assert_eq!(
        ids(&shop.catalog, "select orders_before from stock_retention").await,
        [lost]
    );
    shop.payments("update reconciliation_lost_orders set decision = 'keep'".to_owned())
        .await;
    expires_all_but(this, stock, &orders[3..]).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn old_orders_expire_with_the_stock_in_the_catalogue() {
    let this = StockShop::start().await;
    old_orders_expire_in(&this, &this.shop.catalog).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn old_orders_expire_with_the_stock_in_shards() {
    let this = StockShop::transferred().await;
    old_orders_expire_in(&this, &this.shards.of_key(LAMP.as_bytes()).unwrap().pool).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn only_resolved_repairs_and_lost_orders_expire() {
    let shop = Shop::start().await;
    let entries = [(id(3), "product/1"), (id(2), "product/2"), (id(1), "product/1")];
    for (id, object) in entries {
        let insert = format!(
            "insert into reconciliation_audit (id, invariant, object, action, why, before) values ('{id}', '', '{object}', '', '', '')"
        );
        shop.payments(insert).await;
    }
    let open =
        "insert into reconciliation_findings (invariant, object, detail) values ('stock_level', 'product/2', '')";
    shop.payments(open.to_owned()).await;
    // The decision, when it was made, when the order was settled, and whether the row stays.
    let lost = [
        (id(9), "sent", LONG_AGO, LONG_AGO, false),
        (id(8), "keep", LONG_AGO, "null", false),
        (id(7), "keep", "now()", "null", true),
        (id(6), "sent", LONG_AGO, "now()", true),
        (id(5), "sent", LONG_AGO, "null", true),
        (id(4), "waiting", "null", "null", true),
        (id(0), "keep", LONG_AGO, "null", true),
    ];
    for (id, decision, decided, settled, _) in lost {
        let insert = format!(
            "insert into reconciliation_lost_orders (order_id, user_id, amount_minor, currency, found_at, decision, decided_at, settled_at) \
             values ('{id}', '{id}', 1, 'EUR', {LONG_AGO}, '{decision}', {decided}, {settled})"
        );
        shop.payments(insert).await;
    }
    let audit = async || ids(&shop.payments, "select id from reconciliation_audit order by 1").await;
    let orders = async || {
        ids(
            &shop.payments,
            "select order_id from reconciliation_lost_orders order by 1",
        )
        .await
    };
    for months in [None, Some(NonZeroU16::MAX)] {
        retention::round(&shop.sources, months).await.unwrap();
        assert_eq!((audit().await.len(), orders().await.len()), (entries.len(), lost.len()));
    }
    retention::round(&shop.sources, Some(ONE_MONTH)).await.unwrap();
    assert_eq!(audit().await, [entries[1].0, entries[2].0]);
    assert_eq!(
        orders().await,
        Vec::from_iter(lost.iter().filter(|it| it.4).map(|it| it.0))
    );
}
