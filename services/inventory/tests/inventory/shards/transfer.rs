//! What the transfer copies, and what it waits for.

use super::mirror::MIRROR;
use super::{Sharded, levels, restock, texts_of};
use crate::counts::{counted, ledger, sell};
use crate::shop::{Shop, authorized, cancelled, credited};
use shop_contract::database::RELAY_LOCK;
use shop_inventory::databases::Location;
use shop_inventory::job::availability::report_changes;
use shop_inventory::job::housekeeping::keep_house_everywhere;
use shop_inventory::job::seed::{seed_catalogue, set_products};
use shop_inventory::job::transfer::BATCH;
use shop_kit_postgres::{Pool, Transaction};
use shop_kit_testshards::TIMEOUT;
use std::time::Instant;
use uuid::Uuid;

async fn as_for_a_restore_point(pool: &Pool) -> Transaction {
    let mut transaction = pool.begin().await.unwrap();
    let lock = sqlx::query("select pg_advisory_xact_lock($1)").bind(RELAY_LOCK);
    transaction.execute(lock).await.unwrap();
    transaction
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_row_arrives_unchanged_and_the_balances_continue() {
    let sharded = Sharded::prepared().await;
    let shop = &sharded.shop;
    let many = sqlx::query("insert into products (published) select true from generate_series(1, $1)");
    shop.pool.execute(many.bind(BATCH as i32 + 1)).await.unwrap();
    seed_catalogue(&shop.route().await, 70).await.unwrap();
    let products = [sharded.product_in(0, 9).await, sharded.product_in(1, 9).await];
    let (sold, lines) = (Uuid::now_v7(), products.map(|product| (product, 2)));
    shop.handle(&[authorized(sold, &lines, false), counted(products[0], 8)])
        .await;
    // The balances wait for the open transactions of other tests on this server.
    let balance = async || {
        keep_house_everywhere(&shop.databases).await.unwrap();
        shop.count("select count(*) from stock_movements, stock_balances_cursor where id > added_through")
            .await
    };
    let begun = Instant::now();
    while balance().await > 0 {
        assert!(begun.elapsed() < TIMEOUT, "the balances do not advance");
    }
    assert_eq!(shop.reserve(Uuid::now_v7(), &lines).await.status, 201);
    sell(shop, products[1], 1).await;

    sharded.begin().await;
    sharded.follow().await;
    // The shards' balances must not pass the movements that have not arrived yet.
    sell(shop, products[1], 1).await;
    for _ in 0..3 {
        keep_house_everywhere(&shop.databases).await.unwrap();
    }
    sharded.finish().await;
    for select in [
        format!(
            "select t::text from stock_slots as t where product_id <> '{}'",
            products[1]
        ),
        "select t::text from stock_movements as t where id < 1e15".to_owned(),
        "select t::text from stock_changes as t".to_owned(),
        "select t::text from stock_counts as t".to_owned(),
        "select (fingerprint, token, status, location, body, created_at)::text from inventory_idempotency".to_owned(),
        "select (order_id, state, expires_at, created_at, settled_at, part)::text \
         from inventory_reservations, unnest(products, slots, quantities) as part \
         where (order_id < (select order_id from stock_movements where id > 1e15)) is not false"
            .to_owned(),
    ] {
        let expected = texts_of(&shop.pool, &select).await;
        assert!(
            !expected.is_empty() && sharded.texts(&select).await == expected,
            "{select}"
        );
    }
    assert_eq!(ledger(shop, products[1]).await, [9, -2, -1, -1]);
    let outside = "select id::text from stock_movements_other_months";
    assert_eq!(sharded.texts(outside).await, [""; 0]);

    let wrong = "select product_id::text from stock_slots as s left join stock_balances as b using (product_id) \
        group by product_id, quantity, added_through having sum(on_hand) <> coalesce(quantity, 0) + (select coalesce(sum(m.quantity), 0) \
        from stock_movements as m where m.product_id = s.product_id and id > coalesce(added_through, 0))";
    let behind = "select id::text from stock_movements join stock_balances using (product_id) where id > added_through";
    let (cursor, begun) = ("select added_through::text from stock_balances_cursor", Instant::now());
    assert_eq!(
        texts_of(&sharded.shard(1), cursor).await,
        texts_of(&shop.pool, cursor).await
    );
    while !sharded.texts(behind).await.is_empty() {
        assert!(begun.elapsed() < TIMEOUT, "the balances do not advance");
        keep_house_everywhere(&shop.databases).await.unwrap();
        assert_eq!(sharded.texts(wrong).await, [""; 0]);
    }
    assert_eq!(sharded.texts(wrong).await, [""; 0]);
    sharded.check().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn what_has_not_been_copied_is_read_and_changed_as_before() {
    let sharded = Sharded::prepared().await;
    let shop = &sharded.shop;
    let products = [
        sharded.product_in(0, 9).await,
        sharded.product_in(1, 9).await,
        sharded.product_in(1, 9).await,
    ];
    let count = counted(products[1], 20);
    sell(shop, products[1], 2).await;
    let first = restock(shop, products[0], 1, "key").await;
    let unprepared = Shop::on(shop.database.clone(), None, None);
    sharded.begin().await;

    // The process learns of the transfer from the refusal.
    assert_eq!(restock(shop, products[0], 5, "other").await.body["on_hand"], 15);
    assert_eq!(restock(shop, products[0], 1, "key").await.body, first.body);
    assert_eq!(levels(shop, products).await, [(15, 0), (7, 0), (9, 0)]);
    assert_eq!(ledger(shop, products[0]).await, [9, 1, 5]);
    let ids = format!("/api/v1/stock?ids={},{},{}", products[0], products[1], Uuid::now_v7());
    let listed = shop.get(&ids, None).await.body;
    assert_eq!(
        [0, 1, 2].map(|it| &listed["items"][it]["level"]),
        ["medium", "low", "none"]
    );

    // The sale after the count was taken stays in effect.
    shop.handle(&[count]).await;
    set_products(&shop.route().await, &products[2..], 4).await.unwrap();
    assert_eq!(levels(shop, products).await, [(15, 0), (18, 0), (4, 0)]);
    assert_eq!(
        unprepared.reserve(Uuid::now_v7(), &[(products[0], 1)]).await.status,
        503
    );
    sharded.finish().await;
    sharded.check().await;
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_order_that_had_no_line_in_the_catalogue_is_not_sold_afterwards() {
    let sharded = Sharded::prepared().await;
    let shop = &sharded.shop;
    let products = [sharded.product_in(0, 9).await, sharded.product_in(1, 9).await];
    let (unreserved, returned, lines) = (Uuid::now_v7(), Uuid::now_v7(), products.map(|product| (product, 1)));
    shop.handle(&[cancelled(unreserved, &lines), authorized(returned, &lines, false)])
        .await;
    shop.handle(&[credited(returned, &lines[1..])]).await;
    sharded.begin().await;
    sharded.finish().await;

    shop.handle(&[unreserved, returned].map(|order| authorized(order, &lines, false)))
        .await;
    assert_eq!(levels(shop, products).await, [(9, 0), (8, 0)]);
    assert_eq!(sharded.events(unreserved).await, ["stock.rejected"]);
    assert_eq!(sharded.events(returned).await, [""; 0]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_row_that_a_shard_has_lost_is_copied_again_before_the_transfer_finishes() {
    let sharded = Sharded::prepared().await;
    sharded.product_in(0, 9).await;
    let point = as_for_a_restore_point(&sharded.shop.pool).await;
    assert!(!sharded.transfer.begin().await.unwrap());
    point.rollback().await.unwrap();
    sharded.begin().await;

    let progress = async || sharded.transfer.databases.read_progress().await.unwrap().unwrap();
    let (point, before) = (as_for_a_restore_point(&sharded.shop.pool).await, progress().await);
    assert!(!sharded.transfer.step(before).await.unwrap());
    assert_eq!(progress().await, before);
    point.rollback().await.unwrap();

    while progress().await.pass == 1 {
        sharded.step().await;
    }
    sharded.execute("delete from stock_changes").await;
    sharded.finish().await;
    assert_eq!(
        (
            progress().await.pass,
            sharded.texts("select kind from stock_changes").await.len()
        ),
        (3, 1)
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_old_tables_are_emptied_after_a_week_once_the_catalogue_knows_what_is_in_stock() {
    let sharded = Sharded::prepared().await;
    let (shop, catalog) = (&sharded.shop, &sharded.shop.pool);
    catalog.execute(MIRROR).await.unwrap();
    let products = [sharded.product_in(0, 2).await, sharded.product_in(1, 2).await];
    let order = sell(shop, products[0], 2).await;
    sharded.begin().await;
    sharded.finish().await;
    let rows_left = async || {
        sharded.transfer.empty_when_due().await.unwrap();
        shop.count("select (select count(*) from stock_slots) + (select count(*) from stock_movements)")
            .await
    };
    assert_eq!(rows_left().await, 5);
    catalog
        .execute("update stock_transfer set finished_at = now() - interval '8 days'")
        .await
        .unwrap();
    sharded
        .execute("update stock_availability_changes set created_at = now() - interval '8 days'")
        .await;
    assert_eq!(rows_left().await, 5);

    let in_stock = async || {
        report_changes(catalog, &sharded.transfer.shards).await.unwrap();
        texts_of(
            catalog,
            "select product_id::text from stock_availability where in_stock",
        )
        .await
    };
    let point = as_for_a_restore_point(&sharded.shard(1)).await;
    assert_eq!(in_stock().await, [""; 0]);
    point.rollback().await.unwrap();
    assert_eq!(in_stock().await, [products[1].to_string()]);
    assert_eq!(rows_left().await, 0);
    sharded.follow().await;
    assert_eq!(shop.route().await.location, Location::Shards);

    // Orders no longer need the catalogue, and it hears of them when it is back.
    let cut_off = Shop::on(shop.database.clone(), None, Some(sharded.transfer.shards.clone()));
    cut_off.route().await;
    cut_off.pool.close().await;
    cut_off.handle(&[cancelled(order, &[(products[0], 2)])]).await;
    sell(&cut_off, products[1], 2).await;
    assert!(report_changes(&cut_off.pool, &sharded.transfer.shards).await.is_err());
    // The failed senders roll back in the background, and a report skips a shard whose lock they still hold.
    sharded
        .execute("select pg_advisory_xact_lock(hashtext('stock_availability'))")
        .await;
    assert_eq!(in_stock().await, [products[0].to_string()]);
    sharded.check().await;
}
