//! The comparison of the catalogue's table `stock_availability` with the shards.

use super::{Sharded, texts_of};
use crate::counts::sell;
use shop_inventory::job::availability::report_changes;
use shop_inventory::job::comparison::compare_batch;
use sqlx::AssertSqlSafe;
use uuid::Uuid;

/// Stands in for the product service's table and function.
pub const MIRROR: &str = "create table stock_availability (product_id uuid primary key, in_stock boolean); \
    create function set_stock_availability(products uuid[], in_stock boolean[], as_of timestamptz) returns void language sql as $$ \
    insert into stock_availability select * from unnest($1, $2) on conflict (product_id) do update set in_stock = excluded.in_stock $$";

fn sorted(products: &[Uuid]) -> Vec<String> {
    let mut texts = Vec::from_iter(products.iter().map(Uuid::to_string));
    texts.sort();
    texts
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn only_the_products_that_a_failover_has_left_wrong_are_sent_again() {
    let sharded = Sharded::transferred().await;
    let (catalog, shards) = (&sharded.shop.pool, &sharded.transfer.shards);
    catalog.execute(MIRROR).await.unwrap();
    let mut products = Vec::new();
    for shard in [0, 0, 0, 0, 1, 1, 0, 1] {
        products.push(sharded.product_in(shard, 1).await);
    }
    let [_, sold_out, _, restocked, _, unknown, lost, also_sold_out] = products[..] else {
        unreachable!()
    };
    for product in [sold_out, also_sold_out] {
        sell(&sharded.shop, product, 1).await;
    }
    report_changes(catalog, shards).await.unwrap();
    let queued_by_a_pass = async |limit| {
        while compare_batch(catalog, shards, limit).await.unwrap() {}
        let queued = "select product_id::text from stock_availability_changes";
        let queued = sharded.texts(queued).await;
        report_changes(catalog, shards).await.unwrap();
        queued
    };
    assert_eq!(queued_by_a_pass(2).await, [""; 0]);

    let lose = format!("delete from stock_slots where product_id = '{lost}'");
    sharded.shard(0).execute(AssertSqlSafe(lose)).await.unwrap();
    products.retain(|product| ![sold_out, also_sold_out, lost].contains(product));
    for limit in [1, 2, 3, 100] {
        let damage = format!(
            "update stock_availability set in_stock = true where product_id in ('{sold_out}', '{lost}'); \
             update stock_availability set in_stock = false where product_id = '{restocked}'; \
             delete from stock_availability where product_id = '{unknown}'"
        );
        catalog.execute(AssertSqlSafe(damage)).await.unwrap();
        let wrong = sorted(&[sold_out, restocked, unknown, lost]);
        assert_eq!(queued_by_a_pass(limit).await, wrong, "batches of {limit}");
        let in_stock = "select product_id::text from stock_availability where in_stock";
        assert_eq!(texts_of(catalog, in_stock).await, sorted(&products));
        assert_eq!(queued_by_a_pass(limit).await, [""; 0]);
    }

    let without_a_shard = sharded.without(1).await.route().await.shards.unwrap();
    assert!(compare_batch(catalog, &without_a_shard, 100).await.is_err());
}
