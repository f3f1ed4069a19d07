//! Tax classes for which a market has no rate, and the setting for the tax on shipping.

use crate::catalogue::Catalogue;
use serde_json::{Value, json};
use shop_contract::api::Role;
use shop_contract::api::pricing::Offers;
use shop_product::store::offer;

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_misspelt_tax_class_is_reported() {
    let shop = Catalogue::uncached().await;
    let ask = async |method, path: &str, body| {
        let answer = shop
            .ask(method, &format!("/api/v1/{path}"), Some(Role::Merchant), body, &[])
            .await;
        assert!(answer.status < 300, "{method} {path}: {answer:?}");
        answer.body
    };
    for (country, classes) in [
        ("DE", json!({"books": 70_000, "food": 70_000})),
        ("AT", json!({"food": 100_000})),
    ] {
        let market = json!({"prices_include_tax": true, "tax_rate_ppm": 190_000, "tax_classes": classes, "shipping_methods": []});
        ask("PUT", &format!("markets/{country}"), Some(market)).await;
    }
    for class in ["book", "books", "books"] {
        let product =
            json!({"name": "Novel", "description": "", "price_minor": 1000, "currency": "EUR", "tax_class": class});
        ask("POST", "products", Some(product)).await;
    }
    assert_eq!(
        ask("GET", "markets/tax-classes", None).await["items"],
        json!([
            {"name": "book", "products": 1, "markets": [], "missing_in": ["AT", "DE"]},
            {"name": "books", "products": 2, "markets": ["DE"], "missing_in": ["AT"]},
            {"name": "food", "products": 0, "markets": ["AT", "DE"], "missing_in": []},
        ])
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn earlier_releases_can_read_a_market_whose_shipping_tax_follows_the_goods() {
    let shop = Catalogue::uncached().await;
    let released =
        json!({"prices_include_tax": true, "tax_rate_ppm": 190_000, "tax_classes": {}, "shipping_methods": []});
    let mut market = released.clone();
    market["shipping_tax_follows_goods"] = true.into();
    let put = shop.ask(
        "PUT",
        "/api/v1/markets/DE",
        Some(Role::Merchant),
        Some(market.clone()),
        &[],
    );
    assert!(put.await.status < 300);
    let listed = shop.ask("GET", "/api/v1/markets", None, None, &[]).await;
    assert_eq!(listed.body["items"]["DE"], market);

    let select = sqlx::query_scalar("select market from product_markets where country = 'DE'");
    let stored: Value = select.fetch_one(shop.pool.executor()).await.unwrap();
    assert_eq!(stored, released);
    let wanted = offer::Wanted {
        ids: &[],
        country: Some("DE"),
        voucher: None,
    };
    let offered = offer::find(&shop.pool, wanted).await.unwrap();
    let sent = json!(Offers {
        market: offered.market,
        ..Offers::default()
    });
    assert_eq!(sent["market"], released);
    assert_eq!(json!(serde_json::from_value::<Offers>(sent).unwrap().market), market);
}
