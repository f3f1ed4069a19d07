//! Which pictures are shown and kept. What needs the store is in web/tests.

use crate::catalogue::Catalogue;
use serde_json::json;
use shop_product::picture::url;
use shop_product::store::picture::{announce, complete_upload, is_shown, next_upload_due, take_released, take_upload};
use std::time::Duration;
use uuid::Uuid;

const NAME: &str = "0123456789abcdef0123456789abcdef";

/// Whether a sweep in 101 days deletes its files.
async fn is_swept(shop: &Catalogue) -> bool {
    let mut transaction = shop.pool.begin().await.unwrap();
    assert_eq!(take_released(&mut transaction).await.unwrap(), None);
    transaction
        .execute("update product_pictures set released_at = released_at - interval '101 days'")
        .await
        .unwrap();
    let (_, is_deleted) = take_released(&mut transaction).await.unwrap().unwrap();
    transaction.commit().await.unwrap();
    is_deleted
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_picture_goes_with_the_last_product_that_has_it() {
    let (shop, pictures) = (Catalogue::uncached().await, json!({"image_urls": [url(NAME)]}));
    announce(&shop.pool, NAME).await.unwrap();
    let ids = [shop.create(pictures.clone()).await, shop.create(pictures.clone()).await];
    let [one, other] = ids.map(|id| format!("/api/v1/products/{id}"));
    shop.send("PATCH", &one, json!({"image_urls": []})).await;
    assert!(!is_swept(&shop).await && is_shown(&shop.pool, NAME).await.unwrap());
    shop.send("DELETE", &other, json!({})).await;
    assert!(!is_shown(&shop.pool, NAME).await.unwrap() && is_swept(&shop).await);
    let refused = shop.send("PATCH", &one, pictures).await;
    assert_eq!(refused.body["errors"][0]["pointer"], "/image_urls/0", "{refused:?}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_shop_without_a_bucket_says_so() {
    let file = json!({"content_type": "image/webp", "bytes": 1, "sha256": "A".repeat(43) + "="});
    let refused = Catalogue::uncached()
        .await
        .send("POST", "/api/v1/products/pictures", file)
        .await;
    assert_eq!(refused.body["type"], "urn:shop:problem:no-picture-bucket");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_upload_is_due_when_it_is_complete_and_again_when_its_lease_ends() {
    let (shop, id) = (Catalogue::uncached().await, Uuid::now_v7());
    let begin = sqlx::query("insert into product_uploads (id, content_type, sha256) values ($1, 'image/png', '')");
    shop.pool.execute(begin.bind(id)).await.unwrap();
    assert_eq!(next_upload_due(&shop.pool).await.unwrap(), None);
    complete_upload(&shop.pool, id).await.unwrap();
    assert_eq!(next_upload_due(&shop.pool).await.unwrap(), Some(Duration::ZERO));
    assert!(take_upload(&shop.pool).await.unwrap().is_some());
    assert!(next_upload_due(&shop.pool).await.unwrap() > Some(Duration::ZERO));
}
