//! Nothing that customers, merchants or the search engine see changes when descriptions and history move.

use super::{Sharded, count, path};
use crate::catalogue::{TIMEOUT, until};
use crate::files::{imported, read};
use prometheus::Registry;
use serde_json::{Value, json};
use shop_product::config::Storage;
use shop_product::job::expire_history::expire;
use shop_product::job::move_content::percent_gauge;
use shop_product::job::seed::seed;
use shop_product::start::migrate;
use shop_product::store::document::documents;
use shop_product::store::search;
use std::num::NonZeroU16;
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Follows the pages of a product's history, and returns its versions.
async fn versions(sharded: &Sharded, id: Uuid) -> Vec<Value> {
    let (mut versions, mut query) = (Vec::new(), "limit=2".to_owned());
    loop {
        let page = read(&sharded.shop, &format!("{}/history?{query}", path(id))).await.body;
        versions.extend(page["items"].as_array().unwrap().iter().map(|it| it["version"].clone()));
        match page["next_cursor"].as_str() {
            Some(cursor) => query = format!("limit=2&cursor={cursor}"),
            None => return versions,
        }
    }
}

async fn everything_shown(sharded: &Sharded, id: Uuid) -> Vec<String> {
    let (shop, mut shown) = (&sharded.shop, Vec::new());
    for below in ["?limit=100", "?q=kettle", &format!("?ids={id}"), &format!("/{id}")] {
        shown.push(shop.get(&format!("/api/v1/products{below}")).await.1.to_string());
    }
    for below in ["all?limit=100", "export", &id.to_string(), &format!("{id}/history")] {
        shown.push(read(shop, &format!("/api/v1/products/{below}")).await.text);
    }
    let document = documents(&shop.pool, &shop.content, &[id]).await.unwrap().remove(0);
    shown.push(document.body.unwrap().to_string());
    assert!(shown[2..].iter().all(|it| it.contains("quietly")), "{shown:?}");
    shown.push(format!(
        "{:?}",
        search::digests(&shop.pool, Uuid::nil(), 1_000).await.unwrap()
    ));
    shown
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_existing_catalogue_is_transferred_and_shown_as_before() {
    let sharded = Sharded::prepared().await;
    let shop = &sharded.shop;
    seed(&shop.pool, 250).await.unwrap();
    let id = shop.create(json!({})).await;
    sharded.describe(id, "Boils \"quietly\", für 5 €.\nIt's \\ 静か.").await;
    search::take_lease(&shop.pool, Uuid::now_v7(), TIMEOUT).await.unwrap();
    let untouched = everything_shown(&sharded, id).await;

    sharded.mover.begin().await.unwrap();
    let before = everything_shown(&sharded, id).await;
    // Only the digests of the search documents, in the last two entries, change when the transfer begins.
    assert_eq!(before[..8], untouched[..8]);
    sharded.round().await;
    sharded.round().await;
    // The synthetic product has a description too.
    assert_eq!(
        sharded.left_in_catalog().await,
        [252, 252, 2],
        "the overlap has not passed"
    );
    assert_eq!(everything_shown(&sharded, id).await, before);

    sharded.move_all().await;
    assert_eq!(sharded.left_in_catalog().await, [0; 3]);
    assert_eq!(sharded.count_in_shards("content_descriptions").await, 252);
    assert!((80..172).contains(&count(&sharded.shards()[0], "content_descriptions").await));
    assert_eq!(everything_shown(&sharded, id).await, before);
    assert_eq!(count(&shop.pool, "product_search_pending").await, 0);

    let export = read(shop, "/api/v1/products/export").await.text;
    assert_eq!(imported(shop, "overwrite=true", &export).await, "251 unchanged");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_edit_wins_at_every_point_of_a_round() {
    let sharded = Sharded::begun().await;
    let id = sharded.shop.create(json!({"description": "First."})).await;
    sharded.move_all().await;

    sharded.change(id, json!({"name": "Pot"})).await;
    assert_eq!(
        sharded.left_in_catalog().await,
        [0, 0, 1],
        "the text stays in its shard"
    );
    assert_eq!(sharded.description(id).await, "First.");

    sharded.describe(id, "Second.").await;
    assert_eq!(sharded.description(id).await, "Second.");
    sharded.round().await;
    sharded.let_the_overlap_pass().await;
    // The worker has found the second text in the shard when the third one is written.
    let pool = &sharded.shop.pool;
    let settled = shop_product::store::content::catalog::pending(pool, Uuid::nil())
        .await
        .unwrap();
    sharded.describe(id, "Third.").await;
    shop_product::store::content::catalog::release_descriptions(pool, &[settled[0].0.clone()])
        .await
        .unwrap();
    assert_eq!(sharded.description(id).await, "Third.");
    assert_eq!(sharded.left_in_catalog().await, [1, 1, 3]);
    assert_eq!(versions(&sharded, id).await, [4, 3, 2, 1]);

    sharded.move_all().await;
    assert_eq!(sharded.description(id).await, "Third.");
    sharded.describe(id, "").await;
    assert_eq!(sharded.description(id).await, "");
    sharded.move_all().await;
    assert_eq!(sharded.description(id).await, "");
    assert_eq!(sharded.left_in_catalog().await, [0; 3]);

    assert_eq!(sharded.shop.send("DELETE", &path(id), json!({})).await.status, 204);
    assert_eq!(sharded.shop.get(&path(id)).await.0, 404);
    assert_eq!(versions(&sharded, id).await, [6, 5, 4, 3, 2, 1]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn replaced_descriptions_and_old_history_expire_but_not_a_restored_description() {
    let sharded = Sharded::begun().await;
    let pool = &sharded.shop.pool;
    let id = sharded.shop.create(json!({"description": "First."})).await;
    for text in ["Second.", "Third.", "Fourth."] {
        sharded.move_all().await;
        sharded.describe(id, text).await;
    }
    sharded.move_all().await;
    let restore = sqlx::query("update products set description_digest = sha256('First.') where id = $1");
    pool.execute(restore.bind(id)).await.unwrap();
    sharded
        .in_shards(
            "update content_descriptions set replaced_at = replaced_at - interval '99 days'; \
             update content_descriptions set replaced_at = replaced_at - interval '2 days' where description <> 'Third.'; \
             update content_revisions set at = at - interval '13 months' where version < 3",
        )
        .await;

    sharded.mover.delete_replaced().await.unwrap();
    assert_eq!(sharded.description(id).await, "First.");
    let own = format!("content_descriptions where product_id = '{id}'");
    assert_eq!(sharded.count_in_shards(&own).await, 3);
    assert_eq!(
        sharded
            .count_in_shards(&format!("{own} and description = 'Second.'"))
            .await,
        0
    );

    expire(pool, &sharded.shop.content, NonZeroU16::new(12).unwrap())
        .await
        .unwrap();
    assert_eq!(versions(&sharded, id).await, [4, 3]);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_worker_completes_the_transfer_after_which_a_process_needs_the_database() {
    let mut sharded = Sharded::prepared().await;
    let registry = Registry::new();
    sharded.mover.overlap = Duration::from_millis(200);
    sharded.mover.percent = percent_gauge(&registry).unwrap();
    let id = sharded.shop.create(json!({})).await;
    let without = Storage {
        content: None,
        ..sharded.storage.clone()
    };
    migrate(without.clone(), Instant::now() + TIMEOUT).await.unwrap();

    let phases = || {
        let families = registry.gather();
        let series = families.iter().flat_map(|it| it.get_metric());
        Vec::from_iter(series.map(|it| it.get_label()[0].value().to_owned()))
    };
    let stop = CancellationToken::new();
    tokio::select! {
        () = sharded.mover.run(&stop) => unreachable!(),
        () = until("the transfer completes", || phases() == ["completed"]) => {}
    }
    assert_eq!(sharded.left_in_catalog().await, [0; 3]);
    assert_eq!(sharded.description(id).await, "Boils.");

    let refusal = migrate(without, Instant::now() + TIMEOUT).await.unwrap_err();
    assert!(refusal.to_string().contains("set spec.postgres.content"), "{refusal}");
    migrate(sharded.storage, Instant::now() + TIMEOUT).await.unwrap();
}
