//! Shards that are down, or that have lost commits.

use super::{Sharded, count, path};
use crate::catalogue::Catalogue;
use serde_json::json;
use shop_contract::degradation::DEGRADED;
use shop_product::start::migrate;
use shop_product::store::document::documents;
use shop_product::store::search;
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn what_a_shard_loses_during_the_overlap_is_stored_again_before_it_leaves_the_catalogue() {
    let sharded = Sharded::begun().await;
    let id = sharded.shop.create(json!({})).await;
    sharded.round().await;
    sharded.let_the_overlap_pass().await;
    sharded
        .in_shards("delete from content_descriptions; update content_revisions set changes = '[]'")
        .await;

    sharded.round().await;
    assert_eq!(sharded.left_in_catalog().await, [2, 2, 1]);
    sharded.move_all().await;
    assert_eq!(sharded.left_in_catalog().await, [0; 3]);
    assert_eq!(sharded.description(id).await, "Boils.");
    assert_eq!(
        sharded.count_in_shards("content_revisions where changes <> '[]'").await,
        1
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn without_the_shards_a_shop_starts_sells_and_lists_but_hides_no_gap() {
    let sharded = Sharded::begun().await;
    let id = sharded.shop.create(json!({})).await;
    sharded.move_all().await;
    let mut storage = sharded.storage.clone();
    let content = storage.content.as_mut().unwrap();
    content.timeouts.acquire = Duration::from_millis(100);
    for shard in &mut content.map.shards {
        (shard.pooler.port, shard.primary.port) = (1, 1);
    }
    migrate(storage.clone(), Instant::now() + Duration::from_secs(1))
        .await
        .unwrap();
    let shop = Catalogue::on_storage(storage, CancellationToken::new()).await;

    let (status, offers) = shop.get(&format!("/internal/v1/offers?ids={id}")).await;
    assert_eq!((status, &offers["items"][0]["price_minor"]), (200, &json!(100)));
    for query in [String::new(), format!("?ids={id}")] {
        let list = shop
            .ask("GET", &format!("/api/v1/products{query}"), None, None, &[])
            .await;
        assert_eq!(list.body["items"][0]["name"], "Kettle");
        assert_eq!(
            [&list.headers[DEGRADED], &list.headers["cache-control"]],
            ["no-descriptions", "no-store"]
        );
    }
    assert_eq!(shop.get(&path(id)).await.0, 503);
    assert_eq!(shop.send("PATCH", &path(id), json!({"name": "Pot"})).await.status, 503);
    assert!(documents(&shop.pool, &shop.content, &[id]).await.is_err());
    shop.create(json!({})).await;
    assert_eq!(sharded.description(id).await, "Boils.");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_lost_description_stops_no_edit_and_returns_when_its_row_is_restored() {
    let sharded = Sharded::begun().await;
    let shop = &sharded.shop;
    let id = shop.create(json!({})).await;
    sharded.move_all().await;
    sharded
        .in_shards("create table saved as table content_descriptions; delete from content_descriptions")
        .await;
    let is_indexed_in_full = async || {
        let document = documents(&shop.pool, &shop.content, &[id]).await.unwrap().remove(0);
        document.body.unwrap()["digest"] == search::digests(&shop.pool, Uuid::nil(), 1).await.unwrap()[0].1
    };

    assert_eq!(sharded.description(id).await, "");
    sharded.change(id, json!({"name": "Pot"})).await;
    assert_eq!(count(&shop.pool, "products where description_digest is null").await, 0);
    assert!(!is_indexed_in_full().await);
    let export = shop.send("GET", "/api/v1/products/export", json!({})).await;
    assert!(
        export.status == 409 && export.text.contains(&id.to_string()),
        "{export:?}"
    );

    sharded.in_shards("insert into content_descriptions table saved").await;
    assert_eq!(sharded.description(id).await, "Boils.");
    assert!(is_indexed_in_full().await);
}
