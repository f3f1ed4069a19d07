//! A shop whose tables are in the database `analytics`: its answers, the mirror, erasure and the old tables.

use crate::recommendations::{bought, handle};
use crate::shop::{Shop, order, product, view};
use crate::training::{train, viewed_together};
use crate::two_databases::{contents, deleted, deliver_all, events, run, texts};
use shop_contract::api::Role;
use shop_contract::event::ORDER_CONFIRMED;
use shop_recommendation::job::sweep::sweep;
use shop_recommendation::store::mirror;
use std::collections::BTreeSet;
use uuid::Uuid;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn both_layouts_give_the_same_answers() {
    let (split, plain) = tokio::join!(Shop::with_analytics(), Shop::with_stream());
    split.transfer().await;
    let (events, customer) = (events(0, 14), Some((Uuid::from_u128(3), Role::Customer)));
    for shop in [&split, &plain] {
        for (statement, ns) in [
            (
                "update products set categories = '{cups}' where id = any($1)",
                [1, 60, 61, 62, 26],
            ),
            (
                "update products set status = 'draft' where id = any($1)",
                [0, 8, 61, 61, 61],
            ),
            (
                "update stock_slots set reserved = on_hand where product_id = any($1)",
                [3, 10, 21, 62, 62],
            ),
        ] {
            let update = sqlx::query(statement).bind(ns.map(product));
            shop.pool.execute(update).await.unwrap();
        }
        deliver_all(shop, &events).await;
        train(shop, &viewed_together(&[1, 2, 3, 999])).await;
        // More than a page of the best sellers no longer exist.
        let gone = "insert into recommendation_sales select current_date, md5(n::text)::uuid, 2 from generate_series(1, 700) as n";
        run(&shop.databases.pool().await.unwrap(), gone).await;
    }
    let near = |n, limit| format!("bought-together/{}?limit={limit}", product(n));
    let others = ["for-you", "best-sellers?limit=50", "best-sellers?limit=2"].map(String::from);
    let mut reasons = BTreeSet::new();
    for path in [near(1, 50), near(1, 2), near(7, 3), near(60, 5), near(99, 5)]
        .into_iter()
        .chain(others)
    {
        let path = format!("/api/v1/recommendations/{path}");
        let (status, body) = split.get(&path, customer).await;
        assert_eq!((status, &body), (200, &plain.get(&path, customer).await.1), "{path}");
        reasons.extend(
            body["items"]
                .as_array()
                .unwrap()
                .iter()
                .map(|it| it["reason"].to_string()),
        );
    }
    assert_eq!(reasons.len(), 4, "{reasons:?}");
    for (report, field) in [("sales", "totals"), ("funnel", "total"), ("cohorts", "items")] {
        let path = format!("/api/v1/analytics/{report}");
        assert_eq!(split.merchant(&path).await[field], plain.merchant(&path).await[field]);
    }
}

async fn mirrored(shop: &Shop) -> Vec<String> {
    let select = "select quantity::text from recommendation_best_sellers order by product_id";
    texts(&shop.pool, select).await
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_mirror_changes_only_with_the_ranking_and_is_repaired() {
    let shop = Shop::with_analytics().await;
    handle(&shop, &[bought(&[1, 2])]).await;
    shop.transfer().await;
    let send = async || assert!(!mirror::send_changes(shop.analytics(), &shop.pool).await.unwrap());
    let mut written = Vec::new();
    for _ in 0..19 {
        handle(&shop, &[bought(&[1])]).await;
        send().await;
        written.push(mirrored(&shop).await.join(" "));
    }
    written.dedup();
    assert_eq!(written, ["1 1", "3 1", "7 1", "15 1"]);

    let age = "update recommendation_sales set day = day - 7 where quantity = 1";
    run(shop.analytics(), age).await;
    sweep(shop.analytics()).await.unwrap();
    send().await;
    assert_eq!(mirrored(&shop).await, ["15"]);

    let damage = "update recommendation_best_sellers set quantity = 2; \
         insert into recommendation_best_sellers select md5(n::text)::uuid, 5 from generate_series(1, 2500) as n";
    run(&shop.pool, damage).await;
    let mut after = Some(Uuid::nil());
    while let Some(product) = after {
        after = mirror::compare(shop.analytics(), &shop.pool, product).await.unwrap();
    }
    assert_eq!(mirrored(&shop).await, ["20"]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_account_is_erased_in_both_databases_during_and_after_the_transfer() {
    let (shop, [ann, bob, eve]) = (Shop::with_analytics().await, [1, 2, 3].map(Uuid::from_u128));
    shop.transfer_until(|it| it.pass == 2).await;
    for user in [ann, bob, eve] {
        deliver_all(
            &shop,
            &[order(ORDER_CONFIRMED, Uuid::now_v7(), user, &[1]), view(user, 2)],
        )
        .await;
    }
    shop.worker(100).step().await.unwrap();
    // As an in-place restore leaves them: with the triggers that the tables had.
    let former = "create schema shop_former_1; \
         create table shop_former_1.recommendation_recent as table recommendation_recent; \
         create table shop_former_1.recommendation_viewed as table recommendation_viewed; \
         create table shop_former_1.recommendation_transfer_log as table recommendation_transfer_log; \
         create trigger frozen before delete on shop_former_1.recommendation_recent execute function recommendation_refuse_when_frozen(); \
         create trigger closed before delete on shop_former_1.recommendation_recent execute function recommendation_refuse_until_open()";
    for pool in [&shop.pool, shop.analytics()] {
        run(pool, former).await;
    }
    handle(&shop, &[deleted(ann)]).await;
    shop.transfer().await;
    handle(&shop, &[deleted(bob)]).await;
    for pool in [&shop.pool, shop.analytics()] {
        for schema in ["public", "shop_former_1"] {
            let select = format!(
                "select user_id::text from {schema}.recommendation_recent union all select user_id::text from {schema}.recommendation_viewed \
                 union all select key ->> 'user_id' from {schema}.recommendation_transfer_log \
                 where key ->> 'user_id' <> '{eve}'"
            );
            assert_eq!(texts(pool, &select).await, [eve, eve].map(String::from), "{schema}");
        }
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_old_tables_are_emptied_after_seven_days_and_the_mirror_stays() {
    let shop = Shop::with_analytics().await;
    deliver_all(&shop, &[bought(&[1, 2])]).await;
    shop.transfer().await;
    let transferred = contents(shop.analytics()).await;
    // An in-place restore does this in every database.
    run(&shop.pool, "update recommendation_inbox set handled_at = now()").await;
    let after = async |days: u8| {
        let age = format!("update recommendation_transfer set finished_at = now() - interval '{days} days'");
        run(&shop.pool, &age).await;
        shop.worker(100).round().await.unwrap();
        contents(&shop.pool).await
    };
    assert_eq!(after(6).await, transferred);
    run(&shop.pool, "create schema shop_move").await;
    assert_eq!(after(8).await, transferred);
    run(&shop.pool, "drop schema shop_move").await;
    let is_kept =
        |row: &&String| row.starts_with("recommendation_best_sellers") || row.starts_with("recommendation_training");
    assert_eq!(
        after(8).await,
        Vec::from_iter(transferred.iter().filter(is_kept).cloned())
    );
    assert_eq!(contents(shop.analytics()).await, transferred);
}
