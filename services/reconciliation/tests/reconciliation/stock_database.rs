//! The stock in the database `inventory`, during and after its transfer.

use crate::history::History;
use crate::repairs::reconcile_later;
use crate::shop::{LAMP, metrics};
use crate::stock_shop::StockShop;
use shop_kit_postgres::Time;
use shop_reconciliation::check::Limits;
use shop_reconciliation::invariant::Invariant::{
    CancelledReleased, OrderSettled, OutboxFresh, PaidClaimed, ReservationExpired, StockLevel, StockMovements,
};
use shop_reconciliation::job::scan::run_round;
use shop_reconciliation::read::{Sources, StockLocation};
use shop_reconciliation::store::cursor::{self, Cursors};
use shop_reconciliation::store::{database, finding};
use uuid::Uuid;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_step_of_the_transfer_is_checked_without_a_false_finding() {
    let stock = StockShop::start().await;
    let shade = stock.shade;
    stock.order_in_catalog("confirmed", "claimed").await;
    let returned = stock.order_in_catalog("cancelled", "claimed").await.id;
    let waiting = stock.order_in_catalog("placed", "reserved").await.id;
    let expire = format!(
        "update inventory_reservations set expires_at = now() - interval '1 hour' where order_id = '{waiting}'"
    );
    stock.shop.catalog(expire).await;
    let before = [
        (OrderSettled, waiting),
        (CancelledReleased, returned),
        (ReservationExpired, waiting),
    ];
    stock.finds(&before).await;
    stock.begin_transfer().await;
    // A frozen reservation is not overdue, but the other two findings are still true.
    stock.finds(&before[..2]).await;

    for product in [LAMP, shade] {
        stock.copy("stock_slots", &[product]).await;
        stock.finds(&before[..2]).await;
        stock.copy("inventory_reservations", &[product]).await;
        stock.finds(&before).await;
        let settle = format!(
            "update inventory_reservations set state = 'released' where order_id in ('{returned}', '{waiting}'); \
             update stock_slots set on_hand = on_hand + 2, reserved = 0; \
             insert into stock_movements (product_id, order_id, kind, quantity) values ('{product}', '{returned}', 'returned', 2)"
        );
        stock.run(product, settle).await;
    }
    stock.order_in_shards("confirmed", ["claimed"; 2]).await;
    stock.finds(&before[..1]).await;
    stock.copy("stock_movements", &[LAMP, shade]).await;
    stock.finds(&before[..1]).await;

    let lose = |units: i32| stock.run(shade, format!("update stock_slots set on_hand = on_hand - ({units})"));
    lose(1).await;
    stock.finds(&[before[0], (StockMovements, shade)]).await;
    lose(-1).await;
    stock.finish_transfer().await;
    stock.finds(&before[..1]).await;
    let report = stock.report().await;
    assert_eq!((report.orders, report.products, report.outboxes), (4, 2, 9));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn each_violation_is_found_in_its_shard() {
    let stock = StockShop::transferred().await;
    let shade = stock.shade;
    stock.order_in_shards("confirmed", ["claimed"; 2]).await;
    stock.order_in_shards("cancelled", ["released", "tombstone"]).await;
    stock.finds(&[]).await;

    let unclaimed = stock.order_in_shards("confirmed", ["claimed", "expired"]).await.id;
    let claimed = stock.order_in_shards("cancelled", ["rejected", "claimed"]).await.id;
    let reserved = stock.order_in_shards("cancelled", ["rejected", "reserved"]).await.id;
    let miscounted = stock.order_in_shards("confirmed", ["claimed"; 2]).await.id;
    let damage = format!(
        "update inventory_reservations set expires_at = now() - interval '1 hour' where order_id = '{reserved}'; \
         update inventory_reservations set quantities = '{{3}}' where order_id = '{miscounted}'; \
         update stock_slots set on_hand = on_hand + 1"
    );
    stock.run(shade, damage).await;
    let oversell =
        "alter table stock_slots drop constraint stock_slots_never_oversold; update stock_slots set reserved = 500";
    stock.run(LAMP, oversell.to_owned()).await;
    stock
        .finds(&[
            (PaidClaimed, unclaimed),
            (CancelledReleased, claimed),
            (CancelledReleased, reserved),
            (ReservationExpired, reserved),
            (StockMovements, miscounted),
            (StockMovements, shade),
            (StockMovements, LAMP),
            (StockLevel, LAMP),
        ])
        .await;
    assert_eq!(stock.shop.sources.late_orders(3_600, 300).await, [reserved]);

    let waiting = "insert into inventory_outbox (id, kind, payload, created_at) \
        values (gen_random_uuid(), 'stock.claimed', '{}', now() - interval '1 hour')";
    stock.run(shade, waiting.to_owned()).await;
    let mut findings = stock.report().await.findings;
    findings.retain(|it| it.invariant == OutboxFresh);
    let index = stock.shards.of_key(shade.as_bytes()).unwrap().index;
    let objects = Vec::from_iter(findings.into_iter().map(|it| it.object));
    assert_eq!(objects, [format!("outbox/inventory/{index}/inventory_outbox")]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn what_resharding_and_retention_leave_behind_is_consistent() {
    let stock = StockShop::transferred().await;
    let old = stock.order_in_shards("confirmed", ["claimed"; 2]).await.id;
    stock.order_in_shards("confirmed", ["claimed"; 2]).await;
    // The shard has taken the cursor of another one, which is ahead of this product's balance.
    let merged = format!(
        "insert into stock_balances select '{LAMP}', 98, id from stock_movements where order_id = '{old}'; \
         update stock_balances_cursor set added_through = 1::bigint << 51; \
         delete from inventory_reservations where order_id = '{old}'"
    );
    stock.run(LAMP, merged).await;
    stock.finds(&[]).await;
    stock.run(LAMP, "update stock_balances set quantity = 97".into()).await;
    stock.finds(&[(StockMovements, LAMP)]).await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn lines_in_different_states_are_repaired_by_the_event_that_is_missing() {
    for (status, states, kind) in [
        ("placed", ["claimed", "reserved"], "payment.authorized"),
        ("placed", ["claimed", "rejected"], "stock.rejected"),
        ("placed", ["claimed", "claimed"], "stock.claimed"),
        ("confirmed", ["reserved", "claimed"], "payment.authorized"),
    ] {
        let stock = StockShop::transferred().await;
        let (shop, order) = (&stock.shop, stock.order_in_shards(status, states).await);
        assert_eq!(reconcile_later(shop, &shop.sources, order).await, 1, "{states:?}");
        let mut sent = shop.outbox(&shop.payments, "payment_outbox").await;
        sent.extend(shop.outbox(&shop.catalog, "inventory_outbox").await);
        assert_eq!(Vec::from_iter(sent.iter().map(|(kind, _)| kind)), [kind], "{states:?}");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn no_event_is_sent_for_a_line_that_it_cannot_change() {
    let stock = StockShop::transferred().await;
    let changed_cart = stock.order_in_shards("cancelled", ["released", "reserved"]).await;
    let remove = format!("delete from order_lines where product_id = '{}'", stock.shade);
    stock.shop.shard(0, remove).await;
    let sold_out = stock.order_in_shards("confirmed", ["claimed", "rejected"]).await;
    let all_sold_out = stock.order_in_shards("confirmed", ["rejected"; 2]).await;
    stock
        .finds(&[(PaidClaimed, sold_out.id), (PaidClaimed, all_sold_out.id)])
        .await;
    for order in [changed_cart, sold_out, all_sold_out] {
        assert_eq!(reconcile_later(&stock.shop, &stock.shop.sources, order).await, 0);
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_line_that_was_returned_before_the_transfer_is_not_sold_again() {
    let stock = StockShop::transferred().await;
    // The order does not know of the return, as after a restore of its rows.
    let order = stock.order_in_shards("confirmed", ["claimed"; 2]).await;
    let id = order.id;
    for product in [stock.shade, LAMP] {
        let returned = format!(
            "delete from inventory_reservations where order_id = '{id}'; update stock_slots set on_hand = on_hand + 2; \
             insert into stock_movements (product_id, order_id, kind, quantity) values ('{product}', '{id}', 'returned', 2)"
        );
        stock.run(product, returned).await;
        stock.finds(&[(PaidClaimed, id)]).await;
        assert_eq!(reconcile_later(&stock.shop, &stock.shop.sources, order).await, 0);
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_outbox_of_a_removed_shard_is_no_longer_a_violation() {
    let stock = StockShop::transferred().await;
    let (shop, shade) = (&stock.shop, stock.shade);
    let waiting = "insert into inventory_outbox (id, kind, payload, created_at) \
         values (gen_random_uuid(), 'stock.claimed', '{}', now() - interval '1 hour')";
    stock.run(shade, waiting.to_owned()).await;
    let removed = "insert into reconciliation_findings (invariant, object, detail) values \
         ('outbox_fresh', 'outbox/orders/7/outbox', ''), ('outbox_fresh', 'outbox/inventory/7/inventory_outbox', ''), \
         ('money', 'currency/XTS', '')";
    shop.payments(removed.to_owned()).await;
    let now = Time::now().0.as_second();
    run_round(&shop.sources, &Limits::default(), &metrics(), now)
        .await
        .unwrap();
    let open = finding::list(&shop.payments, 10).await.unwrap();
    let index = stock.shards.of_key(shade.as_bytes()).unwrap().index;
    assert_eq!(
        Vec::from_iter(open.into_iter().map(|it| it.object)),
        [
            "currency/XTS".to_owned(),
            format!("outbox/inventory/{index}/inventory_outbox")
        ]
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn stock_that_a_silent_shard_may_have_is_not_missing() {
    let stock = StockShop::transferred().await;
    let (shop, silent) = (&stock.shop, &stock.without(stock.shade).await);
    let order = stock.order_in_shards("confirmed", ["claimed"; 2]).await;
    assert_eq!(reconcile_later(shop, silent, order).await, 0);
    let now = Time::now().0.as_second();
    assert!(run_round(silent, &Limits::default(), &metrics(), now).await.is_err());
    assert!(finding::list(&shop.payments, 10).await.unwrap().is_empty());
    let cursors = Cursors::read(&shop.payments).await.unwrap();
    assert!(cursors.get(cursor::CLOSED_DAYS).position.is_nil());
    assert!(silent.window(Uuid::nil(), Uuid::max()).await.is_err());
    assert!(silent.stock(&[stock.shade]).await.is_err());

    // This order has no product in the silent shard.
    let unclaimed = shop.order(1, "cancelled").await;
    stock.line(unclaimed.id, LAMP, "claimed").await;
    assert_eq!(reconcile_later(shop, silent, unclaimed).await, 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_process_without_the_database_checks_nothing_once_the_transfer_has_begun() {
    let stock = StockShop::transferred().await;
    let order = stock.order_in_shards("confirmed", ["claimed"; 2]).await;
    let unaware = Sources {
        stock_location: StockLocation::default(),
        ..stock.shop.sources.clone()
    };
    let error = unaware.facts(&[order.id]).await.unwrap_err().to_string();
    assert!(error.contains("SHOP_INVENTORY_SHARDS is not set"), "{error}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn windows_leave_out_no_order_that_has_several_lines_in_a_shard() {
    let stock = StockShop::transferred().await;
    for (product, remainder) in [(LAMP, 0), (stock.shade, 1)] {
        let insert = format!(
            "insert into inventory_reservations (order_id, product_id, state, expires_at) \
             select lpad(to_hex(n), 32, '0')::uuid, gen_random_uuid(), 'tombstone', now() \
             from generate_series(1, 1200) as n, generate_series(1, 3) where n % 2 = {remainder}"
        );
        stock.run(product, insert).await;
    }
    let (mut position, mut windows) = (Uuid::nil(), Vec::new());
    while !position.is_max() {
        let window = stock.shop.sources.window(position, Uuid::max()).await.unwrap();
        windows.push(window.ids.len());
        position = window.reached;
    }
    assert_eq!(windows, [500, 500, 200]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn days_close_during_the_transfer_and_are_read_again_from_the_shards_after_it() {
    let StockShop { shop, .. } = StockShop::start().await;
    let old = History::of(shop);
    old.add(1..=2, 1..=1).await;
    old.shop.catalog("select begin_stock_transfer(1)".to_owned()).await;
    old.finish().await;
    assert!(old.found().await.is_empty() && old.open_days().await.is_empty());
    assert_eq!(old.totals().await.unwrap().orders, 2);

    // This transfer has copied nothing.
    let finish = "update stock_transfer set finished_at = now()";
    old.shop.catalog(finish.to_owned()).await;
    old.round().await;
    assert!(old.found().await.contains(&old.id(2, 1)));
    let known = database::list(&old.shop.payments).await.unwrap();
    assert_eq!(known.keys().filter(|tier| tier.contains("inventory/")).count(), 2);
}
