//! The catalogue's mirror of the stock, and what the search engine learns from it.

use crate::catalogue::database;
use crate::index_builds::{HOLDER, fill};
use shop_kit_postgres::Pool;
use shop_product::store::search;
use sqlx::Row;
use uuid::Uuid;

async fn set(pool: &Pool, items: &[(Uuid, bool)], second: f64) {
    let (ids, values): (Vec<Uuid>, Vec<bool>) = items.iter().copied().unzip();
    let call = sqlx::query("select set_stock_availability($1, $2, to_timestamp($3))");
    pool.execute(call.bind(ids).bind(values).bind(second)).await.unwrap();
}

/// Settles the pending products, as the holder of the lease does after writing them.
async fn indexed(pool: &Pool) -> Vec<Uuid> {
    let (ids, tokens, _) = search::due(pool, 10).await.unwrap();
    search::settle(pool, HOLDER, &ids, &tokens).await.unwrap();
    ids
}

/// A product that is sold out has half the weight.
async fn in_stock(pool: &Pool, products: &[Uuid]) -> Vec<bool> {
    let documents = shop_product::store::document::documents(pool, &Default::default(), products)
        .await
        .unwrap();
    let weights = documents.into_iter().map(|it| it.body.unwrap()["weight"].as_f64());
    weights.map(|weight| weight.unwrap() >= 1.0).collect()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_mirror_takes_precedence_for_each_item_and_only_a_change_is_indexed() {
    let pool = &database().await;
    let products = fill(pool, 3).await;
    let (stocked, empty, parent) = (products[0], products[1], products[2]);
    let [small, large] = [11, 12].map(Uuid::from_u128);
    let prepare = sqlx::query(
        "with variants as (insert into product_items values ($2, $4), ($3, $4)) \
         insert into stock_slots values ($1, 5, 0), ($2, 5, 0), ($3, 5, 0)",
    );
    let prepare = prepare.bind(stocked).bind(small).bind(large).bind(parent);
    pool.execute(prepare).await.unwrap();
    assert_eq!(in_stock(pool, &products).await, [true, false, true]);

    set(pool, &[(stocked, true), (empty, false)], 1.0).await;
    set(pool, &[(stocked, true), (empty, false)], 2.0).await;
    assert!(indexed(pool).await.is_empty());
    set(pool, &[(small, false), (empty, true), (stocked, false)], 3.0).await;
    assert_eq!(indexed(pool).await, products);
    assert_eq!(in_stock(pool, &products).await, [false, true, true]);
    set(pool, &[(large, false)], 4.0).await;
    assert_eq!(indexed(pool).await, [parent]);
    assert_eq!(in_stock(pool, &[parent]).await, [false]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_delayed_call_changes_nothing() {
    let pool = &database().await;
    let product = fill(pool, 1).await[0];
    for (value, second) in [(false, 1.0), (false, 3.0), (true, 2.0)] {
        set(pool, &[(product, value)], second).await;
    }
    assert_eq!(in_stock(pool, &[product]).await, [false]);
    assert!(indexed(pool).await.is_empty());
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_change_while_the_document_is_written_keeps_the_product_pending() {
    let pool = &database().await;
    let product = fill(pool, 1).await[0];
    let mut event = pool.begin().await.unwrap();
    search::add_pending(&mut event, &[(product, 0)]).await.unwrap();
    event.commit().await.unwrap();
    let (ids, tokens, _) = search::due(pool, 10).await.unwrap();
    set(pool, &[(product, true)], 1.0).await;
    search::settle(pool, HOLDER, &ids, &tokens).await.unwrap();
    assert_eq!(indexed(pool).await, [product]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn nothing_becomes_pending_in_a_shop_without_a_search_engine() {
    let pool = &database().await;
    set(pool, &[(Uuid::now_v7(), true)], 1.0).await;
    let count = sqlx::query("select (select count(*) from stock_availability), count(*) from product_search_pending");
    let counts = pool.fetch_one(count, |row| Ok((row.try_get::<i64, _>(0)?, row.try_get::<i64, _>(1)?)));
    assert_eq!(counts.await.unwrap(), (1, 0));
}
