//! Counts of more products than anybody waits for.

use crate::catalogue::Catalogue;
use serde_json::{Value, json};

/// Counting a million products takes longer than anybody waits.
#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn counts_of_very_many_products_are_estimated_from_a_sample() {
    let shop = Catalogue::uncached().await;
    for statement in [
        "insert into products (id, name, description, price_minor, currency, brand, attributes) \
         select gen_random_uuid(), 'Cup ' || n, 'Holds tea.', 100 * n, 'EUR', 'Brand ' || n % 4, \
         case when n % 500 = 0 then '{\"rare\": \"yes\"}' else '{\"rare\": \"no\"}' end::jsonb \
         from generate_series(1, 60000) as n",
        "analyze products",
    ] {
        sqlx::query(statement).execute(shop.pool.executor()).await.unwrap();
    }
    let facets =
        async |query: &str| shop.get(&format!("/api/v1/products?facets=true{query}")).await.1["facets"].clone();
    let near = |count: &Value, expected: f64| {
        let count = count.as_f64().unwrap();
        assert!(
            (count / expected - 1.0).abs() < 0.1,
            "{count} instead of about {expected}"
        );
    };
    let all = facets("").await;
    assert_eq!(all["estimated"], json!(true), "{all}");
    near(&all["total"], 60_000.0);
    near(&all["brands"][0]["count"], 15_000.0);
    near(&all["attributes"]["rare"][0]["count"], 59_880.0);
    // Too many to rank: the newest come first, page after page.
    let page = async |query: &str| shop.get(&format!("/api/v1/products?{query}")).await.1;
    shop.create(json!({"name": "Tea"})).await;
    let (newest, first) = (page("sort=newest&limit=2").await, page("q=tea&limit=1").await);
    let second = page(&format!(
        "q=tea&limit=1&cursor={}",
        first["next_cursor"].as_str().unwrap()
    ))
    .await;
    assert_eq!(json!([first["items"][0], second["items"][0]]), newest["items"]);
    // Beyond those that a list walks through.
    let (_, rare) = shop.get("/api/v1/products?attributes=rare:yes&sort=price_asc").await;
    assert_eq!(rare["items"][19]["name"], "Cup 10000");
    shop.send("PUT", "/api/v1/categories/rare", json!({"name": "Rare"}))
        .await;
    shop.create(json!({"categories": ["rare"]})).await;
    assert_eq!(facets("&category=rare").await["total"], 1);
    let some = facets("&attributes=rare:yes").await;
    assert_eq!(
        (&some["total"], &some["estimated"]),
        (&json!(120), &Value::Null),
        "{some}"
    );
}
