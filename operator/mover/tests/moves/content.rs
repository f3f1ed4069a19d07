//! The descriptions and revisions of the database `content` are split into more shards and merged again.

use super::{Servers, even_share, under_load};
use shop_api::moves::{Order, Phase};
use shop_contract::database::CONTENT;
use shop_kit_postgres::ShardedPool;
use sqlx::AssertSqlSafe;
use std::collections::BTreeSet;
use uuid::Uuid;

/// Stores two descriptions and two revisions of a new product, and marks the first description as replaced. The texts are
/// stored out of line, so the update of that mark replicates a row without its text.
async fn edit(shards: &ShardedPool) -> Uuid {
    let product = Uuid::new_v4();
    let pool = shards.of_key(product.as_bytes()).unwrap().pool;
    for statements in [
        format!(
            "insert into content_descriptions (product_id, digest, description)
             select '{product}', sha256(text::bytea), text from (
                 select string_agg(md5(random()::text), ' ') as text from generate_series(1, 300) as word group by word % 2) as texts;
             insert into content_revisions select '{product}', id, id, '{product}', now(), '[]' from generate_series(1, 2) as id"
        ),
        format!(
            "update content_descriptions set replaced_at = now() where (product_id, digest) = (
                 select product_id, digest from content_descriptions where product_id = '{product}' order by digest limit 1)"
        ),
    ] {
        pool.execute(AssertSqlSafe(statements)).await.unwrap();
    }
    product
}

/// Checks that these servers have all rows of the products, in equal ranges of buckets, and can be migrated further.
async fn have_all_of(servers: &Servers, indexes: &[usize], products: &BTreeSet<Uuid>, migrations: &str) {
    for (position, &index) in (0..).zip(indexes) {
        let own = even_share(products, position, indexes.len());
        for (rows, count) in [
            ("content_descriptions where digest = sha256(description::bytea)", 2),
            ("content_descriptions where replaced_at is not null", 1),
            ("content_revisions", 2),
        ] {
            let expected = Vec::from_iter(own.iter().flat_map(|it| vec![*it; count]));
            assert_eq!(
                servers.ids(index, rows, "product_id").await,
                expected,
                "{rows} of {index}"
            );
        }
        assert_eq!(servers.sql(index, MIGRATIONS).await, migrations);
    }
}

const MIGRATIONS: &str = "select count(*) from product_migrations";

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn products_are_split_and_merged_while_they_are_edited() {
    let servers = Servers::start(CONTENT, 4, &["product/shards"]).await;
    let (shards, migrations) = (servers.product_shards(), servers.sql(0, MIGRATIONS).await);
    let mut products = BTreeSet::new();
    for _ in 0..40 {
        products.insert(edit(&shards).await);
    }
    for (indexes, new) in [([0, 1, 3], &[1, 2][..]), ([1, 3, 4], &[3])] {
        let order = Order {
            undo_seconds: 0,
            ..servers.order(indexes)
        };
        let work = async { drop(servers.reach(&order, Phase::Completed).await) };
        products.extend(under_load(async || edit(&shards).await, work).await);
        have_all_of(&servers, new, &products, &migrations).await;
    }
}
