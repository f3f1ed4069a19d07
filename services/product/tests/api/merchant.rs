//! What merchants do: create, change, price and remove products.

use crate::catalogue::{Answer, Catalogue, TIMEOUT};
use serde_json::{Value, json};
use shop_contract::api::Role;
use std::time::Duration;

pub fn kettle() -> Value {
    json!({"name": "Kettle", "description": "Boils.\nQuickly.", "categories": ["kettles"], "brand": "Alder",
        "attributes": {"colour": "blue"}, "price_minor": 2_400, "currency": "EUR"})
}

pub async fn shop() -> Catalogue {
    let shop = Catalogue::uncached().await;
    for (slug, body) in [
        ("kitchen", json!({"name": "Kitchen"})),
        ("kettles", json!({"name": "Kettles", "parent": "kitchen"})),
    ] {
        let put = shop.send("PUT", &format!("/api/v1/categories/{slug}"), body).await;
        assert_eq!(put.status, 204, "{put:?}");
    }
    shop
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_product_lives_from_creation_to_removal() {
    let shop = shop().await;
    let made = shop.send("POST", "/api/v1/products", kettle()).await;
    assert_eq!((made.status, &made.body["version"]), (201, &json!(1)), "{made:?}");
    let path = made.location.unwrap();
    assert_eq!(shop.get(&path).await.1, made.body);
    let changed = shop
        .send("PATCH", &path, json!({"name": "Pot", "attributes": {"size": "1 l"}}))
        .await;
    assert_eq!(
        (changed.status, &changed.body["brand"], &changed.body["version"]),
        (200, &json!("Alder"), &json!(2))
    );
    assert_eq!(
        (&changed.body["name"], &changed.body["attributes"]),
        (&json!("Pot"), &json!({"size": "1 l"}))
    );
    let priced = shop
        .send(
            "PUT",
            &format!("{path}/price"),
            json!({"price_minor": 1, "currency": "USD"}),
        )
        .await;
    assert_eq!((priced.status, &priced.body["currency"]), (200, &json!("USD")));
    let hidden = shop.send("PATCH", &path, json!({"status": "withdrawn"})).await;
    assert_eq!(hidden.status, 200);
    assert_eq!(shop.get("/api/v1/products").await.1["items"], json!([]));
    assert_eq!(shop.get(&path).await.0, 200);
    let removed = shop.ask("DELETE", &path, Some(Role::Merchant), None, &[]).await;
    assert_eq!(removed.status, 204);
    for (method, path, body) in [
        ("GET", path.clone(), None),
        ("DELETE", path.clone(), None),
        ("PATCH", path.clone(), Some(json!({"status": "published"}))),
        (
            "PUT",
            format!("{path}/price"),
            Some(json!({"price_minor": 1, "currency": "EUR"})),
        ),
    ] {
        let gone = shop.ask(method, &path, Some(Role::Merchant), body, &[]).await;
        assert_eq!(gone.status, 404, "{method} {path}: {gone:?}");
    }
    let events: i64 = sqlx::query_scalar("select count(*) from product_outbox where kind = 'product.changed'")
        .fetch_one(shop.pool.executor())
        .await
        .unwrap();
    assert_eq!(events, 5);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_repeated_creation_makes_one_product() {
    let shop = shop().await;
    let post = |key: &'static str, body: Value| {
        let shop = &shop;
        async move {
            let headers = [("idempotency-key", key)];
            shop.ask("POST", "/api/v1/products", Some(Role::Merchant), Some(body), &headers)
                .await
        }
    };
    let first = post("one", kettle()).await;
    let again = post("one", kettle()).await;
    assert_eq!(
        (first.status, first.replayed, again.status, again.replayed),
        (201, false, 201, true)
    );
    assert_eq!((&first.body, &first.location), (&again.body, &again.location));
    let mut other = kettle();
    other["price_minor"] = json!(1);
    let other = post("one", other).await;
    assert_eq!(
        (other.status, &other.body["type"]),
        (422, &json!("urn:shop:problem:idempotency-key-reused"))
    );
    // What was refused leaves the key free.
    let mut unknown = kettle();
    unknown["categories"] = json!(["teapots"]);
    assert_eq!(post("two", unknown).await.status, 422);
    assert_eq!(post("two", kettle()).await.status, 201);
    let products: i64 = sqlx::query_scalar("select count(*) from products where published")
        .fetch_one(shop.pool.executor())
        .await
        .unwrap();
    assert_eq!(products, 2);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_creation_that_failed_leaves_its_key_free() {
    let shop = shop().await;
    let refuse = "create function refuse() returns trigger language plpgsql as $$ begin raise 'on purpose'; end $$; \
                  create trigger refuse before insert on products execute function refuse()";
    sqlx::raw_sql(refuse).execute(shop.pool.executor()).await.unwrap();
    assert_eq!(create_under(&shop, "key").await.status, 500);
    let allow = "drop trigger refuse on products";
    sqlx::raw_sql(allow).execute(shop.pool.executor()).await.unwrap();
    let again = create_under(&shop, "key").await;
    assert_eq!((again.status, again.replayed), (201, false), "{again:?}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_creation_ends_though_its_client_left() {
    let shop = shop().await;
    let mut other = shop.pool.begin().await.unwrap();
    sqlx::query("lock table products").execute(&mut *other).await.unwrap();
    let blocked = async {
        let waiting = "select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'";
        while shop.pool.execute(waiting).await.unwrap() == 0 {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::select! {
        answer = create_under(&shop, "key") => panic!("the creation did not wait for the lock: {answer:?}"),
        reached = tokio::time::timeout(TIMEOUT, blocked) => reached.expect("the creation reaches the lock"),
    }
    other.rollback().await.unwrap();
    let made = "select count(*) from products where name = 'Kettle'";
    let made = async || sqlx::query_scalar::<_, i64>(made).fetch_one(&shop.pool).await.unwrap();
    let ended = async {
        while made().await == 0 {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(TIMEOUT, ended).await.unwrap();
    let again = create_under(&shop, "key").await;
    assert_eq!((again.status, again.replayed), (201, true), "{again:?}");
}

async fn create_under(shop: &Catalogue, key: &str) -> Answer {
    let headers = [("idempotency-key", key)];
    shop.ask(
        "POST",
        "/api/v1/products",
        Some(Role::Merchant),
        Some(kettle()),
        &headers,
    )
    .await
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_tree_of_categories_has_two_levels() {
    let shop = shop().await;
    let put = |slug: &'static str, body: Value| {
        let shop = &shop;
        async move {
            shop.send("PUT", &format!("/api/v1/categories/{slug}"), body)
                .await
                .status
        }
    };
    assert_eq!(
        put("mini-kettles", json!({"name": "Mini", "parent": "kettles"})).await,
        422
    );
    assert_eq!(put("kitchen", json!({"name": "K", "parent": "kitchen"})).await, 422);
    assert_eq!(put("home", json!({"name": "Home"})).await, 204);
    assert_eq!(put("kitchen", json!({"name": "Kitchen", "parent": "home"})).await, 409);
    assert_eq!(
        put("kettles", json!({"name": "Tea kettles", "parent": "home"})).await,
        204
    );
    assert_eq!(put("Kettles", json!({"name": "Kettles"})).await, 404);
    let (status, tree) = shop.get("/api/v1/categories").await;
    let kettles = json!([{"slug": "kettles", "name": "Tea kettles"}]);
    let expected = json!({"items": [
        {"slug": "home", "name": "Home", "children": kettles},
        {"slug": "kitchen", "name": "Kitchen", "children": []},
    ]});
    assert_eq!((status, tree), (200, expected));
}
