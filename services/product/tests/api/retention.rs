//! Rows that are deleted when their retention ends.

use crate::catalogue::Catalogue;
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_product::job::expire_history::expire;
use shop_product::job::sweep::sweep;
use std::num::NonZeroU16;

const REMOVED: &str = "/internal/v1/removed-vouchers";

async fn count(shop: &Catalogue, select: &'static str) -> i64 {
    sqlx::query_scalar(select)
        .fetch_one(shop.pool.executor())
        .await
        .unwrap()
}

async fn remove_new_voucher(shop: &Catalogue, code: &str) -> Value {
    let path = format!("/api/v1/vouchers/{code}");
    let created = shop.send("PUT", &path, json!({"percent_off": 10})).await;
    for status in [204, 404] {
        let removed = shop.ask("DELETE", &path, Some(Role::Merchant), None, &[]).await;
        assert_eq!(removed.status, status, "{removed:?}");
    }
    created.body["id"].clone()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_removed_voucher_is_listed_from_30_to_90_days_unless_it_was_restored() {
    let shop = Catalogue::uncached().await;
    let reused = remove_new_voucher(&shop, "REUSED").await;
    remove_new_voucher(&shop, "RESTORED").await;
    assert_eq!(shop.get(REMOVED).await, (200, json!({"items": []})));

    shop.send("PUT", "/api/v1/vouchers/REUSED", json!({"percent_off": 20}))
        .await;
    let restore =
        "insert into product_vouchers select code, id, '{}' from product_removed_vouchers where code = 'RESTORED'";
    shop.pool.execute(restore).await.unwrap();
    let wait = "update product_removed_vouchers set removed_at = removed_at - interval '46 days'";
    shop.pool.execute(wait).await.unwrap();
    sweep(&shop.pool).await.unwrap();
    let (_, page) = shop.get(REMOVED).await;
    assert_eq!(page["items"], json!([reused]));
    let next = format!("{REMOVED}?cursor={}", page["next_cursor"].as_str().unwrap());
    assert_eq!(shop.get(&next).await, (200, json!({"items": []})));
    assert!((400..500).contains(&shop.get(&format!("{REMOVED}?cursor=x")).await.0));

    shop.pool.execute(wait).await.unwrap();
    sweep(&shop.pool).await.unwrap();
    assert_eq!(count(&shop, "select count(*) from product_removed_vouchers").await, 0);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_voucher_that_is_removed_again_after_a_restore_is_listed_30_days_after_that() {
    let shop = Catalogue::uncached().await;
    let id = remove_new_voucher(&shop, "TWICE").await;
    let wait = "update product_removed_vouchers set removed_at = removed_at - interval '31 days'";
    let restore = "insert into product_vouchers select code, id, '{}' from product_removed_vouchers";
    for statement in [restore, wait] {
        shop.pool.execute(statement).await.unwrap();
    }
    assert_eq!(remove_new_voucher(&shop, "TWICE").await, id);
    assert_eq!(shop.get(REMOVED).await, (200, json!({"items": []})));
    shop.pool.execute(wait).await.unwrap();
    assert_eq!(shop.get(REMOVED).await.1["items"], json!([id]));
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn past_prices_and_records_that_were_set_aside_are_kept_for_30_days() {
    let shop = Catalogue::uncached().await;
    let path = format!(
        "/api/v1/products/{}/price",
        shop.create(json!({"price_minor": 100})).await
    );
    for price in [200, 300, 400] {
        let answer = shop
            .send("PUT", &path, json!({"price_minor": price, "currency": "EUR"}))
            .await;
        assert_eq!(answer.status, 200, "{answer:?}");
        let wait = "update product_past_prices set ended_at = ended_at - interval '16 days'";
        shop.pool.execute(wait).await.unwrap();
    }
    let prices = "select sum(price_minor)::bigint from product_past_prices";
    assert_eq!(count(&shop, prices).await, 200 + 300);

    let set_aside = "insert into product_set_aside select 'index', 'shop.products', 0, days, 'kind', '', 'reason', \
        now() - make_interval(days => days) from unnest(array[29, 31]) as days";
    shop.pool.execute(set_aside).await.unwrap();
    sweep(&shop.pool).await.unwrap();
    assert_eq!(
        count(&shop, "select sum(at_offset)::bigint from product_set_aside").await,
        29
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn edits_expire_only_after_the_chosen_number_of_months() {
    let shop = Catalogue::uncached().await;
    let product = format!("/api/v1/products/{}", shop.create(json!({"price_minor": 100})).await);
    let edit = async |price: i64| {
        let body = json!({"price_minor": price, "currency": "EUR"});
        assert_eq!(shop.send("PUT", &format!("{product}/price"), body).await.status, 200);
    };
    let age = "update product_revisions set at = at - interval '11 months'";
    shop.pool.execute(age).await.unwrap();
    // They fill several batches.
    let copies = "insert into product_revisions (product_id, version, actor, at, changes) \
        select gen_random_uuid(), 1, gen_random_uuid(), now() - interval '2 months', '[]' from generate_series(1, 2500)";
    shop.pool.execute(copies).await.unwrap();
    edit(200).await;
    shop.pool.execute(age).await.unwrap();
    edit(300).await;

    let revisions = "select count(*) from product_revisions";
    let all = count(&shop, revisions).await;
    sweep(&shop.pool).await.unwrap();
    expire(&shop.pool, &shop.content, NonZeroU16::MAX).await.unwrap();
    assert_eq!(count(&shop, revisions).await, all);

    expire(&shop.pool, &shop.content, NonZeroU16::new(12).unwrap())
        .await
        .unwrap();
    assert_eq!(count(&shop, revisions).await, 2);
    let path = format!("{product}/history");
    let history = shop.ask("GET", &path, Some(Role::Merchant), None, &[]).await;
    let items = history.body["items"].as_array().unwrap();
    assert_eq!(Vec::from_iter(items.iter().map(|it| &it["version"])), [3, 2]);
    assert_eq!(shop.get(&product).await.1["price_minor"], 300);
}
