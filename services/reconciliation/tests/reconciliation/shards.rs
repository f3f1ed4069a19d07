//! Payments in the shards, during and after their transfer.

use crate::repairs::reconcile_later;
use crate::shop::{Placed, Shop, TOTAL, metrics};
use shop_kit_postgres::month::Month;
use shop_kit_testshards::TIMEOUT;
use shop_reconciliation::check::Limits;
use shop_reconciliation::job::report::Report;
use shop_reconciliation::job::scan::run_round;
use shop_reconciliation::read::{PaymentLocation, Sources};
use shop_reconciliation::store::{finding, lost_order};
use sqlx::migrate::Migrator;
use std::time::Duration;
use uuid::Uuid;

fn payment_in_shard() -> Migrator {
    shop_kit_postgres::migrations!("$CARGO_MANIFEST_DIR/../payment/shards/migrations")
}

async fn begin_transfer(shop: &Shop) {
    let deadline = tokio::time::Instant::now() + TIMEOUT;
    let migrated = shop
        .two
        .settings
        .migrate(payment_in_shard, "payment_migrations", deadline);
    migrated.await.unwrap();
    let current = Month::of(jiff::Timestamp::now());
    for (shard, month) in [0, 1]
        .into_iter()
        .flat_map(|shard| [(shard, current.plus(-1)), (shard, current)])
    {
        let [first, next] = [month, month.plus(1)].map(|it| *it.ids().unwrap().start());
        let create = format!("select create_payment_partitions('{month}', '{first}', '{next}')");
        shop.shard(shard, create).await;
    }
    shop.payments("select begin_payment_transfer(1)".to_owned()).await;
}

async fn finish_transfer(shop: &Shop) {
    let finish = "update payment_transfer set finished_at = now(); truncate payments, payment_refunds, provider_ledger";
    shop.payments(finish.to_owned()).await;
}

/// A payment in the order's shard, with a ledger row of the whole amount for each operation.
async fn pay_in_shard(shop: &Shop, order: Placed, state: &str, operations: &[&str]) {
    let Placed { id, user, shard } = order;
    let refunded = if state == "refunded" { TOTAL } else { 0 };
    let mut insert = format!(
        "insert into payments (id, order_id, user_id, state, amount_minor, refunded_minor, currency, token, lines, synthetic) \
         values ('{id}', '{id}', '{user}', '{state}', {TOTAL}, {refunded}, 'EUR', 'tok_ok', '[]', false);"
    );
    for operation in operations {
        insert += &format!(
            "insert into provider_ledger (key, operation, payment_id, order_id, user_id, amount_minor, currency, outcome, synthetic) \
             values ('{}', '{operation}', '{id}', '{id}', '{user}', {TOTAL}, 'EUR', 'done', false);",
            Uuid::now_v7()
        );
    }
    shop.shard(shard, insert).await;
}

async fn confirmed_in_shard(shop: &Shop, shard: u16) -> Placed {
    let order = shop.order(shard, "confirmed").await;
    pay_in_shard(shop, order, "captured", &["authorize", "capture"]).await;
    shop.reserve(order.id, "claimed").await;
    order
}

async fn report(sources: &Sources) -> Report {
    Report::new(sources, &Limits::default(), Duration::ZERO).await.unwrap()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn each_payment_counts_once_wherever_it_is() {
    let shop = Shop::start().await;
    let (waiting, copied) = (shop.confirmed(0).await, shop.confirmed(1).await);
    // The old tables still show the money of this order, which has been refunded since.
    let changed = shop.order(1, "cancelled").await;
    shop.pay(changed, "captured", &[("authorize", TOTAL), ("capture", TOTAL)])
        .await;
    begin_transfer(&shop).await;
    pay_in_shard(&shop, copied, "captured", &["authorize", "capture"]).await;
    pay_in_shard(&shop, changed, "refunded", &["authorize", "capture", "refund"]).await;
    confirmed_in_shard(&shop, 0).await;
    let during = report(&shop.sources).await;
    assert!(during.holds, "{during}");
    assert_eq!(
        (during.totals[0].captured_minor, during.totals[0].refunded_minor),
        (4 * TOTAL, TOTAL)
    );

    pay_in_shard(&shop, waiting, "captured", &["authorize", "capture"]).await;
    finish_transfer(&shop).await;
    let after = report(&shop.sources).await;
    assert!(after.holds, "{after}");
    assert_eq!((after.totals, after.outboxes), (during.totals, 9));

    // Only its payment reveals this order.
    let lost = shop.order(1, "confirmed").await;
    pay_in_shard(&shop, lost, "captured", &["authorize", "capture"]).await;
    shop.shard(1, format!("delete from orders where id = '{}'", lost.id))
        .await;
    let found = report(&shop.sources).await.to_string();
    assert!(found.contains(&lost.id.to_string()), "{found}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_payment_that_a_silent_shard_may_have_is_not_missing() {
    let shop = Shop::start().await;
    begin_transfer(&shop).await;
    let order = shop.order(0, "confirmed").await;
    shop.reserve(order.id, "claimed").await;
    assert_eq!(reconcile_later(&shop, &shop.without(1).await, order).await, 0);
    assert!(finding::list(&shop.payments, 10).await.unwrap().is_empty());
    reconcile_later(&shop, &shop.sources, order).await;
    assert!(!finding::list(&shop.payments, 10).await.unwrap().is_empty());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_that_a_restore_has_discarded_waits_for_a_person() {
    let shop = Shop::start().await;
    begin_transfer(&shop).await;
    finish_transfer(&shop).await;
    let (discarded, lost) = (confirmed_in_shard(&shop, 0).await, confirmed_in_shard(&shop, 1).await);
    let round = async || {
        let restarted = Sources {
            payment_location: PaymentLocation::default(),
            ..shop.sources.clone()
        };
        let now = jiff::Timestamp::now().as_second();
        run_round(&restarted, &Limits::default(), &metrics(), now)
            .await
            .unwrap();
    };
    // A single lost order would be refunded without asking.
    shop.shard(1, "delete from orders".to_owned()).await;
    round().await;
    let decisions = lost_order::decisions(&shop.payments, &[lost.id]).await.unwrap();
    assert_eq!(decisions[&lost.id], lost_order::Decision::Few);

    let Placed { id, user, .. } = discarded;
    let restore = format!(
        "delete from orders; insert into payment_restored_orders values ('{id}', '{user}', {TOTAL}, 'EUR', true)"
    );
    shop.shard(0, restore).await;
    round().await;
    let waiting = lost_order::waiting(&shop.payments).await.unwrap();
    assert!(waiting.iter().any(|it| it.id == id));
}
